"""WhatsApp's exports have no ids, so their messages show which stored chat they continue."""

import itertools
import json
import unittest
import zipfile
from unittest import mock

from harness import nodes
from harness.imports import Cluster, notes

NUMBERS = itertools.count()
TALK = ["01 Oda: Who has the key?", "02 Pim: I do", "03 Ruta: Good", "04 Oda: It is back"]


class Continuing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster()).start()

    def setUp(self):
        # Each test has its own people and titles, which end with this.
        self.mark = next(NUMBERS)

    def export(self, title, lines):
        """Each line begins with its minute."""
        named = (line.replace(":", f"{self.mark}:", 1) for line in lines)
        text = "".join(f"19/03/2024, 18:{line[:2]} -{line[2:]}\n" for line in named)
        return {f"WhatsApp Chat with {title}{self.mark}.txt": text}

    def bring(self, title, lines, *options):
        return self.cluster.bring(self.export(title, lines), *options)

    def refusal(self, title, lines, *options):
        words = self.cluster.import_words(self.export(title, lines))
        done = self.cluster.run("clusterctl", *words, *options)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def user(self, name):
        return self.cluster.user(f"whatsapp:{name}{self.mark}")

    def texts(self, name):
        chats = self.cluster.chats(f"whatsapp:{name}{self.mark}")
        return [[one["text"] for one in chat["messages"]] for chat in chats]

    def test_a_shorter_export_with_files_adds_only_what_is_new(self):
        self.bring("Choir", [*TALK, "05 Pim: <Media omitted>"])
        pictures = ["05 Pim: a.jpg (file attached)\nOur boat", "05 Pim: b.jpg (file attached)"]
        files = self.export("Band", TALK[1:] + pictures) | {"a.jpg": "a", "b.jpg": "b"}
        counts = self.cluster.bring(files)["counts"]
        self.assertEqual((counts["files"]["stored"], counts["files"]["left_out"]), (1, 1))
        self.bring("Band", TALK + ["05 Pim: <Media omitted>"] * 2)
        self.assertEqual([texts[4:] for texts in self.texts("Oda")], [["<Media omitted>", ""]])

    def test_a_message_that_took_a_later_time_is_found_with_its_file(self):
        chat = self.bring("Choir", TALK)["chat_list"][0]["chat"]
        path = f"/v1/chats/{chat}/messages"
        self.cluster.call(path, self.user("Oda"), "POST", nodes.message("here"))
        self.bring("Choir", [*TALK, "05 Pim: <Media omitted>"])
        self.bring("Choir", [*TALK, "05 Pim: a.jpg (file attached)", "06 Pim: New"])
        self.assertEqual(self.texts("Oda")[0][4:], ["here", "<Media omitted>", "New"])

    def test_a_renamed_contact_keeps_the_account_and_the_direct_chat(self):
        talk = ["01 Pim: a", "02 Oda: b", "03 Pim: c", "04 Pim: d", "05 Pim: e"]
        self.bring("+47 555", [line.replace("Pim", "+47 555") for line in talk[:4]])
        for _ in range(2):
            self.assertEqual(notes(self.bring("Pim", talk), "another name"), 1)
        self.assertEqual((self.texts("Oda"), self.user("Pim")), ([list("abcde")], None))

    def test_chats_that_begin_with_the_same_broadcasts_stay_apart(self):
        start = ["01 Oda: a", "02 Oda: b", "03 Oda: c"]
        chats = {"Pim": "Pim", "Ruta": "Ruta", "Nils": "Choir", "Ida": "Band"}
        lines = [
            self.cluster.lines(self.export(title, [*start, f"04 {name}: {name}"]))
            for name, title in chats.items()
        ]
        for text in ["".join(lines[:2]), *reversed(lines), *lines]:
            self.cluster.bring({"history.jsonl": text})
        for name in chats:
            self.assertEqual(self.texts(name), [["a", "b", "c", name]])

    def test_a_personal_chat_goes_on_when_the_other_person_has_answered(self):
        self.bring("Pim", ["01 Oda: a"])
        self.bring("Ruta", ["01 Oda: a", "02 Ruta: b"])
        self.bring("Pim", ["01 Oda: a", "03 Pim: c"])
        self.assertEqual(self.texts("Oda"), [["a", "c"], ["a", "b"]])
        self.assertEqual(self.texts("Pim"), [["a", "c"]])

    def test_a_doubt_stops_the_import_until_the_operator_decides(self):
        chat = self.bring("Choir", TALK)["chat_list"][0]["chat"]
        later, other = ["10 Oda: a", "11 Nils: b"], ["20 Oda: c"]
        for options in [["--dry-run"], []]:
            self.assertRegex(self.refusal("Choir", later, *options), f"chat {chat} .*--chat new")
        self.assertIn("none of the export's", self.refusal("Choir", later, "--chat", "999999"))
        self.assertIn("id of a chat, or new", self.refusal("Choir", later, "--chat", "old"))
        self.assertIsNone(self.user("Nils"))
        for _ in range(2):
            self.bring("Choir", later, "--chat", chat)
            self.bring("Choir", other, "--chat", "new")
        self.assertEqual(list(map(len, self.texts("Oda"))), [6, 1])

    def test_a_direct_chat_takes_no_third_person(self):
        chat = self.bring("Pim", TALK[:2])["chat_list"][0]["chat"]
        self.assertIn("this is a direct chat", self.refusal("Choir", TALK, "--chat", chat))

    def test_the_seconds_of_an_iphone_may_differ_between_exports(self):
        talk = {10: "Oda: a", 59: "Pim: b", 70: "Oda: c", 200: "Pim: d"}
        talk |= dict.fromkeys(range(115, 125), "Oda: \u200eimage omitted")
        for jitter, stored in [(0, 14), (1, 0), (-1, 0)]:
            text = ""
            for second, line in sorted(talk.items()):
                minutes, seconds = divmod(second + jitter, 60)
                named = line.replace(":", f"{self.mark}:")
                text += f"[19.03.24, 18:{minutes:02}:{seconds:02}] {named}\n"
            counts = self.cluster.bring({"Choir.txt": text})["counts"]["messages"]
            self.assertEqual((counts["stored"], counts["present"]), (stored, 14 - stored))
            talk[200] += " or not"

    def test_another_time_zone_stores_nothing_twice(self):
        talk = ["01 Oda: a", "02 Pim: b", "03 Oda: c", "04 Pim: ok", "19 Pim: ok"]
        self.bring("Pim", talk)
        later = [f"{int(line[:2]) + 15}{line[2:]}" for line in [*talk, "30 Oda: new"]]
        for _ in range(2):
            self.assertEqual(notes(self.bring("Pim", later), "another time zone"), 5)
        self.assertEqual(self.texts("Oda"), [["a", "b", "c", "ok", "ok", "new"]])

    def test_the_texts_of_an_erased_account_do_not_come_back(self):
        for title in ["Choir", "Pim"]:
            self.setUp()
            talk = ["01 Oda: a", "02 Pim: secret", "03 Oda: c"]
            self.bring(title, talk)
            self.cluster.order("user", "erase", f"pim{self.mark}", "--accept-loss")
            for text in ["secret", "secret, edited"]:
                talk[1] = f"02 Pim: {text}"
                self.assertEqual(self.bring(title, talk)["counts"]["messages"]["stored"], 0)

    def test_no_id_confirms_a_guess_at_a_deleted_or_replaced_text(self):
        cluster = self.cluster
        chat = self.bring("Choir", TALK)["chat_list"][0]["chat"]
        path, oda, pim = f"/v1/chats/{chat}/messages", self.user("Oda"), self.user("Pim")
        first, second, _, last = cluster.chat(chat, pim)["messages"]
        changes = [
            {"op": "delete", "seq": first["seq"]},
            {"op": "edit", "seq": last["seq"], "text": "Lost"},
        ]
        for change in changes:
            cluster.call(path, oda, "POST", change | {"client_id": nodes.client_id()})
        reads = [path, f"/v1/chats/{chat}", "/v1/chats", "/v1/search?q=Lost"]
        shown = json.dumps([cluster.call(read, pim) for read in reads])
        self.assertIn(second["client_id"], shown)
        for message in first, last:
            self.assertIn(message["digest"], shown)
            self.assertNotIn(message["client_id"][-12:], shown)
        ids = {one["client_id"] for one in cluster.chat(chat, pim)["messages"]}
        self.assertEqual(len(ids), 4)

        # The import still knows these messages by their ids.
        key = cluster.order("key", "create", "reader", "--may", "read,chats")["token"]
        with mock.patch.object(cluster, "key", key):
            stored = json.dumps(cluster.call(path))
        for message in first, last:
            self.assertIn(message["client_id"], stored)
        counts = self.bring("Choir", [*TALK, "05 Pim: New"])["counts"]["messages"]
        self.assertEqual((counts["present"], counts["stored"]), (4, 1))
        texts = [one.get("text") for one in cluster.chat(chat, pim)["messages"]]
        self.assertEqual(texts, [None, "I do", "Good", "Lost", "New"])

    def test_the_encoding_of_a_zip_file_applies_only_to_its_names(self):
        def bring_zip(lines):
            path = self.cluster.folder / "packed.zip"
            with zipfile.ZipFile(path, "w") as packed:
                packed.writestr(*self.export("NNN", lines).popitem())
            path.write_bytes(path.read_bytes().replace(b"NNN", "Хор".encode("cp866")))
            words = ["import", path, "--zone", "UTC", "--encoding", "CP866"]
            counts = self.cluster.order(*words)["counts"]
            return counts["chats"]["stored"], counts["messages"]["stored"]

        talk = ["01 Юля: да", "02 Глеб: нет", "03 Юля: жаль"]
        self.assertEqual([bring_zip(talk[:2]), bring_zip(talk)], [(1, 2), (0, 1)])
        self.assertEqual(self.texts("Юля"), [["да", "нет", "жаль"]])
