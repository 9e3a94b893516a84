"""Whose names a user learns by counting ids, and whose in ordinary use."""

import json
import unittest

from harness import nodes
from harness.people import Device, Person, server_key

GATEWAY = {"messagesPerSecond": 0}


class Profiles(unittest.TestCase):
    is_split = False

    @classmethod
    def setUpClass(cls):
        accounts = {"passwordHashCost": 1, "openRegistration": True}
        cluster = nodes.Cluster(1, shards=1, accounts=accounts, gateway=GATEWAY)
        cls.cluster = cls.enterClassContext(cluster)
        cls.cluster.start()
        if cls.is_split:
            cls.cluster.split(1)

    def setUp(self):
        """Eight others, so that after a split both groups are all but sure to have some."""
        self.gus = Person(self.cluster, "gus")
        self.others = [Person(self.cluster, "other") for _ in range(8)]

    def named(self, *answers):
        text = json.dumps(answers)
        return [one for one in self.others if f'"{one.name}"' in text]

    def by_id(self, caller):
        ids = [one.id for one in self.others]
        named = self.named(caller.call("GET", f"/v1/users?ids={','.join(ids)}"))
        singles = [caller.attempt("GET", f"/v1/users/{user}") for user in ids]
        self.assertEqual(self.named(singles), named)
        return named

    def test_what_notifies_nobody_names_nobody(self):
        gus, ids = self.gus, [one.id for one in self.others]
        group = gus.group()
        chats = [group, *(gus.direct(one) for one in self.others)]
        gus.call("PATCH", f"/v1/chats/{chats[1]}", {"expire_s": 3600})
        gus.call("PUT", f"/v1/chats/{chats[2]}/settings", {"hidden_through": 1})
        gus.post(group, "Who are you?", mentions=ids)
        for user in ids:
            gus.call("POST", "/v1/reports", {"user": user, "reason": "spam"})
            gus.call("DELETE", f"/v1/chats/{group}/members/{user}?ban=true")
            gus.call("PUT", f"/v1/blocks/{user}")
        paths = ["/v1/chats", "/v1/blocks", f"/v1/chats/{group}/bans", "/v1/search?q=who"]
        answers = [gus.call("GET", path) for path in paths]
        answers += [gus.page(chat, "&people=true") for chat in chats]
        self.assertEqual(self.named(answers, Device(gus).ask(op="sync")), [])
        self.assertEqual(self.by_id(gus), [])
        found = gus.call("GET", f"/v1/users?name={self.others[0].name}")
        self.assertEqual(self.named(found), self.others[:1])

    def test_a_made_up_name_is_only_an_id(self):
        key = server_key(self.cluster, "users")
        for one in self.others:
            user = key.call("POST", "/v1/users", {"external": one.name})["user"]
            path = f"/v1/users?name=~{user}"
            self.assertEqual(self.gus.call("GET", path)["users"], [])
            self.gus.call("POST", "/v1/friends", {"user": user})
            self.assertEqual(self.gus.call("GET", path)["users"][0]["user"], user)

    def test_a_server_key_sees_everybody(self):
        key = server_key(self.cluster, "read")
        self.assertEqual(self.by_id(key), self.others)
        path = f"/v1/users/{self.others[0].id}"
        key.call("GET", path, headers={"On-Behalf-Of": self.gus.id})
        self.assertEqual(Device(key).ask(op="call", method="GET", path=path)["status"], 200)

    def test_a_direct_chat_names_the_other_user_with_its_first_message(self):
        gus, chats = self.gus, [self.gus.direct(one) for one in self.others]
        for chat in chats:
            gus.post(chat, "Hello")
        self.assertEqual(self.named(gus.call("GET", "/v1/chats")), self.others)
        self.assertEqual(self.named(gus.page(chats[0], "&people=true")), self.others[:1])
        self.assertEqual(self.by_id(gus), [])
        for one, chat in zip(self.others, chats, strict=True):
            self.assertEqual(one.call("GET", f"/v1/users/{gus.id}")["name"], gus.name)
            one.call("POST", f"/v1/chats/{chat}/accept")
        self.assertEqual(self.by_id(gus), self.others)

    def test_pages_and_bans_name_former_members(self):
        gus, chat = self.gus, self.gus.group(*self.others)
        self.assertEqual(self.by_id(gus), self.others)
        seq = gus.post(chat, "Who is in?")
        self.others[0].post(chat, op="react", seq=seq, emoji="👍", on=True)
        for one in self.others:
            gus.call("DELETE", f"/v1/chats/{chat}/members/{one.id}?ban=true")
        self.assertEqual(self.by_id(gus), [])
        self.assertNotIn("people", gus.page(chat))
        self.assertEqual(self.named(gus.page(chat, "&people=true")), self.others)
        page = Device(gus).ask(op="get", chat=chat, only="messages", people=True)
        self.assertEqual(self.named(page), self.others[:1])
        self.assertEqual(self.named(gus.call("GET", f"/v1/chats/{chat}/bans")), self.others)

    def test_blocks_name_those_who_have_asked_for_a_friendship(self):
        for one in self.others:
            one.call("POST", "/v1/friends", {"user": self.gus.id})
        self.assertEqual(self.by_id(self.gus), self.others)
        for one in self.others:
            self.gus.call("PUT", f"/v1/blocks/{one.id}")
        self.assertEqual(self.named(self.gus.call("GET", "/v1/blocks")), self.others)


class ProfilesAfterASplit(Profiles):
    is_split = True


if __name__ == "__main__":
    unittest.main()
