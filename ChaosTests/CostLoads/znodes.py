"""Speaks ZooKeeper's protocol to a node of the program `costs`."""

import functools
import pathlib
import re
import struct
from collections.abc import Sequence

from cluster import JSON, Cluster, Connection, expect

ROOT = pathlib.Path(__file__).resolve().parents[2]
CODES = ROOT / "Sources/ControlPlane/ZooKeeperWire/Types/OperationCode.swift"
# A text has its length in front, an integer takes four bytes, and a list has its count in front.
# Bytes go as they are, and a tuple is its fields.
Field = str | bool | int | bytes | list["Field"] | tuple["Field", ...]
OPEN_TO_ALL: Field = [(31, "world", "anyone")]
PERSISTENT, EPHEMERAL, CONTAINER, TIME_TO_LIVE = 0, 1, 4, 5
END_OF_MULTI: Field = (-1, True, -1)
WATCH_EVENT_XID = -1
# The type of a result of a multi that has failed.
FAILED = (-1).to_bytes(4, signed=True)


@functools.cache
def codes() -> dict[str, int]:
    cases = re.findall(r"case (\w+) = (-?\d+)", CODES.read_text())
    return {name: int(code) for name, code in cases}


def jute(field: Field) -> bytes:
    match field:
        case str():
            return jute(len(field.encode())) + field.encode()
        case bool():
            return bytes([field])
        case int():
            return field.to_bytes(4, signed=True)
        case bytes():
            return field
        case list():
            return jute(len(field)) + jute(tuple(field))
    return b"".join(map(jute, field))


def creation(path: str, mode: int = PERSISTENT) -> tuple[Field, ...]:
    return path, "data", OPEN_TO_ALL, mode


def in_multi(operation: str, *fields: Field) -> Field:
    return codes()[operation], False, -1, *fields


class Coordination(Connection):
    """A session that lasts for 40 seconds after its last request. An error fails the run."""

    may_close = True

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, 1, "coordinate")
        self.write_frame((0, bytes(8), 40_000, bytes(8), 16, bytes(16)))
        self.answer()

    def write_frame(self, fields: Field) -> None:
        frame = jute(fields)
        self.write(jute(len(frame)) + frame)

    def ask(self, operation: str, requests: Sequence[Field]) -> JSON:
        """Makes the requests, 500 at a time."""
        for start in range(0, len(requests), 500):
            batch = requests[start : start + 500]
            for fields in batch:
                self.write_frame((1, codes()[operation], fields))
            for _ in batch:
                reply = self.answer()
                expect(reply["error"] == 0, f"{operation} got the error {reply['error']}")
                # A multi reports its failure only in its results.
                has_failed = operation.startswith("multi") and reply["body"].startswith(FAILED)
                expect(not has_failed, f"{operation} got {reply['body']!r}")
        return {}

    def receive(self, data: bytes) -> None:
        unread, start = self.unread + data, 0
        while (end := start + 4 + int.from_bytes(unread[start : start + 4])) <= len(unread):
            xid, _, error = struct.unpack_from(">iqi", unread, start + 4)
            if xid != WATCH_EVENT_XID:
                self.answers.append({"error": error, "body": unread[start + 20 : end]})
            start = end
        self.unread = unread[start:]


class Word(Connection):
    """A connection for one four-letter word."""

    may_close = True

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, 1, "coordinate")

    def receive(self, data: bytes) -> None:
        expect(b"not executed" not in data, f"a word got {data!r}")
        self.answers.append({})
