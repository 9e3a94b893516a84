"""Finds what grows with time while the live data stays the same."""

from collections.abc import Callable, Iterator

from cluster import JSON, SECOND, Failure, ZooKeeperSession, expect
from counting import Counts, Meter
from scene import PASSWORD, Scene, Sizes, User

SIZES = Sizes(groups=1, accounts=0, connected=0, history=0, files=0, chats=2)
VISITORS, MESSAGES = 48, 12
CHATS_MAXIMUM, BLOCKS_MAXIMUM = 10_000, 1_000
REQUESTS_MAXIMUM, REQUESTS_OF_SENDER_MAXIMUM = 2_000, 200
MEMBERSHIP_GROUP, MESSAGE_GROUP, FIRST_MEMBERSHIP_SUCCESSOR = 1, 100, 100_000
MESSAGE_SUCCESSORS = (2_000, 2_001)
# A membership group splits at so many times `splitStateBytes`.
MEMBERSHIP_FACTOR = 8


def open_direct_chats(scene: Scene, visitors: list[User]) -> list[str]:
    """The scene's reader is the resident, who meets all visitors."""
    body = {"kind": "direct", "user": scene.reader.id}
    answers = scene.calls(("POST /v1/chats", visitor.token, body) for visitor in visitors)
    chats = [answer["chat"] for answer in answers]
    scene.accept((chat, scene.reader) for chat in chats)
    return chats


def write_and_edit(scene: Scene, user: User, chat: str, count: int) -> None:
    sent = scene.send_as(user, [scene.draft(chat) for _ in range(count)])
    edits = [scene.draft(chat, "edit", seq=each["seq"]) for each in sent]
    scene.send_as(user, [*edits, scene.draft(chat, "delete", seq=sent[0]["seq"])])


def purge(scene: Scene) -> None:
    """Afterwards the groups have saved snapshots."""
    with scene.cluster.awaiting("history.finished_purge", scene.sizes.nodes):
        scene.purge()
    scene.cluster.run(5 * SECOND)


def cycle(scene: Scene) -> None:
    """Visitors come and go. Each cycle uses the same names, because the last one has freed them."""
    visitors = scene.register("visitor", VISITORS)
    for visitor, chat in zip(visitors, open_direct_chats(scene, visitors), strict=True):
        write_and_edit(scene, visitor, chat, MESSAGES)
        scene.upload(visitor, 1, 100, [chat])
        scene.calls([("GET /v1/search?q=harbor", visitor.token, b"")])
        session = ZooKeeperSession(scene.cluster, scene.node(int(visitor.id)))
        session.create_ephemeral(f"/{visitor.name}")
        session.close()
        scene.operate(f"chats/{chat}/delete")
        scene.operate(f"users/{visitor.id}/change", {"action": "erase"})
    # The ZooKeeper sessions expire.
    scene.cluster.run(8 * SECOND)
    purge(scene)


def file_bytes(scene: Scene, *prefixes: str) -> int:
    files: dict[str, int] = scene.cluster.ask("files", 1)
    return sum(size for name, size in files.items() if name.startswith(prefixes))


def snapshot_bytes(scene: Scene, group: int) -> int:
    size = file_bytes(scene, f"snapshot-{group}-")
    expect(size, f"g{group} has no snapshot")
    return size


def memory_after_restart(original: Scene) -> int:
    """A restart empties the caches, and the log lines and samples for monitoring."""
    with original.fork() as scene:
        scene.restart()
        return int(scene.cluster.ask("kill", 1))


def measure_remains(meter: Meter) -> Counts:
    """What a visitor leaves on one node, and the instructions of an idle second after all visitors.

    The first two cycles fill caches. The next two double the number of visitors, so each table that
    grows by doubling does so once.
    """
    scene, totals = meter.scene, []
    # The entries that a log keeps after a snapshot have a bound, but four cycles do not reach it.
    scene.restart(replication={"keptEntries": 0})
    for _ in range(2):
        cycle(scene)
        cycle(scene)
        totals.append(
            {
                "memory": meter.memory()["memory"] / scene.sizes.nodes,
                "restarted": memory_after_restart(scene),
                "snapshots": file_bytes(scene, "snapshot-"),
                "history": file_bytes(scene, "history-", "search-", "attachment-"),
            }
        )
    counts = {key: max(0, totals[1][key] - totals[0][key]) / (2 * VISITORS) for key in totals[0]}
    if instructions := meter.measure("idle").get("instructions"):
        counts["idle"] = instructions
    return counts


def groups_at_rest(scene: Scene, **limits: int) -> tuple[int, int]:
    """Runs with these limits until no node writes any more. Counts the groups of both kinds."""
    scene.restart(controller=dict(limits))
    for _ in range(4):
        scene.cluster.tell("begin")
        scene.cluster.run(15 * SECOND)
        is_at_rest = not any(node["disk_bytes"] for node in scene.cluster.ask("end"))
        groups = [group for node in scene.cluster.ask("status") for group in node["leads"] if group]
        if is_at_rest:
            messages = sum(MESSAGE_GROUP <= group < FIRST_MEMBERSHIP_SUCCESSOR for group in groups)
            return messages, len(groups) - messages
    raise Failure(f"the nodes still write after an idle minute, and have {len(groups)} groups")


def message_group_halves(scene: Scene) -> None:
    """one split takes an aged message group below 70 % of its snapshot"""
    limit = snapshot_bytes(scene, MESSAGE_GROUP) * 70 // 100
    count, _ = groups_at_rest(scene, splitStateBytes=limit)
    expect(count == 2, f"there are {count} message groups")
    largest = max(snapshot_bytes(scene, group) for group in MESSAGE_SUCCESSORS)
    expect(largest < limit, f"a successor has {largest} bytes, and the limit is {limit}")


def membership_group_shrinks(scene: Scene) -> None:
    """one split takes an aged membership group below 90 % of its snapshot"""
    # One successor gets the whole audit log, which is most of what the erased visitors have left.
    # Users who delete their own accounts add nothing to it.
    delete_accounts(scene, scene.register("former", 10 * VISITORS))
    cycle(scene)
    limit = snapshot_bytes(scene, MEMBERSHIP_GROUP) * 90 // 100
    _, count = groups_at_rest(scene, splitStateBytes=limit // MEMBERSHIP_FACTOR)
    expect(count == 2, f"there are {count} membership groups")


def indivisible_groups_stay(scene: Scene) -> None:
    """no group splits because of one chat's edits or history, or one account's data"""
    user, limit = scene.writer, 20_000
    scene.calls(
        (f"PUT /v1/users/me/data/key{number}", user.token, {"value": "x" * 16_000})
        for number in range(12)
    )
    write_and_edit(scene, user, scene.reader_chats[0], 2_000)
    purge(scene)
    for group, factor in (MESSAGE_GROUP, 1), (MEMBERSHIP_GROUP, MEMBERSHIP_FACTOR):
        size = snapshot_bytes(scene, group)
        expect(limit < size / factor < 2 * limit, f"{size} bytes would not let g{group} split")
    history_limit = file_bytes(scene, "history-") // 2
    counts = groups_at_rest(scene, splitStateBytes=limit, splitHistoryBytes=history_limit)
    expect(counts == (1, 1), f"there are {sum(counts)} groups")


def delete_accounts(scene: Scene, users: list[User]) -> None:
    scene.calls(("DELETE /v1/users/me", user.token, {"password": PASSWORD}) for user in users)


def blocks_have_room(scene: Scene) -> None:
    """deleted visitors take no room among the resident's blocks"""
    for prefix in "early", "late":
        visitors = scene.register(prefix, BLOCKS_MAXIMUM)
        scene.calls((f"PUT /v1/blocks/{one.id}", scene.reader.token, b"") for one in visitors)
        delete_accounts(scene, visitors)


def requests_have_room(scene: Scene) -> None:
    """deleted visitors take no room among the resident's requests"""
    body: JSON = {"kind": "group", "members": [scene.reader.id]}
    for prefix in "early", "late":
        visitors = scene.register(prefix, REQUESTS_MAXIMUM // REQUESTS_OF_SENDER_MAXIMUM)
        for visitor in visitors:
            scene.calls([("POST /v1/chats", visitor.token, body)] * REQUESTS_OF_SENDER_MAXIMUM)
        delete_accounts(scene, visitors)


def chats_have_room(scene: Scene) -> None:
    """deleted visitors take no room among the resident's chats"""
    scene.make_groups(scene.reader, [], CHATS_MAXIMUM - len(scene.reader_chats) - VISITORS)
    for prefix in "early", "late":
        visitors = scene.register(prefix, VISITORS)
        open_direct_chats(scene, visitors)
        delete_accounts(scene, visitors)


def log_ins_end(scene: Scene) -> None:
    """after 31 days, the resident's list has only her new log-in"""
    scene.cluster.tell("skip", 31 * 86_400)
    scene.cluster.run(5 * SECOND)
    (resident,) = scene.log_in([scene.reader.name])
    rows = scene.calls([("GET /v1/sessions", resident.token, b"")])[0]["sessions"]
    expect([row["device"] for row in rows] == [resident.device], f"the list has {rows}")


Rule = Callable[[Scene], None]
# These begin with the scene of `measure_remains`. The others need only a new node.
RULES_OF_AGED_CLUSTER: list[Rule] = [message_group_halves, membership_group_shrinks, log_ins_end]
RULES_OF_ONE_NODE: list[Rule] = [
    indivisible_groups_stay,
    blocks_have_room,
    requests_have_room,
    chats_have_room,
]


def broken_rules(original: Scene, rules: list[Rule]) -> Iterator[str]:
    """Checks each rule on a copy of the scene."""
    for rule in rules:
        with original.fork() as scene:
            try:
                rule(scene)
                print(f"ok: {rule.__doc__}", flush=True)
            except Failure as failure:
                yield f"expected that {rule.__doc__}, but {failure}"
