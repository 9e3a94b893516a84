"""Three nodes of NATS: with a replicated JetStream stream for writes, without storage for chats."""

import json
import os
import shutil
import socket
import sys
from typing import Any

from common import HOST, run

from .chats import ChatService, User
from .connections import TEXT_BYTES, Connection
from .servers import NODES, Servers, free_ports
from .writes import Store, Writer

# Debian keeps the server out of an ordinary user's PATH.
PROGRAM = shutil.which("nats-server", path=os.pathsep.join([*os.get_exec_path(), "/usr/sbin"]))
CONNECT = b'CONNECT {"verbose":false,"echo":false}\r\n'
STREAM = {"name": "bench", "subjects": ["bench.*"], "storage": "file", "num_replicas": NODES}


def is_installed() -> bool:
    return bool(PROGRAM)


def publication(subjects: bytes, payload: bytes) -> bytes:
    """A second subject in `subjects` receives the reply."""
    return b"PUB %s %d\r\n%s\r\n" % (subjects, len(payload), payload)


def take_lines(connection: Connection) -> bytes:
    """Also answers pings. No payload of these loads has a line break or looks like a command."""
    lines = connection.take_through_last(b"\r\n")
    if b"-ERR" in lines or b'"error"' in lines:
        sys.exit(f"NATS reported an error: {lines[-300:]!r}")
    if b"PING\r\n" in lines:
        connection.write(b"PONG\r\n")
    return lines


def knows_all_nodes(port: int) -> bool:
    with socket.create_connection((HOST, port), 60) as link, link.makefile("rb") as lines:
        info = json.loads(lines.readline().removeprefix(b"INFO"))
    return len(info.get("connect_urls", [])) == NODES


def start_nodes(servers: Servers, has_storage: bool) -> None:
    ports = free_ports(2 * NODES)
    servers.ports = ports[:NODES]
    routes = [f"nats://{HOST}:{port}" for port in ports[NODES:]]
    for node in range(NODES):
        options = (
            f"--name n{node} --addr {HOST} --port {ports[node]}"
            f" --cluster_name bench --cluster {routes[node]} --routes {','.join(routes)}"
        )
        storage = ["--jetstream", "--store_dir", servers.folder / f"n{node}"] if has_storage else []
        servers.spawn(PROGRAM, *options.split(), *storage)
    servers.wait_for_ports()
    servers.wait_for("routes between all nodes", lambda: all(map(knows_all_nodes, servers.ports)))


class StreamWriter(Writer):
    def __init__(self, port: int, number: int) -> None:
        super().__init__(port)
        self.inbox = b"inbox.%d" % number
        self.request = publication(b"bench.%d %s" % (number, self.inbox), b"x" * TEXT_BYTES)
        self.start_times: list[float] = []

    def greet(self) -> None:
        self.write(CONNECT + b"SUB %s 1\r\n" % self.inbox)

    def send(self, count: int, now: float) -> None:
        self.start_times += [now] * count
        self.write(self.request * count)

    def take_acknowledged(self) -> list[float]:
        # A stream acknowledges the messages of one connection in order.
        count = take_lines(self).count(b'"seq"')
        starts, self.start_times = self.start_times[:count], self.start_times[count:]
        return starts


class JetStream(Store):
    """By default, JetStream acknowledges a message without syncing it to disk."""

    def start(self) -> int:
        start_nodes(self, has_storage=True)
        self.wait_for("a stream with a leader", self.create_stream)
        return self.ports[int(self.leader.removeprefix("n"))]

    def create_stream(self) -> bool:
        """Repeating the creation is harmless."""
        answer = self.request(b"$JS.API.STREAM.CREATE.bench", json.dumps(STREAM).encode())
        self.leader: str = answer.get("cluster", {}).get("leader", "")
        return bool(self.leader)

    def request(self, subject: bytes, payload: bytes) -> Any:
        with socket.create_connection((HOST, self.ports[0]), 1) as link:
            link.sendall(CONNECT + b"SUB reply 1\r\n" + publication(subject + b" reply", payload))
            try:
                with link.makefile("rb") as lines:
                    return json.loads(next((one for one in lines if one.startswith(b"{")), b"{}"))
            except TimeoutError:
                # JetStream does not answer until its nodes have elected a leader.
                return {}

    def connect(self, port: int, number: int) -> Writer:
        return StreamWriter(port, number)


class SyncingJetStream(JetStream):
    """Debian's NATS 2.9 lacks `sync_interval: always`, so the file system syncs each write."""

    def start(self) -> int:
        for node in range(NODES):
            (self.folder / f"n{node}").mkdir()
            # New files and folders inherit the attribute.
            run("chattr", "+S", self.folder / f"n{node}")
        return super().start()


class Subscriber(User):
    """Each chat is a subject."""

    def greet(self) -> None:
        self.write(CONNECT + b"SUB chat%d 1\r\nPING\r\n" % (self.number // 2))

    def tell_partner(self, content: bytes) -> None:
        self.write(publication(b"chat%d" % (self.number // 2), content))

    def ping(self) -> None:
        self.write(b"PING\r\n")

    def take_received(self) -> list[bytes]:
        lines = take_lines(self).splitlines()
        self.is_logged_in |= b"PONG" in lines
        return [line for line in lines if not line.startswith((b"MSG", b"INFO", b"PING", b"PONG"))]


class CoreNats(ChatService):
    def start(self, users: int) -> None:
        start_nodes(self, has_storage=False)

    def connect(self, port: int, number: int) -> User:
        return Subscriber(port, number)
