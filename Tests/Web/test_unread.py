"""Two devices show the server's unread counts after each of 1,000 random steps."""

import os
import random

from browser.check import Check
from browser.waiting import wait_for

SHOWN_COUNTS = """() => Object.fromEntries([...document.querySelectorAll(".chats a")].map(
    (row) => [row.hash.slice(2), row.querySelector(".count.messages")?.textContent ?? "0"]
))"""


def shown_count(row):
    count = row["unread"] + row.get("replies_unread", 0)
    return "99+" if count > 99 or row.get("unread_more") else str(count)


class Unread(Check):
    def test_unread_counts_agree_after_each_of_1000_steps(self):
        seed = int(os.environ.get("ROOKERY_WEB_SEED", 1))
        self.random = random.Random(seed)
        chats = [self.chat] + [self.mara.group(f"Group {n}", self.anna) for n in range(4)]
        devices = [self.log_in(self.anna), self.log_in(self.anna)]
        # By chat: the first message of the newest thread, and the messages that may be deleted.
        self.threads, self.sent = {}, {chat: [] for chat in chats}
        weights = {
            self.receive: 37,
            self.receive_reply: 12,
            self.read_thread_elsewhere: 3,
            self.lose_message: 3,
            self.read_some_elsewhere: 15,
            self.write_elsewhere: 12,
            self.read_while_receiving: 10,
            self.leave_and_return: 3,
            self.read_here: 2,
            self.lose_connections: 1,
            self.reload: 1,
        }
        for number in range(1000):
            [step] = self.random.choices(list(weights), weights.values())
            step(self.random.choice(chats), self.random.choice(devices))
            rows = self.anna.call("GET", "/v1/chats")["chats"]
            counts = {row["chat"]: shown_count(row) for row in rows}
            try:
                wait_for(lambda: [tab.page.evaluate(SHOWN_COUNTS) for tab in devices], [counts] * 2)
            except AssertionError as error:
                self.fail(f"ROOKERY_WEB_SEED={seed}, step {number} ({step.__name__}): {error}")

    def some_position(self, chat):
        row = self.anna.row(chat)
        return self.random.randint(row["read"], row["head"])

    def receive(self, chat, tab):
        self.sent[chat].append(self.mara.send(chat, "News"))

    def receive_reply(self, chat, tab):
        if chat not in self.threads or self.random.random() < 0.2:
            self.threads[chat] = self.mara.send(chat, "Topic")
        mentions = self.random.choice([None, None, [self.anna.id]])
        reply = self.mara.send(chat, "Detail", thread=self.threads[chat], mentions=mentions)
        self.sent[chat].append(reply)

    def read_thread_elsewhere(self, chat, tab):
        if chat in self.threads:
            mark = {"read": self.anna.row(chat)["head"], "thread": self.threads[chat]}
            self.anna.call("PUT", f"/v1/chats/{chat}/marks", mark)

    def lose_message(self, chat, tab):
        if self.sent[chat]:
            self.mara.change(chat, "delete", self.sent[chat].pop())

    def read_some_elsewhere(self, chat, tab):
        mark = {"read": self.some_position(chat), "threads": self.random.choice([None, False])}
        self.anna.call("PUT", f"/v1/chats/{chat}/marks", mark)

    def write_elsewhere(self, chat, tab):
        self.anna.send(chat, "Reply", seen=self.random.choice([None, self.some_position(chat)]))

    def read_while_receiving(self, chat, tab):
        for step in (self.receive, self.read_some_elsewhere, self.receive):
            step(chat, tab)

    def leave_and_return(self, chat, tab):
        if chat != self.chat:
            self.mara.call("DELETE", f"/v1/chats/{chat}/members/{self.anna.id}")
            self.mara.call("PUT", f"/v1/chats/{chat}/members/{self.anna.id}", role="member")
            self.anna.accept(chat)

    def read_here(self, chat, tab):
        tab.open(chat)
        # A tab that nobody has used for two minutes reads nothing.
        tab.press("Shift")
        head = self.anna.row(chat)["head"]

        def scroll_down():
            tab.page.locator(".scroller").evaluate("(log) => { log.scrollTop += 500 }")
            return self.anna.row(chat)["read"]

        wait_for(scroll_down, head)
        tab.go("")
        tab.expect_text("Choose a chat")

    def lose_connections(self, chat, tab):
        self.cluster.cut()
        self.random.choice([self.receive, self.read_some_elsewhere])(chat, tab)

    def reload(self, chat, tab):
        tab.page.reload()
