"""Assertions that PyJWT signs, and forgotten passwords with a hook that standardwebhooks checks."""

import base64
import hashlib
import http.client
import http.server
import json
import queue
import sys
import threading
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from harness.nodes import PASSWORD, ROOT, Cluster

sys.path.insert(0, str(ROOT / ".build/python"))
try:
    import jwt
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
    from standardwebhooks import Webhook, WebhookVerificationError
except ModuleNotFoundError as failure:
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

KEYS = {
    "RS256": rsa.generate_private_key(65_537, 2_048),
    "ES256": ec.generate_private_key(ec.SECP256R1()),
    "EdDSA": ed25519.Ed25519PrivateKey.generate(),
}


def pem(key) -> bytes:
    form = serialization.PublicFormat.SubjectPublicKeyInfo
    return key.public_key().public_bytes(serialization.Encoding.PEM, form)


def jwk(algorithm: str, key, kid: str) -> dict:
    return jwt.get_algorithm_by_name(algorithm).to_jwk(key.public_key(), True) | {"kid": kid}


def token(algorithm: str = "EdDSA", key=None, kid: str = "", **claims) -> str:
    usual = {"iss": "remote", "aud": "chat", "sub": "1", "groups": ["all", "staff"]}
    # An ID token opens one log-in, so no two may be equal.
    claims = usual | {"exp": int(time.time()) + 86_000, "jti": str(uuid.uuid4())} | claims
    return jwt.encode(claims, key or KEYS[algorithm], algorithm, {"kid": kid or algorithm})


class AppServer(http.server.BaseHTTPRequestHandler):
    """Serves the keys, and is the hook."""

    def do_GET(self) -> None:
        self.server.readings.put(time.monotonic())
        self.server.may_answer.wait()
        self.answer(json.dumps({"keys": self.server.keys}).encode())

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(b"")
        self.server.posts.put((body, dict(self.headers)))

    def answer(self, body: bytes) -> None:
        self.send_response(self.server.status)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments) -> None:
        """The tests look at what arrives."""


class LogIns(unittest.TestCase):
    def setUp(self) -> None:
        app = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), AppServer))
        app.posts, app.readings, app.may_answer = queue.Queue(), queue.Queue(), threading.Event()
        app.status, app.keys = 200, [jwk(name, key, name) for name, key in KEYS.items()]
        app.keys += [{"kty": "oct"}, 7, jwk("RS256", KEYS["RS256"], "sealing") | {"use": "enc"}]
        app.may_answer.set()
        threading.Thread(target=app.serve_forever, args=[0.02], daemon=True).start()
        self.addCleanup(app.shutdown)
        url = f"http://127.0.0.1:{app.server_port}/"
        self.remote = {"name": "remote", "iss": "remote", "aud": ["web", "chat"], "keys": url}
        self.remote["claims"] = {"groups": ["staff", "board"]}
        own = {"name": "own", "iss": "own", "aud": "chat", "keys": "own.pem", "sharesUsers": True}
        accounts = {"passwordHashCost": 1, "appKeys": ["app"], "issuers": [self.remote, own]}
        hooks = [{"name": "mail", "url": url, "events": ["password_reset"]}]
        self.cluster = self.enterContext(Cluster(1, shards=1, accounts=accounts, hooks=hooks))
        self.app, self.file = app, self.cluster.folder / "own.pem"
        self.file.write_bytes(b"".join(map(pem, KEYS.values())))

    def secret(self, name: str) -> bytes:
        return (self.cluster.secrets / name).read_bytes().strip()

    def call(self, line: str, body: dict | None = None, bearer: str = "") -> dict:
        headers = {"Authorization": f"Bearer {bearer}"} if bearer else {}
        with closing(http.client.HTTPConnection(*self.cluster.address("client"), 60)) as node:
            node.request(*line.split(), body and json.dumps(body), headers)
            return json.load(node.getresponse())

    def log_in(self, *arguments, **claims) -> dict:
        return self.call("POST /v1/sessions", {"assertion": token(*arguments, **claims)})

    def link(self, *arguments: str):
        return self.cluster.run("clusterctl", "user", "reset-password", *arguments)

    # Source: OWASP ASVS 5.0 §6.1.3, §10.5.2.
    def test_four_algorithms_log_in_and_issuers_have_their_own_users(self) -> None:
        self.cluster.start()
        secret = self.secret("app-app")
        shared = self.log_in("HS256", secret, "app", exp=time.time() + 60)["user"]
        self.assertEqual({self.log_in(name, iss="own")["user"] for name in KEYS}, {shared})
        [user] = {self.log_in(name, aud=["x", "chat"])["user"] for name in KEYS}
        self.assertNotEqual(user, shared)
        long = self.log_in(sub="s" * 255, preferred_username="oda")["token"]
        self.assertEqual(self.call("GET /v1/users/me", bearer=long)["display_name"], "oda")
        self.assertEqual(self.app.readings.qsize(), 1)

        external = "issuer:" + hashlib.sha256(b"remote\x001").hexdigest()
        key = self.cluster.run("clusterctl", "key", "create", "shop", "--may", "read").stdout
        found = self.call(f"GET /v1/users?external={external}", bearer=key.strip())
        self.assertEqual(found["users"][0]["user"], user)
        self.assertIn("issuer:", self.log_in(iss="own", sub=external)["message"])
        for options in [["--link"], []]:
            self.assertIn("logs in at its issuer", self.link(f"~{user}", *options).stderr)

    def test_an_issuer_without_claims_opens_only_existing_accounts(self) -> None:
        self.cluster.settings["accounts"]["openRegistration"] = False
        self.remote["claims"] = {}
        self.cluster.save()
        self.cluster.start()
        self.assertEqual(self.log_in(iss="own").get("code"), "not_allowed")
        self.cluster.await_line("a user of the issuer own gets no account")
        self.assertIn("user", self.log_in(groups=[]))
        made = self.log_in("HS256", self.secret("app-app"), "app", exp=time.time() + 60)
        self.assertEqual(self.log_in(iss="own")["user"], made["user"])

    # Source: OWASP ASVS 5.0 §6.8.2, §10.5.4.
    def test_refusals_give_their_reason(self) -> None:
        self.cluster.start()
        unsigned = jwt.encode({"iss": "remote"}, None, "none")
        wrong, invalid = "wrong_credentials", "invalid_field"
        rows = [
            (token("ES256", kid="RS256"), invalid, "alg is ES256, but the key is for RS256"),
            (token("HS256", pem(KEYS["RS256"])[27:-26], "RS256"), invalid, "alg must be RS256"),
            (unsigned, invalid, "alg must be RS256"),
            (token(iss="other"), invalid, "iss must name"),
            (token(exp=time.time() + 90_000), invalid, "one day"),
            (token(sub="s" * 256), invalid, "255 bytes"),
            (token(iss="own", sub="s" * 129), invalid, "128 bytes"),
            (token(aud="other"), wrong, "aud is not"),
            (token(aud=None), wrong, "aud is not"),
            (token(groups="all"), wrong, "claim groups"),
            (token(exp=1), wrong, "expired"),
        ]
        for name in KEYS:
            signed = token(name, groups=[]).rpartition(".")[0]
            for signature in [token(name).rpartition(".")[2], "", "A" * 86]:
                rows.append((f"{signed}.{signature}", wrong, "is not signed"))
        for assertion, code, reason in rows:
            answer = self.call("POST /v1/sessions", {"assertion": assertion})
            self.assertEqual(answer.get("code"), code, reason)
            self.assertIn(reason, answer["message"])

    # Source: OWASP ASVS 5.0 §7.1.3.
    def test_a_rotation_a_flood_and_an_outage(self) -> None:
        self.cluster.start()
        session = self.log_in()
        new = ed25519.Ed25519PrivateKey.generate()
        self.app.keys[0] = jwk("EdDSA", new, "new")
        self.file.write_text(json.dumps({"keys": self.app.keys}))
        with ThreadPoolExecutor(40) as pool:
            unknown = [f"guess {number}" for number in range(39)] + ["sealing"]
            answers = pool.map(lambda kid: self.log_in("RS256", kid=kid)["message"], unknown)
            self.assertEqual(self.log_in(key=new, kid="new")["user"], session["user"])
            self.assertEqual(set(answers), {"assertion: kid names no key of the issuer remote"})
            self.assertIn("user", self.log_in(key=new, kid="new", iss="own"))
            self.assertLessEqual(self.app.readings.qsize(), 4)

            self.app.readings, self.app.status = queue.Queue(), 503
            self.app.may_answer.clear()
            withdrawn = pool.submit(self.log_in, "RS256")
            self.app.readings.get(timeout=60)
            self.assertIn("user", self.log_in("ES256"))
            self.assertFalse(withdrawn.done())
            self.app.may_answer.set()
            self.assertEqual(withdrawn.result()["code"], "not_ready")
        self.cluster.await_line("cannot read the keys of issuer remote: status 503")
        self.assertIn("user", self.log_in(key=new, kid="new"))
        self.assertIn("token", self.call("POST /v1/sessions/refresh", session))

    def test_wrong_files_are_explained(self) -> None:
        def check() -> str:
            path = self.cluster.folder / "cluster.json5"
            result = self.cluster.run("clusterctl", "config", "check", path)
            self.assertNotEqual(result.returncode, 0)
            return result.stdout + result.stderr

        for content, reason in [
            (pem(rsa.generate_private_key(65_537, 1_024)), "RSA of 2048"),
            (pem(ec.generate_private_key(ec.SECP256K1())), "P-256"),
            (pem(KEYS["EdDSA"]).replace(b"PUBLIC", b"PRIVATE"), "-pubout"),
            (b"", "-pubout"),
            (b'{"keys":[{"kty":"EC","crv":"P-256","x":"AQ","y":"AQ"}]}', "damaged"),
            (b"{", "not JSON"),
        ]:
            self.file.write_bytes(content)
            self.assertRegex(check(), f"issuer own in .*own.pem: .*{reason}")
        web = {"title": "A", "scope": "email", "tokenEndpoint": "https://localhost/;a"}
        self.remote |= {"keys": "http://id.example/", "aud": [], "claims": {"a": {}}, "web": web}
        self.cluster.save()
        output = check()
        for key in ["keys", "aud", "claims", "scope", "tokenEndpoint", "authorizationEndpoint"]:
            self.assertIn(f'"{key}" in ', output)

    def test_a_forgotten_password(self) -> None:
        next_secret = self.cluster.folder / "secrets" / "hook-mail.next"
        next_secret.touch(0o600)
        next_secret.write_text(bytes(range(32)).hex())
        self.cluster.start()
        anna = {"name": "anna", "password": PASSWORD}
        self.call("POST /v1/users", anna | {"email": "anna@app.example"})
        session = self.call("POST /v1/sessions", anna)
        self.assertTrue(self.call("GET /v1/logins")["password_reset"])
        passwordless = "~" + self.log_in(iss="own")["user"]
        for name in ["nobody", passwordless, "Anna"]:
            self.assertEqual(self.call("POST /v1/passwords", {"name": name}), {})
        body, headers = self.app.posts.get(timeout=60)
        hook = Webhook("whsec_" + base64.b64encode(self.secret("hook-mail")).decode())
        [event] = hook.verify(body, headers)["events"]
        self.assertRaises(WebhookVerificationError, hook.verify, body + b" ", headers)
        next_hook = Webhook("whsec_" + base64.b64encode(next_secret.read_bytes()).decode())
        self.assertEqual(next_hook.verify(body, headers)["events"], [event])
        self.assertNotIn("email", event, "the address is not confirmed")
        origin = "http://{}:{}".format(*self.cluster.address("client"))
        self.assertEqual(event["link"], f"{origin}/#reset={event['code']}&name=anna")

        reset = {"name": "anna", "code": event["code"], "password": "battery staple"}
        with ThreadPoolExecutor(4) as pool:
            answers = pool.map(lambda _: self.call("PUT /v1/passwords", reset), range(4))
        codes = sorted(answer.get("code", "") for answer in answers)
        self.assertEqual(codes, [""] + ["wrong_credentials"] * 3)
        revoked = self.call("GET /v1/users/me", bearer=session["token"])
        self.assertEqual(revoked["code"], "unauthenticated")
        self.assertIn("token", self.call("POST /v1/sessions", reset))
        self.assertNotIn(event["code"], self.cluster.log())

        reset |= json.loads(self.link(passwordless, "--link", "--minutes", "600", "--json").stdout)
        self.assertAlmostEqual(reset["expires"] / 1000, time.time() + 36_000, delta=120)
        self.assertEqual(self.call("PUT /v1/passwords", reset), {"ignored": ["link", "expires"]})
        self.assertIn("token", self.call("POST /v1/sessions", reset))
        self.assertIn("1 to 43200", self.link("anna", "--link", "--minutes", "43201").stderr)
        self.assertIn("needs --link", self.link("anna", "--minutes", "5").stderr)
