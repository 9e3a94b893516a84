"""The program `terminalchat`, driven through its input and output."""

import os
import subprocess
import threading

from .nodes import PASSWORD, PROGRAMS


class Terminal(subprocess.Popen):
    def __init__(self, cluster, *arguments, **variables):
        usual = {"PASSWORD": PASSWORD, "SSL_CERT_FILE": str(cluster.folder / "ca.pem")}
        super().__init__(
            [PROGRAMS / "terminalchat", *arguments], env=os.environ | usual | variables,
            text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )
        timeout = threading.Timer(90, self.kill)
        timeout.start()
        cluster.enter_context(self)
        cluster.callback(self.kill)
        cluster.callback(timeout.cancel)
        self.lines = []

    def type(self, *lines):
        print(*lines, sep="\n", file=self.stdin, flush=True)

    def read_until(self, start):
        while not any(line.startswith(start) for line in self.lines):
            line = self.stdout.readline()
            assert line, self.lines[-5:]
            self.lines.append(line.rstrip("\n"))

    def texts(self, sender):
        return [line.split(": ", 1)[1] for line in self.lines if line.startswith(sender)]
