"""Log-ins at an OpenID Connect provider, and with an assertion in the address."""

import unittest
import urllib.parse

from browser.check import Check
from browser.cluster import Cluster
from browser.issuer import HAS_PROVIDER, Issuer, sign_in
from browser.users import User
from playwright.sync_api import expect
from harness.apps import assertion

CHANGE_VISIT = """(member) => {
    const store = Storage.prototype.setItem;
    Storage.prototype.setItem = function (key, value) {
        store.call(this, key, value.replace(`"${member}":"`, "$&x"));
    };
}"""


@unittest.skipUnless(HAS_PROVIDER, "needs django-oauth-toolkit: run scripts/test packages")
class Providers(Check):
    @classmethod
    def setUpClass(cls) -> None:
        cls.issuer = cls.enterClassContext(Issuer("provider"))
        accounts = {"issuers": [cls.issuer.settings()], "appKeys": ["app"], "reach": "everybody"}
        cls.cluster = Cluster("providers", 1, **accounts)
        cls.addClassCleanup(cls.cluster.kill)
        cls.issuer.register(cls.cluster)

    def setUp(self) -> None:
        self.tabs, self.errors = [], []

    def test_a_provider_logs_in_before_and_after_a_rotation(self) -> None:
        host = User("Hana Host", cluster=self.cluster)
        chat = host.group("Choir")
        link = host.call("POST", f"/v1/chats/{chat}/invites", uses=1)["invite"]
        first = self.new_tab(url=f"{self.cluster.url}/#/join/{link}")
        sign_in(first)
        first.dialog.get_by_role("button", name="Join").click()
        first.write("Before the rotation")
        self.assertNotIn("code=", first.page.url)

        keys = self.issuer.ask("o/.well-known/jwks.json")
        self.issuer.ask("rotate")
        self.assertNotEqual(self.issuer.ask("o/.well-known/jwks.json"), keys)
        second = self.new_tab()
        expect(second.button("Log in with Work")).to_be_visible()
        self.examine(second, "provider")
        sign_in(second)
        second.row(chat).click()
        second.expect_newest("Before the rotation")
        second.write("After it")
        first.expect_newest("After it")

    # Source: OWASP ASVS 5.0 §10.1.2, §10.2.1.
    def test_a_provider_answer_must_belong_to_the_tab(self) -> None:
        unasked = "This log-in did not begin here"
        tab = self.new_tab(url=f"{self.cluster.url}/?code=a&state=b")
        expect(tab.alert).to_contain_text(unasked)
        for member in ["state", "nonce"]:
            tab.page.context.clear_cookies()
            tab.page.evaluate(CHANGE_VISIT, member)
            sign_in(tab)
            expect(tab.alert).to_contain_text(unasked)

        tab.page.context.clear_cookies()
        with tab.page.expect_request("**/authorize/?*") as visit:
            tab.button("Log in with Work").click()
        expect(tab.button("Sign in")).to_be_visible()
        [state] = urllib.parse.parse_qs(visit.value.url)["state"]
        for words in ["refused (access_denied)", unasked]:
            tab.page.goto(f"{self.cluster.url}/?error=access_denied&state={state}")
            expect(tab.alert).to_contain_text(words)

    # Source: OWASP ASVS 5.0 §7.6.2.
    def test_an_assertion_in_the_address_asks_first_and_replaces_nobody(self) -> None:
        secret = (self.cluster.servers.secrets / "app-app").read_bytes().strip()
        start = f"{self.cluster.url}/#assertion="
        tab = self.new_tab(url=start + "damaged")
        expect(tab.alert).to_contain_text("no longer valid")
        tab.page.goto(start + assertion(secret, sub="late", exp=1))
        tab.button("Continue as late").click()
        expect(tab.alert).to_contain_text("has expired")
        tab.page.goto(start + assertion(secret, sub="1", name="Åsa <b>"))
        expect(tab.button("Continue as Åsa <b>")).to_be_visible()
        self.assertNotIn("assertion", tab.page.url)
        self.examine(tab, "assertion")
        tab.button("Continue as Åsa <b>").click()
        expect(tab.page.locator("main .empty h2")).to_be_attached()
        user = tab.stored("store.account.user")

        other = self.new_tab(tab.page.context, start + assertion(secret, sub="2"))
        expect(other.page.locator("main .empty h2")).to_be_attached()
        self.assertEqual(other.stored("store.account.user"), user)
        self.assertNotIn("assertion", other.page.url)
