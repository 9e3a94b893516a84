"""The view keeps its place, in each chat and in the browser's history."""

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.waiting import wait_for

# The page that ends with Message 55 waits until the check calls `release()`.
HOLD_PAGE = """
const { set } = Object.getOwnPropertyDescriptor(WebSocket.prototype, "onmessage");
Object.defineProperty(WebSocket.prototype, "onmessage", {
    set(receive) {
        set.call(this, (event) => {
            if (JSON.parse(event.data).entries?.at(-1)?.text !== "Message 55") receive(event);
            else window.release = () => receive(event);
        });
    },
});"""


def message(tab, text):
    return tab.messages.get_by_text(text, exact=True)


class Place(Check):
    def expect_first_of_unread(self, tab, count):
        expect(tab.page.locator(".note.new")).to_have_text(f"{count} new messages")
        wait_for(lambda: self.anna.row(self.chat)["unread"] < count)
        expect(message(tab, "Message 1")).to_be_in_viewport()
        self.assertGreater(self.anna.row(self.chat)["unread"], count - 25)

    def test_a_chat_opens_at_its_first_unread_message_and_leads_to_mentions(self):
        for _ in range(30):
            read = self.mara.send(self.chat, "Old")
        self.anna.call("PUT", f"/v1/chats/{self.chat}/marks", read=read)
        self.mara.send_numbered(self.chat, 78)
        self.mara.send(self.chat, "Your turn", mentions=[self.anna.id])
        self.mara.send(self.chat, "The last one")
        tab = self.log_in(self.anna)
        tab.row(self.chat).click()
        self.expect_first_of_unread(tab, 80)
        self.examine(tab, "unread")
        tab.button("To the next mention").click()
        expect(tab.page.locator(".highlighted .text")).to_have_text("Your turn")
        wait_for(lambda: self.anna.row(self.chat).get("mentions", 0), 0)
        expect(tab.button("To the next mention")).to_be_hidden()

    def test_messages_that_came_while_the_page_was_closed_stay_unread(self):
        tab = self.log_in(self.anna, self.chat)
        tab.wait_until_installed()
        tab.page.goto("about:blank")
        self.mara.send_numbered(self.chat, 80)
        tab.page.goto(f"{self.cluster.url}/#/{self.chat}")
        self.expect_first_of_unread(tab, 80)

    def test_messages_that_came_while_the_user_looked_away_stay_unread(self):
        tab = self.log_in(self.anna, self.chat)
        tab.page.evaluate("document.hasFocus = () => false")
        self.mara.send_numbered(self.chat, 35)
        expect(tab.button("To the newest message")).to_have_text("35")
        tab.page.evaluate("delete document.hasFocus; dispatchEvent(new Event('focus'))")
        self.expect_first_of_unread(tab, 35)

    def test_a_chat_follows_new_messages_until_the_user_is_idle(self):
        device = self.new_device()
        device.clock.install()
        tab = self.log_in(self.anna, self.chat, device)
        device.clock.fast_forward("02:01")
        for number in range(35):
            self.mara.send(self.chat, f"Seen {number}")
        tab.expect_newest("Seen 34")
        # The title is drawn with a delay, so it can lack a count before the page has read anything.
        wait_for(lambda: self.anna.row(self.chat)["unread"], 0)
        expect(tab.page).to_have_title("Mara Oyelaran - Rookery")
        tab.stop_activity()
        device.clock.fast_forward("02:01")
        self.mara.send_numbered(self.chat, 35)
        expect(tab.button("To the newest message")).to_have_text("35")
        tab.press("Shift")
        self.expect_first_of_unread(tab, 35)

    def test_the_last_page_does_not_carry_a_scrolling_user_past_unread_messages(self):
        self.mara.send_numbered(self.chat, 55)
        device = self.new_device(viewport={"width": 1280, "height": 400})
        device.add_init_script(HOLD_PAGE)
        tab = self.log_in(self.anna, device=device)
        tab.row(self.chat).click()
        self.expect_first_of_unread(tab, 55)
        last = tab.texts()[-1]
        scroller = tab.page.locator(".scroller")
        scroller.evaluate("(log) => { log.scrollTop = log.scrollHeight }")
        tab.wait_until("Boolean(window.release)")
        tab.next_frame()
        # The scroll event comes after the page has arrived, and before it is drawn.
        scroller.evaluate("(log) => { log.scrollTop -= 1; release() }")
        expect(message(tab, "Message 55")).to_be_attached()
        expect(message(tab, last)).to_be_in_viewport()
        expect(message(tab, "Message 55")).not_to_be_in_viewport()

    def test_a_chat_is_marked_as_unread_on_all_devices_until_it_is_opened(self):
        tab, other = self.log_in(self.anna, self.chat), self.log_in(self.anna)
        tab.button("About this chat").click()
        tab.button("Mark as unread").click()
        other.button("Unread 1").click()
        expect(tab.input("marked as unread")).to_be_visible()
        other.row(self.chat).click()
        expect(tab.input("marked as unread")).to_have_count(0)

    def test_reply_edit_and_position_outlast_a_look_into_another_chat(self):
        def look_elsewhere():
            tab.open(other)
            expect(quote).to_have_count(0)
            tab.row(self.chat).click()

        other = self.mara.group("Other", self.anna)
        self.mara.send_numbered(self.chat, 100)
        tab = self.log_in(self.anna, self.chat)
        quote = tab.page.locator(".composer .quote")
        tab.go(f"{self.chat}/31")
        expect(tab.page.locator(".highlighted article")).to_be_focused()
        tab.press("r")
        tab.type("Yes")
        tab.next_frame()
        top = message(tab, "Message 30").bounding_box()["y"]
        look_elsewhere()
        expect(quote).to_contain_text("Message 30")
        wait_for(lambda: abs(message(tab, "Message 30").bounding_box()["y"] - top) <= 1)
        tab.press("Enter")
        wait_for(lambda: self.mara.messages(self.chat)[-1].get("reply_to"), 31)
        tab.expect_newest("Yes")
        expect(message(tab, "Message 100")).to_be_visible()
        tab.expect_all_sent()
        tab.press("ArrowUp")
        expect(quote).to_contain_text("Edit message")
        tab.type(", gladly")
        look_elsewhere()
        expect(tab.field).to_have_value("Yes, gladly")
        tab.press("Enter")
        wait_for(lambda: self.mara.texts(self.chat)[-2:], ["Message 100", "Yes, gladly"])

    def test_back_closes_what_is_on_top_and_the_arrow_goes_back(self):
        tab = self.log_in(self.anna, device=self.new_device(**PHONE))
        step = "navigation.currentEntry.index"
        start = tab.page.evaluate(step)
        tab.row(self.chat).tap()
        tab.button("About this chat").tap()
        tab.button("Clear history").tap()
        tab.page.go_back()
        expect(tab.dialog).to_have_count(0)
        expect(tab.button("Clear history")).to_be_visible()
        tab.page.go_back()
        expect(tab.field).to_be_visible()
        # What was closed by hand needs no further step back.
        for leave in (tab.page.go_back, tab.button("Back to chats").tap):
            tab.button("About this chat").tap()
            tab.button("Close").tap()
            leave()
            expect(tab.row(self.chat)).to_be_visible()
            self.assertEqual(tab.page.evaluate(step), start)
            tab.row(self.chat).tap()

    def test_a_menu_opens_near_the_thumb(self):
        self.mara.send(self.chat, "Hello")
        tab = self.log_in(self.anna, self.chat, self.new_device(**PHONE))
        message(tab, "Hello").tap()
        tab.button("More actions").tap()
        box = tab.dialog.bounding_box()
        self.assertAlmostEqual(box["y"] + box["height"], PHONE["viewport"]["height"], delta=1)

    def test_a_new_name_and_picture_reach_an_open_chat(self):
        mara, tab = self.log_in(self.mara, self.chat), self.log_in(self.anna)
        tab.button("Settings").click()
        tab.input("Display name").fill("Anna Berg")
        tab.button("Save").click()
        expect(mara.page.locator(".heading h2")).to_have_text("Anna Berg")
        picture = {"name": "me.png", "mimeType": "image/png", "buffer": tab.page.screenshot()}
        tab.dialog.locator("[type=file]").set_input_files(picture)
        expect(mara.page.locator(".heading img")).to_be_visible()
