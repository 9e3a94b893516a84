"""Splits a large message group under load, and prints the figures. Run it on a quiet machine.

With the default sizes, the three nodes need about 15 GiB in the temporary directory.
"""

import argparse
import asyncio
import concurrent.futures
import contextlib
import json
import pathlib
import random
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness import nodes
from harness.chatting import ChatCluster
from harness.steady_load import Hook, Load
from harness.uploads import Files

MIB = 1 << 20
WRITERS = 64
TEXT_BYTES_MAXIMUM = 100_000
PART_BYTES = 70_000


class Writer:
    """A user who fills the group over one connection. `http.client` would be the bottleneck."""

    def __init__(self, cluster, number):
        self.address = cluster.address("client", number % 3)
        self.session, self.chats = cluster.register(f"writer{number}"), {}

    async def post(self, path, body):
        token = self.session["token"]
        head = f"POST {path} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {token}\r\n"
        while True:
            self.writer.write(f"{head}Content-Length: {len(body)}\r\n\r\n{body}".encode())
            answer = (await self.reader.readuntil(b"\r\n\r\n")).lower()
            size = int(answer.split(b"content-length:")[1].split()[0])
            content = json.loads(await self.reader.readexactly(size))
            if answer.startswith(b"http/1.1 2"):
                return content
            assert content.get("retry") == "same", content
            await asyncio.sleep(0.05)

    async def fill(self, chats_count, chat_bytes, noise):
        """Keeps the last message of each chat in `chats`, as a position and a slice of `noise`."""
        self.reader, self.writer = await asyncio.open_connection(*self.address)
        messages_count = chat_bytes // TEXT_BYTES_MAXIMUM + 1
        size = max(1, chat_bytes // messages_count)
        for _ in range(chats_count):
            chat = (await self.post("/v1/chats", '{"kind":"group","members":[]}'))["chat"]
            for _ in range(messages_count):
                start = random.randrange(len(noise) - size)
                text = slice(start, start + size)
                body = f'{{"client_id":"{nodes.client_id()}","text":"{noise[text]}"}}'
                answer = await self.post(f"/v1/chats/{chat}/messages", body)
                self.chats[chat] = answer["seq"], text
        self.writer.close()


def fill(cluster, options, noise):
    """Returns the writers, and the owner's token and the seed of each file."""
    writers = [Writer(cluster, number) for number in range(WRITERS)]

    async def write():
        chat_bytes = options.mebibytes * MIB // options.chats
        counts = (len(range(index, options.chats, WRITERS)) for index in range(WRITERS))
        pairs = zip(writers, counts, strict=True)
        await asyncio.gather(*(one.fill(count, chat_bytes, noise) for one, count in pairs))

    def upload(seed):
        token = writers[seed % WRITERS].session["token"]
        files = Files(cluster, token, seed % 3)
        with contextlib.closing(files.http):
            return files.upload(random.Random(seed).randbytes(PART_BYTES)), (token, seed)

    # Parts become files with the next seal, so the texts come after them.
    with concurrent.futures.ThreadPoolExecutor(16) as threads:
        uploads = dict(threads.map(upload, range(options.parts)))
    asyncio.run(write())
    return writers, uploads


def check(cluster, writers, noise, uploads):
    """Reads 32 chats of each writer, and all files."""
    for writer in writers:
        for chat in random.sample([*writer.chats], min(32, len(writer.chats))):
            seq, text = writer.chats[chat]
            last = cluster.entries(writer.session, chat)[-1]
            assert (last["seq"], last["text"]) == (seq, noise[text]), chat
    for attachment, (token, seed) in uploads.items():
        files = Files(cluster, token, seed % 3)
        with contextlib.closing(files.http):
            content = random.Random(seed).randbytes(PART_BYTES)
            assert files.get(attachment) == (200, content), attachment


def run_bytes(cluster):
    return [sum(cluster.on_disk(node, "history-")) for node in range(3)]


def measure(cluster, load):
    with load.phase("before the split"):
        time.sleep(5)
    before = run_bytes(cluster)
    with load.phase("split"):
        cluster.split(100)
    with load.phase("trims"):
        cluster.await_storage("shared_runs", "missing_seals", seconds=1800)
    # A node removes a shared run only when the snapshots of both successors no longer list it.
    with load.phase("removal of the shared runs"):
        end = time.monotonic() + 60
        while max(run_bytes(cluster)) > 1.05 * max(before) and time.monotonic() < end:
            time.sleep(1)
    for node, (old, new) in enumerate(zip(before, run_bytes(cluster), strict=True)):
        print(f"runs of n{node + 1}: {old:,} bytes before, {new:,} after, {new / old:.3f} times")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--chats", type=int, default=100_000)
    parser.add_argument("--mebibytes", type=int, default=2048, help="of texts; at least 16")
    parser.add_argument("--parts", type=int, default=2000)
    parser.add_argument("--clients", type=int, default=200, help="five sends a second each")
    options = parser.parse_args()
    if options.chats < 1 or options.mebibytes < 16 or options.parts < 0 or options.clients < 2:
        parser.error("the least sizes are 1 chat, 16 MiB, 0 parts and 2 clients")
    hook, noise = Hook(), random.randbytes(MIB).hex()
    # The hook comes after the filling, so that it need not read all those texts. Merges keep up
    # with the filling only without their limit.
    history = {"mergeBytesPerSecondMaximum": 1 << 40}
    sections = {"shards": 1, "history": history, "controller": nodes.NO_SPLITS_BY_SIZE}
    with ChatCluster(3, **sections) as cluster, cluster.showing_its_log():
        began = time.monotonic()
        cluster.start()
        writers, uploads = fill(cluster, options, noise)
        cluster.await_storage("unwritten_seals", "missing_seals", "merge_debt_bytes", seconds=1800)
        cluster.kill_all()
        cluster.settings |= {"history": {}, "hooks": hook.settings}
        cluster.save()
        cluster.run("clusterctl", "secrets", "create").check_returncode()
        cluster.start()
        runs = cluster.on_disk(0, "history-")
        print(
            f"filled in {time.monotonic() - began:.0f} s: {options.chats:,} chats, {len(runs)} runs"
            f" of {sum(runs) / MIB:,.0f} MiB, {len(cluster.on_disk(0, 'attachment-')):,} parts",
            flush=True,
        )
        with Load(cluster, hook, options.clients) as load:
            measure(cluster, load)
        check(cluster, writers, noise, uploads)
        print("passed")


if __name__ == "__main__":
    main()
