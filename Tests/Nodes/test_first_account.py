"""The first account of a cluster whose file says nothing about accounts."""

import http.client
import json
import re
import unittest
from contextlib import closing

from harness.nodes import PASSWORD, Cluster


class FirstAccount(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(shards=1))
        self.cluster.settings["accounts"] = {"passwordHashCost": 1}
        self.cluster.nodes[0]["clientURL"] = "http://n1.chat.example:8081"
        self.cluster.save()

    def call(self, line, **body):
        with closing(http.client.HTTPConnection(*self.cluster.address("client"), 60)) as node:
            node.request(*line.split(), json.dumps(body))
            response = node.getresponse()
            return response.status, json.load(response)

    def create(self, *words):
        return self.cluster.run("clusterctl", "user", "create", *words)

    def test_only_the_operator_makes_it_and_a_repeat_changes_nothing(self):
        self.cluster.start()
        anna = {"name": "anna", "password": PASSWORD}
        status, refusal = self.call("POST /v1/users", **anna)
        self.assertEqual((status, refusal["code"]), (403, "not_allowed"))
        self.assertRegex(refusal["message"], "clusterctl user create.*accounts.openRegistration")

        said = self.create("anna", "--display-name", "Anna Berg").stdout
        self.assertIn("ssh -L 8081:n1.chat.example:8081 n1.chat.example\n", said)
        code = re.search(r"http://localhost:8081/#reset=(.*)&name=anna", said)[1]
        self.assertEqual(self.call("POST /v1/sessions", **anna)[0], 401)
        self.assertEqual(self.call("PUT /v1/passwords", code=code, **anna)[0], 200)

        again = self.cluster.order("user", "create", "anna", "--display-name", "Another")
        shown = self.cluster.order("user", "show", "anna")
        self.assertEqual(again, {"user": shown["user"], "name": "anna", "created": False})
        self.assertEqual(shown["display_name"], "Anna Berg")
        self.assertEqual(self.call("POST /v1/sessions", **anna)[0], 201)

        ben = self.cluster.order("user", "create", "ben", "--email", "ben@mail.example")
        self.assertIn(ben["code"], ben["link"])
        self.assertEqual(self.create("no name").returncode, 1)
        self.assertEqual(self.create("cleo", "--email", "no address").returncode, 2)

    def test_config_check_names_retired_keys(self):
        def check():
            self.cluster.save()
            file = self.cluster.folder / "cluster.json5"
            return self.cluster.run("clusterctl", "config", "check", file)

        self.assertNotIn("remove", check().stderr)
        self.cluster.settings["accounts"]["strict"] = True
        self.cluster.settings["tls"] = {"certificate": "a", "key": "b", "required": []}
        result = check()
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertRegex(result.stderr, '"strict" in "accounts" counts only on .*0.9: remove it')
        self.assertRegex(result.stderr, '"required" in "tls" counts only until.*remove it')
        self.cluster.settings["accounts"]["strict"] = False
        result = check()
        self.assertEqual(result.returncode, 1)
        self.assertIn("accounts are always strict", result.stderr)
