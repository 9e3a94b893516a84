"""An import gives its own time to changes of settings and members, so that it can go on later."""

import json
import time
import unittest

from harness.nodes import Cluster, User

START = 1_600_000_000_000


class ImportTimes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(shards=1))
        cls.cluster.start()
        cls.anna, cls.ben, cls.cleo = (User(cls.cluster, name) for name in ["anna", "ben", "cleo"])
        cls.key, cls.weak_key = (
            cls.cluster.order("key", "create", "mover", "--may", rights)["token"]
            for rights in ["members,import", "members"]
        )

    def setUp(self):
        group = {"kind": "group", "members": [self.ben.id], "external": self.id(), "time": START}
        self.chat = "/v1/chats/" + self.call("POST /v1/chats", group, 201)["chat"]

    def call(self, line, body=None, status=200, key=None, user=None):
        user = user or self.anna
        headers = {"Authorization": f"Bearer {key or self.key}"}
        if key != user.token:
            headers["On-Behalf-Of"] = user.id
        user.http.request(*line.split(), body and json.dumps(body), headers)
        response = user.http.getresponse()
        answer = json.load(response)
        self.assertEqual(response.status, status, answer)
        return answer

    def entries(self):
        """The kind of each entry, and its time since the start."""
        page = self.ben.call("GET", f"{self.chat}/messages")
        return [(entry["kind"], entry["time"] - START) for entry in page["entries"]]

    def test_all_entries_of_a_call_have_its_time_and_old_messages_can_follow(self):
        cleo = f"{self.chat}/members/{self.cleo.id}"
        self.call(f"PATCH {self.chat}?time={START + 1}", {"title": "Choir", "about": "Tuesdays"})
        self.call(f"PUT {cleo}?time={START + 2}", {"role": "admin"})
        self.call(f"PUT {cleo}?time={START + 3}", {"role": "member", "silenced_until": START})
        self.call(f"DELETE {cleo}?ban=true&time={START + 4}")
        self.call(f"DELETE {self.chat}/members/{self.anna.id}?time={START + 5}")
        old = {"source": "1", "time": START + 6, "from": self.ben.id, "kind": "message"}
        self.call(f"POST {self.chat}/import", {"entries": [old | {"text": "Hello"}]})
        expected = [("join", 0), ("title", 1), ("settings", 1), ("join", 2), ("role", 3)]
        expected += [("role", 3), ("leave", 4), ("leave", 5), ("role", 5), ("message", 6)]
        self.assertEqual(self.entries(), expected)

    def test_the_time_stays_between_the_last_entry_and_now(self):
        self.call(f"PATCH {self.chat}?time=0", {"title": "Early"})
        self.call(f"PATCH {self.chat}?time={2**53 - 1}", {"title": "Late"})
        _, early, late = self.entries()
        self.assertEqual(early, ("title", 0))
        self.assertAlmostEqual((START + late[1]) / 1000, time.time(), delta=600)

    def test_a_time_needs_the_right_to_import_and_gives_no_other_right(self):
        for line, body in [
            (f"PATCH {self.chat}", {"title": "Choir"}),
            (f"PUT {self.chat}/members/{self.cleo.id}", {"role": "member"}),
            (f"DELETE {self.chat}/members/{self.anna.id}", None),
        ]:
            for key in [self.weak_key, self.anna.token]:
                self.assertIn("import", self.call(f"{line}?time=0", body, 403, key)["message"])
            self.assertEqual(self.call(f"{line}?time=-1", body, 400)["field"], "time")
            usual = self.call(line, body, 403, user=self.ben)
            self.assertEqual(self.call(f"{line}?time=0", body, 403, user=self.ben), usual)
        self.assertEqual(self.entries(), [("join", 0)])
