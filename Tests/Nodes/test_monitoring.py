"""Metrics, history, events and their commands on real nodes."""

import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from harness.nodes import ROOT, Cluster, User, attempts, message

SOURCES = ROOT / "Sources"


class Monitoring(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(3)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.start()

    def test_traffic_is_counted_and_reaches_other_nodes(self):
        cluster = self.cluster
        anna = User(cluster, "anna")
        sessions = [cluster.open_session(anna) for _ in range(2)]
        for body in [message("one")] + 2 * [message("two")]:
            anna.call("POST", anna.messages, body)
        cluster.ask("/v1/chats/999/messages", anna.token, message("lost"), "client")
        home = json.dumps(cluster.control("ring", "owner", "anna")["owner"] == 1)
        route = 'route="POST /v1/chats/{id}/messages"'
        expected = {
            'messages_total{result="accepted"}': 2,
            'messages_total{result="duplicate"}': 1,
            'messages_total{result="refused"}': 1,
            f'requests_total{{{route},status="201"}}': 2,
            f'requests_total{{{route},status="404"}}': 1,
            'refused_total{code="not_found"}': 1,
            "send_seconds_count": 2,
            "users_online": 1,
            f'client_connections{{home="{home}"}}': 2,
        }
        metrics = cluster.metrics()
        self.assertEqual({name: metrics[name] for name in expected}, expected)
        for name in ["commit_seconds_sum", "sync_seconds_sum", 'elections_total{group="1"}']:
            self.assertGreater(sum(cluster.metrics(node)[name] for node in range(3)), 0, name)
        for _ in attempts("the messages in another node's history"):
            points = json.loads(cluster.ask("/admin/v1/history?span=60", node=1)[1])["points"]
            if any(point and point["messages"] and point["users"] == 1 for point in points):
                break
        self.assertRegex(cluster.run("clusterctl", "top", "--node", "3").stdout, r"all +[\d.]+ +\d")
        for session in sessions:
            session.close()
        for _ in attempts("no user online"):
            if cluster.metrics()["users_online"] == 0:
                break
        self.assertEqual(cluster.metrics()[f'client_connections{{home="{home}"}}'], 0)

    def test_events_of_all_nodes_are_in_order(self):
        for _ in attempts("events of all nodes"):
            events = self.cluster.control("events", "--limit", "1000")["events"]
            times = [event["time"] for event in events]
            between = [time for time in times if times[0] < time < times[-1]]
            if {event["node"] for event in events} == {1, 2, 3} and len(between) >= 3:
                break
        self.assertEqual(times, sorted(times))
        _, text = self.cluster.ask(f"/admin/v1/events?after={times[0]}&before={times[-1]}&limit=3")
        found = [event["time"] for event in json.loads(text)["events"]]
        self.assertTrue(len(found) == 3 and between[-3] <= found[0] <= found[-1] < times[-1])

    def test_the_token_of_the_page_only_reads_its_paths(self):
        token = self.cluster.control("page")["url"].split("#token=")[1]
        self.assertEqual(self.cluster.ask("/admin/v1/problems", token, node=2)[0], 200)
        self.assertEqual(self.cluster.ask("/admin/v1/problems", "9" + token)[0], 401)
        self.assertEqual(self.cluster.ask("/admin/v1/users/1", token)[0], 401)
        self.assertEqual(self.cluster.ask("/admin/v1/upgrade", token, {"any": 1})[0], 401)

    def test_bad_input_is_named(self):
        for target in ["history?span=0", "history?span=604801", "events?after=x", "events?level=0"]:
            status, text = self.cluster.ask(f"/admin/v1/{target}")
            self.assertEqual(status, 400)
            self.assertIn(re.split("[?=]", target)[1], text)
        for words, text in {
            "explain node_silnet": 'did you mean "node_silent"',
            "events --limit 1001": "--limit 1001",
            "metrics --alerts --dashboard": "exclude each other",
            "upgrade finish --watch": "--watch works only with",
        }.items():
            result = self.cluster.run("clusterctl", *words.split())
            self.assertEqual(result.returncode, 2)
            self.assertIn(text, result.stderr)

    def test_watch_repeats_until_its_reader_leaves(self):
        command = self.cluster.command("clusterctl", "top", "--watch", "--json")
        with subprocess.Popen(command, stdout=subprocess.PIPE) as watch:
            times = [json.loads(watch.stdout.readline())["survey"]["time"] for _ in range(2)]
        self.assertLess(*times)

    @unittest.skipUnless(shutil.which("promtool"), "needs promtool of the package prometheus")
    def test_promtool_accepts_metrics_alerts_and_the_queries_of_the_dashboard(self):
        panels = self.cluster.control("metrics", "--dashboard")["panels"]
        queries = [target["expr"] for panel in panels for target in panel["targets"]]
        rules = [
            {"record": f"query{number}", "expr": query.replace("$__rate_interval", "1m")}
            for number, query in enumerate(queries)
        ]
        for words, text in [
            ("metrics", self.cluster.ask("/metrics")[1]),
            ("rules /dev/stdin", self.cluster.run("clusterctl", "metrics", "--alerts").stdout),
            ("rules /dev/stdin", json.dumps({"groups": [{"name": "panels", "rules": rules}]})),
        ]:
            self.assertIn("rookery_problems", text)
            subprocess.run(["promtool", "check", *words.split()], input=text.encode(), check=True)

    @unittest.skipUnless(shutil.which("promtool"), "needs promtool of the package prometheus")
    def test_an_alert_fires_for_one_dead_cluster_of_two_and_not_for_other_programs(self):
        series = {
            'up{job="dead"}': "1 1 0x20",
            'rookery_build_info{job="dead"}': "1 1 stale",
            'up{job="living"}': "1x22",
            'rookery_build_info{job="living"}': "1x22",
            'up{job="other"}': "0x22",
        }
        self.assert_fires('alertname="RookeryMetricsAbsent"', series, job="dead")

    @unittest.skipUnless(shutil.which("promtool"), "needs promtool of the package prometheus")
    def test_a_critical_alert_fires_while_a_node_is_too_slow(self):
        self.assertIn("nodes_too_slow", self.cluster.metrics())
        series = {
            'rookery_nodes_too_slow{job="slow",instance="n1"}': "0x18 1 1",
            'rookery_nodes_too_slow{job="slow",instance="n2"}': "0x18 1 1",
            'rookery_nodes_too_slow{job="slow",instance="n3"}': "0x20",
            'rookery_nodes_too_slow{job="just_begun"}': "0x19 1",
            'rookery_nodes_too_slow{job="recovered"}': "1x19 0",
            'rookery_nodes_too_slow{job="fast"}': "0x20",
        }
        self.assert_fires('alertname="RookeryNodeTooSlow",severity="critical"', series, job="slow")

    @unittest.skipUnless(shutil.which("promtool"), "needs promtool of the package prometheus")
    def test_a_critical_alert_fires_when_a_warning_has_become_critical(self):
        self.assertIn('critical_problems{code="bucket_failing"}', self.cluster.metrics())
        series = {
            'rookery_critical_problems{job="lost",code="bucket_failing"}': "0x18 1 1",
            'rookery_critical_problems{job="warned",code="bucket_failing"}': "0x20",
            'rookery_critical_problems{job="has_own_rule",code="disk_full"}': "0x18 1 1",
        }
        self.assert_fires('alertname="RookeryProblemCritical",severity="critical"', series, "lost")

    def assert_fires(self, labels, series, job):
        """After 20 minutes of `series`, one alert with these labels fires, and only for `job`."""
        rules = self.cluster.run("clusterctl", "metrics", "--alerts").stdout
        alert = f'ALERTS{{{labels},alertstate="firing"}}'
        fired = {"labels": f'{{job="{job}"}}', "value": 1}
        test = {
            "input_series": [{"series": name, "values": values} for name, values in series.items()],
            "interval": "1m",
            "promql_expr_test": [
                {"expr": f"sum by (job) ({alert})", "eval_time": "20m", "exp_samples": [fired]}
            ],
        }
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "rules.yml").write_text(rules)
            pathlib.Path(folder, "test.yml").write_text(
                json.dumps({"rule_files": ["rules.yml"], "tests": [test]})
            )
            subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=folder, check=True)

    def test_each_event_that_the_manual_names_is_in_the_source(self):
        pattern = r"(?:raft|peering|replication|storage|node|gateway|history|hooks)\.[a-z]+_[a-z_]+"
        manual = "".join(path.read_text() for path in SOURCES.glob("Manual/*.md"))
        source = "".join(path.read_text() for path in SOURCES.glob("**/*.swift"))
        named = set(re.findall(f"`({pattern})`", manual))
        self.assertIn("storage.stopped_writes", named)
        self.assertEqual(named - set(re.findall(f'"({pattern})"', source)), set())

    def test_each_error_of_the_admin_port_is_explained(self):
        codes = self.cluster.control("explain")
        source = "".join(path.read_text() for path in SOURCES.glob("Node/ClusterNode/**/*.swift"))
        sent = set(re.findall(r'(?:code:|GroupRefusal\(|self\.init\()\s*"([a-z_]+)",', source))
        self.assertIn("not_leader", sent)
        self.assertEqual(sent - {code["code"] for code in codes}, set())
