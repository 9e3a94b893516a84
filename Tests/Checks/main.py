"""Runs the checks of catalog.py, for `.ci/run`, `scripts/test` and `scripts/test --long`."""

import argparse
import contextlib
import dataclasses
import math
import os
import signal
import subprocess
import sys
import time
from collections.abc import Collection

import catalog
import runner
from reports import Tests
from results import (
    Result,
    commits_since,
    current_revision,
    last_of_each_unit,
    read_results,
    read_tests,
    save_result,
    table_path,
)
from schedule import Deadline, Schedule
from units import Outcome, Preparation, Sharing, Tier, Unit

BEGAN = time.monotonic()
CI_MINUTES = 50
PROCESSORS_COUNT = len(os.sched_getaffinity(0))
GATE = ["format", "manual", "nodes", "seeds/first", "seeds/further"]
# These would let a unit test other programs, or do less work, than its result says.
IGNORED_VARIABLES = "PROGRAMS MODULE TESTS PREVIOUS_DIR RELEASE LAST_RELEASE".split()
USAGE = """\
usage: main.py gate [MODULE] | ci | long [ARGUMENT...]

scripts/test calls this program to run the checks. See scripts/test --help."""
LONG_HELP = f"""\
Runs each unit that has not passed on this commit: first those that failed, then
those that never ran or were skipped, then those that passed longest ago. All
units take many hours, and some need a quiet machine. A failure does not stop the
others. Output stays in {runner.LOGS}, and results in {table_path()}."""


def is_within(name: str, selector: str) -> bool:
    return f"{name}/".startswith(f"{selector}/")


def select(parts: list[catalog.Part], selectors: list[str]) -> list[Unit]:
    """The units of these names, in their full versions. Raises ValueError for an unknown name."""
    units = [
        unit
        for part in parts
        if any(is_within(selector, part.name) for selector in selectors)
        for unit in part.units
        if not unit.full_version and any(is_within(unit.name, one) for one in selectors)
    ]
    for selector in selectors:
        if not any(is_within(unit.name, selector) for unit in units):
            names = " ".join(part.name for part in parts)
            raise ValueError(f'there is no part or unit "{selector}"; parts are: {names}')
    return units


def expected_seconds(units: list[Unit]) -> dict[str, float]:
    """The wall time of a background unit says more about the other units, so its CPU counts."""
    passes = last_of_each_unit(one for one in read_results() if one.outcome is Outcome.PASSED)
    expected = {}
    for unit in units:
        if last := passes.get(unit.name):
            is_background = unit.sharing is Sharing.BACKGROUND
            busy_seconds = last.cpu_seconds / PROCESSORS_COUNT
            expected[unit.name] = busy_seconds if is_background else last.seconds
    return expected


def run(
    required: list[Unit],
    optional: list[Unit],
    deadline: Deadline,
    *,
    saves_results: bool = True,
    unskippable: Collection[Unit] = (),
) -> int:
    """Returns the exit status. A run with required units ends at its first failure."""
    schedule = Schedule(required, optional, deadline, PROCESSORS_COUNT)
    names: dict[Outcome, list[str]] = {outcome: [] for outcome in Outcome}
    cpu_seconds = 0
    with contextlib.closing(runner.run(schedule, BEGAN)) as ended:
        for unit, result, tests in ended:
            if saves_results:
                save_result(result, tests)
            cpu_seconds += result.cpu_seconds
            if not isinstance(unit, Preparation) or result.outcome is not Outcome.PASSED:
                names[result.outcome].append(unit.name)
            if required and result.outcome is Outcome.FAILED:
                return 1
            if unit in unskippable and result.outcome is Outcome.SKIPPED:
                print(f"{unit.name}: FAILED, because CI requires it and it was skipped")
                return 1
    print(f"\nthe run took {runner.wall_and_cpu(time.monotonic() - BEGAN, cpu_seconds)}")
    print_names("stopped at the deadline", [unit.name for unit in schedule.running])
    print_names("not reached", [unit.name for unit in schedule.waiting])
    too_long = [unit.name for unit in optional if not deadline.admits(unit, 0)]
    print_names("longer than the whole time limit", too_long)
    print_names("skipped", names[Outcome.SKIPPED])
    print_names("failed", names[Outcome.FAILED])
    print(", ".join(f"{len(names[outcome])} {outcome}" for outcome in Outcome))
    return 1 if names[Outcome.FAILED] else 0


def print_names(title: str, names: list[str]) -> None:
    if names:
        print(f"{title}: {' '.join(names)}")


def ci_parts() -> list[catalog.Part]:
    return catalog.ci_parts(rotation=int(current_revision()[:8] or "0", 16))


def run_ci() -> int:
    units = [unit for part in ci_parts() for unit in part.units]
    required = [unit for unit in units if unit.tier is Tier.REQUIRED]
    further = [unit for unit in units if unit.tier is Tier.FURTHER]
    deadline = Deadline(CI_MINUTES * 60, expected_seconds(further), is_strict=True)
    full_versions = {unit.full_version for unit in required if unit.full_version}
    preparations = {need for unit in required for need in unit.needs}
    return run(required, further, deadline, unskippable={*required, *full_versions, *preparations})


def run_gate(module: str = "") -> int:
    """With a module, only its Swift tests run. The caller has built the release.

    The gate installs nothing, so that it works without a network. It may therefore skip tests
    that CI runs, and saves no results.
    """
    tests = Preparation(
        catalog.TESTS.name, f"scripts/build --tests --release {module}", (), Sharing.BACKGROUND
    )
    units = [
        dataclasses.replace(unit, needs=(tests,) if catalog.TESTS in unit.needs else ())
        for unit in select(ci_parts(), [*GATE, f"swift/{module}".rstrip("/")])
    ]
    return run(units, [], Deadline(), saves_results=False)


def minutes(text: str) -> float:
    if not 0 < float(text) < 1e6:
        raise ValueError(text)
    return float(text)


def long_parser(parts: list[catalog.Part]) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        "scripts/test --long",
        description=LONG_HELP,
        epilog="parts:\n" + "\n".join(f"  {part.name:18}{part.summary}" for part in parts),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("names", nargs="*", metavar="NAME", help="only this part, or a unit such as nodes/backup")
    add("--minutes", type=minutes, metavar="N", help="start no unit that should end after that")
    add("--since", metavar="COMMIT", help="a pass on this commit or a later one counts too")
    add("--again", action="store_true", help="also run the units that have passed")
    add("--list", action="store_true", help="only print results; fail if a unit or test is left")
    return parser


def urgency(last: Result | None) -> tuple[int, str]:
    order = [Outcome.FAILED, None, Outcome.SKIPPED, Outcome.PASSED]
    return (order.index(last.outcome), last.ended_at) if last else (order.index(None), "")


def build_release(seconds: float) -> bool:
    """Returns False if the time ended first."""
    with subprocess.Popen(["scripts/build"]) as build:
        try:
            status = build.wait(seconds)
        except subprocess.TimeoutExpired:
            return False
        finally:
            build.terminate()
    if status != 0:
        raise subprocess.CalledProcessError(status, build.args)
    return True


def run_long(arguments: list[str]) -> int:
    parts = ci_parts() + catalog.long_parts()
    parser = long_parser(parts)
    options = parser.parse_intermixed_args(arguments)
    names = options.names or [part.name for part in parts]
    seconds = 60 * (options.minutes or math.inf)
    listed = [part.name for part in parts if part.is_listed_by_release]
    try:
        revisions = commits_since(options.since) if options.since else set()
        if any(name.split("/")[0] in listed for name in names) and not build_release(seconds):
            print("the time ended before the release was built; the next run continues")
            return 1 if options.list else 0
        units = select(parts, names)
    except ValueError as error:
        parser.error(str(error))
    return resume(units, revisions | ({current_revision()} - {""}), options, seconds)


def resume(
    units: list[Unit], revisions: set[str], options: argparse.Namespace, seconds: float
) -> int:
    """Runs or lists the units. One has passed if its latest result among the revisions says so."""
    results = read_results()
    counted = last_of_each_unit(result for result in results if result.revision in revisions)
    last = last_of_each_unit(results) | counted
    passed = {name for name, result in counted.items() if result.outcome is Outcome.PASSED}
    due = [unit for unit in units if unit.name not in passed]
    if options.list:
        for unit in units:
            print(f"{unit.name:36}{unit.tier.value:10}{describe(last.get(unit.name))}")
    scope = f"since {options.since}" if options.since else "on this commit"
    print(f"{len(units) - len(due)} of {len(units)} units have passed {scope}")
    if options.list:
        unpassed = unpassed_tests(units, counted)
        if unpassed:
            print("tests that no unit has passed:", *unpassed, sep="\n    ")
        return 1 if due or unpassed else 0
    due = sorted(units if options.again else due, key=lambda unit: urgency(last.get(unit.name)))
    return run([], due, Deadline(seconds, expected_seconds(due)))


def unpassed_tests(units: list[Unit], counted: dict[str, Result]) -> list[str]:
    """A line for each test that one of the units has skipped, unless any unit has passed it."""
    tests = {name: read_tests(result) for name, result in counted.items()}
    everywhere = Tests({name for one in tests.values() for name in one.passed})
    return sorted(
        f"{name}, in {unit.name}: {reason}"
        for unit in units
        for name, reason in tests.get(unit.name, Tests()).skipped.items()
        if not everywhere.has_passed(name)
    )


def describe(last: Result | None) -> str:
    if not last:
        return "never ran"
    commit, plus, _ = last.revision.partition("+")
    times = runner.wall_and_cpu(last.seconds, last.cpu_seconds)
    has_skips = last.outcome is Outcome.PASSED and last.skipped_tests_count > 0
    skips = f", skipped tests: {last.skipped_tests_count}" if has_skips else ""
    return f"{last.outcome:9}{commit[:8] + plus:11}{last.ended_at[:10]}  {times}{skips}"


def main(mode: str = "", *arguments: str) -> int:
    if mode in ("-h", "--help"):
        print(USAGE)
        return 0
    if mode not in ("gate", "ci", "long"):
        print(USAGE, file=sys.stderr)
        return 2
    # An exception lets the runner stop its units.
    for number in [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]:
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    for name in IGNORED_VARIABLES:
        os.environ.pop(f"ROOKERY_{name}", None)
    try:
        if mode == "long":
            return run_long(list(arguments))
        return run_ci() if mode == "ci" else run_gate(*arguments)
    except subprocess.CalledProcessError as error:
        print(f"scripts/test: {' '.join(error.cmd)} failed", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
