"""A cluster is backed up before and after a split, and restored on other nodes."""

import json
import unittest

import uploads
from test_backup import Cluster
from test_erasures import delete


class Split(unittest.TestCase):
    def control(self, cluster, *words):
        result = cluster.run("clusterctl", *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def test_backups_lists_and_exports_go_on_after_a_split(self):
        old = self.enterContext(Cluster(1, shards=1))
        old.start()
        anna = old.register("anna")
        chats = [old.create(anna) for _ in range(8)]
        uploads.Files(old, anna["token"]).upload(b"a picture" * 100)
        for chat in chats * 2:
            old.post(anna, chat, 3000)
        folder, erasures = old.folder / "backup", old.folder / "erasures"

        for chat in chats:
            delete(old, anna, chat, 2)
        self.control(old, "backup", folder)
        self.control(old, "group", "split", "100", "--wait", "20")
        self.assertEqual(json.loads(self.control(old, "backup", folder, "--json"))["shards"], 2)
        entries = [old.entries(anna, chat) for chat in chats]
        for chat in chats:
            delete(old, anna, chat, 3)
        listed = json.loads(self.control(old, "erasures", "export", erasures, "--json"))
        self.assertEqual(listed["deleted_messages"], 16)
        end = json.loads(self.control(old, "user", "export", "anna").splitlines()[-1])["end"]
        self.assertEqual(end, {"chats": 8, "entries": 40})
        old.stop()

        # The file names three groups, and the first of them has ended.
        new = self.enterContext(Cluster(2, shards=3, replicas=1))
        self.control(new, "restore", folder)
        new.start()
        anna = new.log_in("anna")
        self.assertEqual([new.entries(anna, chat) for chat in chats], entries)
        groups = json.loads(self.control(new, "groups", "--json"))
        ranges = sorted(row["partitions"] for row in groups if row["kind"] == "messages")
        self.assertEqual(ranges, [[0, 511], [512, 1023]])
        applied = self.control(new, "erasures", "apply", erasures, "--accept-loss")
        self.assertIn("8 applied, 0 pending, 8 unchanged", applied)
