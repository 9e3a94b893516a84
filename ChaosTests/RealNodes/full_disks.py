"""Three nodes on small disks that fill to the brim. It mounts tmpfs, so run it as root.

usage: python3 ChaosTests/RealNodes/full_disks.py

Reads must go on, writes must get 503 with `Retry-After`, nodes must start again, and writes must
return with space.
"""

import errno
import os
import pathlib
import shutil
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.histories import Chat, Cluster, random_message
from harness.nodes import attempts

NODES = range(3)
DISK_BYTES = 96 << 20
# Another program's file. Removing it is how space returns.
BALLAST_BYTES = 56 << 20
TEXT_BYTES = 20_000
# A refusal that lasts so long is not back-pressure.
REFUSAL_SECONDS = 3


def mount_disks(cluster):
    """Returns the disks. The data directory of each node is a folder on its own."""
    disks = [cluster.folder / f"disk{node + 1}" for node in NODES]
    for disk, settings in zip(disks, cluster.nodes):
        disk.mkdir()
        options = f"size={DISK_BYTES},nr_inodes=5000,mode=700"
        subprocess.run(["mount", "-t", "tmpfs", "-o", options, "tmpfs", disk], check=True)
        cluster.callback(subprocess.run, ["umount", disk], check=True)
        (disk / "ballast").write_bytes(bytes(BALLAST_BYTES))
        settings["dataDirectory"] = str(disk / "data")
    cluster.save()
    return disks


def take_the_rest(disks):
    for disk in disks:
        with open(disk / "ballast", "ab", buffering=0) as ballast:
            try:
                while True:
                    ballast.write(bytes(1 << 16))
            except OSError as failure:
                if failure.errno != errno.ENOSPC:
                    raise


def write_until_refused(chats):
    """Writes until all nodes have refused every message for some seconds."""
    accepted_at, number, timeouts = time.monotonic(), 0, 0
    message = random_message(TEXT_BYTES)
    for _ in attempts("lasting refusals", 180):
        # A refused message is repeated in its chat, at the next node.
        chat = chats[sum(len(chat.sent) for chat in chats) % len(chats)]
        response, answer = chat.offer(message, number % 3)
        number += 1
        if response.status < 300:
            accepted_at, message = time.monotonic(), random_message(TEXT_BYTES)
            continue
        if response.status == 504 and timeouts < 2:
            # It was under way when the followers' disks became full.
            accepted_at, timeouts = time.monotonic(), timeouts + 1
            print("a write got 504", flush=True)
            continue
        assert response.status == 503, (response.status, answer)
        assert int(response.getheader("Retry-After", 0)) > 0, response.getheaders()
        if time.monotonic() > accepted_at + REFUSAL_SECONDS:
            return answer["code"]


def await_reads(cluster, chat):
    for node in NODES:
        for _ in attempts(f"n{node + 1} answer reads"):
            assert not cluster.ended(), "a node has ended"
            try:
                if chat.call("GET", "?limit=1", node=node)[0].status == 200:
                    break
            except ConnectionError:
                # The node does not listen yet.
                continue


def check(cluster, chats, disks, what):
    for chat in chats:
        for node in NODES:
            chat.check(node)
    assert not cluster.ended(), "a node has ended"
    count = sum(len(chat.sent) for chat in chats)
    free = ", ".join(str(shutil.disk_usage(disk).free >> 10) for disk in disks)
    print(f"{what}: all nodes live and return all {count} messages; {free} KiB free", flush=True)


def restart_without_inodes(cluster, chats, disks):
    for restart in range(5):
        cluster.kill(0)
        for number in range(os.statvfs(disks[0]).f_ffree):
            (disks[0] / f"ballast-{restart}-{number}").touch()
        cluster.launch()
        await_reads(cluster, chats[0])
    check(cluster, chats, disks, "n1 started five times without inodes")


def run(cluster):
    disks = mount_disks(cluster)
    cluster.start()
    chats = [Chat(cluster, name) for name in ["anna", "ben", "cleo"]]
    code = write_until_refused(chats)
    check(cluster, chats, disks, f"writes get 503 {code} with Retry-After")
    take_the_rest(disks)
    write_until_refused(chats)
    check(cluster, chats, disks, "another program took the rest")

    for what, end, nodes in [
        ("n1 stopped and started", cluster.stop, [0]),
        ("all nodes killed and started", cluster.kill, NODES),
    ]:
        for node in nodes:
            end(node)
        take_the_rest(disks)
        cluster.launch()
        await_reads(cluster, chats[0])
        write_until_refused(chats)
        check(cluster, chats, disks, what)

    for disk in disks:
        (disk / "ballast").unlink()
    start = time.monotonic()
    chats[0].post(TEXT_BYTES)
    print(f"writes return {time.monotonic() - start:.1f} s after space does")
    for number in range(150):
        chats[number % 3].post(TEXT_BYTES, number % 3)
    cluster.start()
    for node in NODES:
        cluster.lead(node)
        check(cluster, chats, disks, f"with space, and n{node + 1} leading")
    restart_without_inodes(cluster, chats, disks)


def main():
    with Cluster(
        history={"sealBytes": 256 << 10},
        replication={"snapshotLogBytes": 1 << 20},
        log={"segmentBytes": 1 << 20, "batchBytesMaximum": 1 << 19},
    ) as cluster:
        try:
            run(cluster)
        except (AssertionError, OSError):
            print(*cluster.log().splitlines()[-40:], sep="\n", file=sys.stderr)
            raise


if __name__ == "__main__":
    main()
