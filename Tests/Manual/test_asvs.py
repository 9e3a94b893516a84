"""The page on OWASP ASVS names tests that exist, and counts its rows correctly."""

import re
import unittest
from collections import Counter

from manual import PAGES, ROOT

PAGE = (PAGES / "asvs.md").read_text()
TEST = re.compile(r"`(\w+\.(?:py|swift)): (.*?)`")
# The last part of the first number and of the last one, the level, the result, and the evidence.
ROWS = re.findall(
    r"(?m)^\| \d+\.\d+\.(\d+)(?: to \d+\.\d+\.(\d+))? \| (\d) \| .*? \| (.*?) \| (.*) \|$", PAGE
)


class Requirements(unittest.TestCase):
    def test_each_named_test_exists(self) -> None:
        named = set(TEST.findall(PAGE))
        self.assertGreater(len(named), 20)
        for file, name in named:
            with self.subTest(file=file, name=name):
                source = "".join(path.read_text() for path in ROOT.glob(f"Tests/**/{file}"))
                self.assertTrue(f"def {name}(" in source or f'@Test("{name}"' in source)

    def test_each_met_requirement_names_a_test(self) -> None:
        met = [row[4] for row in ROWS if row[3] not in ("not met", "does not apply")]
        self.assertEqual([evidence for evidence in met if not TEST.search(evidence)], [])

    def test_the_counts_are_those_of_the_rows(self) -> None:
        counted: Counter[tuple[str, str]] = Counter()
        for first, last, level, result, _ in ROWS:
            for name in [result, "all"]:
                counted[name, level] += int(last or first) - int(first) + 1
        stated: Counter[tuple[str, str]] = Counter()
        for name, one, two in re.findall(r"(?m)^\| ([^|]+) \| (\d+) \| (\d+) \|$", PAGE):
            stated.update({(name, "1"): int(one), (name, "2"): int(two)})
        self.assertEqual(stated, counted)
        self.assertGreater(len(ROWS), 60)
