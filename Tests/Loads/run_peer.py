"""Measures the counterparts of Rookery's cases on one peer, each once and on a new cluster."""

import argparse
import contextlib
import sys

from common import exit_on_signals, report
from peers import chats, ejabberd, etcd, nats, writes

NOT_INSTALLED_STATUS = 3
PACKAGES = {
    "etcd": (etcd.is_installed, "etcd-server"),
    "nats": (nats.is_installed, "nats-server"),
    "ejabberd": (ejabberd.is_installed, "ejabberd erlang-p1-pgsql postgresql"),
}
STORES: dict[str, type[writes.Store]] = {"etcd": etcd.Etcd, "nats": nats.JetStream}
# Cases that need another set-up than their peer's usual one.
CASE_STORES: dict[str, type[writes.Store]] = {"osync_pub_16x16_all3": nats.SyncingJetStream}
CHAT_SERVICES: dict[str, type[chats.ChatService]] = {
    "nats": nats.CoreNats,
    "ejabberd": ejabberd.Ejabberd,
}
# A peer, its case as chatbench's Comparison names it, the load, and Rookery's cases beside it.
CASES: list[tuple[str, str, writes.Shape | chats.Shape, set[str]]] = [
    ("etcd", "put_c1", writes.Shape(1, 1), {"1x1", "1x1_http"}),
    ("etcd", "put_1x256", writes.Shape(1, 256), {"1x256"}),
    ("etcd", "put_8x32", writes.Shape(8, 32), {"8x32"}),
    ("etcd", "put_16x16_all3", writes.Shape(16, 16, uses_all_nodes=True), {"16x16_any"}),
    ("etcd", "put_c256", writes.Shape(256, 1), {"256x1", "256x1_http", "16x16_any"}),
    ("nats", "nofsync_pub_sync1", writes.Shape(1, 1), {"1x1", "1x1_http"}),
    ("nats", "nofsync_pub_1x256", writes.Shape(1, 256), {"1x256"}),
    ("nats", "nofsync_pub_8x32", writes.Shape(8, 32), {"8x32"}),
    ("nats", "nofsync_pub_16x16_all3", writes.Shape(16, 16, uses_all_nodes=True), {"16x16_any"}),
    ("nats", "osync_pub_16x16_all3", writes.Shape(16, 16, uses_all_nodes=True), {"16x16_any"}),
    ("nats", "nofsync_pub_16x128_all3", writes.Shape(16, 128, uses_all_nodes=True), {"16x128_any"}),
    ("nats", "nofsync_pub_256x1_all3", writes.Shape(256, 1, uses_all_nodes=True), {"256x1"}),
    ("nats", "idle", chats.Shape(18_000), {"idle"}),
    ("nats", "direct", chats.Shape(6_000, rate=300), {"direct"}),
    ("nats", "direct_busy", chats.Shape(18_000, rate=3_000), {"direct_busy"}),
    ("ejabberd", "idle", chats.Shape(18_000), {"idle"}),
    ("ejabberd", "direct", chats.Shape(6_000, rate=300), {"direct"}),
]


def measure(
    case: str, shape: writes.Shape | chats.Shape, options: argparse.Namespace
) -> dict[str, float]:
    window = options.warm_up, options.seconds
    with contextlib.ExitStack() as cleanup:
        if isinstance(shape, writes.Shape):
            store = CASE_STORES.get(case, STORES[options.peer])
            return writes.measure(store(cleanup), shape, *window)
        rate = options.rate if options.rate and shape.rate else shape.rate
        shape = chats.Shape(options.connections or shape.sockets, rate)
        return chats.measure(CHAT_SERVICES[options.peer](cleanup), shape, *window)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in "seconds", "warm-up":
        parser.add_argument(f"--{name}", type=int, required=True)
    for name in "connections", "rate":
        parser.add_argument(f"--{name}", type=int)
    parser.add_argument("peer", choices=PACKAGES)
    parser.add_argument("cases", nargs="*")
    options = parser.parse_args()
    exit_on_signals()
    is_installed, packages = PACKAGES[options.peer]
    for peer, case, shape, our_cases in CASES:
        if peer != options.peer or our_cases.isdisjoint(options.cases):
            continue
        if not is_installed():
            print(f"not installed (on Debian: apt install {packages})", file=sys.stderr)
            sys.exit(NOT_INSTALLED_STATUS)
        report(peer, case, measure(case, shape, options))


if __name__ == "__main__":
    main()
