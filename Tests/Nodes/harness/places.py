"""A cluster whose nodes have hosts in 127.0.0.x, zones, names, and disks of a chosen size."""

import functools
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest
from typing import Any

from . import nodes
from .chatting import JSON, ChatCluster
from .nodes import attempts

COMPILER = shutil.which("cc") or shutil.which("clang")
needs_compiler = unittest.skipUnless(COMPILER, "needs a C compiler")
REFUSED = 78
# A new node writes four segments before it starts, and these tests start many.
SMALL_LOG = {"segmentBytes": 1 << 20, "batchBytesMaximum": 512 << 10}


@functools.cache
def stand_ins() -> tempfile.TemporaryDirectory[str]:
    """A folder with the library of `stand_ins.c`. It lasts as long as this process."""
    folder = tempfile.TemporaryDirectory()
    source = pathlib.Path(__file__).with_name("stand_ins.c")
    options = ["-shared", "-fPIC", "-Wall", "-Werror", "-o", f"{folder.name}/stand_ins.so"]
    subprocess.run([str(COMPILER), *options, source, "-ldl"], check=True)
    return folder


def place(number: int, zone: str) -> JSON:
    return {"host": f"127.0.0.{number}", "zone": zone}


def await_recorded_voters(cluster: nodes.Cluster, *groups: int) -> None:
    """Until its first leader has recorded them, a wiped group counts as new, not as lost."""
    for _ in attempts(f"the recorded voters of {groups}"):
        paths = [f"/rookery/groups/{group}/voters" for group in groups]
        if all(cluster.run("clusterctl", "znode", "stat", path).returncode == 0 for path in paths):
            return


class Cluster(ChatCluster):
    """Each of `places` has further keys of a node."""

    def __init__(self, places: list[JSON], **sections: Any) -> None:
        self.variables: list[str] = []
        super().__init__(len(places), **{"log": SMALL_LOG} | sections)
        for node, keys in zip(self.nodes, places, strict=True):
            node |= keys
        self.save()

    # Processes

    def command(self, program: str | pathlib.Path, *arguments: Any) -> list[Any]:
        return ["env", *self.variables, *super().command(program, *arguments)]

    def node_command(self, node: int, *options: str, program: str = "chatnode") -> list[Any]:
        return ["env", *self.variables, *super().node_command(node, *options, program=program)]

    def refusal(self, node: int) -> str:
        """Starts a node that must end as refused, and returns its last line."""
        result = subprocess.run(self.node_command(node), capture_output=True, text=True, timeout=60)
        assert result.returncode == REFUSED, result.stderr
        return result.stderr.splitlines()[-1]

    def lose_group(self, group: int) -> None:
        """Starts all voters of the group again with empty disks."""
        await_recorded_voters(self, group)
        voters = [row["node"] - 1 for row in self.order("node", "list") if group in row["replicas"]]
        self.kill(*voters)
        for node in voters:
            shutil.rmtree(self.data(node))
        self.launch()

    def address(self, port: str, node: int = 0) -> tuple[str, int]:
        keys = self.nodes[node]
        host = keys["adminHost"] if port == "admin" else keys.get("bindHost", keys["host"])
        return host, keys[f"{port}Port"]

    # Files

    def give_seeds(self, node: int, seeds: list[str]) -> None:
        """From its next start on, the node's file names only itself and the seeds."""
        settings = self.settings | {"nodes": [self.nodes[node]], "seeds": seeds}
        del settings["shards"]
        self.give_settings(node, settings)

    def give_settings(self, node: int, settings: JSON) -> None:
        """From its next start on, the node has a configuration file of its own."""
        self.node_files[node] = self.folder / f"n{node + 1}.json5"
        self.node_files[node].write_text(json.dumps(settings))

    def seeds(self) -> list[str]:
        return [f"{node['host']}:{node['peerPort']}" for node in self.settings["nodes"]]

    def add(self, keys: JSON, seeds: list[str] | None = None) -> int:
        """Prepares a node that joins when it is started."""
        index, ports = len(self.nodes), nodes.free_ports()
        node = {"id": index + 1, "host": self.host, "adminHost": self.host}
        self.nodes.append(node | {f"{name}Port": next(ports) for name in nodes.PORTS} | keys)
        self.give_seeds(index, seeds or self.seeds())
        return index

    def restored(self, backup: pathlib.Path, places: list[JSON], **sections: Any) -> "Cluster":
        """Another cluster with this name and these secrets. None of its nodes runs yet."""
        copy = self.enter_context(Cluster(places, **sections))
        shutil.copytree(self.secrets, copy.secrets, dirs_exist_ok=True)
        copy.token = self.token
        copy.order("restore", backup)
        return copy

    # Stand-ins

    def preload(self) -> None:
        """Programs that start from now on obey `set_name` and `set_free_space`."""
        (self.folder / "names").mkdir()
        self.variables = [
            f"LD_PRELOAD={stand_ins().name}/stand_ins.so",
            f"ROOKERY_TEST_NAMES={self.folder}/names",
        ]

    def set_name(self, name: str, *addresses: str) -> None:
        (self.folder / "names" / name).write_text(" ".join(addresses))

    def set_free_space(self, node: int, mebibytes: int) -> None:
        # A node must never read half of the file, which would give it the real disk for a moment.
        draft = self.folder / "free"
        draft.write_text(str(mebibytes))
        self.data(node).parent.mkdir(exist_ok=True)
        draft.replace(self.data(node).with_suffix(".free"))

    # What the operator and the users see

    def await_problem(self, code: str, node: int | None = None) -> JSON:
        for _ in attempts(f"the problem {code}"):
            for problem in self.control("problems") or []:
                if problem["code"] == code and (node is None or problem["node"] == node + 1):
                    return problem
        raise AssertionError("attempts ends with an exception")

    def await_ready(self, *wanted: int) -> None:
        """Unlike `status --wait`, it does not mind the other nodes."""
        for _ in attempts(f"the nodes {wanted} ready"):
            rows = (self.control("status") or {}).get("nodes", [])
            if {row["node"] - 1 for row in rows if row["state"] == "ready"} >= set(wanted):
                return

    def say(self, session: JSON, chat: str, text: str) -> None:
        self.do(session, "POST", f"/v1/chats/{chat}/messages", nodes.message(text))

    def texts(self, session: JSON, chat: str) -> list[str]:
        return [entry["text"] for entry in self.entries(session, chat) if "text" in entry]
