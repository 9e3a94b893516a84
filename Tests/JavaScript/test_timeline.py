"""Races in the library's timeline that real nodes show only on a very slow machine."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
LIBRARY = HERE.parents[1] / "Sources/Clients/WebClient/Page/client"


@unittest.skipUnless(shutil.which("node"), "needs node")
class Timeline(unittest.TestCase):
    def test_a_late_page_does_not_replace_newer_entries(self):
        self.run_script("timeline.mjs")

    def test_a_client_follows_no_node_into_plain_text(self):
        self.run_script("addresses.mjs")

    def test_streamed_answers_survive_a_bad_network_and_bad_input(self):
        self.run_script("streams.mjs")

    def test_signals_stay_fresh_and_a_burst_stays_whole(self):
        self.run_script("signals.mjs")

    def test_deliveries_go_as_frames_and_are_repeated(self):
        self.run_script("marks.mjs")

    def test_a_message_that_may_overtake_its_typing_ends_it_with_a_frame(self):
        self.run_script("typing.mjs")

    def test_withheld_profiles_stay_and_are_asked_for_at_a_sign_of_life(self):
        self.run_script("people.mjs")

    def test_a_retried_deletion_of_a_chat_succeeds(self):
        self.run_script("back-end.mjs")

    def test_stored_pictures_are_bounded(self):
        self.run_script("stored-pictures.mjs")

    def test_unsent_messages_outlast_a_refused_token_for_their_writer_alone(self):
        self.run_script("kept.mjs")

    def test_a_video_loses_its_place(self):
        self.run_script("videos.mjs")

    def test_a_webm_video_loses_its_place(self):
        self.run_script("matroska.mjs")

    def test_a_heic_photo_loses_its_place(self):
        self.run_script("heif.mjs")

    def run_script(self, name):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(LIBRARY, folder / "client")
        shutil.copy(HERE / "clock.mjs", folder)
        (folder / "package.json").write_text('{"type": "module"}')
        command = ["node", shutil.copy(HERE / name, folder)]
        result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
