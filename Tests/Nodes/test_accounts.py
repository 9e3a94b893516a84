"""Log-ins, proof, addresses, the second factor and outside identities, as users meet them."""

import contextlib
import http.server
import itertools
import json
import queue
import secrets
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any, ClassVar

from harness.apps import Hook
from harness.mail import MailCluster
from harness.nodes import PASSWORD, ROOT, Cluster, attempts
from harness.people import Caller, Device, server_key

sys.path.insert(0, str(ROOT / ".build/python"))
try:
    import jwt
    import pyotp
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ed25519
except ModuleNotFoundError as failure:
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

JSON = dict[str, Any]
ME, NEW_PASSWORD = "/v1/users/me", "battery staple"
KEY = ed25519.Ed25519PrivateKey.generate()
NUMBERS = itertools.count(1)
# Outcomes of calls: the code of an error, and its field.
DONE, ENDED, WRONG = "", "unauthenticated", "wrong_credentials"
NO_PROOF, WRONG_OTP, WRONG_CODE = "not_allowed password", f"{WRONG} otp", f"{WRONG} code"


class App(http.server.ThreadingHTTPServer):
    """The hook. It remembers all events."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Hook)
        self.posts: queue.Queue[tuple[str, bytes]] = queue.Queue()
        self.unread: list[JSON] = []
        # What no log may have: the codes of the events, and what tests add.
        self.secrets = {PASSWORD, NEW_PASSWORD}
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()

    def hooks(self, *events: str) -> list[JSON]:
        return [{"name": "app", "url": f"http://127.0.0.1:{self.server_port}/", "events": events}]

    def take(self, **fields: str) -> JSON:
        """Waits for an event with these fields that it has not returned yet."""
        while not (found := [each for each in self.unread if fields.items() <= each.items()]):
            events = json.loads(self.posts.get(timeout=60)[1])["events"]
            self.secrets |= {event["code"] for event in events if "code" in event}
            self.unread += events
        self.unread.remove(found[0])
        return found[0]


class Client(Caller):
    """One log-in at most. Clients take the nodes in turn, and each has an address of its own."""

    def __init__(self, cluster: Cluster) -> None:
        number = next(NUMBERS)
        super().__init__(cluster, number % len(cluster.nodes))
        self.ip = f"127.1.{number // 256}.{number % 256}"

    def attempt(self, method: str, path: str, body: Any = None, headers: Any = ()) -> Any:
        return super().attempt(method, path, body, dict(headers) | {"X-Forwarded-For": self.ip})

    def outcome(self, line: str, **body: Any) -> str:
        status, answer = self.attempt(*line.split(), body or None)
        return f"{answer['code']} {answer.get('field', '')}".strip() if status >= 400 else DONE

    def do(self, line: str, **body: Any) -> JSON:
        return self.call(*line.split(), body or None)

    def renew(self) -> "Client":
        """After a refresh, the log-in is no proof any more."""
        answer = self.do("POST /v1/sessions/refresh", refresh=self.refresh)
        self.token, self.refresh = answer["token"], answer["refresh"]
        return self

    def me(self) -> JSON:
        return self.do(f"GET {ME}")

    def log_ins(self) -> list[JSON]:
        return self.do("GET /v1/sessions")["sessions"]


class Case(unittest.TestCase):
    """What users do, and what they check."""

    cluster: ClassVar[Cluster]
    app: ClassVar[App]

    def tearDown(self) -> None:
        log = self.cluster.log()
        self.assertEqual([secret for secret in self.app.secrets if secret in log], [])

    def anybody(self) -> Client:
        return Client(self.cluster)

    def open(self, **body: Any) -> Client:
        client = self.anybody()
        answer = client.do("POST /v1/sessions", **body)
        client.token, client.refresh = answer["token"], answer["refresh"]
        client.id, client.device = answer["user"], answer["device"]
        client.name = body.get("name")
        self.app.secrets |= {client.token, client.refresh}
        return client

    def log_in(self, name: str, password: str = PASSWORD, **more: str) -> Client:
        return self.open(name=name, password=password, **more)

    def try_log_in(self, name: str, password: str = PASSWORD, **more: str) -> str:
        return self.anybody().outcome("POST /v1/sessions", name=name, password=password, **more)

    def register(self, **profile: str) -> Client:
        name = f"person{next(NUMBERS)}x"
        self.anybody().do("POST /v1/users", name=name, password=PASSWORD, **profile)
        return self.log_in(name)

    def reset_event(self, user: Client, name: str = "") -> JSON:
        self.assertEqual(self.anybody().do("POST /v1/passwords", name=name or user.name), {})
        return self.app.take(kind="password_reset", user=user.id)

    def reset(self, name: str, code: str) -> str:
        body = {"name": name, "code": code, "password": NEW_PASSWORD}
        return self.anybody().outcome("PUT /v1/passwords", **body)

    def assert_ended(self, *clients: Client) -> None:
        for client in clients:
            self.assertEqual(client.outcome(f"GET {ME}"), ENDED)
            refreshed = client.outcome("POST /v1/sessions/refresh", refresh=client.refresh)
            self.assertEqual(refreshed, ENDED)

    def assert_closed(self, socket: Device) -> None:
        self.assertRaisesRegex(AssertionError, "closed the socket", socket.until, op="none")


def id_token(subject: str, iss: str = "work", **claims: Any) -> str:
    now = int(time.time())
    usual = {"aud": "chat", "iat": now, "exp": now + 300, "jti": secrets.token_hex(4)}
    return jwt.encode(usual | {"iss": iss, "sub": subject} | claims, KEY, "EdDSA")


def new_address() -> str:
    return f"Box{next(NUMBERS)}@app.example"


class Accounts(Case):
    """One node with the default settings."""

    size = 1

    @classmethod
    def setUpClass(cls) -> None:
        cls.app = cls.enterClassContext(App())
        issuers = [
            {"name": name, "iss": name, "aud": "chat", "keys": "id.pem"}
            for name in ["work", "club"]
        ]
        cluster = MailCluster(
            cls.size,
            shards=1,
            accounts={"passwordHashCost": 1, "issuers": issuers},
            gateway={"proxiesCount": 1},
            controller={"stepMilliseconds": 100},
            hooks=cls.app.hooks("password_reset", "email_confirmation", "account"),
        )
        cls.cluster = cls.enterClassContext(cluster)
        form = serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
        (cluster.folder / "id.pem").write_bytes(KEY.public_key().public_bytes(*form))
        cluster.start()

    def confirm(self, user: Client, address: str) -> str:
        event = self.app.take(kind="email_confirmation", user=user.id, email=address)
        return user.outcome(f"PUT {ME}/email", code=event["code"])

    def with_address(self) -> tuple[Client, str]:
        address = new_address()
        user = self.register(email=address)
        self.assertEqual(self.confirm(user, address), DONE)
        return user, address

    def turn_on_factor(self, user: Client) -> tuple[list[str], list[str]]:
        """Returns the codes of this step, of the next and of a far one, and the recovery codes.

        The first code is used up. The second works, also if the step ends meanwhile.
        """
        begun = user.do(f"POST {ME}/totp", password=PASSWORD)
        app, now = pyotp.parse_uri(begun["uri"]), int(time.time())
        self.assertEqual((app.secret, app.name), (begun["secret"], user.name))
        timed = [app.at(now + seconds) for seconds in [0, 30, 300]]
        self.assertEqual(user.outcome(f"PUT {ME}/totp", otp=timed[2], password=PASSWORD), WRONG_OTP)
        recovery = user.do(f"PUT {ME}/totp", otp=timed[0], password=PASSWORD)["recovery_codes"]
        self.app.secrets |= {app.secret, *recovery}
        return timed, recovery

    # Log-ins

    # Source: OWASP ASVS 5.0 §7.4.1, §7.5.2.
    def test_log_ins_are_listed_announced_and_ended(self) -> None:
        anna = self.register().renew()
        socket = Device(anna)
        twin, phone = self.log_in(anna.name, device=anna.device), self.log_in(anna.name)
        twin_socket = Device(twin)
        socket.until(op="account", change="login")
        self.app.take(kind="account", user=anna.id, change="login", ip=twin.ip)
        self.assertEqual(anna.do("GET /v1/chats")["account_version"], 3)
        rows = {row["ip"]: row for row in anna.log_ins()}
        seen = {
            ip: (row["device"], "current" in row, "refreshed" in row) for ip, row in rows.items()
        }
        others = {each.ip: (each.device, False, False) for each in [twin, phone]}
        self.assertEqual(seen, {anna.ip: (anna.device, True, True)} | others)

        end = f"DELETE /v1/sessions/{rows[twin.ip]['login']}"
        self.assertEqual(self.register().outcome(end), "not_found")
        anna.do(end, password=PASSWORD)
        self.assert_ended(twin)
        self.assert_closed(twin_socket)
        self.assertEqual(anna.outcome(end, password=PASSWORD), "not_found")
        anna.do("DELETE /v1/sessions/others", password=PASSWORD)
        self.assert_ended(phone)
        self.assertEqual(socket.ask(op="sync")["op"], "ok")
        self.assertEqual(len(anna.log_ins()), 1)
        anna.do("DELETE /v1/sessions/current")
        self.assert_ended(anna)

    # Source: OWASP ASVS 5.0 §7.1.2, §7.2.2.
    def test_a_ninth_log_in_on_a_device_ends_the_least_recently_used(self) -> None:
        first = self.register()
        later = [self.log_in(first.name, device=first.device) for _ in range(8)]
        self.assertEqual(len({client.token for client in [first, *later]}), 9)
        self.assert_ended(first)
        self.assertEqual(len(later[0].log_ins()), 8)

    def test_a_copied_refresh_token_ends_only_its_log_in(self) -> None:
        anna = self.register()
        twin, copied = self.log_in(anna.name, device=anna.device), anna.refresh
        anna.renew().renew()
        self.assertEqual(anna.outcome("POST /v1/sessions/refresh", refresh=copied), ENDED)
        self.assert_ended(anna)
        twin.renew()

    # Source: OWASP ASVS 5.0 §7.4.2, §7.4.5.
    def test_the_operator_and_a_deletion_end_log_ins(self) -> None:
        for command in ["revoke", "disable"]:
            anna = self.register()
            socket = Device(anna)
            self.cluster.order("user", command, anna.name)
            self.assertNotEqual(anna.outcome(f"GET {ME}"), DONE)
            self.assert_closed(socket)
        ben = self.register()
        phone = self.log_in(ben.name)
        ben.do(f"DELETE {ME}", password=PASSWORD)
        self.assertEqual(phone.outcome(f"GET {ME}"), ENDED)
        cleo = self.register()
        self.cluster.order("token", "void")
        self.assert_ended(cleo)

    # Passwords and proof

    # Source: OWASP ASVS 5.0 §6.2.2, §6.2.3, §7.4.3.
    def test_a_new_password_ends_a_log_in_on_the_same_device(self) -> None:
        anna = self.register().renew()
        thief = self.log_in(anna.name, device=anna.device)
        socket = Device(thief)
        thief.do(f"PUT /v1/devices/{anna.device}/push", provider="own", token="the thief's")
        change = f"PUT {ME}/password"
        self.assertEqual(anna.outcome(change, new=NEW_PASSWORD), "invalid_field old")
        self.assertEqual(anna.outcome(change, old="a guess", new=NEW_PASSWORD), WRONG)
        anna.do(change, old=PASSWORD, new=NEW_PASSWORD)
        self.assert_ended(thief)
        self.assert_closed(socket)
        [device] = anna.renew().do("GET /v1/devices")["devices"]
        self.assertNotIn("push", device)
        self.app.take(kind="account", user=anna.id, change="password")
        self.assertEqual(self.try_log_in(anna.name), WRONG)
        self.log_in(anna.name, NEW_PASSWORD)

    # Source: OWASP ASVS 5.0 §6.2.5, §6.2.8, §6.2.9.
    def test_passwords_are_free_in_form_and_compared_exactly(self) -> None:
        anna, old = self.register(), PASSWORD
        for new in ["80417395", "ξένος 🐦 words", "long and lower " * 8]:
            anna.do(f"PUT {ME}/password", old=old, new=new)
            old = new
        for guess in [old[:72], old.strip(), old.upper()]:
            self.assertEqual(self.try_log_in(anna.name, guess), WRONG)
        self.log_in(anna.name, old)

    # Source: OWASP ASVS 5.0 §6.2.1, §6.2.4.
    def test_short_common_and_personal_passwords_are_refused(self) -> None:
        for kind in ["short", "common", "name", "email"]:
            body = {"name": f"person{next(NUMBERS)}x", "email": new_address()}
            password = ({"short": "äöüäöüä", "common": "Snowball"} | body)[kind]
            registered = self.anybody().outcome("POST /v1/users", password=password, **body)
            self.assertEqual(registered, "invalid_field password", kind)
        changed = self.register().outcome(f"PUT {ME}/password", old=PASSWORD, new="Snowball")
        self.assertEqual(changed, "invalid_field new")

    # Source: OWASP ASVS 5.0 §7.5.1.
    def test_a_token_alone_adds_no_way_into_the_account(self) -> None:
        anna, address = self.with_address()
        stolen = anna.renew()
        for line, body in [
            (f"POST {ME}/totp", {}),
            (f"DELETE {ME}/totp", {}),
            (f"DELETE {ME}/password", {}),
            (f"POST {ME}/identities", {"assertion": id_token("thief")}),
        ]:
            self.assertEqual(stolen.outcome(line, **body), NO_PROOF, line)
            self.assertEqual(stolen.outcome(line, password="a guess", **body), WRONG, line)
        entered = stolen.outcome(f"PATCH {ME}", email=new_address())
        self.assertEqual(entered, NO_PROOF)
        self.assertEqual(stolen.outcome(f"POST {ME}/email"), "not_allowed")
        # A client that sends the whole profile back changes nothing.
        fresh = self.log_in(anna.name)
        fresh.do(f"PATCH {ME}", email=fresh.me()["email"])
        self.assertNotIn("unconfirmed_email", fresh.me())
        self.assertEqual(self.reset_event(anna)["email"], address)

    # Source: OWASP ASVS 5.0 §7.5.2.
    def test_logging_others_out_needs_proof(self) -> None:
        anna = self.register().renew()
        phone, _ = self.log_in(anna.name), self.log_in(anna.name)
        newest = anna.log_ins()[0]["login"]
        paths = [f"sessions/{newest}", f"devices/{phone.device}", "sessions/others", "users/me"]
        for path in paths:
            self.assertEqual(anna.outcome(f"DELETE /v1/{path}"), NO_PROOF, path)
        phone.do("DELETE /v1/sessions/others")
        self.assert_ended(anna)

    # Addresses

    def test_a_confirmed_address_is_unique_and_serves_as_a_name(self) -> None:
        address = new_address()
        anna, ben = self.register(email=address), self.register(email=address.lower())
        self.assertEqual(self.try_log_in(address), WRONG)
        code = self.app.take(kind="email_confirmation", user=anna.id)["code"]
        self.assertEqual(self.anybody().outcome(f"PUT {ME}/email", code=code), ENDED)
        self.assertEqual(ben.outcome(f"PUT {ME}/email", code=code), WRONG_CODE)
        self.assertEqual(self.reset(anna.name, code), WRONG_CODE)
        anna.do(f"PUT {ME}/email", code=code)
        self.assertEqual(anna.outcome(f"PUT {ME}/email", code=code), WRONG_CODE)
        self.assertTrue(anna.me()["email_confirmed"])
        self.assertEqual(self.confirm(ben, address.lower()), "name_taken email")
        self.assertEqual(self.log_in(address.upper()).id, anna.id)

        later = new_address()
        anna.renew().do(f"PATCH {ME}", email=later, password=PASSWORD)
        self.app.take(kind="account", user=anna.id, change="email", email=address)
        self.assertEqual(anna.me()["recovery_email"], address)
        self.assertEqual(self.confirm(anna, later), DONE)
        self.assertEqual(self.log_in(later).id, anna.id)
        ben.do(f"POST {ME}/email")
        code = self.app.take(kind="email_confirmation", user=ben.id)["code"]
        # The group of the address learns a moment later that it is free.
        for _ in attempts("that the first address is free"):
            if ben.outcome(f"PUT {ME}/email", code=code) == DONE:
                break

    def test_an_address_with_a_line_break_is_refused(self) -> None:
        anna, refusal = self.register(), "invalid_field email"
        self.assertEqual(anna.outcome(f"PATCH {ME}", email="a@app.example\r\nBcc: b"), refusal)
        self.assertEqual(anna.outcome(f"PATCH {ME}", email="no address"), refusal)

    # Source: OWASP ASVS 5.0 §6.4.2, §6.5.1.
    def test_a_reset_code_works_once_and_ends_with_a_new_address(self) -> None:
        anna, address = self.with_address()
        self.assertEqual(self.anybody().do("POST /v1/passwords", name=new_address()), {})
        ended = self.reset_event(anna, address.lower())
        self.assertEqual(ended["email"], address)
        self.assertAlmostEqual(ended["expires"] / 1000, time.time() + 900, delta=60)
        key = server_key(self.cluster, "users")
        for email in [new_address(), address]:
            key.call("PATCH", ME, {"email": email}, {"On-Behalf-Of": anna.id})
            self.assertEqual(self.reset(anna.name, ended["code"]), WRONG_CODE)
        code = self.reset_event(anna)["code"]
        self.assertEqual(self.reset(self.register().name, code), WRONG_CODE)
        self.assertEqual([self.reset(anna.name, code) for _ in range(2)], [DONE, WRONG_CODE])
        self.assert_ended(anna)
        self.log_in(anna.name, NEW_PASSWORD)

    def test_codes_and_notices_come_by_mail(self) -> None:
        address, server = new_address(), self.cluster.mail
        anna = self.register(email=address, display_name="Visit my shop")
        mail = server.next(address)
        self.assertNotRegex(mail.text, f"{anna.name}|shop")
        anna.do(f"PUT {ME}/email", code=mail.link.split("/#confirm=")[1])
        phone = self.log_in(address)
        self.assertIn(phone.ip, server.next(address, "New log-in").text)
        self.anybody().do("POST /v1/passwords", name=address.lower())
        code = server.next(address, "Reset").link.split("/#reset=")[1].split("&")[0]
        self.app.secrets.add(code)
        self.assertEqual(self.reset(address, code), DONE)
        self.assertIn(anna.name, server.next(address, "password was changed").text)

    # The second factor

    # Source: OWASP ASVS 5.0 §6.4.4, §6.5.1, §6.5.4, §7.4.3.
    def test_each_code_of_the_second_factor_logs_in_once(self) -> None:
        anna = self.register().renew()
        phone = self.log_in(anna.name)
        (used, following, far), recovery = self.turn_on_factor(anna)
        self.assert_ended(phone)
        self.app.take(kind="account", user=anna.id, change="totp")
        self.assertEqual([len(code.replace("-", "")) for code in set(recovery)], [24] * 10)
        self.assertEqual(self.try_log_in(anna.name, "a guess", otp=following), WRONG)
        for code in ["", used, far]:
            self.assertEqual(self.try_log_in(anna.name, otp=code), WRONG_OTP)
        for code in [following, recovery[0].upper().replace("-", " ")]:
            with ThreadPoolExecutor(3) as pool:
                racing = [pool.submit(self.try_log_in, anna.name, otp=code) for _ in range(3)]
            self.assertEqual(sorted(each.result() for each in racing), [DONE] + [WRONG_OTP] * 2)
        self.assertEqual(anna.me()["recovery_codes_left"], 9)
        self.assertEqual(anna.outcome(f"DELETE {ME}/totp", password=PASSWORD), WRONG_OTP)
        anna.do(f"DELETE {ME}/totp", password=PASSWORD, otp=recovery[1])
        self.assertNotIn("totp", self.log_in(anna.name).me())

    def test_a_code_may_begin_with_a_zero(self) -> None:
        anna = self.register()
        for _ in attempts("a secret whose code begins with a zero"):
            code = pyotp.TOTP(anna.do(f"POST {ME}/totp")["secret"]).now()
            if code.startswith("0"):
                break
        self.assertEqual(anna.outcome(f"PUT {ME}/totp", otp=f"{code[:3]} {code[3:]}"), DONE)

    def test_wrong_codes_are_delayed_and_announced(self) -> None:
        anna = self.register()
        (*_, wrong), recovery = self.turn_on_factor(anna)
        socket = Device(anna)
        # The first delays may pass before a slow machine has made the next call.
        outcomes = (self.try_log_in(anna.name, otp=wrong) for _ in range(12))
        free = list(itertools.takewhile("rate_limited otp".__ne__, outcomes))
        self.assertEqual(set(free), {WRONG_OTP})
        self.assertIn(len(free), range(5, 12))
        socket.until(op="account", change="wrong_otp")
        self.log_in(anna.name, otp=recovery[0])

    # Source: OWASP ASVS 5.0 §6.4.3.
    def test_a_reset_keeps_the_second_factor(self) -> None:
        anna, _ = self.with_address()
        _, recovery = self.turn_on_factor(anna)
        self.assertEqual(self.reset(anna.name, self.reset_event(anna)["code"]), DONE)
        self.assertEqual(self.try_log_in(anna.name, NEW_PASSWORD), WRONG_OTP)
        self.log_in(anna.name, NEW_PASSWORD, otp=recovery[0])

    # Outside identities

    # Source: OWASP ASVS 5.0 §6.8.1.
    def test_identities_are_linked_with_proof_and_never_merged(self) -> None:
        anna, address = self.with_address()
        identities, subject = f"{ME}/identities", anna.name
        linked = anna.do(f"POST {identities}", assertion=id_token(subject))["id"]
        self.app.take(kind="account", user=anna.id, change="identities")
        self.assertEqual(self.open(assertion=id_token(subject)).id, anna.id)
        namesake = id_token(subject, "club", email=address, email_verified=True)
        self.assertNotEqual(self.open(assertion=namesake).id, anna.id)
        taken = anna.outcome(f"POST {identities}", assertion=id_token(subject, "club"))
        self.assertEqual(taken, "name_taken assertion")
        [row] = anna.do(f"GET {identities}")["identities"]
        self.assertEqual((row["id"], row["issuer"], "external" in row), (linked, "work", False))

        anna.do(f"DELETE {ME}/password")
        self.assertIs(anna.me()["password"], False)
        self.assertEqual(self.try_log_in(anna.name), WRONG)
        self.assertEqual(anna.outcome(f"DELETE {identities}/{linked}"), "not_allowed")
        anna.do(f"POST {identities}", assertion=id_token(f"other {subject}"))
        anna.do(f"DELETE {identities}/{linked}")
        self.assertEqual(len(anna.do(f"GET {identities}")["identities"]), 1)

    def test_a_second_import_makes_no_link_for_a_user_who_turned_the_password_off(self) -> None:
        name, file = f"person{next(NUMBERS)}x", self.cluster.folder / "people.jsonl"
        file.write_text(json.dumps({"kind": "user", "external": name, "name": name}))
        first = self.cluster.run("clusterctl", "import", file).stdout
        self.assertEqual(self.reset(name, first.split("#reset=")[1].split("&")[0]), DONE)
        ida = self.log_in(name, NEW_PASSWORD)
        ida.do(f"POST {ME}/identities", assertion=id_token(name))
        ida.do(f"DELETE {ME}/password")
        ida.do("DELETE /v1/sessions/current")
        second = self.cluster.run("clusterctl", "import", file)
        self.assertEqual((second.returncode, "#reset=" in second.stdout), (0, False))

    def test_a_reset_unlinks_what_a_thief_has_linked(self) -> None:
        anna, _ = self.with_address()
        self.log_in(anna.name).do(f"POST {ME}/identities", assertion=id_token(anna.name))
        thief = self.open(assertion=id_token(anna.name))
        self.assertEqual(self.reset(anna.name, self.reset_event(anna)["code"]), DONE)
        self.assert_ended(thief)
        anna = self.log_in(anna.name, NEW_PASSWORD)
        self.assertEqual(anna.do(f"GET {ME}/identities")["identities"], [])

    # Source: OWASP ASVS 5.0 §7.6.1, §10.5.1.
    def test_an_id_token_opens_one_log_in(self) -> None:
        subject = f"person{next(NUMBERS)}"
        token = id_token(subject)
        self.app.secrets.add(token.rpartition(".")[2])
        first, _ = self.open(assertion=token), self.open(assertion=token)
        self.assertEqual(len(first.log_ins()), 1)
        first.renew()
        replayed = self.anybody().outcome("POST /v1/sessions", assertion=token)
        self.assertEqual(replayed, f"{WRONG} assertion")
        earlier = id_token(subject, iat=int(time.time()) - 5)
        self.cluster.order("user", "revoke", f"~{first.id}")
        late = self.anybody().outcome("POST /v1/sessions", assertion=earlier)
        self.assertEqual(late, f"{WRONG} assertion")
        self.assertEqual(self.open(assertion=id_token(subject)).id, first.id)


class SplitAccounts(Accounts):
    """Three nodes, and accounts in two groups."""

    size = 3

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.groups = cls.cluster.split(1)

    # Source: OWASP ASVS 5.0 §6.2.10, §6.5.2.
    def test_all_of_it_outlasts_a_restart(self) -> None:
        anna, address = self.with_address()
        twin = self.log_in(anna.name, device=anna.device)
        anna.do(f"POST {ME}/identities", assertion=id_token(anna.name))
        _, recovery = self.turn_on_factor(anna)
        self.log_in(address, otp=recovery[0])
        code, before = self.reset_event(anna)["code"], (anna.me(), anna.log_ins())
        # The groups that a split makes begin with a snapshot.
        self.cluster.split(self.groups[0])
        self.cluster.kill_all()
        self.cluster.start()
        self.assertEqual((anna.me(), anna.log_ins()), before)
        self.assert_ended(twin)
        self.assertEqual(self.try_log_in(address, otp=recovery[0]), WRONG_OTP)
        self.assertEqual(self.log_in(address, otp=recovery[1]).id, anna.id)
        self.assertEqual(self.open(assertion=id_token(anna.name)).id, anna.id)
        self.assertEqual(self.reset(address, code), DONE)
        for file in self.cluster.data(0).glob("*"):
            with contextlib.suppress(FileNotFoundError, IsADirectoryError):
                for form in [recovery[2], recovery[2].replace("-", "")]:
                    self.assertFalse(form.encode() in file.read_bytes().lower(), file)


class NewCluster(Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.app = cls.enterClassContext(App())
        # A busy machine must refresh the log-in and open its socket within this time.
        accounts = {"passwordHashCost": 1, "logInSecondsMaximum": 4}
        cls.cluster = cls.enterClassContext(Cluster(shards=1, accounts=accounts))
        cls.cluster.start()

    # Source: OWASP ASVS 5.0 §6.3.2, §7.1.1, §7.3.2.
    def test_it_has_no_account_and_ends_log_ins_at_their_greatest_age(self) -> None:
        self.assertEqual(self.cluster.order("user", "list"), {"accounts": []})
        anna = self.register().renew()
        self.assert_closed(Device(anna))
        self.assertEqual(anna.outcome(f"GET {ME}"), "token_expired")
        for _ in attempts("the end of the log-in"):
            if anna.outcome("POST /v1/sessions/refresh", refresh=anna.refresh) == ENDED:
                break
        self.assertEqual(len(self.log_in(anna.name).log_ins()), 1)


if __name__ == "__main__":
    unittest.main()
