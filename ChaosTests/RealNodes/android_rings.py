"""Measures how long Android phones wait for 100 messages in six chats, at the stand-ins.

It exits with 1 if Chrome, Chromium or an app with `data_only` waits for 5 s or more. It needs
`scripts/test packages`.
"""

import argparse
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.push_cluster import PushCluster
from harness.push_delivery import Delivery

WAIT_SECONDS_MAXIMUM = 5


def rang_at(deliveries: list[Delivery], chat: str, seq: int) -> float:
    """When the phone hears of this message, or of a later one of its chat."""
    return min(
        one.time + one.delay_seconds
        for one in deliveries
        if one.fields["chat"] == chat and int(one.fields["seq"]) >= seq
    )


def measure(cluster: PushCluster) -> dict[str, float]:
    """The longest wait of each phone, in seconds."""
    ben = cluster.person()
    phones = cluster.android_phones(ben)
    chats = [ben.group(cluster.anna) for _ in range(6)]
    sent: list[tuple[str, int, float]] = []
    # A chat rings once for the messages of a round. Google throttles from the 21st push on.
    for _ in range(4):
        for chat in (chats * 5)[:25]:
            start = time.monotonic()
            sent.append((chat, cluster.anna.post(chat, "Hello"), start))
        for phone in phones.values():
            for chat, seq, _ in sent[-len(chats) :]:
                phone.await_payload(chat=chat, seq=seq)
    return {
        name: max(rang_at(phone.recipient.deliveries, chat, seq) - at for chat, seq, at in sent)
        for name, phone in phones.items()
    }


def main() -> int:
    argparse.ArgumentParser(description=__doc__).parse_args()
    with PushCluster(3) as cluster:
        cluster.start()
        waits = measure(cluster)
    for name, seconds in waits.items():
        print(f"{name}: {seconds:.1f} s at most")
    del waits["plain"]
    return int(max(waits.values()) >= WAIT_SECONDS_MAXIMUM)


if __name__ == "__main__":
    sys.exit(main())
