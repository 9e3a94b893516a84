"""The loads. Each prepares a scene, and yields. Then its counted part yields how often it acted."""

import random
from collections.abc import Callable, Iterator

from cluster import MILLISECOND, SECOND, expect
from scene import APNS, PAIRS, RARE_WORDS, READER_MESSAGES, Scene, mark_call

Steps = Iterator[int]
Load = Callable[[Scene], Steps]
HOUR_SECONDS = 3_600


def after_warm_up(act: Callable[[], int]) -> Steps:
    """Counts the second call, which finds buffers, caches and the runtime's tables filled."""
    yield act()
    yield act()


def send(scene: Scene) -> Steps:
    """a message, with no other in flight"""
    sockets = scene.connect(pair.sender for pair in scene.pairs)

    def act() -> int:
        for pair, socket in list(zip(scene.pairs, sockets, strict=True)) * 5:
            scene.send(socket, [scene.draft(pair.chat)])
        return PAIRS * 5

    return after_warm_up(act)


def batch(scene: Scene) -> Steps:
    """a message, while 16 sockets have 16 in flight each"""
    sockets = scene.connect(pair.sender for pair in scene.pairs)

    def act() -> int:
        for _ in range(2):
            with scene.cluster.awaiting("ok", PAIRS * 16):
                for pair, socket in zip(scene.pairs, sockets, strict=True):
                    socket.say(*(scene.draft(pair.chat) for _ in range(16)))
        return 2 * PAIRS * 16

    return after_warm_up(act)


def direct(scene: Scene) -> Steps:
    """a direct message to another node with typing and both receipts, at 300 a second"""
    cluster, pairs, chance = scene.cluster, scene.make_pairs("talker", 300), random.Random(1)
    senders = scene.connect(pair.sender for pair in pairs)
    receivers = scene.connect((pair.receiver for pair in pairs), shift=1)
    heads = [0] * len(pairs)

    def write(index: int) -> None:
        chat = pairs[index].chat
        heads[index] = scene.send(senders[index], [scene.draft(chat)])[0]["seq"]
        receivers[index].say({"op": "mark", "chat": chat, "delivered": heads[index]})

    def act() -> int:
        """One second, in which each chat's previous message is read and its next one is typed."""
        began, previous = cluster.now, list(heads)
        steps = [
            (chance.randrange(SECOND), step, index)
            for step in ("type", "write", "read")
            for index in range(len(pairs))
        ]
        with (
            cluster.awaiting("typing", len(pairs)),
            cluster.awaiting("entry", 2 * len(pairs)),
            cluster.awaiting("read receipt", len(pairs)),
        ):
            for time, step, index in sorted(steps):
                cluster.run(max(0, began + time - cluster.now))
                if step == "type":
                    senders[index].say({"op": "typing", "chat": pairs[index].chat, "on": True})
                elif step == "write":
                    write(index)
                else:
                    receivers[index].say(mark_call(pairs[index].chat, "read", previous[index]))
        return len(pairs)

    for index in range(len(pairs)):
        write(index)
    cluster.run(SECOND)
    return after_warm_up(act)


def fanout(scene: Scene) -> Steps:
    """a message to a group whose members are all connected"""
    members = scene.register("member", scene.sizes.members)
    (chat,) = scene.make_groups(members[0], members[1:], 1)
    sockets = scene.connect(members)

    def act() -> int:
        for number in range(30):
            with scene.cluster.awaiting("entry", len(members)):
                scene.send(sockets[number % len(sockets)], [scene.draft(chat)])
        return 30

    return after_warm_up(act)


def connect(scene: Scene) -> Steps:
    """a new WebSocket up to its welcome, of a user who had none"""
    users = [user for pair in scene.make_pairs("visitor", 30) for user in pair[1:]]

    def act() -> int:
        for index in range(30):
            scene.connect([users.pop()], shift=index)
        return 30

    return after_warm_up(act)


def page(scene: Scene) -> Steps:
    """50 sealed messages, over HTTP"""
    chance = random.Random(1)

    def act() -> int:
        lines = [
            f"GET /v1/chats/{chat}/messages?limit=50&before={chance.randint(60, READER_MESSAGES)}"
            for chat in chance.choices(scene.reader_chats, k=72)
        ]
        pages = scene.calls((line, scene.reader.token, b"") for line in lines)
        expect(all(len(each["entries"]) == 50 for each in pages), "a page is short")
        return len(pages)

    return after_warm_up(act)


def chat_list(scene: Scene) -> Steps:
    """the first 50 of a user's chats, over HTTP"""

    def act() -> int:
        lists = scene.calls([("GET /v1/chats?limit=50", scene.reader.token, b"")] * 24)
        wanted = min(50, scene.sizes.chats)
        expect(all(len(each["chats"]) == wanted for each in lists), "a list is short")
        return len(lists)

    return after_warm_up(act)


def search(scene: Scene) -> Steps:
    """a word with two hits in all of a user's chats, over HTTP"""
    # Groups write their indexes after the first search.
    scene.calls([("GET /v1/search?q=00rare", scene.reader.token, b"")])
    scene.cluster.run(SECOND)

    def act() -> int:
        hits, cursors = 0, {f"GET /v1/search?q={n:02}rare": "" for n in range(RARE_WORDS)}
        while cursors:
            pages = scene.calls((line + cursors[line], scene.reader.token, b"") for line in cursors)
            hits += sum(len(each["entries"]) for each in pages)
            cursors = {
                line: f"&cursor={each['cursor']}"
                for line, each in zip(cursors, pages, strict=True)
                if not each["done"]
            }
        expect(hits == 2 * RARE_WORDS, f"the searches have {hits} hits")
        return RARE_WORDS

    return after_warm_up(act)


def notification(scene: Scene) -> Steps:
    """a message to an absent user, until its notification leaves for the push service"""
    scene.restart(push=APNS)
    pairs = scene.make_pairs("absent", 100)
    scene.add_push_tokens([pair.receiver for pair in pairs])
    sockets = scene.connect(pair.sender for pair in pairs)

    def act() -> int:
        with scene.cluster.awaiting("notification", 50):
            for _ in range(50):
                scene.send(sockets.pop(), [scene.draft(pairs.pop().chat)])
                scene.cluster.run(3 * MILLISECOND)
        return 50

    return after_warm_up(act)


def start(scene: Scene) -> Steps:
    """a stopped node, until it is ready"""
    cluster, node = scene.cluster, scene.nodes[-1]
    scene.disconnect(node)
    cluster.tell("stop", node)
    cluster.wait("stop", lambda: cluster.ask("status")[-1] is None)
    yield 0
    cluster.tell("start", node)
    scene.await_readiness()
    yield 1


def amend(scene: Scene, op: str) -> Steps:
    sockets, chats = scene.connect([scene.writer] * 3), scene.reader_chats
    targets = ((chat, seq) for seq in range(5, READER_MESSAGES // 2) for chat in chats)

    def act() -> int:
        for socket, (chat, seq) in zip(sockets * 16, targets, strict=False):
            scene.send(socket, [scene.draft(chat, op, seq=seq)])
        return 48

    return after_warm_up(act)


def edit(scene: Scene) -> Steps:
    """an edit of a sealed message, without its purge"""
    return amend(scene, "edit")


def deletion(scene: Scene) -> Steps:
    """a deletion of a sealed message, without its purge"""
    return amend(scene, "delete")


def expiry(scene: Scene) -> Steps:
    """an expired message, with the seal, snapshot and purge that it causes"""
    chat, cluster = scene.reader_chats[0], scene.cluster
    scene.calls([(f"PATCH /v1/chats/{chat}", scene.writer.token, {"expire_s": 1})])
    scene.send_as(scene.writer, [scene.draft(chat)])
    # The purge is due after 23 hours. What else the jump causes is over before the count begins.
    cluster.tell("skip", 23 * HOUR_SECONDS - 60)
    yield 0
    with cluster.awaiting("history.finished_purge", 3):
        cluster.tell("skip", 120)
    yield 1


def upload(scene: Scene) -> Steps:
    """a file of 50 kB, with its share of seals and snapshots"""
    # The log and the seals are small, so that few uploads fill them.
    log = {"segmentBytes": 1 << 18, "batchBytesMaximum": 1 << 17, "segmentsMaximum": 2}
    scene.restart(log=log, history={"sealBytes": 1 << 18})

    def act() -> int:
        for _ in range(2):
            # A log-in changes the accounts, which then need a snapshot before the log is cut.
            (user,) = scene.log_in([scene.writer.name])
            for _ in range(6):
                scene.upload(user, 1, 50_000, [])
        return 12

    return after_warm_up(act)


def file_deletion(scene: Scene) -> Steps:
    """one of 10 deletions of sealed files in a second, with seals and snapshots in that second"""
    files = scene.upload(scene.owner, 10, 100, [])
    scene.seal()
    yield 0
    for file in files:
        scene.calls([(f"DELETE /v1/attachments/{file}", scene.owner.token, b"")])
        scene.cluster.run(90 * MILLISECOND)
    yield len(files)


def login(scene: Scene) -> Steps:
    """a log-in with a new device, without the hashing of its password"""
    names = [user.name for pair in scene.pairs for user in pair[1:]] * 3
    return after_warm_up(lambda: len(scene.log_in(names)))


def user_search(scene: Scene) -> Steps:
    """a user by the beginning of the name"""

    def act() -> int:
        lines = [f"GET /v1/users?q=pair{number:06}" for number in range(24)]
        pages = scene.calls((line, scene.reader.token, b"") for line in lines)
        expect(all(len(each["users"]) == 1 for each in pages), "a user was not found")
        return len(pages)

    return after_warm_up(act)


def seal(scene: Scene) -> Steps:
    """a message in a batch, with its share of a seal, an index and a snapshot after 256 KiB"""
    scene.restart(history={"sealBytes": 1 << 18})
    chat, sender, _ = scene.pairs[0]
    (socket,) = scene.connect([sender])

    def act() -> int:
        count, runs = 0, scene.runs_count()
        while scene.runs_count() == runs:
            expect(count < 10_000, "the group does not seal")
            count += len(scene.send(socket, [scene.draft(chat) for _ in range(50)]))
        return count

    return after_warm_up(act)


def purge(scene: Scene) -> Steps:
    """the full purge of a group after a deletion"""
    scene.send_as(scene.writer, [scene.draft(scene.reader_chats[0], "delete", seq=5)])
    yield 0
    with scene.cluster.awaiting("history.finished_purge", 3):
        scene.purge()
    yield 1


def sweep(scene: Scene) -> Steps:
    """the hourly check whether a recently sent file is still in use"""
    # With this setting, a sweep in every third second checks the files of 60 to 120 s ago.
    scene.restart(history={"unusedAttachmentSeconds": 60})
    cluster, user = scene.cluster, scene.reader

    def has_unused_file() -> bool:
        return bool(scene.calls([("GET /v1/attachments", user.token, b"")])[0].get("attachments"))

    # The removal of an unused file shows when a sweep runs. The first one can take several seconds,
    # because it has work for each file of the scene. The third sweep is counted.
    for _ in range(2):
        scene.upload(user, 1, 100, [])
        cluster.tell("skip", 120)
        end = cluster.now + 30 * SECOND
        while has_unused_file():
            expect(cluster.now < end, "no sweep has removed the unused file")
            cluster.run(100 * MILLISECOND)
    # `Meter.measure` begins to count 110 ms after a full second.
    sweep_second = (cluster.now - 110 * MILLISECOND) // SECOND * SECOND
    scene.upload(user, 1, 100, [])
    files = scene.upload(scene.writer, 200, 100, scene.reader_chats)
    cluster.run(SECOND)
    cluster.run((sweep_second - SECOND - cluster.now) % (3 * SECOND))
    yield 0
    # In the idle copy, these files stay too young for a check.
    cluster.tell("skip", 60)
    cluster.run(SECOND)
    expect(not has_unused_file(), "the counted second had no sweep")
    yield len(files)


def idle(scene: Scene) -> Steps:
    """a second without requests"""
    yield 0
    scene.cluster.run(SECOND)
    yield 1


def logout(scene: Scene) -> Steps:
    """a log-out, which all nodes learn and acknowledge"""
    users = [pair.sender for pair in scene.pairs[:5]]
    yield 0
    for user in users:
        scene.calls([("DELETE /v1/sessions/current", user.token, b"")])
        scene.cluster.run(50 * MILLISECOND)
    yield len(users)


def request_metrics(scene: Scene, node: int) -> Steps:
    yield 0
    lines = scene.ask_as_operator("GET /metrics", node=node)["text"].splitlines()
    expect('rookery_problems{code="node_silent"} 0.0' in lines, "the metrics miss a node's report")
    yield 1


def scrape(scene: Scene) -> Steps:
    """a request for /metrics to the last node, which must be no voter of g0"""
    expect(scene.nodes[-1] not in scene.coordination()["voters"], "the last node votes in g0")
    return request_metrics(scene, scene.nodes[-1])


def g0_scrape(scene: Scene) -> Steps:
    """a request for /metrics to the leader of g0"""
    return request_metrics(scene, scene.leaders()[0])


def death(scene: Scene) -> Steps:
    """the 12 seconds after a node's death, which include elections and a new ring"""
    cluster, victim = scene.cluster, scene.node(len(scene.nodes) // 2)
    scene.disconnect(victim)
    scene.nodes = [node for node in scene.nodes if node != victim]
    scene.pool = [connection for connection in scene.pool if connection.node != victim]
    yield 0
    rings = cluster.seen["node.adopted_ring"]
    cluster.ask("kill", victim)
    cluster.run(12 * SECOND)
    expect(cluster.seen["node.adopted_ring"] >= rings + len(scene.nodes), "a node has the old ring")
    scene.await_readiness()
    yield 1


# Their costs depend on the number of nodes, so the committed table does not have them.
NODE_LOADS: dict[str, Load] = {load.__name__: load for load in (logout, scrape, g0_scrape, death)}
LOADS: dict[str, Load] = {
    "list" if load is chat_list else load.__name__: load
    for load in [
        *(send, batch, direct, fanout, connect, page, chat_list, search, notification, start),
        *(edit, deletion, expiry, upload, file_deletion, login, user_search),
        *(seal, purge, sweep, idle),
    ]
}
