"""The manual at /docs: its search, its code, its picture, and the keyboard."""

from playwright.sync_api import expect

from browser.check import PHONE, Check


class Manual(Check):
    def test_the_search_of_the_manual_leads_to_a_call(self) -> None:
        tab = self.new_tab(url=f"{self.cluster.url}/docs")
        page = tab.page
        field, status = page.get_by_role("searchbox"), page.get_by_role("status")
        page.route("**/docs/backup", lambda route: route.abort())
        field.fill("<img src=x> (")
        expect(status).to_contain_text("No section has all these words. 1 of")
        page.unroute("**/docs/backup")
        field.fill("widget")
        expect(page.locator("search a").first).to_contain_text("Embedding a chat")
        page.locator("h1").click(position={"x": 1, "y": 1})
        expect(status).to_be_hidden()
        page.keyboard.press("/")
        page.keyboard.insert_text("put /v1/BLOCKS")
        first = page.locator("search a").first
        expect(first).to_contain_text("HTTP calls › PUT /v1/blocks/{id}")
        expect(status).not_to_contain_text("did not load")
        self.examine(tab, "manual-search")
        page.keyboard.press("ArrowDown")
        expect(first).to_be_focused()
        page.keyboard.press("Enter")
        expect(page.get_by_role("heading", name="PUT /v1/blocks/{id}")).to_be_in_viewport()

    def test_code_in_the_manual_has_colours_and_is_copied_as_written(self) -> None:
        device = self.new_device(permissions=["clipboard-read", "clipboard-write"])
        tab = self.new_tab(device, f"{self.cluster.url}/docs/quick-start")
        source = tab.page.request.get(f"{self.cluster.url}/docs/quick-start.md").text()
        blocks = [block.split("\n", 1)[1].removesuffix("\n") for block in source.split("```")[1::2]]
        expect(tab.page.locator("h2").nth(1)).to_have_text("JavaScript")
        expect(tab.page.locator("pre .keyword").first).to_have_text("import")
        self.assertEqual(tab.page.locator("pre").all_text_contents(), blocks)
        tab.page.get_by_role("button", name="Copy").first.click()
        expect(tab.button("Copied")).to_be_visible()
        self.assertEqual(tab.page.evaluate("navigator.clipboard.readText()"), blocks[0])
        self.examine(tab, "manual-code")

    def test_the_manual_has_a_guide_to_the_web_client_with_a_picture(self) -> None:
        tab = self.new_tab(url=f"{self.cluster.url}/docs")
        tab.page.get_by_role("main").get_by_role("link", name="Web client").click()
        expect(tab.page.locator("main img")).to_be_visible()
        tab.wait_until("document.querySelector('main img').naturalWidth > 600")

    def test_the_diagrams_of_the_manual_load(self) -> None:
        tab = self.new_tab(url=f"{self.cluster.url}/docs/concepts")
        for name in ["cluster", "message", "failover"]:
            selector = f'main img[src$="{name}.svg"]'
            expect(tab.page.locator(selector)).to_be_visible()
            tab.wait_until(f"document.querySelector('{selector}').naturalWidth > 0")

    def test_the_keyboard_scrolls_code_in_the_manual(self) -> None:
        address = f"{self.cluster.url}/docs/calls#get-v1devices"
        tab = self.new_tab(self.new_device(**PHONE), address)
        tab.page.keyboard.press("Tab")
        # Chromium would give it the focus anyway. Other browsers need the attribute.
        expect(tab.page.locator("pre:focus")).to_have_attribute("tabindex", "0")
        tab.page.keyboard.press("ArrowRight")
        tab.wait_until("document.activeElement.scrollLeft > 0")
        width = tab.page.evaluate("document.documentElement.scrollWidth")
        self.assertEqual(width, PHONE["viewport"]["width"])
