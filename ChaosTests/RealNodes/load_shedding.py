"""Offers three nodes twice their capacity for a minute, and checks that they shed the excess.

It takes about two minutes, and needs two idle processors. The nodes share one. The load program
has the other, because it must be able to offer more than they can take.

The cluster must keep 0.8 of its best rate, a p99 under 1 s and its leaders, and recover within 5 s.
"""

import argparse
import collections
import json
import math
import os
import pathlib
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import NO_SPLITS_BY_SIZE, Cluster, attempts
from storms import conclude, peak_mib

# The load program creates its users over a few connections, and keeps them at any node.
GATEWAY = {
    "messagesPerSecond": 100_000,
    "messagesBurst": 100_000,
    "passwordJobsMaximum": 100_000,
    "admissionsPerSecondMaximum": 0,
    "goawayPerSecondMaximum": 0,
}
MEMORY_MIB_MAXIMUM = 512


def total(cluster: Cluster, prefix: str) -> float:
    """The sum of a metric over all labels and nodes."""
    samples = (sample for node in cluster.running for sample in cluster.metrics(node).items())
    return sum(value for name, value in samples if name.startswith(prefix))


def measure(cluster: Cluster, options: argparse.Namespace) -> dict[str, float]:
    # A new cluster first moves its leaderships, and each move counts as an election.
    for _ in attempts("evenly spread leaders"):
        groups = cluster.order("groups")
        counts = collections.Counter(group["leader"] for group in groups)
        is_even = max(counts.values()) <= math.ceil(len(groups) / len(cluster.running))
        if is_even and all(group["leader"] == group["preferred"] for group in groups):
            break
    elections = total(cluster, "elections_total")
    load = f"--rate {options.rate} --overload {options.factor} --seconds {options.seconds}"
    command = cluster.command("chatbench", "--json", "messenger", "direct", *load.split())
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        sys.exit(f"chatbench failed: {done.stdout}")
    return json.loads(done.stdout) | {
        "elections": total(cluster, "elections_total") - elections,
        "shed": total(cluster, "shed_total"),
        "overloaded_nodes": total(cluster, "overloaded"),
        "peak_mib": peak_mib(cluster),
    }


def judge(figures: dict[str, float], factor: int) -> dict[str, bool]:
    return {
        "the load was offered": figures["messages_s"] >= 0.95 * factor * figures["capacity_s"],
        "the nodes shed load": figures["shed"] > 0,
        "0.8 of the best rate is acknowledged": figures["ops_s"] >= 0.8 * figures["best_s"],
        "the p99 of accepted messages is under 1 s": figures["p99_us"] < 1_000_000,
        "no election": figures["elections"] == 0,
        "no connection is lost": figures["reconnects"] == 0,
        "each accepted message arrives once": figures["lost"] + figures["doubled"] == 0,
        f"each node stays under {MEMORY_MIB_MAXIMUM} MiB": figures["peak_mib"] < MEMORY_MIB_MAXIMUM,
        "back to normal within 5 s": figures["recovered"] == 1 and not figures["overloaded_nodes"],
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--factor", type=int, default=2, help="the multiple of the capacity (2)")
    parser.add_argument("--seconds", type=int, default=60, help="the length of the overload (60)")
    parser.add_argument("--rate", type=int, default=1500, help="the first rate to try (1500)")
    options = parser.parse_args()
    processors = sorted(os.sched_getaffinity(0))
    if len(processors) < 2:
        print("skipped: needs two processors")
        return
    with Cluster(3, gateway=GATEWAY, controller=NO_SPLITS_BY_SIZE) as cluster:
        # Child processes inherit the affinity.
        os.sched_setaffinity(0, processors[:1])
        cluster.start()
        os.sched_setaffinity(0, processors[-1:])
        with cluster.showing_its_log():
            figures = measure(cluster, options)
            conclude(figures, judge(figures, options.factor))


if __name__ == "__main__":
    main()
