"""Measures a messenger's work on three nodes, while they write history files and snapshots.

Each second has 300 direct messages with typing and receipts, 10 group messages with notifications,
20 pages, 10 lists, 3 searches, a new chat and an upload of 3 MiB. They come from 1,000 connected
users with about 20 chats each. A group has 10 of these users, and 10 absent ones with push tokens.

Every 10 s, 48 replies come at once in a thread with 3,000 followers, and 200 users write at once to
an absent agent who has a push token and 10,000 chats. Every 30 s, an operator asks for digests.

The run fails if a result is refused or missing, if an iteration of an event loop takes over 25 ms
of CPU time, or if a node writes no snapshot, no history file or no merged one. The first merge
comes after about 100 s. The run needs a C compiler with `nm`, and 10 MiB in TMPDIR for each second.

A benchmark of one operation misses the pauses that other work causes, such as a snapshot that an
upload makes due.

The report's last row shows how late the load itself was. If that row is high, the machine was too
busy for the other rows to count. The longest iterations are CPU time.
`rookery_longest_turn_seconds` also counts the time in which another process had the core, so the
load preloads iterations.c. An iteration should stay below 8 ms. For a long one, the report names
the innermost functions that a third of its stack samples share. Memory should be flat in the second
half of the run.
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
import statistics
import sys
import tempfile
import time
from collections.abc import Iterable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from common import exit_on_signals, memory_mib, processor_seconds, run, say
from harness import nodes
from harness.people import server_key
from harness.places import COMPILER
from iterations import Functions, read_iterations
from many_accounts import GATEWAY, SAVED_SNAPSHOT, fill
from mixed_traffic import (
    BURST_SECONDS,
    JSON,
    KINDS,
    UPLOAD_BYTES,
    Chat,
    Session,
    Traffic,
    Waits,
    probes_count,
)
from push_rates import Bench
from push_sink import Sink

NODES = range(3)
ONLINE_COUNT, NEIGHBOURS_COUNT, ONLINE_IN_GROUP = 1000, 10, 10
WRITERS_IN_THREAD = 8
ITERATION_SECONDS_WANTED, ITERATION_SECONDS_MAXIMUM = 0.008, 0.025
HISTORY_FILE = re.compile(r"history-\d+-\w+-(\d+)-(\d+)-[\w-]+")


class MixedCluster(Bench):
    settings: JSON

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.settings |= {"gateway": GATEWAY, "controller": nodes.NO_SPLITS_BY_SIZE}
        self.settings["accounts"]["passwordHashCost"] = 1
        self.save()
        # For each node, the times of the samples and its memory in MiB.
        self.memory: list[list[tuple[float, float]]] = [[] for _ in NODES]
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

        self.key = server_key(self, "members,read,users,write").token
        places = range(ONLINE_COUNT)
        async with self.calling():
            online: list[JSON] = await asyncio.gather(*(self.user(f"on{one}") for one in places))
            absent = await asyncio.gather(*(self.user(f"off{one}", one) for one in places))
            traffic.sessions = [Session(login, traffic) for login in online]
            await self.add_large_cases(traffic)
            # Only now, because nodes close a socket that is silent for long.
            await traffic.connect()
            for distance in range(NEIGHBOURS_COUNT, 0, -1):
                traffic.direct = await asyncio.gather(*(direct(one, distance) for one in places))
            traffic.groups = await asyncio.gather(*map(group, places[::ONLINE_IN_GROUP]))
        random.shuffle(traffic.direct)
        # The additions to the groups cause notifications too, which wait for 2 s.
        await asyncio.sleep(5)

    async def add_large_cases(self, traffic: Traffic) -> None:
        """The thread and the agent. Their connected users write, and all others are absent."""
        sizes = self.options.followers - WRITERS_IN_THREAD, self.options.chats - ONLINE_COUNT
        bodies = ({"external": f"customer{number}"} for number in range(max(sizes)))
        made = await asyncio.gather(*(self.call("POST", "/v1/users", b, self.key) for b in bodies))
        absent = [answer["user"] for answer in made]
        await self.add_thread(traffic, absent[: sizes[0]])
        # The number chooses FCM, where the push service can read the texts.
        agent = await self.user("agent", 1)
        customers = [session.user for session in traffic.sessions] + absent[: sizes[1]]
        chats = await asyncio.gather(*(self.chat(agent, kind="direct", user=c) for c in customers))
        traffic.agent_chats = [
            Chat(chat, [session], "agent")
            for chat, session in zip(chats, traffic.sessions, strict=False)
        ]

    async def add_thread(self, traffic: Traffic, absent: list[str]) -> None:
        writers = traffic.sessions[:WRITERS_IN_THREAD]
        owner, *others = followers = [session.user for session in writers] + absent
        chat = await self.chat({"user": owner}, kind="group", members=others)
        path = f"/v1/chats/{chat}"
        post = await self.call("POST", f"{path}/messages", {"text": "Comments?"}, self.key, owner)
        path, body = f"{path}/threads/{post['seq']}", {"following": True}
        await asyncio.gather(*(self.call("PUT", path, body, self.key, one) for one in followers))
        traffic.thread_chat, traffic.thread = Chat(chat, writers, "reply"), post["seq"]

    def sample_memory(self) -> None:
        """Leaves out the mapped files, which the system can take back."""
        for node in NODES:
            size = memory_mib(self.running[node].pid, "RssAnon")
            self.memory[node].append((time.monotonic(), size))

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
        cluster.sample_memory()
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


def print_iterations(cluster: MixedCluster, node: int, start: float, end: float) -> int:
    """Returns the number of iterations over the maximum."""
    recorded = read_iterations(cluster.folder / f"iterations-{node}")
    own = [one for one in recorded if start <= one.began <= end]
    if not own:
        sys.exit(f"n{node + 1} has recorded no iteration: see whether iterations.c has its waits")
    counts = {
        limit: sum(one.cpu_seconds > limit for one in own)
        for limit in (ITERATION_SECONDS_MAXIMUM, ITERATION_SECONDS_WANTED, 0.001)
    }
    figures = (f"{count} over {1000 * limit:.0f} ms" for limit, count in counts.items())
    print(f"n{node + 1}, iterations by CPU time: {', '.join(figures)}. The longest:")
    functions = Functions(cluster.running[node].pid)
    for one in sorted(own, key=lambda one: -one.cpu_seconds)[:5]:
        when = f"{1000 * one.cpu_seconds:.1f} ms at {one.began - start:.1f} s"
        print(f"  {when}: {functions.describe(one)}")
    return counts[ITERATION_SECONDS_MAXIMUM]


def print_memory(cluster: MixedCluster, node: int) -> None:
    """Memory rises and falls with the flushes, so two single samples would not show a trend."""
    samples = cluster.memory[node]
    times, sizes = zip(*samples[(len(samples) - 1) // 2 :], strict=True)
    middle = len(sizes) // 2
    third, fourth = statistics.median(sizes[:middle]), statistics.median(sizes[middle:])
    trend = 60 * statistics.linear_regression(times, sizes).slope
    print(
        f"n{node + 1}, memory in the second half: {min(sizes):.0f} to {max(sizes):.0f} MiB, medians"
        f" of its halves {third:.0f} and {fourth:.0f} MiB, trend {trend:+.1f} MiB a minute"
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
    for (kind, sent), arrived in zip(traffic.probes, sink.probes, strict=True):
        if arrived:
            waits.add(kind, sent, arrived)
        else:
            waits.errors[f"{kind}: did not come"] += 1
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
        if count := print_iterations(cluster, node, start, end):
            limit = f"{1000 * ITERATION_SECONDS_MAXIMUM:.0f} ms"
            failures.append(f"n{node + 1} had {count} iterations over {limit}")
    for node in NODES:
        print_memory(cluster, node)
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
    parser.add_argument("--followers", type=int, default=3000, help="of the large thread (3000)")
    parser.add_argument("--chats", type=int, default=10_000, help="of the agent (10000)")
    options = parser.parse_args()
    if options.seconds < BURST_SECONDS or options.accounts < 10:
        parser.error(f"the least sizes are {BURST_SECONDS} seconds and 10 accounts")
    if not WRITERS_IN_THREAD <= options.followers <= 10_000:
        parser.error(f"--followers must be from {WRITERS_IN_THREAD} to 10000")
    if not ONLINE_COUNT <= options.chats <= 10_000:
        parser.error(f"--chats must be from {ONLINE_COUNT} to 10000")
    if not COMPILER or not shutil.which("nm"):
        sys.exit("the load needs a C compiler and nm")
    # The logs and the snapshots need about 1 GiB on each node.
    needed = len(NODES) * (options.seconds * UPLOAD_BYTES + (1 << 30))
    if shutil.disk_usage(tempfile.gettempdir()).free < needed:
        sys.exit(f"the load needs {needed / 1e9:.0f} GB in {tempfile.gettempdir()}")
    files_maximum = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_maximum, files_maximum))
    with Sink(probes_count(options.seconds)) as sink:
        exit_on_signals()
        with MixedCluster(options) as cluster, cluster.showing_its_log():
            cluster.prepare(sink)
            if failures := asyncio.run(measure(cluster, sink)):
                sys.exit("\n".join(f"failed: {failure}" for failure in failures))


if __name__ == "__main__":
    main()
