"""TLS with certificates, as apps, browsers and Prometheus use it."""

import shutil
import ssl
import subprocess
import unittest

from harness.nodes import CONNECT, PORTS, Cluster, User, read_all

HEALTH = b"GET /healthz HTTP/1.0\r\n\r\n"
FILES = ["node.pem", "node.key", "ca.pem"]


def check(cluster):
    return cluster.run("clusterctl", "config", "check", cluster.folder / "cluster.json5")


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class TLS(unittest.TestCase):
    def test_all_ports_speak_tls(self):
        with Cluster(3, "localhost", has_certificate=True) as cluster:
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

    def test_loopback_may_use_plain_text_whatever_an_earlier_file_requires(self):
        with Cluster(has_certificate=True) as cluster:
            cluster.settings["tls"]["required"] = PORTS
            cluster.save()
            checked = check(cluster)
            self.assertEqual(checked.returncode, 0)
            self.assertRegex(checked.stderr, "warning: .*required")
            cluster.start()
            for port, request, answer in [
                ("client", b"GET /v1/chats HTTP/1.0\r\n\r\n", b"unauthenticated"),
                ("admin", HEALTH, b"alive"),
                ("coordination", b"ruok", b"imok"),
            ]:
                for is_plain in [True, False]:
                    connection = cluster.connect(port, is_plain=is_plain)
                    connection.sendall(request)
                    self.assertIn(answer, read_all(connection))

    def test_a_refusal_waits_for_the_handshake(self):
        with Cluster(has_certificate=True, gateway={"connectionsMaximum": 1}) as cluster:
            cluster.start()
            cluster.connect("client")
            self.assertIn(b"overloaded", read_all(cluster.connect("client")))

    def test_a_certificate_is_replaced_while_users_write(self):
        with Cluster(3, has_certificate=True, gateway={"messagesPerSecond": 0}) as cluster:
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

    def test_nodes_and_clusterctl_do_not_depend_on_the_certificate(self):
        with Cluster(2, has_certificate=True) as cluster:
            cluster.replace_certificate("other", hosts="DNS:other.example")
            cluster.start()

    def test_unusable_files_stop_the_start(self):
        with Cluster(has_certificate=True) as cluster:
            for key, cause in [
                ("missing", "No such file"), ("ca.key", "is not the key of"), ("ca.pem", "in PEM")
            ]:
                cluster.settings["tls"]["key"] = key
                cluster.save()
                start = cluster.run("chatnode", "--node", "1")
                self.assertEqual(start.returncode, 78)
                self.assertIn(cause, start.stderr)

    def test_a_renewal_that_clients_would_refuse_is_not_taken(self):
        with Cluster(has_certificate=True) as cluster:
            cluster.start()
            cluster.replace_certificate("other", hosts="DNS:other.example")
            cluster.await_line("a restart would fail: clients refuse")
            self.assertRegex(cluster.log(), "old certificates stay in use: .* mismatch")
            shown = cluster.connect("client").getpeercert()
            self.assertEqual(shown["subject"][0][0][1], "first")
            self.assertEqual(check(cluster).returncode, 0)

    def test_files_work_however_they_were_saved(self):
        with Cluster(has_certificate=True) as cluster:
            texts = {name: (cluster.folder / name).read_text() for name in FILES}
            for encoding, end in [
                ("utf-8-sig", "\r\n"), ("utf-16-be", "\r"), ("utf-8", " "), ("utf-16", " \r\n\t")
            ]:
                for name, text in texts.items():
                    (cluster.folder / name).write_bytes(text.replace("\n", end).encode(encoding))
                checked = check(cluster)
                self.assertEqual((checked.returncode, checked.stderr), (0, ""), encoding)
            # PowerShell's >> appends UTF-16 to a file in ASCII.
            chain = texts["node.pem"].encode() + texts["ca.pem"].encode("utf-16")
            (cluster.folder / "node.pem").write_bytes(chain)
            cluster.start()

    def test_the_check_names_what_is_wrong_with_a_file(self):
        with Cluster(has_certificate=True) as cluster:
            pem, key = cluster.folder / "node.pem", cluster.folder / "node.key"
            text = pem.read_text()
            lock = ["openssl", "pkey", "-in", key, "-aes256", "-passout", "pass:word"]
            for file, content, cause in [
                (pem, ssl.PEM_cert_to_DER_cert(text), "DER"),
                (pem, text[:200].encode(), "cut off"),
                (pem, (text[:100] + text[140:]).encode(), "damaged"),
                (pem, text.replace("\n", "\\n").encode(), "in place of line ends"),
                (key, subprocess.check_output(lock), "it has one"),
            ]:
                file.write_bytes(content)
                checked = check(cluster)
                self.assertEqual(checked.returncode, 1)
                self.assertIn(cause, checked.stderr)
            key.unlink()
            checked = check(cluster)
            self.assertEqual(checked.returncode, 0)
            self.assertRegex(checked.stderr, "warning: .*node.key")

    def test_an_intermediate_alone_is_an_authority(self):
        with Cluster(has_certificate=True) as cluster:
            cluster.make_certificate("middle", "-CA ca.pem -CAkey ca.key")
            cluster.make_certificate(
                "node", "-CA middle.pem -CAkey middle.key -addext subjectAltName=IP:127.0.0.1"
            )
            cluster.settings["tls"]["authority"] = "middle.pem"
            cluster.save()
            cluster.start()
            # Only the authority tells the node that clients would refuse this renewal.
            cluster.make_certificate("stranger", "-addext subjectAltName=IP:127.0.0.1")
            for ending in ["key", "pem"]:
                (cluster.folder / f"stranger.{ending}").replace(cluster.folder / f"node.{ending}")
            cluster.await_line("clients refuse")

    def test_a_client_without_forward_secrecy_gets_an_alert(self):
        with Cluster(has_certificate=True) as cluster:
            command = (
                "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=rsa -out node.pem -keyout"
                " node.key -CA ca.pem -CAkey ca.key -addext subjectAltName=IP:127.0.0.1"
            )
            subprocess.run(command.split(), cwd=cluster.folder, check=True, capture_output=True)
            cluster.start()
            cluster.tls.maximum_version = ssl.TLSVersion.TLSv1_2
            self.assertEqual(cluster.connect("client").version(), "TLSv1.2")
            cluster.tls.set_ciphers("AES128-SHA:AES128-GCM-SHA256")
            with self.assertRaisesRegex(ssl.SSLError, "ALERT_HANDSHAKE_FAILURE"):
                cluster.connect("client")
