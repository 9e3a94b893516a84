"""Edits, deletions, reactions and pins on real nodes, in memory and in runs."""

import json
import unittest

from harness import nodes
from harness.histories import Chat, Cluster


class Amendments(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(history={"sealBytes": 4096}))
        self.cluster.start()
        self.chat = Chat(self.cluster, "anna")

    def amend(self, op, seq, **members):
        body = nodes.message("") | {"op": op, "seq": seq} | members
        return self.chat.call("POST", body=body, node=1)[1]

    def test_messages_keep_their_state_across_runs_and_a_restart(self):
        anna = self.chat.user
        order = nodes.message("ferry") | {"type": "shop/order", "data": {"state": "new"}}
        self.assertEqual(anna.call("POST", anna.messages, order)["seq"], 2)
        anna.post("secret")
        for op, seq, members in [
            ("edit", 2, {"text": "bus", "data": {"state": "shipped"}}),
            ("react", 2, {"emoji": "👍", "on": True}),
            ("pin", 2, {"on": True}),
            ("edit", 3, {"text": "secret too"}),
            ("delete", 3, {}),
        ]:
            for _ in range(20):
                self.chat.post(500)
            self.assertNotIn("code", self.amend(op, seq, **members))
        self.cluster.await_runs()
        self.cluster.stop(2)
        self.cluster.start()
        self.cluster.lead(2)

        page = self.chat.call("GET", "?after=1&limit=200", node=2)[1]
        edited, deleted = page["entries"][:2]
        shown = [edited[name] for name in ["text", "type", "data", "edited", "reactions"]]
        like = {"emoji": "👍", "count": 1, "users": [edited["from"]]}
        self.assertEqual(shown, ["bus", "shop/order", {"state": "shipped"}, 24, [like]])
        self.assertTrue(deleted["deleted"])
        self.assertNotIn("body_hash", json.dumps(page))
        self.assertNotIn("secret", json.dumps(page))
        self.assertTrue(self.amend("react", 2, emoji="👍", on=True)["duplicate"])
        self.assertEqual(self.amend("edit", 3, text="again")["field"], "seq")
        self.assertEqual(self.chat.call("GET", "?limit=1")[1]["head"], page["head"])
        self.assertEqual(anna.call("GET", f"/v1/chats/{anna.chat}")["pins"], [2])
        hits = anna.call("GET", "/v1/search?q=bus")["entries"]
        self.assertEqual([hit["seq"] for hit in hits], [2])


class ManyEdits(unittest.TestCase):
    def test_a_run_whose_index_has_more_edits_than_bytes_can_be_read(self):
        cluster = self.enterContext(Cluster(history={"sealBytes": 65536}))
        cluster.start()
        chat = Chat(cluster, "anna")
        chat.user.post("status")
        for number in range(150):
            edit = nodes.message(f"{number} done") | {"op": "edit", "seq": 2}
            self.assertNotIn("code", chat.call("POST", body=edit)[1])
        for _ in range(16):
            chat.post(20_000)
        cluster.await_runs()
        page = chat.call("GET", "?after=1&limit=1")[1]
        self.assertEqual([one["text"] for one in page.get("entries", [])], ["149 done"], page)
