"""Causes each critical problem about storage, and then does only what its advice says.

Each test ends with a green `status`, or with a loss that a command has named and the operator has
accepted. It mounts small file systems, so run it as root.

usage: python3 ChaosTests/RealNodes/storage_advice.py [-k PATTERN]
"""

import errno
import os
import re
import shutil
import struct
import subprocess
import sys
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness import nodes, places
from harness.folders import flip_byte
from harness.nodes import attempts
from harness.stocked import StockedCluster
from harness.uploads import Files
from test_hangs import GatedCluster

SAME_CRC32C = b"reacxjlugi", b"bxcxojufhc"
# Each look starts clusterctl, which would otherwise take the processor from the nodes.
POLL_SECONDS = 0.2


def expect_advice(
    cluster: nodes.Cluster, code: str, words: str, provoke: Callable[[], object] | None = None
) -> str:
    """Waits for the critical problem, and returns its text. A test follows the `words`."""
    for _ in attempts(f"the critical problem {code}"):
        if provoke:
            provoke()
        for problem in cluster.control("problems") or []:
            if (problem["code"], problem["severity"]) == (code, "critical"):
                assert words in problem["todo"], problem
                return str(problem["what"])
        time.sleep(POLL_SECONDS)
    raise AssertionError("attempts ends with an exception")


def fill(file: Path) -> None:
    with open(file, "ab") as ballast:
        step = 64 << 20
        while step >= 4096:
            try:
                os.posix_fallocate(ballast.fileno(), file.stat().st_size, step)
            except OSError as failure:
                if failure.errno != errno.ENOSPC:
                    raise
                step //= 2


class Drill(unittest.TestCase):
    def create(self, size: int, **sections: Any) -> StockedCluster:
        self.cluster = self.enterContext(StockedCluster(size, **sections))
        self.backup = self.cluster.folder / "backup"
        return self.cluster

    def start(self, size: int, **sections: Any) -> StockedCluster:
        self.create(size, **sections).stock()
        return self.cluster

    def offer_message(self) -> None:
        """The cluster may refuse it."""
        cluster, message = self.cluster, nodes.message(os.urandom(30_000).hex())
        cluster.ask(f"/v1/chats/{cluster.chat}/messages", cluster.anna["token"], message, "client")

    def expect_green(self) -> None:
        self.cluster.order("status", "--wait", 90)
        self.cluster.check_stock()
        self.cluster.say(self.cluster.anna, self.cluster.chat, "writes go on")


class Disks(Drill):
    def mount(self, node: int, *source: str | Path) -> Path:
        folder: Path = self.cluster.data(node)
        folder.mkdir(parents=True)
        subprocess.run(["mount", *source, folder], check=True)
        self.cluster.callback(subprocess.run, ["umount", folder], check=True)
        return folder

    def fill_and_free(self, file_system: str) -> None:
        if not shutil.which(f"mkfs.{file_system}"):
            self.skipTest(f"needs mkfs.{file_system}")
        cluster = self.create(1)
        image = cluster.folder / "image"
        image.touch()
        os.truncate(image, 320 << 20)
        subprocess.run([f"mkfs.{file_system}", image], check=True, capture_output=True)
        ballast = self.mount(0, "-o", "loop", image) / "ballast"
        cluster.stock()

        def provoke() -> None:
            fill(ballast)
            self.offer_message()

        expect_advice(cluster, "disk_full", "Free or add space", provoke)
        cluster.check_stock()
        ballast.unlink()
        self.expect_green()

    def test_disk_full_on_ext4(self) -> None:
        self.fill_and_free("ext4")

    def test_disk_full_on_xfs(self) -> None:
        self.fill_and_free("xfs")

    def test_disk_full_on_btrfs(self) -> None:
        self.fill_and_free("btrfs")

    def test_disk_full_of_inodes(self) -> None:
        cluster = self.create(1)
        disk = self.mount(0, "-t", "tmpfs", "-o", "size=64m,nr_inodes=300", "tmpfs")
        cluster.stock()
        for number in range(os.statvfs(disk).f_ffree - 8):
            (disk / f"ballast-{number}").touch()
        expect_advice(cluster, "disk_full_soon", "Free or add space")
        expect_advice(cluster, "disk_full", "add space or inodes", self.offer_message)
        subprocess.run(["mount", "-o", "remount,nr_inodes=3000", disk], check=True)
        self.expect_green()

    def test_an_erasure_frees_disks_that_uploads_have_filled(self) -> None:
        cluster = self.create(3, log={"segmentBytes": 2 << 20, "batchBytesMaximum": 1 << 20})
        for node in range(3):
            self.mount(node, "-t", "tmpfs", "-o", "size=40m", "tmpfs")
        cluster.stock()
        files = Files(cluster, cluster.register("ben")["token"])
        for _ in attempts("a refused upload"):
            path = f"/v1/attachments/{files.create(400_000)}?offset=0"
            files.http.request("PUT", path, os.urandom(400_000), files.headers)
            response = files.http.getresponse()
            response.read()
            if response.status == 503 and "user erase" in str(cluster.control("problems")):
                break
            # A node measures once a second, and these disks have a margin of only a few MiB.
            time.sleep(POLL_SECONDS)
        cluster.order("user", "erase", "ben", "--accept-loss")
        for _ in attempts("disks without Ben's files"):
            if len(cluster.copies("attachment-*")) == 3 * len(cluster.uploads):
                break
        self.expect_green()

    def test_disk_stalled(self) -> None:
        cluster = self.enterContext(GatedCluster())
        cluster.start()
        with cluster.hanging("statvfs", 0):
            expect_advice(cluster, "disk_stalled", "goes on when its disk answers again")
        cluster.order("status", "--wait", 90)

    def test_disk_slow(self) -> None:
        cluster = self.start(3)
        library, machine = cluster.folder / "machine.so", cluster.folder / "machine"
        source = nodes.ROOT / "Tests/Web/machine.c"
        subprocess.run(
            [str(places.COMPILER), "-shared", "-fPIC", "-o", library, source], check=True
        )
        machine.touch()

        def delay_syncs(milliseconds: int) -> None:
            with open(machine, "r+b") as file:
                file.write(struct.pack("6l", 0, 0, milliseconds, 50 << 30, 0, 0))

        delay_syncs(0)
        cluster.stop(2)
        cluster.variables = [f"LD_PRELOAD={library}", f"ROOKERY_MACHINE={machine}"]
        cluster.start_node(2)
        cluster.variables = []
        self.expect_green()
        delay_syncs(2500)
        expect_advice(cluster, "disk_slow", "Stop other work on that disk")
        delay_syncs(0)
        self.expect_green()


class History(Drill):
    def test_history_unreadable_while_a_node_is_down(self) -> None:
        cluster = self.start(3)
        cluster.stop(2)
        for node in 0, 1:
            flip_byte(cluster.copies_of_run(2)[node])
            cluster.order("storage", "scrub", node + 1)
        expect_advice(cluster, "history_unreadable", "Start the group's other nodes")
        cluster.launch()
        self.expect_green()

    def test_history_unreadable_with_a_backup(self) -> None:
        cluster = self.start(3)
        cluster.order("backup", self.backup)
        names = cluster.damage_everywhere()
        expect_advice(cluster, "history_unreadable", "from a backup into one data directory")
        for name in names:
            shutil.copy(next(self.backup.rglob(name)), cluster.data(1))
        self.expect_green()

    def test_history_unreadable_without_a_backup(self) -> None:
        cluster = self.start(3)
        cluster.damage_everywhere()
        expect_advice(cluster, "history_unreadable", "backup --accept-loss")
        lost = cluster.order("backup", self.backup, "--accept-loss")["lost"]
        self.assertEqual(len(lost), 2)
        # A cluster that was restored with the loss can be backed up in turn.
        new = self.enterContext(places.Cluster([{}]))
        new.order("restore", self.backup, "--accept-loss")
        new.launch()
        expect_advice(new, "history_unreadable", "backup --accept-loss")
        self.assertEqual(new.order("backup", new.folder / "next", "--accept-loss")["lost"], lost)


class Replicas(Drill):
    def move_data_away(self, node: int) -> Path:
        cluster = self.cluster
        cluster.stop(node)
        return Path(cluster.data(node).rename(cluster.folder / f"old-{node}"))

    def test_replicas_differ(self) -> None:
        cluster = self.start(3)
        group = {"kind": "group", "members": [], "title": SAME_CRC32C[0].decode()}
        line = "n3 g1 saved snapshot"
        for _ in cluster.until_logged(line, cluster.log().count(line) + 2):
            cluster.do(cluster.anna, "POST", "/v1/chats", group)
        cluster.kill(2)
        for file in cluster.data(2).glob("snapshot-1-*"):
            file.write_bytes(file.read_bytes().replace(*SAME_CRC32C))
        cluster.start()
        words = "move its data directory away"
        expect_advice(
            cluster, "replicas_differ", words, lambda: cluster.control("groups", "--digests")
        )
        self.move_data_away(2)
        cluster.launch()
        self.expect_green()
        cluster.order("backup", self.backup)

    def test_replica_damaged_by_two_old_disks(self) -> None:
        cluster = self.start(3)
        cluster.kill(0, 1)
        for node in 0, 1:
            shutil.copytree(cluster.data(node), cluster.folder / f"image-{node}")
        cluster.start()
        # As the leader, n3 learns at once how far the others have written.
        cluster.order("group", "transfer", "g100", "n3")
        for _ in range(20):
            cluster.say(cluster.anna, cluster.chat, "only on n3")
            cluster.sent.append("only on n3")
        cluster.kill(0, 1)
        for node in 0, 1:
            shutil.rmtree(cluster.data(node))
            (cluster.folder / f"image-{node}").rename(cluster.data(node))
        cluster.launch()
        what = expect_advice(cluster, "replica_damaged", "Do what the message says")
        self.assertIn("recover g0 and then the others from n3", what)
        self.recover_from_third_node()

    def test_group_leaderless_after_two_lost_disks(self) -> None:
        cluster = self.start(3)
        cluster.order("group", "transfer", "g100", "n3")
        cluster.kill(0, 1)
        for node in 0, 1:
            shutil.rmtree(cluster.data(node))
        expect_advice(cluster, "group_leaderless", "clusterctl group recover")
        refusal = cluster.run("clusterctl", "group", "recover", "g0", "--accept-loss").stderr
        self.assertIn("--recover-coordination", refusal)
        self.recover_from_third_node()

    def recover_from_third_node(self) -> None:
        """Follows emergencies.md, "The coordination group lost its majority for good"."""
        cluster = self.cluster
        self.restart_third_node("--recover-coordination", self.restart_third_node())
        cluster.launch()
        for _ in attempts("the recovery of the other groups"):
            if not cluster.run(
                "clusterctl", "group", "recover", "--all", "--accept-loss"
            ).returncode:
                break
            time.sleep(POLL_SECONDS)
        cluster.order("status", "--wait", 90)
        cluster.anna = cluster.log_in("anna")
        self.expect_green()

    def restart_third_node(self, *options: str) -> str:
        """Starts it alone, and returns the term of g0 that it logs."""
        cluster, line = self.cluster, "n3 g0 recovered at term"
        cluster.kill_all()
        count = cluster.log().count(line)
        cluster.start_node(2, *options)
        for _ in attempts("an answer of n3"):
            if cluster.log().count(line) > count and cluster.control("groups"):
                break
        return str(re.findall(rf"{line} (\d+)", cluster.log())[-1])

    def lose_message_group(self, words: str) -> tuple[int, Path]:
        """Returns the group's only voter, and its old disk."""
        cluster = self.start(3, replicas=1)
        cluster.order("backup", self.backup)
        places.await_recorded_voters(cluster, 100)
        (node,) = (
            row["node"] - 1 for row in cluster.order("node", "list") if 100 in row["replicas"]
        )
        disk = self.move_data_away(node)
        cluster.launch()
        expect_advice(cluster, "group_lost", words)
        cluster.await_ready(0, 1, 2)
        return node, disk

    def test_group_lost_until_its_disk_is_back(self) -> None:
        node, disk = self.lose_message_group("restart it with the `--keep-log` that it names")
        self.cluster.stop(node)
        shutil.rmtree(self.cluster.data(node))
        disk.rename(self.cluster.data(node))
        self.cluster.launch()
        what = expect_advice(self.cluster, "replica_damaged", "Do what the message says")
        self.cluster.stop(node)
        self.cluster.start_node(node, "--keep-log", *re.findall(r"--keep-log (\d+)", what))
        self.expect_green()

    def test_group_lost_with_a_backup(self) -> None:
        self.lose_message_group("--backup")
        self.cluster.order("group", "recover", "g100", "--backup", self.backup, "--accept-loss")
        self.expect_green()

    def test_group_lost_without_a_backup(self) -> None:
        self.lose_message_group("--empty")
        result = self.cluster.run(
            "clusterctl", "group", "recover", "g100", "--empty", "--accept-loss"
        )
        self.assertIn("the messages and attachments of g100 are gone", result.stdout)
        self.cluster.order("status", "--wait", 90)


if __name__ == "__main__":
    unittest.main(verbosity=2)
