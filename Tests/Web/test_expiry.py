"""Messages that expire, and sealed chats."""

import base64

from browser.check import PHONE, Check
from browser.photos import photo
from browser.users import in_parallel
from browser.waiting import wait_for
from playwright.sync_api import expect

DAY_SECONDS = 86_400
SECRETS = "[...new Set(JSON.stringify(store).match(/Secret \\w+/g))].sort()"


def set_expiry(user, chat, seconds):
    user.call("PATCH", f"/v1/chats/{chat}", expire_s=seconds)


def sealed_group(user, other):
    group = {"kind": "group", "sealed": True, "title": "Board", "members": [other.id]}
    chat = user.call("POST", "/v1/chats", group)["chat"]
    other.accept(chat)
    for fields in ({"epoch": 0}, {}):
        user.send(chat, "", sealed=base64.b64encode(bytes(3000)).decode(), **fields)
    return chat


class Expiry(Check):
    def choose(self, tab, lifetime):
        tab.button("About this chat").click()
        tab.button("Disappearing messages").click()
        tab.input("Keep new messages for").select_option(lifetime)
        tab.button("Save").click()
        expect(tab.dialog).to_be_hidden()

    def test_offline_the_content_leaves_the_page_and_the_store_by_the_clusters_time(self):
        group = self.mara.group("Choir", self.anna)
        set_expiry(self.mara, group, 90 * DAY_SECONDS)
        device = self.new_device()
        # The device's clock is a year behind.
        device.clock.install(time=self.mara.row(group)["last"]["time"] / 1000 - 365 * DAY_SECONDS)
        self.mara.send(self.chat, "Stays")
        tab = self.log_in(self.anna, self.chat, device)
        self.choose(tab, "30 days")
        tab.expect_text("You set messages to disappear after 30 days")
        tab.page.locator(".composer [type=file]").set_input_files(photo((400, 300)))
        expect(tab.page.locator(".uploads img")).to_be_visible()
        tab.write("Secret picture")
        expect(tab.page.get_by_role("img", name="disappears on")).to_have_count(1)
        seq = self.mara.send(self.chat, "Secret code")
        self.mara.change(self.chat, "edit", seq, text="Secret edit")
        self.mara.change(self.chat, "pin", seq, on=True)
        self.mara.send(group, "Secret song")
        expect(tab.page.locator("a.pinned")).to_contain_text("Secret edit")
        tab.messages.last.press("r")
        tab.page.get_by_role("searchbox").fill("edit")
        expect(tab.page.locator(".results")).to_contain_text("Secret edit")
        self.examine(tab, "expiry")
        set_expiry(self.mara, self.chat, 0)
        self.mara.send(self.chat, "Quoted", reply_to=seq)
        tab.expect_newest("Quoted")
        tab.wait_until_installed()
        wait_for(lambda: tab.stored(SECRETS), ["Secret edit", "Secret picture", "Secret song"])

        self.set_offline(tab, True)
        expect(tab.connection_line).to_be_visible()
        now_seconds = tab.page.evaluate("Date.now() / 1000")
        device.clock.set_system_time(now_seconds + 31 * DAY_SECONDS)
        device.clock.fast_forward(5000)
        wait_for(tab.texts, ["Stays", "Quoted"])
        for part in ("main", ".results"):
            expect(tab.page.locator(part)).not_to_contain_text("Secret")
        expect(tab.page.locator("a.pinned")).to_be_hidden()
        wait_for(lambda: tab.stored(SECRETS), ["Secret song"])

        tab.page.goto("about:blank")
        device.clock.set_system_time(now_seconds + 91 * DAY_SECONDS)
        tab.page.goto(f"{self.cluster.url}/")
        expect(tab.row(group)).to_contain_text("Expired message")
        wait_for(lambda: tab.stored(SECRETS), [])

    def test_an_expired_history_is_one_line_and_counts_as_read(self):
        group = self.anna.group("Choir", self.mara)
        self.mara.send(group, "Stays")
        set_expiry(self.anna, group, 1)
        in_parallel(lambda number: self.mara.send(group, f"Secret {number}"), range(160))
        tab = self.log_in(self.anna, group, self.new_device(**PHONE))
        self.mara.send(group, "Secret at last")
        wait_for(lambda: self.anna.row(group).get("unread", 0), 0)
        wait_for(tab.texts, ["Stays"])
        expect(tab.page.get_by_text("Messages have expired")).to_have_count(1)
        self.examine(tab, "expired-phone")
        self.choose(tab, "Off")
        self.assertFalse(self.mara.row(group).get("expire_s"))


class Sealed(Check):
    def test_a_sealed_chat_needs_an_app(self):
        chat = sealed_group(self.mara, self.anna)
        tab = self.log_in(self.anna)
        expect(tab.row(chat)).to_contain_text("needs an app")
        tab.row(chat).click()
        tab.expect_text("This chat needs an app")
        expect(tab.field).to_have_count(0)
        tab.button("About this chat").click()
        expect(tab.button("Leave group")).to_be_visible()
        expect(tab.button("Disappearing messages")).to_have_count(0)
        self.examine(tab, "sealed")
