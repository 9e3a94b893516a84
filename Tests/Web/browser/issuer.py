"""Runs the OpenID Connect provider of provider.py for a check."""

import contextlib
import subprocess
import sys
import tempfile
import urllib.request
from typing import Any

from .cluster import Cluster
from .settings import OUTPUT, ROOT
from .tab import Tab

HAS_PROVIDER = (ROOT / ".build/python/oauth2_provider").exists()


class Issuer(contextlib.ExitStack):
    def __init__(self, name: str) -> None:
        super().__init__()
        folder = self.enter_context(tempfile.TemporaryDirectory())
        log = self.enter_context(open(OUTPUT / f"{name}.log", "w"))
        command = [sys.executable, "-I", ROOT / "Tests/Web/browser/provider.py", folder]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": log}
        process = self.enter_context(subprocess.Popen(command, **pipes))
        self.url = f"http://127.0.0.1:{int(process.stdout.readline())}"

    def settings(self, **web: Any) -> dict[str, Any]:
        """An entry of `accounts.issuers`."""
        iss = f"{self.url}/o"
        web |= {"authorizationEndpoint": f"{iss}/authorize/", "tokenEndpoint": f"{iss}/token/"}
        issuer = {"name": "work", "iss": iss, "aud": "rookery", "web": web | {"title": "Work"}}
        return issuer | {"keys": f"{iss}/.well-known/jwks.json"}

    def register(self, cluster: Cluster) -> None:
        self.ask(f"register?page={cluster.url}/&origin={cluster.proxies[0].origin}")

    def ask(self, path: str) -> bytes:
        with urllib.request.urlopen(f"{self.url}/{path}") as answer:
            return answer.read()


def sign_in(tab: Tab, button: str = "Log in with Work") -> None:
    tab.button(button).click()
    tab.input("Username:").fill("oda")
    tab.input("Password:").fill("at the provider")
    tab.button("Sign in").click()
