"""A name stands for all its addresses, and a name that hangs delays no other."""

import unittest

from harness import nodes, places

# No test listens there on a port that it has claimed.
DEAD = "127.0.0.99"


@places.needs_compiler
class Names(unittest.TestCase):
    def test_a_node_joins_through_the_last_address_of_its_second_seed(self) -> None:
        cluster = self.enterContext(places.Cluster([{}], shards=1))
        cluster.preload()
        cluster.start()
        anna = cluster.register("anna")
        chat = cluster.create(anna)
        port = cluster.nodes[0]["peerPort"]
        cluster.set_name("slow.test", "hangs")
        cluster.set_name("nodes.test", DEAD, "127.0.0.2", "127.0.0.1")
        seeds = [f"slow.test:{port}", f"nodes.test:{port}"]
        cluster.start_node(cluster.add({"host": "127.0.0.2", "peerPort": port}, seeds))
        cluster.await_ready(0, 1)
        cluster.say(anna, chat, "joined")
        peers = [row["peer"] for row in cluster.order("node", "list")]
        self.assertEqual(peers, [f"127.0.0.1:{port}", f"127.0.0.2:{port}"])

    def test_links_find_the_right_address_of_each_name(self) -> None:
        hosts, port = ["127.0.0.1", "127.0.0.2", "127.0.0.3"], next(nodes.free_ports())
        keys = [
            {"host": f"n{number}.test", "bindHost": host, "peerPort": port}
            for number, host in enumerate(hosts, 1)
        ]
        cluster = self.enterContext(places.Cluster(keys, shards=1))
        cluster.preload()
        # Before the right address come a dead one, the caller's own, and that of the third node.
        for one in keys:
            wrong = [host for host in hosts if host != one["bindHost"]]
            cluster.set_name(one["host"], DEAD, *wrong, one["bindHost"])
        cluster.start()
        anna = cluster.register("anna")
        chat = cluster.create(anna)

        # Now n1 reaches n2 at once, so it takes a detour to n3 before it has found n3's address.
        # The cluster is ready only when that detour has ended.
        cluster.kill(0)
        cluster.set_name("n2.test", hosts[1])
        cluster.start()

        # The name of the first node is the first to be looked up.
        cluster.kill_all()
        cluster.set_name("n1.test", "hangs")
        cluster.start_node(1)
        cluster.start_node(2)
        cluster.await_ready(1, 2)
        cluster.say(anna, chat, "linked")
        self.assertEqual(cluster.texts(anna, chat), ["linked"])


if __name__ == "__main__":
    unittest.main()
