"""Real nodes whose disk hangs, or whose log nobody reads."""

import contextlib
import fcntl
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from collections.abc import Iterator

from harness import histories, nodes
from harness.nodes import attempts

COMPILER = shutil.which("cc") or shutil.which("clang")
# Each of these calls first waits for a lock on the file $GATES.<call>, if that exists.
GATES = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>
static void *behind_gate(const char *call) {
    char path[4096];
    snprintf(path, sizeof path, "%s.%s", getenv("GATES"), call);
    int gate = open(path, O_RDONLY);
    if (gate >= 0) { flock(gate, LOCK_SH); close(gate); }
    return dlsym(RTLD_NEXT, call);
}
int statvfs(const char *path, void *status) {
    return ((int (*)(const char *, void *))behind_gate("statvfs"))(path, status);
}
/* Syncs take no time, so the node's thread makes them itself. */
int fdatasync(int file) { behind_gate("fdatasync"); return 0; }
"""


class GatedCluster(histories.Cluster):
    def __init__(self) -> None:
        super().__init__()
        command = [str(COMPILER), "-shared", "-fPIC", "-o", "gates.so", "-xc", "-", "-ldl"]
        subprocess.run(command, input=GATES.encode(), cwd=self.folder, check=True)

    def environment(self, node: int) -> dict[str, str]:
        gates = {"LD_PRELOAD": self.folder / "gates.so", "GATES": self.folder / f"gate{node}"}
        return os.environ | {name: str(path) for name, path in gates.items()}

    @contextlib.contextmanager
    def hanging(self, call: str, node: int) -> Iterator[None]:
        with open(self.folder / f"gate{node}.{call}", "w") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            yield

    def leads(self, node: int, group: int | None = None) -> bool:
        """Without a group: whether it leads any."""
        groups = json.loads(self.ask("/admin/v1/groups", node=node)[1])
        return any(one["role"] == "leader" and group in (None, one["group"]) for one in groups)


@unittest.skipUnless(COMPILER, "needs a C compiler")
class HangingDisk(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(GatedCluster())
        self.cluster.start()
        self.chat = histories.Chat(self.cluster, "anna")
        self.cluster.lead(0)

    def test_a_node_with_a_hanging_worker_steps_back_and_stops(self) -> None:
        with self.cluster.hanging("statvfs", 0):
            for _ in attempts("n1 without leaderships"):
                if not self.cluster.leads(0):
                    break
            self.cluster.await_line("n1 measuring the disk has made no progress")
            self.chat.post(10)
            self.cluster.stop(0)

    def await_takeover(self) -> None:
        for _ in attempts("another leader"):
            if self.cluster.leads(1, histories.GROUP) or self.cluster.leads(2, histories.GROUP):
                break
        self.chat.post(10, node=1)

    def test_others_take_over_from_a_hanging_sync(self) -> None:
        with self.cluster.hanging("fdatasync", 0):
            self.chat.post(10, node=1)
            self.await_takeover()
        self.chat.check(node=1)
        self.assertEqual(self.cluster.ended(), [])

    def test_a_stop_ends_although_the_nodes_own_thread_hangs(self) -> None:
        # Reading a pipe without a writer never ends.
        configuration = self.cluster.folder / "cluster.json5"
        configuration.unlink()
        os.mkfifo(configuration)
        node = self.cluster.running[0]
        node.send_signal(signal.SIGHUP)
        self.await_takeover()
        node.terminate()
        self.assertEqual(node.wait(60), 70)
        self.assertIn("n1 the node's thread has hung for 5 s", self.cluster.log())


class SlowStart(unittest.TestCase):
    def test_a_reload_does_not_end_a_node_that_still_reads_its_configuration(self) -> None:
        pipe = self.enterContext(tempfile.TemporaryDirectory()) + "/cluster.json5"
        os.mkfifo(pipe)
        command = [nodes.PROGRAMS / "chatnode", "--node", "1", "--config", pipe]
        node = self.enterContext(subprocess.Popen(command, stderr=subprocess.DEVNULL))
        self.addCleanup(node.kill)
        # The pipe opens when the node has begun to read it.
        with open(pipe, "wb"):
            node.send_signal(signal.SIGHUP)
        self.assertEqual(node.wait(60), 78)


class BlockedLog(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(nodes.Cluster())
        self.cluster.start()
        self.cluster.kill(0)
        pipe = self.enterContext(tempfile.TemporaryDirectory()) + "/log"
        os.mkfifo(pipe)
        self.pipe = os.open(pipe, os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, self.pipe)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(self.pipe, bytes(4096))
        with open(pipe, "wb") as log:
            command = self.cluster.command("chatnode", "--node", "1")
            self.node = self.enterContext(subprocess.Popen(command, stderr=log))
        self.addCleanup(self.node.kill)
        self.cluster.run("clusterctl", "cluster", "init", "--wait", "60").check_returncode()
        self.cluster.run("clusterctl", "status", "--wait", "60").check_returncode()

    def test_the_node_serves_and_stops(self) -> None:
        nodes.User(self.cluster, "anna").post("hello")
        self.node.terminate()
        self.assertEqual(self.node.wait(60), 0)

    def test_a_later_line_counts_the_dropped_ones(self) -> None:
        # Each reload logs 1 KB of this key. The request makes the node take each signal alone.
        self.cluster.settings["x" * 1000] = ""
        self.cluster.save()
        for _ in range(1200):
            self.node.send_signal(signal.SIGHUP)
            self.assertEqual(self.cluster.ask("/healthz")[0], 200)
        log = b""
        for _ in attempts("the number of dropped lines"):
            with contextlib.suppress(BlockingIOError):
                log += os.read(self.pipe, 1 << 20)
            if re.search(rb"dropped [1-9]\d* lines", log[-4096:]):
                break
