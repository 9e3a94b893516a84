"""Devices of the three client libraries. Each is a process, called a driver.

A driver reads one JSON command from each line, and prints one JSON answer, which has `error` if
the library has failed. `op` names the command:

    log_in    urls, name, password, folder, login (a file); optional: authority, ahead (seconds)
    resume    the same without name and password
    send      chat, texts. It answers when the library has taken them, not when they are sent
    edit      chat, seq, text
    delete    chat, seq
    mark      chat, seq
    retry     sends all refused messages again
    pause, unpause
    view      optional: chat. Answers with status, rows, messages, unsent and problems
    history   chat. Answers with all messages, for which it pages back
"""

import json
import os
import pathlib
import select
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "Nodes"))

from harness.nodes import PASSWORD, PROGRAMS, ROOT

DART, JAVASCRIPT, SWIFT = "dart", "javascript", "swift"
LIBRARIES = os.environ.get("ROOKERY_LIBRARIES", f"{DART} {JAVASCRIPT} {SWIFT}").split()
# Only a failing test waits this long.
TIMEOUT_SECONDS = 90
# Each view is a command to a process, so a tighter loop would take a processor from the nodes.
LOOK_SECONDS = 0.1


def command_of(library, folder):
    if library == DART:
        return [ROOT / ".build/dart-programs/driver"]
    if library == SWIFT:
        return [PROGRAMS / "clientdriver"]
    # Node.js takes the library's files for modules only within its package.
    archive = subprocess.check_output([ROOT / "scripts/package-npm", folder], text=True).strip()
    subprocess.run(["tar", "--extract", "--file", archive], cwd=folder, check=True)
    flags = ["--experimental-websocket", "--no-warnings"]
    return ["node", *flags, HERE / "driver.mjs", folder / "package/client.js"]


def urls_of(cluster):
    scheme = "https" if cluster.tls else "http"
    return [f"{scheme}://{cluster.host}:{node['clientPort']}" for node in cluster.nodes]


class Driver:
    """One device of the user `name`. It ends with the `test`."""

    def __init__(self, test, library, name, **options):
        self.test, self.library, self.name = test, library, name
        home = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.folder, self.command = home / "store", command_of(library, home)
        self.options = {"folder": str(self.folder), "login": str(home / "login")} | options
        self.launch()

    def launch(self):
        # Node.js takes further authorities only from its environment.
        trusted = {"NODE_EXTRA_CA_CERTS": self.options.get("authority", "")}
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        process = subprocess.Popen(self.command, env=os.environ | trusted, **pipes)
        self.process = self.test.enterContext(process)
        self.test.addCleanup(process.kill)

    def attempt(self, op, **fields):
        self.process.stdin.write(json.dumps({"op": op, **fields}).encode() + b"\n")
        self.process.stdin.flush()
        ready, _, _ = select.select([self.process.stdout], [], [], TIMEOUT_SECONDS)
        line = self.process.stdout.readline() if ready else b""
        assert line, f"{self.library} has not answered {op}; its status is {self.process.poll()}"
        return json.loads(line)

    def do(self, op, **fields):
        answer = self.attempt(op, **fields)
        assert "error" not in answer, (self.library, op, answer)
        return answer

    def attempt_log_in(self):
        return self.attempt("log_in", name=self.name, password=PASSWORD, **self.options)

    def log_in(self):
        self.do("log_in", name=self.name, password=PASSWORD, **self.options)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def quit(self):
        """Unlike `kill`, this lets the library finish its writes."""
        self.do("pause")
        self.process.stdin.close()
        assert self.process.wait(TIMEOUT_SECONDS) == 0, self.library

    def resume(self):
        self.launch()
        self.do("resume", **self.options)

    def stored(self):
        """All bytes in the device's folder. The library may remove a file meanwhile."""
        while True:
            try:
                files = [file for file in self.folder.rglob("*") if file.is_file()]
                return b"".join(file.read_bytes() for file in files)
            except FileNotFoundError:
                continue

    def until(self, what, is_met, chat=None):
        """Returns the first view for which `is_met` is true."""
        end = time.monotonic() + TIMEOUT_SECONDS
        while not is_met(view := self.do("view", chat=chat)):
            assert time.monotonic() < end, f"{self.library} did not show {what}: {view!s:.3000}"
            time.sleep(LOOK_SECONDS)
        return view

    def until_status(self, status):
        return self.until(status, lambda view: view["status"] == status)

    def until_texts(self, chat, texts):
        return self.until(texts, lambda view: texts_of(view["messages"]) == texts, chat)

    def until_row(self, chat, **fields):
        def is_met(view):
            return chat in view["rows"] and fields.items() <= view["rows"][chat].items()

        return self.until(f"a row with {fields}", is_met)

    def until_stored(self, text, is_stored=True):
        what = f"{text} {'in' if is_stored else 'gone from'} its folder"
        return self.until(what, lambda _: (text.encode() in self.stored()) == is_stored)


def texts_of(messages):
    return [message["text"] for message in messages]
