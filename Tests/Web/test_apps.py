"""What an app's server does to chats, and what deletions leave in the page."""

import http.server
import json
import threading

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.frames import FrameFilter
from browser.users import Bot, User
from browser.waiting import wait_for

REASON = "No <b>phone</b> numbers"


class Moderator(http.server.BaseHTTPRequestHandler):
    """An app's check. It notes each text in `asked`, and fails at the first "Flaky"."""

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        text = body["events"][0]["entry"]["text"]
        self.server.asked.append(text)
        answer = {"result": "accept"}
        if "555" in text:
            answer = {"result": "refuse", "reason": REASON}
        elif "darn" in text:
            answer = {"result": "change", "text": text.replace("darn", "d--n")}
        encoded = json.dumps(answer).encode()
        self.send_response(500 if text == "Flaky" and self.server.asked.count(text) == 1 else 200)
        self.send_header("Content-Length", str(len(encoded)))
        self.end_headers()
        self.wfile.write(encoded)

    def log_message(self, *arguments):
        """The check looks at `asked`."""


class Apps(Check):
    def start_moderated_cluster(self):
        app = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Moderator)
        app.asked = []
        threading.Thread(target=app.serve_forever, daemon=True).start()
        self.addCleanup(app.server_close)
        self.addCleanup(app.shutdown)
        hook = {"name": "gate", "url": f"http://127.0.0.1:{app.server_port}", "events": ["check"]}
        self.cluster = Cluster("check", size=1, hooks=[hook])
        self.addCleanup(self.cluster.kill)
        self.anna, self.mara = (User(name, cluster=self.cluster) for name in ("Anna", "Mara"))
        self.chat = self.anna.direct(self.mara)
        return app

    def test_the_check_refuses_changes_and_delays_messages_and_edits(self):
        app = self.start_moderated_cluster()
        tab = self.log_in(self.anna, self.chat)
        for text in ("Call 555 0100", "Flaky", "That darn ferry"):
            tab.write(text)
        wait_for(tab.texts, ["Flaky", "That d--n ferry", "Call 555 0100"])
        expect(tab.alert).to_have_text(f"Not sent. {REASON}")
        self.assertEqual([app.asked.count(text) for text in ("Call 555 0100", "Flaky")], [1, 2])
        self.examine(tab, "refused-by-check")
        tab.button("Delete").click()
        tab.messages.nth(1).press("e")
        tab.write("Ask 555 0100")
        expect(tab.alert).to_contain_text(f"Not edited. {REASON}")
        tab.button("Edit again").click()
        tab.write("That darn bus")
        self.expect_history(tab, ["Flaky", "That d--n bus"])
        tab.reload()
        self.expect_history(tab, ["Flaky", "That d--n bus"])

    def test_a_bot_that_is_no_member_runs_a_group_without_an_owner(self):
        depot = Bot("depot", "--may", "chats,read,write,members")
        group = {"title": "Order 7", "members": [self.anna.id], "data": {"step": 0}}
        chat = depot.call("POST", "/v1/chats", kind="group", **group)["chat"]
        depot.send(chat, "It has shipped")
        tab = self.log_in(self.anna, chat)
        # So many other entries would push the message out of the timeline.
        for step in range(160):
            depot.call("PATCH", f"/v1/chats/{chat}", data={"step": step + 1})
        expect(tab.row(chat)).to_contain_text("depot: It has shipped")
        depot.call("PUT", f"/v1/chats/{chat}/members/{self.mara.id}", role="member")
        notes = ["depot started the chat", "depot added Mara"]
        expect(tab.page.locator(".entry .note:not(.new)")).to_have_text(notes)
        self.assertEqual(tab.texts(), ["It has shipped"])
        expect(tab.messages.locator(".sender")).to_have_text("depotbot")
        tab.button("About this chat").click()
        expect(tab.page.locator(".details")).to_contain_text("Mara Oyelaran")
        expect(tab.page.locator(".details")).not_to_contain_text("owner")
        expect(tab.button("Delete group")).to_have_count(0)
        self.examine(tab, "group-of-an-app")

    def test_a_frozen_chat_offers_no_changes_until_it_is_opened_again(self):
        depot = Bot("depot", "--may", "chats,read,write,members")
        name = depot.call("GET", "/v1/users/me")["name"]
        chat = self.anna.group("Order 8", self.mara)
        seq = self.anna.send(chat, "At the door")
        self.mara.change(chat, "react", seq, emoji="👍", on=True)
        tab = self.log_in(self.anna, chat)
        expect(tab.field).to_be_visible()
        depot.call("PATCH", f"/v1/chats/{chat}", frozen=True)
        expect(tab.page.locator(".limit")).to_have_text("This chat is closed.")
        tab.expect_text(f"{name} closed the chat")
        expect(tab.field).to_be_hidden()
        expect(tab.page.locator(".reaction")).to_be_disabled()
        self.examine(tab, "frozen")
        tab.messages.first.click(button="right")
        items = tab.dialog.get_by_role("button")
        expect(items.filter(has_text="Copy text")).to_be_visible()
        for label in ("Reply", "Edit", "Pin", "Delete"):
            expect(items.filter(has_text=label)).to_have_count(0)
        tab.press("Escape")
        depot.call("PATCH", f"/v1/chats/{chat}", frozen=False)
        tab.expect_text(f"{name} reopened the chat")
        expect(tab.field).to_be_visible()

    def test_blank_names_count_as_empty_and_reactions_are_short(self):
        def as_stored_earlier(frame):
            text = json.dumps(frame).replace("Mara Oyelaran", r"\u3164\u2800\u0301")
            return json.loads(text.replace("Choir", r"\u200b\u0007"))

        chat = self.mara.group("Choir", self.anna)
        seq = self.mara.send(chat, "Hello")
        for emoji in ("\u2800", "Cheap tickets, call 555 0100", "#️⃣"):
            self.mara.change(chat, "react", seq, emoji=emoji, on=True)
        device = self.new_device()
        FrameFilter(device).incoming = as_stored_earlier
        tab = self.log_in(self.anna, chat, device)
        expect(tab.page.locator(".heading h2")).to_have_text("A group without a title")
        expect(tab.messages.locator(".sender")).to_have_text(self.mara.name)
        expect(tab.page.locator(".reaction bdi")).to_have_text(["Cheap tickets, c…", "#️⃣"])


class Deletions(Check):
    def test_a_deleted_group_leaves_only_what_was_not_sent(self):
        chat = self.anna.group("Choir", self.mara)
        first = self.mara.send(chat, "Secret plan")
        self.anna.send(chat, "Secret reply", thread=first)
        device = self.new_device()
        frames = FrameFilter(device)
        anna, mara = self.log_in(self.anna, chat), self.log_in(self.mara, chat, device)
        mara.go(f"{chat}/{first}/thread")
        mara.page.locator(".thread textarea").fill("Secret draft of a reply")
        held = []
        frames.outgoing = lambda frame: held.append(frame) if frame["op"] == "send" else frame
        mara.field.first.fill("Too late")
        mara.press("Enter")
        mara.field.first.fill("Secret draft")
        wait_for(lambda: (mara.stored(f"'entries/{chat}' in store"), len(held)), (True, 1))

        anna.button("About this chat").click()
        anna.button("Delete group").click()
        self.examine(anna, "delete-group")
        anna.button("Delete group").click()
        anna.expect_text("Choose a chat")
        mara.expect_text("It may have been deleted")
        frames.forward(held[0])
        mara.expect_text("1 message could not be sent.")
        self.examine(mara, "deleted-group")
        for tab in (anna, mara):
            expect(tab.row(chat)).to_have_count(0)
            expect(tab.page).to_have_title("Rookery")
        wait_for(lambda: mara.stored("JSON.stringify(store).includes('Secret')"), False)

    def test_a_page_that_arrives_after_the_deletion_is_not_stored(self):
        chat = self.mara.group("Choir", self.anna)
        self.mara.send(chat, "Secret plan")
        device = self.new_device()
        frames = FrameFilter(device)
        tab = self.log_in(self.anna, device=device)
        held = []
        frames.incoming = lambda frame: held.append(frame) if "entries" in frame else frame
        tab.go(chat)
        wait_for(lambda: tab.next_frame() or bool(held))
        self.mara.call("DELETE", f"/v1/chats/{chat}")
        tab.expect_text("You are not in this chat")
        frames.push(**held[0])
        self.mara.send(self.chat, "Later")
        wait_for(lambda: tab.stored(f"'entries/{self.chat}' in store"))
        self.assertFalse(tab.stored(f"'entries/{chat}' in store"))

    def test_after_a_ban_an_admin_deletes_the_messages(self):
        chat = self.anna.group("Choir", self.mara)
        self.mara.change(chat, "react", self.anna.send(chat, "Welcome"), emoji="👎", on=True)
        self.mara.send_numbered(chat, 2)
        tab = self.log_in(self.anna, chat, self.new_device(**PHONE))
        tab.button("About this chat").click()
        tab.page.locator(".details").get_by_role("button", name="Mara").click()
        for label in ("Ban", "Ban"):
            tab.button(label).click()
        tab.expect_text("All messages and reactions of Mara Oyelaran disappear")
        self.examine(tab, "delete-messages")
        for label in ("Keep them", "Bans"):
            tab.button(label).click()
        expect(tab.button("Lift ban: Mara Oyelaran")).to_be_visible()
        tab.picture("screens/bans-on-a-phone")
        self.assertEqual(self.anna.texts(chat), ["Welcome", "Message 1", "Message 2"])
        for label in ("Delete the messages of Mara Oyelaran", "Delete them"):
            tab.button(label).click()
        tab.expect_text("The messages are deleted.")
        wait_for(tab.texts, ["Welcome", "Deleted message", "Deleted message"])
        expect(tab.page.locator(".reaction")).to_have_count(0)
