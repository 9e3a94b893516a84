"""Takes one sealed chat through its hard cases with mls-rs, while leaders are killed.

It runs the program of the manual's page "Sealed chats", and needs `scripts/test packages`.
"""

import argparse
import contextlib
import itertools
import pathlib
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Manual"))

from manual import url
from test_sealed_chats import MEMBERSHIP_GROUP, MESSAGE_GROUP, leader, load_program

from harness import nodes

USER_DEVICES = 25


class Trial:
    def __init__(self, cluster: nodes.Cluster, pool: ThreadPoolExecutor) -> None:
        self.cluster, self.pool, self.program = cluster, pool, load_program()
        self.victims = itertools.cycle([MESSAGE_GROUP, MEMBERSHIP_GROUP])
        self.kills_count = 0
        devices = [self.log_in(name) for name in ["anna", "ben", "cleo", "dora"]]
        self.chat = devices[0].create_chat([device.user for device in devices[1:]])
        self.anna, self.ben, self.cleo, self.dora = map(self.view, devices)
        self.tell(self.anna, "Hello", self.ben, self.cleo, self.dora)

    def log_in(self, name: str) -> Any:
        return self.program.Device([url(self.cluster, node) for node in range(3)], name)

    def view(self, device: Any) -> Any:
        return self.program.Chat(device, self.chat)

    def with_a_kill(self, work: Callable[[], object]) -> None:
        """The leaders of the chat's group and of the accounts take turns in dying during `work`."""
        victim = leader(self.cluster, next(self.victims))
        running = self.pool.submit(work)
        self.cluster.kill(victim)
        running.result()
        self.kills_count += 1
        self.cluster.start()

    def tell(self, sender: Any, text: str, *readers: Any) -> None:
        seq = sender.send(text)
        for reader in readers:
            reader.read()
            assert reader.texts.get(seq) == text, reader.unreadable

    def entries(self, after: int) -> Iterator[dict[str, Any]]:
        path = f"{self.anna.path}/messages?after="
        while page := self.anna.device.call("GET", f"{path}{after}")["entries"]:
            yield from page
            after = page[-1]["seq"]

    def check_shut_out(self, removed: Any) -> None:
        """The cluster shows the device nothing, and its keys open nothing that a member leaks."""
        with contextlib.suppress(self.program.Refused):
            removed.device.call("GET", f"{removed.path}/messages")
            raise AssertionError("the cluster still shows the chat")
        opened, messages_count = [], 0
        for entry in self.entries(removed.seq):
            if "sealed" not in entry:
                continue
            messages_count += "epoch" not in entry and "proposal" not in entry
            with contextlib.suppress(self.program.mls.Error):
                got = removed.group.process_incoming_message(self.program.decode(entry["sealed"]))
                opened += [got.data] if got.is_application_message() else []
        assert messages_count > 0 and not opened, opened

    def await_notices(self, is_told: Callable[[], bool]) -> None:
        for _ in nodes.attempts("the entries about devices"):
            self.anna.read()
            if is_told():
                return

    def leave_by_a_proposal(self) -> str:
        anna, before = self.anna, self.anna.seq
        anna.device.call("PATCH", anna.path, {"expire_s": 2})
        self.with_a_kill(self.dora.leave)
        self.with_a_kill(lambda: anna.send("Dora has left"))
        for _ in nodes.attempts("the expiry"):
            entries = list(self.entries(before))
            if entries[-1].get("expired"):
                break
        # One commit, which names the proposal by its reference.
        handshakes = [("epoch" in one, one.get("proposal")) for one in entries if "sealed" in one]
        assert handshakes == [(False, True), (True, None)], handshakes
        anna.device.call("PATCH", anna.path, {"expire_s": 0})
        self.tell(anna, "Still there?", self.ben, self.cleo)
        self.check_shut_out(self.dora)
        return "two devices that were away until the next message had expired read on"

    def sleep_through_commits(self) -> str:
        sent, before = {}, self.cleo.commits_count

        def renew(count: int) -> None:
            for view in [self.anna, self.ben] * (count // 2):
                view.read()
                assert view.post(view.next_commit(renews=True))
                text = f"Number {len(sent)}"
                sent[view.send(text)] = text

        for _ in range(5):
            self.with_a_kill(lambda: renew(20))
        self.cleo.read()
        assert sent.items() <= self.cleo.texts.items(), self.cleo.unreadable
        self.tell(self.cleo, "Good morning", self.anna, self.ben)
        return f"it read {len(sent)} messages across {self.cleo.commits_count - before} commits"

    def replace_the_only_phone(self) -> str:
        lost = self.ben

        def replace() -> None:
            self.ben = self.view(self.log_in("ben"))
            # An attempt whose answer was lost may have removed it.
            with contextlib.suppress(self.program.Refused):
                self.ben.device.call("DELETE", f"/devices/{lost.device.id}")

        self.with_a_kill(replace)
        old, new = ((view.device.user, view.device.id) for view in [lost, self.ben])
        self.await_notices(lambda: old in self.anna.removed and new in self.anna.added)
        self.with_a_kill(lambda: self.tell(self.cleo, "New phone?", self.anna, self.ben))
        self.tell(self.ben, "Yes", self.anna, self.cleo)
        self.check_shut_out(lost)
        return "the members read of both devices, and only the new one reads on"

    def grow(self, wanted: int) -> str:
        anna, devices = self.anna, []

        def add(count: int) -> None:
            for number in range(len(devices), len(devices) + count):
                device = self.log_in(f"member{number // USER_DEVICES}")
                devices.append(device)
                if number % USER_DEVICES == 0:
                    # An attempt whose answer was lost may have added the user.
                    with contextlib.suppress(self.program.Refused):
                        anna.device.call("PUT", f"{anna.path}/members/{device.user}", {})
            # A user's first device came before the join, so no entry names it.
            later = {(d.user, d.id) for n, d in enumerate(devices) if n % USER_DEVICES}
            self.await_notices(lambda: later <= anna.added)
            anna.catch_up()

        while (missing := wanted - len(self.program.devices_in(anna.group))) > 0:
            count = min(250, max(1, missing - 2))
            self.with_a_kill(lambda count=count: add(count))
        first, middle, last = (self.view(devices[n]) for n in [0, len(devices) // 2, -1])
        self.tell(last, "Am I in?", anna, self.ben, self.cleo, first, middle)
        before = anna.seq
        middle.device.call("DELETE", "/sessions/current")
        self.await_notices(lambda: (middle.device.user, middle.device.id) in anna.removed)
        self.with_a_kill(lambda: self.tell(last, "One less", anna, self.ben, self.cleo, first))
        self.check_shut_out(middle)
        (commit,) = (one["sealed"] for one in self.entries(before) if "epoch" in one)
        return (
            f"{wanted} devices; the tree has {len(anna.group.export_tree().bytes):,} bytes,"
            f" and the commit of a removal {len(self.program.b64decode(commit)):,}"
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--devices", type=int, default=1_000, help="10 to 2,000; default 1,000")
    wanted = parser.parse_args().devices
    if not 10 <= wanted <= 2_000:
        parser.error("--devices must be from 10 to 2,000")
    with nodes.Cluster(3, shards=1) as cluster, ThreadPoolExecutor(1) as pool:
        cluster.start()
        trial = Trial(cluster, pool)
        for name, step in [
            ("a member leaves by a proposal", trial.leave_by_a_proposal),
            ("a device sleeps", trial.sleep_through_commits),
            ("a lost phone is replaced", trial.replace_the_only_phone),
            ("the group grows", lambda: trial.grow(wanted)),
        ]:
            start = time.monotonic()
            print(f"{name}: {step()} ({time.monotonic() - start:.0f} s)", flush=True)
        print(f"passed, with {trial.kills_count} leaders killed")


if __name__ == "__main__":
    main()
