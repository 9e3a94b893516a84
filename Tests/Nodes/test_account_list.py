"""The lists of accounts and reports, and which the tokens of the operator's page may read."""

import json
import unittest

from harness.chatting import ChatCluster


class AccountList(unittest.TestCase):
    def setUp(self):
        controller = {"stepMilliseconds": 100}
        self.cluster = self.enterContext(ChatCluster(1, shards=1, controller=controller))
        self.cluster.start()

    def output(self, *words):
        result = self.cluster.run("clusterctl", "user", "list", *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout.splitlines()

    def test_pages_have_each_account_once_also_across_a_split(self):
        cluster = self.cluster
        self.assertEqual(cluster.order("user", "list"), {"accounts": []})
        sessions = [cluster.register(f"person{number}") for number in range(11)]
        cluster.order("key", "create", "shop")
        cluster.order("user", "disable", "person1")
        cluster.call(sessions[0], "DELETE", "/v1/users/me")
        cluster.call(sessions[2], "PATCH", "/v1/users/me", {"display_name": "A\x1b\u202e[2J"})
        whole = cluster.order("user", "list")["accounts"]
        ids = [int(row["user"]) for row in reversed(whole)]
        self.assertEqual(ids, sorted(set(ids)))
        self.assertEqual(ids[:-1], [int(session["user"]) for session in sessions])

        first = cluster.order("user", "list", "--limit", 4)
        cluster.split(cluster.split(1)[0])
        rest = self.output("--all", "--limit", "4", "--before", first["next"], "--json")
        pages = [page["accounts"] for page in [first, *map(json.loads, rest)]]
        self.assertEqual(pages, [whole[:4], whole[4:8], whole[8:]])

        lines = [" ".join(line.split()) for line in self.output("--all", "--limit", "5")]
        self.assertEqual(len(lines), 13)
        self.assertEqual(lines[1], f"u{ids[11]} shop bot active 1 0 -")
        self.assertEqual(lines[-3], f"u{ids[2]} person2 person active 1 0 A ?[2J")
        self.assertIn("person1 person disabled", lines[-2])
        self.assertEqual(lines[-1], f"u{ids[0]} - - deleted 0 0 -")

        late = cluster.register("4711")["user"]
        third = sessions[2]["user"]
        for user, found in [("=4711", [late]), ("4711", []), (third, [third]), ("nobody", [])]:
            answer = json.loads(cluster.ask(f"/admin/v1/accounts?user={user}")[1])
            self.assertEqual([row["user"] for row in answer["accounts"]], found)
        for query in ["limit=0", "limit=1001", "before=x", "user=%"]:
            self.assertEqual(cluster.ask(f"/admin/v1/accounts?{query}")[0], 400)

    def test_a_report_is_closed_once_and_for_good_and_not_by_the_page(self):
        cluster = self.cluster
        anna, ben = cluster.register("anna"), cluster.register("ben")
        for reason in ["spam", "abuse"]:
            cluster.do(anna, "POST", "/v1/reports", {"user": ben["user"], "reason": reason})
        token = cluster.order("page", "--reports")["url"].split("#token=")[1]
        self.assertEqual(cluster.ask("/admin/v1/reports/1/close", token, {"any": 1})[0], 401)
        self.assertEqual(cluster.order("reports", "close", "1"), {"report": "1", "was_open": True})
        listed = cluster.order("reports")
        self.assertEqual(["closed" in report for report in listed["reports"]], [False, True])
        cluster.split(1)
        self.assertFalse(cluster.order("reports", "close", "1")["was_open"])
        self.assertEqual(cluster.order("reports"), listed)
        self.assertRegex(cluster.run("clusterctl", "reports").stdout, r" open .*\n1 .* closed ")
        for number, status, words in [("3", 1, "no such report"), ("x", 2, "a report's number")]:
            result = cluster.run("clusterctl", "reports", "close", number)
            self.assertEqual(result.returncode, status)
            self.assertIn(words, result.stderr)
        cluster.await_line("close report 1: done")

    def test_only_a_token_for_reports_reads_them(self):
        usual, wide = (
            self.cluster.order("page", *options)["url"].split("#token=")[1]
            for options in [[], ["--reports"]]
        )
        for token, statuses in [
            (usual, [200, 200, 401, 401]),
            (wide, [200, 200, 200, 401]),
            (usual.replace(".", ".reports."), [401] * 4),
        ]:
            paths = [f"/admin/v1/{name}" for name in ["accounts", "keys", "reports", "audit"]]
            self.assertEqual([self.cluster.ask(path, token)[0] for path in paths], statuses)
        key = {"name": "shop", "hash": "0" * 64}
        self.assertEqual(self.cluster.ask("/admin/v1/keys", wide, key)[0], 401)
