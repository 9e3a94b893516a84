"""How often the real nodes of a cluster together allocate memory for a send, a page and a list.

Unlike a rate, this hardly depends on the machine. With ROOKERY_SHOW_ALLOCATIONS=1 the counts are
printed.
"""

import json
import os
import pathlib
import subprocess
import sys
import unittest
import unittest.mock

from harness.histories import Cluster
from harness.nodes import UPGRADE, User, frame, message

# By the number of nodes. With three, the bounds include the rounds that confirm reads, and the TLS
# of each frame. One node shows a small rise in the node's own work.
MAXIMUM = {
    1: {"send": 0.8, "page": 54, "list": 100},
    3: {"send": 4.2, "page": 132, "list": 325},
}
SEAL_BYTES = 1 << 20
BURST = 32


class Sender:
    """A user's WebSocket."""

    def __init__(self, cluster, user, node):
        self.chat, self.socket = user.chat, cluster.connect("client", node)
        self.input = cluster.enter_context(self.socket.makefile("rb"))
        self.socket.sendall(UPGRADE + frame(op="hello", token=user.token))
        while self.input.readline().strip():
            pass
        assert self.receive()["op"] == "welcome"

    def receive(self):
        _, length = self.input.read(2)
        if length == 126:
            length = int.from_bytes(self.input.read(2))
        answer = json.loads(self.input.read(length))
        assert answer["op"] not in ("error", "gap"), answer
        return answer

    def send_burst(self, size=100):
        """Sends messages in one write, and waits for the receipt and the push of each."""
        sends = (
            {"op": "send", "id": number + 1, "chat": self.chat} | message("a" * size)
            for number in range(BURST)
        )
        texts = (json.dumps(send, separators=(",", ":")).encode() for send in sends)
        self.socket.sendall(b"".join(map(frame, texts)))
        missing = 2 * BURST
        while missing:
            answer = self.receive()
            missing -= answer["op"] == "ok" or answer.get("kind") == "message"


class Allocations(unittest.TestCase):
    size = 3

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(cls.size, history={"sealBytes": SEAL_BYTES}))
        library = cls.cluster.folder / "allocations.so"
        source = pathlib.Path(__file__).with_name("allocations.c")
        subprocess.run(["clang", "-O2", "-shared", "-fPIC", "-o", library, source], check=True)
        counting = {"LD_PRELOAD": str(library), "ALLOCATIONS_FOLDER": str(cls.cluster.folder)}
        with unittest.mock.patch.dict(os.environ, counting):
            cls.cluster.start()

    def users(self, name):
        """One at each node, so that it does not matter which node leads."""
        return [User(self.cluster, f"{name}{node}", node) for node in range(self.size)]

    def count(self):
        files = (self.cluster.folder / str(node.pid) for node in self.cluster.running.values())
        return sum(int.from_bytes(file.read_bytes(), sys.byteorder) for file in files)

    def check(self, name, clients, act, operations=1):
        """Timers and seals only add allocations, so the best of many short rounds counts."""
        counts = []
        for _ in range(30):
            before = self.count()
            for client in 3 * clients:
                act(client)
            counts.append((self.count() - before) / (3 * len(clients) * operations))
        if os.environ.get("ROOKERY_SHOW_ALLOCATIONS"):
            print(f"{name}: {min(counts):.1f} allocations", file=sys.stderr)
        self.assertGreater(min(counts), 0)
        self.assertLessEqual(min(counts), MAXIMUM[self.size][name])

    def test_a_send(self):
        users, absent = self.users("sender"), User(self.cluster, "absent")
        for user in users:
            group = {"kind": "group", "members": [absent.id]}
            user.chat = user.call("POST", "/v1/chats", group)["chat"]
        senders = [Sender(self.cluster, user, node) for node, user in enumerate(users)]
        self.check("send", senders, Sender.send_burst, operations=BURST)

    def test_a_page_of_50_old_messages(self):
        users = self.users("reader")
        for node, user in enumerate(users):
            sender = Sender(self.cluster, user, node)
            for _ in range(8):
                sender.send_burst()
        # Entries leave the memory when the run after theirs is written.
        filler = Sender(self.cluster, User(self.cluster, "filler"), 0)
        for _ in range(3 * SEAL_BYTES // (BURST * 1000)):
            filler.send_burst(size=1000)
        self.cluster.await_runs()

        def read(user):
            page = user.call("GET", user.messages + "?limit=50&before=150")
            self.assertEqual(len(page["entries"]), 50)

        self.check("page", users, read)

    def test_the_first_page_of_a_list_of_200_chats(self):
        users = self.users("lister")
        for user in users:
            for _ in range(199):
                chat = user.call("POST", "/v1/chats", {"kind": "group", "members": []})["chat"]
                user.call("POST", f"/v1/chats/{chat}/messages", message("a" * 100))

        def read(user):
            self.assertEqual(len(user.call("GET", "/v1/chats?limit=50")["chats"]), 50)

        self.check("list", users, read)


class OnOneNode(Allocations):
    size = 1
