"""Brings about each problem on real nodes, and sees it on the operator's page, in clusterctl and
in the metric. `machine.c` makes clocks, disks and memory go wrong, and skips long waits."""

import concurrent.futures
import copy
import ctypes
import functools
import http.client
import json
import mmap
import os
import pathlib
import selectors
import shutil
import signal
import subprocess
import threading
import unittest

from axe_playwright_python.sync_playwright import Axe
from browser.check import NETWORK_MESSAGES, PHONE, shared_browser
from browser.peer_link import PeerLink
from browser.settings import OUTPUT, ROOT, RUNS_AXE
from playwright.sync_api import expect

# The package `browser` has put Tests/Nodes on the path.
from harness import nodes, places
from harness.bucket import MockBucket, refusal
from harness.cold_files import ColdCluster
from harness.folders import flip_byte
from harness.nodes import User, free_ports, message
from test_check import checked_cluster

DESKTOP = {"viewport": {"width": 1440, "height": 900}}
MARKUP = "<img src=x>"
SAME_CRC32C = "reacxjlugi", "bxcxojufhc"
SMALL_LOG = {"segmentBytes": 1 << 18, "batchBytesMaximum": 1 << 17}
# The generator of P-256 serves as a browser's key.
BROWSER_KEY = (
    "BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"
)
LAST_RELEASE = os.environ.get("ROOKERY_LAST_RELEASE")


@functools.cache
def machine_library():
    library = OUTPUT / "machine.so"
    source = ROOT / "Tests/Web/machine.c"
    subprocess.run(["clang", "-shared", "-fPIC", "-o", library, source], check=True)
    return library


def keep_asking(connections: list, done: threading.Event) -> None:
    """Each connection has one short request unanswered, as a crowd of ordinary clients has."""
    request = b"GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n"
    with selectors.DefaultSelector() as waiting:
        for connection in connections:
            waiting.register(connection, selectors.EVENT_READ)
            connection.sendall(request)
        while not done.is_set():
            for key, _ in waiting.select(0.1):
                if key.fileobj.recv(4096).endswith(b"}"):
                    key.fileobj.sendall(request)


class Machine(ctypes.Structure):
    NAMES = "skipped_seconds clock_seconds sync_milliseconds free_bytes memory_bytes"
    NAMES += " receive_microseconds"
    _fields_ = [(name, ctypes.c_long) for name in NAMES.split()]


class Cluster(nodes.Cluster):
    def __init__(self, size=1, **sections):
        super().__init__(size, **sections)
        self.machines = []
        for node in range(size):
            with open(self.folder / f"machine{node}", "w+b", buffering=0) as file:
                file.write(Machine(free_bytes=50 << 30))
                self.machines.append(Machine.from_buffer(mmap.mmap(file.fileno(), 0)))

    def environment(self, node):
        machine = self.folder / f"machine{node}"
        return os.environ | {"LD_PRELOAD": machine_library(), "ROOKERY_MACHINE": machine}

    def post(self, user, text="hello"):
        """The cluster may refuse it."""
        return self.ask(user.messages, user.token, message(text), "client")[0]


class OperatorCheck(unittest.TestCase):
    def create(self, size=1, **sections):
        self.cluster = Cluster(size, **{"cluster": "harbour"} | sections)
        self.addCleanup(self.cluster.close)
        return self.cluster

    def start(self, size=1, **sections):
        return self.watch(self.create(size, **sections))

    def watch(self, cluster):
        """Starts any cluster of the harness, and opens its page."""
        self.cluster = cluster
        cluster.start()
        self.page = self.open()
        return cluster

    def create_at(self, node_places, **sections):
        return self.enterContext(places.Cluster(node_places, shards=1, **sections))

    def open(self, device=DESKTOP):
        page = shared_browser().new_page(ignore_https_errors=True, **device)
        errors = []
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.on("console", lambda line: errors.append(line.text))
        self.addCleanup(page.close)
        self.addCleanup(
            lambda: self.assertEqual([e for e in errors if not e.startswith(NETWORK_MESSAGES)], [])
        )
        page.goto(self.cluster.control("page")["url"])
        expect(page.locator("main")).to_be_visible()
        return page

    def picture(self, name, page=None):
        page = page or self.page
        page.screenshot(path=OUTPUT / f"pictures/ops-{name}.png", full_page=True)
        self.assertEqual(page.evaluate("document.body.scrollWidth"), page.viewport_size["width"])
        if RUNS_AXE:
            rules = Axe().run(page).response["violations"]
            serious = [rule for rule in rules if rule["impact"] in ("serious", "critical")]
            self.assertEqual([(rule["id"], rule["nodes"][0]["html"]) for rule in serious], [])

    def refreshes(self, what):
        """A loop at the pace of the page."""
        for _ in nodes.attempts(what):
            yield
            self.page.wait_for_event("request", lambda request: "overview" in request.url)

    def places(self, code, text=""):
        """Whether the two commands, the metric and the page show the problem."""
        lists = [self.cluster.control("problems"), self.cluster.control("status")["diagnosis"]]
        for more in self.page.get_by_role("button", name="Show all").all():
            more.dispatch_event("click")
        cards = self.page.locator(".problem").all_inner_texts()
        return [
            *(any(p["code"] == code and text in str(p) for p in found) for found in lists),
            self.cluster.metrics()[f'problems{{code="{code}"}}'] > 0,
            any(code in card and text in card for card in cards),
        ]

    def sees(self, code, text, meanwhile=lambda: None):
        for _ in self.refreshes(f"{code}: {text}"):
            meanwhile()
            if all(self.places(code, text)):
                return self.picture(code)

    def sees_end(self, code):
        for _ in self.refreshes(f"the end of {code}"):
            if not any(self.places(code)):
                return


class Problems(OperatorCheck):
    def test_each_code_has_a_check(self):
        source = (ROOT / "Tests/Web/operations.py").read_text()
        for code in self.create().control("explain"):
            if code["kind"] == "problem":
                self.assertTrue(f'self.sees("{code["code"]}"' in source, code)

    def test_nodes_are_lost(self):
        cluster = self.start(3)
        cluster.running[2].send_signal(signal.SIGSTOP)
        self.sees("node_silent", "2 of 3 voters. One more lost node")
        cluster.kill(1, 2)
        self.sees("group_leaderless", "Missing: n2, n3")
        self.sees("node_fenced", "n1: fenced")
        expect(self.page.get_by_role("cell", name="fenced", exact=True).first).to_be_visible()
        self.assertEqual(cluster.run("clusterctl", "problems").returncode, 1)
        cluster.start()
        expect(self.page.locator("#state")).to_have_text("no problems")
        self.assertEqual(cluster.run("clusterctl", "problems").returncode, 0)

    def test_a_group_is_halted(self):
        cluster = self.start()
        cluster.kill(0)
        cluster.start_node(0, "--halt", "g100:812")
        cluster.await_line("g100 halted at index")
        self.sees("group_halted", "g100 is halted at index 812 on n1")

    def test_a_group_shrinks_and_stops(self):
        cluster = self.start(3)
        cluster.run("clusterctl", "group", "demote", "g1", "n3").check_returncode()
        self.sees("voters_missing", "g1 has 2 of 3 voters")
        cluster.kill(1)
        self.sees("node_not_ready", "n1 is starting")

    def test_a_removal_waits_for_a_node(self):
        cluster = self.start(4, replicas=3)
        card = self.page.locator("#changes")
        expect(card).to_be_hidden()
        cluster.run("clusterctl", "node", "drain", "n2").check_returncode()
        expect(card).to_contain_text("draining")
        self.sees("node_draining", "n2 is draining")
        cluster.run("clusterctl", "node", "undrain", "n2").check_returncode()
        cluster.kill(3)
        cluster.run("clusterctl", "node", "remove", "n3").check_returncode()
        self.sees("change_stuck", "the removal of n3 is stuck")
        expect(card).to_contain_text("n4 could take it, but did not answer")
        self.picture("changes-phone", self.open(PHONE))
        cluster.start_node(3)
        self.sees_end("change_stuck")
        expect(card).to_be_hidden(timeout=90_000)

    def test_a_node_has_other_hooks(self):
        cluster = self.start(3)
        url = f"http://127.0.0.1:{next(free_ports())}/"
        cluster.settings["hooks"] = [{"name": "app", "url": url, "events": ["message"]}]
        cluster.save()
        cluster.run("clusterctl", "secrets", "create").check_returncode()
        cluster.kill(2)
        cluster.start()
        self.sees("files_differ", "hooks in the file of n3 differs")
        cluster.kill(0, 1)
        cluster.start()
        self.sees_end("files_differ")

    def test_a_node_has_other_secrets_and_sends_unreadable_reports(self):
        cluster = self.create_at([{}] * 3)
        link = PeerLink(cluster, 2)
        secrets = shutil.copytree(cluster.secrets, cluster.folder / "other-secrets")
        cluster.give_settings(2, cluster.settings | {"secretDirectory": secrets.name})
        self.watch(cluster)

        def reverse_secret(name):
            cluster.kill(2)
            (secrets / name).write_text((secrets / name).read_text().strip()[::-1])
            cluster.launch()

        reverse_secret("tokens")
        self.sees("secrets_differ", 'the secret "tokens" of n3 differs')
        reverse_secret("tokens")
        cluster.start()
        self.sees_end("secrets_differ")
        # `status` asks each admin port. The other places get the reports over the links of n1.
        reverse_secret("admin")
        link.replacement = b'"cluster":', b'"unknown":'
        self.sees("node_unreported", "n3 sends no report")

    def test_a_link_is_slow_and_breaks(self):
        cluster = self.create_at([{}] * 3)
        link = PeerLink(cluster, 2)
        self.watch(cluster)
        link.delay_seconds = 0.2
        self.sees("link_slow", "round trips to")
        self.assertEqual(cluster.await_problem("link_slow")["severity"], "warning")
        self.assertEqual(cluster.metrics()["nodes_too_slow"], 0)
        link.is_down = True
        link.cut()
        self.sees("link_broken", "the link between n1 and n3 is broken")
        link.repair()
        self.sees_end("link_broken")
        self.sees_end("link_slow")

    def test_a_group_has_one_replica_and_loses_it(self):
        cluster = self.watch(self.create_at([{}] * 3, replicas=1))
        User(cluster, "anna").post("hello")
        self.sees("single_point", "must not fail: set ")
        cluster.lose_group(100)
        cluster.await_problem("group_lost")
        self.sees("group_lost", "g100 has no replica left")

    def test_two_voters_are_moved_into_one_zone(self):
        cluster = self.watch(self.create_at([{"zone": zone} for zone in "abcc"], replicas=3))
        (spare,) = (r["node"] for r in cluster.order("node", "list") if 100 not in r["replicas"])
        cluster.order("group", "move", "g100", "n2", spare, "--wait", 60)
        self.sees("badly_placed", "must not fail: an operator has chosen the voters")
        cluster.order("group", "move", "g100", spare, "n2", "--wait", 60)
        self.sees_end("badly_placed")

    def test_a_backup_is_overdue_and_its_copy_dials_the_cluster(self):
        cluster = self.watch(self.create_at([{}] * 3, backup={"ageSecondsMaximum": 1}))
        self.sees("backup_old", "has had no backup")
        backup = cluster.folder / "backup"
        cluster.order("backup", backup)
        self.sees("backup_old", "the last backup was completed")
        restored = cluster.restored(backup, [{}, {}, cluster.nodes[2]], shards=1)
        for node in [0, 1]:
            restored.start_node(node)
        self.sees("other_cluster", cluster.control("status")["cluster_id"])

    def test_a_restore_suspends_a_server_key(self):
        cluster = self.create_at([{}])
        cluster.start()
        cluster.order("key", "create", "shop", "--may", "read")
        backup = cluster.folder / "backup"
        cluster.order("backup", backup)
        cluster.kill_all()
        restored = self.watch(cluster.restored(backup, [{}], shards=1))
        self.sees("key_suspended", "server keys of shop are suspended")
        restored.order("key", "confirm", "shop")
        self.sees_end("key_suspended")

    def test_a_secret_is_missing_for_the_next_start(self):
        cluster = self.watch(self.create_at([{}]))
        moved = (cluster.secrets / "tokens").rename(cluster.folder / "tokens")
        self.sees("restart_blocked", "secrets/tokens")
        moved.rename(cluster.secrets / "tokens")
        self.sees_end("restart_blocked")

    def test_the_only_copy_of_a_run_is_damaged(self):
        cluster = self.watch(self.create_at([{}], replication={"snapshotLogBytes": 1024}))
        anna = cluster.register("anna")
        cluster.post(anna, cluster.create(anna), size=10_000)
        for _ in self.refreshes("a run"):
            if cluster.on_disk(0, "history-"):
                break
        cluster.await_storage("unwritten_seals", seconds=60)
        (run,) = cluster.data(0).glob("history-*")
        flip_byte(run)
        cluster.order("storage", "scrub", "n1")
        self.sees("history_unreadable", f"g100: n1 cannot get {run.name}")

    def test_a_dropped_voter_keeps_a_run_that_the_others_lack(self):
        cluster = self.watch(self.create_at([{}] * 3, replication={"snapshotLogBytes": 1024}))
        anna = cluster.register("anna")
        cluster.post(anna, cluster.create(anna), size=10_000)
        for _ in self.refreshes("a run on each node"):
            if all(cluster.on_disk(node, "history-") for node in range(3)):
                break
        cluster.await_storage("unwritten_seals", seconds=60)
        for node in range(3):
            (run,) = cluster.data(node).glob("history-*")
            flip_byte(run)
        cluster.order("set", "replicas", "2")
        self.sees("history_kept", f"keeps {run.name}")

    def test_a_group_is_too_large_to_split_by_itself(self):
        sections = {"controller": {"splitStateBytes": 1}, "replication": {"snapshotLogBytes": 1024}}
        anna = User(self.watch(self.create_at([{}], **sections)), "anna")
        # A split helps only if both halves of the group have chats.
        for _ in range(7):
            anna.call("POST", "/v1/chats", {"kind": "group", "members": []})
        self.sees("group_large", "clusterctl group split g100", lambda: anna.post("x" * 2000))

    def test_the_time_jumps_by_two_days(self):
        cluster = self.start(shards=1, log=SMALL_LOG, chats={"retentionSeconds": 3600})
        User(cluster, "anna").post("hello")
        self.skip_days(2)
        self.sees("purge_waits", "g100: purges of expired messages wait")
        cluster.order("storage", "purge", "--accept-time")
        self.sees_end("purge_waits")

    def test_a_clock_is_set(self):
        machine = self.start(3).machines[1]
        machine.clock_seconds = 3
        self.sees("clock_off", "n2: the clock is")
        machine.clock_seconds = 0
        self.sees_end("clock_off")

    def test_a_disk_hangs(self):
        cluster = self.start(3, shards=1, raft={"windowEntriesMaximum": 16})
        anna = User(cluster, "anna")
        leader = cluster.control("groups")[-1]["preferred"]
        node = 2 if leader == 2 else 1
        # A slow disk gets a thread of its own, so the node goes on answering.
        for milliseconds in [30, 10**9]:
            cluster.machines[node].sync_milliseconds = milliseconds
            for _ in range(40):
                cluster.post(anna)
        self.sees("replica_behind", f"the replica on n{node + 1}")
        self.sees("disk_stalled", "no progress in")
        cluster.machines[node].sync_milliseconds = 0
        self.sees_end("replica_behind")

    def test_a_disk_is_slow_and_a_user_is_limited(self):
        cluster = self.start(gateway={"requestsPerUserPerSecond": 1})
        anna, machine = User(cluster, "anna"), cluster.machines[0]
        machine.sync_milliseconds = 30

        def send():
            for _ in range(10):
                machine.skipped_seconds += 1
                for _ in range(3):
                    cluster.post(anna)

        self.sees("disk_slow", "syncs take", send)
        self.sees("clients_refused", "rate_limited", send)
        self.assertFalse(any(self.places("node_overloaded")))
        self.sees_end("clients_refused")

    def test_a_node_is_overloaded(self) -> None:
        cluster = self.start(gateway={"messagesPerSecond": 0})
        crowd = [cluster.connect("client") for _ in range(400)]
        cluster.machines[0].receive_microseconds = 1000
        done = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as threads:
            load = threads.submit(keep_asking, crowd, done)
            try:
                self.sees("node_overloaded", "n1: gets more requests than it can process")
            finally:
                done.set()
            load.result()
        self.sees_end("node_overloaded")

    def test_a_disk_is_too_slow_for_an_election(self):
        cluster = self.start(3, shards=1, log=SMALL_LOG)
        anna = User(cluster, "anna")
        self.assertEqual(cluster.metrics()["nodes_too_slow"], 0)
        cluster.machines[2].sync_milliseconds = 2300
        self.sees("disk_slow", "n3: syncs take", lambda: cluster.post(anna))
        for _ in self.refreshes("disk_slow turn critical"):
            cluster.post(anna)
            if self.page.locator(".problem.critical", has_text="n3: syncs take").count():
                break
        self.assertEqual(cluster.metrics()["nodes_too_slow"], 1)
        self.assertEqual(cluster.run("clusterctl", "status").returncode, 1)
        cluster.machines[2].sync_milliseconds = 0
        self.sees_end("disk_slow")
        self.assertEqual(cluster.metrics()["nodes_too_slow"], 0)

    def test_slow_syncs_during_the_start_are_no_symptom(self):
        cluster = self.create()
        cluster.machines[0].sync_milliseconds = 30
        cluster.start()
        anna = User(cluster, "anna")
        # No time is skipped, because a skip during a sync would count as part of that sync.
        for _ in nodes.attempts("the node's first 12 seconds"):
            for _ in range(10):
                cluster.post(anna)
            status = cluster.control("status")
            self.assertNotIn("disk_slow", str(status))
            if status["nodes"][0]["uptime_seconds"] > 12:
                break

    def test_a_disk_fills(self):
        cluster = self.start(log=SMALL_LOG)
        anna, machine = User(cluster, "anna"), cluster.machines[0]
        machine.free_bytes, machine.skipped_seconds = 42 << 30, 3600
        self.sees("disk_full_soon", "full within 6 h")
        machine.free_bytes = 1 << 16
        self.sees("disk_full", "n1 rejects writes", lambda: cluster.post(anna, "x" * 90_000))
        machine.free_bytes = 50 << 30
        self.sees_end("disk_full")

    def test_memory_is_short_and_a_certificate_is_old(self):
        cluster = self.start(has_certificate=True)
        self.assertFalse(any(self.places("certificate_ends") + self.places("memory_full_soon")))
        cluster.machines[0].memory_bytes = 16 << 20
        cluster.replace_certificate("short", "IP:127.0.0.1 -days 13")
        # A short-lived certificate is reported only in the last quarter of its life.
        self.skip_days(10)
        self.sees("certificate_ends", "the certificate ends at")
        self.sees("memory_full_soon", "of 16 MiB")
        cluster.replace_certificate("renewed")
        self.sees_end("certificate_ends")

    def test_a_hook_fails_and_a_limit_is_ignored(self):
        url = f"http://127.0.0.1:{next(free_ports())}/"
        hook = {"name": "app", "url": url, "events": ["message"]}
        cluster = self.start(hooks=[hook], chats={"membersMaximum": 9})
        anna = User(cluster, "anna")
        for _ in self.refreshes("the hook fail"):
            anna.post("hello")
            if "hook app failed" in cluster.log():
                break
        cluster.run("clusterctl", "set", "chats.membersMaximum", "7").check_returncode()

        def pass_time():
            # After one long step the node would lose its leaderships, and count anew.
            for _ in range(300):
                cluster.machines[0].skipped_seconds += 1
                cluster.metrics()

        self.sees("hook_parked", "hook app is parked", pass_time)
        self.assertGreater(cluster.metrics()['hook_waiting{hook="app"}'], 0)
        self.sees("node_notice", "chats.membersMaximum")

    def test_a_push_service_is_out_of_reach(self):
        url = f"http://127.0.0.1:{next(free_ports())}"
        webpush = {"contact": "mailto:ops@example.org", "url": url}
        cluster = self.start(push={"webpush": webpush, "hostsAllowed": ["127.0.0.1"]})
        anna, ben = User(cluster, "anna"), User(cluster, "ben")
        keys = {"p256dh": BROWSER_KEY, "auth": "A" * 22}
        token = json.dumps({"endpoint": "https://127.0.0.1/ben", "keys": keys})
        body = {"provider": "webpush", "token": token}
        answer = ben.exchange(ben.http, "PUT", f"/v1/devices/{ben.device}/push", body)
        self.assertEqual(answer.status, 204)
        chat = anna.call("POST", "/v1/chats", {"kind": "direct", "user": ben.id})["chat"]
        anna.call("POST", f"/v1/chats/{chat}/messages", message("hello"))
        self.sees("push_failing", "takes no notifications")

    def test_a_mail_server_is_out_of_reach(self):
        mail = {"url": f"smtp://127.0.0.1:{next(free_ports())}", "from": "chat@rookery.example"}
        cluster = self.watch(self.create_at([{}], mail=mail))
        self.assertEqual(cluster.run("clusterctl", "mail", "test", "ops@app.example").returncode, 1)
        self.sees("mail_failing", "n1: the mail server takes no mail")

    def test_the_bucket_refuses_the_key(self):
        bucket = self.enterContext(MockBucket())
        cluster = self.watch(self.enterContext(ColdCluster(1, shards=1)))
        expect(self.page.locator("#bucket")).to_be_hidden()
        cluster.give_key(bucket.environment)
        cluster.order("bucket", "on", "s3://backups/files")
        bucket.fault = lambda *_: refusal(403, "InvalidAccessKeyId")
        anna = cluster.register("anna")
        cluster.send_file(anna, cluster.create(anna), b"a map")
        self.sees("bucket_failing", "1 MiB to copy")
        expect(self.page.locator("#bucket")).to_contain_text("s3://backups/files")

    def test_the_app_that_checks_messages_is_out_of_reach(self):
        cluster = self.enterContext(checked_cluster(1, next(free_ports()), onFailure="accept"))
        User(self.watch(cluster), "anna").post("hello")
        self.sees("check_failing", "n1: the check of messages fails")

    def test_a_disk_changes_a_text_unnoticed(self):
        # Only a CRC-32C guards a title in a snapshot. The log and messages also have hash chains.
        cluster = self.start(3, shards=1, log=SMALL_LOG, replication={"snapshotLogBytes": 1024})
        text, other = (word.encode() for word in SAME_CRC32C)
        anna = User(cluster, "anna")
        group = {"kind": "group", "members": [], "title": text.decode()}
        for _ in nodes.attempts("two snapshots of n3, of which the first may be too early"):
            cluster.ask("/v1/chats", anna.token, group, "client")
            if cluster.log().count("n3 g1 saved snapshot") >= 2:
                break
        cluster.kill(2)
        files = [file for file in cluster.data(2).glob("snapshot-1-*") if text in file.read_bytes()]
        self.assertTrue(files)
        for file in files:
            file.write_bytes(file.read_bytes().replace(text, other))
        cluster.start()
        self.sees("replicas_differ", "n3 differ", lambda: cluster.control("groups", "--digests"))
        self.repair("replicas_differ")

    def test_two_disks_are_restored_from_old_copies(self):
        cluster = self.start(3, log=SMALL_LOG)
        anna = User(cluster, "anna")
        cluster.kill(0, 1, 2)
        for node in [0, 1]:
            shutil.copytree(cluster.data(node), cluster.folder / f"copy{node}")
        cluster.start()
        for _ in range(20):
            cluster.post(anna)
        cluster.running[2].terminate()
        cluster.running[2].wait()
        cluster.kill(0, 1, 2)
        for node in [0, 1]:
            shutil.rmtree(cluster.data(node))
            (cluster.folder / f"copy{node}").rename(cluster.data(node))
            cluster.start_node(node)
        for _ in self.refreshes("the copies go on"):
            if cluster.control("problems", "--node", "1") and cluster.post(anna) == 201:
                break
        cluster.start_node(2)
        self.sees("replica_damaged", "")
        # The side with the lower term stops, which can be the copies. A restart brings them back.
        cluster.kill(0, 1, 2)
        for node in [0, 1]:
            cluster.start_node(node)
        self.repair("replica_damaged")

    def skip_days(self, days):
        """Sets the clock of n1 forward. The page's token expires, so it gets a new one."""
        self.cluster.machines[0].clock_seconds = days * 86_400
        self.page.goto(self.cluster.control("page")["url"])

    def repair(self, code):
        """Follows the advice."""
        self.cluster.kill(*self.cluster.running.keys() & {2})
        self.cluster.data(2).rename(self.cluster.folder / "damaged")
        self.cluster.start_node(2)
        for _ in self.refreshes("a whole cluster"):
            if self.cluster.control("status")["redundant"]:
                return self.sees_end(code)

    @unittest.skipUnless(LAST_RELEASE, "needs $ROOKERY_LAST_RELEASE, the programs of 0.9")
    def test_an_upgrade_is_left_unfinished(self):
        cluster = self.create(3)
        for node in range(3):
            cluster.start_node(node, program=os.path.abspath(f"{LAST_RELEASE}/chatnode"))
        # The new `clusterctl` cannot ask the earlier nodes.
        earlier = pathlib.Path(LAST_RELEASE).resolve()
        cluster.order("status", "--wait", 60, programs=earlier)
        cluster.kill(0)
        cluster.launch()
        cluster.order("status", "--wait", 60, programs=earlier)
        self.page = self.open()
        expect(self.page.locator("#problems")).to_contain_text("3 of 3 nodes ready")
        self.assertNotRegex(cluster.log(), "(nonsense|malformed).*: (request|reply)")
        # Only "status" lists a pending problem.
        for _ in self.refreshes("the pending problem"):
            # The skipped day counts only if n1 itself has noticed the versions before.
            has_noticed = "versions_mixed" in cluster.ask("/admin/v1/status")[1]
            if has_noticed and self.places("versions_mixed") == [False, True, False, False]:
                break
        cluster.machines[0].skipped_seconds = 86_400
        self.sees("versions_mixed", "different versions")

    @unittest.skipUnless(LAST_RELEASE, "needs $ROOKERY_LAST_RELEASE, the programs of 0.9")
    def test_an_upgrade_is_left_unfinished_after_the_last_node(self):
        cluster, earlier = self.create(shards=1), pathlib.Path(LAST_RELEASE).resolve()
        cluster.start_node(0, program=earlier / "chatnode")
        cluster.order("status", "--wait", 60, programs=earlier)
        cluster.stop(0)
        self.watch(cluster)
        # Only "status" lists a pending problem.
        for _ in self.refreshes("the pending problem"):
            if self.places("upgrade_unfinished") == [False, True, False, False]:
                break
        # One jump of a whole day would fence the node, and restart the problem's timer.
        client = http.client.HTTPConnection(*cluster.address("client"), timeout=60)
        self.addCleanup(client.close)
        for second in range(86_400):
            cluster.machines[0].skipped_seconds += 1
            client.request("GET", "/readyz")
            response = client.getresponse()
            answer = response.read()
            self.assertEqual(response.status, 200, (second, answer))
        self.sees("upgrade_unfinished", "still writes format 7")
        cluster.order("upgrade", "finish")
        self.sees_end("upgrade_unfinished")


class Page(OperatorCheck):
    def test_one_node_a_lost_node_and_an_old_token(self):
        cluster = self.start()
        expect(self.page.locator("#problems")).to_contain_text("1 of 1 node ready")
        expect(self.page.locator("#problems")).to_contain_text("It has only one node")
        expect(self.page.locator("#problems")).not_to_contain_text("Must not fail")
        self.assertNotIn("token", self.page.url)
        self.picture("one-node")
        cluster.kill(0)
        expect(self.page.locator("#failure")).to_contain_text("cannot reach its node")
        cluster.start()
        expect(self.page.locator("#failure")).to_be_hidden()
        cluster.machines[0].clock_seconds = 8 * 3600
        expect(self.page.locator("#failure")).to_contain_text("needs a new token")
        self.page.goto(cluster.control("page")["url"])
        expect(self.page.locator("#failure")).to_be_hidden()

    def test_three_nodes_with_traffic(self):
        cluster = self.start(3)
        expect(self.page.locator("#problems")).to_contain_text("All nodes share one machine")
        self.page.select_option("#span", "120")
        users = [User(cluster, f"user{number}") for number in range(8)]
        for user, _ in zip(users, self.refreshes("traffic")):
            cluster.open_session(user)
            for _ in range(30):
                cluster.post(user)
        expect(self.page.locator("#charts")).to_contain_text("median")
        self.picture("dark", self.open(DESKTOP | {"color_scheme": "dark"}))
        cluster.kill(2)
        self.sees("node_silent", "n3", lambda: cluster.post(users[0]))
        expect(self.page.locator("td.silent")).to_have_count(6)
        expect(self.page.locator("#problems")).to_contain_text("fail: node n1, node n2, host ")
        self.picture("three-nodes")
        self.picture("phone", self.open(PHONE))

    def test_made_up_reports_of_30_nodes_with_markup_in_names(self):
        overview = enlarged(self.start(3).control("top"), nodes_count=30, groups_count=200)
        events = {"events": [{"time": 0, "node": 1, "level": "warn", "text": MARKUP}]}
        for name, page in {"30-nodes": self.page, "30-nodes-phone": self.open(PHONE)}.items():
            page.route("**/overview", lambda route: route.fulfill(json=overview))
            page.route("**/events?*", lambda route: route.fulfill(json=events))
            expect(page.locator("td.leads")).to_have_count(200)
            for part in ["h1", "#problems", "#ring", "#nodes", "#events"]:
                expect(page.locator(part)).to_contain_text(MARKUP)
            expect(page.locator("img")).to_have_count(0)
            self.picture(name, page)


def enlarged(overview, nodes_count, groups_count):
    survey, ring = overview["survey"], overview["ring"]
    model, ids = survey["reports"][0], range(1, nodes_count + 1)
    survey["reports"] = [copy.deepcopy(model) | {"cluster": MARKUP, "groups": []} for _ in ids]
    for node, report in zip(ids, survey["reports"]):
        report["node"]["node"], report["health"]["version"] = node, MARKUP
    survey["planned"] = [{"group": 100 + n, "kind": "messages"} for n in range(groups_count)]
    for number, group in enumerate(survey["planned"]):
        voters = [(number + step) % nodes_count + 1 for step in (0, 7, 19)]
        members = [{"node": node, "standing": "voter"} for node in voters]
        replica = group | {"role": "leader", "leader": voters[0], "members": members}
        survey["reports"][voters[0] - 1]["groups"].append(replica)
    share = {"share": 1 / nodes_count, "zone": MARKUP}
    ring["nodes"] = [ring["nodes"][0] | share | {"node": node} for node in ids]
    texts = dict.fromkeys(["code", "what", "means", "todo", "command"], MARKUP)
    return overview | {"problems": [texts | {"severity": "warning"}]}
