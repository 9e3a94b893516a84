"""Compares a node among 200 with a node among 20. ChaosTests/costs/costs.docc says how."""

import contextlib
import pathlib
from collections.abc import Iterator

from cluster import Cluster, Program, encode, expect
from counting import Counts, last_dump, launcher
from planned import WINDOW_MILLISECONDS, Period, PlannedScene
from profiles import Profile, write_reports
from scene import Sizes, configuration

SHARE_MAXIMUM, MEMORY_GROWTH_MAXIMUM = 0.2, 1.5
SMALL, LARGE = Sizes(nodes=20, groups=20), Sizes(nodes=200, groups=200)
# With one replica of each group, a node among 60 has about as many as with three among 200.
FEW_GROUPS, MANY_GROUPS = Sizes(nodes=60, groups=60), Sizes(nodes=60, groups=240)
PLANNED_GROUPS = 1_536
# The module's page gives the sources of these three.
INSTRUCTION_SECONDS, FRAME_SECONDS = 0.5e-9, 16e-6
OWN_SOCKETS_BYTES = 25_000 * 18.3 * 1_024
# A group has two followers, which each get and answer 20 heartbeats a second.
GROUP_FRAMES = 80
# Parts of the mangled names of functions that a replay does not count. The sessions' own load
# already counts the first two. The third runs only because a scene's groups have a single replica.
UNCOUNTED = "ConnectedUsersV3set", "UserCountsV3add", "PlacementReviewV6review"
KEYS = "instructions", "frames", "memory"


def weighted(*terms: tuple[float, Counts]) -> Counts:
    return {key: sum(weight * counts.get(key, 0) for weight, counts in terms) for key in KEYS}


def share(counts: Counts) -> float:
    return counts["instructions"] * INSTRUCTION_SECONDS + counts["frames"] * FRAME_SECONDS


def print_row(name: str, counts: Counts) -> None:
    cells = "".join(f"{counts[key]:14,.0f}" for key in KEYS)
    print(f"{name:48}{cells}{share(counts):9.1%}", flush=True)


class Counter:
    """Runs single nodes under Callgrind."""

    def __init__(
        self, command: list[str], dumps: pathlib.Path, reports: pathlib.Path | None
    ) -> None:
        self.command, self.dumps, self.reports = command, dumps, reports
        self.profiles: dict[str, Profile] = {}

    @contextlib.contextmanager
    def configured(self, file: bytes) -> Iterator[Cluster]:
        with contextlib.closing(Program(self.command)) as program:
            cluster = Cluster(program)
            cluster.tell("configure", payload=file)
            yield cluster

    def instructions(self, process_id: int, name: str, without: tuple[str, ...] = ()) -> int:
        """The instructions of the first thread up to the last `end`."""
        dump = last_dump(self.dumps, process_id)
        if self.reports:
            write_reports(dump, self.reports / name, 1)
        profile = self.profiles[name] = Profile(dump)
        skipped = {each for each in profile.inclusive if any(part in each for part in without)}
        uncounted = sum(
            cost
            for (caller, callee), cost in profile.edges.items()
            if callee in skipped and caller not in skipped
        )
        return profile.own.total() - profile.within("countedWork") - uncounted

    def sessions(self, sizes: Sizes) -> Counts:
        with self.configured(encode(configuration(sizes, {}))) as cluster:
            memory = cluster.ask("sessions", 1)
            cluster.ask("end")
            instructions = self.instructions(cluster.program.process.pid, f"sessions-{sizes.nodes}")
        return {"instructions": instructions, "frames": 0, "memory": memory}

    def replay_forks(
        self, file: bytes, setup: Period, forks: dict[str, list[Period]], node: int, title: str
    ) -> dict[str, int]:
        """The instructions of the node's first thread in the last period of each fork."""
        instructions: dict[str, int] = {}
        with self.configured(file) as cluster:
            cluster.tell("start", node)
            cluster.ask("replay", node, setup.traces[node])
            for name, periods in forks.items():
                process_id = cluster.ask("fork")
                for period in periods[:-1]:
                    cluster.ask("replay", node, period.traces[node])
                cluster.tell("begin")
                cluster.ask("replay", node, periods[-1].traces[node])
                counts = cluster.ask("end")[node - 1]
                expect(counts == periods[-1].counts[node - 1], f"node {node} has acted differently")
                instructions[name] = self.instructions(process_id, f"{title}-{name}-n{node}")
                cluster.ask("exit")
        return instructions

    def replay(self, scene: PlannedScene, node: int) -> Counts:
        """The counts of one second, and the memory after it."""
        periods: dict[str, Counts] = {}
        with self.configured(scene.file) as cluster:
            cluster.tell("start", node)
            for period in scene.periods:
                if not period.name:
                    cluster.ask("replay", node, period.traces[node])
                    cluster.ask("end")
                    continue
                cluster.tell("begin")
                cluster.ask("replay", node, period.traces[node])
                counts = cluster.ask("end")[node - 1]
                expect(counts == period.counts[node - 1], f"node {node} has acted differently")
                name = f"{period.name}-{scene.sizes.nodes}-{scene.sizes.groups}-n{node}"
                periods[period.name] = {
                    "instructions": self.instructions(cluster.program.process.pid, name, UNCOUNTED),
                    "frames": counts["peer_frames"],
                }
            memory = {"memory": cluster.ask("kill", node)}
        second = weighted((1, periods["connects"]), (1, periods["rest"]), (1, memory))
        if "messages" not in periods:
            return second
        scale = 1_000 / WINDOW_MILLISECONDS
        return weighted((1, second), (scale, periods["messages"]), (-scale, periods["connects"]))


def measure(path: pathlib.Path, counter: Counter, sizes: Sizes, load: str) -> dict[str, Counts]:
    """The load "connects" has no messages, and its groups have no followers."""
    with contextlib.closing(Program([str(path)])) as program:
        scene = PlannedScene(program, sizes, replicas=3 if load == "messages" else 1)
        scene.record(has_messages=load == "messages")
    roles: dict[str, Counts] = {}
    for role, node in ("learner", scene.average_learner()), ("leader", scene.leader):
        roles[role] = counter.replay(scene, node)
        print_row(f"{sizes.nodes} nodes, {sizes.groups} groups, {load}, {role}", roles[role])
    return roles


def growth(small: Counts, large: Counts, few: Counts, many: Counts) -> dict[str, Counts]:
    """What the nodes and groups of the plan cost one node. `few` and `many` differ in groups."""
    # The first 20 nodes cost as much each as the other 180.
    scale = LARGE.nodes / (LARGE.nodes - SMALL.nodes)
    nodes = weighted((scale, large), (-scale, small))
    further = PLANNED_GROUPS - LARGE.groups
    scale = further / (MANY_GROUPS.groups - FEW_GROUPS.groups)
    groups = weighted((scale, many), (-scale, few))
    # At worst, each heartbeat has its own frame. A group's other periodic sections are deferred.
    groups["frames"] = GROUP_FRAMES * further / LARGE.nodes
    return {"200 nodes with 200 groups": nodes, f"{further:,} further groups": groups}


def check_overhead(path: pathlib.Path, reports: pathlib.Path | None) -> None:
    print(f"{'one node, one second':48}" + "".join(f"{key:>14}" for key in KEYS) + "   thread")
    with launcher(path, counts_instructions=True) as (command, dumps):
        assert dumps
        counter = Counter(command, dumps, reports)
        few_sessions, sessions = counter.sessions(SMALL), counter.sessions(LARGE)
        print_row("sessions of 20 nodes", few_sessions)
        print_row("sessions of 200 nodes", sessions)
        few = measure(path, counter, FEW_GROUPS, "connects")
        many = measure(path, counter, MANY_GROUPS, "connects")
        small, large = (measure(path, counter, sizes, "messages") for sizes in (SMALL, LARGE))
    missed = []
    for role in small:
        parts = growth(small[role], large[role], few[role], many[role]) | {"sessions": sessions}
        total = weighted(*((1, counts) for counts in parts.values()))
        print(f"\noverhead of a {role} of g0")
        for name, counts in (parts | {"all": total}).items():
            print_row(name, counts)
        print(f"without the kernel, that is {share(total | {'frames': 0}):.1%}")
        own = OWN_SOCKETS_BYTES + small[role]["memory"]
        factor = (own + total["memory"]) / (own + few_sessions["memory"])
        print(f"with its own sockets, its memory grows {factor:.2f} times")
        if share(total) > SHARE_MAXIMUM:
            missed.append(f"a {role}'s overhead is over {SHARE_MAXIMUM:.0%} of its first thread")
        if factor > MEMORY_GROWTH_MAXIMUM:
            missed.append(f"a {role}'s memory grows over {MEMORY_GROWTH_MAXIMUM} times")
    expect(not missed, "; ".join(missed))
