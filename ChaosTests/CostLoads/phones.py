"""Gives each node the phones of the plan for 50 million users, and records two nodes' turns."""

import collections
import copy
import dataclasses
import random
from collections.abc import Callable
from typing import Self

from cluster import JSON, MILLISECOND, SECOND, Cluster, Connection, Program, Socket, encode, expect
from planned import CONNECTS, MESSAGES, PARTITIONS, Period, partition
from scene import APNS, Pair, Scene, Sizes, User, configuration

# The rates of each node, in a second. Each run has one more of these operations than the last.
RATES = {"message": MESSAGES, "connect": CONNECTS, "sync": CONNECTS, "notification": MESSAGES // 3}
CHATS_PER_USER, GROUPS_PER_NODE = 20, 4
# The window is a multiple of the intervals of heartbeats, progress reports and hooks' queries.
WARM_UP_MILLISECONDS, WINDOW_MILLISECONDS = 300, 200
# A message is notified after its reading time. Its steps then need a longer warm-up.
READING_MILLISECONDS, HEAD_START_MILLISECONDS = 2_000, 200
ACCOUNTS_GROUP = 1
# A socket serves one sync at a time, and a deferred one takes over 100 ms.
SOCKETS_PER_READER = 16


@dataclasses.dataclass(frozen=True)
class Run:
    """What a fork of the scene has done before its window and in it."""

    warm_up: Period
    window: Period
    operations: int


class PhoneScene(Scene):
    """Each operation has users of its own, so that a sync finds no change."""

    def __init__(self, program: Program, nodes: int) -> None:
        self.cluster = Cluster(program)
        self.sizes = Sizes(nodes=nodes, groups=GROUPS_PER_NODE * nodes)
        self.nodes, self.drafts_count = range(1, nodes + 1), 0
        self.chance = random.Random(1)
        self.file = encode(configuration(self.sizes, {"replicas": 3, "push": APNS}))
        self.begun: collections.Counter[str] = collections.Counter()
        self.sockets: dict[User, Socket] = {}
        self.joining: list[Socket] = []
        self.unmarked: dict[int, Pair] = {}
        self.start_traced(self.file, self.nodes)
        self.pool = [Connection(self.cluster, self.node(index)) for index in range(5 * nodes)]
        readers, writers = self.online("reader", 4), self.online("writer", 8)
        absent = self.register("absent", len(writers))
        self.talks = self.by_group(self.link(writers, writers, CHATS_PER_USER // 2))
        self.absent_chats = self.link(writers, absent, CHATS_PER_USER)
        self.write_and_read(self.link(readers, readers, CHATS_PER_USER // 2))
        self.visitors = self.register("visitor", 50 * nodes)
        # The new chats' reading time ends before any device can be notified of them.
        self.cluster.run(2 * SECOND)
        self.choose_nodes()
        self.add_push_tokens(absent)
        lists = self.calls(("GET /v1/chats", user.token, b"") for user in readers)
        expect(all(len(each["chats"]) == CHATS_PER_USER for each in lists), "a list is short")
        self.cursors = [each["cursor"] for each in lists]
        self.syncing = self.connect(readers * SOCKETS_PER_READER)
        # Nodes do their periodic work early in each second, which no window should meet.
        self.cluster.run((SECOND // 10 - self.cluster.now) % SECOND)

    def copy(self) -> Self:
        """Users and chats do not change, and copying them would take longer than a small run."""
        self.cluster.run(0)
        shared = self.talks, self.absent_chats, self.visitors, self.cursors
        return copy.deepcopy(self, {id(each): each for each in shared})

    def choose_nodes(self) -> None:
        """Chooses the two nodes whose instructions are counted."""
        leaders = self.settled_leaders()
        self.accounts_leader = leaders[ACCOUNTS_GROUP]
        led = collections.Counter(leaders.values())
        others = [node for node in self.nodes if node not in (leaders[0], self.accounts_leader)]
        self.average_node = min(others[::-1], key=lambda node: abs(led[node] - GROUPS_PER_NODE))

    def online(self, prefix: str, per_node: int) -> list[User]:
        users = self.register(prefix, max(per_node * self.sizes.nodes, CHATS_PER_USER + 4))
        self.sockets.update(zip(users, self.connect(users), strict=True))
        return users

    def link(self, senders: list[User], receivers: list[User], count: int) -> list[Pair]:
        """Each sender opens `count` direct chats, and each receiver accepts as many."""
        size = len(receivers)
        shifts = self.chance.sample(range(1, size // 2 if senders is receivers else size), count)
        order = self.chance.sample(range(size), size)
        couples = [
            (senders[order[place]], receivers[order[(place + shift) % size]])
            for shift in shifts
            for place in range(size)
        ]
        return self.open_chats(couples)

    def group(self, pair: Pair) -> int:
        return partition(pair.chat) * self.sizes.groups // PARTITIONS

    def by_group(self, pairs: list[Pair]) -> list[list[Pair]]:
        groups = collections.defaultdict(list)
        for pair in pairs:
            groups[self.group(pair)].append(pair)
        return list(groups.values())

    def write_and_read(self, pairs: list[Pair]) -> None:
        answers = self.calls(
            (f"POST /v1/chats/{pair.chat}/messages", pair.sender.token, self.draft(pair.chat))
            for pair in pairs
        )
        for pair, answer in zip(pairs, answers, strict=True):
            self.sockets[pair.receiver].say(mark(pair.chat, "read", answer["seq"]))

    # Operations

    def add_message(self, number: int) -> None:
        """A direct message with typing. The sender's last one is marked by its receiver."""
        pair = self.chance.choice(self.chance.choice(self.talks))
        sender = self.sockets[pair.sender]
        draft = self.draft(pair.chat, id=number)
        self.unmarked[number] = pair
        if sender.answers:
            sent = sender.answers.pop(0)
            chat, _, receiver = self.unmarked.pop(sent["id"])
            self.sockets[receiver].say(
                *(mark(chat, position, sent["seq"]) for position in ("delivered", "read"))
            )
        sender.say({"op": "typing", "chat": pair.chat, "on": True}, draft)

    def add_connect(self, number: int) -> None:
        """A node keeps a closed socket's session, so each visit goes to another node."""
        lap, index = divmod(number, len(self.visitors))
        token = self.visitors[index].token
        self.joining.append(Socket(self.cluster, self.node(index + lap), token))

    def close_welcomed(self) -> None:
        for socket in self.joining:
            if socket.answers:
                socket.close()
        self.joining = [socket for socket in self.joining if not socket.answers]

    def add_sync(self, number: int) -> None:
        place = number % len(self.syncing)
        cursor = self.cursors[place % len(self.cursors)]
        self.syncing[place].say({"op": "sync", "id": number, "cursor": cursor})

    def syncs(self) -> list[JSON]:
        return [answer for socket in self.syncing for answer in socket.answers]

    def add_notification(self, number: int) -> None:
        """Groups get their first message at different times, or their hooks would run in step."""
        pair = self.absent_chats[number]
        interval = RATES["notification"] * self.sizes.nodes // 10
        if number >= random.Random(self.group(pair)).randrange(interval):
            self.sockets[pair.sender].say(self.draft(pair.chat))

    def load(self, milliseconds: int, operations: list[str]) -> None:
        adders: dict[str, Callable[[int], None]] = {
            "message": self.add_message,
            "connect": self.add_connect,
            "sync": self.add_sync,
            "notification": self.add_notification,
        }
        for tick in range(milliseconds):
            for name in operations:
                total = RATES[name] * self.sizes.nodes
                for _ in range(tick * total // 1_000, (tick + 1) * total // 1_000):
                    self.begun[name] += 1
                    adders[name](self.begun[name])
            self.cluster.run(MILLISECOND)
            self.close_welcomed()

    # Runs

    def end_period(self) -> Period:
        return Period.end(self.cluster, [self.average_node, self.accounts_leader])

    def run(self, operations: list[str], counted: str) -> Run:
        seen = self.cluster.seen
        self.load(WARM_UP_MILLISECONDS, operations)
        warm_up, before = self.end_period(), self.begun[counted] + seen[counted]
        begun, answered = self.begun["sync"], len(self.syncs())
        self.load(WINDOW_MILLISECONDS, operations)
        begun, answered = self.begun["sync"] - begun, len(self.syncs()) - answered
        expect(answered >= 0.9 * begun, f"the window has only {answered} of {begun} syncs")
        run = Run(warm_up, self.end_period(), self.begun[counted] + seen[counted] - before)
        self.cluster.wait("welcome", lambda: all(socket.answers for socket in self.joining))
        self.cluster.wait("list", lambda: len(self.syncs()) == self.begun["sync"])
        for each in self.syncs():
            expect(not each["chats"] and each.get("unread_total") == 0, f"a sync has found {each}")
        expect(self.leaders()[ACCOUNTS_GROUP] == self.accounts_leader, "g1 has another leader")
        return run

    def record(self) -> dict[str, Run]:
        """The runs begin at the same time, so their differences have only the added operation."""
        *others, last = RATES
        start = self.cluster.now + (HEAD_START_MILLISECONDS + READING_MILLISECONDS) * MILLISECOND
        with self.fork() as scene:
            scene.load(HEAD_START_MILLISECONDS + WARM_UP_MILLISECONDS + WINDOW_MILLISECONDS, [last])
            scene.cluster.run(start - scene.cluster.now)
            sent = sum(len(socket.answers) for socket in scene.sockets.values())
            for socket in scene.sockets.values():
                socket.answers.clear()
            with scene.cluster.awaiting(last, sent - scene.cluster.seen[last], seconds=2):
                notified = scene.run(others, last)
        self.cluster.run(start - self.cluster.now)
        runs: dict[str, Run] = {}
        for count, name in enumerate(["idle", *others]):
            with self.fork() as scene:
                runs[name] = scene.run(others[:count], name)
        return runs | {last: notified}


def mark(chat: str, position: str, seq: int) -> JSON:
    return {"op": "mark", "chat": chat, position: seq}
