"""The files as a node serves them, and the library on another site."""

import gzip
import re
import tempfile
import unittest
import urllib.request

from playwright.sync_api import expect

from browser.check import LAUNCH, Check, shared_browser
from browser.frames import FrameFilter
from browser.proxy import PREFIX
from browser.settings import PAGE, ROOT, SERVES_SOURCES
from browser.users import PASSWORD
from browser.waiting import wait_for

LIBRARY_MANUAL = ROOT / "Sources/Manual/javascript.md"


class Serving(Check):
    def test_the_first_load_takes_120_kb_and_8_requests_at_most(self):
        tab = self.new_tab()
        tab.wait_until("Boolean(navigator.serviceWorker.controller)")
        proxy = self.cluster.proxies[0]
        print(f"{proxy.bytes_served} bytes, {len(proxy.paths)} requests", end=" ", flush=True)
        self.assertLessEqual(len(proxy.paths), 8, proxy.paths)
        if SERVES_SOURCES:
            self.skipTest("only a node minifies the files")
        self.assertLessEqual(proxy.bytes_served, 120_000)

    def test_the_later_screens_open_without_a_network(self):
        tab = self.log_in(self.anna)
        tab.wait_until_installed()
        tab.devtools("Network.clearBrowserCache")
        self.set_offline(tab, True)
        tab.reload()
        tab.button("Settings").click()
        expect(tab.button("Log out")).to_be_visible()

    def test_screens_that_did_not_load_are_tried_again(self):
        tab = self.new_tab(self.new_device(service_workers="block"))
        tab.page.route("**/screens.*", lambda route: route.abort())
        tab.submit_login(self.anna.name)
        tab.button("Settings").click()
        expect(tab.alert).to_contain_text("No server answers")
        tab.page.unroute_all()
        tab.button("Settings").click()
        expect(tab.dialog).to_have_css("display", "flex")
        expect(tab.button("Log out")).to_be_visible()

    def test_a_new_version_replaces_the_stored_page(self):
        tab = self.new_tab()
        tab.wait_until("Boolean(navigator.serviceWorker.controller)")
        self.cluster.proxies[0].pages[f"{PREFIX}/"] = "<title>Next version</title>"
        tab.page.reload()
        tab.wait_until("caches.match('.').then(async (page) => /Next/.test(await page.text()))")
        tab.page.reload()
        expect(tab.page).to_have_title("Next version")

    def test_the_page_does_not_ask_for_unread_marks_that_were_never_stored(self):
        def data_paths():
            tab.next_frame()
            return {frame["path"] for frame in sent if "/me/data" in frame.get("path", "")}

        device, sent = self.new_device(), []
        FrameFilter(device).outgoing = lambda frame: sent.append(frame) or frame
        tab = self.log_in(self.anna, self.chat, device)
        tab.write("Hello")
        self.expect_history(tab, ["Hello"])
        wait_for(data_paths, {"/v1/users/me/data"})

    def test_the_page_works_without_a_proxy(self):
        url = self.cluster.nodes[1].url
        self.cluster.set_network(is_down=True)
        tab = self.log_in(self.anna, self.chat, url=f"{url}/")
        tab.write("Direct")
        self.expect_history(tab, ["Direct"])

    def test_compressed_files_equal_the_plain_ones(self):
        def fetch(path, encoding):
            url, headers = self.cluster.nodes[0].url + path, {"Accept-Encoding": encoding}
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with opener.open(urllib.request.Request(url, headers=headers)) as response:
                return response.read()

        scripts = ("/app.js", "/screens.js", "/client.js", "/worker.js")
        for path in ("/", *scripts, "/style.css", "/icon.svg"):
            self.assertEqual(gzip.decompress(fetch(path, "gzip")), fetch(path, "identity"))

    def test_the_page_is_installable(self):
        # Browsers install nothing from private windows, so this one has a profile.
        profile = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(profile.cleanup)
        device = shared_browser().browser_type.launch_persistent_context(profile.name, **LAUNCH)
        self.addCleanup(device.close)
        errors = self.new_tab(device).devtools("Page.getInstallabilityErrors")
        self.assertEqual(errors["installabilityErrors"], [])

    def test_the_program_in_the_manual_chats_from_another_site(self):
        program = re.search(r"```html\n(.*?)```", LIBRARY_MANUAL.read_text(), re.DOTALL)[1]
        self.assertLess(len(program.splitlines()), 40)
        self.cluster.site.pages["/"] = program.replace("http://127.0.0.1:8081", self.cluster.url)
        tab = self.new_tab(url=self.cluster.site.origin)
        tab.input("Chat with").fill(self.mara.name)
        tab.submit_login(self.anna.name)
        tab.input("Message").fill("Hello")
        tab.press("Enter")
        wait_for(lambda: self.mara.texts(self.chat), ["Hello"])
        self.mara.send(self.chat, "Hi")
        lines = ["Anna Lindholm: Hello", "Mara Oyelaran: Hi"]
        expect(tab.page.get_by_role("listitem")).to_have_text(lines)

    def test_two_clients_in_memory_exchange_a_signal(self):
        script = """async ([url, names, password, chat]) => {
            const { connect } = await import(`${url}/client.js`);
            const [anna, mara] = await Promise.all(
                names.map((name) => connect({ name, password, storage: null })));
            mara.on("frame", (frame) => frame.op === "signal" && (window.received = frame.data));
            await Promise.all([anna, mara].map((client) => client.call("GET", "/v1/users/me")));
            anna.signal(chat, "call/offer", { sdp: "v=0" });
        }"""
        tab = self.new_tab()
        names = [self.anna.name, self.mara.name]
        tab.page.evaluate(script, [self.cluster.url, names, PASSWORD, self.chat])
        wait_for(lambda: tab.page.evaluate("window.received"), {"sdp": "v=0"})


class Library(Check):
    def setUp(self):
        super().setUp()
        self.tab = self.new_tab()

    def connect(self, variable, user):
        script = """async ([variable, name, password]) => {
            const { connect } = await import("./client.js");
            window[variable] = await connect({ name, password });
            await window[variable].call("GET", "/v1/users/me");
        }"""
        self.tab.page.evaluate(script, [variable, user.name, PASSWORD])

    def test_a_user_does_not_send_the_messages_of_the_next_one(self):
        page = self.tab.page
        self.connect("anna", self.anna)
        page.evaluate("void anna.on('logout', (reason) => { window.reason = reason })")
        self.connect("mara", self.mara)
        self.set_offline(self.tab, True)
        page.evaluate("(chat) => mara.send(chat, 'Mine').then(() => mara.close())", self.chat)
        self.set_offline(self.tab, False)
        wait_for(lambda: (page.evaluate("window.reason"), self.senders()), ("erased", []))
        self.connect("mara", self.mara)
        wait_for(self.senders, [self.mara.id])

    def senders(self):
        return [message["from"] for message in self.mara.messages(self.chat)]

    def test_a_new_session_does_not_displace_what_the_user_reads(self):
        self.mara.send_numbered(self.chat, 200)
        self.connect("anna", self.anna)
        script = """async (chat) => {
            window.timeline = anna.open(chat);
            do await timeline.loadOlder(); while (timeline.hasOlder);
            window.first = new Promise((resolve) => {
                timeline.onChange(() => resolve(timeline.entries[0].seq));
            });
        }"""
        self.tab.page.evaluate(script, self.chat)
        self.cluster.cut()
        self.assertEqual(self.tab.page.evaluate("first"), 1)

    def test_a_slow_store_does_not_take_back_messages_that_came_meanwhile(self):
        self.connect("anna", self.anna)
        script = """async (chat) => {
            window.timeline = anna.open(chat);
            await timeline.jump();
            const { get } = IDBObjectStore.prototype;
            IDBObjectStore.prototype.get = function (key) {
                IDBObjectStore.prototype.get = get;
                const request = get.call(this, key);
                request.addEventListener("success", (event) => {
                    event.stopImmediatePropagation();
                    window.release = request.onsuccess;
                });
                return request;
            };
            window.jumped = timeline.jump();
            window.counts = [];
            timeline.onChange(() => counts.push(timeline.entries.length));
        }"""
        self.tab.page.evaluate(script, self.chat)
        self.mara.send_numbered(self.chat, 3)
        self.tab.wait_until("Boolean(window.release) && counts.includes(4)")
        counts = self.tab.page.evaluate("release(), jumped.then(() => counts)")
        self.assertEqual(counts, sorted(counts))

    def test_a_closed_client_refuses_messages(self):
        self.connect("anna", self.anna)
        self.tab.page.evaluate("anna.close()")
        send = "(chat) => anna.send(chat, 'Lost').catch((error) => error.code)"
        self.assertEqual(self.tab.page.evaluate(send, self.chat), "offline")

    def test_a_closed_client_leaves_the_memory(self):
        def is_collected():
            self.tab.devtools("HeapProfiler.collectGarbage")
            return self.tab.page.evaluate("!chats.deref()")

        self.connect("anna", self.anna)
        self.tab.page.evaluate("window.chats = new WeakRef(anna.chats); anna.close(); anna = null")
        wait_for(is_collected)


class Sources(unittest.TestCase):
    def test_lines_are_short_and_nothing_parses_markup(self):
        for path in PAGE.rglob("*.*"):
            for number, line in enumerate(path.read_text().splitlines(), 1):
                if path.parent.name != "languages":
                    self.assertLessEqual(len(line), 100, f"{path}:{number}")
                self.assertNotRegex(line, r"(inner|outer|insertAdjacent)HTML", f"{path}:{number}")
