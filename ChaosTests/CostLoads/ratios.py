"""Counts each row at a usual size and at ten times that, and checks the ratio."""

import contextlib
import pathlib
import re
from collections.abc import Callable
from typing import NamedTuple

from cluster import MILLISECOND, SECOND, Failure, Program, expect
from counting import last_dump, launcher
from dimensions import DIMENSIONS
from fixtures import Fixtures, OneNode
from profiles import Profile, write_reports
from reasons import REASONS
from row import Row
from rows import ROWS

# A tree that is ten times as large is a few levels deeper, and sorting takes n log n steps.
FLAT_MAXIMUM, LINEAR_MAXIMUM = 1.5, 14
# Smaller counts are rounded up to this. They differ by a timer that an idle node does not have.
INSTRUCTIONS_MINIMUM = 100_000
# A count begins after the periodic work of a full second, and ends before that of the next.
START, DURATION = 150 * MILLISECOND, 700 * MILLISECOND


class Cost(NamedTuple):
    instructions: int
    # Those of the event loop, without the workers.
    loop: int


def operations() -> list[str]:
    return sorted([*{row.operation for row in ROWS if row.dimensions}, *REASONS])


def choose(dimensions: list[str] | None, text: str, is_sample: bool) -> dict[str, list[Row]]:
    """The rows of each dimension."""
    chosen: dict[str, list[Row]] = {name: [] for name in DIMENSIONS}
    for row in ROWS:
        for name in row.sample.split() if is_sample else row.dimensions:
            if text in row.name and name in (dimensions or DIMENSIONS):
                chosen[name].append(row)
    expect(any(chosen.values()), "no row fits")
    return {name: rows for name, rows in chosen.items() if rows}


class RowMeter:
    """Counts calls on forks of a scene that has grown in one dimension."""

    def __init__(self, scene: OneNode, dumps: pathlib.Path | None) -> None:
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
                # The counted call fails in the same way, and reports it.
                with contextlib.suppress(Failure):
                    row.prepare(Fixtures(self.scene))()
                for number in cluster.connections.keys() - known:
                    cluster.connections[number].close()
        cluster.run(6 * SECOND)
        cluster.ask("end")

    def measure(self, row: Row, report: pathlib.Path | None) -> Cost:
        cost, duration = self.count(lambda scene: row.prepare(scene.fixtures), report)
        if duration not in self.idle_costs:
            self.idle_costs[duration], _ = self.count(
                lambda scene: lambda: scene.cluster.run(duration - DURATION // 2), None
            )
        idle = self.idle_costs[duration]
        return Cost(cost.instructions - idle.instructions, cost.loop - idle.loop)

    def count(
        self, prepare: Callable[[OneNode], Callable[[], None]], report: pathlib.Path | None
    ) -> tuple[Cost, int]:
        """The cost of the call and of the work that follows it, and their microseconds."""
        with self.scene.fork() as scene:
            cluster, call = scene.cluster, prepare(scene)
            cluster.run(SECOND // 2 + (START - SECOND // 2 - cluster.now) % SECOND)
            # This drops what Callgrind has counted so far.
            cluster.ask("end")
            began = cluster.now
            call()
            cluster.run(DURATION // 2 + (began + DURATION // 2 - cluster.now) % SECOND)
            cluster.ask("end")
            duration = cluster.now - began
        if not self.dumps:
            return Cost(0, 0), duration
        dump = last_dump(self.dumps, scene.process_id)
        profile = Profile(dump)
        if report:
            write_reports(dump, report, 1)
        for path in self.dumps.glob(f"{scene.process_id}*"):
            path.unlink()
        total = profile.own.total()
        return Cost(total, total - profile.within("countedWork")), duration


def measure(
    launch: tuple[list[str], pathlib.Path | None],
    dimension: str,
    size: int,
    rows: list[Row],
    reports: pathlib.Path | None,
) -> list[Cost | Failure]:
    command, dumps = launch
    costs: list[Cost | Failure] = []
    with contextlib.closing(Program(command)) as program:
        scene = OneNode(program, groups=size if dimension == "groups" else 1)
        scene.fixtures.fill(["{seq}", "{direct}"])
        DIMENSIONS[dimension].grow(scene, size)
        meter = RowMeter(scene, dumps)
        meter.rehearse(rows)
        for row in rows:
            stem = re.sub(r"\W+", "_", f"{dimension} {size} {row.name}")
            try:
                costs.append(meter.measure(row, reports and reports / stem))
            except Failure as failure:
                # The fork is still running.
                scene.cluster.ask("exit")
                costs.append(failure)
    return costs


def verdict(row: Row, dimension: str, usual: Cost | Failure, large: Cost | Failure) -> str:
    """A line of the table. It begins with `!` if the row has failed."""
    if isinstance(usual, Failure) or isinstance(large, Failure):
        return f"! {dimension:10} {row.name}: {large if isinstance(large, Failure) else usual}"
    ratio, loop_ratio = (
        max(more, INSTRUCTIONS_MINIMUM) / max(less, INSTRUCTIONS_MINIMUM)
        for less, more in zip(usual, large, strict=True)
    )
    maximum = FLAT_MAXIMUM if dimension in row.flat.split() else LINEAR_MAXIMUM
    loop_maximum = LINEAR_MAXIMUM if dimension in row.linear.split() else FLAT_MAXIMUM
    mark = "!" if ratio > maximum or loop_ratio > loop_maximum else " "
    counts = f"{usual.instructions:13,} {large.instructions:13,} {ratio:6.2f} {loop_ratio:6.2f}"
    job = f" ({row.job})" if maximum == LINEAR_MAXIMUM else ""
    return f"{mark} {dimension:10} {counts}  {row.name}{job}"


def check(
    path: pathlib.Path,
    chosen: dict[str, list[Row]],
    counts_instructions: bool,
    reports: pathlib.Path | None,
) -> None:
    print(f"  {'dimension':10} {'usual':>13} {'ten times':>13} {'ratio':>6} {'loop':>6}  row")
    lines = []
    with launcher(path, counts_instructions) as launch:
        for dimension, rows in chosen.items():
            size = DIMENSIONS[dimension].usual_size
            usual, large = (measure(launch, dimension, n, rows, reports) for n in (size, 10 * size))
            for row, *costs in zip(rows, usual, large, strict=True):
                lines.append(verdict(row, dimension, *costs))
                print(lines[-1], flush=True)
    failed = [line for line in lines if line.startswith("!")]
    expect(not failed, "\n".join(["these rows have failed, or grow too fast", *failed]))
