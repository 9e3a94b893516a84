"""Checks and pages name only programs that exist. No test here starts a node."""

import contextlib
import re
import subprocess
import sys
import unittest

from harness.nodes import ROOT

sys.path.insert(0, str(ROOT / "Tests/Checks"))

import catalog

PARTS = ROOT / "scripts/parts"
REAL_NODES = set(ROOT.glob("ChaosTests/RealNodes/*.py"))
HAS_PACKAGES = (ROOT / ".build/python/h2").exists()
PATH = re.compile(r"(?<![\w/.-])(?:scripts|Tests|ChaosTests|\.ci)/[\w/.+*-]*[\w*]")
PART_CALL = re.compile(r"scripts/(test|bench) ([a-z]\w*)")


def named_files(text):
    modules = {folder.name.removesuffix("Tests") for folder in ROOT.glob("Tests/Swift/*/*Tests")}
    calls = [call for call in PART_CALL.findall(text) if call[1] not in modules]
    paths = [path for path in PATH.findall(text) if "*" not in path]
    return {ROOT / path for path in paths} | {PARTS / "-".join(call) for call in calls}


def missing(files):
    return sorted(str(file.relative_to(ROOT)) for file in files if not file.exists())


def output_of(*command):
    return subprocess.check_output(command, cwd=ROOT / "Tests", text=True, timeout=120)


class Catalog(unittest.TestCase):
    def setUp(self):
        with contextlib.chdir(ROOT):
            parts = [*catalog.ci_parts(0), *catalog.long_parts()]
            units = [unit for part in parts if not part.is_listed_by_release for unit in part.units]
        units += [value for value in vars(catalog).values() if isinstance(value, catalog.Unit)]
        steps = (ROOT / "Tests/Checks/steps.sh").read_text()
        self.called = named_files("\n".join([steps, *(unit.command for unit in units)]))

    def test_every_unit_finds_its_program(self):
        self.assertEqual(missing(self.called), [])

    def test_every_check_has_a_caller(self):
        checks = {*PARTS.glob("test-*"), *REAL_NODES}
        self.assertGreater(len(checks), 30)
        # The checks of overload import this module.
        self.assertEqual([check.name for check in checks - self.called], ["storms.py"])

    @unittest.skipUnless(HAS_PACKAGES, "needs h2: run scripts/test packages")
    def test_every_long_check_finds_its_imports(self):
        # Each needs a process of its own, or it would profit from the search path of another.
        program = """
import ast, pathlib, sys
file = pathlib.Path(sys.argv[1])
sys.path[0] = str(file.parent)
tree = ast.parse(file.read_text())
while not isinstance(tree.body[-1], ast.Import | ast.ImportFrom):
    tree.body.pop()
exec(compile(tree, file, "exec"), {"__file__": str(file)})
"""
        for check in sorted(REAL_NODES):
            with self.subTest(check.name):
                self.assertEqual(output_of(sys.executable, "-B", "-c", program, check), "")


class Help(unittest.TestCase):
    def test_each_command_lists_its_parts_and_shows_their_help(self):
        for command in ["test", "bench"]:
            script = ROOT / "scripts" / command
            listed = re.findall(r"(?m)^  ([a-z]\w*)  ", output_of(script, "--help"))
            parts = [part.name.partition("-")[2] for part in PARTS.glob(f"{command}-*")]
            self.assertCountEqual(listed, parts)
            for part in parts:
                self.assertIn(f"scripts/{command} {part}", output_of(script, part, "--help"))


class Pages(unittest.TestCase):
    def test_no_page_names_a_missing_script_or_test(self):
        folders = ["Sources", "ChaosTests", "cluster-configs"]
        pages = [page for folder in folders for page in (ROOT / folder).rglob("*.md")]
        self.assertGreater(len(pages), 100)
        for page in [ROOT / "README.md", *pages]:
            with self.subTest(str(page.relative_to(ROOT))):
                self.assertEqual(missing(named_files(page.read_text())), [])
