"""The way out if an entry traps in `apply`: `log dump`, `--halt`, and a recovery after it.

No entry traps here. ChaosTests/RealNodes/trapped_entry.py plants one that does.
"""

import hashlib
import re
import subprocess
import time
import unittest

from harness.halting import HaltingCluster

TEXTS = ["first words", "fatal words", "later words"]


class HaltCase(unittest.TestCase):
    def begin(self, size: int) -> HaltingCluster:
        cluster = self.enterContext(HaltingCluster(size))
        self.enterContext(cluster.showing_its_log())
        cluster.start()
        self.anna = cluster.register("anna")
        self.chat = cluster.create(self.anna)
        for text in TEXTS:
            cluster.say(self.anna, self.chat, text)
        return cluster

    def refuses(self, result: subprocess.CompletedProcess[str], status: int, words: str) -> None:
        self.assertEqual((result.returncode, result.stdout), (status, ""), result.stderr)
        self.assertIn(words, result.stderr)


def hashes(cluster: HaltingCluster) -> dict[str, bytes]:
    files = (file for file in cluster.data(0).rglob("*") if file.is_file())
    return {str(file): hashlib.sha256(file.read_bytes()).digest() for file in files}


class Dump(HaltCase):
    def test_it_describes_entries_and_changes_no_file(self) -> None:
        cluster = self.begin(1)
        cluster.kill_all()
        (cluster.data(0) / "lock").unlink()
        before = hashes(cluster)
        entry = cluster.entry_with("fatal words")
        self.assertEqual(
            (entry["kind"], entry["user"], entry["chat"]), ("post", self.anna["user"], self.chat)
        )
        self.assertAlmostEqual(entry["time"] / 1000, time.time(), delta=600)

        table = cluster.dump(0, "--group", "100", "--from", str(entry["index"])).stdout
        titles, row = (line.split() for line in table.splitlines()[:2])
        self.assertEqual(titles, ["INDEX", "TERM", "TIME", "KIND", "USER", "CHAT"])
        self.assertEqual(row[0], str(entry["index"]))
        self.assertEqual(row[3:], ["post", f"u{self.anna['user']}", f"c{self.chat}"])

        for group in ["g0", "g1", "g100"]:
            kinds = {one["kind"] for one in cluster.logged_entries(group)}
            self.assertTrue(kinds - {"noop", "configuration", "rules"}, group)
            self.assertNotIn("undecodable", kinds)
            plain = cluster.dump(0, "--group", group, "--json").stdout
            self.assertNotRegex(plain, '"bytes"|anna|words')
        self.assertEqual(hashes(cluster), before)

    def test_bad_input_gets_its_reason(self) -> None:
        cluster = self.begin(1)
        self.refuses(cluster.dump(0, "--group", "g100"), 1, "stop its node")
        cluster.kill_all()
        self.refuses(cluster.dump(0), 2, "--group GROUP is missing")
        self.refuses(cluster.dump(0, "--group", "chats"), 2, "is not a group's number")
        self.refuses(cluster.dump(0, "--group", "g1", "--from", "x"), 2, "is not a log index")
        self.refuses(cluster.dump(0, "--group", "g7"), 1, "no replica of g7, only of g0, g1, g100")
        self.refuses(cluster.dump(0, "--group", "g1", "--from", "99999"), 1, "on another node")
        self.refuses(cluster.dump(1, "--group", "g1"), 1, str(cluster.data(1)))
        cluster.data(1).mkdir()
        self.refuses(cluster.dump(1, "--group", "g1"), 1, "has no log")

    def test_damage_is_named(self) -> None:
        cluster = self.begin(1)
        cluster.kill_all()
        files = (file for file in cluster.data(0).iterdir() if file.is_file())
        (segment,) = (file for file in files if b"first words" in file.read_bytes())
        # Later batches follow, so this is no torn end of the log.
        segment.write_bytes(segment.read_bytes().replace(b"first words", b"first wordz"))
        before = hashes(cluster)
        result = cluster.dump(0, "--group", "g100")
        self.assertEqual(result.returncode, 1)
        self.assertIn(f"{segment.name} is damaged at offset", result.stderr)
        self.assertEqual(hashes(cluster), before)

        segment.write_bytes(b"no header")
        result = cluster.dump(0, "--group", "g100")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, f"damaged in {segment.name}|{segment.name} is damaged")


class Halt(HaltCase):
    def test_a_wrong_option_is_refused(self) -> None:
        cluster = self.enterContext(HaltingCluster(1))
        entries = ["", "g100", "g100:", "g100:0", "g100:-1", "n1:5", "g1:2:", "g1:2:3:4"]
        for value in [*entries, "1:2 --halt 1:3"]:
            command = cluster.node_command(0, "--halt", *value.split())
            result = subprocess.run(command, capture_output=True, text=True, timeout=60)
            self.refuses(result, 2, "--halt needs GROUP:INDEX")

    def test_a_halt_loses_nothing(self) -> None:
        cluster = self.begin(3)
        cluster.kill_all()
        index = cluster.entry_with("fatal words")["index"]
        self.assertEqual(cluster.start_halted("g100", index)["severity"], "critical")
        cluster.await_ready(0, 1, 2)
        cluster.register("ben")
        plan = cluster.run("clusterctl", "group", "recover", "g100")
        self.assertEqual(plan.returncode, 1)
        self.assertIn(f"which is halted; lost are the entries {index} to", plan.stdout)

        cluster.stop(0, 1, 2)
        cluster.start()
        self.assertEqual(cluster.texts(self.anna, self.chat), TEXTS)

    def recover(self, size: int) -> None:
        cluster = self.begin(size)
        cluster.kill_all()
        index = cluster.entry_with("fatal words")["index"]
        cluster.start_halted("g100", index)
        recovery = cluster.give_up_entries()
        self.assertEqual(recovery["last"], index - 1)
        self.assertGreaterEqual(recovery["dropped"], 1)
        cluster.say(self.anna, self.chat, "new words")
        self.assertEqual(cluster.texts(self.anna, self.chat), ["first words", "new words"])

        # The option may stay in a service's command line.
        cluster.kill_all()
        for node in range(size):
            cluster.start_node(node, "--halt", f"g100:{index}")
        cluster.start()
        self.assertEqual(cluster.texts(self.anna, self.chat), ["first words", "new words"])
        for _ in cluster.until_logged("[replication.ignored_halt]", size):
            pass

    def test_a_recovery_gives_up_the_entries(self) -> None:
        self.recover(3)

    def test_a_single_node_recovers_too(self) -> None:
        self.recover(1)

    def test_a_recovered_group_is_halted_only_in_its_era(self) -> None:
        cluster = self.begin(1)
        cluster.kill_all()
        # The log ends well before this index, like that of a replica that lags.
        index = cluster.entry_with("later words")["index"] + 1000
        cluster.start_halted("g100", index)
        cluster.give_up_entries()
        cluster.kill_all()
        cluster.start_node(0, "--halt", f"g100:{index}")
        cluster.start()
        self.assertEqual(cluster.texts(self.anna, self.chat), TEXTS)

        cluster.kill_all()
        era = cluster.logged_entries("g100")[-1]["term"] >> 32
        cluster.start_node(0, "--halt", f"g100:{index}:{era}")
        cluster.await_problem("group_halted")

    def test_the_coordination_group_is_recovered_by_its_option(self) -> None:
        cluster = self.begin(3)
        cluster.order("set", "chats.membersMaximum", 500)
        cluster.kill_all()
        own = ["noop", "configuration", "rules"]
        entries = cluster.order("log", "dump", cluster.data(0), "--group", "g0")
        index = max(one["index"] for one in entries if one["kind"] not in own)
        cluster.start_halted("g0", index)
        cluster.await_line("n1 g0 halted at index")
        cluster.kill_all()

        term = re.findall(r"n1 g0 recovered at term (\d+)", cluster.log())[-1]
        halt = ["--halt", f"g0:{index}"]
        cluster.start_node(0, *halt, "--recover-coordination", term)
        cluster.await_line("[replication.recovered_group]")
        for node in 1, 2:
            cluster.start_node(node, *halt)
        cluster.order("status", "--wait", 90)
        self.assertEqual(cluster.texts(self.anna, self.chat), TEXTS)
        cluster.kill_all()
        entries = cluster.order("log", "dump", cluster.data(0), "--group", "g0", "--from", index)
        self.assertEqual(entries[0]["kind"], "configuration")


if __name__ == "__main__":
    unittest.main()
