"""Log-ins, reloads, tabs and tokens."""

import time

from playwright.sync_api import expect

from browser.check import Check
from browser.cluster import Cluster
from browser.frames import FrameFilter
from browser.users import PASSWORD, User, unused_name
from browser.waiting import wait_for

# Playwright keeps Chromium from freezing a page, so the debugger stops it after the same event.
FREEZE_IN_TRANSACTION = """(method, mode) => {
    const original = IDBObjectStore.prototype[method];
    IDBObjectStore.prototype[method] = function (...values) {
        const request = original.apply(this, values);
        const isHistory = values.at(-1).startsWith("entries/");
        if (!isHistory || this.transaction.mode !== mode) return request;
        IDBObjectStore.prototype[method] = original;
        queueMicrotask(() => {
            document.dispatchEvent(new Event("freeze"));
            window.isFrozen = true;
            debugger;
        });
        return request;
    };
}"""


class Sessions(Check):
    def expect_logged_out(self, tab):
        expect(tab.button("Log in")).to_be_visible()
        wait_for(lambda: tab.stored("Object.keys(store)"), [])

    # Source: OWASP ASVS 5.0 §6.2.7.
    def test_refusals_stand_beside_their_fields(self):
        tab = self.new_tab()
        name = unused_name("newcomer")
        for attempt, label, words in [
            ((self.anna.name, "wrong password"), "Password", "is wrong"),
            ((self.anna.name, PASSWORD, "Create account"), "Name", "is taken"),
            (("two words", PASSWORD, "Create account"), "Name", "other characters"),
            ((name, "short", "Create account"), "Password", "too short"),
        ]:
            tab.submit_login(*attempt)
            expect(tab.input(label).locator("+ [role=alert]")).to_contain_text(words)
        self.set_offline(tab, True)
        tab.submit_login(name)
        expect(tab.alert).to_contain_text("No server answers")
        self.set_offline(tab, False)
        tab.submit_login(name, button="Create account")
        tab.expect_text("Nobody here yet")

    def test_a_reload_keeps_login_chat_and_draft(self):
        tab = self.log_in(self.anna, self.chat)
        tab.write("Sent")
        tab.field.fill("Half a thought")
        tab.reload()
        expect(tab.field).to_have_value("Half a thought")
        self.expect_history(tab, ["Sent"])
        self.assertIsNone(tab.stored("store.account.refresh"))
        tab.go("")
        expect(tab.row(self.chat)).to_contain_text("Draft: Half a thought")

    def test_tabs_share_one_connection_and_their_unsent_messages(self):
        first = self.log_in(self.anna, self.chat)
        second = self.new_tab(first.page.context)
        second.open(self.chat)
        second.write("One")
        self.expect_history(first, ["One"])
        wait_for(self.cluster.socket_count, 1)
        self.set_offline(first, True)
        first.write("Two")
        wait_for(second.texts, ["One", "Two"])
        second.write("Three")
        wait_for(first.texts, ["One", "Two", "Three"])
        first.page.close()
        self.set_offline(second, False)
        self.expect_history(second, ["One", "Two", "Three"])

    def test_a_tab_takes_over_from_one_that_is_frozen_while_it_reads(self):
        self.take_over_from_frozen_tab("get", "readonly")

    def test_a_tab_takes_over_from_one_that_is_frozen_before_it_writes(self):
        self.take_over_from_frozen_tab("get", "readwrite")

    def test_a_tab_takes_over_from_one_that_is_frozen_while_it_writes(self):
        self.take_over_from_frozen_tab("put", "readwrite")

    def take_over_from_frozen_tab(self, method, mode):
        def evaluate(script):
            return debugger.send("Runtime.evaluate", {"expression": script})["result"].get("value")

        first = self.log_in(self.anna)
        first.wait_until_installed()
        debugger = first.page.context.new_cdp_session(first.page)
        debugger.send("Debugger.enable")
        try:
            evaluate(f"({FREEZE_IN_TRANSACTION})('{method}', '{mode}')")
            evaluate(f"location.hash = '#/{self.chat}'")
            wait_for(lambda: evaluate("window.isFrozen"))
            second = self.new_tab(first.page.context, f"{self.cluster.url}/#/{self.chat}")
            second.write("One")
            self.expect_history(second, ["One"])
        finally:
            debugger.detach()
        first.write("Two")
        self.expect_history(second, ["One", "Two"])
        wait_for(self.cluster.socket_count, 1)

    def test_tabs_without_web_locks_send_a_message_once(self):
        device = self.new_device()
        device.add_init_script("delete Navigator.prototype.locks")
        first = self.log_in(self.anna, self.chat, device)
        second = self.new_tab(device)
        second.open(self.chat)
        wait_for(self.cluster.socket_count, 2)
        self.set_offline(first, True)
        first.write("Once")
        self.set_offline(first, False)
        self.expect_history(first, ["Once"])
        self.expect_history(second, ["Once"])

    def test_without_a_database_the_cookie_keeps_the_login(self):
        device = self.new_device()
        device.add_init_script("delete window.indexedDB")
        tab = self.log_in(self.anna, self.chat, device)
        tab.page.reload()
        tab.write("Still here")
        self.expect_history(tab, ["Still here"])

    def test_an_expired_token_is_refreshed(self):
        self.cluster = Cluster("short-tokens", size=1, tokenLifetimeSeconds=3)
        self.addCleanup(self.cluster.kill)
        anna, self.mara = User("Anna", cluster=self.cluster), User("Mara", cluster=self.cluster)
        self.chat = anna.direct(self.mara)
        tab = self.log_in(anna, self.chat)
        self.set_offline(tab, True)
        token, expires = tab.stored("[store.account.token, store.account.expires]")
        tab.write("Later")
        wait_for(lambda: time.time() * 1000 > expires)
        self.set_offline(tab, False)
        self.expect_history(tab, ["Later"])
        wait_for(lambda: tab.stored("store.account.token") != token)

    # Source: OWASP ASVS 5.0 §7.4.4.
    def test_a_logout_ends_all_tabs_and_deletes_their_data(self):
        first = self.log_in(self.anna, self.chat)
        second = self.new_tab(first.page.context)
        second.button("Settings").click()
        second.expect_text("This device")
        second.button("Log out").click()
        for tab in (first, second):
            self.expect_logged_out(tab)
            expect(tab.alert).to_have_count(0)
        self.assertEqual(len(self.anna.call("GET", "/v1/devices")["devices"]), 1)
        first.submit_login(self.mara.name)
        expect(second.row(self.chat)).to_contain_text("Anna Lindholm")

    def test_a_device_that_is_removed_elsewhere_logs_out(self):
        tab, other = self.log_in(self.anna, self.chat), self.log_in(self.anna)
        self.anna.call("DELETE", "/v1/sessions/current")
        other.button("Settings").click()
        other.button("Remove").click()
        self.expect_logged_out(tab)
        expect(tab.alert).to_contain_text("This device was logged out")

    def refuse_token_with_an_unsent_message(self, device=None):
        tab = self.log_in(self.anna, self.chat, device)
        wait_for(lambda: bool(tab.stored("store.chats?.cursor")))
        self.set_offline(tab, True)
        tab.write("Kept")
        self.cluster.control("user", "revoke", self.anna.name).check_returncode()
        self.set_offline(tab, False)
        expect(tab.button("Log in")).to_be_visible()
        kinds = "Object.keys(store).map((key) => key.split('/')[0])"
        wait_for(lambda: tab.stored(kinds), ["kept", "outbox"])
        return tab

    def test_an_unsent_message_outlasts_a_refused_token(self):
        tab = self.refuse_token_with_an_unsent_message()
        tab.submit_login(self.anna.name)
        tab.row(self.chat).click()
        self.expect_history(tab, ["Kept"])

    def test_a_kept_message_waits_after_a_reset(self):
        device = self.new_device()
        frames = FrameFilter(device)
        tab = self.refuse_token_with_an_unsent_message(device)
        frames.incoming = lambda frame: {**frame, "reset": True} if "done" in frame else frame
        tab.submit_login(self.anna.name)
        errors = "Object.values(store).map((value) => value?.error?.code).filter(Boolean)"
        wait_for(lambda: tab.stored(errors), ["version_conflict"])

    def test_another_users_login_erases_kept_messages(self):
        tab = self.refuse_token_with_an_unsent_message()
        tab.submit_login(self.mara.name)
        # The log-in deletes the database, so there is none to read until it has ended.
        expect(tab.row(self.chat)).to_be_visible()
        wait_for(lambda: tab.stored("store.account?.user"), self.mara.id)
        self.assertNotIn("Kept", tab.stored("JSON.stringify(store)"))

    def test_a_deleted_database_without_the_cookie_ends_the_login(self):
        tab = self.log_in(self.anna, self.chat)
        tab.page.context.clear_cookies()
        name = f"rookery {self.cluster.url}"
        tab.page.evaluate("(name) => { indexedDB.deleteDatabase(name) }", name)
        self.expect_logged_out(tab)
        expect(tab.alert).to_contain_text("was deleted from this browser")

    def test_a_disabled_account_is_told_so(self):
        tab = self.log_in(self.anna, self.chat)
        self.cluster.control("user", "disable", self.anna.name).check_returncode()
        self.expect_logged_out(tab)
        expect(tab.alert).to_contain_text("disabled")

    def test_password_change_and_deletion_of_the_account(self):
        tab = self.log_in(self.anna)
        tab.button("Settings").click()
        tab.button("Change password").click()
        for old, outcome in [("wrong password", "not your current"), (PASSWORD, "Changed.")]:
            tab.input("Current password").fill(old)
            tab.input("New password").fill("battery staple")
            tab.press("Enter")
            tab.expect_text(outcome)
        tab.press("Escape")
        tab.button("Delete account").click()
        tab.input("Password").fill(PASSWORD)
        tab.press("Enter")
        expect(tab.alert).to_have_text("This is not your password.")
        self.examine(tab, "deletion")
        tab.input("Password").fill("battery staple")
        tab.button("Delete account").click()
        self.expect_logged_out(tab)
        self.assertTrue(self.mara.call("GET", f"/v1/users/{self.anna.id}")["deleted"])
