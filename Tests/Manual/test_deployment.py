"""The files of deployment.md and compose.yaml give clusters in which people can chat."""

import http.client
import ipaddress
import json
import re
import subprocess
import unittest

from manual import PAGES, PASSWORD, PROGRAMS, ROOT, Cluster, User, section


class Deployment(unittest.TestCase):
    def setUp(self) -> None:
        # It lends its folder and its ports, and runs the nodes of the manual's file.
        self.cluster = self.enterContext(Cluster(3))

    def follow(self, heading: str) -> str:
        """Runs the first commands of a step, for machines at 127.0.0.1 to 127.0.0.3."""
        step = section((PAGES / "deployment.md").read_text(), heading)
        script = step.split("```sh\n")[1].split("```")[0].replace("10.0.0.", "127.0.0.")
        script = script.replace("/etc/rookery", "harbour").replace(
            "runuser -u rookery -- clusterctl", "clusterctl --config harbour/cluster.json5"
        )
        command = ["bash", "-ec", f'PATH="{PROGRAMS}:$PATH"\n{script}']
        done = subprocess.run(command, cwd=self.cluster.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, script + done.stdout + done.stderr)
        return done.stdout

    def test_the_first_account_logs_in_and_nobody_registers(self) -> None:
        cluster = self.cluster
        self.follow("2. Create the files")
        file = cluster.folder / "harbour/cluster.json5"
        text = file.read_text().replace("/var/lib/rookery", "state")
        for index, node in enumerate(cluster.nodes):
            for usual, key in [(7081, "peerPort"), (8081, "clientPort"), (9081, "adminPort")]:
                text = text.replace(f"{key}: {usual}", f"{key}: {node[key]}", 1)
            cluster.node_files[index] = file
        file.write_text(text)
        # The page gives the order.
        cluster.is_first_start = False
        cluster.launch()
        with cluster.showing_its_log():
            self.assertIn("3 of 3 nodes ready", self.follow("5. Check"))
            (code,) = re.findall(r"#reset=([^&]+)", self.follow("6. Create an account"))

        def post(path: str, method: str = "POST", **body: str) -> int:
            client = http.client.HTTPConnection(*cluster.address("client"), timeout=60)
            self.addCleanup(client.close)
            client.request(method, path, json.dumps({"password": PASSWORD} | body))
            return client.getresponse().status

        self.assertEqual(post("/v1/users", name="ben"), 403)
        self.assertEqual(post("/v1/sessions", name="anna"), 401)
        self.assertLess(post("/v1/passwords", "PUT", name="anna", code=code), 300)
        self.assertLess(post("/v1/sessions", name="anna"), 300)

    def test_anybody_can_register_with_the_file_of_compose(self) -> None:
        cluster = self.cluster
        compose = (ROOT / "cluster-configs/package/compose.yaml").read_text()
        # Docker may let the LAN reach a container, so its addresses are not trusted.
        (subnet,) = re.findall(r"subnet: (\S+)", compose)
        (trusted,) = re.findall(r"trustedNetworks: (\[.*\])", compose)
        self.assertEqual(json.loads(trusted), [subnet, "192.168.65.1"])
        self.assertLessEqual(ipaddress.ip_network(subnet).num_addresses, 16)
        # Docker's proxy would pass other machines' connections on from a trusted address.
        published = re.findall(r"ports: \[(.*)\]", compose)
        self.assertEqual(published, [f'"127.0.0.1:{port}:{port}"' for port in range(8081, 8084)])
        text = compose.split("content: |\n")[1].replace("/var/lib/rookery", ".")
        text = re.sub(r'"(n\d|0\.0\.0\.0)"', '"127.0.0.1"', text)
        for index, node in enumerate(cluster.nodes):
            for usual, key in [(7081, "peerPort"), (8081, "clientPort"), (9081, "adminPort")]:
                text = re.sub(rf"\b{usual + index}\b", str(node[key]), text)
        (cluster.folder / "cluster.json5").write_text(text)
        cluster.start()
        User(cluster, "anna").post("hello")
