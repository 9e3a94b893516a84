"""Hooks, checks and buckets get plain text only on the sender's machine or in `trustedNetworks`."""

import http.server
import os
import signal
import socket
import subprocess
import threading
import unittest

from harness.bucket import MockBucket
from harness.namespaces import (
    CLIENT_ADDRESS,
    CLIENT_RANGE,
    NamespaceCluster,
    Network,
    host_address,
    inside,
    ip,
    obstacle,
)
from harness.nodes import User, attempts

OBSTACLE = obstacle()
REFUSAL = f'no plain text to {CLIENT_ADDRESS}: use https, or add it to "trustedNetworks"'


class App(http.server.BaseHTTPRequestHandler):
    """A hook and a check, which keeps its connections open."""

    protocol_version = "HTTP/1.1"

    def do_POST(self):
        self.server.bodies.append(self.rfile.read(int(self.headers["Content-Length"])))
        answer = b'{"result":"accept"}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *arguments):
        """The tests look at what arrives."""


@unittest.skipIf(OBSTACLE, str(OBSTACLE))
class PlainRequests(unittest.TestCase):
    """The node has a host of its own. Users reach it through TLS, so its list can be empty."""

    def setUp(self):
        self.enterContext(inside())
        self.network = Network(1)
        # The way back for connections that the node opens.
        ip(self.network.clients, f"route add {CLIENT_RANGE}.1/32 dev host0")

    def start(self, event, host=CLIENT_ADDRESS, **keys):
        """Returns a user of a node whose hook is at `host`."""
        is_own = host == host_address(0)
        with inside(self.network.hosts[0]) if is_own else inside():
            self.app = self.enterContext(http.server.ThreadingHTTPServer((host, 0), App))
        self.app.bodies = []
        threading.Thread(target=self.app.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(self.app.shutdown)
        hook = {"name": "app", "url": f"http://{host}:{self.app.server_port}/", "events": [event]}
        settings = {"has_certificate": True, "shards": 1, "hooks": [hook | keys]}
        cluster = self.cluster = self.enterContext(NamespaceCluster(self.network, **settings))
        cluster.host = host_address(0)
        cluster.replace_certificate("own", f"IP:{cluster.host}")
        cluster.start()
        return User(cluster, "anna")

    def trust(self, *networks):
        count = self.cluster.log().count("trustedNetworks changed")
        self.cluster.settings["trustedNetworks"] = networks
        self.cluster.save()
        self.cluster.running[0].send_signal(signal.SIGHUP)
        for _ in self.cluster.until_logged("trustedNetworks changed", count + 1):
            pass

    def has_arrived(self, text):
        return any(text.encode() in body for body in self.app.bodies)

    def await_refusal(self, read):
        """Waits until the result of `read` has the refusal. A log may escape its quotes."""
        for _ in attempts("the refusal"):
            self.assertEqual(self.app.bodies, [])
            if REFUSAL in str(read()).replace("\\", ""):
                return

    def test_an_event_waits_until_its_hook_is_trusted(self):
        self.start("message").post("for later")
        self.await_refusal(self.cluster.log)
        check = ["clusterctl", "config", "check", self.cluster.folder / "cluster.json5"]
        # The hook is on the machine of this process, so the check must run on the node's.
        command = [*self.network.command_prefix(0), *self.cluster.command(*check)]
        self.assertIn(f"hook app: {REFUSAL}", self.output(command).stderr)
        self.trust(CLIENT_ADDRESS)
        self.assertNotIn("hook app", self.output(command).stderr)
        for _ in attempts("the event"):
            if self.has_arrived("for later"):
                break

    def test_a_hook_at_the_address_of_the_node_needs_no_list(self):
        self.start("message", host_address(0)).post("at home")
        for _ in attempts("the event"):
            if self.has_arrived("at home"):
                break

    def test_a_check_gets_texts_only_while_it_is_trusted(self):
        anna = self.start("check", onFailure="accept", timeoutMilliseconds=5000)
        anna.post("too early")
        self.await_refusal(lambda: self.cluster.control("problems"))
        self.trust(CLIENT_ADDRESS)
        for _ in attempts("a check"):
            anna.post("trusted")
            if self.has_arrived("trusted"):
                break
        self.trust()
        anna.post("the last one on the open connection")
        anna.post("too late")
        self.assertFalse(self.has_arrived("too late"))

    def test_clusterctl_uses_a_bucket_only_if_its_file_trusts_it(self):
        bucket = MockBucket()
        bucket.socket.close()
        bucket.socket = socket.create_server((CLIENT_ADDRESS, 0))
        self.enterContext(bucket)
        url = f"http://{CLIENT_ADDRESS}:{bucket.socket.getsockname()[1]}"
        self.start("report")
        backup = self.cluster.command("clusterctl", "backup", "s3://backups/chat")
        command = [*self.network.command_prefix(0), *backup]
        variables = bucket.environment | {"AWS_ENDPOINT_URL": url}
        refused = self.output(command, **variables)
        self.assertEqual(bucket.written, [])
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn(f"{REFUSAL} in the file of --config", refused.stderr)
        self.trust(CLIENT_ADDRESS)
        accepted = self.output(command, **variables)
        self.assertEqual(accepted.returncode, 0, accepted.stderr)
        self.assertNotEqual(bucket.written, [])

    def output(self, command, **variables):
        environment = os.environ | variables
        return subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=90, check=False
        )


if __name__ == "__main__":
    unittest.main()
