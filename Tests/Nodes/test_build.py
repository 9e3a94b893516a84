"""scripts/build starts a SwiftPM that has crashed again, and repeats no other failure."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

BUILD = Path(__file__).resolve().parents[2] / "scripts/build"

# Each call of this stand-in for SwiftPM runs the next line of the file "endings".
SWIFT = """#!/bin/sh
cd "$(dirname "$0")"
ulimit -c 0
echo "modules=$ROOKERY_MODULE $*" >>calls
eval "$(sed -n "$(wc -l <calls)p" endings)"
"""
CRASH = "kill -SEGV $$"


def build(endings, *arguments):
    """Returns the exit status, and the modules and arguments of each call of SwiftPM."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        # The script works in the folder above its own, so a copy sees no other build's progress.
        (folder / "scripts").mkdir()
        (folder / "Package.swift").write_text('Module(name: "Raft", subject: .consensus)')
        (folder / "scripts/build").write_text(BUILD.read_text())
        (folder / "swift").write_text(SWIFT)
        (folder / "swift").chmod(0o755)
        (folder / "endings").write_text("\n".join(endings) + "\n")
        (folder / "calls").touch()
        run = subprocess.run(
            ["bash", folder / "scripts/build", *arguments],
            env={**os.environ, "PATH": f"{folder}:{os.environ['PATH']}"},
            capture_output=True,
            timeout=60,
            check=False,
        )
        return run.returncode, (folder / "calls").read_text().splitlines()


class Build(unittest.TestCase):
    def test_starts_again_after_a_crash(self):
        status, calls = build([CRASH, "exit 0"])
        self.assertEqual((status, len(calls)), (0, 2))
        self.assertEqual(calls[0], calls[1])

    def test_gives_up_after_three_crashes(self):
        status, calls = build([CRASH, CRASH, CRASH, "exit 0"])
        self.assertEqual((status, len(calls)), (1, 3))

    def test_does_not_repeat_an_error_of_the_compiler(self):
        status, calls = build(["exit 1", "exit 0"])
        self.assertEqual((status, len(calls)), (1, 1))

    def test_does_not_start_again_after_a_kill(self):
        status, calls = build(["kill -KILL $$", "exit 0"])
        self.assertEqual((status, len(calls)), (1, 1))

    def test_builds_the_tests_of_one_module_without_the_optimizer(self):
        _, calls = build(["exit 0"], "--tests", "Raft")
        self.assertIn("--configuration debug --scratch-path .build-module ", calls[0])

    def test_builds_the_tests_of_one_module_beside_the_release(self):
        _, calls = build(["exit 0"], "--tests", "--release", "Raft")
        self.assertIn("--configuration release --scratch-path .build ", calls[0])
        self.assertIn("--build-tests", calls[0])
        self.assertIn("modules=Raft ", calls[0])

    def test_refuses_a_quick_release(self):
        self.assertEqual(build([], "--quick", "--release"), (2, []))
