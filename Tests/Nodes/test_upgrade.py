"""A cluster of the previous release is upgraded node by node.

ROOKERY_LAST_RELEASE names a folder with the programs of commit d6506c7f5.
"""

import pathlib
import re
import unittest

from harness import places
from harness.nodes import NEWEST_FORMAT, attempts
from harness.releases import NEW, OLD, Upgrading, needs_last_release


class Cluster(Upgrading, places.Cluster):
    pass


@needs_last_release
class Upgrade(unittest.TestCase):
    def setUp(self) -> None:
        cluster = self.cluster = self.enterContext(Cluster([{}] * 3, shards=1))
        self.enterContext(cluster.showing_its_log())
        cluster.programs = dict.fromkeys(range(3), OLD)
        cluster.start()
        self.anna = cluster.register("anna")
        self.chat = cluster.create(self.anna)
        self.texts: list[str] = []

    def assert_chat_works(self) -> None:
        self.texts.append(f"message {len(self.texts)}")
        self.cluster.say(self.anna, self.chat, self.texts[-1])
        self.assertEqual(self.cluster.texts(self.anna, self.chat), self.texts)

    def install(self, programs: pathlib.Path, *indices: int) -> None:
        for node in indices:
            self.cluster.stop(node)
            self.cluster.programs[node] = programs
            self.cluster.start()
            self.assert_chat_works()

    def assert_refused(self, programs: pathlib.Path, *words: object, reason: str) -> None:
        result = self.cluster.run(programs / "clusterctl", *words)
        self.assertNotEqual(result.returncode, 0, result.stdout)
        self.assertIn(reason, result.stderr)

    def test_the_way_back_is_open_until_the_upgrade_is_finished(self) -> None:
        cluster = self.cluster
        cluster_id = cluster.order("status", "--wait", 60)["cluster_id"]
        earlier, newest = cluster.order("upgrade")["format"], f"format {NEWEST_FORMAT}"
        self.install(NEW, 0, 1, 2)
        self.install(OLD, 0)
        self.assert_refused(NEW, "upgrade", "finish", reason=f"n1 is not able to read {newest}")
        self.assert_refused(NEW, "upgrade", "begin", "--node", "1", reason="clusterctl of 0.9")
        cluster.order("backup", cluster.folder / "before")
        self.install(NEW, 0)
        self.assertEqual(cluster.order("upgrade", "begin")["format"], earlier)
        self.assertEqual(cluster.order("upgrade", "finish")["format"], NEWEST_FORMAT)
        self.assert_chat_works()
        self.assertEqual(cluster.order("status", "--wait", 60)["cluster_id"], cluster_id)

        self.assert_refused(OLD, "backup", cluster.folder / "after", reason=newest)
        newcomer = cluster.add({})
        cluster.stop(0)
        cluster.programs |= {0: OLD, newcomer: OLD}
        reason = f"has {newest}, this program reads formats 1 to {earlier}"
        self.assertIn(reason, cluster.refusal(0))
        self.assertIn(newest, cluster.refusal(newcomer))
        cluster.kill_all()

        for programs, written in (OLD, earlier), (NEW, NEWEST_FORMAT):
            copy = cluster.restored(cluster.folder / "before", [{}], shards=1)
            copy.programs[0] = programs
            copy.launch()
            copy.order("status", "--wait", 60, programs=programs)
            self.assertEqual(copy.order("upgrade", programs=programs)["format"], written)
            self.assertEqual(copy.texts(copy.register("anna"), self.chat), self.texts[:4])

    def test_a_recovery_of_the_coordination_group_does_not_undo_the_upgrade(self) -> None:
        cluster = self.cluster
        self.install(NEW, 0, 1, 2)
        cluster.stop(2)
        for _ in attempts("the upgrade without n3"):
            if cluster.run("clusterctl", "upgrade", "finish", "--without", "3").returncode == 0:
                break
        self.assert_chat_works()
        cluster.kill_all()

        line = "n3 g0 recovered at term"
        count = cluster.log().count(line)
        cluster.start_node(2)
        for _ in cluster.until_logged(line, count + 1):
            pass
        cluster.kill(2)
        term = re.findall(line + r" (\d+)", cluster.log())[-1]
        cluster.start_node(2, "--recover-coordination", term)
        # Otherwise the others may elect a leader first, and n3 would refuse the recovery.
        cluster.await_line("[replication.recovered_group]")
        cluster.start()
        for _ in attempts("the newest format at n3", 30):
            if cluster.order("upgrade", "--node", 3)["format"] == NEWEST_FORMAT:
                break
        self.assert_chat_works()


if __name__ == "__main__":
    unittest.main()
