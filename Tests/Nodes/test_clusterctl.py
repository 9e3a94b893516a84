"""clusterctl without a configuration file, and its bundle for bug reports."""

import json
import os
import re
import signal
import socket
import subprocess
import unittest
from typing import Any

from harness.nodes import PASSWORD, PROGRAMS, Cluster, User, attempts, free_ports


def clusterctl(*words: object, **variables: object) -> subprocess.CompletedProcess[str]:
    """Runs where there is no configuration file."""
    environment = os.environ | {f"ROOKERY_{name}": str(text) for name, text in variables.items()}
    command = [PROGRAMS / "clusterctl", *map(str, words)]
    return subprocess.run(
        command, cwd="/", env=environment, capture_output=True, text=True, timeout=90, check=False
    )


class WithoutFile(unittest.TestCase):
    """The steps share three nodes."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster(3, shards=2))
        self.addresses = [f"127.0.0.1:{node['adminPort']}" for node in self.cluster.nodes]
        self.variables = {"ADDRESS": self.addresses[1], "TOKEN": self.cluster.token + "\n"}

    def result(self, *words: object, **variables: object) -> Any:
        done = clusterctl(*words, "--json", **self.variables | variables)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def error(self, status: int, *words: object, **variables: object) -> dict[str, str]:
        done = clusterctl(*words, "--json", **self.variables | variables)
        self.assertEqual((done.returncode, done.stdout), (status, ""), done.stderr)
        self.assertNotIn(self.cluster.token[8:40], done.stderr)
        return json.loads(done.stderr.splitlines()[-1])["error"]

    def test_an_address_and_the_token_are_enough(self) -> None:
        self.assertIn("--token-file", self.error(2, "status", ADDRESS="")["message"])
        self.assertEqual(self.error(3, "status")["code"], "unreachable")
        self.cluster.launch()
        self.status_waits_for_the_first_answer_and_finds_all_nodes()
        self.flags_and_the_file_win_over_variables()
        self.wrong_tokens_are_refused()
        self.the_client_port_gets_advice()
        self.any_address_of_a_list_or_a_name_will_do()

    def status_waits_for_the_first_answer_and_finds_all_nodes(self) -> None:
        status = self.result("status", "--wait", "1m")
        self.assertEqual(status["cluster"], "ports")
        self.assertEqual([node["state"] for node in status["nodes"]], ["ready"] * 3)
        self.assertEqual([group["group"] for group in status["groups"]], [0, 1, 100, 101])
        nodes = self.result("status", "--node", 3)["nodes"]
        self.assertEqual([node["node"] for node in nodes], [3])
        self.assertEqual(self.result("node", "ready", TOKEN="")["node"], 2)
        self.assertEqual(self.error(1, "user", "show", "nobody")["code"], "not_found")
        note = clusterctl("set", "chats.retentionSeconds", 86400, **self.variables)
        self.assertEqual((note.returncode, "purgeDelaySeconds" in note.stderr), (0, True))

    def flags_and_the_file_win_over_variables(self) -> None:
        wrong = {"ADDRESS": "127.0.0.1:0", "TOKEN": "wrong"}
        token = self.cluster.folder / "token"
        token.write_text(f"\ufeff{self.cluster.token}\r\n")
        token.chmod(0o444)
        address, file = ["--address", self.addresses[0]], self.cluster.folder / "cluster.json5"
        flags = ["--token-file", token]
        for words in address + flags, ["--config", file], ["--config", file, *address]:
            self.assertEqual(len(self.result("status", *words, **wrong)["nodes"]), 3)
        self.result("version", **wrong)

    def wrong_tokens_are_refused(self) -> None:
        token = self.cluster.token
        self.assertEqual(self.error(1, "status", TOKEN=token[::-1])["code"], "unauthenticated")
        self.assertIn("ROOKERY_TOKEN must", self.error(2, "status", TOKEN=token[1:])["message"])
        self.assertIn("token is missing", self.error(2, "status", TOKEN="")["message"])

    def the_client_port_gets_advice(self) -> None:
        client = f"127.0.0.1:{self.cluster.nodes[0]['clientPort']}"
        self.assertIn("not its admin port", self.error(1, "status", ADDRESS=client)["message"])

    def any_address_of_a_list_or_a_name_will_do(self) -> None:
        self.cluster.kill(0)
        name = self.addresses[2].replace("127.0.0.1", "https://localhost")
        variables = self.variables | {"ADDRESS": f"{self.addresses[0]}, {name}/"}
        nodes = json.loads(clusterctl("status", "--json", **variables).stdout)["nodes"]
        self.assertEqual([node["state"] == "down" for node in nodes], [True, False, False])


class FrozenNode(unittest.TestCase):
    def test_a_change_goes_to_a_node_that_answers(self) -> None:
        cluster = self.enterContext(Cluster(3, shards=1))
        cluster.start()
        # Its kernel still accepts connections.
        cluster.running[0].send_signal(signal.SIGSTOP)
        for _ in attempts("new leaders"):
            groups = json.loads(cluster.ask("/admin/v1/groups", node=1)[1])
            if all(group.get("leader") in (2, 3) for group in groups):
                break
        done = cluster.run("clusterctl", "set", "chats.membersMaximum", "200")
        self.assertEqual(done.returncode, 0, done.stderr)


class Bundle(unittest.TestCase):
    def test_a_bundle_has_no_mark_from_secrets_texts_names_or_urls(self) -> None:
        # The port is bound and does not listen, so the hook fails.
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", next(free_ports())))
        port = closed.getsockname()[1]
        hook = {"name": "mark-hook", "url": f"http://127.0.0.1:{port}/mark?key=mark"}
        sections = {
            "cluster": "mark-cluster",
            "stateDirectory": "mark-state",
            "secretDirectory": "mark-secrets",
            "hooks": [hook | {"events": ["message"]}],
            "push": {"webpush": {"contact": "mailto:mark@example.org"}},
            "gateway": {"originsAllowed": ["https://mark.example"]},
            "accounts": {"passwordHashCost": 1, "appKeys": ["mark-app"], "reach": "everybody"},
        }
        cluster = self.enterContext(Cluster(1, shards=1, **sections))
        cluster.nodes[0] |= {"clientURL": "https://mark.example", "zone": "north"}
        cluster.save()
        cluster.start()
        secrets = self.plant_marks(cluster)

        file = cluster.folder / "bundle.json"
        summary = cluster.order("bundle", file)
        self.assertEqual(summary, {"file": str(file), "nodes": [1], "missing": []})
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        text = file.read_text()
        # Settings and routes have words such as markInterval.
        self.assertEqual(re.findall(r".{0,40}mark(?![A-Za-z]).{0,20}", text), [])
        self.assertEqual([secret for secret in secrets if secret in text], [])

        bundle = json.loads(text)
        [node] = bundle["nodes"]
        self.assertEqual(node["status"]["health"]["version"], bundle["clusterctl"]["version"])
        self.assertEqual(node["roster"]["nodes"][0]["zone"], "north")
        self.assertEqual(node["storage"]["groups"][0]["group"], 100)
        self.assertIn({"key": "replicas", "value": 3}, node["settings"]["settings"])
        self.assertIn('rookery_messages_total{result="accepted"} 1.0', node["metrics"])
        self.assertEqual([one["role"] for one in node["status"]["groups"]], ["leader"] * 3)
        self.assertEqual(bundle["status"]["nodes"][0]["state"], "ready")
        self.assertEqual((bundle["file"]["hooks"], bundle["file"]["shards"]), (1, 1))
        self.assertIn("hooks.failed", [event["event"] for event in bundle["events"]])

    def plant_marks(self, cluster: Cluster) -> list[str]:
        """Returns parts of the secrets. Nodes tell operators of the marks, as the end shows."""
        user = User(cluster, "mark-user")
        user.exchange(user.http, "PATCH", "/v1/users/me", {"display_name": "mark"}).read()
        user.post("mark")
        for path in "/v1/mark", "/v1/chats/mark?mark":
            cluster.ask(path, user.token, port="client")
        cluster.ask("/v1/sessions", None, {"name": "mark-user", "password": "mark"}, "client")
        key = cluster.order("key", "create", "mark-bot")["token"]
        for _ in attempts("the hook and the wrong log-in among the events"):
            events = json.dumps(cluster.order("events", "--limit", 1000))
            if "mark-hook" in events and "mark-user" in events:
                break
        self.assertIn("mark-hook", cluster.ask("/metrics")[1])
        files = [file.read_text() for file in cluster.secrets.iterdir()]
        return [PASSWORD] + [secret.strip()[-16:] for secret in [user.token, key, *files]]


if __name__ == "__main__":
    unittest.main()
