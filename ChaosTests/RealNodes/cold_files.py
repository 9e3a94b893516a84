"""Moves attachments into a real MinIO on loopback, and back.

cycle: files leave the disks while leaders are killed, and a new node fetches none of them. A
restored copy erases all users without harm to the original. After `bucket off`, MinIO is stopped.
If ROOKERY_LAST_RELEASE names the programs of commit d6506c7f5, these store the files first.
speed: downloads with 100 ms for each request to the bucket. It needs a quiet machine.
memory: what a cold file takes of a node's memory.

It needs what bucket_backups.py needs.
"""

import argparse
import concurrent.futures
import contextlib
import importlib.util
import os
import random
import shutil
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from bucket_backups import MinIO
from harness.cold_files import PART_BYTES, ColdCluster
from harness.nodes import NEWEST_FORMAT, NO_SPLITS_BY_SIZE, attempts
from harness.releases import Upgrading
from harness.uploads import CHUNK, Files
from large_backup import SlowLink
from large_store import SMALL_LOG, UPLOADERS, memory_at_rest, send_files

ADDRESS = "s3://backups/files"
FILE_BYTES = 1 << 20
KILLS = 3
WAIT_SECONDS = 900


class UpgradedCluster(Upgrading, ColdCluster):
    pass


@contextlib.contextmanager
def bucket_for(cluster: ColdCluster, milliseconds: int) -> Iterator[tuple[MinIO, SlowLink]]:
    with cluster, cluster.showing_its_log(), MinIO(cluster.folder) as minio:
        minio.create_bucket()
        link = SlowLink(minio.url, milliseconds)
        key = {name: text for name, text in minio.variables.items() if name.startswith("AWS_")}
        cluster.give_key(key | {"AWS_ENDPOINT_URL": link.url})
        yield minio, link


def content(number: int) -> bytes:
    return random.Random(number).randbytes(FILE_BYTES)


class Cycle:
    def __init__(self, cluster: ColdCluster, minio: MinIO) -> None:
        self.cluster, self.minio = cluster, minio
        self.names = [f"user{number}" for number in range(8)]
        self.attachments: list[str] = []

    def parts(self, prefix: str) -> set[str]:
        keys = self.minio.objects()
        return {key for key in keys if key.startswith(prefix) and "/attachment-" in key}

    def fill(self, count: int) -> None:
        cluster, release = self.cluster, os.environ.get("ROOKERY_LAST_RELEASE")
        if release:
            cluster.programs = dict.fromkeys(range(3), Path(release).resolve())
        else:
            print("skipped: the start from the previous release needs ROOKERY_LAST_RELEASE")
        cluster.start()
        users = [cluster.register(name) for name in self.names]
        chat = cluster.create(*users)
        for number in range(count):
            user = users[number % len(users)]
            self.attachments.append(cluster.send_file(user, chat, content(number)))
        if release:
            self.upgrade()

    def upgrade(self) -> None:
        for node in range(3):
            self.cluster.stop(node)
            del self.cluster.programs[node]
            self.cluster.start()
        assert self.cluster.order("upgrade", "finish")["format"] == NEWEST_FORMAT

    def expect_files(self, cluster: ColdCluster) -> None:
        token = cluster.log_in(self.names[0])["token"]
        clients = [Files(cluster, token, node) for node in cluster.running]
        for number, attachment in enumerate(self.attachments):
            status, found = clients[number % len(clients)].get(attachment)
            assert status == 200 and found == content(number), (attachment, status)

    def cool_while_leaders_die(self, link: SlowLink) -> None:
        cluster = self.cluster
        total = len(self.attachments) * -(-FILE_BYTES // PART_BYTES)
        cluster.order("bucket", "on", ADDRESS)
        for kill in range(KILLS):
            for _ in attempts("more copies", WAIT_SECONDS):
                if link.requests.count("PUT") > total * (kill + 0.5) / KILLS:
                    break
            # The link holds the answers back, so that the leader dies in the middle of its copies.
            link.is_open.clear()
            for _ in attempts("a leader"):
                leaders = {row["group"]: row.get("leader") for row in cluster.control("groups")}
                if leader := leaders.get(100 + kill):
                    break
            cluster.kill(leader - 1)
            print(f"killed n{leader} after {len(self.parts('files/'))} of {total} objects")
            link.is_open.set()
            cluster.launch()
            for _ in attempts("the node's return"):
                with contextlib.suppress(ConnectionError):
                    if cluster.ask("/readyz", node=leader - 1)[0] == 200:
                        break
        link.seconds = 0
        cluster.cool(ADDRESS, WAIT_SECONDS)
        assert cluster.order("bucket", "check")["cold_parts"] == len(self.parts("files/")) == total
        self.expect_files(cluster)
        print(f"{len(self.attachments)} MiB have left the disks")

    def replace_a_node(self, link: SlowLink) -> None:
        """With three nodes left, the new one has a replica of every group."""
        cluster = self.cluster
        link.requests.clear()
        cluster.join()
        for _ in attempts("n4 in the roster"):
            if len(cluster.order("node", "list")) == 4:
                break
        cluster.start()
        cluster.order("node", "remove", 3, "--wait", WAIT_SECONDS)
        cluster.kill(2)
        (storage,) = cluster.order("storage", "--node", 4)
        fetched = storage["fetched_bytes"] + sum(cluster.on_disk(3, "snapshot-"))
        # Each new leader probes one part. This allows two terms for each group and node.
        reads = max(0, link.requests.count("GET") - 2 * 3 * len(cluster.nodes))
        share = (fetched + reads * PART_BYTES) / (len(self.attachments) * FILE_BYTES)
        print(f"a new node has fetched {share:.2%} of that")
        assert share < 0.01 and not cluster.on_disk(3, "attachment-")

    def erase_a_copy(self) -> None:
        backup, before = self.cluster.folder / "backup", self.parts("files/")
        self.cluster.order("backup", backup)
        with ColdCluster(1) as copy:
            copy.restore(backup, self.minio.variables, "--files", ADDRESS + "-2")
            assert len(self.parts("files-2/")) == len(before)
            self.expect_files(copy)
            for name in self.names:
                copy.run("clusterctl", "user", "erase", name, "--accept-loss").check_returncode()
            copy.run("clusterctl", "storage", "purge").check_returncode()
            for _ in attempts("the copy's prefix without parts", WAIT_SECONDS):
                if not self.parts("files-2/"):
                    break
        shutil.rmtree(backup)
        assert self.parts("files/") == before
        self.expect_files(self.cluster)
        print("a restored copy has erased all users, and the original serves every file")

    def turn_off(self) -> None:
        cluster = self.cluster
        assert cluster.order("bucket", "off", "--wait", WAIT_SECONDS)["state"] == "off"
        self.minio.close()
        for node in cluster.running:
            assert sum(cluster.on_disk(node, "attachment-")) == len(self.attachments) * FILE_BYTES
        self.expect_files(cluster)
        print("all files are served without MinIO")


def check_cycle(mebibytes: int) -> None:
    cluster = UpgradedCluster(3, history={}, controller={"stepMilliseconds": 100})
    with bucket_for(cluster, 100) as (minio, link):
        cycle = Cycle(cluster, minio)
        cycle.fill(mebibytes)
        cycle.cool_while_leaders_die(link)
        cycle.replace_a_node(link)
        cycle.erase_a_copy()
        cycle.turn_off()


def check_speed() -> None:
    cluster, film = ColdCluster(1, shards=1), random.randbytes(20_000_000)
    with bucket_for(cluster, 100) as (_, link):
        cluster.start()
        anna = cluster.register("anna")
        attachment = cluster.send_file(anna, cluster.create(anna), film)
        cluster.cool(ADDRESS)
        files = Files(cluster, anna["token"])

        start = time.monotonic()
        response = files.request("GET", f"/{attachment}")
        first, delay = response.read(1), time.monotonic() - start
        rest, rate = response.read(), len(film) / 1e6 / (time.monotonic() - start)
        print(f"20 MB begin after {delay:.2f} s, and arrive at {rate:.1f} MB/s")
        assert first + rest == film

        # Each uploaded chunk is divided evenly, so a part ends where a chunk ends.
        for begin, end, parts in (10, 20, 1), (CHUNK - 5, CHUNK + 5, 2):
            link.requests.clear()
            assert files.get(attachment, Range=f"bytes={begin}-{end - 1}") == (206, film[begin:end])
            assert link.requests == ["GET"] * parts, link.requests
        print("a range fetches only its parts")
        assert delay <= 0.5 and rate >= 15, "the limits are 0.5 s and 15 MB/s"


def check_memory(count: int) -> None:
    cluster = ColdCluster(1, shards=1, history={}, log=SMALL_LOG, controller=NO_SPLITS_BY_SIZE)
    with bucket_for(cluster, 0):
        cluster.start()
        users = [cluster.register(f"user{number}") for number in range(UPLOADERS)]
        # The thread and libcurl belong in both readings, so the first also has a cold file.
        send_files(cluster, users[0], 1)
        cluster.cool(ADDRESS)
        before = memory_at_rest(cluster, users[0])
        with concurrent.futures.ThreadPoolExecutor(UPLOADERS) as threads:
            ids = [*threads.map(lambda user: send_files(cluster, user, count // UPLOADERS), users)]
        cluster.cool(ADDRESS, WAIT_SECONDS)
        each = (memory_at_rest(cluster, users[0]) - before) / sum(map(len, ids))
        print(f"each of {count:,} cold files takes {each:.0f} bytes of memory")
        assert Files(cluster, users[0]["token"]).get(ids[0][0]) == (200, bytes(100))
        assert each <= 250, "the limit is 250 bytes"


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--only", choices=["cycle", "speed", "memory"])
    parser.add_argument("--mib", type=int, default=1024, help="of all files of the cycle")
    parser.add_argument("--files", type=int, default=30_000, help="few make the memory imprecise")
    options = parser.parse_args()
    if options.mib < 16 or options.files < UPLOADERS:
        parser.error(f"the least sizes are 16 MiB and {UPLOADERS} files")
    if not shutil.which("minio") or not importlib.util.find_spec("boto3"):
        print("skipped: needs minio (conda-forge: minio-server) and boto3 (PyPI)")
        return
    if options.only in (None, "cycle"):
        check_cycle(options.mib)
    if options.only in (None, "speed"):
        check_speed()
    if options.only in (None, "memory"):
        check_memory(options.files)
    print("passed")


if __name__ == "__main__":
    main()
