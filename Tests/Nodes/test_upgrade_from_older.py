"""A cluster of release 0.8 writes a format that this program reads, but does not serve.

ROOKERY_OLDER_RELEASE names a folder with the programs of commit 4b6ee93e, and
ROOKERY_LAST_RELEASE one with those of d6506c7f5.
"""

import contextlib
import json
import os
import pathlib
import types
import unittest

from harness import nodes, places
from harness.chatting import JSON
from harness.nodes import NEWEST_FORMAT, attempts

FOLDERS = [os.environ.get(f"ROOKERY_{name}_RELEASE", "") for name in ["OLDER", "LAST"]]
OLDER, LAST = (pathlib.Path(folder).resolve() for folder in FOLDERS)
NEW = nodes.PROGRAMS
OLDER_FORMAT, LAST_FORMAT = NEWEST_FORMAT - 2, NEWEST_FORMAT - 1
ALL = (0, 1, 2)
# With so many users, each node is likely to be the home of one.
USERS_COUNT = 8


@unittest.skipUnless(all(FOLDERS), "needs $ROOKERY_OLDER_RELEASE and $ROOKERY_LAST_RELEASE")
class UpgradeFromOlder(unittest.TestCase):
    def setUp(self) -> None:
        cluster = self.cluster = self.enterContext(places.Cluster([{}] * 3, shards=2))
        self.enterContext(cluster.showing_its_log())
        self.start(OLDER, *ALL)
        self.await_green(OLDER)
        self.users = [cluster.register(f"user{number}") for number in range(USERS_COUNT)]
        # Each user writes in a chat of her own, which the next user reads.
        self.readers = self.users[1:] + self.users[:1]
        self.chats = list(map(cluster.create, self.users, self.readers))
        self.texts: list[str] = []
        self.assert_serves(*ALL)

    # What the operator does

    def start(self, programs: pathlib.Path, *indices: int) -> None:
        for node in indices:
            self.cluster.programs[node] = programs
            self.cluster.start_node(node)

    def await_green(self, programs: pathlib.Path) -> None:
        """The new `clusterctl` can ask only the new nodes."""
        self.cluster.order("status", "--wait", 120, programs=programs)

    def install(self, programs: pathlib.Path, *indices: int) -> None:
        for node in indices:
            self.cluster.stop(node)
            self.start(programs, node)
            self.await_green(LAST if LAST in self.cluster.programs.values() else programs)
            self.assert_serves(*ALL)

    def finish(self, programs: pathlib.Path) -> int:
        return self.cluster.order("upgrade", "finish", programs=programs)["format"]

    # What the operator and the users see

    def is_ready(self, node: int) -> bool:
        with contextlib.suppress(ConnectionError):
            return self.cluster.ask("/readyz", node=node)[0] == 200
        return False

    def format_at(self, node: int) -> int:
        programs = self.cluster.programs[node]
        return self.cluster.order("upgrade", "--node", node + 1, programs=programs)["format"]

    def await_status(self, text: str) -> None:
        for _ in attempts(f'"{text}" in the status'):
            status = self.cluster.run("clusterctl", "status")
            if text in " ".join((status.stdout + status.stderr).split()):
                return

    def call(self, node: int, user: JSON, chat: str, body: JSON | None = None) -> JSON:
        """Posts `body`, or reads the chat. Asks the same node again while it says "later"."""
        path = f"/v1/chats/{chat}/messages" + ("" if body else "?after=0")
        for _ in attempts(f"an answer of n{node + 1}"):
            status, text = self.cluster.ask(path, user["token"], body, "client", node)
            if status not in (429, 503, 504):
                break
        self.assertLess(status, 300, text)
        return json.loads(text)

    def assert_serves(self, *indices: int) -> None:
        """At these nodes, each chat takes a message, delivers it, and has all earlier ones."""
        for _ in attempts(f"the nodes {indices} ready"):
            if all(map(self.is_ready, indices)):
                break
        self.texts.append(f"message {len(self.texts)}.")
        for number, chat in enumerate(self.chats):
            here, there = (indices[(number + step) % len(indices)] for step in (0, 1))
            reader = types.SimpleNamespace(token=self.readers[number]["token"])
            with self.cluster.open_session(reader, there) as socket:
                self.call(here, self.users[number], chat, nodes.message(self.texts[-1]))
                received = b""
                # After a change of leader, a gap may stand for the message.
                while self.texts[-1].encode() not in received and b'"gap"' not in received:
                    part = socket.recv(65536)
                    self.assertTrue(part, received)
                    received += part
            for node in indices:
                entries = self.call(node, self.readers[number], chat)["entries"]
                self.assertEqual([one["text"] for one in entries if "text" in one], self.texts)

    def assert_waits(self, node: int) -> None:
        self.assertEqual(self.cluster.ask("/readyz", node=node)[0], 503)
        path, token = f"/v1/chats/{self.chats[0]}/messages", self.users[0]["token"]
        answer = self.cluster.ask(path, token, nodes.message("refused"), "client", node)
        self.assertEqual(answer[0], 503, answer)

    # The two ways

    def test_node_by_node_through_the_previous_release(self) -> None:
        self.install(LAST, *ALL)
        self.assertEqual(self.finish(LAST), LAST_FORMAT)
        self.assert_serves(*ALL)
        self.install(NEW, *ALL)
        self.assertEqual(self.format_at(0), LAST_FORMAT)
        self.assertEqual(self.finish(NEW), NEWEST_FORMAT)
        self.assert_serves(*ALL)

    def test_one_stop_leaves_the_way_to_the_previous_release_open(self) -> None:
        self.cluster.stop(*ALL)
        self.start(NEW, *ALL)
        self.await_green(NEW)
        self.assert_serves(*ALL)
        self.assertEqual({self.format_at(node) for node in ALL}, {LAST_FORMAT})
        self.install(LAST, *ALL)
        self.install(NEW, *ALL)
        self.assertEqual(self.finish(NEW), NEWEST_FORMAT)
        self.assert_serves(*ALL)

    def test_one_stop_with_a_dead_node(self) -> None:
        self.cluster.kill(2)
        self.assert_serves(0, 1)
        self.cluster.stop(0, 1)
        self.start(NEW, 0, 1)
        self.await_status("clusterctl upgrade begin --without 3")
        refused = self.cluster.run("clusterctl", "upgrade", "finish", "--without", "3")
        self.assertEqual(refused.returncode, 1, refused.stdout)
        self.assertIn("clusterctl upgrade begin --without", refused.stderr)
        self.assert_waits(0)
        for step, wanted in ("begin", LAST_FORMAT), ("finish", NEWEST_FORMAT):
            for _ in range(2):
                answer = self.cluster.order("upgrade", step, "--without", 3)
                self.assertEqual(answer["format"], wanted)
                self.assert_serves(0, 1)

    # An operator takes neither way

    def test_one_node_among_older_ones_waits_and_can_go_back(self) -> None:
        cluster = self.cluster
        cluster.stop(0)
        self.start(NEW, 0)
        cluster.await_line("[node.awaited_upgrade]")
        self.assertRegex(cluster.log(), rf"n1 .*the cluster writes format {OLDER_FORMAT}")
        self.await_status(f"the cluster writes format {OLDER_FORMAT}")
        self.assert_serves(1, 2)
        self.assert_waits(0)
        self.install(OLDER, 0)
        self.assertEqual(self.format_at(0), OLDER_FORMAT)
        # Each majority now needs the replicas of n1.
        cluster.kill(1)
        self.assert_serves(0, 2)

    def test_one_node_finishes_the_upgrade_to_the_previous_release(self) -> None:
        self.install(LAST, *ALL)
        self.assertEqual(self.format_at(0), OLDER_FORMAT)
        self.cluster.stop(0)
        self.start(NEW, 0)
        self.assert_serves(1, 2)
        self.assert_serves(*ALL)
        self.await_green(LAST)
        self.assertEqual({self.format_at(node) for node in ALL}, {LAST_FORMAT})


if __name__ == "__main__":
    unittest.main()
