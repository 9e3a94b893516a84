"""Tries the manual's nginx, HAProxy and Caddy before real nodes. Skips those that are missing.

The configurations come from Manual/proxy.md, with other addresses, ports and paths.

usage: python3 -B ChaosTests/RealNodes/proxies.py [nginx] [haproxy] [caddy]
"""

import collections
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import re
import shutil
import socket
import ssl
import subprocess
import sys
import threading
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import ROOT, UPGRADE, Account, Cluster, attempts, frame, free_ports, message
from harness.uploads import CHUNK

NAMES = ["nginx", "haproxy", "caddy"]
HELLO = {"op": "hello"}
# What surrounds the manual's text on a real machine. It keeps each proxy on loopback and in its
# folder.
SURROUNDINGS = {
    "nginx": """daemon off; master_process off; pid nginx.pid; events {}
http {
access_log off; client_body_temp_path body; proxy_temp_path proxy;
fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
MANUAL
}
""",
    "haproxy": "MANUAL",
    "caddy": "{\nadmin off\nauto_https off\ndefault_bind 127.0.0.1\n}\nMANUAL",
}
ARGUMENTS = {
    "nginx": "-e stderr -p . -c config",
    "haproxy": "-db -f config",
    "caddy": "run --adapter caddyfile --config config",
}


def find(name):
    return shutil.which(name, path=f"{os.environ['PATH']}:/usr/local/sbin:/usr/sbin")


class Proxy:
    """A process before three of the nodes."""

    def __init__(self, name, cluster, nodes):
        self.name, self.cluster, self.port = name, cluster, next(free_ports())
        self.tls = ssl.create_default_context(cafile=cluster.folder / "ca.pem")
        self.folder = cluster.folder / name
        self.folder.mkdir()
        (self.folder / "config").write_text(self.configuration(nodes))
        homes = dict.fromkeys(["HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME"], str(self.folder))
        with open(self.folder / "log", "wb") as log:
            process = subprocess.Popen(
                [find(name), *ARGUMENTS[name].split()],
                cwd=self.folder, env=os.environ | homes, stdout=log, stderr=log,
            )
        cluster.enter_context(process)
        cluster.callback(process.kill)
        for _ in attempts(f"an answer of {name}"):
            assert process.poll() is None, (self.folder / "log").read_text()
            with contextlib.suppress(ConnectionRefusedError):
                if self.request("GET", "/readyz")[0] == 200:
                    break

    def configuration(self, nodes):
        page = (ROOT / "Sources/Manual/proxy.md").read_text()
        (text,) = re.findall(rf"```{self.name}\n(.*?)```", page, re.DOTALL)
        changes = {
            "listen 443": f"listen 127.0.0.1:{self.port}",
            "bind :443": f"bind 127.0.0.1:{self.port}",
            "chat.example": f"localhost:{self.port}",
            "/etc/ssl/chat.pem": str(self.cluster.folder / "chat.pem"),
        }
        for number, node in enumerate(nodes, 1):
            changes[f"10.0.0.{number}:8081"] = "{}:{}".format(*self.cluster.address("client", node))
        for old, new in changes.items():
            text = text.replace(old, new)
        assert str(self.port) in text, f"the manual's {self.name} listens elsewhere"
        assert "10.0.0." not in text, f"the manual's {self.name} has other nodes"
        return SURROUNDINGS[self.name].replace("MANUAL", text)

    def connect(self):
        connection = socket.create_connection(("127.0.0.1", self.port), timeout=60)
        return self.tls.wrap_socket(connection, server_hostname="localhost")

    def request(self, method, path, body=None, headers=None):
        """Returns the status and the body."""
        client = http.client.HTTPConnection("localhost", self.port)
        with self.connect() as client.sock:
            client.request(method, path, body, headers or {})
            response = client.getresponse()
            return response.status, response.read()


class User(Account):
    """Acts like the libraries, and counts the errors that it gets."""

    numbers = itertools.count()

    def __init__(self, proxy):
        self.proxy, self.errors = proxy, collections.Counter()
        self.sign_up(f"user{next(self.numbers)}")

    def attempt(self, method, path, body=None, **headers):
        """Returns the status and the answer. Fails for an error page of the proxy."""
        if isinstance(body, dict):
            body = json.dumps(body).encode()
        headers["Authorization"] = f"Bearer {self.token}"
        status, answer = self.proxy.request(method, path, body, headers)
        is_json = answer.startswith(b'{"')
        assert is_json or status < 300, f"{method} {path} gets the proxy's {status}: {answer[:80]}"
        answer = json.loads(answer) if is_json else answer
        if status >= 300:
            assert "code" in answer, f"{method} {path} gets {status} without a code: {answer}"
            self.errors[answer["code"]] += 1
        return status, answer

    def call(self, method, path, body=None, **headers):
        for _ in attempts(f"an answer to {method} {path}", 30):
            status, answer = self.attempt(method, path, body, **headers)
            if status < 300:
                return answer
            assert answer["retry"] == "same", f"{method} {path} gets {answer}"
            time.sleep(answer.get("after_ms", 0) / 1000)

    def create_chat(self):
        return self.call("POST", "/v1/chats", {"kind": "group", "members": []})["chat"]

    def post(self, chat, text):
        return self.call("POST", f"/v1/chats/{chat}/messages", message(text))


class Session:
    """A subclass has `welcome`, `send` and `receive`."""

    def until(self, **members):
        """Skips frames until one has these members."""
        for _ in attempts(f"a frame with {members}", 30):
            received = self.receive()
            if received and members.items() <= received.items():
                return received

    def chat(self, user, chat):
        """A message goes in each direction."""
        self.send(op="send", id=2, chat=chat, **message("up"))
        self.until(op="ok", id=2)
        self.until(op="entry", seq=user.post(chat, "down")["seq"], text="down")


class Socket(Session):
    def __init__(self, user):
        host = f"Host: localhost:{user.proxy.port}".encode()
        for _ in attempts("an upgrade", 30):
            self.connection = user.proxy.cluster.enter_context(user.proxy.connect())
            self.stream = self.connection.makefile("rb")
            self.connection.sendall(UPGRADE.replace(b"Host: a", host))
            status = self.stream.readline().split()[1]
            headers = http.client.parse_headers(self.stream)
            if status == b"101":
                break
            assert (status, headers["Content-Type"]) == (b"503", "application/json"), status
        self.send(**HELLO, token=user.token)
        self.welcome = self.until(op="welcome")

    def send(self, **members):
        self.connection.sendall(frame(**members))

    def receive(self):
        """None for a control frame."""
        head = self.stream.read(2)
        assert head and head[0] != 0x88, "the WebSocket has ended"
        size = head[1]
        if size >= 126:
            size = int.from_bytes(self.stream.read(2 if size == 126 else 8))
        payload = self.stream.read(size)
        return json.loads(payload) if head[0] == 0x81 else None


class Poll(Session):
    def __init__(self, user):
        self.user, self.ack, self.frames = user, 0, []
        self.welcome = user.call("POST", "/v1/poll", HELLO)
        self.path = f"/v1/poll/{self.welcome['session']}"

    def send(self, **members):
        self.user.call("POST", self.path, {"frames": [members]})

    def receive(self):
        """None for an answer without frames."""
        if not self.frames:
            answer = self.user.call("GET", f"{self.path}?ack={self.ack}&wait_ms=25000")
            self.ack, self.frames = answer["ack"], answer["frames"]
        return self.frames.pop(0) if self.frames else None


def on_each_node(kind, user):
    """Three sessions, by the ids of their nodes."""
    sessions = {}
    for _ in attempts("a session on each node"):
        session = kind(user)
        sessions.setdefault(session.welcome["node"], session)
        if len(sessions) == 3:
            return sessions


def websockets(proxy):
    user = User(proxy)
    for session in on_each_node(Socket, user).values():
        session.chat(user, user.create_chat())
    return "messages in both directions on each node"


def long_polling(proxy):
    user = User(proxy)
    for session in on_each_node(Poll, user).values():
        chat = user.create_chat()
        for _ in range(4):
            session.chat(user, chat)
    session, start = Poll(user), time.monotonic()
    assert session.receive() is None
    waited = time.monotonic() - start
    assert waited > 24, f"an idle poll ends after {waited:.0f} s"
    user.call("DELETE", session.path)
    assert not user.errors, user.errors
    return f"4 rounds with a session on each node; an idle poll waits {waited:.0f} s"


def slowly(content, bytes_per_second):
    step = bytes_per_second // 10
    for offset in range(0, len(content), step):
        yield content[offset : offset + step]
        time.sleep(0.1)


def uploads(proxy):
    user, content = User(proxy), random.randbytes(2 * CHUNK + 17)
    made = user.call("POST", "/v1/attachments", {"name": "a.bin", "size": len(content)})
    path, start = f"/v1/attachments/{made['attachment']}", time.monotonic()
    status, answer = user.attempt(
        "PUT", f"{path}?offset=0", slowly(content[:CHUNK], 50_000), **{"Content-Length": CHUNK}
    )
    assert status == 200, answer
    seconds = time.monotonic() - start
    while (offset := answer["offset"]) < len(content):
        answer = user.call("PUT", f"{path}?offset={offset}", content[offset : offset + CHUNK])
    assert user.call("GET", path) == content
    assert user.call("GET", path, Range="bytes=-20") == content[-20:]
    return f"4 MiB up and down; the first chunk at 400 kbit/s in {seconds:.0f} s"


def post_beyond_end(user, chat, process):
    """Writes and reads until 3 s after the process has ended. Returns the number of posts."""
    posted, last_alive = 0, time.monotonic()
    while time.monotonic() < last_alive + 3:
        user.post(chat, "meanwhile")
        user.call("GET", "/v1/users/me")
        posted += 1
        time.sleep(0.1)
        if process.poll() is None:
            last_alive = time.monotonic()
    return posted


def planned_stop(proxy, node, barrier):
    """All proxies are at the barrier when the node is told to stop."""
    with aborting(barrier):
        user = User(proxy)
        chat = user.create_chat()
        kinds = [on_each_node(kind, user) for kind in (Socket, Poll)]
        process = proxy.cluster.running[node]
        barrier.wait()
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        leaving = [pool.submit(kind.pop(node + 1).until, op="goaway") for kind in kinds]
        staying = [session for kind in kinds for session in kind.values()]
        waiting = [pool.submit(session.until, text="last") for session in staying]
        posted = sum(pool.map(post_beyond_end, [user] * 4, [chat] * 4, [process] * 4))
        user.post(chat, "last")
        for future in leaving + waiting:
            future.result()
    for kind in (Socket, Poll):
        kind(user).chat(user, chat)
    return f"goaway on both transports, others stay; {posted} posts, repeated: {dict(user.errors)}"


@contextlib.contextmanager
def aborting(barrier):
    """A trial that fails lets the others go on."""
    try:
        yield
    except Exception:
        barrier.wait()
        raise


def no_majority(proxy, barrier):
    """All proxies are at the barrier when two other nodes are killed."""
    with aborting(barrier):
        anna, ben = User(proxy), User(proxy)
        chats = [anna.create_chat() for _ in range(24)]
        for chat in chats:
            anna.call("GET", f"/v1/chats/{chat}/messages")
        barrier.wait()

    def read(chat):
        return anna.attempt("GET", f"/v1/chats/{chat}/messages")[0]

    with concurrent.futures.ThreadPoolExecutor(len(chats)) as pool:
        # The first round also waits for elections to end.
        for _ in range(2):
            statuses = dict(zip(chats, pool.map(read, chats), strict=True))
        lost = [chat for chat in chats if statuses[chat] != 200]
        assert 0 < len(lost) < len(chats), statuses
        anna.errors.clear()
        refused = pool.map(read, (lost * 12)[:12])
        for _ in range(100):
            ben.call("GET", "/v1/users/me")
            time.sleep(0.1)
        assert set(refused) <= {503, 504}
    assert not ben.errors, ben.errors
    for kind in (Socket, Poll):
        kind(anna).chat(anna, next(chat for chat in chats if chat not in lost))
    return f"its chats get {dict(anna.errors)}; 100 of 100 other reads and both transports work"


def choose_victims(cluster):
    """Two nodes without which only message groups lack a majority."""
    groups = cluster.control("groups")
    for pair in itertools.combinations(range(5), 2):
        kinds = set()
        for group in groups:
            voters = {one["node"] - 1 for one in group["members"] if one["standing"] == "voter"}
            if 2 * len(voters - set(pair)) <= len(voters):
                kinds.add(group["kind"])
        if kinds == {"messages"}:
            return pair
    raise AssertionError(f"no two nodes stop only message groups: {groups}")


def run(trials, proxies, *arguments):
    """Runs each trial with each proxy, all at once. Returns how many have failed."""
    failures = 0
    with concurrent.futures.ThreadPoolExecutor(len(trials) * len(proxies)) as pool:
        futures = {
            f"{proxy.name:8} {trial.__name__:13}": pool.submit(trial, proxy, *arguments)
            for trial in trials
            for proxy in proxies
        }
        for title, future in futures.items():
            error = future.exception()
            failures += error is not None
            outcome = f"FAILED  {error!r}" if error else f"ok      {future.result()}"
            print(title, outcome, flush=True)
    return failures


def main(wanted):
    if not set(wanted) <= set(NAMES):
        sys.exit(__doc__)
    names = [name for name in wanted if find(name)]
    for name in wanted:
        if name not in names:
            print(f"{name:8} skipped: it is not installed; on Debian: apt-get install {name}")
    if not names:
        print("skipped: no proxy is installed")
        return 0
    with Cluster(5, shards=4, gateway={"proxiesCount": 1, "goawayPerSecondMaximum": 0}) as cluster:
        for node in cluster.nodes:
            node["clientURL"] = "https://chat.example"
        cluster.save()
        cluster.make_certificate("ca")
        cluster.replace_certificate("chat")
        parts = [(cluster.folder / name).read_text() for name in ("node.pem", "node.key")]
        (cluster.folder / "chat.pem").write_text("".join(parts))
        cluster.start()
        victims = choose_victims(cluster)
        nodes = [node for node in range(5) if node not in victims]
        proxies = [Proxy(name, cluster, nodes) for name in names]
        failures = run([websockets, long_polling, uploads], proxies)

        stopping = cluster.running[nodes[0]]
        barrier = threading.Barrier(len(proxies), stopping.terminate)
        failures += run([planned_stop], proxies, nodes[0], barrier)
        assert cluster.running.pop(nodes[0]).wait(60) == 0, cluster.log()
        cluster.start()

        barrier = threading.Barrier(len(proxies), lambda: cluster.kill(*victims))
        return failures + run([no_majority], proxies, barrier)


if __name__ == "__main__":
    sys.exit(1 if main(sys.argv[1:] or NAMES) else 0)
