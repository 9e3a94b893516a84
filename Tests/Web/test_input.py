"""Texts stay text, and unknown frames cause no failure."""

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.frames import FrameFilter
from browser.users import User
from browser.waiting import wait_for

MARKUP = "<img src=x onerror='ran=1'><script>ran=1</script>"
TEXTS = [
    "abcdefghi " * 9999 + "abcdefghij",
    "W" * 10_000,
    MARKUP,
    "javascript:ran=1 &lt;b&gt; </textarea>",
    "\u202eright to left \u2067שלום مرحبا",
    "Z" + "\u0301\u0316" * 200,
]

OVERFLOWING = """() => {
    const areas = "html, header, .chats, .results, .scroller, .words, .composer, .sheet";
    return [...document.querySelectorAll(areas)]
        .filter((node) => node.scrollWidth > node.clientWidth + 1)
        .map((node) => node.className || node.tagName);
}"""


class Input(Check):
    def expect_unharmed(self, tab):
        self.assertEqual(tab.page.evaluate(OVERFLOWING), [])
        self.assertEqual(tab.page.locator("body img, body script, .text a").count(), 0)
        self.assertIsNone(tab.page.evaluate("window.ran"))

    def test_markup_and_huge_texts_neither_run_nor_break_the_layout(self):
        writer = User(f"{MARKUP}\u202e{'W' * 190}", name="writer")
        chat = writer.group(f"{MARKUP}\u202e{'W' * 950}", self.anna)
        tabs = [self.log_in(self.anna, chat, self.new_device(**kind)) for kind in ({}, PHONE)]
        for text in TEXTS:
            writer.send(chat, text, reply_to=3 if text == MARKUP else None)
        for tab in tabs:
            expect(tab.messages).to_have_count(len(TEXTS))
            for message in tab.messages.all()[:2]:
                message.get_by_role("button", name="Show all").click()
            wait_for(tab.texts, TEXTS)
            expect(tab.page.locator(".heading h2")).to_contain_text(MARKUP)
            expect(tab.field).to_be_in_viewport(ratio=0.99)
            self.assertLess(tab.field.bounding_box()["height"], 50)
            self.expect_unharmed(tab)
            tab.messages.last.scroll_into_view_if_needed()
            tab.button("About this chat").click()
            expect(tab.page.locator(".details button.member")).to_contain_text(MARKUP)
            self.expect_unharmed(tab)
            tab.press("Control+k")
            tab.type("script")
            expect(tab.page.locator(".results a")).to_have_count(2)
            self.expect_unharmed(tab)

    def test_links_mentions_bold_and_code(self):
        tab = self.log_in(self.anna, self.chat)
        tab.write("*Look* (https://map.example/a?b=1), @Mara: `*x*` 2*3*4 me@home")
        text = tab.messages.last.locator(".text")
        parts = ["Look", "https://map.example/a?b=1", "@Mara Oyelaran", "*x*"]
        expect(text.locator("*")).to_have_text(parts)
        expect(text.locator("a")).to_have_attribute("href", "https://map.example/a?b=1")

    def test_links_and_code_mention_nobody(self):
        group = self.anna.group("Choir", self.mara)
        tab = self.log_in(self.anna, group)
        tab.write(f"https://social.example/@{self.mara.name} `@all`")
        tab.write(f"*Look, @{self.mara.name}*")
        wait_for(lambda: len(self.mara.messages(group)), 2)
        quiet, loud = self.mara.messages(group)
        self.assertEqual(quiet.keys() & {"mentions", "mention_all"}, set())
        self.assertEqual(loud["mentions"], [self.mara.id])

    def test_a_refused_message_says_why_and_does_not_hold_up_others(self):
        tab = self.log_in(self.anna, self.chat)
        tab.write("long " * 20_001)
        tab.write("Short")
        expect(tab.alert).to_have_text("Not sent. This is too long. Shorten it.")
        tab.button("Delete").click()
        self.expect_history(tab, ["Short"])
        self.mara.call("PUT", f"/v1/blocks/{self.anna.id}")
        tab.write("Hello?")
        tab.button("Change").click()
        expect(tab.field).to_have_value("Hello?")
        tab.press("Enter")
        tab.reload()
        expect(tab.alert).to_have_text("Not sent. You cannot write in this chat.")
        self.mara.call("DELETE", f"/v1/blocks/{self.anna.id}")
        tab.button("Try again").click()
        self.expect_history(tab, ["Short", "Hello?"])

    def test_unknown_frames_fields_kinds_and_codes_cause_no_failure(self):
        def disguise(frame):
            for entry in [frame, *frame.get("entries", [])]:
                entry["novelty"] = {"of": ["tomorrow"]}
                if entry.get("text") == "Unknown kind":
                    entry["kind"] = "hologram"
            return frame

        device = self.new_device()
        frames = FrameFilter(device)
        frames.incoming = disguise
        tab = self.log_in(self.anna, self.chat, device)
        frames.push(op="weather", sunny=True)
        frames.push(op="chat", chat=self.chat, change="painted")
        frames.push(op="error", code="eclipse", retry="no")
        self.mara.send(self.chat, "Unknown kind")
        frames.refuse_next_message(code="fog", retry="same", after_ms=10)
        tab.write("Repeated")
        wait_for(tab.texts, ["Repeated"])
        tab.expect_all_sent()
        frames.refuse_next_message(code="storm", retry="no", message="too windy")
        tab.write("Refused")
        expect(tab.alert).to_contain_text("too windy")
        self.assertEqual(tab.texts(), ["Repeated", "Refused"])

    def test_the_address_of_an_unknown_chat_leads_back(self):
        tab = self.log_in(self.anna)
        tab.go("99999999/5")
        tab.expect_text("You are not in this chat")
        tab.button("Back to chats").click()
        tab.expect_text("Choose a chat")
