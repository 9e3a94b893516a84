"""An app's server with accounts of its own, a key and a hook.

With ROOKERY_TRANSCRIPT=1, the first test prints its calls and their answers.
"""

import hmac
import http.client
import http.server
import json
import os
import queue
import threading
import time
import unittest

from harness.apps import Hook, assertion
from harness.nodes import UPGRADE, Cluster, frame, message, read_all


class Apps(unittest.TestCase):
    def setUp(self):
        self.hook = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Hook))
        self.hook.posts = queue.Queue()
        threading.Thread(target=self.hook.serve_forever, daemon=True).start()
        self.addCleanup(self.hook.shutdown)
        url = f"http://127.0.0.1:{self.hook.server_port}/"
        hooks = [{"name": "app", "url": url, "events": ["report"]}]
        accounts = {"passwordHashCost": 1, "openRegistration": False, "appKeys": ["app"]}
        accounts["reach"] = "everybody"
        self.cluster = self.enterContext(Cluster(3, shards=1, accounts=accounts, hooks=hooks))
        self.cluster.start()
        self.connect()
        self.transcript = []

    def connect(self):
        self.nodes = [http.client.HTTPConnection("a") for _ in range(3)]
        for number, node in enumerate(self.nodes):
            node.sock, node.auto_open = self.cluster.connect("client", number), False

    def secret(self, name):
        return (self.cluster.secrets / name).read_bytes().strip()

    def control(self, *arguments):
        result = self.cluster.run("clusterctl", *arguments)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.transcript.append(f"$ clusterctl {' '.join(arguments)}\n{result.stdout}".strip())
        return json.loads(result.stdout) if "--json" in arguments else result.stdout

    def call(self, status, line, body=None, token=None, user=None, node=0):
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        headers |= {"On-Behalf-Of": user} if user else {}
        text = json.dumps(body) if body else ""
        self.nodes[node].request(*line.split(), text.encode(), headers)
        response = self.nodes[node].getresponse()
        answer = response.read().decode()
        behalf = f"   On-Behalf-Of: {user}" if user else ""
        self.transcript.append(f"> {line} {text}{behalf}\n< {response.status} {answer}")
        self.assertEqual(response.status, status, answer)
        return json.loads(answer or "null")

    def log_in(self, status=201, **claims):
        body = {"assertion": assertion(self.secret("app-app"), **claims)}
        return self.call(status, "POST /v1/sessions", body, node=1)

    def audit(self, last):
        """The entries, the oldest first, once the one with this action is committed."""
        end = time.monotonic() + 60
        while True:
            entries = json.loads(self.cluster.run("clusterctl", "audit", "--json").stdout)["entries"]
            if any(entry["action"] == last for entry in entries):
                return entries[::-1]
            self.assertLess(time.monotonic(), end, entries)

    def test_an_app_creates_users_posts_as_a_bot_gets_a_report_and_bans_somebody(self):
        shop = self.control("key", "create", "shop", "--may", "read,members,users", "--json")
        key, picture = shop["token"], "https://app.example/anna.jpg"
        anna = self.log_in(sub="4711", name="Anna Berg", avatar=picture)
        ben = self.call(201, "POST /v1/users", {"external": "4712", "display_name": "Ben"}, key)
        ben |= self.log_in(sub="4712") | {"created": ben["user"]}
        self.assertEqual(ben["user"], ben["created"])
        self.call(404, f"GET /v1/users/{anna['user']}", token=ben["token"])
        found = self.call(200, "GET /v1/users?external=4712", token=key)["users"]
        self.assertEqual([(user["user"], user["external"]) for user in found], [("3", "4712")])

        order = {"kind": "group", "external": "order-A-1042", "members": ["3", shop["user"]]}
        chat = self.call(201, "POST /v1/chats", order, key, anna["user"])["chat"]
        self.assertEqual(self.call(200, "POST /v1/chats", order, key, anna["user"])["chat"], chat)
        self.assertEqual(
            self.call(200, f"GET /v1/users/{anna['user']}", token=ben["token"]),
            {"user": "2", "name": "~2", "display_name": "Anna Berg", "avatar": picture},
        )
        messages = f"/v1/chats/{chat}/messages"
        self.call(201, f"POST {messages}", message("Your order has shipped"), key, node=2)
        self.call(403, f"POST {messages}", message("Not Anna's words"), key, anna["user"])
        self.assertTrue(self.call(200, f"GET /v1/users/{shop['user']}", token=ben["token"])["bot"])

        spam = "Cheap watches \x1b[2J"
        seq = self.call(201, f"POST {messages}", message(spam), ben["token"])["seq"]
        complaint = {"chat": chat, "seq": seq, "reason": "spam", "text": "Third time today"}
        number = self.call(201, "POST /v1/reports", complaint, anna["token"])["report"]
        signature, body = self.hook.posts.get(timeout=60)
        self.transcript.append(f"hook: {body.decode()}")
        seconds, code = signature.split(".")
        signed = hmac.digest(self.secret("hook-app"), f"{seconds}.".encode() + body, "sha256")
        self.assertEqual(code, signed.hex())
        [event] = json.loads(body)["events"]
        self.assertEqual(
            (event["kind"], event["report"], event["from"], event["user"], event["entry"]["text"]),
            ("report", number, anna["user"], ben["user"], spam),
        )
        self.assertIn("Cheap watches ?[2J", self.control("reports"))
        self.assertEqual(self.control("reports", "--json")["reports"][0]["entry"], event["entry"])

        member = f"/v1/chats/{chat}/members/{event['user']}"
        self.call(200, f"DELETE {member}?ban=true", None, key, anna["user"])
        self.call(404, f"POST {messages}", message("Again"), ben["token"], node=2)
        self.call(204, "PATCH /v1/users/me", {"disabled": True}, key, event["user"])
        self.call(401, "GET /v1/chats", token=ben["token"], node=2)
        self.log_in(403, sub="4712")

        entries = self.audit("PATCH /v1/users/me disabled=true")
        self.assertEqual(
            [(entry["user"], entry["action"]) for entry in entries if entry.get("key") == "shop"],
            [
                ("1", "POST /v1/users"),
                ("2", "POST /v1/chats"),
                ("2", f"DELETE {member} ban=true"),
                ("3", "PATCH /v1/users/me disabled=true"),
            ],
        )
        self.assertIn("key create --may read,members,users shop", self.control("audit"))
        if os.environ.get("ROOKERY_TRANSCRIPT"):
            print("\n".join(self.transcript))

    def test_a_key_outlives_a_restart_with_new_secrets_and_ends_when_it_is_revoked(self):
        key = self.control("key", "create", "shop").strip()
        self.cluster.stop(0, 1, 2)
        (self.cluster.secrets / "tokens").unlink()
        self.control("secrets", "create")
        self.cluster.start()
        self.connect()
        [listed] = self.control("key", "list", "--json")["keys"]
        self.assertEqual((listed["name"], listed["may"], "token" in listed), ("shop", [], False))
        for node in [0, 1, 2] * 2:
            self.call(200, "GET /v1/users/me", token=key, node=node)
        socket = self.cluster.connect("client", 2)
        socket.sendall(UPGRADE + frame(op="hello", id=1, token=key))
        received = b""
        while b'"welcome"' not in received:
            part = socket.recv(65536)
            self.assertTrue(part, received)
            received += part

        self.assertEqual(self.control("key", "revoke", "shop", "--json"), {"name": "shop"})
        for node in range(3):
            self.call(401, "GET /v1/users/me", token=key, node=node)
        self.assertTrue(read_all(socket).endswith((4003).to_bytes(2)))
        self.assertEqual(self.control("key", "list", "--json"), {"keys": []})
        self.assertNotIn(key, self.cluster.log())

    def test_an_assertion_without_iat_does_not_outlast_a_revocation(self):
        user = self.log_in(sub="revoked")["user"]
        self.control("user", "revoke", f"~{user}", "--json")
        for claims in [{}, {"iat": int(time.time() * 1000)}]:
            refusal = self.log_in(401, sub="revoked", **claims)
            self.assertIn("sign the claim iat", refusal["message"])
        self.assertEqual(self.log_in(sub="revoked", iat=int(time.time()) + 1)["user"], user)

    def test_what_does_not_fit_is_refused_with_its_field(self):
        self.call(403, "POST /v1/users", {"name": "anna", "password": "correct horse"})
        for status, claims in [
            (400, {"sub": "1", "alg": "none"}),
            (400, {"sub": "1", "avatar": "javascript:alert(1)"}),
            (400, {"sub": "1", "exp": time.time() + 7200}),
            (401, {"sub": "1", "exp": time.time() - 60}),
        ]:
            self.assertEqual(self.log_in(status, **claims)["field"], "assertion")
        self.call(401, "POST /v1/sessions", {"assertion": assertion(b"another secret", sub="1")})
        token = self.log_in(sub="1")["token"]
        self.call(401, "POST /v1/sessions", {"name": "~1", "password": "correct horse"})
        for line, body, field in [
            ("PATCH /v1/users/me", {"avatar": "https://app.example/a.jpg"}, "avatar"),
            ("PATCH /v1/users/me", {"avatar": "a" * 65}, "avatar"),
            ("POST /v1/reports", {"user": "1", "reason": "spam"}, "user"),
            ("POST /v1/reports", {"chat": "1", "reason": "spam"}, "seq"),
            ("POST /v1/reports", {"user": "2", "reason": ""}, "reason"),
            ("POST /v1/reports", {"user": "2", "reason": "spam", "text": "é" * 513}, "text"),
        ]:
            self.assertEqual(self.call(400, line, body, token)["field"], field)
        for avatar in ["a-12", ""]:
            self.call(204, "PATCH /v1/users/me", {"avatar": avatar}, token)
            own = self.call(200, "GET /v1/users/me", token=token)
            self.assertEqual(own.get("avatar"), avatar or None)
        for status, arguments, reason in [
            (2, "key create shop --may all", "the rights are"),
            (1, "key create sh/op", "name"),
            (1, "key revoke shop", "no such bot"),
            (2, "audit --actor user", "--actor"),
            (2, "reports --limit 0", "--limit"),
        ]:
            result = self.cluster.run("clusterctl", *arguments.split())
            self.assertEqual((result.returncode, reason in result.stderr), (status, True), result)


if __name__ == "__main__":
    unittest.main()
