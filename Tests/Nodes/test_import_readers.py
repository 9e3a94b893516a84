"""What the readers of files find reaches the cluster and the operator's terminal unharmed."""

import json
import unittest
from typing import Any

from harness.nodes import Cluster


def channel(number: int, messages: dict[int, dict[str, Any]], **more: str) -> str:
    """A file of Discord. The id of a message is also its second."""
    rows = [
        {"id": str(second), "timestamp": f"2024-03-09T16:00:{second}+00:00", "content": "hi"}
        | {"author": {"id": "1", "name": "oda"}}
        | rest
        for second, rest in messages.items()
    ]
    return json.dumps({"channel": {"id": str(number), "name": "hi", **more}, "messages": rows})


class Readers(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster(shards=1))
        self.export = self.cluster.folder / "export"
        self.export.mkdir()

    def load(self, files: dict[str, str], *options: str) -> Any:
        for name, text in files.items():
            (self.export / name).write_text(text)
        result = self.cluster.run("clusterctl", "import", str(self.export), "--json", *options)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)

    def test_a_thread_joins_its_channel_unless_it_is_a_chat_already(self) -> None:
        self.cluster.start()
        # Without its kind a thread becomes a chat, as every thread did in earlier releases.
        self.load({"a.json": channel(10, {11: {}, 12: {}}), "b.json": channel(11, {13: {}})})
        thread = {"type": "GuildPublicThread", "categoryId": "10"}
        reactions = [{"emoji": {"name": f"e{n}"}, "users": [{"id": "1"}]} for n in range(23)]
        files = {
            "b.json": channel(11, {13: {}, 14: {}}, **thread),
            "c.json": channel(12, {15: {"reactions": reactions}}, **thread),
        }
        for options, stored in [(["--dry-run"], [0, 2, 20]), ([], [0, 2, 20]), ([], [0, 0, 0])]:
            counts = self.load(files, *options)["counts"]
            items = ("chats", "messages", "reactions")
            self.assertEqual([counts[item]["stored"] for item in items], stored, options)
            self.assertEqual([counts[item]["read"] for item in items], [2, 5, 23], options)

    def test_results_and_refusals_have_controls_as_escapes(self) -> None:
        text = "a\x1b\x9b\u202e"
        files = {"a.json": channel(10, {11: {"content": text}}), "b.json5": json.dumps({text: 1})}
        for name, content in files.items():
            (self.export / name).write_text(content)
        lines = self.cluster.run("clusterctl", "import", str(self.export / "a.json"), "--lines")
        self.assertEqual(json.loads(lines.stdout.splitlines()[-1])["text"], text)
        refusal = self.cluster.run("clusterctl", "config", "check", str(self.export / "b.json5"))
        for output in (lines.stdout, refusal.stderr):
            self.assertIn(r"a\u001b\u009b\u202e", output)

    def test_a_broken_list_of_erasures_is_refused_in_words(self) -> None:
        (file := self.export / "erasures").write_text('{"rookery_erasures" 1}')
        result = self.cluster.run("clusterctl", "erasures", "apply", str(file))
        self.assertIn("line 1: JSON: a comma, a quote or a bracket", result.stderr)
