"""Controls the program `costs`, and speaks HTTP and WebSocket to its nodes."""

import collections
import contextlib
import json
import os
import struct
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

JSON = dict[str, Any]
# The virtual clock counts microseconds.
MILLISECOND, SECOND = 1_000, 1_000_000


class Failure(Exception):
    """An operation has not succeeded, so its counts would mean nothing."""


def expect(holds: object, complaint: str) -> None:
    if not holds:
        raise Failure(complaint)


def encode(value: JSON) -> bytes:
    return json.dumps(value, separators=(",", ":")).encode()


class Program:
    """The pipes to the process. Its forks use the same ones."""

    def __init__(self, command: list[str]) -> None:
        # With random seeds, a dictionary would take other steps in each run.
        environment = os.environ | {"SWIFT_DETERMINISTIC_HASHING": "1", "LD_BIND_NOW": "1"}
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment, bufsize=1 << 16
        )
        assert self.process.stdin and self.process.stdout
        self.commands, self.reports = self.process.stdin, self.process.stdout

    def __deepcopy__(self, _: object) -> "Program":
        return self

    def close(self) -> None:
        # The pipe is broken if the program has failed, which it has then reported.
        with contextlib.suppress(BrokenPipeError):
            self.commands.close()
        self.reports.close()
        self.process.wait()


class Cluster:
    def __init__(self, program: Program) -> None:
        self.program = program
        self.unsent = bytearray()
        self.now = self.wall_milliseconds = 0
        self.connections: dict[int, Connection] = {}
        self.last_connection = 1
        # The events of the nodes' logs, the frames that clients got, and notifications.
        self.seen: collections.Counter[str] = collections.Counter()
        self.log: collections.deque[str] = collections.deque(maxlen=5)
        self.trace = b""

    def tell(self, name: str, first: int = 0, second: int = 0, payload: bytes = b"") -> None:
        """The command waits for the next `ask`: the program reads nothing while it reports."""
        self.unsent += f"{name} {first} {second} {len(payload)}\n".encode() + payload

    def ask(self, name: str, first: int = 0, payload: bytes = b"") -> Any:
        self.tell(name, first, payload=payload)
        self.program.commands.write(self.unsent)
        self.program.commands.flush()
        self.unsent.clear()
        # A connection may raise a failure, so it gets its bytes only when all reports are read.
        received: list[tuple[Connection, bytes, bytes]] = []
        while line := self.program.reports.readline():
            kind, number, wall, length = line.split()
            payload = self.program.reports.read(int(length))
            if kind == b"done":
                self.now, self.wall_milliseconds = int(number), int(wall)
                for receiver, report, data in received:
                    if report == b"client":
                        receiver.receive(data)
                    else:
                        expect(receiver.may_close, f"node {receiver.node} has closed a connection")
                return json.loads(payload)
            if kind == b"log":
                self.seen[json.loads(payload)["event"]] += 1
                self.log.append(payload.decode().strip())
            elif kind == b"trace":
                self.trace = payload
            elif kind == b"push":
                self.seen["notification"] += 1
            elif connection := self.connections.get(int(number)):
                received.append((connection, kind, payload))
        raise Failure("the program costs has ended")

    def take_trace(self, node: int) -> bytes:
        """The node's turns since the last call."""
        self.ask("trace", node)
        return self.trace

    def run(self, microseconds: int) -> None:
        self.ask("run", microseconds)

    def wait(self, what: str, is_done: Callable[[], object], seconds: int = 30) -> None:
        end = self.now + seconds * SECOND
        while not is_done():
            if self.now >= end:
                raise Failure("\n".join([f"no {what} in {seconds} s; the log ends:", *self.log]))
            self.ask("await", 100 * MILLISECOND)

    @contextlib.contextmanager
    def awaiting(self, event: str, count: int, seconds: int = 30) -> Iterator[None]:
        """Waits until the block has caused so many events or frames of this name."""
        wanted = self.seen[event] + count
        yield
        self.wait(f"{count} x {event}", lambda: self.seen[event] >= wanted, seconds)


class Connection:
    """An HTTP connection. An answer whose status does not begin with `status` fails the run."""

    status = b"2"
    may_close = False

    def __init__(self, cluster: Cluster, node: int, command: str = "connect") -> None:
        cluster.last_connection += 2
        self.cluster, self.node, self.number = cluster, node, cluster.last_connection
        self.unread = b""
        self.answers: list[JSON] = []
        cluster.connections[self.number] = self
        cluster.tell(command, node, self.number)

    def write(self, data: bytes) -> None:
        self.cluster.tell("send", self.node, self.number, data)

    def close(self) -> None:
        del self.cluster.connections[self.number]
        self.cluster.tell("close", self.node, self.number)

    def request(
        self, line: str, token: str = "", body: JSON | bytes = b"", header: str = ""
    ) -> None:
        head = f"{line} HTTP/1.1\r\nHost: 127.0.0.1:8081\r\n"
        if header:
            head += f"{header}\r\n"
        if token:
            head += f"Authorization: Bearer {token}\r\n"
        if isinstance(body, dict):
            head, body = head + "Content-Type: application/json\r\n", encode(body)
        if body:
            head += f"Content-Length: {len(body)}\r\n"
        self.write(f"{head}\r\n".encode() + body)

    def answer(self) -> JSON:
        self.cluster.wait("answer", lambda: self.answers)
        return self.answers.pop(0)

    def receive(self, data: bytes) -> None:
        self.unread += data
        head, is_whole, body = self.unread.partition(b"\r\n\r\n")
        length = head.lower().partition(b"content-length:")[2].partition(b"\r")[0]
        if is_whole and len(body) >= int(length or 0):
            is_expected = head.startswith(b"HTTP/1.1 " + self.status)
            expect(is_expected, f"a call got {head[:12]!r} {body[:300]!r}")
            text = {"text": body.decode(errors="replace")}
            self.answers.append(json.loads(body or b"{}") if b"json" in head or not body else text)
            self.unread = b""


class ZooKeeperSession(Connection):
    """A session that lasts until it expires, four seconds after its last request."""

    def __init__(self, cluster: Cluster, node: int) -> None:
        super().__init__(cluster, node, "coordinate")
        self.exchange(struct.pack(">iqiq", 0, 0, 4_000, 0) + self.counted(bytes(16)))

    def create_ephemeral(self, path: str) -> None:
        open_to_all = struct.pack(">ii", 1, 31) + self.counted(b"world") + self.counted(b"anyone")
        create = struct.pack(">ii", 1, 1) + self.counted(path.encode()) + self.counted(b"")
        reply = self.exchange(create + open_to_all + struct.pack(">i", 1))
        _, _, error = struct.unpack_from(">iqi", reply)
        expect(error == 0, f"the creation of {path} got the error {error}")

    @staticmethod
    def counted(data: bytes) -> bytes:
        return len(data).to_bytes(4) + data

    def exchange(self, request: bytes) -> bytes:
        self.write(self.counted(request))
        return bytes(self.answer()["reply"])

    def receive(self, data: bytes) -> None:
        self.answers.append({"reply": data[4:]})


class Socket(Connection):
    """A WebSocket. An error or a gap fails the run. The answers to calls are not kept."""

    TEXT, PING, PONG = 0x81, 0x89, 0x8A

    def __init__(self, cluster: Cluster, node: int, token: str) -> None:
        super().__init__(cluster, node)
        self.token, self.is_upgraded = token, False
        self.write(
            b"GET /v1/socket HTTP/1.1\r\nHost: 127.0.0.1:8081\r\nUpgrade: websocket\r\n"
            b"Connection: Upgrade\r\nSec-WebSocket-Key: BwcHBwcHBwcHBwcHBwcHBw==\r\n"
            b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: rookery.v1\r\n\r\n"
        )

    def say(self, *frames: JSON) -> None:
        self.write(b"".join(self.framed(self.TEXT, encode(frame)) for frame in frames))

    @staticmethod
    def framed(kind: int, payload: bytes) -> bytes:
        size, mask = len(payload), b"\x01\x02\x03\x04"
        length = bytes([0x80 | size]) if size < 126 else b"\xfe" + size.to_bytes(2)
        masked = int.from_bytes(payload) ^ int.from_bytes((mask * size)[:size])
        return bytes([kind]) + length + mask + masked.to_bytes(size)

    def receive(self, data: bytes) -> None:
        if not self.is_upgraded:
            expect(data.startswith(b"HTTP/1.1 101"), f"an upgrade got {data!r}")
            self.is_upgraded = True
            return self.say({"op": "hello", "id": 0, "token": self.token})
        # Nodes write only whole frames.
        start = 0
        while start < len(data):
            kind, size = data[start], data[start + 1]
            body = start + {126: 4, 127: 10}.get(size, 2)
            start = body + (int.from_bytes(data[start + 2 : body]) or size)
            self.handle(kind, data[body:start])

    def handle(self, kind: int, payload: bytes) -> None:
        if kind == self.PING:
            return self.write(self.framed(self.PONG, payload))
        frame = json.loads(payload) if kind == self.TEXT else {"op": "error"}
        if frame["op"] in ("error", "gap") or frame.get("duplicate"):
            raise Failure(f"a socket got {payload!r}")
        self.cluster.seen[frame["op"]] += 1
        if frame["op"] == "receipt" and "read" in frame:
            self.cluster.seen["read receipt"] += 1
        if "status" in frame:
            expect(frame["status"] < 300, f"a call got {payload!r}")
        elif frame["op"] in ("ok", "welcome"):
            self.answers.append(frame)
