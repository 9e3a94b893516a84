"""One server key takes orders through their life on three nodes, while a node dies every minute.

All orders are opened, handed over and frozen, and then all are deleted. The key's bot stays out of
a third of the chats, is a member of a third, and owns a third. Each step must succeed on a retry
and add one entry, and the hook must get each entry. For example: orders.py 100000

The client and the hook speak just enough HTTP, to leave the processors to the nodes.
"""

import argparse
import asyncio
import itertools
import json
import os
import pathlib
import sys
import time
from collections import Counter
from collections.abc import Awaitable, Callable
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness import nodes

ORDERS_PER_PERSON = 200
ATTEMPT_SECONDS = 20
CALL_SECONDS = 120
DOWN_SECONDS = 5
# The first kill comes early, because a fast machine may finish within one interval.
FIRST_KILL_SECONDS = 2
HOOK_SILENCE_SECONDS = 120


async def read_message(reader: asyncio.StreamReader) -> tuple[bytes, bytes]:
    """The head, in lower case, and the body of an HTTP request or response."""
    head = (await reader.readuntil(b"\r\n\r\n")).lower()
    length = head.partition(b"\r\ncontent-length:")[2].partition(b"\r\n")[0]
    return head, await reader.readexactly(int(length or 0))


class Hook:
    """Keeps one bit for each entry."""

    def __init__(self) -> None:
        self.entries: dict[str, int] = {}
        self.deletions: dict[str, int] = {}
        self.events_count = 0
        self.last_request = time.monotonic()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                self.record(json.loads((await read_message(reader))[1])["events"])
                writer.write(b"HTTP/1.1 204 No Content\r\n\r\n")
        except (asyncio.IncompleteReadError, OSError):
            # The node has closed the connection, or was killed.
            writer.close()

    def record(self, events: list[dict[str, Any]]) -> None:
        self.events_count += len(events)
        self.last_request = time.monotonic()
        for event in events:
            chat, seq = event["entry"]["chat"], event["entry"]["seq"]
            self.entries[chat] = self.entries.get(chat, 0) | 1 << seq - 1
            if event["entry"].get("chat_deleted"):
                self.deletions[chat] = seq

    def has_all(self, chat: str, last: int) -> bool:
        return self.deletions.get(chat) == last and self.entries[chat] == (1 << last) - 1


class Client:
    """One connection. It moves to the next node after a failure."""

    def __init__(self, addresses: list[tuple[str, int]], key: str, retries: Counter[str]) -> None:
        self.addresses, self.key, self.retries = itertools.cycle(addresses), key, retries
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    def close(self) -> None:
        if self.streams:
            self.streams[1].close()
        self.streams = None

    async def attempt(self, request: bytes) -> tuple[int, dict[str, Any]]:
        try:
            async with asyncio.timeout(ATTEMPT_SECONDS):
                self.streams = self.streams or await asyncio.open_connection(*next(self.addresses))
                self.streams[1].write(request)
                head, body = await read_message(self.streams[0])
        except (asyncio.IncompleteReadError, OSError) as error:
            return 503, {"code": type(error).__name__}
        if b"connection: close" in head:
            self.close()
        return int(head[9:12]), json.loads(body or "{}")

    async def call(
        self, line: str, body: object = None, sender: str = "", expected: int = 0
    ) -> dict[str, Any]:
        """`expected` is a refusal that the call must get."""
        text = "" if body is None else json.dumps(body)
        headers = f"On-Behalf-Of: {sender}\r\n" if sender else ""
        if line.startswith("POST"):
            headers += f"Idempotency-Key: {os.urandom(12).hex()}\r\n"
        request = (
            f"{line} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {self.key}\r\n{headers}"
            f"Content-Length: {len(text)}\r\n\r\n{text}"
        ).encode()
        end, is_retry = time.monotonic() + CALL_SECONDS, False
        while True:
            status, answer = await self.attempt(request)
            is_gone = status == 404 and is_retry and line.startswith("DELETE")
            if status == expected or (not expected and (status < 300 or is_gone)):
                return answer
            assert status >= 500 and time.monotonic() < end, f"{line}: {status} {answer}"
            self.retries[answer["code"]] += 1
            is_retry = True
            self.close()
            await asyncio.sleep(answer.get("after_ms", 100) / 1000)


class Shop:
    def __init__(self, cluster: nodes.Cluster, hook: Hook, workers_count: int) -> None:
        self.cluster, self.hook = cluster, hook
        key = cluster.order("key", "create", "shop", "--may", "chats,read,write,members,users")
        self.bot: str = key["user"]
        self.retries: Counter[str] = Counter()
        addresses = [cluster.address("client", node) for node in range(3)] * 2
        self.clients = [
            Client(addresses[number % 3 :][:3], key["token"], self.retries)
            for number in range(workers_count)
        ]
        self.people: list[str] = []
        # By order: its chat, and the entry that its deletion will add.
        self.chats: dict[int, tuple[str, int]] = {}
        self.kills_count = 0

    async def each(self, count: int, work: Callable[[Client, int], Awaitable[None]]) -> None:
        numbers, began = iter(range(count)), time.monotonic()

        async def worker(client: Client) -> None:
            for number in numbers:
                await work(client, number)
                if number % 10_000 == 9_999:
                    print(f"{work.__name__}: {number + 1} in {time.monotonic() - began:.0f} s")

        await asyncio.gather(*map(worker, self.clients))

    async def register(self, client: Client, number: int) -> None:
        answer = await client.call("POST /v1/users", {"external": f"person-{number}"})
        self.people.append(answer["user"])

    async def await_hook_start(self) -> None:
        """A hook gets no entries from before it has begun to read a message group."""
        for _ in range(60):
            group = {"kind": "group", "members": self.people[:1]}
            made = [await self.clients[0].call("POST /v1/chats", group) for _ in range(16)]
            await asyncio.sleep(2)
            if all(answer["chat"] in self.hook.entries for answer in made):
                return
        raise AssertionError("the hook gets nothing")

    async def deliver(self, client: Client, order: int) -> None:
        customer, courier, relief = (
            self.people[(3 * order + place) % len(self.people)] for place in range(3)
        )
        path, is_member, is_owner = f"/v1/chats/ext:order-{order}", order % 3 > 0, order % 3 == 2
        members = [customer, courier] + [self.bot] * is_member
        group = {"kind": "group", "external": f"order-{order}", "members": members}
        chat = (await client.call("POST /v1/chats", group))["chat"]
        if is_owner:
            await client.call(f"PUT {path}/members/{self.bot}", {"role": "owner"})
        await client.call(f"POST {path}/messages", {"text": "Where is it?"}, customer)
        await client.call(f"PUT {path}/members/{relief}", {"role": "member"})
        await client.call(f"DELETE {path}/members/{courier}")
        await client.call(f"POST {path}/messages", {"text": "Another courier brings it"})
        seq = (await client.call(f"PATCH {path}", {"frozen": True}))["seq"]
        assert seq == 6 + is_owner, f"order {order} is frozen at entry {seq}"
        if order % 100 == 0:
            await client.call(f"POST {path}/messages", {"text": "Too late"}, relief, expected=403)
        self.chats[order] = chat, seq + 1

    async def delete(self, client: Client, order: int) -> None:
        await client.call(f"DELETE /v1/chats/ext:order-{order}")

    async def kill_nodes(self, interval: float) -> None:
        for node in itertools.cycle(range(3)):
            await asyncio.sleep(interval - DOWN_SECONDS if self.kills_count else FIRST_KILL_SECONDS)
            ended = [n + 1 for n, one in self.cluster.running.items() if one.poll() is not None]
            assert not ended, f"the nodes {ended} have ended"
            self.cluster.kill(node)
            self.kills_count += 1
            try:
                await asyncio.sleep(DOWN_SECONDS)
            finally:
                self.cluster.start_node(node)

    async def await_events(self) -> None:
        missing = list(self.chats.values())
        while missing := [chat for chat in missing if not self.hook.has_all(*chat)]:
            silence = time.monotonic() - self.hook.last_request
            assert silence < HOOK_SILENCE_SECONDS, f"the hook lacks entries of {missing[:9]}"
            await asyncio.sleep(0.5)

    async def run(self, count: int, kill_seconds: float) -> None:
        await self.each(3 * (1 + count // ORDERS_PER_PERSON), self.register)
        await self.await_hook_start()
        began, used = time.monotonic(), time.process_time()
        async with asyncio.TaskGroup() as tasks:
            killer = tasks.create_task(self.kill_nodes(kill_seconds))
            await self.each(count, self.deliver)
            await self.each(count, self.delete)
            killer.cancel()
        seconds = time.monotonic() - began
        print(f"{count} orders in {seconds:.0f} s: {count / seconds:.1f} orders a second")
        print(f"{self.kills_count} kills; retries: {dict(self.retries)}")
        assert self.kills_count, "the run ended before the first kill: give it more orders"
        await self.await_events()
        entries = sum(last for _, last in self.chats.values())
        lag = time.monotonic() - began - seconds
        print(f"the hook has all {entries} entries {lag:.0f} s later, in", end=" ")
        print(f"{self.hook.events_count} events")
        print(f"the client and the hook used {time.process_time() - used:.0f} s of a processor")


async def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    default = os.environ.get("ROOKERY_ORDERS", "20000")
    parser.add_argument("orders", type=int, nargs="?", default=default)
    parser.add_argument("--connections", type=int, default=96)
    parser.add_argument("--kill-seconds", type=float, default=60)
    options = parser.parse_args()
    if min(options.orders, options.connections) < 1 or options.kill_seconds <= DOWN_SECONDS:
        parser.error(f"it takes an order, a connection, and over {DOWN_SECONDS} s between kills")
    sys.stdout.reconfigure(line_buffering=True)
    hook = Hook()
    server = await asyncio.start_server(hook.serve, "127.0.0.1", 0)
    url = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}/"
    events = ["message", "join", "leave", "role", "settings"]
    hooks = [{"name": "app", "url": url, "events": events}]
    with nodes.Cluster(3, hooks=hooks) as cluster, cluster.showing_its_log():
        await asyncio.to_thread(cluster.start)
        await Shop(cluster, hook, options.connections).run(options.orders, options.kill_seconds)
    server.close()


if __name__ == "__main__":
    asyncio.run(main())
