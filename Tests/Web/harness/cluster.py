"""Real nodes on free ports, each behind a proxy."""

import atexit
import contextlib
import functools
import json
import random
import shutil
import socket
import subprocess

from .proxy import Proxy
from .settings import OUTPUT, PROGRAMS
from .waiting import wait_for

# Below the ports of outgoing connections, which could take the port of a node while it restarts.
CANDIDATE_PORTS = iter(random.sample(range(20_000, 32_000), 2000))


def free_port():
    for port in CANDIDATE_PORTS:
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port
    raise RuntimeError("no free port")


class Node:
    def __init__(self, number, config):
        self.number = number
        self.config = config
        names = ["peerPort", "clientPort", "coordinationPort", "adminPort"]
        self.ports = {name: free_port() for name in names}
        self.url = f"http://127.0.0.1:{self.ports['clientPort']}"
        self.proxy = Proxy(self.ports["clientPort"])
        self.process = None

    def start(self):
        command = [PROGRAMS / "chatnode", "--config", self.config, "--node", str(self.number)]
        with open(self.config.with_name(f"n{self.number}.log"), "ab") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def stop(self):
        self.process.terminate()
        self.process.wait()
        self.process = None

    def kill(self):
        if self.process:
            self.process.kill()
            self.stop()


class Cluster:
    def __init__(self, name, size, gateway=None, **accounts):
        folder = OUTPUT / "clusters" / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        self.config = folder / "cluster.json5"
        self.nodes = [Node(number + 1, self.config) for number in range(size)]
        self.proxies = [node.proxy for node in self.nodes]
        self.url = self.proxies[0].url
        # The site of an app that uses the client library.
        self.site = Proxy(None)
        settings = {
            "cluster": name,
            "stateDirectory": "state",
            "nodes": [
                {"id": node.number, "host": "127.0.0.1", "clientURL": node.proxy.url, **node.ports}
                for node in self.nodes
            ],
            "gateway": {"originsAllowed": [self.site.origin], **(gateway or {})},
            "accounts": {"passwordHashCost": 1, **accounts},
        }
        self.config.write_text(json.dumps(settings, indent=2))
        self.control("secrets", "create").check_returncode()
        atexit.register(self.kill)
        self.repair()

    def control(self, *arguments):
        command = [PROGRAMS / "clusterctl", "--config", self.config, *arguments]
        return subprocess.run(command, capture_output=True, text=True)

    def repair(self):
        """Ends all faults, and waits until the cluster is in order."""
        for proxy in self.proxies:
            proxy.repair()
        stopped = [node for node in self.nodes if not node.process]
        for node in stopped:
            node.start()
        if stopped:
            wait_for(lambda: self.control("status").returncode, 0)

    def set_network(self, **faults):
        for proxy in self.proxies:
            vars(proxy).update(faults)

    def cut(self):
        for proxy in self.proxies:
            proxy.cut()

    def socket_count(self):
        return sum(len(proxy.sockets) for proxy in self.proxies)

    def connected_node(self):
        """The node with the only WebSocket."""
        wait_for(self.socket_count, 1)
        return next(node for node in self.nodes if node.proxy.sockets)

    def kill(self):
        for node in self.nodes:
            node.kill()


@functools.cache
def shared_cluster():
    return Cluster("web", size=3)
