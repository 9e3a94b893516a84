"""The first ten minutes of three people on a new cluster. Run it with scripts/test web --tour.

Each step leaves a light and a dark picture in .build/web/pictures/screens/tour.
"""

import base64
import itertools
import os

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.photos import with_palette
from browser.samples import create_chats
from browser.settings import ROOT
from browser.users import PASSWORD

README_PICTURE = ROOT / "Sources/Manual/web-client.png"
# Every node contains the picture, since the manual shows it too.
README_PICTURE_BYTES_MAXIMUM = 80_000
PAINT_COAST = """(hue) => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 2000, height: 1500 });
    const pen = canvas.getContext("2d");
    const sky = pen.createLinearGradient(0, 0, 0, 1000);
    sky.addColorStop(0, `hsl(${hue} 55% 55%)`);
    sky.addColorStop(1, "#fde3c0");
    for (const [colour, outline] of [
        [sky, "M0 0H2000V1500H0"],
        ["#fff6dd", `M${hue * 3} 600a110 110 0 1 0 1 0`],
        ["#2c6684", "M0 950H2000V1500H0"],
        ["#ffffff", "M1290 1000l30-480h100l30 480"],
        ["#b5382a", "M1305 520l65-110 65 110M1309 700h122l6 100h-134"],
        ["#33473b", "M600 1500Q1100 700 2000 950V1500"],
    ]) {
        pen.fillStyle = colour;
        pen.fill(new Path2D(outline));
    }
    return canvas.toDataURL("image/jpeg").split(",")[1];
}"""


def choose_photos(tab):
    photos = [
        {
            "name": f"coast-{hue}.jpg",
            "mimeType": "image/jpeg",
            "buffer": base64.b64decode(tab.page.evaluate(PAINT_COAST, hue)),
        }
        for hue in (205, 280)
    ]
    tab.page.locator(".composer [type=file]").set_input_files(photos)
    tab.field.fill("From last year")
    expect(tab.page.locator(".composer img")).to_have_count(2)


class Readme(Check):
    def test_web_client(self):
        """`REWRITE=1 scripts/test web --tour Readme` renews the picture of the README."""
        walk = create_chats(self.anna, self.mara, self.chat)
        tab, mara = self.log_in(self.anna, walk), self.log_in(self.mara, walk)
        tab.button("No, thanks").click()
        tab.field.click()
        choose_photos(mara)
        mara.press("Enter")
        expect(tab.messages.locator("img")).to_have_count(2)
        expect(tab.row(walk).locator(".count")).to_have_count(0)
        mara.type("Good")
        tab.expect_text("Mara is typing")
        picture = with_palette(tab.page.screenshot(animations="disabled"))
        self.assertLess(len(picture), README_PICTURE_BYTES_MAXIMUM)
        if "REWRITE" in os.environ:
            README_PICTURE.write_bytes(picture)


class Tour(Check):
    def setUp(self):
        self.cluster = Cluster("tour", size=1, directory=True)
        self.addCleanup(self.cluster.kill)
        self.tabs, self.errors, self.numbers = [], [], itertools.count(1)

    def step(self, tab, name):
        self.examine(tab, f"tour/{next(self.numbers):02}-{name}")

    def register(self, tab, name):
        tab.input("Display name").fill(name)
        tab.input("Name").fill(name.lower().replace(" ", "."))
        tab.input("Password").fill(PASSWORD)
        self.step(tab, "new-account")
        tab.press("Enter")

    def start_group(self):
        tab = self.new_tab()
        tab.expect_text("Create account")
        self.step(tab, "log-in")
        tab.button("Create account").click()
        self.register(tab, "Anna Lindholm")
        tab.expect_text("Nobody here yet")
        self.step(tab, "alone")
        tab.button("New group").click()
        tab.input("Group title").fill("Lighthouse walk")
        self.step(tab, "new-group")
        tab.press("Enter")
        link = tab.dialog.locator("code").text_content()
        self.step(tab, "link")
        tab.press("Escape")
        tab.write("Welcome! The ferry leaves at **9:10** from pier 4")
        return tab, link

    def join(self, link, name):
        tab = self.new_tab(self.new_device(**PHONE), link)
        self.register(tab, name)
        tab.expect_text("Join group")
        self.step(tab, "invitation")
        tab.button("Join group").tap()
        tab.expect_text("You joined")
        return tab

    def send_photos(self, tab):
        choose_photos(tab)
        self.step(tab, "chosen-photos")
        tab.button("Send").tap()

    def look_and_reply(self, tab):
        tab.messages.locator("img").first.tap()
        expect(tab.dialog.locator("img").first).to_be_visible()
        self.step(tab, "photo")
        tab.page.go_back()
        expect(tab.dialog).to_have_count(0)
        tab.messages.get_by_text("From last year").tap()
        tab.button("More actions").tap()
        self.step(tab, "menu")
        tab.dialog.get_by_role("button", name="Reply", exact=True).tap()
        tab.field.fill("Lovely! @anna.lindholm shall I bring the map?")
        self.step(tab, "reply")
        tab.button("Send").tap()

    def search(self, tab):
        tab.button("Back to chats").tap()
        tab.page.get_by_role("searchbox").fill("ferry")
        expect(tab.page.locator(".results a")).to_have_count(1)
        self.step(tab, "search")
        tab.page.locator(".results a").tap()
        expect(tab.page.locator(".highlighted")).to_contain_text("pier 4")
        self.step(tab, "found")
        tab.button("Back to chats").tap()
        tab.button("New chat").tap()
        expect(tab.dialog.get_by_role("button", name="Anna Lindholm")).to_be_visible()
        self.step(tab, "new-chat")
        tab.press("Escape")

    def test_the_first_ten_minutes(self):
        anna, link = self.start_group()
        ben, mara = self.join(link, "Ben Ode"), self.join(link, "Mara Oyelaran")
        self.send_photos(ben)
        self.look_and_reply(mara)
        self.search(ben)
        anna.expect_text("bring the map")
        self.step(anna, "group")
        for language in ("de", "ar"):
            anna.page.locator(".sidebar > header button").first.click()
            with anna.page.expect_event("load"):
                anna.page.locator("select:has([value=ar])").select_option(language)
            anna.page.locator(".chat > header button").last.click()
            expect(anna.page.locator(".details button.member")).to_have_count(2)
            self.step(anna, language)
