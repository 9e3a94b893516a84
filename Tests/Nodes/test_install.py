"""What an operator does before the first start: paths, new files, versions, completions."""

import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

from harness.nodes import PROGRAMS, Cluster, read_all

UNIT = pathlib.Path(__file__).resolve().parents[2] / "cluster-configs/package/rookery@.service"
NODES = [{"id": 1, "peerPort": 1, "clientPort": 2, "adminPort": 3}]


class InstallTests(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        (self.folder / "home/inner").mkdir(parents=True)

    def call(self, *command, status=0):
        places = {"HOME": str(self.folder / "home"), "PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
        done = subprocess.run(
            command, cwd=self.folder, env=os.environ | places, capture_output=True, text=True
        )
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def configure(self, **paths):
        (self.folder / "home/c").write_text(json.dumps({"cluster": "c", "nodes": NODES} | paths))

    def expect_secrets(self, config, place):
        for status, *command in [
            (78, "chatnode", "--node", "1"), (2, "clusterctl", "status"), (2, "chatbench", "send")
        ]:
            said = self.call(*command, "--config", config, status=status)
            self.assertIn(f"{self.folder / place} does not exist", said)

    def test_every_path_to_a_file_means_the_same(self):
        self.configure(stateDirectory=".")
        (self.folder / "link").symlink_to("home/c")
        (self.folder / "inner").symlink_to("home/inner")
        for config in ["home/c", "~/c", "link", "inner/../c"]:
            self.expect_secrets(config, "home/secrets")

    def test_a_link_means_the_same_after_the_first_start(self):
        self.configure(stateDirectory=str(self.folder / "state"), secretDirectory="keys")
        (self.folder / "link").symlink_to("home/c")
        (self.folder / "state/n1").mkdir(parents=True)
        self.expect_secrets("link", "home/keys")

    def test_tilde_is_home_unless_a_directory_has_that_name(self):
        self.configure(stateDirectory="~/state")
        self.expect_secrets("home/c", "home/state/secrets")
        (self.folder / "home/~").mkdir()
        self.expect_secrets("home/c", "home/~/state/secrets")

    def test_a_wrong_configuration_ends_a_node_for_good(self):
        (self.folder / "c").write_text("{\n shards: 0 }")
        said = self.call("chatnode", "--config", "c", "--node", "1", status=78)
        self.assertRegex(said, "c:2: .*shards.* 1 to 1024")
        self.assertIn("\nRestartPreventExitStatus=78", UNIT.read_text())

    def test_a_missing_address_ends_a_node_for_now(self):
        # No machine has this address (RFC 5737), and the node only tries to bind to it.
        self.configure(stateDirectory=".", nodes=[NODES[0] | {"bindHost": "192.0.2.1"}])
        self.call("clusterctl", "secrets", "create", "--config", "home/c")
        said = self.call("chatnode", "--config", "home/c", "--node", "1", status=75)
        self.assertIn("192.0.2.1", said)
        self.assertNotRegex(UNIT.read_text(), r"RestartPreventExitStatus=.*75")
        self.assertFalse((self.folder / "home/n1").exists())

    def test_a_node_that_has_restarted_itself_keeps_its_name(self):
        (self.folder / "exe").symlink_to(PROGRAMS / "chatnode")
        with Cluster() as cluster:
            command = cluster.command("chatnode", "--node", "1")
            with subprocess.Popen(
                command, executable=self.folder / "exe", stderr=subprocess.PIPE
            ) as node:
                node.stderr.readline()
                name = pathlib.Path(f"/proc/{node.pid}/comm").read_text()
                node.kill()
        self.assertEqual(name, "chatnode\n")

    @unittest.skipUnless(socket.has_dualstack_ipv6(), "needs IPv6")
    def test_the_address_for_all_takes_both_families(self):
        with Cluster() as cluster:
            cluster.nodes[0]["bindHost"] = "::"
            cluster.save()
            cluster.start()
            body = b'{"name":"nobody","password":"wrong horse"}'
            head = b"POST /v1/sessions HTTP/1.0\r\nContent-Length: %d\r\n\r\n" % len(body)
            with socket.create_connection(cluster.address("client"), 60) as client:
                client.sendall(head + body)
                self.assertIn(b" 401 ", read_all(client))
            for _ in cluster.until_logged("rejected log-in"):
                pass
            self.assertIn("rejected log-in from 127.0.0.1:", cluster.log())

    def test_a_new_cluster_fits_the_unit_and_is_never_replaced(self):
        self.call("clusterctl", "cluster", "create", "tea", "127.0.0.1,::1,127.0.0.1")
        self.call("clusterctl", "cluster", "create", "tea", "127.0.0.2", status=1)
        said = self.call("clusterctl", "secrets", "create", "--directory", "tea/secrets")
        self.assertIn("already has all secrets", said)
        command = "clusterctl config show --json --config tea/cluster.json5"
        shown = json.loads(self.call(*command.split()))
        self.assertEqual([node["clientPort"] for node in shown["nodes"]], [8081, 8081, 8082])
        self.assertEqual(shown["stopSeconds"], 230)
        self.assertGreater(int(re.search(r"TimeoutStopSec=(\d+)", UNIT.read_text())[1]), 230)

    def test_the_nodes_of_a_machine_get_their_ports_and_share_the_rate_of_merges(self):
        said = self.call(*"clusterctl cluster create tea a@x,b@y,c@z --nodes-per-machine 2".split())
        self.assertRegex(said, r"on b: +systemctl enable --now rookery@2 rookery@5\n")
        command = "clusterctl config show --json --config tea/cluster.json5"
        shown = json.loads(self.call(*command.split()))
        self.assertEqual([node["host"] for node in shown["nodes"]], [*"abcabc"])
        self.assertEqual([node["clientPort"] for node in shown["nodes"]], [8081] * 3 + [8082] * 3)
        file = (self.folder / "tea/cluster.json5").read_text()
        self.assertIn("\n  shards: 12,", file)
        self.assertIn(f"\n  history: {{ mergeBytesPerSecondMaximum: {20 << 20} }},", file)

    def test_a_wrong_cluster_leaves_no_files(self):
        for reason, *words in [
            ("a-z", "Tea", "a"), ("host", "tea", "a,,b"), ("host", "tea", 'a", zone: "b'),
            ("512 nodes", "tea", "a," * 512), ("shards", "tea", "a", "--shards", "0"),
            ("1 to 64", "tea", "a", "--nodes-per-machine", "0"),
            ("once", "tea", "a,a", "--nodes-per-machine", "2"),
            ("512 nodes", "tea", "a,b,c,d,e,f,g,h,i", "--nodes-per-machine", "64"),
        ]:
            self.assertIn(reason, self.call("clusterctl", "cluster", "create", *words, status=2))
        self.assertEqual(os.listdir(self.folder), ["home"])

    def test_all_programs_have_one_version(self):
        build = json.loads(self.call("clusterctl", "version", "--json"))
        version, commit = build["version"], build["commit"] or "unknown"
        for program in ["chatnode", "clusterctl"]:
            self.assertEqual(self.call(program, "--version"), f"{program} {version} (commit {commit})\n")
        for program in ["chatbench", "chaos", "simulate"]:
            self.assertEqual(self.call(program, "--version"), f"{program} {version}\n")

    def test_shells_complete_commands_and_options(self):
        scripts = {
            "bash": "source <(clusterctl completions bash); set -- LINE; COMP_WORDS=($@);"
            ' COMP_CWORD=$(($# - 1)); _clusterctl $1 ${@: -1} ${@: -2:1}; echo "${COMPREPLY[@]}"',
            "zsh": "compdef() {}; _describe() { echo ${offers%%:*} }; words=(LINE);"
            " CURRENT=$#words; source <(clusterctl completions zsh); _clusterctl",
            "fish": "clusterctl completions fish | source; complete -C 'LINE'",
        }
        lines = {"cl": "cluster", "--node 1 user i": "import", "plan --y": "--years"}
        for shell, script in scripts.items():
            with self.subTest(shell):
                if not shutil.which(shell):
                    self.skipTest(f"{shell} is not installed")
                for line, word in lines.items():
                    said = self.call(shell, "-c", script.replace("LINE", f"clusterctl {line}"))
                    self.assertIn(word, said.split())
