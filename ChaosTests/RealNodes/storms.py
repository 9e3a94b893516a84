"""What the checks of overload share: elections and fences in the log, memory, and a verdict."""

import json
import pathlib
import sys
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import Cluster, attempts

Event = dict[str, Any]


class WatchedCluster(Cluster):
    """Its nodes log in JSON."""

    def node_command(self, node: int, *options: str, program: str = "chatnode") -> list[Any]:
        return list(super().node_command(node, "--json", *options, program=program))

    def await_preferred_leaders(self) -> None:
        for _ in attempts("the preferred leaders"):
            if all(group["leader"] == group["preferred"] for group in self.order("groups")):
                return

    def events(self) -> list[Event]:
        """By time. Within a millisecond, a transfer comes before the election that it causes."""
        # The last part is empty, or a line that is still being written.
        lines = self.log().split("\n")[:-1]
        events = [json.loads(line) for line in lines if line.startswith("{")]
        return sorted(events, key=lambda one: (one["time"], one["event"] == "raft.became_leader"))


def elections(events: list[Event]) -> list[Event]:
    """The changes of leaders that no transfer has caused."""
    chosen: dict[Any, Any] = {}
    found = []
    for event in events:
        if event["event"] == "raft.started_transfer":
            chosen[event["group"]] = event["peer"]
        elif event["event"] == "raft.failed_transfer":
            chosen.pop(event["group"], None)
        elif event["event"] == "raft.became_leader":
            was_chosen = chosen.pop(event["group"], None) == event["node"]
            found += [] if was_chosen else [event]
    return found


def fences(events: list[Event]) -> list[Event]:
    return [event for event in events if event["event"] == "node.fenced"]


def peak_mib(cluster: Cluster) -> float:
    """The most resident memory that any running node has had."""
    files = [pathlib.Path(f"/proc/{node.pid}/status") for node in cluster.running.values()]
    return max(int(file.read_text().split("VmHWM:")[1].split()[0]) for file in files) / 1024


def conclude(figures: dict[str, float], verdicts: dict[str, bool]) -> None:
    """Prints both, and ends the program with 1 unless all claims hold."""
    print(json.dumps(figures, indent=2))
    for claim, holds in verdicts.items():
        print(f"{'ok' if holds else 'FAILED'}: {claim}")
    if not all(verdicts.values()):
        sys.exit(1)
