"""Runs loads on copies of a scene, and calculates the counts of one operation."""

import contextlib
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator

from cluster import MILLISECOND, SECOND, Program, expect
from loads import LOADS, NODE_LOADS
from profiles import Profile, write_reports
from scene import Scene, Sizes

Counts = dict[str, float]
CALLGRIND = [
    *("valgrind", "--tool=callgrind", "--quiet", "--vgdb=no", "--demangle=no"),
    *("--instr-atstart=no", "--collect-atstart=no"),
]


def last_dump(dumps: pathlib.Path, process_id: int) -> pathlib.Path:
    paths = list(dumps.glob(f"{process_id}.*"))
    expect(paths, "costs was built without Valgrind: touch ChaosTests/CostProbes/*.c")
    # Two files can have the same time. Callgrind numbers those of a process in order.
    return max(paths, key=lambda path: (path.stat().st_mtime_ns, int(path.suffix[1:])))


class Meter:
    def __init__(self, scene: Scene, dumps: pathlib.Path | None) -> None:
        """`dumps` is the folder of Callgrind's files, or None without Callgrind."""
        self.scene, self.dumps = scene, dumps

    def measure(self, load: str, waste: int = 0, reports: pathlib.Path | None = None) -> Counts:
        with self.scene.fork() as scene:
            cluster, steps = scene.cluster, (LOADS | NODE_LOADS)[load](scene)
            next(steps)
            # Nodes do periodic work at each full second. Short loads should not meet it.
            cluster.run(SECOND // 2 + (SECOND // 2 + 50 * MILLISECOND - cluster.now) % SECOND)
            # Callgrind translates the common code here once, and not in both forks.
            cluster.tell("begin")
            cluster.run(60 * MILLISECOND)
            cluster.ask("end")
            idle = scene.copy()
            with scene.undoing():
                began = cluster.now
                with self.counting(scene, waste) as counts:
                    operations = next(steps)
                    if load != "idle":
                        # Followers learn of the last commit, and the heartbeats end a period.
                        cluster.run(50 * MILLISECOND + (began - cluster.now) % (100 * MILLISECOND))
                duration = cluster.now - began
                if reports:
                    write_reports(self.dump(scene), reports / load, operations)
            unloaded = {} if load == "idle" else self.idle(idle, duration)
        return {key: max(0, counts[key] - unloaded.get(key, 0)) / operations for key in counts}

    def idle(self, original: Scene, duration: int) -> Counts:
        with original.fork() as scene, self.counting(scene, 0) as counts:
            scene.cluster.run(duration)
        return counts

    def memory(self) -> Counts:
        with self.scene.fork() as scene:
            leader = self.leader(scene)
            freed = [scene.cluster.ask("kill", node) for node in scene.nodes]
        return {"memory": sum(freed), "leader memory": freed[leader]}

    @staticmethod
    def leader(scene: Scene) -> int:
        nodes = enumerate(scene.cluster.ask("status"))
        leaders = [index for index, node in nodes if node and 0 in node["leads"]]
        expect(leaders, "g0 has no leader")
        return leaders[0]

    def dump(self, scene: Scene) -> pathlib.Path:
        assert self.dumps
        return last_dump(self.dumps, scene.process_id)

    @contextlib.contextmanager
    def counting(self, scene: Scene, waste: int) -> Iterator[Counts]:
        """Fills in the sums of all nodes, and the counts of the leader of g0."""
        cluster, leader = scene.cluster, self.leader(scene)
        counts: Counts = {}
        snapshots = cluster.seen["replication.saved_snapshot"]
        cluster.tell("begin", waste, int(not self.dumps))
        yield counts
        nodes = cluster.ask("end")
        for key, count in nodes[leader].items():
            counts[key], counts[f"leader {key}"] = sum(node[key] for node in nodes), count
        counts["snapshots"] = cluster.seen["replication.saved_snapshot"] - snapshots
        if self.dumps:
            profile = Profile(self.dump(scene))
            counts["instructions"] = profile.own.total()
            counts["first_thread"] = profile.own.total() - profile.within("countedWork")
            counts["leader first_thread"] = profile.within("countedLeaderTurn")


@contextlib.contextmanager
def launcher(
    path: pathlib.Path, counts_instructions: bool
) -> Iterator[tuple[list[str], pathlib.Path | None]]:
    """The command that starts the program, and the folder of Callgrind's files."""
    with tempfile.TemporaryDirectory() as folder:
        command, dumps = [str(path)], None
        if counts_instructions:
            # Valgrind 3.19 cannot read the compiler's debug information, and needs only symbols.
            subprocess.run(["objcopy", "--strip-debug", path, f"{folder}/costs"], check=True)
            command = [*CALLGRIND, f"--callgrind-out-file={folder}/%p", f"{folder}/costs"]
            dumps = pathlib.Path(folder)
        yield command, dumps


@contextlib.contextmanager
def prepare(path: pathlib.Path, sizes: Sizes, counts_instructions: bool) -> Iterator[Meter]:
    with (
        launcher(path, counts_instructions) as (command, dumps),
        contextlib.closing(Program(command)) as program,
    ):
        yield Meter(Scene(program, sizes), dumps)
