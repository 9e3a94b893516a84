"""Groups lose every replica, and go on from a backup or empty."""

import json
import os
import random
import re
import shutil
import unittest
from typing import Any
from unittest import mock

from harness import places, uploads
from harness.bucket import MockBucket
from harness.chatting import ChatCluster
from harness.folders import flip_byte, runs
from harness.nodes import PASSWORD, attempts


class LostGroups(unittest.TestCase):
    """Three nodes keep two replicas of each group, and three of the coordination group."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(ChatCluster(3, shards=1, replicas=2))
        self.cluster.start()
        self.anna, self.ben = self.cluster.register("anna"), self.cluster.register("ben")
        self.chats = [self.cluster.create(self.anna, self.ben) for _ in range(6)]
        self.picture = random.randbytes(600_000)
        self.attachment = self.files().upload(self.picture)
        for chat in self.chats * 2:
            self.cluster.post(self.anna, chat, 3000)
        self.folder = self.cluster.folder / "backup"
        places.await_recorded_voters(self.cluster, 1, 100)

    def files(self) -> uploads.Files:
        return uploads.Files(self.cluster, self.anna["token"], min(self.cluster.running))

    def control(self, *words: object) -> str:
        result = self.cluster.run("clusterctl", *words)
        self.assertEqual(result.returncode, 0, result.stderr + self.cluster.log()[-4000:])
        return str(result.stdout)

    def refused(self, *words: object) -> str:
        result = self.cluster.run("clusterctl", "group", "recover", *words)
        self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
        return str(result.stdout + result.stderr)

    def recover(self, *words: object) -> str:
        return self.control("group", "recover", *words, "--accept-loss")

    def replicas(self, node: int) -> dict[int, Any]:
        """Those with data, by their groups. None while the node starts."""
        try:
            rows = json.loads(self.cluster.ask("/admin/v1/groups", node=node)[1])
        except ConnectionError:
            return {}
        return {row["group"]: row for row in rows if row.get("members")}

    def wipe(self, node: int) -> None:
        """Returns when the node votes in the coordination group again."""
        self.cluster.kill(node)
        shutil.rmtree(self.cluster.folder / "state" / f"n{node + 1}")
        self.cluster.start_node(node)
        for _ in attempts(f"n{node + 1} as a voter"):
            replica = self.replicas(node).get(0, {})
            # A joint configuration still counts the wiped replica, so it survives no further loss.
            if replica.get("role") in ("follower", "leader") and not replica["joint"]:
                break
        for _ in attempts(f"the registration of n{node + 1}"):
            if not json.loads(self.cluster.ask("/admin/v1/roster", node=node)[1])["fenced"]:
                return

    def lose_all(self) -> None:
        """A group of two cannot replace one, so the disks may go one after the other."""
        for node in range(3):
            self.wipe(node)

    def await_voters(self, *groups: int) -> None:
        for _ in attempts(f"two replicas of {groups}"):
            held = [self.replicas(node) for node in range(3)]
            if all(sum(group in one for one in held) == 2 for group in groups):
                break
        self.control("status", "--wait", "60")

    def is_reset(self, cursor: str) -> bool:
        page = self.cluster.do(self.anna, "GET", f"/v1/chats?cursor={cursor}")
        return bool(page.get("reset"))

    def test_groups_go_on_from_a_backup(self) -> None:
        cluster = self.cluster
        self.control("backup", self.folder)
        bucket = self.enterContext(MockBucket())
        self.enterContext(mock.patch.dict(os.environ, bucket.environment))
        self.control("backup", "s3://backups")
        self.assertTrue(runs(self.folder) and list(self.folder.rglob("attachment-*")))
        entries = [cluster.entries(self.anna, chat) for chat in self.chats]
        lost, seq = cluster.register("lost"), cluster.post(self.anna, self.chats[0])
        cursor = cluster.sync(self.anna)[1]
        self.assertIn("leads g100", self.refused("100", "--backup", self.folder, "--accept-loss"))
        self.assertIn("--recover-coordination", self.refused("0", "--empty", "--accept-loss"))
        self.lose_all()

        self.assertIn("--backup FOLDER or --empty", self.refused("100"))
        plan = self.refused("100", "--backup", self.folder)
        self.assertIn("g100 would go on from the backup", plan)
        self.assertIn("nothing was changed", plan)
        damaged = cluster.folder / "damaged"
        shutil.copytree(self.folder, damaged)
        flip_byte(damaged / min(runs(damaged)))
        self.assertIn("is damaged", self.refused("100", "--backup", damaged, "--accept-loss"))
        self.assertEqual([list(self.replicas(node)) for node in range(3)], [[0]] * 3)

        # Of two series, the operator must name one.
        for key, stored in list(bucket.objects.items()):
            bucket.objects[re.sub(r"\d{8}T", "20200101T", key)] = stored
        choice = self.refused("100", "--backup", "s3://backups", "--accept-loss")
        self.assertIn("2 series", choice)
        series = re.findall(r"s3://backups/\S+", choice)[-1]
        self.assertIn("erasures apply", self.recover("100", "--backup", series))
        self.assertIn("key confirm", self.recover("1", "--backup", damaged))
        self.await_voters(1, 100)
        self.assertEqual(cluster.call(self.anna, "GET", "/v1/users/me")[0], 401)
        self.anna = cluster.log_in("anna")
        self.assertEqual([cluster.entries(self.anna, chat) for chat in self.chats], entries)
        self.assertEqual(self.files().get(self.attachment), (200, self.picture))
        self.assertTrue(self.is_reset(cursor))
        self.assertEqual(cluster.post(self.anna, self.chats[0]), seq)
        self.assertGreater(int(cluster.register("lost")["user"]), int(lost["user"]))
        self.assertIn(cluster.call(lost, "GET", "/v1/users/me")[0], (401, 404))
        self.control("backup", self.folder)

    def test_groups_go_on_empty(self) -> None:
        cluster = self.cluster
        self.lose_all()
        self.assertIn("accounts and chats of g1 are gone", self.refused("1", "--empty"))
        self.assertTrue(self.recover("1", "--empty").startswith("the accounts and chats of g1"))
        [row] = json.loads(self.recover("100", "--empty", "--on", "3", "--json"))
        self.assertEqual((row["from"], row["source"], row["outcome"]), (3, "empty", "done"))
        self.await_voters(1, 100)
        self.assertEqual(cluster.call(self.anna, "GET", "/v1/users/me")[0], 401)
        login = {"name": "anna", "password": PASSWORD}
        self.assertEqual(cluster.call(None, "POST", "/v1/sessions", login)[0], 401)
        anna = cluster.register("anna")
        chat = cluster.create(anna)
        self.assertGreater(int(anna["user"]), int(self.ben["user"]))
        self.assertNotIn(chat, self.chats)
        for _ in range(8):
            seq = cluster.post(anna, chat, 3000)
        self.assertEqual(len(cluster.entries(anna, chat)), seq)
        self.control("backup", self.folder)

    def test_successors_go_on(self) -> None:
        cluster, older = self.cluster, self.cluster.folder / "older"
        self.control("backup", older)
        self.control("group", "split", "100", "--wait", "60")
        self.control("backup", self.folder)
        self.control("group", "split", "1", "--wait", "60")
        self.control("backup", self.folder)
        entries = {chat: cluster.entries(self.anna, chat) for chat in self.chats}
        self.lose_all()

        self.assertIn("whole restore", self.refused("2000", "--backup", older, "--accept-loss"))
        for group in ["100000", "100001", "2000"]:
            self.recover(group, "--backup", self.folder)
        self.recover("2001", "--empty")
        self.await_voters(100000, 100001, 2000, 2001)
        self.anna, self.ben = cluster.log_in("anna"), cluster.log_in("ben")
        for chat, before in entries.items():
            for _ in attempts(f"the members of chat {chat}"):
                if cluster.call(self.ben, "GET", f"/v1/chats/{chat}/messages")[0] == 200:
                    break
            group = json.loads(self.control("chat", chat, "--json"))["copies"][0]["group"]
            after = cluster.entries(self.anna, chat)
            if group == 2000:
                self.assertEqual(after, before)
            else:
                self.assertFalse([entry for entry in after if entry.get("text")])
            cluster.post(self.ben, chat, 9000)
        cluster.kill_all()
        cluster.start()
        self.control("backup", cluster.folder / "newer")
        self.control("restore", cluster.folder / "newer", "--check")


if __name__ == "__main__":
    unittest.main()
