"""The nodes of Tests/Nodes, each behind a proxy."""

import atexit
import functools
import shutil

from harness import nodes

from .proxy import Proxy
from .push import PushService
from .settings import CLUSTERS
from .waiting import wait_for


class Node:
    """`entry` is the node's part of the configuration of `servers`."""

    def __init__(self, servers, entry):
        self.servers, self.entry = servers, entry
        self.address = entry["host"], entry["clientPort"]
        self.url = "http://{}:{}".format(*self.address)
        self.proxy = Proxy(entry["clientPort"])
        entry["clientURL"] = self.proxy.url
        self.process = None

    def start(self):
        index = self.entry["id"] - 1
        self.servers.start_node(index)
        self.process = self.servers.running[index]

    def stop(self):
        self.process.terminate()
        self.process.wait()
        self.process = None

    def kill(self):
        if self.process:
            self.process.kill()
            self.stop()


class Cluster:
    def __init__(
        self, name, size, gateway=None, events=None, kind=nodes.Cluster, hooks=(), **accounts
    ):
        """With `events`, one hook posts them to the push service. Otherwise it has `hooks`."""
        folder = CLUSTERS / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        # The site of an app that uses the client library.
        self.site = Proxy(None)
        self.push = PushService()
        self.servers = kind(
            size,
            folder=folder,
            cluster=name,
            gateway={"originsAllowed": [self.site.origin], **(gateway or {})},
            accounts={"passwordHashCost": 1, **accounts},
            push=self.push.settings,
            hooks=[{"name": "app", "url": self.push.url, "events": events}] if events else [*hooks],
        )
        atexit.register(self.servers.close)
        self.nodes = [Node(self.servers, entry) for entry in self.servers.nodes]
        self.servers.save()
        self.proxies = [node.proxy for node in self.nodes]
        self.url = self.proxies[0].url
        self.repair()

    def control(self, *arguments):
        return self.servers.run("clusterctl", *arguments)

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
    return Cluster("web", size=3, appKeys=["app"], reach="everybody")
