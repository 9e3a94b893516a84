"""Attachments and erasing on real nodes."""

import json
import random
import unittest

from harness import nodes
from harness.chatting import ChatCluster
from harness.folders import flip_byte
from harness.nodes import attempts
from harness.uploads import CHUNK, Files

CONTENT = random.Random(1).randbytes(5 * CHUNK + 17)


class Attachments(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(ChatCluster(3))
        self.cluster.start()
        self.anna, self.ben = self.cluster.register("anna"), self.cluster.register("ben")
        self.chat = self.cluster.create(self.ben, self.anna)

    def send(self, text, *attachments):
        body = nodes.message(text) | {"attachments": attachments}
        self.cluster.do(self.anna, "POST", f"/v1/chats/{self.chat}/messages", body)

    def test_an_upload_outlasts_its_node_and_a_restore(self):
        old = self.cluster
        files = Files(old, self.anna["token"], 0)
        attachment = files.create(len(CONTENT))
        files.put(attachment, 0, CONTENT[:CHUNK])
        old.kill(0)
        files = Files(old, self.anna["token"], 1)
        self.assertEqual(files.put(attachment, 0, b""), CHUNK)
        self.send("map", files.upload(CONTENT, attachment, CHUNK))
        files = Files(old, self.ben["token"], 2)
        self.assertTrue(files.get(attachment) == (200, CONTENT))
        self.assertEqual(files.get(attachment, Range="bytes=-20"), (206, CONTENT[-20:]))

        backup = old.folder / "backup"
        result = old.run("clusterctl", "backup", backup)
        self.assertEqual(result.returncode, 0, result.stderr)
        old.kill_all()
        new = self.enterContext(ChatCluster(1))
        new.run("clusterctl", "restore", backup).check_returncode()
        new.start()
        self.assertTrue(Files(new, new.log_in("ben")["token"]).get(attachment) == (200, CONTENT))
        part = next(backup.rglob("attachment-*"))
        flip_byte(part)
        self.assertIn(part.name, new.run("clusterctl", "restore", backup, "--check").stderr)

    def test_an_export_saves_the_picture_and_the_sent_files(self):
        cluster, folder = self.cluster, self.cluster.folder / "anna/files"
        files = Files(cluster, self.anna["token"])
        contents = [b"picture", CONTENT, CONTENT[: 2 * CHUNK]]
        picture, *sent = [files.upload(content) for content in contents]
        cluster.do(self.anna, "PATCH", "/v1/users/me", {"avatar": picture})
        self.send("maps", *sent, "../of-the-app")
        result = cluster.run("clusterctl", "user", "export", "anna", "--files", folder)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        expected = dict(zip([picture, *sent], contents))
        self.assertTrue({file.name: file.read_bytes() for file in folder.iterdir()} == expected)
        listed = [line["file"] for line in map(json.loads, result.stdout.splitlines()) if "file" in line]
        self.assertEqual(
            {file["attachment"]: file["bytes"] for file in listed},
            {name: len(content) for name, content in expected.items()},
        )
        refused = cluster.run("clusterctl", "user", "export", "anna", "--files", folder / picture / "a")
        self.assertEqual((refused.returncode, refused.stdout), (2, ""))
        self.assertIn("--files: mkdir", refused.stderr)

    def test_an_erased_user_leaves_all_disks(self):
        cluster = self.cluster
        self.send("a secret text", Files(cluster, self.anna["token"]).upload(b"a secret file"))
        self.assertEqual(cluster.run("clusterctl", "user", "erase", "anna").returncode, 1)
        self.assertEqual(cluster.entries(self.ben, self.chat)[1]["text"], "a secret text")
        cluster.run("clusterctl", "user", "erase", "anna", "--accept-loss").check_returncode()
        self.assertTrue(cluster.entries(self.ben, self.chat)[1]["deleted"])
        cluster.run("clusterctl", "storage", "purge").check_returncode()
        for _ in attempts("disks without the secrets"):
            if cluster.log().count("purged deleted texts") >= 3 and not self.has(b"a secret"):
                break
        for _ in attempts("the erasure in the audit log"):
            if f"erase u{self.anna['user']}" in cluster.run("clusterctl", "audit").stdout:
                break

    def has(self, text):
        try:
            files = self.cluster.folder.glob("state/n*/**/*")
            return any(text in file.read_bytes() for file in files if not file.is_dir())
        except FileNotFoundError:
            # A node is still replacing its files.
            return True
