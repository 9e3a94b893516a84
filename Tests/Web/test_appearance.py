"""Pictures of the main screens. On each, texts have enough contrast and controls have names."""

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.samples import create_chats
from browser.users import User

LIGHT, DARK = "rgb(233, 237, 233)", "rgb(13, 18, 16)"


class Appearance(Check):
    def new_device(self, **options):
        """The screens include the offer of notifications."""
        return super().new_device(full_browser=True, **options)

    def test_desktop_screens(self):
        walk = create_chats(self.anna, self.mara, self.chat)
        tab, mara = self.log_in(self.anna, walk), self.log_in(self.mara, walk)
        tab.page.mouse.move(0, 0)
        expect(tab.messages.last.get_by_label("read")).to_be_visible()
        expect(tab.row(self.chat).locator(".online")).to_be_visible()
        mara.type("Good")
        tab.expect_text("Mara is typing")
        self.examine(tab, "desktop")
        for label, text in [
            ("About this chat", "owner"),
            ("Settings", "This device"),
            ("Friends, 1 request", "Requests for you"),
            ("New chat", "Copy my link"),
            ("Emoji", "🎉"),
        ]:
            tab.button(label).click()
            tab.expect_text(text)
            self.examine(tab, label.split()[0].strip(",").lower())
            tab.press("Escape")
        self.set_offline(tab, True)
        tab.write("And I take the seat in the car, Tomek")
        expect(tab.connection_line).to_contain_text("1 message")
        self.examine(tab, "offline")

    def test_phone_screens(self):
        walk = create_chats(self.anna, self.mara, self.chat)
        tab = self.log_in(self.anna, device=self.new_device(**PHONE))
        self.examine(tab, "phone-list")
        tab.open(walk)
        self.examine(tab, "phone")
        tab.button("About this chat").tap()
        tab.expect_text("owner")
        self.examine(tab, "phone-about")
        tab.button("Close").tap()
        self.mara.call("PUT", f"/v1/blocks/{self.anna.id}")
        tab.open(self.chat)
        tab.field.fill("Are you coming?")
        tab.button("Send").tap()
        expect(tab.alert).to_be_in_viewport()
        self.examine(tab, "phone-failed")

    def test_screens_without_content(self):
        tab = self.new_tab()
        tab.expect_text("Create account")
        self.examine(tab, "login")
        self.examine(self.log_in(User("Nadia New")), "empty")
        self.examine(self.log_in(User("Nadia New"), device=self.new_device(**PHONE)), "phone-empty")
        tab = self.log_in(self.anna)
        self.cluster.set_network(drops_answers=True)
        tab.go(self.chat)
        expect(tab.input("Loading messages")).to_be_visible()
        self.examine(tab, "loading")

    def test_the_colour_scheme_follows_the_system_until_the_user_chooses(self):
        tab = self.log_in(self.anna, device=self.new_device(color_scheme="dark"))
        expect(tab.page.locator("body")).to_have_css("background-color", DARK)
        tab.button("Settings").click()
        tab.page.get_by_role("combobox", name="Appearance").select_option("Light")
        tab.page.reload()
        expect(tab.page.locator("body")).to_have_css("background-color", LIGHT)

    def test_reduced_motion_and_forced_colours(self):
        tab = self.log_in(self.anna, self.chat)
        self.mara.send(self.chat, "Hello")
        expect(tab.page.locator(".entry").last).to_have_css("animation-name", "arrive")
        tab.page.emulate_media(reduced_motion="reduce", forced_colors="active")
        expect(tab.page.locator(".entry").last).to_have_css("animation-name", "none")
        expect(tab.page.locator(".bubble")).to_have_css("border-top-width", "1px")
