"""The base of all browser checks."""

import atexit
import functools
import unittest

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect, sync_playwright

from .cluster import shared_cluster
from .settings import CHROMIUM, HEADLESS_SHELL, ROOT, RUNS_AXE, TIMEOUT_SECONDS
from .tab import Tab
from .users import User
from .waiting import wait_for

DESKTOP = {"viewport": {"width": 1280, "height": 800}, "locale": "en-GB"}
PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True}
FLAGS = ["--disable-gpu", "--disable-lcd-text", "--use-fake-device-for-media-stream"]
LAUNCH = {"executable_path": CHROMIUM, "args": FLAGS}
LOW_CONTRAST = (ROOT / "Tests/Web/contrast.js").read_text()
SUBSCRIPTIONS = ROOT / "Tests/Web/browser/subscriptions.js"
ACTIVITY = ROOT / "Tests/Web/browser/activity.js"
NAMED_ROLES = {"button", "link", "textbox", "searchbox", "switch", "combobox", "dialog", "image"}

# The browser logs these for every refused request and lost connection.
NETWORK_MESSAGES = ("Failed to load resource", "WebSocket connection to", "WebSocket is already")


@functools.cache
def shared_playwright():
    playwright = sync_playwright().start()
    atexit.register(playwright.stop)
    expect.set_options(timeout=TIMEOUT_SECONDS * 1000)
    return playwright


@functools.cache
def launched_browser(program):
    return shared_playwright().chromium.launch(**LAUNCH | {"executable_path": program})


def shared_browser(is_full=False):
    """The headless shell is cheaper, but denies notifications, so the page never offers them."""
    return launched_browser(CHROMIUM if is_full or RUNS_AXE else HEADLESS_SHELL)


class Check(unittest.TestCase):
    """Starts with Anna, Mara and their direct chat, and ends with a picture.

    A check fails if a page throws, logs an error, or breaks its content security policy.
    """

    maxDiff = None

    def setUp(self):
        self.cluster = shared_cluster()
        self.addCleanup(self.cluster.repair)
        self.anna, self.mara = User("Anna Lindholm"), User("Mara Oyelaran")
        self.chat = self.anna.direct(self.mara)
        self.tabs = []
        self.errors = []

    def tearDown(self):
        for tab in [tab for tab in self.tabs if not tab.page.is_closed()][:1]:
            tab.picture(self._testMethodName.removeprefix("test_"))
        self.assertEqual(self.errors, [])

    def new_device(self, full_browser=False, **options):
        browser = shared_browser(is_full=full_browser or "permissions" in options)
        context = browser.new_context(**{**DESKTOP, **options})
        self.addCleanup(context.close)
        return context

    def new_tab(self, device=None, url=None):
        page = (device or self.new_device()).new_page()
        page.add_init_script(path=SUBSCRIPTIONS)
        page.add_init_script(path=ACTIVITY)
        page.set_default_timeout(TIMEOUT_SECONDS * 1000)
        page.on("pageerror", lambda error: self.errors.append(error.stack or error.message))
        page.on("console", self._record)
        page.goto(url or f"{self.cluster.url}/")
        self.tabs.append(Tab(page))
        return self.tabs[-1]

    def log_in(self, user, chat=None, device=None, url=None):
        tab = self.new_tab(device, url or f"{user.cluster.url}/")
        tab.submit_login(user.name)
        expect(tab.page.locator("main .empty h2")).to_be_attached()
        # No fault that a check brings about may hit these downloads.
        tab.page.evaluate("import('./screens.js').then(Boolean)")
        tab.wait_until("[...document.styleSheets].some(({ href }) => /screens/.test(href))")
        if chat:
            tab.open(chat)
        return tab

    def set_offline(self, tab, is_offline):
        self.cluster.set_network(is_down=is_offline)
        if is_offline:
            self.cluster.cut()
        tab.page.context.set_offline(is_offline)

    def expect_history(self, tab, texts):
        """The tab and the server have exactly these messages in the direct chat."""
        wait_for(tab.texts, texts)
        tab.expect_all_sent()
        self.assertEqual(self.mara.texts(self.chat), texts)

    def examine(self, tab, name):
        """Keeps pictures in both schemes. Texts have enough contrast, and controls have names."""
        for scheme in ("dark", "light"):
            tab.page.emulate_media(color_scheme=scheme)
            tab.picture(f"screens/{name}-{scheme}")
            self.assertEqual(tab.page.evaluate(LOW_CONTRAST), [], f"{name}, {scheme}")
        for node in tab.devtools("Accessibility.getFullAXTree")["nodes"]:
            if node["role"]["value"] in NAMED_ROLES:
                self.assertTrue(node["name"]["value"], f"{name}: {node['role']} has no name")
        if RUNS_AXE:
            self.expect_accessible(tab, name)

    def expect_accessible(self, tab, name):
        """axe-core finds nothing serious."""
        findings = [
            (rule["id"], node["html"][:200])
            for rule in Axe().run(tab.page).response["violations"]
            for node in rule["nodes"]
            if rule["impact"] in ("serious", "critical")
        ]
        with self.subTest(name):
            self.assertEqual(findings, [])

    def _record(self, message):
        if message.type == "error" and not message.text.startswith(NETWORK_MESSAGES):
            self.errors.append(message.text)
