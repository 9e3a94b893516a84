"""A team moves into a real node with its export as the service made it, and its passwords."""

import base64
import ctypes
import hashlib
import http.client
import json
import random
import struct
import subprocess
import unittest
import urllib.parse
import zipfile

from harness import nodes

START = 1_700_000_000
PICTURE = random.Random(1).randbytes(1_100_000)
USERS = [
    {"id": "U1", "name": "ida", "real_name": "Ida Moe", "profile": {"email": "ida@mail.example"}},
    {"id": "U2", "name": "ole"},
    {"id": "U3", "name": "gone", "deleted": True},
    {"id": "U4", "name": "new"},
]


def said(number, user, text, **more):
    return {"ts": f"{START + number}.000100", "user": user, "text": text} | more


def hashes():
    """Of one password, as Django, Werkzeug, Passlib, Mattermost and Rocket.Chat store it."""
    password = nodes.PASSWORD.encode()
    key, long = (hashlib.pbkdf2_hmac(name, password, b"salt", 9) for name in ("sha256", "sha512"))
    text, long_text = (base64.b64encode(one).decode() for one in (key, long))
    crypt = ctypes.CDLL("libcrypt.so.1").crypt
    crypt.restype = ctypes.c_char_p
    return [
        f"pbkdf2_sha256$9$salt${text}",
        f"pbkdf2:sha256:9$salt${key.hex()}",
        f"$pbkdf2-sha512$9$c2FsdA${long_text.rstrip('=').replace('+', '.')}",
        f"$pbkdf2$f=SHA256,w=9,l=32$c2FsdA${text.rstrip('=')}",
        crypt(hashlib.sha256(password).hexdigest().encode(), b"$2b$04$" + b"e" * 22).decode(),
    ]


class MovingIn(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(nodes.Cluster(gateway={"attachmentBytesMaximum": 2 << 20}))
        self.zip = self.cluster.folder / "export.zip"

    def call(self, method, path, token="", body=None):
        client = http.client.HTTPConnection(*self.cluster.address("client"), timeout=60)
        self.addCleanup(client.close)
        client.request(
            method, path, body and json.dumps(body), {"Authorization": f"Bearer {token}"}
        )
        response = client.getresponse()
        return (
            json.load(response) if "json" in response.headers["Content-Type"] else response.read()
        )

    def log_in(self, name, password=nodes.PASSWORD):
        return self.call("POST", "/v1/sessions", body={"name": name, "password": password}).get(
            "token"
        )

    def follow(self, link):
        fields = dict(urllib.parse.parse_qsl(urllib.parse.urlparse(link).fragment))
        body = {"name": fields["name"], "code": fields["reset"], "password": nodes.PASSWORD}
        self.assertEqual(self.call("PUT", "/v1/passwords", body=body), {})
        return self.log_in(fields["name"])

    def pack(self, day, members=("U1",), picture=PICTURE, **channel):
        with zipfile.ZipFile(self.zip, "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr("users.json", json.dumps(USERS))
            listed = {"id": "G1", "name": "büro", "creator": "U2", "members": members} | channel
            archive.writestr("groups.json", json.dumps([listed]))
            archive.writestr("büro/2023-11-14.json", json.dumps(day))
            archive.writestr("__uploads/F1/map.png", picture)

    def control(self, *words):
        done = self.cluster.run("clusterctl", "--json", *words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def move(self, *options):
        (report,) = self.control("import", self.zip, *options)
        for row in report["counts"].values():
            self.assertEqual(row["read"], row["stored"] + row["present"] + row["left_out"], report)
        return report

    def refusal(self, *options):
        done = self.cluster.run("clusterctl", "import", self.zip, *options)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        return done.stderr

    def test_a_member_opens_a_picture_and_those_who_left_stay_outside(self):
        self.cluster.start()
        stranger = nodes.User(self.cluster, "ida")
        files = [{"id": "F1", "name": "map.png"}, {"id": "F2", "name": "lost.pdf"}]
        day = [said(0, "U3", "", files=files), said(1, "U2", "Farewell", pinned_to=["G1"])]
        self.pack(day, purpose={"value": "Plans"}, is_archived=True)
        planned, report = self.move("--dry-run"), self.move()
        self.assertEqual(planned["counts"], report["counts"])
        ida, ole, _ = (self.follow(one["link"]) for one in report["links"])
        self.assertRegex(report["links"][0]["name"], r"ida-\d+")
        (row,) = self.call("GET", "/v1/chats", ida)["chats"]
        chat = self.call("GET", f"/v1/chats/{row['chat']}", ida)
        self.assertEqual((row["title"], row["role"], row["unread"]), ("büro", "owner", 0))
        self.assertEqual((chat["about"], chat["post"], chat["pins"]), ("Plans", "admins", [3]))
        self.assertIn('"archived": true', json.dumps(row))
        message = self.call("GET", f"/v1/chats/{row['chat']}/messages", ida)["entries"][1]
        self.assertEqual(message["text"], "[lost.pdf]")
        address = f"/v1/attachments/{message['attachments'][0]}"
        self.assertTrue(self.call("GET", address, ida) == PICTURE)
        for outsider in [ole, stranger.token]:
            self.assertEqual(self.call("GET", address, outsider)["code"], "not_found")
        self.assertTrue(self.control("user", "show", "gone")[0]["disabled"])
        again = self.move()
        self.assertEqual({row["stored"] for row in again["counts"].values()}, {0})
        self.assertEqual((again["links"], again["notes"]), ([], []))
        self.assertIn("Farewell", self.cluster.run("clusterctl", "user", "export", "ole").stdout)

    def test_a_second_export_adds_what_is_new_after_somebody_has_written(self):
        self.cluster.start()
        old = [said(0, "U1", "one"), said(1, "U2", "two")]
        self.pack(old, ["U1", "U2"])
        ida, ole, new = (self.follow(one["link"]) for one in self.move()["links"])
        path = f"/v1/chats/{self.call('GET', '/v1/chats', ida)['chats'][0]['chat']}/messages"
        self.call("POST", path, ida, nodes.message("here"))
        self.call("POST", path, ida, {"client_id": nodes.client_id(), "op": "delete", "seq": 2})
        old[0]["reactions"] = [{"name": "+1", "users": ["U2"]}]
        self.pack([*old, said(2, "U4", "three", thread_ts=old[1]["ts"])], ["U1", "U4"])
        report = self.move()
        self.assertEqual([note["count"] for note in report["notes"]], [1])
        self.assertEqual(report["counts"]["reactions"]["left_out"], 1)
        self.assertEqual(self.move()["counts"]["messages"]["present"], 3)
        messages = self.call("GET", f"{path}?only=messages", new)["entries"]
        texts = [one["text"] for one in messages if not one.get("deleted")]
        self.assertEqual((texts, messages[-1]["reply_to"]), (["two", "here", "three"], 3))
        self.assertEqual(self.call("GET", "/v1/chats", ole)["chats"], [])

    def test_old_passwords_open_the_accounts_that_have_the_chats(self):
        self.cluster.start()
        rows = [f"p{n};p{n}@mail.example;slack:U{n};{one}" for n, one in enumerate([*hashes(), ""])]
        file = self.cluster.folder / "people.csv"
        file.write_text("\r\n".join(["Username;E-Mail;Old id;Password hash", *rows]), "utf-16")
        *hashed, linked = self.control("user", "import", file)
        self.assertTrue(self.follow(linked["link"]))
        for account in hashed:
            self.assertTrue(self.log_in(account["name"]), account)
            self.assertIsNone(self.log_in(account["name"], "wrong horse"))
        self.pack([said(0, "U1", "one")])
        self.move()
        token = self.log_in("p1")
        self.assertEqual(self.call("GET", "/v1/users/me", token)["email"], "p1@mail.example")
        self.assertEqual(len(self.call("GET", "/v1/chats", token)["chats"]), 1)

    def test_limits_are_checked_before_anything_changes(self):
        self.cluster.start()
        self.control("set", "chats.membersMaximum", "2")
        day = [said(0, "U1", "", files=[{"id": "F1", "name": "map.png"}])]
        self.pack(day, ["U1", "U2", "U4"])
        self.assertIn("set chats.membersMaximum 3", self.refusal())
        self.pack(day, picture=bytes(3 << 20))
        self.assertIn("line 1: gateway.attachmentBytesMaximum", self.refusal("--dry-run"))
        counts = self.move("--skip-refused-files")["counts"]
        self.assertEqual((counts["people"]["present"], counts["files"]["left_out"]), (0, 1))

    def test_a_zip_file_stays_within_its_size_and_its_folder(self):
        self.pack([said(0, "U1", "one")], picture=b"x")
        good = self.zip.read_bytes()
        size = good.index(b"PK\1\2") + 24
        for data, cause in [
            (good[:size] + struct.pack("<I", 3 << 30) + good[size + 4 :], "more than 2 GiB"),
            (good[:size] + struct.pack("<I", 10) + good[size + 4 :], "users.json: this file is"),
            (good.replace(b"__uploads/", b"../../etc/"), "outside the folder"),
            (good[:-30], "cut off"),
        ]:
            self.zip.write_bytes(data)
            self.assertIn(cause, self.refusal("--lines"))

    def test_a_pipe_has_the_hour_that_comes_twice_in_autumn(self):
        text = "".join(f"29.10.23, {at} - Al: a\n" for at in ["01:50", "02:40", "02:10", "03:00"])
        command = self.cluster.command(
            "clusterctl", "import", "-", "--lines", "--zone", "Europe/Oslo"
        )
        done = subprocess.run(command, input=text, capture_output=True, text=True)
        if "tzdata" in done.stderr:
            self.skipTest("needs the package tzdata")
        minutes = [json.loads(line)["time"] // 60_000 for line in done.stdout.splitlines()[2:]]
        self.assertEqual([one % 1440 for one in minutes], [1430, 40, 70, 120], done.stderr)
