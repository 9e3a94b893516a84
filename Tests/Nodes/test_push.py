"""Real nodes notify stand-ins of Web Push, FCM and APNs, which check each request.

Notifications wait 2 seconds for their readers, so each test serves many phones at once.
"""

import base64
import email.utils
import hmac
import json
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

from harness.nodes import ROOT
from harness.nodes import message as new_draft
from harness.people import server_key

try:
    from harness.push_cluster import PushCluster, wait_for
    from harness.push_server import FLOOD, HANG, HANG_UP, Answer, redirect
    from harness.push_services import FCM, GOOGLE_HOSTS, WebPush, check_aps, check_shape
except ModuleNotFoundError as failure:
    if failure.name not in ["h2", "h11", "http_ece", "jwt", "cryptography"]:
        raise
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

# In every text, so that a search of the log finds any of them.
PRIVATE = "rendezvous"
# What the services' documents ask for. After `dead` and `rejected` a repeat is useless or banned.
OUTCOMES = {
    "webpush": {
        "dead": "BadPath Unregistered",
        "rejected": """BadTtl BadUrgency BadWebPushRequest BadWebPushTopic VapidPkHashMismatch
            Unauthorized MethodNotAllowed PayloadTooLarge""",
        "failed": """BadAuthorizationHeader BadJwtToken BadVapidPublicKey TooManyRequests
            InternalServerError ServiceUnavailable Shutdown""",
    },
    "fcm": {
        "dead": "UNREGISTERED",
        "rejected": "INVALID_ARGUMENT SENDER_ID_MISMATCH THIRD_PARTY_AUTH_ERROR NOT_FOUND",
        "failed": """PERMISSION_DENIED QUOTA_EXCEEDED INTERNAL UNSPECIFIED_ERROR BAD_GATEWAY
            UNAVAILABLE""",
        # With new credentials.
        "delivered": "UNAUTHENTICATED",
    },
    "apns": {
        "dead": "ExpiredToken Unregistered",
        "rejected": """BadCollapseId BadDeviceToken BadExpirationDate BadMessageId BadPriority
            DeviceTokenNotForTopic DuplicateHeaders InvalidPushType MissingDeviceToken PayloadEmpty
            Forbidden BadPath MethodNotAllowed PayloadTooLarge""",
        "failed": """BadTopic MissingTopic TopicDisallowed IdleTimeout BadCertificate
            BadCertificateEnvironment InvalidProviderToken MissingProviderToken
            UnrelatedKeyIdInToken BadEnvironmentKeyIdInToken TooManyProviderTokenUpdates
            TooManyRequests InternalServerError ServiceUnavailable Shutdown""",
        "delivered": "ExpiredProviderToken",
    },
}


class PushCase(unittest.TestCase):
    def use(self, cluster):
        self.cluster, self.services, self.anna = cluster, cluster.services, cluster.anna
        self.addCleanup(self.check_conduct)

    def start(self, **options):
        cluster = self.enterContext(PushCluster(**options))
        cluster.start()
        self.use(cluster)

    def check_conduct(self):
        self.assertEqual(self.services.violations() + self.cluster.hook.violations, [])
        written = self.cluster.log() + self.cluster.push_problems()
        found = [part for part in {PRIVATE, *self.cluster.confidential()} if part in written]
        self.assertEqual(found, [])

    def tried(self, phone):
        """The line of `clusterctl push test` for the phone."""
        return self.cluster.push_test(phone.owner)[1][phone.device]

    def await_problem(self, *words):
        wait_for(words, lambda: all(word in self.cluster.push_problems() for word in words))


class ThreeNodes(PushCase):
    @classmethod
    def setUpClass(cls):
        cls.shared = cls.enterClassContext(PushCluster(3))
        cls.shared.start()

    def setUp(self):
        self.use(self.shared)

    def test_a_message_rings_with_name_title_present_text_and_total(self):
        ben, (browser, android, iphone) = self.cluster.with_all_phones()
        pager = self.cluster.phone(self.cluster.hook, ben)
        chat = ben.group(self.anna, title="Team")
        self.anna.post(chat, f"first {PRIVATE}")
        seq = self.anna.post(chat, f"{PRIVATE} at eight")
        text = f"{PRIVATE} at nine 🌙"
        self.anna.post(chat, text, op="edit", seq=seq)
        ids = {"kind": "message", "user": ben.id, "chat": chat, "seq": seq, "sender": self.anna.id}
        ids |= {"unread_total": 2}
        more = {"name": "Anna", "title": "Team", "time": ben.entries(chat)[seq]["time"]}
        self.assertEqual(browser.await_payload(seq=seq), ids | more | {"text": text})
        alert = {"title": "Team", "body": f"Anna: {text}"}
        message = android.await_payload(seq=seq)
        self.assertEqual(message["notification"], alert)
        self.assertEqual(message["data"], {name: str(value) for name, value in ids.items()})
        self.assertEqual(message["android"]["priority"].lower(), "high")
        aps = {"alert": alert, "sound": "default", "badge": 2, "thread-id": f"chat-{chat}"}
        self.assertEqual(iphone.await_payload(seq=seq), ids | {"aps": aps})

        # The hook gets the token of the other provider, and none of the node's own.
        event = pager.await_attempts()[-1].payload["events"][-1]
        self.assertEqual((event["name"], event["title"]), ("Anna", "Team"))
        self.assertEqual({event["provider"] for event in self.cluster.hook.events()}, {"pager"})
        for service in self.services.providers:
            wait_for("the metric", lambda one=service: self.cluster.count(one, "delivered"))

    def post_and_await(self, chats, phones):
        """Anna posts once for each element. Returns the newest `seq` of each chat."""
        newest = {chat: self.anna.post(chat, PRIVATE) for chat in chats}
        for phone in phones.values():
            for chat, seq in newest.items():
                phone.await_payload(chat=chat, seq=seq)
        return newest

    def test_google_holds_no_notification_back_unless_android_shows_it(self):
        ben = self.cluster.person()
        phones = self.cluster.android_phones(ben)
        # Google throttles from the 21st push on.
        self.post_and_await([ben.group(self.anna) for _ in range(24)], phones)
        for name, phone in phones.items():
            with self.subTest(name):
                delay = max(one.delay_seconds for one in phone.recipient.deliveries)
                self.assertEqual(delay > 0, name == "plain", f"{delay:.0f} s late")

    def test_an_android_phone_that_was_off_hears_of_all_chats_unless_android_shows_them(self):
        ben = self.cluster.person()
        phones = self.cluster.android_phones(ben)
        for phone in phones.values():
            phone.recipient.turn_off()
        chats = [ben.group(self.anna) for _ in range(6)]
        newest = self.post_and_await((chats * 17)[:100], phones)
        for name, phone in phones.items():
            with self.subTest(name):
                self.assertEqual(phone.recipient.deliveries, [])
                phone.recipient.turn_on()
                heard = [one.fields for one in phone.recipient.deliveries]
                if name == "plain":
                    self.assertEqual(len(heard), 1)
                    continue
                self.assertEqual({one["chat"]: int(one["seq"]) for one in heard}, newest)
                self.assertEqual({one["text"] for one in heard}, {PRIVATE})

    def test_a_token_names_its_app_and_may_be_an_installation_id(self):
        ben, fcm, apns = self.cluster.person(), self.services.fcm, self.services.apns
        android = self.cluster.phone(fcm, ben, fcm.new_installation_id(), channel="chats")
        beta = {"environment": "sandbox", "bundle_id": apns.other_topic}
        apps = [{}, beta, {"environment": "sandbox"}, {"bundle_id": apns.other_topic}]
        iphones = [self.cluster.phone(apns, ben, apns.new_token(**app), **app) for app in apps]
        browser = self.cluster.phone(self.services.webpush, ben)
        chat = ben.group(self.anna, sealed=True)
        sealed = base64.b64encode(bytes(2048)).decode()
        draft = {"client_id": new_draft("")["client_id"], "sealed": sealed}
        self.anna.call("POST", f"/v1/chats/{chat}/messages", draft)
        for phone in iphones:
            phone.await_payload(chat=chat, sealed=sealed)
        shown = android.await_payload(chat=chat, sealed=sealed)["android"]["notification"]
        self.assertEqual(shown["channel_id"], "chats")
        self.assertNotIn("sealed", browser.await_payload(chat=chat, type="sealed"))
        status, lines = self.cluster.push_test(ben)
        self.assertEqual(status, 0, lines)
        self.assertLessEqual(beta.items(), lines[iphones[1].device].items())
        body = {"provider": "apns", "token": "ab", "bundle_id": "org.example.other"}
        self.assertEqual(ben.error("PUT", f"/v1/devices/{ben.device}/push", body), "invalid_field")

    def test_long_and_hostile_texts_are_cut_at_a_character(self):
        units = ["a", "ß", "語", "👩‍👩‍👧‍👦", "🇳🇴", "e\u0301"]
        units += ['"\\', "\x01", "\r\n", "\u2028", "</b>%s"]
        cases = []
        for unit in units:
            owner, phones = self.cluster.with_all_phones()
            sender = self.cluster.person(("\\" if unit == '"\\' else "語") * 85)
            chat = owner.group(sender, title='"' * 1024)
            sender.post(chat, PRIVATE + unit * 5000)
            cases += [(unit, phone) for phone in phones]
        for unit, phone in cases:
            with self.subTest(unit=unit, service=phone.service.name):
                kept = phone.shown(phone.await_payload(kind="message")).partition(PRIVATE)[2]
                self.assertEqual(kept[-1], "…")
                self.assertGreater(len(kept), 100)
                self.assertTrue((unit * 5000).startswith(kept[:-1]))
                if unit not in ['"\\', "</b>%s"]:
                    self.assertEqual(len(kept[:-1]) % len(unit), 0)

    def test_a_character_that_is_larger_than_a_payload_and_the_largest_token_ring(self):
        ben, phones = self.cluster.with_all_phones()
        webpush = self.services.webpush
        token = webpush.new_token(path_bytes=4096 - len(webpush.new_token(path_bytes=0)))
        self.assertEqual(len(token), 4096)
        phones.append(self.cluster.phone(webpush, ben, token))
        self.cluster.ring(phones, "e" + "\u0301" * 5000)
        for phone in phones:
            self.assertTrue(phone.shown(phone.await_payload(kind="message")))

    def test_reading_elsewhere_brings_the_total_silently_but_never_by_web_push(self):
        ben, phones = self.cluster.with_all_phones()
        browser, android, iphone = phones
        chats = [ben.group(self.anna) for _ in range(2)]
        seqs = [self.anna.post(chat, PRIVATE) for chat in chats]
        for phone in phones:
            phone.await_attempts(2)
        ben.call("PUT", f"/v1/chats/{chats[0]}/marks", {"read": seqs[0]})
        fields = {"kind": "unread", "chat": chats[0], "read": seqs[0], "unread_total": 1}
        message = android.await_payload(**fields)
        self.assertNotIn("notification", {**message, **message["android"]})
        aps = iphone.await_payload(**fields)["aps"]
        self.assertEqual(aps, {"content-available": 1, "badge": 1})
        # A silent push to the browser would have come before this test.
        self.assertEqual(self.tried(browser)["outcome"], "delivered")
        kinds = [arrival.payload["kind"] for arrival in browser.attempts()]
        self.assertEqual(kinds, ["message", "message", "test"])

    def test_push_test_sends_from_each_node_and_prints_the_answers(self):
        ben, phones = self.cluster.with_all_phones()
        pager = self.cluster.phone(self.cluster.hook, ben)
        status, lines = self.cluster.push_test(ben)
        outcomes = {phone.device: "delivered" for phone in phones} | {pager.device: "hooks"}
        self.assertEqual({device: line["outcome"] for device, line in lines.items()}, outcomes)
        self.assertEqual(status, 0)
        for phone in phones:
            self.assertTrue(phone.shown(phone.await_payload(kind="test", user=ben.id)))
        for node in "123":
            self.services.apns.plan("BadDeviceToken", phones[2].token)
            result = self.cluster.run("clusterctl", "push", "test", ben.name, "--node", node)
            self.assertEqual(result.returncode, 1)
            self.assertRegex(result.stdout, "apns +rejected +status 400, BadDeviceToken")
            self.assertIn(f"n{node}", result.stdout)
            self.assertFalse(any(one in result.stdout for one in self.cluster.confidential()))
        result = self.cluster.run("clusterctl", "push", "test", self.anna.name)
        self.assertEqual(result.returncode, 1)
        self.assertIn("no device with a push token", result.stdout + result.stderr)

    def test_a_subscription_is_refused_unless_its_host_is_allowed(self):
        ben, good = self.cluster.person(), json.loads(self.services.webpush.new_token())
        other = self.enterContext(WebPush(self.services.tls))
        endpoints = [
            other.url, f"https://push.example.test@{other.authority}",
            f"{other.url}/push.example.test", f"{other.url}#.example.test",
            f"{other.url}?.example.test", f"{other.url}\\.example.test", "http://push.example.test",
            "https://example.test", "https://notexample.test", "https://push.example.test:8443",
            "https://push.example.test.other.test", "https://push.example.test/a\r\nTTL: 0",
        ]
        tokens = [json.dumps(good | {"endpoint": f"{endpoint}/w"}) for endpoint in endpoints]
        tokens += ["{", "[]", json.dumps(good | {"keys": good["keys"] | {"auth": "AAAA"}})]
        for token in tokens:
            with self.subTest(token):
                body = {"provider": "webpush", "token": token}
                error = ben.error("PUT", f"/v1/devices/{ben.device}/push", body)
                self.assertEqual(error, "invalid_field")
        self.assertEqual(other.connections_count, 0)

    def test_a_token_cannot_change_the_request(self):
        for token in ["ab/../../moved", "ab?x=1", "ab\r\napns-topic: other"]:
            with self.subTest(token):
                phone = self.cluster.phone(self.services.apns, token=token)
                self.assertEqual(self.tried(phone)["outcome"], "rejected")
        phone = self.cluster.phone(self.services.fcm, token='a","topic":"everybody')
        self.assertEqual(self.tried(phone)["outcome"], "delivered")
        self.assertEqual(len(phone.attempts()), 1)

    def test_each_documented_error_has_its_outcome_and_only_a_dead_token_is_removed(self):
        for service in self.services.providers:
            table = OUTCOMES[service.name]
            outcomes = {error: outcome for outcome in table for error in table[outcome].split()}
            self.assertEqual(outcomes.keys(), service.errors.keys())
            for error, outcome in outcomes.items():
                with self.subTest(service=service.name, error=error):
                    self.check_error(self.cluster.phone(service), error, outcome)

    def check_error(self, phone, error, outcome):
        phone.service.plan(error, phone.token)
        line = self.tried(phone)
        self.assertEqual(line["outcome"], outcome, line)
        credentials = [arrival.credential for arrival in phone.attempts()]
        self.assertEqual(len(credentials), 2 if outcome == "delivered" else 1)
        self.assertEqual(len(credentials), len(set(credentials)))
        answer = phone.service.errors[error]
        if outcome != "delivered":
            self.assertIn(f"status {answer.status}", line["reason"])
            self.assertEqual(error in line["reason"], answer.body != b"" and answer.status != 502)
        wait_for("the token's state", lambda: phone.has_token() == (outcome != "dead"))

    def test_floods_redirects_and_closed_connections_cost_one_notification(self):
        other = self.enterContext(WebPush(self.services.tls))
        answers = [FLOOD, HANG_UP] + [redirect(other.url, status) for status in [301, 307, 308]]
        for service in self.services.providers:
            phone = self.cluster.phone(service)
            # A service may repeat the request in its answer.
            echo = Answer(400, {"reason": phone.token, "error": {"message": phone.token}})
            for answer in [*answers, echo]:
                with self.subTest(service=service.name, answer=answer):
                    # libcurl repeats a request once if a connection that it had kept closes.
                    service.standing = answer
                    line = self.tried(phone)
                    service.standing = None
                    self.assertIn(line["outcome"], ["failed", "rejected"])
                    self.assertRegex(line["reason"], "^.{5,120}$")
                    self.assertNotIn(phone.token[:32], line["reason"])
                    self.assertNotIn("timed out", line["reason"])
                    self.assertEqual(self.tried(phone)["outcome"], "delivered")
        self.assertEqual(other.connections_count, 0)


class Errors(PushCase):
    """These leave problems and pauses behind, so each has a node of its own."""

    def accepted_group(self, *members):
        """A group of Anna. A server key makes it, so each message rings and no join does."""
        body = {"kind": "group", "members": [member.id for member in members]}
        key = server_key(self.cluster, "members")
        return key.call("POST", "/v1/chats", body, {"On-Behalf-Of": self.anna.id})["chat"]

    def test_final_errors_are_not_repeated_and_hold_up_no_other_phone(self):
        self.start()
        phones, misfits = {"dead": [], "rejected": []}, []
        for service in self.services.providers:
            for outcome in phones:
                for error in OUTCOMES[service.name][outcome].split():
                    phones[outcome].append(self.cluster.phone(service))
                    service.plan(error, phones[outcome][-1].token)
                    if error in ["BadDeviceToken", "DeviceTokenNotForTopic", "SENDER_ID_MISMATCH"]:
                        misfits.append(phones[outcome][-1])
        _, healthy = self.cluster.with_all_phones()
        everybody = phones["dead"] + phones["rejected"] + healthy
        chat = self.accepted_group(*{phone.owner.id: phone.owner for phone in everybody}.values())
        first = self.anna.post(chat, PRIVATE)
        for phone in everybody:
            phone.await_attempts()
        for phone in healthy:
            phone.await_payload(seq=first)
        wait_for("no dead token", lambda: not any(one.has_token() for one in phones["dead"]))
        self.await_problem("webpush has rejected", "fcm has rejected", "apns has rejected")
        second = self.anna.post(chat, PRIVATE)
        for phone in [one for one in phones["rejected"] if one not in misfits] + healthy:
            phone.await_payload(seq=second)
            self.assertEqual(len(phone.attempts()), 2)
        self.assertEqual({len(phone.attempts()) for phone in phones["dead"]}, {1})
        for service in self.services.providers:
            for outcome in phones:
                count = len(OUTCOMES[service.name][outcome].split())
                self.assertEqual(self.cluster.count(service, outcome), count)
            # Apple wants one token for at least 20 minutes, and for Web Push for an hour.
            self.assertEqual(len({arrival.credential for arrival in service.arrivals}), 1)
        # A wrong setting could be the cause, so a refused token stays, and only rests.
        self.assertTrue(all(phone.has_token() for phone in misfits))
        self.assertEqual({len(phone.attempts()) for phone in misfits}, {1})
        for event in ["push.rejected", "push.token_removed"]:
            self.cluster.await_line(event)

    def test_the_node_waits_as_told(self):
        self.start()
        webpush, fcm, apns = self.services.providers
        date = int(time.time()) + 10
        until_date = email.utils.formatdate(date, usegmt=True)
        # The service, its answer, and the least wait in seconds.
        short = [
            (webpush, webpush.errors["TooManyRequests"].after(4), 4),
            (webpush, "InternalServerError", 0.9),
            (fcm, fcm.errors["UNAVAILABLE"].after(11), 11),
            (apns, "TooManyRequests", 1),
            (self.cluster.hook, Answer(429).after(5), 5),
        ]
        long = [(fcm, "QUOTA_EXCEEDED", 60), (apns, "InternalServerError", 900)]
        dated = (webpush, webpush.errors["TooManyRequests"].after(until_date), None)
        phones = [self.cluster.phone(service) for service, _, _ in [*short, *long, dated]]
        for phone, (service, answer, _) in zip(phones, [*short, *long, dated], strict=True):
            service.plan(answer, phone.token)
        ben, healthy = self.cluster.with_all_phones()
        chat = self.accepted_group(ben, *(phone.owner for phone in phones))
        self.anna.post(chat, PRIVATE)
        for phone, (service, _, seconds) in zip(phones, short, strict=False):
            with self.subTest(service=service.name, seconds=seconds):
                first, second = phone.await_attempts(2)
                self.assertGreaterEqual(second.time - first.time, seconds)
                self.assertTrue(second.is_accepted)
        repeat = phones[-1].await_attempts(2)[1]
        self.assertGreaterEqual(repeat.time + time.time() - time.monotonic(), date - 0.1)
        # The phones that still wait hold up no other member.
        seq = self.anna.post(chat, PRIVATE)
        for phone in healthy:
            phone.await_payload(seq=seq)
        over_quota, iphone = phones[len(short) : -1]
        first, *repeats = over_quota.await_attempts()
        self.assertEqual([one for one in repeats if one.time < first.time + 60], [])
        # Apple's wait is for one payload, so the phone gets the next message at once.
        iphone.await_payload(seq=seq)
        self.assertEqual([one.payload["seq"] for one in iphone.attempts()[1:]], [seq])
        self.assertTrue(all(phone.has_token() for phone in phones))
        self.assertEqual(self.cluster.count(webpush, "failed"), 3)

    def test_credentials_are_renewed_and_a_hook_can_call_a_token_dead(self):
        self.start()
        self.services.accounts.lifetime_seconds = 4
        _, (_, android, iphone) = self.cluster.with_all_phones()
        pager = self.cluster.phone(self.cluster.hook)
        self.services.fcm.plan("UNAUTHENTICATED")
        self.services.apns.plan("ExpiredProviderToken")
        for _ in range(2):
            self.cluster.hook.plan(Answer(410), pager.token)
        self.cluster.ring([android, pager], PRIVATE)
        for phone in [android, iphone]:
            refused, accepted = phone.await_attempts(2)
            self.assertNotEqual(refused.credential, accepted.credential)
            self.assertTrue(accepted.is_accepted)
        wait_for("no dead token", lambda: not pager.has_token())
        self.assertEqual(len(pager.attempts()), 2)

        # The stand-in calls it a violation if an access token is used after its time.
        def uses_a_third_token():
            self.assertEqual(self.tried(android)["outcome"], "delivered")
            return len({arrival.credential for arrival in android.attempts()}) > 2

        wait_for("a third access token", uses_a_third_token)

    def test_a_service_that_hangs_or_refuses_the_key_costs_only_its_own_notifications(self):
        self.start(has_two_hosts=True)
        services, other_host = self.services, self.cluster.other_host
        services.webpush.standing = HANG
        services.accounts.standing = "invalid_grant"
        services.apns.standing = "InvalidProviderToken"
        ben, stuck = self.cluster.with_all_phones()
        browser = self.cluster.phone(other_host, ben)
        pager = self.cluster.phone(self.cluster.hook, ben)
        chat = ben.direct(self.anna)
        for count in [1, 2]:
            seq = self.anna.post(chat, f"{PRIVATE} {count}")
            browser.await_payload(seq=seq)
            pager.await_attempts(count)
        with self.subTest("both came while the first request still hung"):
            self.assertEqual(self.cluster.count(services.webpush, "failed"), 0)
        self.await_problem("invalid_grant", "InvalidProviderToken")
        services.accounts.standing = services.apns.standing = None
        self.await_problem(f"webpush at {services.webpush.authority}")
        self.assertRegex(self.cluster.push_problems(), "(?i)time|no answer")
        self.assertNotIn(other_host.authority, self.cluster.push_problems())
        services.webpush.standing = None
        for phone in stuck:
            phone.await_payload(seq=seq)
        wait_for("no problem", lambda: not self.cluster.push_problems())
        self.assertEqual(len(browser.attempts()), 2)
        for event in ["push.failed", "push.recovered"]:
            self.cluster.await_line(event)

    def test_the_assertion_does_not_follow_a_redirect(self):
        self.start()
        other = self.enterContext(WebPush(self.services.tls))
        self.services.accounts.standing = redirect(other.url)
        line = self.tried(self.cluster.phone(self.services.fcm))
        self.assertEqual(line["outcome"], "failed")
        self.assertIn("status 307", line["reason"])
        self.assertEqual(other.connections_count, 0)


class Settings(PushCase):
    def test_an_operator_can_leave_texts_out(self):
        self.start(is_plain=True, texts=False)
        _, phones = self.cluster.with_all_phones()
        self.cluster.ring(phones, PRIVATE)
        for phone in phones:
            payload = json.dumps(phone.await_payload(kind="message"))
            self.assertIn("Anna", payload)
            self.assertNotIn(PRIVATE, payload)

    def test_nothing_goes_to_a_service_with_an_unknown_certificate(self):
        cluster = self.enterContext(PushCluster())
        cluster.trust_another_authority()
        cluster.start()
        self.use(cluster)
        status, lines = cluster.push_test(cluster.with_all_phones()[0])
        self.assertEqual((status, len(lines)), (1, 3))
        for line in lines.values():
            self.assertEqual(line["outcome"], "failed")
            self.assertIn("certificate", line["reason"])
        self.assertEqual([service.arrivals for service in self.services.all], [[]] * 4)

    def test_a_missing_library_stops_only_a_node_that_needs_it(self):
        cluster = self.enterContext(PushCluster())
        folder = cluster.folder / "libraries"
        folder.mkdir()
        environment = cluster.environment(0) | {"LD_LIBRARY_PATH": str(folder)}
        # An empty file of its name hides the system's library.
        for library in ["libcurl.so.4", "libcrypto.so.3"]:
            with self.subTest(library):
                (folder / library).touch()
                if library.startswith("libcrypto"):
                    # The libssl of conda-forge would load the libcrypto of its own folder.
                    (folder / "libssl.so.3").touch()
                command = cluster.command("chatnode", "--node", "1")
                result = subprocess.run(
                    command, env=environment, capture_output=True, text=True, timeout=60
                )
                self.assertEqual(result.returncode, 78)
                self.assertRegex(result.stderr, f"{library}.*install")
        del cluster.settings["push"]
        cluster.save()
        # Every node needs OpenSSL.
        result = subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=60
        )
        self.assertEqual(result.returncode, 78)
        self.assertIn("install OpenSSL", result.stderr)
        for library in ["libcrypto.so.3", "libssl.so.3"]:
            (folder / library).unlink()
        cluster.environment = lambda node: environment
        cluster.start()
        self.assertEqual(cluster.anna.call("GET", "/v1/push"), {"providers": []})
        # Every node needs zlib.
        (folder / "libz.so.1").touch()
        result = subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=60
        )
        self.assertEqual(result.returncode, 78)
        self.assertRegex(result.stderr, "libz.so.1.*install")


class Example(unittest.TestCase):
    def test_the_example_prints_what_the_services_take_whatever_the_other_events_are(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "secret").write_text("key")
        command = [sys.executable, ROOT / "scripts/push-example", folder / "secret", "0"]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        example = self.enterContext(subprocess.Popen(command, text=True, **pipes))
        self.addCleanup(example.kill)
        url = f"http://127.0.0.1:{example.stdout.readline().split()[-1]}/"
        entry = {"chat": "1", "seq": 2, "from": "3", "text": "🌙" * 1024}
        event = {"event": "1-2-3", "kind": "notify", "token": "ab", "entry": entry}
        event |= {"name": "🌙" * 64, "title": "🌙" * 256, "unread_total": 1}
        events = [event | {"provider": "fcm", "entry": entry | {"deleted": True}}, event]
        events += [event | {"provider": name} for name in ["apns", "fcm", "webpush"]]
        chrome = json.dumps({"endpoint": f"https://{GOOGLE_HOSTS[0]}/a"})
        events.append(event | {"provider": "webpush", "token": chrome})
        events.append(event | {"provider": "fcm", "data_only": True})
        body, now = json.dumps({"events": events}), int(time.time())
        code = hmac.new(b"key", f"{now}.{body}".encode(), "sha256").hexdigest()
        request = urllib.request.Request(url, body.encode(), {"Rookery-Signature": f"{now}.{code}"})
        with urllib.request.urlopen(request, timeout=60) as answer:
            self.assertEqual(answer.status, 204)
        apple, google, web = (json.loads(example.stdout.readline()[6:]) for _ in range(3))
        chrome, data_only = (json.loads(example.stdout.readline()[6:]) for _ in range(2))
        self.assertNotIn("Topic", chrome["headers"])
        FCM.check_content(data_only["message"])
        self.assertIsNone(FCM.for_android(data_only["message"]).collapse_key)
        check_aps(apple["headers"], apple["body"])
        self.assertIn("apns-topic", apple["headers"])
        check_shape(google["message"], FCM.message, "INVALID_ARGUMENT")
        FCM.check_content(google["message"])
        self.assertEqual(len(web["headers"]["Topic"]) % 4, 0)
        for body in [apple["body"], web["body"]]:
            self.assertLess(len(json.dumps(body)), 3993)
        self.assertIn("skipped event", example.stderr.readline())
