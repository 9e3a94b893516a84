"""scripts/test reach, on a small program with the counters of the build with planted faults."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import ROOT

OTHER_MODULES = ["LogStorage", "Replication", "CrossGroup", "EntryDelivery"]
FLAGS = "-O -wmo -profile-generate -profile-coverage-mapping -Xllvm -profile-correlate=binary"
RAFT = """
struct Voter: CustomStringConvertible {
    var term: Int
    var description: String { term > 0 ? "é\\(term)" : "new" }
    mutating func vote() {
        invariant(term >= 0, "term \\(term)")
        if isPlanted(term), [term].contains(where: { $0 > 1 }) {
            if term > 2 { term = 0 }
        }
        guard term < 100 else { unreachable("term \\(term)") }
        if term == 7 { resign() }
        if term == 8 { print([term].map { $0 + 1 }) }
    }
    private func resign() { print(term) }
}
"""
MAIN = """
func isPlanted(_ fault: Int) -> Bool { fault < 0 }
func unreachable(_ text: @autoclosure () -> String) -> Never { fatalError(text()) }
func invariant(_ holds: Bool, _ text: @autoclosure () -> String) { precondition(holds, text()) }
var voter = Voter(term: Int(CommandLine.arguments[1])!)
voter.vote()
"""
TESTS = """
@Suite("Voters") struct VoterTests {
    @Test("it resigns")
    func resigns() {}
    @Test func `it resigns twice`() {}
    func setUp() {}
}
"""
ROW = "| `Voter.resign()` | Voter.swift | {} |"


class Reach(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.page = cls.root / "ChaosTests/simulate/simulate.docc/Reach.md"
        cls.page.parent.mkdir(parents=True)
        shutil.copytree(ROOT / "Tests/Checks", cls.root / "Tests/Checks")
        for name in ["scripts/test", "scripts/parts/test-reach", "Package.swift"]:
            cls.write(name, (ROOT / name).read_text())
        cls.write("Tests/Swift/Consensus/RaftTests/VoterTests.swift", TESTS)
        calls = "".join(f"{name}()\n" for name in OTHER_MODULES)
        sources = {f"Sources/A/{one}/{one}.swift": f"func {one}() {{}}" for one in OTHER_MODULES}
        sources |= {"Sources/A/Raft/Voter.swift": RAFT, "main.swift": MAIN + calls}
        for name, text in sources.items():
            cls.write(name, text)
        (cls.root / ".build-planted/release").mkdir(parents=True)
        command = ["swiftc", *FLAGS.split(), *sources, "-o", ".build-planted/release/simulate"]
        subprocess.run(command, cwd=cls.root, check=True)

    @classmethod
    def write(cls, name, text):
        (cls.root / name).parent.mkdir(parents=True, exist_ok=True)
        (cls.root / name).write_text(text)
        (cls.root / name).chmod(0o755)

    def setUp(self):
        self.page.unlink(missing_ok=True)

    def reach(self, *arguments):
        variables = {key: value for key, value in os.environ.items() if key != "ROOKERY_PROGRAMS"}
        command = [self.root / "scripts/test", "reach", *arguments]
        return subprocess.run(command, env=variables, capture_output=True, text=True, check=False)

    def run_seeds(self, *seeds):
        runs = "".join(f'"$ROOKERY_PROGRAMS/simulate" {seed}\n' for seed in seeds)
        self.write("scripts/parts/test-seeds", f"#!/bin/sh\n{runs}")
        return self.reach("--built")

    def test_the_counts_of_all_runs_add_up_and_code_that_must_not_run_is_left_out(self):
        self.assertEqual(self.run_seeds(7, 8).returncode, 0)
        self.assertRegex(self.page.read_text(), r"\| Raft \| \d+ \| 100.0 % \| 0 \|")
        self.assertIn("| Manual | none in the simulator |", self.page.read_text())
        # A closure that never runs is no function.
        self.assertEqual(self.run_seeds(7).returncode, 0)
        self.assertRegex(self.page.read_text(), r"\| Raft \| \d+ \| \d\d\.\d % \| 0 \|")

    def test_a_function_that_no_seed_enters_needs_a_test_that_exists(self):
        result = self.run_seeds(8)
        self.assertEqual(result.returncode, 1)
        self.assertIn("Raft: Voter.resign() has no test", result.stderr)
        empty = self.page.read_text()
        self.assertIn(ROW.format(""), empty)
        self.write("scripts/parts/test-seeds", "#!/bin/sh\nexit 1")
        for test, exists in {"resigns": 1, "it resigns twice": 1, "setUp": 0, "gone": 0}.items():
            page = empty.replace(ROW.format(""), ROW.format(f"`RaftTests.VoterTests/{test}`"))
            self.page.write_text(page)
            result = self.reach("--from", self.root / ".build/reach")
            self.assertEqual(result.returncode, 0 if exists else 1, result.stderr)
            self.assertEqual(f"{test}, which does not exist" in result.stderr, not exists)
            self.assertEqual(self.page.read_text(), page)

    def test_missing_outdated_and_damaged_profiles_write_no_page(self):
        self.run_seeds(7)
        self.page.unlink()
        (profile,) = (self.root / ".build/reach").iterdir()
        os.utime(profile, (0, 0))
        self.assertIn("older than", self.reach("--from", profile.parent).stderr)
        profile.write_text("nonsense")
        self.assertIn("llvm-profdata", self.reach("--from", profile.parent).stderr)
        self.assertIn("has no profiles", self.run_seeds().stderr)
        self.assertFalse(self.page.exists())
