"""A node sends mail to aiosmtpd over TLS, also while that server refuses or hangs."""

import http.client
import json
import unittest
import urllib.parse
from contextlib import closing

from harness.mail import SECRET, SENDER, Mail, MailCluster
from harness.nodes import attempts


def code_of(mail: Mail) -> str:
    return urllib.parse.parse_qs(urllib.parse.urlsplit(mail.link).fragment)["reset"][0]


class Mails(unittest.TestCase):
    """The steps share one node."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(MailCluster(shards=1))
        self.server = self.cluster.mail
        self.cluster.start()
        people = self.cluster.folder / "people.csv"
        people.write_text("name,email\nanna,Anna@app.example\nben,ben@app.example\n")
        self.cluster.run("clusterctl", "user", "import", people).check_returncode()

    def passwords(self, method: str, **body: str) -> int:
        with closing(http.client.HTTPConnection(*self.cluster.address("client"), 60)) as node:
            node.request(method, "/v1/passwords", json.dumps(body))
            return node.getresponse().status

    def try_mail(self, address: str) -> tuple[int, dict]:
        result = self.cluster.run("clusterctl", "mail", "test", address, "--json")
        return result.returncode, json.loads(result.stdout)

    def await_problem(self, is_expected: bool) -> str:
        for _ in attempts("a change of mail_failing"):
            problems = self.cluster.control("problems")
            causes = "".join(one["what"] for one in problems if one["code"] == "mail_failing")
            if bool(causes) == is_expected:
                break
        return causes

    def test_a_day_with_a_mail_server(self) -> None:
        self.a_refusal_is_final_and_a_problem()
        self.a_test_mail_arrives_and_ends_the_problem()
        self.a_mail_suits_a_strict_server()
        self.a_reset_code_waits_for_a_busy_server()
        self.a_server_that_hangs_costs_only_its_mails()

    def a_refusal_is_final_and_a_problem(self) -> None:
        self.server.reply = "554 5.7.1 No \x1b[31m" + SECRET + " {text}"
        self.assertEqual(self.passwords("POST", name="ben"), 200)
        code = code_of(self.server.refused.get(timeout=60))
        cause = self.await_problem(True)
        self.assertIn("status 554 5.7.1 No ?[31m*** Somebody", cause)
        self.cluster.await_line("the mail server refused it: status 554")
        for secret in [code[:8], SECRET]:
            self.assertNotIn(secret, cause + self.cluster.log())
        status, report = self.try_mail("ops@app.example")
        self.assertEqual((status, report["outcome"]), (1, "rejected"))
        self.server.refused.get(timeout=60)

    def a_test_mail_arrives_and_ends_the_problem(self) -> None:
        self.server.reply = "250 OK"
        status, report = self.try_mail("jörg@app.example")
        self.assertEqual((status, report["outcome"]), (0, "accepted"))
        mail = self.server.next("jörg@app.example", "Test mail")
        self.assertEqual((mail.sender, "SMTPUTF8" in mail.options), (SENDER, True))
        self.await_problem(False)
        self.assertEqual(self.cluster.run("clusterctl", "mail", "test", "a@b,c").returncode, 2)

    def a_mail_suits_a_strict_server(self) -> None:
        self.assertEqual(self.try_mail("ops@Bücher.example")[0], 0)
        mail = self.server.accepted.get(timeout=60)
        self.assertEqual(mail.recipients, ["ops@xn--bcher-kva.example"])
        self.assertTrue(mail.content.isascii())
        self.assertNotIn("SMTPUTF8", mail.options)
        self.assertEqual(mail.greeting, "rookery.example")

    def a_reset_code_waits_for_a_busy_server(self) -> None:
        self.server.reply = "451 4.3.0 Try again later"
        self.assertEqual(self.passwords("POST", name="anna"), 200)
        first = self.server.refused.get(timeout=60)
        self.server.reply = "250 OK"
        mail = self.server.next("Anna@app.example", "Reset your password")
        self.assertEqual((mail.content, mail.message.defects), (first.content, []))
        self.assertIsNotNone(mail.message["Date"].datetime)
        self.code = code_of(mail)

    def a_server_that_hangs_costs_only_its_mails(self) -> None:
        self.server.reply = None
        for _ in range(2):
            self.assertEqual(self.passwords("POST", name="ben"), 200)
            self.server.refused.get(timeout=60)
        status = self.passwords("PUT", name="anna", code=self.code, password="a long way home")
        self.assertEqual(status, 200)
        # A mail is given up only after two minutes.
        self.cluster.stop(0, seconds=15)


if __name__ == "__main__":
    unittest.main()
