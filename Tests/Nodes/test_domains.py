"""The short form of `lose_domains.py`: the zone with the most nodes is lost at each size."""

import unittest

import lose_domains


class Domains(unittest.TestCase):
    def test_every_chat_is_served_without_the_largest_zone(self) -> None:
        sweep = lose_domains.Sweep(lambda _: [("zone", "a")], clients_count=2)
        sweep.run()
        stages = ["grown", "shrunk", "restored"]
        self.assertEqual(sweep.kills, {(stage, "zone"): 1 for stage in stages})


if __name__ == "__main__":
    unittest.main()
