"""Nodes and clusterctl speak TLS with pre-shared keys, and with nobody who lacks them."""

import contextlib
import json
import os
import re
import secrets
import shutil
import socket
import ssl
import subprocess
import threading
import unittest

from harness import keyed, places
from harness.nodes import PASSWORD, Cluster, User, attempts, read_all
from harness.taps import Tap

needs_openssl = unittest.skipUnless(shutil.which("openssl"), "needs openssl")
PLAIN_REFUSAL = b"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n"


class Stranger(contextlib.AbstractContextManager["Stranger"]):
    """A server without the key. Without a context, it speaks only plain HTTP.

    For each connection that has ended, `heard` has all that it could read.
    """

    def __init__(self, address: tuple[str, int], context: ssl.SSLContext | None) -> None:
        self.context, self.server = context, socket.create_server(address)
        self.heard: list[bytes] = []
        self.handshakes_count = 0
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def __exit__(self, *_: object) -> None:
        self.server.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.server.close()

    def serve(self) -> None:
        # Ends with the server.
        with contextlib.suppress(OSError):
            while True:
                self.heard.append(self.listen_to(self.server.accept()[0]))

    def listen_to(self, connection: socket.socket) -> bytes:
        connection.settimeout(60)
        heard = b""
        # The client breaks off.
        with connection, contextlib.suppress(OSError):
            heard = connection.recv(65536, socket.MSG_PEEK)
            if not self.context:
                connection.sendall(PLAIN_REFUSAL)
                return read_all(connection)
            with self.context.wrap_socket(connection, server_side=True) as secure:
                self.handshakes_count += 1
                heard += secure.recv(65536)
        return heard


@needs_openssl
class ServersWithoutTheKey(unittest.TestCase):
    """Their certificate is right for the address, and both the file and the system trust it."""

    def setUp(self) -> None:
        cluster = self.cluster = self.enterContext(places.Cluster([{}] * 2, has_certificate=True))
        cluster.variables = [f"SSL_CERT_FILE={cluster.folder}/ca.pem"]
        self.contexts: dict[str, ssl.SSLContext | None] = {"plain text": None}
        for version in ssl.TLSVersion.TLSv1_3, ssl.TLSVersion.TLSv1_2:
            context = self.contexts[version.name] = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(cluster.folder / "node.pem", cluster.folder / "node.key")
            context.maximum_version = version

    def assert_heard_only_hellos(self, stranger: Stranger) -> None:
        self.assertEqual(stranger.handshakes_count, 0)
        self.assertEqual({heard[:1] for heard in stranger.heard if heard}, {b"\x16"})
        for name in "admin", "cluster":
            text = (self.cluster.secrets / name).read_text().strip()
            for secret in text.encode(), bytes.fromhex(text), keyed.key(self.cluster, name):
                self.assertNotIn(secret, b"".join(stranger.heard))

    def test_clusterctl_sends_them_nothing(self) -> None:
        address = self.cluster.address("admin")
        for name, context in self.contexts.items():
            with self.subTest(name):
                with Stranger(address, context) as stranger:
                    for words in ["status"], ["key", "list", "--address", "{}:{}".format(*address)]:
                        done = self.cluster.run("clusterctl", *words)
                        self.assertNotEqual(done.returncode, 0)
                        self.assertIn("clusterctl of 0.9", done.stdout + done.stderr)
                self.assert_heard_only_hellos(stranger)

    def assert_never_greets(self, node: int) -> None:
        """However often it fails, the node tries no other kind of link."""
        for name, context in self.contexts.items():
            with self.subTest(name):
                with Stranger(self.cluster.address("peer", 1), context) as stranger:
                    self.cluster.start_node(node)
                    for _ in attempts("four calls"):
                        if len(stranger.heard) >= 4:
                            break
                    self.cluster.kill(node)
                self.assert_heard_only_hellos(stranger)

    def test_a_node_does_not_greet_them_as_peers(self) -> None:
        self.assert_never_greets(0)

    def test_a_new_node_does_not_greet_them_as_seeds(self) -> None:
        self.assert_never_greets(self.cluster.add({}, self.cluster.seeds()[1:]))


class WrongSecrets(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(places.Cluster([{}] * 3, shards=1))
        self.enterContext(self.cluster.showing_its_log())

    def with_other(self, name: str) -> dict[str, str]:
        """The setting for a copy of the secrets in which this one differs."""
        folder = shutil.copytree(self.cluster.secrets, self.cluster.folder / f"other-{name}")
        (folder / name).write_text(secrets.token_hex(32))
        return {"secretDirectory": folder.name}

    def test_a_node_names_the_peer_that_has_another_secret(self) -> None:
        cluster = self.cluster
        cluster.start()
        cluster.stop(2)
        known = len(cluster.log())
        cluster.give_settings(2, cluster.settings | self.with_other("cluster"))
        cluster.launch()
        for node in "n1", "n2":
            for _ in attempts(f"{node} name the cause"):
                if re.search(f"{node} rejected .* n3 has another cluster secret", cluster.log()):
                    break
        cluster.await_ready(0, 1)
        self.assertNotRegex(cluster.log()[known:], "connected to n3|n3 connected to")
        self.assertEqual(cluster.run("clusterctl", "status").returncode, 1)

    def test_a_new_node_with_another_secret_is_refused(self) -> None:
        cluster = self.cluster
        cluster.start()
        node = cluster.add({})
        settings = json.loads(cluster.node_files[node].read_text())
        cluster.give_settings(node, settings | self.with_other("cluster"))
        self.assertIn("has another cluster secret", cluster.refusal(node))

    def test_clusterctl_reports_a_wrong_token(self) -> None:
        cluster = self.cluster
        cluster.start()
        token = cluster.folder / self.with_other("admin")["secretDirectory"] / "admin"
        backup = ["backup", cluster.folder / "backup"]
        for words in ["status"], ["token", "void"], backup:
            with self.subTest(words):
                done = cluster.run("clusterctl", *words, "--token-file", token)
                self.assertEqual(done.returncode, 1, done.stderr)
                self.assertIn("rejects our admin token", done.stderr)


@needs_openssl
class PortsWithACertificate(unittest.TestCase):
    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(Cluster(has_certificate=True, shards=1))
        cls.cluster.start()

    def connect(
        self, port: str, context: ssl.SSLContext, session: ssl.SSLSession | None = None
    ) -> ssl.SSLSocket:
        connection = self.cluster.connect(port, is_plain=True)
        secure = context.wrap_socket(connection, server_hostname="localhost", session=session)
        return self.enterContext(secure)

    def get(self, connection: ssl.SSLSocket, path: str, token: str = "") -> int:
        header = f"Authorization: Bearer {token}\r\n" if token else ""
        connection.sendall(f"GET {path} HTTP/1.0\r\n{header}\r\n".encode())
        return int(read_all(connection).split()[1])

    def test_they_serve_the_key_an_ordinary_client_and_a_resumed_session(self) -> None:
        for port in "client", "admin":
            with self.subTest(port):
                ordinary = self.connect(port, self.cluster.tls)
                self.assertEqual(self.get(ordinary, "/healthz"), 200)
                with_key = self.connect(port, keyed.Keys(self.cluster, "admin").client)
                self.assertEqual(with_key.cipher()[:2], ("TLS_AES_128_GCM_SHA256", "TLSv1.3"))
                self.assertIsNone(with_key.getpeercert(binary_form=True))
                self.assertEqual(self.get(with_key, "/healthz"), 200)
                resumed = self.connect(port, self.cluster.tls, ordinary.session)
                self.assertEqual(self.get(resumed, "/healthz"), 200)
                self.assertEqual((ordinary.session_reused, resumed.session_reused), (False, True))

    def test_the_key_grants_no_right(self) -> None:
        context = keyed.Keys(self.cluster, "admin").client
        for token, status in ("", 401), (self.cluster.token, 200):
            connection = self.connect("admin", context)
            self.assertEqual(self.get(connection, "/admin/v1/status", token), status)

    def test_each_port_takes_only_its_own_key(self) -> None:
        own = {"peer": "cluster", "admin": "admin", "client": "admin"}
        for port, identity in own.items():
            other = "admin" if identity == "cluster" else "cluster"
            self.connect(port, keyed.Keys(self.cluster, identity).client)
            for name, secret in (identity, other), (other, other), ("x" * 120, identity):
                context = keyed.client(name, keyed.key(self.cluster, secret))
                with self.subTest((port, name, secret)), self.assertRaises(ssl.SSLError):
                    self.connect(port, context)

    def test_unfinished_handshakes_hold_up_nobody_and_are_closed(self) -> None:
        stalled = []
        for port, identity in ("peer", "cluster"), ("admin", "admin"):
            hello = keyed.Keys(self.cluster, identity).client_hello()
            for part in b"", hello[:1], hello[:-1], hello:
                stalled.append(self.cluster.connect(port, is_plain=True))
                stalled[-1].sendall(part)
        self.cluster.order("status")
        for connection in stalled:
            # Only a timeout is a failure.
            with contextlib.suppress(ConnectionResetError):
                read_all(connection)

    def test_the_handshake_has_a_key_exchange(self) -> None:
        """Otherwise whoever learns the secret later could read recorded traffic."""
        key, address = keyed.key(self.cluster, "cluster").hex(), self.cluster.address("peer")
        command = ["openssl", "s_client", "-connect", "{}:{}".format(*address), "-psk", key]
        command += ["-psk_identity", "cluster", "-ciphersuites", "TLS_AES_128_GCM_SHA256"]
        said = subprocess.run(command, input="", capture_output=True, text=True, timeout=60).stdout
        self.assertIn("no peer certificate available", said)
        self.assertIn("Cipher is TLS_AES_128_GCM_SHA256", said)
        self.assertRegex(said, "Temp Key: |Negotiated TLS1.3 group: [^<]")


class TheNetwork(unittest.TestCase):
    def test_it_sees_no_text_and_no_secret(self) -> None:
        cluster = self.enterContext(places.Cluster([{}] * 2, shards=1))
        taps, tapped = [], [dict(node) for node in cluster.nodes]
        for node, port in (1, "peer"), (0, "admin"), (1, "admin"):
            taps.append(self.enterContext(Tap(cluster.address(port, node))))
            tapped[node][f"{port}Port"] = taps[-1].port
        first = cluster.nodes[1] | {"peerPort": taps[0].port}
        cluster.give_settings(0, cluster.settings | {"nodes": [cluster.nodes[0], first]})
        cluster.give_settings(1, cluster.settings)
        cluster.settings["nodes"] = tapped
        cluster.save()
        cluster.start()

        # Random, so that no compression hides it.
        text, anna = os.urandom(16).hex(), User(cluster, "anna-karenina")
        anna.post(text)
        key = cluster.order("key", "create", "bot")["token"]
        cluster.order("user", "show", anna.name)
        cluster.order("backup", cluster.folder / "backup")

        passages = [passage for tap in taps for passage in tap.passages]
        self.assertTrue(all(any(one.answered for one in tap.passages) for tap in taps))
        self.assertEqual(set(taps[0].open_kinds()), {"keyed"})
        seen = b"".join(one.sent + one.answered for one in passages)
        for mark in text, anna.name, PASSWORD, key, cluster.token, "RKRY", "HTTP/1.1":
            self.assertEqual(seen.count(mark.encode()), 0, mark)


if __name__ == "__main__":
    unittest.main()
