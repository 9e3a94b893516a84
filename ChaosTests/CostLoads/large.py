"""Runs clusters of hundreds of nodes. ChaosTests/costs/costs.docc says how."""

import contextlib
import pathlib
import resource
from collections.abc import Iterator

from cluster import MILLISECOND, SECOND, Cluster, Connection, Program, encode, expect
from counting import Counts, launcher
from loads import LOADS, NODE_LOADS, Load, death, logout
from overhead import Counter
from planned import Period
from scene import Pair, Scene, Sizes, configuration

RUN_NODES, CHECK_NODES, NODES_MINIMUM = 320, 256, 12
SCRAPE_INSTRUCTIONS_MAXIMUM = DEATH_BYTES_MAXIMUM = 100_000_000
# How much more a load may cost one node in a cluster of twice the size.
GROWTH_MAXIMUM = 2.2
COLUMNS = ["learner", "busiest", "node_frames", "node_bytes", "all_bytes"]


class LargeScene(Scene):
    """A cluster without history, with one message group and one user for each node."""

    def __init__(self, program: Program, nodes: int, traced: list[int]) -> None:
        self.cluster, self.sizes = Cluster(program), Sizes(nodes=nodes, groups=nodes)
        self.nodes, self.drafts_count, self.traced = range(1, nodes + 1), 0, traced
        self.file = encode(configuration(self.sizes, {"replicas": 3}))
        self.start_traced(self.file, traced)
        self.settled_leaders()
        self.pool = [Connection(self.cluster, node) for node in self.nodes]
        users = self.register("user", nodes // 2 * 2)
        couples = list(zip(users[::2], users[1::2], strict=True))
        self.pairs: list[Pair] = self.open_chats(couples)

    def deliver(self) -> None:
        """Each pair has a message, whose sender and receiver are on different nodes."""
        sockets = self.connect(user for pair in self.pairs for user in pair[1:])
        with self.cluster.awaiting("entry", len(sockets)):
            for pair, socket in zip(self.pairs, sockets[::2], strict=True):
                socket.say(self.draft(pair.chat))
        for socket in sockets:
            socket.close()

    def record(self, load: Load, seconds: int = 0) -> tuple[Period, int, int]:
        """Runs the load on a fork. Returns that period, its whole seconds, and the operations."""
        with self.fork() as scene:
            cluster, began = scene.cluster, scene.cluster.now
            *_, operations = load(scene)
            seconds = max(seconds, -((began - cluster.now) // SECOND))
            cluster.run(began + seconds * SECOND - cluster.now)
            return Period.end(cluster, self.traced), seconds, operations


def run_large(path: pathlib.Path, nodes: int) -> None:
    with contextlib.closing(Program([str(path)])) as program:
        scene = LargeScene(program, nodes, traced=[])
        print(f"{nodes} nodes with {nodes} message groups are ready", flush=True)
        scene.deliver()
        print(f"they have delivered {len(scene.pairs)} messages", flush=True)
        list(death(scene))
        scene.deliver()
        print("they have lost a node, and delivered as many again", flush=True)
        list(logout(scene))
        scene.pool = [Connection(scene.cluster, node) for node in scene.nodes]
        for connection in scene.pool:
            connection.status = b"401"
        scene.calls([("GET /v1/users/me", scene.pairs[0].sender.token, b"")] * len(scene.pool))
        print(f"after a log-out, all {len(scene.pool)} refuse its token")
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds, gibibytes = used.ru_utime + used.ru_stime, used.ru_maxrss / (1 << 20)
    print(f"that took {seconds:,.0f} s of CPU, and {gibibytes:.1f} GiB of memory")


def measure(path: pathlib.Path, counter: Counter, nodes: int) -> dict[str, Counts]:
    """What each load adds to an idle cluster. The load `idle` is that cluster's second."""
    voters, learner = [1, 2, 3, 4, 5], nodes
    periods: dict[str, Period] = {}
    # For each load: the name of its idle period, and the number of its operations.
    bases: dict[str, tuple[str, int]] = {}
    with contextlib.closing(Program([str(path)])) as program:
        scene = LargeScene(program, nodes, [*voters, learner])
        expect(scene.coordination()["voters"] == voters, "g0 has other voters")
        scene.deliver()
        # Deferred work ends, and each period begins between the periodic work of two seconds.
        scene.cluster.run(SECOND + (550 * MILLISECOND - scene.cluster.now) % SECOND)
        setup = Period.end(scene.cluster, scene.traced)
        periods["idle"], _, _ = scene.record(LOADS["idle"])
        for name, load in NODE_LOADS.items():
            periods[name], seconds, operations = scene.record(load)
            idle = "idle" if seconds == 1 else f"idle{seconds}"
            if idle not in periods:
                periods[idle], _, _ = scene.record(LOADS["idle"], seconds)
            bases[name] = idle, operations
    runs = {name: [period] for name, period in periods.items()}
    replays = {
        node: counter.replay_forks(scene.file, setup, runs, node, f"large-{nodes}")
        for node in scene.traced
    }

    def totals(name: str) -> dict[int | str, int]:
        counts = periods[name].counts
        sums = {key: sum(node[key] for node in counts) for key in ("peer_frames", "peer_bytes")}
        return {node: each[name] for node, each in replays.items()} | sums

    table: dict[str, Counts] = {}
    for name, (idle, operations) in ({"idle": ("", 1)} | bases).items():
        base = totals(idle) if idle else {}
        added = {key: (each - base.get(key, 0)) / operations for key, each in totals(name).items()}
        table[name] = {
            "learner": added[learner],
            "busiest": max(added[node] for node in replays),
            "node_frames": added["peer_frames"] / nodes,
            "node_bytes": added["peer_bytes"] / nodes,
            "all_bytes": added["peer_bytes"],
        }
    return table


def count_large(
    path: pathlib.Path, nodes: int, reports: pathlib.Path | None
) -> Iterator[tuple[int, dict[str, Counts]]]:
    with launcher(path, counts_instructions=True) as (command, dumps):
        assert dumps
        for size in nodes // 2, nodes:
            yield size, measure(path, Counter(command, dumps, reports), size)


def missed_targets(half: dict[str, Counts], whole: dict[str, Counts]) -> Iterator[str]:
    for name in "scrape", "g0_scrape":
        if whole[name]["busiest"] >= SCRAPE_INSTRUCTIONS_MAXIMUM:
            yield f"{name}: a node takes {SCRAPE_INSTRUCTIONS_MAXIMUM:,} instructions or more"
    if whole["death"]["all_bytes"] >= DEATH_BYTES_MAXIMUM:
        yield f"death: the nodes send {DEATH_BYTES_MAXIMUM:,} bytes or more"
    for name in whole:
        for column in "busiest", "node_bytes":
            if whole[name][column] > GROWTH_MAXIMUM * half[name][column]:
                yield f"{name}: {column} grows over {GROWTH_MAXIMUM} times"
