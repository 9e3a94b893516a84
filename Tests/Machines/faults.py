"""Installs a cluster on three emulated machines, and harms them. See scripts/test machines."""

import argparse
import concurrent.futures
import contextlib
import itertools
import json
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "Tests/Nodes"))

from guest import PATIENCE_SECONDS, Guest, Network
from harness.nodes import attempts
from harness.senders import DAMAGE, Loss, Sender, await_messages, unwind_on_signals

CLUSTERCTL = "runuser -u rookery -- clusterctl"
CLOCK_IS_OFF = f"[[ $({CLUSTERCTL} problems --json) == *clock_off* ]]"


def commands(heading: str) -> str:
    """The first block of commands below that heading of deployment.md."""
    page = (ROOT / "Sources/Manual/deployment.md").read_text()
    block = re.search(rf"(?ms)^#+ {re.escape(heading)}\n(?:(?!^#).)*?^```sh\n(.*?)^```", page)
    assert block, f'deployment.md has no commands below "{heading}"'
    return block[1]


class Machines:
    def __init__(self, network: Network, guests: list[Guest]) -> None:
        self.network, self.guests = network, guests
        self.senders: list[Sender] = []
        self.cuts_count, self.lost_sectors_count = 0, 0

    def on_each(self, work: Callable[[Guest], object]) -> None:
        threads = concurrent.futures.ThreadPoolExecutor()
        list(threads.map(work, self.guests))
        threads.shutdown()

    def follow(self, heading: str) -> None:
        print(f"deployment.md: {heading}")
        self.on_each(lambda guest: guest.run(commands(heading)))

    def install(self) -> None:
        first, *others = self.guests
        self.boot(*self.guests)
        self.on_each(lambda guest: guest.run("systemctl is-system-running --wait"))
        self.follow("1. Install")
        first.run(commands("2. Create the files"))
        first.run(commands("Encrypt the traffic between nodes"))
        folder = first.run("tar --create --gzip harbour | base64")
        for guest in others:
            guest.run("base64 --decode | tar --extract --gzip", folder)
        self.follow("3. Put them in place")
        self.follow("4. Start")
        # The manual's 60 s are for real machines.
        self.await_green()
        self.follow("5. Check")
        self.on_each(lambda guest: guest.run("sync"))
        for guest in self.guests:
            self.senders.append(Sender(f"user{guest.number}", guest.address, PATIENCE_SECONDS))
            self.senders[-1].start()

    def boot(self, *guests: Guest, clock_days: int = 0, kernel: str = "") -> None:
        for guest in guests:
            guest.switch_on(clock_days, kernel)
        for guest in guests:
            guest.await_boot()

    def cut(self, *guests: Guest) -> None:
        for guest in guests:
            guest.switch_off()
        self.lost_sectors_count += sum(guest.await_end() for guest in guests)
        self.cuts_count += 1

    def await_green(self) -> None:
        self.guests[0].run(f"{CLUSTERCTL} status --wait 300")

    def leader(self) -> Guest:
        status = json.loads(self.guests[0].run(f"{CLUSTERCTL} status --json"))
        (number,) = (group["leader"] for group in status["groups"] if group["group"] == 0)
        return self.guests[number - 1]

    def serve(self, without: Guest | None = None, seconds: int = 0) -> None:
        """The other nodes must acknowledge messages, and go on with it for so long."""
        pairs = zip(self.senders, self.guests, strict=True)
        senders, end = (
            [one for one, guest in pairs if guest is not without],
            time.monotonic() + seconds,
        )
        await_messages(senders, 10, PATIENCE_SECONDS)
        while time.monotonic() < end:
            await_messages(senders, 1, PATIENCE_SECONDS)

    def check(self) -> None:
        self.serve()
        self.await_green()
        for sender, guest in itertools.product(self.senders, self.guests):
            sender.check(guest.address)
        for guest in self.guests:
            if found := DAMAGE.search(
                guest.run("journalctl --boot --unit rookery@$node --output cat")
            ):
                raise Loss(f"n{guest.number} misses what it had synced: {found[0]}")

    def expect_clock(self, guest: Guest, days: int) -> None:
        found = (int(guest.run("date +%s")) - time.time()) / 86400
        assert round(found) == days, f"the clock of m{guest.number} is off by {found:.1f} days"

    def correct_clock(self, guest: Guest) -> None:
        self.network.tells_time = True
        guest.run("systemctl restart chrony; chronyc waitsync 0 1 0 1")
        self.expect_clock(guest, 0)

    # The faults

    def cut_leader(self) -> None:
        guest = self.leader()
        guest.run("echo data >unsynced")
        self.cut(guest)
        self.serve(without=guest)
        self.boot(guest)
        assert guest.run("[[ ! -s unsynced ]] || cat unsynced") != "data\n", "the cut lost nothing"

    def cut_all(self) -> None:
        for _ in range(3):
            self.serve()
            # A cut is most telling while a disk has writes in its cache.
            for _ in attempts("a write in a disk's cache"):
                if any(guest.disk.unflushed for guest in self.guests):
                    break
            self.cut(*self.guests)
            self.boot(*self.guests)

    def reboot(self) -> None:
        for guest in self.guests:
            guest.agent("guest-exec", path="/bin/systemctl", arg=["reboot"])
            guest.await_end()
            self.serve(without=guest)
            self.boot(guest)
            self.await_green()

    def pause_leader(self) -> None:
        guest = self.leader()
        guest.monitor("stop")
        self.serve(without=guest, seconds=30)
        guest.monitor("cont")

    def boot_with_clock(self, guest: Guest, days: int) -> None:
        self.network.tells_time = False
        self.cut(guest)
        self.boot(guest, clock_days=days)
        self.expect_clock(guest, days)

    def clock_ahead(self) -> None:
        """n1 opens its links, so it checks its peers' certificates, and finds them expired."""
        guest = self.guests[0]
        self.boot_with_clock(guest, 8 * 365)
        guest.until("curl --silent 10.0.0.$node:8081/healthz")
        self.serve(without=guest, seconds=20)
        is_ready = guest.run("curl --silent --fail 10.0.0.$node:8081/readyz || true")
        assert not is_ready, "n1 accepts expired certificates, or its links have no TLS"
        self.correct_clock(guest)

    def clock_behind(self) -> None:
        """n3 opens no link, so it serves although no certificate is valid yet by its clock."""
        guest = self.guests[2]
        self.boot_with_clock(guest, -240)
        self.serve()
        self.guests[0].until(CLOCK_IS_OFF)
        self.correct_clock(guest)

    def late_network(self) -> None:
        guest = self.guests[1]
        self.cut(guest)
        self.boot(guest, kernel="systemd.mask=networking.service")
        guest.until("(($(systemctl show --value --property NRestarts rookery@$node) >= 3))")
        guest.monitor("set_link", name="net", up=False)
        guest.run("ifup eth0")
        guest.until("curl --silent 10.0.0.$node:8081/healthz")
        self.serve(without=guest)
        guest.monitor("set_link", name="net", up=True)

    def slow_clock_and_cut(self) -> None:
        """The two nodes that are left disagree about the time, and no third can decide."""
        lost, witness, slow = self.guests
        slow.run("systemctl stop chrony; date --set '200 days ago'")
        witness.until(CLOCK_IS_OFF)
        self.cut(lost)
        # Ids from a right clock would be refused only after a minute.
        self.serve(without=lost, seconds=100)
        self.expect_clock(slow, -200)
        self.boot(lost)
        self.correct_clock(slow)

    def lying_disks(self) -> None:
        """The control: here the check must find a loss. The cluster is of no use afterwards."""
        self.ignore_flushes()
        self.serve(seconds=4)
        self.cut(*self.guests)
        self.boot(*self.guests)
        try:
            self.check()
        except Loss as loss:
            return print(f"with disks that ignore flushes, the check notices: {loss}")
        raise AssertionError("disks that ignore flushes have lost nothing, so cuts prove nothing")

    def ignore_flushes(self) -> None:
        for guest in self.guests:
            guest.disk.ignores_flushes = True


FAULTS = [
    "cut_leader",
    "cut_all",
    "reboot",
    "pause_leader",
    "clock_ahead",
    "clock_behind",
    "late_network",
    "slow_clock_and_cut",
]


def harm(machines: Machines, faults: list[str]) -> str:
    machines.check()
    for fault in faults:
        began = time.monotonic()
        for sender in machines.senders:
            sender.longest_wait = 0
        getattr(machines, fault)()
        machines.check()
        waits = ", ".join(f"{sender.longest_wait:.1f}" for sender in machines.senders)
        print(f"{fault}: {time.monotonic() - began:.0f} s; longest sends at n1 to n3: {waits} s")
    count = sum(len(sender.texts) for sender in machines.senders)
    machines.check()
    return (
        f"{machines.cuts_count} power cuts, which lost {machines.lost_sectors_count:,} cached"
        f" sectors; all {count:,} acknowledged messages are there"
    )


def show_logs(guest: Guest) -> None:
    console = guest.folder / f"m{guest.number}.log"
    print(f"== the console of m{guest.number}\n{console.read_text(errors='replace')[-1500:]}")
    try:
        guest.agent("guest-ping")
        print(guest.run("journalctl --boot --unit rookery@$node --lines 40 --output cat"))
    except OSError as error:
        print(f"m{guest.number} does not answer: {error!r}")


def main() -> None:
    parser = argparse.ArgumentParser("scripts/test machines", add_help=False)
    parser.add_argument("package", nargs="?", type=Path)
    parser.add_argument("--image", type=Path, required=True)
    parser.add_argument("--only", action="append", choices=FAULTS)
    parser.add_argument("--ignore-flushes", action="store_true")
    options = parser.parse_args()
    unwind_on_signals()
    package = options.package or Path(
        subprocess.check_output([ROOT / "scripts/package"], text=True).splitlines()[-1]
    )
    if package.suffix != ".deb" or not package.is_file():
        parser.error(f"{package} is no Debian package; scripts/package needs dpkg-dev to make one")
    began, numbers = time.monotonic(), [1, 2, 3]
    with contextlib.ExitStack() as cleanup:
        folder = Path(
            cleanup.enter_context(tempfile.TemporaryDirectory(prefix="rookery-machines-"))
        )
        guests = [Guest(number, options.image, folder, package.resolve()) for number in numbers]
        for guest in guests:
            cleanup.callback(guest.switch_off)
        machines = Machines(Network(numbers), guests)
        try:
            machines.install()
            print(f"installed in {time.monotonic() - began:.0f} s")
            if options.ignore_flushes:
                machines.ignore_flushes()
            summary = harm(machines, options.only or FAULTS)
            machines.lying_disks()
        except Exception:
            for guest in guests:
                show_logs(guest)
            raise
    print(f"{(time.monotonic() - began) / 60:.1f} minutes, {summary}")


if __name__ == "__main__":
    main()
