"""Counts what the operations of a phone cost. ChaosTests/costs/costs.docc says how."""

import contextlib
import itertools
import json
import pathlib
import subprocess
from collections.abc import Iterator

from cluster import Program, expect
from counting import Counts, launcher
from overhead import Counter, share
from phones import CHATS_PER_USER, GROUPS_PER_NODE, PhoneScene, Run

NODES = 3, 12, 24
PLAN_ERROR_MAXIMUM = 0.25
# What a sync and a notification may each add in the largest cluster.
FRAMES_MAXIMUM = 8
# A part of the mangled name of `MessageMachine.serve(_:)`, and what it may take for a list.
QUERY, QUERY_INSTRUCTIONS_MAXIMUM = "MessageMachineV5servey", 15_000


def added(key: str, before: Run, after: Run) -> dict[int, int]:
    """By how much a count has risen on each node."""
    both = zip(before.window.counts, after.window.counts, strict=True)
    return {node: new[key] - old[key] for node, (old, new) in enumerate(both, 1)}


def query_instructions(counter: Counter, nodes: int, sampled: list[int]) -> float:
    """What a message group's leader takes for one of the queries that the syncs add."""
    instructions = queries = 0
    for run, sign in ("sync", 1), ("connect", -1):
        for node in sampled:
            cost, calls = counter.profiles[f"phone-{nodes}-{run}-n{node}"].calls_to(QUERY)
            instructions, queries = instructions + sign * cost, queries + sign * calls
    expect(queries > 0, f"the profiles have no calls to {QUERY}")
    return instructions / queries


def measure(
    path: pathlib.Path, counter: Counter | None, nodes: int, has_badges: bool
) -> dict[str, Counts]:
    """The counts of all nodes together for one operation of each kind."""
    with contextlib.closing(Program([str(path)])) as program:
        scene = PhoneScene(program, nodes, has_badges)
        setup, runs = scene.end_period(), scene.record()
    periods = {name: [run.warm_up, run.window] for name, run in runs.items()}
    replays = {
        node: counter.replay_forks(scene.file, setup, periods, node, f"phone-{nodes}")
        for node in scene.sampled
        if counter
    }
    table: dict[str, Counts] = {}
    for old, new in itertools.pairwise(runs):
        sent = added("peer_bytes", runs[old], runs[new])
        counts: Counts = {
            "frames": sum(added("peer_frames", runs[old], runs[new]).values()),
            "peer_bytes": sum(sent.values()),
        }
        if replays:
            own = sum(each[new] - each[old] for each in replays.values())
            # The nodes' shares of the work differ a little, as the bytes that they send show.
            counts["instructions"] = own * counts["peer_bytes"] / sum(sent[n] for n in replays)
        table[new] = {key: count / runs[new].operations for key, count in counts.items()}
        if replays:
            table[new]["us"] = share(table[new]) * 1e6
    if counter:
        table["query"] = {"instructions": query_instructions(counter, nodes, scene.sampled)}
    return table


def missed_targets(table: dict[str, Counts], nodes: int, clusterctl: pathlib.Path) -> Iterator[str]:
    sizes = {"--nodes": nodes, "--shards": GROUPS_PER_NODE * nodes, "--chats": CHATS_PER_USER // 2}
    flags = [str(word) for flag in sizes.items() for word in flag]
    plan = json.loads(subprocess.check_output([clusterctl, "plan", "--json", *flags]))
    for name, term in plan["first_thread_us"].items():
        count = table[name]["us"]
        if abs(term / count - 1) > PLAN_ERROR_MAXIMUM:
            yield f"among {nodes}, a {name} takes {count:.0f} us, but {term:.0f} in the plan"
    if nodes != NODES[-1]:
        return
    for name in "sync", "notification":
        if table[name]["frames"] > FRAMES_MAXIMUM:
            yield f"among {nodes}, a {name} adds over {FRAMES_MAXIMUM} frames"
    if table["query"]["instructions"] > QUERY_INSTRUCTIONS_MAXIMUM:
        yield f"among {nodes}, a query takes over {QUERY_INSTRUCTIONS_MAXIMUM:,} instructions"


def count_phone_day(
    path: pathlib.Path,
    sizes: list[int],
    counts_instructions: bool,
    has_badges: bool,
    reports: pathlib.Path | None,
) -> Iterator[tuple[int, dict[str, Counts]]]:
    with launcher(path, counts_instructions) as (command, dumps):
        counter = Counter(command, dumps, reports) if dumps else None
        for nodes in sizes:
            yield nodes, measure(path, counter, nodes, has_badges)
