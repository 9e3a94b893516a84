"""Clients that record their operations in the format of Sources/Manual/chaos.md.

They never repeat a request. Without a definite answer, its outcome is `info`, which means unknown.
"""

import collections
import contextlib
import http.client
import itertools
import json
import socket
import struct
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, TextIO

from .nodes import CONNECT, Cluster, message

JSON = dict[str, Any]
# A node that is cut off may never answer a read. A write must outlast an election.
READ_SECONDS, WRITE_SECONDS = 1, 5
PAGE_ENTRIES = 5


class NoAnswer(Exception):
    """The node has answered that it cannot serve the request now."""


UNKNOWN_OUTCOMES = (NoAnswer, OSError, http.client.HTTPException)


@dataclass
class Completion:
    """The second line of an operation."""

    type: str = "info"
    members: JSON = field(default_factory=dict)

    def succeed(self, value: Any, **members: Any) -> None:
        self.type, self.members = "ok", {"value": value, **members}

    @property
    def is_ok(self) -> bool:
        return self.type == "ok"


class History:
    """Threads may share it. Each operation is a process of its own."""

    def __init__(self, file: TextIO) -> None:
        self.file, self.began = file, time.monotonic_ns()
        self.lock = threading.RLock()
        self.lines_count = 0
        self.numbers: dict[str, int] = collections.Counter()
        # By op and type.
        self.counts: dict[tuple[str, str], int] = collections.Counter()
        self.observe("history", {"version": 1})

    def nanoseconds(self) -> int:
        return time.monotonic_ns() - self.began

    def next_number(self, series: str) -> int:
        """Counts from 0."""
        with self.lock:
            self.numbers[series] += 1
            return self.numbers[series] - 1

    def append(self, line: JSON) -> None:
        with self.lock:
            line = {"index": self.lines_count, **line, "time_ns": self.nanoseconds()}
            print(json.dumps(line), file=self.file)
            self.lines_count += 1
            self.counts[line["op"], line["type"]] += 1

    def observe(self, op: str, value: JSON, **members: Any) -> None:
        self.append({"type": "info", "op": op, "value": value, **members})

    @contextlib.contextmanager
    def operation(self, op: str, key: str, node: int, **members: Any) -> Iterator[Completion]:
        """Records the block as one operation. A failed request ends it with an unknown outcome."""
        common = {"process": self.next_number("process"), "op": op, "key": key}
        completion = Completion()
        self.append(common | {"type": "invoke"} | members)
        try:
            yield completion
        except UNKNOWN_OUTCOMES as failure:
            completion.members = {"error": repr(failure)}
        self.append(common | {"type": completion.type, "node": node + 1} | completion.members)

    def end(self) -> None:
        self.observe("end", {"read_to_end": True, "push_delay_ns": 0, "probes": 0})


class RecordedChat:
    """One user's chat. Threads may share it, because each request has a connection of its own."""

    def __init__(self, cluster: Cluster, history: History, session: JSON, chat: str) -> None:
        self.cluster, self.history, self.chat = cluster, history, chat
        self.user, self.token = f"u{session['user']}", session["token"]
        # The names of messages by client id, and the last description of each entry by `seq`.
        self.names: dict[str, str] = {}
        self.entries: dict[int, JSON] = {}

    def call(self, node: int, query: str = "", body: JSON | None = None) -> JSON:
        timeout = WRITE_SECONDS if body else READ_SECONDS
        host, port = self.cluster.address("client", node)
        with contextlib.closing(http.client.HTTPConnection(host, port, timeout)) as client:
            path = f"/v1/chats/{self.chat}/messages{query}"
            headers = {"Authorization": f"Bearer {self.token}"}
            method, text = ("POST", json.dumps(body)) if body else ("GET", None)
            client.request(method, path, text, headers)
            response = client.getresponse()
            answer: JSON = json.load(response)
        if response.status in (429, 503, 504):
            raise NoAnswer(answer["code"])
        assert response.status < 300, f"n{node + 1} answered {response.status} {answer}"
        return answer

    def write(self, node: int) -> bool:
        name = f"m{self.history.next_number('message')}"
        body = message(name)
        self.names[body["client_id"]] = name
        members = {"client": 1, "value": [self.user, name], **body}
        with self.history.operation("send", self.chat, node, **members) as completion:
            answer = self.call(node, body=body)
            completion.succeed(answer["seq"], ord=answer["ord"])
        return completion.is_ok

    def read(self, node: int) -> bool:
        return self.read_page(node, f"?limit={PAGE_ENTRIES}").is_ok

    def read_to_end(self, node: int) -> bool:
        """The checkers compare all answers with these pages."""
        after = 0
        while (completion := self.read_page(node, f"?after={after}&limit=100", final=True)).is_ok:
            page = completion.members["value"]
            after += len(page["entries"])
            if after >= page["head"]:
                return True
            assert page["entries"], f"n{node + 1} has no entry after {after}: {page}"
        return False

    def read_page(self, node: int, query: str, **members: Any) -> Completion:
        members |= {"client": 1, "value": self.user}
        # An entry's description must be the latest one when the page's line is written.
        with contextlib.ExitStack() as describing:
            with self.history.operation("read", self.chat, node, **members) as completion:
                page = self.call(node, query)
                describing.enter_context(self.history.lock)
                entries = [self.describe(entry) for entry in page["entries"]]
                completion.succeed({"head": page["head"], "entries": entries})
        return completion

    def describe(self, entry: JSON) -> list[int | str]:
        if self.entries.get(entry["seq"]) != entry:
            self.entries[entry["seq"]] = entry
            self.history.observe("entry", entry, key=self.chat)
        name = self.names[entry["client_id"]] if "client_id" in entry else entry["kind"]
        return [entry["seq"], f"u{entry['from']}", name]


def sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


class RecordedZnode:
    """A client of one znode, with a ZooKeeper session at each node. It is for one thread."""

    PATH = "/register"
    # ZooKeeper's operation codes, and its error codes.
    CREATE, GET_DATA, SET_DATA = 1, 4, 5
    NODE_EXISTS = -110
    # Connection loss, operation timeout, session expired and session moved.
    TRANSIENT_ERRORS = (-4, -7, -112, -118)
    # In a Stat, the version follows two zxids and two times.
    VERSION = struct.Struct(">32xi")

    def __init__(self, cluster: Cluster, history: History, name: str) -> None:
        self.cluster, self.history, self.name = cluster, history, name
        self.connections: dict[int, socket.socket] = {}
        self.xids = itertools.count(1)

    def close(self) -> None:
        while self.connections:
            self.connections.popitem()[1].close()

    def receive(self, node: int, count: int) -> bytes:
        data = b""
        while len(data) < count:
            part = self.connections[node].recv(count - len(data))
            if not part:
                raise NoAnswer("the connection was closed")
            data += part
        return data

    def exchange(self, node: int, packet: bytes) -> bytes:
        self.connections[node].sendall(packet)
        return self.receive(node, int.from_bytes(self.receive(node, 4)))

    def call(self, node: int, code: int, arguments: bytes) -> bytes:
        """Opens a session if there is none. A failure drops it, so no late answer is misread."""
        timeout = READ_SECONDS if code == self.GET_DATA else WRITE_SECONDS
        xid = next(self.xids)
        request = struct.pack(">ii", xid, code) + sized(self.PATH.encode()) + arguments
        try:
            if node not in self.connections:
                address = self.cluster.address("coordination", node)
                self.connections[node] = socket.create_connection(address, timeout)
                self.exchange(node, CONNECT)
            self.connections[node].settimeout(timeout)
            reply = self.exchange(node, sized(request))
            answered_xid, _, error = struct.unpack_from(">iqi", reply)
            if error in self.TRANSIENT_ERRORS:
                raise NoAnswer(error)
        except UNKNOWN_OUTCOMES:
            if connection := self.connections.pop(node, None):
                connection.close()
            raise
        assert answered_xid == xid, f"n{node + 1} answered request {answered_xid}, not {xid}"
        assert error in (0, self.NODE_EXISTS), f"n{node + 1} answered error {error}"
        return reply[16:]

    def create(self, node: int) -> bool:
        """The checker expects value 0 at version 0 before the first operation."""
        open_acl = struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone")
        try:
            self.call(node, self.CREATE, sized(b"0") + open_acl + struct.pack(">i", 0))
        except UNKNOWN_OUTCOMES as failure:
            print(f"n{node + 1} did not create {self.PATH}: {failure!r}")
            return False
        return True

    def operation(
        self, op: str, node: int, value: int | None
    ) -> contextlib.AbstractContextManager[Completion]:
        number = self.history.next_number("call")
        return self.history.operation(
            op, self.PATH, node, caller=self.name, number=number, value=value
        )

    def write(self, node: int) -> bool:
        value = self.history.next_number("value") + 1
        with self.operation("znode-write", node, value) as completion:
            stat = self.call(node, self.SET_DATA, sized(b"%d" % value) + struct.pack(">i", -1))
            completion.succeed(self.VERSION.unpack_from(stat)[0])
        return completion.is_ok

    def read(self, node: int) -> bool:
        with self.operation("znode-read", node, None) as completion:
            reply = self.call(node, self.GET_DATA, b"\0")
            end = 4 + int.from_bytes(reply[:4])
            completion.succeed([int(reply[4:end]), self.VERSION.unpack_from(reply, end)[0]])
        return completion.is_ok
