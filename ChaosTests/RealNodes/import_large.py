"""Imports a large export into three nodes, and fails if it misses its bound.

usage: import_large.py time [MESSAGES]      Slack's zip file, within a minute
       import_large.py memory [MEGABYTES]   one chat of Telegram, within 500 MB

The defaults are a million messages and 1,000 MB. The run for memory kills its first import.
Run it on a quiet machine.
"""

import json
import os
import pathlib
import random
import subprocess
import sys
import time
import zipfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import Cluster

START_SECONDS = 1_600_000_000
PEOPLE, CHANNELS, DAY_MESSAGES = 100, 50, 200
WORDS = [random.Random(seed).randbytes(3).hex() for seed in range(5000)]


def text() -> str:
    """About 100 bytes."""
    return " ".join(random.choices(WORDS, k=14))


def slack_message(number: int) -> dict[str, object]:
    """Every tenth is a reply, and every twentieth has a reaction."""
    words, user = text(), f"U{number % PEOPLE}"
    section = {"type": "rich_text_section", "elements": [{"type": "text", "text": words}]}
    message: dict[str, object] = {"type": "message", "ts": f"{START_SECONDS + number}.000100"}
    message |= {
        "user": user,
        "text": words,
        "blocks": [{"type": "rich_text", "elements": [section]}],
    }
    if number % 10 == 9:
        message["thread_ts"] = f"{START_SECONDS + number - 5}.000100"
    if number % 20 == 0:
        message["reactions"] = [{"name": "tada", "users": [user], "count": 1}]
    return message


def write_slack(file: pathlib.Path, count: int) -> int:
    ids = [f"U{number}" for number in range(PEOPLE)]
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr("users.json", json.dumps([{"id": one, "name": one} for one in ids]))
        listed = [{"id": f"C{n}", "name": f"c{n}", "members": ids} for n in range(CHANNELS)]
        archive.writestr("channels.json", json.dumps(listed))
        for day, first in enumerate(range(0, count, DAY_MESSAGES)):
            messages = [slack_message(n) for n in range(first, min(count, first + DAY_MESSAGES))]
            archive.writestr(f"c{day % CHANNELS}/{day:08}.json", json.dumps(messages))
    return count


def write_telegram(file: pathlib.Path, megabytes: int) -> int:
    count = 0
    with open(file, "w") as output:
        size = output.write('{"id": 1, "name": "All", "type": "private_supergroup", "messages": [')
        while size < megabytes * 10**6:
            words, user = text(), f"user{count % PEOPLE}"
            message = {"id": count, "type": "message", "date_unixtime": str(START_SECONDS + count)}
            message |= {"from": user, "from_id": user, "text": words}
            message |= {"text_entities": [{"type": "plain", "text": words}]}
            size += output.write(",\n" * (count > 0) + json.dumps(message))
            count += 1
        output.write("]}")
    return count


def interrupt(command: list[str]) -> None:
    """Kills an import as soon as it says that it has stored messages."""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
        for line in process.stderr or []:
            if b"imported" in line and b"messages" in line and b"imported 0 " not in line:
                print("killed after:", line.decode().strip())
                return process.kill()
    sys.exit("the import ended before it could be killed: choose a larger size")


def main(bound: str, size: int) -> None:
    with Cluster(3) as cluster:
        file = cluster.folder / "export"
        count = (write_slack if bound == "time" else write_telegram)(file, size)
        cluster.start()
        command = cluster.command("clusterctl", "import", file, "--json")
        if bound == "memory":
            interrupt(command)
        start = time.monotonic()
        with open(cluster.folder / "report", "w") as report:
            process = subprocess.Popen(command, stdout=report)
            _, status, usage = os.wait4(process.pid, 0)
        seconds, megabytes = time.monotonic() - start, usage.ru_maxrss * 1024 / 10**6
        assert status == 0, cluster.log()[-2000:]
        row = json.loads((cluster.folder / "report").read_text())["counts"]["messages"]
        print(f"{file.stat().st_size / 10**6:.0f} MB, messages {row}: {seconds:.1f} s")
        print(f"clusterctl: {usage.ru_utime + usage.ru_stime:.1f} s of CPU, {megabytes:.0f} MB")
        assert row["stored"] + row["present"] == count
        assert seconds <= 60 if bound == "time" else megabytes <= 500, f"too much {bound}"


DEFAULTS = {"time": 1_000_000, "memory": 1_000}
if len(sys.argv) not in (2, 3) or sys.argv[1] not in DEFAULTS:
    sys.exit(__doc__)
main(sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else DEFAULTS[sys.argv[1]])
