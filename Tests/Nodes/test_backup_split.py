"""A cluster is backed up before and after a split, and restored on other nodes."""

import contextlib
import json
import unittest

from harness import nodes, uploads
from harness.chatting import ChatCluster


class Split(unittest.TestCase):
    def control(self, cluster, *words):
        result = cluster.run("clusterctl", *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def test_backups_lists_and_exports_go_on_after_a_split(self):
        old = self.enterContext(ChatCluster(1, shards=1))
        old.start()
        anna = old.register("anna")
        chats = [old.create(anna) for _ in range(8)]
        uploads.Files(old, anna["token"]).upload(b"a picture" * 100)
        for chat in chats * 2:
            old.post(anna, chat, 3000)
        folder, erasures = old.folder / "backup", old.folder / "erasures"

        for chat in chats:
            old.delete(anna, chat, 2)
        self.control(old, "backup", folder)
        self.control(old, "group", "split", "100", "--wait", "20")
        self.assertEqual(json.loads(self.control(old, "backup", folder, "--json"))["shards"], 2)
        entries = [old.entries(anna, chat) for chat in chats]
        for chat in chats:
            old.delete(anna, chat, 3)
        listed = json.loads(self.control(old, "erasures", "export", erasures, "--json"))
        self.assertEqual(listed["deleted_messages"], 16)
        end = json.loads(self.control(old, "user", "export", "anna").splitlines()[-1])["end"]
        self.assertEqual(end, {"chats": 8, "entries": 40})
        old.kill_all()

        # The file names three groups, and the first of them has ended.
        new = self.enterContext(ChatCluster(2, shards=3, replicas=1))
        self.control(new, "restore", folder)
        new.start()
        anna = new.log_in("anna")
        self.assertEqual([new.entries(anna, chat) for chat in chats], entries)
        groups = json.loads(self.control(new, "groups", "--json"))
        ranges = sorted(row["partitions"] for row in groups if row["kind"] == "messages")
        self.assertEqual(ranges, [[0, 511], [512, 1023]])
        applied = self.control(new, "erasures", "apply", erasures, "--accept-loss")
        self.assertIn("8 applied, 0 pending, 8 unchanged", applied)

    def test_both_successors_purge_what_was_removed_before_and_after_the_split(self):
        cluster = self.enterContext(ChatCluster(1, shards=1))
        cluster.start()
        anna, ben = cluster.register("anna"), cluster.register("ben")
        chats = [cluster.create(anna, ben) for _ in range(8)]

        def say(session, chat, text, **fields):
            body = nodes.message(text) | fields
            cluster.do(session, "POST", f"/v1/chats/{chat}/messages", body)

        def is_on_disk(prefix):
            for _ in nodes.attempts("a look at files that the node does not replace meanwhile"):
                with contextlib.suppress(FileNotFoundError):
                    files = cluster.data(0).glob(prefix + "*")
                    return any(b"QZ-SECRET-XJ" in file.read_bytes() for file in files)

        def remove(deleted, edited):
            for chat in chats:
                cluster.delete(anna, chat, deleted)
                say(anna, chat, "corrected", op="edit", seq=edited)

        for chat in chats:
            for session in [anna] * 4 + [ben]:
                say(session, chat, "QZ-SECRET-XJ")
            cluster.post(anna, chat, 3000)
        remove(2, 3)
        self.assertTrue(is_on_disk("history-"))
        self.control(cluster, "group", "split", "100", "--wait", "20")
        remove(4, 5)
        self.control(cluster, "user", "erase", "ben", "--accept-loss")
        self.control(cluster, "storage", "purge")
        for _ in nodes.attempts("a disk without the removed texts"):
            if not is_on_disk(""):
                break
        for chat in chats:
            self.assertEqual(cluster.entries(anna, chat)[2]["text"], "corrected")

    def membership_groups(self, cluster):
        rows = json.loads(self.control(cluster, "groups", "--json"))
        return sorted(row["partitions"] for row in rows if row["kind"] == "membership")

    def test_accounts_in_several_groups_are_restored_exported_and_erased(self):
        old = self.enterContext(ChatCluster(1, shards=1))
        old.start()
        names = ["anna", "benedikt", "cleo", "dora", "eli", "finn"]
        anna, ben, *others = map(old.register, names)
        folder, erasures = old.folder / "backup", old.folder / "erasures"
        self.control(old, "backup", folder)
        for group in ["1", "100000"]:
            self.control(old, "group", "split", group, "--wait", "20")
        friends, blocked = [ben, *others[:2]], others[2:]
        direct = {}
        for friend in friends:
            old.do(anna, "POST", "/v1/friends", {"user": friend["user"]})
            old.do(friend, "POST", f"/v1/friends/{anna['user']}/accept")
            body = {"kind": "direct", "user": friend["user"]}
            direct[friend["user"]] = old.do(anna, "POST", "/v1/chats", body)["chat"]
        for other in blocked:
            old.do(anna, "PUT", f"/v1/blocks/{other['user']}")
        chat = old.create(ben, anna, *others)
        seq = old.post(ben, chat)
        key = {"token": self.control(old, "key", "create", "shop").strip()}
        blocks = old.do(anna, "GET", "/v1/blocks")
        summary = json.loads(self.control(old, "backup", folder, "--json"))
        self.assertEqual((summary["membership_groups"], summary["shards"]), (3, 1))
        old.kill_all()

        new = self.enterContext(ChatCluster(2, replicas=1))
        self.control(new, "restore", folder)
        new.start()
        self.assertEqual(self.membership_groups(new), [[0, 255], [256, 511], [512, 1023]])
        sessions = {session["user"]: session for session in map(new.log_in, names)}
        anna = sessions[anna["user"]]

        def listed_friends():
            return {row["user"] for row in new.do(anna, "GET", "/v1/friends")["friends"]}

        self.assertEqual(listed_friends(), set(direct))
        self.assertEqual(new.do(anna, "GET", "/v1/blocks"), blocks)
        self.assertEqual(new.sync(anna)[0], {chat, *direct.values()})
        to_anna = {"kind": "direct", "user": anna["user"]}
        for user, known in direct.items():
            self.assertEqual(new.do(sessions[user], "POST", "/v1/chats", to_anna)["chat"], known)
            new.do(sessions[user], "POST", f"/v1/chats/{known}/messages", nodes.message("again"))
        for other in blocked:
            refusal = new.call(sessions[other["user"]], "POST", "/v1/chats", to_anna)[1]
            self.assertEqual(refusal.get("code"), "not_allowed")
        self.assertEqual(new.call(key, "GET", "/v1/users/me")[0], 401)
        self.control(new, "key", "confirm", "shop")
        self.assertEqual(new.do(key, "GET", "/v1/users/me")["name"], "shop")
        minted = json.loads(self.control(new, "token", "issue", "finn", "--json"))
        self.assertEqual(new.do(minted, "GET", "/v1/users/me")["name"], "finn")

        end = json.loads(self.control(new, "user", "export", "benedikt").splitlines()[-1])["end"]
        self.assertEqual(end["chats"], 2)
        self.control(new, "user", "erase", "benedikt", "--accept-loss")
        self.assertEqual(listed_friends(), set(direct) - {ben["user"]})
        self.assertFalse(new.entries(anna, chat)[seq - 1].get("text"))
        self.assertNotIn(new.register("benedikt")["user"], sessions)
        listed = json.loads(self.control(new, "erasures", "export", erasures, "--json"))
        self.assertEqual(listed["erased_users"], 1)
        self.control(new, "token", "void")
        for session in sessions.values():
            self.assertEqual(new.call(session, "GET", "/v1/users/me")[0], 401)
