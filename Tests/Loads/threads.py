"""Compares a page of a thread with an ordinary page, in one chat of a million entries.

usage: python3 Tests/Loads/threads.py CONFIG STATE

It needs wrk, and a new cluster of that configuration with its folder of process ids. Each pair of
runs measures the nodes' processor time for pages of 50 at random places.
"""

import pathlib
import statistics
import sys

from common import HOST, Client, processor_seconds, run
from history import FIRST_TIME, messages
from rookery import Rookery, expect

ENTRIES, BATCH, PAIRS = 1_000_000, 1_000, 10
# By name: the first message, and the positions of the replies.
THREADS = {
    "dense": (2, range(300_001, 301_000)),
    "spread": (3, range(1_000, ENTRIES, 1_000)),
    "sparse": (4, range(10_500, ENTRIES, 18_000)),
}


def fill(cluster: Rookery, user: str) -> str:
    client = Client(cluster.ports[0], cluster.key)
    new = {"kind": "group", "external": "threads", "time": FIRST_TIME, "members": [user]}
    chat = client.call("POST", "/v1/chats", new, behalf=user)["chat"]
    replies = {seq: {"thread": first} for first, own in THREADS.values() for seq in own}
    for start in range(2, ENTRIES, BATCH):
        entries = [
            {"kind": "message", "source": str(seq), "time": FIRST_TIME + seq, "from": user}
            | {"text": text, **replies.get(seq, {})}
            for seq, (_, _, text) in enumerate(messages(start, BATCH), start)
        ]
        answer = client.call("POST", f"/v1/chats/{chat}/import", {"entries": entries})
        expect(answer["head"], start + BATCH - 1, "the import")
    cluster.await_files(are_indexed=False)
    return str(chat)


def page_microseconds(cluster: Rookery, reader: Client, path: str, places: range) -> float:
    expect(len(reader.call("GET", f"{path}&before={places[50]}")["entries"]), 50, path)
    script = cluster.state / "threads.lua"
    script.write_text(
        f'function request() return wrk.format("GET", "{path}&before="'
        f" .. math.random({places[50]}, {places[-1]})) end"
    )
    header, address = f"Authorization: Bearer {reader.token}", f"http://{HOST}:{cluster.ports[0]}"
    before = processor_seconds(cluster.processes)
    said = run("wrk", "-t1", "-c8", "-d1", "-s", script, "-H", header, address)
    if "Non-2xx" in said:
        sys.exit(f"{path}: {said}")
    count = int(said.split(" requests in")[0].split()[-1])
    return (processor_seconds(cluster.processes) - before) / count * 1e6


def main(config: str, state: str) -> None:
    cluster = Rookery(pathlib.Path(config), pathlib.Path(state), readers=1)
    reader = Client(cluster.ports[0])
    path = f"/v1/chats/{fill(cluster, reader.sign_up('threads'))}/messages?limit=50"
    cases = {name: (f"&thread={first}", own) for name, (first, own) in THREADS.items()}
    everywhere = range(2, ENTRIES)
    for name, (query, places) in (cases | {"no replies": ("&threads=false", everywhere)}).items():
        ratios = []
        for _ in range(PAIRS):
            ordinary = page_microseconds(cluster, reader, path, everywhere)
            ratios.append(page_microseconds(cluster, reader, path + query, places) / ordinary)
        print(f"{name}: {statistics.median(ratios):.2f} times a page of {ordinary:.0f} us")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
