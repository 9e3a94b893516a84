"""Every command of clusterctl has an example in its help, and every example works.

The help also explains each column that an example prints.
"""

import os
import re
import subprocess
import unittest
from functools import cache

from harness import places
from harness.apps import running_hook
from harness.bucket import MockBucket
from harness.mail import MailCluster
from harness.nodes import PROGRAMS, Cluster, User, attempts

# These run on a cluster that grows, in this order. All others run on one node, in that of help.
ON_SEVERAL_NODES = [
    "status",
    "storage scrub",
    "group transfer",
    "group add-learner",
    "group promote",
    "group demote",
    "group remove",
    "group move",
    "group cancel",
    "node drain",
    "node undrain",
    "node add",
    "node remove",
    "group recover",
]


def printed(*words: str) -> str:
    return subprocess.check_output([PROGRAMS / "clusterctl", *words], text=True)


@cache
def listed() -> list[str]:
    rows = printed("help").partition("options everywhere:")[0]
    return re.findall(r"^  ([a-z-]+(?: [a-z-]+)?)(?= )", rows, re.MULTILINE)


@cache
def examples() -> dict[str, list[str]]:
    """By command. The completions name all commands, also one that help has left out."""
    levels = re.findall(r"'/([a-z/-]+) '\*\)", printed("completions", "bash"))
    names = [level.replace("/", " ") for level in levels]
    found = {}
    for name in [name for name in names if name not in listed()] + listed():
        page = printed("help", *name.split())
        if page.startswith("usage: clusterctl"):
            section = page.partition("\nexamples:\n")[2].partition("\n\n")[0]
            found[name] = [line.strip() for line in section.splitlines()]
    return found


def unexplained_columns(name: str, output: str) -> list[str]:
    """The headings in a command's output that its help does not explain."""
    lines = re.findall(r"^[A-Z][A-Z0-9%/ -]*  [A-Z0-9%/ -]*$", output, re.MULTILINE)
    # A heading of `import` is the name of the export's service.
    titles = re.split(r" {2,}", "  ".join(lines).replace("WHATSAPP", "SERVICE")) if lines else []
    section = printed("help", *name.split()).partition("\ncolumns:")[2].partition("\n\n")[0]
    return [title for title in titles if f"\n  {title}  " not in section]


class Examples(unittest.TestCase):
    def setUp(self) -> None:
        self.bucket = self.enterContext(MockBucket())

    def follow(self, cluster: Cluster, name: str, may_be_early: bool = False) -> None:
        """Runs the command's examples in a shell, which finds the cluster by its variables."""
        host, port = cluster.address("admin")
        environment = os.environ | {
            "PATH": f"{PROGRAMS}:{os.environ['PATH']}",
            "ROOKERY_ADDRESS": f"{host}:{port}",
            "ROOKERY_TOKEN": cluster.token,
            "TMPDIR": str(cluster.folder),
            **self.bucket.environment,
        }
        self.assertTrue(examples()[name], f"{name} has no example in HelpTopics.swift")
        for example in examples()[name]:
            # Nodes would connect to the machines that an example names.
            line = example.replace("10.0.0.", "127.0.0.")
            # The mock has only one bucket.
            line = line.replace("s3://files/", "s3://backups/files/")
            for _ in attempts(f"the success of {line}"):
                result = subprocess.run(
                    ["sh", "-c", line],
                    cwd=cluster.folder,
                    env=environment,
                    capture_output=True,
                    text=True,
                    timeout=120,
                    check=False,
                )
                if not may_be_early or result.returncode not in (1, 3):
                    break
                print(line, result.stderr)
            if "tzdata" in result.stderr:
                self.skipTest(f"{line} needs tzdata")
            # A slow or nearly full disk of this machine is a problem, and gives status 1.
            if name == "problems" and result.returncode == 1 and result.stdout:
                continue
            self.assertEqual(result.returncode, 0, f"{line}\n{result.stdout}{result.stderr}")
            self.assertEqual(unexplained_columns(name, result.stdout), [], line)

    def test_help_lists_each_command_once(self) -> None:
        self.assertEqual(sorted(listed()), sorted(examples()))
        self.assertGreater(len(listed()), 60)

    def test_examples_on_one_node(self) -> None:
        hook = self.enterContext(running_hook())
        url = f"http://127.0.0.1:{hook.server_port}/"
        hooks = [{"name": "pager", "url": url, "events": ["notify"]}]
        cluster = self.enterContext(MailCluster(shards=1, hooks=hooks))
        cluster.start()
        self.give_it_what_the_examples_name(cluster)
        for name in examples():
            if name not in [*ON_SEVERAL_NODES, "log dump"]:
                with self.subTest(name):
                    self.follow(cluster, name, may_be_early=name in ["group split", "node ready"])

    def test_the_example_for_a_stopped_node(self) -> None:
        cluster = self.enterContext(Cluster(1, shards=1))
        cluster.start()
        User(cluster, "anna").post("Hello")
        cluster.kill(0)
        self.follow(cluster, "log dump")

    def give_it_what_the_examples_name(self, cluster: Cluster) -> None:
        anna, mallory, ben = (User(cluster, name) for name in ["anna", "mallory", "ben"])
        anna.post("Hello")
        mallory.post("Buy now")
        anna.call("POST", "/v1/reports", {"user": mallory.id, "reason": "spam"})
        push = {"provider": "pager", "token": "4711"}
        anna.exchange(anna.http, "PUT", f"/v1/devices/{anna.device}/push", push).read()
        key = cluster.order("key", "create", "app", "--may", "users")["token"]
        for user in anna, ben:
            user.token, body, headers = key, {"external": user.name}, {"On-Behalf-Of": user.id}
            response = user.exchange(user.http, "POST", "/v1/users/me/identities", body, headers)
            self.assertEqual(response.status, 201, response.read())
        (secret := cluster.secrets / "bucket").touch(0o600)
        secret.write_text("\n".join(map("=".join, self.bucket.environment.items())))
        (cluster.folder / "people.csv").write_text("name,email\nida,ida@example.org\n")
        chat = "19/03/2024, 18:02 - Nils Foss: Who has the key?\n"
        (cluster.folder / "WhatsApp Chat with Choir.txt").write_text(chat)

    def test_examples_on_several_nodes(self) -> None:
        controller = {"stepMilliseconds": 100, "arcsPerStepMaximum": 16384}
        cluster = self.enterContext(Cluster(3, shards=1, controller=controller))
        self.enterContext(cluster.showing_its_log())
        cluster.start()
        cluster.join()
        for _ in attempts("n4 in the roster"):
            if len(cluster.order("node", "list")) == 4:
                break
        places.await_recorded_voters(cluster, 100)
        for name in ON_SEVERAL_NODES:
            if name == "group recover":
                # Since the move, these are two of the voters of g100, but only one of g0.
                cluster.kill(1, 3)
            self.follow(cluster, name, may_be_early=True)


if __name__ == "__main__":
    unittest.main()
