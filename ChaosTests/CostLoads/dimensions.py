"""The ways in which a node's data can grow. Each function adds so many of its things to a scene."""

from collections.abc import Callable
from typing import NamedTuple

from fixtures import ClosableSocket, OneNode
from scene import User
from znodes import EPHEMERAL, Coordination, creation

TEXT = {"text": "The water is cold today"}
EMOJIS = [chr(0x1F600 + number) for number in range(24)]
# An export must skip a chat of others even if it has over 1,024 entries that are not messages.
REACTIONS_OF_BUSY_CHAT = 1_100


def accounts(scene: OneNode, count: int) -> None:
    """other users, each with a chat, a message and a report"""
    users, body = scene.new_accounts(count), {"kind": "group", "members": []}
    groups = scene.calls(scene.on_behalf(user, "POST /v1/chats", body) for user in users)
    scene.calls(
        scene.on_behalf(user, f"POST /v1/chats/{group['chat']}/messages", TEXT)
        for user, group in zip(users, groups, strict=True)
    )
    report = {"user": scene.new_user().id, "reason": "spam"}
    scene.calls(scene.on_behalf(user, "POST /v1/reports", report) for user in users)


def connect(scene: OneNode, users: list[User]) -> None:
    for socket in [ClosableSocket(scene.cluster, 1, user.token) for user in users]:
        socket.answer()


def sockets(scene: OneNode, count: int) -> None:
    """other users who are connected"""
    connect(scene, scene.register(scene.new_name(), count))


def groups(scene: OneNode, count: int) -> None:
    """message groups"""
    # They exist from the founding of the cluster on.
    assert scene.sizes.groups == count


def busy_chats(scene: OneNode, count: int) -> None:
    """chats of other users, each with 1,100 flushed reactions"""
    user = scene.new_user()
    for _ in range(count):
        chat = scene.new_group(user.id, [])
        seq = scene.call(user, f"POST /v1/chats/{chat}/messages", TEXT)["seq"]
        # Only the draft of a deletion has no text.
        frames = [
            scene.draft(chat, "delete", seq=seq, emoji=EMOJIS[0], on=number % 2 == 0)
            | {"op": "react"}
            for number in range(REACTIONS_OF_BUSY_CHAT)
        ]
        scene.send_as(user, frames)
    scene.flush()


def chats(scene: OneNode, count: int, text: str = TEXT["text"]) -> list[str]:
    """my direct chats, each with an unread message"""
    users, body = scene.new_accounts(count), {"kind": "direct", "user": scene.fixtures.me.id}
    opened = scene.calls(scene.on_behalf(user, "POST /v1/chats", body) for user in users)
    scene.calls(
        scene.on_behalf(user, f"POST /v1/chats/{each['chat']}/messages", {"text": text})
        for user, each in zip(users, opened, strict=True)
    )
    return [each["chat"] for each in opened]


def read_chats(scene: OneNode, count: int) -> None:
    """such chats that I have read"""
    lines = [f"PUT /v1/chats/{chat}/marks" for chat in chats(scene, count)]
    scene.calls((line, scene.fixtures.me.token, {"read": 2}) for line in lines)


def archived(scene: OneNode, count: int) -> None:
    """such chats that I have archived"""
    lines = [f"PUT /v1/chats/{chat}/settings" for chat in chats(scene, count)]
    scene.calls((line, scene.fixtures.me.token, {"archived": True}) for line in lines)


def letters(scene: OneNode, count: int) -> None:
    """the Russian letters in `text`, and in the last messages of ten of my chats"""
    scene.fixtures.letters = count
    chats(scene, 10, scene.fixtures.text)


def contacts(scene: OneNode, count: int) -> None:
    """my friends, and as many blocked users, friend requests and chat requests"""
    me = scene.fixtures.me
    friends, askers = scene.new_accounts(count), scene.new_accounts(count)
    scene.calls(scene.on_behalf(user, "POST /v1/friends", {"user": me.id}) for user in friends)
    scene.calls((f"POST /v1/friends/{user}/accept", me.token, b"") for user in friends)
    scene.calls(scene.on_behalf(user, "POST /v1/friends", {"user": me.id}) for user in askers)
    scene.calls((f"PUT /v1/blocks/{user}", me.token, b"") for user in scene.new_accounts(count))
    body = {"kind": "direct", "user": me.id}
    strangers = scene.register(scene.new_name(), count)
    scene.calls(("POST /v1/chats", user.token, body) for user in strangers)


def devices(scene: OneNode, count: int) -> None:
    """my devices, each with a push token, key packages and two values of own data"""
    for user in scene.log_in([scene.fixtures.me.name] * count):
        push = {"provider": "apns", "token": user.device.zfill(64)}
        scene.call(user, f"PUT /v1/devices/{user.device}/push", push)
        packages = [f"{number:0400}" for number in range(20)]
        scene.call(user, f"PUT /v1/devices/{user.device}/keys", {"packages": packages})
        for key in "ab":
            scene.call(user, f"PUT /v1/users/me/data/{key}{user.device}", {"value": "x" * 1_000})


def files(scene: OneNode, count: int) -> None:
    """my flushed attachments in my group"""
    scene.upload(scene.fixtures.me, count, 100, [scene.fixtures.chat])
    scene.flush()


def add_members(scene: OneNode, users: list[str]) -> list[str]:
    me, chat = scene.fixtures.me.id, scene.fixtures.chat
    scene.calls(scene.on_behalf(me, f"PUT /v1/chats/{chat}/members/{user}", {}) for user in users)
    return users


def members(scene: OneNode, count: int) -> list[str]:
    """members of my group who are not connected"""
    return add_members(scene, scene.new_accounts(count))


def listeners(scene: OneNode, count: int) -> None:
    """members of my group who are connected"""
    users = scene.register(scene.new_name(), count)
    add_members(scene, [user.id for user in users])
    connect(scene, users)


def bans(scene: OneNode, count: int) -> None:
    """former members who are banned from my group, and one invite for every 30 of them"""
    me, chat = scene.fixtures.me, scene.fixtures.chat
    lines = [f"DELETE /v1/chats/{chat}/members/{user}?ban=true" for user in members(scene, count)]
    scene.calls((line, me.token, b"") for line in lines)
    scene.calls([(f"POST /v1/chats/{chat}/invites", me.token, {})] * (count // 30))


def messages(scene: OneNode, count: int) -> None:
    """flushed messages of today in my group, after `seq`"""
    fixtures = scene.fixtures
    fixtures.call(fixtures.peer, "POST /v1/chats/{direct}/messages", TEXT)
    fixtures.fill("{seq}")
    for user in fixtures.me, fixtures.peer:
        scene.send_as(user, [scene.draft(fixtures.chat) | TEXT for _ in range(count // 2)])
        # After only one flush, the leader rules out a new client id without reading a file.
        scene.flush()


def replies(scene: OneNode, count: int) -> None:
    """replies to `seq`, and as many threads with one reply"""
    chat, seq, peer = scene.fixtures.chat, scene.fixtures.seq, scene.fixtures.peer
    posts = scene.send_as(scene.fixtures.me, [scene.draft(chat) for _ in range(count)])
    threads = [post["seq"] for post in posts] + [seq] * count
    scene.send_as(peer, [scene.draft(chat, thread=thread) for thread in threads])
    scene.flush()


def followers(scene: OneNode, count: int) -> None:
    """members who follow the thread of `seq`, and are not connected"""
    line = scene.fixtures.fill("PUT /v1/chats/{chat}/threads/{seq}")
    scene.calls(scene.on_behalf(user, line, {"following": True}) for user in members(scene, count))


def reactions(scene: OneNode, count: int) -> None:
    """members who have reacted to `seq`, with 24 emojis"""
    line, seq = f"POST /v1/chats/{scene.fixtures.chat}/messages", scene.fixtures.seq
    scene.calls(
        scene.on_behalf(user, line, {"op": "react", "seq": seq, "emoji": emoji, "on": True})
        for user, emoji in zip(members(scene, count), EMOJIS * count, strict=False)
    )
    scene.flush()


def znodes(scene: OneNode, count: int) -> None:
    """ephemeral children of `znode`, which my session owns and watches"""
    paths = [f"{scene.fixtures.znode}/{number}" for number in range(count)]
    scene.fixtures.session.ask("create", [creation(path, EPHEMERAL) for path in paths])
    scene.fixtures.session.ask("getData", [(path, True) for path in paths])


def sessions(scene: OneNode, count: int) -> None:
    """other ZooKeeper sessions, each with an ephemeral znode that it watches"""
    for number in range(count):
        session = Coordination(scene.cluster)
        session.ask("create", [creation(f"/session{number}", EPHEMERAL)])
        session.ask("getData", [(f"/session{number}", True)])


class Dimension(NamedTuple):
    scene: str
    grow: Callable[[OneNode, int], object]
    # Ten times this size must be within the limits.
    usual_size: int


# Each scene takes Callgrind many seconds, so the dimensions of a scene grow together.
SCENES: dict[str, dict[Callable[[OneNode, int], object], int]] = {
    "others": {accounts: 200, sockets: 50},
    "chats": {chats: 100},
    "answered": {read_chats: 100},
    "account": {archived: 60, contacts: 30, devices: 3},
    # A page shows ten users of each emoji, so it grows up to 240 reactions.
    "group": {members: 20, bans: 60, followers: 60, reactions: 240},
    "history": {files: 120, messages: 1_000, replies: 150},
    "traffic": {busy_chats: 1, letters: 10_000, listeners: 20},
    "tree": {znodes: 1_000, sessions: 50},
    "node": {groups: 3},
}
# With a push service, each entry makes the leader ask which members to notify. That work grows
# with a group, and would hide all else that does.
SCENES_WITHOUT_PUSH = {"group"}
DIMENSIONS = {
    grow.__name__: Dimension(scene, grow, size)
    for scene, sizes in SCENES.items()
    for grow, size in sizes.items()
}
