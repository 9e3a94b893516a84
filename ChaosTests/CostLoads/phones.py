"""Gives each node the phones of the plan for 50 million users, and records some nodes' turns."""

import collections
import copy
import dataclasses
import random
from collections.abc import Callable
from typing import Self

from cluster import (
    JSON,
    MILLISECOND,
    SECOND,
    Cluster,
    Connection,
    Failure,
    Program,
    Socket,
    encode,
    expect,
)
from planned import CONNECTS, MESSAGES, PARTITIONS, Period, partition
from scene import APNS, Pair, Scene, Sizes, User, configuration, mark_call

# The rates of each node, in a second. Each run has one more of these operations than the last.
RATES = {"message": MESSAGES, "connect": CONNECTS, "sync": CONNECTS, "notification": MESSAGES // 3}
CHATS_PER_USER, GROUPS_PER_NODE, MEMBERSHIP_GROUPS_PER_NODE, WRITERS_PER_NODE = 20, 4, 2, 32
# The window is a multiple of the intervals of heartbeats and of hooks' queries.
WARM_UP_MILLISECONDS, WINDOW_MILLISECONDS = 300, 200
# A message is notified after its reading time. Its steps then need a longer warm-up.
READING_MILLISECONDS, HEAD_START_MILLISECONDS = 2_000, 200
# From typing to sending, and from one mark to the next. People take longer, but this is enough
# to keep these steps from sharing a frame or a log entry, and it fits into the warm-up.
PAUSE_MILLISECONDS = 50
# At these rates, `chatnode` reads its sockets at this interval.
PACE_MICROSECONDS = 2_000
SAMPLED_NODES, SPREAD_SECONDS_MAXIMUM = 3, 300


@dataclasses.dataclass(frozen=True)
class Run:
    """What a fork of the scene has done before its window and in it."""

    warm_up: Period
    window: Period
    operations: int


class PhoneScene(Scene):
    """Each operation has users of its own, so that a sync finds no change."""

    def __init__(self, program: Program, nodes: int, has_badges: bool) -> None:
        self.cluster = Cluster(program)
        self.sizes = Sizes(nodes=nodes, groups=GROUPS_PER_NODE * nodes)
        self.nodes, self.drafts_count = range(1, nodes + 1), 0
        self.chance = random.Random(1)
        push = {"apns": APNS["apns"] | {"badges": has_badges}}
        self.file = encode(configuration(self.sizes, {"replicas": 3, "push": push}))
        self.begun: collections.Counter[str] = collections.Counter()
        self.sockets: dict[User, Socket] = {}
        self.joining: list[Socket] = []
        self.unacknowledged: dict[int, Pair] = {}
        # The frames that users will send, by the virtual time.
        self.planned: dict[int, list[tuple[User, JSON]]] = {}
        self.start_traced(self.file, self.nodes)
        self.split_accounts(MEMBERSHIP_GROUPS_PER_NODE * nodes)
        self.pool = [Connection(self.cluster, self.node(index)) for index in range(20 * nodes)]
        syncs = RATES["sync"] * (WARM_UP_MILLISECONDS + WINDOW_MILLISECONDS) // 1_000
        self.readers = self.online("reader", syncs)
        self.writers = self.online("writer", WRITERS_PER_NODE)
        absent = self.register("absent", len(self.writers))
        self.talks = self.by_group(self.link(self.writers, self.writers, CHATS_PER_USER // 2))
        self.absent_chats = self.link(self.writers, absent, CHATS_PER_USER)
        self.write_and_read(self.link(self.readers, self.readers, CHATS_PER_USER // 2))
        self.visitors = self.register("visitor", 50 * nodes)
        # The new chats' reading time ends before any device can be notified of them.
        self.cluster.run(2 * SECOND)
        self.add_push_tokens(absent)
        self.choose_nodes()
        # The fork in `read_cursors` copies this attribute.
        self.cursors: list[str] = []
        self.cursors = self.read_cursors()
        for node in self.nodes:
            # The pauses differ a little, so that the nodes do not read in step.
            self.cluster.tell("pace", node, PACE_MICROSECONDS + 10 * (node % 12))
        # Nodes do their periodic work early in each second, which no window should meet.
        self.cluster.run((SECOND // 10 - self.cluster.now) % SECOND)

    def copy(self) -> Self:
        """Users and chats do not change, and copying them would take longer than a small run."""
        self.cluster.run(0)
        shared = self.readers, self.talks, self.absent_chats, self.visitors, self.cursors
        return copy.deepcopy(self, {id(each): each for each in shared})

    def split_accounts(self, count: int) -> None:
        """Splits the oldest membership group each time. The controller spreads the successors."""
        groups = [1]
        while len(groups) < count:
            self.await_placement()
            groups += self.operate(f"groups/{groups.pop(0)}/split")["begun"]
        for _ in range(SPREAD_SECONDS_MAXIMUM):
            self.cluster.run(SECOND)
            rows = [row for row in self.await_placement() if row["group"] in groups]
            replicas = collections.Counter(node for row in rows for node in row["voters"])
            if max(replicas.values()) - min(replicas[node] for node in self.nodes) <= 1:
                return
        raise Failure(f"the membership groups do not spread: {sorted(replicas.items())}")

    def await_placement(self) -> list[JSON]:
        """Returns the groups when none splits or moves."""
        for _ in range(2 * SPREAD_SECONDS_MAXIMUM):
            self.cluster.run(SECOND // 2)
            rows: list[JSON] = self.ask_as_operator("GET /admin/v1/roster/progress")["groups"]
            if not any(row["waits_for"] or "parent" in row for row in rows):
                return rows
        raise Failure("a split or a move does not end")

    def choose_nodes(self) -> None:
        """The instructions are counted on the nodes whose number of led groups is most usual."""
        self.first_leaders = self.settled_leaders()
        led = collections.Counter(self.first_leaders.values())
        usual = GROUPS_PER_NODE + MEMBERSHIP_GROUPS_PER_NODE
        by_distance = sorted(self.nodes[::-1], key=lambda node: abs(led[node] - usual))
        self.sampled = by_distance[:SAMPLED_NODES]

    def read_cursors(self) -> list[str]:
        """A fork reads the lists, so that no node of this scene has them in a cache."""
        with self.fork() as scene:
            lists = scene.calls(("GET /v1/chats", user.token, b"") for user in self.readers)
        expect(all(len(each["chats"]) == CHATS_PER_USER for each in lists), "a list is short")
        return [each["cursor"] for each in lists]

    def online(self, prefix: str, per_node: int) -> list[User]:
        users = self.register(prefix, per_node * self.sizes.nodes)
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
            self.sockets[pair.receiver].say(mark_call(pair.chat, "read", answer["seq"]))

    # Operations

    def after_pause(self, user: User, *frames: JSON) -> None:
        time = self.cluster.now + PAUSE_MILLISECONDS * MILLISECOND
        self.planned.setdefault(time, []).extend((user, frame) for frame in frames)

    def add_message(self, number: int) -> None:
        """The sender begins to type, and her message ends that."""
        chat, sender, _ = self.unacknowledged[number] = self.chance.choice(
            self.chance.choice(self.talks)
        )
        self.sockets[sender].say({"op": "typing", "chat": chat, "on": True})
        self.after_pause(sender, self.draft(chat, id=number))

    def mark_acknowledged(self) -> None:
        """The receiver has a message at about the time when its sender has the answer."""
        for writer in self.writers if self.unacknowledged else []:
            answers = self.sockets[writer].answers
            for sent in answers:
                chat, _, receiver = self.unacknowledged.pop(sent["id"])
                self.sockets[receiver].say({"op": "mark", "chat": chat, "delivered": sent["seq"]})
                self.after_pause(receiver, mark_call(chat, "read", sent["seq"]))
            answers.clear()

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
        """Each reader syncs once."""
        reader, cursor = self.readers[number - 1], self.cursors[number - 1]
        self.sockets[reader].say({"op": "sync", "id": number, "cursor": cursor})

    def syncs(self) -> list[JSON]:
        return [answer for reader in self.readers for answer in self.sockets[reader].answers]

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
            for user, frame in self.planned.pop(self.cluster.now, []):
                self.sockets[user].say(frame)
            self.cluster.run(MILLISECOND)
            self.mark_acknowledged()
            self.close_welcomed()

    # Runs

    def end_period(self) -> Period:
        return Period.end(self.cluster, self.sampled)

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
        expect(self.leaders() == self.first_leaders, "leaders have changed under the load")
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
