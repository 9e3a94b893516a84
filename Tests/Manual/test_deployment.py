"""The commands of deployment.md turn on TLS between nodes."""

import socket
import ssl
import subprocess
import unittest

from manual import PAGES, PROGRAMS, Cluster, User, needs, section


def commands(text: str) -> str:
    """The first block of commands, for machines with the addresses 127.0.0.1 to 127.0.0.3."""
    return text.split("```sh\n")[1].split("```")[0].replace("10.0.0.", "127.0.0.")


class Deployment(unittest.TestCase):
    @needs("openssl", "sed")
    def test_nodes_and_clusterctl_use_tls_and_clients_need_none(self) -> None:
        # It lends its folder and its ports, and runs the nodes of the manual's file.
        cluster = self.enterContext(Cluster(3))
        step = section((PAGES / "deployment.md").read_text(), "2. Create the files")
        script = commands(step) + commands(step.split("### Encrypt the traffic between nodes")[1])
        subprocess.run(
            ["bash", "-ec", f'PATH="{PROGRAMS}:$PATH"\n{script}'], cwd=cluster.folder, check=True,
            capture_output=True,
        )
        file = cluster.folder / "harbour/cluster.json5"
        text = file.read_text().replace("/var/lib/rookery", "state")
        for index, node in enumerate(cluster.nodes):
            for usual, key in [(7081, "peerPort"), (8081, "clientPort"), (9081, "adminPort")]:
                text = text.replace(f"{key}: {usual}", f"{key}: {node[key]}", 1)
            host = f"127.0.0.{index + 1}"
            text = text.replace(f"//{host}:8081", f"//{host}:{node['clientPort']}")
            cluster.node_files[index] = file
        file.write_text(text)

        cluster.launch()
        for words in [["config", "check", file], ["--config", file, "status", "--wait", "60"]]:
            done = subprocess.run([PROGRAMS / "clusterctl", *words], capture_output=True, text=True)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr + cluster.log())

        trust = ssl.create_default_context(cafile=file.parent / "tls/ca.pem")
        for index, node in enumerate(cluster.nodes):
            host = f"127.0.0.{index + 1}"
            for key in ["peerPort", "adminPort"]:
                with socket.create_connection((host, node[key]), 60) as plain:
                    trust.wrap_socket(plain, server_hostname=host).close()
            with socket.create_connection((host, node["adminPort"]), 60) as plain:
                plain.sendall(b"GET /admin/v1/status HTTP/1.1\r\nHost: a\r\n\r\n")
                with plain.makefile("rb") as answer:
                    self.assertIn(b"requires TLS", answer.read())
        anna = User(cluster, "anna")
        anna.post("hello")
        self.assertRegex(anna.call("GET", "/v1/gateway")["url"], "^http:")
