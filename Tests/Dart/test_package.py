"""The Dart package, installed from a git address outside the checkout, against real nodes."""

import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Manual"))

from manual import PAGES, ROOT, follow, page, section, url
from harness.apps import assertion
from harness.nodes import Cluster, attempts
from harness.people import Caller, Device, server_key
from harness.uploads import Files

PACKAGE = "Sources/Clients/Dart"


def run(*command, folder):
    result = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    assert result.returncode == 0, f"{command}\n{result.stdout}{result.stderr}"
    return result.stdout


class Package(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_its_version_is_the_release(self):
        source = (ROOT / "Sources/Core/Base/Terms/Release.swift").read_text()
        release = re.search(r'let version = "(.*)"', source)[1]
        declared = re.search(r"^version: (.*)", (ROOT / PACKAGE / "pubspec.yaml").read_text(), re.M)
        self.assertIn(declared[1], [release, f"{release}.0"])

    def test_the_manual_names_each_call_of_the_client(self):
        source = (ROOT / PACKAGE / "lib/src/client.dart").read_text()
        declaration = r"^  (?:static )?(?:Future<\w+>|void|[A-Z]\w+) ([a-z]\w+)\("
        calls = re.findall(declaration, source, re.M)
        text = (PAGES / "dart.md").read_text()
        self.assertGreater(len(calls), 12)
        self.assertEqual([call for call in calls if not re.search(rf"[`.]{call}\b", text)], [])

    def publish(self):
        """A repository with the library as it is now, also with uncommitted changes."""
        repository = self.folder / "rookery"
        ignored = shutil.ignore_patterns(".dart_tool", "pubspec.lock")
        shutil.copytree(ROOT / PACKAGE, repository / PACKAGE, ignore=ignored)
        git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org"]
        for words in [["init"], ["add", "."], ["commit", "--message", "Publish"]]:
            run(*git, *words, *(["--quiet"] if words[0] != "add" else []), folder=repository)
        return repository.as_uri(), run("git", "rev-parse", "HEAD", folder=repository).strip()

    def test_the_manuals_program_chats(self):
        cluster = self.enterContext(Cluster())
        cluster.start()
        address, commit = self.publish()
        text = section(page("dart", cluster), "A first chat")
        text = text.replace("URL_OF_ROOKERY", address).replace("COMMIT", commit)
        cache = str(self.folder / "cache")
        self.enterContext(unittest.mock.patch.dict(os.environ, PUB_CACHE=cache))
        output = follow(text, cluster, self.folder / "courier")
        self.assertEqual(output, re.search(r"```text\n(.*?)```", text, re.DOTALL)[1])

    def test_the_example_sends_a_photo_and_a_location_until_the_chat_is_frozen(self):
        # A busy machine can compile for longer than the customer's socket waits.
        program = self.folder / "order.dill"
        run("dart", "compile", "kernel", "example/order.dart", "-o", program, folder=ROOT / PACKAGE)
        cluster = self.enterContext(Cluster(accounts={"appKeys": ["app"], "reach": "shared_chat"}))
        cluster.start()
        secret = (cluster.secrets / "app-app").read_text().strip().encode()
        shop, customer = server_key(cluster, "users,chats,members,write"), Caller(cluster)
        proof = {"assertion": assertion(secret, sub="anna", name="Anna")}
        login = customer.call("POST", "/v1/sessions", proof)
        customer.token = login["token"]
        courier = shop.call("POST", "/v1/users", {"external": "carl", "display_name": "Carl"})
        group = {"kind": "group", "members": [login["user"], courier["user"]]}
        chat = shop.call("POST", "/v1/chats", group | {"data": {"order": "A-1042"}})["chat"]
        device, photo = Device(customer), random.Random(1).randbytes(700_000)
        (self.folder / "photo").write_bytes(photo)

        arguments = [program, url(cluster), "A-1042", self.folder / "photo"]
        example = subprocess.Popen(
            ["dart", "run", *arguments], cwd=ROOT / PACKAGE, text=True,
            env=os.environ | {"ASSERTION": assertion(secret, sub="carl")},
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        )
        self.enterContext(example)
        self.addCleanup(example.kill)
        [attachment] = device.until(op="entry", kind="message")["attachments"]
        self.assertEqual(Files(cluster, customer.token, 0).get(attachment), (200, photo))
        print("@52.52,13.4", file=example.stdin, flush=True)
        self.assertEqual(device.until(op="signal")["data"], {"latitude": 52.52, "longitude": 13.4})
        seq = customer.post(chat, "Ring twice")
        for _ in attempts("the courier's read receipt"):
            if customer.call("GET", f"/v1/chats/{chat}/receipts")["receipts"][0].get("read") == seq:
                break
        shop.call("PATCH", f"/v1/chats/{chat}", {"frozen": True})
        self.assertEqual(example.wait(60), 0)
        shown = "Carl: I have your parcel [parcel.jpg]\nAnna: Ring twice\nThis chat is closed.\n"
        self.assertEqual(example.stdout.read(), shown)

    def test_the_other_calls_work(self):
        cluster = self.enterContext(Cluster(accounts={"passwordHashCost": 1}))
        cluster.start()
        output = run("dart", "run", "calls_test.dart", url(cluster), folder=ROOT / "Tests/Dart")
        self.assertRegex(output, r"^\d+ passed, 0 failed\n$")
