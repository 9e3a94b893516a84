"""Idle sockets and direct chats: the counterpart of `chatbench messenger`.

The timetable, the measured window and the figures must stay the same as in its MessengerRun and
MessengerUsers, or the comparison is unfair.
"""

import abc
import contextlib
import dataclasses
import enum
import heapq
import random
import resource
import sys
import time
from collections.abc import Callable

from .connections import TEXT_BYTES, Connection, Poller, percentiles
from .servers import Servers

PING_SECONDS = 30
TYPING_SECONDS = 1
SILENCE_SECONDS = 1.2
TIMEOUT_SECONDS = 60
# The poll waits whole milliseconds, and that delay is not the servers'.
POLL_RESOLUTION = 0.001
LOG_INS_AT_ONCE = 64
SPARE_DESCRIPTORS = 200
# What users send besides texts, which are message numbers with leading zeros.
TYPING, DELIVERED, READ = b"typing", b"delivered", b"read"


@dataclasses.dataclass(frozen=True)
class Shape:
    sockets: int
    # Messages a second, each with typing and two receipts.
    rate: int = 0


class User(Connection):
    """Users 0 and 1 share a chat, then 2 and 3, and so on."""

    def __init__(self, port: int, number: int) -> None:
        super().__init__(port)
        self.number, self.partner = number, number ^ 1
        self.is_logged_in = False

    @abc.abstractmethod
    def tell_partner(self, content: bytes) -> None: ...

    @abc.abstractmethod
    def ping(self) -> None: ...

    @abc.abstractmethod
    def take_received(self) -> list[bytes]:
        """Continues the log-in, and after it returns what the partner has sent."""


class ChatService(Servers, abc.ABC):
    @abc.abstractmethod
    def start(self, users: int) -> None: ...

    @abc.abstractmethod
    def connect(self, port: int, number: int) -> User: ...


class Step(enum.IntEnum):
    TYPE = enum.auto()
    SEND = enum.auto()
    READ = enum.auto()
    PING = enum.auto()


@dataclasses.dataclass
class Tally:
    deliveries: list[float] = dataclasses.field(default_factory=list)
    receipts: list[float] = dataclasses.field(default_factory=list)
    frames: int = 0


class Crowd:
    """Users who act by a timetable, however fast the servers answer."""

    def __init__(self, service: ChatService, shape: Shape, poller: Poller[User]) -> None:
        self.service, self.shape, self.poller = service, shape, poller
        self.users: list[User] = []
        self.timetable: list[tuple[float, Step, int]] = []
        self.logging_in: set[int] = set()
        self.reading: set[int] = set()
        # Send times, by receiver and text, and by sender.
        self.undelivered: dict[tuple[int, bytes], float] = {}
        self.awaiting_receipt: dict[int, float] = {}
        self.sent_count = 0
        self.last_frame_at = 0.0
        self.tally = Tally()

    def grow_to(self, count: int) -> None:
        ports = self.service.ports
        for number in range(len(self.users), count):
            self.users.append(self.service.connect(ports[number % len(ports)], number))
            self.poller.add(self.users[-1])
            self.logging_in.add(number)
            self.run_until("a log-in", lambda: len(self.logging_in) < LOG_INS_AT_ONCE)
        self.run_until("the last log-in", lambda: not self.logging_in)

    def start_pinging(self) -> None:
        for user in self.users:
            self.plan(time.monotonic() + random.uniform(0, PING_SECONDS), Step.PING, user.number)

    def talk(self, seconds: int) -> Tally:
        """Sends at the times of a Poisson process, and returns when all is quiet again."""
        self.tally = Tally()
        start = time.monotonic()
        for _ in range(self.shape.rate * seconds):
            sender = random.randrange(len(self.users))
            self.plan(start, Step.TYPE, sender)
            self.plan(start + TYPING_SECONDS, Step.SEND, sender)
            self.run_for(start - time.monotonic())
            start += random.expovariate(self.shape.rate)

        def is_quiet() -> bool:
            has_only_pings = len(self.timetable) == len(self.users)
            is_silent = time.monotonic() > self.last_frame_at + SILENCE_SECONDS
            return has_only_pings and is_silent and not self.undelivered

        self.run_until("the delivery of every message", is_quiet)
        return self.tally

    def run_for(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.take_turn()

    def run_until(self, what: str, is_done: Callable[[], bool]) -> None:
        end = time.monotonic() + TIMEOUT_SECONDS
        while not is_done():
            if time.monotonic() > end:
                sys.exit(f"did not see {what} in {TIMEOUT_SECONDS} s")
            self.take_turn()

    def plan(self, due: float, step: Step, user: int) -> None:
        heapq.heappush(self.timetable, (due, step, user))

    def take_turn(self) -> None:
        timeout = self.timetable[0][0] - time.monotonic() if self.timetable else 1
        for user in self.poller.read(min(timeout, 0.025)):
            for content in user.take_received():
                self.receive(user, content)
            if user.is_logged_in:
                self.logging_in.discard(user.number)
        now = time.monotonic()
        while self.timetable and self.timetable[0][0] <= now:
            due, step, number = heapq.heappop(self.timetable)
            self.perform(step, self.users[number], min(now, due + POLL_RESOLUTION))

    def perform(self, step: Step, user: User, due: float) -> None:
        match step:
            case Step.TYPE:
                user.tell_partner(TYPING)
            case Step.SEND:
                self.sent_count += 1
                text = b"%0*d" % (TEXT_BYTES, self.sent_count)
                self.undelivered[user.partner, text] = due
                # A partner who is still reading sends no receipt of delivery.
                if user.partner not in self.reading:
                    self.awaiting_receipt[user.number] = due
                user.tell_partner(text)
            case Step.READ:
                self.reading.remove(user.number)
                user.tell_partner(READ)
            case Step.PING:
                user.ping()
                self.plan(due + PING_SECONDS, step, user.number)

    def receive(self, user: User, content: bytes) -> None:
        now = self.last_frame_at = time.monotonic()
        self.tally.frames += 1
        if content == DELIVERED and user.number in self.awaiting_receipt:
            self.tally.receipts.append(now - self.awaiting_receipt.pop(user.number))
        if content in (TYPING, DELIVERED, READ):
            return
        if (user.number, content) not in self.undelivered:
            sys.exit(f"a message arrived twice, or at the wrong user: {content!r}")
        self.tally.deliveries.append(now - self.undelivered.pop((user.number, content)))
        if user.number not in self.reading:
            self.reading.add(user.number)
            user.tell_partner(DELIVERED)
            self.plan(now + random.uniform(0.5, 1.5), Step.READ, user.number)


def measure_idling(crowd: Crowd, warm_up: int, seconds: int) -> dict[str, float]:
    crowd.run_for(warm_up)
    before = crowd.service.processor_seconds()
    crowd.run_for(seconds)
    return {"srv_cpu_pct": (crowd.service.processor_seconds() - before) / seconds * 100}


def measure_messages(crowd: Crowd, warm_up: int, seconds: int) -> dict[str, float]:
    crowd.talk(warm_up)
    servers_before, own_before = crowd.service.processor_seconds(), time.process_time()
    tally = crowd.talk(seconds)
    count = len(tally.deliveries)
    return {
        "messages_s": crowd.shape.rate,
        "message_cpu_us": (crowd.service.processor_seconds() - servers_before) / count * 1e6,
        "gen_cpu_s_100k": (time.process_time() - own_before) / count * 1e5,
        "message_frames": tally.frames / count,
        **percentiles(tally.deliveries),
        **percentiles(tally.receipts, "receipt_"),
    }


def measure(service: ChatService, shape: Shape, warm_up: int, seconds: int) -> dict[str, float]:
    needed = shape.sockets + SPARE_DESCRIPTORS
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    if limit < needed:
        sys.exit(f"this case needs {needed} file descriptors: raise ulimit -Hn")
    resource.setrlimit(resource.RLIMIT_NOFILE, (needed, limit))
    service.start(shape.sockets)
    with contextlib.closing(Poller[User]()) as poller:
        crowd = Crowd(service, shape, poller)
        # The first third fills the memory that the servers have in reserve.
        crowd.grow_to(shape.sockets // 3)
        memory, added = service.resident_mib(), shape.sockets - len(crowd.users)
        crowd.grow_to(shape.sockets)
        crowd.start_pinging()
        if shape.rate:
            figures = measure_messages(crowd, warm_up, seconds)
        else:
            figures = measure_idling(crowd, warm_up, seconds)
            figures["socket_kb"] = max(0, service.resident_mib() - memory) * 1024 / added
        return figures | {"sockets": shape.sockets}
