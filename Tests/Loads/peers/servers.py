"""The processes of a peer: on loopback, with free ports and a temporary folder."""

import contextlib
import pathlib
import random
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

from common import HOST, memory_mib, processor_seconds

NODES = 3
START_SECONDS = 90


def free_ports(count: int) -> list[int]:
    """Chooses ports below those that the kernel gives to outgoing connections."""
    ports = []
    for port in random.sample(range(10_000, 20_000), 1000):
        with contextlib.suppress(OSError), socket.create_server((HOST, port)):
            ports.append(port)
        if len(ports) == count:
            return ports
    sys.exit(f"did not find {count} free ports")


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


class Servers:
    """Closing `cleanup` ends the processes and removes their folder."""

    def __init__(self, cleanup: contextlib.ExitStack) -> None:
        self.cleanup = cleanup
        folder = tempfile.TemporaryDirectory(prefix="rookery-peer.")
        self.folder = pathlib.Path(cleanup.enter_context(folder))
        self.children: list[subprocess.Popen[bytes]] = []
        # The client port of each node.
        self.ports: list[int] = []

    def spawn(self, *words: object, environment: dict[str, str] | None = None) -> None:
        with open(self.folder / "log", "a") as log:
            child = subprocess.Popen(
                [*map(str, words)],
                cwd=self.folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        self.children.append(child)
        self.cleanup.callback(child.wait)
        self.cleanup.callback(child.kill)

    def wait_for(self, what: str, is_done: Callable[[], object]) -> None:
        end = time.monotonic() + START_SECONDS
        while not is_done():
            if time.monotonic() > end or any(child.poll() is not None for child in self.children):
                sys.exit(f"{(self.folder / 'log').read_text()[-400:]}\ndid not see {what}")
            time.sleep(0.1)

    def wait_for_ports(self) -> None:
        self.wait_for("open client ports", lambda: all(map(is_listening, self.ports)))

    def processes(self) -> list[int]:
        return [child.pid for child in self.children]

    def processor_seconds(self) -> float:
        return processor_seconds(self.processes())

    def resident_mib(self) -> float:
        return sum(memory_mib(child.pid, "VmRSS") for child in self.children)
