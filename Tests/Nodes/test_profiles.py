"""Whose names a user learns by counting ids, and whose in ordinary use."""

import json
import unittest

from harness import nodes
from harness.people import Device, Person, server_key

GATEWAY = {"messagesPerSecond": 0}


class Check(unittest.TestCase):
    is_split = False
    reach = "everybody"

    @classmethod
    def setUpClass(cls):
        accounts = {"passwordHashCost": 1, "openRegistration": True, "reach": cls.reach}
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

    def seen_by(self, caller, *chats):
        """The others whom any answer about these chats names."""
        paths = ["/v1/chats", "/v1/friends", "/v1/blocks"]
        for chat in chats:
            rests = "", "/members", "/bans", "/messages?people=true"
            paths += [f"/v1/chats/{chat}{rest}" for rest in rests]
        answers = [caller.attempt("GET", path) for path in paths]
        by_id = [one.name for one in self.by_id(caller)]
        return self.named(answers, Device(caller).ask(op="sync"), by_id)


class Profiles(Check):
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
            key.call("POST", "/v1/friends", {"user": self.gus.id}, {"On-Behalf-Of": user})
            self.assertEqual(self.gus.call("GET", path)["users"][0]["user"], user)

    def test_a_server_key_sees_everybody(self):
        key = server_key(self.cluster, "read")
        self.assertEqual(self.by_id(key), self.others)
        path = f"/v1/users/{self.others[0].id}"
        key.call("GET", path, headers={"On-Behalf-Of": self.gus.id})
        self.assertEqual(Device(key).ask(op="call", method="GET", path=path)["status"], 200)

    def test_a_group_shows_nobody_whom_it_has_only_asked(self):
        gus, hal, others = self.gus, Person(self.cluster, "hal"), self.others
        chat = gus.group(hal, *others)
        path = f"/v1/chats/{chat}"
        hal.call("POST", f"{path}/accept")
        gus.post(chat, "Who are you?")
        for caller in gus, hal:
            self.assertEqual(self.seen_by(caller, chat), [])
        self.assertEqual(others[0].call("GET", f"/v1/users/{gus.id}")["name"], gus.name)
        ends = [
            (others[0], "POST", f"{path}/decline"),
            (others[1], "DELETE", f"{path}/members/{others[1].id}"),
            (gus, "DELETE", f"{path}/members/{others[2].id}"),
            (gus, "DELETE", f"{path}/members/{others[3].id}?ban=true"),
            (gus, "PUT", f"{path}/members/{others[4].id}", {"role": "owner"}),
            (others[4], "POST", f"{path}/decline"),
        ]
        for caller, *call in ends:
            caller.call(*call)
            self.assertEqual(self.seen_by(gus, chat), [], call)
        others[5].call("POST", f"{path}/accept")
        self.assertEqual(self.seen_by(hal, chat), others[5:6])

    def test_a_friend_request_does_not_show_its_addressee(self):
        for one in self.others:
            self.gus.call("POST", "/v1/friends", {"user": one.id})
        self.assertEqual(self.seen_by(self.gus), [])
        (sender,) = self.others[0].call("GET", "/v1/friends")["people"]
        self.assertEqual(sender["name"], self.gus.name)
        self.others[0].call("POST", f"/v1/friends/{self.gus.id}/accept")
        for one in self.others:
            self.gus.call("PUT", f"/v1/blocks/{one.id}")
        self.assertEqual(self.seen_by(self.gus), self.others[:1])

    def test_a_chat_of_a_server_key_names_its_members(self):
        key = server_key(self.cluster, "chats,members")
        ids = [one.id for one in [self.gus, *self.others]]
        chat = key.call("POST", "/v1/chats", {"kind": "group", "members": ids})["chat"]
        self.assertEqual(self.by_id(self.gus), self.others)
        self.assertEqual(self.named(self.gus.page(chat, "&people=true")), self.others)

    def test_a_direct_chat_names_the_other_user_once_she_accepts(self):
        gus, chats = self.gus, [self.gus.direct(one) for one in self.others]
        for chat in chats:
            gus.post(chat, "Hello")
        self.others[0].call("POST", f"/v1/chats/{chats[0]}/decline")
        self.assertEqual(self.seen_by(gus, *chats), [])
        for one, chat in zip(self.others, chats, strict=True):
            self.assertEqual(one.call("GET", f"/v1/users/{gus.id}")["name"], gus.name)
            one.call("POST", f"/v1/chats/{chat}/accept")
        self.assertEqual(self.by_id(gus), self.others)
        self.assertEqual(self.named(gus.call("GET", "/v1/chats")), self.others)

    def test_pages_and_bans_name_former_members(self):
        gus, chat = self.gus, self.gus.group(*self.others)
        for one in self.others:
            one.call("POST", f"/v1/chats/{chat}/accept")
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


class Channels(Check):
    reach = "shared_chat"

    def test_a_channel_shows_its_members_only_its_admins(self):
        gus, (admin, leaver, *rest) = self.gus, self.others
        key = server_key(self.cluster, "chats,members")
        ids = [one.id for one in [gus, *self.others]]
        chat = key.call("POST", "/v1/chats", {"kind": "group", "members": ids})["chat"]
        path = f"/v1/chats/{chat}"
        self.assertEqual(self.seen_by(gus, chat), self.others)
        key.call("PUT", f"{path}/members/{admin.id}", {"role": "admin"})
        key.call("PATCH", path, {"post": "admins"})
        seq = admin.post(chat, "Open on Sunday")
        leaver.call("DELETE", f"{path}/members/{leaver.id}")
        for one in rest:
            one.post(chat, op="react", seq=seq, emoji="👍", on=True)
        self.assertEqual(self.seen_by(gus, chat), [admin])
        self.assertEqual(self.by_id(gus), [admin])
        by_name = [gus.call("GET", f"/v1/users?name={one.name}") for one in self.others]
        self.assertEqual(self.named(by_name), [admin])
        self.assertEqual(self.seen_by(admin, chat), self.others)
        key.call("PATCH", path, {"post": "all"})
        self.assertEqual(self.by_id(gus), [admin, *rest])

    def test_only_an_admin_inherits_a_channel(self):
        gus, (owner, admin, *rest) = self.gus, self.others
        key = server_key(self.cluster, "chats,members")
        ids = [one.id for one in [gus, *self.others]]
        channel = {"kind": "group", "members": ids, "post": "admins"}
        path = f"/v1/chats/{key.call('POST', '/v1/chats', channel)['chat']}"
        for one, role in [(owner, "owner"), (admin, "admin")]:
            key.call("PUT", f"{path}/members/{one.id}", {"role": role})

        def roles_after_leaving(one):
            one.call("DELETE", f"{path}/members/{one.id}")
            members = gus.call("GET", f"{path}/members")["members"]
            return {row["user"]: row["role"] for row in members}

        self.assertEqual(roles_after_leaving(owner)[admin.id], "owner")
        self.assertEqual(roles_after_leaving(admin), {one.id: "member" for one in [gus, *rest]})
        self.assertEqual(self.by_id(gus), [])


class ChannelsAfterASplit(Channels):
    is_split = True


if __name__ == "__main__":
    unittest.main()
