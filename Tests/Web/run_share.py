"""Runs one process's share of the checks. `scripts/test web` starts several such processes.

usage: run_share.py CLAIMS_FOLDER THIRD UNITTEST_ARGUMENT...

THIRD is 1, 2 or 3 for that third of the files, or "all".

All processes go through the same files, and each runs those that no other has claimed. So they end
at about the same time, and each starts its browser and its cluster only once.
"""

import sys
import unittest
from pathlib import Path


class ClaimedFile(unittest.TestSuite):
    def __init__(self, checks, claim):
        super().__init__([checks])
        self.claim = claim

    def run(self, result, debug=False):
        try:
            self.claim.touch(exist_ok=False)
        except FileExistsError:
            return result
        return super().run(result, debug)


class SharingRunner(unittest.TextTestRunner):
    def run(self, test):
        claims_folder, third = sys.argv[1:3]
        # A file that cannot be imported must fail every third, not only its own.
        if unittest.defaultTestLoader.errors:
            sys.exit("\n".join(unittest.defaultTestLoader.errors))
        largest_first = sorted(test, key=lambda file: -file.countTestCases())
        files = (
            ClaimedFile(checks, Path(claims_folder, str(number)))
            for number, checks in enumerate(largest_first)
            if third in ("all", str(number % 3 + 1))
        )
        return super().run(unittest.TestSuite(files))


if __name__ == "__main__":
    unittest.main(module=None, argv=[sys.argv[0], *sys.argv[3:]], testRunner=SharingRunner)
