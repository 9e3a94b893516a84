"""Other machines need TLS, or a place in `trustedNetworks`. The tests call from another host."""

import contextlib
import http.client
import http.server
import json
import shutil
import signal
import socket
import subprocess
import threading
import unittest
from collections.abc import Iterator

from harness import keyed
from harness.namespaces import (
    CLIENT_ADDRESS,
    CLIENT_RANGE,
    NamespaceCluster,
    Network,
    host_address,
    inside,
    obstacle,
)
from harness.nodes import CONNECT, PASSWORD, PROGRAMS, UPGRADE, User, attempts, read_all

OBSTACLE = obstacle() or (None if shutil.which("openssl") else "needs openssl")
FORGED = "203.0.113.7"


@unittest.skipIf(OBSTACLE, str(OBSTACLE))
class OtherMachines(unittest.TestCase):
    """The steps share one node, whose list is empty between them."""

    cluster: NamespaceCluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.enterClassContext(inside())
        settings = {"has_certificate": True, "shards": 1, "gateway": {"proxiesCount": 1}}
        cluster = cls.cluster = cls.enterClassContext(NamespaceCluster(Network(1), **settings))
        cluster.host = host_address(0)
        cluster.replace_certificate("own", f"IP:{cluster.host}")
        # On a socket for both families, the caller's address is an IPv4-mapped one.
        cluster.nodes[0]["bindHost"] = "::" if socket.has_dualstack_ipv6() else "0.0.0.0"
        cluster.save()
        cluster.start()

    def ask(
        self,
        connection: socket.socket,
        path: str,
        token: str = "",
        body: object = None,
        **headers: str,
    ) -> tuple[int, str]:
        client = http.client.HTTPConnection("a")
        client.sock = connection
        headers |= {"Authorization": f"Bearer {token}"} if token else {}
        client.request("POST" if body else "GET", path, body and json.dumps(body), headers)
        response = client.getresponse()
        return response.status, response.read().decode(errors="replace")

    def plain(self, port: str) -> socket.socket:
        return self.cluster.connect(port, is_plain=True)

    def assert_refused(self, answer: tuple[int, str]) -> None:
        self.assertEqual(answer[0], 403, answer)
        for words in "not_allowed", CLIENT_ADDRESS, "certificate", "tls", "trustedNetworks":
            self.assertIn(words, answer[1])
        self.assertNotIn("::ffff:", answer[1])

    def coordination_answer(self, connection: socket.socket, request: bytes) -> bytes:
        with contextlib.suppress(ConnectionError):
            connection.sendall(request)
            return connection.recv(100)
        return b""

    def reload(self, networks: list[str], status: int) -> None:
        """Waits until a new connection in plain text gets this status."""
        self.cluster.settings["trustedNetworks"] = networks
        self.cluster.save()
        self.cluster.running[0].send_signal(signal.SIGHUP)
        for _ in attempts(f"the status {status}"):
            with self.plain("client") as connection:
                if self.ask(connection, "/v1/chats")[0] == status:
                    return

    @contextlib.contextmanager
    def trusting(self, *networks: str) -> Iterator[None]:
        self.reload(list(networks), 401)
        try:
            yield
        finally:
            self.reload([], 403)

    def test_plain_text_gets_only_the_probes_of_the_client_port(self) -> None:
        anna = User(self.cluster, "anna")
        log_in = {"name": "anna", "password": PASSWORD}
        for path in "/healthz", "/readyz":
            self.assertEqual(self.ask(self.plain("client"), path)[0], 200)
        for path, body in [
            ("/v1/sessions", log_in),
            ("/v1/users", log_in | {"name": "ben"}),
            ("/v1/poll", {"op": "hello"}),
            (anna.messages, None),
            ("/v1/attachments/1", None),
            ("/v1/logins", None),
            ("/openapi.json", None),
            ("/", None),
            ("/client.js", None),
            ("/metrics", None),
            ("/v1/chats?a=/healthz", None),
        ]:
            with self.subTest(path):
                self.assert_refused(self.ask(self.plain("client"), path, anna.token, body))
        self.assertEqual(self.cluster.run("clusterctl", "user", "show", "ben").returncode, 1)

    def test_a_probe_does_not_open_its_connection_to_other_requests(self) -> None:
        for port, path in ("client", "/v1/chats"), ("admin", "/admin/v1/status"):
            connection = self.plain(port)
            second = f"GET {path} HTTP/1.0\r\nAuthorization: Bearer {self.cluster.token}\r\n\r\n"
            connection.sendall(b"GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n" + second.encode())
            self.assertRegex(read_all(connection), rb"(?s)^HTTP/1.1 200 .*HTTP/1.1 403 ")

    def test_chatbench_shows_no_token_to_a_node_that_refuses_it(self) -> None:
        tokens: list[str | None] = []

        class Refusing(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                tokens.append(self.headers["Authorization"])
                self.send_error(403, explain="plain HTTP is refused")

            def log_message(self, format: str, *arguments: object) -> None:
                pass

        server = self.enterContext(http.server.HTTPServer((CLIENT_ADDRESS, 0), Refusing))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        settings = json.loads((self.cluster.folder / "cluster.json5").read_text())
        settings["nodes"][0] |= {"adminHost": CLIENT_ADDRESS, "adminPort": server.server_port}
        file = self.cluster.folder / "refusing.json5"
        file.write_text(json.dumps(settings))
        command = [PROGRAMS / "chatbench", "--config", file, "send"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=90)
        self.assertIn("plain HTTP is refused", done.stderr)
        self.assertEqual((done.returncode, tokens), (1, [None]))

    def test_plain_text_gets_no_websocket(self) -> None:
        connection = self.plain("client")
        connection.sendall(UPGRADE)
        response = http.client.HTTPResponse(connection)
        response.begin()
        self.assert_refused((response.status, response.read().decode()))

    def test_plain_text_gets_only_probes_and_metrics_of_the_admin_port(self) -> None:
        admin, metrics = self.cluster.token, (self.cluster.secrets / "metrics").read_text().strip()
        for path, token in ("/healthz", ""), ("/readyz", ""), ("/metrics", metrics):
            self.assertEqual(self.ask(self.plain("admin"), path, token)[0], 200, path)
        for path, token in [
            ("/metrics", admin),
            ("/admin/v1/status", admin),
            ("/admin/v1/status", metrics),
            ("/admin/v1/status", ""),
            ("/admin/v1/overview?a=/metrics", metrics),
            ("/", ""),
        ]:
            with self.subTest(path):
                self.assert_refused(self.ask(self.plain("admin"), path, token))
        # Otherwise the answer would tell whether a guess is the admin token.
        self.assert_refused(self.ask(self.plain("admin"), "/metrics", admin[::-1]))

    def test_tls_gets_all_of_the_client_and_admin_ports(self) -> None:
        cluster, cleo = self.cluster, User(self.cluster, "cleo")
        cleo.post("hello")
        cluster.open_session(cleo)
        self.assertIn("<html", self.ask(cluster.connect("client"), "/")[1])
        for path in "/", "/metrics", "/admin/v1/status":
            self.assertEqual(cluster.ask(path)[0], 200, path)
        with keyed.Keys(cluster, "admin").connect(cluster.address("client")) as connection:
            self.assertEqual(self.ask(connection, "/v1/chats", cleo.token)[0], 200)
        self.assertEqual(cluster.order("node", "ready")["node"], 1)

    def test_the_coordination_port_is_closed_also_with_tls(self) -> None:
        for request in CONNECT, b"ruok":
            self.assertEqual(self.coordination_answer(self.plain("coordination"), request), b"")
            # It may end before, during or after the handshake.
            with contextlib.suppress(OSError):
                secure = self.cluster.connect("coordination")
                self.assertEqual(self.coordination_answer(secure, request), b"")
        self.cluster.await_line(f"closed a coordination connection from {CLIENT_ADDRESS}")

    def test_the_machine_of_the_node_is_trusted(self) -> None:
        ports = self.cluster.nodes[0]
        with inside(self.cluster.network.hosts[0]):
            for host in "127.0.0.1", host_address(0):
                with socket.create_connection((host, ports["clientPort"]), 60) as connection:
                    self.assertEqual(self.ask(connection, "/")[0], 200, host)
            self.assertEqual(self.ask(self.plain("admin"), "/metrics", self.cluster.token)[0], 200)
            self.assertEqual(self.coordination_answer(self.plain("coordination"), b"ruok"), b"imok")

    def test_a_reload_opens_and_closes_all_three_ports(self) -> None:
        token = self.cluster.token
        with self.trusting("10.0.0.0/8", f"{CLIENT_RANGE}.96/29"):
            self.assertIn("<html", self.ask(self.plain("client"), "/")[1])
            upgrade = self.plain("client")
            upgrade.sendall(UPGRADE)
            self.assertIn(b" 101 ", upgrade.recv(100))
            for path in "/metrics", "/admin/v1/status":
                self.assertEqual(self.ask(self.plain("admin"), path, token)[0], 200)
            for connection in self.plain("coordination"), self.cluster.connect("coordination"):
                self.assertGreaterEqual(len(self.coordination_answer(connection, CONNECT)), 40)
            # These networks end just before and begin just after the caller's address.
            self.reload([f"{CLIENT_RANGE}.96/30", f"{CLIENT_RANGE}.101/32"], 403)
        self.assert_refused(self.ask(self.plain("admin"), "/admin/v1/status", token))
        self.assertEqual(self.coordination_answer(self.plain("coordination"), CONNECT), b"")

    def test_a_reload_with_a_mistake_keeps_the_list(self) -> None:
        with self.trusting(f"{CLIENT_ADDRESS}/32"):
            self.reload([f"{CLIENT_RANGE}.0/33"], 401)
            self.cluster.await_line(f"{CLIENT_RANGE}.0/33")
            self.assertEqual(self.ask(self.plain("client"), "/v1/chats")[0], 401)

    def test_only_a_trusted_proxy_may_name_its_client(self) -> None:
        def assert_logged_as(address: str, connection: socket.socket, name: str) -> None:
            log_in, headers = {"name": name, "password": "wrong horse"}, {"X-Forwarded-For": FORGED}
            self.assertEqual(self.ask(connection, "/v1/sessions", "", log_in, **headers)[0], 401)
            self.cluster.await_line(f'"{name}"')
            self.assertRegex(self.cluster.log(), f'log-in from {address}: .*"{name}"')

        headers = {"X-Forwarded-For": "127.0.0.1"}
        self.assert_refused(self.ask(self.plain("client"), "/v1/chats", **headers))
        assert_logged_as(CLIENT_ADDRESS, self.cluster.connect("client"), "dora")
        with self.trusting(f"{CLIENT_ADDRESS}/32"):
            assert_logged_as(FORGED, self.plain("client"), "emil")


if __name__ == "__main__":
    unittest.main()
