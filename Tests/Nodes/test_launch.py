"""What the scripts and clusterctl tell a newcomer, in a checkout with samples on free ports."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import nodes


class Checkout(unittest.TestCase):
    """It has no scripts/build, so a command that tries to build fails."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for folder in ["scripts", "scripts/parts", "cluster-configs", ".build"]:
            (self.root / folder).mkdir()
        for name in ["cluster", "chaos", "simulate", "parts/fault-suite.sh"]:
            shutil.copy(nodes.ROOT / "scripts" / name, self.root / "scripts" / name)

    def say(self, line, status=0, folder=".", **variables):
        own = {key: value for key, value in os.environ.items() if not key.startswith("ROOKERY_")}
        result = subprocess.run(
            line.split(),
            cwd=self.root / folder,
            env=own | variables,
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )
        output = result.stdout + result.stderr
        self.assertEqual(result.returncode, status, output)
        self.assertNotIn("/proc/", output)
        return output


class Clusters(Checkout):
    def setUp(self):
        super().setUp()
        (self.root / ".build/release").symlink_to(nodes.PROGRAMS)
        path, accounts = "cluster-configs/three-nodes", {"openRegistration": True}
        self.default = self.configure(path, "three-nodes", [1, 2, 3], accounts=accounts)

    def configure(self, path, cluster, ids, **keys):
        ports = nodes.free_ports()
        members = [{"id": n} | {f"{name}Port": next(ports) for name in nodes.PORTS} for n in ids]
        state = str(self.root / "state" / cluster)
        settings = {"cluster": cluster, "stateDirectory": state, "nodes": members} | keys
        (self.root / f"{path}.json5").write_text(json.dumps(settings))
        self.addCleanup(self.say, f"scripts/cluster down {path}.json5")
        return members

    def test_each_command_has_help_and_refuses_what_it_does_not_take(self):
        usage = self.say("scripts/cluster --help")
        others = ["start-node 1", "stop-node 1", "add-node", "remove-node 1"]
        for words in ["up", "down", "status", "logs", *others]:
            for form in [f"{words} --help", f"{words} missing -h", f"help {words}"]:
                self.assertEqual(self.say(f"scripts/cluster {form}"), usage)
            self.assertIn("no option --fast", self.say(f"scripts/cluster {words} --fast", 2))
        self.assertIn('no command "start"', self.say("scripts/cluster start", 2))
        self.assertIn("which node?", self.say("scripts/cluster stop-node three-nodes", 2))

    def test_words_after_the_configuration_are_refused(self):
        for words in ["down", "stop-node 1"]:
            said = self.say(f"scripts/cluster {words} three-nodes --built more", 2)
            self.assertIn('does not take "--built more"', said)

    def test_the_first_start_founds_a_cluster_on_a_mounted_disk(self):
        self.configure("mounted", "mounted", [1])
        (self.root / "state/mounted/n1").mkdir(parents=True)
        self.say("scripts/cluster up mounted --built")
        self.say("scripts/cluster status mounted")

    def test_a_file_is_found_with_and_without_its_ending(self):
        self.configure("cluster-configs/mine", "mine", [1])
        self.configure("here", "here", [1])
        self.assertIn("cluster mine: 1 of 1", self.say("scripts/cluster up --built mine.json5"))
        for name in ["mine", "mine.json5", "cluster-configs/mine", "cluster-configs/mine.json5"]:
            self.assertIn("cluster mine: 1 of 1", self.say(f"scripts/cluster status {name}"))
        self.assertIn("here has no logs yet", self.say("scripts/cluster logs here", 1))

    def test_only_old_programs_get_the_advice_to_build(self):
        reference = self.root / "cluster-configs/reference.json5"
        shutil.copy(nodes.ROOT / "cluster-configs/reference.json5", reference)
        (self.root / "cluster-configs/typo.json5").write_text("{cluster: 'typo', shrads: 2}")
        said = self.say("scripts/cluster up --built typo", 2)
        self.assertIn("shrads", said)
        self.assertNotIn("scripts/build", said)
        reference.write_text(reference.read_text().replace("  cluster:", "  newKey: 1, cluster:"))
        (self.root / ".build-quick").mkdir()
        (self.root / ".build-quick/debug").symlink_to(nodes.PROGRAMS)
        said = self.say("scripts/cluster up --built --quick typo", 2)
        self.assertIn("scripts/build --quick chatnode clusterctl", said)

    def test_a_node_is_named_with_or_without_its_n(self):
        self.say("scripts/cluster up --built")
        for words, answer in [
            ("stop-node n2", "n2 is down"),
            ("start-node n2", "n2 is up"),
            ("add-node n7", "n7 has joined"),
            ("remove-node n7", "n7 is removed"),
        ]:
            self.assertIn(answer, self.say(f"scripts/cluster {words}"))
        self.assertIn("has no node 9", self.say("scripts/cluster stop-node n9", 2))

    @unittest.skipUnless(shutil.which("curl"), "needs curl")
    def test_up_reports_health_and_ends_with_commands_that_send_a_message(self):
        (self.root / "elsewhere").mkdir()
        for folder, script in [(".", "scripts/cluster"), ("elsewhere", "../scripts/cluster")]:
            said = self.say(f"{script} up --built", folder=folder)
            self.assertRegex(said, r"The cluster is healthy\. .* share one machine")
            pasted = said.rpartition("\n\n")[2]
            (self.root / folder / "pasted").write_text(pasted)
            answers = self.say("bash -eu pasted", folder=folder).splitlines()
            repeated, read = map(json.loads, answers[-2:])
            self.assertTrue(repeated["duplicate"])
            self.assertEqual([entry.get("text") for entry in read["entries"]], [None, "Hello"])
        self.assertIn("n1 is down", self.say(re.search("end: (.*)", said)[1], folder=folder))

    @unittest.skipUnless(shutil.which("curl"), "needs curl")
    def test_up_with_closed_registration_prints_a_command_that_creates_an_account(self):
        self.configure("closed", "closed", [1])
        said = self.say("scripts/cluster up --built closed")
        self.assertNotIn("api /users", said)
        self.assertIn("robin", self.say(re.search(".* user create .*", said)[0]))

    def test_the_running_cluster_is_named_in_place_of_the_default(self):
        own = str(self.root / "own.json5")
        for path, name, full in [("cluster-configs/one", "one", "one"), ("own", "own.json5", own)]:
            self.configure(path, path[-3:], [1])
            down = f"scripts/cluster down {name}\n"
            self.assertIn(down, self.say(f"scripts/cluster up --built {name}"))
            said = self.say(".build/release/clusterctl status", 2)
            self.assertIn(f"clusterctl --config {full} status", said)
            self.assertNotIn("secrets create", said)
            said = self.say(".build/release/clusterctl status --json", 2)
            self.assertEqual(json.loads(said.splitlines()[-1])["error"]["code"], "usage")
            for words, status in [("status", 3), ("logs", 1), ("stop-node 1", 0), ("down", 0)]:
                said = self.say(f"scripts/cluster {words}", status)
                self.assertIn(f"scripts/cluster {words} {name}\n", said)
            self.say(f".build/release/clusterctl --config {full} status --wait 60")
            self.assertIn("n1 is down", self.say(down))
            self.assertNotIn("is running", self.say("scripts/cluster down"))

    def test_a_node_that_joined_by_hand_is_named_and_not_waited_for(self):
        seeds = [f"127.0.0.1:{node['peerPort']}" for node in self.default]
        self.configure("cluster-configs/joining", "three-nodes", [4], seeds=seeds)
        self.say("scripts/cluster up --built")
        line = ".build/release/chatnode --node 4 --config cluster-configs/joining.json5"
        node = subprocess.Popen(line.split(), cwd=self.root, stderr=subprocess.DEVNULL)
        self.enterContext(node)
        self.addCleanup(node.kill)
        self.assertIn("up already", self.say("scripts/cluster start-node 4 joining"))

        self.assertRegex(self.say("scripts/cluster down"), "n4 .*: scripts/cluster down joining\n")
        self.assertIn("n4 is down", self.say("scripts/cluster down joining"))
        self.assertEqual(node.wait(60), 0)
        start = "scripts/cluster start-node 4 joining\n"
        self.assertIn(start, self.say("scripts/cluster up --built"))
        self.assertIn("n4 is up", self.say(start))

    def test_down_does_not_read_the_pipe_of_another_clusters_node(self):
        os.mkfifo(self.root / "pipe")
        command = [nodes.PROGRAMS / "chatnode", "--node", "9", "--config", self.root / "pipe"]
        self.addCleanup(self.enterContext(subprocess.Popen(command)).kill)
        self.assertNotIn("n9", self.say("scripts/cluster down"))

    def test_clusterctl_finds_a_file_of_cluster_configs_by_its_name(self):
        self.configure("cluster-configs/mine", "mine", [1])
        show = ".build/release/clusterctl config show cluster --config"
        for name in ["mine", "mine.json5", "cluster-configs/mine", "cluster-configs/mine.json5"]:
            self.assertEqual(self.say(f"{show} {name}"), "mine\n")
        self.configure("mine", "nearer", [1])
        self.assertEqual(self.say(f"{show} mine.json5"), "nearer\n")
        self.assertIn("missing.json5", self.say(f"{show} missing.json5", 2))

    def test_down_needs_no_programs_and_only_up_builds(self):
        self.configure("cluster-configs/one", "one", [1])
        self.say("scripts/cluster up --built one")
        (self.root / ".build/release").unlink()
        self.assertIn("scripts/cluster down one", self.say("scripts/cluster down"))
        self.assertEqual(self.say("scripts/cluster down one"), "n1 is down\n")
        self.assertEqual(self.say("scripts/cluster down one"), "one is not running\n")
        for words in ["status", "logs", "stop-node 1", "start-node 1", "add-node", "up --built"]:
            self.assertIn("not built", self.say(f"scripts/cluster {words}", 2))

    def test_a_node_starts_again_from_the_build_of_its_cluster(self):
        self.configure("cluster-configs/one", "one", [1])
        for build in ["quick", "edit"]:
            (self.root / f".build-{build}").mkdir()
            (self.root / f".build-{build}/debug").symlink_to(nodes.PROGRAMS)
        for build in ["quick", "edit"]:
            for words in [f"up --built --{build}", "stop-node 1", "start-node 1"]:
                self.say(f"scripts/cluster {words} one")
            pid = (self.root / "state/one/n1.pid").read_text().strip()
            self.assertIn(f"/.build-{build}/", Path(f"/proc/{pid}/cmdline").read_text())
            self.say("scripts/cluster down one")

    def test_the_pid_file_of_an_ended_node_is_ignored(self):
        state = self.root / "state/three-nodes"
        state.mkdir(parents=True)
        # No process has such a high number.
        (state / "n1.pid").write_text("99999999\n")
        self.assertIn("n1 is not running", self.say("scripts/cluster down"))


class FaultSuites(Checkout):
    def add_echo(self, path):
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f'#!/bin/sh\necho "{path} $* ($ROOKERY_LAUNCHER)"\n')
        file.chmod(0o700)

    def test_help_and_refusals_need_no_build(self):
        for suite in ["chaos", "simulate"]:
            self.assertIn("[--quick | --edit] [--built]", self.say(f"scripts/{suite} --help"))
            self.assertIn("leave out --built", self.say(f"scripts/{suite} --built", 2))
            self.assertIn("leave out --quick", self.say(f"scripts/{suite} --quick --plant a", 2))

    def test_chaos_without_arguments_waits_for_no_build(self):
        self.assertIn("scripts/chaos --quick power_cuts", self.say("scripts/chaos", 2))
        self.add_echo(".build-quick/debug/chaos")
        self.assertIn(".build-quick/debug/chaos", self.say("scripts/chaos"))

    def test_the_flags_choose_the_build(self):
        self.add_echo("scripts/build")
        for folder in [".build/release", ".build-quick/debug", ".build-edit/debug", "other"]:
            for program in ["chatnode", "clusterctl", "chaos", "simulate"]:
                self.add_echo(f"{folder}/{program}")
        for suite in ["chaos", "simulate"]:
            script = f"scripts/{suite}"
            self.assertRegex(self.say(f"{script} a"), r"^scripts/build \w.*\n.build/release/")
            self.assertRegex(self.say(f"{script} a --quick"), "build --quick .*\n.build-quick/")
            self.assertRegex(self.say(f"{script} a --edit"), "build --edit .*\n.build-edit/")
            self.assertIn("choose --quick or --edit", self.say(f"{script} --quick --edit", 2))
            self.assertEqual(
                self.say(f"{script} --built a --quick"),
                f".build-quick/debug/{suite} a ({script} --quick --built)\n",
            )
            self.assertEqual(
                self.say(f"{script} --built a", ROOKERY_PROGRAMS="other"),
                f"other/{suite} a (ROOKERY_PROGRAMS=other {script} --built)\n",
            )
