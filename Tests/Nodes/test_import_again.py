"""A team tries the import first, and brings a newer export on the day of its move.

ROOKERY_LONG=1 takes more seeds.
"""

import collections
import json
import os
import pathlib
import unittest

from harness import exports, nodes
from harness.imports import Cluster, notes

SEEDS = range(1, 21 if os.environ.get("ROOKERY_LONG") else 3)
# What `clusterctl import --lines` of release 94d21d99 prints for the five exports of `old_team`.
RELEASED_LINES = pathlib.Path(__file__).with_name("imported_by_94d21d99.jsonl")


def old_team():
    return exports.Team(98).go_on(1)


def people(report):
    return [one["external"] for one in report["people_list"]]


def forecast(report):
    """What a dry run must say as the import does."""
    chats = [one | {"chat": None} if one["new"] else one for one in report["chat_list"]]
    # Only the creation of an account shows that its name is taken.
    said = [one for one in report["notes"] if "which was taken" not in one["note"]]
    return report["counts"], said, chats, report["people_list"]


def contents(cluster, externals):
    """The only chat of these people, without the numbers that a cluster gives."""
    (chat,) = cluster.chats(*externals)
    # Each new name in these tests is the old one with this ending.
    names = {user: name.removesuffix(" Moe") for user, name in cluster.people.items()}
    times = {one["seq"]: one["time"] for one in chat["messages"]}
    places, texts, reactions = (collections.Counter() for _ in range(3))
    for one in chat["messages"]:
        links = times.get(one.get("thread")), times.get(one.get("reply_to"))
        place = one["time"], names[one["from"]], links
        places[place] += 1
        texts[place, one["text"]] += 1
        for reaction in one.get("reactions", []):
            reactions.update((place, reaction["emoji"], names[by]) for by in reaction["users"])
    roles = {names[user]: role for user, role in chat["roles"].items()}
    return chat | {"roles": roles, "places": places, "texts": texts, "reactions": reactions}


class SecondImport(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.tried, cls.fresh = (cls.enterClassContext(Cluster()).start() for _ in range(2))

    def bring_as_planned(self, cluster, files):
        planned, report = cluster.bring(files, "--dry-run"), cluster.bring(files)
        self.assertEqual(forecast(planned), forecast(report))
        return report

    def test_two_imports_equal_the_second_alone_but_for_what_the_report_names(self):
        for export in exports.SERVICES:
            for seed in SEEDS:
                with self.subTest(service=export.__name__, seed=seed):
                    team = exports.Team(seed).go_on(2)
                    first = self.tried.bring(export(team))
                    team.go_on(2).names[team.creator + 1] += " Moe"
                    report = self.bring_as_planned(self.tried, export(team))
                    self.fresh.bring(export(team))
                    self.compare(report, {*people(first), *people(report)})

    def compare(self, report, externals):
        twice, once = contents(self.tried, externals), contents(self.fresh, externals)
        (row,) = report["chat_list"]
        self.assertEqual((row["chat"], row["new"], row["moved"]), (twice["chat"], False, None))
        self.assertEqual((twice["title"], twice.get("about")), (once["title"], once.get("about")))
        for part, item in [("places", "messages"), ("reactions", "reactions")]:
            self.assertEqual(once[part] - twice[part], {})
            self.assertEqual((twice[part] - once[part]).total(), notes(report, f"{item} of an"))
        self.assertEqual((once["texts"] - twice["texts"]).total(), notes(report, "another text"))
        self.assertEqual(notes(report, "another name in this export"), 1)
        surplus = twice["roles"].keys() - once["roles"]
        self.assertEqual(len(surplus), notes(report, "not members in this export"))
        for name, role in once["roles"].items():
            roles = {role, twice["roles"][name]}
            is_named = "owner" in roles and notes(report, "keep their owner")
            self.assertTrue(len(roles) == 1 or is_named, (name, roles))

    def test_changes_in_rookery_stay_and_the_dry_run_says_which_times_move(self):
        cluster, team = self.tried, exports.Team(50)
        path = "/v1/chats/" + cluster.bring(exports.slack(team))["chat_list"][0]["chat"]
        owner, leaver = (cluster.user(f"slack:U{by}") for by in team.members[:2])
        deletion = {"op": "delete", "seq": 2, "client_id": nodes.client_id()}
        cluster.call(f"{path}/messages", owner, "POST", deletion)
        cluster.call(path, owner, "PATCH", {"title": "Ours", "about": "Ours too"})
        cluster.call(f"{path}/members/{leaver}", leaver, "DELETE")
        team.rename()
        team.events[0].reactions.append(("tada", team.creator))
        team.write()
        team.write(thread=team.events[0].time)
        words = cluster.import_words(exports.slack(team))
        text = cluster.run("clusterctl", *words, "--dry-run").stdout
        self.assertRegex(text, r"walk-50x +\d+ +continued +Åse 50 A +3 +2\n")
        self.assertIn("times: 2 messages in walk-50x, from 2024-03-", text)
        report = self.bring_as_planned(cluster, exports.slack(team))
        (chat,) = cluster.chats(*people(report))
        first, last = (one.time * 1000 for one in team.events[-2:])
        moved = {"count": 2, "first": first, "last": last, "to": chat["messages"][-1]["time"]}
        self.assertEqual(report["chat_list"][0]["moved"], moved)
        self.assertEqual((chat["title"], chat["about"]), ("Ours", "Ours too"))
        self.assertNotIn(leaver, chat["roles"])
        self.assertEqual((notes(report, "titles and purposes"), notes(report, "stay out")), (2, 1))
        self.assertEqual([key["name"] for key in cluster.order("key", "list")["keys"]], ["t"])

    def test_a_bridge_keeps_each_name_if_the_second_export_begins_with_another(self):
        for second, name in enumerate(["Ruta", "Nils"]):
            post = {"id": name, "timestamp": f"2024-03-09T16:00:0{second}+00:00", "content": "hi"}
            post["author"] = {"id": "bridge", "name": name, "isBot": True}
            self.tried.bring({"a.json": {"channel": {"id": "bridged"}, "messages": [post]}})
        (chat,) = self.tried.chats("discord:bridge")
        self.assertEqual([one["text"] for one in chat["messages"]], ["hi", "Nils:\nhi"])

    def test_an_export_for_a_range_of_dates_continues_threads(self):
        for export in [exports.telegram, exports.discord]:
            team = exports.Team(52)
            team.time += team.time % 2
            # An odd second puts a message into Telegram's topic.
            first = team.time = team.time + 1
            team.events.append(exports.Event("message", first, team.creator, "first"))
            team.write(thread=first)
            externals = people(self.tried.bring(export(team)))
            team.events = []
            team.write(thread=first)
            files = export(team)
            if export is exports.telegram:
                del files["result.json"]["messages"][0]
            self.bring_as_planned(self.tried, files)
            old, new = self.tried.chats(*externals)[0]["messages"][-2:]
            self.assertEqual((new["time"], new.get("thread")), (team.time * 1000, old["thread"]))

    def test_a_renamed_user_and_channel_of_mattermost_go_on(self):
        team = exports.Team(53).go_on(1)
        self.tried.bring(exports.mattermost(team))
        team.write()
        text = exports.mattermost(team)["all.jsonl"].replace("u5301", "ida").replace("c53", "hike")
        for count in [1, 0]:
            counts = self.tried.bring({"all.jsonl": text})["counts"]
            stored = [
                counts[item]["stored"] for item in ("people", "chats", "messages", "reactions")
            ]
            self.assertEqual(stored, [0, 0, count, 0])

    def test_the_dry_run_and_the_report_show_what_a_block_prevents(self):
        team = exports.Team(54)
        self.tried.bring(exports.slack(team))
        team.join()
        owner, *_, newcomer = (self.tried.user(f"slack:U{by}") for by in team.members)
        self.tried.call(f"/v1/blocks/{owner}", newcomer, "PUT")
        files, name = exports.slack(team), team.names[team.members[-1]]
        pair = [f"U{team.creator}", f"U{team.members[-1]}"]
        files["dms.json"] = [{"id": "D54", "members": pair}]
        files["groups.json"] = [{"id": "G54", "name": "pair", "creator": pair[0], "members": pair}]
        for folder in ["D54", "pair"]:
            message = {"ts": f"{team.time}.000000", "user": pair[0], "text": "hi"}
            files[f"{folder}/2024-03-19.json"] = [message]
        report = self.bring_as_planned(self.tried, files)
        self.assertEqual(notes(report, f"are not added: {name} to walk-54"), 1)
        self.assertEqual(report["counts"]["chats"]["left_out"], 1)
        self.assertIn("has blocked", str(report["left_out"]))
        self.assertEqual([one["owner"] for one in report["chat_list"] if one["new"]], [name])

    def test_an_older_export_undoes_nothing(self):
        team = exports.Team(51)
        older = exports.mattermost(team)
        self.tried.bring(older)
        externals = people(self.tried.bring(exports.mattermost(team.go_on(2))))
        before = self.tried.chats(*externals)
        self.tried.bring(older)
        self.assertEqual(self.tried.chats(*externals), before)

    def test_the_ids_of_release_94d21d99_stay_and_its_chats_go_on(self):
        def ids(text):
            lines = map(json.loads, text.splitlines())
            spoken = (one for one in lines if one.get("text") != "This message was deleted")
            return {(one["kind"], one.get("external") or one["source"]) for one in spoken}

        released = RELEASED_LINES.read_text(encoding="utf-8")
        present = "".join(self.tried.lines(export(old_team())) for export in exports.SERVICES)
        self.assertEqual(ids(released) - ids(present), set())
        self.tried.bring({"history.jsonl": released})

        team = old_team()
        end = team.time
        count = sum(one.time > end for one in team.go_on(1).messages)
        for export in exports.SERVICES:
            with self.subTest(service=export.__name__):
                report = self.bring_as_planned(self.tried, export(team))
                counts = {item: row["stored"] for item, row in report["counts"].items()}
                # The release has left out the title of Telegram's topic.
                wanted = count + (export is exports.telegram)
                self.assertEqual((counts["chats"], counts["messages"]), (0, wanted), report)
                self.assertEqual(notes(report, "refused"), 0, report)
