"""Files in messages, and the pictures of people and groups."""

import io
import random
import re
import struct
import wave
import zlib
from pathlib import Path

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.frames import FrameFilter
from browser.users import User
from browser.waiting import wait_for

CHUNK_BYTES = 2 << 20
MARKUP = "<img src=x onerror='ran=1'>"
SVG = b"<svg xmlns='http://www.w3.org/2000/svg' onload='ran=1'><circle r='9'/></svg>"

TRANSFER = """(node, [kind, name]) => {
    const data = new DataTransfer();
    data.items.add(new File(["Pier 4"], name, { type: "text/plain" }));
    const options = { bubbles: true, cancelable: true, clipboardData: data, dataTransfer: data };
    node.dispatchEvent(new (kind === "paste" ? ClipboardEvent : DragEvent)(kind, options));
}"""
IS_RELEASED = "(src) => Object.assign(new Image(), { src }).decode().then(() => false, () => true)"


def file(name, media_type, content):
    return {"name": name, "mimeType": media_type, "buffer": content}


def picture(width, height):
    """A PNG with bands of colour."""

    def section(kind, body):
        checksum = struct.pack(">I", zlib.crc32(kind + body))
        return struct.pack(">I", len(body)) + kind + body + checksum

    rows = (b"\0" + bytes([y // 3, 140, 200 - y // 60 * 20]) * width for y in range(height))
    head = section(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
    body = section(b"IDAT", zlib.compress(b"".join(rows))) + section(b"IEND", b"")
    return file("map.png", "image/png", b"\x89PNG\r\n\x1a\n" + head + body)


def silence():
    content = io.BytesIO()
    with wave.open(content, "wb") as sound:
        sound.setparams((1, 2, 8000, 0, "NONE", ""))
        sound.writeframes(bytes(16_000))
    return file("calm.wav", "audio/wav", content.getvalue())


class Attachments(Check):
    def choose(self, tab, *files, button="Attach files"):
        with tab.page.expect_file_chooser() as chooser:
            tab.button(button).press("Enter")
        chooser.value.set_files(files)

    def save(self, tab, control):
        with tab.page.expect_download() as download:
            control.click()
        return download.value.suggested_filename, Path(download.value.path()).read_bytes()

    def expect_picture(self, place, width):
        expect(place.locator("img")).to_have_js_property("naturalWidth", width)

    def test_a_picture_is_shown_and_a_sound_plays_on_demand(self):
        anna = self.log_in(self.anna, self.chat)
        mara = self.log_in(self.mara, self.chat, self.new_device(**PHONE))
        drawing = picture(800, 600)
        self.choose(anna, drawing)
        anna.press("Enter")
        self.expect_picture(mara.messages.first, 800)
        expect(anna.row(self.chat)).to_contain_text("You: Picture")
        described = {"name": "map.png", "type": "image/png", "size": len(drawing["buffer"])}
        described |= {"width": 800, "height": 600}
        self.assertEqual(self.mara.messages(self.chat)[0]["data"], {"files": [described]})
        self.choose(anna, silence())
        anna.field.evaluate(TRANSFER, ["paste", "pasted.txt"])
        anna.messages.first.evaluate(TRANSFER, ["drop", "dropped.txt"])
        anna.button("Remove pasted.txt").click()
        anna.field.fill("For the walk")
        self.examine(anna, "uploads")
        anna.press("Enter")
        expect(mara.messages.last.locator(".file b")).to_have_text(["calm.wav", "dropped.txt"])
        expect(mara.page.locator("audio")).to_have_count(0)
        mara.button("calm.wav 16 kB · Play").tap()
        expect(mara.page.locator("audio")).to_have_js_property("duration", 1)
        self.examine(mara, "phone-files")
        mara.messages.first.locator(".file").tap()
        self.expect_picture(mara.dialog, 800)
        self.examine(mara, "phone-picture")
        self.assertEqual(self.save(mara, mara.button("Save")), ("map.png", drawing["buffer"]))
        mara.press("Escape")
        address = mara.messages.first.locator("img").get_attribute("src")
        self.anna.change(self.chat, "delete", self.mara.messages(self.chat)[0]["seq"])
        expect(mara.messages.first.locator(".text")).to_have_text("Deleted message")
        expect(mara.page.locator("img")).to_have_count(0)
        self.assertTrue(mara.page.evaluate(IS_RELEASED, f"{address}#again"))

    def test_an_interrupted_upload_and_download_continue(self):
        content = random.Random(1).randbytes(2 * CHUNK_BYTES + 1000)
        faults = [
            lambda route: route.abort(),
            lambda route: route.fulfill(status=503, json={"code": "no_quorum", "retry": "same"}),
            lambda route: route.fulfill(status=401, json={"code": "token_expired", "retry": "no"}),
        ]
        requests = []

        def disturb(route):
            offset = int(route.request.url.split("=")[1])
            requests.append((offset, len(route.request.post_data_buffer or b"")))
            return faults.pop(0)(route) if offset and faults else route.continue_()

        anna = self.log_in(self.anna, self.chat, self.new_device(service_workers="block"))
        anna.page.route(re.compile(r"\?offset="), disturb)
        proxy = self.cluster.proxies[0]
        proxy.paths.clear()
        self.choose(anna, file("tides.bin", "application/octet-stream", content))
        anna.press("Enter")
        expect(anna.messages).to_have_count(1)
        anna.expect_all_sent()
        # The client asks where to go on, and sends a quarter of the chunk that has failed.
        offsets, sizes = zip(*requests[1:6])
        self.assertEqual((set(offsets), sizes[1:4]), ({requests[0][1]}, (0, 0, 0)))
        self.assertLessEqual(sizes[4], max(sizes[0] // 4, 64 << 10))
        self.assertIn("/v1/sessions/refresh", proxy.paths)
        mara = self.log_in(self.mara, self.chat)
        proxy.cuts_answer_after = CHUNK_BYTES
        name, saved = self.save(mara, mara.button("tides.bin 4.2 MB · Save"))
        self.assertEqual((name, saved == content), ("tides.bin", True))
        self.assertIsNone(proxy.cuts_answer_after)

    def test_markup_and_forged_descriptions_stay_inert(self):
        anna, page = self.log_in(self.anna, self.chat), b"<script>ran=1</script>"
        drawing = file("a.svg", "image/svg+xml", SVG)
        self.choose(anna, file(f"{MARKUP}.html", "text/html", page), drawing)
        anna.press("Enter")
        wait_for(lambda: len(self.mara.messages(self.chat)), 1)
        ids = self.mara.messages(self.chat)[0]["attachments"]
        forged = [
            {"name": {"a": 1}, "type": "video/mp4", "size": "big"},
            {"name": f"\u202e{'W' * 900}", "type": "image/png", "width": 1, "height": 10**9},
            {"name": "Of the app", "type": "image/png"},
        ]
        self.anna.send(self.chat, "", attachments=[*ids, "../users/me"], data={"files": forged})
        mara = self.log_in(self.mara, self.chat, self.new_device(**PHONE))
        files = mara.page.locator(".file")
        names = [f"{MARKUP}.html", "a.svg", "File", "W" * 255, "Of the app"]
        expect(files.locator("b")).to_have_text(names)
        expect(mara.row(self.chat)).to_contain_text("3 files")
        files.nth(2).tap()
        expect(files.locator("small")).to_contain_text(["Save"] * 4 + ["cannot open"])
        self.assertEqual(self.save(mara, files.first)[1], page)
        self.assertLessEqual(files.nth(3).bounding_box()["height"], 320)
        expect(mara.page.locator("body :is(img, video, script, iframe)")).to_have_count(0)
        self.assertIsNone(mara.page.evaluate("window.ran"))
        self.assertEqual([path for path in self.cluster.proxies[0].paths if "users/me" in path], [])
        self.examine(mara, "phone-forged-files")

    def test_a_file_that_is_gone_says_so(self):
        anna = self.log_in(self.anna, self.chat)
        self.choose(anna, file("a.txt", "text/plain", b""), file("b.txt", "text/plain", b"4"))
        anna.press("Enter")
        device = self.new_device()
        frames = FrameFilter(device)
        mara = self.log_in(self.mara, self.chat, device)
        self.assertEqual(self.save(mara, mara.button("a.txt 0 bytes · Save")), ("a.txt", b""))
        # The page does not learn of the deletion.
        frames.incoming = lambda frame: None
        self.anna.change(self.chat, "delete", self.mara.messages(self.chat)[0]["seq"])
        mara.button("b.txt 1 byte · Save").click()
        mara.expect_text("This file is gone.")

    def test_a_text_passes_a_file_that_low_disks_refuse(self):
        refusal = {"code": "overloaded", "retry": "same", "after_ms": 1}
        chunks = re.compile(r"\?offset=")
        anna = self.log_in(self.anna, self.chat, self.new_device(service_workers="block"))
        anna.page.route(chunks, lambda route: route.fulfill(status=503, json=refusal))
        self.choose(anna, file("plan.txt", "text/plain", b"Pier 4"))
        anna.press("Enter")
        anna.write("Are you there?")
        reason = "This server takes no files at the moment."
        expect(anna.alert).to_have_text(f"Not sent. plan.txt: {reason}")

        def texts():
            return [message.get("text", "") for message in self.mara.messages(self.chat)]

        wait_for(texts, ["Are you there?"])
        anna.page.unroute(chunks)
        anna.button("Try again").click()
        wait_for(texts, ["Are you there?", ""])

    def test_refusals_say_why(self):
        limits = {
            "attachmentBytesMaximum": 100_000,
            "attachmentQuotaBytes": 150_000,
            "attachmentTypesAllowed": ["text/*"],
        }
        self.cluster = Cluster("few-files", size=1, gateway=limits)
        self.addCleanup(self.cluster.kill)
        anna, mara = User("Anna", cluster=self.cluster), User("Mara", cluster=self.cluster)
        chat = anna.direct(mara)
        tab = self.log_in(anna, chat)
        sizes = {"large": 100_001, "first": 90_000, "second": 90_000}
        texts = [file(name, "text/plain", bytes(size)) for name, size in sizes.items()]
        self.choose(tab, *texts, picture(8, 8))
        reasons = {
            "large": "This file is too large. The limit is 100 kB.",
            "second": "Your space for files is full.",
            "map.png": "This server does not take files of this type.",
        }
        expect(tab.alert).to_have_text(reasons["large"])
        self.examine(tab, "uploads-refused")
        for name, reason in reasons.items():
            tab.press("Enter")
            expect(tab.alert).to_have_text(f"Not sent. {name}: {reason}")
            tab.button("Change").click()
            tab.button(f"Remove {name}").click()
            wait_for(lambda: anna.call("GET", "/v1/attachments").get("bytes", 0), 0)
        mara.call("PUT", f"/v1/blocks/{anna.id}")
        tab.press("Enter")
        tab.button("Change").click()
        mara.call("DELETE", f"/v1/blocks/{anna.id}")
        tab.press("Enter")
        wait_for(lambda: [len(message["attachments"]) for message in mara.messages(chat)], [1])
        expect(tab.page.locator(".file b")).to_have_text(["first"])

    def test_a_limit_in_mebibytes_is_a_round_number(self):
        tab = self.log_in(self.anna, self.chat)
        tab.field.evaluate(TRANSFER.replace('"Pier 4"', "new Uint8Array(4e7)"), ["paste", "a.txt"])
        expect(tab.alert).to_have_text("This file is too large. The limit is 32 MB.")

    def test_people_and_groups_have_pictures(self):
        chat = self.anna.group("Choir", self.mara)
        self.anna.send(chat, "Hello")
        anna = self.log_in(self.anna, chat)
        anna.button("Settings").click()
        self.choose(anna, file("a.png", "image/png", b"No picture"), button="Choose picture")
        expect(anna.alert).to_have_text("This is not a picture.")
        self.choose(anna, picture(900, 600), button="Choose picture")
        self.expect_picture(anna.dialog, 256)
        self.examine(anna, "own-picture")
        anna.press("Escape")
        self.expect_picture(anna.button("Settings"), 256)
        mara = self.log_in(self.mara, chat)
        self.expect_picture(mara.row(self.chat), 256)
        self.expect_picture(mara.messages.first, 256)
        for label in ("About this chat", "Edit group"):
            anna.button(label).click()
        self.choose(anna, picture(300, 400), button="Choose picture")
        mara.expect_text("Anna changed the picture")
        for place in (mara.row(chat), mara.page.locator(".heading"), anna.dialog):
            self.expect_picture(place, 256)
        self.examine(mara, "pictures")
        anna.button("Remove picture").click()
        expect(mara.row(chat).locator(".avatar")).to_have_text("C")
        anna.press("Escape")
        for label in ("Settings", "Remove picture"):
            anna.button(label).click()
        own = anna.page.locator(".sidebar header .avatar:empty")
        expect(own).to_have_attribute("data-initials", "AL")
