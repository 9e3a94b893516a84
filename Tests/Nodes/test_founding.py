"""Only `clusterctl cluster init` founds a cluster."""

import json
import unittest

from harness import nodes


class Founding(unittest.TestCase):
    def test_nodes_without_their_disks_wait(self) -> None:
        cluster = self.enterContext(nodes.Cluster(3, shards=1))
        cluster.start()
        before = cluster.control("status")["cluster_id"]
        self.assertEqual(cluster.order("cluster", "init"), {"founded": False})
        cluster.stop(0, 1, 2)
        (cluster.folder / "state").rename(cluster.folder / "disks")

        for node in 0, 1:
            cluster.start_node(node)
        # The first start has logged it three times.
        for _ in cluster.until_logged("[roster.awaited_cluster]", 5):
            pass
        refused = cluster.run("clusterctl", "cluster", "init", "--wait", "2")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("no cluster was founded: there is no answer from n3", refused.stderr)

        cluster.start_node(2)
        waited = cluster.run("clusterctl", "status", "--wait", "4")
        self.assertEqual(waited.returncode, 1)
        self.assertIn("clusterctl cluster init", waited.stdout)
        status, text = cluster.ask("/readyz")
        self.assertEqual(status, 503)
        self.assertIn("clusterctl cluster init", json.loads(text)["advice"])

        self.assertEqual(cluster.order("cluster", "init"), {"founded": True})
        self.assertNotEqual(cluster.order("status", "--wait", 60)["cluster_id"], before)

    def test_a_node_that_listens_on_all_addresses_is_asked_at_its_host(self) -> None:
        cluster = self.enterContext(nodes.Cluster(1, host="127.0.0.2"))
        cluster.nodes[0]["adminHost"] = "0.0.0.0"
        cluster.save()
        refused = cluster.run("clusterctl", "cluster", "init", "--wait", "1")
        self.assertIn(f"connect 127.0.0.2:{cluster.nodes[0]['adminPort']}", refused.stderr)


if __name__ == "__main__":
    unittest.main()
