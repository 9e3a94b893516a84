"""Three nodes are backed up under load, and five are restored from that."""

import concurrent.futures
import fcntl
import itertools
import json
import random
import shutil
import subprocess
import threading
import unittest

from harness import nodes
from harness.chatting import ChatCluster
from harness.folders import files, flip_byte, runs
from harness.nodes import attempts


class Load:
    """Posts, changes members and creates chats, and notes what is acknowledged."""

    def __init__(self, cluster, anna, ben):
        self.cluster, self.anna, self.ben = cluster, anna, ben
        self.chats = [cluster.create(anna) for _ in range(6)]
        self.heads = {chat: 1 for chat in self.chats}
        self.posts, self.is_over = 0, threading.Event()

    def post(self, chat):
        self.heads[chat] = self.cluster.post(self.anna, chat)
        self.posts += 1

    def change(self, chat):
        for method in ["PUT", "DELETE"]:
            self.cluster.do(self.anna, method, f"/v1/chats/{chat}/members/{self.ben['user']}")

    def create(self, _):
        self.heads[self.cluster.create(self.anna, self.ben)] = 1

    def repeat(self, action, chats):
        for chat in itertools.cycle(chats):
            if self.is_over.is_set():
                return
            action(chat)

    def __enter__(self):
        self.pool = concurrent.futures.ThreadPoolExecutor(6)
        work = [(self.post, self.chats[:3]), (self.post, self.chats[3:])]
        work += [(self.change, [chat]) for chat in self.chats[:3]]
        self.workers = [self.pool.submit(self.repeat, *one) for one in work]
        return self

    def wait(self, posts):
        end = self.posts + posts
        for _ in attempts(f"{posts} more messages"):
            concurrent.futures.wait(self.workers, timeout=0.02)
            if self.posts >= end or any(worker.done() for worker in self.workers):
                return

    def create_chats(self):
        self.workers.append(self.pool.submit(self.repeat, self.create, [None]))

    def __exit__(self, *_):
        self.is_over.set()
        self.pool.shutdown()
        for worker in self.workers:
            worker.result()


class Backup(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        old = cls.old = cls.enterClassContext(ChatCluster(3))
        cls.folder = old.folder / "backup"
        old.start()
        old.run("clusterctl", "set", "chats.membersMaximum", "77").check_returncode()
        cls.anna, cls.ben = old.register("anna"), old.register("ben")
        cls.cursors = [old.sync(cls.anna)[1]]
        with Load(old, cls.anna, cls.ben) as load:
            load.wait(150)
            cls.first = cls.back_up(cls.folder)
            cls.first_runs = runs(cls.folder)
            load.wait(30)
            load.create_chats()
            cls.acknowledged = dict(load.heads)
            cls.second = cls.back_up(cls.folder)
            load.wait(10)
        cls.busy = load.chats
        cls.lost = old.register("lost")
        cls.lost_chat = old.create(cls.lost)
        chats, cursor = old.sync(cls.anna)
        cls.cursors.append(cursor)
        cls.history = {chat: old.entries(cls.anna, chat) for chat in chats}

    @classmethod
    def back_up(cls, folder):
        result = cls.old.run("clusterctl", "backup", folder, "--json")
        assert (result.returncode, result.stderr) == (0, ""), result.stderr + cls.old.log()
        return json.loads(result.stdout)

    def copy(self):
        """A copy of the backup that the test may change."""
        copy = self.old.folder / f"copy-{random.getrandbits(32)}"
        return shutil.copytree(self.folder, copy)

    def assert_refused(self, cluster, words, text, unchanged):
        before = files(unchanged)
        result = cluster.run("clusterctl", *words)
        self.assertEqual((result.returncode, result.stdout), (1, ""), result.stderr)
        self.assertIn(text, result.stderr)
        self.assertEqual(files(unchanged), before)

    def test_five_nodes_go_on_from_the_backup(self):
        new = self.enterContext(ChatCluster(5))
        shutil.copy(self.old.folder / "secrets/tokens", new.folder / "secrets")
        result = new.run("clusterctl", "restore", self.folder)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        new.start()
        anna, ben = new.log_in("anna"), new.log_in("ben")
        self.assertEqual((anna["user"], ben["user"]), (self.anna["user"], self.ben["user"]))
        self.assertRegex(new.run("clusterctl", "settings").stdout, r"membersMaximum +77\n")
        self.check_chats(new, anna, ben)
        self.check_cursors(new, anna)
        cleo, chat = self.check_ids(new, anna)

        # The restored cluster seals, restarts and is backed up like any other.
        for _ in range(30):
            new.post(cleo, chat)
        entries = new.entries(cleo, chat)
        new.kill_all()
        new.start()
        self.assertEqual(new.entries(new.log_in("cleo"), chat), entries)
        result = new.run("clusterctl", "backup", self.copy())
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        self.assertNotIn("damage", new.log())

    def check_chats(self, new, anna, ben):
        for _ in attempts("the chats that the membership group has, in the message groups"):
            chats = {user["user"]: new.sync(user)[0] for user in [anna, ben]}
            decided = {user: new.control("user", "show", "--id", user)["chats"] for user in chats}
            if decided == {user: len(chats[user]) for user in chats}:
                break
        self.assertLessEqual(set(self.acknowledged), chats[anna["user"]])
        for chat in chats[anna["user"]]:
            entries = new.entries(anna, chat)
            pairs = zip(entries, self.history[chat])
            equal = len(list(itertools.takewhile(lambda pair: pair[0] == pair[1], pairs)))
            self.assertGreaterEqual(equal, self.acknowledged.get(chat, 0), chat)
            # What the outbox has added since has another time, and so another digest.
            self.assertLessEqual({entry["kind"] for entry in entries[equal:]}, {"join", "leave"})
        for chat in self.busy:
            self.check_change(new, chat, anna, ben)
            self.assertEqual(new.run("clusterctl", "chat", chat).returncode, 0)

    def check_change(self, new, chat, anna, ben):
        """A change is applied only if the message group has all versions before it.

        After a restore the groups compare their chats, and no node reports the end of that. A chat
        that changes meanwhile can get a repair, which takes a version but adds no entry. So the
        changes are repeated until the versions are exact.
        """
        path = f"/v1/chats/{chat}/members"
        for _ in attempts(f"two changes of chat {chat} that take exactly two versions"):
            joined = new.do(anna, "PUT", f"{path}/{ben['user']}")
            left = new.do(anna, "DELETE", f"{path}/{ben['user']}")
            members = new.do(anna, "GET", path)
            self.assertEqual([member["user"] for member in members["members"]], [anna["user"]])
            self.assertEqual(new.post(anna, chat), left["seq"] + 1)
            versions = [answer["members_version"] for answer in (joined, left, members)]
            self.assertEqual(versions, sorted(versions))
            if versions[0] + 1 == versions[1] == versions[2]:
                return

    def check_cursors(self, new, anna):
        for cursor in self.cursors:
            self.assertTrue(new.do(anna, "GET", f"/v1/chats?cursor={cursor}").get("reset"))
        self.assertNotIn("reset", new.do(anna, "GET", f"/v1/chats?cursor={new.sync(anna)[1]}"))

    def check_ids(self, new, anna):
        cleo = new.register("cleo")
        chat = new.create(cleo, anna)
        self.assertGreater(int(cleo["user"]), int(self.lost["user"]))
        self.assertGreater(int(anna["device"]), int(self.lost["device"]))
        self.assertGreater(int(chat), int(self.lost_chat))
        for path in ["/v1/users/me", f"/v1/chats/{chat}/messages"]:
            self.assertEqual(new.call(self.lost, "GET", path)[0], 401)
        return cleo, chat

    def test_the_states_fit_together_at_the_first_capture(self):
        self.assertEqual((self.first["captures"], self.second["captures"]), (1, 1))

    def test_a_second_backup_copies_only_new_runs(self):
        now = runs(self.folder)
        kept = now.items() & self.first_runs.items()
        self.assertEqual(self.first["copied_runs"], len(self.first_runs))
        self.assertEqual(self.second["runs"], len(now))
        self.assertEqual(self.second["copied_runs"], len(now.keys() - self.first_runs.keys()))
        self.assertEqual(self.second["copied_runs"] + len(kept), len(now))
        self.assertEqual(len(list(self.folder.glob("state-*"))), 5)

        # Without new messages, only a run that was damaged in the folder is copied.
        folder = self.copy()
        for _ in attempts("a backup without new runs"):
            if self.back_up(folder)["copied_runs"] == 0:
                break
        flip_byte(folder / min(runs(folder)))
        self.assertEqual(self.back_up(folder)["copied_runs"], 1)
        self.old.run("clusterctl", "restore", folder, "--check").check_returncode()

    def test_an_interrupted_backup_leaves_the_last_one(self):
        folder = self.copy()
        before = files(folder)
        for _ in attempts("a backup that is killed before its manifest"):
            command = self.old.command("clusterctl", "backup", folder)
            with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
                while process.poll() is None and len(list(folder.glob("state-*"))) <= 6:
                    pass
                process.kill()
            if (folder / "manifest").read_bytes() == (self.folder / "manifest").read_bytes():
                break
            folder = self.copy()
        self.assertLess(before.items(), files(folder).items())
        self.old.run("clusterctl", "restore", folder, "--check").check_returncode()
        # The next one leaves its runs, five states and the manifest.
        self.assertEqual(self.back_up(folder)["runs"] + 6, len(files(folder)))

    def test_a_restore_refuses_by_name_and_changes_nothing(self):
        new = self.enterContext(ChatCluster(5))
        states = [min(self.folder.glob(f"state-{group}-*")).name for group in (0, 1)]
        names = ["manifest", min(runs(self.folder)), *states]
        harms = [flip_byte, lambda file: file.unlink(), lambda file: file.write_bytes(b"")]
        for name, harm in itertools.product(names, harms):
            folder = self.copy()
            harm(folder / name)
            self.assert_refused(new, ["restore", folder], name, new.folder)
        with ChatCluster(1, cluster="other") as foreign:
            text = 'cluster: "other"'
            self.assert_refused(foreign, ["restore", self.folder], text, foreign.folder)
            self.assert_refused(foreign, ["backup", self.folder], text, self.folder)
        self.assertFalse((new.folder / "state").exists())

        into = new.folder / "into"
        new.run("clusterctl", "restore", self.folder, "--into", into).check_returncode()
        for node in ["n1", "n2", "n3", "n4"]:
            shutil.rmtree(into / node)
        self.assert_refused(new, ["restore", self.folder, "--into", into], "of n5 has", new.folder)
        advice = new.run("clusterctl", "restore", self.folder, "--into", into).stderr
        self.assertIn("Name a new folder", advice)
        self.assertNotIn("Stop all nodes", advice)
        self.assert_refused(self.old, ["restore", self.folder], "not empty", self.folder)

    def test_a_backup_refuses_a_folder_that_is_not_its_own(self):
        folder = self.copy()
        with open(folder / "lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assert_refused(self.old, ["backup", folder], "another process uses", folder)
        with ChatCluster(1) as empty:
            empty.start()
            self.assert_refused(empty, ["backup", folder], "longer history of g1", folder)
        (folder / "state-notes").write_text("mine")
        self.assert_refused(self.old, ["backup", folder], "state-notes", folder)

    def test_parts_need_the_token_and_an_open_backup(self):
        def step(what, token=None, **members):
            body = {"backup": "00000000000000ab", "step": what} | members
            return self.old.ask("/admin/v1/backup", token, body)[0]

        self.assertEqual((step("begin", "wrong"), step("state", group=1, offset=0)), (401, 404))
        self.assertEqual(step("begin"), 200)
        self.assertEqual(step("run", name="marks", offset=0), 404)
        self.assertEqual(step("run", name="marks", offset=-1), 400)
        self.assertEqual(step("end"), 200)
        self.old.await_line("make a backup")

    def test_an_export_has_the_own_entries_of_all_chats(self):
        old = self.old
        dora, eli = old.register("dora"), old.register("eli")
        shared, late = old.create(dora, eli), old.create(eli, dora)
        own = [(shared, 1)]
        for count in range(210):
            text = nodes.message(f'"{count}"\n\u001b')
            author = [dora, eli][count % 2]
            seq = old.do(author, "POST", f"/v1/chats/{shared}/messages", text)["seq"]
            own += [(shared, seq)] if author is dora else []
        old.do(dora, "PUT", "/v1/users/me/data/draft.1", {"value": [1]})

        result = old.run("clusterctl", "user", "export", "dora")
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        found = {}
        for line in result.stdout.splitlines():
            ((kind, value),) = json.loads(line).items()
            found.setdefault(kind, []).append(value)
        self.assertEqual(found["account"][0]["name"], "dora")
        self.assertEqual([(one["key"], one["value"]) for one in found["data"]], [("draft.1", [1])])
        self.assertEqual({chat["chat"] for chat in found["chat"]}, {shared, late})
        self.assertEqual([(entry["chat"], entry["seq"]) for entry in found["entry"]], own)
        self.assertEqual(found["entry"][-1]["text"], '"208"\n\u001b')
        self.assertNotIn(r'\"209\"', result.stdout)
        self.assertEqual(found["end"], [{"chats": 2, "entries": len(own)}])
        self.assertEqual(old.control("user", "show", "dora")["devices"], [dora["device"]])
        self.assertIn("no such user", old.run("clusterctl", "user", "export", "nobody").stderr)

    def test_an_export_has_a_left_chat_of_a_disabled_user(self):
        old = self.old
        fay, gil = old.register("fay"), old.register("gil")
        chat = old.create(gil, fay)
        old.do(fay, "POST", f"/v1/chats/{chat}/messages", nodes.message("pier 3"))
        old.do(fay, "DELETE", f"/v1/chats/{chat}/members/{fay['user']}")
        old.do(gil, "PATCH", f"/v1/chats/{chat}", {"title": "after her time"})
        old.control("user", "disable", "fay")

        result = old.run("clusterctl", "user", "export", "fay")
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        lines = [json.loads(line) for line in result.stdout.splitlines()]
        self.assertIn({"chat": {"chat": chat, "left": True}}, lines)
        entries = [line["entry"] for line in lines if "entry" in line]
        self.assertEqual([entry.get("text") for entry in entries], ["pier 3", None])
        self.assertEqual(lines[-1], {"end": {"chats": 1, "entries": 2}})
        self.assertNotIn("after her time", result.stdout)


class Faults(unittest.TestCase):
    def test_large_files_come_from_a_cluster_with_a_damaged_run_and_a_dead_node(self):
        # The run and the state each take several parts.
        sections = {"shards": 1, "history": {"sealBytes": 2 << 20}}
        old = self.enterContext(ChatCluster(3, **sections))
        old.start()
        anna = old.register("anna")
        chat = old.create(anna)
        for _ in range(38):
            old.post(anna, chat, 95_000)
        entries = old.entries(anna, chat)
        for _ in attempts("the run on all nodes"):
            copies = sorted(run for run in old.folder.glob("state/n*/history-*") if not run.suffix)
            if len(copies) == 3:
                break
        for _ in attempts("n1 lead g100"):
            if old.run("clusterctl", "group", "transfer", "g100", "n1").returncode == 0:
                break
        old.kill(2)
        flip_byte(copies[0])
        folder = old.folder / "backup"
        result = old.run("clusterctl", "backup", folder)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        for file in [*folder.glob("history-*"), *folder.glob("state-100-*")]:
            self.assertGreater(file.stat().st_size, 1 << 20, file)

        flip_byte(copies[1])
        result = old.run("clusterctl", "backup", old.folder / "second")
        self.assertEqual(result.returncode, 1)
        self.assertIn(f"cannot copy {copies[0].name}", result.stderr)
        self.assertFalse((old.folder / "second/manifest").exists())
        old.kill_all()

        # n2 only serves clients, so it gets no files.
        new = self.enterContext(ChatCluster(2, replicas=1, **sections))
        new.nodes[1]["roles"] = ["gateway"]
        new.save()
        new.run("clusterctl", "restore", folder).check_returncode()
        (log,) = new.folder.glob("state/n*/wal-*")
        aside = log.rename(new.folder / "aside")
        self.assertEqual(new.run("chatnode", "--node", "1").returncode, 78)
        aside.rename(log)
        new.start()
        self.assertEqual(new.entries(new.log_in("anna"), chat), entries)
