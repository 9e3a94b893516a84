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

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROGRAMS = ROOT / os.environ.get("ROOKERY_PROGRAMS", ".build/release")
NEWEST_FORMAT = 8
PASSWORD = "correct horse"
PORTS = ["client", "admin", "coordination", "peer"]
NO_SPLITS_BY_SIZE = {"splitStateBytes": 0, "splitHistoryBytes": 0}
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


def attempts(what, seconds=90):
    """For a loop that breaks when it has seen `what`."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        yield
        give_way()
    raise AssertionError(f"did not see {what} in {seconds} s")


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
    """Nodes that start and stop one by one, as their operator sees them.

    Methods count nodes from 0, so node 0 is n1. `sections` go into the configuration file. With
    `has_certificate`, users and `ask` connect with TLS. A given `folder` stays at the end.
    """

    def __init__(self, size=1, host="127.0.0.1", has_certificate=False, folder=None, **sections):
        super().__init__()
        self.folder = folder or pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.host, self.tls = host, None
        # Whether the next node that starts is the first, and the process of `cluster init`.
        self.is_first_start, self.founding = True, None
        # By node: its process, its own configuration file, and a folder with other programs.
        self.running, self.node_files, self.programs = {}, {}, {}
        ports = free_ports()
        self.nodes = [
            {"id": number + 1, "host": host, "adminHost": host}
            | {f"{name}Port": next(ports) for name in PORTS}
            for number in range(size)
        ]
        self.settings = {"cluster": "ports", "stateDirectory": "state"}
        # Outside the state, which tests wipe and search.
        self.settings["secretDirectory"] = "secrets"
        # The file keeps the first nodes, however many join.
        self.settings["nodes"] = list(self.nodes)
        self.settings |= {"accounts": {"passwordHashCost": 1}} | sections
        # Most tests register their users.
        self.settings["accounts"] = {"openRegistration": True} | self.settings["accounts"]
        if has_certificate:
            self.make_certificate("ca")
            self.replace_certificate("first")
            files = {"certificate": "node.pem", "key": "node.key", "authority": "ca.pem"}
            self.settings["tls"] = files
            self.tls = ssl.create_default_context(cafile=self.folder / "ca.pem")
        self.save()
        self.run("clusterctl", "secrets", "create").check_returncode()
        self.secrets = self.folder / self.settings["secretDirectory"]
        self.token = (self.secrets / "admin").read_text().strip()

    # Files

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

    def data(self, node):
        return self.folder / f"state/n{node + 1}"

    def on_disk(self, node, prefix):
        """The sizes of a node's files. It may remove any of them meanwhile."""
        sizes = []
        for file in self.data(node).rglob(prefix + "*"):
            with contextlib.suppress(FileNotFoundError):
                sizes.append(file.stat().st_size)
        return sizes

    # Processes

    def environment(self, node):
        """None passes on the environment of this process."""
        return None

    def node_command(self, node, *options, program="chatnode"):
        file = self.node_files.get(node, self.folder / "cluster.json5")
        program = self.programs.get(node, PROGRAMS) / program
        return [program, "--config", file, "--node", str(node + 1), *options]

    def needs_order(self, node, program):
        """Other programs are those of earlier releases, which found a cluster by themselves."""
        return self.programs.get(node, PROGRAMS) / program == PROGRAMS / "chatnode"

    def start_node(self, node, *options, program="chatnode"):
        command = self.node_command(node, *options, program=program)
        is_new = self.is_first_start and not any(self.folder.glob("state/n*/wal-*"))
        if is_new and self.needs_order(node, program):
            self.found()
        self.is_first_start = False
        with open(self.folder / "log", "ab") as log:
            process = subprocess.Popen(command, stderr=log, env=self.environment(node))
        self.running[node] = self.enter_context(process)
        self.callback(process.kill)

    def found(self):
        """Begins `cluster init`, which waits for the nodes. It gives no order once one has data."""
        file = self.node_files.get(0, self.folder / "cluster.json5")
        command = self.command("clusterctl", "cluster", "init", "--wait", "600")
        command[command.index("--config") + 1] = file
        quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        self.founding = self.enter_context(subprocess.Popen(command, **quiet))
        self.callback(self.founding.kill)

    def launch(self):
        """Starts the nodes that are not in `running`, and does not wait for them."""
        for node in range(len(self.nodes)):
            if node not in self.running:
                self.start_node(node)

    def start(self):
        self.launch()
        status = self.run("clusterctl", "status", "--wait", "60")
        assert status.returncode == 0, status.stderr + self.log()
        # Its requests must not show in what a test counts.
        if self.founding:
            self.founding.kill()
            self.founding.wait()

    def stop(self, *nodes, seconds=60):
        """Sends SIGTERM to these nodes at once. Each must end cleanly."""
        assert nodes, "name the nodes to stop, or call kill_all"
        for node in nodes:
            self.running[node].terminate()
        for node in nodes:
            status = self.running.pop(node).wait(seconds)
            assert status == 0, f"n{node + 1} ended with {status}\n{self.log()}"

    def kill(self, *nodes):
        for node in nodes:
            self.running[node].kill()
            self.running.pop(node).wait()

    def kill_all(self):
        self.kill(*self.running)

    def newcomer(self, number, name, **changes):
        """Writes a file with seeds and one node on new ports. Returns the file and the node."""
        taken = {node[f"{port}Port"] for node in self.nodes for port in PORTS}
        ports = (port for port in free_ports() if port not in taken)
        node = {"id": number} | {f"{port}Port": next(ports) for port in PORTS}
        seeds = [f"{self.host}:{one['peerPort']}" for one in self.settings["nodes"]]
        settings = self.settings | {"nodes": [node], "seeds": seeds} | changes
        del settings["shards"]
        file = self.folder / f"{name}.json5"
        file.write_text(json.dumps(settings))
        return file, node

    def join(self):
        index = len(self.nodes)
        self.node_files[index], node = self.newcomer(index + 1, f"n{index + 1}")
        self.nodes.append(node)
        self.start_node(index)

    # clusterctl

    def command(self, program, *arguments):
        return [PROGRAMS / program, "--config", self.folder / "cluster.json5", *arguments]

    def run(self, *command):
        return subprocess.run(self.command(*command), capture_output=True, text=True, timeout=90)

    def control(self, *words):
        """The JSON output of clusterctl; None if no node answers."""
        result = self.run("clusterctl", *words, "--json")
        assert result.returncode in (0, 1, 3), result.stderr
        return json.loads(result.stdout or "null")

    def order(self, *words, programs=PROGRAMS):
        """The JSON output of a command that must succeed. It may take any time."""
        command = self.command(programs / "clusterctl", *map(str, words), "--json")
        result = subprocess.run(command, capture_output=True, text=True)
        assert result.returncode == 0, (words, result.stdout[-2000:], result.stderr)
        return json.loads(result.stdout or "null")

    def split(self, group, seconds=120):
        """Repeats the command while the cluster refuses it for now. Returns the successors."""
        for _ in attempts(f"the split of g{group} begin"):
            result = self.run("clusterctl", "group", "split", str(group))
            if result.returncode == 0:
                return self.order("group", "split", group, "--wait", seconds)["begun"]
            print(result.stderr.strip())

    def await_storage(self, *counters, seconds):
        """Waits until these figures of `clusterctl storage` are 0 in all replicas."""
        for _ in attempts(f"no {counters}", seconds):
            groups = [group for node in self.order("storage") for group in node["groups"]]
            if not any(group[name] for group in groups for name in counters):
                return
            time.sleep(0.5)

    # The log of all nodes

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

    @contextlib.contextmanager
    def showing_its_log(self):
        """The folder goes with the cluster, so a failure keeps a copy of the nodes' log."""
        try:
            yield
        except BaseException:
            with tempfile.NamedTemporaryFile("w", prefix="rookery-log-", delete=False) as copy:
                copy.write(self.log())
            print(f"the nodes' log is in {copy.name}")
            raise

    # Connections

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

    def ask(self, path, token=None, body=None, port="admin", node=0):
        """Returns status and text. With a body it is a POST."""
        client = http.client.HTTPConnection("a")
        with self.connect(port, node) as client.sock:
            headers = {"Authorization": f"Bearer {token or self.token}"}
            client.request("POST" if body else "GET", path, body and json.dumps(body), headers)
            response = client.getresponse()
            return response.status, response.read().decode()

    def metrics(self, node=0):
        lines = self.ask("/metrics", node=node)[1].splitlines()
        samples = (line.rsplit(" ", 1) for line in lines if not line.startswith("#"))
        return {name.removeprefix("rookery_"): float(value) for name, value in samples}

    def open_session(self, user, node=0):
        connection = self.connect("client", node)
        connection.sendall(UPGRADE + frame(op="hello", id=1, token=user.token))
        received = b""
        while b"welcome" not in received:
            part = connection.recv(65536)
            assert part, received
            received += part
        return connection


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
