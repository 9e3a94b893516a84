"""Backups and purges while the bucket of the attachments changes or fails."""

import os
import threading
import unittest
from unittest import mock

from harness.bucket import MockBucket, refusal
from harness.cold_files import ColdCluster, environment_with
from harness.nodes import attempts
from harness.uploads import Files

ADDRESS, BACKUPS = "s3://backups/files", "s3://backups/nightly"


def is_live_part(key):
    return key.startswith("files/") and "/attachment-" in key


class ColdBackups(unittest.TestCase):
    def test_a_backup_stays_whole_and_its_copy_leaves_the_original_alone(self):
        bucket = self.bucket = self.enterContext(MockBucket())
        variables = environment_with(bucket.environment)
        self.enterContext(mock.patch.dict(os.environ, variables, clear=True))
        cluster = self.cluster = self.enterContext(ColdCluster(1, shards=1))
        self.enterContext(cluster.showing_its_log())
        cluster.start()
        cluster.give_key(bucket.environment)
        self.anna = cluster.register("anna")
        files = Files(cluster, self.anna["token"])
        self.attachments = [files.upload(b"file %d" % number) for number in range(16)]
        cluster.cool(ADDRESS)

        self.assert_an_outage_fails_the_backup()
        self.assert_parts_are_read_at_once()
        self.assert_a_deleted_object_needs_another_capture()
        self.assert_a_purge_waits_for_the_deletion()
        self.assert_a_copy_erases_only_its_own_files()
        self.assert_a_gap_in_the_backup_stops_no_other_repair()

    def parts(self, prefix):
        objects = self.bucket.objects.copy()
        keys = [key for key in objects if key.startswith(prefix) and "/attachment-" in key]
        return {objects[key][0]: key for key in keys}

    def assert_refused(self, cluster, reason, *words):
        result = cluster.run("clusterctl", *words)
        self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
        self.assertIn(reason, result.stderr)

    def assert_an_outage_fails_the_backup(self):
        self.bucket.fault = lambda _, key: is_live_part(key) and refusal(403, "AccessDenied")
        self.assert_refused(self.cluster, "AccessDenied", "backup", BACKUPS)

    def assert_parts_are_read_at_once(self):
        asked, has_all, waits = set(), threading.Event(), []

        def wait_for_all(_, key):
            if is_live_part(key):
                asked.add(key)
                if len(asked) == len(self.attachments):
                    has_all.set()
                waits.append(has_all.wait(5))

        self.bucket.fault = wait_for_all
        self.cluster.order("backup", self.cluster.folder / "backup")
        self.assertEqual(set(waits), {True})

    def assert_a_deleted_object_needs_another_capture(self):
        """The mock removes the object, as a leader would that does not know of the backup."""
        ended = self.parts("files/")[b"file 0"]

        def delete_first(method, key):
            if key == ended and self.bucket.objects.pop(key, None):
                self.cluster.do(self.anna, "DELETE", f"/v1/attachments/{self.attachments[0]}")
            return method == "DELETE" and refusal(403, "AccessDenied")

        self.bucket.fault = delete_first
        self.assertEqual(self.cluster.order("backup", BACKUPS)["captures"], 2)
        self.assertEqual(len(self.parts("nightly/")), 15)

    def assert_a_purge_waits_for_the_deletion(self):
        self.cluster.order("storage", "purge")
        self.cluster.await_line("failed_bucket")
        self.cluster.await_storage("unwritten_seals", "unpurged_runs", seconds=30)
        self.assertNotIn("finished_purge", self.cluster.log())
        self.bucket.fault = lambda *_: None
        self.cluster.await_line("finished_purge")

    def assert_a_copy_erases_only_its_own_files(self):
        self.cluster.order("restore", BACKUPS, "--check")
        copy = self.enterContext(ColdCluster(1))
        self.assert_refused(copy, "a cluster owns it", "restore", BACKUPS, "--files", ADDRESS)
        copy.restore(BACKUPS, self.bucket.environment, "--files", ADDRESS + "-2")
        files = Files(copy, copy.log_in("anna")["token"])
        self.assertEqual(files.get(self.attachments[1]), (200, b"file 1"))
        copy.order("user", "erase", "anna", "--accept-loss")
        for _ in attempts("a prefix without the erased files"):
            if not self.parts("files-2/"):
                break
        self.assertEqual(len(self.parts("files/")), 15)

    def assert_a_gap_in_the_backup_stops_no_other_repair(self):
        objects, live = self.bucket.objects, self.parts("files/")
        del objects[live[b"file 1"]], objects[self.parts("nightly/")[b"file 1"]]
        objects[live[b"file 2"]] = (bytes(1 << 20), *objects[live[b"file 2"]][1:])
        found = self.cluster.control("bucket", "check", "--from", BACKUPS, "--accept-loss")
        self.assertEqual([found[kind] for kind in ("missing", "restored", "lost")], [1, 1, 0])
        self.assertEqual(self.cluster.order("bucket", "check", "--accept-loss")["lost"], 1)


if __name__ == "__main__":
    unittest.main()
