"""scripts/test --long reaches every check that CI leaves out, and reports each outcome."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import ROOT


def run_long(parts, stand_ins):
    """Runs these parts in a folder whose other scripts are the one-line `stand_ins`."""
    with tempfile.TemporaryDirectory() as folder:
        scripts = Path(folder, "scripts")
        scripts.mkdir()
        for name in ["test", "test-long"]:
            shutil.copy(ROOT / "scripts" / name, scripts)
        for name, line in stand_ins.items():
            (scripts / name).write_text(f"#!/bin/sh\n{line}\n")
            (scripts / name).chmod(0o755)
        command = [scripts / "test", "--long", *parts]
        return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)


class Long(unittest.TestCase):
    def test_goes_on_after_a_failure_and_gives_the_reason_of_each_skip(self):
        stand_ins = {
            "test-portable": "exit 3",
            "test-arm64": "echo 'skipped: no emulator'",
            "test-openapi": "echo \"kotlin ... skipped 'needs kotlinc'\"; echo OK",
        }
        result = run_long(["portable", "arm64", "openapi"], stand_ins)
        self.assertEqual(result.returncode, 1)
        self.assertEqual(
            result.stdout.splitlines()[-6:],
            [
                "portable: failed",
                "arm64: skipped",
                "    skipped: no emulator",
                "openapi: passed",
                "    kotlin ... skipped 'needs kotlinc'",
                "1 passed, 1 failed, 1 skipped",
            ],
        )

    def test_a_part_fails_with_its_first_command(self):
        stand_ins = {"build": "exit 1", "test-seeds": "true", "test-nodes": "true"}
        result = run_long(["deep-seeds", "imports"], stand_ins)
        self.assertIn("0 passed, 2 failed", result.stdout)

    def test_an_unknown_part_is_refused_before_any_runs(self):
        result = run_long(["arm64", "safari"], {})
        self.assertEqual((result.returncode, result.stdout), (2, ""))
        self.assertRegex(result.stderr, 'no part "safari"; parts are: .* webkit ')

    def test_every_check_has_a_caller(self):
        callers = [".ci/run", "scripts/test", "scripts/test-long"]
        text = "".join((ROOT / caller).read_text() for caller in callers)
        checks = [*ROOT.glob("scripts/test-*"), *ROOT.glob("ChaosTests/RealNodes/*.py")]
        names = [str(check.relative_to(ROOT)) for check in checks]
        self.assertGreater(len(names), 15)
        self.assertEqual([name for name in names if name not in text], [])
