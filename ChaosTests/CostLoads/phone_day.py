"""Counts what the operations of a phone cost. ChaosTests/costs/costs.docc says how."""

import contextlib
import itertools
import json
import pathlib
import subprocess
from collections.abc import Iterator

from cluster import Program
from counting import Counts, launcher
from overhead import Counter, share
from phones import CHATS_PER_USER, GROUPS_PER_NODE, PhoneScene, Run

NODES = 3, 12, 48
PLAN_ERROR_MAXIMUM = 0.25
# What a sync and a notification may each add in the largest cluster.
FRAMES_MAXIMUM = 8


def added(key: str, before: Run, after: Run) -> dict[int, int]:
    """By how much a count has risen on each node."""
    both = zip(before.window.counts, after.window.counts, strict=True)
    return {node: new[key] - old[key] for node, (old, new) in enumerate(both, 1)}


def measure(path: pathlib.Path, counter: Counter | None, nodes: int) -> dict[str, Counts]:
    """The counts of all nodes together for one operation of each kind."""
    with contextlib.closing(Program([str(path)])) as program:
        scene = PhoneScene(program, nodes)
        setup, runs = scene.end_period(), scene.record()
    average, leader = scene.average_node, scene.accounts_leader
    periods = {name: [run.warm_up, run.window] for name, run in runs.items()}
    replays = {
        node: counter.replay_forks(scene.file, setup, periods, node, f"phone-{nodes}")
        for node in (average, leader)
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
            own = {node: each[new] - each[old] for node, each in replays.items()}
            # The nodes' shares of the work differ a little, as the bytes that they send show.
            others = (counts["peer_bytes"] - sent[leader]) / sent[average]
            counts["instructions"] = own[leader] + own[average] * others
        table[new] = {key: count / runs[new].operations for key, count in counts.items()}
        if replays:
            table[new]["us"] = share(table[new]) * 1e6
    return table


def missed_targets(table: dict[str, Counts], nodes: int, clusterctl: pathlib.Path) -> Iterator[str]:
    sizes = {"--nodes": nodes, "--shards": GROUPS_PER_NODE * nodes, "--chats": CHATS_PER_USER // 2}
    flags = [str(word) for flag in sizes.items() for word in flag]
    plan = json.loads(subprocess.check_output([clusterctl, "plan", "--json", *flags]))
    for name, counts in table.items():
        term = plan["first_thread_us"][name]
        if abs(term / counts["us"] - 1) > PLAN_ERROR_MAXIMUM:
            yield f"among {nodes}, a {name} takes {counts['us']:.0f} us, but {term:.0f} in the plan"
    for name in "sync", "notification":
        if nodes == NODES[-1] and table[name]["frames"] > FRAMES_MAXIMUM:
            yield f"among {nodes}, a {name} adds over {FRAMES_MAXIMUM} frames"


def count_phone_day(
    path: pathlib.Path, sizes: list[int], counts_instructions: bool, reports: pathlib.Path | None
) -> Iterator[tuple[int, dict[str, Counts]]]:
    with launcher(path, counts_instructions) as (command, dumps):
        counter = Counter(command, dumps, reports) if dumps else None
        for nodes in sizes:
            yield nodes, measure(path, counter, nodes)
