"""Gives each node the load of the plan for 50 million users, and records the turns of some."""

import dataclasses
import random
from typing import Self

from cluster import (
    JSON,
    MILLISECOND,
    SECOND,
    Cluster,
    Connection,
    Program,
    Socket,
    encode,
    expect,
)
from scene import Pair, Scene, Sizes, configuration

# The rates of each node, in a second.
CONNECTS, MESSAGES = 290, 580
CHATS_PER_GROUP = 8
# A multiple of the interval of heartbeats.
WINDOW_MILLISECONDS = 300
PARTITIONS = 1_024


@dataclasses.dataclass(frozen=True)
class Period:
    """The turns of the traced nodes, and what all nodes counted. Only a named one is measured."""

    name: str
    traces: dict[int, bytes]
    counts: list[JSON]

    @classmethod
    def end(cls, cluster: Cluster, traced: list[int], name: str = "") -> Self:
        """Ends the period that the cluster is in, and begins the next one."""
        period = cls(name, {node: cluster.take_trace(node) for node in traced}, cluster.ask("end"))
        cluster.tell("begin")
        return period


def partition(chat: str) -> int:
    """The same as `PartitionID.of(chat:)`, which is XXH64 of the id's eight bytes."""
    first, second, third = 0x9E3779B185EBCA87, 0xC2B2AE3D27D4EB4F, 0x165667B19E3779F9
    fourth, fifth, mask = 0x85EBCA77C2B2AE63, 0x27D4EB2F165667C5, 2**64 - 1

    def rotated(value: int, bits: int) -> int:
        return (value << bits | (value & mask) >> 64 - bits) & mask

    value = (fifth + 8) ^ (rotated(int(chat) * second, 31) * first)
    value = (rotated(value, 27) * first + fourth) & mask
    value = (value ^ value >> 33) * second & mask
    value = (value ^ value >> 29) * third & mask
    return (value ^ value >> 32) % PARTITIONS


class PlannedScene(Scene):
    """A cluster without history, whose last five nodes are the voters of g0."""

    def __init__(self, program: Program, sizes: Sizes, replicas: int) -> None:
        self.cluster, self.sizes = Cluster(program), sizes
        self.nodes, self.drafts_count = range(1, sizes.nodes + 1), 0
        self.periods: list[Period] = []
        self.learners = list(self.nodes[9:14])
        self.traced = [*self.learners, *self.nodes[-5:]]
        file = configuration(sizes, {"replicas": replicas})
        for node in file["nodes"][:-5]:
            node["roles"] = ["gateway", "storage"]
        self.file = encode(file)
        self.cluster.tell("configure", payload=self.file)
        for number in self.nodes:
            self.cluster.tell("start", number)
        self.end_period()
        self.await_readiness()
        self.end_period()
        self.pool = [Connection(self.cluster, node) for node in self.nodes]
        self.regulars = self.register("regular", sizes.nodes)
        self.connect(self.regulars)
        self.visitors = self.register("visitor", 5 * sizes.nodes)
        self.joining: list[Socket] = []
        self.talkers: list[tuple[str, Socket, Socket]] = []
        self.connects_count = self.messages_count = 0

    def average_learner(self) -> int:
        """Some nodes have a replica more or less than others, which their writes show."""
        written = [node["disk_bytes"] for node in self.periods[-1].counts]
        mean = sum(written) / len(written)
        return min(self.learners, key=lambda node: abs(written[node - 1] - mean))

    def end_period(self, name: str = "") -> None:
        self.periods.append(Period.end(self.cluster, self.traced, name))

    def add_talkers(self) -> None:
        """Each group gets equally many chats, and each node equally many of their users."""
        by_group: list[list[Pair]] = [[] for _ in range(self.sizes.groups)]
        while min(map(len, by_group)) < CHATS_PER_GROUP:
            users = self.register(f"talker{sum(map(len, by_group))}x", 4 * len(by_group))
            couples = list(zip(users[::2], users[1::2], strict=True))
            answers = self.calls(
                ("POST /v1/chats", sender.token, {"kind": "direct", "user": receiver.id})
                for sender, receiver in couples
            )
            for answer, couple in zip(answers, couples, strict=True):
                group = partition(answer["chat"]) * len(by_group) // PARTITIONS
                by_group[group].append(Pair(answer["chat"], *couple))
        pairs = [pair for group in by_group for pair in group[:CHATS_PER_GROUP]]
        self.accept((pair.chat, pair.receiver) for pair in pairs)
        sides = [pair.sender for pair in pairs], [pair.receiver for pair in pairs]
        chance = random.Random(1)
        order = [user for side in sides for user in chance.sample(side, len(side))]
        sockets = dict(zip(order, self.connect(order), strict=True))
        for pair in chance.sample(pairs, len(pairs)):
            self.talkers.append((pair.chat, sockets[pair.sender], sockets[pair.receiver]))

    def add_connect(self) -> None:
        """Only a tenth of the users are new on their node, because `SessionLoad` counts those."""
        lap, index = divmod(self.connects_count, self.sizes.nodes)
        self.connects_count += 1
        user = self.regulars[index]
        if (lap + index) % 10 == 0:
            user = self.visitors[(5 * index + lap // 10) % len(self.visitors)]
        elif self.node(index) not in self.traced:
            # No traced node would learn of this connect.
            return
        self.joining.append(Socket(self.cluster, self.node(index), user.token))

    def add_message(self) -> None:
        """A direct message with typing. The receiver marks the one before it."""
        chat, sender, receiver = self.talkers[self.messages_count % len(self.talkers)]
        self.messages_count += 1
        if sender.answers:
            seq = sender.answers.pop(0)["seq"]
            receiver.say(*({"op": "mark", "chat": chat, key: seq} for key in ("delivered", "read")))
        sender.say({"op": "typing", "chat": chat, "on": True}, self.draft(chat))

    def load(self, milliseconds: int, messages: int = 0, name: str = "") -> None:
        for tick in range(milliseconds):
            for rate, add in (CONNECTS, self.add_connect), (messages, self.add_message):
                total = rate * self.sizes.nodes
                for _ in range(tick * total // 1_000, (tick + 1) * total // 1_000):
                    add()
            self.cluster.run(MILLISECOND)
            for socket in self.joining:
                if socket.answers:
                    socket.close()
            self.joining = [socket for socket in self.joining if not socket.answers]
        self.end_period(name)

    def record(self, has_messages: bool) -> None:
        """Nodes do their periodic work early in each second, so only the period "rest" has it."""
        if has_messages:
            self.add_talkers()
        # The leader of a new cluster's g0 writes its list of servers, and then parses it once.
        self.cluster.run(2 * SECOND + (SECOND // 5 - self.cluster.now) % SECOND)
        leaders = self.settled_leaders()
        self.leader = leaders[0]
        # Each load runs before it is counted, so that its deferred work has begun.
        self.load(310)
        self.load(WINDOW_MILLISECONDS, name="connects")
        self.load(1_000 - WINDOW_MILLISECONDS, name="rest")
        if has_messages:
            # Both windows lie in the same part of a second, so they have the same progress reports.
            self.load(820)
            with self.cluster.awaiting("read receipt", len(self.talkers)):
                self.load(180, MESSAGES)
                self.load(WINDOW_MILLISECONDS, MESSAGES, "messages")
        seen = self.cluster.seen
        self.cluster.wait("delivery", lambda: seen["entry"] >= 2 * self.messages_count)
        self.cluster.wait("welcome", lambda: all(socket.answers for socket in self.joining))
        moved = self.leaders().items() ^ leaders.items()
        expect(not moved, f"leaders have changed under the load: {sorted(moved)}")
