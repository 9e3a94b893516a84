"""A network of hosts in network namespaces, and the faults that the kernel can cause in it.

    host 0 ─┬─ peers ──── bridge ──── the other hosts
            └─ clients ── this process

The bridge and this process share one more namespace, which has routes only to the hosts. No
namespace has a name or a link to the machine's own one. So the kernel removes them all, with their
links and rules, when their processes end.
"""

import contextlib
import ctypes
import enum
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .chatting import ChatCluster

TOOLS = ["ip", "nft", "nsenter", "setpriv"]
CLONE_NEWNET = 0x40000000
# Source: RFC 5737 §3 — these two ranges are for documentation, and no real host has them.
PEER_RANGE, CLIENT_RANGE = "192.0.2", "198.51.100"
CLIENT_ADDRESS = f"{CLIENT_RANGE}.100"


class Fault(enum.Enum):
    """Each one cuts a host off from the other hosts. Clients still reach it."""

    DROP = "packets are dropped"
    RESET = "connections are reset"
    UNREACHABLE = "ICMP says that the host is unreachable"
    LINK_DOWN = "the link is down"


# The nftables rules for the packets that a host gets from its peers.
RULES = {
    Fault.DROP: "drop",
    Fault.RESET: "meta l4proto tcp reject with tcp reset",
    Fault.UNREACHABLE: "reject with icmp type host-unreachable",
}


def system_call(name: str, *arguments: int) -> None:
    if getattr(ctypes.CDLL(None, use_errno=True), name)(*arguments) != 0:
        code = ctypes.get_errno()
        raise OSError(code, os.strerror(code))


@contextlib.contextmanager
def inside(namespace: str = "/proc/thread-self/ns/net") -> Iterator[None]:
    """Moves this thread there, and back at the end. Sockets stay where they were made."""
    with open("/proc/thread-self/ns/net") as here, open(namespace) as there:
        system_call("setns", there.fileno(), CLONE_NEWNET)
        try:
            yield
        finally:
            system_call("setns", here.fileno(), CLONE_NEWNET)


def obstacle() -> str | None:
    """Why this machine cannot have a `Network`."""
    if os.geteuid() != 0:
        return "needs root"
    if missing := [tool for tool in TOOLS if not shutil.which(tool)]:
        return f"needs {', '.join(missing)}"
    try:
        with inside():
            system_call("unshare", CLONE_NEWNET)
    except PermissionError:
        return "needs the right to create network namespaces"
    return None


def enter_new_namespace() -> str:
    """Moves this thread, and returns a path that names the namespace until the process ends."""
    system_call("unshare", CLONE_NEWNET)
    return f"/proc/{os.getpid()}/fd/{os.open('/proc/thread-self/ns/net', os.O_RDONLY)}"


def host_address(host: int) -> str:
    return f"{PEER_RANGE}.{host + 1}"


def run_script(namespace: str, command: list[str], lines: list[str]) -> None:
    script = "\n".join(lines) + "\n"
    command = ["nsenter", f"--net={namespace}", *command]
    subprocess.run(command, input=script, text=True, check=True, timeout=30)


def ip(namespace: str, *lines: str) -> None:
    run_script(namespace, ["ip", "-batch", "-"], list(lines))


def nft(namespace: str, *lines: str) -> None:
    run_script(namespace, ["nft", "--file", "-"], list(lines))


class Network:
    """Moves the calling thread into the clients' namespace. Start threads afterwards.

    Hosts count from 0. Ask `obstacle` first. To move the thread back later, create it `inside()`.
    """

    def __init__(self, size: int) -> None:
        self.hosts = [enter_new_namespace() for _ in range(size)]
        self.clients = enter_new_namespace()
        ip(self.clients, "link set lo up", "link add name switch up type bridge")
        for host in range(size):
            self.attach(host)

    def attach(self, host: int) -> None:
        namespace, address = self.hosts[host], host_address(host)
        ip(
            self.clients,
            f"link add name port{host} type veth peer name peers netns {namespace}",
            f"link set port{host} master switch up",
            f"link add name host{host} type veth peer name clients netns {namespace}",
            f"address add {CLIENT_ADDRESS}/32 dev host{host}",
            f"link set host{host} up",
            f"route add {address}/32 dev host{host}",
        )
        ip(
            namespace,
            f"address add {address}/24 dev peers",
            f"address add {CLIENT_RANGE}.{host + 1}/32 dev clients",
            *(f"link set {link} up" for link in ["lo", "peers", "clients"]),
            f"route add {CLIENT_ADDRESS}/32 dev clients",
        )
        nft(
            namespace,
            "add table ip faults",
            "add chain ip faults incoming { type filter hook input priority 0; }",
            "add chain ip faults outgoing { type filter hook output priority 0; }",
        )

    def command_prefix(self, host: int) -> list[str]:
        """Runs a program on the host. It ends with the thread that starts it, even by SIGKILL."""
        return ["nsenter", f"--net={self.hosts[host]}", "setpriv", "--pdeathsig", "KILL"]

    @contextlib.contextmanager
    def isolating(self, host: int, fault: Fault) -> Iterator[None]:
        """An exception leaves the fault in place."""
        if fault is Fault.LINK_DOWN:
            ip(self.clients, f"link set port{host} down")
            yield
            ip(self.clients, f"link set port{host} up")
            return
        rules = [f"add rule ip faults incoming iifname peers {RULES[fault]}"]
        if fault is not Fault.RESET:
            # Only the kernel's ICMP errors may leave. Resets, however, need the host's packets:
            # idle peers get a reset only when they answer one.
            rules.append("add rule ip faults outgoing oifname peers meta l4proto tcp drop")
        nft(self.hosts[host], *rules)
        yield
        nft(self.hosts[host], "flush table ip faults")


class NamespaceCluster(ChatCluster):
    """Each node runs on a host of its own."""

    def __init__(self, network: Network, **sections: Any) -> None:
        self.network = network
        super().__init__(len(network.hosts), **sections)
        for host, node in enumerate(self.nodes):
            node |= {"host": host_address(host), "adminHost": host_address(host)}
        self.save()

    def node_command(self, node: int, *options: str, program: str = "chatnode") -> list[str | Path]:
        command = super().node_command(node, *options, program=program)
        return [*self.network.command_prefix(node), *command]

    def address(self, port: str, node: int = 0) -> tuple[str, int]:
        return host_address(node), self.nodes[node][f"{port}Port"]
