"""An account with a confirmed address, a second factor and a provider, from its first day on."""

import io
import sys
import time
import unittest

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.issuer import HAS_PROVIDER, Issuer, sign_in
from browser.settings import ROOT
from browser.tab import Tab
from browser.users import PASSWORD
from PIL import Image
from playwright.sync_api import expect

sys.path.insert(0, str(ROOT / ".build/python"))
try:
    import pyotp
    import zxingcpp
except ModuleNotFoundError as failure:
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

from harness.mail import MailCluster

ADDRESS, NEW_PASSWORD = "ines@mail.example", "battery staple 7"
# A log-in that was refreshed is no proof, however young it is.
REFRESH = """() => fetch("v1/sessions/refresh", {
    method: "POST", headers: { "Content-Type": "application/json" }, body: "{}",
}).then(({ ok }) => ok)"""


@unittest.skipUnless(HAS_PROVIDER, "needs django-oauth-toolkit: run scripts/test packages")
class Security(Check):
    def setUp(self) -> None:
        self.tabs, self.errors = [], []
        issuer = self.issuer = self.enterContext(Issuer("security-provider"))
        accounts = {"issuers": [issuer.settings(exchange=True)]}
        self.cluster = Cluster("security", 1, kind=MailCluster, **accounts)
        self.addCleanup(self.cluster.kill)
        self.mail = self.cluster.servers.mail
        issuer.register(self.cluster)

    def test_a_user_secures_her_account_loses_her_password_and_ends_a_strangers_log_in(
        self,
    ) -> None:
        laptop, phone = self.new_tab(), self.new_tab(self.new_device(**PHONE))
        self.register(laptop)
        self.confirm_address(laptop, phone)
        app, recovery_codes = self.turn_on_second_factor(phone)
        laptop.expect_text("This device was logged out")
        self.reset_password(laptop, app)
        self.end_log_in_of_stranger(laptop, phone, recovery_codes)
        self.link_provider(laptop, recovery_codes)
        self.give_proof_without_a_password(laptop)

    def register(self, tab: Tab) -> None:
        tab.button("Create account").click()
        tab.input("E-mail address").fill(ADDRESS)
        tab.submit_login("ines", button="Create account")
        self.open_security(tab)
        tab.input("Code from the mail").fill("guessed")
        tab.press("Enter")
        expect(tab.alert).to_contain_text("This code is wrong")
        self.examine(tab, "security-unconfirmed")

    def confirm_address(self, laptop: Tab, phone: Tab) -> None:
        phone.page.goto(self.mail.next(ADDRESS, "Confirm").link)
        phone.expect_text("Log in to confirm")
        phone.submit_login("ines")
        phone.expect_text("Your address is confirmed.")
        self.assertNotIn("confirm", phone.page.url)
        phone.press("Escape")
        expect(laptop.page.locator(".warning")).to_contain_text("Review log-ins")

    def turn_on_second_factor(self, tab: Tab) -> tuple[pyotp.TOTP, list[str]]:
        self.assertTrue(tab.page.evaluate(REFRESH))
        self.open_security(tab)
        tab.expect_text(f"{ADDRESS} is confirmed")
        tab.button("Set up").click()
        self.prove(tab, "not her password")
        expect(tab.alert).to_have_text("This is not your password.")
        self.prove(tab, PASSWORD)
        expect(tab.input("QR code")).to_be_in_viewport(ratio=1)
        self.examine(tab, "second-factor")
        [symbol] = zxingcpp.read_barcodes(Image.open(io.BytesIO(tab.page.screenshot())))
        app = pyotp.parse_uri(symbol.text)
        self.assertEqual(tab.dialog.locator("code").inner_text().replace(" ", ""), app.secret)
        tab.input("Code").fill(app.at(0))
        tab.press("Enter")
        expect(tab.alert).to_have_text("This code is wrong or used up.")
        tab.input("Code").fill(app.now())
        tab.press("Enter")
        with tab.page.expect_download() as download:
            tab.button("Save as a file").click()
        codes = download.value.path().read_text().splitlines()
        expect(tab.dialog.get_by_role("listitem")).to_have_text(codes)
        self.examine(tab, "recovery-codes")
        tab.button("I have kept them").click()
        tab.expect_text("Recovery codes left: 10")
        expect(tab.page.locator(".warning")).to_be_empty()
        return app, codes

    def reset_password(self, tab: Tab, app: pyotp.TOTP) -> None:
        tab.input("Name").fill(ADDRESS)
        tab.button("Forgot your password?").click()
        tab.button("Send me a link").click()
        tab.page.goto(self.mail.next(ADDRESS, "Reset").link)
        tab.input("New password").fill(NEW_PASSWORD)
        tab.press("Enter")
        expect(tab.input("Code")).to_be_focused()
        # The present code may be the one that has turned the factor on.
        tab.type(app.at(int(time.time()) + app.interval) + "\n")
        tab.expect_text("Nobody here yet")

    def end_log_in_of_stranger(self, tab: Tab, stranger: Tab, codes: list[str]) -> None:
        self.open_security(tab)
        tab.expect_text("This log-in")
        expect(tab.page.locator(".warning")).to_be_empty()
        tab.page.goto("about:blank")
        stranger.submit_login(ADDRESS, NEW_PASSWORD)
        expect(stranger.input("Code")).to_have_attribute("autocomplete", "one-time-code")
        self.examine(stranger, "log-in-code")
        stranger.type(codes.pop() + "\n")
        stranger.expect_text("Nobody here yet")
        tab.page.goto(f"{self.cluster.url}/")
        tab.expect_text("a log-in or a change to your account elsewhere")
        self.examine(tab, "account-notice")
        self.assertTrue(tab.page.evaluate(REFRESH))
        tab.button("Review log-ins").click()
        tab.dialog.get_by_role("button", name="End: Chrome").click()
        self.prove(tab, NEW_PASSWORD, codes.pop())
        stranger.expect_text("This device was logged out")
        tab.expect_text("Recovery codes left: 8")

    def link_provider(self, tab: Tab, codes: list[str]) -> None:
        sign_in(tab, "Link Work")
        self.prove(tab, NEW_PASSWORD, codes.pop())
        expect(tab.button("Unlink: Work")).to_be_visible()
        self.examine(tab, "security")
        for _ in ("asks", "confirms"):
            tab.button("Turn off the password").click()
        self.prove(tab, NEW_PASSWORD, codes.pop())
        tab.expect_text("This account has no password.")

    def give_proof_without_a_password(self, tab: Tab) -> None:
        other = self.new_tab()
        sign_in(other)
        tab.expect_text("There is a new log-in")
        # This tab takes over the connection while the first one is at the provider.
        self.new_tab(tab.page.context).expect_text("Nobody here yet")
        tab.press("Escape")
        tab.button("Review log-ins").click()
        tab.button("End all other log-ins").click()
        # The provider still knows this browser, and shows its form only for `prompt=login`.
        self.issuer.ask("age")
        with tab.page.expect_request("**/authorize/?*") as visit:
            sign_in(tab)
        self.assertIn("max_age=0", visit.value.url)
        self.assertNotIn("prompt=", visit.value.url)
        tab.button("End all other log-ins").click()
        other.expect_text("This device was logged out")
        tab.expect_text("All other log-ins have ended.")
        expect(tab.page.locator(".warning")).to_be_empty()

    def open_security(self, tab: Tab) -> None:
        tab.button("Settings").click()
        tab.button("Log-ins and security").click()

    def prove(self, tab: Tab, password: str, code: str = "") -> None:
        tab.input("Password").fill(password)
        if code:
            tab.input("Code").fill(code)
        tab.press("Enter")
