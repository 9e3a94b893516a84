"""An app's server names users and chats by its own ids, and attaches data to them."""

import http.client
import json
import unittest
from urllib.parse import quote

from harness.apps import assertion, running_hook
from harness.nodes import Cluster, message


def ext(text):
    return "ext:" + quote(text, safe="")


class AppIDs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.hook = cls.enterClassContext(running_hook())
        hook = {"name": "app", "url": f"http://127.0.0.1:{cls.hook.server_port}/"}
        hook |= {"events": ["message", "leave", "report"], "externalIDs": True}
        accounts = {"appKeys": ["app"], "reach": "everybody"}
        settings = {"accounts": accounts, "controller": {"stepMilliseconds": 100}}
        cls.cluster = cls.enterClassContext(Cluster(1, shards=1, hooks=[hook], **settings))
        cls.cluster.start()
        cls.cluster.split(1)
        cls.key = cls.make_key("shop", "read,write,members,users")
        cls.events = []

    @classmethod
    def make_key(cls, name, rights):
        result = cls.cluster.run("clusterctl", "key", "create", name, "--may", rights, "--json")
        return json.loads(result.stdout)["token"]

    def setUp(self):
        """All calls of a test share a connection, so a repeated head meets what the node kept."""
        self.node = http.client.HTTPConnection("a")
        self.node.sock, self.node.auto_open = self.cluster.connect("client"), False
        self.addCleanup(self.node.close)

    def call(self, status, line, body=None, token=None, user=None):
        headers = {"Authorization": f"Bearer {token or self.key}"}
        headers |= {"On-Behalf-Of": user} if user else {}
        self.node.request(*line.split(), json.dumps(body).encode() if body else b"", headers)
        response = self.node.getresponse()
        answer = response.read().decode()
        self.assertEqual(response.status, status, answer)
        return json.loads(answer or "null")

    def log_in(self, sub):
        secret = (self.cluster.secrets / "app-app").read_bytes().strip()
        body = {"assertion": assertion(secret, sub=sub)}
        self.node.request("POST", "/v1/sessions", json.dumps(body))
        return json.load(self.node.getresponse())

    def external_of_event(self, kind, chat):
        while True:
            for event in self.events:
                if (event["kind"], event["entry"]["chat"]) == (kind, chat):
                    return event["external"]
            self.events += json.loads(self.hook.posts.get(timeout=60)[1])["events"]

    def test_calls_and_events_have_the_ids_and_users_never_see_them(self):
        anna, ben = self.log_in("eu/anna+1"), self.log_in("ben ä")
        order = {"kind": "group", "external": "order/1", "members": ["ext:ben ä"]}
        chat = self.call(201, "POST /v1/chats", order, user="ext:eu%2Fanna+1")["chat"]
        path, as_anna = f"/v1/chats/{ext('order/1')}", {"user": ext("eu/anna+1")}
        draft = {"text": "ext:nobody", "mentions": ["ext:ben ä"]}
        seq = self.call(201, f"POST {path}/messages", draft, **as_anna)["seq"]
        row = self.call(200, "GET /v1/chats/ext%3Aorder%2F1", **as_anna)
        self.assertEqual((row["chat"], row["external"]), (chat, "order/1"))
        self.assertEqual(row["last"]["text"], "ext:nobody")
        self.assertEqual(row["last"]["mentions"], [ben["user"]])
        members = self.call(200, f"GET {path}/members", **as_anna)["members"]
        self.assertEqual(
            {member["user"]: member["external"] for member in members},
            {anna["user"]: "eu/anna+1", ben["user"]: "ben ä"},
        )
        hits = self.call(200, f"GET /v1/search?q=nobody&chat={ext('order/1')}", **as_anna)
        self.assertIn("ext:nobody", json.dumps(hits))
        for rest in "", "/members":
            shown = self.call(200, f"GET /v1/chats/{chat}{rest}", token=ben["token"])
            self.assertNotIn("external", json.dumps(shown))
        self.call(404, f"GET {path}", token=ben["token"])

        report = {"chat": "ext:order/1", "seq": seq, "reason": "spam"}
        self.call(201, "POST /v1/reports", report, user=ben["user"])
        self.call(200, f"DELETE {path}/members/{ext('ben ä')}", **as_anna)
        by_anna = {"chat": "order/1", "from": "eu/anna+1"}
        self.assertEqual(self.external_of_event("message", chat), by_anna)
        self.assertEqual(self.external_of_event("leave", chat), by_anna | {"user": "ben ä"})
        self.assertEqual(
            self.external_of_event("report", chat),
            {"chat": "order/1", "from": "ben ä", "user": "eu/anna+1"},
        )

    def test_a_refusal_names_the_place_of_the_id(self):
        self.log_in("cleo")
        group = {"kind": "group", "members": ["ext:cleo", "ext:nobody"]}
        many = {"kind": "group", "members": [f"ext:{number}" for number in range(1001)]}
        writer = self.make_key("writer", "write,members")
        for status, field, *call in [
            (404, "members", "POST /v1/chats", group),
            (404, "chat", "GET /v1/chats/ext:cleo"),
            (404, "On-Behalf-Of", "GET /v1/chats", None, None, "ext:nobody"),
            (400, "user", "GET /v1/users/ext:"),
            (400, "members", "POST /v1/chats", many),
            (403, "members", "POST /v1/chats", group, writer),
            (403, "On-Behalf-Of", "POST /v1/chats", group, writer, "ext:cleo"),
        ]:
            self.assertEqual(self.call(status, *call)["field"], field, call[0])

    def test_an_id_moves_and_no_connection_keeps_its_earlier_owner(self):
        dora, as_dora = self.log_in("dora"), {"user": "ext:dora"}
        order = {"kind": "group", "external": "order-2", "members": []}
        old = self.call(201, "POST /v1/chats", order, **as_dora)["chat"]
        self.call(201, f"POST /v1/chats/{old}/messages", message("Private"), dora["token"])
        self.call(200, "DELETE /v1/chats/ext:order-2/members/ext:dora", **as_dora)
        manager = self.make_key("manager", "chats,members")
        self.assertEqual(self.call(200, "POST /v1/chats", order, manager)["chat"], old)
        new = self.call(201, "POST /v1/chats", order, manager, **as_dora)["chat"]
        entries = self.call(200, "GET /v1/chats/ext:order-2/messages", **as_dora)["entries"]
        self.assertEqual([(entry["chat"], entry["kind"]) for entry in entries], [(new, "join")])
        self.assertEqual(self.external_of_event("leave", old)["chat"], "order-2")

        self.call(200, "DELETE /v1/chats/ext:order-2/messages?from=ext:dora")
        self.call(204, "DELETE /v1/chats/ext:order-2", token=manager)
        self.call(404, "GET /v1/chats/ext:order-2", **as_dora)
        self.assertEqual(self.external_of_event("leave", new)["chat"], "order-2")

        # Unlinking revokes no token, so only a new look-up can notice it.
        user = dora["user"]
        badge = self.call(201, "POST /v1/users/me/identities", {"external": "badge"}, user=user)
        self.assertEqual(self.call(200, "GET /v1/users/me", user="ext:badge")["user"], user)
        self.cluster.run("clusterctl", "user", "unlink", f"~{user}", badge["id"]).check_returncode()
        self.call(404, "GET /v1/users/me", user="ext:badge")

    def test_only_keys_write_the_data_of_a_chat_and_changes_merge(self):
        emil, as_emil = self.log_in("emil"), {"user": "ext:emil"}
        self.log_in("finn")
        for request in {"kind": "group", "members": []}, {"kind": "direct", "user": "ext:finn"}:
            request |= {"data": {"state": "paid", "total": 4.5}}
            path = "/v1/chats/" + self.call(201, "POST /v1/chats", request, **as_emil)["chat"]
            row = self.call(200, f"GET {path}", token=emil["token"])
            self.assertEqual(row["data"], request["data"])
            change = {"data": {"total": None, "parcel": {"id": "J1"}}}
            self.call(403, f"PATCH {path}", change, emil["token"])
            self.call(200, f"PATCH {path}", change, **as_emil)
            too_long = self.call(400, f"PATCH {path}", {"data": {"note": "x" * 1000}}, **as_emil)
            self.assertEqual(too_long["field"], "data")
            rows = self.call(200, "GET /v1/chats", token=emil["token"])["chats"]
            [row] = [row for row in rows if path == f"/v1/chats/{row['chat']}"]
            merged = {"state": "paid", "parcel": {"id": "J1"}}
            self.assertEqual((row["data"], row["unread"]), (merged, 0))
            self.assertEqual(row["last"]["settings"], {"data": merged})
            self.assertNotIn("body_hash", row["last"])
        group = {"kind": "group", "members": [], "data": {}}
        self.call(403, "POST /v1/chats", group, emil["token"])

    def test_only_keys_change_the_address_of_a_picture(self):
        user = self.call(201, "POST /v1/users", {"external": "portrayed"})["user"]
        token = self.log_in("portrayed")["token"]
        address = "https://app.example/".ljust(1024, "a")
        self.call(204, "PATCH /v1/users/me", {"avatar": address}, user=user)
        self.call(400, "PATCH /v1/users/me", {"avatar": "https://app.example/own"}, token)
        for wrong in address + "a", "http://app.example/a", "https://", "https://a@app.example/":
            self.call(400, "PATCH /v1/users/me", {"avatar": wrong}, user=user)
        self.assertEqual(self.call(200, "GET /v1/users/me", token=token)["avatar"], address)

    def test_only_keys_write_the_data_of_a_user(self):
        new = {"external": "gina", "avatar": "https://app.example/g.png", "data": {"tier": 1}}
        self.call(400, "POST /v1/users", new | {"avatar": "javascript:alert(1)"})
        user = self.call(201, "POST /v1/users", new)["user"]
        token = self.log_in("gina")["token"]
        self.call(403, "PATCH /v1/users/me", {"data": {"tier": 9}}, token)
        self.call(204, "PATCH /v1/users/me", {"data": {"city": "Oslo"}, "about": "Hi"}, user=user)
        too_long = {"data": {"note": "x" * 1010}, "about": "Lost"}
        self.call(400, "PATCH /v1/users/me", too_long, user=user)
        wanted = {"avatar": new["avatar"], "about": "Hi", "data": {"tier": 1, "city": "Oslo"}}
        for path in "me", user:
            profile = self.call(200, f"GET /v1/users/{path}", token=token)
            self.assertEqual({name: profile[name] for name in wanted}, wanted)
        shown = self.cluster.order("user", "show", f"~{user}")
        self.assertEqual((shown["external"], shown["data"]), ("gina", wanted["data"]))
