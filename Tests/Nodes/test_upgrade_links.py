"""A cluster of the previous release changes to pre-shared keys and to `trustedNetworks`.

ROOKERY_LAST_RELEASE names a folder with the programs of commit d6506c7f5.
"""

import itertools
import shutil
import signal
import subprocess
import time
import unittest
from pathlib import Path
from typing import Any

from harness import namespaces, places
from harness.nodes import CONNECT, NEWEST_FORMAT, PORTS, attempts, read_all
from harness.releases import NEW, OLD, Upgrading, needs_last_release
from harness.steady_load import Hook, Load
from harness.taps import Tap

NODES = range(3)
CLIENTS_COUNT = 4
# Each pair of nodes has one connection for consensus and one for bulk data.
CHANNELS_COUNT = 2
# Longer than the defaults, so that a busy machine causes no election.
TIMEOUTS = {
    "electionTimeoutMillisecondsMinimum": 2000,
    "electionTimeoutMillisecondsMaximum": 3000,
    "quorumTimeoutMilliseconds": 2500,
}
OBSTACLE = namespaces.obstacle()


class TappedCluster(Upgrading, places.Cluster):
    """Each node reaches each other one through a tap of its own."""

    def __init__(self, kind: str, **sections: Any) -> None:
        has_certificate = kind == "certificate"
        super().__init__([{}] * 3, has_certificate=has_certificate, shards=1, **sections)
        if has_certificate:
            self.settings["tls"]["required"] = ["peer"]
            self.save()
        self.taps = {
            (dialer, acceptor): self.enter_context(Tap(self.address("peer", acceptor)))
            for dialer, acceptor in itertools.permutations(NODES, 2)
        }
        for dialer in NODES:
            nodes = [dict(node) for node in self.nodes]
            for acceptor in set(NODES) - {dialer}:
                nodes[acceptor]["peerPort"] = self.taps[dialer, acceptor].port
            self.give_settings(dialer, self.settings | {"nodes": nodes})
        self.programs = dict.fromkeys(NODES, OLD)

    def open_kinds(self) -> list[str]:
        return [kind for tap in self.taps.values() for kind in tap.open_kinds()]

    def await_links(self, kind: str, count: int) -> None:
        for _ in attempts(f"{count} links, all {kind}"):
            if self.open_kinds() == [kind] * count:
                return

    def await_preferred_leaders(self) -> None:
        for _ in attempts("the preferred leaders"):
            groups = self.control("groups")
            if groups and all(group.get("leader") == group["preferred"] for group in groups):
                return

    def upgrade(self, node: int) -> None:
        self.stop(node, seconds=120)
        self.programs[node] = NEW
        self.start_node(node)
        self.await_ready(*NODES)

    def finish(self, *options: str) -> None:
        """Asks again while the cluster has not yet noticed a new program or a dead node."""
        for _ in attempts("the end of the upgrade"):
            if self.run("clusterctl", "upgrade", "finish", *options).returncode == 0:
                return


@needs_last_release
class FromPlainLinks(unittest.TestCase):
    """Clients write all the time. In the end, `Load` checks that no message is lost."""

    kind = "plain"

    def setUp(self) -> None:
        hook = self.enterContext(Hook())
        self.addCleanup(hook.shutdown)
        cluster = TappedCluster(self.kind, hooks=hook.settings, raft=TIMEOUTS)
        self.cluster = self.enterContext(cluster)
        cluster.start()
        self.load = Load(cluster, hook, CLIENTS_COUNT)

    def await_messages(self) -> None:
        """Each client gets some more acknowledgements."""
        goals = [(client, len(client.acknowledged) + 3) for client in self.load.clients]
        for _ in attempts("more messages"):
            self.load.await_answers(time.monotonic())
            if all(len(client.acknowledged) >= goal for client, goal in goals):
                return

    def upgrade_with_a_relayed_link(self) -> int:
        """n2 relays the link from n1 to n3, which is still old. Returns the count of links."""
        cluster = self.cluster
        for node in 0, 1:
            cluster.upgrade(node)
            self.await_messages()
        cluster.taps[0, 2].cut()
        # Each relayed connection passes two taps.
        count = 4 * CHANNELS_COUNT
        cluster.await_line("n1 connected to n3 through n2")
        cluster.await_links(self.kind, count)
        self.await_messages()
        cluster.upgrade(2)
        cluster.await_links(self.kind, count)
        self.await_messages()
        return count

    def assert_finishes_without_an_election(self, count: int) -> None:
        cluster = self.cluster
        cluster.await_preferred_leaders()
        known = len(cluster.log())
        cluster.finish()
        cluster.await_links("keyed", count)
        self.await_messages()
        self.assertEqual(set(cluster.open_kinds()), {"keyed"})
        # A transfer also ends with a new leader.
        log = cluster.log()[known:]
        self.assertLessEqual(log.count("became leader"), log.count("transferring leadership"))
        self.assertEqual(log.count("[node.fenced]"), 0)

    def test_direct_links_get_the_key_and_keep_it(self) -> None:
        cluster, count = self.cluster, 3 * CHANNELS_COUNT
        with cluster.showing_its_log(), self.load:
            for node in NODES:
                cluster.upgrade(node)
                cluster.await_links(self.kind, count)
                self.await_messages()
            self.assert_finishes_without_an_election(count)
            for has_disk in True, False:
                self.assert_restarts_with_the_key(has_disk, count)

    def test_a_relayed_link_gets_the_key(self) -> None:
        with self.cluster.showing_its_log(), self.load:
            self.assert_finishes_without_an_election(self.upgrade_with_a_relayed_link())

    def assert_restarts_with_the_key(self, has_disk: bool, count: int) -> None:
        cluster = self.cluster
        cluster.stop(0, seconds=120)
        if not has_disk:
            shutil.rmtree(cluster.data(0))
        counts = {tap: len(tap.passages) for tap in cluster.taps.values()}
        cluster.start_node(0)
        cluster.await_ready(*NODES)
        cluster.await_links("keyed", count)
        later = [one for tap, old in counts.items() for one in tap.passages[old:]]
        self.assertEqual({one.kind for one in later if one.sent}, {"keyed"})

    def test_the_node_that_dials_all_others_is_away_at_the_finish(self) -> None:
        cluster = self.cluster
        with cluster.showing_its_log(), self.load:
            count = self.upgrade_with_a_relayed_link()
            cluster.kill(0)
            cluster.finish("--without", "1")
            cluster.await_links("keyed", CHANNELS_COUNT)
            self.await_messages()
            cluster.start_node(0)
            cluster.await_links("keyed", count)
            cluster.await_ready(*NODES)
            self.await_messages()
            self.assertEqual(cluster.order("upgrade", "--node", 1)["format"], NEWEST_FORMAT)
            self.assertEqual(set(cluster.open_kinds()), {"keyed"})


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class FromCertificates(FromPlainLinks):
    kind = "certificate"


@needs_last_release
class Restore(unittest.TestCase):
    def test_a_backup_of_the_previous_release_opens_no_plain_link(self) -> None:
        cluster = self.enterContext(TappedCluster("plain"))
        cluster.start()
        cluster.order("backup", cluster.folder / "backup", programs=OLD)
        cluster.kill_all()
        for node in NODES:
            shutil.rmtree(cluster.data(node))
        cluster.programs = dict.fromkeys(NODES, NEW)
        cluster.order("restore", cluster.folder / "backup", programs=NEW)
        counts = {tap: len(tap.passages) for tap in cluster.taps.values()}
        cluster.start()
        later = [one for tap, old in counts.items() for one in tap.passages[old:]]
        self.assertEqual({one.kind for one in later if one.sent}, {"keyed"})


class UpgradedCluster(Upgrading, places.Cluster):
    def plain_answer(self, port: str, request: bytes) -> bytes:
        with self.connect(port, is_plain=True) as connection:
            connection.sendall(request)
            return read_all(connection)


@needs_last_release
@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class RequiredTLS(unittest.TestCase):
    def test_it_counts_until_the_finish(self) -> None:
        cluster = self.enterContext(UpgradedCluster([{}], has_certificate=True, shards=1))
        cluster.settings["tls"]["required"] = PORTS
        cluster.save()
        cluster.programs[0] = OLD
        cluster.start()
        cluster.stop(0)
        cluster.programs[0] = NEW
        cluster.start()
        page = b"GET / HTTP/1.0\r\n\r\n"
        for port in "client", "admin":
            self.assertRegex(cluster.plain_answer(port, page), rb"(?s)^HTTP/1.1 403 .*TLS")
        for port in "coordination", "peer":
            self.assertEqual(cluster.plain_answer(port, CONNECT), b"")
            cluster.await_line(f"closed a {port} connection")

        cluster.order("upgrade", "finish")
        for _ in attempts("plain text on loopback"):
            if cluster.plain_answer("client", page).startswith(b"HTTP/1.1 200 "):
                break
        self.assertRegex(cluster.plain_answer("admin", page), rb"^HTTP/1.1 200 ")
        self.assertEqual(cluster.plain_answer("coordination", b"ruok"), b"imok")


class RemoteCluster(Upgrading, namespaces.NamespaceCluster):
    def plain_status(self) -> int:
        """Of a call from another machine."""
        return self.ask("/v1/chats", "wrong", port="client")[0]

    def run_without_file(self, programs: Path, *words: str) -> subprocess.CompletedProcess[str]:
        command = [programs / "clusterctl", *words, "--token-file", self.secrets / "admin"]
        command += ["--address", "{}:{}".format(*self.address("admin"))]
        return subprocess.run(command, capture_output=True, text=True, timeout=90)


@needs_last_release
@unittest.skipIf(OBSTACLE, str(OBSTACLE))
class OtherMachines(unittest.TestCase):
    def test_they_are_served_until_the_operator_has_decided_and_finished(self) -> None:
        self.enterContext(namespaces.inside())
        cluster = self.enterContext(RemoteCluster(namespaces.Network(1), shards=1))
        cluster.programs[0] = OLD
        cluster.start()
        cluster.stop(0)
        cluster.programs[0] = NEW
        cluster.start()
        self.assertEqual(cluster.plain_status(), 401)
        cluster.order("status", programs=OLD)

        refused = cluster.run_without_file(NEW, "upgrade", "finish")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("trustedNetworks", refused.stderr)
        # The previous release's tool checks nothing, so the node must.
        self.assertIn("trustedNetworks", cluster.run_without_file(OLD, "upgrade", "finish").stderr)

        # Only the list that the node has read counts.
        cluster.settings["trustedNetworks"] = []
        cluster.save()
        self.assertIn("trustedNetworks", cluster.run("clusterctl", "upgrade", "finish").stderr)
        self.assertEqual(cluster.order("upgrade")["format"], NEWEST_FORMAT - 1)
        cluster.running[0].send_signal(signal.SIGHUP)
        cluster.await_line("trustedNetworks changed")
        self.assertEqual(cluster.plain_status(), 401)
        kept = self.enterContext(cluster.connect("client", is_plain=True))
        kept.sendall(b"GET /v1/chats HTTP/1.1\r\nHost: a\r\n\r\n")
        self.assertIn(b" 401 ", kept.recv(4096))
        for _ in attempts("the end of the upgrade"):
            if cluster.run("clusterctl", "upgrade", "finish").returncode == 0:
                break
        for _ in attempts("the refusal"):
            if cluster.plain_status() == 403:
                break
        # An idle connection would stay open for 75 s.
        kept.settimeout(30)
        self.assertEqual(kept.recv(4096), b"")
        earlier = cluster.run_without_file(OLD, "key", "list")
        self.assertEqual(earlier.returncode, 1)
        self.assertIn(f"plain HTTP from {namespaces.CLIENT_ADDRESS}", earlier.stderr)

        # The rule holds from the first connection of a new process on.
        cluster.kill(0)
        cluster.start_node(0)
        for _ in attempts("an open port"):
            try:
                self.assertEqual(cluster.plain_status(), 403)
                break
            except ConnectionRefusedError:
                continue


if __name__ == "__main__":
    unittest.main()
