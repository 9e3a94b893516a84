"""Measures notifications on three nodes, with services that answer after 50 ms, without TLS.

First, two clusters take turns under the same sends: one has the section `push`, the other has not.
Some of the sends go to absent users with a token, a third of them at each service. Then it times
direct messages until they reach their service, alone and while a large group is notified.
"""

import argparse
import asyncio
import base64
import contextlib
import json
import pathlib
import statistics
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from harness import nodes
from harness.apps import assertion
from harness.people import server_key
from push_sink import Sink

PROVIDERS = ["webpush", "fcm", "apns"]
SENDERS_COUNT, PROBES_COUNT = 64, 30
# A chat rings at most once in 2 seconds, so each gets a message only this often.
CHAT_INTERVAL_SECONDS = WARM_UP_SECONDS = 4


class Sender(asyncio.Protocol):
    """A WebSocket that notes how long each of its sends takes."""

    def __init__(self, token, took):
        self.token, self.took, self.sent = token, took, {}
        self.buffer, self.is_upgraded, self.welcome = b"", False, asyncio.Event()
        self.errors = []

    def connection_made(self, transport):
        self.transport = transport
        transport.write(nodes.UPGRADE + nodes.frame(op="hello", id=0, token=self.token))

    def send(self, number, chat):
        frame = nodes.frame(op="send", id=number, chat=chat, **nodes.message("x" * 100))
        self.sent[number] = time.monotonic()
        self.transport.write(frame)

    def data_received(self, data):
        now, self.buffer = time.monotonic(), self.buffer + data
        if not self.is_upgraded:
            if b"\r\n\r\n" not in self.buffer:
                return
            self.is_upgraded, self.buffer = True, self.buffer.partition(b"\r\n\r\n")[2]
        while len(self.buffer) >= 2:
            size = self.buffer[1]
            start, size = (2, size) if size < 126 else (4, int.from_bytes(self.buffer[2:4]))
            if len(self.buffer) < start + size:
                return
            text, self.buffer = self.buffer[start : start + size], self.buffer[start + size :]
            if text.startswith(b'{"op":"ok"'):
                number = json.loads(text)["id"]
                self.took[number] = now - self.sent.pop(number)
            elif text.startswith(b'{"op":"welcome"'):
                self.welcome.set()
            elif text.startswith(b'{"op":"error"'):
                self.errors.append(text.decode())


class Bench(nodes.Cluster):
    def __init__(self, options, sink=None):
        limits = {"gateway": {"messagesPerSecond": 0}, "chats": {"membersMaximum": 10_000}}
        super().__init__(3, accounts={"appKeys": ["app"], "reach": "everybody"}, **limits)
        self.app_key = (self.secrets / "app-app").read_bytes().strip()
        self.options, self.sink = options, sink
        if sink:
            self.add_services()

    def add_services(self):
        url = {"url": self.sink.url}
        apple = {"keyID": "ABC123DEFG", "team": "DEF123GHIJ", "topic": "org.example.chat"}
        self.settings["push"] = {
            "hostsAllowed": ["push.example.test"], "fcm": url, "apns": apple | url,
            "webpush": {"contact": "mailto:ops@example.org"} | url,
        }
        self.save()
        curve = openssl("genpkey -algorithm EC -pkeyopt group:P-256")
        account = {
            "type": "service_account", "project_id": "bench", "private_key_id": "1",
            "private_key": openssl("genpkey -algorithm RSA").decode(),
            "client_email": "sender@example.test", "token_uri": f"{self.sink.url}/token",
        }
        for name, secret in [("push-apns", curve), ("push-fcm", json.dumps(account).encode())]:
            (self.secrets / name).touch(0o600)
            (self.secrets / name).write_bytes(secret)
        point = openssl("pkey -pubout -outform DER", curve)[-65:]
        self.keys = {"p256dh": base64.urlsafe_b64encode(point).decode()[:-1], "auth": "A" * 22}

    async def call(self, method, path, body, token="", user=None):
        text = json.dumps(body)
        behalf = f"On-Behalf-Of: {user}\r\n" if user else ""
        reader, writer = connection = await self.idle.get()
        writer.write(
            f"{method} {path} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {token}\r\n{behalf}"
            f"Content-Length: {len(text)}\r\n\r\n{text}".encode()
        )
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        size = int((head.partition(b"content-length:")[2] or b"0").split()[0])
        answer = json.loads(await reader.readexactly(size) or "{}")
        self.idle.put_nowait(connection)
        assert head.split()[1].startswith(b"2"), (path, answer)
        return answer

    @contextlib.asynccontextmanager
    async def calling(self):
        """Nodes close idle connections, so each phase has its own."""
        self.idle = asyncio.Queue()
        for number in range(192):
            self.idle.put_nowait(await asyncio.open_connection(*self.address("client", number % 3)))
        yield
        while not self.idle.empty():
            self.idle.get_nowait()[1].close()

    async def user(self, name, number=None):
        """Logs a new user in, without a password. With a number, the device gets a push token."""
        body = {"assertion": assertion(self.app_key, sub=name, name=name.title())}
        login = await self.call("POST", "/v1/sessions", body)
        if number is not None and self.sink:
            address = f"https://push.example.test/{name}-"
            token = json.dumps({"endpoint": address, "keys": self.keys})
            token = name.encode().hex().zfill(64) if number % 3 else token
            body = {"provider": PROVIDERS[number % 3], "token": token}
            await self.call("PUT", f"/v1/devices/{login['device']}/push", body, login["token"])
        return login

    async def chat(self, owner, **body):
        """A server key creates it, so that it is no request."""
        return (await self.call("POST", "/v1/chats", body, self.key, owner["user"]))["chat"]

    async def direct_chats(self, receivers):
        """The chat of each receiver with one of the senders."""
        return await asyncio.gather(*(
            self.chat(self.senders[number % SENDERS_COUNT], kind="direct", user=receiver["user"])
            for number, receiver in enumerate(receivers)
        ))

    async def populate(self):
        options, self.key = self.options, server_key(self, "members").token
        ringing_count = options.notifications * CHAT_INTERVAL_SECONDS
        count = max(ringing_count, options.group - 1 if self.sink else 0)

        def users(name, count, has_token):
            names = [(f"{name}-{one}", one if has_token else None) for one in range(count)]
            return asyncio.gather(*(self.user(*one) for one in names))

        async with self.calling():
            self.senders = await users("sender", SENDERS_COUNT, has_token=False)
            absent = await users("absent", count, has_token=True)
            self.ringing = await self.direct_chats(absent[:ringing_count])
            self.quiet = await self.direct_chats(await users("quiet", 256, has_token=False))
            if self.sink:
                self.probes = await self.direct_chats(await users("probe", PROBES_COUNT, True))
                members = [one["user"] for one in absent[: options.group - 1]]
                self.group = await self.chat(self.senders[0], kind="group", members=members)

    def count(self):
        return self.sink.count.value if self.sink else 0

    def used_seconds(self):
        return sum(
            int(file.read_text().split()[0]) / 1e9
            for node in self.running.values()
            for file in pathlib.Path(f"/proc/{node.pid}/task").glob("*/schedstat")
        )

    async def connect_senders(self, took):
        sockets = []
        for login in self.senders:
            sockets.append(Sender(login["token"], took))
            address = self.address("client", login["gateway"]["node"] - 1)
            await asyncio.get_running_loop().create_connection(lambda: sockets[-1], *address)
        await until("welcomes", lambda: all(one.welcome.is_set() for one in sockets))
        return sockets

    async def load(self):
        """Sends at a fixed rate, whatever the answers do. Returns the figures after the warm-up."""
        rate, ringing_rate, took = self.options.sends, self.options.notifications, {}
        sockets = await self.connect_senders(took)
        first, last = rate * WARM_UP_SECONDS, rate * (WARM_UP_SECONDS + self.options.seconds)
        began, earlier, rung, marks = time.monotonic(), self.count(), 0, []
        for number in range(1, last + 1):
            if (early := began + number / rate - time.monotonic()) > 0 or number % 32 == 0:
                await asyncio.sleep(early)
            is_ringing = rung < number * ringing_rate // rate
            chats, turn = (self.ringing, rung) if is_ringing else (self.quiet, number - rung)
            sockets[turn % len(chats) % SENDERS_COUNT].send(number, chats[turn % len(chats)])
            rung += is_ringing
            if number in (first, last):
                marks.append((time.monotonic(), self.count(), self.used_seconds()))
        await until("answers", lambda: len(took) == last or any(one.errors for one in sockets))
        assert len(took) == last, [error for one in sockets for error in one.errors][:3]
        for socket in sockets:
            socket.transport.close()
        await until("all notifications", lambda: not self.sink or self.count() >= earlier + rung)
        seconds, count, used = (end - start for start, end in zip(*marks, strict=True))
        cuts = statistics.quantiles([took[one] for one in range(first, last + 1)], n=100)
        return {
            "sends/s": (last - first) / seconds, "notifications/s": count / seconds,
            "p50 ms": cuts[49] * 1000, "p99 ms": cuts[98] * 1000, "CPU %": used / seconds * 100,
        }

    async def probe(self, is_beside_group):
        """Returns the seconds of each direct message, and those of all notifications together."""
        self.sink.probes[:] = [0] * PROBES_COUNT
        began, wanted, sent = time.monotonic(), self.count() + PROBES_COUNT, []

        def post(chat, sender, text):
            path = f"/v1/chats/{chat}/messages"
            return self.call("POST", path, nodes.message(text), self.senders[sender]["token"])

        async with self.calling():
            if is_beside_group:
                wanted += self.options.group - 1
                await post(self.group, 0, "to all")
            for number, chat in enumerate(self.probes):
                await asyncio.sleep(0.1)
                sent.append(time.monotonic())
                await post(chat, number, f"probe-{number}-")
        await until("all notifications", lambda: self.count() >= wanted and all(self.sink.probes))
        delays = [end - start for start, end in zip(sent, self.sink.probes, strict=True)]
        return delays, time.monotonic() - began


def openssl(command, given=b""):
    words = ["openssl", *command.split()]
    return subprocess.run(words, input=given, capture_output=True, check=True).stdout


async def until(what, is_done):
    end = time.monotonic() + 60
    while not is_done():
        assert time.monotonic() < end, f"did not see {what} in 60 s"
        await asyncio.sleep(0.02)


def show(name, figures):
    print(f"{name:8}", *(f"{key} {value:7.1f} " for key, value in figures.items()), flush=True)


async def measure(options, pushing, plain):
    began = time.monotonic()
    await pushing.populate()
    await plain.populate()
    print(f"created the users and chats in {time.monotonic() - began:.0f} s", flush=True)
    runs = {"without": [], "with": []}
    for pair in range(options.pairs):
        for name, cluster in [("without", plain), ("with", pushing)][:: -1 if pair % 2 else 1]:
            runs[name].append(await cluster.load())
            show(name, runs[name][-1])
    print("medians (CPU: all three nodes, of one processor)")
    for name, figures in runs.items():
        show(name, {key: statistics.median(one[key] for one in figures) for key in figures[0]})
    ratios = [two["p99 ms"] / one["p99 ms"] for one, two in zip(*runs.values(), strict=True)]
    print(f"p99 with / without: median {statistics.median(ratios):.2f},", end=" ")
    print(f"from {min(ratios):.2f} to {max(ratios):.2f}")
    for name, is_beside_group in [("alone", False), (f"beside {options.group}", True)] * 2:
        delays, seconds = await pushing.probe(is_beside_group)
        print(
            f"direct message to service, {name}: median {statistics.median(delays):.2f} s,"
            f" longest {max(delays):.2f} s; all notified after {seconds:.1f} s", flush=True,
        )


def main():
    parser = argparse.ArgumentParser("scripts/bench push", description=__doc__)
    for name, default, meaning in [
        ("sends", 2000, "messages a second"),
        ("notifications", 1000, "how many of them ring"),
        ("pairs", 5, "runs of each cluster"),
        ("seconds", 6, f"of each run, after {WARM_UP_SECONDS} that are not measured"),
        ("group", 10_000, "members of the large group"),
    ]:
        parser.add_argument(f"--{name}", type=int, default=default, help=f"{meaning} ({default})")
    options = parser.parse_args()
    if min(vars(options).values()) < 1 or options.notifications > options.sends:
        parser.error("each number must be above 0, and --notifications at most --sends")
    if not 2 <= options.group <= 10_000:
        parser.error("--group must be 2 to 10000")
    with Sink(PROBES_COUNT) as sink, Bench(options, sink) as pushing, Bench(options) as plain:
        pushing.start()
        plain.start()
        asyncio.run(measure(options, pushing, plain))


if __name__ == "__main__":
    main()
