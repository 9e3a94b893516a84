"""The rows of all operations. `Row` explains the fields, and `dimensions.py` the dimensions."""

from cluster import JSON
from row import Row
from scene import PASSWORD
from znodes import CONTAINER, END_OF_MULTI, OPEN_TO_ALL, TIME_TO_LIVE, creation, in_multi

PROOF = {"password": PASSWORD}
TEXT = {"text": "On my way"}
HASH = "$2b$05$" + "a" * 53
AS_ME = "On-Behalf-Of: {me.id}"
LATER = 2**42
CHAT, ME, ADMIN = "/v1/chats/{chat}", "/v1/users/me", "/admin/v1"
# What an account has, and what a chat has.
USER = "accounts chats"
ACCOUNT = f"{USER} contacts devices"
HISTORY = "bans messages replies"
GROUP = f"members {HISTORY}"
# How each call may grow that tells a chat's members of something.
ENTRY: JSON = {
    "scanned": "members followers reactions",
    "linear": "listeners",
    "job": "finds the connected members",
}
DEVICES: JSON = {"linear": "devices", "job": "compares the push tokens of 32 at most"}
PARTITIONS: JSON = {"scanned": "chats archived contacts", "job": "lists the chats' partitions"}


def frame(**fields: object) -> dict[str, object]:
    return {"id": 1, "chat": "{chat}", "client_id": "{client_id}", **fields}


# The formatter would give each field a line of its own.
# fmt: off
LINK = Row(f"POST {ME}/identities", ACCOUNT, {"external": "{name}"}, by="app", header=AS_ME)
PUBLISH = Row("PUT /v1/devices/{me.device}/keys", "accounts contacts devices",
    {"packages": ["AAEAASBh"]}, scanned="chats", job="looks for sealed chats")
ACCOUNTS = [
    Row("POST /v1/users", "accounts", {"name": "{name}"} | PROOF, by="nobody"),
    Row("POST /v1/users", "accounts", {"external": "{name}"}, by="app", variant="external"),
    Row("POST /v1/users", "", {"name": "{name}", "display_name": "{text}"} | PROOF, by="nobody",
        status=b"400", scanned="letters", job="reads the body", variant="too long",
        sample="letters"),
    Row("PUT /v1/passwords", USER, {"name": "{me.name}", "code": "{reset_code}"} | PROOF,
        by="nobody", **DEVICES),
    Row(f"GET {ME}", ACCOUNT),
    Row(f"PATCH {ME}", ACCOUNT, {"display_name": "Anna Berg"}),
    Row(f"PATCH {ME}", "accounts", {"presence": "nobody"}, variant="privacy",
        linear="chats contacts", job="tells the partners"),
    Row(f"DELETE {ME}", "accounts messages files", PROOF, linear="chats contacts devices members",
        job="ends each, and finds an heir"),
    Row(f"PUT {ME}/password", USER, {"old": PASSWORD, "new": "battery staple"}, **DEVICES),
    Row(f"DELETE {ME}/password", USER, PROOF, after=(LINK,), **DEVICES),
    Row(f"POST {ME}/totp", ACCOUNT, PROOF),
    Row(f"PUT {ME}/totp", ACCOUNT, {"otp": "{otp}"} | PROOF),
    Row(f"DELETE {ME}/totp", ACCOUNT, {"otp": "{recovery_code}"} | PROOF),
    Row(f"GET {ME}/identities", ACCOUNT),
    LINK,
    Row(f"DELETE {ME}/identities/{{identity}}", ACCOUNT, by="app", header=AS_ME),
    Row(f"GET {ME}/data", "accounts", linear="devices", job="lists the keys"),
    Row(f"GET {ME}/data/{{value}}", ACCOUNT),
    Row(f"PUT {ME}/data/{{value}}", ACCOUNT, {"value": 2}),
    Row(f"DELETE {ME}/data/{{value}}", ACCOUNT),
    Row("GET /v1/users?name={peer.name}", ACCOUNT, finds="users"),
    Row("GET /v1/users?ids={peer.id},{stranger.id}", ACCOUNT + " members", finds="users"),
    Row("GET /v1/users?q={stranger.name}", "accounts", finds="users", is_cached=True,
        linear="chats contacts", job="tries up to 1,000 partners first"),
    Row("GET /v1/users?external={external}", "accounts", by="app", finds="users"),
    Row("GET /v1/users/{peer.id}", ACCOUNT + " members"),
    Row("POST /v1/sessions", USER + " sockets", {"name": "{me.name}"} | PROOF, by="nobody",
        **DEVICES),
    Row("POST /v1/sessions/refresh", ACCOUNT, {"refresh": "{second_login[refresh]}"}, by="nobody"),
    Row("GET /v1/logins", "accounts", by="nobody"),
    Row("GET /v1/sessions", "accounts", linear="devices", job="lists them"),
    Row("DELETE /v1/sessions/current", USER + " sockets", **DEVICES),
    Row("DELETE /v1/sessions/others", "accounts chats sockets", PROOF, linear="devices",
        job="removes them"),
    Row("DELETE /v1/sessions/{login}", USER + " sockets", PROOF, **DEVICES),
    Row("GET /v1/devices", "accounts", linear="devices", job="lists them"),
    Row("DELETE /v1/devices/{second_login[device]}", USER + " sockets", PROOF, **DEVICES),
    Row("PUT /v1/devices/{me.device}/push", USER, {"provider": "apns", "token": "{digest}"},
        **DEVICES),
    Row("DELETE /v1/devices/{pushed_device}/push", USER, **DEVICES),
    PUBLISH,
    Row("POST /v1/keys", "accounts chats contacts", {"users": ["{me.id}"]}, by="peer",
        after=(PUBLISH,), finds="keys", linear="devices", job="claims a package of each"),
    Row("GET /v1/push", "accounts"),
    Row("GET /v1/gateway", "accounts sockets groups"),
]
# Only the scene of `archived` has push tokens, and so a badge. The chat list fills the cache.
BADGE: JSON = {"after": (Row("GET /v1/chats?limit=50"),), "linear": "archived contacts",
    "job": "tells the message groups which chats the badge leaves out"}
CONTACTS = [
    Row("GET /v1/friends", "accounts chats sockets", linear="contacts", job="lists them"),
    Row("POST /v1/friends", ACCOUNT, {"user": "{stranger.id}"}),
    Row("POST /v1/friends/{asker.id}/accept", USER, scanned="contacts",
        job="looks for the friend's chat requests"),
    Row("POST /v1/friends/{asker.id}/decline", ACCOUNT),
    Row("DELETE /v1/friends/{friend.id}", ACCOUNT),
    Row("GET /v1/blocks", "accounts chats", linear="contacts", job="lists them"),
    Row("PUT /v1/blocks/{peer.id}", USER, **BADGE),
    Row("DELETE /v1/blocks/{blocked.id}", USER, **BADGE),
    Row("POST /v1/reports", "accounts members messages",
        {"chat": "{chat}", "seq": "{seq}", "reason": "spam"}, by="peer"),
    Row("DELETE /v1/requests/{stranger.id}", ACCOUNT,
        after=(Row("POST /v1/chats", body={"kind": "direct", "user": "{me.id}"}, by="stranger"),)),
    Row("POST /v1/chats/{request}/accept", ACCOUNT),
    Row("POST /v1/chats/{request}/decline", ACCOUNT),
]
CHATS = [
    Row("POST /v1/chats", ACCOUNT, {"kind": "direct", "user": "{stranger.id}"}, variant="direct"),
    Row("POST /v1/chats", ACCOUNT, {"kind": "group", "members": ["{peer.id}"], "reuse": True},
        variant="reuse"),
    Row("POST /v1/chats", ACCOUNT, {"kind": "group", "members": ["{peer.id}"]}, variant="group"),
    Row("GET /v1/chats?limit=50", f"accounts chats letters reactions {GROUP}", is_cached=True,
        sample="letters"),
    Row("GET /v1/chats?limit=50", linear="chats archived contacts", job="orders all chats",
        variant="first"),
    Row(f"GET {CHAT}", f"{USER} {GROUP} followers archived", scanned="contacts",
        job="leaves out the messages of blocked users"),
    Row(f"DELETE {CHAT}", "accounts chats", linear=f"{GROUP} files listeners", job="frees them"),
    Row(f"PATCH {CHAT}", f"chats {HISTORY}", {"title": "Hike", "slow_s": 1}, **ENTRY),
    Row(f"PATCH {CHAT}", HISTORY, {"expire_s": 86_400}, variant="expiry", **ENTRY),
    Row(f"PUT {CHAT}/settings", "chats archived members messages", {"archived": True}),
    Row(f"GET {CHAT}/members", "accounts bans messages", linear="members", job="lists them"),
    Row(f"PUT {CHAT}/members/{{stranger.id}}", f"{ACCOUNT} {HISTORY}", {}, **ENTRY),
    Row(f"PUT {CHAT}/members/{{peer.id}}", HISTORY, {"silenced_until": LATER}, **ENTRY),
    Row(f"DELETE {CHAT}/members/{{peer.id}}?ban=true", HISTORY, **ENTRY),
    Row(f"DELETE {CHAT}/members/{{me.id}}", f"chats {HISTORY}", linear="members",
        job="finds an heir"),
    Row(f"GET {CHAT}/bans", "members", linear="bans", job="lists them"),
    Row(f"DELETE {CHAT}/bans/{{banned.id}}", "members bans"),
    Row(f"POST {CHAT}/invites", "accounts members bans", {}),
    Row(f"GET {CHAT}/invites", "members", linear="bans", job="lists the invites"),
    Row("GET /v1/invites/{invite}", "accounts members bans", by="stranger"),
    Row("POST /v1/invites/{invite}", HISTORY, by="stranger", **ENTRY),
    Row("DELETE /v1/invites/{invite}", "members bans"),
    Row("GET /v1/chats/{sealed}/welcomes", "accounts chats devices", finds="welcomes"),
    Row("GET /v1/chats/{sealed}/group-infos", "accounts chats", finds="group_infos"),
]
CLEAR = Row(f"PUT {CHAT}/settings", body={"hidden_through": "{head}"})
PUSH = Row("PUT /v1/devices/{me.device}/push", body={"provider": "apns", "token": "{digest}"})
REPLY = Row(f"POST {CHAT}/messages", body=TEXT | {"thread": "{seq}"}, by="peer")
MESSAGES = [
    Row(f"POST {CHAT}/messages", f"{ACCOUNT} {HISTORY} sockets groups", TEXT, **ENTRY),
    Row(f"POST {CHAT}/messages", "", {"text": "{text}"}, linear="letters", job="stores them",
        variant="long"),
    Row(f"POST {CHAT}/messages", "messages", TEXT, header="Idempotency-Key: {name}", is_cached=True,
        variant="Idempotency-Key", sample="messages"),
    Row(f"POST {CHAT}/messages", "", TEXT, header="Idempotency-Key: {name}",
        linear_in_workers="messages", job="indexes two days", variant="first Idempotency-Key"),
    Row(f"POST {CHAT}/messages", "", TEXT | {"mention_all": True}, variant="mention of all",
        linear="members", job="records it for each"),
    Row(f"POST {CHAT}/messages", "files", TEXT | {"attachments": ["{file}"]}, variant="attachment"),
    Row("POST /v1/chats/{direct}/messages", "accounts read_chats", TEXT, by="peer", after=(PUSH,),
        awaits="notification", is_cached=True, variant="notification", sample="read_chats",
        linear="chats archived contacts", job="records which chats the badge counts"),
    Row(f"GET {CHAT}/messages?at={{seq}}&limit=1&people=true", f"{ACCOUNT} {GROUP} reactions",
        sample="reactions"),
    Row(f"GET {CHAT}/messages?only=messages", "members bans messages replies reactions"),
    Row(f"GET {CHAT}/messages?thread={{seq}}", "messages replies followers", after=(REPLY,),
        finds="entries"),
    Row(f"GET {CHAT}/messages?threads=false", "messages replies"),
    Row(f"DELETE {CHAT}/messages?from={{spammer.id}}", "messages", finds="removed"),
    Row(f"POST {CHAT}/import", "messages",
        {"entries": [{"source": "{name}", "time": "{now}", "from": "{me.id}",
        "kind": "message"} | TEXT]}, by="app", linear="members", job="marks it as read for each"),
    Row(f"PUT {CHAT}/marks", f"chats {HISTORY}", {"read": "{head}"}, by="peer", **ENTRY),
    Row(f"POST {CHAT}/signals", "members sockets", {"name": "call/offer", "to": ["{peer.id}"]}),
    Row(f"GET {CHAT}/receipts", "messages", linear="members", job="lists them"),
    Row(f"GET {CHAT}/receipts?thread={{seq}}", "replies", linear="followers", job="lists them"),
    Row("GET /v1/threads", "accounts messages replies followers", linear="chats",
        job="looks into each chat", after=(REPLY,), finds="threads", sample="chats"),
    Row(f"PUT {CHAT}/threads/{{seq}}", "messages replies", {"following": True}, by="peer", **ENTRY),
    Row("GET /v1/search?q=map", "accounts members messages", linear="chats",
        linear_in_workers="letters", is_cached=True,
        job="looks into each chat, and scans the unflushed texts, which `sealBytes` bounds"),
    Row("GET /v1/search?q=water", "messages", after=(CLEAR,), finds="entries", is_cached=True,
        variant="cleared", sample="messages"),
    Row("POST /v1/attachments", "accounts files", {"name": "map.png", "size": 4}),
    Row("PUT /v1/attachments/{upload}?offset=0", "files", b"data"),
    Row("GET /v1/attachments/{file}", "chats files members messages", by="peer"),
    Row("GET /v1/attachments", "accounts files"),
    Row("DELETE /v1/attachments/{file}", "files members"),
]
FRAMES = [
    Row("frame hello", f"{ACCOUNT} members sockets groups"),
    Row("frame ping", "sockets", {"front": True}, awaits="pong"),
    Row("frame send", f"chats {HISTORY} sockets", frame(**TEXT), **ENTRY),
    Row("frame send", "messages replies", frame(thread="{seq}", **TEXT), variant="reply",
        sample="followers", scanned="members reactions", linear="followers listeners",
        job="moves each follower's position in the thread"),
    Row("frame edit", HISTORY, frame(seq="{seq}", **TEXT), **ENTRY),
    Row("frame react", HISTORY, frame(seq="{seq}", emoji="👍", on=True), **ENTRY),
    Row("frame pin", HISTORY, frame(seq="{seq}", on=True), **ENTRY),
    Row("frame delete", HISTORY, frame(seq="{seq}"), linear="members listeners",
        job="looks for mentions of each"),
    Row("frame send", "", frame(**TEXT), variant="with an archive", linear="archived contacts",
        job="learns which chats to watch, once for a session without a chat list"),
    Row("frame get", "members messages replies", {"id": 1, "chat": "{chat}"}),
    Row("frame sync", "accounts archived members", {"id": 1, "cursor": "{cursor}"},
        sample="archived", scanned="chats contacts",
        job="lists the chats' partitions, and passes on the blocks"),
    Row("frame mark", f"chats {HISTORY}", {"chat": "{chat}", "read": "{head}"}, **ENTRY),
    Row("frame call", "sockets", {"id": 1, "method": "GET", "path": ME}, awaits="ok"),
    Row("frame watch", f"{ACCOUNT} sockets", {"id": 1, "users": ["{peer.id}"]}),
    Row("frame typing", "chats contacts members sockets", {"chat": "{chat}", "on": True},
        linear="listeners", job="tells them"),
    Row("frame signal", "contacts members sockets", {"chat": "{chat}", "name": "call/offer"},
        linear="listeners", job="tells them"),
    Row("POST /v1/poll", "chats sockets", {"op": "hello"}),
    Row("GET /v1/poll/{poll}?ack=0&wait_ms=0", "sockets"),
    Row("POST /v1/poll/{poll}", "sockets", {"frames": [{"op": "ping"}]}),
    Row("DELETE /v1/poll/{poll}", "chats sockets"),
]
TREE = "znodes sessions"
NO_ZXID, ANY_VERSION, DATA_WATCH, RECURSIVE_WATCH = bytes(8), -1, 2, 1
SHORT_WORDS = "conf dirs envi gtmk hash isro mntr ruok srst srvr wchs"
ZNODES = [
    Row("znode create", TREE, creation("{znode}/{name}")),
    Row("znode create2", TREE, creation("{znode}/{name}")),
    Row("znode createContainer", TREE, creation("{znode}/{name}", CONTAINER)),
    Row("znode createTTL", TREE, (*creation("{znode}/{name}", TIME_TO_LIVE), 0, 60_000)),
    Row("znode delete", TREE, ("{leaf}", ANY_VERSION)),
    Row("znode exists", TREE, ("{znode}", True)),
    Row("znode getData", TREE, ("{znode}", True)),
    Row("znode setData", TREE, ("{leaf}", "new", ANY_VERSION)),
    Row("znode getACL", TREE, "{znode}"),
    Row("znode setACL", TREE, ("{znode}", OPEN_TO_ALL, ANY_VERSION)),
    Row("znode getChildren", "sessions", ("{znode}", True), linear="znodes", job="lists them"),
    Row("znode getChildren2", "sessions", ("{znode}", True), linear="znodes", job="lists them"),
    Row("znode getEphemerals", "sessions", "/", linear="znodes", job="lists them"),
    Row("znode getAllChildrenNumber", TREE, "{znode}"),
    Row("znode sync", TREE, "{znode}"),
    Row("znode ping", TREE),
    Row("znode multi", TREE,
        (in_multi("check", "{znode}", ANY_VERSION), in_multi("delete", "{leaf}", ANY_VERSION),
        END_OF_MULTI)),
    Row("znode multiRead", TREE, (in_multi("getData", "{leaf}", False), END_OF_MULTI)),
    Row("znode checkWatches", TREE, ("{leaf}", DATA_WATCH)),
    Row("znode removeWatches", TREE, ("{leaf}", DATA_WATCH)),
    Row("znode setWatches", TREE, (NO_ZXID, ["{znode}"], [], [])),
    Row("znode setWatches2", TREE, (NO_ZXID, [], [], [], [], ["{znode}"])),
    Row("znode addWatch", TREE, ("{znode}", RECURSIVE_WATCH)),
    Row("znode auth", TREE, (0, "digest", "anna:secret")),
    Row("znode whoAmI", TREE),
    Row("znode closeSession", "sessions", linear="znodes", job="deletes them", sample="znodes"),
    *(Row(f"word {word}", TREE) for word in SHORT_WORDS.split()),
    Row("word stmk", TREE, bytes(8)),
    *(Row(f"word {word}", "znodes", linear="sessions", job="visits each connection")
        for word in ("cons", "crst", "stat")),
    *(Row(f"word {word}", linear=TREE, job="lists them") for word in ("dump", "wchc", "wchp")),
]
NODE = "accounts sockets files znodes"
MY = f"{ADMIN}/users/{{me.id}}"
BACKUP = {"backup": "0" * 15 + "1"}
BEGIN = Row(f"POST {ADMIN}/backup", body=BACKUP | {"step": "begin"})
CAPTURE = Row(f"POST {ADMIN}/backup", body=BACKUP | {"step": "capture-messages"})
GROUPS: JSON = {"linear": "groups", "job": "reports on each"}
GROUP_REPORTS = """problems overview status groups shards placement roster roster/progress storage
    bucket"""
SMALL_REPORTS = "history events ring ring/owner?user={me.id} upgrade settings keys"
ADMINISTRATION = [
    *(Row(f"GET {path}", f"{NODE} groups") for path in ("/healthz", "/readyz", f"{ADMIN}/nodes")),
    Row("GET /metrics", NODE, **GROUPS),
    *(Row(f"GET {ADMIN}/{name}", NODE, **GROUPS) for name in GROUP_REPORTS.split()),
    *(Row(f"GET {ADMIN}/{name}", "accounts sockets groups") for name in SMALL_REPORTS.split()),
    Row(f"GET {ADMIN}/groups?digests=true", linear="groups", linear_in_workers="accounts znodes",
        job="hashes all states", sample="znodes"),
    Row(f"POST {ADMIN}/init", "accounts groups", status=b"409", variant="refused"),
    Row(f"POST {ADMIN}/settings", "accounts", {"key": "chats.membersMaximum", "value": 9_000},
        linear="groups", job="tells each", is_global=True),
    Row(f"GET {ADMIN}/znodes?show=data&path={{znode}}", TREE),
    Row(f"GET {ADMIN}/znodes?show=children&path={{znode}}", "sessions", linear="znodes",
        job="lists them"),
    Row(f"GET {ADMIN}/sessions", "znodes", linear="sessions", job="lists them"),
    Row(f"POST {ADMIN}/nodes/1/change", "accounts sockets", {"action": "undrain"}, linear="groups",
        job="plans their places"),
    Row(f"POST {ADMIN}/groups/100/split", "", linear="accounts messages", job="divides the state",
        is_global=True),
    Row(f"GET {ADMIN}/chats?chat={{chat}}", f"accounts {HISTORY}",
        scanned="members followers reactions", job="sums them up"),
    Row(f"GET {ADMIN}/chats/{{chat}}", f"accounts {HISTORY}", linear="members", job="lists them"),
    Row(f"POST {ADMIN}/chats/{{chat}}/delete", "accounts", linear="members messages",
        job="frees them"),
    Row(f"POST {ADMIN}/storage/scrub", linear="groups", linear_in_workers="accounts messages files",
        job="reads all files", is_global=True),
    Row(f"POST {ADMIN}/storage/purge", "", after=(Row("frame delete", body=frame(seq="{seq}")),),
        linear_in_workers="accounts messages", scanned="accounts", job="rewrites the group",
        is_global=True),
    Row(f"POST {ADMIN}/storage/accept-time", "accounts messages", linear="groups",
        job="tells each"),
    Row(CAPTURE.call, "accounts messages files", CAPTURE.body, after=(BEGIN,), variant="capture",
        is_global=True),
    Row(CAPTURE.call, "", BACKUP | {"step": "state", "group": 100, "offset": 0},
        after=(BEGIN, CAPTURE), status=b"202", linear_in_workers="accounts messages files",
        job="encodes the state", variant="state", is_global=True),
    Row(f"POST {ADMIN}/erasures/list", "accounts messages",
        {"group": 100, "subject": "messages", "from": 0}),
    Row(f"POST {ADMIN}/erasures/apply", "accounts messages",
        {"erasure": {"kind": "deleted-message", "chat": "{chat}", "seq": "{seq}",
        "not_after": LATER}}),
    Row(f"GET {ADMIN}/accounts", "accounts"),
    Row(f"GET {ADMIN}/accounts?search={{me.name}}", linear="accounts",
        job="compares names, up to a limit for a page"),
    Row(f"GET {ADMIN}/users?name={{me.name}}", "accounts", **PARTITIONS),
    Row(f"POST {ADMIN}/users", "accounts", {"name": "{name}", "hash": HASH}),
    Row(f"GET {MY}", "accounts", **PARTITIONS),
    Row(f"GET {MY}/devices", "accounts", linear="devices", job="lists them"),
    Row(f"GET {MY}/logins", "accounts", linear="devices", job="lists them"),
    Row(f"GET {MY}/identities", "accounts devices"),
    Row(f"POST {MY}/change", "accounts chats contacts sockets", {"action": "disable"},
        linear="devices", job="removes them", variant="disable"),
    Row(f"POST {MY}/change", "", {"action": "erase"}, scanned="accounts",
        linear="chats contacts messages files members", job="purges them", variant="erase",
        is_global=True),
    Row(f"POST {MY}/reset-link", "accounts devices", {"minutes": 15}),
    Row(f"POST {ADMIN}/tokens", "accounts devices", {"name": "{me.name}"}),
    Row(f"POST {ADMIN}/tokens/void", "accounts", linear="sockets", job="closes them",
        is_global=True, sample="sockets"),
    Row(f"POST {ADMIN}/push/test/{{me.id}}", "accounts chats", after=(PUSH,), linear="devices",
        job="notifies each"),
    Row(f"POST {ADMIN}/exports/view", "accounts", {"user": "{me.id}", "target": ME, "offset": 0}),
    Row(f"POST {ADMIN}/exports/entries", "busy_chats", {"user": "{me.id}"},
        linear="accounts messages", job="asks each chat whether it had the user",
        sample="busy_chats"),
    Row(f"POST {ADMIN}/keys", "accounts", {"name": "{name}", "hash": "{digest}", "may": ["read"]}),
    Row(f"POST {ADMIN}/keys/revoke", "accounts sockets", {"name": "{bot}"}),
    Row(f"POST {ADMIN}/keys/confirm", "accounts", {"name": "{bot}"}),
    Row(f"GET {ADMIN}/reports", "accounts"),
    Row(f"POST {ADMIN}/reports/{{report}}/close", "accounts"),
    Row(f"GET {ADMIN}/audit", "accounts"),
]
# fmt: on
ROWS = ACCOUNTS + CONTACTS + CHATS + MESSAGES + FRAMES + ZNODES + ADMINISTRATION
