"""The bubble and the player of voice notes."""

from browser.check import PHONE, Check
from browser.media import send_file, voice_note
from playwright.sync_api import expect

# The player's element is not in the document.
NOTE_AUDIO = "Audio = class extends Audio { noted = (self.audio = this) }"


class VoiceNotes(Check):
    def listening_tab(self, **options):
        device = self.new_device(**options)
        device.add_init_script(NOTE_AUDIO)
        return self.log_in(self.anna, self.chat, device)

    def test_a_note_plays_on_in_another_chat_until_it_is_deleted(self):
        group = self.mara.group("Choir", self.anna)
        send_file(self.anna, self.chat, voice_note(2), duration_ms=2000)
        seq = send_file(self.mara, self.chat, voice_note(240), duration_ms=240_000)
        tab = self.listening_tab(**PHONE)
        bar, slider = tab.page.locator(".voice-bar"), tab.input("Position").last
        expect(tab.page.locator(".voice-note small")).to_have_text(["0:02", "4:00"])
        slider.fill("60000")
        tab.button("Play").tap()
        tab.wait_until("audio.currentTime > 60")
        tab.button("Speed: 1×").tap()
        self.assertEqual(tab.page.evaluate("audio.playbackRate"), 1.5)
        tab.button("Pause").tap()
        self.examine(tab, "phone-voice-note")
        slider.press("Home")
        self.assertEqual(tab.page.evaluate("[audio.paused, audio.currentTime]"), [True, 0])
        tab.button("Play").tap()
        expect(bar).to_have_count(0)

        tab.go("")
        expect(bar).to_be_visible()
        tab.open(group)
        expect(bar).to_contain_text("Mara Oyelaran")
        tab.wait_until(f"audio.currentTime > {tab.page.evaluate('audio.currentTime')}")
        self.examine(tab, "phone-voice-bar")
        bar.get_by_role("link").tap()
        expect(tab.messages.last.get_by_label("Pause")).to_be_visible()
        expect(bar).to_have_count(0)
        tab.open(group)
        expect(bar).to_be_visible()
        self.mara.change(self.chat, "delete", seq)
        expect(bar).to_have_count(0)
        self.assertTrue(tab.page.evaluate("audio.paused"))

    def test_one_note_plays_at_a_time_and_a_broken_one_can_be_saved(self):
        broken = voice_note(0) | {"buffer": b"no sound"}
        for file, seconds in ((voice_note(120), 120), (voice_note(1), 1), (broken, 5)):
            send_file(self.mara, self.chat, file, duration_ms=1000 * seconds)
        tab = self.listening_tab()
        tab.messages.first.get_by_label("Play").click()
        tab.wait_until("audio.currentTime > 0")
        tab.messages.nth(1).get_by_label("Play").click()
        expect(tab.page.locator(".voice-note small")).to_have_text(["2:00", "0:01", "0:05"])
        expect(tab.button("Pause")).to_have_count(0)
        tab.button("Play").click()
        expect(tab.alert).to_have_text("This browser cannot play this voice note.")
        with tab.page.expect_download() as download:
            tab.button("Save").click()
        self.assertEqual(download.value.path().read_bytes(), broken["buffer"])
