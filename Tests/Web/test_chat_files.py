"""The list of a chat's pictures, files and voice notes."""

from browser.check import Check
from browser.frames import FrameFilter
from browser.media import send_file, voice_note
from browser.photos import photo
from playwright.sync_api import expect


def document(name):
    return {"name": name, "mimeType": "application/pdf", "buffer": bytes(12_000)}


class ChatFiles(Check):
    def open_files(self, tab):
        tab.button("About this chat").click()
        tab.button("Pictures and files").click()

    def test_files_are_listed_by_kind_and_follow_the_chat(self):
        cleared = send_file(self.mara, self.chat, document("cleared.pdf"))
        self.anna.call("PUT", f"/v1/chats/{self.chat}/settings", hidden_through=cleared)
        pictures = [send_file(self.mara, self.chat, photo((400, 100 * n))) for n in range(2, 7)]
        tides = send_file(self.mara, self.chat, document("<b>tides.pdf"))
        send_file(self.anna, self.chat, voice_note(3), duration_ms=3000)
        tab = self.log_in(self.anna, self.chat)
        self.open_files(tab)
        expect(tab.dialog.locator("img")).to_have_count(5)
        self.examine(tab, "chat-pictures")
        tab.dialog.locator(".file").first.click()
        expect(tab.dialog).to_contain_text("1 of 5")
        self.mara.change(self.chat, "delete", pictures[-1])
        expect(tab.dialog.locator("img")).to_have_count(4)
        tab.button("Voice notes").click()
        expect(tab.dialog.locator(".voice-note small")).to_have_text("0:03")
        tab.picture("screens/chat-voice-notes")
        tab.button("Files").click()
        tickets = send_file(self.anna, self.chat, document("tickets.pdf"))
        expect(tab.dialog.locator(".file b")).to_have_text(["tickets.pdf", "<b>tides.pdf"])
        self.examine(tab, "chat-files")
        self.set_offline(tab, True)
        self.anna.change(self.chat, "delete", tickets)
        send_file(self.anna, self.chat, document("map.pdf"))
        self.set_offline(tab, False)
        expect(tab.dialog.locator(".file b")).to_have_text(["map.pdf", "<b>tides.pdf"])
        tab.dialog.get_by_role("link", name="Mara Oyelaran").click()
        expect(tab.dialog).to_have_count(0)
        expect(tab.page).to_have_url(f"{self.cluster.url}/#/{self.chat}/{tides}")

    def test_the_sixth_page_waits_for_a_click_and_expired_files_leave(self):
        def shorten(frame):
            return frame | {"limit": 2} if frame.get("only") == "messages" else frame

        self.mara.call("PATCH", f"/v1/chats/{self.chat}", expire_s=3600)
        send_file(self.mara, self.chat, photo((400, 300)))
        self.mara.send_numbered(self.chat, 10)
        device = self.new_device()
        device.clock.install()
        FrameFilter(device).outgoing = shorten
        tab = self.log_in(self.anna, self.chat, device)
        self.open_files(tab)
        expect(tab.dialog).to_contain_text("This list goes back to")
        expect(tab.dialog.locator(".file")).to_have_count(0)
        tab.button("Show more").click()
        expect(tab.dialog.locator("img")).to_have_count(1)
        expect(tab.button("Show more")).to_have_count(0)
        self.set_offline(tab, True)
        device.clock.fast_forward(7_200_000)
        expect(tab.dialog).to_contain_text("This chat has no pictures.")
