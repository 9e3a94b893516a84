"""What a node writes when it crashes."""

import os
import signal
import unittest

from harness.nodes import Cluster


class CrashReport(unittest.TestCase):
    def test_it_names_the_functions_of_the_node(self):
        with Cluster(1) as cluster:
            # Looking up the lines would take many seconds.
            cluster.environment = lambda _: os.environ | {"SWIFT_BACKTRACE": "symbolicate=fast"}
            cluster.start()
            cluster.running[0].send_signal(signal.SIGABRT)
            # The report's last line. Its writer would hang if the node were killed earlier.
            cluster.await_line("Backtrace took")
            # The signal can meet the event loop in a function of libc that hides its callers, such
            # as `send`. An idle worker is always in the same place.
            self.assertIn("ComputeWorker.run()", cluster.log())
