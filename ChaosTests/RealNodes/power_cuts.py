"""The kernel cuts the power of three nodes again and again. Nothing acknowledged may be lost.

usage: python3 ChaosTests/RealNodes/power_cuts.py [--cuts N] [--without-syncs] ext4|xfs

Each node has a file system of its own on a loop device. A cut kills the nodes, and then shuts their
file systems down without writing the journal or any dirty page. Needs root, mkfs and eatmydata.
"""

import argparse
import collections
import ctypes
import fcntl
import itertools
import os
import random
import shutil
import struct
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import Cluster, attempts
from harness.senders import DAMAGE, Loss, Sender, await_messages, unwind_on_signals

CLONE_NEWNS = 0x20000
# Source: Linux, EXT4_IOC_SHUTDOWN and XFS_IOC_GOINGDOWN, with their flag NOLOGFLUSH.
SHUT_DOWN, WITHOUT_JOURNAL = 0x8004587D, struct.pack("I", 2)
# A node writes these files under a name that ends in ".unfinished", syncs them, and renames them.
KINDS = {"snapshot": "a snapshot", "history": "a history file", "attachment": "an upload"}
HITS_MINIMUM = 5
PATIENCE_SECONDS = 120
# With limits this small, nodes write snapshots and history files many times a second.
SETTINGS = {
    "shards": 2,
    "gateway": {"requestsPerAddressPerSecond": 0, "requestsPerUserPerSecond": 0},
    "history": {"sealBytes": 32 << 10},
    "replication": {"snapshotLogBytes": 64 << 10, "keptEntries": 10},
    "log": {"segmentBytes": 1 << 20, "batchBytesMaximum": 512 << 10},
}


class Unavailable(Exception):
    """This machine cannot run the check."""


class Disk:
    def __init__(self, folder: Path, file_system: str) -> None:
        self.folder, self.image = folder, folder.with_suffix(".image")
        folder.mkdir(parents=True)
        with self.image.open("wb") as image:
            image.truncate(4 << 30)
        subprocess.run([f"mkfs.{file_system}", "-q", self.image], check=True)
        if reason := self.mount():
            raise Unavailable(f"cannot mount {file_system} on a loop device: {reason}")
        folder.chmod(0o700)

    def mount(self) -> str:
        """Returns the error, if any. The kernel frees the loop device with the mount."""
        command = ["mount", "--options", "loop", str(self.image), str(self.folder)]
        result = subprocess.run(command, capture_output=True, text=True)
        return " ".join(result.stderr.split()) if result.returncode else ""

    def unmount(self) -> None:
        if self.folder.is_mount():
            subprocess.run(["umount", self.folder], check=True)

    def unfinished(self) -> set[str]:
        names = (name for _, _, files in os.walk(self.folder) for name in files)
        return {name for name in names if name.endswith(".unfinished")}

    def cut(self) -> bool:
        """Returns whether a file that was written just before, and not synced, is lost."""
        probe, content = self.folder / "probe", random.randbytes(5000)
        probe.write_bytes(content)
        handle = os.open(self.folder, os.O_RDONLY)
        try:
            # On a plain folder, the call would shut down the file system of this machine.
            if os.fstat(handle).st_dev == self.image.stat().st_dev:
                raise AssertionError(f"{self.folder} is not mounted")
            fcntl.ioctl(handle, SHUT_DOWN, WITHOUT_JOURNAL)
        finally:
            os.close(handle)
        subprocess.run(["umount", self.folder], check=True)
        reason = self.mount()
        assert not reason, reason
        is_lost = not probe.exists() or probe.read_bytes() != content
        probe.unlink(missing_ok=True)
        return is_lost


class PoweredCluster(Cluster):
    def __init__(self) -> None:
        super().__init__(3, **SETTINGS)
        self.disks: list[Disk] = []
        self.wrapper: list[str] = []
        # What the last cut has left does not count again.
        self.leftovers: list[set[str]] = [set() for _ in self.nodes]
        self.hits: collections.Counter[str] = collections.Counter()
        self.cuts_count, self.lost_probes_count = 0, 0

    def add_disks(self, file_system: str) -> None:
        for node in range(len(self.nodes)):
            self.disks.append(Disk(self.data(node), file_system))
            self.callback(self.disks[-1].unmount)

    def node_command(self, node: int, *options: str, program: str = "chatnode") -> list[Any]:
        command = super().node_command(node, *options, program=program)
        return ["setpriv", "--pdeathsig", "KILL", *self.wrapper, *command]

    def being_written(self) -> set[str]:
        pairs = zip(self.disks, self.leftovers, strict=True)
        return {name.split("-")[0] for disk, old in pairs for name in disk.unfinished() - old}

    def expect_health(self) -> None:
        for node, process in self.running.items():
            assert process.poll() is None, f"n{node + 1} has ended with {process.returncode}"

    def expect_no_damage(self) -> None:
        if found := DAMAGE.search(self.log()):
            raise Loss(f"a node misses what it had synced: {found[0]}")

    def cut(self) -> None:
        self.expect_health()
        # `kill_all` would wait for each node before it kills the next.
        for process in self.running.values():
            process.kill()
        self.kill_all()
        self.hits.update(self.being_written())
        self.lost_probes_count += sum(disk.cut() for disk in self.disks)
        self.cuts_count += 1
        self.leftovers = [disk.unfinished() for disk in self.disks]
        self.launch()


def await_moment(cluster: PoweredCluster, senders: list[Sender], aim: str) -> None:
    if aim == "restart":
        # A random moment of the recovery from the previous cut.
        return time.sleep(random.uniform(0.02, 0.5))
    await_messages(senders, random.randint(5, 25), PATIENCE_SECONDS, cluster.expect_health)
    if aim in KINDS:
        for _ in attempts(f"{KINDS[aim]} being written", PATIENCE_SECONDS):
            if aim in cluster.being_written():
                return


def scrub(cluster: PoweredCluster) -> None:
    """Reads touch only one replica's files, so each node must check all of its own."""
    before = [node["scrubs_completed"] for node in cluster.order("storage")]
    cluster.order("storage", "scrub")
    for _ in attempts("a scrub of each node", 600):
        after = [node["scrubs_completed"] for node in cluster.order("storage")]
        if all(new > old for new, old in zip(after, before, strict=True)):
            return


def expect_loss_without_syncs(cluster: PoweredCluster) -> None:
    cluster.wrapper = ["eatmydata"]
    sender = Sender("control", cluster.address("client"), PATIENCE_SECONDS)
    cluster.cut()
    for number in range(1, 11):
        sender.send(number)
    cluster.wrapper = []
    cluster.cut()
    try:
        sender.check(sender.address)
    except Loss as loss:
        return print(f"without syncs, the check notices: {loss}")
    raise AssertionError("nodes without syncs have lost nothing, so these cuts prove nothing")


def run(cluster: PoweredCluster, cuts_minimum: int) -> str:
    cluster.start()
    senders = [
        Sender(f"user{number}", cluster.address("client", number % 3), PATIENCE_SECONDS, 40)
        for number in range(6)
    ]
    for sender in senders:
        sender.start()
    aims, hits = itertools.cycle([*KINDS, "any moment", "restart"]), cluster.hits
    while cluster.cuts_count < cuts_minimum or any(hits[kind] < HITS_MINIMUM for kind in KINDS):
        assert cluster.cuts_count < cuts_minimum + 200, f"too few cuts meet files: {hits}"
        await_moment(cluster, senders, next(aims))
        cluster.cut()
    await_messages(senders, 1, PATIENCE_SECONDS, cluster.expect_health)
    for sender in senders:
        sender.stop()
    for sender, node in itertools.product(senders, cluster.running):
        sender.check(cluster.address("client", node))
    cluster.order("status", "--wait", PATIENCE_SECONDS)
    scrub(cluster)
    cluster.expect_no_damage()
    cuts, lost = cluster.cuts_count, cluster.lost_probes_count
    # The kernel may happen to write a probe just before the cut.
    assert lost > 2 * cuts, f"only {lost} of {3 * cuts} unsynced files were lost"
    met = ", ".join(f"{hits[kind]} met {words}" for kind, words in KINDS.items())
    return (
        f"{cuts} cuts ({met}), {lost} of {3 * cuts} unsynced files lost;"
        f" all {sum(len(sender.texts) for sender in senders):,} acknowledged messages"
        f" and {sum(len(sender.files) for sender in senders)} files are there"
    )


def enter_mount_namespace(file_system: str) -> None:
    """Its mounts end with this process. Nor can a namespace of another program copy them."""
    for tool in [f"mkfs.{file_system}", "mount", "setpriv", "eatmydata"]:
        if not shutil.which(tool):
            raise Unavailable(f"needs {tool}; apt-get install e2fsprogs xfsprogs eatmydata")
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise Unavailable(f"needs root for a mount namespace: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("file_system", choices=["ext4", "xfs"])
    parser.add_argument("--cuts", type=int, default=60, metavar="N", help="at least so many")
    parser.add_argument("--without-syncs", action="store_true", help="the run must then fail")
    options, began = parser.parse_args(), time.monotonic()
    unwind_on_signals()
    try:
        enter_mount_namespace(options.file_system)
        with PoweredCluster() as cluster:
            cluster.add_disks(options.file_system)
            cluster.wrapper = ["eatmydata"] if options.without_syncs else []
            with cluster.showing_its_log():
                summary = run(cluster, options.cuts)
                expect_loss_without_syncs(cluster)
    except Unavailable as reason:
        return print(f"skipped: {reason}")
    print(f"{options.file_system}: {(time.monotonic() - began) / 60:.1f} minutes, {summary}")


if __name__ == "__main__":
    main()
