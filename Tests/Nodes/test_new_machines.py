"""Nodes get their ids from the cluster, and a probe says when the next machine may go."""

import concurrent.futures
import os
import shutil
import signal
import unittest

from harness.nodes import Cluster, User, attempts, free_ports, message

# The history of the test takes about a second to copy.
SLOW_COPIES = {
    "history": {"sealBytes": 16_384},
    "replication": {"snapshotBytesPerSecondMaximum": 100_000, "keptEntries": 4},
    "gateway": {"messagesPerSecond": 0},
}


class NewMachines(unittest.TestCase):
    def await_whole(self, cluster, node):
        command = ["clusterctl", "node", "ready", "--whole", "--node", str(node + 1)]
        for _ in attempts(f"n{node + 1} pass the probe"):
            if cluster.run(*command).returncode == 0:
                return

    def test_a_node_with_an_empty_disk_passes_when_it_votes_again(self):
        cluster = self.enterContext(Cluster(3, shards=1, **SLOW_COPIES))
        self.enterContext(cluster.showing_its_log())
        cluster.start()
        anna = User(cluster, "anna")
        for _ in range(12):
            anna.post(os.urandom(5_000).hex())
        cluster.stop(2)
        shutil.rmtree(cluster.data(2))
        cluster.start_node(2)
        self.await_whole(cluster, 2)
        # Only with the new replicas do the groups keep a majority without n2.
        cluster.kill(1)
        draft = message("without n2")
        for _ in attempts("a message accepted without n2"):
            if cluster.ask(anna.messages, anna.token, draft, port="client")[0] < 300:
                break
        self.assertEqual(cluster.ask("/readyz?replicas=all")[0], 400)

    def test_nodes_that_are_added_at_once_start_with_the_printed_files(self):
        controller = {"stepMilliseconds": 100, "arcsPerStepMaximum": 16384}
        cluster = self.enterContext(Cluster(1, shards=1, replicas=1, controller=controller))
        self.enterContext(cluster.showing_its_log())
        cluster.start()
        ports = free_ports()
        lines = [
            ["node", "add", cluster.host, "--ports", ",".join(str(next(ports)) for _ in range(3))]
            for _ in range(2)
        ]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answers = list(pool.map(lambda line: cluster.order(*line, "--zone", "b"), lines))
        self.assertEqual(sorted(answer["node"] for answer in answers), [2, 3])
        for answer in answers:
            node = answer["node"] - 1
            cluster.node_files[node] = cluster.folder / f"n{node + 1}.json5"
            cluster.node_files[node].write_text(answer["file"])
            cluster.start_node(node)
        status = cluster.order("status", "--wait", 60)
        self.assertEqual(status["zones"], [{"name": "b", "nodes": [2, 3]}])
        again = cluster.order(*lines[0])
        self.assertEqual((again["node"], again["outcome"]), (answers[0]["node"], "unchanged"))
        rows = cluster.order("node", "remove", "--zone", "b", "--wait", 60)
        self.assertEqual([row["state"] for row in rows], ["gone", "gone"])

    def test_the_nodes_of_a_new_machine_start_with_the_common_file(self):
        controller = {"stepMilliseconds": 100, "arcsPerStepMaximum": 16384}
        cluster = self.enterContext(Cluster(1, shards=1, replicas=1, controller=controller))
        self.enterContext(cluster.showing_its_log())
        cluster.start()
        # No other test has this address, so the ports after those of n1 are free there.
        line = ["node", "add", "127.0.4.2", "--directory", cluster.folder, "--nodes-per-machine"]
        self.assertEqual([answer["node"] for answer in cluster.order(*line, 1)], [2])
        outcomes = [(answer["node"], answer["outcome"]) for answer in cluster.order(*line, 2)]
        self.assertEqual(outcomes, [(2, "unchanged"), (3, "done")])
        for node in [1, 2]:
            cluster.start_node(node)
        self.assertEqual(len(cluster.order("status", "--wait", 60)["nodes"]), 3)
        cluster.await_line("n3.json5; nodes on this host: 2,")
        # The files of running nodes may have been edited, so the command offers no new ones.
        line[4] = cluster.folder / "again"
        self.assertEqual([answer["node"] for answer in cluster.order(*line, 2)], [2, 3])
        self.assertFalse(line[4].exists())
        cluster.order("config", "check", cluster.folder / "cluster.json5", "--node", 3)
        self.assertIn("has 2 nodes already", cluster.run("clusterctl", *line, "1").stderr)

        file = cluster.folder / "n3.json5"
        file.write_text(file.read_text().replace("{", "{ gateway: { messagesPerSecond: 7 },", 1))
        cluster.running[2].send_signal(signal.SIGHUP)
        cluster.await_line("messagesPerSecond")
        self.assertNotIn("has no node", cluster.log())
        file.unlink()
        cluster.await_line("cluster.json5 has no node 3")


if __name__ == "__main__":
    unittest.main()
