"""`chaos` and `simulate` take plans alike, and `chaos` tests a copy of one's own cluster."""

import json
import os
import re
import select
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import PROGRAMS, ROOT

SUITES = ["chaos", "simulate"]
# `chaos` does not see which ports the tests beside it have claimed, so it stays below those.
PORTS = ["--ports", os.environ.get("ROOKERY_PORTS", "10000-19999")]
SMALL = {"clients": 2, "faultSeconds": 8, "healSeconds": 90, "operationIntervalMilliseconds": 400}
STEP = {"on": "leader", "to": "follower", "seconds": 2, "files": "history-"}
# The values that are tried for a nemesis. All others take 1.
VALUES = {
    **dict.fromkeys(["oneWay", "holdLink", "loseDomain", "addresses", "diskFull"], [0, 1]),
    **dict.fromkeys(["changeMembers", "damage", "harmRun"], [0, 1, 2]),
    **dict.fromkeys(["powerOffOne", "powerOffAll", "breakConnections", "stallConnections"], [50]),
    **dict.fromkeys(["slowDisk", "slowLinks", "noise", "clockDrift"], [20]),
    **dict.fromkeys(["setLimit", "largeFramesLost", "laggingLink"], [1400]),
    "wallJump": [-600, 600],
    "setReplicas": [4],
}


class InOwnFolder(unittest.TestCase):
    """The scripts run in a folder outside the checkout."""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, keys):
        (self.folder / name).write_text(json.dumps(keys))
        return name

    def say(self, suite, *words, status=0):
        result = subprocess.run(
            [ROOT / "scripts" / suite, "--built", *map(str, words)],
            cwd=self.folder,
            env=os.environ | {"ROOKERY_PROGRAMS": str(PROGRAMS)},
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        output = result.stderr + result.stdout
        self.assertEqual(result.returncode, status, output)
        return output


class BothSuites(InOwnFolder):
    def nemeses(self):
        listed = self.say("chaos", "--list").partition("\nnemeses")[2].partition("\nplans:")[0]
        rows = re.findall(r"(?m)^  (\w+) +(both|chaos|simulate) +(.*) \[([\w ]*)\]$", listed)
        self.assertEqual(len(rows), listed.count("\n  "))
        return rows

    def test_one_plan_runs_in_both_and_ends_with_faults_checks_and_verdict(self):
        steps = [{"at": 4, "do": "kill", "on": "n2", "seconds": 1}]
        plan = self.write("my.json5", SMALL | {"steps": steps})
        for suite, options in [("chaos", ["--into", "run", *PORTS]), ("simulate", [])]:
            with self.subTest(suite):
                self.assertRegex(
                    self.say(suite, plan, *options),
                    r"(?s)\n +at  fault.* s  killOne on n2 for 1 s.*\nAcceptedIsNeverLost +ok "
                    r".*\nPassed: no guarantee was broken in a run with 1 fault and \d+ ack",
                )

    def test_a_plan_is_found_by_its_name_or_path(self):
        self.write("my.json5", {"nods": 3})
        for suite in SUITES:
            for words in [["my"], ["my.json5"], ["./my.json5"], ["--plan", "my.json5"]]:
                self.assertIn('did you mean "nodes"', self.say(suite, *words, status=2))
            self.assertIn('did you mean "power_cuts"', self.say(suite, "power_cut", status=2))

    def test_a_refusal_names_the_command_that_runs_the_plan(self):
        for suite, words, advice in [
            ("simulate", ["partitions"], "scripts/chaos --built partitions\n"),
            ("simulate", ["overload"], "scripts/chaos --built overload\n"),
            ("chaos", ["splits"], "scripts/simulate --built splits\n"),
            ("simulate", ["calm", "--config", "a"], "scripts/chaos --built --config a calm\n"),
        ]:
            self.assertIn(f"{ROOT}/{advice}", self.say(suite, *words, status=2))

    def test_without_arguments_both_list_plans_and_keep_their_exit_status(self):
        for suite, status in [("chaos", 2), ("simulate", 0)]:
            output = self.say(suite, status=status)
            self.assertEqual(len(re.findall(r"(?m)^\w+ +(both|chaos|simulate)  ", output)), 12)
            self.assertLess(output.count("\n"), 30)
        self.assertIn("everything: Passed", output)

    def test_the_simulator_sums_up_several_seeds_and_plans(self):
        plan = self.write("my.json5", SMALL | {"steps": [{"at": 4, "do": "pause"}]})
        output = self.say("simulate", plan, "--seeds", "1..2", "--once")
        self.assertRegex(output, r"\npause +2\n(?s:.*)\nElectionSafety +ok +a term .* \d+ cases\n")
        self.assertIn("0 of 2 seeds proved nothing.", output)
        self.assertIn("2 plans passed, 0 failed.", self.say("simulate", plan, plan, "--once"))

    def test_a_simulated_run_that_misses_what_its_plan_expects_proves_nothing(self):
        steps = [{"at": 0, "do": "killAll", "seconds": 5}]
        down = self.write("down.json5", SMALL | {"faultSeconds": 5, "steps": steps})
        self.assertIn("acknowledgedMessages 0 of 1", self.say("simulate", down, "--once", status=3))
        calm = self.write("my.json5", SMALL | {"nemeses": [], "expects": {"tornLogs": 2}})
        output = self.say("simulate", calm, "--seeds", "1..2", "--once", status=3)
        self.assertIn("Seed 2 proves nothing: it counted tornLogs 0 of 2.", output)
        self.assertIn("2 of 2 seeds proved nothing", output)
        output = self.say("simulate", down, calm, "--once", status=3)
        self.assertIn("0 plans passed, 0 failed; 2 proved nothing", output)

    def test_a_step_without_keys_is_a_bad_day_in_the_simulator(self):
        steps = [{"at": 6, "do": "linksStick"}]
        plan = self.write("my.json5", SMALL | {"faultSeconds": 47, "shards": 1, "steps": steps})
        self.assertIn("has a bad day", self.say("simulate", plan, "--once", "--verbose"))

    def test_each_nemesis_has_a_description_that_stands_alone(self):
        for name, _, text, _ in self.nemeses():
            self.assertGreaterEqual(len(text.split()), 5, name)
            self.assertNotIn("the same for", text, name)

    def test_what_is_listed_for_both_runs_in_both(self):
        cluster = SMALL | {"nodes": 5, "hosts": 5, "zones": 3, "shards": 1}
        cluster["expects"] = {"acknowledgedMessages": 0}
        for name, suites, text, keys in self.nemeses():
            if suites != "both":
                continue
            reserved = text.partition("(only in chaos: ")[2].rstrip(")").split(", ")
            keys = [key for key in keys.split() if f"`{key}`" not in reserved]
            for value in VALUES.get(name, [1]):
                if f"`value` {value}" in reserved:
                    continue
                step = {key: (STEP | {"value": value})[key] for key in keys}
                steps = [{"at": 4, "do": name} | step]
                plan = self.write("my.json5", cluster | {"steps": steps})
                with self.subTest(name, value=value):
                    self.assertIn(f" s  {name}", self.say("simulate", plan, "--once"))
                    # chaos looks at its folder only when it has accepted the plan.
                    self.assertIn("empty folder", self.say("chaos", plan, "--into", ".", status=2))


class OwnCluster(InOwnFolder):
    def setUp(self):
        super().setUp()
        # It stands for the file's outside services and for a port of its first node.
        self.outside = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        port = self.outside.getsockname()[1]
        nodes = [
            {"id": number, "zone": zone}
            | {f"{kind}Port": 100 * number + at for at, kind in enumerate(["peer", "client"], 1)}
            | {"adminPort": port if number == 1 else 100 * number}
            for number, zone in enumerate(["east", "east", "west", 'the "north"'], 1)
        ]
        nodes[1]["roles"] = ["gateway", "storage"]
        self.keys = {
            "cluster": "mine",
            "stateDirectory": "state",
            "secretDirectory": "missing/secrets",
            "shards": 3,
            "nodes": nodes,
            "tls": {"certificate": "missing/node.pem", "key": "missing/node.key"},
            "hooks": [{"name": "gate", "url": f"http://127.0.0.1:{port}/", "events": ["check"]}],
            "mail": {"url": f"smtp://127.0.0.1:{port}", "from": "chat@example.org"},
            "proxy": {"url": f"http://127.0.0.1:{port}"},
            "accounts": {"openRegistration": False},
            "chats": {"recentMessagesCount": 32},
            "raft": {"heartbeatIntervalMilliseconds": 80},
        }
        self.write("mine.json5", self.keys)

    def test_a_plan_runs_on_a_copy_that_touches_nothing_of_the_file(self):
        steps = [{"at": 0, "do": "kill", "on": "n4"}, {"at": 3, "do": "otherLimits", "on": 3}]
        plan = self.write("my.json5", SMALL | {"pauseSecondsMaximum": 30, "steps": steps})
        output = self.say("chaos", "--config", "mine.json5", plan, "--into", "run", *PORTS)
        self.assertIn("4 nodes on 1 host in 3 zones, 3 message groups, 3 replicas", output)
        self.assertIn("no outside service: hooks, mail, proxy\n", output)
        self.assertRegex(output, "Left out, because .*: accounts.openRegistration\n")

        self.assertEqual(select.select([self.outside], [], [], 0)[0], [])
        self.assertEqual(sorted(os.listdir(self.folder)), ["mine.json5", "my.json5", "run"])
        written = (self.folder / "run/n3.json5").read_text()
        for kept in ['zone: "west"', 'roles: ["gateway", "storage"]', "Milliseconds: 80"]:
            self.assertIn(kept, written)
        for dropped in ["mine", "missing", "hooks", "mail", "proxy", "tls"]:
            self.assertNotIn(dropped, written)
        self.assertRegex(written, r"openRegistration: true")
        self.assertIn("--config mine.json5", (self.folder / "run/faults.jsonl").read_text())

    def test_a_plan_that_does_not_fit_is_refused_with_the_shape(self):
        output = self.say("chaos", "--config", "mine.json5", "partitions", status=2)
        self.assertIn("a node of 1 to 4", output)
        self.assertIn("must fit mine.json5: 4 nodes on 1 host", output)
        output = self.say("chaos", "--config", "single-node", "lost_disks", status=2)
        self.assertIn("must fit single-node: 1 node on 1 host", output)

    def test_data_is_only_taken_from_groups_with_three_voters(self):
        self.write("mine.json5", self.keys | {"replicas": 2})
        plan = self.write("my.json5", {"nemeses": ["wipe"]})
        output = self.say("chaos", "--config", "mine.json5", plan, status=2)
        self.assertIn("each group needs three voters", output)


if __name__ == "__main__":
    unittest.main()
