"""What Safari and old browsers lack, imitated in Chromium."""

import json
import pathlib
import tempfile

from playwright.sync_api import expect

from browser.check import LAUNCH, PHONE, Check, shared_playwright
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
REFUSE_LOCKS = """LockManager.prototype.request = async () => {
    throw new DOMException("The request was denied.", "SecurityError");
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

    def test_with_site_data_blocked_the_page_works_and_shows_no_error(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
        settings = pathlib.Path(folder, "Default/Preferences")
        settings.parent.mkdir()
        blocked = {"default_content_setting_values": {"cookies": 2}}
        settings.write_text(json.dumps({"profile": blocked}))
        device = shared_playwright().chromium.launch_persistent_context(folder, **LAUNCH)
        self.addCleanup(device.close)
        tab = self.new_tab(device)
        expect(tab.input("Name")).to_be_visible()
        refusal = "navigator.locks.request('any', () => {}).catch(({ name }) => name)"
        self.assertEqual(tab.page.evaluate(refusal), "SecurityError")
        self.assertEqual(tab.alert.all_text_contents(), [])
        tab.submit_login(self.anna.name)
        tab.row(self.chat).click()
        tab.write("Hello")
        self.expect_history(tab, ["Hello"])

    def test_a_tab_with_a_database_but_without_locks_has_its_own_connection(self):
        device = self.new_device()
        device.add_init_script(REFUSE_LOCKS)
        self.log_in(self.anna, self.chat, device)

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
