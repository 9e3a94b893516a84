"""Checks on one real node that small things stay cheap in a large message group.

An expiring message must rewrite no earlier run, 100 deleted uploads must cause at most two
snapshots, and a file must take at most 400 bytes of memory.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness import nodes
from harness.chatting import JSON, ChatCluster
from harness.uploads import Files

GROUP = 100
UPLOADERS = 20
DELETIONS = 100
# Beside this many files, the deletions take a minute.
FILES = 30_000
SECRET = "xylophone"
# A start reads the whole log, so small segments keep it out of the measured memory.
SMALL_LOG = {"segmentBytes": 1 << 20, "batchBytesMaximum": 1 << 19}


def one_group(**history: int) -> ChatCluster:
    controller = nodes.NO_SPLITS_BY_SIZE
    return ChatCluster(1, shards=1, history=history, log=SMALL_LOG, controller=controller)


def names(cluster: ChatCluster, prefix: str) -> set[str]:
    found = (name for *_, files in os.walk(cluster.data(0)) for name in files)
    return {name for name in found if name.startswith(prefix) and "." not in name}


def settle(cluster: ChatCluster) -> None:
    cluster.await_storage("unwritten_seals", "merge_debt_bytes", "unpurged_runs", seconds=300)


def restart(cluster: ChatCluster) -> None:
    settle(cluster)
    cluster.stop(0)
    cluster.start()
    settle(cluster)


def report(what: str, count: float, maximum: int) -> bool:
    print(f"{what}: {count:,.0f}, at most {maximum}{'' if count <= maximum else ': FAILED'}")
    return count <= maximum


def check_expiry(messages_count: int) -> bool:
    with one_group(sealBytes=1 << 20, purgeDelaySeconds=2) as cluster, cluster.showing_its_log():
        cluster.start()
        anna = cluster.register("anna")
        chat = cluster.create(anna)
        load = "send --seconds 1 --warm-up 0 --connections 16 --chats 16 --in-flight 16".split()
        while cluster.metrics().get('messages_total{result="accepted"}', 0) < messages_count:
            cluster.run("chatbench", *load).check_returncode()
        restart(cluster)
        before = names(cluster, "history-")
        assert before, "too few messages for a run"
        cluster.do(anna, "PATCH", f"/v1/chats/{chat}", {"expire_s": 1})
        cluster.do(anna, "POST", f"/v1/chats/{chat}/messages", nodes.message(SECRET))
        cluster.await_line("purged deleted texts")
        settle(cluster)
        after = names(cluster, "history-")
        assert not any(SECRET.encode() in (cluster.data(0) / run).read_bytes() for run in after)
        # A purge adds its generation to a name. An ordinary merge, which the purge's seal may have
        # caused, changes the seals in it.
        rewritten = [old for old in before if any(new.startswith(old + "-") for new in after)]
        return report(f"of {len(before)} earlier runs, an expiry rewrote", len(rewritten), 0)


def send_files(cluster: ChatCluster, session: JSON, count: int) -> list[str]:
    """Sends each file in a message of its own."""
    files, path = Files(cluster, session["token"]), f"/v1/chats/{cluster.create(session)}/messages"
    uploads = [files.upload(bytes(100)) for _ in range(count)]
    for upload in uploads:
        body = json.dumps(nodes.message("look") | {"attachments": [upload]})
        files.http.request("POST", path, body, files.headers)
        answer = json.load(files.http.getresponse())
        assert "seq" in answer, answer
    return uploads


def memory_at_rest(cluster: ChatCluster, session: JSON) -> int:
    """The node's memory after a start, with all entries sealed."""
    chat, purges = cluster.create(session), cluster.log().count("purged deleted texts")
    cluster.delete(session, chat, cluster.post(session, chat))
    cluster.order("storage", "purge")
    for _ in cluster.until_logged("purged deleted texts", purges + 1):
        pass
    restart(cluster)
    status = pathlib.Path(f"/proc/{cluster.running[0].pid}/status").read_text()
    return 1024 * int(status.split("RssAnon:")[1].split()[0])


def count_snapshots(cluster: ChatCluster, session: JSON, ids: list[str], seconds: float) -> int:
    """Deletes the files within this time, and counts until all have left the disk."""
    prefix, files = f"snapshot-{GROUP}-", Files(cluster, session["token"])
    before, left = names(cluster, prefix), len(names(cluster, "attachment-")) - len(ids)
    assert before, "the group has no snapshot"
    seen, start = set(before), time.monotonic()
    for number, upload in enumerate(ids):
        time.sleep(max(0, start + seconds * number / len(ids) - time.monotonic()))
        seen |= names(cluster, prefix)
        with files.request("DELETE", f"/{upload}") as response:
            assert response.status == 204, response.read()
    for _ in nodes.attempts("a disk without the deleted files", seconds=30 + seconds):
        is_done = len(names(cluster, "attachment-")) == left
        seen |= names(cluster, prefix)
        if is_done:
            break
        time.sleep(0.5)
    return len(seen - before)


def check_files(count: int) -> bool:
    with one_group() as cluster, cluster.showing_its_log():
        cluster.start()
        users = [cluster.register(f"user{number}") for number in range(UPLOADERS)]
        empty = memory_at_rest(cluster, users[0])
        with concurrent.futures.ThreadPoolExecutor(UPLOADERS) as threads:
            ids = [*threads.map(lambda user: send_files(cluster, user, count // UPLOADERS), users)]
        growth = memory_at_rest(cluster, users[0]) - empty
        is_small = report(f"bytes of memory for each of {count:,} files", growth / count, 400)
        snapshots = count_snapshots(cluster, users[0], ids[0][:DELETIONS], 60 * count / FILES)
        return report(f"snapshots for {DELETIONS} deletions", snapshots, 2) and is_small


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, default=1_000_000)
    parser.add_argument("--files", type=int, default=FILES, help="few make the memory imprecise")
    options = parser.parse_args()
    if options.messages < 20_000 or options.files < UPLOADERS * DELETIONS:
        parser.error("the least sizes are 20,000 messages and 2,000 files")
    if not all([check_expiry(options.messages), check_files(options.files)]):
        sys.exit("failed")
    print("passed")


if __name__ == "__main__":
    main()
