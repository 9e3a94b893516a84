"""Three nodes with 18,000 connected clients are killed and start again. All clients must return.

It takes about a minute, and needs 19,000 file descriptors for one process.

No node may be fenced again, and each group must have only one election.
"""

import argparse
import json
import pathlib
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import NO_SPLITS_BY_SIZE
from storms import WatchedCluster, conclude, elections, fences, peak_mib

# The load program creates its users over a few connections. The limits on new sessions stay.
GATEWAY = {"messagesPerSecond": 100_000, "messagesBurst": 100_000}


def measure(cluster: WatchedCluster, connections: int) -> dict[str, float]:
    command = cluster.command("chatbench", "--json", "reconnect", "--connections", str(connections))
    pipe = subprocess.PIPE
    load = cluster.enter_context(subprocess.Popen(command, stdout=pipe, stderr=pipe, text=True))
    cluster.callback(load.kill)
    line = load.stderr.readline()
    if "restart all nodes now" not in line:
        sys.exit(f"chatbench failed: {line}")
    cluster.kill_all()
    start_ms = 1000 * time.time()
    cluster.launch()
    output, errors = load.communicate()
    if not output:
        sys.exit(f"chatbench failed: {errors}")
    cluster.await_preferred_leaders()

    events = [event for event in cluster.events() if event["time"] >= start_ms]
    unfenced = [event for event in events if event["event"] == "node.unfenced"]
    ready_ms = {event["node"]: event["time"] for event in reversed(unfenced)}
    elected = [event["group"] for event in elections(events)]
    figures: dict[str, float] = json.loads(output)
    reports = cluster.order("status", "--wait", 60)["nodes"]
    return figures | {
        "ready_ms": max(ready_ms.values()) - start_ms,
        "fences": sum(event["time"] > ready_ms[event["node"]] for event in fences(events)),
        "further_elections": len(elected) - len(set(elected)),
        "longest_turn_us": max(node["longest_turn_us"] for node in reports),
        "peak_mib": peak_mib(cluster),
    }


def judge(figures: dict[str, float], connections: int) -> dict[str, bool]:
    return {
        "all clients connect and sync again": figures["disconnected"] == figures["synced"]
        and figures["synced"] == connections,
        "each message of the outage arrives once": figures["lost"] + figures["doubled"] == 0,
        "no node is fenced again once it is ready": figures["fences"] == 0,
        "after the first election, leaders change by transfer": figures["further_elections"] == 0,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--connections", type=int, default=18_000, help="the clients (18000)")
    connections = parser.parse_args().connections
    cluster = WatchedCluster(3, gateway=GATEWAY, controller=NO_SPLITS_BY_SIZE)
    with cluster, cluster.showing_its_log():
        cluster.start()
        figures = measure(cluster, connections)
        conclude(figures, judge(figures, connections))


if __name__ == "__main__":
    main()
