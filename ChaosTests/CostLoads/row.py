"""A row: one call of an operation, and how its cost may grow."""

import dataclasses
import re
from collections.abc import Callable
from typing import Any

from cluster import JSON, Connection, expect
from dimensions import DIMENSIONS
from fixtures import ClosableSocket, Fixtures
from znodes import Word

ADMIN_PATHS = "/admin/", "/healthz", "/readyz", "/metrics"
# Several operations share this path, and the name of the query's parameter chooses one.
CHOSEN_BY_QUERY = "GET /v1/users?"


@dataclasses.dataclass(frozen=True)
class Row:
    # "GET /path", "frame OP", "znode OPERATION" or "word WORD". Like all texts of a row, it can
    # name `Fixtures`.
    call: str
    # The dimensions in which the cost must stay the same, with spaces between them.
    flat: str = ""
    body: Any = b""
    # The dimensions in which the cost may grow in proportion.
    linear: str = ""
    # The same for workers alone: the event loop's cost must stay the same.
    linear_in_workers: str = ""
    # The dimensions of which each element may add a few instructions.
    scanned: str = ""
    # What the call has to do that grows with the dimensions of these three fields.
    job: str = ""
    # Tells apart the rows of one call.
    variant: str = ""
    # The fixture who calls.
    by: str = "me"
    header: str = ""
    # The calls that come before the count.
    after: tuple["Row", ...] = ()
    # The call also comes once before the count, because its first use fills a cache.
    is_cached: bool = False
    # The call changes the whole node, so it must only run in a fork.
    is_global: bool = False
    # What must come: the beginning of the status, a field that is not empty, and a later event.
    status: bytes = b"2"
    finds: str = ""
    awaits: str = ""
    # The dimension in which `--sample` counts the row.
    sample: str = ""

    def __post_init__(self) -> None:
        unknown = set(self.dimensions) - DIMENSIONS.keys()
        expect(not unknown, f"{self.name}: no scene grows in {unknown}")
        may_grow = bool(self.linear or self.linear_in_workers or self.scanned)
        expect(may_grow == bool(self.job), f"{self.name}: a cost grows only with a stated job")
        expect(self.sample in ("", *self.dimensions), f"{self.name}: the sample is no dimension")

    @property
    def name(self) -> str:
        return f"{self.call}, {self.variant}" if self.variant else self.call

    @property
    def operation(self) -> str:
        """The call without its query, and with `*` for each variable segment."""
        if self.call.startswith(CHOSEN_BY_QUERY):
            return self.call[: self.call.index("=") + 1]
        return re.sub(r"\{.*?\}|(?<=/)\d+(?=/|$)", "*", self.call.partition("?")[0])

    @property
    def dimensions(self) -> list[str]:
        return f"{self.flat} {self.linear} {self.linear_in_workers} {self.scanned}".split()

    def prepare(self, fixtures: Fixtures) -> Callable[[], None]:
        """Does all that is not counted, and returns the call."""
        for earlier in self.after + (dataclasses.replace(self, after=()),) * self.is_cached:
            earlier.connect(fixtures)()
        return self.connect(fixtures)

    def connect(self, fixtures: Fixtures) -> Callable[[], None]:
        cluster = fixtures.scene.cluster
        kind, target = fixtures.fill(self.call).split(" ")
        protocols = {"frame": self.frame, "znode": self.znode, "word": self.word}
        send = protocols.get(kind, self.http)(fixtures, kind, target, fixtures.fill(self.body))

        def call() -> None:
            with cluster.awaiting(self.awaits, int(bool(self.awaits))):
                answer = send()
            expect(not self.finds or answer[self.finds], f"the answer has no {self.finds}")

        return call

    def http(self, fixtures: Fixtures, method: str, target: str, body: Any) -> Callable[[], JSON]:
        is_admin = target.startswith(ADMIN_PATHS)
        token, header = "admin" if is_admin else fixtures[self.by].token, fixtures.fill(self.header)
        connection = Connection(fixtures.scene.cluster, 1, "operate" if is_admin else "connect")
        connection.status, connection.may_close = self.status, True

        def send() -> JSON:
            connection.request(f"{method} {target}", token, body, header)
            return connection.answer()

        return send

    def frame(self, fixtures: Fixtures, _: str, op: str, body: Any) -> Callable[[], JSON]:
        cluster, token = fixtures.scene.cluster, fixtures[self.by].token
        if op == "hello":
            return lambda: ClosableSocket(cluster, 1, token).answer()
        socket = ClosableSocket(cluster, 1, token)
        socket.answer()

        def send() -> JSON:
            socket.say({"op": op, **body})
            return socket.answer() if "id" in body and op != "call" else {}

        return send

    def znode(self, fixtures: Fixtures, _: str, operation: str, body: Any) -> Callable[[], JSON]:
        session = fixtures.session
        return lambda: session.ask(operation, [body])

    def word(self, fixtures: Fixtures, _: str, word: str, body: Any) -> Callable[[], JSON]:
        connection = Word(fixtures.scene.cluster)

        def send() -> JSON:
            connection.write(word.encode() + body)
            return connection.answer()

        return send
