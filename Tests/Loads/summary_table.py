"""Prints a summary of the medians that `chatbench --json compare` gives on standard input."""

import dataclasses
import json
import sys
from typing import Any

Medians = dict[tuple[str, str], dict[str, Any]]


@dataclasses.dataclass(frozen=True)
class Other:
    label: str
    peer: str
    # Empty where it is the same as the row's.
    case: str = ""
    figure: str = ""


@dataclasses.dataclass(frozen=True)
class Row:
    # The title may name figures of Rookery's case in braces.
    title: str
    case: str
    figure: str
    others: list[Other]


JETSTREAM = "NATS JetStream, without syncing to disk"
POSTGRES = [Other("one PostgreSQL server", "postgres")]
CHAT_SERVICES = [Other("ejabberd", "ejabberd"), Other("NATS, which stores nothing", "nats")]
ROWS = [
    Row(
        "100-byte messages a second, 16 connections with 16 in flight each",
        "16x16_any",
        "ops_s",
        [
            Other("etcd", "etcd", "put_16x16_all3"),
            Other(JETSTREAM, "nats", "nofsync_pub_16x16_all3"),
        ],
    ),
    Row(
        "100-byte messages a second, one at a time",
        "1x1",
        "ops_s",
        [Other("etcd", "etcd", "put_c1"), Other(JETSTREAM, "nats", "nofsync_pub_sync1")],
    ),
    Row(
        "CPU for a direct message with typing and receipts, at {messages_s:,.0f} a second",
        "direct",
        "message_cpu_us",
        CHAT_SERVICES,
    ),
    Row("median time until its receiver has it", "direct", "p50_us", CHAT_SERVICES),
    Row('median time until its sender sees "delivered"', "direct", "receipt_p50_us", CHAT_SERVICES),
    Row("memory for each of {sockets:,.0f} idle sockets", "idle", "socket_kb", CHAT_SERVICES),
    Row("pages of 50 old messages a second", "page50", "ops_s", POSTGRES),
    Row("first pages of a chat list a second", "list50", "ops_s", POSTGRES),
    Row("searches a second for a rare word in 100,000 messages", "search_rare", "ops_s", POSTGRES),
    Row(
        "restart of one node with a million accounts in five chats each",
        "accounts1000000x5",
        "node_restart_us",
        [Other("all three at once, after `kill -9`", "rookery", figure="crash_restart_us")],
    ),
]


def cell(medians: Medians, peer: str, case: str, figure: str) -> str:
    value = medians.get((peer, case), {}).get(figure)
    if value is None:
        return "not measured"
    if figure.endswith("_us"):
        return f"{value / 1e6:.1f} s" if value >= 1e6 else f"{value / 1e3:.1f} ms"
    return f"{value:.1f} KiB" if figure.endswith("_kb") else f"{value:,.0f}"


def table(medians: Medians) -> list[str]:
    """Has each row in which Rookery was measured, whichever system is ahead in it."""
    lines = ["| | Rookery | For comparison |", "| --- | ---: | --- |"]
    for row in ROWS:
        if figures := medians.get(("rookery", row.case)):
            ours = cell(medians, "rookery", row.case, row.figure)
            others = ". ".join(
                f"{other.label}: "
                + cell(medians, other.peer, other.case or row.case, other.figure or row.figure)
                for other in row.others
            )
            lines.append(f"| {row.title.format_map(figures)} | {ours} | {others} |")
    return lines


if __name__ == "__main__":
    cases = json.load(sys.stdin)["cases"]
    print("\n".join(table({(one["peer"], one["case"]): one for one in cases})))
