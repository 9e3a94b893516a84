"""Uploads use up three small disks while the bucket is down. It mounts tmpfs, so run it as root.

usage: python3 -B ChaosTests/RealNodes/long_outage.py

The uploads must leave space for messages, and afterwards the disks must free themselves.
"""

import pathlib
import random
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from full_disks import mount_disks
from harness.bucket import MockBucket, refusal
from harness.cold_files import ColdCluster
from harness.nodes import attempts, message
from harness.uploads import Files

ADDRESS = "s3://backups/files"
# With the pause in `attempts`, the last 5 % of a disk take several of its measurements to fill.
CONTENT = random.Random(1).randbytes(12_000)


def put(files: Files, attachment: str) -> tuple[int, bytes]:
    """Unlike `Files.put`, it does not ask again after a 503."""
    files.http.request("PUT", f"/v1/attachments/{attachment}?offset=0", CONTENT, files.headers)
    response = files.http.getresponse()
    return response.status, response.read()


def upload_until_refused(files: Files) -> list[str]:
    stored = []
    for _ in attempts("a refused upload", 300):
        attachment = files.create(len(CONTENT))
        status, answer = put(files, attachment)
        # Leaders change when their disks become low, so there are other failures too.
        assert status in (200, 503, 504), answer
        if status == 200:
            stored.append(attachment)
        elif b"disk is full" in answer:
            break
    return stored


def has_attachments(disk: pathlib.Path) -> bool:
    return any(disk.rglob("attachment-*"))


def run(cluster: ColdCluster, bucket: MockBucket) -> None:
    disks = mount_disks(cluster)
    cluster.start()
    cluster.give_key(bucket.environment)
    cluster.cool(ADDRESS)
    anna = cluster.register("anna")
    chat, files = cluster.create(anna), Files(cluster, anna["token"])

    bucket.fault = lambda *_: refusal(500, "InternalError")
    stored = upload_until_refused(files)
    assert all(map(has_attachments, disks))
    cluster.do(anna, "POST", f"/v1/chats/{chat}/messages", message("still there"))
    print(f"uploads get 503 after {len(stored)} files, and a message is accepted", flush=True)

    bucket.fault = lambda *_: None
    start = time.monotonic()
    for _ in attempts("disks with space", 180):
        if not any(map(has_attachments, disks)):
            break
    print(f"the files have left the disks {time.monotonic() - start:.0f} s after the outage")
    files = Files(cluster, anna["token"])
    for attachment in stored:
        assert files.get(attachment) == (200, CONTENT), attachment
    attachment = files.create(len(CONTENT))
    for _ in attempts("an accepted upload", 30):
        if put(files, attachment)[0] == 200:
            break
    print("all of them are served, and uploads work again")


def main() -> None:
    cluster = ColdCluster(
        3,
        shards=1,
        history={"sealBytes": 256 << 10},
        replication={"snapshotLogBytes": 1 << 20},
        log={"segmentBytes": 1 << 20, "batchBytesMaximum": 1 << 19},
    )
    with MockBucket() as bucket, cluster, cluster.showing_its_log():
        run(cluster, bucket)


if __name__ == "__main__":
    main()
