"""Emulated machines, their network and their time server."""

import base64
import json
import random
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path
from typing import Any

from disk import Disk
from harness.namespaces import enter_new_namespace, ip

# Emulation is slow, and slower still beside other work.
PATIENCE_SECONDS = 600
# Each question to a guest's agent takes processor time from the node.
POLL_SECONDS = 0.3
NTP_EPOCH_SECONDS = 2_208_988_800
QEMU = """
    -accel tcg -cpu Westmere -m 1024 -nodefaults -display none -no-reboot
    -chardev file,id=console,path=m{0}.log,append=on -serial chardev:console
    -drive file=nbd+unix:///?socket=m{0}.nbd,format=raw,if=virtio,cache=writeback
    -netdev tap,id=net,ifname=tap{0},script=no,downscript=no
    -device virtio-net-pci,netdev=net,romfile=,mac=52:54:00:00:00:0{0}
    -device virtio-rng-pci -device virtio-serial
    -chardev socket,id=agent,path=m{0}.agent,server=on,wait=off
    -device virtserialport,chardev=agent,name=org.qemu.guest_agent.0
    -qmp unix:m{0}.monitor,server=on,wait=off
"""
KERNEL = "root=/dev/vda ro console=ttyS0 net.ifnames=0 mitigations=off quiet"


class Network:
    """Moves this thread into a namespace without a way out. Start other threads afterwards."""

    def __init__(self, numbers: list[int]) -> None:
        namespace = enter_new_namespace()
        ip(namespace, "link add name switch up type bridge", "address add 10.0.0.254/24 dev switch")
        for number in numbers:
            ip(
                namespace,
                f"tuntap add tap{number} mode tap",
                f"link set tap{number} master switch up",
            )
        self.tells_time = True
        server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        server.bind(("10.0.0.254", 123))
        threading.Thread(target=self.tell_time, args=[server], daemon=True).start()

    def tell_time(self, server: socket.socket) -> None:
        # Source: RFC 4330 §4 — version 4, mode "server", stratum 1.
        while True:
            request, client = server.recvfrom(1024)
            now = struct.pack(">Q", int((time.time() + NTP_EPOCH_SECONDS) * 2**32) % 2**64)
            header = struct.pack(">BBBb8x4s", 0x24, 1, request[2], -20, b"LOCL")
            if self.tells_time:
                server.sendto(header + now + request[40:48] + now + now, client)


class Guest:
    def __init__(self, number: int, image: Path, folder: Path, package: Path) -> None:
        self.number, self.image, self.folder = number, image, folder
        self.address = f"10.0.0.{number}", 8081
        self.process: subprocess.Popen[bytes] | None = None
        disk, interfaces = folder / f"m{number}.raw", folder / "interfaces"
        subprocess.run(["cp", "--sparse=always", image / "disk.raw", disk], check=True)
        interfaces.write_text(f"auto eth0\niface eth0 inet static\naddress 10.0.0.{number}/24\n")
        script = f'cd /root\nwrite "{package}" rookery_test.deb\n'
        script += f'cd /etc/network/interfaces.d\nwrite "{interfaces}" eth0\n'
        command = ["debugfs", "-w", "-f", "-", str(disk)]
        subprocess.run(command, input=script, text=True, check=True, capture_output=True)
        self.disk = Disk(disk)

    def switch_on(self, clock_days: int = 0, kernel: str = "") -> None:
        """`clock_days` is how far the hardware clock is ahead. Call it on the main thread."""
        clock = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() + clock_days * 86400))
        command = ["setpriv", "--pdeathsig", "KILL", "qemu-system-x86_64"]
        command += [*QEMU.format(self.number).split(), "-rtc", f"base={clock}"]
        command += ["-kernel", f"{self.image}/vmlinuz", "-initrd", f"{self.image}/initrd"]
        self.disk.switch_on()
        self.process = subprocess.Popen(
            [*command, "-append", f"{KERNEL} {kernel}"], cwd=self.folder
        )

    def switch_off(self) -> None:
        if self.process:
            self.disk.is_off.set()
            self.process.kill()

    def await_end(self) -> int:
        """A reboot ends qemu too. Returns the number of sectors that the disk has lost."""
        assert self.process
        self.process.wait(PATIENCE_SECONDS)
        return self.disk.drop_cache()

    def ask(self, channel: str, greeting: str, command: str, **arguments: Any) -> Any:
        """Sends a command to qemu's monitor or to the guest's agent."""
        mark = random.getrandbits(31)
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(5 if command == "guest-ping" else 120)
            connection.connect(str(self.folder / f"m{self.number}.{channel}"))
            requests = [
                {"execute": greeting},
                {"execute": command, "arguments": arguments, "id": mark},
            ]
            connection.sendall("".join(json.dumps(one) + "\n" for one in requests).encode())
            # Events come in between, and late answers to an earlier connection.
            for line in connection.makefile("rb"):
                if str(mark).encode() in line and (answer := json.loads(line)).get("id") == mark:
                    assert "return" in answer, f"m{self.number}: {command}: {answer}"
                    return answer["return"]
        raise ConnectionResetError(f"m{self.number} has closed its {channel}")

    def monitor(self, command: str, **arguments: Any) -> None:
        self.ask("monitor", "qmp_capabilities", command, **arguments)

    def agent(self, command: str, **arguments: Any) -> Any:
        return self.ask("agent", "guest-ping", command, **arguments)

    def await_boot(self) -> None:
        end = time.monotonic() + PATIENCE_SECONDS
        while True:
            assert self.process and self.process.poll() is None, f"m{self.number}: qemu has ended"
            try:
                self.agent("guest-ping")
                return
            except (FileNotFoundError, ConnectionError, TimeoutError) as error:
                assert time.monotonic() < end, f"m{self.number} does not boot: {error!r}"
                time.sleep(POLL_SECONDS)

    def run(self, script: str, given: str = "") -> str:
        """Runs commands as root, with `given` as their input. Returns their output."""
        shell = [
            "--chdir",
            "/root",
            f"node={self.number}",
            "bash",
            "-euo",
            "pipefail",
            "-c",
            script,
        ]
        data = {"capture-output": True, "input-data": base64.b64encode(given.encode()).decode()}
        pid = self.agent("guest-exec", path="/usr/bin/env", arg=shell, **data)["pid"]
        end = time.monotonic() + PATIENCE_SECONDS
        while not (status := self.agent("guest-exec-status", pid=pid))["exited"]:
            assert time.monotonic() < end, f"m{self.number}: this does not end: {script}"
            time.sleep(POLL_SECONDS)
        output, errors = (
            base64.b64decode(status.get(f"{name}-data", "")) for name in ["out", "err"]
        )
        assert status.get("exitcode") == 0, (
            f"m{self.number}: {script}\n{(output + errors).decode()}"
        )
        return output.decode()

    def until(self, condition: str) -> None:
        self.run(f"until {condition}; do sleep 1; done")
