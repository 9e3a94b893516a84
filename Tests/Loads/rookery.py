"""A running cluster, asked over HTTP by wrk at all nodes, with tokens and linearizably."""

import concurrent.futures
import dataclasses
import pathlib
import random
import sys
import time
from typing import Any

from common import HOST, PROGRAMS, Client, client_ports, memory_mib, processor_seconds, run
from history import (
    CHAT_MESSAGES,
    CONNECTIONS,
    FIRST_TIME,
    RARE_WORDS,
    READER_CHATS,
    messages,
    prose,
)

IMPORTERS = 8
# A group flushes when searches have scanned 128 MiB, in scans of at least 16 KiB (`OpenScans`).
# So 8,192 searches by each reader cause every flush that searches can cause.
SETTLING_SEARCHES_PER_READER = 10_000


@dataclasses.dataclass
class Reader:
    token: str
    chats: list[str]
    cursor: str = ""

    def lua(self) -> str:
        chats = ",".join(map(repr, self.chats))
        return f'{{token="{self.token}", cursor="{self.cursor}", chats={{{chats}}}}}'


class Rookery:
    name = "rookery"

    def __init__(self, config: pathlib.Path, state: pathlib.Path, readers: int) -> None:
        self.state, self.readers_count, self.ports = state, readers, client_ports(config)
        self.processes = [int(file.read_text()) for file in state.glob("n*.pid")]
        creation = "key create bench --may users,members,import".split()
        self.key = run(PROGRAMS / "clusterctl", "--config", config, *creation).strip()
        self.readers: list[Reader] = []
        # Otherwise each importing thread would make it.
        prose()

    def fill(self) -> None:
        for number in range(self.readers_count):
            chats = range(number * READER_CHATS, (number + 1) * READER_CHATS)
            self.readers.append(self.add_reader(f"reader{number}", chats, CHAT_MESSAGES))

    def add_reader(self, name: str, chats: range, messages_count: int) -> Reader:
        own = Client(self.ports[0])
        user, other = own.sign_up(name), Client(self.ports[0]).sign_up(f"{name}-other")

        def import_share(share: int) -> list[str]:
            client, ids = Client(self.ports[share % len(self.ports)], self.key), []
            for chat in chats[share::IMPORTERS]:
                new = {"kind": "group", "external": f"{name}-{chat}", "title": f"Chat {chat}"}
                more = {"time": FIRST_TIME, "members": [user, other]}
                ids.append(client.call("POST", "/v1/chats", new | more, behalf=user)["chat"])
                entries = [
                    {"kind": "message", "source": f"m{n}", "time": when, "from": user, "text": text}
                    for n, when, text in messages(chat, messages_count)
                ]
                answer = client.call("POST", f"/v1/chats/{ids[-1]}/import", {"entries": entries})
                if "seq" not in answer["entries"][-1]:
                    sys.exit(f"the import was refused: {answer['entries'][-1]}")
            return ids

        with concurrent.futures.ThreadPoolExecutor(IMPORTERS) as pool:
            return Reader(own.token, sum(pool.map(import_share, range(IMPORTERS)), []))

    def prepare(self, case: str) -> bool:
        """Checks an answer of the case, since wrk only counts them, and writes wrk's script."""
        readers = self.readers
        if case.startswith("sync"):
            readers = [self.add_reader(case, range(int(case.removeprefix("sync"))), 1)]
        reader = readers[0]
        if case == "page50":
            path = f"/v1/chats/{reader.chats[0]}/messages?limit=50&before=60"
            expect(len(Client(self.ports[0], reader.token).call("GET", path)["entries"]), 50, path)
        elif case == "search_rare":
            # The first search makes a node build its indexes.
            self.check_search()
        else:
            self.synchronize(reader)
        self.await_files(are_indexed=case == "search_rare")
        (self.state / "reads.lua").write_text(
            f'case, rare, newest = "{case}", {RARE_WORDS}, {CHAT_MESSAGES}\n'
            f"readers = {{{','.join(one.lua() for one in readers)}}}\n"
            + pathlib.Path(__file__).with_name("reads.lua").read_text()
        )
        if case == "search_rare":
            self.search_until_settled()
            self.check_search()
        return True

    def synchronize(self, reader: Reader) -> None:
        client, path = Client(self.ports[0], reader.token), "/v1/chats?limit=200"
        for count in len(reader.chats), 0:
            rows, reader.cursor = all_pages(client, path, "chats", reader.cursor)
            expect(len(rows), count, path)

    def check_search(self) -> None:
        endings = [row[2].split()[-1] for chat in range(READER_CHATS) for row in messages(chat)]
        word = next(word for word in endings if word.startswith("rare1"))
        for port in self.ports:
            path = f"/v1/search?q={word}"
            found, _ = all_pages(Client(port, self.readers[0].token), path, "entries")
            expect(len(found), endings.count(word), path)

    def search_until_settled(self) -> None:
        """Searches until that causes no more flushes, so that indexes are measured, not scans."""
        before, searches, deadline = self.files(), 0.0, time.monotonic() + 600
        while searches < SETTLING_SEARCHES_PER_READER * len(self.readers):
            if time.monotonic() > deadline:
                sys.exit("the nodes' files have not settled after ten minutes of searches")
            searches += self.measure("search_rare", seconds=1)["ops_s"]
            if (files := self.files()) != before:
                before, searches = files, 0.0
        self.await_files(are_indexed=True)

    def files(self) -> set[pathlib.Path]:
        """The history files and search indexes of all nodes."""
        return {*self.state.rglob("history-*"), *self.state.rglob("search-*")}

    def await_files(self, are_indexed: bool) -> None:
        """Waits until no node has sealed, merged or indexed for a second."""
        before, changed = None, time.monotonic()
        while time.monotonic() < changed + 600:
            files = self.files()
            if files != before:
                before, changed = files, time.monotonic()
            elif not any(file.suffix == ".unfinished" for file in files):
                if not are_indexed or has_indexes(files):
                    return
            time.sleep(1)
        sys.exit("the nodes do not finish their runs and search indexes; is the disk low?")

    def measure(self, case: str, seconds: int) -> dict[str, float]:
        share = max(1, CONNECTIONS // len(self.ports))
        # A script cannot tell its connections apart, so each search needs a process for its cursor.
        each, connections = (share, 1) if case == "search_rare" else (1, share)

        def load(port: int) -> list[str]:
            options = f"-t1 -c{connections} -d{seconds} --timeout 30s -s reads.lua".split()
            seed = random.getrandbits(30)
            said = run("wrk", *options, f"http://{HOST}:{port}", seed, cwd=self.state)
            return said.split("counted")[1].split()

        before = processor_seconds(self.processes)
        with concurrent.futures.ThreadPoolExecutor(each * len(self.ports)) as pool:
            rows = list(pool.map(load, self.ports * each))
        used = processor_seconds(self.processes) - before
        if failed := sum(int(row[1]) for row in rows):
            sys.exit(f"{case}: {failed} requests failed")
        rate = sum(float(row[0]) for row in rows)
        resident = [memory_mib(process, "VmRSS") for process in self.processes]
        return {
            "ops_s": rate,
            "srv_cpu_s_100k": used / max(rate * seconds, 1) * 1e5,
            "srv_rss_mb": sum(resident),
            "node_rss_mb": max(resident),
            "srv_peak_rss_mb": sum(memory_mib(process, "VmHWM") for process in self.processes),
        }


def has_indexes(files: set[pathlib.Path]) -> bool:
    """Whether each group has a node with an index for each of its runs."""
    replicas: dict[str, dict[pathlib.Path, bool]] = {}
    for file in files:
        nodes = replicas.setdefault(file.name.split("-")[1], {})
        index = file.with_name(file.name.replace("history-", "search-"))
        nodes[file.parent] = nodes.get(file.parent, True) and index in files
    return all(any(nodes.values()) for nodes in replicas.values())


def all_pages(client: Client, path: str, field: str, cursor: str = "") -> tuple[list[Any], str]:
    rows = []
    while True:
        page = client.call("GET", path + (cursor and f"&cursor={cursor}"))
        rows += page[field]
        cursor = page.get("cursor", "")
        if page.get("done"):
            return rows, cursor


def expect(count: int, wanted: int, path: str) -> None:
    if count != wanted:
        sys.exit(f"{path} returned {count} rows, not {wanted}")
