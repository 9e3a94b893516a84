"""Disks go back to older copies. No majority sets its logs aside, and the operator chooses."""

import re
import shutil
import unittest

from harness import places
from harness.nodes import attempts


class Rollbacks(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(places.Cluster([{}] * 3, shards=1))

    def begin(self, *victims: int) -> None:
        """Leaves the victims stopped, with disks that lack the message "after"."""
        cluster = self.cluster
        cluster.start()
        self.anna = cluster.register("anna")
        self.chat = cluster.create(self.anna)
        self.say_to_all("before")
        cluster.kill(*victims)
        for node in victims:
            shutil.copytree(cluster.data(node), cluster.folder / f"image-{node}")
        cluster.start()
        # Followers report their logs to a leader at once, but to each other only once a second.
        # So the witness must lead in order to know that the victims have written more.
        for _ in attempts("n3 as the leader of g100"):
            if cluster.run("clusterctl", "group", "transfer", "g100", "n3").returncode == 0:
                break
        self.say_to_all("after")
        cluster.kill(*victims)
        for node in victims:
            shutil.rmtree(cluster.data(node))
            (cluster.folder / f"image-{node}").rename(cluster.data(node))

    def say_to_all(self, text: str) -> None:
        self.cluster.say(self.anna, self.chat, text)
        for _ in attempts(f"{text!r} on all nodes"):
            heads = [one["head"] for one in self.cluster.order("chat", self.chat)["copies"]]
            if len(heads) == 3 and len(set(heads)) == 1:
                return

    def await_number(self, node: int) -> str:
        """The number with which the waiting node would keep its log."""
        what = self.cluster.await_problem("replica_damaged", node)["what"]
        self.assertIn("recover g0 and then the others from n3", what)
        (number,) = re.findall(r"start this node with --keep-log (\d+)", what)
        return number

    def restart_witness(self, *options: str) -> str:
        """Starts it alone, and returns the term of g0 that it logs."""
        cluster, line = self.cluster, "n3 g0 recovered at term"
        cluster.kill_all()
        count = cluster.log().count(line)
        cluster.start_node(2, *options)
        for _ in cluster.until_logged(line, count + 1):
            pass
        for _ in attempts("an answer of n3"):
            if cluster.control("groups"):
                break
        return re.findall(rf"{line} (\d+)", cluster.log())[-1]

    def left_files(self, node: int) -> list[str]:
        return sorted(file.name for file in self.cluster.data(node).glob("left-*"))

    def test_a_majority_waits_and_goes_on_with_its_logs_when_told(self) -> None:
        cluster = self.cluster
        self.begin(0, 1)
        cluster.launch()
        numbers = [self.await_number(node) for node in (0, 1)]

        # Without the witness the two would be a majority, so they must remember its word.
        cluster.kill_all()
        for node in 0, 1:
            cluster.start_node(node, "--keep-log", "1")
        self.assertEqual([self.await_number(node) for node in (0, 1)], numbers)
        self.assertEqual(self.left_files(0) + self.left_files(1), [])

        texts = ["before"]
        for text in ["kept", "repeated"]:
            cluster.kill_all()
            for node in 0, 1:
                cluster.start_node(node, "--keep-log", numbers[node])
            cluster.await_ready(0, 1)
            self.assertEqual(cluster.texts(self.anna, self.chat), texts)
            cluster.say(self.anna, self.chat, text)
            texts.append(text)
        self.assertEqual(cluster.log().count("[storage.kept_log]"), 2)

    def test_a_waiting_majority_follows_a_recovery_from_the_witness(self) -> None:
        cluster = self.cluster
        self.begin(0, 1)
        cluster.launch()
        for node in 0, 1:
            self.await_number(node)

        # Source: emergencies.md, "The coordination group lost its majority for good".
        term = self.restart_witness()
        self.restart_witness("--recover-coordination", term)
        cluster.launch()
        for _ in attempts("the recovery of the other groups"):
            result = cluster.run("clusterctl", "group", "recover", "--all", "--accept-loss")
            if result.returncode == 0:
                break
        cluster.order("status", "--wait", 60)
        self.anna = cluster.log_in("anna")
        self.assertEqual(cluster.texts(self.anna, self.chat), ["before", "after"])
        self.assertEqual(cluster.log().count("[storage.detected_rollback]"), 2)
        self.say_to_all("recovered")

    @places.needs_compiler
    def test_a_log_that_was_set_aside_is_put_back(self) -> None:
        cluster = self.cluster
        cluster.preload()
        self.begin(0)
        # A node deletes the old files once it has new replicas, and on a low disk it gets none.
        cluster.set_free_space(0, mebibytes=100)
        known, starts = len(cluster.log()), cluster.log().count("[node.started]")
        cluster.start_node(0)
        for _ in cluster.until_logged("[node.started]", starts + 2):
            pass
        # A node logs its start before it has created the first segment of a new log.
        for _ in attempts("a segment of the log in between"):
            if any(cluster.data(0).glob("wal-*")):
                break
        (number,) = re.findall(r"Left the old files under the number (\d+)", cluster.log())
        cluster.kill_all()
        left = self.left_files(0)
        self.assertTrue(left and all(name.startswith(f"left-{number}-") for name in left), left)

        cluster.start_node(0, "--keep-log", number)
        cluster.await_line("[storage.kept_log]")
        for _ in attempts("the old files under their own names"):
            if not any(name.startswith(f"left-{number}-") for name in self.left_files(0)):
                break
        self.assertTrue(self.left_files(0), "the log in between was not set aside")
        # The start in between had an empty log, and so recovered nothing.
        found = re.findall(r"n1 g100 recovered at .*", cluster.log()[known:])
        self.assertEqual(found, [found[0]] * 2)


if __name__ == "__main__":
    unittest.main()
