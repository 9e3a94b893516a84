"""A disk with a volatile write cache, which qemu uses over NBD."""

import os
import random
import socket
import struct
import threading
from pathlib import Path
from typing import BinaryIO

SECTOR_BYTES = 512
FLUSH_SECONDS = 0.03
# Source: the NBD protocol, "Fixed newstyle negotiation" and "Transmission".
OPTION_GO, ACKNOWLEDGED, INFORMATION, UNSUPPORTED = 7, 1, 3, 2**31 + 1
OPTION_MAGIC, REPLY_MAGIC, HAS_FLUSH = 0x3E889045565A9, 0x67446698, 0b101
READ, WRITE, DISCONNECT, FLUSH = 0, 1, 2, 3
REQUEST = struct.Struct(">4x2xH8sQI")


class Disk:
    """Writes go into the image at once. It remembers the old content of sectors until a flush."""

    def __init__(self, image: Path) -> None:
        self.image, self.address = image, image.with_suffix(".nbd")
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind(str(self.address))
        self.listener.listen()
        self.unflushed: dict[int, bytes] = {}
        self.ignores_flushes = False
        self.is_off = threading.Event()

    def switch_on(self) -> None:
        self.is_off.clear()
        self.server = threading.Thread(target=self.serve, daemon=True)
        self.server.start()

    def drop_cache(self) -> int:
        """Call it when qemu has ended. Returns the number of sectors that were lost."""
        self.server.join()
        # A disk that lies loses its whole cache. Its file system then stays usable, but older.
        lost = [at for at in self.unflushed if self.ignores_flushes or random.random() < 0.5]
        with self.image.open("r+b") as image:
            for offset in lost:
                os.pwrite(image.fileno(), self.unflushed[offset], offset)
        self.unflushed.clear()
        return len(lost)

    def serve(self) -> None:
        with self.listener.accept()[0] as connection, self.image.open("r+b") as image:
            requests = connection.makefile("rb")
            self.negotiate(connection, requests)
            try:
                while len(header := requests.read(REQUEST.size)) == REQUEST.size:
                    kind, cookie, offset, size = REQUEST.unpack(header)
                    if kind == DISCONNECT:
                        return
                    span = range(offset, offset + size)
                    data = self.perform(kind, image.fileno(), requests, span)
                    connection.sendall(struct.pack(">II", REPLY_MAGIC, 0) + cookie + data)
            except ConnectionError:
                if not self.is_off.is_set():
                    raise

    def negotiate(self, connection: socket.socket, requests: BinaryIO) -> None:
        connection.sendall(b"NBDMAGICIHAVEOPT\0\1")
        requests.read(4)
        export = struct.pack(">HQH", 0, self.image.stat().st_size, HAS_FLUSH)
        option = None
        while option != OPTION_GO:
            option, size = struct.unpack(">8xII", requests.read(16))
            requests.read(size)
            accepted = [(INFORMATION, export), (ACKNOWLEDGED, b"")]
            for kind, data in accepted if option == OPTION_GO else [(UNSUPPORTED, b"")]:
                connection.sendall(
                    struct.pack(">QIII", OPTION_MAGIC, option, kind, len(data)) + data
                )

    def perform(self, kind: int, image: int, requests: BinaryIO, span: range) -> bytes:
        if kind == READ:
            return os.pread(image, len(span), span.start)
        if kind == WRITE:
            old = os.pread(image, len(span), span.start)
            for at in range(0, len(span), SECTOR_BYTES):
                self.unflushed.setdefault(span.start + at, old[at : at + SECTOR_BYTES])
            os.pwrite(image, requests.read(len(span)), span.start)
        # A flush takes time, and a cut in that time comes before its effect.
        elif kind == FLUSH and not self.is_off.wait(FLUSH_SECONDS) and not self.ignores_flushes:
            self.unflushed.clear()
        return b""
