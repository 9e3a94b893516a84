"""Several nodes are lost at once."""

import unittest

import lose_domains
from harness import places


class Domains(unittest.TestCase):
    def test_every_chat_is_served_without_the_largest_zone(self) -> None:
        """The short form of `lose_domains.py`."""
        sweep = lose_domains.Sweep(lambda _: [("zone", "a")], clients_count=2)
        sweep.run()
        stages = ["grown", "shrunk", "restored"]
        self.assertEqual(sweep.kills, {(stage, "zone"): 1 for stage in stages})

    def test_a_lost_group_is_named_although_its_voters_have_lost_the_tree_too(self) -> None:
        cluster = self.enterContext(places.Cluster([{}] * 5, shards=1))
        cluster.start()
        anna = cluster.register("anna")
        cluster.post(anna, cluster.create(anna))
        cluster.lose_group(100)
        problem = cluster.await_problem("group_lost")
        self.assertEqual(problem["what"], "g100 has no replica left")
        self.assertEqual(problem["severity"], "critical")


if __name__ == "__main__":
    unittest.main()
