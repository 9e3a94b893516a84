"""How people get in: new accounts, invitations, the first group, and a log-in that lasts."""

import json

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.users import PASSWORD, Bot, User, unused_name
from browser.waiting import wait_for


class Door(Check):
    def evict(self, tab):
        """Removes all storage but the cookies while the page is closed, and opens it again."""
        tab.page.goto("about:blank")
        eviction = {
            "origin": self.cluster.proxies[0].origin,
            "storageTypes": "indexeddb,local_storage,cache_storage,service_workers",
        }
        tab.page.context.new_cdp_session(tab.page).send("Storage.clearDataForOrigin", eviction)
        tab.page.goto(f"{self.cluster.url}/")

    def test_a_group_needs_only_a_title_and_then_shows_its_link(self):
        tab = self.log_in(User("Nadia New"))
        tab.button("New group").click()
        tab.input("Group title").fill("Tea & cake?")
        tab.press("Enter")
        link = tab.dialog.locator("code").text_content()
        invite, query = link.split("#/join/")[1].split("?")
        self.assertEqual(query, "group=Tea+%26+cake%3F")
        tab.press("Escape")
        tab.button("Invite people").click()
        expect(tab.dialog.locator("code")).to_have_text(link)
        self.mara.call("POST", f"/v1/invites/{invite}")
        tab.expect_text("Mara joined")

    # Source: OWASP ASVS 5.0 §6.2.6.
    def test_an_invitation_greets_a_person_without_an_account(self):
        chat = self.anna.group("Choir")
        invite = self.anna.call("POST", f"/v1/chats/{chat}/invites", uses=1)["invite"]
        link = f"{self.cluster.url}/#/join/{invite}?group=<i>Forged"
        tab = self.new_tab(self.new_device(**PHONE), link)
        expect(tab.page.locator(".invitation b")).to_have_text("<i>Forged")
        tab.input("Display name").fill("Ben Ode")
        tab.input("Name").fill(unused_name("ben.ode"))
        expect(tab.input("Password")).to_have_attribute("type", "password")
        tab.input("Show password").check()
        expect(tab.input("Password")).to_have_attribute("type", "text")
        tab.input("Password").fill(PASSWORD)
        self.expect_accessible(tab, "registration")
        tab.press("Enter")
        expect(tab.dialog.locator(".profile b")).to_have_text("Choir")
        tab.button("Join group").tap()
        tab.expect_text("You joined")
        ben = self.anna.row(chat)["last"]["from"]
        self.assertEqual(self.anna.call("GET", f"/v1/users/{ben}")["display_name"], "Ben Ode")
        tab.page.go_back()
        expect(tab.row(chat)).to_be_visible()
        expect(tab.dialog).to_have_count(0)

    def test_the_cookie_outlasts_an_eviction_but_not_a_logout_without_a_connection(self):
        device = self.new_device()
        device.add_init_script(
            "if (navigator.storage) navigator.storage.persist = async () => (window.asked = true)"
        )
        tab = self.log_in(self.anna, device=device)
        tab.wait_until("window.asked")
        self.evict(tab)
        tab.open(self.chat)
        tab.write("Still here")
        self.expect_history(tab, ["Still here"])
        with tab.page.expect_event("load"):
            name = f"rookery {self.cluster.url}"
            tab.page.evaluate("(name) => { indexedDB.deleteDatabase(name) }", name)
        expect(tab.row(self.chat)).to_contain_text("Still here")
        tab.wait_until_installed()
        self.set_offline(tab, True)
        expect(tab.connection_line).to_contain_text("No connection")
        for label in ("Settings", "Log out", "Log out"):
            tab.button(label).click()
        expect(tab.button("Log in")).to_be_visible()
        self.set_offline(tab, False)
        self.evict(tab)
        expect(tab.button("Log in")).to_be_visible()

    def test_notes_to_oneself_are_one_chat_that_nobody_else_is_in(self):
        def open_notes():
            tab.open(self.chat)
            tab.button("New chat").click()
            tab.button("Notes to self").click()
            expect(tab.input("Message Notes to self")).to_be_visible()
            return tab.page.url.split("/")[-1]

        tab = self.log_in(self.anna)
        notes = open_notes()
        tab.write("Buy milk")
        wait_for(lambda: self.anna.texts(notes), ["Buy milk"])
        self.assertEqual(open_notes(), notes)
        self.anna.call("PUT", f"/v1/chats/{notes}/members/{self.mara.id}", role="member")
        self.assertEqual(self.mara.texts(notes), [])
        self.assertNotEqual(open_notes(), notes)

    def test_the_accounts_of_an_app_are_mentioned_by_their_display_names(self):
        app = Bot("shop", "--may", "users,members")
        users = [
            app.call("POST", "/v1/users", external=unused_name("id"), display_name=name)["user"]
            for name in ("Eva Novak", "José Ruiz", "José Vega", "Ольга")
        ]
        group = {"kind": "group", "members": users, "history": "all"}
        chat = self.anna.call("POST", "/v1/chats", **group)["chat"]
        for user in users:
            app.accept_for(user, chat)
        tab = self.log_in(self.anna, chat)
        expect(tab.page.locator(".heading small")).to_contain_text("Ольга")
        tab.type("@Eva\n@Vega\n@Ол\nand not `@José_Ruiz`\n")
        expect(tab.page.locator(".mention")).to_have_text(["@Eva Novak", "@José Vega", "@Ольга"])
        tab.expect_all_sent()
        self.assertCountEqual(self.anna.messages(chat)[0]["mentions"], [users[0], *users[2:]])

    def test_closed_registration_has_no_form(self):
        cluster = Cluster("closed", size=1, openRegistration=False)
        self.addCleanup(cluster.kill)
        tab = self.new_tab(url=f"{cluster.url}/#/join/kX3v?group=Choir")
        tab.expect_text("For an account, ask the operator")
        tab.expect_text("You are invited")
        expect(tab.page.get_by_role("button")).to_have_text(["Log in"])

    def test_a_forgotten_password_is_replaced_through_a_link_that_works_once(self):
        cluster = Cluster("passwords", size=1, events=["password_reset"])
        self.addCleanup(cluster.kill)
        old, tab = (self.new_tab(url=f"{cluster.url}/") for _ in range(2))
        old.button("Create account").click()
        old.input("E-mail address").fill("ben@mail.example")
        old.submit_login("ben", button="Create account")
        old.expect_text("Nobody here yet")
        tab.input("Name").fill("ben")
        tab.button("Forgot your password?").click()
        tab.button("Send me a link").click()
        tab.expect_text("a link is on its way")
        self.examine(tab, "forgotten")
        wait_for(lambda: len(cluster.push.bodies), 1)
        [event] = json.loads(cluster.push.bodies[0])["events"]
        self.assertEqual(event["name"], "ben")
        for password, outcome in [
            ("short", "too short"),
            ("battery staple", "Nobody here yet"),
            ("another staple", "no longer valid"),
        ]:
            tab.page.goto(event["link"])
            tab.input("New password").fill(password)
            tab.press("Enter")
            tab.expect_text(outcome)
        self.examine(tab, "new-password")
        old.expect_text("This device was logged out")
        old.submit_login("ben", "battery staple")
        old.expect_text("Nobody here yet")
