"""Real nodes on free loopback ports, and small clients for them."""

import contextlib
import http.client
import json
import os
import pathlib
import random
import socket
import ssl
import struct
import subprocess
import tempfile
import time
import uuid

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = ROOT / os.environ.get("ROOKERY_PROGRAMS", ".build/release")
PASSWORD = "correct horse"
PORTS = ["client", "admin", "coordination", "peer"]
# ZooKeeper's connect request for a new session.
CONNECT = struct.pack(">iiqiqi16x", 44, 0, 0, 30_000, 0, 16)
UPGRADE = (
    b"GET /v1/socket HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
    b"Sec-WebSocket-Protocol: rookery.v1\r\n\r\n"
)
# Each claim takes a descriptor, so a process keeps only its newest ones.
CLAIMS_MAXIMUM = 200
claims = []


def claim_port(port):
    """Raises OSError if a test of any process has the port, even while its node is down."""
    with socket.socket(socket.AF_UNIX) as claim:
        # The zero byte makes a name without a file, which ends with the process.
        claim.bind(f"\0rookery-test-port-{port}")
        claims.append(claim.detach())
    if len(claims) > CLAIMS_MAXIMUM:
        os.close(claims.pop(0))


def free_ports():
    # Below the ports of outgoing connections.
    for port in random.sample(range(20_000, 32_000), 2000):
        with contextlib.suppress(OSError):
            claim_port(port)
            socket.create_server(("127.0.0.1", port)).close()
            yield port


def give_way():
    """Between two looks at a condition. A loop without it takes a processor from the nodes."""
    time.sleep(0.01)


def client_id():
    """A new id for a message (RFC 9562 section 5.7)."""
    number = time.time_ns() // 10**6 << 80 | 7 << 76 | 2 << 62 | random.getrandbits(62)
    return str(uuid.UUID(int=number))


def message(text):
    return {"client_id": client_id(), "text": text}


def frame(raw=None, **members):
    """A WebSocket text message of less than 64 KiB, masked with zeros."""
    text = json.dumps(members).encode() if raw is None else raw
    length = bytes([128 + len(text)]) if len(text) < 126 else struct.pack(">BH", 254, len(text))
    return b"\x81" + length + bytes(4) + text


def read_all(connection):
    return b"".join(iter(lambda: connection.recv(65536), b""))


class Cluster(contextlib.ExitStack):
    """With `required`, a list of ports, it has certificates. A given `folder` stays at the end."""

    def __init__(self, size=1, host="127.0.0.1", required=None, folder=None, **sections):
        super().__init__()
        self.folder = folder or pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.host, self.tls, self.processes = host, None, []
        ports = free_ports()
        self.nodes = [
            {"id": number + 1, "host": host, "adminHost": host}
            | {f"{name}Port": next(ports) for name in PORTS}
            for number in range(size)
        ]
        self.settings = {"cluster": "ports", "stateDirectory": "state", "nodes": self.nodes}
        self.settings |= {"accounts": {"passwordHashCost": 1}} | sections
        if required is not None:
            self.make_certificate("ca")
            self.replace_certificate("first")
            files = {"certificate": "node.pem", "key": "node.key", "authority": "ca.pem"}
            self.settings["tls"] = files | {"required": required}
            self.tls = ssl.create_default_context(cafile=self.folder / "ca.pem")
        self.save()
        self.run("clusterctl", "secrets", "create").check_returncode()

    def save(self):
        (self.folder / "cluster.json5").write_text(json.dumps(self.settings))

    def make_certificate(self, name, options="-addext keyUsage=keyCertSign"):
        command = (
            f"openssl req -x509 -nodes -newkey ec -pkeyopt group:P-256 -subj /CN={name}"
            f" -out {name}.pem -keyout {name}.key {options}"
        )
        subprocess.run(command.split(), cwd=self.folder, check=True, capture_output=True)

    def replace_certificate(self, name, hosts="DNS:localhost,IP:127.0.0.1"):
        self.make_certificate(name, f"-CA ca.pem -CAkey ca.key -addext subjectAltName={hosts}")
        for ending in ["key", "pem"]:
            os.replace(self.folder / f"{name}.{ending}", self.folder / f"node.{ending}")

    def command(self, program, *arguments):
        return [PROGRAMS / program, "--config", self.folder / "cluster.json5", *arguments]

    def run(self, *command):
        return subprocess.run(self.command(*command), capture_output=True, text=True, timeout=90)

    def launch(self, *options, nodes=None):
        for node in nodes or self.nodes:
            with open(self.folder / "log", "ab") as log:
                command = self.command("chatnode", "--node", str(node["id"]), *options)
                self.processes.append(self.enter_context(subprocess.Popen(command, stderr=log)))
            self.callback(self.processes[-1].kill)

    def start(self, *options, **which):
        self.launch(*options, **which)
        status = self.run("clusterctl", "status", "--wait", "60")
        assert status.returncode == 0, status.stderr + self.log()

    def log(self):
        return (self.folder / "log").read_text()

    def until_logged(self, text, count=1):
        """For a loop that runs until the nodes have logged `text` so often."""
        end = time.monotonic() + 60
        while self.log().count(text) < count:
            assert time.monotonic() < end, self.log()
            yield
            give_way()

    def await_line(self, text):
        """A thread of its own writes a node's log, so a line may come after the answer."""
        for _ in self.until_logged(text):
            pass

    def address(self, port, node=0):
        return self.host, self.nodes[node][f"{port}Port"]

    def connect(self, port, node=0, is_plain=False):
        connection = socket.create_connection(self.address(port, node), timeout=60)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self.tls and not is_plain:
            connection = self.tls.wrap_socket(
                connection, server_hostname=self.host, suppress_ragged_eofs=False
            )
        return self.enter_context(connection)


class Account:
    """Signs up and logs in. A subclass has `call`, which chooses the connection."""

    token = ""

    def sign_up(self, name, **profile):
        self.name = name
        account = {"name": name, "password": PASSWORD, **profile}
        self.id = self.call("POST", "/v1/users", account)["user"]
        self.log_in()

    def log_in(self):
        login = self.call("POST", "/v1/sessions", {"name": self.name, "password": PASSWORD})
        self.token, self.device = login["token"], login["device"]

    def exchange(self, connection, method, path, body, headers=()):
        headers = dict(headers, Authorization=f"Bearer {self.token}")
        connection.request(method, path, body and json.dumps(body).encode(), headers)
        return connection.getresponse()


class User(Account):
    """Has a chat and one connection, which is never opened again."""

    def __init__(self, cluster, name, node=0):
        self.http = http.client.HTTPConnection("a")
        self.http.sock, self.http.auto_open = cluster.connect("client", node), False
        self.sign_up(name)
        self.chat = self.call("POST", "/v1/chats", {"kind": "group", "members": []})["chat"]
        self.messages = f"/v1/chats/{self.chat}/messages"

    def call(self, method, path, body=None):
        response = self.exchange(self.http, method, path, body)
        answer = json.load(response)
        assert response.status < 300, answer
        return answer

    def post(self, text):
        return self.call("POST", self.messages, message(text))

    def request(self, method, body=""):
        """The bytes of a request for the chat's messages."""
        return (
            f"{method} {self.messages} HTTP/1.1\r\nHost: a\r\nContent-Length: {len(body)}\r\n"
            f"Authorization: Bearer {self.token}\r\n\r\n{body}"
        ).encode()
