"""Many client connections on one thread."""

import abc
import select
import socket
import struct
import sys
from collections.abc import Iterator
from typing import Generic, TypeVar

from common import HOST

TEXT_BYTES = 100


class Connection(abc.ABC):
    """Writes block, because the loads keep less in flight than a socket's buffer holds."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection((HOST, port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", 30, 0))
        # Closing with a reset leaves no port in TIME_WAIT, where the next run would miss it.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.unparsed = b""

    def write(self, data: bytes) -> None:
        self.socket.sendall(data)

    def read(self) -> None:
        data = self.socket.recv(65536)
        if not data:
            sys.exit(f"the server closed a connection after {self.unparsed[-200:]!r}")
        self.unparsed += data

    def take_through_last(self, ending: bytes) -> bytes:
        """Removes and returns the input up to and including the last `ending`."""
        complete, found, self.unparsed = self.unparsed.rpartition(ending)
        return complete + found

    @abc.abstractmethod
    def greet(self) -> None:
        """Sends the first bytes of the protocol."""


Client = TypeVar("Client", bound=Connection)


class Poller(Generic[Client]):
    def __init__(self) -> None:
        self.epoll = select.epoll()
        self.clients: dict[int, Client] = {}

    def add(self, client: Client) -> None:
        self.clients[client.socket.fileno()] = client
        self.epoll.register(client.socket, select.EPOLLIN)
        client.greet()

    def read(self, timeout: float) -> Iterator[Client]:
        """Yields the clients that have new input."""
        for descriptor, _ in self.epoll.poll(max(0, timeout)):
            client = self.clients[descriptor]
            client.read()
            yield client

    def close(self) -> None:
        for client in self.clients.values():
            client.socket.close()
        self.epoll.close()


def percentiles(seconds: list[float], prefix: str = "") -> dict[str, float]:
    ordered = sorted(seconds)
    ranks = (50, 99) if ordered else ()
    return {f"{prefix}p{rank}_us": ordered[len(ordered) * rank // 100] * 1e6 for rank in ranks}
