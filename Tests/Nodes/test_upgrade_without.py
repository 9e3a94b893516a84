"""A cluster of the previous release has lost a node for good, and is upgraded without it.

ROOKERY_LAST_RELEASE names a folder with the programs of commit d6506c7f5.
"""

import unittest

from harness import nodes, places
from harness.nodes import attempts
from harness.releases import OLD, Upgrading, needs_last_release

LOST = 3


class Cluster(Upgrading, places.Cluster):
    pass


@needs_last_release
class UpgradeWithout(unittest.TestCase):
    def setUp(self) -> None:
        cluster = self.cluster = self.enterContext(Cluster([{}] * 4, shards=2))
        cluster.programs = dict.fromkeys(range(4), OLD)
        cluster.launch()
        cluster.order("status", "--wait", 90)
        self.anna = cluster.register("anna")
        self.chats = [cluster.create(self.anna) for _ in range(8)]
        self.texts: list[str] = []
        self.assert_chats_work("with the previous release")
        cluster.kill(LOST)

    def assert_chats_work(self, text: str) -> None:
        self.texts.append(text)
        for chat in self.chats:
            self.cluster.say(self.anna, chat, text)
            self.assertEqual(self.cluster.texts(self.anna, chat), self.texts)

    def assert_refused(self, *words: str, advice: str) -> None:
        result = self.cluster.run("clusterctl", *words)
        self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
        self.assertIn(advice, result.stderr)

    def assert_old_program_stays_out(self, line: str) -> None:
        """Starts the lost node, and tries it when it has logged `line`."""
        cluster = self.cluster
        known = len(cluster.log())
        cluster.start_node(LOST)
        # Only the request below shall go to it.
        process = cluster.running.pop(LOST)
        for _ in cluster.until_logged(line, cluster.log()[:known].count(line) + 1):
            pass
        self.assert_chats_work(f"after {line}")
        path = f"/v1/chats/{self.chats[0]}/messages"
        answer = cluster.ask(path, self.anna["token"], nodes.message("lost"), "client", LOST)
        self.assertEqual(answer[0], 503, answer)
        self.assertFalse(cluster.control("node", "list")[LOST]["alive"])
        process.kill()
        process.wait()
        self.assertNotRegex(cluster.log()[known:], "connected to n4|n4 connected to")

    def test_the_upgrade_is_finished_and_the_node_removed(self) -> None:
        cluster = self.cluster
        for node in range(3):
            cluster.kill(node)
            del cluster.programs[node]
            cluster.start_node(node)
            cluster.await_ready(node)
        self.assert_chats_work("with the new programs")
        for _ in attempts("that only n4 holds up the upgrade"):
            if "finish --without 4" in cluster.run("clusterctl", "upgrade", "finish").stderr:
                break
        self.assert_refused("upgrade", "finish", "--without", "3,4", advice="n3 is not dead")

        finished = cluster.order("upgrade", "finish", "--without", 4)
        self.assertEqual(finished["format"], nodes.NEWEST_FORMAT)
        self.assert_chats_work("in the newest format")
        repeated = cluster.run("clusterctl", "upgrade", "finish", "--without", "4")
        self.assertIn("There was nothing to do.", repeated.stdout)
        # The others dial with the pre-shared key, which the old program does not know.
        self.assert_old_program_stays_out("it does not speak the protocol between nodes")
        cluster.order("node", "remove", 4, "--wait", 90)
        self.assertEqual(cluster.order("node", "list")[LOST]["state"], "gone")
        self.assertTrue(cluster.order("status", "--wait", 60)["cluster_id"])
        known = len(cluster.log())
        self.assertIn("n4 was removed from the cluster", cluster.refusal(LOST))
        self.assertNotIn("connected to n4", cluster.log()[known:])
        self.assert_chats_work("without n4")


if __name__ == "__main__":
    unittest.main()
