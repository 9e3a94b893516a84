"""Composing, links, marks, direction and emoji. Tests/JavaScript/markup.mjs has more cases."""

from browser.check import Check
from browser.samples import LINKS, MARKDOWN, MARKED, SAFARI_ENTER
from playwright.sync_api import expect


class Writing(Check):
    def setUp(self):
        super().setUp()
        self.tab = self.log_in(self.anna, self.chat)

    def test_the_enter_that_confirms_composed_text_does_nothing(self):
        tab = self.tab
        tab.field.fill("にほん")
        tab.field.evaluate(SAFARI_ENTER)
        expect(tab.field).to_have_value("にほん")
        tab.press("Enter")
        self.expect_history(tab, ["にほん"])
        tab.button("Settings").click()
        is_prevented = tab.dialog.get_by_role("textbox").first.evaluate(SAFARI_ENTER)
        self.assertTrue(is_prevented)

    def test_links_marks_and_direction(self):
        tab = self.tab
        for text in ("\n".join(LINKS), "@mara שלום, מה נשמע?", MARKDOWN):
            tab.write(text)
        expect(tab.messages).to_have_count(3)
        links, hebrew, marked = tab.messages.locator(".text").all()
        with self.subTest("links"):
            targets = links.locator("a").evaluate_all("(links) => links.map(({ href }) => href)")
            self.assertEqual(targets, list(LINKS.values()))
        with self.subTest("direction"):
            expect(hebrew).to_have_css("direction", "rtl")
            tab.field.fill("@mara שלום")
            expect(tab.field).to_have_css("direction", "rtl")
        for tag, text in MARKED.items():
            expect(marked.locator(tag)).to_have_text(text)
        expect(tab.row(self.chat)).to_contain_text("You: bold italic strike")
        self.examine(tab, "marks")

    def test_a_chosen_mention_or_emoji_can_be_undone(self):
        tab = self.tab
        tab.open(self.anna.group("Choir", self.mara))
        expect(tab.page.locator(".heading small")).to_contain_text("Mara")
        tab.type("Hello @Oye\n")
        expect(tab.field).to_have_value(f"Hello @{self.mara.name} ")
        tab.press("Control+z")
        expect(tab.field).to_have_value("Hello @Oye")
        tab.press("End")
        tab.button("Emoji").click()
        tab.dialog.get_by_text("😀").click()
        expect(tab.field).to_have_value("Hello @Oye😀")
        tab.press("Control+z")
        expect(tab.field).to_have_value("Hello @Oye")

    def test_all_emoji_load_on_demand_with_search_and_recent_ones(self):
        tab, symbols = self.tab, self.tab.page.locator(".symbols button")
        self.assertNotIn("/emoji.json", self.cluster.proxies[0].paths)
        tab.button("Emoji").click()
        expect(symbols.nth(1800)).to_be_attached()
        tab.type("flamin")
        tab.press("Enter")
        expect(tab.field).to_have_value("🦩")
        expect(tab.field).to_be_focused()
        tab.button("Emoji").click()
        expect(symbols.first).to_have_text("🦩")
        tab.page.mouse.click(500, 200)
        expect(tab.dialog).to_be_hidden()
        self.mara.send(self.chat, "Done")
        tab.messages.last.press("+")
        tab.button("All emoji").click()
        tab.type("thumbs")
        tab.input("Skin tone").select_option(index=3)
        for key in ("ArrowDown", "ArrowRight", "Enter"):
            tab.press(key)
        expect(tab.page.locator(".reaction")).to_have_text("👎🏽1")
