"""Counts each row at a usual size and at ten times that, and checks the ratio."""

import contextlib
import functools
import pathlib
import re
from collections.abc import Callable
from typing import NamedTuple

from cluster import MILLISECOND, SECOND, Cluster, Failure, Program, expect
from counting import last_dump, launcher
from dimensions import DIMENSIONS, SCENES, SCENES_WITHOUT_PUSH
from fixtures import Fixtures, OneNode
from profiles import Profile, write_reports
from reasons import REASONS
from row import Row
from rows import ROWS

# A tree that is ten times as large is a few levels deeper, and sorting takes n log n steps.
FLAT_MAXIMUM, LINEAR_MAXIMUM = 1.5, 14
SCANNED_ELEMENT_INSTRUCTIONS = 500
# Smaller counts are rounded up to this. They differ by a timer that an idle node does not have.
INSTRUCTIONS_MINIMUM = 100_000
# A count begins after the periodic work of a full second, and ends before that of the next.
START, DURATION = 350 * MILLISECOND, 500 * MILLISECOND
# The work that follows a call, such as the sending of receipts, is over after this time.
AFTERMATH = 250 * MILLISECOND


class Cost(NamedTuple):
    instructions: int
    # Those of the event loop, without the workers.
    loop: int


class Trial(NamedTuple):
    """The rows of one scene, and the dimensions in which it grows."""

    scene: str
    dimensions: list[str]
    rows: list[Row]


def operations() -> list[str]:
    return sorted([*{row.operation for row in ROWS if row.dimensions}, *REASONS])


def choose(dimensions: list[str] | None, text: str, is_sample: bool) -> list[Trial]:
    trials = []
    for scene in SCENES:
        names = [name for name in dimensions or DIMENSIONS if DIMENSIONS[name].scene == scene]
        rows, grown = [], set()
        for row in ROWS:
            touched = set(names) & set(row.sample.split() if is_sample else row.dimensions)
            if touched and text in row.name:
                rows.append(row)
                grown |= touched
        if rows:
            trials.append(Trial(scene, [name for name in names if name in grown], rows))
    expect(trials, "no row fits")
    return trials


class RowMeter:
    """Counts calls on forks of a scene that has grown."""

    def __init__(self, scene: OneNode, dumps: pathlib.Path) -> None:
        self.scene, self.dumps = scene, dumps
        self.idle_costs: dict[int, Cost] = {}

    def rehearse(self, rows: list[Row]) -> None:
        """Makes each call with fixtures of its own.

        Otherwise each fork would fill the tables of Swift's runtime within its count, and would
        wait for Callgrind to translate the code.
        """
        cluster = self.scene.cluster
        cluster.tell("begin")
        for row in rows:
            if not row.is_global:
                known = set(cluster.connections)
                # Some rows succeed only with the grown fixtures. The counted call reports all else.
                with contextlib.suppress(Failure):
                    row.prepare(Fixtures(self.scene))()
                for number in cluster.connections.keys() - known:
                    cluster.connections[number].close()
        cluster.run(3 * SECOND + (50 * MILLISECOND - cluster.now) % SECOND)
        cluster.ask("end")

    def measure(self, row: Row, report: pathlib.Path | None) -> Cost:
        cost, duration = self.count(lambda scene: row.prepare(scene.fixtures), report)
        if duration not in self.idle_costs:
            self.idle_costs[duration], _ = self.count(
                lambda scene: lambda: scene.cluster.run(duration - AFTERMATH), None
            )
        idle = self.idle_costs[duration]
        return Cost(cost.instructions - idle.instructions, cost.loop - idle.loop)

    def count(
        self, prepare: Callable[[OneNode], Callable[[], None]], report: pathlib.Path | None
    ) -> tuple[Cost, int]:
        """The cost of the call and of the work that follows it, and their microseconds."""
        with self.scene.fork() as scene:
            try:
                duration = self.run(scene.cluster, prepare(scene))
            except Failure:
                # End the fork, so that the next row starts from the scene.
                self.scene.cluster.ask("exit")
                raise
        dump = last_dump(self.dumps, scene.process_id)
        profile = Profile(dump)
        if report:
            write_reports(dump, report, 1)
        for path in self.dumps.glob(f"{scene.process_id}*"):
            path.unlink()
        total = profile.own.total()
        return Cost(total, total - profile.within("countedWork")), duration

    @staticmethod
    def run(cluster: Cluster, call: Callable[[], None]) -> int:
        """Leaves the call in Callgrind's last file, and returns that file's microseconds."""
        cluster.run(AFTERMATH + (START - AFTERMATH - cluster.now) % SECOND)
        # This drops what Callgrind has counted so far.
        cluster.ask("end")
        began = cluster.now
        call()
        cluster.run(AFTERMATH + (began + DURATION - AFTERMATH - cluster.now) % SECOND)
        cluster.ask("end")
        return cluster.now - began


def measure(
    scene: OneNode,
    trial: Trial,
    factor: int,
    dumps: pathlib.Path,
    reports: pathlib.Path | None,
) -> list[Cost | Failure]:
    # Made before the scene grows, so that they have the same ids at both sizes.
    scene.fixtures.fill(["{seq}", "{direct}"])
    for name in trial.dimensions:
        DIMENSIONS[name].grow(scene, factor * DIMENSIONS[name].usual_size)
    meter = RowMeter(scene, dumps)
    meter.rehearse(trial.rows)
    costs: list[Cost | Failure] = []
    for row in trial.rows:
        stem = re.sub(r"\W+", "_", f"{trial.scene} x{factor} {row.name}")
        try:
            costs.append(meter.measure(row, reports and reports / stem))
        except Failure as failure:
            costs.append(failure)
    return costs


def verdict(row: Row, trial: Trial, usual: Cost | Failure, large: Cost | Failure) -> str:
    """A line of the table. It begins with `!` if the row has failed."""
    if isinstance(usual, Failure) or isinstance(large, Failure):
        return f"! {trial.scene:8} {row.name}: {large if isinstance(large, Failure) else usual}"
    linear, in_workers, scanned = (
        set(names.split()) & set(trial.dimensions)
        for names in (row.linear, row.linear_in_workers, row.scanned)
    )
    allowance = SCANNED_ELEMENT_INSTRUCTIONS * sum(9 * DIMENSIONS[n].usual_size for n in scanned)
    mark, cells = " ", f"{usual.instructions:13,} {large.instructions:13,}"
    for less, more, is_linear in zip(usual, large, (linear or in_workers, linear), strict=True):
        base = max(less, INSTRUCTIONS_MINIMUM)
        cells += f" {max(more, INSTRUCTIONS_MINIMUM) / base:6.2f}"
        if more > base * (LINEAR_MAXIMUM if is_linear else FLAT_MAXIMUM) + allowance:
            mark = "!"
    job = f" ({row.job})" if linear or in_workers or scanned else ""
    return f"{mark} {trial.scene:8} {cells}  {row.name}{job}"


def check(path: pathlib.Path, trials: list[Trial], reports: pathlib.Path | None) -> None:
    print(f"  {'scene':8} {'usual':>13} {'ten times':>13} {'ratio':>6} {'loop':>6}  row")
    lines = []
    with (
        launcher(path, counts_instructions=True) as (command, dumps),
        contextlib.ExitStack() as stack,
    ):
        assert dumps

        @functools.cache
        def empty_node(groups: int, has_push: bool) -> OneNode:
            program = stack.enter_context(contextlib.closing(Program(command)))
            return OneNode(program, groups, has_push)

        def costs(trial: Trial, factor: int) -> list[Cost | Failure]:
            groups = factor * DIMENSIONS["groups"].usual_size if "groups" in trial.dimensions else 1
            with empty_node(groups, trial.scene not in SCENES_WITHOUT_PUSH).fork() as scene:
                return measure(scene, trial, factor, dumps, reports)

        for trial in trials:
            for row, usual, large in zip(
                trial.rows, costs(trial, 1), costs(trial, 10), strict=True
            ):
                lines.append(verdict(row, trial, usual, large))
                print(lines[-1], flush=True)
    failed = [line for line in lines if line.startswith("!")]
    expect(not failed, "\n".join(["these rows have failed, or grow too fast", *failed]))
