"""The users, chats and other things that rows name. Each is made when it is first named."""

import base64
import hashlib
import hmac
from collections.abc import Iterable
from functools import cached_property
from typing import Any

from cluster import JSON, SECOND, Cluster, Connection, Program, Socket, encode
from scene import APNS, PASSWORD, Call, Scene, Sizes, User, configuration
from znodes import Coordination, creation

RIGHTS = ["read", "write", "members", "users", "import", "chats"]
WORDS = "conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs"
SETTINGS = {
    "chats": {"membersMaximum": 10_000},
    "coordination": {"wordsAllowed": WORDS.split(), "connectionsPerHostMaximum": 0},
}


class ClosableSocket(Socket):
    """A socket that the node may close, as it does after a log-out."""

    CLOSE = 0x88
    may_close = True

    def handle(self, kind: int, payload: bytes) -> None:
        if kind != self.CLOSE and b"the token was revoked" not in payload:
            super().handle(kind, payload)


class OneNode(Scene):
    """A node with a server key. With one message group, all that grows is in the same state."""

    def __init__(self, program: Program, groups: int, has_push: bool) -> None:
        self.cluster, self.sizes = Cluster(program), Sizes(nodes=1, groups=groups)
        self.nodes, self.drafts_count, self.names_count = [1], 0, 0
        settings = SETTINGS | ({"push": APNS} if has_push else {})
        self.start_traced(encode(configuration(self.sizes, settings)), [])
        self.cluster.run(3 * SECOND)
        self.pool = [Connection(self.cluster, 1) for _ in range(50)]
        self.key = self.create_key(self.new_name())
        self.fixtures = Fixtures(self)

    def new_name(self) -> str:
        self.names_count += 1
        return f"user{self.names_count}x"

    def create_key(self, bot: str) -> str:
        key = "rk_" + base64.urlsafe_b64encode(hashlib.sha256(bot.encode()).digest()).decode()[:43]
        digest = hashlib.sha256(key.encode()).hexdigest()
        self.operate("keys", {"name": bot, "hash": digest, "may": RIGHTS})
        return key

    def new_user(self) -> User:
        return self.register(self.new_name(), 1)[0]

    def new_accounts(self, count: int) -> list[str]:
        return [each["user"] for each in self.calls(self.registrations(self.new_name(), count))]

    def call(self, user: User, line: str, body: JSON | bytes = b"") -> JSON:
        return self.calls([(line, user.token, body)])[0]

    def on_behalf(self, user: str, line: str, body: JSON | bytes = b"") -> Call:
        """Such a call needs no log-in, and the chats that it opens are no requests."""
        return line, self.key, body, f"On-Behalf-Of: {user}"

    def new_group(self, owner: str, members: Iterable[str], **fields: object) -> str:
        body = {"kind": "group", "title": "Harbor walk", "members": list(members), **fields}
        return str(self.calls([self.on_behalf(owner, "POST /v1/chats", body)])[0]["chat"])

    def flush(self) -> None:
        """Flushes the history by a purge, which needs a deleted message."""
        self.owner = self.new_user()
        self.other_chats = [self.new_group(self.owner.id, [])]
        self.seal()


class Fixtures:
    """A row writes `{chat}` or `{me.id}`. The dimensions grow `me`, `chat`, `seq` and `znode`."""

    nobody = User("", "", "", "")

    def __init__(self, scene: OneNode) -> None:
        self.scene = scene
        # The size of the dimension `letters`.
        self.letters = 100

    def __getitem__(self, name: str) -> Any:
        return getattr(self, name)

    def fill(self, value: Any) -> Any:
        """Replaces the names in all texts. A text that is only a name gets that value's type."""
        match value:
            case str() if value[1:-1].isidentifier() and value[0] == "{":
                return self[value[1:-1]]
            case str():
                return value.format_map(self)
            case dict():
                return {key: self.fill(each) for key, each in value.items()}
            case list() | tuple():
                return type(value)(map(self.fill, value))
        return value

    def call(self, user: User, line: str, body: JSON | bytes = b"") -> JSON:
        return self.scene.call(user, self.fill(line), self.fill(body))

    # New at each use

    @property
    def name(self) -> str:
        return self.scene.new_name()

    @property
    def digest(self) -> str:
        return hashlib.sha256(self.name.encode()).hexdigest()

    @property
    def client_id(self) -> str:
        return str(self.scene.draft("")["client_id"])

    @property
    def text(self) -> str:
        return "я" * self.letters

    @property
    def now(self) -> int:
        return self.scene.cluster.wall_milliseconds

    @property
    def head(self) -> int:
        return int(self.call(self.me, "GET /v1/chats/{chat}/messages?limit=1")["head"])

    # Users

    @cached_property
    def me(self) -> User:
        return self.scene.new_user()

    @cached_property
    def peer(self) -> User:
        """The other member of `chat`, and my partner in `direct`."""
        return self.scene.new_user()

    @cached_property
    def stranger(self) -> User:
        return self.scene.new_user()

    @cached_property
    def app(self) -> User:
        return User("", "", "", self.scene.key)

    @cached_property
    def bot(self) -> str:
        name = self.name
        self.scene.create_key(name)
        return name

    @cached_property
    def asker(self) -> User:
        """Has asked to be my friend."""
        user = self.scene.new_user()
        self.call(user, "POST /v1/friends", {"user": self.me.id})
        return user

    @cached_property
    def friend(self) -> User:
        self.call(self.me, "POST /v1/friends/{asker.id}/accept")
        return self.asker

    @cached_property
    def blocked(self) -> User:
        self.call(self.me, "PUT /v1/blocks/{stranger.id}")
        return self.stranger

    @cached_property
    def banned(self) -> User:
        self.call(self.me, "DELETE /v1/chats/{chat}/members/{stranger.id}?ban=true")
        return self.stranger

    @cached_property
    def spammer(self) -> User:
        """A member of `chat` who has sent one message."""
        line = self.fill("PUT /v1/chats/{chat}/members/{stranger.id}")
        self.scene.calls([self.scene.on_behalf(self.me.id, line, {})])
        self.call(self.stranger, "POST /v1/chats/{chat}/messages", {"text": "Cheap boats"})
        return self.stranger

    @cached_property
    def external(self) -> str:
        """The app's id of a user."""
        name = self.name
        self.call(self.app, "POST /v1/users", {"external": name})
        return name

    # My account

    @cached_property
    def second_login(self) -> JSON:
        body = {"name": self.me.name, "password": PASSWORD}
        return self.call(self.nobody, "POST /v1/sessions", body)

    @cached_property
    def login(self) -> str:
        """The id of `second_login`."""
        device = self.second_login["device"]
        logins = self.call(self.me, "GET /v1/sessions")["sessions"]
        return str(next(each["login"] for each in logins if each["device"] == device))

    @cached_property
    def identity(self) -> str:
        link = self.scene.on_behalf(
            self.me.id, "POST /v1/users/me/identities", {"external": self.name}
        )
        return str(self.scene.calls([link])[0]["id"])

    @cached_property
    def otp(self) -> str:
        """The present code of a second factor that is not on yet."""
        secret = self.call(self.me, "POST /v1/users/me/totp", {"password": PASSWORD})["secret"]
        period = (self.scene.cluster.wall_milliseconds // 30_000).to_bytes(8)
        digest = hmac.digest(base64.b32decode(secret), period, "sha1")
        return f"{int.from_bytes(digest[digest[-1] & 15 :][:4]) % 2**31 % 10**6:06}"

    @cached_property
    def recovery_code(self) -> str:
        body = {"otp": self.otp, "password": PASSWORD}
        return str(self.call(self.me, "PUT /v1/users/me/totp", body)["recovery_codes"][0])

    @cached_property
    def reset_code(self) -> str:
        return str(self.scene.operate(f"users/{self.me.id}/reset-link", {"minutes": 15})["code"])

    @cached_property
    def value(self) -> str:
        """A key of my own data."""
        self.call(self.me, "PUT /v1/users/me/data/draft", {"value": 1})
        return "draft"

    @cached_property
    def pushed_device(self) -> str:
        self.scene.add_push_tokens([self.me])
        return self.me.device

    @cached_property
    def poll(self) -> str:
        return str(self.call(self.me, "POST /v1/poll", {"op": "hello"})["session"])

    @cached_property
    def cursor(self) -> str:
        """Stands for all my chats as they are now."""
        page = self.call(self.me, "GET /v1/chats?limit=200")
        while not page["done"]:
            page = self.call(self.me, f"GET /v1/chats?limit=200&cursor={page['cursor']}")
        return str(page["cursor"])

    # Chats

    @cached_property
    def chat(self) -> str:
        """A group that I own."""
        return self.scene.new_group(self.me.id, [self.peer.id])

    @cached_property
    def direct(self) -> str:
        body = {"kind": "direct", "user": self.peer.id}
        opening = self.scene.on_behalf(self.me.id, "POST /v1/chats", body)
        return str(self.scene.calls([opening])[0]["chat"])

    @cached_property
    def sealed(self) -> str:
        """A sealed group with one welcome for me, and one GroupInfo."""
        chat = self.scene.new_group(self.me.id, [self.peer.id], sealed=True)
        welcome = {"sealed": "AAED", "to": [{"user": self.me.id, "device": self.me.device}]}
        commit = {"sealed": "AAEB", "epoch": 0, "welcomes": [welcome], "group_info": "AAEE"}
        self.call(self.peer, f"POST /v1/chats/{chat}/messages", commit)
        return chat

    @cached_property
    def request(self) -> str:
        """A chat request to me from `stranger`."""
        body = {"kind": "direct", "user": self.me.id}
        return str(self.call(self.stranger, "POST /v1/chats", body)["chat"])

    @cached_property
    def seq(self) -> int:
        """A message of mine in `chat`."""
        body = {"text": "Who has the map?"}
        return int(self.call(self.me, "POST /v1/chats/{chat}/messages", body)["seq"])

    @cached_property
    def invite(self) -> str:
        return str(self.call(self.me, "POST /v1/chats/{chat}/invites", {})["invite"])

    @cached_property
    def report(self) -> str:
        body = {"user": self.me.id, "reason": "spam"}
        return str(self.call(self.peer, "POST /v1/reports", body)["report"])

    @cached_property
    def upload(self) -> str:
        """An attachment of four bytes, which have not come yet."""
        body = {"name": "map.png", "size": 4}
        return str(self.call(self.me, "POST /v1/attachments", body)["attachment"])

    @cached_property
    def file(self) -> str:
        """An attachment that I have sent to `chat`."""
        return self.scene.upload(self.me, 1, 100, [self.chat])[0]

    # Coordination

    @cached_property
    def session(self) -> Coordination:
        return Coordination(self.scene.cluster)

    @cached_property
    def znode(self) -> str:
        path = f"/{self.name}"
        self.session.ask("create", [creation(path)])
        return path

    @cached_property
    def leaf(self) -> str:
        """A child of `znode`, which my session watches."""
        path = f"{self.znode}/leaf"
        self.session.ask("create", [creation(path)])
        self.session.ask("getData", [(path, True)])
        return path
