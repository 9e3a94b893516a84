"""Users who chat through the client Service, and remember what was acknowledged."""

import http.client
import itertools
import json
import random
import threading
import time

from control_plane import wait_for
from harness.nodes import PASSWORD, message

# With the default of four message groups, so many chats nearly always reach them all.
CHATS_COUNT = 16


class Clients:
    def __init__(self, addresses, names=("anna", "ben")):
        """`addresses` returns those of the ready pods, or that of their Service."""
        self.addresses = addresses
        self.names = names
        self.acknowledged = []
        # With all its retries.
        self.longest_send_seconds = 0.0
        self.sessions = [self.register(name) for name in names]
        group = {"kind": "group", "members": [self.sessions[1]["user"]]}
        self.chats = [
            self.call(self.sessions[0], "POST", "/v1/chats", group)["chat"]
            for _ in range(CHATS_COUNT)
        ]
        self.is_stopped = threading.Event()
        self.threads = [
            threading.Thread(target=self.chat, args=[session], daemon=True)
            for session in self.sessions
        ]
        for thread in self.threads:
            thread.start()

    def attempt(self, session, method, path, body):
        """Asks any ready pod once. None means that the call should be repeated."""
        if not (addresses := self.addresses()):
            return None
        connection = http.client.HTTPConnection(random.choice(addresses), 8081, timeout=5)
        headers = {"Authorization": f"Bearer {session['token']}"} if session else {}
        try:
            connection.request(method, path, body and json.dumps(body), headers)
            response = connection.getresponse()
            answer = json.loads(response.read())
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()
        if response.status in (429, 503, 504):
            return None
        # An earlier attempt may have made the account.
        is_repeat = path == "/v1/users" and response.status == 409
        assert response.status < 300 or is_repeat, (method, path, answer)
        return answer

    def call(self, session, method, path, body=None):
        return wait_for(f"{method} {path}", lambda: self.attempt(session, method, path, body))

    def register(self, name):
        account = {"name": name, "password": PASSWORD}
        self.call(None, "POST", "/v1/users", account)
        return self.call(None, "POST", "/v1/sessions", account)

    def log_in_again(self) -> None:
        """A restore has ended the tokens."""
        accounts = [{"name": name, "password": PASSWORD} for name in self.names]
        self.sessions = [self.call(None, "POST", "/v1/sessions", one) for one in accounts]

    def chat(self, session):
        for chat in itertools.cycle(self.chats):
            body = message(random.randbytes(400).hex())
            start = time.monotonic()
            answer = self.call(session, "POST", f"/v1/chats/{chat}/messages", body)
            self.longest_send_seconds = max(self.longest_send_seconds, time.monotonic() - start)
            self.acknowledged.append((chat, answer["seq"], body["text"]))
            if self.is_stopped.wait(0.1):
                return

    def stop(self):
        self.is_stopped.set()
        for thread in self.threads:
            thread.join()

    def expect_progress(self):
        wanted = len(self.acknowledged) + 2 * CHATS_COUNT
        wait_for("more acknowledged messages", lambda: len(self.acknowledged) >= wanted)

    def expect_stored(self, messages):
        """Each of the messages has its acknowledged place, and no text is stored twice."""
        stored = {}
        for chat in self.chats:
            entries, head = [], 1
            while len(entries) < head:
                path = f"/v1/chats/{chat}/messages?after={len(entries)}"
                page = self.call(self.sessions[0], "GET", path)
                entries += page["entries"]
                head = page["head"]
            stored |= {(chat, each["seq"]): each["text"] for each in entries if "text" in each}
        lost = [(chat, seq) for chat, seq, text in messages if stored.get((chat, seq)) != text]
        assert not lost, f"{len(lost)} of {len(messages)} messages are lost, such as {lost[:5]}"
        assert len(set(stored.values())) == len(stored), "a message is stored twice"
