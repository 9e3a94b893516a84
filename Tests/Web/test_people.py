"""What people do together: chats, groups, friends, receipts, search and notifications."""

from playwright.sync_api import expect

from browser.check import Check
from browser.users import User
from browser.waiting import wait_for

WITHOUT_FOCUS = "document.hasFocus = () => false"
# Takes the page's lock: Chromium forgets a notification that it lists just before it shows it.
NOTIFICATIONS = """() => navigator.locks.request("rookery notifications", async () => {
    const notifications = await (await navigator.serviceWorker.ready).getNotifications();
    return notifications.map(({ title, body }) => `${title}: ${body}`);
})"""


class People(Check):
    def test_presence_typing_and_receipts(self):
        anna = self.log_in(self.anna, self.chat)
        ticks = anna.messages.last.locator(".delivery")
        anna.write("Hello")
        expect(ticks).to_have_accessible_name("sent")
        mara = self.log_in(self.mara)
        expect(ticks).to_have_accessible_name("delivered")
        expect(mara.page).to_have_title("(1) Rookery")
        mara.open(self.chat)
        mara.expect_text("1 new message")
        expect(ticks).to_have_accessible_name("read")
        expect(anna.row(self.chat).locator(".online")).to_be_visible()
        mara.type("Hi")
        anna.expect_text("Mara is typing")
        self.set_offline(anna, True)
        expect(anna.page.locator(".online, .typing")).to_have_count(0)

    def test_a_group_is_created_and_its_members_change(self):
        jon, yuki = User("Jon Petersen"), User("Yuki Tanaka")
        tab = self.log_in(self.anna)
        tab.button("New chat").click()
        for count, user in enumerate([self.mara, jon], 1):
            tab.type(f"{user.name}\n")
            expect(tab.dialog.locator(".chip")).to_have_count(count)
        tab.input("Group title").fill("Ferry")
        tab.button("Create group").click()
        tab.button("About this chat").click()
        tab.button("Add people").click()
        tab.type(f"{yuki.name}\n")
        tab.expect_text("You added Yuki")
        for action, outcome in [("Make admin", "Jon an admin"), ("Remove from group", "removed")]:
            tab.page.locator(".details").get_by_role("button", name="Jon").click()
            tab.button(action).click()
            tab.expect_text(outcome)
        expect(tab.dialog).to_have_count(0)
        tab.field.press_sequentially("@all and @Oye")
        expect(tab.page.get_by_role("option")).to_contain_text("Mara Oyelaran")
        tab.type("\nlook\n")
        tab.expect_newest("@all and @Mara Oyelaran look")
        tab.expect_all_sent()
        chat = tab.page.url.split("/")[-1]
        [message] = self.mara.messages(chat)
        self.assertEqual((message["mentions"], message["mention_all"]), ([self.mara.id], True))
        yuki.accept(chat)
        expect(self.log_in(yuki).row(chat).get_by_label("mentions you")).to_be_visible()

    def test_the_link_of_a_user_starts_a_chat(self):
        tab = self.log_in(User("Jon"), url=f"{self.cluster.url}/#/@{self.anna.name}")
        tab.dialog.get_by_role("button", name="Anna Lindholm").click()
        tab.button("Start chat").click()
        tab.expect_text("Say hello to Anna")

    def test_friends_and_blocks(self):
        tab = self.log_in(self.anna, self.chat)
        self.mara.call("POST", "/v1/friends", user=self.anna.id)
        tab.button("Friends, 1 request").click()
        tab.button("Accept").click()
        tab.expect_text("Your friends")
        tab.button("Message").click()
        for label in ("About this chat", "Block", "Block"):
            tab.button(label).click()
        wait_for(lambda: self.anna.call("GET", "/v1/blocks")["blocks"], [self.mara.id])
        tab.button("Unblock").click()
        expect(tab.button("Add as friend")).to_be_visible()

    def test_personal_settings_reach_the_other_device(self):
        self.mara.send(self.chat, "Old news")
        self.mara.group("Newer", self.anna)
        tab, other = self.log_in(self.anna, self.chat), self.log_in(self.anna, self.chat)
        tab.button("About this chat").click()
        tab.button("Mute").click()
        tab.button("Until I unmute it").click()
        tab.input("Pin to the top").check()
        for mark in ("muted", "pinned"):
            expect(other.row(self.chat).get_by_label(mark)).to_be_visible()
        expect(other.rows.locator(".name")).to_have_text(["Mara Oyelaran", "Newer"])
        tab.input("Archive").check()
        other.button("Archived").click()
        expect(other.rows.locator(".name")).to_have_text(["Mara Oyelaran"])
        tab.button("Clear history").click()
        tab.button("Clear history").click()
        expect(other.page.get_by_text("Old news")).to_have_count(0)

    def test_the_profile_changes(self):
        tab = self.log_in(self.anna)
        tab.button("Settings").click()
        tab.input("Display name").fill("A" * 300)
        tab.button("Save").click()
        expect(tab.input("Display name").locator("+ [role=alert]")).to_contain_text("too long")
        tab.input("Display name").fill("Anna Berg")
        tab.input("Status").fill("At sea")
        tab.button("Save").click()
        tab.expect_text("Saved.")
        heading = self.log_in(self.mara, self.chat).page.locator(".heading .lines > *")
        expect(heading).to_contain_text(["Anna Berg", "At sea"])

    def test_a_search_hit_opens_the_chat_at_its_message(self):
        self.mara.send(self.chat, "The ferry leaves at nine")
        self.mara.send_numbered(self.chat, 100)
        self.mara.send(self.mara.group("Trips", self.anna), "Another ferry leaves later")
        tab = self.log_in(self.anna, self.chat)
        hits = tab.page.locator(".results a")
        tab.press("Control+k")
        tab.type("ferry leaves")
        expect(hits).to_have_count(2)
        tab.button("Search in this chat").click()
        expect(hits).to_have_count(1)
        hits.click()
        expect(tab.page.locator(".highlighted")).to_contain_text("at nine")
        expect(tab.page.locator(".highlighted")).to_be_in_viewport()

    def notified_tab(self):
        tab = self.log_in(self.anna, self.chat, self.new_device(permissions=["notifications"]))
        tab.wait_until_installed()
        tab.button("Settings").click()
        tab.input("Notify me of new messages").check()
        expect(tab.page.locator("[aria-busy]")).to_have_count(0)
        tab.press("Escape")
        tab.page.evaluate(WITHOUT_FOCUS)
        return tab

    def test_a_logout_removes_the_notifications(self):
        tab = self.notified_tab()
        self.mara.send(self.chat, "Private")
        wait_for(lambda: tab.page.evaluate(NOTIFICATIONS), ["Mara Oyelaran: Private"])
        tab.button("Settings").click()
        tab.button("Log out").click()
        expect(tab.button("Log in")).to_be_visible()
        wait_for(lambda: tab.page.evaluate(NOTIFICATIONS), [])

    def test_a_tab_without_focus_notifies_and_does_not_read(self):
        muted = self.mara.group("Muted", self.anna)
        self.anna.call("PUT", f"/v1/chats/{muted}/settings", muted_until=2**42)
        tab = self.notified_tab()
        self.mara.send(muted, "Quiet")
        self.mara.send(self.chat, "Ring")
        wait_for(lambda: tab.page.evaluate(NOTIFICATIONS), ["Mara Oyelaran: Ring"])
        self.assertEqual(self.anna.row(self.chat)["unread"], 1)
        tab.page.evaluate("delete document.hasFocus; dispatchEvent(new Event('focus'))")
        wait_for(lambda: tab.page.evaluate(NOTIFICATIONS), [])
