"""Clients whose writes and TLS handshakes go through the connection threads."""

import json
import pathlib
import shutil
import socket
import ssl
import struct
import unittest
from collections.abc import Iterator
from typing import Any

from harness.nodes import UPGRADE, Cluster, User, frame, message, read_all

HEALTH = b"GET /healthz HTTP/1.0\r\n\r\n"
TEXT, CLOSE = 0x81, 0x88


class Listener:
    """A WebSocket that is read only on request."""

    def __init__(self, cluster: Cluster, token: str, node: int, is_plain: bool) -> None:
        self.socket = cluster.connect("client", node, is_plain)
        self.input = cluster.enter_context(self.socket.makefile("rb"))
        self.socket.sendall(UPGRADE + frame(op="hello", token=token))
        while self.input.readline().strip():
            pass
        self.close_code = 0
        assert next(self.frames())["op"] == "welcome"

    def frames(self) -> Iterator[dict[str, Any]]:
        """Ends when the node closes the WebSocket."""
        while not self.close_code:
            kind, size = self.input.read(2)
            if size > 125:
                size = int.from_bytes(self.input.read(2 if size == 126 else 8))
            payload = self.input.read(size)
            if kind == CLOSE:
                self.close_code = int.from_bytes(payload[:2])
            elif kind == TEXT:
                yield json.loads(payload)

    def texts(self) -> Iterator[str]:
        return (one["text"] for one in self.frames() if one.get("kind") == "message")


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class ConnectionThreads(unittest.TestCase):
    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cluster = Cluster(3, has_certificate=True, gateway={"messagesPerSecond": 0})
        cls.cluster = cls.enterClassContext(cluster)
        for node in range(3):
            cluster.start_node(node, "--connection-threads", "3", "--test-hand-over")
        cluster.start()

    def listeners(self, token: str) -> list[Listener]:
        """On each node, with and without TLS."""
        return [Listener(self.cluster, token, number % 3, number % 2 == 0) for number in range(6)]

    def test_frames_keep_their_order_while_other_clients_break_off(self) -> None:
        anna = User(self.cluster, "anna")
        staying, leaving = self.listeners(anna.token), self.listeners(anna.token)
        sender = staying[0]
        texts = [f"{number} " + "x" * (number % 7 * 100) for number in range(120)]
        for number, text in enumerate(texts):
            sender.socket.sendall(frame(op="send", id=number + 1, chat=anna.chat, **message(text)))
            if number % 20 == 19:
                one = leaving.pop()
                next(one.texts())
                one.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                one.input.close()
                one.socket.close()
        for one in staying:
            self.assertEqual([text for _, text in zip(texts, one.texts(), strict=False)], texts)
        threads = pathlib.Path(f"/proc/{self.cluster.running[0].pid}/task")
        names = [(thread / "comm").read_text().strip() for thread in threads.iterdir()]
        self.assertEqual((names.count("writing"), names.count("handshakes")), (3, 3))

    def test_a_revoked_token_gets_no_later_message(self) -> None:
        ben = User(self.cluster, "ben")
        revoked, device = self.listeners(ben.token), ben.device
        ben.log_in()
        ben.post("before")
        self.assertEqual([next(one.texts()) for one in revoked], ["before"] * 6)
        answer = ben.exchange(ben.http, "DELETE", f"/v1/devices/{device}", None)
        self.assertEqual((answer.status, answer.read()), (204, b""))
        ben.post("after")
        for one in revoked:
            self.assertEqual((list(one.texts()), one.close_code), ([], 4003))

    def test_a_client_that_half_closes_and_reads_late_gets_whole_answers(self) -> None:
        cleo = User(self.cluster, "cleo")
        cleo.post("x" * 90_000)
        connection = self.cluster.connect("client", is_plain=True)
        connection.sendall(cleo.request("GET") * 80)
        connection.shutdown(socket.SHUT_WR)
        cleo.post("meanwhile")
        self.assertEqual(read_all(connection).count(b"x" * 90_000), 80)

    def test_another_node_resumes_a_session_of_tls_13_only(self) -> None:
        for version, expected in [
            (ssl.TLSVersion.TLSv1_3, [False, True, True, True]),
            (ssl.TLSVersion.TLSv1_2, [False, False, False, False]),
        ]:
            context = ssl.create_default_context(cafile=self.cluster.folder / "ca.pem")
            context.maximum_version = version
            session, resumed = None, []
            for node in [0, 0, 1, 2]:
                plain = self.cluster.connect("client", node, is_plain=True)
                one = context.wrap_socket(plain, server_hostname="localhost", session=session)
                with one:
                    one.sendall(HEALTH)
                    self.assertIn(b"alive", read_all(one))
                    session = one.session
                    resumed.append(one.session_reused)
                    self.assertEqual(session and session.has_ticket, any(expected))
            self.assertEqual(resumed, expected, version)

    def test_a_wrong_number_of_threads_is_refused(self) -> None:
        for count in ["0", "65", "many"]:
            start = self.cluster.run("chatnode", "--node", "1", "--connection-threads", count)
            self.assertEqual(start.returncode, 2)
            self.assertIn("--connection-threads needs a number from 1 to 64", start.stderr)
