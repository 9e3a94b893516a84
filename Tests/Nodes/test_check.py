"""An app checks messages before they are published."""

import hmac
import http.server
import json
import os
import re
import select
import socket
import subprocess
import sys
import threading
import unittest

from harness.nodes import ROOT, Cluster, attempts, free_ports, message
from harness.people import Device, Person, server_key

LONG_TEXT = "\N{GRINNING FACE}" * 50_000
ANSWERS = {
    "change": {"result": "change", "text": "changed", "data": {"by": "app"}},
    "grow": {"result": "change", "text": LONG_TEXT},
    "refuse": {"result": "refuse", "reason": "Not here"},
}


class App(http.server.BaseHTTPRequestHandler):
    """The text chooses the answer. The answer to `hold` waits for the server's `release`."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        (event,) = json.loads(body)["events"]
        self.server.checks.append((event, self.headers["Rookery-Signature"], body))
        self.server.ports.append(self.client_address[1])
        text = event["entry"]["text"]
        if text == "hold":
            self.server.release.wait(60)
        answer = json.dumps(ANSWERS.get(text, {"result": "accept"})).encode()
        self.send_response(403 if text == "fail" else 200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *arguments):
        """The tests look at what arrives."""


def checked_cluster(size, port, **keys):
    hook = {"name": "gate", "url": f"http://127.0.0.1:{port}/", "events": ["check"]}
    return Cluster(size, shards=1, hooks=[hook | keys], gateway={"messagesPerSecond": 0})


def await_problem(cluster):
    for _ in attempts("check_failing"):
        for problem in cluster.control("problems"):
            if problem["code"] == "check_failing":
                return problem["what"]


class Checks(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.app = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), App))
        cls.app.checks, cls.app.ports, cls.app.release = [], [], threading.Event()
        threading.Thread(target=cls.app.serve_forever, daemon=True).start()
        cls.addClassCleanup(cls.app.shutdown)
        keys = {"timeoutMilliseconds": 5000, "externalIDs": True}
        cluster = checked_cluster(3, cls.app.server_port, **keys)
        cls.cluster = cls.enterClassContext(cluster)
        cls.cluster.start()
        cls.anna, cls.ben = Person(cls.cluster, "anna"), Person(cls.cluster, "ben", node=1)

    def setUp(self):
        self.app.checks.clear()
        self.app.ports.clear()
        self.chat = self.anna.group(self.ben)
        self.path = f"/v1/chats/{self.chat}/messages"

    def texts(self):
        return [entry["text"] for entry in self.ben.page(self.chat)["entries"] if "text" in entry]

    def test_the_event_is_signed_and_connections_stay_open(self):
        drafts = [message(text) for text in ["one", "two", "three"]]
        for draft in drafts:
            self.assertNotIn("changed", self.anna.call("POST", self.path, draft))
        event, signature, body = self.app.checks[0]
        entry = {"chat": self.chat, "from": self.anna.id, "kind": "message"} | drafts[0]
        name = f"check-{self.chat}-{self.anna.id}-{entry['client_id']}"
        self.assertEqual(event, {"event": name, "kind": "check", "entry": entry, "external": {}})
        time, code = signature.split(".")
        secret = (self.cluster.secrets / "hook-gate").read_bytes().strip()
        self.assertEqual(code, hmac.digest(secret, f"{time}.".encode() + body, "sha256").hex())
        self.assertEqual((self.texts(), len(set(self.app.ports))), (["one", "two", "three"], 1))

    def test_members_get_only_the_changed_message_and_a_repeat_is_not_checked(self):
        device, draft = Device(self.ben), message("change")
        receipt = self.anna.call("POST", self.path, draft)
        entry = device.until(op="entry", chat=self.chat, seq=receipt["seq"])
        self.assertEqual((entry["text"], entry["data"]), ("changed", {"by": "app"}))
        self.assertTrue(receipt["changed"] and entry["changed"])
        self.anna.node = 2
        self.addCleanup(setattr, self.anna, "node", 0)
        repeat = self.anna.call("POST", self.path, draft)
        self.assertEqual([repeat[key] for key in ["seq", "duplicate", "changed"]], [2, True, True])
        self.assertEqual(len(self.app.checks), 1)
        self.anna.post(self.chat, "grow")
        self.assertEqual(self.texts(), ["changed", LONG_TEXT])

    def test_no_way_in_passes_the_check(self):
        device, seq = Device(self.anna), self.anna.post(self.chat, "first")
        request = self.anna.direct(Person(self.cluster, "stranger"))
        poll = "/v1/poll/" + self.anna.call("POST", "/v1/poll", {"op": "hello"})["session"]
        frame = {"op": "send", "id": "polled", "chat": self.chat} | message("refuse")
        self.anna.call("POST", poll, {"frames": [frame]})
        answers = [
            self.anna.attempt("POST", self.path, message("refuse"))[1],
            device.ask(op="send", chat=self.chat, **message("refuse")),
            device.ask(op="send", chat=request, **message("refuse")),
            device.ask(op="send", chat=self.chat, thread=seq, **message("refuse")),
            device.ask(op="edit", chat=self.chat, seq=seq, **message("refuse")),
            device.ask(op="call", method="POST", path=self.path, body=message("refuse")),
        ]
        polled = {"ack": 0, "frames": []}
        while not (found := [one for one in polled["frames"] if one.get("id") == "polled"]):
            polled = self.anna.call("GET", f"{poll}?ack={polled['ack']}")
        for answer in answers + found:
            shown = [answer.get(key) for key in ["code", "reason", "message"]]
            self.assertEqual(shown, ["not_allowed", "Not here", "Not here"])
        self.assertEqual(self.texts(), ["first"])

    def test_keys_and_strangers_do_not_reach_the_app(self):
        key = server_key(self.cluster, "write")
        key.call("POST", self.path, message("refuse"), {"On-Behalf-Of": self.anna.id})
        own = key.call("POST", "/v1/chats", {"kind": "group", "members": []})["chat"]
        key.call("POST", f"/v1/chats/{own}/messages", {"text": "refuse"})
        self.assertEqual(Device(key).ask(op="send", chat=own, **message("refuse"))["op"], "ok")
        self.assertEqual(self.anna.error_of_post(own, "hello"), "not_found")
        self.assertEqual((self.texts(), self.app.checks), (["refuse"], []))

    def test_the_event_names_the_apps_chat(self):
        body = {"kind": "group", "members": [self.anna.id], "external": "order/17"}
        chat = server_key(self.cluster, "chats,members").call("POST", "/v1/chats", body)["chat"]
        self.anna.post(chat, "hello")
        self.assertEqual(self.app.checks[0][0]["external"], {"chat": "order/17"})

    def test_only_an_accepted_message_shares_its_file(self):
        file = self.anna.upload(b"map")
        refusal = self.anna.error_of_post(self.chat, "refuse", attachments=[file])
        self.assertEqual((refusal, self.ben.download(file)[0]), ("not_allowed", 404))
        self.anna.post(self.chat, "change", attachments=[file], mentions=[self.ben.id])
        self.assertEqual(self.ben.download(file), (200, b"map"))

    def test_a_slow_check_holds_up_only_its_chat(self):
        device, other = Device(self.anna), self.anna.group()
        first = message("hold")
        device.send(op="send", id="first", chat=self.chat, **first)
        second = message("next") | {"follows": first["client_id"]}
        device.send(op="send", id="second", chat=self.chat, **second)
        self.assertEqual(device.ask(op="send", chat=other, **message("free"))["op"], "ok")
        self.assertEqual(self.texts(), [])
        self.app.release.set()
        self.assertEqual(device.until(id="second")["op"], "ok")
        self.assertEqual(self.texts(), ["hold", "next"])

    def test_a_failure_makes_the_sender_wait(self):
        answer = Device(self.anna).ask(op="send", chat=self.chat, **message("fail"))
        self.assertEqual((answer["code"], self.texts()), ("overloaded", []))
        self.assertIn("status 403", await_problem(self.cluster))
        self.assertEqual(self.cluster.metrics()['checks_total{result="failed"}'], 1)


class Example(unittest.TestCase):
    def start(self, port, name, **keys):
        """A cluster with the manual's hook of this name, and the manual's server."""
        page = (ROOT / "Sources/Manual/hooks.md").read_text().replace("8091", str(port))
        shown = re.search(rf'{{ name: "{name}".*? }}', page)[0]
        hook = json.loads(re.sub(r"(\w+): ", r'"\1": ', shown))
        cluster = self.enterContext(Cluster(1, shards=1, hooks=[hook | keys]))
        cluster.start()
        program = re.search(r"```python\n(.*?)```", page, re.DOTALL)[1]
        environment = os.environ | {"SECRETS": str(cluster.secrets)}
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        command = [sys.executable, "-u", "-c", program]
        app = self.enterContext(subprocess.Popen(command, env=environment, **pipes))
        self.addCleanup(app.kill)
        app.stdout.readline()
        return cluster, app, page

    def test_the_manuals_hook_prints_a_message_with_the_apps_ids(self):
        cluster, app, page = self.start(next(free_ports()), "app")
        shop = server_key(cluster, "chats,read,write,members,users")
        shop.call("POST", "/v1/users", {"external": "4712"})
        order = {"kind": "group", "external": "order-1042", "members": ["ext:4712"]}
        shop.call("POST", "/v1/chats", order)
        ben = {"On-Behalf-Of": "ext:4712"}
        shop.call("POST", "/v1/chats/ext:order-1042/messages", {"text": "Thanks"}, ben)
        self.assertTrue(select.select([app.stdout], [], [], 60)[0])
        self.assertEqual(app.stdout.readline(), re.search("```text\n(.*?)```", page, re.DOTALL)[1])

    def test_the_manuals_check_decides_until_it_hangs(self):
        port = next(free_ports())
        cluster, app, _ = self.start(port, "gate", onFailure="accept", timeoutMilliseconds=1000)
        anna = Person(cluster, "anna")
        chat = anna.group()
        texts = ["Hello", "Call +49 170 1234567", "Pay at https://pay.example"]
        errors = [anna.error_of_post(chat, text) for text in texts]
        self.assertEqual(errors, [None, None, "not_allowed"])
        app.kill()
        app.wait()
        # This server accepts connections, and never answers.
        with socket.create_server(("127.0.0.1", port)):
            anna.post(chat, texts[2])
        stored = [entry.get("text") for entry in anna.page(chat)["entries"]]
        self.assertEqual(stored, [None, "Hello", "Call [number removed]", texts[2]])
        await_problem(cluster)


if __name__ == "__main__":
    unittest.main()
