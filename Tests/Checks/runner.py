"""Starts the units of a schedule, and reports their results."""

import datetime
import os
import re
import shutil
import signal
import subprocess
import time
from collections.abc import Generator
from pathlib import Path

from reports import Tests, reported_tests, skipped_steps
from results import Result, current_revision
from schedule import Schedule
from units import Outcome, Preparation, Sharing, Unit

LOGS = Path(".build/logs")
POLL_SECONDS = 1
# parts.sh shows the log of a failure, and ends all processes that a unit leaves behind.
AS_PART = 'source scripts/parts/parts.sh; start_part "$@" >/dev/null; await_parts'
# A unit that cannot run at all says so at its end: in its own words, or those of test-nodes or of
# unittest. Earlier lines with "skipped" are about single tests.
SKIPPED_UNIT = re.compile(
    r"^(skipped: |.*: SKIPPED: |(\d+) tests, \2 skipped|Ran (\d+) .*\n\nOK \(skipped=\3\)).*\n?\Z",
    re.MULTILINE,
)
SKIPPED_TEST = re.compile(r"skipped(:| ['\"])", re.IGNORECASE)
# Only a unit that hangs takes this long.
UNIT_SECONDS_MAXIMUM = 2 * 3600


def duration(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class RunningUnit:
    def __init__(self, unit: Unit) -> None:
        name = unit.name.replace("/", "-")
        self.unit, self._began = unit, time.monotonic()
        self._log, self._report = LOGS / f"{name}.log", LOGS / f"{name}.report"
        self._reports = (LOGS / f"{name}.tests").absolute()
        # Known when the unit has ended without a failure.
        self.tests = Tests()
        command = ["bash", "-c", f"source Tests/Checks/steps.sh; {unit.command}"]
        if unit.sharing is Sharing.BACKGROUND:
            # "nice" would not do: as root, SwiftPM resets it for its compilers.
            command = ["chrt", "--idle", "0", *command]
        command = ["env", f"ROOKERY_REPORTS={self._reports}", *command]
        if self._reports.exists():
            shutil.rmtree(self._reports)
        self._reports.mkdir(parents=True)
        with self._report.open("w") as report:
            self._process = subprocess.Popen(
                ["bash", "-c", AS_PART, "bash", name, *command], stdout=report, stderr=report
            )

    def poll(self, revision: str) -> Result | None:
        """Prints and returns the result, if the unit has ended."""
        process_id, status, usage = os.wait4(self._process.pid, os.WNOHANG)
        if process_id == 0:
            if time.monotonic() - self._began > UNIT_SECONDS_MAXIMUM:
                print(f"{self.unit.name}: FAILED, because it hangs; see {self._log}")
                os.kill(self._process.pid, signal.SIGTERM)
            return None
        self._process.returncode = os.waitstatus_to_exitcode(status)
        seconds, cpu_seconds = time.monotonic() - self._began, usage.ru_utime + usage.ru_stime
        log = self._log.read_text(errors="replace")
        if status != 0:
            outcome = Outcome.FAILED
            print(self._report.read_text(errors="replace"), end="")
        else:
            self.tests = reported_tests(log, self._reports)
            has_only_skips = self.tests.skipped and not self.tests.passed
            is_skipped = has_only_skips or SKIPPED_UNIT.search(log[-4096:])
            outcome = Outcome.SKIPPED if is_skipped else Outcome.PASSED
            self.tests.skipped |= skipped_steps(log)
            is_done = isinstance(self.unit, Preparation) and outcome is Outcome.PASSED
            word = "done" if is_done else outcome
            print(f"{self.unit.name}: {word} in {wall_and_cpu(seconds, cpu_seconds)}")
            for line in log.splitlines():
                # A quick run skips too many Swift tests to print. Their lines begin with a symbol.
                if line[:1].isascii() and SKIPPED_TEST.search(line):
                    print(f"    {line}")
        self._report.unlink()
        end = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
        # After an edit during the run, nobody knows which version a unit has seen.
        tested = revision if revision == current_revision() else ""
        numbers = round(seconds), round(cpu_seconds), len(self.tests.skipped)
        return Result(self.unit.name, tested, outcome, end, *numbers)

    def stop(self) -> None:
        self._process.terminate()
        self._process.wait()
        print(f"{self.unit.name}: stopped after {duration(time.monotonic() - self._began)}")


def wall_and_cpu(seconds: float, cpu_seconds: float) -> str:
    return f"{duration(seconds)} (CPU {duration(cpu_seconds)})"


def run(schedule: Schedule, began: float) -> Generator[tuple[Unit, Result, Tests], None, None]:
    """Yields each unit that ends. Closing the generator stops the units that still run.

    `began` is the value of `time.monotonic` from which the deadline counts.
    """
    revision = current_revision()
    # Without a handler, the kernel discards this signal.
    signal.signal(signal.SIGCHLD, lambda *_: None)
    running: list[RunningUnit] = []
    try:
        while not schedule.is_over(time.monotonic() - began):
            while unit := schedule.start_next(time.monotonic() - began):
                print(f"{unit.name}: started at {duration(time.monotonic() - began)}")
                running.append(RunningUnit(unit))
            # The end of a unit cuts this wait short.
            signal.sigtimedwait([signal.SIGCHLD], POLL_SECONDS)
            for one in list(running):
                if result := one.poll(revision):
                    running.remove(one)
                    schedule.finish(one.unit, result.outcome)
                    yield one.unit, result, one.tests
    finally:
        for one in running:
            one.stop()
