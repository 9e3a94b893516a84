"""Measures what a deleted and purged order leaves in a node's memory and in a backup.

An order is a group chat with an external id, two messages and a hand-over. The first round of
orders fills what has a fixed size, such as the audit log, so the figures are the growth by the
second round. For example: deleted_orders.py 100000
"""

import argparse
import asyncio
import os
import pathlib
import re
import sys
import time
from collections import Counter

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness import nodes
from orders import ORDERS_PER_PERSON, Client, Hook, Shop

BYTES_MAXIMUM = 32
# The memory of an idle node differs by about this much between two starts.
MEMORY_NOISE_BYTES = 1 << 20
# A node replaces its log at most once a minute.
LOG_SECONDS = 75


class Orders(Shop):
    first = 0

    async def live(self, client: Client, number: int) -> None:
        order = self.first + number
        customer, courier, relief = (
            self.people[(3 * order + place) % len(self.people)] for place in range(3)
        )
        path = f"/v1/chats/ext:order-{order}"
        group = {"kind": "group", "external": f"order-{order}", "members": [customer, courier]}
        await client.call("POST /v1/chats", group)
        await client.call(f"POST {path}/messages", {"text": "Where is it?"}, customer)
        await client.call(f"PUT {path}/members/{relief}", {"role": "member"})
        await client.call(f"DELETE {path}/members/{courier}")
        await client.call(f"POST {path}/messages", {"text": "Another courier brings it"})
        await client.call(f"DELETE {path}")


def measure(cluster: nodes.Cluster, name: str, pause: float) -> Counter[str]:
    """Purges and restarts. Returns the memory of the median node, and the sizes in a backup."""
    cluster.order("storage", "purge")
    time.sleep(pause)
    cluster.stop(0, 1, 2)
    cluster.start()
    sizes: Counter[str] = Counter()
    memory = []
    for node in cluster.running.values():
        status = pathlib.Path(f"/proc/{node.pid}/status").read_text()
        memory.append(int(status.partition("RssAnon:")[2].split()[0]) * 1024)
    sizes["memory"] = sorted(memory)[1]
    cluster.order("backup", cluster.folder / name)
    for file in (cluster.folder / name).rglob("*"):
        if file.is_file():
            kind = re.match(r"state-g?1\b|[a-z]*", file.name)
            sizes[f"backup: {kind[0] if kind else ''}"] += file.stat().st_size
            sizes["backup"] += file.stat().st_size
    return sizes


async def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    default = os.environ.get("ROOKERY_ORDERS", "20000")
    parser.add_argument("orders", type=int, nargs="?", default=default)
    parser.add_argument("--first-round", type=int, default=10_000)
    parser.add_argument("--pause-seconds", type=float, default=LOG_SECONDS)
    options = parser.parse_args()
    if min(options.orders, options.first_round, options.pause_seconds) < 1:
        parser.error("each number must be at least 1")
    found = []
    with nodes.Cluster(3, gateway={"messagesPerSecond": 10_000}) as cluster:
        cluster.enter_context(cluster.showing_its_log())
        cluster.start()
        shop = Orders(cluster, Hook(), 48)
        await shop.each(3 * (16 + options.orders // ORDERS_PER_PERSON), shop.register)
        for count in options.first_round, options.orders:
            await shop.each(count, shop.live)
            shop.first += count
            for client in shop.clients:
                client.close()
            found.append(measure(cluster, f"backup-{shop.first}", options.pause_seconds))
    growth = {part: found[1][part] - found[0][part] for part in sorted(found[1] | found[0])}
    for part, size in growth.items():
        print(f"{part}: {size / options.orders:.1f} bytes for each order")
    allowed = BYTES_MAXIMUM * options.orders
    assert growth["backup"] <= allowed, "the backup has grown too much"
    assert growth["memory"] <= allowed + MEMORY_NOISE_BYTES, "the memory has grown too much"


if __name__ == "__main__":
    asyncio.run(main())
