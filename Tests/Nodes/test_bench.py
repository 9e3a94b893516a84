"""The load of a messenger, as `chatbench` makes it."""

import json
import shutil
import unittest

from harness.nodes import Cluster, free_ports


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class Messenger(unittest.TestCase):
    def test_users_type_write_and_mark_over_tls(self) -> None:
        gateway = {"messagesPerSecond": 0, "goawayPerSecondMaximum": 0}
        with Cluster(3, has_certificate=True, gateway=gateway) as cluster:
            cluster.start()
            load = "messenger direct_tls --connections 60 --rate 20 --seconds 1 --warm-up 0"
            result = cluster.run("chatbench", "--json", *load.split())
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
            figures = json.loads(result.stdout)
            self.assertEqual([figures[name] for name in ["ops_s", "lost", "doubled"]], [20, 0, 0])
            # An acknowledgement and two entries, and then typing and receipts.
            self.assertGreater(figures["message_frames"], 4)
            # Only the read mark is a call, and one can cover several messages.
            self.assertGreater(figures["message_calls"], 0.5)
            self.assertLessEqual(figures["message_calls"], 1)
            for name in ["message_cpu_us", "first_thread_pct", "p50_us", "receipt_p50_us"]:
                self.assertGreater(figures[name], 0)


class Marks(unittest.TestCase):
    def test_five_readers_make_as_many_calls_as_their_way_of_marking_needs(self) -> None:
        gateway = {"messagesPerSecond": 0, "goawayPerSecondMaximum": 0}
        with Cluster(3, gateway=gateway) as cluster:
            cluster.start()
            load = "messenger group100_read --connections 6 --members 6 --seconds 1 --warm-up 0"
            calls = {}
            for way in "frames", "library", "calls":
                result = cluster.run("chatbench", "--json", *load.split(), "--marks", way)
                self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
                figures = json.loads(result.stdout)
                self.assertGreaterEqual(figures["message_entries"], 3)
                self.assertLess(figures["message_net_cpu_us"], figures["message_cpu_us"])
                calls[way] = figures["message_calls"]
            self.assertEqual(calls, {"frames": 0, "library": 5, "calls": 10})


class Phones(unittest.TestCase):
    def test_phones_sync_and_are_notified(self) -> None:
        port = next(free_ports())
        hook = {"name": "bench", "url": f"http://127.0.0.1:{port}", "events": ["notify"]}
        gateway = {"messagesPerSecond": 0, "goawayPerSecondMaximum": 0}
        with Cluster(3, gateway=gateway, hooks=[hook]) as cluster:
            cluster.start()
            load = "messenger phone --connections 20 --rate 40 --seconds 1 --warm-up 0"
            result = cluster.run("chatbench", "--json", *load.split(), "--hook-port", str(port))
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
            figures = json.loads(result.stdout)
            for name in ["message_cpu_us", "sync_cpu_us", "sync_p50_us", "notified_cpu_us"]:
                self.assertGreater(figures[name], 0)
