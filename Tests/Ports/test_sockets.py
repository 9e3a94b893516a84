"""Addresses, damaged input, and clients that end their direction early."""

import json
import socket
import unittest

from fuzz import fuzzing
from nodes import Cluster, User, message, read_all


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
            self.assertEqual([node.poll() for node in fuzzer.cluster.processes], [None, None])

    def test_a_cluster_works_over_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError as error:
            self.skipTest(f"needs IPv6: {error}")
        with Cluster(3, "::1") as cluster:
            cluster.start()
            self.assertIn("http://[::1]:", User(cluster, "anna").call("GET", "/v1/gateway")["url"])
