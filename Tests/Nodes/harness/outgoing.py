"""A small HTTP proxy, and a node whose servers have a name that only a proxy can resolve."""

import base64
import contextlib
import select
import socket
import socketserver
import subprocess
import threading

from .push_cluster import PushCluster, wait_for
from .push_server import FAR_HOST, Answer, Server

USER, PASSWORD = "chat", "open:sesame%41"


def far(url):
    return url.replace("127.0.0.1", FAR_HOST)


class Tunnel(socketserver.StreamRequestHandler):
    def handle(self):
        head = list(iter(lambda: self.rfile.readline().decode().strip(), ""))
        if not head:
            return
        method, target, _ = head[0].split()
        host, port = target.rsplit(":", 1)
        log_in = base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
        if self.server.refusal is not None:
            self.wfile.write(self.server.refusal)
        elif f"Proxy-Authorization: Basic {log_in}" not in head:
            self.wfile.write(b"HTTP/1.1 407 Who is it\r\n\r\n")
        elif (method, host) != ("CONNECT", FAR_HOST):
            self.wfile.write(b"HTTP/1.1 400 Only tunnels to the far host\r\n\r\n")
        else:
            with socket.create_connection(("127.0.0.1", int(port))) as server:
                self.wfile.write(b"HTTP/1.0 200 Open\r\nVia: mock\r\n\r\n")
                self.relay({self.request: server, server: self.request})

    def relay(self, other_end):
        # Either side may leave at any moment.
        with contextlib.suppress(ConnectionError):
            while True:
                source = select.select(list(other_end), [], [])[0][0]
                if not (data := source.recv(65536)):
                    return
                other_end[source].sendall(data)


class MockProxy(socketserver.ThreadingTCPServer):
    """Leads `FAR_HOST` to loopback. While `refusal` is set, it answers with these bytes."""

    daemon_threads, request_queue_size = True, 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Tunnel)
        self.port, self.refusal = self.server_address[1], None
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def __exit__(self, *failure):
        self.shutdown()
        self.server_close()


class App(Server):
    """A check, a hook and an issuer in one. It keeps the requests by their paths."""

    def __init__(self, tls):
        super().__init__(tls)
        self.requests = {}

    def answer(self, request):
        self.requests[request.path] = request
        return Answer(200, {"result": "accept", "keys": []})


class ProxiedCluster(PushCluster):
    """All its servers are at `FAR_HOST`. `hook` is reached without TLS, the others with it."""

    def __init__(self, proxy_port):
        super().__init__()
        self.app = self.enter_context(App(self.services.tls))
        for server in [*self.services.all, self.hook, self.app]:
            server.url = far(server.url)
        app = self.app.url
        self.settings["push"] = self.services.settings()
        self.settings["hooks"] = [
            {"name": "app", "url": self.hook.url, "events": ["notify"]},
            {"name": "events", "url": f"{app}/events", "events": ["message"]},
            {"name": "gate", "url": f"{app}/check", "events": ["check"]},
        ]
        self.settings["hooks"][-1] |= {"timeoutMilliseconds": 5000, "onFailure": "accept"}
        web = {"title": "Work", "exchange": True}
        web |= dict.fromkeys(["authorizationEndpoint", "tokenEndpoint"], f"{app}/token")
        issuer = {"name": "work", "iss": "work", "aud": "chat", "keys": f"{app}/keys", "web": web}
        self.settings["accounts"]["issuers"] = [issuer]
        self.settings["proxy"] = {"url": f"http://127.0.0.1:{proxy_port}", "user": USER}
        # Only the proxy knows the far host's address, so plain text needs trust in all.
        self.settings["trustedNetworks"] = ["0.0.0.0/0"]
        self.save()
        self.services.write_secrets(self.secrets)
        self.set_password(PASSWORD)
        self.run("clusterctl", "secrets", "create").check_returncode()

    def set_password(self, password):
        (self.secrets / "proxy").touch(0o600)
        (self.secrets / "proxy").write_text(password + "\n")

    def environment(self, node):
        """The variables of other programs must not count."""
        return super().environment(node) | {"no_proxy": "*", "https_proxy": "http://127.0.0.1:1"}

    def use_every_server(self):
        """Returns when each kind of request has arrived."""
        ben, phones = self.with_all_phones()
        pager = self.phone(self.hook, ben)
        self.ring(phones, "hello")
        code = {"issuer": "work", "code": "c", "verifier": "v" * 43, "nonce": "n"}
        self.ask("/v1/sessions", body=code | {"redirect_uri": "https://a.test/"}, port="client")
        for phone in phones:
            phone.await_payload(user=ben.id)
        pager.await_attempts()
        paths = {"/events", "/check", "/keys", "/token"}
        wait_for(paths, lambda: paths == set(self.app.requests))
        for request in self.app.requests.values():
            assert "proxy-authorization" not in request.headers, request
        assert not self.services.violations() + self.hook.violations + self.app.violations

    def use_bucket(self, bucket_environment, *words):
        command = self.command("clusterctl", *words, "s3://backups/chat")
        environment = self.environment(0) | bucket_environment
        return subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=90, check=False
        )

    def back_up_and_check(self, bucket_environment):
        for words in ["backup", "--keep", "1"], ["backup", "--keep", "1"], ["restore", "--check"]:
            result = self.use_bucket(bucket_environment, *words)
            assert result.returncode == 0, result.stderr

    def reasons_of_push_test(self, owner, phones):
        """Why a test notification to each of the owner's phones fails."""
        lines = self.push_test(owner)[1].values()
        assert [line["outcome"] for line in lines] == ["failed"] * 3, lines
        assert all(phone.has_token() for phone in phones)
        return [line["reason"] for line in lines]
