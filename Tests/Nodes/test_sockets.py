"""Addresses, damaged input, floods, and clients that end their direction early."""

import contextlib
import json
import pathlib
import selectors
import socket
import sys
import time
import unittest

from harness.nodes import ROOT, UPGRADE, Cluster, User, attempts, frame, message, read_all

sys.path.append(str(ROOT / "ChaosTests/RealNodes"))

from fuzz import Mutator, fuzzing
from fuzz_links import fuzz_cluster


def thread_seconds(process):
    """The processor time of a node's thread."""
    return int(pathlib.Path(f"/proc/{process.pid}/schedstat").read_text().split()[0]) / 1e9


def flood(selector, request, answers):
    """Sends `request` over each connection that has got an answer."""
    while answers > 0:
        ready = selector.select(60)
        assert ready, "the node answers no flooding connection"
        for key, _ in ready:
            assert key.fileobj.recv(1 << 20), "the node has closed a flooding connection"
            key.fileobj.sendall(request)
            answers -= 1


class Sockets(unittest.TestCase):
    def test_clients_that_half_close_get_whole_answers(self):
        with Cluster(3) as cluster:
            cluster.start()
            anna = User(cluster, "anna")
            post = anna.request("POST", json.dumps(message("x" * 90_000)))
            for port, requests, part, count in [
                ("client", post + anna.request("GET") * 50, b"x" * 90_000, 50),
                ("admin", b"GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n" * 2, b"alive", 2),
                ("coordination", b"ruok", b"imok", 1),
            ]:
                connection = cluster.connect(port)
                connection.sendall(requests)
                connection.shutdown(socket.SHUT_WR)
                self.assertEqual(read_all(connection).count(part), count, port)

    def test_nodes_serve_after_mutated_traffic(self):
        with fuzzing(seed=1) as fuzzer:
            for _ in range(500):
                fuzzer.round()
            fuzzer.check()
            statuses = [node.poll() for node in fuzzer.cluster.running.values()]
            self.assertEqual(statuses, [None, None])

    def test_nodes_run_after_mutated_sections_of_a_peer(self):
        mutator = Mutator(seed=1)
        fuzz_cluster(mutator, links=200)
        self.assertGreater(len(mutator.inputs), 5, "kinds of sections")

    def test_flooding_connections_share_a_small_part_of_the_thread(self):
        # The rate limit is on, but too high to refuse anything.
        gateway = {"messagesPerSecond": 100_000}
        with Cluster(gateway=gateway) as cluster, selectors.DefaultSelector() as selector:
            cluster.start()
            anna, ping = User(cluster, "anna"), frame(op="ping", filler=[1] * 20_000)
            for _ in range(300):
                connection = cluster.connect("client")
                connection.sendall(UPGRADE + frame(op="hello", token=anna.token))
                selector.register(connection, selectors.EVENT_READ)

            def flood_beside_anna(rounds):
                # The budget holds only while there are ordinary clients.
                for _ in range(rounds):
                    self.assertIn("seq", anna.post("hello"))
                    flood(selector, ping, answers=20)

            flood_beside_anna(45)
            start, used = time.monotonic(), thread_seconds(cluster.running[0])
            flood_beside_anna(5)
            # A busy machine only makes the share smaller. Without the budget it is nearly 1.
            share = (thread_seconds(cluster.running[0]) - used) / (time.monotonic() - start)
            self.assertLess(share, 0.3)

    def test_more_clients_than_one_turn_can_close_are_all_closed(self):
        # A turn writes to 512 clients, and drops as many.
        with Cluster(gateway={"admissionsPerSecondMaximum": 0}) as cluster:
            cluster.start()
            anna = User(cluster, "anna")
            descriptors = pathlib.Path(f"/proc/{cluster.running[0].pid}/fd")
            earlier_count = len(list(descriptors.iterdir()))
            sessions, device = [cluster.open_session(anna) for _ in range(600)], anna.device
            anna.log_in()
            answer = anna.exchange(anna.http, "DELETE", f"/v1/devices/{device}", None)
            self.assertEqual((answer.status, answer.read()), (204, b""))
            # Each ends with a close frame that has the code 4003.
            endings = {read_all(session)[-4:] for session in sessions}
            self.assertEqual(endings, {b"\x88\x02\x0f\xa3"})
            for _ in attempts("the node drop the sockets that their clients keep open"):
                if len(list(descriptors.iterdir())) < earlier_count + 20:
                    break

    def test_many_refused_connections_are_closed_one_after_the_other(self):
        # Beyond the connections that a port admits, 100 are closed at once and then 40 a second.
        for port, admitted, data in [("peer", 0, bytes(48)), ("admin", 96, b""), ("coordination", 60, b"")]:
            with self.subTest(port), Cluster() as cluster:
                cluster.start()
                start = time.monotonic()
                for _ in range(admitted + 140):
                    last = cluster.connect(port)
                    last.sendall(data)
                with contextlib.suppress(ConnectionResetError):
                    self.assertEqual(read_all(last), b"")
                self.assertGreater(time.monotonic() - start, 0.7)

    def test_a_cluster_works_over_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError as error:
            self.skipTest(f"needs IPv6: {error}")
        with Cluster(3, "::1") as cluster:
            cluster.start()
            self.assertIn("http://[::1]:", User(cluster, "anna").call("GET", "/v1/gateway")["url"])
