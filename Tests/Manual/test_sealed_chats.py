"""The program of the page "Sealed chats" on real nodes. ROOKERY_ROUNDS=20 makes a longer run."""

import base64
import importlib.util
import json
import os
import sys
import types
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from manual import PAGES, ROOT, follow, page, url

from harness import nodes, people

PACKAGES = str(ROOT / ".build/python")
sys.path.insert(0, PACKAGES)
ROUNDS = int(os.environ.get("ROOKERY_ROUNDS", "2"))
MEMBERSHIP_GROUP, MESSAGE_GROUP = 1, 100
SECRET, TITLE = "quillwort", "A title is no secret"
Json = dict[str, Any]

needs_mls = unittest.skipUnless(
    importlib.util.find_spec("mls_rs_uniffi"), "needs mls-rs: run scripts/test packages on x86-64"
)


def load_program() -> types.ModuleType:
    program = types.ModuleType("sealed")
    code = (PAGES / "sealed-chats.md").read_text().split("```python\n")[1].split("```")[0]
    exec(compile(code, "sealed.py", "exec"), vars(program))
    return program


def leader(cluster: nodes.Cluster, group: int) -> int:
    for _ in nodes.attempts(f"a leader of g{group}"):
        for node in cluster.running:
            groups = json.loads(cluster.ask("/admin/v1/groups", node=node)[1])
            if any(one["group"] == group and one["role"] == "leader" for one in groups):
                return node
    raise AssertionError("attempts never end without an error")


def noise(bytes_count: int) -> str:
    return base64.b64encode(os.urandom(bytes_count)).decode()


@needs_mls
class FiveDevices(unittest.TestCase):
    """Four users. The owner has two devices, and the others remove and add each other."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(nodes.Cluster(3, shards=1))
        self.cluster.start()
        self.pool = self.enterContext(ThreadPoolExecutor(5))
        self.program = load_program()
        devices = [
            self.program.Device([url(self.cluster, (n + k) % 3) for k in range(3)], name)
            for n, name in enumerate(["ben", "cleo", "dora", "anna", "anna"])
        ]
        chat = devices[4].create_chat([device.user for device in devices[:3]])
        self.views = [self.program.Chat(device, chat) for device in devices]
        self.owner = self.views[4]
        self.owner.device.call("PATCH", self.owner.path, {"title": TITLE})
        self.expected: dict[Any, dict[int, str]] = {view: {} for view in self.views}

    def race(self, views: list[Any], victim: int | None = None) -> None:
        """All make a commit for the same epoch. The victim dies while they send them."""
        for view in views:
            view.read()
        commits = [(view, view.next_commit()) for view in views]
        outcomes = [self.pool.submit(view.post, fields) for view, fields in commits]
        if victim is not None:
            self.cluster.kill(victim)
        self.assertEqual(sum(outcome.result() is not None for outcome in outcomes), 1)

    def talk(self, views: list[Any], victim: int | None = None) -> None:
        texts = [f"{SECRET} {noise(6)}" for _ in views]
        sends = {t: self.pool.submit(view.send, t) for view, t in zip(views, texts, strict=True)}
        if victim is not None:
            self.cluster.kill(victim)
        sent = {send.result(): text for text, send in sends.items()}
        for view in views:
            view.read()
            self.expected[view] |= sent
            self.assertEqual(view.texts, self.expected[view], view.unreadable)

    def change(self, actor: Any, method: str, member: Any, body: Json | None = None) -> None:
        try:
            actor.device.call(method, f"{actor.path}/members/{member.device.user}", body)
        except self.program.Refused as error:
            # The first attempt has worked, but its answer was lost.
            repeat = "not_member" if method == "DELETE" else "already_member"
            self.assertEqual(error.report["code"], repeat)

    def check_shut_out(self, removed: Any) -> None:
        later = f"{removed.path}/messages?after={removed.seq}"
        for path in [later, f"{removed.path}/welcomes"]:
            with self.assertRaisesRegex(self.program.Refused, "not_found"):
                removed.device.call("GET", path)
        # She keeps her keys, and a member passes her all commits and messages.
        leaked = [one for one in self.owner.device.call("GET", later)["entries"] if "sealed" in one]
        self.assertGreaterEqual(len(leaked), 5)
        for entry in leaked:
            message = self.program.decode(entry["sealed"])
            if "epoch" in entry:
                self.assertTrue(removed.group.process_incoming_message(message).effect.is_removed())
                continue
            with self.assertRaises(self.program.mls.Error):
                removed.group.process_incoming_message(message)

    def play_round(self, number: int) -> None:
        # The last victim must be back before the next one dies.
        self.cluster.start()
        removed, admin = self.views[number % 3], self.views[(number + 1) % 3]
        rest = [view for view in self.views if view is not removed]
        self.change(self.owner, "PUT", removed, {"role": "member"})
        self.change(self.owner, "PUT", admin, {"role": "admin"})
        self.change(admin, "DELETE", removed)
        if number % 2 == 0:
            self.race(rest, leader(self.cluster, MESSAGE_GROUP))
            self.talk(rest)
        else:
            # Each sender first commits the removal.
            self.talk(rest, leader(self.cluster, MEMBERSHIP_GROUP))
        self.cluster.launch()
        self.check_shut_out(removed)
        self.assertTrue(admin.post({"sealed": noise(99), "epoch": admin.commits_count}))
        self.change(admin, "PUT", removed, {})
        self.race(rest)
        self.talk(self.views)
        removed.device.restock()

    def check_disks(self) -> None:
        path = f"{self.owner.path}/messages?after={self.owner.seq - 1}"
        ciphertext = base64.b64decode(self.owner.device.call("GET", path)["entries"][0]["sealed"])
        self.cluster.kill(0, 1, 2)
        # These two show that the search can find what the nodes store.
        stored = {TITLE.encode(), ciphertext}
        found = set()
        for file in filter(os.path.isfile, self.cluster.folder.rglob("*")):
            content = file.read_bytes()
            self.assertFalse(SECRET.encode() in content, file)
            found |= {part for part in stored if part in content}
        self.assertEqual(found, stored)

    def test_members_read_the_same_and_nobody_else_does_while_leaders_die(self) -> None:
        self.race(self.views)
        self.talk(self.views)
        for number in range(ROUNDS):
            self.play_round(number)
        self.assertEqual({view.commits_count for view in self.views}, {1 + 3 * ROUNDS})
        secrets = {view.group.export_secret(b"test", b"", 32) for view in self.views}
        self.assertEqual(len(secrets), 1)
        self.check_disks()


class OneNode(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(nodes.Cluster(1, shards=1))
        cls.cluster.start()

    def setUp(self) -> None:
        self.anna, self.ben = (people.Person(self.cluster, name) for name in ["anna", "ben"])
        self.keys = f"/v1/devices/{self.anna.device}/keys"

    def refuses(self, method: str, path: str, cases: list[tuple[Json, str, str]]) -> None:
        for number, (body, code, field) in enumerate(cases):
            with self.subTest(path, number=number):
                _, report = self.anna.attempt(method, path, people.nodes.message("") | body)
                self.assertEqual((report.get("code"), report.get("field")), (code, field), report)

    @needs_mls
    def test_the_program_prints_what_the_page_says(self) -> None:
        text = page("sealed-chats", self.cluster)
        with mock.patch.dict(os.environ, PYTHONPATH=PACKAGES, PYTHONDONTWRITEBYTECODE="1"):
            self.assertEqual(follow(text, self.cluster), text.split("```\n")[-2])

    @needs_mls
    def test_a_device_that_missed_its_removal_drops_its_old_keys(self) -> None:
        program = load_program()
        ida, jon = (program.Device([url(self.cluster, 0)], name) for name in ["ida", "jon"])
        body = {"kind": "group", "sealed": True, "members": [jon.user], "history": "joined"}
        chat = ida.call("POST", "/chats", body)["chat"]
        idas, jons = program.Chat(ida, chat), program.Chat(jon, chat)
        idas.send("Hello")
        jons.read()
        ida.call("DELETE", f"{idas.path}/members/{jon.user}")
        idas.send("Jon is away")
        ida.call("PUT", f"{idas.path}/members/{jon.user}", {})
        jons.read()
        self.assertIsNone(jons.group)
        idas.send("Welcome back")
        seq = jons.send("Thanks")
        idas.read()
        self.assertEqual(list(jons.texts.values()), ["Hello", "Welcome back", "Thanks"])
        self.assertEqual(idas.texts[seq], "Thanks")

    def test_plain_text_and_each_size_past_its_limit_are_refused_with_the_field(self) -> None:
        members = [people.Person(self.cluster, "member") for _ in range(32)]
        chat, largest = self.anna.group(*members, sealed=True), 96 << 10

        def commit(*sizes: int, devices_count: int = 1, user: str = "") -> Json:
            to = [
                {"user": user or members[n % len(members)].id, "device": str(n + 1)}
                for n in range(devices_count)
            ]
            welcomes = [{"sealed": noise(size), "to": to} for size in sizes]
            return {"sealed": noise(largest), "epoch": 0, "welcomes": welcomes}

        edit = {"op": "edit", "seq": self.anna.post(chat, sealed=noise(largest))}
        proposal = {"sealed": noise(9), "proposal": True}
        others = {"attachments": [members[0].upload(b"a photo")]}
        members[0].post(chat, sealed=noise(9), **others)
        self.refuses("POST", f"/v1/chats/{chat}/messages", [
            ({"text": "plain"}, "invalid_field", "text"),
            (edit | {"text": "plain"}, "invalid_field", "text"),
            ({"sealed": noise(9), "text": "plain"}, "invalid_field", "text"),
            ({"sealed": noise(9), "data": {"a": 1}}, "invalid_field", "data"),
            ({"sealed": "no base64"}, "invalid_field", "sealed"),
            ({"sealed": noise(largest + 1)}, "too_large", "sealed"),
            (edit | {"sealed": noise(largest + 1)}, "too_large", "sealed"),
            (commit(largest + 1), "too_large", "welcomes"),
            (commit(largest, largest, (64 << 10) + 1), "too_large", "welcomes"),
            (commit(9, devices_count=1_001), "invalid_field", "welcomes"),
            (commit(9, devices_count=33, user=self.anna.id), "invalid_field", "welcomes"),
            (commit(9, user=self.ben.id), "invalid_field", "welcomes"),
            (commit(9) | {"epoch": 1}, "version_conflict", "epoch"),
            (commit(largest) | {"sealed": noise((256 << 10) + 1)}, "too_large", "sealed"),
            (commit() | {"group_info": noise(largest + 1)}, "too_large", "group_info"),
            (commit() | {"attachments": ["tree"]}, "invalid_field", "epoch"),
            (commit(9) | others, "invalid_field", "attachments"),
            ({"sealed": noise(9), "in_epoch": 1}, "version_conflict", "in_epoch"),
            (edit | {"sealed": noise(9), "in_epoch": 1}, "version_conflict", "in_epoch"),
            (proposal, "invalid_field", "proposal"),
            (edit | proposal | {"in_epoch": 0}, "invalid_field", "proposal"),
        ])
        self.anna.post(chat, **commit(*[64 << 10] * 4, devices_count=250))
        whole = noise(352 << 10)
        seq = self.anna.post(chat, sealed=whole, epoch=1)
        page = self.anna.call("GET", f"/v1/chats/{chat}/messages?after={seq - 1}")
        self.assertEqual(page["entries"][0]["sealed"], whole)
        plain = f"/v1/chats/{self.anna.group()}/messages"
        self.refuses("POST", plain, [({"sealed": noise(9)}, "invalid_field", "sealed")])

    def test_bad_key_packages_and_claims_are_refused_with_the_field(self) -> None:
        self.refuses("PUT", self.keys, [
            ({"packages": [noise(4_097)]}, "too_large", "packages"),
            ({"packages": [noise(9) for _ in range(21)]}, "invalid_field", "packages"),
            ({"packages": [""]}, "invalid_field", "packages"),
            ({"packages": "AAAA"}, "invalid_field", "packages"),
            ({"last_resort": noise(4_097)}, "too_large", "last_resort"),
            ({"packages": ["AAAA"], "last_resort": "AAAA"}, "invalid_field", "last_resort"),
            ({"packages": ["AAAA"], "suite": 0}, "invalid_field", "suite"),
            ({"packages": ["AAAA"], "expires": 1_800_000_000}, "invalid_field", "expires"),
        ])
        self.refuses("POST", "/v1/keys", [
            ({}, "invalid_field", "users"),
            ({"users": [str(n) for n in range(11)]}, "invalid_field", "users"),
            ({"users": ["1"], "suite": 65_536}, "invalid_field", "suite"),
        ])
        self.assertEqual(self.ben.error("PUT", self.keys, {"packages": ["AAAA"]}), "not_allowed")

    def test_welcome_says_how_many_key_packages_are_left(self) -> None:
        def left() -> int | None:
            hello = {"op": "hello", "cursor": self.anna.call("GET", "/v1/chats")["cursor"]}
            return self.anna.call("POST", "/v1/poll", hello).get("key_packages")

        self.assertIsNone(left())
        body = {"packages": [noise(4_096) for _ in range(20)], "last_resort": noise(4_096)}
        self.anna.call("PUT", self.keys, body)
        (key,) = self.ben.call("POST", "/v1/keys", {"users": [self.anna.id]})["keys"]
        own = {"user": self.anna.id, "device": self.anna.device}
        self.assertEqual(key, own | {"package": body["packages"][0]})
        answer = self.anna.call("PUT", self.keys, body)
        self.assertEqual(answer, {"key_packages": 19, "last_resort": True})
        # A node that stalls sends `welcome` without the count.
        counts = (left() for _ in nodes.attempts("a count"))
        self.assertEqual(next(count for count in counts if count is not None), 19)
        self.anna.log_in()
        self.assertIsNone(left())
