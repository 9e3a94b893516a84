"""Measures a messenger's work on three nodes, while they write history files and snapshots.

Each second has 300 direct messages with typing and receipts, 10 group messages with notifications,
20 pages, 10 lists, 3 searches, a new chat and an upload of 3 MiB. They come from 1,000 connected
users with about 20 chats each. A group has 10 of these users, and 10 absent ones with push tokens.

The run fails if a result is refused or missing, or if a node writes no snapshot, no history file or
no merged one. The first merge comes after about 100 s. The run needs a C compiler, and 10 MiB in
TMPDIR for each second.

A benchmark of one operation misses the pauses that other work causes, such as a snapshot that an
upload makes due.

The report's last row shows how late the load itself was. If that row is high, the machine was too
busy for the other rows to count. The longest iterations are CPU time, which should stay below 8 ms.
`rookery_longest_turn_seconds` also counts the time in which another process had the core, so the
load preloads iterations.c.
"""

import argparse
import asyncio
import collections
import gc
import os
import pathlib
import random
import re
import resource
import shutil
import sys
import tempfile
import time
from collections.abc import Iterable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from common import exit_on_signals, processor_seconds, run, say
from harness import nodes
from harness.people import server_key
from harness.places import COMPILER
from many_accounts import GATEWAY, SAVED_SNAPSHOT, fill
from mixed_traffic import GROUP_PER_SECOND, JSON, KINDS, UPLOAD_BYTES, Chat, Traffic, Waits
from push_rates import Bench
from push_sink import Sink

NODES = range(3)
ONLINE_COUNT, NEIGHBOURS_COUNT, ONLINE_IN_GROUP = 1000, 10, 10
ITERATION_SECONDS_MAXIMUM = 0.008
HISTORY_FILE = re.compile(r"history-\d+-\w+-(\d+)-(\d+)-[\w-]+")


class MixedCluster(Bench):
    settings: JSON

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.settings |= {"gateway": GATEWAY, "controller": nodes.NO_SPLITS_BY_SIZE}
        self.settings["accounts"]["passwordHashCost"] = 1
        self.save()
        self.library = self.folder / "iterations.so"
        source = pathlib.Path(__file__).with_name("iterations.c")
        run(COMPILER, "-O2", "-shared", "-fPIC", "-Wall", "-o", self.library, source, "-ldl")

    def environment(self, node: int) -> dict[str, str]:
        file = str(self.folder / f"iterations-{node}")
        return os.environ | {"LD_PRELOAD": str(self.library), "ROOKERY_TEST_ITERATIONS": file}

    def prepare(self, sink: Sink) -> None:
        self.start()
        fill(self, self.options.accounts)
        # The push services come after the filling, so that its chats leave them no backlog.
        self.stop(*self.running, seconds=300)
        self.sink = sink
        self.add_services()
        self.launch()
        self.order("status", "--wait", 300)

    async def add_users(self, traffic: Traffic) -> None:
        """Each user has direct chats with the neighbours in a ring, and writes to the nearest."""

        async def create(kind: str, places: Iterable[int], **body: object) -> Chat:
            members = list(places)
            chat = await self.chat(online[members[0]], kind=kind, **body)
            return Chat(chat, [traffic.sessions[place] for place in members], kind)

        async def direct(place: int, distance: int) -> Chat:
            other = (place + distance) % ONLINE_COUNT
            return await create("direct", [place, other], user=online[other]["user"])

        async def group(first: int) -> Chat:
            last = first + ONLINE_IN_GROUP
            members = [login["user"] for login in online[first + 1 : last] + absent[first:last]]
            return await create("group", range(first, last), members=members)

        self.key, places = server_key(self, "members").token, range(ONLINE_COUNT)
        async with self.calling():
            online: list[JSON] = await asyncio.gather(*(self.user(f"on{one}") for one in places))
            absent = await asyncio.gather(*(self.user(f"off{one}", one) for one in places))
            await traffic.connect(online)
            for distance in range(NEIGHBOURS_COUNT, 0, -1):
                traffic.direct = await asyncio.gather(*(direct(one, distance) for one in places))
            traffic.groups = await asyncio.gather(*map(group, places[::ONLINE_IN_GROUP]))
        random.shuffle(traffic.direct)
        # The additions to the groups cause notifications too, which wait for 2 s.
        await asyncio.sleep(5)

    def iterations(self, node: int) -> list[tuple[float, ...]]:
        """The start, the end and the CPU time of each iteration with over 1 ms of CPU."""
        lines = (self.folder / f"iterations-{node}").read_text().split("\n")[:-1]
        return [tuple(map(float, line.split())) for line in lines]

    def merged_files(self) -> set[tuple[int, str]]:
        return {
            (node, name)
            for node in NODES
            for name in os.listdir(self.data(node))
            if (found := HISTORY_FILE.fullmatch(name)) and found[1] != found[2]
        }

    def counts(self) -> collections.Counter[tuple[int, str]]:
        """What each node has done since its start."""
        counts: collections.Counter[tuple[int, str]] = collections.Counter()
        for node, group, _ in SAVED_SNAPSHOT.findall(self.log()):
            counts[int(node) - 1, "snapshots"] += 1
            counts[int(node) - 1, "of accounts"] += group == "1"
        for report in self.order("storage"):
            flushes = sum(group["seals"] - group["unwritten_seals"] for group in report["groups"])
            counts[report["node"] - 1, "history files"] = flushes
        for node in NODES:
            for name, value in self.metrics(node).items():
                if name.startswith(("refused_total", "shed_total", "elections_total")):
                    counts[node, name] = int(value)
        return counts

    def cpu_seconds(self) -> list[float]:
        """Of each node, and last of the load."""
        processes = [self.running[node].pid for node in NODES]
        return [processor_seconds([process]) for process in processes] + [time.process_time()]


async def run_counting(cluster: MixedCluster, traffic: Traffic) -> dict[tuple[int, str], int]:
    """Runs the traffic, and returns what the nodes have done meanwhile."""
    before, earlier, merged = cluster.counts(), cluster.merged_files(), set()
    running = asyncio.create_task(traffic.run(cluster.options.seconds))
    # No counter has the merges, and a later merge removes the file of an earlier one.
    while not running.done():
        await asyncio.wait([running], timeout=5)
        merged |= cluster.merged_files()
    running.result()
    merges = collections.Counter((node, "merges") for node, _ in merged - earlier)
    return cluster.counts() - before + merges


def print_waits(waits: Waits, start: float) -> None:
    print("| kind | count | median ms | p99 ms | maximum ms | at second |")
    print("| --- | ---: | ---: | ---: | ---: | ---: |")
    for kind, title in KINDS.items():
        if not (ordered := sorted(waits.seconds[kind])):
            waits.errors[f"{kind}: no result at all"] += 1
            continue
        count = len(ordered)
        times = (f"{1000 * ordered[place]:.1f}" for place in (count // 2, count * 99 // 100, -1))
        second = waits.began[kind][waits.seconds[kind].index(ordered[-1])] - start
        print("|", " | ".join([title, f"{count:,}", *times, f"{second:.1f}"]), "|")


def print_iterations(cluster: MixedCluster, node: int, start: float, end: float) -> None:
    own = [(cpu, began) for began, _, cpu in cluster.iterations(node) if start <= began <= end]
    if not own:
        sys.exit(f"n{node + 1} has recorded no iteration: see whether iterations.c has its waits")
    longest = (f"{1000 * cpu:.1f} at {began - start:.1f} s" for cpu, began in sorted(own)[:-6:-1])
    print(
        f"n{node + 1}: {sum(cpu > ITERATION_SECONDS_MAXIMUM for cpu, _ in own)} iterations over"
        f" {1000 * ITERATION_SECONDS_MAXIMUM:.0f} ms of CPU (wanted: 0), {len(own)} over 1 ms;"
        f" the longest in ms: {', '.join(longest)}"
    )


async def measure(cluster: MixedCluster, sink: Sink) -> list[str]:
    """Prints the report, and returns the reasons why the run has failed."""
    traffic = Traffic(cluster)
    waits = traffic.waits
    await cluster.add_users(traffic)
    # A collection of the whole heap would pause the load, and count as the nodes' latency.
    gc.freeze()
    say(f"the load runs for {cluster.options.seconds} s")
    start, used, notified = time.monotonic(), cluster.cpu_seconds(), sink.count.value
    counts = await run_counting(cluster, traffic)
    end = time.monotonic()
    shares = [(b - a) / (end - start) for a, b in zip(used, cluster.cpu_seconds(), strict=True)]
    for sent, arrived in zip(traffic.group_times, sink.probes, strict=True):
        if arrived:
            waits.add("notification", sent, arrived)
        else:
            waits.errors["notification: did not come"] += 1
    print_waits(waits, start)
    print(f"\n{sink.count.value - notified:,} notifications, {waits.errors.total()} errors")
    print("cores used by n1, n2, n3 and the load:", *(f"{share:.2f}" for share in shares))
    failures = [f"{count} times {error}" for error, count in waits.errors.items()]
    for node in NODES:
        own = {name: count for (one, name), count in counts.items() if one == node}
        print(f"n{node + 1}:", ", ".join(f"{count} {name}" for name, count in own.items()))
        lacking = {"snapshots", "history files", "merges"} - own.keys()
        failures += [f"n{node + 1} met no {name}: run longer" for name in sorted(lacking)]
    for node in NODES:
        print_iterations(cluster, node, start, end)
    return failures


def main() -> None:
    parser = argparse.ArgumentParser(
        "scripts/bench mixed",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("--seconds", type=int, default=1200, help="of the load (1200)")
    parser.add_argument(
        "--accounts", type=int, default=100_000, help="further ones, in five groups each (100000)"
    )
    options = parser.parse_args()
    if options.seconds < 1 or options.accounts < 10:
        parser.error("the least sizes are 1 second and 10 accounts")
    if not COMPILER:
        sys.exit("the load needs a C compiler")
    # The logs and the snapshots need about 1 GiB on each node.
    needed = len(NODES) * (options.seconds * UPLOAD_BYTES + (1 << 30))
    if shutil.disk_usage(tempfile.gettempdir()).free < needed:
        sys.exit(f"the load needs {needed / 1e9:.0f} GB in {tempfile.gettempdir()}")
    files_maximum = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_maximum, files_maximum))
    with Sink(options.seconds * GROUP_PER_SECOND) as sink:
        exit_on_signals()
        with MixedCluster(options) as cluster, cluster.showing_its_log():
            cluster.prepare(sink)
            if failures := asyncio.run(measure(cluster, sink)):
                sys.exit("\n".join(f"failed: {failure}" for failure in failures))


if __name__ == "__main__":
    main()
