"""The manual's tables of metrics, problems and commands are what clusterctl prints.

`REWRITE=1 scripts/test nodes tables` updates them. It starts no cluster.
"""

import json
import os
import re
import subprocess
import unittest

from harness.nodes import PROGRAMS, ROOT


def printed(*words: str) -> str:
    return subprocess.check_output([PROGRAMS / "clusterctl", *words], text=True)


def row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"


def command_row(line: str) -> str:
    """The row for a line of `clusterctl help`."""
    synopsis, summary = re.split(r" {2,}", line.strip())
    return row(f"`{synopsis}`", summary)


class Tables(unittest.TestCase):
    maxDiff = None

    def compare(self, page: str, pattern: str, expected: str) -> None:
        """Compares the part of the page that the pattern's group matches."""
        file = ROOT / "Sources/Manual" / page
        text = file.read_text()
        [found] = re.finditer(pattern, text, re.MULTILINE)
        if os.environ.get("REWRITE") == "1":
            file.write_text(text[: found.start(1)] + expected + text[found.end(1) :])
        else:
            self.assertEqual(found[1], expected, f"REWRITE=1 updates {page}")

    def compare_rows(self, page: str, header: str, rows: list[str]) -> None:
        self.assertGreater(len(rows), 20)
        self.compare(page, rf"^{re.escape(header)}.*\n.*\n((?:\|.*\n)*)", "".join(rows))

    def test_the_manual_has_each_metric(self) -> None:
        rows = [
            row(f"`{metric['name']}`", metric["type"], ", ".join(metric["labels"]), metric["help"])
            for metric in json.loads(printed("metrics", "--json"))
        ]
        self.compare_rows("metrics.md", "| name | type |", rows)

    def test_the_manual_has_each_problem_and_error_of_the_admin_port(self) -> None:
        codes = json.loads(printed("explain", "--json"))
        for kind, header, keys in [
            ("problem", "| code | severity |", ["severity", "when", "means", "todo"]),
            ("admin error", "| code | what it means |", ["means", "todo"]),
        ]:
            chosen = [code for code in codes if code["kind"] == kind]
            rows = [row(f"`{code['code']}`", *(code[key] for key in keys)) for code in chosen]
            self.compare_rows("problems.md", header, rows)

    def test_the_manual_has_each_command(self) -> None:
        topics = re.findall(r"^([A-Z].*):\n((?:  .*\n)+)", printed("help"), re.MULTILINE)
        self.assertGreater(len(topics), 5)
        header = row("command", "what it does") + row("---", "---")
        tables = [
            f"### {heading}\n\n{header}{''.join(map(command_row, lines.splitlines()))}\n"
            for heading, lines in topics
        ]
        self.compare("commands.md", r"^## All commands\n\n((?:.*\n)*?)## ", "".join(tables))
