"""TLS on all four ports."""

import shutil
import unittest

from nodes import CONNECT, PORTS, Cluster, User, read_all

HEALTH = b"GET /healthz HTTP/1.0\r\n\r\n"


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class TLS(unittest.TestCase):
    def test_ports_that_require_tls_speak_it_and_refuse_plain_text(self):
        with Cluster(3, "localhost", required=PORTS) as cluster:
            cluster.start()
            anna = User(cluster, "anna")
            anna.post("é" * 90_000)
            self.assertEqual(anna.call("GET", anna.messages)["entries"][-1]["text"], "é" * 90_000)
            self.assertIn("https://localhost:", anna.call("GET", "/v1/gateway")["url"])
            session = cluster.connect("coordination")
            session.sendall(CONNECT)
            self.assertGreaterEqual(len(session.recv(100)), 40)
            for port in PORTS:
                self.assertEqual(cluster.connect(port).version(), "TLSv1.3")
                plain = cluster.connect(port, is_plain=True)
                speaks_http = port in ["client", "admin"]
                plain.sendall(HEALTH if speaks_http else CONNECT)
                self.assertRegex(read_all(plain), b"requires TLS" if speaks_http else b"^$")

    def test_other_ports_speak_both(self):
        with Cluster(required=[]) as cluster:
            cluster.start()
            for is_plain in [True, False]:
                connection = cluster.connect("client", is_plain=is_plain)
                connection.sendall(HEALTH)
                self.assertIn(b"alive", read_all(connection))

    def test_a_refusal_waits_for_the_handshake(self):
        with Cluster(required=[], gateway={"connectionsMaximum": 1}) as cluster:
            cluster.start()
            cluster.connect("client")
            self.assertIn(b"overloaded", read_all(cluster.connect("client")))

    def test_a_certificate_is_replaced_while_users_write(self):
        with Cluster(3, required=PORTS, gateway={"messagesPerSecond": 0}) as cluster:
            cluster.start()
            users = [User(cluster, f"user{node}", node) for node in range(3)]

            def name_after(line):
                for _ in cluster.until_logged(line, count=3):
                    for user in users:
                        user.post("still here")
                return cluster.connect("client").getpeercert()["subject"][0][0][1]

            (cluster.folder / "node.pem").write_text("half a file")
            self.assertEqual(name_after("the old certificates stay in use"), "first")
            cluster.replace_certificate("second")
            self.assertEqual(name_after("read the new certificates"), "second")
            for user in users:
                user.post("and here")

    def test_nodes_and_clusterctl_refuse_a_certificate_of_another_host(self):
        with Cluster(2, required=PORTS) as cluster:
            cluster.replace_certificate("other", hosts="DNS:other.example")
            cluster.launch()
            for _ in cluster.until_logged("mismatch"):
                self.assertNotEqual(cluster.run("clusterctl", "status").returncode, 0)
            self.assertIn("mismatch", cluster.run("clusterctl", "status").stderr)

    def test_status_warns_of_log_ins_in_plain_text(self):
        for required in [[], ["client"]]:
            with Cluster(required=required) as cluster:
                cluster.nodes[0]["bindHost"] = "0.0.0.0"
                cluster.save()
                warns = "plain text" in cluster.run("clusterctl", "status").stderr
                self.assertEqual(warns, not required)

    def test_unusable_files_stop_the_start(self):
        with Cluster(required=[]) as cluster:
            for key, cause in [
                ("missing", "No such file"), ("ca.key", "is not the key of"), ("ca.pem", "in PEM")
            ]:
                cluster.settings["tls"]["key"] = key
                cluster.save()
                start = cluster.run("chatnode", "--node", "1")
                self.assertEqual(start.returncode, 78)
                self.assertIn(cause, start.stderr)
