"""The manual's Python bot."""

import os
import re
import subprocess
import sys
import unittest

from manual import Cluster, User, page
from harness.nodes import attempts, message


class PythonBot(unittest.TestCase):
    def test_it_streams_and_then_stores_one_message(self):
        cluster = self.enterContext(Cluster())
        cluster.start()
        code = re.search(r"```python\n(.*?)```", page("streaming", cluster), re.DOTALL)[1]
        self.assertLess(len(code.splitlines()), 40)
        key = cluster.order("key", "create", "model", "--may", "write")["token"]
        anna = User(cluster, "anna")
        bot = anna.call("GET", "/v1/users?name=model")["users"][0]["user"]
        chat = anna.call("POST", "/v1/chats", {"kind": "direct", "user": bot})["chat"]
        anna.call("POST", f"/v1/chats/{chat}/messages", message("When?"))
        session = anna.call("POST", "/v1/poll", {"op": "hello"})["session"]
        process = subprocess.Popen([sys.executable, "-c", code], env=os.environ | {"KEY": key})
        self.addCleanup(self.enterContext(process).kill)

        frames, ack = [], 0
        for _ in attempts("the bot's answer"):
            answer = anna.call("GET", f"/v1/poll/{session}?ack={ack}&wait_ms=1000")
            ack = answer.get("ack", ack)
            frames += [frame for frame in answer.get("frames", []) if frame.get("from") == bot]
            if frames and frames[-1]["op"] == "entry":
                break
        *signals, entry = frames
        self.assertEqual(entry["text"], "You asked: When? ")
        self.assertEqual(
            [(signal["data"]["client_id"], signal["data"]["text"]) for signal in signals],
            [(entry["client_id"], text) for text in ("You ", "You asked: ", entry["text"])],
        )
