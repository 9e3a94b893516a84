"""The counts of scripts/costs that need no Valgrind."""

import subprocess
import unittest

from harness.nodes import ROOT


class Costs(unittest.TestCase):
    def test_no_operation_takes_more_syncs_frames_or_bytes(self) -> None:
        command = [ROOT / "scripts/costs", "--built", "--no-valgrind", "--check"]
        result = subprocess.run(command, capture_output=True, text=True, timeout=600)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
