"""Users who keep sending while nodes lose power, and know what their chats must have."""

import http.client
import json
import random
import re
import signal
import sys
import threading
import time
from collections.abc import Callable

from .chatting import JSON
from .nodes import PASSWORD, attempts, message

Address = tuple[str, int]
# A node repairs such damage from its peers, so clients would not notice it.
DAMAGE = re.compile(r".*\.(?:detected_damage|detected_(?:peer_)?rollback|held_back_log).*")
RETRY_SECONDS = 0.1
CHUNK_BYTES = 300_000


class Loss(AssertionError):
    """Something that the cluster has acknowledged is gone."""


def unwind_on_signals() -> None:
    """Lets the `with` blocks of a check clean up when somebody ends it."""
    for ending in [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]:
        signal.signal(ending, lambda number, _: sys.exit(128 + number))


class Sender(threading.Thread):
    """Has a chat of its own, and repeats each message at one node until it is acknowledged.

    Every other message has an `Idempotency-Key` in place of a `client_id`. Of each `file_interval`
    messages, one has an attachment.
    """

    def __init__(self, name: str, address: Address, patience: int, file_interval: int = 0) -> None:
        super().__init__(name=name, daemon=True)
        self.address, self.patience, self.file_interval = address, patience, file_interval
        self.texts: list[tuple[int, str]] = []
        self.files: list[tuple[str, bytes]] = []
        self.failure: Exception | None = None
        self.is_stopped = threading.Event()
        self.longest_wait, self.last_refusal, self.token = 0.0, "none", ""
        account = {"name": name, "password": PASSWORD}
        status, answer = self.request("POST", "/v1/users", account)
        # An earlier attempt may have made the account.
        assert status in (201, 409), answer
        self.token = self.call("POST", "/v1/sessions", account)["token"]
        self.chat = self.call("POST", "/v1/chats", {"kind": "group", "members": []})["chat"]
        self.messages = f"/v1/chats/{self.chat}/messages"

    def request(
        self,
        method: str,
        path: str,
        body: JSON | bytes | None = None,
        key: str = "",
        address: Address | None = None,
    ) -> tuple[int, bytes]:
        """Asks again for as long as the node is away or says "later"."""
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        headers |= {"Idempotency-Key": key} if key else {}
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        end = time.monotonic() + self.patience
        while time.monotonic() < end:
            connection = http.client.HTTPConnection(*address or self.address, timeout=20)
            try:
                connection.request(method, path, data, headers)
                response = connection.getresponse()
                answer = response.read()
                if response.status not in (429, 503, 504):
                    return response.status, answer
                self.last_refusal = answer.decode()
            except (OSError, http.client.HTTPException) as error:
                self.last_refusal = repr(error)
            finally:
                connection.close()
            time.sleep(RETRY_SECONDS)
        raise AssertionError(f"{self.name}: no answer to {method} {path}: {self.last_refusal}")

    def call(
        self,
        method: str,
        path: str,
        body: JSON | bytes | None = None,
        key: str = "",
        address: Address | None = None,
    ) -> JSON:
        status, answer = self.request(method, path, body, key, address)
        if status >= 300:
            # Each path names only what the cluster has acknowledged, and nothing is ever deleted.
            kind = Loss if status == 404 else AssertionError
            raise kind(f"{self.name}: {method} {path} got {status} {answer.decode()}")
        return dict(json.loads(answer))

    def run(self) -> None:
        try:
            while not self.is_stopped.is_set():
                self.send(len(self.texts) + 1)
        except Exception as failure:
            # `raise_failure` passes it on to the main thread.
            self.failure = failure

    def raise_failure(self) -> None:
        if self.failure:
            raise self.failure

    def stop(self) -> None:
        """Waits for the answer to the last message."""
        self.is_stopped.set()
        self.join()
        self.raise_failure()

    def send(self, number: int) -> None:
        text, began = f"{number} {random.randbytes(300).hex()}", time.monotonic()
        body, key = (message(text), "") if number % 2 else ({"text": text}, str(number))
        if self.file_interval and number % self.file_interval == 0:
            body["attachments"] = [self.upload()]
        seq = self.call("POST", self.messages, body, key)["seq"]
        self.longest_wait = max(self.longest_wait, time.monotonic() - began)
        if self.texts and seq <= (last := self.texts[-1][0]):
            raise Loss(f"{self.name}: {last - seq + 1} messages are lost: seq {seq} follows {last}")
        self.texts.append((seq, text))

    def upload(self) -> str:
        content, offset = random.randbytes(random.randint(1, 2 * CHUNK_BYTES)), 0
        described = {"name": "map.png", "size": len(content)}
        attachment: str = self.call("POST", "/v1/attachments", described)["attachment"]
        while chunk := content[offset : offset + CHUNK_BYTES]:
            path = f"/v1/attachments/{attachment}?offset={offset}"
            stored = self.call("PUT", path, chunk)["offset"]
            if stored < offset:
                raise Loss(f"{self.name}: {attachment} went back from byte {offset} to {stored}")
            offset = stored
        self.files.append((attachment, content))
        return attachment

    def check(self, address: Address) -> None:
        """Reads the chat and its files at that node. The sender may go on meanwhile."""
        self.raise_failure()
        texts, files = list(self.texts), list(self.files)
        entries: list[JSON] = []
        head = 1
        while len(entries) < head:
            path = f"{self.messages}?after={len(entries)}&limit=200"
            page = self.call("GET", path, address=address)
            assert page["entries"], f"{self.name}: nothing follows seq {len(entries)} of {head}"
            entries, head = entries + page["entries"], page["head"]
        seqs = [entry["seq"] for entry in entries]
        assert seqs == list(range(1, len(seqs) + 1)), f"{self.name}: the chat has a gap"
        stored = {entry["seq"]: entry["text"] for entry in entries if "text" in entry}
        if lost := [seq for seq, text in texts if stored.get(seq) != text]:
            raise Loss(f"{self.name}: {len(lost)} messages are lost, from seq {lost[0]} on")
        assert len(set(stored.values())) == len(stored), f"{self.name}: a text is stored twice"
        for attachment, content in files:
            status, found = self.request("GET", f"/v1/attachments/{attachment}", address=address)
            if (status, found) != (200, content):
                raise Loss(f"{self.name}: {attachment} got {status} and {len(found)} other bytes")


def await_messages(
    senders: list[Sender], count: int, seconds: int, watch: Callable[[], object] = lambda: None
) -> None:
    """Waits until each sender has `count` further acknowledgements. `watch` may raise meanwhile."""
    wanted = {sender: len(sender.texts) + count for sender in senders}
    try:
        for _ in attempts(f"{count} more messages of each sender", seconds):
            watch()
            for sender in senders:
                sender.raise_failure()
            if all(len(sender.texts) >= total for sender, total in wanted.items()):
                return
    except AssertionError as failure:
        for sender in senders:
            failure.add_note(f"the last refusal of {sender.name}: {sender.last_refusal}")
        raise
