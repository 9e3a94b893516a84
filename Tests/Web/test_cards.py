"""Profile cards, the details of a chat, and controls that depend on the cluster's settings."""

from playwright.sync_api import expect

from browser.check import Check
from browser.cluster import Cluster
from browser.users import User
from browser.waiting import wait_for

MARKUP = "<img src=x onerror='ran=1'>"


class Cards(Check):
    def test_a_name_a_picture_and_a_mention_open_the_profile_card(self):
        jon = User("Jon Petersen")
        jon.call("PATCH", "/v1/users/me", about=MARKUP, status={"text": "At sea"})
        chat = self.mara.group("Choir", self.anna, jon)
        jon.send(chat, f"Hello @{self.mara.name}", mentions=[self.mara.id])
        tab = self.log_in(self.anna, chat)
        for part, name in [(".sender", "Jon"), (".avatar", "Jon"), (".mention", "Mara")]:
            tab.messages.locator(part).click()
            expect(tab.dialog.locator(".profile b")).to_contain_text(name)
            tab.press("Escape")
        tab.messages.last.press("u")
        expect(tab.dialog.locator("bdi")).to_have_text([f"@{jon.name}", "At sea", MARKUP])
        labels = ["Send a message", "Add as friend", "Block", "Report"]
        expect(tab.dialog.locator("button.row")).to_have_text(labels)
        self.mara.call("PUT", f"/v1/chats/{chat}/members/{self.anna.id}", role="owner")
        expect(tab.button("Make admin")).to_be_visible()
        self.examine(tab, "profile-card")
        for label in ("Block", "Block"):
            tab.button(label).click()
        wait_for(lambda: self.anna.call("GET", "/v1/blocks")["blocks"], [jon.id])
        expect(tab.button("Send a message")).to_have_count(0)
        tab.button("Unblock").click()
        expect(tab.button("Add as friend")).to_be_visible()
        expect(tab.dialog.locator(".about")).to_have_text(MARKUP)
        tab.button("Send a message").click()
        tab.expect_text("Say hello to Jon")

    def test_the_title_opens_the_details_with_the_owner_first_and_dangers_last(self):
        tab = self.log_in(self.anna, self.mara.group("Choir", self.anna))
        details = tab.page.locator(".details")
        tab.page.locator(".heading h2").click()
        expect(details.locator(".profile")).to_contain_text("2 members")
        expect(details.locator(".member b")).to_have_text(["Mara Oyelaran", "Anna Lindholm"])
        expect(details.get_by_role("button").last).to_have_text("Leave group")
        expect(details.locator(".row:not(:has(svg, .avatar))")).to_have_count(0)

    def test_the_settings_promise_a_password_reset_only_if_the_cluster_has_one(self):
        tab = self.log_in(self.anna)
        hint = tab.input("E-mail address").locator("+ small")
        tab.button("Settings").click()
        expect(hint).to_have_text("Optional. Other users do not see it.")
        ways = {**self.anna.call("GET", "/v1/logins"), "password_reset": True}
        tab.page.context.route("**/v1/logins", lambda route: route.fulfill(json=ways))
        tab.reload()
        tab.button("Settings").click()
        expect(hint).to_contain_text("if you forget your password")


class SharedChat(Check):
    def setUp(self):
        self.cluster = Cluster("confined", size=1, reach="shared_chat")
        self.addCleanup(self.cluster.kill)
        self.tabs, self.errors = [], []

    def test_users_are_not_offered_what_only_the_app_may_do(self):
        def expect_hidden(*labels):
            for label in labels:
                expect(tab.button(label)).to_have_count(0)

        anna, mara, app = (User(name, cluster=self.cluster) for name in ("Anna", "Mara", "App"))
        key = self.cluster.control("key", "create", "shop", "--may", "chats,read,write,members")
        app.token = key.stdout.strip()
        tab = self.log_in(anna)
        tab.expect_text("Nobody here yet")
        expect_hidden("New group", "Start a chat", "New chat")
        chat = app.request_group("Order 7", anna, mara)
        app.call("PUT", f"/v1/chats/{chat}/members/{anna.id}", role="admin")
        tab.row(chat).click()
        tab.button("About this chat").click()
        expect(tab.button("Edit group")).to_be_visible()
        expect_hidden("Add people", "Invite links")
        tab.page.locator(".details").get_by_role("button", name="Mara").click()
        expect(tab.button("Block")).to_be_visible()
        expect_hidden("Send a message", "Add as friend")

    def test_the_settings_leave_the_profile_and_the_account_to_the_app(self):
        tab = self.log_in(User("Anna", cluster=self.cluster))
        tab.button("Settings").click()
        expect(tab.input("E-mail address")).to_be_visible()
        expect(tab.input("Display name")).to_have_count(0)
        expect(tab.button("Delete account")).to_have_count(0)
        tab.button("Save").click()
        tab.expect_text("Saved.")

    def test_a_new_device_names_a_former_member(self):
        anna, kai, app = (User(name, cluster=self.cluster) for name in ("Anna", "Kai Lund", "App"))
        key = self.cluster.control("key", "create", "shop", "--may", "chats,read,write,members")
        app.token = key.stdout.strip()
        chat = app.request_group("Order 7", anna, kai)
        kai.send(chat, "I have a flat tyre")
        app.call("DELETE", f"/v1/chats/{chat}/members/{kai.id}")
        anna.send(chat, "Who comes instead?")
        tab = self.log_in(anna, chat)
        expect(tab.page.locator("article .sender").first).to_have_text("Kai Lund")
