"""`scripts/cluster up --demo`, as somebody uses it who reads only what it prints."""

import http.client
import json
import pathlib
import re
import subprocess
import unittest

from harness import nodes
from harness.nodes import attempts
from harness.streaming import streamed_answer


class Demo(unittest.TestCase, nodes.Account):
    def script(self, *words):
        command = [nodes.ROOT / "scripts/cluster", *words, self.cluster.folder / "cluster.json5"]
        result = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout

    def start(self):
        """Logs in as the first person, and returns her chats."""
        flags = {".build-quick": ["--quick"], ".build-edit": ["--edit"]}
        build = flags.get(nodes.PROGRAMS.parent.name, [])
        said = self.script("up", "--built", "--demo", *build)
        name, password = re.search(r"names: +([\w.]+).*\n +password: (\w+)", said).groups()
        self.assertIn("To send and read a message with curl", said)
        account = {"name": name, "password": password}
        self.token = self.call("POST", "/v1/sessions", account)["token"]
        return self.call("GET", "/v1/chats")["chats"]

    def call(self, method, path, body=None):
        connection = http.client.HTTPConnection(*self.cluster.address("client"), timeout=60)
        self.addCleanup(connection.close)
        response = self.exchange(connection, method, path, body)
        answer = json.load(response)
        self.assertLess(response.status, 300, answer)
        return answer

    def post(self, chat, **fields):
        path = f"/v1/chats/{chat['chat']}/messages"
        return self.call("POST", path, nodes.message("hello") | fields)["seq"]

    def entries(self, chat):
        return self.call("GET", f"/v1/chats/{chat['chat']}/messages")["entries"]

    def answered(self, chat, seq):
        """Waits for the answer to `seq`, and returns what each reply in the chat refers to."""
        for _ in attempts("the bot's answer"):
            entries = self.entries(chat)
            if entries[-1].get("reply_to") == seq:
                break
        return [entry.get("reply_to") for entry in entries]

    def test_people_log_in_and_the_bot_answers_and_a_second_run_adds_nothing(self):
        self.cluster = self.enterContext(nodes.Cluster())
        self.addCleanup(self.script, "down")
        chats = self.start()
        self.assertEqual([chat["unread"] for chat in chats], [1, 0, 0, 0, 0])
        self.assertFalse(any(chat.get("request") for chat in chats))
        self.assertEqual(self.start(), chats)

        direct, group = chats[:2]
        walk, secret = (self.entries(chat) for chat in chats[1:3])
        self.assertEqual(sum("thread" in entry for entry in walk), 2)
        self.assertEqual(sum(bool(entry.get("attachments")) for entry in walk), 1)
        self.assertEqual(["expires" in entry for entry in secret if "text" in entry], [True] * 2)
        session = self.call("POST", "/v1/poll", {"op": "hello"})["session"]
        question = self.post(direct)
        growing, answer = streamed_answer(self, session, direct["last"]["from"])
        self.assertEqual(answer["reply_to"], question)
        self.assertTrue(any(growing), growing)
        not_for_the_bot = self.post(group)
        mention = self.post(group, mentions=[direct["last"]["from"]])
        self.assertNotIn(not_for_the_bot, self.answered(group, mention))

        bot = (self.cluster.folder / "state/demo.pid").read_text().strip()
        self.script("down")
        self.assertFalse(pathlib.Path(f"/proc/{bot}/fd/2").exists())
