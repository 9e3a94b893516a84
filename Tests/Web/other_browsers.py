"""The main checks in Firefox or WebKitGTK. Run them with scripts/test web --firefox or --webkit."""

import io
import os
import pathlib
import re
import tempfile
import unittest

from browser.cluster import shared_cluster
from browser.drivers import DRIVERS, ENTER, RIGHT_BUTTON
from browser.media import NOTE_PLAYED, NOTE_TONES, long_screenshot, transparent_logo
from browser.photos import download, facts_of, photo
from browser.samples import LINKS, MARKDOWN, MARKED, SAFARI_ENTER
from browser.settings import OUTPUT
from browser.users import PASSWORD, User
from browser.waiting import wait_for
from PIL import Image
from test_elements import EXAMPLE, POLICY, Customer

BROWSER = os.environ["ROOKERY_WEB_BROWSER"]
IS_SOUND_OVER = """async () =>
    (await navigator.locks.query()).held.every(({ name }) => name !== "rookery sound")"""
CAN_STORE_FILES = """() => new Promise((resolve) => {
    const request = indexedDB.open("trial");
    request.onupgradeneeded = () => request.result.createObjectStore("files");
    request.onsuccess = () => {
        const transaction = request.result.transaction("files", "readwrite");
        transaction.objectStore("files").put(new Blob(["Pier"]), 1).onerror = () => resolve(false);
        transaction.oncomplete = () => resolve(true);
    };
})"""
IS_CHAT_STORED = """async (chat) => {
    const result = (request) => new Promise((resolve) => {
        request.onsuccess = () => resolve(request.result);
    });
    const { name } = (await indexedDB.databases()).find(({ name }) => name !== "trial");
    const database = await result(indexedDB.open(name));
    const chats = await result(database.transaction("values").objectStore("values").get("chats"));
    database.close();
    return JSON.parse(chats?.list ?? "[]").some((row) => row.chat === chat);
}"""
SELECT_MESSAGES = """(first) => {
    const last = [...first.getRootNode().querySelectorAll(".text")].at(-1);
    first.closest("article").focus();
    getSelection().setBaseAndExtent(first, 0, last, last.childNodes.length);
}"""
IN_ELEMENT = """(selector) =>
    [...document.querySelector("rookery-chat").shadowRoot?.querySelectorAll(selector) ?? []]"""
CENTRE = """(node) => {
    const { x, y, width, height } = node.getBoundingClientRect();
    return [x + width / 2, y + height / 2].map(Math.round);
}"""


class DrivenCheck(unittest.TestCase):
    """All checks share Anna's log-in. Each has a new chat with another Mara."""

    @classmethod
    def setUpClass(cls):
        cls.cluster, cls.anna = shared_cluster(), User("Anna Lindholm")
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.browser = DRIVERS[BROWSER]()
        cls.addClassCleanup(cls.browser.close)
        cls.browser.navigate(f"{cls.cluster.url}/")
        cls.find("[name=name]").send_keys(cls.anna.name)
        cls.find("[name=password]").send_keys(PASSWORD, ENTER)
        cls.find(".sidebar")

    def setUp(self):
        self.addCleanup(self.cluster.repair)
        self.mara = User("Mara Oyelaran")
        self.chat = self.anna.direct(self.mara)
        self.open(self.chat)

    def tearDown(self):
        (OUTPUT / "pictures").mkdir(exist_ok=True)
        picture = self.browser.screenshot()
        (OUTPUT / f"pictures/{BROWSER}-{self._testMethodName}.png").write_bytes(picture)

    @classmethod
    def find(cls, selector):
        return cls.browser.session.find_element("css selector", selector)

    def evaluate(self, function, *arguments):
        script = f"return ({function})(...arguments)"
        return self.browser.run(script, arguments)

    def expect(self, selector, name, values):
        """Waits until the elements have these values of a property."""
        read = "(selector, name) => [...document.querySelectorAll(selector)].map((n) => n[name])"
        wait_for(lambda: self.evaluate(read, selector, name), values)

    def click(self, name):
        path = f"(//button[@aria-label='{name}' or .='{name}'])[last()]"
        self.browser.session.find_element("xpath", path).click()

    def open(self, chat):
        self.evaluate("(chat) => { location.hash = `#/${chat}` }", chat)
        self.find(f"[href='#/{chat}'][aria-current]")
        self.find(".entry")

    def reload(self):
        """The driver's own reload passes by the service worker."""
        for url in ("about:blank", self.evaluate("() => location.href")):
            self.browser.navigate(url)

    def send_photo(self, content):
        path = self.folder / f"{self.chat}-{content['name']}"
        path.write_bytes(content["buffer"])
        self.find(".composer [type=file]").send_keys(str(path))
        self.find(".uploads .row")
        self.find("textarea").send_keys("Pier", ENTER, "x")

    def received_file(self):
        wait_for(lambda: len(self.mara.messages(self.chat)), 1)
        return download(self.mara, self.mara.messages(self.chat)[0]["attachments"][0])

    def brightness_at(self, *point):
        return Image.open(io.BytesIO(self.browser.screenshot())).convert("L").getpixel(point)

    def copied_messages(self, first_text, field):
        """Copies all messages and pastes them into the field. Returns its text without times."""
        self.evaluate(SELECT_MESSAGES, first_text)
        self.browser.press_with_control("c")
        self.browser.click_at(*self.evaluate(CENTRE, field))
        self.browser.press_with_control("v")
        wait_for(lambda: bool(field.get_property("value")))
        return re.sub(r"(?m), .*\d:\d\d.*$", ", TIME", field.get_property("value"))


class Page(DrivenCheck):
    def test_a_group_needs_only_a_title(self):
        self.click("New chat")
        self.click("New group")
        self.find("dialog[aria-label='New group'] input").send_keys("Choir", ENTER)
        self.assertIn("#/join/", self.find("dialog code").text)
        self.click("Close")

    def test_a_chat_opens_at_its_first_unread_message_and_a_reply_stays(self):
        group = self.mara.group("Choir", self.anna)
        self.mara.send_numbered(group, 80)
        self.mara.send(self.chat, "Coming?")
        self.find("article").send_keys("r")
        self.open(group)
        self.expect(".note.new", "textContent", ["80 new messages"])
        wait_for(lambda: self.anna.row(group)["unread"] < 80)
        self.assertGreater(self.anna.row(group)["unread"], 50)
        self.open(self.chat)
        self.expect(".composer .quote span", "textContent", ["Coming?"])

    def test_a_photo_is_scaled_without_its_position_and_back_closes_it(self):
        self.send_photo(photo(orientation=6))
        self.assertEqual(facts_of(self.received_file()), ((1733, 2310), False))
        self.reload()
        self.expect("article img", "naturalWidth", [480])
        self.find(".file").click()
        self.expect("dialog img", "naturalWidth", [1733])
        self.evaluate("() => history.back()")
        self.expect("dialog", "open", [])
        self.expect("textarea", "value", ["x"])

    def test_an_unsent_photo_survives_a_reload_and_the_end_of_the_node(self):
        if not self.evaluate(CAN_STORE_FILES):
            self.skipTest("the driver's window is private, and its database takes no files")
        wait_for(lambda: self.evaluate(IS_CHAT_STORED, self.chat))
        wait_for(lambda: self.evaluate("() => caches.match('screens.js').then(Boolean)"))
        self.cluster.set_network(is_down=True)
        self.cluster.cut()
        self.send_photo(photo((400, 300)))
        self.find("article img")
        self.reload()
        self.find("article progress")
        self.cluster.nodes[0].kill()
        self.cluster.set_network(is_down=False)
        self.assertEqual(facts_of(self.received_file()), ((400, 300), False))

    def test_links_marks_and_direction(self):
        for text in ("\n".join(LINKS), "@anna שלום", MARKDOWN):
            self.mara.send(self.chat, text)
        self.expect(".text a", "href", list(LINKS.values()))
        self.expect(".text:dir(rtl)", "textContent", ["@anna שלום"])
        for tag, text in MARKED.items():
            self.expect(f".entry:last-child .text {tag}", "textContent", [text])

    def test_composed_text_and_an_emoji(self):
        # WebKit's driver types only what the keyboard has.
        self.find("textarea").click()
        self.evaluate("() => document.execCommand('insertText', false, 'にほん')")
        self.evaluate(SAFARI_ENTER, self.find("textarea"))
        self.click("Emoji")
        self.find("[title=flamingo]")
        self.find("dialog input").send_keys("flamin", ENTER)
        self.expect("textarea", "value", ["にほん🦩"])

    def test_a_voice_note_is_recorded_and_played(self):
        self.click("Record a voice note")
        wait_for(lambda: self.find("[role=timer]").text >= "0:04")
        self.click("Send")
        self.assertGreater(len(self.received_file()), 500)
        self.find("article .delivery.sent")
        self.evaluate(f"() => {NOTE_PLAYED}")
        self.click("Play")
        wait_for(lambda: self.evaluate("() => self.playedSeconds > 1"))
        self.expect(".voice-note.current", "textContent", [])

    def test_a_message_sounds_long_after_the_last_click(self):
        group = self.mara.group("Choir", self.anna)
        self.reload()
        self.click("New chat")
        self.click("Close")
        self.evaluate(f"() => {NOTE_TONES}")
        wait_for(lambda: self.evaluate("() => navigator.userActivation.isActive"), False)
        for tones in (2, 4):
            wait_for(lambda: self.evaluate(IS_SOUND_OVER))
            self.mara.send(group, "Ring")
            wait_for(lambda: self.evaluate("() => self.tones"), tones)

    def test_a_long_screenshot_opens_at_full_width_and_zooms(self):
        self.send_photo(long_screenshot())
        self.assertEqual(facts_of(self.received_file()), ((1170, 9000), False))
        self.find(".file:has(img)").click()
        self.expect("dialog img", "naturalWidth", [1170])
        self.expect("dialog img", "width", [1170])
        wait_for(lambda: self.brightness_at(1180, 300), 255)
        self.find(".stage").send_keys("+")
        self.expect("dialog img", "width", [1755])
        self.browser.click_at(600, 300)
        self.expect("dialog img", "width", [1170])

    def test_a_thumbnail_stays_transparent(self):
        self.send_photo(transparent_logo())
        content = self.received_file()
        [file] = self.mara.messages(self.chat)[0]["data"]["files"]
        thumbnail = Image.open(io.BytesIO(content[file["thumbnail_offset"] :]))
        self.assertEqual(thumbnail.convert("RGBA").getpixel((0, 0))[3], 0)

    def test_a_click_beside_a_dialog_closes_it(self):
        self.click("New chat")
        self.expect("dialog", "open", [True])
        self.browser.click_at(20, 400)
        self.expect("dialog", "open", [])

    def test_a_display_name_mentions_and_a_chosen_mention_can_be_undone(self):
        group = self.mara.group("Choir", self.anna)
        self.open(group)
        wait_for(lambda: "Mara" in self.find(".heading").text)
        self.find("textarea").send_keys("@Mara and @all and @nobody sing", ENTER)
        self.expect(".text .mention", "textContent", ["@Mara Oyelaran"])
        wait_for(lambda: [one["mentions"] for one in self.mara.messages(group)], [[self.mara.id]])
        self.find("textarea").send_keys("Hello @Oye", ENTER)
        self.expect("textarea", "value", [f"Hello @{self.mara.name} "])
        self.browser.undo()
        self.expect("textarea", "value", ["Hello @Oye"])

    def test_paths_are_shown_and_messages_are_copied_as_they_were_typed(self):
        paths, marked = r"del C:\temp\*.log \\nas\_archive __init__.py", "*See* https://a.example/b"
        self.anna.change(self.chat, "react", self.mara.send(self.chat, paths), emoji="👍", on=True)
        self.expect(".text", "textContent", [paths])
        self.anna.send(self.chat, marked)
        self.find(".own .text")
        copied = self.copied_messages(self.find(".text"), self.find("textarea"))
        self.assertEqual(copied, f"Mara Oyelaran, TIME\n{paths}\n\nAnna Lindholm, TIME\n{marked}")

    def test_a_name_opens_a_card_a_right_click_a_menu_and_the_title_the_details(self):
        group = self.mara.group("Choir", self.anna)
        self.mara.send(group, "Coming?")
        self.open(group)
        self.expect(".sender", "textContent", ["Mara Oyelaran"])
        self.find(".sender").click()
        self.expect("dialog .profile b", "textContent", ["Mara Oyelaran"])
        self.click("Close")
        self.browser.click_at(*self.evaluate(CENTRE, self.find(".text")), RIGHT_BUTTON)
        self.find("dialog .menu button").send_keys("r")
        self.expect(".composer .quote span", "textContent", ["Coming?"])
        self.find(".heading h2").click()
        self.expect(".details .member b", "textContent", ["Mara Oyelaran", "Anna Lindholm"])


class Element(DrivenCheck):
    """It has its own browser, because WebKit's driver loses clicks after the page's checks."""

    def test_the_element_works_in_a_page_of_another_origin(self):
        def inside(selector, count=1):
            wait_for(lambda: len(self.evaluate(IN_ELEMENT, selector)), count)
            return self.evaluate(IN_ELEMENT, selector)

        cleo = Customer(self.cluster, "Cleo")
        chat = self.mara.group("Order 17", cleo)
        nodes = " ".join(proxy.origin for proxy in self.cluster.proxies)
        policy = POLICY.replace("https://chat.example", nodes)
        policy = policy.replace("wss://chat.example", nodes.replace("http", "ws"))
        lines = EXAMPLE.replace('"17"', f'"{chat}"').replace("eyJ...", cleo.assertion())
        self.cluster.site.pages["/"] = f"""<!doctype html>
            <meta http-equiv="Content-Security-Policy" content="{policy}">
            {lines.replace("https://chat.example", self.cluster.url)}"""
        self.addCleanup(self.browser.navigate, f"{self.cluster.url}/")
        self.browser.navigate(self.cluster.site.origin)
        inside(".content:has(.entry)")
        [field] = inside("textarea")
        field.send_keys("any news", ENTER)
        wait_for(lambda: self.mara.texts(chat), ["any news"])
        self.mara.send(chat, "<b>On its way</b>")
        question, answer = inside(".text", 2)
        self.assertEqual(answer.get_property("textContent"), "<b>On its way</b>")
        inside(".sender")[0].click()
        inside("dialog[open] .profile")
        self.browser.click_at(20, 400)
        inside("dialog", 0)
        expected = "Cleo, TIME\nany news\n\nMara Oyelaran, TIME\n<b>On its way</b>"
        self.assertEqual(self.copied_messages(question, field), expected)
