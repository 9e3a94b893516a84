"""The case uploadsN of scripts/bench: sends alone, sends beside N uploads, and uploads alone."""

import argparse
import concurrent.futures
import contextlib
import itertools
import pathlib
import random
import time
import uuid
from collections.abc import Iterator

from common import Client, client_ports, report

FILE_BYTES, CHUNK_BYTES = 32 << 20, 2 << 20
SENDS_PER_SECOND = 200
# Enough to reach all message groups from each node.
SENDERS_PER_NODE = 16


def upload(port: int, token: str, start: float, end: float) -> int:
    """Uploads without a pause until `end`. Returns the bytes that were stored after `start`."""
    client, chunk, stored = Client(port, token), random.randbytes(CHUNK_BYTES), 0
    while True:
        file = {"name": "map.png", "type": "image/png", "size": FILE_BYTES}
        path = "/v1/attachments/" + client.call("POST", "/v1/attachments", file)["attachment"]
        offset = 0
        while offset < FILE_BYTES:
            began = time.monotonic()
            answer = client.call("PUT", f"{path}?offset={offset}", chunk[: FILE_BYTES - offset])
            now = time.monotonic()
            share = max(0, min(now, end) - max(began, start)) / (now - began)
            stored += int(share * (answer["offset"] - offset))
            offset = answer["offset"]
            if now >= end:
                return stored


@contextlib.contextmanager
def uploading(
    users: list[Client], warm_up: int, seconds: int, figures: dict[str, float], name: str
) -> Iterator[None]:
    """Each user uploads in a process of its own, so that no send waits for the interpreter."""
    start = time.monotonic() + warm_up
    with concurrent.futures.ProcessPoolExecutor(len(users)) as pool:
        jobs = [
            pool.submit(upload, user.connection.port, user.token, start, start + seconds)
            for user in users
        ]
        yield
        figures[name] = sum(job.result() for job in jobs) / seconds / 1e6


def client_id() -> str:
    """RFC 9562 section 5.7."""
    number = time.time_ns() // 10**6 << 80 | 7 << 76 | 2 << 62 | random.getrandbits(62)
    return str(uuid.UUID(int=number))


def send(chats: list[tuple[Client, str]], seconds: int) -> dict[str, float]:
    """Sends by a timetable. The wait for an earlier send counts, so a stall cannot hide."""
    start = time.monotonic()

    def send_to(place: int) -> list[float]:
        (client, chat), waits = chats[place], []
        for number in range(place, seconds * SENDS_PER_SECOND, len(chats)):
            due = start + number / SENDS_PER_SECOND
            if (early := due - time.monotonic()) > 0:
                time.sleep(early)
                due = time.monotonic()
            message = {"client_id": client_id(), "text": "x" * 100}
            client.call("POST", f"/v1/chats/{chat}/messages", message)
            waits.append((time.monotonic() - due) * 1e6)
        return waits

    with concurrent.futures.ThreadPoolExecutor(len(chats)) as pool:
        waits = sorted(itertools.chain.from_iterable(pool.map(send_to, range(len(chats)))))
    return {
        "ops_s": len(waits) / (time.monotonic() - start),
        "p50_us": waits[len(waits) // 2],
        "p99_us": waits[len(waits) * 99 // 100],
        "max_us": waits[-1],
    }


def new_user(port: int) -> Client:
    client = Client(port)
    client.sign_up(f"bench-{random.getrandbits(48):x}")
    return client


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--config", type=pathlib.Path, required=True)
    for name in "users", "seconds", "warm-up":
        parser.add_argument(f"--{name}", type=int, required=True)
    options = parser.parse_args()
    ports = client_ports(options.config)
    users = [new_user(ports[number % len(ports)]) for number in range(options.users)]
    chats = [
        (sender, sender.call("POST", "/v1/chats", {"kind": "group", "members": []})["chat"])
        for sender in map(new_user, ports * SENDERS_PER_NODE)
    ]
    send(chats, options.warm_up)
    figures = {f"quiet_{name}": value for name, value in send(chats, options.seconds).items()}
    with uploading(users, options.warm_up, options.seconds, figures, "upload_mb_s"):
        send(chats, options.warm_up)
        figures |= send(chats, options.seconds)
    with uploading(users, options.warm_up, options.seconds, figures, "upload_alone_mb_s"):
        pass
    figures["p99_times"] = figures["p99_us"] / figures["quiet_p99_us"]
    report("rookery", f"uploads{options.users}", figures)


if __name__ == "__main__":
    main()
