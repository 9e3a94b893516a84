"""A restored cluster has the persistent znodes of its backup, and higher fencing tokens."""

import struct
import unittest

from harness.chatting import ChatCluster

CREATE, EXISTS, GET_DATA, SET_DATA = 1, 3, 4, 5
NO_NODE, NO_AUTH = -101, -102
EPHEMERAL, SEQUENTIAL = 1, 2
WRITE, ALL = 2, 31


def counted(data):
    return struct.pack(">i", len(data)) + data


class Session:
    """A client of the coordination port."""

    def __init__(self, cluster, node=0):
        self.socket = cluster.enter_context(cluster.connect("coordination", node))
        self.stream = cluster.enter_context(self.socket.makefile("rb"))
        self.xid = 0
        self.exchange(struct.pack(">iqiq", 0, 0, 30_000, 0) + counted(bytes(16)) + b"\0")

    def exchange(self, request):
        self.socket.sendall(counted(request))
        return self.stream.read(*struct.unpack(">i", self.stream.read(4)))

    def ask(self, operation, path, rest=b"\0"):
        """The error code and the body of the answer."""
        self.xid += 1
        answer = self.exchange(struct.pack(">ii", self.xid, operation) + counted(path) + rest)
        return struct.unpack(">i", answer[12:16])[0], answer[16:]

    def create(self, path, flags=0, permissions=ALL):
        access = struct.pack(">ii", 1, permissions) + counted(b"world") + counted(b"anyone")
        code, body = self.ask(CREATE, path, counted(b"") + access + struct.pack(">i", flags))
        assert code == 0, (path, code)
        return body[4:]

    def fencing_token(self, path):
        return struct.unpack(">q", self.ask(EXISTS, self.create(path, EPHEMERAL))[1][:8])[0]


class Znodes(unittest.TestCase):
    def restore(self, folder, size):
        cluster = self.enterContext(ChatCluster(size))
        cluster.run("clusterctl", "restore", folder).check_returncode()
        cluster.start()
        return cluster

    def test_znodes_outlast_two_restores(self):
        cluster = self.enterContext(ChatCluster(1, shards=1))
        cluster.start()
        client = Session(cluster)
        client.create(b"/settings")
        client.ask(SET_DATA, b"/settings", counted(b"blue") + struct.pack(">i", 0))
        settings = client.ask(GET_DATA, b"/settings")
        self.assertEqual(settings[1][:8], counted(b"blue"))
        client.create(b"/secret", permissions=WRITE)
        client.create(b"/queue")
        client.create(b"/queue/job-", SEQUENTIAL)
        client.fencing_token(b"/lock")

        for number, size in [(1, 3), (2, 1)]:
            folder = cluster.folder / "backup"
            cluster.run("clusterctl", "backup", folder).check_returncode()
            lost = [client.fencing_token(b"/later-%d" % count) for count in range(30)]
            cluster.kill_all()
            cluster = self.restore(folder, size)
            client = Session(cluster, size - 1)
            self.assertEqual(client.ask(GET_DATA, b"/settings"), settings)
            self.assertEqual(client.ask(GET_DATA, b"/secret")[0], NO_AUTH)
            job = client.create(b"/queue/job-", SEQUENTIAL)
            self.assertEqual(job, b"/queue/job-%010d" % number)
            self.assertEqual(client.ask(EXISTS, b"/lock")[0], NO_NODE)
            self.assertTrue(max(lost) < client.fencing_token(b"/lock") < 2**53)
