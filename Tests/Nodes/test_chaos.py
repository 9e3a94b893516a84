"""`chaos` runs plans on real nodes, sees what is wrong, and says when it has proved nothing."""

import json
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import PROGRAMS, ROOT

CHAOS = PROGRAMS / "chaos"
# These tests share their machine with a build. They check what happens, and not how fast.
PATIENCE = {"healSeconds": 60, "pauseSecondsMaximum": 30}
PROVES_NOTHING = 3
# `chaos` does not see which ports the tests beside it have claimed, so it stays below those.
PORTS = ["--ports", "10000-19999"]


def chaos(*arguments):
    command = [CHAOS, *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)


def processes_of(folder):
    """The command lines that name the folder, as those of its nodes do."""
    found = []
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            line = file.read_bytes()
        except (FileNotFoundError, ProcessLookupError):
            continue
        if bytes(folder) in line:
            found.append(line)
    return found


class Chaos(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.into = self.folder / "run"

    def plan(self, text):
        file = self.folder / "plan.json5"
        file.write_text(text)
        return file

    def expect(self, result, status, words=""):
        output = result.stdout + result.stderr
        self.assertEqual(result.returncode, status, output)
        self.assertIn(words, output)

    def run_plan(self, keys, *options):
        plan = self.plan(json.dumps(keys | PATIENCE))
        result = chaos(plan, "--seed", 1, "--into", self.into, *PORTS, *options)
        self.assertEqual(processes_of(self.into), [])
        return result

    def verdict_of(self, keys, *options):
        """On a busy machine a fault may miss its moment. Only such a run is repeated."""
        for _ in range(2):
            result = self.run_plan(keys, *options)
            is_missed = "never took effect" in result.stdout or "has checked no" in result.stdout
            if result.returncode != PROVES_NOTHING or not is_missed:
                return result
            shutil.rmtree(self.into)
        return self.run_plan(keys, *options)

    def passes(self, name):
        keys = json.loads((ROOT / f"ChaosTests/Plans/{name}.json").read_text())
        self.expect(self.verdict_of(keys, "--seconds", 20), 0)

    def test_power_cuts(self):
        self.passes("power_cuts")

    def test_everything(self):
        self.passes("everything")

    def test_expiry(self):
        self.passes("expiry")

    def test_a_torn_network_and_its_history_as_it_is_and_spoiled(self):
        self.passes("torn_network")
        self.expect(chaos("check", self.into), 0)
        self.assertIn("<svg", (self.into / "report.html").read_text())
        self.assertTrue(json.loads((self.into / "report.json").read_text()))
        self.assertTrue(json.loads(chaos("export", "--elle", self.into).stdout))

        history = self.into / "history.jsonl"
        lines = [json.loads(line) for line in history.read_text().splitlines()]
        answers = [line for line in lines if (line.get("op"), line.get("type")) == ("send", "ok")]
        answers[-1]["value"] -= 1
        history.write_text("".join(json.dumps(line) + "\n" for line in lines))
        self.expect(chaos("check", self.into), 1, "\nAcceptedIsNeverLost: ")

    def test_a_zone_that_the_status_does_not_need_is_killed_at_the_end(self):
        steps = [{"at": 0, "do": "loseDomain", "on": 2, "value": 1, "seconds": 1}]
        keys = {"nodes": 4, "zones": 3, "faultSeconds": 1, "steps": steps}
        result = self.run_plan(keys)
        self.expect(result, 0, "chats without zone z1")
        self.assertIn("the cluster can lose zone z1. Killing it", result.stderr)
        self.expect(chaos("check", self.into), 0, "chats without zone z1")

        history = self.into / "history.jsonl"
        lines = [json.loads(line) for line in history.read_text().splitlines()]
        [line for line in lines if line.get("op") == "lose-domain"][-1]["type"] = "fail"
        history.write_text("".join(json.dumps(line) + "\n" for line in lines))
        self.expect(chaos("check", self.into), 1, "\nGreenSurvives: ")

    def test_syncs_that_do_nothing_are_found(self):
        keys = {"faultSeconds": 3, "steps": [{"at": 1, "do": "powerOffAll", "value": 100}]}
        self.expect(self.run_plan(keys, "--plant", "syncsDoNothing"), 1)

    def test_a_step_without_effect_proves_nothing(self):
        keys = {"faultSeconds": 1, "steps": [{"at": 0, "do": "command", "run": ["false"]}]}
        self.expect(self.run_plan(keys), PROVES_NOTHING, "never took effect")

    def test_a_wrong_plan_is_refused_with_its_line(self):
        for key, words in [
            ("nods: 3", 'did you mean "nodes"'),
            ('nemeses: ["secondProcess"]', 'does not have "secondProcess"'),
            ('steps: [{ at: 1, do: "pause", files: "wal-" }]', 'takes no "files"'),
            ('steps: [{ at: 1, do: "restore" }]', "backup"),
            ('steps: [{ at: 1, do: "upgrade" }]', "--earlier"),
            ('nemeses: ["loseDomain"]', 'needs "zones" or "hosts"'),
            ('steps: [{ at: 1, do: "wipeGroup" }]', "at least five nodes"),
            ('steps: [{ at: 1, do: "setReplicas", value: 4 }]', "of 1 to 3"),
            ('nemeses: ["cancelMove"]', "at least four nodes"),
            ('correspondents: true, nemeses: ["wallJump"]', 'does not go with "wallJump"'),
            ('splits: 1, steps: [{ at: 1, do: "pause" }]', 'no "splits" beside "steps"'),
        ]:
            with self.subTest(key):
                result = chaos(self.plan("{\n" + key + "\n}"), "--into", self.into)
                self.expect(result, 2, words)
                self.assertIn("plan.json5:2: ", result.stderr)
                self.assertFalse(self.into.exists())

    def test_a_folder_with_files_is_left_alone(self):
        self.plan("{}")
        self.expect(chaos("calm", "--into", self.folder), 2, "empty folder")
        self.assertEqual([file.name for file in self.folder.iterdir()], ["plan.json5"])

    def test_ctrl_c_ends_all_nodes_also_a_paused_one(self):
        plan = self.plan('{ faultSeconds: 600, steps: [{ at: 0, do: "pause", seconds: 600 }] }')
        command = [CHAOS, plan, "--into", self.into, *PORTS]
        with subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        ) as run:
            self.addCleanup(run.kill)
            self.assertTrue(any("pause on" in line for line in run.stdout))
            self.assertGreaterEqual(len(processes_of(self.into)), 4)
            run.send_signal(signal.SIGINT)
            self.assertIn("interrupted", run.stdout.read())
        self.assertEqual(run.returncode, PROVES_NOTHING)
        self.assertEqual(processes_of(self.into), [])


if __name__ == "__main__":
    unittest.main()
