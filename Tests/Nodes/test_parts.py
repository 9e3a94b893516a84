"""The end of the gate's output says which test failed and why, or how long the parts took."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PARTS = Path(__file__).resolve().parents[2] / "scripts/parts/parts.sh"

FAILING_TEST = """
import unittest

class Kettle(unittest.TestCase):
    def test_boils(self):
        self.fail("too cold" + "\\na line of the kettle's log" * 1000)

unittest.main()
"""


def last_lines(*command):
    with tempfile.TemporaryDirectory() as folder:
        run = subprocess.run(
            ["bash", "-c", 'source "$0"; start_part tea "$@"; await_parts', PARTS, *command],
            cwd=folder,
            capture_output=True,
            encoding="utf-8",
            timeout=60,
            check=False,
        )
    assert run.returncode == 1 and "== tea: FAILED" in run.stderr, run.stderr
    return run.stdout.splitlines()[-3:]


def last_lines_of_log(lines):
    return last_lines("sh", "-c", 'printf "%s\\n" "$@"; exit 1', "sh", *lines)


class PassedPart(unittest.TestCase):
    def test_counts_the_cpu_time_of_its_descendants(self):
        spin = "import time\nwhile time.process_time() < 1.1: pass"
        script = """source "$0"; run_part tea sh -c '"$@"; true' sh "$@"; total_times"""
        command = ["bash", "-c", script, PARTS, sys.executable, "-c", spin]
        with tempfile.TemporaryDirectory() as folder:
            output = subprocess.check_output(command, cwd=folder, text=True, timeout=60)
        self.assertRegex(output, r"tea: passed in \S+ \(CPU 0:01\)\n\S+ \(CPU 0:01\)\n$")


class StoppedPart(unittest.TestCase):
    def test_ends_also_if_it_has_only_just_started(self):
        slow_start = 'env() { for _ in {1..200000}; do :; done; command env "$@"; }'
        script = f'source "$0"; {slow_start}; start_part tea tail --follow /dev/null; exit 3'
        with tempfile.TemporaryDirectory() as folder:
            command = ["bash", "-c", script, PARTS]
            run = subprocess.run(command, cwd=folder, capture_output=True, timeout=60, check=False)
        self.assertEqual(run.returncode, 3)


class FailedPart(unittest.TestCase):
    def test_repeats_an_issue_of_swift_testing(self):
        issue = ['✘ Test "boils" recorded an issue at Kettle.swift:4:9: cold', "↳ 20 °C", "  or so"]
        passes = ['✔ Test "pours" passed after 0.001 seconds.', "↳ a comment"] * 1000
        self.assertEqual(last_lines_of_log(passes + issue + passes), issue)

    def test_repeats_a_failure_of_unittest(self):
        name, place, error = last_lines(sys.executable, "-c", FAILING_TEST)
        self.assertIn("FAIL: test_boils", name)
        self.assertIn("line 6, in test_boils", place)
        self.assertEqual(error, "AssertionError: too cold")

    def test_repeats_only_the_first_of_many_failures(self):
        failures = [f"FAIL: test_{number}" for number in range(10_000)]
        self.assertEqual(last_lines_of_log(failures), failures[17:20])

    def test_adds_nothing_to_other_output(self):
        self.assertEqual(last_lines_of_log(["a", "b", "c"]), ["a", "b", "c"])
