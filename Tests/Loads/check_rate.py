"""Measures sends on three nodes with a check that accepts each message after a delay, without TLS.

chatbench makes the load, and reads all messages back. A cluster without a check then gets the same
load.
"""

import argparse
import json
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from common import processor_seconds, run
from harness.nodes import Cluster
from push_sink import Sink

WARM_UP_SECONDS = 2


def measure(name: str, options: argparse.Namespace, hooks: list[dict[str, object]]) -> None:
    limits = {"messagesPerSecond": 0, "admissionsPerSecondMaximum": 0, "goawayPerSecondMaximum": 0}
    with Cluster(3, gateway=limits, hooks=hooks) as cluster:
        cluster.start()
        load = (
            f"--json send --connections {options.connections} --chats {options.connections}"
            f" --in-flight {options.in_flight} --seconds {options.seconds}"
            f" --warm-up {WARM_UP_SECONDS}"
        )
        processes = [node.pid for node in cluster.running.values()]
        before = processor_seconds(processes)
        figures = json.loads(run(*cluster.command("chatbench", *load.split())))
        used = processor_seconds(processes) - before
        metrics = [cluster.metrics(node) for node in cluster.running]

    def total(metric: str, result: str) -> float:
        return sum(node[f'{metric}_total{{result="{result}"}}'] for node in metrics)

    messages = total("messages", "accepted")
    if hooks and total("checks", "accepted") < messages:
        sys.exit(f"{messages:.0f} messages, but only {total('checks', 'accepted'):.0f} checks")
    print(
        f"{name}: {figures['ops_s']:.0f} messages a second,",
        f"p50 {figures['p50_us'] / 1000:.1f} ms, p99 {figures['p99_us'] / 1000:.1f} ms,",
        f"{used / messages * 1e6:.0f} us of the nodes' processor time for each;",
        f"checks failed {total('checks', 'failed'):.0f},",
        f"overloaded {total('checks', 'overloaded'):.0f}",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser("scripts/bench check", description=__doc__)
    for name, default, meaning in [
        ("delay", 20, "milliseconds until the check answers"),
        ("connections", 64, "sending sockets, each with a chat of its own"),
        ("in-flight", 4, "unanswered messages of each"),
        ("seconds", 10, f"of each run, after {WARM_UP_SECONDS} that are not measured"),
    ]:
        parser.add_argument(f"--{name}", type=int, default=default, help=f"{meaning} ({default})")
    options = parser.parse_args()
    if min(vars(options).values()) < 1:
        parser.error("each number must be above 0")
    with Sink(delay_seconds=options.delay / 1000, body='{"result":"accept"}') as app:
        measure("with a check", options, [{"name": "gate", "url": app.url, "events": ["check"]}])
    measure("without", options, [])


if __name__ == "__main__":
    main()
