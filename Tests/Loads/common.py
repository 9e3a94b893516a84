"""What the loads of scripts/bench share: a running cluster, its clients, and lines of figures."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

PROGRAMS = pathlib.Path(__file__).resolve().parents[2] / ".build/release"
HOST = "127.0.0.1"
PASSWORD = "correct horse"


def say(text: str) -> None:
    print(f"bench: {text}", file=sys.stderr, flush=True)


def record(line: str) -> None:
    """For the tables, and as progress."""
    for stream in sys.stdout, sys.stderr:
        print(line, file=stream, flush=True)


def report(peer: str, case: str, figures: dict[str, float]) -> None:
    """Prints a line that `chatbench compare` reads."""
    values = (f"{name}={value:.2f}" for name, value in figures.items())
    record(" ".join([f"peer={peer} case={case}", *values]))


def exit_on_signals() -> None:
    """Ignores further signals, which would interrupt the clean-up and leave servers running."""
    numbers = signal.SIGINT, signal.SIGTERM

    def leave(received: int, _: object) -> None:
        for number in numbers:
            signal.signal(number, signal.SIG_IGN)
        sys.exit(128 + received)

    for number in numbers:
        signal.signal(number, leave)


def run(*words: object, **options: Any) -> str:
    """Returns the output of a program, or ends this one with its last words."""
    done = subprocess.run([*map(str, words)], text=True, capture_output=True, **options)
    if done.returncode:
        sys.exit(f"{words[0]} failed: {(done.stdout + done.stderr)[-400:]}")
    return str(done.stdout)


@contextlib.contextmanager
def started(words: list[str], **options: Any) -> Iterator[subprocess.Popen[str]]:
    """Starts a benchmark with one pipe for its output.

    Call `exit_on_signals` first. A signal then stops the benchmark too, and lets it clean up.
    """
    pipes: dict[str, Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(words, text=True, start_new_session=True, **pipes, **options) as child:
        try:
            yield child
        except SystemExit:
            # Every benchmark stops its servers after Ctrl-C, but not every one after SIGTERM.
            os.killpg(child.pid, signal.SIGINT)
            child.communicate()
            raise


def processor_seconds(processes: list[int]) -> float:
    """With their children that have ended."""
    texts = (pathlib.Path(f"/proc/{process}/stat").read_text() for process in processes)
    ticks = sum(int(field) for text in texts for field in text.rsplit(")")[-1].split()[11:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def memory_mib(process: int, field: str) -> float:
    status = pathlib.Path(f"/proc/{process}/status").read_text()
    return int(status.split(f"{field}:")[1].split()[0]) / 1024


def client_ports(config: pathlib.Path) -> list[int]:
    ports = [int(port) for port in re.findall(r'clientPort"?: *(\d+)', config.read_text())]
    if not ports:
        sys.exit(f"{config} names no clientPort")
    return ports


class Client:
    """One HTTP connection to a node of this machine."""

    def __init__(self, port: int, token: str = "") -> None:
        self.connection = http.client.HTTPConnection(HOST, port, timeout=60)
        self.token = token

    def call(
        self, method: str, path: str, body: dict[str, Any] | bytes | None = None, behalf: str = ""
    ) -> Any:
        """Repeats a call that the cluster cannot serve now, for up to a minute."""
        content = json.dumps(body).encode() if isinstance(body, dict) else body
        headers = {"Authorization": f"Bearer {self.token}"}
        if behalf:
            headers["On-Behalf-Of"] = behalf
        end = time.monotonic() + 60
        while True:
            self.connection.request(method, path, content, headers)
            response = self.connection.getresponse()
            answer = response.read()
            if response.status < 300:
                return json.loads(answer or "null")
            if response.status not in (429, 503, 504) or time.monotonic() > end:
                sys.exit(f"{method} {path}: {response.status} {answer.decode()}")
            time.sleep(0.05)

    def sign_up(self, name: str) -> str:
        """Also logs in. Returns the user's id."""
        account = {"name": name, "password": PASSWORD}
        user = self.call("POST", "/v1/users", account)["user"]
        self.token = self.call("POST", "/v1/sessions", account)["token"]
        return str(user)
