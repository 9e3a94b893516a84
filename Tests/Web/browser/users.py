"""Users who act through the HTTP API, past the proxies."""

import collections
import copy
import functools
import http.client
import json
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from harness.nodes import PASSWORD, Account, client_id

from .cluster import shared_cluster
from .settings import TIMEOUT_SECONDS

NAME_COUNTS = collections.Counter()


def unused_name(name):
    NAME_COUNTS[name] += 1
    return name if NAME_COUNTS[name] == 1 else f"{name}{NAME_COUNTS[name]}"


def in_parallel(work, values):
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(work, values))


class User(Account):
    on_behalf_of = None

    def __init__(self, display_name, name=None, cluster=None):
        self.cluster = cluster or shared_cluster()
        name = unused_name(name or display_name.split()[0].lower())
        self.sign_up(name, display_name=display_name)

    def call(self, method, path, body=None, /, **fields):
        """Repeats the call for as long as the server asks for that."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        key = client_id()
        while True:
            answer = self._request(method, path, body or fields or None, key)
            if "code" not in answer:
                return answer
            if answer["code"] == "token_expired":
                self.log_in()
            elif answer["retry"] == "no" or time.monotonic() > deadline:
                raise AssertionError(f"{method} {path}: {answer}")
            time.sleep(answer.get("after_ms", 50) / 1000)

    def _request(self, method, path, body, key):
        address = next(node.address for node in self.cluster.nodes if node.process)
        headers = {"Idempotency-Key": key}
        if self.on_behalf_of:
            headers["On-Behalf-Of"] = self.on_behalf_of
        with closing(http.client.HTTPConnection(*address, TIMEOUT_SECONDS)) as connection:
            response = self.exchange(connection, method, path, body, headers)
            return json.loads(response.read() or "{}")

    def request_direct(self, other):
        return self.call("POST", "/v1/chats", kind="direct", user=other.id)["chat"]

    def request_group(self, title, *others):
        group = {"title": title, "members": [other.id for other in others], "history": "all"}
        return self.call("POST", "/v1/chats", kind="group", **group)["chat"]

    def accept(self, chat):
        self.call("POST", f"/v1/chats/{chat}/accept")

    def direct(self, other):
        """A direct chat that the other user has accepted."""
        chat = self.request_direct(other)
        other.accept(chat)
        return chat

    def group(self, title, *others):
        """A group that all its members have accepted."""
        chat = self.request_group(title, *others)
        for other in others:
            other.accept(chat)
        return chat

    def send(self, chat, text, **fields):
        path = f"/v1/chats/{chat}/messages"
        return self.call("POST", path, client_id=client_id(), text=text, **fields)["seq"]

    def change(self, chat, op, seq, **fields):
        """Edits, deletes, reacts to or pins a message."""
        path = f"/v1/chats/{chat}/messages"
        self.call("POST", path, op=op, client_id=client_id(), seq=seq, **fields)

    def send_numbered(self, chat, count):
        for number in range(1, count + 1):
            self.send(chat, f"Message {number}")

    def row(self, chat):
        return self.call("GET", f"/v1/chats/{chat}")

    def messages(self, chat):
        """The messages among the newest 200 entries."""
        entries = self.call("GET", f"/v1/chats/{chat}/messages?limit=200")["entries"]
        return [entry for entry in entries if entry["kind"] == "message"]

    def texts(self, chat):
        return [message["text"] for message in self.messages(chat)]


class Bot(User):
    """The account of a server key."""

    def __init__(self, name, *options):
        self.cluster = shared_cluster()
        created = self.cluster.control("key", "create", unused_name(name), *options)
        self.token = created.stdout.strip()
        self.id = self.call("GET", "/v1/users/me")["user"]

    def accept_for(self, user, chat):
        """Accepts a request to the account with this id. The key needs the right `members`."""
        delegate = copy.copy(self)
        delegate.on_behalf_of = user
        delegate.accept(chat)


@functools.cache
def busy_user():
    """A user with 500 direct chats and 300 groups, and the group with 3,000 messages."""
    user = User("Bea Busy")

    def add_partner(number):
        partner = User(f"Person {number}", name=f"person-{number}")
        partner.send(partner.direct(user), f"Hello from {number}")
        return partner

    partners = in_parallel(add_partner, range(500))
    in_parallel(lambda number: partners[number].group(f"Group {number}", user), range(299))
    chat = partners[0].group("Long story", user)
    partners[0].send_numbered(chat, 3000)
    return user, chat
