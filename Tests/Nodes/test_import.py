"""Exports of three messengers are converted, and imported twice into real nodes."""

import datetime
import http.client
import http.server
import json
import queue
import subprocess
import threading
import unittest
import zipfile

from harness import nodes
from harness.apps import Hook
from harness.histories import Cluster

START_SECONDS = 1_700_000_000
NAMES = ["Anna", "Bén", "Cleo"]
# Seconds, author and text.
MESSAGES = [(START_SECONDS + 600 * n, n % 3, f"line {n} <&>\nof 世界") for n in range(300)]


def write_slack(folder):
    def escaped(text):
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")

    day = [{"ts": f"{at}.000200", "user": f"U{by}", "text": escaped(text)} for at, by, text in MESSAGES]
    day[1] |= {"thread_ts": day[0]["ts"], "reactions": [{"name": "tada", "users": ["U0", "U2"]}]}
    day.append({"ts": "1.0", "user": "U0", "subtype": "channel_join", "text": "joined"})
    with zipfile.ZipFile(folder / "slack.zip", "w") as archive:
        users = [{"id": f"U{number}", "real_name": name} for number, name in enumerate(NAMES)]
        archive.writestr("users.json", json.dumps(users))
        archive.writestr("channels.json", json.dumps([{"id": "C1", "name": "walk", "creator": "U0"}]))
        archive.writestr("walk/2023-11-14.json", json.dumps(day))
    return ["slack", folder / "slack.zip"]


def write_telegram(folder):
    messages = [
        {"id": number + 1, "type": "message", "date_unixtime": str(at), "from": NAMES[by]}
        | {"from_id": f"user{by}", "text": [text[:4], {"type": "bold", "text": text[4:]}]}
        for number, (at, by, text) in enumerate(MESSAGES)
    ]
    messages[1]["reply_to_message_id"] = 1
    chat = {"id": 7, "name": "Walk", "type": "private_group", "messages": messages}
    (folder / "result.json").write_text(json.dumps(chat))
    return ["telegram", folder / "result.json"]


def write_whatsapp(folder):
    lines = [
        f"[{datetime.datetime.fromtimestamp(at, datetime.UTC):%m/%d/%y, %I:%M:%S\u202f%p}] "
        f"{NAMES[by]}: {text}\n"
        for at, by, text in MESSAGES
    ]
    (folder / "Walk.txt").write_text("".join(lines), encoding="utf-8-sig", newline="\r\n")
    return ["whatsapp", folder / "Walk.txt", "--zone", "UTC"]


class Import(unittest.TestCase):
    def setUp(self):
        self.hook = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Hook))
        self.hook.posts = queue.Queue()
        threading.Thread(target=self.hook.serve_forever, daemon=True).start()
        self.addCleanup(self.hook.shutdown)
        url = f"http://127.0.0.1:{self.hook.server_port}/"
        hooks = [{"name": "app", "url": url, "events": ["message", "react", "notify"]}]
        self.cluster = self.enterContext(Cluster(history={"sealBytes": 16384}, hooks=hooks))
        self.cluster.start()
        self.file = self.cluster.folder / "history.jsonl"
        created = self.cluster.run("clusterctl", "key", "create", "t", "--may", "read,write")
        self.key = created.stdout.strip()

    def call(self, method, path, user=None, body=None):
        client = http.client.HTTPConnection(*self.cluster.address("client"), timeout=60)
        self.addCleanup(client.close)
        headers = {"Authorization": f"Bearer {self.key}"} | ({"On-Behalf-Of": user} if user else {})
        client.request(method, path, body and json.dumps(body), headers)
        return json.load(client.getresponse())

    def load(self, data):
        self.file.write_bytes(data)
        return self.cluster.run("clusterctl", "import", self.file)

    def chat_of(self, external):
        """The user's id, the only chat, and its entries."""
        (user,) = self.call("GET", f"/v1/users?external={external}")["users"]
        (row,) = self.call("GET", "/v1/chats", user["user"])["chats"]
        path, entries = f"/v1/chats/{row['chat']}/messages?limit=200&after=", []
        while len(entries) < row["head"]:
            entries += self.call("GET", f"{path}{len(entries)}", user["user"])["entries"]
        return user["user"], row, entries

    def test_900_messages_come_once_with_their_times_and_authors_and_nobody_is_told(self):
        for write, anna in [
            (write_slack, "slack:U0"),
            (write_telegram, "telegram:user0"),
            (write_whatsapp, "whatsapp:Anna"),
        ]:
            command = [nodes.PROGRAMS / "clusterctl", "import", "--lines", "--from"]
            command += write(self.cluster.folder)
            lines = subprocess.run(command, capture_output=True, check=True).stdout
            half = b"".join(lines.splitlines(True)[:150])
            for data in [half, lines, b"\xef\xbb\xbf" + lines.replace(b"\n", b"\r\n\r\n")]:
                result = self.load(data)
                self.assertEqual(result.returncode, 0, result.stderr)
            user, row, entries = self.chat_of(anna)
            messages = [entry for entry in entries if entry["kind"] == "message"]
            people = self.call("GET", "/v1/users?ids=" + ",".join(entries[0]["users"]))["users"]
            names = {person["user"]: person["display_name"] for person in people}
            self.assertEqual(
                [(entry["time"], names[entry["from"]], entry["text"]) for entry in messages],
                [(at * 1000, NAMES[by], text) for at, by, text in MESSAGES],
            )
            self.assertEqual((row["unread"], row["role"]), (0, "owner"))
            self.assertEqual(messages[1].get("reply_to"), None if write is write_whatsapp else 2)
            self.assertEqual(messages[1].get("thread"), 2 if write is write_slack else None)
            counts = [reaction["count"] for reaction in messages[1].get("reactions", [])]
            self.assertEqual(counts, [2] if write is write_slack else [])
            # Events of a chat come in order, so none of the import can follow this one.
            self.call("POST", f"/v1/chats/{row['chat']}/messages", user, nodes.message("new"))
            events = json.loads(self.hook.posts.get(timeout=60)[1])["events"]
            self.assertEqual([event["entry"]["text"] for event in events], ["new"])
        keys = json.loads(self.cluster.run("clusterctl", "key", "list", "--json").stdout)["keys"]
        self.assertEqual([key["name"] for key in keys], ["t"])

    def test_a_line_that_does_not_fit_is_named(self):
        start = [
            {"kind": "user", "external": "a"},
            {"kind": "chat", "external": "c", "time": 10**12, "members": ["a"]},
        ]
        good = {"kind": "message", "source": "1", "time": 10**12, "from": "a", "text": "hi"}

        def error(entries, encoding="utf-8"):
            result = self.load("\n".join(map(json.dumps, start + entries)).encode(encoding))
            self.assertEqual(result.returncode, 1, result.stderr)
            return result.stderr

        for change in [{"time": 10**9}, {"from": "b"}, {"reply_to": "9"}, {"kind": "x"}, {"source": "1"}]:
            second = good | {"source": "2"} | change
            self.assertIn(f"line 4: {next(iter(change))}: ", error([good, second]))
        self.assertIn("line 3: thread: ", error([good | {"thread": "1"}]))
        self.assertIn("line 4: source: ", error([good, good], "utf-16"))
        future = good | {"source": "2", "time": 10**13}
        self.assertIn("line 4: time: must lie between", error([good, future]))
        self.assertEqual(self.call("GET", "/v1/users?external=a")["users"], [])
