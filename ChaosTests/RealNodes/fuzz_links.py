"""Sends mutated sections over proved links, in the place of a node of a cluster that it starts.

usage: python3 ChaosTests/RealNodes/fuzz_links.py [SECONDS [SEED]]

Nodes trust their peers, so a mutation can be a valid order that ruins a group. Each cluster lasts
for a few thousand inputs, and its nodes only have to keep running.

It does not reach all kinds of sections.
"""

import collections
import io
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from fuzz import Mutator, finish
from harness import peers
from harness.keyed import Keys
from harness.nodes import Cluster, User


def record_first_node(cluster, keys):
    """Starts the cluster, ends its first node, and returns what that has told the second.

    The sections are sorted by kind, so that heartbeats do not crowd out the rare ones.
    """
    second = cluster.nodes[1]
    with peers.Recorder(cluster.address("peer", 1), keys) as recorder:
        port, second["peerPort"] = second["peerPort"], recorder.port
        cluster.save()
        cluster.start_node(0)
        assert recorder.has_connection.wait(60)
        second["peerPort"] = port
        cluster.save()
        cluster.start_node(1)
        # With the third node up, the first could take a detour around the recorder.
        for _ in cluster.until_logged("n1 connected to n2", count=2):
            pass
        cluster.start()
        for number in range(12):
            User(cluster, f"user{number}", number % 2).post("hello")
        cluster.stop(0)
    sections = collections.defaultdict(list)
    for stream in map(io.BytesIO, recorder.streams):
        hello = peers.read_frame(stream)
        while frame := peers.read_frame(stream):
            if frame[5] == peers.SECTIONS:
                for section in peers.sections(frame):
                    sections[section[0]].append((hello, frame, section))
    return sections


def fuzz_cluster(mutator, links):
    """Each link gets a mutated section, and then a mutated list of sections."""
    pick, mutate = mutator.random.choice, mutator.mutate
    with Cluster(3, gateway={"messagesPerSecond": 0}) as cluster:
        keys = Keys(cluster, "cluster")
        sections = record_first_node(cluster, keys)
        secret = bytes.fromhex(next(cluster.folder.rglob("cluster")).read_text())
        try:
            for _ in range(links):
                hello, frame, (kind, group, body) = pick(sections[pick(sorted(sections))])
                payloads = [peers.section_list(kind, group, mutate(body, kind)),
                            mutate(peers.section_list(kind, group, body), kind)]
                with keys.connect(cluster.address("peer", 1)) as connection:
                    assert peers.prove(connection, hello, secret), "the node refuses the proof"
                    finish(connection, b"".join(peers.with_payload(frame, data) for data in payloads))
            assert [node.poll() for node in cluster.running.values()] == [None, None]
        except Exception:
            print(cluster.log()[-60_000:], file=sys.stderr)
            raise


def main(seconds=300, seed=1):
    mutator, end = Mutator(int(seed)), time.monotonic() + int(seconds)
    while time.monotonic() < end:
        fuzz_cluster(mutator, links=2000)
        print(f"{mutator.inputs.total()} inputs, by kind {dict(mutator.inputs)}", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
