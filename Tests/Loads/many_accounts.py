"""Measures many accounts in several membership groups. Run it on a quiet machine.

split:  splits 200,000 accounts under load; prints the longest call and the longest send.
memory: restarts a million accounts in one group on 3 nodes five times, after kills and stops, and
        compares each peak of memory with that of a start from complete snapshots. Then it restarts
        them in 8 groups on 6 nodes. It prints the times of the starts, and each node's memory.
accepted: the same accounts on 3 nodes, but without chat requests and with the default splits.
        It prints the number of membership groups, the times of two starts, and each node's memory.
costs:  prints the costs that `clusterctl plan` calculates with.

Except in `costs`, each account is in five group chats of ten. ROOKERY_PROGRAMS may name a folder
with other programs.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import pathlib
import random
import re
import subprocess
import sys
import threading
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from common import Client, memory_mib, processor_seconds
from harness import nodes
from harness.chatting import ChatCluster
from harness.nodes import attempts
from harness.steady_load import Hook, Load

MIB = 1 << 20
MEMBERSHIPS = 5
CHAT_MEMBERS = 10
CREATORS = 64
CALLERS = 4
# The controller waits 5 s before each split, and longer after a start.
SPLIT_PAUSE_SECONDS = 20
SAVED_SNAPSHOT = re.compile(r" n(\d+) g(\d+) saved snapshot at index (\d+)")
RECOVERED = re.compile(
    r" n(\d+) g(\d+) recovered at term \d+: (?:snapshot at index (\d+), )?log up to index (\d+)"
)
# A stop and an election add a few entries to a log, even behind the newest snapshot.
COMPLETE_REPLAY_MAXIMUM = 50
# The limits of cluster-configs/bench.json5.
GATEWAY = {
    "connectionsMaximum": 19_000,
    "messagesPerSecond": 0,
    "messagesBurst": 1_000_000,
    "outstandingMaximum": 100_000,
    "waitingMaximum": 100_000,
    "passwordJobsMaximum": 100_000,
    "admissionsPerSecondMaximum": 0,
    "goawayPerSecondMaximum": 0,
}


def bench(cluster: nodes.Cluster, *words: object) -> dict[str, float]:
    command = cluster.command("chatbench", "--json", *map(str, words))
    return dict(json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout))


def fill(cluster: nodes.Cluster, count: int, memberships: int = MEMBERSHIPS) -> dict[str, float]:
    """Makes the data of the case `accounts1000000x5`. Returns the figures of chatbench."""
    began = time.monotonic()
    figures = bench(
        cluster, "accounts", "--connections", 256, "--count", count, "--memberships", memberships
    )
    print(
        f"filled in {time.monotonic() - began:.0f} s:"
        f" {count:,} accounts, {count * memberships:,} memberships",
        flush=True,
    )
    return figures


class Cluster(ChatCluster):
    def __init__(self, **sections):
        usual = {"shards": 4, "gateway": GATEWAY, "history": {}, "chats": {"membersMaximum": 1000}}
        super().__init__(3, **usual | {"controller": nodes.NO_SPLITS_BY_SIZE} | sections)

    def shut_down(self):
        self.stop(*self.running, seconds=300)

    def groups(self, kind):
        return [row for row in self.order("groups") if row["kind"] == kind]

    def log_entries(self):
        return sum(row["commit"] for row in self.groups("membership") + self.groups("messages"))

    def start_again(self, user):
        """Returns the seconds until all nodes are ready and the account can be read."""
        began = time.monotonic()
        self.launch()
        self.order("status", "--wait", 300)
        for _ in attempts(f"the account {user}"):
            if self.run("clusterctl", "user", "show", "--id", str(user)).returncode == 0:
                return time.monotonic() - began

    def resident_bytes(self):
        """Of each node, after followers have had time to apply their logs."""
        time.sleep(3)
        sizes = []
        for _, process in sorted(self.running.items()):
            words = pathlib.Path(f"/proc/{process.pid}/status").read_text().split()
            sizes.append(int(words[words.index("VmRSS:") + 1]) * 1024)
        return sizes

    def snapshot_bytes(self):
        """Of n1's membership group, and of its message groups. A stop writes the snapshots."""
        self.shut_down()
        sizes = [sum(self.on_disk(0, f"snapshot-{group}-")) for group in (1, 100, 101, 102, 103)]
        self.start()
        return sizes[0], sum(sizes[1:])


class Calls:
    """Users who log in, read a profile and change members, with all repeats in a call's time."""

    def __init__(self, cluster):
        self.cluster, self.waits, self.is_over = cluster, [], threading.Event()
        self.users = [cluster.register(f"caller{number}") for number in range(CALLERS)]
        self.chats = [cluster.create(user) for user in self.users]

    def call(self, *request):
        began = time.monotonic()
        for _ in attempts(f"success of {request[1:3]}"):
            status, answer = self.cluster.call(*request)
            if status != 504:
                break
        assert status < 300, (request[1:3], answer)
        self.waits.append((began, time.monotonic()))
        time.sleep(0.05)

    def work(self, number):
        user, chat = self.users[number], self.chats[number]
        log_in = {"name": f"caller{number}", "password": nodes.PASSWORD}
        while not self.is_over.is_set():
            other = random.choice([one for one in self.users if one is not user])["user"]
            self.call(None, "POST", "/v1/sessions", log_in | {"device": user["device"]})
            self.call(user, "PUT", f"/v1/chats/{chat}/members/{other}")
            self.call(user, "GET", f"/v1/users?ids={other}")
            self.call(user, "DELETE", f"/v1/chats/{chat}/members/{other}")

    @contextlib.contextmanager
    def running(self):
        with concurrent.futures.ThreadPoolExecutor(CALLERS) as threads:
            tasks = [threads.submit(self.work, number) for number in range(CALLERS)]
            try:
                yield
            finally:
                self.is_over.set()
        for task in tasks:
            task.result()

    def report(self, name, began, ended):
        waits = [end - start for start, end in self.waits if end > began and start < ended]
        print(f"calls {name}: {len(waits)}, longest {1000 * max(waits):.0f} ms")


def split(options):
    hook = Hook()
    with Cluster() as cluster, cluster.showing_its_log():
        cluster.start()
        fill(cluster, options.accounts or 200_000)
        # The hook comes after the filling, so that it need not read all those chats.
        cluster.shut_down()
        cluster.settings["hooks"] = hook.settings
        cluster.save()
        cluster.run("clusterctl", "secrets", "create").check_returncode()
        cluster.start()
        calls = Calls(cluster)
        with Load(cluster, hook, options.clients) as load, calls.running():
            began = time.monotonic()
            with load.phase("before the split"):
                time.sleep(5)
            middle = time.monotonic()
            with load.phase("split, and 5 s after it"):
                cluster.split(1)
                time.sleep(5)
        calls.report("before the split", began, middle)
        calls.report("from the split on", middle, time.monotonic())
        print("wanted: no call over 3000 ms, no send over 1000 ms")


def grow(cluster):
    """From one membership group on 3 nodes to 8 on 6. Small groups move faster, so splits lead."""
    began, groups = time.monotonic(), [1]
    while len(groups) < 8:
        groups += cluster.split(groups.pop(0), seconds=600)
    print(f"split into 8 groups in {time.monotonic() - began:.0f} s", flush=True)
    began = time.monotonic()
    for _ in range(3):
        cluster.join()
    for _ in attempts("six nodes with equal shares", 1200):
        time.sleep(1)
        rows = cluster.control("node", "list") or []
        # Each has 4 of the 24 replicas of accounts, and 2 of the 12 of messages.
        stored = [{*row["replicas"]} - {0} for row in rows]
        shares = [(len(own), len(own & {*groups})) for own in stored]
        if shares == [(6, 4)] * 6 and not any(row["waits_for"] for row in rows):
            break
    print(f"spread over 6 nodes in {time.monotonic() - began:.0f} s", flush=True)


@dataclasses.dataclass
class Start:
    """A start of all nodes. The lists have an item for each node, and the keys are groups."""

    seconds: float
    peak_mib: list[float]
    snapshots: list[dict[int, int]]
    replayed: list[dict[int, int]]
    saved: list[list[tuple[int, int]]]

    @property
    def is_from_complete_snapshots(self) -> bool:
        """A new snapshot would raise the peak. The small system group g0 does not matter."""
        replays = (count for own in self.replayed for group, count in own.items() if group)
        has_saved = any(group for own in self.saved for group, _ in own)
        return max(replays) <= COMPLETE_REPLAY_MAXIMUM and not has_saved

    def show(self, name: str) -> None:
        print(f"{name}: {self.seconds:.1f} s")
        for node, peak in enumerate(self.peak_mib):
            groups = (
                f"g{group} {index}+{self.replayed[node][group]}"
                for group, index in sorted(self.snapshots[node].items())
            )
            saved = ", ".join(f"g{group} {index}" for group, index in self.saved[node])
            print(f"  n{node + 1}: VmHWM {peak:.0f} MiB; snapshot+replayed: {', '.join(groups)}")
            print(f"      new snapshots: {saved or 'none'}", flush=True)


def await_rest(cluster: Cluster) -> None:
    """A node is ready before its followers have replayed their logs, or saved their snapshots."""
    processes, quiet_seconds = [process.pid for process in cluster.running.values()], 0
    for _ in attempts("nodes at rest", 600):
        used = processor_seconds(processes)
        time.sleep(1)
        is_writing = any(any(cluster.data(one).glob("snapshot-*.*")) for one in cluster.running)
        is_quiet = processor_seconds(processes) - used < 0.2 and not is_writing
        quiet_seconds = quiet_seconds + 1 if is_quiet else 0
        if quiet_seconds == 2:
            return


def measure_start(cluster: Cluster, user: int) -> Start:
    known = len(cluster.log())
    seconds = cluster.start_again(user)
    await_rest(cluster)
    peaks = [memory_mib(process.pid, "VmHWM") for _, process in sorted(cluster.running.items())]
    start = Start(seconds, peaks, [{} for _ in peaks], [{} for _ in peaks], [[] for _ in peaks])
    log = cluster.log()[known:]
    for node, group, index, last in RECOVERED.findall(log):
        start.snapshots[int(node) - 1][int(group)] = int(index or 0)
        start.replayed[int(node) - 1][int(group)] = int(last) - int(index or 0)
    for node, group, index in SAVED_SNAPSHOT.findall(log):
        start.saved[int(node) - 1].append((int(group), int(index)))
    return start


def start_from_complete_snapshots(cluster: Cluster, user: int) -> Start:
    """A stop saves no snapshot for a short log, so a start with another setting saves them."""
    for _ in range(4):
        cluster.shut_down()
        cluster.settings["replication"] = {"snapshotLogEntries": 1}
        cluster.save()
        measure_start(cluster, user)
        cluster.shut_down()
        del cluster.settings["replication"]
        cluster.save()
        start = measure_start(cluster, user)
        if start.is_from_complete_snapshots:
            return start
        start.show("no reference, because of its replay or its new snapshots")
    sys.exit("no start came from complete snapshots")


def compare_peaks(starts: dict[str, Start], reference: Start) -> None:
    reference.show("reference, from complete snapshots")
    largest = 0.0
    for name, start in starts.items():
        ratios = [a / b for a, b in zip(start.peak_mib, reference.peak_mib, strict=True)]
        print(f"peak / reference, {name}:", *(f"{ratio:.2f}" for ratio in ratios))
        largest = max(largest, *ratios)
    print(f"largest peak / reference: {largest:.2f} (wanted: 1.2)", flush=True)


def memory(options):
    def report(name):
        sizes = cluster.resident_bytes()
        print(f"{name}: MiB of each node:", *(size // MIB for size in sizes), flush=True)
        return sizes

    def restart(end: str) -> float:
        {"kill": cluster.kill_all, "stop": cluster.shut_down}[end]()
        name = f"start {len(starts) + 1} ({end})"
        starts[name] = measure_start(cluster, count)
        starts[name].show(name)
        return starts[name].seconds

    starts: dict[str, Start] = {}
    count = options.accounts or 1_000_000
    with Cluster() as cluster, cluster.showing_its_log():
        cluster.start()
        figures = fill(cluster, count)
        print(f"account_memory_bytes {figures['account_bytes']:.0f}")
        print(f"memory of a membership: {figures['membership_bytes']:.0f} bytes")
        entries = cluster.log_entries()
        crash = restart("kill")
        grown = cluster.log_entries() - entries
        stop = restart("stop")
        print(
            f"start after SIGKILL {crash:.1f} s, after a stop {stop:.1f} s: {crash / stop:.2f}"
            f" times (wanted: 1.5); the logs grew by {grown} entries (wanted: under 1000)"
        )
        one = report("1 group on 3 nodes")
        for end in "kill", "stop", "kill":
            restart(end)
        compare_peaks(starts, start_from_complete_snapshots(cluster, count))
        if options.no_growth:
            return
        grow(cluster)
        cluster.shut_down()
        print(f"start of 6 nodes after a stop: {cluster.start_again(count):.1f} s")
        eight = report("8 groups on 6 nodes")
        print(f"largest after / smallest before: {max(eight) / min(one):.2f} (wanted: 0.7)")


def user_ids(cluster: Cluster) -> list[str]:
    """In ascending order."""
    words = cluster.command("clusterctl", "user", "list", "--all", "--limit", "1000", "--json")
    pages = subprocess.run(words, stdout=subprocess.PIPE, check=True).stdout.splitlines()
    return [one["user"] for page in pages for one in json.loads(page)["accounts"]][::-1]


def create_accepted_chats(cluster: Cluster, users: list[str]) -> None:
    """Makes the chats of `fill` with a server key, so they are not chat requests."""
    creation = cluster.run("clusterctl", "key", "create", "bench", "--may", "users,members")
    creation.check_returncode()
    firsts = range(0, len(users) * MEMBERSHIPS, CHAT_MEMBERS)

    def create_share(share: int) -> None:
        client = Client(cluster.address("client", share % 3)[1], creation.stdout.strip())
        for first in firsts[share::CREATORS]:
            owner, *others = (users[n % len(users)] for n in range(first, first + CHAT_MEMBERS))
            client.call("POST", "/v1/chats", {"kind": "group", "members": others}, behalf=owner)

    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(CREATORS) as threads:
        list(threads.map(create_share, range(CREATORS)))
    print(f"created {len(firsts):,} chats in {time.monotonic() - began:.0f} s", flush=True)


def settled_groups(cluster: Cluster) -> set[int]:
    """Waits until no group has split for a while, and returns the groups."""
    groups: set[int] = set()
    while groups != (latest := {row["group"] for row in cluster.order("groups")}):
        groups = latest
        time.sleep(SPLIT_PAUSE_SECONDS)
        await_rest(cluster)
    return groups


def start_without_splits(cluster: Cluster, user: int) -> Start:
    """A stop saves snapshots, whose sizes can cause splits. Restarts until no group splits."""
    for _ in range(8):
        groups = settled_groups(cluster)
        cluster.shut_down()
        start = measure_start(cluster, user)
        if groups == settled_groups(cluster):
            return start
    sys.exit("the groups do not stop splitting")


def accepted(options: argparse.Namespace) -> None:
    with Cluster(controller={}) as cluster, cluster.showing_its_log():
        cluster.start()
        fill(cluster, options.accounts or 1_000_000, memberships=0)
        users = user_ids(cluster)
        create_accepted_chats(cluster, users)
        cluster.kill_all()
        crash = measure_start(cluster, int(users[-1])).seconds
        stop = start_without_splits(cluster, int(users[-1])).seconds
        print(f"start after SIGKILL {crash:.1f} s, after a stop {stop:.1f} s")
        print("membership groups:", len(cluster.groups("membership")))
        print("MiB of each node:", *(size // MIB for size in cluster.resident_bytes()))
        # The controller leaves a group to the operator if it has grown too fast.
        print(cluster.run("clusterctl", "status").stdout)


def costs(options):
    # Early seals keep the entries out of the snapshots.
    with Cluster(history={"sealBytes": 8192}) as cluster, cluster.showing_its_log():
        cluster.start()
        users = [cluster.register(f"user{number}") for number in range(48)]
        pairs = list(itertools.combinations(users, 2))

        def talk(pair):
            body = {"kind": "direct", "user": pair[1]["user"]}
            cluster.post(pair[0], cluster.do(pair[0], "POST", "/v1/chats", body)["chat"], size=100)

        empty = cluster.snapshot_bytes()
        with concurrent.futures.ThreadPoolExecutor(8) as threads:
            list(threads.map(talk, pairs))
        with_chats = cluster.snapshot_bytes()
        count = options.accounts or 10_000
        fill(cluster, count, memberships=0)
        with_accounts = cluster.snapshot_bytes()
        print(f"snapshot of an account: {(with_accounts[0] - with_chats[0]) / count:.0f} bytes")
        for place, kind in enumerate(["membership", "message"]):
            size = (with_chats[place] - empty[place]) / len(pairs)
            print(f"snapshot of a direct chat in its {kind} group: {size:.0f} bytes", flush=True)
    with Cluster() as cluster, cluster.showing_its_log():
        cluster.start()
        for name, value in bench(cluster, "plan-costs", "--seconds", 5).items():
            print(name, value)


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    runs = {run.__name__: run for run in (split, memory, accepted, costs)}
    parser.add_argument("run", choices=runs)
    parser.add_argument("--accounts", type=int, help="another number of accounts")
    parser.add_argument("--clients", type=int, default=200, help="of split; five sends a second")
    parser.add_argument("--no-growth", action="store_true", help="of memory; end on 3 nodes")
    options = parser.parse_args()
    if (options.accounts is not None and options.accounts < 10) or options.clients < 2:
        parser.error("the least sizes are 10 accounts and 2 clients")
    runs[options.run](options)


if __name__ == "__main__":
    main()
