"""Clients that repeat refused messages offer one group three times its capacity for a minute.

They connect to the group's leader, or only to two gateways without replicas. The three voters are
slowed alike, so that one load program stands for many, and no voter is a better leader than
another. It takes about two minutes, and needs a C compiler.

The group must acknowledge 0.7 of its best rate, keep its leaders and the order, and recover within
10 s after the backlog.
"""

import argparse
import json
import math
import os
import pathlib
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import NO_SPLITS_BY_SIZE
from load_shedding import GATEWAY, MEMORY_MIB_MAXIMUM
from storms import WatchedCluster, conclude, elections, fences, peak_mib

VOTERS_COUNT, GATEWAYS_COUNT = 3, 2
MESSAGE_GROUP = 100
# The unacknowledged messages at which a client writes no new one.
IN_FLIGHT = 64


class SlowCluster(WatchedCluster):
    def __init__(self, slowdown: int) -> None:
        size = VOTERS_COUNT + GATEWAYS_COUNT
        super().__init__(size, shards=1, gateway=GATEWAY, controller=NO_SPLITS_BY_SIZE)
        for node in self.nodes[VOTERS_COUNT:]:
            node["roles"] = ["gateway"]
        self.save()
        self.library = self.folder / "slow_processor.so"
        source = pathlib.Path(__file__).with_name("slow_processor.c")
        flags = ["-shared", "-fPIC", f"-DSLOWDOWN={slowdown}"]
        subprocess.run(["cc", *flags, source, "-o", self.library, "-ldl"], check=True)

    def environment(self, node: int) -> dict[str, str] | None:
        return os.environ | {"LD_PRELOAD": str(self.library)} if node < VOTERS_COUNT else None


def probe(cluster: SlowCluster, load: subprocess.Popen[str]) -> dict[str, float]:
    """Asks each node's /readyz on new connections, as a load balancer does, until the load ends."""
    figures = {"unready": 0.0, "admin_probe_ms": 0.0, "client_probe_ms": 0.0}
    while load.poll() is None:
        for node in cluster.running:
            for port in ["admin", "client"]:
                start = time.monotonic()
                figures["unready"] += cluster.ask("/readyz", port=port, node=node)[0] != 200
                name = f"{port}_probe_ms"
                figures[name] = max(figures[name], 1000 * (time.monotonic() - start))
        time.sleep(0.5)
    return figures


def measure(cluster: SlowCluster, options: argparse.Namespace) -> dict[str, float]:
    cluster.await_preferred_leaders()
    groups = cluster.order("groups")
    leader = next(group["leader"] for group in groups if group["group"] == MESSAGE_GROUP)
    gateways = ",".join(str(node["id"]) for node in cluster.nodes[VOTERS_COUNT:])
    place = leader if options.place == "leader" else gateways
    words = f"--at {place} --connections {options.connections} --seconds {options.seconds}"
    words += f" --in-flight {IN_FLIGHT}"
    command = cluster.command("chatbench", "--json", "retry-storm", *words.split())
    start_ms = 1000 * time.time()
    load = cluster.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
    cluster.callback(load.kill)
    probes = probe(cluster, load)
    output = load.communicate()[0]
    if not output:
        sys.exit(f"chatbench ended with {load.returncode}")
    events = [event for event in cluster.events() if event["time"] >= start_ms]
    figures: dict[str, float] = json.loads(output) | probes
    return figures | {
        "elections": len(elections(events)),
        "fences": len(fences(events)),
        "peak_mib": peak_mib(cluster),
    }


def judge(figures: dict[str, float], connections: int) -> dict[str, bool]:
    harmed = sum(figures[name] for name in ["lost", "doubled", "changed", "reordered"])
    triple = 0.95 * 3 * figures["best_s"]
    # Clients may send less than they want to only because the nodes leave their queues full.
    was_sent = figures["sends_s"] >= triple or figures["backlog"] >= connections * IN_FLIGHT / 2
    probe_ms = max(figures["admin_probe_ms"], figures["client_probe_ms"])
    return {
        "three times the best rate was offered": figures["messages_s"] >= triple and was_sent,
        "messages were refused and repeated": figures["refused_s"] > 0,
        "0.7 of the best rate is acknowledged": figures["ops_s"] >= 0.7 * figures["best_s"],
        "no election other than a transfer": figures["elections"] == 0,
        "no node is fenced, and each stays ready": figures["fences"] + figures["unready"] == 0,
        "/readyz answers within 1 s on both ports": probe_ms < 1000,
        "no connection is lost": figures["reconnects"] == 0,
        f"each node stays under {MEMORY_MIB_MAXIMUM} MiB": figures["peak_mib"] < MEMORY_MIB_MAXIMUM,
        "normal latency within 10 s after the backlog": figures.get("recovery_us", math.inf) <= 1e7,
        "each message is acknowledged in the end": figures["unanswered"] == 0,
        "nothing is lost, doubled or reordered": harmed == 0,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("place", choices=["leader", "gateways"], help="where the clients connect")
    parser.add_argument("--seconds", type=int, default=60, help="the length of the overload (60)")
    parser.add_argument("--connections", type=int, default=1000, help="the clients (1000)")
    parser.add_argument("--slowdown", type=int, default=5, help="of the voters' processors (5)")
    options = parser.parse_args()
    with SlowCluster(options.slowdown) as cluster, cluster.showing_its_log():
        cluster.start()
        figures = measure(cluster, options)
        conclude(figures, judge(figures, options.connections))


if __name__ == "__main__":
    main()
