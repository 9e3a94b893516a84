"""Blank or worded reactions, blank names and titles, and fields that do not take effect."""

import base64
import hashlib
import json
import unittest

from harness.apps import assertion
from harness.nodes import PASSWORD, Cluster, message
from harness.people import Caller, Person, server_key

# As given, and as stored.
NAMES = [("\u3164 \u0301\u2800", None), ("A\nB\x1b\u200cC", "A B \u200cC")]
WORDED = ["call 555 0100", "a\u00a0b", "a\nb", "\u202eab", "\u200fab", "\u3164", "\u0301"]
WORDED += ["a\u2800b", "a\u3164b", "a\uffa0b"]


class Fields(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        accounts = {"passwordHashCost": 1, "appKeys": ["app"], "reach": "everybody"}
        gateway = {"messagesPerSecond": 0}
        cls.cluster = cls.enterClassContext(Cluster(shards=1, accounts=accounts, gateway=gateway))
        cls.cluster.start()
        cls.anna, cls.ben = Person(cls.cluster, "anna"), Person(cls.cluster, "ben")
        cls.key = server_key(cls.cluster, "read,write,members,users,import")

    def setUp(self):
        self.group = {"kind": "group", "members": [self.ben.id]}
        self.chat = self.anna.call("POST", "/v1/chats", self.group)["chat"]
        self.path = f"/v1/chats/{self.chat}"

    def react(self, person, seq, emoji, **fields):
        body = message("") | {"op": "react", "seq": seq, "emoji": emoji, "on": True} | fields
        status, answer = person.attempt("POST", f"{self.path}/messages", body)
        return status, answer.get("field")

    def test_a_group_has_its_settings_from_the_first_entry(self):
        settings = {"post": "admins", "about": "News", "slow_s": 5}
        picture = {"avatar": self.anna.upload(b"picture")}
        body, headers = self.group | settings | picture, {"Idempotency-Key": "news"}
        created = self.anna.call("POST", "/v1/chats", body, headers)
        chat = created["chat"]
        self.assertEqual(created, {"chat": chat, "seq": 1})
        self.assertEqual(self.ben.error_of_post(chat, "Hello"), "not_allowed")
        self.assertEqual(self.ben.download(picture["avatar"]), (200, b"picture"))
        repeat = self.anna.attempt("POST", "/v1/chats", body | {"slow_s": 6}, headers)
        self.assertEqual(repeat, (201, created | {"ignored": ["slow_s"]}))
        entries = self.ben.entries(chat).values()
        self.assertEqual([entry["settings"] for entry in entries], [settings, picture])

    def test_a_picture_of_another_user_does_not_fail_a_creation(self):
        wrong = {"avatar": self.ben.upload(b"his")}
        created = self.anna.call("POST", "/v1/chats", self.group | wrong | {"post": "admins"})
        self.assertCountEqual(created["ignored"], wrong)
        entries = self.ben.entries(created["chat"]).values()
        self.assertEqual([entry["settings"] for entry in entries], [{"post": "admins"}])

    def test_calls_name_the_fields_of_other_calls_and_forms(self):
        edit = message("b") | {"op": "edit", "seq": self.anna.post(self.chat, "a")}
        direct = {"kind": "direct", "user": self.ben.id}
        for method, path, body, ignored in [
            ("PATCH", self.path, {}, {"members": [], "history": "joined", "external": "a"}),
            ("POST", "/v1/chats", direct, {"title": "", "time": 1}),
            ("POST", f"{self.path}/messages", edit, {"thread": 2}),
            ("POST", "/v1/users", {"name": "dora", "password": PASSWORD}, {"avatar": "a"}),
        ]:
            self.assertEqual(self.anna.call(method, path, body | ignored)["ignored"], [*ignored])

    def test_a_repeated_creation_names_what_differs(self):
        chat = {"members": [], "title": "A", "history": "joined", "post": "admins"}
        user = {"display_name": "A", "email": "a@app.example", "avatar": "https://app.example/a"}
        others = {"members": [self.ben.id], "title": "B", "history": "all", "post": "all"}
        others |= {name: value + "b" for name, value in user.items()} | {"data": {"a": 2}}
        for path, fields in ("/v1/chats", chat | {"kind": "group"}), ("/v1/users", user):
            body = fields | {"external": "repeated", "data": {"a": 1}}
            first = self.key.call("POST", path, body)
            self.assertEqual(self.key.attempt("POST", path, body), (200, first))
            for name in body.keys() & others.keys():
                repeat = self.key.attempt("POST", path, body | {name: others[name]})
                self.assertEqual(repeat, (200, first | {"ignored": [name]}))

    def test_only_a_key_confirms_an_address_and_only_for_one_account(self):
        def owner(address):
            body = {"name": address, "password": PASSWORD}
            return self.anna.attempt("POST", "/v1/sessions", body)[1].get("user")

        account = {"password": PASSWORD, "email": "eva@app.example", "email_confirmed": True}
        eva = self.key.call("POST", "/v1/users", account | {"name": "eva", "external": "eva"})
        second = self.key.call("POST", "/v1/users", account | {"name": "eve"})
        self.assertEqual(second["ignored"], ["email_confirmed"])
        self.assertEqual(eva, {"user": owner("eva@app.example")})

        change = {"email": "ben@app.example", "email_confirmed": True}
        as_ben = {"On-Behalf-Of": self.ben.id}
        self.ben.call("PATCH", "/v1/users/me", change | {"password": PASSWORD})
        self.key.call("PATCH", "/v1/users/me", {"email_confirmed": True}, as_ben)
        self.assertIsNone(owner("ben@app.example"))
        self.key.call("PATCH", "/v1/users/me", change, as_ben)
        self.assertEqual(owner("ben@app.example"), self.ben.id)

    def test_a_member_who_may_not_post_cannot_react_with_words(self):
        seq = self.anna.post(self.chat, "The ferry leaves at 9:10")
        self.anna.call("PATCH", self.path, {"post": "admins"})
        for emoji in WORDED:
            self.assertEqual(self.react(self.ben, seq, emoji), (400, "emoji"), emoji)
        for emoji in "👍", ":parrot:", "1\ufe0f\u20e3":
            self.assertEqual(self.react(self.ben, seq, emoji), (201, None), emoji)
        self.assertEqual(self.react(Person(self.cluster, "cleo"), seq, WORDED[0]), (404, None))
        for person in self.anna, self.ben:
            self.assertEqual(self.react(person, seq, "I will come"), (201, None))

    def test_an_earlier_reaction_with_words_can_be_repeated_and_removed(self):
        seq, first = self.anna.post(self.chat, "The ferry leaves at 9:10"), message("")
        self.assertEqual(self.react(self.ben, seq, "well done", **first), (201, None))
        self.anna.call("PATCH", self.path, {"post": "admins"})
        self.assertEqual(self.react(self.ben, seq, "well done", **first), (200, None))
        self.assertEqual(self.react(self.ben, seq, "well done", on=False), (201, None))
        self.assertEqual(self.react(self.ben, seq, "well done"), (400, "emoji"))

    def test_an_imported_reaction_may_have_words(self):
        old = self.group | {"external": "old", "time": 1}
        path = "/v1/chats/" + self.key.call("POST", "/v1/chats", old)["chat"]
        origin = {"time": 2, "from": self.ben.id}
        posted = [origin | {"source": "1", "kind": "message", "text": "Old"}]
        seq = self.key.call("POST", f"{path}/import", {"entries": posted})["head"]
        reaction = origin | {"source": "2", "kind": "react", "target": seq, "emoji": WORDED[0]}
        answer = self.key.call("POST", f"{path}/import", {"entries": [reaction]})
        self.assertEqual(answer["head"], seq + 1)

    def test_titles_are_cleaned(self):
        for given, stored in NAMES:
            self.anna.call("PATCH", self.path, {"title": "Walk"})
            self.anna.call("PATCH", self.path, {"title": given})
            created = self.anna.call("POST", "/v1/chats", self.group | {"title": given})["chat"]
            for chat in self.chat, created:
                self.assertEqual(self.ben.call("GET", f"/v1/chats/{chat}").get("title"), stored)

    def imported(self, account):
        key = base64.b64encode(hashlib.pbkdf2_hmac("sha256", b"a", b"salt", 9)).decode()
        body = account | {"hash": f"pbkdf2_sha256$9$salt${key}"}
        status, answer = self.cluster.ask("/admin/v1/users", body=body)
        self.assertEqual(status, 201, answer)
        return json.loads(answer)["user"].removeprefix("u")

    def test_display_names_are_cleaned_on_every_way_in(self):
        anybody, secret = Caller(self.cluster), (self.cluster.secrets / "app-app").read_bytes()
        for number, (given, stored) in enumerate(NAMES):
            shown = {"display_name": given}
            self.ben.call("PATCH", "/v1/users/me", {"display_name": "Ben"})
            self.ben.call("PATCH", "/v1/users/me", shown)
            account = shown | {"name": f"registered{number}", "password": PASSWORD}
            signed = assertion(secret.strip(), sub=f"asserted{number}", name=given)
            users = [
                self.ben.id,
                anybody.call("POST", "/v1/users", account)["user"],
                anybody.call("POST", "/v1/sessions", {"assertion": signed})["user"],
                self.key.call("POST", "/v1/users", shown | {"external": f"app{number}"})["user"],
                self.imported(shown | {"name": f"listed{number}"}),
                self.imported(shown | {"name": f"moved{number}", "external": f"old{number}"}),
            ]
            profiles = [self.key.call("GET", f"/v1/users/{user}") for user in users]
            self.assertEqual([one.get("display_name") for one in profiles], [stored] * 6)
