"""The manual's tables of metrics, problems and commands are what clusterctl prints, and those of
nemeses and plans' keys are what `chaos --list` prints.

`REWRITE=1 scripts/test nodes tables` updates them. It starts no cluster.
"""

import json
import os
import re
import subprocess
import unittest

from harness.nodes import PROGRAMS, ROOT

# The manual leaves out what only the simulator takes.
SIMULATOR_KEYS = {
    "roundTripMilliseconds", "nodeChanges", "acquaintances", "scenes", "push", "deletions", "check",
    "thefts", "revocations", "readers", "phones", "bucket", "addsBucket", "rollingUpgrade",
    "newMachines", "largePercent", "deadNode", "badVoter", "interruptedMove", "idleLocks",
    "lastCopies", "busyBackups", "suppliedRuns", "returnsToCopies",
}


def printed(*words: str) -> str:
    return subprocess.check_output([PROGRAMS / "clusterctl", *words], text=True)


def row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"


def command_row(line: str) -> str:
    """The row for a line of `clusterctl help`."""
    synopsis, summary = re.split(r" {2,}", line.strip())
    return row(f"`{synopsis}`", summary)


def listed_by_chaos(heading: str) -> list[str]:
    """The lines of the section of `chaos --list` whose heading begins with these words."""
    result = subprocess.run(
        [PROGRAMS / "chaos", "--list"], capture_output=True, text=True, check=True
    )
    [section] = [part for part in result.stdout.split("\n\n") if part.startswith(heading)]
    return [line.strip() for line in section.splitlines()[1:]]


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

    def compare_named_rows(self, page: str, header: str, rows: dict[str, str]) -> None:
        """Compares all tables with this header. The page says in which one each name stands."""
        start = rf"^{re.escape(header)}\n.*\n"
        text = (ROOT / "Sources/Manual" / page).read_text()
        tables = [
            re.findall(r"^\| `(\w+)`", body, re.MULTILINE)
            for body in re.findall(start + r"((?:\|.*\n)+)", text, re.MULTILINE)
        ]
        self.assertCountEqual(
            [name for names in tables for name in names],
            list(rows),
            f"each name needs one row in {page}: write | `name` |, and REWRITE=1 fills it in",
        )
        for names in tables:
            pattern = start + rf"(\| `{names[0]}`.*\n(?:\|.*\n)*)"
            self.compare(page, pattern, "".join(rows[name] for name in names))

    def test_the_manual_has_each_nemesis(self) -> None:
        rows = {}
        for line in listed_by_chaos("nemeses"):
            [(name, suite, text, keys)] = re.findall(r"^(\w+) +(\w+) +(.*) \[([\w ]*)\]$", line)
            quoted = ", ".join(f"`{key}`" for key in keys.split())
            if suite != "simulate":
                rows[name] = row(f"`{name}`", suite, text, quoted)
        header = "| Nemesis | Runs in | What it does | Keys |"
        self.compare_named_rows("chaos-nemeses.md", header, rows)

    def test_the_manual_has_each_key_of_a_plan(self) -> None:
        rows = {}
        for line in listed_by_chaos("keys of a plan"):
            key, meaning = re.split(r" {2,}", line)
            name, _, default = key.partition(": ")
            if name not in SIMULATOR_KEYS:
                rows[name] = row(f"`{name}`", default, meaning)
        self.compare_named_rows("chaos-nemeses.md", "| Key | Default | Meaning |", rows)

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
