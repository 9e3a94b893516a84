"""Brings about each problem on real nodes, and sees it on the operator's page, in clusterctl and
in the metric. `machine.c` makes clocks, disks and memory go wrong, and skips long waits."""

import copy
import ctypes
import functools
import json
import mmap
import os
import shutil
import signal
import subprocess
import unittest

from axe_playwright_python.sync_playwright import Axe
from browser.check import NETWORK_MESSAGES, PHONE, shared_browser
from browser.settings import OUTPUT, ROOT, RUNS_AXE
from playwright.sync_api import expect

# The package `browser` has put Tests/Nodes on the path.
from harness import nodes
from harness.nodes import User, free_ports, message

DESKTOP = {"viewport": {"width": 1440, "height": 900}}
MARKUP = "<img src=x>"
SAME_CRC32C = "reacxjlugi", "bxcxojufhc"
SMALL_LOG = {"segmentBytes": 1 << 18, "batchBytesMaximum": 1 << 17}
# The generator of P-256 serves as a browser's key.
BROWSER_KEY = (
    "BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"
)
OLD_CHATNODE = os.environ.get("ROOKERY_OLD_CHATNODE")


@functools.cache
def machine_library():
    library = OUTPUT / "machine.so"
    source = ROOT / "Tests/Web/machine.c"
    subprocess.run(["clang", "-shared", "-fPIC", "-o", library, source], check=True)
    return library


class Machine(ctypes.Structure):
    NAMES = "skipped_seconds clock_seconds sync_milliseconds free_bytes memory_bytes"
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
        self.create(size, **sections).start()
        self.page = self.open()
        return self.cluster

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
        self.assertEqual(cluster.run("clusterctl", "problems").returncode, 1)
        cluster.start()
        expect(self.page.locator("#state")).to_have_text("no problems")
        self.assertEqual(cluster.run("clusterctl", "problems").returncode, 0)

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
        self.sees_end("clients_refused")

    def test_slow_syncs_during_the_start_are_no_symptom(self):
        cluster = self.create()
        cluster.machines[0].sync_milliseconds = 30
        cluster.start()
        anna = User(cluster, "anna")
        for _ in range(10):
            cluster.machines[0].skipped_seconds += 1
            cluster.post(anna)
            self.assertNotIn("disk_slow", str(cluster.control("status")))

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
        cluster = self.start(required=["admin"])
        self.assertFalse(any(self.places("certificate_ends") + self.places("memory_full_soon")))
        cluster.machines[0].memory_bytes = 16 << 20
        cluster.replace_certificate("short", "IP:127.0.0.1 -days 13")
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

    def test_a_disk_changes_a_text_unnoticed(self):
        cluster = self.start(3, log=SMALL_LOG)
        text, other = (word.encode() for word in SAME_CRC32C)
        User(cluster, "anna").post(text.decode())
        for _ in self.refreshes("the text in the log of n3"):
            if files := [f for f in cluster.data(2).glob("wal-*") if text in f.read_bytes()]:
                break
        cluster.kill(2)
        files[0].write_bytes(files[0].read_bytes().replace(text, other))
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

    def repair(self, code):
        """Follows the advice."""
        self.cluster.kill(*self.cluster.running.keys() & {2})
        self.cluster.data(2).rename(self.cluster.folder / "damaged")
        self.cluster.start_node(2)
        for _ in self.refreshes("a whole cluster"):
            if self.cluster.control("status")["redundant"]:
                return self.sees_end(code)

    @unittest.skipUnless(OLD_CHATNODE, "needs $ROOKERY_OLD_CHATNODE, of an earlier release")
    def test_an_upgrade_is_left_unfinished(self):
        cluster = self.create(3)
        for node in range(3):
            cluster.start_node(node, program=OLD_CHATNODE)
        cluster.start()
        cluster.kill(0)
        cluster.start()
        self.page = self.open()
        expect(self.page.locator("#problems")).to_contain_text("Too old to report: n2, n3")
        self.assertNotRegex(cluster.log(), "(nonsense|malformed).*: (request|reply)")
        for _ in self.refreshes("the pending problem"):
            if self.places("versions_mixed") == [False, True, False, False]:
                break
        cluster.machines[0].skipped_seconds = 86_400
        self.sees("versions_mixed", "different versions")


class Page(OperatorCheck):
    def test_one_node_a_lost_node_and_an_old_token(self):
        cluster = self.start()
        expect(self.page.locator("#problems")).to_contain_text("1 of 1 node ready")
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
