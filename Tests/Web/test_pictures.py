"""Photos, and files that wait in the outbox."""

import io
import random
import re

from browser.check import PHONE, Check
from browser.media import (
    NOTE_PLAYED,
    long_screenshot,
    picture_file,
    send_file,
    transparent_logo,
    upload,
)
from browser.photos import download, facts_of, photo
from browser.users import PASSWORD
from browser.waiting import wait_for
from PIL import ExifTags, Image
from playwright.sync_api import expect

SWIPE = """(target) => {
    for (const [name, clientX] of [["touchstart", 300], ["touchend", 100]]) {
        const touches = [new Touch({ identifier: 1, target, clientX })];
        target.dispatchEvent(new TouchEvent(name, { touches, changedTouches: touches }));
    }
}"""
# Fills the database as the page of release 0.4 did. Never change what it stores.
STORE_AS_RELEASE_0_4 = """async ({ url, name, password, chat, attachment, file }) => {
    const body = JSON.stringify({ name, password, cookie: true });
    const headers = { "Content-Type": "application/json" };
    const answer = await fetch(`${url}/v1/sessions`, { method: "POST", headers, body });
    const { user, device, token, expires } = await answer.json();
    const unsent = (digit, content) => {
        const key = `outbox/${digit.repeat(32)}`;
        return { [key]: { key, chat, time: 1_760_000_000_000 - Number(digit), content } };
    };
    const values = {
        account: { user, device, token, expires, name, refreshedAt: Date.now(), nodes: [url] },
        ...unsent("2", { text: "Tides", attachments: [attachment], data: { files: [file] } }),
        ...unsent("1", { text: "Later" }),
    };
    const request = indexedDB.open(`rookery ${url}`, 1);
    request.onupgradeneeded = () => {
        const table = request.result.createObjectStore("values");
        for (const [key, value] of Object.entries(values)) table.put(value, key);
    };
    await new Promise((onsuccess, onerror) => Object.assign(request, { onsuccess, onerror }));
    request.result.close();
}"""
FORGET_PICTURES = """async () => {
    const request = indexedDB.open((await indexedDB.databases())[0].name);
    await new Promise((onsuccess, onerror) => Object.assign(request, { onsuccess, onerror }));
    const transaction = request.result.transaction("values", "readwrite");
    transaction.objectStore("values").delete(IDBKeyRange.bound("picture/", "picture/~"));
    await new Promise((oncomplete, onabort) => Object.assign(transaction, { oncomplete, onabort }));
    request.result.close();
}"""
SMALL = (400, 300)
TIDES = {"name": "tides.bin", "mimeType": "x/y", "buffer": random.Random(1).randbytes(600_000)}


class FileCheck(Check):
    def attach(self, tab, *files):
        tab.page.locator(".composer [type=file]").set_input_files(files)

    def received(self, count):
        """Waits for so many messages, and returns all their files."""
        wait_for(lambda: len(self.mara.messages(self.chat)), count)
        lists = [message.get("attachments", []) for message in self.mara.messages(self.chat)]
        return [download(self.mara, attachment) for ids in lists for attachment in ids]


class Pictures(FileCheck):
    def test_a_photo_loses_its_position_unless_it_goes_as_a_file(self):
        tab = self.log_in(self.anna, self.chat)
        photos = [photo(SMALL, orientation=6), photo(SMALL, "png"), photo(SMALL, "webp")]
        self.assertEqual([facts_of(one["buffer"]) for one in photos], [(SMALL, True)] * 3)
        self.attach(tab, *photos)
        tab.press("Enter")
        expected = [((300, 400), False), (SMALL, False), (SMALL, False)]
        self.assertEqual([facts_of(content) for content in self.received(1)], expected)
        self.attach(tab, photos[0])
        tab.page.get_by_label("Send as files").check()
        tab.button("Send").click()
        self.assertEqual(self.received(2)[-1], photos[0]["buffer"])
        # Node.js has no canvas. The pixels then stay as they are, and so must the orientation.
        tab.page.evaluate("delete window.OffscreenCanvas")
        self.attach(tab, *photos)
        tab.press("Enter")
        cleaned = self.received(3)[-3:]
        self.assertEqual([facts_of(content) for content in cleaned], [(SMALL, False)] * 3)
        exif = Image.open(io.BytesIO(cleaned[0])).getexif()
        self.assertEqual(dict(exif), {ExifTags.Base.Orientation: 6})

    def test_a_video_loses_its_position_unless_it_goes_as_a_file(self):
        start = b"\0\0\0\x0emdatframes" + b"\0\0\0\x1cmoov"
        content = start + b"\0\0\0\x14udta+52.5+013.4/"
        video = {"name": "clip.mp4", "mimeType": "video/mp4", "buffer": content}
        tab = self.log_in(self.anna, self.chat)
        self.attach(tab, video)
        tab.press("Enter")
        self.assertEqual(self.received(1), [start + b"\0\0\0\x14free" + bytes(12)])
        self.attach(tab, video)
        tab.page.get_by_label("Send as files").check()
        tab.button("Send").click()
        self.assertEqual(self.received(2)[-1], content)

    def test_a_raw_photo_goes_only_as_a_file(self):
        raw = {"name": "pier.dng", "mimeType": "x/y", "buffer": b"II*\0+52.5+013.4/"}
        tab = self.log_in(self.anna, self.chat)
        self.attach(tab, raw)
        refusal = tab.page.get_by_text("This file may tell where it was made")
        expect(refusal).to_be_visible()
        tab.button("Send").click()
        tab.page.get_by_label("Send as files").check()
        expect(refusal).to_be_hidden()
        tab.button("Send").click()
        self.assertEqual(self.received(1), [raw["buffer"]])

    def test_five_photos_cost_a_phone_500_kb_at_most_until_one_is_opened(self):
        anna = self.log_in(self.anna, self.chat)
        self.attach(anna, *[{**photo(), "name": f"pier-{number}.jpg"} for number in range(5)])
        expect(anna.page.locator(".uploads img")).to_have_count(5)
        anna.picture("screens/photos-chosen")
        anna.write("From the pier")
        self.received(1)
        anna.page.close()
        mara = self.log_in(self.mara, device=self.new_device(**PHONE))
        self.cluster.set_network(bytes_served=0)
        mara.open(self.chat)
        expect(mara.page.locator(".album img")).to_have_count(5)
        cost = sum(proxy.bytes_served for proxy in self.cluster.proxies)
        print(f"{cost} of {5 * len(photo()['buffer'])} bytes", end=" ", flush=True)
        self.assertLessEqual(cost, 500_000)
        self.examine(mara, "phone-album")
        mara.page.locator(".file").first.tap()
        expect(mara.dialog.locator("img")).to_have_js_property("naturalWidth", 2310)
        self.assertEqual(mara.dialog.bounding_box(), {"x": 0, "y": 0, **PHONE["viewport"]})
        mara.button("Next picture").tap()
        mara.press("ArrowRight")
        mara.dialog.evaluate(SWIPE)
        expect(mara.dialog.get_by_alt_text("pier-3.jpg")).to_be_visible()
        self.examine(mara, "phone-viewer")
        mara.page.go_back()
        expect(mara.dialog).to_be_hidden()
        expect(mara.field).to_be_visible()

    def test_a_long_screenshot_keeps_its_pixels_and_opens_at_full_width(self):
        tab = self.log_in(self.anna, self.chat)
        self.attach(tab, long_screenshot())
        tab.press("Enter")
        self.assertEqual(facts_of(self.received(1)[0]), ((1170, 9000), False))
        tab.messages.locator("img").click()
        picture = tab.dialog.get_by_alt_text("timetable.png")
        expect(picture).to_have_js_property("width", 1170)
        self.examine(tab, "long-picture")
        tab.page.mouse.move(600, 400)
        tab.page.mouse.wheel(0, 500)
        expect(tab.page.locator(".stage")).to_have_js_property("scrollTop", 500)
        for _ in range(7):
            tab.press("-")
        expect(picture).to_be_in_viewport(ratio=0.99)
        tab.press("Escape")

    def test_a_click_the_wheel_and_keys_zoom_and_a_drag_moves(self):
        def part_at(x, y):
            box = picture.bounding_box()
            return complex((x - box["x"]) / box["width"], (y - box["y"]) / box["height"])

        def expect_zoom(zoom):
            wait_for(lambda: round(picture.bounding_box()["width"] / width, 1), zoom)

        send_file(self.mara, self.chat, photo((1600, 1000)))
        tab = self.log_in(self.anna, self.chat)
        tab.messages.locator("img").click()
        picture, mouse = tab.dialog.get_by_alt_text("pier.jpeg"), tab.page.mouse
        width, part = picture.bounding_box()["width"], part_at(800, 300)
        mouse.click(800, 300)
        expect_zoom(2.5)
        self.assertAlmostEqual(part_at(800, 300), part, delta=0.01)
        mouse.down()
        mouse.move(700, 250)
        mouse.up()
        expect_zoom(2.5)
        self.assertAlmostEqual(part_at(700, 250), part, delta=0.01)
        mouse.click(700, 250)
        expect_zoom(1)
        mouse.wheel(0, -300)
        expect_zoom(2)
        for key, zoom in (("+", 3), ("-", 2), ("0", 1), ("-", 1)):
            tab.press(key)
            expect_zoom(zoom)
        tab.button("Zoom in").click()
        expect_zoom(1.5)

    def test_transparent_pictures_have_transparent_thumbnails(self):
        tab = self.log_in(self.anna, self.chat)
        self.attach(tab, transparent_logo(), transparent_logo("webp"))
        tab.press("Enter")
        contents = self.received(1)
        files = self.mara.messages(self.chat)[0]["data"]["files"]
        for content, file in zip(contents, files, strict=True):
            thumbnail = content[file["thumbnail_offset"] :]
            self.assertLessEqual(len(thumbnail), 80_000)
            for part in (content, thumbnail):
                *_, alpha = Image.open(io.BytesIO(part)).convert("RGBA").getpixel((0, 0))
                self.assertEqual(alpha, 0)
        expect(tab.messages.locator("img")).to_have_count(2)

    def test_a_tiny_transparent_corner_is_white_in_a_jpeg(self):
        picture = Image.new("RGBA", (5000, 4000), "white")
        picture.paste((0, 0, 0, 0), (0, 0, 4, 4))
        tab = self.log_in(self.anna, self.chat)
        self.attach(tab, picture_file(picture, "card.webp", lossless=True))
        tab.press("Enter")
        sent = Image.open(io.BytesIO(self.received(1)[0]))
        self.assertEqual(sent.format, "JPEG")
        self.assertGreater(min(sent.getpixel((0, 0))), 240)

    def test_huge_and_broken_pictures_are_not_decoded(self):
        huge = io.BytesIO()
        Image.new("1", (12_000, 12_000)).save(huge, "png")
        tab = self.log_in(self.anna, self.chat)
        broken = photo(SMALL, "png")["buffer"][:33]
        for name, content in (("huge.png", huge.getvalue()), ("broken.png", broken)):
            self.attach(tab, {"name": name, "mimeType": "image/png", "buffer": content})
        tab.press("Enter")
        self.assertEqual(self.received(1), [huge.getvalue(), broken])
        expect(tab.button("broken.png 33 bytes · Save")).to_be_visible()
        ids = self.mara.messages(self.chat)[0]["attachments"][:1]
        forged = {"name": "small.png", "type": "image/png", "width": 9, "height": 9}
        self.mara.send(self.chat, "", attachments=ids, data={"files": [forged]})
        tab.button("small.png Open").click()
        expect(tab.button("Show it")).to_be_visible()
        expect(tab.page.locator("img")).to_have_count(0)

    def test_a_picture_is_there_offline_and_leaves_the_device_with_the_log_in(self):
        send_file(self.mara, self.chat, photo(SMALL))
        tab = self.log_in(self.anna)
        with tab.page.expect_response(re.compile("/v1/attachments/")) as answer:
            tab.open(self.chat)
        self.assertEqual(answer.value.headers["cache-control"], "no-store")
        pictures = "Object.keys(store).filter((key) => key.startsWith('picture/')).length"
        wait_for(lambda: tab.stored(f"[{pictures}, 'entries/{self.chat}' in store]"), [1, True])
        tab.wait_until_installed()
        self.set_offline(tab, True)
        tab.reload()
        expect(tab.messages.locator("img")).to_have_js_property("naturalWidth", 400)
        self.set_offline(tab, False)
        tab.button("Settings").click()
        tab.button("Log out").click()
        expect(tab.button("Log in")).to_be_visible()
        wait_for(lambda: tab.stored("Object.keys(store)"), [])

    def test_files_move_to_another_node_and_pictures_load_again(self):
        tab = self.log_in(self.anna, self.chat)
        self.cluster.nodes[0].kill()
        self.attach(tab, photo(SMALL))
        tab.press("Enter")
        self.received(1)
        tab.expect_all_sent()
        tab.go("")
        expect(tab.messages).to_have_count(0)
        self.set_offline(tab, True)
        tab.page.evaluate(FORGET_PICTURES)
        with tab.page.expect_event("requestfailed", lambda request: "attachments" in request.url):
            tab.open(self.chat)
        self.set_offline(tab, False)
        expect(tab.messages.locator("img")).to_have_js_property("naturalWidth", 400)


class Uploads(FileCheck):
    def stalled_tab(self):
        """Has sent the first chunk of a file."""
        tab = self.log_in(self.anna, self.chat, self.new_device(service_workers="block"))
        self.is_stalled = True
        later = re.compile(r"\?offset=[1-9]")
        tab.page.route(later, lambda route: route.abort() if self.is_stalled else route.continue_())
        self.attach(tab, TIDES, photo(SMALL))
        tab.write("Tides")
        expect(tab.field).to_have_value("")
        tab.wait_until("document.querySelector('article progress')?.value > 0")
        return tab

    def expect_no_stored_files(self, tab):
        wait_for(lambda: tab.stored("Object.keys(store).filter((key) => /^file/.test(key))"), [])

    def test_an_upload_survives_typing_another_chat_and_a_reload(self):
        group = self.anna.group("Choir", self.mara)
        tab = self.stalled_tab()
        tab.write("Later")
        tab.open(group)
        tab.write("Elsewhere")
        wait_for(lambda: self.mara.texts(group), ["Elsewhere"])
        tab.open(self.chat)
        tab.reload()
        expect(tab.messages.locator("img")).to_be_visible()
        self.examine(tab, "uploading")
        self.is_stalled = False
        self.expect_history(tab, ["Tides", "Later"])
        self.assertEqual(self.received(2)[0], TIDES["buffer"])
        self.assertEqual(len(self.anna.call("GET", "/v1/attachments")["attachments"]), 2)
        self.expect_no_stored_files(tab)

    def test_another_tab_cancels_an_upload_and_sends_its_own(self):
        first = self.stalled_tab()
        tab = self.new_tab(first.page.context, first.page.url)
        tab.button("Cancel").click()
        wait_for(lambda: self.anna.call("GET", "/v1/attachments").get("attachments", []), [])
        self.attach(tab, photo(SMALL))
        expect(tab.page.locator(".uploads img")).to_be_visible()
        tab.write("Pier")
        self.expect_history(tab, ["Pier"])
        self.expect_no_stored_files(tab)

    def test_what_the_page_of_release_0_4_left_unsent_is_sent(self):
        attachment, file = upload(self.anna, TIDES)
        login = {"url": self.cluster.url, "name": self.anna.name, "password": PASSWORD}
        tab = self.new_tab(url=f"{self.cluster.url}/docs/")
        unsent = {"chat": self.chat, "attachment": attachment, "file": file}
        tab.page.evaluate(STORE_AS_RELEASE_0_4, login | unsent)
        tab.page.goto(f"{self.cluster.url}/#/{self.chat}")
        expect(tab.button("Record a voice note")).to_be_visible()
        self.expect_history(tab, ["Tides", "Later"])
        self.assertEqual(self.received(2), [TIDES["buffer"]])

    def test_a_voice_note_is_recorded_forwarded_and_played(self):
        group = self.anna.group("Choir", self.mara)
        tab = self.log_in(self.anna, group, self.new_device(**PHONE, permissions=["microphone"]))
        for end in ("Cancel", "Send"):
            tab.button("Record a voice note").tap()
            expect(tab.page.get_by_role("timer")).not_to_have_text("0:00")
            # A stray tap beside the dialog keeps the recording.
            tab.page.touchscreen.tap(200, 200)
            tab.picture("screens/phone-recorder")
            tab.button(end).tap()
        wait_for(lambda: len(self.mara.messages(group)), 1)
        expect(tab.row(group)).to_contain_text("You: Voice note")
        tab.expect_all_sent()
        tab.messages.last.press("f")
        tab.input("Find a chat").fill("oyel")
        self.examine(tab, "phone-forwarding")
        tab.dialog.locator(".row").tap()
        self.received(1)
        tab.open(self.chat)
        expect(tab.messages).to_contain_text("Forwarded")
        [file] = self.mara.messages(self.chat)[0]["data"]["files"]
        self.assertEqual((file["name"], file["type"]), ("voice.m4a", "audio/mp4"))
        tab.page.evaluate(NOTE_PLAYED)
        tab.button("Play").tap()
        tab.wait_until("self.playedSeconds > 0")
        expect(tab.page.locator(".voice-note.current")).to_have_count(0)
