"""The times of the web client. Each is the median of several runs."""

import statistics
import time
from pathlib import Path

from playwright.sync_api import expect

from browser.check import Check
from browser.proxy import PREFIX
from browser.settings import TIMES_FILE
from browser.users import busy_user
from browser.waiting import wait_for

RELOADS_COUNT = 11
ROW = "{:<50}{:>9}{:>9}{:>8}  {}"

# `drawn(test)` resolves to the time at the end of the first frame in which `test` holds.
STOPWATCH = """
window.drawn = async (test) => {
    while (true) {
        await new Promise(requestAnimationFrame);
        await scheduler.postTask(() => {}, { priority: "user-blocking" });
        if (test()) return performance.now();
    }
};
const listed = () => Number(document.querySelector(".chats li")?.ariaSetSize);
window.firstRows = drawn(() => listed() > 0);
window.allRows = drawn(() => listed() >= 800);
"""

OPEN_CHAT = """async ([chat, newest]) => {
    const start = performance.now();
    document.querySelector(`.chats a[href="#/${chat}"]`).click();
    const shown = () => document.querySelector(".entry:last-child .text")?.textContent;
    return (await drawn(() => shown() === newest)) - start;
}"""

# The work for a key: its listeners and the next frame, without the wait for that frame.
TIME_NEXT_KEY = """() => {
    window.keyTime = new Promise((resolve) => addEventListener("keydown", async () => {
        const endOfTask = () =>
            scheduler.postTask(() => performance.now(), { priority: "user-blocking" });
        const pressed = performance.now();
        const handled = endOfTask();
        await new Promise(requestAnimationFrame);
        const frameStart = performance.now();
        const frameEnd = await endOfTask();
        const work = Math.min(await handled, frameStart) - pressed + frameEnd - frameStart;
        resolve([work, document.querySelector(".entry:last-child .text").textContent]);
    }, { capture: true, once: true }));
}"""

# Runs before the page's scripts, so the store holds only the log-in when they read it.
EMPTY_THE_STORE = """
indexedDB.open(`rookery ${new URL(".", location).href.slice(0, -1)}`).onsuccess = ({ target }) => {
    const values = target.result.transaction("values", "readwrite").objectStore("values");
    values.delete(IDBKeyRange.lowerBound("account", true));
};
"""

# Replaces the client. Its time is what the browser needs for any page that starts from a store.
# Its one row has the class and the set size that `allRows` waits for.
MINIMAL_APP = """
navigator.serviceWorker.controller ?? navigator.serviceWorker.register("worker.js");
const request = indexedDB.open("minimal");
request.onupgradeneeded = () => request.result.createObjectStore("values").put("A row", "row");
request.onsuccess = () => {
    const lookup = request.result.transaction("values").objectStore("values").get("row");
    lookup.onsuccess = () => {
        const row = document.createElement("li");
        Object.assign(row, { textContent: lookup.result, ariaSetSize: 800 });
        document.body.className = "chats";
        document.body.replaceChildren(row);
    };
};
"""


def rest(tab):
    """Leaves a human's pause between two actions, so that each is timed by itself."""
    tab.page.wait_for_timeout(200)


def time_reload(tab, promise):
    """From the start of a reload until this promise of the stopwatch resolves."""
    rest(tab)
    tab.page.reload()
    return tab.page.evaluate(promise)


class Speed(Check):
    @classmethod
    def setUpClass(cls):
        cls.rows = [ROW.format("milliseconds", "median", "slowest", "target", "")]

    @classmethod
    def tearDownClass(cls):
        table = "".join(f"{row.rstrip()}\n" for row in cls.rows)
        if TIMES_FILE:
            Path(TIMES_FILE).write_text(table)
        else:
            print(f"\n{table}", flush=True)

    def report(self, name, times, target=None):
        median = statistics.median(times)
        is_missed = target is not None and median > target
        cells = f"{median:.1f}", f"{max(times):.1f}", target or "", "missed" if is_missed else ""
        self.rows.append(ROW.format(name, *cells))
        if is_missed and not TIMES_FILE:
            with self.subTest(name):
                self.fail(f"{median:.1f} ms, but the target is {target} ms")

    def busy_tab(self):
        device = self.new_device()
        device.add_init_script(STOPWATCH)
        tab = self.log_in(busy_user()[0], device=device)
        tab.wait_until_installed()
        return tab

    def reload_times(self, tab):
        """From the start of each reload to the first rows, and to all of them."""
        times = []
        for _ in range(RELOADS_COUNT):
            times.append(time_reload(tab, "Promise.all([firstRows, allRows])"))
            tab.wait_until_installed()
        return zip(*times)

    def minimal_reload_times(self):
        proxy = self.cluster.proxies[1]
        proxy.pages |= {f"{PREFIX}/app.js": MINIMAL_APP, f"{PREFIX}/client.js": ""}
        device = self.new_device()
        device.add_init_script(STOPWATCH)
        tab = self.new_tab(device, f"{proxy.url}/")
        tab.wait_until("Boolean(navigator.serviceWorker.controller)")
        return [time_reload(tab, "allRows") for _ in range(RELOADS_COUNT)]

    def test_list_from_the_store(self):
        tab = self.busy_tab()
        _, complete = self.reload_times(tab)
        self.report("800 chats from the store", complete, 100)
        tab.page.context.close()
        self.report("a minimal page from the store", self.minimal_reload_times())

    def test_list_from_an_empty_store(self):
        tab = self.busy_tab()
        tab.page.add_init_script(EMPTY_THE_STORE)
        self.cluster.set_network(delay_seconds=0.04)
        first, complete = self.reload_times(tab)
        self.report("first rows from an empty store, 80 ms round trip", first, 600)
        self.report("all 800 chats, 80 ms round trip", complete, 1000)

    def test_opening_a_chat(self):
        user, chat = busy_user()
        user.call("PUT", f"/v1/chats/{chat}/marks", read=user.row(chat)["head"])
        tab = self.busy_tab()
        times = []
        for _ in range(10):
            rest(tab)
            times.append(tab.page.evaluate(OPEN_CHAT, [chat, "Message 3000"]))
            tab.go("")
            tab.expect_text("Choose a chat")
        self.report("a chat of 3,000 messages from the server", times[:1], 200)
        self.report("the same from the store", times[1:], 50)

    def test_typing_and_sending(self):
        chat = self.mara.direct(busy_user()[0])
        self.mara.send_numbered(chat, 100)
        tab = self.busy_tab()
        tab.open(chat)

        def press(key):
            rest(tab)
            tab.page.evaluate(TIME_NEXT_KEY)
            tab.press(key)
            return tab.page.evaluate("keyTime")

        typing, sending = [], []
        for letter in "abcdefghijklmno":
            typing.append(press(letter)[0])
            work, newest = press("Enter")
            self.assertEqual(newest, letter, "the bubble is missing in the next frame")
            sending.append(work)
            tab.expect_all_sent()
        self.report("key to letter", typing, 16)
        self.report("Enter to own bubble", sending, 16)

    def test_writing_goes_on_after_a_kill(self):
        tab = self.log_in(self.anna, self.chat)
        times = []
        for number in range(1, 6):
            node = self.cluster.connected_node()
            start = time.monotonic()
            node.kill()
            tab.write(f"Message {number}")
            wait_for(tab.messages.get_by_label("sent").count, number)
            times.append((time.monotonic() - start) * 1000)
            expect(tab.connection_line).to_have_count(0)
            self.cluster.repair()
        self.report("kill of the node to the next tick", times, 2000)
