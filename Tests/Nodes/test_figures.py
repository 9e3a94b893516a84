"""The published figures: their data file, the tables, and how a run replaces a row."""

import contextlib
import io
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "Tests/Loads"), str(ROOT / "ChaosTests/CostLoads")]

import overhead
from figures import lines, measuring, outputs, pages, results
from figures.rows import ROWS

# The tables leave out a figure that the data file lacks. Only these new ones may be missing.
UNMEASURED = set()


class Tables(unittest.TestCase):
    def test_both_pages_show_the_data_file(self):
        for page, text in pages.render(results.load()).items():
            self.assertEqual(page.read_text(), text, "run scripts/bench --tables")

    def test_the_file_has_exactly_the_shown_figures_and_their_origins(self):
        stored = results.load()
        shown = {(row, figure) for row in ROWS for figure in lines.figures_of(row)}
        measured = {(row, figure) for row, result in stored.items() for figure in result.figures}
        self.assertEqual(measured & UNMEASURED, set(), "remove these from UNMEASURED")
        self.assertEqual(measured | UNMEASURED, shown)
        for name, result in stored.items():
            self.assertTrue(result.figures and result.version and result.machine, name)
            self.assertRegex(result.commit, r"[0-9a-f]{8}")
            for word in f"{result.command} {ROWS[name].command}".split():
                self.assertTrue("/" not in word or (ROOT / word).exists(), word)

    def test_what_has_not_been_measured_is_left_out(self):
        others = lines.Other("old peer", "old"), lines.Other("new peer", "new")
        shown = [lines.Line("old", "a", "ours", others=others), lines.Line("new", "b", "")]
        result = results.Result("", "", "", "", "", {"ours": [2], "old": [1]})
        text = pages.table(shown, {"a": result})
        self.assertIn("| old | 2.0 | old peer: 1.0 |", text)
        self.assertNotIn("new", text)

    def test_figures_are_rounded_to_significant_digits(self):
        for value, text in {38_455: "38,000", 996: "1,000", 0.114: "0.11", 6: "6.0"}.items():
            self.assertEqual(pages.rounded(value, 2), text)

    def test_a_target_is_judged_before_rounding(self):
        for ours, bound, cells in [
            (1.999, {"at_least": 2}, ["2.0", "≥ 2, **missed**"]),
            (2, {"at_least": 2}, ["2.0", "≥ 2, met"]),
            (0.81, {"at_most": 0.8}, ["0.81", "≤ 0.8, **missed**"]),
            (0.79, {"at_most": 0.8}, ["0.79", "≤ 0.8, met"]),
        ]:
            result = results.Result("", "", "", "", "", {"ours": [ours], "theirs": [1]})
            line, other = lines.Line("", "", "ours"), lines.Other("", "theirs", **bound)
            self.assertEqual(pages.ratio_cells(line, other, result), cells)


class Outputs(unittest.TestCase):
    def test_rounds_give_the_median_and_the_range(self):
        output = "".join(f"peer=rookery case=search_rare ops_s={rate}\n" for rate in (9, 1, 2))
        with self.assertRaisesRegex(results.Failure, "postgres search_rare ops_s"):
            measuring.summarize("search", outputs.bench_lines(output))
        output += "peer=postgres case=search_rare ops_s=4.50 p50_us=7\n"
        self.assertEqual(
            measuring.summarize("search", outputs.bench_lines(output)),
            {"rookery search_rare ops_s": [2, 1, 9], "postgres search_rare ops_s": [4.5]},
        )

    def test_the_overhead_is_read_from_the_total_of_each_role(self):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            small = {"instructions": 2e7, "frames": 0, "memory": 3}
            overhead.print_row("sessions of 20 nodes", small | {"frames": 999})
            for role, frames in ("learner", 1000), ("leader", 2000):
                print(f"\noverhead of a {role} of g0")
                for part in *overhead.growth(small, small, small, small), "sessions":
                    overhead.print_row(part, small)
                overhead.print_row("all", {"instructions": 2e8, "frames": frames, "memory": 5e6})
        figures = measuring.summarize("overhead", ROWS["overhead"].read(output.getvalue()))
        self.assertEqual(list(figures.values()), [[1], [1], [1], [11.6], [13.2], [1000], [5e6]])

    def test_an_object_is_found_between_other_lines(self):
        output = 'filling\n{\n  "case": "direct",\n  "ops_s": 2.5\n}\nok: no election\n'
        self.assertEqual(outputs.json_object(output), {"ops_s": [2.5]})

    def test_each_fault_must_have_taken_effect(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

        def read(*faults):
            (folder / "report.json").write_text(json.dumps({"faults": faults}))
            return outputs.fault_pauses(f"Report:  {folder}/report.html\n")

        fault = {"do": "isolate", "took_effect": True, "longest_pause_ns": 5e8}
        self.assertEqual(read(fault, fault), {"isolate_ms": [500, 500]})
        self.assertRaises(results.Failure, read, fault, fault | {"took_effect": False})


class Command(unittest.TestCase):
    """Runs scripts/bench in a copy of the checkout, whose programs print fixed texts."""

    FILES = "Tests/Loads/figures/results.json", "README.md", "Sources/Measurements.md"
    GAP = "echo 'gap after a kill, chats of that leader  median 777 ms, longest 888 ms, of 9'"

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "Tests/Loads", self.root / "Tests/Loads")
        for folder in "scripts", "Sources", ".build/release":
            (self.root / folder).mkdir(parents=True)
        for file in "scripts/bench", *self.FILES:
            shutil.copy(ROOT / file, self.root / file)
        for program in "chatnode", "clusterctl", "chaos":
            self.script(f".build/release/{program}", "echo 'chatnode 9.9 (commit 0123456789ab)'")
        self.before = self.texts()

    def script(self, path, text):
        (self.root / path).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / path).chmod(0o755)

    def texts(self):
        return [(self.root / file).read_text() for file in self.FILES]

    def bench(self, arguments, status):
        words = [self.root / "scripts/bench", *arguments.split()]
        done = subprocess.run(words, cwd=self.root, text=True, capture_output=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def test_a_run_replaces_its_row_and_a_failed_one_does_not(self):
        self.script("scripts/chaos", f'{self.GAP}; case "$*" in *stop) exit 1 ;; esac')
        self.assertIn("these rows failed: stop\n", self.bench("--figures stop kill --built", 1))
        data, readme, measurements = self.texts()
        old, new = json.loads(self.before[0]), json.loads(data)
        self.assertEqual([name for name in new if new[name] != old[name]], ["kill"])
        self.assertRegex(readme, r"\| 0\.78 s \|.*\| 9\.9; ")
        self.assertIn("| 0.888 s | `kill`, 9.9 |", measurements)
        self.assertIn(f"`{ROWS['kill'].command}` | 0123456789ab |", measurements)

    def test_a_program_without_a_commit_is_not_measured(self):
        self.script(".build/release/chatnode", "echo 'chatnode 9.9 (commit unknown)'")
        self.assertIn("names no commit", self.bench("--figures kill --built", 1))

    def test_a_trial_records_nothing(self):
        self.script("scripts/chaos", self.GAP)
        self.assertIn("[777.0]", self.bench("--built --figures kill --trial", 0))
        self.assertEqual(self.texts(), self.before)

    def test_tables_are_written_again_unless_their_marks_are_gone(self):
        (self.root / "README.md").write_text(self.before[1].replace("etcd: ", "etcd: 1"))
        self.bench("--tables", 0)
        self.assertEqual(self.texts(), self.before)
        (self.root / "README.md").write_text("# Rookery\n")
        self.assertIn("must mark", self.bench("--tables", 1))

    def test_figures_still_takes_a_file(self):
        self.assertIn("no row is called runs", self.bench("--figures kill runs", 2))
        for file, options in ("runs", ""), ("kill", "--rounds 1"):
            self.assertIn("no built checkout", self.bench(f"--figures {file} --built {options}", 2))
            self.assertTrue((self.root / file).exists())
