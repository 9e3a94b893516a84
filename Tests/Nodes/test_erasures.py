"""What was erased after a backup is listed, and erased again after its restore."""

import json
import subprocess
import unittest

from harness import nodes
from harness.chatting import ChatCluster
from harness.nodes import PASSWORD, attempts


def say(cluster, session, chat, text):
    return cluster.do(session, "POST", f"/v1/chats/{chat}/messages", nodes.message(text))["seq"]


def texts(cluster, session, chat):
    return [entry["text"] for entry in cluster.entries(session, chat) if entry.get("text")]


class Erasures(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        old = cls.old = cls.enterClassContext(ChatCluster(3))
        old.start()
        anna, ben, cleo, dora, eli = map(old.register, ["anna", "ben", "cleo", "dora", "eli"])
        chat = cls.chat = old.create(anna, ben, cleo, dora, eli)
        cls.cleo = cleo["user"]
        old.delete(anna, chat, say(old, anna, chat, "secret of long ago"))
        own, foreign = say(old, ben, chat, "secret of ben"), say(old, eli, chat, "secret of eli")
        say(old, cleo, chat, "secret of cleo")
        say(old, dora, chat, "kept")
        old.do(eli, "DELETE", f"/v1/chats/{chat}/members/{eli['user']}")
        # Enough to seal the messages.
        for _ in range(6):
            old.do(anna, "POST", f"/v1/chats/{chat}/messages", nodes.message(" " * 3000 + "."))
        cls.backup = old.folder / "backup"
        old.run("clusterctl", "backup", cls.backup).check_returncode()

        cls.late = say(old, anna, chat, "secret after the backup")
        for session, seq in [(anna, cls.late), (ben, own), (anna, foreign)]:
            old.delete(session, chat, seq)
        old.do(dora, "DELETE", "/v1/users/me")
        old.register("late")
        for name in ["cleo", "late"]:
            old.run("clusterctl", "user", "erase", name, "--accept-loss").check_returncode()
        cls.file = old.folder / "erasures"
        cls.summary = old.control("erasures", "export", cls.file)

    def restore(self):
        new = self.enterContext(ChatCluster(1))
        new.run("clusterctl", "restore", self.backup).check_returncode()
        new.start()
        return new, new.log_in("anna")

    def apply(self, cluster, file, *options):
        """The exit status, and the counts that are not 0."""
        result = cluster.run("clusterctl", "erasures", "apply", file, "--json", *options)
        self.assertTrue(result.stdout, result.stderr)
        totals = json.loads(result.stdout.splitlines()[-1])
        counts = {key: count for key, count in totals.items() if key not in ("time", "since")}
        return result.returncode, {key: count for key, count in counts.items() if count}

    def test_a_restored_cluster_erases_the_same_and_nothing_else(self):
        new, anna = self.restore()
        self.assertEqual(say(new, anna, self.chat, "has the number of a deleted one"), self.late)
        before = texts(new, anna, self.chat)
        self.assertEqual(sum("secret" in text for text in before), 3)
        dry = {"pending": 4, "unchanged": 1, "absent": 2}
        self.assertEqual(self.apply(new, self.file), (1, dry))
        self.assertEqual(texts(new, anna, self.chat), before)

        first = {"applied": 4, "unchanged": 1, "absent": 2}
        self.assertEqual(self.apply(new, self.file, "--accept-loss"), (0, first))
        entries = new.entries(anna, self.chat)
        kept = [text for text in before if "secret" not in text]
        self.assertEqual(texts(new, anna, self.chat), kept)
        log_in = {"name": "dora", "password": PASSWORD}
        self.assertEqual(new.call(None, "POST", "/v1/sessions", log_in)[0], 401)
        self.assertNotEqual(new.register("cleo")["user"], self.cleo)
        for _ in attempts("runs without the erased texts"):
            names = {file.name for file in new.folder.glob("state/n1/history-*")}
            if not any("." in name or name.count("-") < 6 for name in names):
                break

        again = self.apply(new, self.file, "--accept-loss")
        self.assertEqual(again, (0, {"unchanged": 5, "absent": 2}))
        self.assertEqual(new.entries(anna, self.chat)[: len(entries)], entries)

    def test_a_mistaken_erasure_is_spared_and_the_list_is_not_replaced(self):
        new, anna = self.restore()
        before = self.file.read_bytes()
        result = new.run("clusterctl", "erasures", "export", self.file)
        self.assertEqual((result.returncode, self.file.read_bytes()), (1, before))
        self.assertIn("has 6 erasures that the new list lacks", result.stderr)
        for ids in ["u999", "17", ""]:
            words = ["erasures", "apply", self.file, "--accept-loss", "--except", ids]
            self.assertEqual(new.run("clusterctl", *words).returncode, 2)
        status, counts = self.apply(new, self.file, "--accept-loss", "--except", f"u{self.cleo}")
        self.assertEqual((status, counts["spared"]), (0, 1))
        secrets = [text for text in texts(new, anna, self.chat) if "secret" in text]
        self.assertEqual(secrets, ["secret of cleo"])

    def test_a_list_has_no_content_and_a_newer_backup_gives_the_same(self):
        kinds = ["deleted_messages", "deleted_accounts", "erased_users"]
        self.assertEqual([self.summary[kind] for kind in kinds], [4, 1, 2])
        self.assertNotRegex(self.file.read_text(), "secret|cleo|dora")
        folder = self.old.folder
        since = self.old.control("erasures", "export", folder / "since", "--since", self.backup)
        self.assertEqual([since[kind] for kind in kinds], [3, 1, 2])

        self.old.run("clusterctl", "backup", folder / "newer").check_returncode()
        command = [nodes.PROGRAMS / "clusterctl", "erasures", "export", "copy", "--from", "newer"]
        subprocess.run(command, cwd=folder, check=True, capture_output=True)
        lines = [(folder / name).read_text().splitlines()[1:-1] for name in ["erasures", "copy"]]
        self.assertEqual(*lines)

    def test_a_file_may_be_saved_again_but_not_changed(self):
        text, copy = self.file.read_text(), self.old.folder / "edited"
        for encoding, end in [("utf-8", "\r\n"), ("utf-16-le", "\r\n"), ("utf-16-be", "\r")]:
            copy.write_bytes(("\ufeff" + text.replace("\n", end)).encode(encoding))
            self.assertEqual(self.apply(self.old, copy), (0, {"unchanged": 7}), encoding)
        lines = text.splitlines(keepends=True)
        for changed, complaint in [
            ("", "is empty"),
            ("".join(lines[:-1]), "is cut off"),
            ("".join(lines[:2] + lines[3:]), "is damaged"),
            (text.replace(f'"user":"{self.cleo}"', '"user":"1"'), "is damaged"),
            (text.replace("erased-user", "erased"), 'line 7: field "kind"'),
            (text + lines[1], "line 10: text after the checksum"),
            ("".join(lines[1:]), "line 1: this is no file of"),
            (text[:30], "line 1: "),
            (f"\r\n\r[\n{text}]", "line 3: each line must be a JSON object"),
            (text.encode("utf-16-le").decode(), "without a byte-order mark"),
        ]:
            copy.write_text(changed)
            result = self.old.run("clusterctl", "erasures", "apply", copy, "--accept-loss")
            self.assertEqual((result.returncode, result.stdout), (1, ""), changed)
            self.assertIn(complaint, result.stderr)

    def test_another_cluster_is_refused_and_the_groups_come_from_the_nodes(self):
        with ChatCluster(1, cluster="other") as other:
            result = other.run("clusterctl", "erasures", "apply", self.file, "--accept-loss")
            self.assertIn('is of the cluster "ports"', result.stderr)
        config = self.old.folder / "fewer.json5"
        config.write_text(json.dumps(self.old.settings | {"shards": 2}))
        fewer, usual = self.old.folder / "fewer", self.old.folder / "usual"
        words = ["--config", config, "erasures", "export", fewer]
        subprocess.run([nodes.PROGRAMS / "clusterctl", *words], capture_output=True, check=True)
        self.old.run("clusterctl", "erasures", "export", usual).check_returncode()
        lists = [file.read_text().splitlines()[1:-1] for file in (fewer, usual)]
        self.assertEqual(lists[0], lists[1])


class LongList(unittest.TestCase):
    def test_a_list_takes_several_pages(self):
        cluster = self.enterContext(ChatCluster(1, shards=1, history={"sealBytes": 65_536}))
        cluster.start()
        anna = nodes.User(cluster, "anna")
        numbers = [anna.post("a")["seq"] for _ in range(1005)]
        for seq in numbers:
            anna.call("POST", anna.messages, nodes.message("") | {"op": "delete", "seq": seq})
        file = cluster.folder / "erasures"
        cluster.run("clusterctl", "erasures", "export", file).check_returncode()
        lines = file.read_text().splitlines()[1:-1]
        self.assertEqual([json.loads(line)["seq"] for line in lines], numbers)
