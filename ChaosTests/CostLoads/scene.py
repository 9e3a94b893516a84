"""A cluster with users, chats, sealed history and files, from which each load starts."""

import contextlib
import copy
import dataclasses
import functools
import itertools
import random
import uuid
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple, Self

from cluster import JSON, SECOND, Cluster, Connection, Failure, Program, Socket, encode, expect

PASSWORD = "correct horse battery"
APNS = {"apns": {"keyID": "K" * 10, "team": "T" * 10, "topic": "org.example"}}
PAIRS, READER_MESSAGES, RARE_WORDS = 16, 120, 48


@dataclasses.dataclass(frozen=True)
class Sizes:
    nodes: int = 3
    groups: int = 4
    # The accounts, sessions, messages and files of users who take no part in the loads.
    accounts: int = 200
    connected: int = 100
    history: int = 2_000
    files: int = 100
    # The chats of the user who reads, and the members of the chat with the fan-out.
    chats: int = 50
    members: int = 100


class User(NamedTuple):
    name: str
    id: str
    device: str
    token: str


class Pair(NamedTuple):
    chat: str
    sender: User
    receiver: User


# The request line, the token, the body, and perhaps one more header.
Call = tuple[str, str, JSON | bytes] | tuple[str, str, JSON | bytes, str]


@functools.cache
def prose() -> list[str]:
    """Words by Zipf's law, as in the loads of scripts/bench."""
    chance = random.Random(1)
    words = ["".join(chance.choices("etaoinshdlucmfw", k=2 + rank % 7)) for rank in range(20_000)]
    return chance.choices(words, [1 / (rank + 1) for rank in range(len(words))], k=200_000)


def configuration(sizes: Sizes, settings: JSON) -> JSON:
    ports = {"peerPort": 7081, "clientPort": 8081}
    return {
        "cluster": "costs",
        "stateDirectory": "costs",
        "shards": sizes.groups,
        "nodes": [
            {"id": node, "host": f"n{node}.example", "zone": "abc"[node % 3], **ports}
            | {"adminPort": 9080 + node}
            for node in range(1, sizes.nodes + 1)
        ],
        # The clients are quicker than people, stay at their nodes, and send no pings.
        "gateway": {
            "messagesPerSecond": 0,
            "admissionsPerSecondMaximum": 0,
            "goawayPerSecondMaximum": 0,
            "heartbeatMilliseconds": 600_000,
            "idleTimeoutMilliseconds": 600_000,
        },
        "accounts": {"directory": True, "openRegistration": True},
        "chats": {"membersMaximum": max(100, sizes.members)},
        **settings,
    }


class Scene:
    def __init__(self, program: Program, sizes: Sizes) -> None:
        self.cluster, self.sizes = Cluster(program), sizes
        self.nodes: Sequence[int] = range(1, sizes.nodes + 1)
        self.process_id = program.process.pid
        self.drafts_count = 0
        self.bystanders: list[User] = []
        self.start({})
        self.reader, self.writer = self.register("reader", 2)
        self.pairs = self.make_pairs("pair", PAIRS)
        self.reader_chats = self.make_groups(self.writer, [self.reader], sizes.chats)
        self.owner = self.register("owner", 1)[0]
        self.other_chats = self.make_groups(
            self.owner, [], 6 * sizes.groups if sizes.history else 0
        )
        self.calls(self.registrations("account", sizes.accounts))
        self.bystanders = self.register("bystander", sizes.connected)
        self.upload(self.owner, sizes.files, 100, self.other_chats)
        self.write_history()
        self.connect(self.bystanders)
        self.cluster.run(SECOND)

    def copy(self) -> Self:
        """The present state of the clients."""
        self.cluster.run(0)
        return copy.deepcopy(self)

    @contextlib.contextmanager
    def undoing(self) -> Iterator[Self]:
        """The nodes forget what happens in the block. Go on with a copy from before it."""
        self.process_id = self.cluster.ask("fork")
        yield self
        self.cluster.ask("exit")

    def fork(self) -> contextlib.AbstractContextManager[Self]:
        """A copy of the nodes and their clients. Nothing that happens to it reaches this scene."""
        return self.copy().undoing()

    # Nodes

    def start(self, settings: JSON) -> None:
        self.cluster.tell("configure", payload=encode(configuration(self.sizes, settings)))
        for node in self.nodes:
            self.cluster.tell("start", node)
        self.await_readiness()
        # Leaderships move to their preferred nodes.
        self.cluster.run(3 * SECOND)
        self.pool = [Connection(self.cluster, self.node(index)) for index in range(24)]
        self.connect(self.bystanders)

    def start_traced(self, file: bytes, traced: Iterable[int]) -> None:
        self.cluster.tell("configure", payload=file)
        for node in self.nodes:
            self.cluster.tell("start", node)
        for node in traced:
            self.cluster.take_trace(node)
        self.await_readiness()

    def await_readiness(self) -> None:
        def is_ready() -> bool:
            status = self.cluster.ask("status")
            nodes = [status[node - 1] for node in self.nodes]
            leaders = sum(len(node["leads"]) for node in nodes)
            return all(node["ready"] for node in nodes) and leaders == self.sizes.groups + 2

        self.cluster.wait("ready cluster", is_ready, seconds=60)

    def leaders(self) -> dict[int, int]:
        status = self.cluster.ask("status")
        return {group: node for node in self.nodes for group in status[node - 1]["leads"]}

    def coordination(self) -> JSON:
        """The `voters` and the `leader` of g0."""
        return dict(self.ask_as_operator("GET /admin/v1/placement")["groups"][0])

    def settled_leaders(self) -> dict[int, int]:
        """Leaderships move to their preferred nodes in the first seconds."""
        for _ in range(20):
            before = self.leaders()
            self.cluster.run(SECOND)
            if self.leaders() == before:
                return before
        raise Failure("the leaders keep changing")

    def disconnect(self, node: int) -> None:
        for connection in [each for each in self.cluster.connections.values() if each.node == node]:
            connection.close()

    def restart(self, **settings: JSON) -> None:
        for node in self.nodes:
            self.disconnect(node)
            self.cluster.ask("kill", node)
        self.start(settings)

    def node(self, index: int) -> int:
        return self.nodes[index % len(self.nodes)]

    def ask_as_operator(self, line: str, body: JSON | bytes = b"", node: int = 1) -> JSON:
        operator = Connection(self.cluster, node, "operate")
        operator.request(line, "admin", body)
        answer = operator.answer()
        operator.close()
        return answer

    def operate(self, path: str, body: JSON | bytes = b"") -> JSON:
        return self.ask_as_operator(f"POST /admin/v1/{path}", body)

    def purge(self) -> None:
        self.operate("storage/purge")

    # Clients

    def calls(self, calls: Iterable[Call]) -> list[JSON]:
        """Makes the calls over HTTP, one at a time on each connection of the pool."""
        answers, waiting = [], iter(calls)
        while batch := list(zip(self.pool, waiting, strict=False)):
            for connection, call in batch:
                connection.request(*call)
            answers += [connection.answer() for connection, _ in batch]
        return answers

    def connect(self, users: Iterable[User], shift: int = 0) -> list[Socket]:
        sockets = [
            Socket(self.cluster, self.node(index), user.token)
            for index, user in enumerate(users, shift)
        ]
        for socket in sockets:
            socket.answer()
        return sockets

    @staticmethod
    def registrations(prefix: str, count: int) -> Iterator[Call]:
        for number in range(count):
            yield "POST /v1/users", "", {"name": f"{prefix}{number:06}x", "password": PASSWORD}

    def register(self, prefix: str, count: int) -> list[User]:
        self.calls(self.registrations(prefix, count))
        return self.log_in([f"{prefix}{number:06}x" for number in range(count)])

    def log_in(self, names: list[str]) -> list[User]:
        answers = self.calls(
            ("POST /v1/sessions", "", {"name": name, "password": PASSWORD}) for name in names
        )
        return [
            User(name, answer["user"], answer["device"], answer["token"])
            for name, answer in zip(names, answers, strict=True)
        ]

    def make_pairs(self, prefix: str, count: int) -> list[Pair]:
        users, pairs = self.register(prefix, 2 * count), []
        # One after the other, so that the chats have the same ids at all sizes.
        for sender, receiver in zip(users[:count], users[count:], strict=True):
            body = {"kind": "direct", "user": receiver.id}
            chat = self.calls([("POST /v1/chats", sender.token, body)])[0]["chat"]
            pairs.append(Pair(chat, sender, receiver))
        self.accept((pair.chat, pair.receiver) for pair in pairs)
        return pairs

    def open_chats(self, couples: list[tuple[User, User]]) -> list[Pair]:
        answers = self.calls(
            ("POST /v1/chats", sender.token, {"kind": "direct", "user": receiver.id})
            for sender, receiver in couples
        )
        pairs = [Pair(each["chat"], *couple) for each, couple in zip(answers, couples, strict=True)]
        self.accept((pair.chat, pair.receiver) for pair in pairs)
        return pairs

    def make_groups(self, owner: User, members: list[User], count: int) -> list[str]:
        body = {"kind": "group", "title": "Harbor walk", "members": [user.id for user in members]}
        answers = self.calls([("POST /v1/chats", owner.token, body)] * count)
        chats = sorted((answer["chat"] for answer in answers), key=int)
        self.accept(itertools.product(chats, members))
        return chats

    def accept(self, requests: Iterable[tuple[str, User]]) -> None:
        self.calls((f"POST /v1/chats/{chat}/accept", user.token, b"") for chat, user in requests)

    def add_push_tokens(self, users: list[User]) -> None:
        for user in users:
            body = {"provider": "apns", "token": user.id.zfill(64)}
            self.calls([(f"PUT /v1/devices/{user.device}/push", user.token, body)])

    def draft(self, chat: str, op: str = "send", **fields: object) -> JSON:
        """A frame with a new client id, and about 100 bytes of text unless it is a deletion."""
        self.drafts_count += 1
        bits = self.cluster.wall_milliseconds << 80 | 0x7000_8000 << 48 | self.drafts_count
        frame = {"op": op, "id": 1, "chat": chat, "client_id": str(uuid.UUID(int=bits)), **fields}
        if op != "delete":
            start = self.drafts_count * 17 % (len(prose()) - 17)
            frame["text"] = " ".join(prose()[start : start + 17])
        return frame

    def send(self, socket: Socket, frames: list[JSON]) -> list[JSON]:
        answers = []
        for start in range(0, len(frames), 200):
            batch = frames[start : start + 200]
            socket.say(*batch)
            answers += [socket.answer() for _ in batch]
        return answers

    def send_as(self, user: User, frames: list[JSON]) -> list[JSON]:
        (socket,) = self.connect([user])
        answers = self.send(socket, frames)
        socket.close()
        return answers

    def upload(self, user: User, count: int, size: int, chats: list[str]) -> list[str]:
        """Uploads files, and sends each to one of the chats, if there are any."""
        answers = self.calls(
            [("POST /v1/attachments", user.token, {"name": "map.png", "size": size})] * count
        )
        files = [answer["attachment"] for answer in answers]
        stored = self.calls(
            (
                f"PUT /v1/attachments/{file}?offset=0",
                user.token,
                random.Random(file).randbytes(size),
            )
            for file in files
        )
        expect(all(answer["offset"] == size for answer in stored), "an upload is incomplete")
        if chats:
            uses = zip(files, itertools.cycle(chats))
            self.send_as(user, [self.draft(chat, attachments=[file]) for file, chat in uses])
        return files

    def write_history(self) -> None:
        """Writes two runs in each group. Each rare word is in two of the reader's messages."""
        if not self.sizes.history:
            return
        for _ in range(2):
            frames = [self.draft(chat) for chat in self.reader_chats * (READER_MESSAGES // 2)]
            # The index of a small run knows only the beginnings of words, so these differ there.
            for word in range(RARE_WORDS):
                frames[word * 37 % len(frames)]["text"] += f" {word:02}rare"
            self.send_as(self.writer, frames)
            chats = itertools.islice(itertools.cycle(self.other_chats), self.sizes.history // 2)
            self.send_as(self.owner, [self.draft(chat) for chat in chats])
            self.seal()

    def seal(self) -> None:
        """Seals the groups by a purge, which needs a deleted message in each."""
        runs, user = self.runs_count(), self.owner
        sent = self.send_as(user, [self.draft(chat, id=chat) for chat in self.other_chats])
        self.send_as(user, [self.draft(each["id"], "delete", seq=each["seq"]) for each in sent])
        self.purge()
        self.cluster.run(SECOND)
        expect(self.runs_count() > runs, "nothing was sealed")

    def runs_count(self) -> int:
        return sum(node["runs"] for node in self.cluster.ask("status"))


def mark_call(chat: str, position: str, seq: int) -> JSON:
    """A mark as a call on the socket, which the node answers after the commit."""
    call = {"op": "call", "id": 1, "method": "PUT"}
    return call | {"path": f"/v1/chats/{chat}/marks", "body": {position: seq}}
