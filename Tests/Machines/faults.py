"""Installs a cluster on three emulated machines, and harms them. See scripts/test machines."""

import argparse
import concurrent.futures
import contextlib
import itertools
import json
import re
import secrets
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "Tests/Nodes"))

from capture import Capture
from guest import PATIENCE_SECONDS, Guest, Network
from harness.nodes import attempts, message
from harness.senders import DAMAGE, Loss, Sender, await_messages, unwind_on_signals

CLUSTERCTL = "runuser -u rookery -- clusterctl"
FILE = "/etc/rookery/cluster.json5"
CLOCK_IS_OFF = f"[[ $({CLUSTERCTL} problems --json) == *clock_off* ]]"


def commands(heading: str) -> str:
    """The first block of commands below that heading of deployment.md."""
    page = (ROOT / "Sources/Manual/deployment.md").read_text()
    block = re.search(rf"(?ms)^#+ {re.escape(heading)}\n(?:(?!^#).)*?^```sh\n(.*?)^```", page)
    assert block, f'deployment.md has no commands below "{heading}"'
    return block[1]


class Browser:
    """Makes the calls of the web client with curl, on one of the machines."""

    def __init__(self, guest: Guest, url: str) -> None:
        self.guest, self.url = guest, url
        # All that the network must not see, by a name for the report.
        self.private: dict[str, str] = {}

    def call(self, method: str, path: str, body: object = None, token: str = "") -> dict[str, Any]:
        words = ["curl", "--silent", "--show-error", "--fail-with-body", "--request", method]
        words += ["--oauth2-bearer", token] if token else []
        words += ["--data", json.dumps(body)] if body else []
        return dict(json.loads(self.guest.run(shlex.join([*words, self.url + path])) or "{}"))

    def sign_in(self, name: str, output: str) -> dict[str, Any]:
        """Opens the link in this output of `clusterctl user create`."""
        link = re.search(r"http://localhost:8081/#reset=([^&]+)", output)
        assert link, output
        account = {"name": name, "password": secrets.token_urlsafe()}
        self.call("PUT", "/v1/passwords", account | {"code": link[1]})
        session = self.call("POST", "/v1/sessions", account)
        self.private[f"{name}'s link"] = link[1]
        self.private[f"{name}'s password"] = account["password"]
        self.private[f"{name}'s token"] = session["token"]
        return session

    def chat(self, outputs: dict[str, str]) -> None:
        """The first of these two new users writes to the second."""
        sender, recipient = (self.sign_in(name, output) for name, output in outputs.items())
        direct = {"kind": "direct", "user": recipient["user"]}
        chat = self.call("POST", "/v1/chats", direct, sender["token"])["chat"]
        path = f"/v1/chats/{chat}/messages"
        text = self.private["the text"] = secrets.token_urlsafe()
        self.call("POST", path, message(text), sender["token"])
        assert self.call("GET", path, token=recipient["token"])["entries"][-1]["text"] == text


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
        first = self.guests[0]
        self.boot(*self.guests)
        self.on_each(lambda guest: guest.run("systemctl is-system-running --wait"))
        self.follow("1. Install")
        first.run(commands("2. Create the files"))
        first.run(commands("Copy them to the other machines"))
        self.follow("3. Set their owner")
        self.follow("4. Start")
        # The manual's 60 s are for real machines.
        first.run(f"{CLUSTERCTL} cluster init --wait 300")
        self.await_green()
        self.follow("5. Check")

    def create_accounts(self, *names: str) -> dict[str, str]:
        create = commands("6. Create an account")
        return {name: self.guests[0].run(create.replace("anna", name)) for name in names}

    def chat_through_tunnel(self) -> dict[str, str]:
        """The third machine stands in for the operator's own. Returns what must stay private."""
        print("deployment.md: 6. Create an account, 7. Chat")
        own = self.guests[2]
        # The login's shell lasts as long as its input.
        tunnel = shlex.quote(f"sleep infinity | {commands('7. Chat')}")
        own.run(f"systemd-run --unit tunnel sh -c {tunnel}")
        page = "curl --silent --fail --output page.html http://localhost:8081/"
        own.until(f"{page} || ! systemctl is-active tunnel")
        own.run(f"{page} || {{ journalctl --unit tunnel; false; }}; grep -i '<!doctype' page.html")
        browser = Browser(own, "http://localhost:8081")
        browser.chat(self.create_accounts("anna", "ben"))
        own.run("systemctl stop tunnel")
        return browser.private

    def expect_privacy(self, capture: Capture) -> None:
        """`capture` has run since before the machines booted."""
        first, second, third = self.guests
        private = self.chat_through_tunnel()
        # These send the text, and a token that the operator has asked for, between the machines.
        second.run(f"{CLUSTERCTL} backup /var/tmp/backup")
        assert private["the text"] in second.run(f"{CLUSTERCTL} user export anna")
        issued = second.run(f"{CLUSTERCTL} token issue anna --node 1")
        private["the operator's token for anna"] = issued.strip()
        for name in first.run("ls /etc/rookery/secrets").split():
            private[f"the secret {name}"] = first.run(f"cat /etc/rookery/secrets/{name}").strip()
        assert {"the secret cluster", "the secret admin", "the secret tokens"} <= private.keys()
        refusal = third.run("curl --silent --write-out ' %{http_code}' http://10.0.0.1:8081/")
        assert re.search(r"(?s)10\.0\.0\.3.*trustedNetworks.* 403$", refusal), refusal
        capture.stop()
        assert not (found := capture.found(private)), f"the network has shown {sorted(found)}"
        sizes = {port: sum(map(len, capture.at_port(port).values())) for port in [22, 7081, 9081]}
        assert min(sizes.values()) > 5000, f"the capture has too few bytes at these ports: {sizes}"
        for port in 7081, 9081:
            assert not (plain := capture.without_tls(port)), f"no TLS from {plain[0]}"
        print(f"capture: none of {len(private)} private values; bytes by port: {sizes}")

    def expect_leak(self) -> None:
        """The control: once the nodes trust the network, the same search finds a chat there."""
        trust = r's|trustedNetworks: \[\]|trustedNetworks: ["10.0.0.0/24"]|'
        edit = f"sed --in-place '{trust}' {FILE}; grep 'trustedNetworks: ..10' {FILE}"
        self.on_each(lambda guest: guest.run(f"{edit}; systemctl reload rookery@$node"))
        self.guests[2].until("curl --silent --fail --output page.html http://10.0.0.1:8081/")
        capture, browser = Capture(), Browser(self.guests[2], "http://10.0.0.1:8081")
        browser.chat(self.create_accounts("cleo", "dan"))
        capture.stop()
        missed = browser.private.keys() - capture.found(browser.private)
        assert not missed, f"the capture misses {sorted(missed)} even in plain text"
        assert capture.without_tls(8081), "the capture takes plain text for TLS"
        print(f"in plain text, the capture finds all {len(browser.private)} private values")

    def start_senders(self) -> None:
        """They register, and speak plain text from the network that `expect_leak` has listed."""
        edit = f"sed --in-place 's/openRegistration: false/openRegistration: true/' {FILE}"
        self.on_each(lambda guest: guest.run(f"{edit}; systemctl restart rookery@$node; sync"))
        self.await_green()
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

    def serve_with_clock(self, guest: Guest, days: int) -> None:
        """The links have no certificate that could expire, and two clocks outvote the third."""
        self.boot_with_clock(guest, days)
        self.serve(seconds=20)
        self.guests[1].until(CLOCK_IS_OFF)
        self.correct_clock(guest)

    def clock_ahead(self) -> None:
        """n1 opens all its links."""
        self.serve_with_clock(self.guests[0], 8 * 365)

    def clock_behind(self) -> None:
        """n3 opens none of its links."""
        self.serve_with_clock(self.guests[2], -240)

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
    parser.add_argument("--only", action="append", choices=["capture", *FAULTS])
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
            capture = Capture()
            machines.install()
            print(f"installed in {time.monotonic() - began:.0f} s")
            machines.expect_privacy(capture)
            machines.expect_leak()
            summary = "no faults"
            if faults := [name for name in options.only or FAULTS if name != "capture"]:
                machines.start_senders()
                if options.ignore_flushes:
                    machines.ignore_flushes()
                summary = harm(machines, faults)
                machines.lying_disks()
        except Exception:
            for guest in guests:
                show_logs(guest)
            raise
    print(f"{(time.monotonic() - began) / 60:.1f} minutes, {summary}")


if __name__ == "__main__":
    main()
