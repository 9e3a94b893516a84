"""A closed loop of replicated writes: the counterpart of `chatbench send`.

The load shares the processors with the servers. It therefore reads all ready connections first,
then writes once to each, and reports its own processor time. Writing between the reads would spread
the requests over a longer time, and the servers could batch fewer of them.
"""

import abc
import contextlib
import dataclasses
import sys
import time

from .connections import Connection, Poller, percentiles
from .servers import Servers


@dataclasses.dataclass(frozen=True)
class Shape:
    connections: int
    in_flight: int
    # Otherwise all connections go to the leader.
    uses_all_nodes: bool = False


class Writer(Connection):
    """Collects its output until `flush`, so that the answer to a ping can go with requests."""

    unsent = b""

    def write(self, data: bytes) -> None:
        self.unsent += data

    def flush(self) -> None:
        if self.unsent:
            self.socket.sendall(self.unsent)
            self.unsent = b""

    @abc.abstractmethod
    def send(self, count: int, now: float) -> None:
        """Starts `count` writes."""

    @abc.abstractmethod
    def take_acknowledged(self) -> list[float]:
        """Returns the start times of the writes that succeeded. A failed write ends the run."""


class Store(Servers, abc.ABC):
    @abc.abstractmethod
    def start(self) -> int:
        """Returns the leader's client port."""

    @abc.abstractmethod
    def connect(self, port: int, number: int) -> Writer: ...


def keep_writing(poller: Poller[Writer], seconds: int) -> list[float]:
    """Replaces each acknowledged write with a new one. Returns the latencies."""
    latencies: list[float] = []
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        writers = list(poller.read(0.02))
        for writer in writers:
            if starts := writer.take_acknowledged():
                now = time.monotonic()
                writer.send(len(starts), now)
                latencies += [now - start for start in starts]
        for writer in writers:
            writer.flush()
    return latencies


def measure(store: Store, shape: Shape, warm_up: int, seconds: int) -> dict[str, float]:
    leader = store.start()
    ports = store.ports if shape.uses_all_nodes else [leader]
    with contextlib.closing(Poller[Writer]()) as poller:
        for number in range(shape.connections):
            poller.add(store.connect(ports[number % len(ports)], number))
        for writer in poller.clients.values():
            writer.send(shape.in_flight, time.monotonic())
            writer.flush()
        keep_writing(poller, warm_up)
        servers_before, own_before = store.processor_seconds(), time.process_time()
        start = time.monotonic()
        latencies = keep_writing(poller, seconds)
        if not latencies:
            sys.exit("no write was acknowledged")
        return {
            "ops_s": len(latencies) / (time.monotonic() - start),
            "srv_cpu_s_100k": (store.processor_seconds() - servers_before) / len(latencies) * 1e5,
            "gen_cpu_s_100k": (time.process_time() - own_before) / len(latencies) * 1e5,
            "srv_rss_mb": store.resident_mib(),
        } | percentiles(latencies)
