"""Requests, the user's choices, and the present state of messages."""

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.users import PASSWORD, User, in_parallel
from browser.waiting import wait_for

MARKUP = "<img src=x onerror='ran=1'>"
CONNECT = """async ([name, password]) => {
    const { connect } = await import("./client.js");
    window.anna = await connect({ name, password, storage: null });
    window.heard = [];
    anna.on("message", (entry) => anna.chats.shouldNotify(entry) && heard.push(entry.text));
    anna.on("change", (entry) => heard.push(entry.kind));
    await new Promise((resolve) => anna.on("contacts", resolve));
}"""


class Requests(Check):
    def test_a_request_stays_unread_until_it_is_accepted(self):
        jon = User(f"Jon {MARKUP}")
        direct, group = jon.request_direct(self.anna), jon.request_group("Boats", self.anna)
        seq = jon.send(direct, "Buy my boat")
        jon.send(group, "Boats for everybody")
        device = self.new_device()
        device.clock.install()
        tab = self.log_in(self.anna, device=device)
        expect(tab.rows).to_have_count(1)
        tab.button("Requests 2").click()
        expect(tab.row(group)).to_contain_text(f"Jon {MARKUP} added you")
        tab.open(group)
        tab.expect_text(f"(@{jon.name}) added you to this group.")
        tab.expect_newest("Boats for everybody")
        tab.page.clock.run_for(1000)
        self.examine(tab, "request")
        tab.open(direct)
        tab.expect_newest("Buy my boat")
        # A mark of a request would precede that of the next chat.
        tab.page.clock.run_for(1000)
        self.mara.send(self.chat, "Hello")
        tab.go(self.chat)
        wait_for(lambda: self.anna.row(self.chat)["unread"], 0)
        for row in map(self.anna.row, (direct, group)):
            self.assertEqual((row["request"], row["unread"]), (True, 1))
        tab.open(direct)
        tab.button("Accept").click()
        expect(tab.field).to_be_focused()
        wait_for(lambda: self.anna.row(direct)["read"], seq)
        self.anna.call("PUT", f"/v1/chats/{group}/marks", read=self.anna.row(group)["head"])
        expect(tab.rows).to_have_count(3)
        expect(tab.page.get_by_role("button", name="Requests")).to_have_count(0)

    def test_requests_are_declined_blocked_and_answered_on_a_phone(self):
        jon, yuki, tomek = map(User, ["Jon Petersen", "Yuki Tanaka", "Tomek Wolski"])
        declined, blocked, answered = (one.request_direct(self.anna) for one in (jon, yuki, tomek))
        yuki.request_group("Prizes", self.anna)
        jon.send(declined, "Buy my boat")
        tab = self.log_in(self.anna, device=self.new_device(**PHONE))
        tab.button("Requests 4").tap()
        self.examine(tab, "phone-requests")
        tab.row(declined).tap()
        tab.expect_text("wants to chat with you")
        self.examine(tab, "phone-request")
        tab.button("Decline").tap()
        tab.row(blocked).tap()
        tab.button("Block").tap()
        tab.dialog.get_by_role("button", name="Block").tap()
        expect(tab.rows.locator(".name")).to_have_text(["Tomek Wolski"])
        self.assertEqual(self.anna.call("GET", "/v1/blocks")["blocks"], [yuki.id])
        self.anna.send(answered, "From my other device")
        expect(tab.rows.locator(".name")).to_have_text(["Tomek Wolski", "Mara Oyelaran"])
        expect(tab.page.locator(".filters .chip:visible")).to_have_text(["All", "Unread", "Groups"])
        tab.go(declined)
        tab.expect_text("You declined this chat.")
        tab.button("Accept").tap()
        expect(tab.page.locator(".request")).to_be_hidden()
        jon.send(declined, "Thank you")
        tab.expect_newest("Thank you")


class Choices(Check):
    def test_choices_are_saved_and_uploads_deleted(self):
        name = f"{MARKUP}.txt"
        self.anna.call("POST", "/v1/attachments", name=name, size=200_000)
        tab = self.log_in(self.anna, device=self.new_device(**PHONE))
        tab.button("Settings").click()
        tab.input("Who may start a chat with me or add me").select_option("Only friends")
        tab.input("Who sees when I am online").select_option("Nobody")
        tab.input("List me in the directory, if this server has one").uncheck()
        chosen = {"reach": "friends", "presence": "nobody", "directory": False}
        wait_for(lambda: chosen.items() <= self.anna.call("GET", "/v1/users/me").items())
        expect(tab.page.locator("[aria-busy]")).to_have_count(0)
        self.examine(tab, "phone-privacy")
        tab.button("Your uploads").click()
        tab.expect_text("Your files take 200 kB.")
        self.examine(tab, "phone-uploads")
        tab.button(f"Delete {name}").click()
        tab.button("Delete").click()
        tab.expect_text("You have no files.")
        self.assertFalse(self.anna.call("GET", "/v1/attachments").get("attachments"))
        jon = self.log_in(User("Jon"), url=f"{self.cluster.url}/#/@{self.anna.name}")
        jon.dialog.get_by_role("button", name="Anna Lindholm").click()
        jon.button("Start chat").click()
        expect(jon.alert).to_contain_text("may not take requests from you")

    def test_the_directory_finds_people_by_the_start_of_a_name(self):
        self.cluster = Cluster("directory", size=1, directory=True)
        self.addCleanup(self.cluster.kill)
        anna, _ = (User(name, cluster=self.cluster) for name in ("Anna", "Benedikt Ode"))
        in_parallel(lambda n: User(f"Kim {n}", f"kim-{n}", self.cluster), range(28))
        tab = self.log_in(anna)
        tab.button("New chat").click()
        for words in ("bene", "Benedikt Ode", "ode"):
            tab.dialog.get_by_role("textbox").fill("xy")
            tab.expect_text("Try the start of a name")
            tab.dialog.get_by_role("textbox").fill(words)
            expect(tab.dialog.get_by_role("button", name="Benedikt Ode")).to_be_visible()
        tab.dialog.get_by_role("textbox").fill("kim")
        namesakes = tab.dialog.get_by_role("button", name="Kim")
        for count in (6, 26):
            expect(namesakes).to_have_count(count)
            tab.button("Show more").click()
            expect(namesakes.nth(count)).to_be_focused()
        expect(namesakes).to_have_count(28)
        expect(tab.button("Show more")).to_have_count(0)

    def test_a_chat_with_a_deleted_account_says_why_one_cannot_write(self):
        tab = self.log_in(self.anna, self.chat)
        # The page locks the field as soon as any answer shows the deletion, so type before it.
        tab.field.fill("Hello?")
        self.mara.call("DELETE", "/v1/users/me")
        tab.field.press("Enter")
        expect(tab.page.locator(".limit")).to_contain_text("This account was deleted")
        expect(tab.field).not_to_be_editable()


class PresentState(Check):
    def test_an_admin_removes_a_reaction_and_an_edit_mentions(self):
        chat = self.anna.group("Choir", self.mara)
        seq = self.anna.send(chat, "Who sings?")
        tab = self.log_in(self.anna, chat)
        self.mara.change(chat, "react", seq, emoji="\u2764", on=True)
        self.anna.change(chat, "react", seq, emoji="\u2764\ufe0f", on=True)
        expect(tab.page.locator(".reaction")).to_contain_text(["2"])
        expect(tab.row(chat)).to_contain_text("You: Who sings?")
        tab.messages.last.press("-")
        self.examine(tab, "reactions")
        tab.dialog.get_by_role("button", name="of Mara").click()
        expect(tab.page.locator(".reaction")).to_have_attribute("title", "you")
        tab.press("Escape")
        tab.messages.last.press("e")
        tab.write(f"@{self.mara.name} sings")
        wait_for(lambda: self.mara.row(chat).get("mentions"), 1)
        expect(tab.row(chat)).to_contain_text("You: @Mara Oyelaran sings")

    def test_the_library_counts_and_notifies_as_the_server_does(self):
        def expect_counts(unread, mentions):
            def counts():
                rows = page.evaluate("(chat) => anna.chats.get(chat)", chat), self.anna.row(chat)
                return [(row["head"], row["unread"], row.get("mentions", 0)) for row in rows]

            wait_for(lambda: page.evaluate("(chat) => Boolean(anna.chats.get(chat))", chat))
            wait_for(counts, [(self.anna.row(chat)["head"], unread, mentions)] * 2)

        jon, mention = User("Jon Petersen"), {"mentions": [self.anna.id]}
        group = {"kind": "group", "members": [jon.id], "history": "joined"}
        chat = self.mara.call("POST", "/v1/chats", **group)["chat"]
        early = self.mara.send(chat, "Before Anna")
        self.mara.call("PUT", f"/v1/chats/{chat}/members/{self.anna.id}", role="member")
        self.anna.call("PUT", f"/v1/blocks/{jon.id}")
        page = self.new_tab().page
        page.evaluate(CONNECT, [self.anna.name, PASSWORD])
        self.mara.change(chat, "edit", early, text="Still before Anna")
        jon.send(chat, "Blocked", **mention)
        expect_counts(0, 0)
        seq = self.mara.send(chat, "Plain")
        self.mara.change(chat, "edit", seq, text="Loud", **mention)
        expect_counts(1, 1)
        listed = "(chat) => anna.messages.list(chat).then((all) => all.map(({ text }) => text))"
        self.assertEqual(page.evaluate(listed, chat), ["Blocked", "Loud"])
        self.mara.change(chat, "delete", seq)
        expect_counts(0, 0)
        cleared = self.mara.send(chat, "Cleared", **mention)
        self.mara.send(chat, "Kept")
        self.anna.call("PUT", f"/v1/chats/{chat}/settings", hidden_through=cleared)
        expect_counts(1, 0)
        self.assertEqual(page.evaluate("heard"), ["Plain", "edit", "delete", "Cleared", "Kept"])
