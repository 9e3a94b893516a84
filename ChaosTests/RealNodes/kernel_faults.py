"""Three nodes in network namespaces, whose leader the kernel cuts off. Run it as root.

Clients write at the majority, and at once read at the old leader. `chaos check` judges the history.

usage: python3 -B ChaosTests/RealNodes/kernel_faults.py [--programs DIR] [--faults N]

It needs `ip`, `nft` and util-linux. The run fails unless the majority elects new leaders, each
client succeeds before, during and after the fault, and `chaos check` finds the history
linearizable. The election timeout is 1 to 2 s, so that a slow machine also reads before the old
leader steps down.
"""

import argparse
import contextlib
import json
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from types import FrameType

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.namespaces import CLIENT_ADDRESS, Fault, NamespaceCluster, Network, obstacle
from harness.nodes import PROGRAMS, attempts
from harness.recording import History, RecordedChat, RecordedZnode

NODES = range(3)
# The groups of the znodes and of the chat.
GROUPS = [0, 100]
# After a reset, the followers elect a leader before the old one steps down. So a stale
# read is most likely then.
FAULTS = [Fault.RESET, Fault.DROP, Fault.RESET, Fault.UNREACHABLE, Fault.RESET, Fault.LINK_DOWN]
# Longer than the defaults, so that a slow machine also reads before the old leader steps down.
TIMEOUTS = {
    "electionTimeoutMillisecondsMinimum": 1000,
    "electionTimeoutMillisecondsMaximum": 2000,
    "quorumTimeoutMilliseconds": 1500,
}
# Each client must succeed so often before, during and after each fault.
SUCCESSES_MINIMUM = 3
# These bound the load and the history. A client that reaches the maximum in one fault fails.
PAUSE_SECONDS, WRITES_MAXIMUM = 0.05, 3000
WAIT_SECONDS, RUN_SECONDS_MAXIMUM = 45, 600
CHECKERS = ["Linearizable", "ZnodesAreLinearizable"]
ENDING_SIGNALS = [signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGALRM]


class SteeredCluster(NamespaceCluster):
    """Runs the programs under test, and has its leaders where the test wants them."""

    def __init__(self, network: Network, programs: Path) -> None:
        self.programs_folder = programs
        trusted = [f"{CLIENT_ADDRESS}/32"]
        super().__init__(network, shards=1, raft=TIMEOUTS, trustedNetworks=trusted)
        self.programs = dict.fromkeys(NODES, programs)

    def command(self, program: str, *arguments: str) -> list[str | Path]:
        command: list[str | Path] = super().command(self.programs_folder / program, *arguments)
        return command

    def needs_order(self, node: int, program: str) -> bool:
        return True

    def terms_led_by(self, node: int) -> dict[int, int]:
        """The term of each group of `GROUPS` that the node leads."""
        status, text = self.ask("/admin/v1/groups", node=node)
        assert status == 200, text
        rows = [row for row in json.loads(text) if row["group"] in GROUPS]
        return {row["group"]: row["term"] for row in rows if row["role"] == "leader"}

    def make_leader(self, node: int) -> dict[int, int]:
        """Returns the terms in which the node leads all `GROUPS`."""
        for _ in attempts(f"n{node + 1} lead", WAIT_SECONDS):
            terms = self.terms_led_by(node)
            if len(terms) == len(GROUPS):
                break
            for group in set(GROUPS) - set(terms):
                self.run("clusterctl", "group", "transfer", f"g{group}", f"n{node + 1}")
        return terms

    def has_elected(self, majority: list[int], old_terms: dict[int, int]) -> bool:
        led = [item for node in majority for item in self.terms_led_by(node).items()]
        return {group for group, term in led if term > old_terms[group]} == set(GROUPS)


@dataclass
class Client:
    """Writes at one node, and after each acknowledgement reads at the old leader."""

    target: RecordedChat | RecordedZnode
    writes_at: int
    reads_at: int
    # A write counts after its read has ended, with or without an answer.
    writes_count: int = 0
    reads_count: int = 0

    def run(self, stop: threading.Event) -> None:
        for _ in range(WRITES_MAXIMUM):
            if self.target.write(self.writes_at):
                self.reads_count += self.target.read(self.reads_at)
                self.writes_count += 1
            if stop.wait(PAUSE_SECONDS):
                return
        raise AssertionError(f"one fault took more than {WRITES_MAXIMUM} writes")


class Load(contextlib.ExitStack):
    """While it is entered, each client runs in a thread."""

    def __init__(self, clients: list[Client]) -> None:
        super().__init__()
        self.clients = clients
        stop = threading.Event()
        threads = self.enter_context(ThreadPoolExecutor(len(clients)))
        self.callback(stop.set)
        self.runs = [threads.submit(client.run, stop) for client in clients]

    def raise_failures(self) -> None:
        for run in self.runs:
            if run.done():
                run.result()

    def wait_until(self, what: str, condition: Callable[[], bool]) -> None:
        for _ in attempts(what, WAIT_SECONDS):
            self.raise_failures()
            if condition():
                return

    def await_successes(self, what: str, count: Callable[[Client], int]) -> None:
        goals = [(client, count(client) + SUCCESSES_MINIMUM) for client in self.clients]
        self.wait_until(what, lambda: all(count(client) >= goal for client, goal in goals))


def cut_off(cluster: SteeredCluster, chat: RecordedChat, leader: int, fault: Fault) -> None:
    history, majority = chat.history, [node for node in NODES if node != leader]
    znodes = {node: RecordedZnode(cluster, history, f"writer at n{node + 1}") for node in majority}
    clients = [Client(target, node, leader) for node in majority for target in (chat, znodes[node])]
    with Load(clients) as load:
        load.await_successes("reads before the fault", lambda client: client.reads_count)
        terms = cluster.make_leader(leader)
        load.await_successes("reads at the leader", lambda client: client.reads_count)
        print(f"{history.nanoseconds() / 1e9:5.1f} s  n{leader + 1}: {fault.value}", flush=True)
        with cluster.network.isolating(leader, fault):
            load.wait_until("a change of leader", lambda: cluster.has_elected(majority, terms))
            load.await_successes("writes at the majority", lambda client: client.writes_count)
        load.await_successes("reads after the fault", lambda client: client.reads_count)
    load.raise_failures()
    for znode in znodes.values():
        znode.close()


def repeat_until_done(what: str, action: Callable[[int], bool], node: int) -> None:
    for _ in attempts(f"{what} at n{node + 1}", WAIT_SECONDS):
        if action(node):
            return


def record(cluster: SteeredCluster, history: History, faults_count: int) -> None:
    cluster.start()
    anna = cluster.register("anna")
    chat = RecordedChat(cluster, history, anna, cluster.create(anna))
    with contextlib.closing(RecordedZnode(cluster, history, "last reader")) as znode:
        repeat_until_done("a new znode", znode.create, 0)
        for number in range(faults_count):
            # Each pass over the faults begins at another node.
            passes, position = divmod(number, len(FAULTS))
            cut_off(cluster, chat, (passes + position) % len(NODES), FAULTS[position])
        for node in NODES:
            repeat_until_done("the whole chat", chat.read_to_end, node)
            repeat_until_done("the znode", znode.read, node)
    history.end()
    for op in ["send", "read", "znode-write", "znode-read"]:
        print(f"{op}: {history.counts[op, 'ok']} ok, {history.counts[op, 'info']} unknown")


def judge(folder: Path) -> None:
    """Without a log of faults and without locks, `chaos check` ends with 3 at best."""
    (folder / "plan.json5").write_text(json.dumps({"nodes": len(NODES), "shards": 1}))
    result = subprocess.run([PROGRAMS / "chaos", "check", folder], capture_output=True, text=True)
    rows = [re.search(rf"^{name} +ok .*", result.stdout, re.MULTILINE) for name in CHECKERS]
    report = f"chaos check ended with {result.returncode}\n{result.stdout}{result.stderr}"
    assert result.returncode in (0, 3) and all(rows), report
    print(*(row[0] for row in rows if row), sep="\n")


@contextlib.contextmanager
def history_folder() -> Iterator[Path]:
    """The folder stays after a failure."""
    with tempfile.TemporaryDirectory() as folder:
        try:
            yield Path(folder)
        except Exception:
            copy = tempfile.mkdtemp(prefix="rookery-history-")
            shutil.copytree(folder, copy, dirs_exist_ok=True)
            print(f"the history is in {copy}")
            raise


def end_run(number: int, _: FrameType | None) -> None:
    """Unwinds the stack, which ends the nodes. No second signal interrupts that."""
    for other in ENDING_SIGNALS:
        signal.signal(other, signal.SIG_IGN)
    if number == signal.SIGALRM:
        raise AssertionError(f"the run took more than {RUN_SECONDS_MAXIMUM} s")
    sys.exit(128 + number)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--programs",
        type=Path,
        default=PROGRAMS,
        metavar="DIR",
        help="the chatnode and clusterctl under test (default: those beside chaos)",
    )
    parser.add_argument(
        "--faults", type=int, default=12, choices=range(1, 37), metavar="N", help="1 to 36"
    )
    options = parser.parse_args()
    under_test = [options.programs / name for name in ["chatnode", "clusterctl"]]
    for file in [PROGRAMS / "chaos", *under_test]:
        if not file.is_file():
            parser.error(f"{file} is missing")
    return options


def main() -> None:
    options = parse_options()
    for number in ENDING_SIGNALS:
        signal.signal(number, end_run)
    signal.alarm(RUN_SECONDS_MAXIMUM)
    if reason := obstacle():
        print(f"skipped: {reason}")
        return
    cluster = SteeredCluster(Network(len(NODES)), options.programs.resolve())
    with cluster, cluster.showing_its_log(), history_folder() as folder:
        with open(folder / "history.jsonl", "w") as file:
            record(cluster, History(file), options.faults)
        for node, process in cluster.running.items():
            assert process.poll() is None, f"n{node + 1} has ended"
        cluster.kill_all()
        judge(folder)


if __name__ == "__main__":
    main()
