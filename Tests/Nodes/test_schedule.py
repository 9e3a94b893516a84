"""Which checks run side by side, and which ones CI leaves out when time is short."""

import contextlib
import itertools
import sys
import unittest

from harness.nodes import ROOT

sys.path.insert(0, str(ROOT / "Tests/Checks"))

import catalog
from schedule import Deadline, Schedule
from units import Outcome, Preparation, Sharing, Tier, Unit


def play(schedule, seconds):
    """Returns when each unit began and ended. A unit without `seconds` takes one."""
    spans, now = {}, 0
    while not schedule.is_over(now):
        while unit := schedule.start_next(now):
            assert unit not in spans, unit
            spans[unit] = now, now + seconds.get(unit.name, 1)
        first = min(schedule.running, key=lambda unit: spans[unit][1])
        now = spans[first][1]
        schedule.finish(first, Outcome.PASSED)
    return spans


def ci_units(rotation=0):
    with contextlib.chdir(ROOT):
        return [unit for part in catalog.ci_parts(rotation) for unit in part.units]


class ContinuousIntegration(unittest.TestCase):
    def play(self, build_seconds):
        units = ci_units()
        self.required = [unit for unit in units if unit.tier is Tier.REQUIRED]
        self.further = [unit for unit in units if unit.tier is Tier.FURTHER]
        self.schedule = Schedule(self.required, self.further, Deadline(3000), 2)
        spans = play(self.schedule, {"build/tests": build_seconds})
        self.checks = {unit for unit in spans if not isinstance(unit, Preparation)}
        return spans

    def test_with_a_warm_cache_everything_runs_once(self):
        self.play(100)
        units = self.required + self.further
        self.assertEqual(self.checks, {unit for unit in units if not unit.full_version})

    def test_after_a_slow_build_both_versions_of_a_unit_run(self):
        self.play(2000)
        self.assertEqual(self.checks, {*self.required, *self.further})

    def test_after_the_deadline_exactly_the_required_units_run(self):
        self.play(4000)
        self.assertEqual(self.checks, set(self.required))
        self.assertEqual(self.schedule.waiting, self.further)
        self.assertIn("scripts/test --quick", [unit.command for unit in self.checks])

    def test_units_wait_for_their_builds_and_exclusive_ones_are_undisturbed(self):
        spans = self.play(10)
        for one, other in itertools.permutations(spans, 2):
            is_after, is_before = spans[one][0] >= spans[other][1], spans[one][1] <= spans[other][0]
            if other in one.needs:
                self.assertTrue(is_after, (one, other))
            if one.sharing is Sharing.EXCLUSIVE and other.sharing is not Sharing.BACKGROUND:
                self.assertTrue(is_after or is_before, (one, other))

    def test_commits_require_each_node_file_and_browser_check_in_turn(self):
        names = {
            unit.name
            for rotation in range(3)
            for unit in ci_units(rotation)
            if unit.tier is Tier.REQUIRED
        }
        files = {file.stem.removeprefix("test_") for file in ROOT.glob("Tests/Nodes/test_*.py")}
        missing = {name for name in files if f"nodes/{name}" not in names}
        self.assertEqual(missing, {*catalog.UPGRADE_FILES, *catalog.NAMESPACE_FILES, "bindings"})
        self.assertLessEqual({"chromium/1", "chromium/2", "chromium/3"}, names)

    def test_each_module_of_swift_tests_has_a_required_unit(self):
        tests = ROOT / "Tests/Swift"
        modules = {
            next(part for part in file.relative_to(tests).parts if part.endswith("Tests"))
            for file in tests.rglob("*Tests/**/*.swift")
        }
        commands = [unit.command.split() for unit in ci_units() if unit.tier is Tier.REQUIRED]
        required = {f"{words[1]}Tests" for words in commands if words[0] == "test_module"}
        self.assertEqual(modules - required, {"SystemIOTests"})
        self.assertIn(["test_system_calls"], commands)


class Order(unittest.TestCase):
    def starts(self, *kinds):
        units = [Unit("", "", sharing=Sharing[kind]) for kind in kinds]
        spans = play(Schedule([], units, Deadline(), 2), {})
        return [spans[unit][0] for unit in units]

    def test_two_processors_take_three_shared_units_and_two_in_the_background(self):
        self.assertEqual(self.starts(*["SHARED"] * 4, *["BACKGROUND"] * 3), [0, 0, 0, 1, 0, 0, 1])

    def test_only_a_background_unit_overtakes_an_exclusive_one(self):
        self.assertEqual(self.starts("SHARED", "EXCLUSIVE", "SHARED", "BACKGROUND"), [0, 1, 2, 0])

    def test_nothing_overtakes_or_joins_a_unit_that_runs_alone(self):
        self.assertEqual(self.starts("BACKGROUND", "ALONE", "BACKGROUND"), [0, 1, 2])

    def test_a_strict_deadline_waits_only_for_required_units(self):
        required, optional, short = (Unit(name, "", sharing=Sharing.SHARED) for name in "abc")
        for is_strict, unfinished in [(True, [optional]), (False, [])]:
            schedule = Schedule([required], [optional, short], Deadline(10, {}, is_strict), 2)
            play(schedule, {"a": 20, "b": 30, "c": 15})
            self.assertEqual(schedule.running, unfinished)

    def test_a_unit_that_would_end_too_late_gives_way_to_a_shorter_one(self):
        seconds = {"a": 6, "b": 6, "c": 3}
        schedule = Schedule([], [Unit(name, "") for name in seconds], Deadline(10, seconds), 2)
        self.assertEqual([unit.name for unit in play(schedule, seconds)], ["a", "c"])
