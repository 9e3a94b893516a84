"""Nodes restart, hang or have damaged files while a backup runs."""

import contextlib
import http.client
import http.server
import json
import os
import shutil
import signal
import subprocess
import threading
import time
import unittest

from harness import nodes, uploads
from harness.chatting import ChatCluster
from harness.folders import flip_byte, runs
from harness.keyed import Keys
from harness.nodes import attempts
from harness.places import COMPILER, needs_compiler

# While the file $FULL exists, the disk has no space to finish a run or a part.
NO_SPACE = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
int rename(const char *old, const char *new) {
    if ((strstr(new, "history-") || strstr(new, "attachment-")) && !access(getenv("FULL"), F_OK)) {
        errno = ENOSPC;
        return -1;
    }
    return ((int (*)(const char *, const char *))dlsym(RTLD_NEXT, "rename"))(old, new);
}
"""


class Relay(http.server.BaseHTTPRequestHandler):
    """Stands before one admin port, and shows each step of a backup to the test first."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/admin/v1/backup":
            request = json.loads(body)
            self.server.before(self.server.node, request)
            body = json.dumps(request).encode()
            self.headers.replace_header("Content-Length", str(len(body)))
        client = http.client.HTTPConnection(*self.server.target, timeout=30)
        # If the node is down, the connection ends without an answer.
        with contextlib.closing(client), contextlib.suppress(OSError, http.client.HTTPException):
            client.request(self.command, self.path, body, dict(self.headers))
            response = client.getresponse()
            answer = response.read()
            self.send_response_only(response.status)
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    do_POST = do_GET


def back_up_with(cluster, folder, is_due, action, timeout=12, options=()):
    """Calls `action` with the node that is about to get the first step that `is_due`."""
    once, struck, relayed = threading.Lock(), [], []

    def before(node, request):
        if is_due(request) and once.acquire(blocking=False):
            struck.append(node)
            action(node)

    with contextlib.ExitStack() as stack:
        for node, settings in enumerate(cluster.nodes):
            relay = stack.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Relay))
            relay.socket = Keys(cluster, "admin").server.wrap_socket(
                relay.socket, server_side=True, do_handshake_on_connect=False
            )
            vars(relay).update(node=node, target=cluster.address("admin", node), before=before)
            threading.Thread(target=relay.serve_forever, args=[0.02]).start()
            stack.callback(relay.shutdown)
            relayed.append(settings | {"adminPort": relay.server_port})
        config = cluster.folder / "relayed.json5"
        config.write_text(json.dumps(cluster.settings | {"nodes": relayed}))
        words = ["--config", config, "backup", folder, "--json", "--timeout", str(timeout)]
        result = subprocess.run(
            [nodes.PROGRAMS / "clusterctl", *words, *options],
            capture_output=True,
            text=True,
            timeout=200,
        )
    assert struck, result.stderr
    return result


def step(name, prefix=""):
    return lambda request: request["step"] == name and request.get("name", "").startswith(prefix)


class Filled(unittest.TestCase):
    def fill(self, size, posts):
        """A cluster with one message group, whose history has an attachment and some runs."""
        cluster = self.cluster = self.enterContext(ChatCluster(size, shards=1))
        cluster.start()
        self.anna = cluster.register("anna")
        self.chat = cluster.create(self.anna)
        uploads.Files(cluster, self.anna["token"]).upload(b"a picture" * 100)
        for _ in range(posts):
            cluster.post(self.anna, self.chat, 3000)
        self.folder = cluster.folder / "backup"
        return cluster

    def restart(self, node):
        self.cluster.kill(node)
        self.cluster.start_node(node)

    def await_nodes(self):
        for node in self.cluster.running:
            for _ in attempts(f"n{node + 1} ready"):
                with contextlib.suppress(OSError):
                    if self.cluster.ask("/readyz", node=node)[0] == 200:
                        break

    def assert_complete(self, result, folder):
        self.assertEqual(result.returncode, 0, result.stderr)
        self.cluster.run("clusterctl", "restore", folder, "--check").check_returncode()

    def damage(self, name):
        """Damages a file on all nodes."""
        for _ in attempts(f"{name} on all nodes"):
            files = list(self.cluster.folder.glob(f"state/n*/**/{name}"))
            if len(files) == len(self.cluster.nodes):
                break
        for file in files:
            flip_byte(file)


class Interruptions(Filled):
    def test_a_node_restarts_at_each_step(self):
        cluster = self.fill(3, 12)
        names = ["begin", "capture-messages", "capture-accounts", "state", "runs"]
        names.append("capture-coordination")
        steps = [(name, "") for name in names] + [("run", "history-"), ("run", "attachment-")]
        for name, prefix in steps:
            with self.subTest(step=name, file=prefix):
                folder = cluster.folder / f"{name}-{prefix}"
                result = back_up_with(cluster, folder, step(name, prefix), self.restart)
                self.assert_complete(result, folder)
                if name == "run":
                    self.assertEqual(json.loads(result.stdout)["captures"], 1)
                self.await_nodes()

    def test_a_node_hangs(self):
        cluster = self.fill(3, 12)

        def hang(node):
            cluster.running[node].send_signal(signal.SIGSTOP)

        for name in ["capture-messages", "state", "run"]:
            with self.subTest(step=name):
                folder = cluster.folder / f"at-{name}"
                result = back_up_with(cluster, folder, step(name), hang, timeout=3)
                for process in cluster.running.values():
                    process.send_signal(signal.SIGCONT)
                self.assert_complete(result, folder)
                self.await_nodes()

    def test_the_only_node_restarts(self):
        cluster = self.fill(1, 12)
        result = back_up_with(cluster, self.folder, step("run"), self.restart)
        self.assert_complete(result, self.folder)
        self.assertEqual(json.loads(result.stdout)["captures"], 2)

    def test_a_second_backup_ends_the_first(self):
        cluster = self.fill(1, 12)
        begin = {"backup": "00000000000000ab", "step": "begin"}
        result = back_up_with(
            cluster, self.folder, step("run"), lambda _: cluster.ask("/admin/v1/backup", body=begin)
        )
        self.assertEqual(result.returncode, 1)
        self.assertIn("another backup of this cluster has begun", result.stderr)


class Damage(Filled):
    def test_each_lost_file_is_named_and_an_earlier_copy_completes_the_backup(self):
        cluster = self.fill(3, 12)
        self.assert_complete(cluster.run("clusterctl", "backup", self.folder), self.folder)
        lost = [*sorted(runs(self.folder))[:2], next(self.folder.rglob("attachment-*")).name]
        for name in lost:
            self.damage(name)
        fresh = cluster.folder / "fresh"
        result = cluster.run("clusterctl", "backup", fresh)
        self.assertEqual(result.returncode, 1)
        for name in lost:
            self.assertIn(f"cannot copy {name}, without which", result.stderr)
        self.assertIn("No backup was made", result.stderr)
        self.assertFalse((fresh / "manifest").exists())
        for name in lost:
            shutil.copy(next(self.folder.rglob(name)), fresh)
        self.assert_complete(cluster.run("clusterctl", "backup", fresh), fresh)

    def test_the_folder_has_a_lost_run_in_other_files(self):
        cluster = self.fill(1, 0)
        # A backup that is open keeps the node from merging, and a backup of its own ends that.
        begin = {"backup": "00000000000000ab", "step": "begin"}
        self.assertEqual(cluster.ask("/admin/v1/backup", body=begin)[0], 200)
        for _ in attempts("nine runs"):
            cluster.post(self.anna, self.chat, 3000)
            if sum("." not in name for name in runs(cluster.folder / "state/n1")) >= 9:
                break
        self.assert_complete(cluster.run("clusterctl", "backup", self.folder), self.folder)
        small = set(runs(self.folder))
        for _ in attempts("a merged run"):
            cluster.post(self.anna, self.chat, 3000)
            names = [name for name in runs(cluster.folder / "state/n1") if "." not in name]
            first = [name for name in names if name.split("-")[3] == "1"]
            if len(first) == 1 and first[0] not in small:
                break
        self.damage(first[0])
        cluster.run("clusterctl", "storage", "scrub").check_returncode()
        cluster.await_line(f"{first[0]} is damaged")
        last = cluster.post(self.anna, self.chat)

        result = cluster.run("clusterctl", "backup", self.folder, "--json")
        self.assert_complete(result, self.folder)
        rescued = json.loads(result.stdout)["runs_only_in_folder"]
        self.assertEqual((len(rescued), set(rescued) - small), (8, set()))
        self.assertIn(f"no node offers {rescued[0]} intact", result.stderr)
        new = self.enterContext(ChatCluster(1, shards=1))
        new.run("clusterctl", "restore", self.folder).check_returncode()
        new.start()
        self.assertEqual(len(new.entries(new.log_in("anna"), self.chat)), last)


class FullCluster(ChatCluster):
    def __init__(self) -> None:
        super().__init__(1, shards=1)
        command = [str(COMPILER), "-shared", "-fPIC", "-o", "full.so", "-xc", "-", "-ldl"]
        subprocess.run(command, input=NO_SPACE.encode(), cwd=self.folder, check=True)
        (self.folder / "full").touch()

    def environment(self, node: int) -> dict[str, str]:
        paths = {"LD_PRELOAD": self.folder / "full.so", "FULL": self.folder / "full"}
        return os.environ | {name: str(path) for name, path in paths.items()}


@needs_compiler
class FullDisk(unittest.TestCase):
    CONTENT = b"a picture" * 1000

    def setUp(self) -> None:
        cluster = self.cluster = self.enterContext(FullCluster())
        cluster.start()
        anna = cluster.register("anna")
        self.chat, self.folder = cluster.create(anna), cluster.folder / "backup"
        self.file = uploads.Files(cluster, anna["token"]).upload(self.CONTENT)
        for _ in range(4):
            cluster.post(anna, self.chat, 3000)
        self.entries = cluster.entries(anna, self.chat)
        for _ in attempts("two seals without a run"):
            if json.loads(cluster.ask("/admin/v1/storage")[1])["groups"][0]["unwritten_seals"] > 1:
                break

    def test_the_backup_has_what_the_node_could_not_write(self) -> None:
        self.assertEqual(self.cluster.control("backup", self.folder)["lost"], [])
        new = self.enterContext(ChatCluster(1, shards=1))
        new.run("clusterctl", "restore", self.folder).check_returncode()
        new.start()
        anna = new.log_in("anna")
        self.assertEqual(new.entries(anna, self.chat), self.entries)
        self.assertEqual(uploads.Files(new, anna["token"]).get(self.file), (200, self.CONTENT))

    def test_a_run_that_waits_for_space_is_no_loss(self) -> None:
        def withhold(request: dict[str, str]) -> bool:
            """The node does not supply the run."""
            is_run = step("run", "history-")(request)
            if is_run:
                request["name"] = "another"
            return is_run

        result = back_up_with(
            self.cluster, self.folder, withhold, lambda _: None, options=["--accept-loss"]
        )
        self.assertEqual(result.returncode, 1)
        self.assertIn("messages of g100 wait in the memory of n1", result.stderr)
        self.assertFalse((self.folder / "manifest").exists())


class Attachments(Filled):
    def test_a_missing_file_needs_a_second_capture_unless_all_nodes_held(self) -> None:
        cluster = self.fill(3, 0)
        file = uploads.Files(cluster, self.anna["token"]).upload(b"a map")
        body = nodes.message("look") | {"attachments": [file]}
        cluster.do(self.anna, "POST", f"/v1/chats/{self.chat}/messages", body)
        cluster.do(self.anna, "DELETE", f"/v1/attachments/{file}")
        self.await_nodes()
        for _ in attempts("a backup within the hold"):
            if cluster.control("backup", self.folder)["captures"] == 1:
                break
        cluster.kill(2)
        self.assertEqual(cluster.control("backup", self.folder)["captures"], 2)


class Completion(Filled):
    def test_all_nodes_remember_the_time_also_after_a_restart(self):
        cluster, name = self.fill(3, 0), "last_backup_timestamp_seconds"
        self.assertEqual(cluster.metrics()[name], 0)
        start = int(time.time())
        self.assertTrue(cluster.control("backup", self.folder)["recorded"])
        end = time.time()
        cluster.kill_all()
        cluster.start()
        for node in range(3):
            for _ in attempts(f"the time of the backup on n{node + 1}"):
                if remembered := cluster.metrics(node)[name]:
                    break
            self.assertTrue(start <= remembered <= end)

    def test_the_cluster_learns_of_an_attempt_that_fails_at_once(self):
        cluster = self.fill(1, 0)
        for place, reason in [("s3:/backups", "s3://BUCKET/PREFIX"), ("", "FOLDER is empty")]:
            told = []
            result = back_up_with(cluster, place, step("attempted"), told.append)
            self.assertEqual((result.returncode, told), (2, [0]))
            self.assertIn(reason, result.stderr)

    def test_a_check_needs_no_configuration(self):
        cluster = self.fill(1, 12)
        cluster.run("clusterctl", "backup", self.folder).check_returncode()
        cluster.kill_all()
        command = [nodes.PROGRAMS / "clusterctl", "restore", self.folder, "--check"]
        subprocess.run(command, cwd=self.folder, check=True, capture_output=True)
        with ChatCluster(1, cluster="other") as other:
            self.assertIn('cluster: "other"', other.run(*command).stderr)
        name = min(runs(self.folder))
        flip_byte(self.folder / name)
        result = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(result.returncode, 1)
        self.assertIn(f"{name} is damaged", result.stderr)
