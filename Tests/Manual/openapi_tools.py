"""The tools of others on /openapi.json and a cluster. `scripts/test openapi` runs this."""

import json
import os
import pathlib
import subprocess
import unittest
from collections import Counter

from manual import url
from scene import AppCluster, Caller

# The other checks demand that a schema alone decides whether a request is accepted.
CHECKS = """not_a_server_error status_code_conformance content_type_conformance
    response_headers_conformance response_schema_conformance""".split()
# Only described methods. A node answers TRACE with 501, as RFC 9110 section 9.1 recommends for a
# method that is not implemented, and Schemathesis would count that as a server error.
SETTINGS = "[phases.coverage]\nunexpected-methods = []\n"


class Tools(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(AppCluster(int(os.environ.get("ROOKERY_NODES", "3"))))
        cls.access = cls.cluster.open()
        cls.call = Caller(**cls.access)

    def test_the_validator_accepts_the_description(self) -> None:
        from openapi_spec_validator import OpenAPIV31SpecValidator, validate_url

        validate_url(f"{url(self.cluster)}/openapi.json", cls=OpenAPIV31SpecValidator)

    def test_schemathesis_finds_no_answer_outside_the_description(self) -> None:
        description = self.call.description
        # So the push tokens that it invents go only to the hook of this test.
        self.assertEqual(self.call(self.call.key, "GET /v1/push")["providers"], [])
        self.assertEqual(self.run_schemathesis(), 0)
        self.assertEqual({process.poll() for process in self.cluster.running.values()}, {None})
        lines = (self.cluster.folder / "answers").read_text().splitlines()
        answers = [tuple(json.loads(line)) for line in lines]
        successes = Counter(route for route, status, _ in answers if status < 300)
        print("statuses:", sorted(Counter(status for _, status, _ in answers).items()))
        print(f"calls that succeeded: {len(successes)} of {len(description.operations)}")
        print("fewest successes:", successes.most_common()[-5:])
        print("events at the hook:", len(self.call.events()))
        for route, status, code in set(answers):
            self.assertIn(code, description.response(route, status).get("x-codes", [code]), route)
        self.call.check_hook_requests()
        self.assertEqual(description.operations.keys() - successes.keys(), set())

    def run_schemathesis(self) -> int:
        folder = self.cluster.folder
        (folder / "closed.json").write_text(json.dumps(self.call.description.document))
        (folder / "access.json").write_text(json.dumps(self.access))
        (folder / "schemathesis.toml").write_text(SETTINGS)
        command = ["schemathesis", "run", "closed.json", "--url", url(self.cluster)]
        command += ["--checks", ",".join(CHECKS), "--phases", "coverage,fuzzing"]
        command += ["--max-examples", os.environ.get("ROOKERY_EXAMPLES", "50")]
        command += ["--suppress-health-check", "all", "--request-timeout", "60", "--no-shrink"]
        if seed := os.environ.get("ROOKERY_SEED"):
            command += ["--seed", seed]
        environment = os.environ | {
            "SCHEMATHESIS_HOOKS": "fitted_requests",
            "PYTHONPATH": str(pathlib.Path(__file__).resolve().parent),
            "PYTHONDONTWRITEBYTECODE": "1",
        }
        return subprocess.run(command, cwd=folder, env=environment).returncode
