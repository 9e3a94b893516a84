"""Requests to push services, hooks, issuers and buckets pass an outgoing proxy."""

import unittest

from harness.bucket import MockBucket

try:
    from harness.outgoing import PASSWORD, MockProxy, ProxiedCluster, far
except ModuleNotFoundError as failure:
    if failure.name not in ["h2", "h11", "http_ece", "jwt", "cryptography"]:
        raise
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure


class OutgoingProxy(unittest.TestCase):
    def setUp(self):
        self.proxy = self.enterContext(MockProxy())
        self.cluster = self.enterContext(ProxiedCluster(self.proxy.port))
        environment = self.enterContext(MockBucket()).environment
        self.bucket = {name: far(text) for name, text in environment.items()}

    def test_every_kind_of_request_passes_it(self):
        self.cluster.start()
        self.cluster.use_every_server()
        self.cluster.back_up_and_check(self.bucket)

    def test_plain_text_goes_to_no_name_behind_it(self):
        self.cluster.settings["trustedNetworks"] = []
        self.cluster.save()
        errors = self.cluster.use_bucket(self.bucket, "backups").stderr
        self.assertRegex(errors, r'no plain text by proxy to far\.test: .*https.*"direct"')

    def test_failures_name_their_cause(self):
        self.cluster.trust_another_authority()
        self.cluster.start()
        owner, phones = self.cluster.with_all_phones()
        self.its_refusal_is_no_answer_of_the_server(owner, phones)
        self.certificates_are_checked_in_the_tunnel(owner, phones)
        self.a_bucket_is_not_asked_again_in_vain()
        self.assertNotIn(PASSWORD, self.cluster.log())

    def its_refusal_is_no_answer_of_the_server(self, owner, phones):
        # From a push service, this status would remove the device.
        self.proxy.refusal = b"HTTP/1.1 410 Gone\r\nContent-Length: 0\r\n\r\n"
        for reason in self.cluster.reasons_of_push_test(owner, phones):
            self.assertIn("the proxy refused the connection: status 410", reason)
        self.proxy.refusal = None

    def certificates_are_checked_in_the_tunnel(self, owner, phones):
        for reason in self.cluster.reasons_of_push_test(owner, phones):
            self.assertRegex(reason, "certificate.*through the proxy")

    def a_bucket_is_not_asked_again_in_vain(self):
        untrusted = self.bucket | {"AWS_ENDPOINT_URL": self.cluster.app.url}
        for password, cause in (PASSWORD, "SSL_CERT_FILE"), ("wrong", "refused the log-in"):
            self.cluster.set_password(password)
            errors = self.cluster.use_bucket(untrusted, "backups").stderr
            self.assertIn(cause, errors)
            self.assertNotIn("attempts", errors)


if __name__ == "__main__":
    unittest.main()
