"""Backups in a mock bucket. `ChaosTests/RealNodes/bucket_backups.py` tries a real server."""

import contextlib
import itertools
import json
import os
import random
import shutil
import socket
import subprocess
import threading
import unittest

from harness import uploads
from harness.bucket import MockBucket, refusal
from harness.chatting import ChatCluster
from harness.folders import runs
from harness.nodes import attempts, give_way

ADDRESS = "s3://backups/a/chat"


class Buckets(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.cluster = cls.enterClassContext(ChatCluster(1, shards=1))
        cluster.start()
        cls.anna = cluster.register("anna")
        cls.chat, cls.picture = cluster.create(cls.anna), random.randbytes(30_000)
        cls.attachment = uploads.Files(cluster, cls.anna["token"]).upload(cls.picture)
        for _ in attempts("a run"):
            cluster.post(cls.anna, cls.chat, 3000)
            if runs(cluster.folder / "state/n1"):
                break

    def setUp(self):
        self.bucket = self.enterContext(MockBucket())
        self.scratch = self.cluster.folder / "scratch"

    def control(self, *words, status=0, cluster=None, **variables):
        others = {name: value for name, value in os.environ.items() if name[:4] != "AWS_"}
        result = subprocess.run(
            (cluster or self.cluster).command("clusterctl", *words, "--json"),
            env=others | self.bucket.environment | {"TMPDIR": str(self.scratch)} | variables,
            cwd=self.cluster.folder,
            capture_output=True,
            text=True,
        )
        self.assertEqual(result.returncode, status, result.stderr)
        self.assertNotIn("secret-of", result.stdout + result.stderr)
        self.warnings = result.stderr
        return json.loads(result.stdout.splitlines()[-1]) if result.stdout else result.stderr

    def listed(self):
        return [row["address"] for row in self.control("backups", ADDRESS)]

    def test_backups_share_files_are_pruned_and_restore_a_cluster(self):
        left = self.scratch / "rookery-scratch-of-a-killed-command"
        left.mkdir(parents=True)
        (left / "state").write_text("a message")
        made = []
        for _ in range(3):
            self.cluster.post(self.anna, self.chat, 10)
            made.append(
                self.control("backup", ADDRESS, "--keep", "2", AWS_ACCESS_KEY_ID="anna\r\n")
            )
        self.assertEqual([backup["deleted_backups"] for backup in made], [0, 0, 1])
        self.assertEqual(self.listed(), [backup["address"] for backup in made[1:]])
        self.assertEqual(len(self.bucket.written), len(set(self.bucket.written)))
        self.assertEqual(
            self.control("restore", made[1]["address"], "--check")["time"], made[1]["time"]
        )

        new = self.enterContext(ChatCluster(1))
        self.control("restore", ADDRESS + "/", cluster=new)
        new.start()
        anna = new.log_in("anna")
        self.assertEqual(new.entries(anna, self.chat), self.cluster.entries(self.anna, self.chat))
        self.assertEqual(
            uploads.Files(new, anna["token"]).get(self.attachment), (200, self.picture)
        )
        self.assertEqual(list(self.scratch.iterdir()), [])

        # A cluster that begins empty gets a series of its own, and deletes nothing of the first.
        new.kill_all()
        shutil.rmtree(new.folder / "state")
        new.found()
        new.start()
        empty = self.control("backup", ADDRESS, "--keep", "1", cluster=new)
        self.assertEqual((empty["new_series"], empty["other_series"]), (True, [made[0]["series"]]))
        choice = self.control("restore", ADDRESS, "--check", status=1)
        self.assertIn(f"{made[0]['series']}  2 backups,", choice)
        self.assertIn(f"{empty['series']}  1 backup,", choice)
        self.assertEqual(
            self.control("restore", made[0]["series"], "--check")["time"], made[2]["time"]
        )

    def test_a_restored_cluster_and_its_original_prune_only_their_own_backups(self):
        real = self.control("backup", ADDRESS)
        drill = self.enterContext(ChatCluster(1))
        self.control("restore", ADDRESS, cluster=drill)
        drill.start()
        first = self.control("backup", ADDRESS, "--keep", "1", cluster=drill)
        rows = self.control("backups", ADDRESS)
        self.assertEqual([row["address"] for row in rows], [real["address"], first["address"]])
        self.assertIsNone(rows[0]["series_restored_at"])
        self.assertTrue(real["time"] < rows[1]["series_restored_at"] < first["time"] + 60_000)
        made = [
            self.control("backup", ADDRESS, "--keep", "1", cluster=cluster)
            for cluster in (self.cluster, drill)
        ]
        self.assertEqual(sum("/begun-by-" in key for key in self.bucket.objects), 2)
        self.assertEqual([backup["series"] for backup in made], [real["series"], first["series"]])
        self.assertEqual(self.listed(), [backup["address"] for backup in made])
        self.assertIn("2 series", self.control("restore", ADDRESS, "--check", status=1))

    def restore_and_back_up(self, address):
        with ChatCluster(1) as cluster:
            self.control("restore", address, cluster=cluster)
            cluster.start()
            return self.control("backup", ADDRESS, cluster=cluster)

    def test_a_drill_that_has_the_newest_backup_is_not_chosen(self):
        real = self.control("backup", ADDRESS)
        drill = self.restore_and_back_up(ADDRESS)
        self.assertTrue(drill["new_series"])
        new = self.enterContext(ChatCluster(1))
        said = self.control("restore", ADDRESS, cluster=new, status=1)
        advice, first, second = said.splitlines()[:3]
        self.assertIn("2 series of backups. Repeat the command with the address", advice)
        self.assertEqual([first.split()[0], second.split()[0]], [real["series"], drill["series"]])
        self.assertEqual(["restored at" in line for line in (first, second)], [False, True])
        for option in "--from", "--since":
            said = self.control("erasures", "export", "after a drill", option, ADDRESS, status=1)
            self.assertIn("2 series", said)
        self.assertEqual(self.control("restore", real["series"], cluster=new)["time"], real["time"])
        self.assertEqual(self.control("restore", drill["series"], "--check")["time"], drill["time"])

        oldest = min(key for key in self.bucket.objects if "/manifest-" in key)
        self.bucket.objects[oldest] = b"damaged", self.bucket.objects[oldest][1]
        said = self.control("restore", ADDRESS, "--check", status=1)
        self.assertRegex(said, f"{real['series']} .* unreadable\n  {drill['series']} ")
        folder = oldest.partition("manifest-")[0]
        for key in [key for key in self.bucket.objects if key.startswith(folder)]:
            del self.bucket.objects[key]
        self.assertEqual(self.control("restore", ADDRESS, "--check")["time"], drill["time"])

    def test_a_series_must_be_named_after_the_restore_of_an_older_backup(self):
        older = self.control("backup", ADDRESS)
        self.cluster.post(self.anna, self.chat, 10)
        self.control("backup", ADDRESS)
        self.restore_and_back_up(older["address"])
        self.assertIn("2 series", self.control("restore", ADDRESS, "--check", status=1))

    def hold_until_sixteen_run(self, held_method):
        """Answers the first 16 such requests for attachments only when all have arrived."""
        barrier, numbers = threading.Barrier(16, timeout=20), itertools.count()

        def hold(method, key):
            if method == held_method and "/attachment-" in key and next(numbers) < 16:
                barrier.wait()

        self.bucket.fault = hold
        return lambda: next(numbers) >= 16 and not barrier.broken

    def test_sixteen_transfers_run_at_a_time_in_each_direction(self):
        cluster = self.enterContext(ChatCluster(1, shards=1))
        cluster.start()
        files = uploads.Files(cluster, cluster.register("anna")["token"])
        for _ in range(20):
            files.upload(random.randbytes(9000))
        have_met = self.hold_until_sixteen_run("PUT")
        self.control("backup", ADDRESS, cluster=cluster)
        self.assertTrue(have_met())
        self.assertFalse(self.bucket.was_asked_to_continue)
        have_met = self.hold_until_sixteen_run("GET")
        self.control("restore", ADDRESS, "--check")
        self.assertTrue(have_met())

        # What an interrupted first backup has left long ago.
        names = [key.split("/")[-1] for key in self.bucket.objects if "/attachment-" in key]
        old = {f"a/chat/20200101T000000.000Z/{name}" for name in names}
        self.bucket.objects |= dict.fromkeys(old, (b"", "2020-01-01T00:00:00.000Z"))
        have_met = self.hold_until_sixteen_run("DELETE")
        self.control("backup", ADDRESS, "--keep", "9", cluster=cluster)
        self.assertTrue(have_met())
        self.assertEqual(old & self.bucket.objects.keys(), set())

    def test_the_host_can_name_the_bucket_and_the_default_region_counts(self):
        self.bucket.is_named_in_host, self.bucket.region = True, "moon"
        self.assertIn("put {bucket} into", self.control("backups", "s3://localhost", status=1))
        self.bucket.environment |= {
            "AWS_ENDPOINT_URL": f"http://{{bucket}}:{self.bucket.server_port}",
            "AWS_DEFAULT_REGION": "moon",
        }
        self.control("backup", "s3://localhost/chat")
        self.control("restore", "s3://localhost/chat", "--check")
        self.assertEqual({key.split("/")[0] for key in self.bucket.objects}, {"chat"})

    def test_a_role_gets_a_key_and_replaces_it_when_it_expires(self):
        bucket, token = self.bucket, self.cluster.folder / "pod token"
        url = bucket.environment["AWS_ENDPOINT_URL"]
        bucket.environment = {
            "AWS_ENDPOINT_URL": url,
            "AWS_ENDPOINT_URL_STS": url,
            "AWS_ROLE_ARN": "arn:role/backup",
            "AWS_WEB_IDENTITY_TOKEN_FILE": str(token),
        }
        self.assertIn("cannot read the token", self.control("backups", ADDRESS, status=1))
        # `control` checks that no message repeats a token that stands in the place of its file.
        self.control("backups", ADDRESS, status=1, AWS_WEB_IDENTITY_TOKEN_FILE=bucket.pod_token)
        for text, cause in [
            ("", "is empty"),
            ("a" * 99_999, "at most 16 KiB"),
        ]:
            token.write_text(text)
            self.assertIn(cause, self.control("backups", ADDRESS, status=1))
        token.write_text("secret-of-another-pod")
        said = self.control("backups", ADDRESS, "--timeout", "0.1", status=1)
        self.assertRegex(said, "in several attempts: .* no key for AWS_ROLE_ARN")
        token.write_text(bucket.pod_token + "\n")
        failures = [refusal(400, "IDPCommunicationError"), refusal(400, "InvalidIdentityToken")]
        bucket.fault = lambda *_: failures and failures.pop()
        self.control("backups", ADDRESS)

        def expire(method, key):
            if method == "PUT" and "/manifest-" in key:
                bucket.session_token, bucket.pod_token = None, "secret-of-the-pod+2"
                token.write_text(bucket.pod_token)

        bucket.fault = expire
        self.control("backup", ADDRESS)
        self.assertEqual(bucket.issued_count, 3)

    def test_a_manifest_that_the_bucket_drops_fails_the_backup(self):
        first = self.control("backup", ADDRESS)["address"]
        self.bucket.fault = lambda method, key: (
            (200, b"") if method == "PUT" and "/manifest-" in key else None
        )
        self.assertIn("does not list manifest", self.control("backup", ADDRESS, status=1))
        self.assertEqual(self.listed(), [first])

    def test_an_answer_that_trickles_is_given_up(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))

        def trickle():
            while server.fileno() >= 0:
                with contextlib.suppress(OSError), server.accept()[0] as connection:
                    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 999999\r\n\r\n")
                    while connection.send(b" "):
                        give_way()

        threading.Thread(target=trickle, daemon=True).start()
        url = f"http://127.0.0.1:{server.getsockname()[1]}"
        said = self.control("backups", ADDRESS, "--timeout", "0.1", status=1, AWS_ENDPOINT_URL=url)
        # A busy machine may cause a true silence.
        self.assertRegex(said, "in several attempts: (the transfer is too slow|timed out)")

    def test_a_list_of_erasures_comes_from_a_bucket_and_is_kept_there(self):
        self.cluster.delete(self.anna, self.chat, self.cluster.post(self.anna, self.chat, 10))
        self.control("backup", ADDRESS)
        file = ADDRESS + "/erasures"
        self.assertEqual(
            self.control("erasures", "export", file, "--from", ADDRESS)["deleted_messages"], 1
        )
        self.assertEqual(self.control("erasures", "apply", file)["unchanged"], 1)
        self.assertEqual(
            self.control("erasures", "export", "list", "--since", ADDRESS)["deleted_messages"], 0
        )

    def test_a_failing_bucket_ends_the_backup_with_the_cause(self):
        first = self.control("backup", ADDRESS)["address"]
        before = dict(self.bucket.objects)
        for cause, answer in [
            ("the bucket is full (507 StorageFull: No & no.)", refusal(507, "StorageFull")),
            ("the object is archived", refusal(403, "InvalidObjectState")),
            ("keys have no permission", refusal(403, "AccessDenied")),
            ("does not list", (200, b"")),
        ]:
            self.cluster.post(self.anna, self.chat, 10)
            self.bucket.fault = lambda method, _, answer=answer: answer if method == "PUT" else None
            self.assertIn(cause, self.control("backup", ADDRESS, "--keep", "1", status=1))
        self.assertIn(
            "refuses the keys", self.control("backup", ADDRESS, status=1, AWS_ACCESS_KEY_ID="ben")
        )
        self.assertIn("no such bucket", self.control("backup", "s3://other", status=1))
        self.bucket.fault = lambda *_: (200, b"<html></html>")
        self.assertIn("no listing", self.control("backup", ADDRESS, status=1))
        self.assertEqual(self.bucket.objects, before)

        failures = [refusal(500, "InternalError")] * 4
        self.bucket.fault = lambda method, _: (
            refusal(403, "AccessDenied") if method == "DELETE" else failures and failures.pop()
        )
        self.assertIn("is complete, but", self.control("backup", ADDRESS, "--keep", "1", status=1))
        self.assertEqual(self.listed()[:-1], [first])

    def test_a_restore_outlasts_throttling_and_says_so(self):
        self.control("backup", ADDRESS)
        failures = [refusal(503, "SlowDown")] * 8
        self.bucket.fault = lambda _, key: "/manifest-" in key and failures and failures.pop()
        self.control("restore", ADDRESS, "--check", "--timeout", "2")
        self.assertRegex(self.warnings, "SlowDown.*Trying again for up to")
        self.bucket.fault = lambda _, key: key and refusal(403, "AccessDenied")
        self.assertIn("s3:ListBucket", self.control("restore", ADDRESS, "--check", status=1))

    def test_a_backup_warns_of_a_rule_unless_that_spares_current_objects(self):
        announcement = 'expiry-date="Sat, 01 May 2100 00:00:00 GMT", rule-id="old"'
        self.bucket.fields = {"x-amz-expiration": announcement, "x-amz-version-id": "v1"}
        rule = "<Rule><ID>old</ID><{0}Expiration><{1}Days>7</{1}Days></{0}Expiration></Rule>"
        current, noncurrent = rule.format("", ""), rule.format("NoncurrentVersion", "Noncurrent")
        elsewhere = current.replace("<ID>", "<Prefix>logs/</Prefix><ID>")
        for rules, warning in [
            ((200, (noncurrent + current).encode()), announcement),
            (refusal(403, "AccessDenied"), "s3:GetLifecycleConfiguration"),
            ((200, (noncurrent + elsewhere).encode()), None),
        ]:
            self.bucket.rules = rules
            self.control("backup", ADDRESS)
            self.assertIn(warning or "", self.warnings)
            self.assertEqual("remove that rule" in self.warnings, bool(warning))

    def test_a_backup_reads_its_oldest_files_although_the_listing_shows_no_archive(self):
        self.control("backup", ADDRESS)
        archived = refusal(403, "InvalidObjectState")
        self.bucket.fault = lambda _, key: archived if "/attachment-" in key else None
        self.assertIn("archived", self.control("backup", ADDRESS, status=1))

    def test_a_backup_outlasts_the_failure_of_a_proxy(self):
        failures = [(522, b"")]
        self.bucket.fault = lambda *_: failures.pop() if failures else None
        self.control("backup", ADDRESS)
        self.assertEqual(failures, [])

    def test_an_archived_file_fails_the_backup_and_is_not_missing(self):
        self.bucket.name, address = "my_backups", "s3://my_backups/chat"
        self.control("backup", address)
        self.bucket.archived = {key for key in self.bucket.objects if "/attachment-" in key}
        self.assertRegex(self.control("backup", address, status=1), "attachment-.* is archived")
        (row,) = self.control("backups", address, status=1)
        self.assertEqual((row["missing_files"], row["archived_files"]), (0, 1))

    def test_a_backup_that_another_one_overtakes_deletes_nothing_more(self):
        for _ in range(2):
            self.control("backup", ADDRESS)

        def overtake(method, _):
            if method == "DELETE":
                self.cluster.order("backup", self.cluster.folder / "folder")

        self.bucket.fault = overtake
        self.assertIn("no node confirms", self.control("backup", ADDRESS, "--keep", "1", status=1))
        self.assertEqual(len(self.listed()), 2)

    def test_missing_and_damaged_objects_are_named(self):
        self.control("backup", ADDRESS)
        key = next(key for key in self.bucket.objects if "/history-" in key)
        content, time = self.bucket.objects[key]
        self.bucket.objects[key] = content[::-1], time
        self.assertIn(
            key.split("/")[-1] + " is damaged",
            self.control("restore", ADDRESS, "--check", status=1),
        )
        del self.bucket.objects[key]
        self.assertIn("lacks the file", self.control("restore", ADDRESS, "--check", status=1))
        self.assertEqual(self.control("backups", ADDRESS, status=1)[0]["missing_files"], 1)
        self.control("backup", ADDRESS)
        self.control("restore", ADDRESS, "--check")

    def test_wrong_addresses_and_variables_are_refused_before_any_request(self):
        requests = []
        self.bucket.fault = lambda *request: requests.append(request)
        for text, words, variables in [
            ("a bucket's name", ["s3://_/chat"], {}),
            ("a bucket's name", ["s3://anna:secret-of-anna@backups"], {}),
            ("s3://BUCKET/PREFIX", ["gs://backups/chat"], {}),
            ("s3://BUCKET/PREFIX", ["s3:/backups/chat"], {}),
            ("the prefix has", ["s3://backups/../chat"], {}),
            ("chooses its series", [ADDRESS + "/20260302T090000.000Z"], {}),
            ("from 1 to", [ADDRESS, "--keep", "0"], {}),
            ("need a bucket", ["folder", "--keep", "3"], {}),
            ("set AWS_ENDPOINT_URL", [ADDRESS], {"AWS_ENDPOINT_URL": ""}),
            ("must be http", [ADDRESS], {"AWS_ENDPOINT_URL": "127.0.0.1"}),
            ("one word", [ADDRESS], {"AWS_SESSION_TOKEN": "secret-of\nthe-token"}),
        ]:
            self.assertIn(text, self.control("backup", *words, status=2, **variables))
        self.assertEqual((requests, list(self.cluster.folder.glob("*:"))), ([], []))
