"""Context menus, a message's tools, and files that are dropped on the list."""

import time

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.users import User
from browser.waiting import wait_for

HOUR_MILLISECONDS = 3_600_000
IS_LEFT_TO_BROWSER = """(node) =>
    node.dispatchEvent(new MouseEvent("contextmenu", { bubbles: true, cancelable: true }))"""
AS_ON_IOS = """addEventListener("contextmenu", (event) => {
    event.preventDefault();
    event.stopPropagation();
}, true)"""
DROP_IS_TAKEN = """(node) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["Pier 4"], "plan.txt", { type: "text/plain" }));
    const options = { bubbles: true, cancelable: true, dataTransfer };
    return ["dragover", "drop"].every((kind) => !node.dispatchEvent(new DragEvent(kind, options)));
}"""


def middle(locator):
    box = locator.bounding_box()
    return {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}


def overlap(one, other):
    return all(
        one[axis] < other[axis] + other[size] and other[axis] < one[axis] + one[size]
        for axis, size in [("x", "width"), ("y", "height")]
    )


def choose(tab, target, *labels):
    target.click(button="right")
    for label in labels:
        tab.dialog.get_by_role("button", name=label, exact=True).click()


class Menus(Check):
    def test_a_right_click_opens_the_actions_except_on_links_and_selected_text(self):
        self.mara.send(self.chat, "https://coast.example/paths")
        self.mara.send(self.chat, "Who has the map?")
        tab = self.log_in(self.anna, self.chat)
        text = tab.messages.last.locator(".text")
        choose(tab, text)
        expect(tab.dialog).to_be_in_viewport(ratio=0.99)
        self.assertAlmostEqual(tab.dialog.bounding_box()["x"], middle(text)["x"], delta=2)
        self.examine(tab, "message-menu")
        tab.button("👍").click()
        expect(tab.button("👍 1: you")).to_be_visible()
        choose(tab, text)
        tab.press("r")
        expect(tab.page.locator(".reply")).to_contain_text("Who has the map?")
        expect(tab.field).to_have_value("")
        choose(tab, text)
        tab.page.mouse.click(1000, 200)
        expect(tab.dialog).to_have_count(0)
        self.assertTrue(tab.messages.locator(".text a").evaluate(IS_LEFT_TO_BROWSER))
        text.select_text()
        choose(tab, text)
        expect(tab.dialog).to_have_count(0)

    def test_a_menu_follows_the_window_and_a_deletion_ends_menu_reply_and_hit(self):
        seq = self.anna.send(self.chat, "Wrong ferry")
        tab = self.log_in(self.anna, self.chat)
        tab.page.get_by_role("searchbox").fill("ferry")
        choose(tab, tab.messages.locator(".text"), "Reply")
        tab.field.fill("My draft")
        choose(tab, tab.messages.locator(".text"))
        traces = tab.page.locator("dialog, .reply .quote, .hit")
        expect(traces).to_have_count(3)
        tab.page.set_viewport_size({"width": 900, "height": 600})
        expect(tab.dialog).to_be_in_viewport(ratio=0.99)
        self.anna.change(self.chat, "delete", seq)
        expect(traces).to_have_count(0)
        expect(tab.field).to_have_value("My draft")

    def test_a_long_press_opens_a_menu_and_a_swipe_does_not(self):
        def touch(kind, *points):
            session.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": points})

        def hold(target, end="touchEnd"):
            touch("touchStart", middle(target))
            expect(tab.dialog).to_be_visible()
            touch(end)

        self.mara.send(self.chat, "Who has the map?")
        device = self.new_device(**PHONE)
        device.clock.install()
        tab = self.log_in(self.anna, device=device)
        session = device.new_cdp_session(tab.page)
        tab.page.evaluate(AS_ON_IOS)
        # The system may cancel a touch. The next tap on that row must still open the chat.
        hold(tab.row(self.chat), "touchCancel")
        tab.button("Close").tap()
        tab.row(self.chat).tap()
        tab.button("Back to chats").tap()
        hold(tab.row(self.chat))
        tab.picture("screens/phone-row-menu")
        tab.button("Pin to the top").tap()
        expect(tab.row(self.chat).get_by_label("pinned")).to_be_visible()
        tab.row(self.chat).tap()
        tab.messages.last.evaluate("""(node) => {
            for (const [kind, clientY] of [["pointerdown", 0], ["pointermove", 30]]) {
                const finger = { pointerType: "touch", isPrimary: true, clientY };
                node.dispatchEvent(new PointerEvent(kind, finger));
            }
        }""")
        device.clock.run_for(1000)
        expect(tab.dialog).to_have_count(0)
        hold(tab.messages.last.locator(".text"))
        expect(tab.dialog.get_by_text("Who has the map?")).to_be_visible()
        tab.button("Select text").tap()
        expect(tab.dialog).to_contain_text("Who has the map?")

    def test_the_text_for_selecting_closes_when_its_message_is_deleted_or_expires(self):
        self.mara.call("PATCH", f"/v1/chats/{self.chat}", expire_s=3600)
        self.mara.send(self.chat, "Secret code")
        plan = self.mara.send(self.chat, "Secret plan")
        device = self.new_device(**PHONE)
        device.clock.install()
        tab = self.log_in(self.anna, self.chat, device)
        choose(tab, tab.messages.get_by_text("Secret plan"), "Select text")
        expect(tab.dialog).to_contain_text("Secret plan")
        self.mara.change(self.chat, "delete", plan)
        expect(tab.dialog).to_have_count(0)
        choose(tab, tab.messages.get_by_text("Secret code"), "Select text")
        expect(tab.dialog).to_contain_text("Secret code")
        self.set_offline(tab, True)
        device.clock.fast_forward(2 * HOUR_MILLISECONDS)
        expect(tab.dialog).to_have_count(0)

    def test_the_menu_of_a_row_marks_and_archives_but_does_not_answer_a_request(self):
        self.mara.send(self.chat, "Hello")
        request = User("Jon").request_group("Boats", self.anna)
        tab = self.log_in(self.anna)
        row = tab.row(self.chat)
        choose(tab, row, "Mark as read")
        wait_for(lambda: self.anna.row(self.chat)["unread"], 0)
        for label, count in [("Mark as unread", 1), ("Mark as read", 0)]:
            choose(tab, row, label)
            expect(row.get_by_label("marked as unread")).to_have_count(count)
        choose(tab, row, "Archive")
        tab.button("Archived").click()
        choose(tab, row, "Unarchive")
        expect(row).to_have_count(0)
        tab.button("All").click()
        choose(tab, row, "Archive")
        expect(row).to_have_count(0)
        self.mara.send(self.chat, "Are you there?")
        expect(row).to_be_visible()
        tab.button("Requests 1").click()
        choose(tab, tab.row(request))
        expect(tab.dialog.locator(".lines")).to_have_text(["Mute"])

    def test_a_chat_is_muted_for_a_while_by_the_clusters_clock(self):
        device = self.new_device()
        device.clock.install(time=time.time() + 86_400)
        tab = self.log_in(self.anna, self.chat, device)
        choose(tab, tab.row(self.chat), "Mute", "For 8 hours")
        expect(tab.row(self.chat).get_by_label("muted")).to_be_visible()
        left = self.anna.row(self.chat)["muted_until"] - time.time() * 1000
        self.assertAlmostEqual(left / HOUR_MILLISECONDS, 8, delta=0.1)
        tab.button("About this chat").click()
        tab.page.get_by_role("button", name="Unmute Muted until").click()
        expect(tab.button("Mute")).to_be_focused()
        self.assertFalse(self.anna.row(self.chat).get("muted_until"))

    def test_the_sender_sees_who_has_read_a_message_or_a_reply(self):
        jon = User("Jon Petersen")
        chat = self.anna.group("Choir", self.mara, jon)
        first = self.anna.send(chat, "Who sings?")
        reply = self.anna.send(chat, "I do", thread=first)
        self.mara.call("PUT", f"/v1/chats/{chat}/marks", read=reply, threads=False)
        jon.call("PUT", f"/v1/chats/{chat}/marks", delivered=reply)
        self.anna.call("PUT", f"/v1/chats/{chat}/members/{User('Yuki').id}", role="member")
        tab = self.log_in(self.anna, chat)
        choose(tab, tab.messages.first.locator(".text"), "Read by")
        expect(tab.dialog.locator(".row b")).to_have_text(["Mara Oyelaran"])
        self.examine(tab, "read-by")
        tab.go(f"{chat}/{first}/thread")
        text = tab.page.locator(".thread .text", has_text="I do")
        choose(tab, text, "Read by")
        tab.expect_text("Nobody has read this yet.")
        tab.press("Escape")
        self.anna.call("PATCH", "/v1/users/me", receipts=False)
        choose(tab, text, "Read by")
        tab.expect_text("You have turned read receipts off")

    def test_the_tools_of_a_message_cover_no_message(self):
        chat = self.anna.group("Choir", self.mara)
        for sender in (self.mara, self.anna):
            for text in ("Thursday at eight, in the hall. " * 3, "Yes"):
                sender.send(chat, text)
        tab = self.log_in(self.anna, chat)
        expect(tab.messages).to_have_count(4)
        for width in (1280, 360):
            tab.page.set_viewport_size({"width": width, "height": 800})
            for message in tab.messages.all():
                message.hover()
                expect(message.get_by_label("More actions")).to_be_in_viewport(ratio=0.99)
                tools = [tool.bounding_box() for tool in message.get_by_role("button").all()]
                for bubble in tab.messages.locator(".bubble").all():
                    box = bubble.bounding_box()
                    self.assertEqual([tool for tool in tools if overlap(tool, box)], [])

    def test_a_file_that_is_dropped_on_a_row_is_attached_in_that_chat(self):
        tab = self.log_in(self.anna, self.anna.group("Choir", self.mara))
        self.assertTrue(tab.row(self.chat).evaluate(DROP_IS_TAKEN))
        expect(tab.page.locator(".composer")).to_contain_text("plan.txt")
        tab.write("The plan")
        wait_for(lambda: [len(one["attachments"]) for one in self.mara.messages(self.chat)], [1])
        # The browser would leave the page to show a file that misses the rows.
        self.assertTrue(tab.page.locator(".chats").evaluate(DROP_IS_TAKEN))
