"""A deleted chat is gone for its members, for its app, on the disks, and after a restore."""

import json
import unittest

from harness.apps import running_hook
from harness.chatting import ChatCluster
from harness.nodes import attempts
from harness.people import Caller, Device, Person, server_key


def files_with(cluster, text):
    """The names of the files of all nodes that have the text."""
    found = []
    for file in cluster.folder.glob("state/n*/**/*"):
        try:
            if file.is_file() and text in file.read_bytes():
                found.append(file.name)
        except FileNotFoundError:
            # The node has replaced it meanwhile, so another look is needed.
            found.append(file.name)
    return found


class DeletedChats(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.hook = cls.enterClassContext(running_hook())
        url = f"http://127.0.0.1:{cls.hook.server_port}/"
        hooks = [{"name": "app", "url": url, "events": ["leave"], "externalIDs": True}]
        cls.cluster = cls.enterClassContext(ChatCluster(3, hooks=hooks))
        cls.cluster.start()
        cls.key = server_key(cls.cluster, "chats,read,write,members")

    def setUp(self):
        self.anna, self.ben = Person(self.cluster, "anna"), Person(self.cluster, "ben", node=1)

    def await_leave(self, chat):
        while True:
            for event in json.loads(self.hook.posts.get(timeout=30)[1])["events"]:
                if event["entry"]["chat"] == chat:
                    return event

    def test_the_owner_deletes_a_group_and_a_member_still_reports_it(self):
        anna, ben = self.anna, self.ben
        chat = anna.group(ben)
        path = f"/v1/chats/{chat}"
        seq = anna.post(chat, "an insult")
        code = anna.call("POST", f"{path}/invites", {"uses": 5})["invite"]
        phone = Device(ben)
        shown = [person.call("GET", path).get("deletable") for person in (anna, ben)]
        self.assertEqual(shown, [True, None])
        self.assertEqual(ben.error("DELETE", path), "not_allowed")

        self.assertEqual(anna.attempt("DELETE", path), (204, {}))
        phone.until(op="chat", chat=chat, change="removed")
        for caller in anna, ben, self.key:
            for rest in "", "/messages", "/members", "/receipts", "/bans", "/invites":
                self.assertEqual(caller.error("GET", path + rest), "not_found", rest)
            self.assertEqual(caller.error_of_post(chat, "again"), "not_found")
            self.assertEqual(caller.error("DELETE", path), "not_found")
        self.assertEqual(ben.error("POST", f"/v1/invites/{code}"), "not_found")
        self.assertEqual(ben.call("GET", "/v1/chats")["chats"], [])
        ben.call("POST", "/v1/reports", {"chat": chat, "seq": seq, "reason": "abuse"})
        self.assertIn("an insult", json.dumps(self.cluster.control("reports")))

    def test_an_app_deletes_its_order_and_a_purge_takes_all_texts(self):
        anna, key = self.anna, self.key
        order = {"kind": "group", "members": [self.ben.id], "external": "order/1"}
        secrets = {"title": "secret title", "data": {"note": "secret data"}}
        for_anna = {"On-Behalf-Of": anna.id}
        chat = key.call("POST", "/v1/chats", order | secrets, for_anna)["chat"]
        seq = anna.post(chat, "secret text", attachments=[anna.upload(b"secret file")])
        self.ben.post(chat, "secret reply", thread=seq)
        self.assertNotIn("deletable", anna.call("GET", f"/v1/chats/{chat}"))
        self.assertEqual(anna.error("DELETE", f"/v1/chats/{chat}"), "not_allowed")

        key.call("DELETE", "/v1/chats/ext:order%2F1")
        self.assertNotEqual(key.call("POST", "/v1/chats", order, for_anna)["chat"], chat)
        event = self.await_leave(chat)
        self.assertEqual(event["external"]["chat"], "order/1")
        self.assertEqual(sorted(event["entry"]["users"]), sorted([anna.id, self.ben.id]))
        self.assertIs(event["entry"]["chat_deleted"], True)
        self.assertTrue(files_with(self.cluster, b"secret t"))
        self.cluster.control("storage", "purge")
        for _ in attempts("disks without the chat's texts"):
            if not files_with(self.cluster, b"secret "):
                break

    def test_a_purge_frees_an_order_and_a_device_that_was_away_learns_of_it(self):
        order = {"kind": "group", "members": [self.ben.id], "external": "freed-order"}
        chat = self.key.call("POST", "/v1/chats", order)["chat"]
        self.ben.post(chat, "where is it?")
        cursor = self.ben.call("GET", "/v1/chats")["cursor"]
        self.key.call("DELETE", f"/v1/chats/{chat}")
        self.assertEqual(self.await_leave(chat)["external"]["chat"], "freed-order")
        for _ in attempts("disks without the external id"):
            self.cluster.control("storage", "purge")
            if not files_with(self.cluster, b"freed-order"):
                break
        page = self.ben.call("GET", f"/v1/chats?cursor={cursor}")
        self.assertFalse(page.get("reset"))
        self.assertIn(chat, [change.get("chat") for change in page["changes"]])
        self.assertEqual(page["chats"], [])
        self.assertEqual(self.key.error("DELETE", f"/v1/chats/{chat}"), "not_found")
        repeat = self.cluster.control("chat", "delete", chat, "--accept-loss")
        self.assertEqual(repeat["outcome"], "unchanged")

    def test_an_app_deletes_a_group_that_all_have_left(self):
        order = {"kind": "group", "members": [self.anna.id], "external": "order/2"}
        chat = self.key.call("POST", "/v1/chats", order)["chat"]
        self.anna.post(chat, "thanks")
        self.anna.call("DELETE", f"/v1/chats/{chat}/members/{self.anna.id}")
        self.assertNotIn("chat_deleted", self.await_leave(chat)["entry"])
        self.key.call("DELETE", "/v1/chats/ext:order%2F2")
        entry = self.await_leave(chat)["entry"]
        self.assertEqual((entry["chat_deleted"], entry["users"]), (True, []))
        self.assertEqual(self.key.error("GET", f"/v1/chats/{chat}/messages"), "not_found")

    def test_the_operator_deletes_a_direct_chat_again_after_a_restore(self):
        old, anna = self.cluster, self.anna
        chat = anna.direct(self.ben)
        anna.post(chat, "before the backup")
        old.run("clusterctl", "backup", old.folder / "backup").check_returncode()
        shown = old.run("clusterctl", "chat", "delete", chat)
        self.assertEqual((shown.returncode, anna.error("GET", f"/v1/chats/{chat}")), (1, None))
        self.assertEqual(old.control("chat", "delete", chat, "--accept-loss")["outcome"], "applied")
        unknown = old.run("clusterctl", "chat", "delete", "999", "--accept-loss")
        self.assertIn("the cluster has no such chat", unknown.stderr)
        self.assertNotEqual(anna.direct(self.ben), chat)
        file = old.folder / "erasures"
        summary = old.control("erasures", "export", file, "--since", old.folder / "backup")
        self.assertEqual(summary["deleted_chats"], 1)

        new = self.enterContext(ChatCluster(1))
        new.run("clusterctl", "restore", old.folder / "backup").check_returncode()
        new.start()
        restored = Caller(new, token=new.log_in(anna.name)["token"])
        self.assertIsNone(restored.error("GET", f"/v1/chats/{chat}"))
        result = new.run("clusterctl", "erasures", "apply", file, "--accept-loss")
        self.assertIn(f"delete chat c{chat}: applied", result.stdout)
        self.assertEqual(restored.error("GET", f"/v1/chats/{chat}"), "not_found")
        repeat = new.control("chat", "delete", chat, "--accept-loss")
        self.assertEqual(repeat["outcome"], "unchanged")
