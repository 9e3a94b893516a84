"""Sends mutated valid traffic to all four ports of a node that it starts itself.

usage: python3 ChaosTests/RealNodes/fuzz.py [SECONDS [SEED]]

A second node stores the same data, and gets no mutated traffic. So memory that grows on both is
stored state, and memory that grows on one is a leak. In the end both stop, which lets the address
sanitizer report what they have lost.

ROOKERY_PROGRAMS names another folder of programs, such as those of `swift build --sanitize=address`.

A node's memory grows at the start of a fuzzer's run without any leak: it keeps a sample of its
metrics for each second of the last 15 minutes, and stores the inputs that are still valid. With the
address sanitizer, use `quarantine_size_mb=16`.
"""

import collections
import contextlib
import json
import pathlib
import random
import re
import socket
import ssl
import struct
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.keyed import Keys
from harness.nodes import CONNECT, ROOT, UPGRADE, Cluster, User, frame, message, read_all
from harness.peers import with_payload

PROTOCOL = "".join((ROOT / "Sources/Manual" / page).read_text() for page in ["protocol.md", "calls.md"])
NUMBERS = [b"%d" % (sign * 2**bits - less)
           for bits in [0, 8, 16, 31, 32, 53, 63, 64] for sign in [1, -1] for less in [0, 1]]
PIECES = [*rb'" "" \ud800 \u0000 null [] {} 1e999 % %ff %00 / .. , : ; ='.split(), b"\r\n", b"\xc3"]
WORDS = [b"\xff\xff\xff\xff", b"\x7f\xff\xff\xff", b"\x80\0\0\0", bytes(4), b"\x7f" + b"\xff" * 7]
ADMIN_PATHS = """status groups?digests=true chats/1 users/1 users?name=anna ring?arcs=1
    ring/owner?user=1 znodes?show=children&path=/rookery sessions""".split()


def counted(data):
    return struct.pack(">i", len(data)) + data


def jute(*fields):
    """A tuple is a format of `struct` and its values."""
    return b"".join(
        struct.pack(">" + field[0], *field[1:]) if isinstance(field, tuple)
        else counted(field.encode()) if isinstance(field, str) else struct.pack(">i", field)
        for field in fields)


ACL = [1, 31, "world", "anyone"]
# ZooKeeper's requests after the xid. The znodes are ephemeral, so that memory can stay flat.
PACKETS = [jute(*fields) for fields in [
    [1, "/a", "data", *ACL, 1], [15, "/a", "", *ACL, 3], [21, "/t", "", *ACL, 5, ("q", 100)],
    [2, "/a", -1], [5, "/a", "new", -1], [7, "/a", 1, 31, "ip", "127.0.0.1/8", -1], [11],
    *([code, "/a", ("?", True)] for code in [3, 4, 8, 12]),
    *([code, "/a"] for code in [6, 9, 103, 104]), *([code, "/a", 1] for code in [17, 18, 106]),
    [14, ("i?i", 13, False, -1), "/a", 0, ("i?i", 2, False, -1), "/a", -1, ("i?i", -1, True, -1)],
    [22, ("i?i", 4, False, -1), "/a", ("?", False), ("i?i", -1, True, -1)],
    [16, "server.3=127.0.0.1:1:2:participant;3", "", "", ("q", -1)], [100, 0, "digest", "a:b"],
    [101, ("q", 1), 1, "/a", 1, "/b", 0], [102, ""], [102, 'username="a",nc=00000001,qop=auth'],
]]
SETTINGS = {
    # Mutated requests name another address, so that their wrong passwords do not lock out the checks.
    "gateway": {"messagesPerSecond": 0, "proxiesCount": 1},
    # Short logs and caches are full within the first minutes.
    "replication": {"snapshotLogEntries": 200, "keptEntries": 50},
    "delivery": {"recentEffectsMaximum": 50},
}


class Mutator:
    def __init__(self, seed):
        self.random, self.inputs = random.Random(seed), collections.Counter()

    def mutate(self, data, kind):
        self.inputs[kind] += 1
        pick = self.random.choice
        for _ in range(pick([1, 1, 1, 2, 4])):
            start = self.random.randrange(len(data) + 1)
            end, word = start + pick([1, 2, 8, 30]), pick(WORDS)
            changes = [
                (start, start + 1, self.random.randbytes(1)), (start, end, b""),
                (start, start, data[start:end] * pick([1, 40, 300])),
                (start, start, pick(PIECES)), (start, start + len(word), word)]
            for pattern, values in [(rb"\d+", NUMBERS), (rb'"[^"]*"', PIECES)]:
                if found := list(re.finditer(pattern, data)):
                    changes += [(*pick(found).span(), pick(values))] * 2
            start, end, new = pick(changes)
            data = data[:start] + new + data[end:]
        return data


def finish(connection, data):
    """The node may answer or hang up. Only silence is a failure."""
    with contextlib.suppress(ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
        connection.sendall(data)
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_WR)
        read_all(connection)


def resident_kib(process):
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s*(\d+)", status)[1])


class Fuzzer(Mutator):
    def __init__(self, cluster, seed):
        super().__init__(seed)
        self.cluster = cluster
        self.keys = {"peer": Keys(cluster, "cluster"), "admin": Keys(cluster, "admin")}
        self.greeting = self.start()
        self.admin = next(cluster.folder.rglob("admin")).read_text().strip()
        self.check()

    def replace_user(self):
        """A mutation can be a valid request to leave the chat, so a user does not last long."""
        self.user = User(self.cluster, f"anna{time.time_ns()}", 1)
        # The reference's examples, without those that end the user's session.
        examples = [
            re.sub(r"\b17\b", self.user.chat, text).encode()
            for text in re.findall(r"^> (.*(?:\n +.*)*)", PROTOCOL, re.M)
            if not re.search("^DELETE /v1/(sessions|devices|users/me)|me/password|hello", text)]
        self.frames = [text for text in examples if text.startswith(b"{")]
        self.calls = [text for text in examples if text not in self.frames]

    def start(self):
        """Starts the cluster, and returns the bytes with which the first node greets the second."""
        with socket.create_server(self.cluster.address("peer", 1)) as server:
            server.settimeout(60)
            self.cluster.start_node(0)
            with self.keys["peer"].accept(server.accept()[0]) as connection:
                greeting = connection.recv(4096)
        self.cluster.start()
        return greeting

    def request(self, call, token):
        method, path, body = (call.split(b" ", 2) + [b"", b""])[:3]
        head = b"%s %s HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 127.0.0.2\r\nAuthorization: Bearer %s\r\n"
        return head % (method, path, token.encode()) + self.random.choice([
            b"Content-Length: %d\r\nCookie: a=b\r\nOrigin: http://a:1\r\n\r\n%s",
            b"Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"]) % (len(body), body)

    def talk(self, port, data, opening=b"", welcome=b""):
        with socket.create_connection(self.cluster.address(port, 1), timeout=60) as connection:
            with contextlib.suppress(ConnectionError):
                connection.sendall(opening)
                while opening and (answer := connection.recv(65536)) and welcome not in answer:
                    pass
                finish(connection, data)

    def talk_as_peer(self, data):
        """The port also takes links without a key, from nodes of the previous release."""
        if self.random.random() < 0.5:
            return self.talk("peer", data)
        with self.keys["peer"].connect(self.cluster.address("peer", 1)) as connection:
            finish(connection, data)

    def round(self):
        """For each protocol: a mutated message in whole framing, then mutated framing."""
        pick, mutate, token = self.random.choice, self.mutate, self.user.token
        admin_call = b"GET /admin/v1/" + pick(ADMIN_PATHS).encode()
        for port, call, key in [("client", pick(self.calls), token), ("admin", admin_call, self.admin)]:
            self.talk(port, self.request(mutate(call, port), key))
            self.talk(port, mutate(self.request(call, key), port))
        hello = UPGRADE + frame(op="hello", token=token)
        send = json.dumps({"op": "send", "id": 1, "chat": self.user.chat} | message("é")).encode()
        text = pick([send, *self.frames])
        self.talk("client", frame(mutate(text, "websocket")), hello, b"welcome")
        self.talk("client", mutate(hello + frame(text), "websocket"))
        packets = [pick(PACKETS), pick(PACKETS), mutate(pick(PACKETS), "coordination"), jute(-11)]
        stream = b"".join(counted(jute(xid) + packet) for xid, packet in enumerate(packets, 1))
        self.talk("coordination", stream, CONNECT)
        self.talk("coordination", mutate(pick([CONNECT + stream, b"mntr"]), "coordination"))
        self.talk_as_peer(mutate(self.greeting, "peer"))
        self.talk_as_peer(with_payload(self.greeting, mutate(self.greeting[48:], "peer")))
        port = pick(["peer", "admin"])
        self.talk(port, mutate(self.keys[port].client_hello(), "tls"))

    def check(self):
        """Both nodes still store messages. On a busy machine they can lack a leader for a while."""
        end = time.monotonic() + 120
        while True:
            assert [node.poll() for node in self.cluster.running.values()] == [None, None]
            try:
                self.replace_user()
                self.user.post("alive")
                return self.user.http.close()
            except (AssertionError, OSError) as error:
                if time.monotonic() > end:
                    raise
                print(f"the check is repeated: {error!r}", flush=True)
                self.cluster.run("clusterctl", "status", "--wait", "60")

    def memory(self):
        spared, fuzzed = map(resident_kib, self.cluster.running.values())
        # A group's snapshot is its whole state. An old one can be deleted at any moment.
        snapshots = {}
        for path in sorted((self.cluster.folder / "state/n2").rglob("snapshot-*")):
            with contextlib.suppress(FileNotFoundError):
                snapshots[path.name.split("-")[1]] = path.stat().st_size
        return f"KiB: {fuzzed} fuzzed, {spared} spared, {sum(snapshots.values()) >> 10} stored"

    def stop(self):
        self.cluster.stop(1, 0)


@contextlib.contextmanager
def fuzzing(seed):
    with Cluster(2, **SETTINGS) as cluster:
        try:
            yield Fuzzer(cluster, seed)
        except Exception:
            print(cluster.log()[-60_000:], file=sys.stderr)
            raise


def main(seconds=1800, seed=1):
    with fuzzing(int(seed)) as fuzzer:
        start = time.monotonic()
        for elapsed in range(30, int(seconds) + 30, 30):
            while time.monotonic() < start + elapsed:
                fuzzer.round()
            fuzzer.check()
            inputs, lines = fuzzer.inputs.total(), fuzzer.cluster.log().count("\n")
            print(f"{elapsed} s: {inputs} inputs, {lines} log lines, {fuzzer.memory()}", flush=True)
        fuzzer.stop()
        print(dict(fuzzer.inputs))


if __name__ == "__main__":
    main(*sys.argv[1:])
