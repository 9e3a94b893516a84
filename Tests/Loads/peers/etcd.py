"""Three nodes of etcd, which sync each write, and a client with just enough gRPC for `Put`."""

import contextlib
import http.client
import itertools
import random
import shutil
import struct
import sys
from collections.abc import Iterator

from common import HOST

from .connections import TEXT_BYTES
from .servers import NODES, free_ports
from .writes import Store, Writer

KEYS = 20_000
# Frames of HTTP/2 (RFC 9113). The header's first word holds both the length and the type.
FRAME_HEADER = struct.Struct(">IBI")
DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
CALL_HEADERS = {
    b":method": b"POST",
    b":scheme": b"http",
    b":path": b"/etcdserverpb.KV/Put",
    b":authority": HOST.encode(),
    b"content-type": b"application/grpc",
    b"te": b"trailers",
}


def is_installed() -> bool:
    return bool(shutil.which("etcd"))


def with_length(data: bytes) -> bytes:
    """Encodes a string of under 127 bytes, for both HPACK and Protocol Buffers."""
    return bytes([len(data)]) + data


# The first call adds the headers to HPACK's dynamic table, whose newest entry has index 62.
LITERAL_HEADERS = b"".join(
    b"\x40" + with_length(name) + with_length(value) for name, value in CALL_HEADERS.items()
)
INDEXED_HEADERS = bytes(0x80 | (62 + age) for age in reversed(range(len(CALL_HEADERS))))


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return FRAME_HEADER.pack(len(payload) << 8 | kind, flags, stream) + payload


def put_request(key: int) -> bytes:
    """An uncompressed gRPC message with the key in field 1 and the value in field 2."""
    fields = b"\x0a" + with_length(b"bench/%06d" % key) + b"\x12" + with_length(b"x" * TEXT_BYTES)
    return struct.pack(">BI", 0, len(fields)) + fields


class EtcdWriter(Writer):
    def __init__(self, port: int, requests: Iterator[bytes]) -> None:
        super().__init__(port)
        self.requests = requests
        self.next_stream = 1
        self.start_times: dict[int, float] = {}

    def greet(self) -> None:
        # The largest window lasts for a whole run.
        window = frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", 2**31 - 2**16))
        self.write(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + window)

    def send(self, count: int, now: float) -> None:
        frames = []
        for request in itertools.islice(self.requests, count):
            stream = self.next_stream
            self.next_stream += 2
            self.start_times[stream] = now
            headers = LITERAL_HEADERS if stream == 1 else INDEXED_HEADERS
            frames.append(frame(HEADERS, END_HEADERS, stream, headers))
            frames.append(frame(DATA, END_STREAM, stream, request))
        self.write(b"".join(frames))

    def take_acknowledged(self) -> list[float]:
        starts, data, offset = [], self.unparsed, 0
        while (payload := offset + FRAME_HEADER.size) <= len(data):
            word, flags, stream = FRAME_HEADER.unpack_from(data, offset)
            kind, end = word & 0xFF, payload + (word >> 8)
            if end > len(data):
                break
            if kind == DATA:
                starts.append(self.start_times.pop(stream))
            elif kind == HEADERS:
                # A call that fails ends without a response message.
                if flags & END_STREAM and stream in self.start_times:
                    sys.exit("etcd refused a write")
            elif kind in (SETTINGS, PING) and not flags & ACK:
                self.write(frame(kind, ACK, 0, data[payload:end] if kind == PING else b""))
            elif kind == GOAWAY or (kind == RST_STREAM and stream in self.start_times):
                sys.exit(f"etcd aborted a write: {data[payload:end]!r}")
            offset = end
        self.unparsed = data[offset:]
        return starts


def is_leader(port: int) -> bool:
    with contextlib.closing(http.client.HTTPConnection(HOST, port, timeout=60)) as connection:
        connection.request("GET", "/metrics")
        return b"\netcd_server_is_leader 1" in connection.getresponse().read()


class Etcd(Store):
    def start(self) -> int:
        ports = free_ports(2 * NODES)
        self.ports = ports[:NODES]
        urls = [f"http://{HOST}:{port}" for port in ports]
        members = ",".join(f"n{node}={url}" for node, url in enumerate(urls[NODES:]))
        for node in range(NODES):
            client, peer = urls[node], urls[NODES + node]
            options = (
                f"--name n{node} --data-dir n{node} --initial-cluster {members}"
                f" --listen-client-urls {client} --advertise-client-urls {client}"
                f" --listen-peer-urls {peer} --initial-advertise-peer-urls {peer}"
                f" --quota-backend-bytes {8 << 30} --logger zap --log-level error"
            )
            self.spawn("etcd", *options.split())
        self.requests = itertools.cycle([*map(put_request, random.sample(range(KEYS), KEYS))])
        self.wait_for_ports()
        self.wait_for("a leader", lambda: any(map(is_leader, self.ports)))
        return next(filter(is_leader, self.ports))

    def connect(self, port: int, number: int) -> Writer:
        return EtcdWriter(port, self.requests)
