"""The load of a messenger, as `chatbench` makes it."""

import json
import shutil
import unittest

from harness.nodes import Cluster


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class Messenger(unittest.TestCase):
    def test_users_type_write_and_mark_over_tls(self) -> None:
        gateway = {"messagesPerSecond": 0, "goawayPerSecondMaximum": 0}
        with Cluster(3, required=[], gateway=gateway) as cluster:
            cluster.start()
            load = "messenger direct_tls --connections 60 --rate 20 --seconds 1 --warm-up 0"
            result = cluster.run("chatbench", "--json", *load.split())
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
            figures = json.loads(result.stdout)
            self.assertEqual([figures[name] for name in ["ops_s", "lost", "doubled"]], [20, 0, 0])
            # An acknowledgement and two entries, and then typing and receipts.
            self.assertGreater(figures["message_frames"], 4)
            for name in ["message_cpu_us", "first_thread_pct", "p50_us", "receipt_p50_us"]:
                self.assertGreater(figures[name], 0)
