"""What Safari and old browsers lack, imitated in Chromium."""

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.waiting import wait_for

WITHOUT_CLOSEDBY = """() => {
    const { setAttribute } = Element.prototype;
    Element.prototype.setAttribute = function (name, value) {
        if (name !== "closedby") setAttribute.call(this, name, value);
    };
}"""
RESIZE_VISUAL_VIEWPORT = """(sizes) => {
    for (const [name, value] of Object.entries(sizes)) {
        Object.defineProperty(visualViewport, name, { value, configurable: true });
    }
    visualViewport.dispatchEvent(new Event("resize"));
}"""


def bottom_of(locator):
    return locator.evaluate("(node) => Math.round(node.getBoundingClientRect().bottom)")


class OtherBrowsers(Check):
    def test_a_click_beside_a_dialog_closes_it_but_a_drag_out_of_it_does_not(self):
        tab = self.log_in(self.anna)
        tab.page.evaluate(WITHOUT_CLOSEDBY)
        tab.button("Settings").click()
        tab.dialog.locator("h2").hover()
        tab.page.mouse.down()
        tab.page.mouse.move(5, 5)
        tab.page.mouse.up()
        expect(tab.dialog).to_be_visible()
        tab.page.mouse.click(5, 5)
        expect(tab.dialog).to_be_hidden()

    def test_the_page_stays_above_a_keyboard_that_shrinks_only_the_visual_viewport(self):
        tab = self.log_in(self.anna, self.chat, self.new_device(**PHONE))
        composer = tab.page.locator(".composer")
        tab.page.evaluate(RESIZE_VISUAL_VIEWPORT, {"height": 500})
        wait_for(lambda: bottom_of(composer), 500)
        tab.button("Emoji").click()
        self.assertLessEqual(bottom_of(tab.dialog), 500)
        tab.page.evaluate(RESIZE_VISUAL_VIEWPORT, {"height": 422, "scale": 2})
        wait_for(lambda: bottom_of(composer), 844)

    def test_an_old_browser_learns_which_versions_work(self):
        def with_unknown_function(route):
            answer = route.fetch()
            route.fulfill(response=answer, body=answer.text().replace("light-dark(", "unknown("))

        device = self.new_device(service_workers="block")
        device.route("**/{app.js,style.css}", with_unknown_function)
        tab = self.new_tab(device)
        tab.page.evaluate("import('./app.js').then(Boolean)")
        tab.expect_text("Safari 17.5")
        self.assertEqual(tab.page.evaluate("indexedDB.databases()"), [])
