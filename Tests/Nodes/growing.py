"""A cluster that nodes join from seeds, and whose nodes may run different programs."""

import contextlib
import json
import subprocess
import tempfile
import time

import nodes
import test_backup
from monitored import attempts

NO_SPLITS_BY_SIZE = {"splitStateBytes": 0, "splitHistoryBytes": 0}


class Cluster(test_backup.Cluster):
    """Methods count nodes from 0, as their base class does."""

    def __init__(self, size, **sections):
        super().__init__(size, **sections)
        # The file keeps the first nodes, however many join.
        self.settings["nodes"] = list(self.nodes)
        self.files, self.programs = {}, {}

    def newcomer(self, number, name, **changes):
        """Writes a file with seeds and one node on new ports. Returns the file and the node."""
        taken = {node[f"{port}Port"] for node in self.nodes for port in nodes.PORTS}
        ports = (port for port in nodes.free_ports() if port not in taken)
        node = {"id": number} | {f"{port}Port": next(ports) for port in nodes.PORTS}
        seeds = [f"{self.host}:{one['peerPort']}" for one in self.settings["nodes"]]
        settings = self.settings | {"nodes": [node], "seeds": seeds} | changes
        del settings["shards"]
        file = self.folder / f"{name}.json5"
        file.write_text(json.dumps(settings))
        return file, node

    def start_node(self, node, program="chatnode"):
        file = self.files.get(node, self.folder / "cluster.json5")
        program = self.programs.get(node, nodes.PROGRAMS) / program
        with open(self.folder / "log", "ab") as log:
            command = [program, "--config", file, "--node", str(node + 1)]
            self.running[node] = self.enter_context(subprocess.Popen(command, stderr=log))
        self.callback(self.running[node].kill)

    @contextlib.contextmanager
    def showing_its_log(self):
        """The folder goes with the cluster, so a failure keeps a copy of the nodes' log."""
        try:
            yield
        except BaseException:
            with tempfile.NamedTemporaryFile("w", prefix="rookery-log-", delete=False) as copy:
                copy.write(self.log())
            print(f"the nodes' log is in {copy.name}")
            raise

    def create(self, owner, *members):
        """Also asks again after a timeout, as when a leader changes. A second chat does no harm."""
        body = {"kind": "group", "members": [member["user"] for member in members]}
        for _ in attempts("a new chat"):
            status, answer = self.call(owner, "POST", "/v1/chats", body)
            if status != 504:
                assert status < 300, answer
                return answer["chat"]

    def register(self, name):
        """A request that timed out may have created the account."""
        account = {"name": name, "password": nodes.PASSWORD}
        for _ in attempts(f"the account {name}"):
            self.call(None, "POST", "/v1/users", account)
            status, answer = self.call(None, "POST", "/v1/sessions", account)
            if status != 504 and status != 401:
                assert status < 300, answer
                return answer

    def join(self):
        index = len(self.nodes)
        self.files[index], node = self.newcomer(index + 1, f"n{index + 1}")
        self.nodes.append(node)
        self.start_node(index)

    def order(self, *words, programs=nodes.PROGRAMS):
        """The JSON output of a command that must succeed. It may take any time."""
        command = self.command(programs / "clusterctl", *map(str, words), "--json")
        result = subprocess.run(command, capture_output=True, text=True)
        assert result.returncode == 0, (words, result.stdout[-2000:], result.stderr)
        return json.loads(result.stdout or "null")

    def split(self, group, seconds=120):
        """Repeats the command while the cluster refuses it for now. Returns the successors."""
        for _ in attempts(f"the split of g{group} begin"):
            result = self.run("clusterctl", "group", "split", str(group))
            if result.returncode == 0:
                return self.order("group", "split", group, "--wait", seconds)["begun"]
            print(result.stderr.strip())

    def await_storage(self, *counters, seconds):
        """Waits until these figures of `clusterctl storage` are 0 in all replicas."""
        for _ in attempts(f"no {counters}", seconds):
            groups = [group for node in self.order("storage") for group in node["groups"]]
            if not any(group[name] for group in groups for name in counters):
                return
            time.sleep(0.5)

    def on_disk(self, node, prefix):
        """The sizes of a node's files. It may remove any of them meanwhile."""
        sizes = []
        for file in (self.folder / f"state/n{node + 1}").glob(prefix + "*"):
            with contextlib.suppress(FileNotFoundError):
                sizes.append(file.stat().st_size)
        return sizes
