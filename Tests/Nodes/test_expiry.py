"""Expired messages leave all answers at once, and the disks with a purge."""

import contextlib
import http.server
import json
import os
import pathlib
import socket
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any

from harness import nodes
from harness.nodes import attempts
from harness.people import Device, Person, server_key

# All that should expire has this word.
SECRET = "xylophone"
KEPT = "marimba"
FILE = f"a picture of a {SECRET} ".encode() * 2000


def wait_until(what: str, holds: Callable[[], object]) -> None:
    for _ in attempts(what, seconds=60):
        if holds():
            return


def files_with(word: str, folder: pathlib.Path) -> list[str]:
    """A file that goes meanwhile counts too, since it may have got another name."""
    found = []
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                if word.encode() not in pathlib.Path(parent, name).read_bytes():
                    continue
            found.append(name)
    return found


class Cluster(nodes.Cluster):
    def __init__(self, size: int = 1, **sections: Any) -> None:
        usual = {"shards": 2, "gateway": {"messagesPerSecond": 0}, "history": {"sealBytes": 8192}}
        super().__init__(size, **usual | sections)

    def output(self, *words: object) -> str:
        result = self.run("clusterctl", *map(str, words))
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout + result.stderr

    def retain(self, seconds: int) -> str:
        return self.output("set", "chats.retentionSeconds", seconds)

    def restart(self) -> None:
        self.kill_all()
        self.start()

    def stored(self, key: str) -> int:
        return sum(group[key] for node in self.control("storage") for group in node["groups"])

    def indexes(self) -> set[str]:
        return {str(file) for file in self.folder.glob("state/*/search-*")}

    def purge(self) -> None:
        """Returns when no disk has the secret."""
        next_order = 0.0
        for _ in attempts("clean disks"):
            # On slow links a node takes its peers' clocks for late, and a purge stops short.
            if time.monotonic() >= next_order:
                self.output("storage", "purge")
                next_order = time.monotonic() + 20
            if not files_with(SECRET, self.folder / "state"):
                return

    def chat_in_each_group(self, owner: Person, member: Person) -> list[str]:
        """So the owner's files are stored by the group of one chat, and not of the other."""
        chats: dict[int, str] = {}
        while len(chats) < 2:
            chat = owner.group(member)
            status, text = self.ask(f"/admin/v1/chats/{chat}")
            if status == 200:
                chats[json.loads(text)["group"]] = chat
        return list(chats.values())


class Hook(http.server.BaseHTTPRequestHandler):
    """Accepts events only at the path `/open`."""

    server: Any

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/open":
            self.server.events += json.loads(body)["events"]
        self.send_response(204 if self.path == "/open" else 503)
        self.end_headers()

    def log_message(self, *arguments: Any) -> None:
        """The tests look at what arrives."""


class Scene(unittest.TestCase):
    """Anna and Ben have a chat in each message group."""

    def meet(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.anna, self.ben = Person(cluster, "anna"), Person(cluster, "ben")
        self.anna.befriend(self.ben)
        self.chats = cluster.chat_in_each_group(self.anna, self.ben)
        self.files: list[str] = []

    def write(self, chat: str) -> bool:
        """A message with all that it can have. False if it expired before it had that."""
        anna, ben = self.anna, self.ben
        self.files.append(anna.upload(FILE))
        content = {"mentions": [ben.id], "attachments": self.files[-1:], "data": {"a": SECRET}}
        seq = anna.post(chat, f"first {SECRET}", **content)
        errors = [
            anna.error_of_post(chat, f"edited {SECRET}", op="edit", seq=seq),
            anna.error_of_post(chat, op="pin", seq=seq, on=True),
            anna.error_of_post(chat, op="react", seq=seq, emoji="❤", on=True),
        ]
        self.assertLessEqual(set(errors), {None, "invalid_field", "not_found"})
        return not any(errors)

    def fill(self, chat: str) -> None:
        """Enough to seal the earlier messages. The last one stays in memory."""
        for _ in range(6):
            self.anna.post(chat, f"{SECRET} {os.urandom(3000).hex()}")
        self.anna.post(chat, f"last {SECRET}")

    def pages(self) -> str:
        return json.dumps([self.ben.page(chat) for chat in self.chats])

    def await_expiry(self) -> None:
        wait_until("the expiry", lambda: SECRET not in self.pages())

    def assert_hidden(self) -> None:
        anna, ben = self.anna, self.ben
        self.assertNotRegex(self.pages(), f'{SECRET}|"reactions"|"mentions"|"expires"')
        self.assertIn('"deleted": true, "expired": true', self.pages())
        self.assertEqual(ben.found(SECRET), [])
        for chat in self.chats:
            for row in [ben.rows()[chat], ben.call("GET", f"/v1/chats/{chat}")]:
                self.assertNotIn(SECRET, json.dumps(row))
                self.assertFalse(row.get("pins") or row.get("mentions"), row)
        for person in [anna, ben]:
            self.assertEqual({person.download(file)[0] for file in self.files}, {404})
        folder = self.cluster.folder / f"export-{nodes.client_id()}"
        export = self.cluster.output("user", "export", anna.name, "--files", folder)
        self.assertNotIn(SECRET, export)
        self.assertEqual(files_with(SECRET, folder), [])


class ChatExpiry(Scene):
    def expire(self, chat: str) -> None:
        """A slow machine gets more time for the amendments."""
        for seconds in [1, 4, 16]:
            answer = self.anna.call("PATCH", f"/v1/chats/{chat}", {"expire_s": seconds})
            self.assertEqual(answer["expire_s"], seconds)
            if self.write(chat):
                return self.fill(chat)
        self.fail("all amendments were refused")

    def test_texts_and_files_leave_the_answers_and_then_the_disks(self) -> None:
        cluster = self.enterContext(Cluster(3))
        cluster.start()
        self.meet(cluster)
        anna, ben = self.anna, self.ben
        shared = anna.upload(KEPT.encode())
        anna.post(self.chats[0], KEPT, attachments=[shared])
        for chat in self.chats:
            self.expire(chat)
            anna.post(chat, SECRET, attachments=[shared])
        self.await_expiry()
        self.assert_hidden()
        self.assertEqual([ben.rows()[chat]["unread"] for chat in self.chats], [1, 0])
        self.assertTrue(files_with(SECRET, cluster.folder / "state"))

        wait_until("an index", cluster.indexes)
        indexes, pages, size = cluster.indexes(), self.pages(), cluster.stored("run_bytes")
        cluster.purge()
        wait_until("new indexes", lambda: not indexes & cluster.indexes())
        self.assertLess(cluster.stored("run_bytes"), size / 2)
        self.assertLess(cluster.stored("attachment_bytes"), len(FILE))
        uploads = anna.call("GET", "/v1/attachments")["attachments"]
        self.assertEqual([upload["attachment"] for upload in uploads], [shared])
        cluster.output("backup", cluster.folder / "backup")
        self.assertEqual(files_with(SECRET, cluster.folder / "backup"), [])
        self.assertTrue(files_with(KEPT, cluster.folder / "backup"))

        cluster.restart()
        self.assert_hidden()
        self.assertEqual(self.pages(), pages)
        self.assertEqual(len(ben.found(KEPT)), 1)
        self.assertEqual(ben.download(shared), (200, KEPT.encode()))

    def test_what_waits_for_a_socket_a_poll_or_a_hook_has_no_text(self) -> None:
        hook: Any = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Hook))
        hook.events = []
        threading.Thread(target=hook.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(hook.shutdown)
        url = f"http://127.0.0.1:{hook.server_port}/"
        hooks = [{"name": "app", "url": url, "events": ["message", "edit"]}]
        cluster = self.enterContext(Cluster(hooks=hooks))
        cluster.start()
        self.meet(cluster)
        ben, chat = self.ben, self.chats[0]
        poll = ben.call("POST", "/v1/poll", {"op": "hello"})["session"]
        away = Device(ben)
        away.connection.shutdown(socket.SHUT_RDWR)
        self.expire(chat)
        self.await_expiry()
        head = ben.page(chat)["head"]

        back = Device(ben, resume={"session": away.until(op="welcome")["session"], "push": 0})
        self.assertTrue(back.until(op="welcome")["resumed"])
        back.until(op="gap", chat=chat, head=head)
        polled = ben.call("GET", f"/v1/poll/{poll}?ack=0")["frames"]
        self.assertIn("gap", [frame["op"] for frame in polled])
        self.assertNotIn(SECRET, json.dumps(back.frames + polled))

        hooks[0]["url"] = url + "open"
        cluster.save()
        cluster.restart()
        wait_until("the events", lambda: any(
            one["event"].startswith(f"{chat}-{head}-") for one in hook.events))
        self.assertNotIn(SECRET, json.dumps(hook.events))
        self.assertTrue(all(event["entry"]["expired"] for event in hook.events))
        self.assert_hidden()


class Retention(Scene):
    def write_all(self) -> None:
        for chat in self.chats:
            self.assertTrue(self.write(chat))
            self.fill(chat)

    def end_all(self) -> None:
        self.assertRegex(self.cluster.retain(1), "older than 1 second are .* 23 hours after")
        self.await_expiry()
        self.assert_hidden()

    def test_it_can_be_undone_until_a_purge(self) -> None:
        cluster = self.enterContext(Cluster())
        cluster.start()
        self.meet(cluster)
        self.write_all()
        pages, rows = self.pages(), self.ben.rows()
        self.end_all()
        cluster.restart()
        cluster.retain(0)
        wait_until("the messages again", lambda: self.pages() == pages)
        self.assertEqual(self.ben.rows(), rows)
        self.assertEqual({self.ben.download(file) for file in self.files}, {(200, FILE)})

        self.end_all()
        cluster.purge()
        cluster.retain(0)
        for chat in self.chats:
            self.anna.post(chat, KEPT)
        cluster.restart()
        wait_until("the later messages", lambda: len(self.ben.found(KEPT)) == 2)
        wait_until("the end of the retention", lambda: '"expires"' not in self.pages())
        self.assert_hidden()

    def test_an_import_can_be_repeated_after_its_file_has_expired(self) -> None:
        cluster = self.enterContext(Cluster())
        cluster.start()
        anna, key = Person(cluster, "anna"), server_key(cluster, "import")
        chat, file = anna.group(), anna.upload(FILE)
        entry = {"kind": "message", "time": time.time_ns() // 10**6, "from": anna.id, "text": "a"}

        def load(*sources: str) -> list[Any]:
            body = {"entries": [entry | {"source": one, "attachments": [file]} for one in sources]}
            answer = key.call("POST", f"/v1/chats/{chat}/import", body)
            return [one.get("seq") or one["error"]["field"] for one in answer["entries"]]

        self.assertEqual(load("first"), [2])
        cluster.retain(1)
        wait_until("the expiry", lambda: anna.download(file)[0] == 404)
        self.assertEqual(load("first", "second"), [2, "attachments"])
