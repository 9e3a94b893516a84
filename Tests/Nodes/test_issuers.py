"""Codes that a node exchanges at django-oauth-toolkit, and the algorithms that PyJWT signs with."""

import base64
import hashlib
import http.client
import json
import re
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Any

from harness.nodes import ROOT, Cluster

sys.path.insert(0, str(ROOT / ".build/python"))
try:
    import jwt
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ec, rsa
except ModuleNotFoundError as failure:
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

JSON = dict[str, Any]
SECRET, VERIFIER = "a secret: with+signs", "v" * 43
RSA = rsa.generate_private_key(65_537, 2_048)
CURVES = {"ES384": ec.SECP384R1(), "ES512": ec.SECP521R1()}
KEYS = {name: ec.generate_private_key(curve) for name, curve in CURVES.items()}
KEYS |= dict.fromkeys(["RS384", "RS512", "PS256"], RSA)


class Provider:
    """The provider of Tests/Web, with a confidential client, and a browser for its one user."""

    def __init__(self, port: int) -> None:
        self.url = f"http://127.0.0.1:{port}"
        # Any page of the provider serves as the place to return to.
        self.page = f"{self.url}/accounts/login/"
        handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor()
        self.browser = urllib.request.build_opener(*handlers)
        self.visit("register", page=self.page, origin=self.url, secret=SECRET)
        [token] = re.findall(r'csrfmiddlewaretoken" value="(\w+)', self.visit("accounts/login/")[1])
        form = {"username": "oda", "password": "at the provider", "next": self.page}
        body = urllib.parse.urlencode(form | {"csrfmiddlewaretoken": token}).encode()
        self.browser.open(self.page, body).close()

    def visit(self, path: str, **query: str) -> tuple[str, str]:
        with self.browser.open(f"{self.url}/{path}?{urllib.parse.urlencode(query)}") as answer:
            return answer.url, answer.read().decode()

    def code(self) -> JSON:
        """The body of a log-in with a new code."""
        digest = hashlib.sha256(VERIFIER.encode()).digest()
        query = {"client_id": "rookery", "response_type": "code", "scope": "openid"}
        query["code_challenge"] = base64.urlsafe_b64encode(digest).decode().rstrip("=")
        both = {"redirect_uri": self.page, "nonce": "n"}
        url, _ = self.visit("o/authorize/", code_challenge_method="S256", **query, **both)
        [code] = urllib.parse.parse_qs(urllib.parse.urlsplit(url).query)["code"]
        return {"issuer": "work", "code": code, "verifier": VERIFIER} | both


def web(token_endpoint: str) -> JSON:
    endpoints = dict.fromkeys(["authorizationEndpoint", "tokenEndpoint"], token_endpoint)
    return {"title": "Work"} | endpoints


@unittest.skipUnless(
    (ROOT / ".build/python/oauth2_provider").exists(),
    "needs django-oauth-toolkit: run scripts/test packages",
)
class Issuers(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        command = [sys.executable, "-I", "-B", ROOT / "Tests/Web/browser/provider.py", folder]
        log = cls.enterClassContext(open(f"{folder}/log", "w"))
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": log}
        process = cls.enterClassContext(subprocess.Popen(command, **pipes))
        cls.provider = Provider(int(process.stdout.readline()))
        cls.silent = cls.enterClassContext(socket.create_server(("127.0.0.1", 0)))
        cls.silent.settimeout(60)

        iss = f"{cls.provider.url}/o"
        work = {"name": "work", "iss": iss, "aud": "rookery", "web": web(f"{iss}/token/")}
        work["keys"] = f"{iss}/.well-known/jwks.json"
        stale = work | {"name": "stale", "iss": "stale"}
        own = {"name": "own", "iss": "own", "aud": "chat", "keys": "own.pem"}
        own["web"] = web(f"http://127.0.0.1:{cls.silent.getsockname()[1]}/") | {"exchange": True}
        accounts = {"passwordHashCost": 1, "issuers": [work, stale, own]}
        cls.cluster = cls.enterClassContext(Cluster(1, shards=1, accounts=accounts))
        form = serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
        keys = [key.public_key().public_bytes(*form) for key in KEYS.values()]
        (cls.cluster.folder / "own.pem").write_bytes(b"".join(keys))
        for name, secret in [("work", SECRET), ("stale", f"not {SECRET}")]:
            file = cls.cluster.secrets / f"issuer-{name}"
            file.touch(0o600)
            file.write_text(secret + "\n")
        cls.cluster.start()

    def call(self, line: str, body: JSON | None = None, token: str = "") -> JSON:
        with closing(http.client.HTTPConnection(*self.cluster.address("client"), 60)) as node:
            headers = {"Authorization": f"Bearer {token}"} if token else {}
            node.request(*line.split(), body and json.dumps(body), headers)
            return json.load(node.getresponse())

    def log_in(self, body: JSON) -> JSON:
        return self.call("POST /v1/sessions", body)

    def assertion(self, algorithm: str) -> JSON:
        claims = {"iss": "own", "aud": "chat", "sub": "1", "exp": int(time.time()) + 300}
        return {"assertion": jwt.encode(claims, KEYS[algorithm], algorithm)}

    # Source: OWASP ASVS 5.0 §10.1.1, §10.2.1.
    def test_a_code_logs_in_once_and_only_with_its_verifier_and_nonce(self) -> None:
        providers = self.call("GET /v1/logins")["providers"]
        self.assertEqual([provider.get("exchange") for provider in providers], [True] * 3)
        used = self.provider.code()
        first = self.log_in(used)
        again = self.log_in(self.provider.code() | {"device": first["device"]})
        self.assertEqual((again["user"], again["device"]), (first["user"], first["device"]))

        rows = [
            (used, "invalid_grant"),
            (self.provider.code() | {"verifier": "w" * 43}, "invalid_grant"),
            (self.provider.code() | {"nonce": "m"}, "nonce"),
            (self.provider.code() | {"issuer": "stale"}, "invalid_client"),
        ]
        for body, reason in rows:
            answer = self.log_in(body)
            self.assertEqual((answer["code"], answer["field"]), ("wrong_credentials", "code"))
            self.assertIn(reason, answer["message"])
        self.cluster.await_line("cannot exchange a code at issuer stale: invalid_client")
        for secret in [SECRET, VERIFIER] + [body["code"] for body, _ in rows]:
            self.assertNotIn(secret, self.cluster.log())

    def test_a_wrong_password_does_not_use_up_the_code_of_a_link(self) -> None:
        account = {"name": "anna", "password": "correct horse"}
        self.call("POST /v1/users", account)
        token, code = self.log_in(account)["token"], self.provider.code()
        answer = self.call("POST /v1/users/me/identities", code | {"password": "mistyped"}, token)
        self.assertEqual((answer["code"], answer.get("field")), ("wrong_credentials", None))
        self.assertIn("token", self.log_in(code))

    def test_five_algorithms_log_in_while_the_token_endpoint_hangs(self) -> None:
        with ThreadPoolExecutor(1) as pool:
            waiting = pool.submit(self.log_in, self.provider.code() | {"issuer": "own"})
            with self.silent.accept()[0]:
                users = {self.log_in(self.assertion(name))["user"] for name in KEYS}
                self.assertEqual(len(users), 1)
                self.assertFalse(waiting.done())
            self.assertEqual(waiting.result()["code"], "not_ready")
