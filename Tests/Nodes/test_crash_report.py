"""What a node writes when it crashes."""

import signal
import unittest

from harness.nodes import Cluster


class CrashReport(unittest.TestCase):
    def test_it_names_the_functions_of_the_node(self):
        with Cluster(1) as cluster:
            cluster.start()
            node = cluster.running.pop(0)
            node.send_signal(signal.SIGABRT)
            node.wait(300)
            self.assertIn("NodeShell.run()", cluster.log())
