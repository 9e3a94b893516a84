"""The JavaScript package, installed in an empty folder, against real nodes."""

import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "Nodes"))

from harness.nodes import ROOT, Account, Cluster, give_way, message

# Only a failing test waits this long.
TIMEOUT_SECONDS = 180


def needs(*tools):
    return unittest.skipUnless(all(map(shutil.which, tools)), f"needs {' and '.join(tools)}")


class Writer(Account):
    """Repeats each call until some node answers it."""

    def __init__(self, cluster):
        self.cluster, self.node = cluster, 0
        self.sign_up("anna")

    def call(self, method, path, body=None):
        end = time.monotonic() + TIMEOUT_SECONDS
        while True:
            address = self.cluster.address("client", self.node)
            try:
                with contextlib.closing(http.client.HTTPConnection(*address, timeout=60)) as link:
                    answer = json.load(self.exchange(link, method, path, body))
            except (OSError, http.client.HTTPException) as error:
                answer = {"code": repr(error), "retry": "same"}
            if "code" not in answer:
                return answer
            assert answer["retry"] == "same" and time.monotonic() < end, answer
            self.node = (self.node + 1) % len(self.cluster.nodes)
            give_way()

    def write(self, chats, numbers):
        for number in numbers:
            path = f"/v1/chats/{chats[number % len(chats)]}/messages"
            self.call("POST", path, message(str(number)))

    def answers(self, chat):
        entries, path = [], f"/v1/chats/{chat}/messages?limit=200&after="
        while page := self.call("GET", f"{path}{len(entries)}").get("entries"):
            entries += page
        return [entry["text"] for entry in entries if entry["from"] != self.id]


@needs("node", "npm")
class Package(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        package = cls.execute(ROOT / "scripts/package-npm", cls.folder).strip()
        (cls.folder / "package.json").write_text('{"type": "module"}')
        cls.execute("npm", "install", "--offline", "--no-audit", "--no-update-notifier",
                    "--cache", "cache", package)
        for file in [*HERE.glob("*.ts"), *HERE.glob("*.mjs")]:
            shutil.copy(file, cls.folder)

    @classmethod
    def execute(cls, *command, **environment):
        result = subprocess.run(command, cwd=cls.folder, env=os.environ | environment, text=True,
                                capture_output=True, timeout=TIMEOUT_SECONDS)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def start_cluster(self, **sections):
        self.cluster = cluster = self.enterContext(Cluster(3, **sections))
        for node in cluster.nodes:
            node["clientURL"] = "http://{host}:{clientPort}".format(**node)
        cluster.save()
        cluster.start()
        self.urls = [node["clientURL"] for node in cluster.nodes]
        rights = "read,write,members,users,import,chats"
        created = cluster.run("clusterctl", "key", "create", "echo", "--may", rights)
        created.check_returncode()
        self.key = created.stdout.strip()

    def test_the_library_keeps_its_promises(self):
        accounts = {"passwordHashCost": 1, "appKeys": ["app"], "reach": "everybody"}
        self.start_cluster(accounts=accounts)
        secret = (self.cluster.secrets / "app-app").read_text().strip()
        cluster = json.dumps({"urls": self.urls, "key": self.key, "secret": secret})
        print(self.execute("node", "--test-reporter=spec", "library.mjs", ROOKERY_CLUSTER=cluster))

    def test_only_react_native_gets_an_entry_point_without_the_default_url(self):
        code = 'import("rookery-client").then(({ connect }) => console.log(String(connect)))'
        self.assertIn("import.meta.url", self.execute("node", "--eval", code))
        native = self.execute("node", "--conditions=react-native", "--eval", code)
        self.assertNotIn("import.meta", native)
        files = (self.folder / "node_modules/rookery-client").rglob("*.js")
        self.assertEqual([file.name for file in files if "import.meta" in file.read_text()],
                         ["client.js"])

    @needs("tsc")
    def test_a_typed_bot_answers_once_and_in_order_through_kills_and_its_restart(self):
        self.execute("tsc", "--strict", "--target", "es2022", "--module", "node16",
                     "bot.ts", "mistakes.ts", "node.d.ts")
        # At the default rate, 2,000 answers would take minutes.
        self.start_cluster(gateway={"messagesPerSecond": 10_000, "messagesBurst": 10_000})
        anna = Writer(self.cluster)
        members = [anna.call("GET", "/v1/users?name=echo")["users"][0]["user"]]
        group = {"kind": "group", "members": members}
        chats = [anna.call("POST", "/v1/chats", group)["chat"] for _ in range(4)]
        background = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))

        def expect_answers(seen, first, end):
            for index, chat in enumerate(chats):
                numbers = range(index, end, len(chats))
                self.assertEqual(anna.answers(chat), [f"Re: {number}" for number in numbers])
                self.assertEqual([number for number in seen if number in numbers],
                                 [number for number in numbers if number >= first[index]])

        with self.bot(self.urls[0]) as lines:
            written = background.submit(anna.write, chats, range(1000))
            seen = self.watch(lines, 1000, kills=[100, 600])
        written.result()
        expect_answers(seen, [0] * len(chats), 1000)

        # As after a crash between an answer and the storing of its position, the bot gets messages
        # again that it has answered: here all of one chat. The last killed node is still down.
        file, forgotten = self.folder / "positions.json", seen[-1] % len(chats)
        positions = json.loads(file.read_text())
        del positions[chats[forgotten]]
        file.write_text(json.dumps(positions))
        anna.write(chats, range(1000, 1200))
        with self.bot(*self.urls) as lines:
            written = background.submit(anna.write, chats, range(1200, 2000))
            seen = self.watch(lines, 1250, kills=[400])
        written.result()
        expect_answers(seen, [1000 * (index != forgotten) for index in range(len(chats))], 2000)

    @contextlib.contextmanager
    def bot(self, *urls):
        """Yields the output of a bot, and then kills it."""
        command = ["node", "bot.js", self.key, *urls]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE) as process:
            watchdog = threading.Timer(TIMEOUT_SECONDS, process.kill)
            watchdog.start()
            try:
                yield process.stdout
            finally:
                watchdog.cancel()
                process.kill()

    def watch(self, lines, count, kills):
        """The next `count` numbers that the bot answers. Kills its node after those of `kills`."""
        seen = []
        for report in map(json.loads, lines):
            seen.append(int(report["text"]))
            node = report.get("node")
            # A line may be older than the last kill.
            if kills and len(seen) >= kills[0] and node and node - 1 in self.cluster.running:
                kills = kills[1:]
                self.kill_only(node)
            if len(seen) == count:
                return seen
        self.fail(f"the bot has answered {len(seen)} of {count} messages")

    def kill_only(self, victim):
        """Starts the node that was killed before. Until that is ready, no group has a quorum."""
        stopped = set(range(3)) - set(self.cluster.running)
        self.cluster.kill(victim - 1)
        for node in stopped:
            self.cluster.start_node(node)
