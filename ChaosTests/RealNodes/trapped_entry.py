"""Rehearses "An entry crashes the nodes" of emergencies.md, with a fault that traps on one text.

usage: scripts/build --planted-faults chatnode clusterctl
       ROOKERY_PROGRAMS=.build-planted/release python3 ChaosTests/RealNodes/trapped_entry.py
"""

import contextlib
import http.client
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.halting import HaltingCluster
from harness.nodes import PROGRAMS, attempts, message

# Source: PlantedFault.textTraps.
FATAL_TEXT = "accept 1"
CRASH = r"crashed while applying g100 index (\d+)\n"
# A backtrace takes many seconds.
FAULTY = ["ROOKERY_PLANT=textTraps", "SWIFT_BACKTRACE=enable=no"]


class TrappedEntry(unittest.TestCase):
    def setUp(self) -> None:
        version = subprocess.check_output([PROGRAMS / "chatnode", "--version"], text=True)
        if "can plant faults" not in version:
            self.skipTest("needs the programs of scripts/build --planted-faults")
        cluster = self.cluster = self.enterContext(HaltingCluster())
        self.enterContext(cluster.showing_its_log())
        cluster.variables = FAULTY
        cluster.start()
        self.anna = cluster.register("anna")
        self.chat = cluster.create(self.anna)
        cluster.say(self.anna, self.chat, "before")

        self.send_fatal_text()
        self.await_crashes(2)
        # A restart does not help.
        cluster.launch()
        self.await_crashes(2)
        (self.index,) = map(int, set(re.findall(CRASH, cluster.log())))
        entry = cluster.entry_with(FATAL_TEXT)
        self.assertEqual((entry["index"], entry["chat"]), (self.index, self.chat))

        cluster.start_halted("g100", self.index)
        cluster.await_ready(0, 1, 2)
        cluster.register("ben")

    def send_fatal_text(self) -> None:
        """Does not wait for the answer, which never comes."""
        client = http.client.HTTPConnection(*self.cluster.address("client"), timeout=30)
        self.enterContext(contextlib.closing(client))
        headers = {"Authorization": f"Bearer {self.anna['token']}"}
        body = json.dumps(message(FATAL_TEXT))
        client.request("POST", f"/v1/chats/{self.chat}/messages", body, headers)

    def await_crashes(self, count: int) -> None:
        """Then stops the rest. The last node has no majority, so it may never apply the entry."""
        for _ in attempts(f"{count} crashed nodes"):
            if sum(node.poll() is not None for node in self.cluster.running.values()) >= count:
                break
        self.cluster.kill_all()

    def test_a_corrected_program_loses_nothing(self) -> None:
        cluster = self.cluster
        cluster.stop(0, 1, 2)
        cluster.variables = []
        cluster.start()
        self.assertEqual(cluster.texts(self.anna, self.chat), ["before", FATAL_TEXT])

    def test_a_recovery_goes_on_with_the_faulty_program(self) -> None:
        cluster = self.cluster
        self.assertEqual(cluster.give_up_entries()["last"], self.index - 1)
        cluster.say(self.anna, self.chat, "after")
        cluster.kill_all()
        cluster.start()
        self.assertEqual(cluster.texts(self.anna, self.chat), ["before", "after"])


if __name__ == "__main__":
    unittest.main()
