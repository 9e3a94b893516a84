"""An app's server manages the chats of its orders with a key, and is a member of none."""

import http.client
import json
import unittest

from harness.apps import running_hook
from harness.nodes import PASSWORD, Cluster, message


class ManagedChats(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.hook = cls.enterClassContext(running_hook())
        url = f"http://127.0.0.1:{cls.hook.server_port}/"
        hooks = [{"name": "app", "url": url, "events": ["notify"]}]
        accounts = {"passwordHashCost": 1, "reach": "shared_chat"}
        sections = {"accounts": accounts, "gateway": {"messagesPerSecond": 0}, "hooks": hooks}
        cls.cluster = cls.enterClassContext(Cluster(1, shards=1, **sections))
        cls.cluster.start()
        cls.key = cls.cluster.order("key", "create", "shop", "--may", "chats,read,write,members")

    def setUp(self):
        self.node = http.client.HTTPConnection("a")
        self.node.sock, self.node.auto_open = self.cluster.connect("client"), False
        self.addCleanup(self.node.close)

    def call(self, caller, line, body=None, status=200):
        headers = {"Authorization": f"Bearer {caller['token']}"} if caller else {}
        self.node.request(*line.split(), body and json.dumps(body).encode(), headers)
        response = self.node.getresponse()
        answer = json.loads(response.read() or "null")
        self.assertEqual(response.status, status, answer)
        return answer

    def order(self, *names):
        """The path of a new group without an owner, and its members."""
        users = []
        for name in names:
            account = {"name": name, "password": PASSWORD}
            self.call(None, "POST /v1/users", account, 201)
            users.append(self.call(None, "POST /v1/sessions", account, 201))
        group = {"kind": "group", "members": [user["user"] for user in users]}
        return "/v1/chats/" + self.call(self.key, "POST /v1/chats", group, 201)["chat"], *users

    def test_clients_learn_that_only_the_app_creates_chats(self):
        self.assertEqual(self.call(None, "GET /v1/logins")["reach"], "shared_chat")

    def test_the_message_of_a_bot_that_is_no_member_counts_like_any_other(self):
        chat, anna = self.order("anna")
        push = {"provider": "apns", "token": "740f"}
        self.call(anna, f"PUT /v1/devices/{anna['device']}/push", push, 204)
        seq = self.call(self.key, f"POST {chat}/messages", {"text": "Shipped"}, 201)["seq"]
        page = self.call(anna, "GET /v1/chats")
        row = page["chats"][0]
        self.assertEqual((row["unread"], row["members_count"]), (1, 1))
        self.assertEqual(row["last"]["from"], self.key["user"])
        self.assertTrue(self.call(anna, f"GET /v1/users/{self.key['user']}")["bot"])
        while b"Shipped" not in self.hook.posts.get(timeout=60)[1]:
            continue
        report = {"chat": row["chat"], "seq": seq, "reason": "spam"}
        self.call(anna, "POST /v1/reports", report, 201)
        self.assertEqual(self.cluster.order("reports")["reports"][0]["user"], self.key["user"])

        self.call(anna, f"DELETE {chat}/members/{anna['user']}")
        self.assertEqual(self.call(self.key, f"GET {chat}/members")["members"], [])
        self.call(self.key, f"PUT {chat}/members/{anna['user']}", {"role": "member"})
        self.call(anna, f"POST {chat}/messages", message("One more question"), 201)
        self.assertEqual(self.call(self.key, f"GET {chat}")["last"]["text"], "One more question")

    def test_an_admin_removes_all_messages_of_a_banned_user_page_by_page(self):
        chat, ben, cleo = self.order("ben", "cleo")
        self.call(self.key, f"PUT {chat}/members/{ben['user']}", {"role": "admin"})
        self.call(ben, f"POST {chat}/messages", message("Welcome"), 201)
        for _ in range(120):
            self.call(cleo, f"POST {chat}/messages", message("Spam"), 201)
        self.call(ben, f"DELETE {chat}/members/{cleo['user']}?ban=true")

        line = f"DELETE {chat}/messages?from={cleo['user']}"
        first = self.call(ben, line)
        self.assertEqual(first["removed"], 100)
        self.assertEqual(self.call(ben, f"{line}&before={first['before']}"), {"removed": 20})
        shown = self.call(self.key, f"GET {chat}/messages?only=messages&limit=200")["entries"]
        self.assertEqual([entry["text"] for entry in shown if "deleted" not in entry], ["Welcome"])
        self.assertEqual(self.call(ben, f"DELETE {chat}/messages", status=400)["field"], "from")
