"""Measures how long deliveries pause on a node without a replica when a group loses its leader.

Four nodes have one message group with three replicas. A user posts without a break through a voter
that survives, and another one listens on the fourth node. The leader gets SIGKILL, or SIGSTOP for
a silent loss, which closes no connection. The run fails if a message reaches the listener only as
a gap.
"""

import argparse
import concurrent.futures
import itertools
import pathlib
import signal
import statistics
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from common import exit_on_signals
from harness import nodes
from harness.people import Device, Person

GROUP = 100
LOSSES = {"kill -9": signal.SIGKILL, "silent loss": signal.SIGSTOP}
# Longer than the silence after which a node looks for the leader by itself.
WATCHED_SECONDS = 4


def places(cluster: nodes.Cluster) -> tuple[int, int, int]:
    """The group's leader, another voter, and the node without a replica."""
    rows = cluster.order("node", "list")
    (leader,) = (row["node"] - 1 for row in rows if GROUP in row["leads"])
    (outside,) = (row["node"] - 1 for row in rows if GROUP not in row["replicas"])
    return leader, min(set(cluster.running) - {leader, outside}), outside


def post_until(end: float, sender: Person, chat: str) -> None:
    while time.monotonic() < end:
        # A post that meets the loss may end with `timeout`.
        sender.error_of_post(chat, "a")
    sender.post(chat, "last")


def longest_pause(cluster: nodes.Cluster, loss: signal.Signals) -> float:
    """In seconds, between two entries."""
    leader, voter, outside = places(cluster)
    sender, reader = Person(cluster, "sender", voter), Person(cluster, "reader", outside)
    chat, device = sender.group(reader), Device(reader)
    arrivals: list[float] = []
    with concurrent.futures.ThreadPoolExecutor() as threads:
        posts = threads.submit(post_until, time.monotonic() + WATCHED_SECONDS, sender, chat)
        while not arrivals or device.frames[-1].get("text") != "last":
            device.receive()
            assert device.frames[-1]["op"] != "gap", device.frames[-1]
            arrivals.append(time.monotonic())
            if len(arrivals) == 100:
                cluster.running[leader].send_signal(loss)
        posts.result()
    assert len(arrivals) > 100, "the posts ended before the loss"
    cluster.kill(leader)
    cluster.start()
    return max(later - earlier for earlier, later in itertools.pairwise(arrivals))


def main() -> None:
    parser = argparse.ArgumentParser("scripts/bench failover", description=__doc__)
    parser.add_argument("--rounds", type=int, default=9, help="of each kind of loss (9)")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("it takes at least one round")
    exit_on_signals()
    # The listener must stay on its node, whichever is its home node.
    gateway = {"messagesPerSecond": 0, "goawayPerSecondMaximum": 0}
    with nodes.Cluster(4, shards=1, gateway=gateway) as cluster:
        cluster.start()
        for name, loss in LOSSES.items():
            pauses = sorted(longest_pause(cluster, loss) for _ in range(options.rounds))
            median, listed = statistics.median(pauses), " ".join(f"{each:.3f}" for each in pauses)
            print(f"{name}: median {median:.3f} s, of {listed}", flush=True)


if __name__ == "__main__":
    main()
