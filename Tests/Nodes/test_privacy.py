"""Consent, blocks, standing and the present state of messages, as users of real nodes see them."""

import json
import re
import unittest

from harness import nodes
from harness.nodes import attempts
from harness.people import Device, Person, server_key

GATEWAY = {"messagesPerSecond": 0, "goawayPerSecondMaximum": 0}


class Check(unittest.TestCase):
    size, accounts = 3, {"directory": True}

    @classmethod
    def setUpClass(cls):
        accounts = {"passwordHashCost": 1} | cls.accounts
        cluster = nodes.Cluster(cls.size, shards=2, accounts=accounts, gateway=GATEWAY)
        cls.cluster = cls.enterClassContext(cluster)
        cls.cluster.start()

    def setUp(self):
        """Ben and Cleo use one node, so that a frame for both reaches them in the same turn."""
        self.anna = Person(self.cluster, "anna")
        self.ben, self.cleo = (Person(self.cluster, name, -1) for name in ["ben", "cleo"])

    def assert_has(self, found, **expected):
        self.assertEqual({name: found.get(name) for name in expected}, expected)


class Privacy(Check):
    def test_a_request_shows_no_presence_until_it_is_accepted(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        chat = ben.direct(anna)
        ben.post(chat, "hello")
        self.assert_has(anna.rows()[chat], request=True, requested_by=ben.id, unread=1)
        self.assert_has(ben.rows()[chat], request=None)
        ben.befriend(cleo)
        annas, bens, _ = Device(anna), Device(ben), Device(cleo)
        bens.ask(op="watch", users=[anna.id, cleo.id])
        bens.until_online(cleo)
        self.assertNotIn(anna.id, bens.presence())
        anna.call("POST", f"/v1/chats/{chat}/accept")
        annas.until(op="chat", chat=chat, change="settings", request=None)
        self.assert_has(anna.rows()[chat], request=None)
        bens.until_online(anna)

    def test_writing_accepts_a_chat_and_reading_accepts_a_group(self):
        anna, ben = self.anna, self.ben
        written, read, group = ben.direct(anna), self.cleo.direct(anna), ben.group(anna)
        anna.call("PUT", f"/v1/chats/{read}/marks", {"read": self.cleo.post(read, "hello")})
        anna.call("PUT", f"/v1/chats/{group}/marks", {"read": ben.post(group, "hello")})
        anna.post(written, "hello")
        for _ in attempts("one request", 20):
            if [chat for chat, row in anna.rows().items() if row.get("request")] == [read]:
                break

    def test_a_declined_sender_cannot_write_or_ask_again(self):
        anna, ben = self.anna, self.ben
        chat, group, later = ben.direct(anna), ben.group(anna), ben.group()
        ben.call("POST", "/v1/friends", {"user": anna.id})
        anna.call("DELETE", f"/v1/requests/{ben.id}")
        self.assertEqual(list(anna.rows()), [chat])
        self.assert_has(anna.rows()[chat], request=None, declined=True, archived=True)
        self.assertFalse(anna.call("GET", "/v1/friends").get("friends"))
        errors = [
            ben.error_of_post(chat, "please"),
            ben.error("POST", "/v1/chats", {"kind": "group", "members": [anna.id]}),
            ben.error("PUT", f"/v1/chats/{group}/members/{anna.id}", {"role": "member"}),
            ben.error("PUT", f"/v1/chats/{later}/members/{anna.id}", {"role": "member"}),
            ben.error("POST", "/v1/friends", {"user": anna.id}),
        ]
        self.assertEqual(errors, ["not_allowed"] * 5)
        anna.call("POST", f"/v1/chats/{chat}/accept")
        ben.post(chat, "thanks")

    def test_a_user_chooses_who_reaches_and_finds_her(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        search = f"/v1/users?q={anna.name}"
        self.assertIn(anna.id, [one["user"] for one in ben.call("GET", search)["users"]])
        choices = {"reach": "friends", "presence": "nobody", "directory": False}
        anna.call("PATCH", "/v1/users/me", choices)
        self.assert_has(anna.call("GET", "/v1/users/me"), **choices)
        self.assertNotIn(anna.id, [one["user"] for one in ben.call("GET", search)["users"]])
        direct = {"kind": "direct", "user": anna.id}
        self.assertEqual(ben.error("POST", "/v1/chats", direct), "not_allowed")
        cleo.befriend(anna)
        chat = cleo.direct(anna)
        self.assert_has(anna.rows()[chat], request=None)
        sent = cleo.call("POST", f"/v1/chats/{chat}/messages", nodes.message("hello"))
        self.assertNotIn(anna.id, sent.get("offline", []))
        self.assert_has(cleo.call("GET", "/v1/friends")["friends"][0], last_seen=None)

    def test_a_block_holds_in_a_shared_group(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        group = anna.group(ben, cleo)
        anna.call("PATCH", "/v1/users/me", {"status": {"text": "At the dentist"}})
        anna.call("PUT", f"/v1/blocks/{ben.id}")
        annas, bens, cleos = Device(anna), Device(ben), Device(cleo)
        seq = ben.post(group, "look", mentions=[anna.id])
        self.assert_has(anna.rows()[group], unread=0, mentions=None)
        annas.send(op="typing", chat=group, on=True)
        bens.send(op="signal", chat=group, name="call/offer")
        anna.call("PUT", f"/v1/chats/{group}/marks", {"read": seq})
        for op in ["typing", "signal"]:
            cleos.until(op=op)
        cleos.until(op="receipt", user=anna.id, read=seq)
        last = cleo.post(group, "all is said")
        for device in [annas, bens]:
            device.until(op="entry", seq=last)
        self.assertEqual(bens.got(user=anna.id) + annas.got(op="signal"), [])
        for reader, is_shown in [(ben, False), (cleo, True)]:
            receipts = reader.call("GET", f"/v1/chats/{group}/receipts")["receipts"]
            self.assertEqual(anna.id in [one["user"] for one in receipts], is_shown)
            for path in [f"/v1/users/{anna.id}", f"/v1/users?ids={anna.id}", "/v1/chats"]:
                self.assertEqual("dentist" in json.dumps(reader.call("GET", path)), is_shown, path)

    def test_a_ban_ends_invites_and_can_be_lifted(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        chat = f"/v1/chats/{anna.group(ben)}"
        anna.call("PUT", f"{chat}/members/{ben.id}", {"role": "admin"})
        annas, bens = (
            "/v1/invites/" + admin.call("POST", f"{chat}/invites", {"uses": 5})["invite"]
            for admin in [anna, ben]
        )
        anna.call("DELETE", f"{chat}/members/{ben.id}?ban=true")
        self.assertEqual(cleo.error("POST", bens), "not_found")
        self.assertEqual(ben.error("POST", annas), "not_allowed")
        bans = anna.call("GET", f"{chat}/bans")["bans"]
        self.assertEqual([ban["user"] for ban in bans], [ben.id])
        anna.call("DELETE", f"{chat}/bans/{ben.id}")
        ben.call("POST", annas)

    def test_a_deleted_account_receives_nothing_and_shows_no_picture(self):
        anna, ben = self.anna, self.ben
        chat, picture = anna.direct(ben), anna.upload(b"picture")
        anna.call("PATCH", "/v1/users/me", {"avatar": picture})
        self.assertEqual(ben.download(picture), (200, b"picture"))
        wrong = anna.error("DELETE", "/v1/users/me", {"password": "wrong horse"})
        self.assertEqual(wrong, "wrong_credentials")
        anna.call("DELETE", "/v1/users/me", {"password": nodes.PASSWORD})
        self.assertEqual(ben.error_of_post(chat, "hello"), "not_allowed")
        self.assertEqual(ben.download(picture)[0], 404)

    def test_moderators_act_in_their_own_right(self):
        anna, ben = self.anna, self.ben
        group = anna.group(ben)
        question, spam = anna.post(group, "Who comes?"), ben.post(group, "cheap watches")
        for emoji in ["💩", "🤡"]:
            ben.post(group, op="react", seq=question, emoji=emoji, on=True)
        self.cluster.run("clusterctl", "user", "disable", ben.name).check_returncode()
        refused = server_key(self.cluster, "read").error_of_post(group, op="delete", seq=spam)
        self.assertIn(refused, ["not_found", "not_allowed"])
        key = server_key(self.cluster, "write")
        key.post(group, op="delete", seq=spam)
        for moderator, emoji in [(anna, "💩"), (key, "🤡")]:
            moderator.post(group, op="react", seq=question, emoji=emoji, on=False, user=ben.id)
        entries = anna.entries(group)
        self.assert_has(entries[question], reactions=None)
        self.assert_has(entries[spam], deleted=True, text=None)
        self.assertNotIn("body_hash", json.dumps(entries))

    def test_edits_show_the_present_text_to_those_who_can_read_their_message(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        group = anna.group(ben, history="joined")
        seq = anna.post(group, "secret one")
        anna.call("PUT", f"/v1/chats/{group}/members/{cleo.id}", {"role": "member"})
        bens, cleos = Device(ben), Device(cleo)
        texts = ["secret two", "secret three"]
        replaced, newest = (anna.post(group, text, op="edit", seq=seq) for text in texts)
        self.assert_has(bens.until(op="entry", seq=newest), text="secret three")
        self.assert_has(cleos.until(op="entry", seq=newest), text="")
        self.assert_has(ben.entries(group)[replaced], text="secret three", deleted=None)
        self.assert_has(ben.rows()[group]["last_message"], seq=seq, text="secret three")
        self.assertNotIn("secret", json.dumps([cleos.frames, cleo.page(group), cleo.rows()]))
        self.assertEqual(ben.found("three"), [seq])
        self.assertEqual(ben.found("two") + cleo.found("three"), [])
        only = ben.page(group, "&only=messages")["entries"]
        self.assertEqual([entry["seq"] for entry in only], [seq])
        for reader, device, hashes in [(ben, bens, set()), (cleo, cleos, {"0" * 16})]:
            entries, pushes = reader.entries(group), device.got(op="entry")
            for push in pushes:
                self.assertEqual(push["digest"], entries[push["seq"]]["digest"])
            for shown in [pushes, entries.values()]:
                self.assertEqual({one["body_hash"] for one in shown if "body_hash" in one}, hashes)

    def test_mentions_and_files_follow_edits_and_deletions(self):
        anna, ben = self.anna, self.ben
        group, wrong, right = anna.group(ben), anna.upload(b"wrong"), anna.upload(b"right")
        seq = anna.post(group, "map", attachments=[wrong])
        anna.post(group, "map", op="edit", seq=seq, attachments=[right], mentions=[ben.id])
        self.assert_has(ben.entries(group)[seq], attachments=[right], mentions=[ben.id])
        self.assert_has(ben.rows()[group], mentions=1)
        self.assertEqual([ben.download(file)[0] for file in [wrong, right]], [404, 200])
        anna.post(group, "no map", op="edit", seq=seq, attachments=[])
        self.assertEqual(ben.download(right)[0], 404)
        digests = [entry["digest"] for entry in ben.entries(group).values()]
        anna.post(group, op="delete", seq=seq)
        self.assert_has(ben.rows()[group], mentions=None)
        self.assertEqual([entry["digest"] for entry in ben.entries(group).values()][:-1], digests)
        anna.call("DELETE", f"/v1/attachments/{wrong}")
        listed = anna.call("GET", "/v1/attachments")["attachments"]
        self.assertEqual([upload["attachment"] for upload in listed], [right])

    def test_what_a_user_has_cleared_is_neither_found_nor_counted(self):
        anna, ben = self.anna, self.ben
        chat = anna.direct(ben)
        seq = anna.post(chat, "ferry", mentions=[ben.id])
        ben.call("PUT", f"/v1/chats/{chat}/settings", {"hidden_through": seq})
        self.assertEqual([anna.found("ferry"), ben.found("ferry")], [[seq], []])
        self.assert_has(ben.rows()[chat], unread=0, mentions=None)


class Export(Check):
    size = 1

    def test_an_export_has_no_text_of_others_and_none_that_is_gone(self) -> None:
        """Each text has a word that begins with `own` or `hidden`, which covers new fields."""
        anna, ben, cleo = self.anna, self.ben, self.cleo
        profile = {"about": "hidden_profile", "status": {"text": "hidden_status"}}
        ben.call("PATCH", "/v1/users/me", profile)
        anna.call("PATCH", "/v1/users/me", {"about": "own_profile"})
        anna.call("PUT", "/v1/users/me/data/draft", {"value": "own_draft"})
        anna.befriend(ben)
        ben.post(ben.direct(anna), "hidden_direct")
        present, left = (ben.group(anna, cleo, about="hidden_about") for _ in range(2))
        for chat, name in [(present, "present"), (left, "left")]:
            own = anna.post(chat, "hidden_replaced")
            anna.post(chat, f"own_{name}", op="edit", seq=own)
            anna.post(chat, op="delete", seq=anna.post(chat, "hidden_deleted"))
            first = ben.post(chat, "hidden_message", data={"word": "hidden_data"})
            anna.post(chat, op="react", seq=first, emoji="own_reaction", on=True)
            if chat == left:
                anna.call("DELETE", f"/v1/chats/{chat}/members/{anna.id}")
                ben.call("PATCH", f"/v1/chats/{chat}", {"title": "hidden_title"})
            ben.post(chat, op="pin", seq=first, on=True)
            ben.post(chat, op="react", seq=own, emoji="hidden_reaction", on=True)
            # Anna is not in this thread, so her list shows its first message as a preview.
            cleo.post(chat, "hidden_reply", thread=first)
        self.assertIn("hidden_message", json.dumps(anna.rows()[present]["preview"]))

        result = self.cluster.run("clusterctl", "user", "export", anna.name)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        self.assertEqual(
            set(re.findall(r"(?:own|hidden)_[a-z]+", result.stdout)),
            {"own_profile", "own_draft", "own_present", "own_left", "own_reaction"},
        )


class SharedChatsOnly(Check):
    size, accounts = 1, {"reach": "shared_chat"}

    def test_users_find_only_those_with_whom_a_key_has_joined_them(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        group = {"kind": "group", "members": [ben.id]}
        key = server_key(self.cluster, "members")
        chat = key.call("POST", "/v1/chats", group, {"On-Behalf-Of": anna.id})["chat"]
        self.assert_has(ben.rows()[chat], request=None)
        errors = [
            anna.error("POST", "/v1/chats", group),
            anna.error("PUT", f"/v1/chats/{chat}/members/{cleo.id}", {"role": "member"}),
            anna.error("POST", f"/v1/chats/{chat}/invites", {"uses": 1}),
            anna.error("POST", "/v1/friends", {"user": cleo.id}),
            anna.error("GET", "/v1/users?q=cleo"),
        ]
        self.assertEqual(errors, ["not_allowed"] * 5)
        for other, is_shown in [(ben, True), (cleo, False)]:
            for query in [f"/{other.id}", f"?ids={other.id}", f"?name={other.name}"]:
                answer = anna.attempt("GET", "/v1/users" + query)[1]
                self.assertEqual(other.name in json.dumps(answer), is_shown, query)

    def order(self, key, *members, **fields):
        group = {"kind": "group", "members": [member.id for member in members]} | fields
        return key.call("POST", "/v1/chats", group)["chat"]

    def test_only_the_app_changes_what_others_know_of_a_user(self):
        anna, me = self.anna, "/v1/users/me"
        key = server_key(self.cluster, "chats,members,users,write")
        sent, unused = anna.upload(b"delivered"), anna.upload(b"blurred")
        anna.post(self.order(key, anna, self.ben), attachments=[sent])
        changes = {"display_name": "Shop", "avatar": "", "about": "0170", "status": {"text": "Hi"}}
        calls = [("PATCH", me, {name: value, "receipts": False}) for name, value in changes.items()]
        calls += [("DELETE", f"/v1/attachments/{sent}", None), ("DELETE", me, None)]
        before, device = anna.call("GET", me), Device(anna)
        for (method, path, body), field in zip(calls, [*changes, None, None], strict=True):
            self.assert_has(anna.attempt(method, path, body)[1], code="not_allowed", field=field)
            answer = device.ask(op="call", method=method, path=path, body=body or {})
            self.assert_has(answer, code="not_allowed", field=field)
        self.assertEqual(anna.call("GET", me), before)
        self.assertEqual(self.ben.error("DELETE", f"/v1/attachments/{sent}"), "not_found")
        anna.call("PATCH", me, {"receipts": False, "presence": "nobody"})
        anna.call("DELETE", f"/v1/attachments/{unused}")
        for method, path, body in calls:
            key.call(method, path, body, {"On-Behalf-Of": anna.id})

    def test_a_page_names_the_users_of_its_entries_and_no_others(self):
        anna, ben, cleo = self.anna, self.ben, self.cleo
        key = server_key(self.cluster, "chats,members")
        chat = self.order(key, anna, ben, history="joined")
        ben.post(chat, "I have a flat tyre")
        anna.post(chat, "Who is this?", mentions=[cleo.id])
        key.call("DELETE", f"/v1/chats/{chat}/members/{ben.id}")

        def named(page):
            return {one["name"] for one in page["people"] if not one.get("bot")}

        for page in [anna.page(chat), Device(anna).ask(op="get", chat=chat)]:
            self.assertEqual(named(page), {anna.name, ben.name})
        self.assertEqual(ben.error("GET", f"/v1/users/{anna.id}"), "not_found")
        key.call("PUT", f"/v1/chats/{chat}/members/{cleo.id}", {"role": "member"})
        self.assertEqual(named(cleo.page(chat)), {cleo.name})
