"""Threads in the third column, and the ways that lead to a reply."""

from browser.check import PHONE, Check
from browser.users import in_parallel
from browser.waiting import wait_for
from playwright.sync_api import expect


def expect_texts(column, texts):
    expect(column.locator("article .text")).to_have_text(texts)


class Threads(Check):
    def setUp(self):
        super().setUp()
        self.group = self.mara.group("Choir", self.anna)
        self.first = self.mara.send(self.group, "Where do we sing?")

    def enter(self, chat, **device):
        tab = self.log_in(self.anna, chat, self.new_device(**device))
        self.main, self.thread = tab.page.locator(".chat"), tab.page.locator(".thread")
        return tab

    def reply(self, text, **fields):
        return self.mara.send(self.group, text, thread=self.first, **fields)

    def expect_unread(self, count, replies=0):
        def counts():
            row = self.anna.row(self.group)
            return row.get("unread", 0), row.get("replies_unread", 0)

        wait_for(counts, (count, replies))

    def test_a_thread_works_by_keyboard_and_offline(self):
        self.mara.send(self.group, "Bring your scores")
        tab = self.enter(self.group)
        tab.field.fill("A draft")
        tab.messages.first.press("t")
        field = self.thread.get_by_role("textbox")
        expect(field).to_be_focused()
        tab.type("At the pear")
        tab.press("Enter")
        count = self.main.locator(".replies b")
        expect(count).to_have_text("1 reply")
        wrong = self.reply("Wrong")
        self.reply("Good idea")
        texts = ["Where do we sing?", "At the pier", "Good idea"]
        expect(count).to_have_text("3 replies")
        expect(self.thread).to_contain_text("Good idea")
        tab.press("ArrowUp")
        expect(field).to_have_value("At the pear")
        field.fill("At the pier")
        tab.press("Enter")
        self.mara.change(self.group, "delete", wrong)
        expect(count).to_have_text("2 replies")
        expect_texts(self.thread, texts)
        expect_texts(self.main, ["Where do we sing?", "Bring your scores"])
        self.expect_unread(0)
        self.assertGreater(field.bounding_box()["width"], 320)
        self.examine(tab, "thread")
        self.expect_accessible(tab, "thread")
        tab.press("Escape")
        expect(tab.messages.first).to_be_focused()
        expect(tab.field).to_have_value("A draft")

        stored = f"store['entries/{self.group}']?.at(-1).seq"
        wait_for(lambda: tab.stored(stored), self.anna.row(self.group)["head"])
        self.set_offline(tab, True)
        expect(tab.connection_line).to_be_visible()
        count.click()
        field.fill("From a tunnel")
        tab.press("Enter")
        expect_texts(self.thread, [*texts, "From a tunnel"])
        self.reply("Missed")
        self.mara.change(self.group, "delete", self.first)
        self.set_offline(tab, False)
        expect_texts(self.thread, ["Deleted message", *texts[1:], "Missed", "From a tunnel"])
        expect(count).to_have_text("4 replies")

    def test_on_a_phone_a_reply_to_an_old_message_is_found_and_back_leaves_it(self):
        in_parallel(lambda number: self.mara.send(self.group, f"Older {number}"), range(90))
        tab = self.enter(self.group, **PHONE)
        self.reply("Can you come?", mentions=[self.anna.id])
        self.reply("At eight")
        tab.expect_text("Mara replied in a thread")
        self.expect_unread(0, replies=2)
        self.examine(tab, "thread-lines-phone")
        tab.page.get_by_role("button", name="Mara mentioned you in a thread Where do").tap()
        expect(self.thread.locator(".highlighted")).to_contain_text("Can you come?")
        expect(self.main).to_be_hidden()
        self.reply("Seen in the thread")
        self.mara.send(self.group, "Not seen")
        self.reply("Later")
        self.expect_unread(1)
        self.mara.send_numbered(self.group, 30)
        expect(self.main).to_contain_text("Message 30")
        self.examine(tab, "thread-phone")
        tab.page.go_back()
        expect(self.main.get_by_text("Not seen")).to_be_in_viewport()
        tab.button("To the newest message").tap()
        self.expect_unread(0)

    def test_a_search_hit_opens_its_place_in_a_long_thread(self):
        self.reply("The lighthouse")
        in_parallel(lambda number: self.reply(f"Reply {number}"), range(170))
        self.reply("The last one")
        tab = self.enter(None)
        tab.page.get_by_role("searchbox").fill("lighthouse")
        tab.page.locator(".results a").click()
        expect(self.thread.locator(".highlighted").get_by_text("lighthouse")).to_be_in_viewport()
        expect(self.main.locator(".replies b")).to_have_text("172 replies")
        self.thread.get_by_role("button", name="To the newest message").click()
        expect(self.thread.get_by_text("The last one")).to_be_in_viewport()
        expect_texts(self.main, ["Where do we sing?"])

    def test_a_reply_is_read_only_in_its_thread_and_a_draft_there_is_marked(self):
        mara = self.log_in(self.mara, self.group)
        tab = self.enter(self.group)
        self.reply("For others")
        self.reply("Can you come?", mentions=[self.anna.id])
        self.expect_unread(0, replies=1)
        for place in (tab.row(self.group), self.main.locator(".replies")):
            expect(place.locator(".count")).to_have_text(["@", "1"])
        expect(tab.page).to_have_title("(1) Choir - Rookery")
        mara.page.locator(".replies").click()
        ticks = mara.page.locator(".thread .delivery").last
        expect(ticks).to_have_accessible_name("delivered")

        self.main.get_by_role("button", name="Threads, 1 unread").click()
        expect(tab.dialog.get_by_role("link")).to_contain_text("2 replies · Where do we sing?")
        self.examine(tab, "threads")
        tab.dialog.get_by_role("link").click()
        expect(self.thread).to_contain_text("1 new message")
        expect(ticks).to_have_accessible_name("read")
        expect(tab.page.locator(".count")).to_have_count(0)

        tab.button("Unfollow").click()
        expect(tab.button("Follow")).to_be_visible()
        self.thread.get_by_role("textbox").fill("Perhaps")
        expect(self.main.locator(".replies")).to_contain_text("Draft")
        tab.open(self.chat)
        expect(tab.row(self.group)).to_contain_text("Draft: Perhaps")
        self.reply("Not for her")
        self.mara.send(self.group, "For all")
        self.expect_unread(1)
        expect(tab.row(self.group).locator(".count")).to_have_text(["1"])

    def test_a_click_clears_the_count_of_a_thread_whose_replies_are_gone(self) -> None:
        cleared, deleted = self.reply("Cleared", mentions=[self.anna.id]), self.reply("Deleted")
        # The chat then has only a sum of the replies, and cannot tell which of them is left.
        in_parallel(lambda number: self.mara.send(self.group, f"Later {number}"), range(256))
        self.mara.change(self.group, "delete", deleted)
        chat, head = f"/v1/chats/{self.group}", self.anna.row(self.group)["head"]
        self.anna.call("PUT", f"{chat}/settings", hidden_through=cleared)
        self.anna.call("PUT", f"{chat}/marks", read=head, threads=False)
        self.expect_unread(0, replies=1)
        tab = self.enter(None)
        tab.button("Threads, 1 unread").click()
        tab.dialog.get_by_role("link", name="0 replies").click()
        self.expect_unread(0)

    def test_following_a_message_without_replies_outlasts_a_reload(self) -> None:
        tab = self.enter(self.group)
        tab.messages.first.press("t")
        tab.button("Follow").click()
        expect(tab.button("Unfollow")).to_be_visible()
        tab.page.reload()
        tab.messages.first.press("t")
        tab.button("Unfollow").click()
        expect(tab.button("Follow")).to_be_visible()
        tab.button("Threads").click()
        expect(tab.dialog).to_contain_text("No such threads.")

    def test_a_newcomer_opens_the_thread_of_a_message_that_she_cannot_read(self):
        group = {"kind": "group", "title": "Altos", "members": [], "history": "joined"}
        self.group = self.mara.call("POST", "/v1/chats", group)["chat"]
        self.first = self.mara.send(self.group, "Before her time")
        self.reply("Also before")
        self.mara.call("PUT", f"/v1/chats/{self.group}/members/{self.anna.id}", role="member")
        self.anna.accept(self.group)
        self.reply("Still open", mentions=[self.anna.id])
        tab = self.enter(None)
        tab.button("Threads").click()
        tab.dialog.get_by_role("link", name="An earlier message").click()
        expect_texts(self.thread, ["Still open"])
        self.expect_unread(0)
        self.thread.get_by_role("textbox").fill("I can")
        tab.press("Enter")
        wait_for(lambda: self.mara.messages(self.group)[-1]["text"], "I can")
        expect_texts(self.thread, ["Still open", "I can"])
        expect_texts(self.main, [])
