"""A cluster whose operator follows "An entry crashes the nodes" in emergencies.md."""

import base64
import subprocess

from . import places
from .chatting import JSON
from .nodes import PROGRAMS, attempts


class HaltingCluster(places.Cluster):
    def __init__(self, size: int = 3) -> None:
        super().__init__([{} for _ in range(size)], shards=1)

    def dump(self, node: int, *options: str) -> subprocess.CompletedProcess[str]:
        """Runs `log dump` without a configuration."""
        command = [PROGRAMS / "clusterctl", "log", "dump", self.data(node), *options]
        return subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)

    def logged_entries(self, group: str) -> list[JSON]:
        """The longest log of the stopped nodes, since a minority may lack the last entries."""
        logs = [
            self.order("log", "dump", self.data(node), "--group", group, "--bytes")
            for node in range(len(self.nodes))
        ]
        return max(logs, key=lambda log: log[-1]["index"] if log else 0)

    def entry_with(self, text: str) -> JSON:
        entries = self.logged_entries("g100")
        return next(one for one in entries if text.encode() in base64.b64decode(one["bytes"]))

    def start_halted(self, group: str, index: int) -> JSON:
        """Starts all nodes, and returns the problem once it names them all."""
        for node in range(len(self.nodes)):
            self.start_node(node, "--halt", f"{group}:{index}")
        names = ", ".join(f"n{node['id']}" for node in self.nodes)
        for _ in attempts(f"{group} halted on all nodes"):
            problem = self.await_problem("group_halted")
            if problem["what"] == f"{group} is halted at index {index} on {names}":
                break
        return problem

    def give_up_entries(self) -> JSON:
        """Recovers g100, and waits until it has all its voters again."""
        self.await_ready(*range(len(self.nodes)))
        (recovery,) = self.order("group", "recover", "g100", "--accept-loss")
        self.order("status", "--wait", 90)
        return recovery
