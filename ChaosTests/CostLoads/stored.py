"""Counts the memory and disk of quiet chats. ChaosTests/costs/costs.docc says how."""

import contextlib
import json
import pathlib
import subprocess
from collections.abc import Iterator

from ageing import file_bytes, memory_after_restart
from cluster import SECOND, Program
from counting import Counts
from phone_day import PLAN_ERROR_MAXIMUM
from scene import Pair, Scene, Sizes

SIZES = Sizes(accounts=0, connected=0, history=2, files=0, chats=2)
USERS, CHATS = 2_000, 40_000
# One of so many chats is in use, and so unpacked.
IN_USE_STEP = 5


def write_and_seal(scene: Scene, pairs: list[Pair]) -> int:
    """Each chat gets a message, which stays unread. Returns the bytes of the texts."""
    drafts = [scene.draft(pair.chat) for pair in pairs]
    scene.calls(
        (f"POST /v1/chats/{pair.chat}/messages", pair.sender.token, draft)
        for pair, draft in zip(pairs, drafts, strict=True)
    )
    scene.seal()
    return sum(len(draft["text"]) for draft in drafts)


def memory(original: Scene) -> int:
    with original.fork() as scene:
        return int(scene.cluster.ask("kill", 1))


def measure(path: pathlib.Path) -> Counts:
    with contextlib.closing(Program([str(path)])) as program:
        scene = Scene(program, SIZES)
        # The plan has an allowance for the newest entries, so they are not a chat's memory.
        scene.restart(delivery={"recentEffectsMaximum": 16})
        users = scene.register("user", USERS)
        empty, empty_after_restart = memory(scene), memory_after_restart(scene)
        pairs = scene.open_chats(
            [(users[n % USERS], users[(n + 1 + n // USERS) % USERS]) for n in range(CHATS)]
        )
        scene.seal()
        before = file_bytes(scene, "history-")
        text_bytes = write_and_seal(scene, pairs)
        message_bytes = file_bytes(scene, "history-") - before - text_bytes
        # The second seal after its last change packs a chat.
        scene.seal()
        write_and_seal(scene, pairs[::IN_USE_STEP])
        counts = {
            "chat_memory_bytes": (memory(scene) - empty) / CHATS,
            "after_restart": (memory_after_restart(scene) - empty_after_restart) / CHATS,
            "message_disk_bytes": message_bytes / CHATS,
        }
        # Groups write their indexes after the first search.
        scene.calls([("GET /v1/search?q=harbor", users[0].token, b"")])
        scene.cluster.run(10 * SECOND)
        share = file_bytes(scene, "search-") / file_bytes(scene, "history-")
        return counts | {"search_index_share": share}


def missed_targets(counts: Counts, clusterctl: pathlib.Path) -> Iterator[str]:
    costs = json.loads(subprocess.check_output([clusterctl, "plan", "--json"]))["costs"]
    for name in "chat_memory_bytes", "message_disk_bytes":
        if abs(costs[name] / counts[name] - 1) > PLAN_ERROR_MAXIMUM:
            yield f"{name} is {counts[name]:.0f}, but {costs[name]:.0f} in the plan"
