"""The clients of mixed.py. They act by a timetable, whatever the answers do."""

import array
import asyncio
import collections
import concurrent.futures
import contextlib
import dataclasses
import http.client
import itertools
import json
import random
import time
from collections.abc import Callable, Hashable
from typing import Any

from harness import nodes
from harness.uploads import Files

JSON = dict[str, Any]

DIRECT_PER_SECOND, GROUP_PER_SECOND = 300, 10
BURST_SECONDS, DIGESTS_SECONDS = 10, 30
REPLIES_IN_BURST, CUSTOMERS_IN_BURST = 48, 200
UPLOAD_BYTES = 3 << 20
TYPING_SECONDS = READING_SECONDS = 1
HEARTBEAT_SECONDS = 30
PATIENCE_SECONDS = 30
TEXT, PING = 0x81, 0x89
KINDS = {
    "direct": "direct message, acknowledged",
    "direct entry": "direct message, at its recipient",
    "delivered": "from the send to its delivery receipt",
    "read": "from a read mark to its receipt",
    "typing": "typing, at its recipient",
    "direct mark": "mark in a direct chat, acknowledged",
    "group": "group message, acknowledged",
    "group entry": "group message, at each member",
    "group mark": "read mark in a group, acknowledged",
    "notification": "last notification, with its wait of 2 s",
    "reply": "reply in the large thread, acknowledged",
    "reply entry": "reply, at each connected member",
    "agent": "message to the agent, acknowledged",
    "agent notification": "notification of the agent",
    "digests": "`clusterctl groups --digests`",
    "page": "page",
    "list": "list",
    "search": "search",
    "chat": "new chat",
    "upload": "upload",
    "lateness": "lateness of the load itself",
}


def probes_count(seconds: int) -> int:
    """The number of messages whose notifications are timed."""
    return seconds * GROUP_PER_SECOND + seconds // BURST_SECONDS * CUSTOMERS_IN_BURST


class Waits:
    """The times from actions to their results, by kind, and the results that are still due."""

    def __init__(self) -> None:
        self.began = {kind: array.array("d") for kind in KINDS}
        self.seconds = {kind: array.array("d") for kind in KINDS}
        self.due: dict[Hashable, tuple[str, float]] = {}
        self.errors: collections.Counter[str] = collections.Counter()

    def add(self, kind: str, began: float, ended: float) -> None:
        self.began[kind].append(began)
        self.seconds[kind].append(ended - began)

    def expect(self, key: Hashable, kind: str, began: float | None = None) -> None:
        self.due[key] = kind, began or time.monotonic()

    def arrive(self, key: Hashable) -> float | None:
        """Returns when the action began, or None if nothing waits for this result."""
        if key not in self.due:
            return None
        kind, began = self.due.pop(key)
        self.add(kind, began, time.monotonic())
        return began

    def fail(self, key: Hashable, reason: str) -> None:
        kind, _ = self.due.pop(key, ("frame without an id", 0))
        self.errors[f"{kind}: {reason}"] += 1


class Session(asyncio.Protocol):
    """A user's WebSocket. Streams would cost a task's wake-up for each frame."""

    transport: asyncio.Transport

    def __init__(self, login: JSON, traffic: "Traffic") -> None:
        self.user, self.token, self.node = login["user"], login["token"], login["gateway"]["node"]
        self.traffic, self.buffer, self.push = traffic, b"", 0
        self.is_upgraded, self.welcome = False, asyncio.Event()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self.transport = transport
        hello = nodes.frame(op="hello", id=0, token=self.token, receipts="summary")
        transport.write(nodes.UPGRADE + hello)

    def connection_lost(self, failure: Exception | None) -> None:
        self.traffic.waits.errors["socket: closed"] += 1

    def send(self, **members: Any) -> None:
        # Otherwise asyncio logs each write to a socket that a node has closed.
        if not self.transport.is_closing():
            self.transport.write(nodes.frame(**members))

    def data_received(self, data: bytes) -> None:
        data, place = self.buffer + data, 0
        if not self.is_upgraded and b"\r\n\r\n" in data:
            self.is_upgraded, data = True, data.partition(b"\r\n\r\n")[2]
        while self.is_upgraded and len(data) >= place + 2:
            size, start = data[place + 1], place + 2
            if size > 125:
                start += 2 if size == 126 else 8
                size = int.from_bytes(data[place + 2 : start])
            if len(data) < start + size:
                break
            payload = data[start : start + size]
            if data[place] == TEXT:
                self.traffic.receive(self, json.loads(payload.decode()))
            elif data[place] == PING:
                self.transport.write(bytes([0x8A, 128 + size, 0, 0, 0, 0]) + payload)
            place = start + size
        self.buffer = data[place:]


@dataclasses.dataclass
class Chat:
    id: str
    online: list[Session]
    kind: str
    head: int = 1


class Traffic:
    """Each kind of action has a method, which gets the action's number."""

    def __init__(self, cluster: nodes.Cluster) -> None:
        self.cluster, self.waits, self.ids = cluster, Waits(), itertools.count(1)
        self.loop = asyncio.get_running_loop()
        self.sessions: list[Session] = []
        self.direct: list[Chat] = []
        self.groups: list[Chat] = []
        self.chats: dict[str, Chat] = {}
        self.agent_chats: list[Chat] = []
        self.thread_chat, self.thread = Chat("", [], "reply"), 0
        # For each timed notification, its kind and when its message was sent.
        self.probes: list[tuple[str, float]] = []
        self.workers = concurrent.futures.ThreadPoolExecutor(PATIENCE_SECONDS)
        self.file = random.randbytes(UPLOAD_BYTES)
        # The words follow Zipf's law, so that searches meet both common and rare ones.
        self.words = ["".join(random.choices("aeioubdgklmnprst", k=7)) for _ in range(5000)]
        self.weights = list(itertools.accumulate(1 / rank for rank in range(1, 5001)))

    async def connect(self) -> None:
        async def open_session(session: Session) -> None:
            address = self.cluster.address("client", session.node - 1)
            await self.loop.create_connection(lambda: session, *address)
            await asyncio.wait_for(session.welcome.wait(), PATIENCE_SECONDS)

        for session in self.sessions:
            await open_session(session)

    async def run(self, seconds: int) -> None:
        """Returns when all results have come, or have had the time to."""
        self.chats = {chat.id: chat for chat in self.direct + self.groups}
        rates = {
            self.begin_typing: DIRECT_PER_SECOND,
            self.send_to_group: GROUP_PER_SECOND,
            self.get_page: 20,
            self.get_list: 10,
            self.search: 3,
            self.create_chat: 1,
            self.upload: 1,
            self.ping: len(self.sessions) // HEARTBEAT_SECONDS + 1,
        }
        counts = {action: rate * seconds for action, rate in rates.items()} | {
            self.reply_in_burst: seconds // BURST_SECONDS,
            self.write_to_agent: seconds // BURST_SECONDS,
            self.ask_for_digests: max(1, seconds // DIGESTS_SECONDS),
        }
        await asyncio.gather(*(self.repeat(*pair, seconds) for pair in counts.items()))
        await asyncio.sleep(TYPING_SECONDS + READING_SECONDS + 3)
        end = time.monotonic() + PATIENCE_SECONDS
        while self.waits.due and time.monotonic() < end:
            await asyncio.sleep(0.1)
        for key in list(self.waits.due):
            self.waits.fail(key, "did not come")

    async def repeat(self, action: Callable[[int], None], count: int, seconds: int) -> None:
        start = time.monotonic()
        for number in range(count):
            # Even steps could stay in phase with a timer of the nodes.
            due = start + (number + random.random()) * seconds / count
            await asyncio.sleep(due - time.monotonic())
            self.waits.add("lateness", due, time.monotonic())
            action(number)

    # Actions

    def request(self, kind: str, session: Session, **members: Any) -> None:
        number = next(self.ids)
        self.waits.expect(number, kind)
        session.send(id=number, **members)

    def text(self, words_count: int) -> str:
        return " ".join(random.choices(self.words, cum_weights=self.weights, k=words_count))

    def send(self, chat: Chat, sender: Session, text: str, **members: Any) -> None:
        message = nodes.message(text)
        for member in chat.online:
            if member is not sender:
                self.waits.expect((message["client_id"], member.user), f"{chat.kind} entry")
        self.request(chat.kind, sender, op="send", chat=chat.id, **message, **members)

    def begin_typing(self, number: int) -> None:
        rounds, place = divmod(number, len(self.direct))
        chat = self.direct[place]
        sender = chat.online[rounds % 2]
        self.waits.expect(("typing", chat.id, sender.user), "typing")
        sender.send(op="typing", chat=chat.id, on=True)
        self.loop.call_later(TYPING_SECONDS, self.end_typing, chat, sender)

    def end_typing(self, chat: Chat, sender: Session) -> None:
        self.send(chat, sender, self.text(12))

    def send_to_group(self, number: int) -> None:
        chat = self.groups[number % len(self.groups)]
        self.send(chat, random.choice(chat.online), self.probe("notification"))

    def probe(self, kind: str) -> str:
        """A text whose arrival the push service records."""
        self.probes.append((kind, time.monotonic()))
        return f"probe-{len(self.probes) - 1}- {self.text(11)}"

    def reply_in_burst(self, _: int) -> None:
        for sender in random.choices(self.thread_chat.online, k=REPLIES_IN_BURST):
            self.send(self.thread_chat, sender, self.text(12), thread=self.thread)

    def write_to_agent(self, number: int) -> None:
        for place in range(number * CUSTOMERS_IN_BURST, (number + 1) * CUSTOMERS_IN_BURST):
            chat = self.agent_chats[place % len(self.agent_chats)]
            self.send(chat, chat.online[0], self.probe("agent notification"))

    def ask_for_digests(self, number: int) -> None:
        key = "digests", number

        def ask() -> None:
            words = "groups", "--digests", "--timeout", str(PATIENCE_SECONDS)
            if status := self.cluster.run("clusterctl", *words).returncode:
                self.loop.call_soon_threadsafe(self.waits.fail, key, f"exit status {status}")
            else:
                self.loop.call_soon_threadsafe(self.waits.arrive, key)

        self.waits.expect(key, "digests")
        self.workers.submit(ask)

    def get_page(self, _: int) -> None:
        chat = random.choice(self.direct)
        before = random.randint(min(50, chat.head), chat.head) + 1
        self.request("page", chat.online[0], op="get", chat=chat.id, before=before)

    def get_list(self, _: int) -> None:
        self.request("list", random.choice(self.sessions), op="sync", limit=50)

    def search(self, _: int) -> None:
        path = f"/v1/search?q={self.text(1)}"
        self.request("search", random.choice(self.sessions), op="call", method="GET", path=path)

    def create_chat(self, _: int) -> None:
        owner, *others = random.sample(self.sessions, 3)
        body = {"kind": "group", "members": [other.user for other in others]}
        self.request("chat", owner, op="call", method="POST", path="/v1/chats", body=body)

    def upload(self, number: int) -> None:
        session, key = random.choice(self.sessions), ("upload", number)

        def transfer() -> None:
            files = Files(self.cluster, session.token, session.node - 1)
            try:
                with contextlib.closing(files.http):
                    files.upload(self.file)
                self.loop.call_soon_threadsafe(self.waits.arrive, key)
            # A refusal lacks the field that `Files` reads.
            except (OSError, http.client.HTTPException, KeyError) as failure:
                self.loop.call_soon_threadsafe(self.waits.fail, key, repr(failure))

        self.waits.expect(key, "upload")
        self.workers.submit(transfer)

    def ping(self, number: int) -> None:
        session = self.sessions[number % len(self.sessions)]
        session.send(op="ping", push=session.push)

    # Reactions

    def receive(self, session: Session, frame: JSON) -> None:
        session.push = frame.get("push", session.push)
        match frame["op"]:
            case "ok" if frame.get("status", 200) < 300:
                self.waits.arrive(frame["id"])
            case "ok" | "error":
                self.waits.fail(frame.get("id"), str(frame.get("code") or frame["status"]))
            case "receipt":
                for name in "delivered", "read":
                    self.waits.arrive((name, frame["chat"], frame["user"], frame.get(name)))
            case "typing" if frame.get("on"):
                self.waits.arrive(("typing", frame["chat"], frame["user"]))
            case "entry" if frame["kind"] == "message":
                sent = self.waits.arrive((frame["client_id"], session.user))
                if sent and frame["chat"] in self.chats:
                    self.mark_delivered(session, self.chats[frame["chat"]], frame["seq"], sent)
            case "welcome":
                session.welcome.set()

    def mark_delivered(self, session: Session, chat: Chat, seq: int, sent: float) -> None:
        """The JavaScript library uses the frame only for this mark."""
        chat.head = max(chat.head, seq)
        if chat.kind != "group":
            self.waits.expect(("delivered", chat.id, session.user, seq), "delivered", sent)
        session.send(op="mark", chat=chat.id, delivered=seq)
        delay = READING_SECONDS * random.uniform(0.5, 1.5)
        self.loop.call_later(delay, self.mark_read, session, chat, seq)

    def mark_read(self, session: Session, chat: Chat, seq: int) -> None:
        if chat.kind == "direct":
            self.waits.expect(("read", chat.id, session.user, seq), "read")
        self.mark_by_call(session, chat, {"read": seq})

    def mark_by_call(self, session: Session, chat: Chat, body: JSON) -> None:
        path = f"/v1/chats/{chat.id}/marks"
        self.request(f"{chat.kind} mark", session, op="call", method="PUT", path=path, body=body)
