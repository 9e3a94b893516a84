"""A lost run or part costs only its contents, and uploads leave space for everything else."""

import json
import os
import unittest
from unittest import mock

from harness import places
from harness.bucket import MockBucket
from harness.cold_files import environment_with
from harness.folders import files, flip_byte
from harness.nodes import attempts
from harness.stocked import StockedCluster
from harness.uploads import Files

LOST_SEAL = "the messages of g100 in the flushes 2 to 2"


class LostFiles(unittest.TestCase):
    def begin(self, size=1, **sections):
        self.cluster = self.enterContext(StockedCluster(size, **sections))
        self.cluster.stock()
        self.backup = self.cluster.folder / "backup"
        return self.cluster

    def refusal(self, *words):
        result = self.cluster.run("clusterctl", *words)
        self.assertEqual(result.returncode, 1, result.stderr)
        return result.stderr

    def assert_has_the_rest(self, cluster):
        """The first message lies in a run before the lost one."""
        old = self.cluster
        cluster.await_problem("history_unreadable")
        anna = cluster.log_in("anna")
        for index in 0, 2, 3:
            page = cluster.do(
                anna, "GET", f"/v1/chats/{old.chat}/messages?after={index + 1}&limit=1"
            )
            self.assertEqual(page["entries"][0]["text"], old.sent[index])
        intact = max(old.uploads)
        self.assertEqual(Files(cluster, anna["token"]).get(intact), (200, old.uploads[intact]))
        cluster.say(anna, old.chat, "more")

    def test_a_backup_saves_the_rest_and_replaces_no_whole_one(self):
        cluster = self.begin()
        whole = cluster.folder / "whole"
        self.assertEqual(cluster.order("backup", whole)["lost"], [])
        run, part = cluster.damage_everywhere()
        self.assertIn(run, self.refusal("group", "split", "g100"))
        (whole / run).unlink()
        manifest = (whole / "manifest").read_bytes()
        self.assertIn("into a new folder", self.refusal("backup", whole, "--accept-loss"))
        self.assertEqual((whole / "manifest").read_bytes(), manifest)

        self.assertIn("--accept-loss", self.refusal("backup", self.backup))
        lost = [LOST_SEAL, f"{part} of the attachment {min(cluster.uploads)}"]
        for _ in range(2):
            self.assertEqual(cluster.order("backup", self.backup, "--accept-loss")["lost"], lost)
        self.assertIn(LOST_SEAL, self.refusal("restore", self.backup, "--check"))
        new = self.enterContext(places.Cluster([{}]))
        self.assertEqual(new.order("restore", self.backup, "--accept-loss")["lost"], lost)
        for folder in self.backup, new.data(0):
            parts = [path for path in files(folder) if path.name.startswith("attachment-")]
            self.assertEqual([path.parts[0] for path in parts], ["attachments"])
        new.launch()
        self.assert_has_the_rest(new)

    def test_a_bucket_keeps_its_whole_backups_and_restores_without_missing_objects(self):
        cluster, bucket = self.begin(), self.enterContext(MockBucket())
        self.enterContext(
            mock.patch.dict(os.environ, environment_with(bucket.environment), clear=True)
        )
        whole = cluster.order("backup", "s3://backups")["address"]
        names = cluster.damage_everywhere()
        for key in [key for key in bucket.objects if key.endswith(names)]:
            del bucket.objects[key]
        for _ in range(2):
            cluster.order("backup", "s3://backups", "--accept-loss", "--keep", 1)
        self.assertEqual(
            [row["losses"] for row in cluster.control("backups", "s3://backups")], [0, 2]
        )
        new = self.enterContext(places.Cluster([{}] * 3))
        self.assertEqual(len(new.order("restore", whole, "--accept-loss")["lost"]), 2)
        new.launch()
        new.await_ready(0, 1, 2)
        self.assert_has_the_rest(new)

    def test_a_group_is_recovered_from_a_damaged_backup(self):
        cluster = self.begin(3, replicas=1)
        cluster.order("backup", self.backup)
        for file in cluster.copies_of_run(2) + cluster.copies_of_part(min(cluster.uploads)):
            flip_byte(next(self.backup.rglob(file.name)))
        cluster.lose_group(100)
        cluster.await_problem("group_lost")
        cluster.await_ready(0, 1, 2)
        words = ["group", "recover", "g100", "--backup", self.backup, "--accept-loss"]
        self.assertEqual(self.refusal(*words).count("is damaged"), 2)
        cluster.order(*words, "--skip-damaged")
        self.assert_has_the_rest(cluster)

    def test_an_export_names_what_is_lost_and_has_the_rest(self):
        cluster = self.begin()
        # All entries of this chat are lost, so the list of chats cannot be read either.
        other = cluster.create(cluster.anna)
        for size in [10] * 10 + [10_000]:
            cluster.post(cluster.anna, other, size)
        for _ in attempts("the run of the other chat"):
            if cluster.copies_of_run(6):
                break
        # It causes a snapshot. Otherwise the next start would write the run again from the log.
        newest = "newest" * 4000
        cluster.say(cluster.anna, cluster.chat, newest)
        cluster.damage_everywhere()
        cluster.stop(0)
        cluster.copies_of_run(6)[0].unlink()
        cluster.launch()
        cluster.await_ready(0)
        folder = cluster.folder / "files"
        result = cluster.run("clusterctl", "user", "export", "anna", "--files", folder)
        self.assertEqual(result.returncode, 1, result.stderr)
        for lost in f"3 to 3 of c{cluster.chat}", f"1 to 12 of c{other}", min(cluster.uploads):
            self.assertIn(lost, result.stderr)
        lines = [json.loads(line) for line in result.stdout.splitlines()]
        texts = [line["entry"]["text"] for line in lines if "text" in line.get("entry", {})]
        self.assertEqual(texts, [cluster.sent[0], cluster.sent[2], newest])
        self.assertTrue(lines[-1]["end"]["incomplete"])
        self.assertNotIn('"left"', result.stdout)
        self.assertEqual(os.listdir(folder), [max(cluster.uploads)])


@places.needs_compiler
class LowSpace(unittest.TestCase):
    def test_only_uploads_stop_unless_they_may_fill_the_disks(self):
        for gateway, status in ({}, 503), ({"attachmentsMayFillDisks": True}, 200):
            with self.subTest(gateway), places.Cluster([{}], shards=1, gateway=gateway) as cluster:
                cluster.preload()
                cluster.start()
                anna = cluster.register("anna")
                uploads = Files(cluster, anna["token"])
                old, new = uploads.upload(b"old"), uploads.create(3)
                cluster.set_free_space(0, 100)
                for _ in attempts("the mark of the low disk"):
                    if (
                        cluster.run(
                            "clusterctl", "znode", "stat", "/rookery/roster/1/low-disk"
                        ).returncode
                        == 0
                    ):
                        break
                uploads.http.request(
                    "PUT", f"/v1/attachments/{new}?offset=0", b"new", uploads.headers
                )
                self.assertEqual(uploads.http.getresponse().status, status)
                cluster.say(anna, cluster.create(anna), "texts go on")
                cluster.do(anna, "DELETE", f"/v1/attachments/{old}")
