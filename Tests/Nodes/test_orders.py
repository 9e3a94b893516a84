"""One server key serves a chat for each order, on the default limits."""

import http.client
import json
import unittest

from harness.nodes import PASSWORD, Cluster, attempts, message


class Orders(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(gateway={"attachmentQuotaBytes": 1 << 20}))
        cls.cluster.start()
        cls.key = cls.create_key("shop", "chats,read,write,members")
        cls.plain_key = cls.create_key("agent", "read,write,members")

    @classmethod
    def create_key(cls, name, rights):
        return cls.cluster.order("key", "create", name, "--may", rights)

    def setUp(self):
        self.node = http.client.HTTPConnection(*self.cluster.address("client"), timeout=60)
        self.addCleanup(self.node.close)

    def ask(self, caller, line, body=None, **headers):
        headers["Authorization"] = f"Bearer {caller['token']}"
        self.node.request(*line.split(), body and json.dumps(body).encode(), headers)
        response = self.node.getresponse()
        return response.status, json.loads(response.read() or "null")

    def call(self, caller, line, body=None, status=200, **headers):
        found, answer = self.ask(caller, line, body, **headers)
        self.assertEqual(found, status, answer)
        return answer

    def person(self, name):
        account = {"name": name, "password": PASSWORD}
        self.cluster.ask("/v1/users", "none", account, "client")
        return json.loads(self.cluster.ask("/v1/sessions", "none", account, "client")[1])

    def group(self, creator, *members):
        body = {"kind": "group", "members": [member["user"] for member in members]}
        return "/v1/chats/" + self.call(creator, "POST /v1/chats", body, 201)["chat"]

    def test_one_connection_opens_more_orders_than_a_person_may_in_a_day(self):
        def create(order, status):
            body = {"kind": "group", "members": [], "external": f"order-{order}"}
            headers = {"Idempotency-Key": f"key-{order}"}
            return self.call(self.key, "POST /v1/chats", body, status, **headers)["chat"]

        chats = [create(order, 201) for order in range(1100)]
        self.assertEqual([create(0, 200), create(1099, 200)], [chats[0], chats[-1]])

    def test_a_revoked_or_invented_key_keeps_the_rate_of_a_connection(self):
        revoked = self.create_key("former", "read")
        self.call(revoked, "GET /v1/users/me")
        self.cluster.order("key", "revoke", "former")
        for key in revoked, {"token": "rk_" + "A" * 43}:
            self.node.close()
            statuses = (self.ask(key, "GET /v1/users/me")[0] for _ in range(5000))
            self.assertEqual(next((status for status in statuses if status != 401), None), 429)

    def test_a_bot_has_no_quota_but_a_user_on_whose_behalf_it_uploads(self):
        upload, user = {"name": "invoice", "size": 1 << 20}, self.person("uma")["user"]
        for _ in range(2):
            self.call(self.key, "POST /v1/attachments", upload, 201)
        for status in 201, 409:
            self.call(self.key, "POST /v1/attachments", upload, status, **{"On-Behalf-Of": user})

    def test_only_a_key_can_repeat_a_removal(self):
        anna, ben = self.person("anna"), self.person("ben")
        callers = [
            (self.key, self.key, {}),
            (self.plain_key, self.plain_key, {}),
            (anna, self.plain_key, {"On-Behalf-Of": anna["user"]}),
        ]
        for creator, key, headers in callers:
            line = f"DELETE {self.group(creator, anna, ben)}/members/{ben['user']}"
            first = self.call(key, line, **headers)
            self.assertEqual(self.call(key, line, **headers), first)
        self.assertEqual(self.call(anna, line, status=409)["code"], "not_member")

    def test_a_frozen_chat_is_read_reported_and_left_but_not_changed(self):
        cleo, dan = self.person("cleo"), self.person("dan")
        chat, threat = self.group(cleo, dan), message("Watch out")
        seq = self.call(dan, f"POST {chat}/messages", threat, 201)["seq"]
        self.assertEqual(self.call(cleo, f"PATCH {chat}", {"frozen": True}, 403)["field"], "frozen")
        frozen = self.call(self.key, f"PATCH {chat}", {"frozen": True})
        self.assertEqual(self.call(self.key, f"PATCH {chat}", {"frozen": True}), frozen)
        row = self.call(dan, "GET /v1/chats")["chats"][0]
        self.assertEqual((row["frozen"], row["last"]["settings"]), (True, {"frozen": True}))

        deletion = {"client_id": message("")["client_id"], "op": "delete", "seq": seq}
        for caller, line, body in [
            (dan, f"POST {chat}/messages", message("Again")),
            (dan, f"POST {chat}/messages", deletion),
            (dan, f"POST {chat}/signals", {"name": "place"}),
            (cleo, f"DELETE {chat}/messages?from={dan['user']}", None),
            (cleo, f"DELETE {chat}/members/{dan['user']}", None),
            (cleo, f"PATCH {chat}", {"title": "Call me"}),
        ]:
            self.assertEqual(self.call(caller, line, body, 403)["message"], "the chat is frozen")
        self.assertEqual(self.ask(dan, f"POST {chat}/messages", threat)[1]["seq"], seq)
        self.call(cleo, f"PUT {chat}/marks", {"read": seq}, 204)
        report = {"chat": row["chat"], "seq": seq, "reason": "spam"}
        self.call(cleo, "POST /v1/reports", report, 201)
        self.call(dan, f"DELETE {chat}/members/{dan['user']}")
        self.call(self.key, f"POST {chat}/messages", {"text": "We are looking into it"}, 201)

        self.call(self.key, f"PATCH {chat}", {"frozen": False})
        self.assertNotIn("frozen", self.call(cleo, f"GET {chat}"))
        self.call(cleo, f"POST {chat}/messages", message("Thanks"), 201)

    def test_moderation_and_the_deletion_of_accounts_go_on_in_a_frozen_chat(self):
        eva, finn, gus = self.person("eva"), self.person("finn"), self.person("gus")
        chat = self.group(eva, finn, gus)
        self.call(finn, f"POST {chat}/messages", message("Watch out"), 201)
        self.call(self.key, f"PATCH {chat}", {"frozen": True})
        self.call(self.plain_key, f"DELETE {chat}/messages?from={finn['user']}")
        self.assertNotIn("Watch out", json.dumps(self.call(gus, f"GET {chat}/messages")))
        self.call(self.key, f"DELETE {chat}/members/{finn['user']}?ban=true")
        self.call(eva, "DELETE /v1/users/me", {"password": PASSWORD}, 204)
        for _ in attempts("the owner's successor"):
            members = self.call(gus, f"GET {chat}/members")["members"]
            if [(one["user"], one["role"]) for one in members] == [(gus["user"], "owner")]:
                break
