"""What the network between two programs sees."""

import contextlib
import dataclasses
import select
import socket
import threading

from .nodes import free_ports

# Source: RFC 8446 §4.2.11 — a ClientHello has the identity of a pre-shared key as plain text.
TLS_HANDSHAKE, PEER_IDENTITY = b"\x16", b"\0\7cluster"


@dataclasses.dataclass
class Passage:
    """One connection. `sent` is from the dialer, `answered` from the acceptor."""

    dialer: socket.socket
    sent: bytearray = dataclasses.field(default_factory=bytearray)
    answered: bytearray = dataclasses.field(default_factory=bytearray)
    is_open: bool = True

    @property
    def kind(self) -> str:
        """The kind of a link between nodes."""
        if not self.sent.startswith(TLS_HANDSHAKE):
            return "plain"
        return "keyed" if PEER_IDENTITY in self.sent[:2048] else "certificate"


class Tap(contextlib.AbstractContextManager["Tap"]):
    """Passes connections on to `target` as they are, and keeps their bytes."""

    def __init__(self, target: tuple[str, int]) -> None:
        self.target, self.port, self.is_cut = target, next(free_ports()), False
        self.passages: list[Passage] = []
        self.server = socket.create_server((target[0], self.port))
        threading.Thread(target=self.accept, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.server.shutdown(socket.SHUT_RDWR)
        self.server.close()

    def cut(self) -> None:
        """Ends all connections. New ones stay open and carry nothing, as behind a firewall."""
        self.is_cut = True
        for passage in self.passages:
            # It may have ended already.
            with contextlib.suppress(OSError):
                passage.dialer.shutdown(socket.SHUT_RDWR)

    def open_kinds(self) -> list[str]:
        return [one.kind for one in self.passages if one.is_open and one.answered]

    def accept(self) -> None:
        # Ends with the server.
        with contextlib.suppress(OSError):
            while True:
                passage = Passage(self.server.accept()[0])
                self.passages.append(passage)
                threading.Thread(target=self.pass_on, args=[passage], daemon=True).start()

    def pass_on(self, passage: Passage) -> None:
        # The dialer sees a broken connection and dials again.
        with passage.dialer as dialer, contextlib.suppress(OSError):
            while self.is_cut and (data := dialer.recv(65536)):
                passage.sent += data
            if not passage.sent and not self.is_cut:
                with socket.create_connection(self.target) as acceptor:
                    self.copy(passage, acceptor)
        passage.is_open = False

    def copy(self, passage: Passage, acceptor: socket.socket) -> None:
        ways = {
            passage.dialer: (acceptor, passage.sent),
            acceptor: (passage.dialer, passage.answered),
        }
        for one in ways:
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while True:
            for source in select.select(list(ways), [], [])[0]:
                if not (data := source.recv(65536)):
                    return
                target, seen = ways[source]
                seen.extend(data)
                target.sendall(data)
