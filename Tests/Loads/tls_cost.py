"""The processor time of three nodes for one message at a time, from a client without and with TLS.

The links between the nodes have TLS in both cases.

usage: python3 Tests/Loads/tls_cost.py
"""

import pathlib
import statistics
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from harness.nodes import Cluster, User

MESSAGES_COUNT = 300


def used_us(cluster):
    return sum(
        int(file.read_text().split()[0]) / 1000
        for node in cluster.running.values()
        for file in pathlib.Path(f"/proc/{node.pid}/task").glob("*/schedstat"))


def cost_us(cluster, user):
    before = used_us(cluster)
    for _ in range(MESSAGES_COUNT):
        user.post("x" * 100)
    return (used_us(cluster) - before) / MESSAGES_COUNT


def main():
    limits = {"gateway": {"messagesPerSecond": 0}}
    with Cluster(3, **limits) as plain, Cluster(3, has_certificate=True, **limits) as secure:
        plain.start()
        secure.start()
        pairs = [(cluster, User(cluster, "anna")) for cluster in [plain, secure]]
        rounds = [[cost_us(*pair) for pair in pairs] for _ in range(15)]
    for name, costs in zip(["plain", "TLS"], zip(*rounds)):
        print(f"{name}: {statistics.median(costs):.0f} us a message")


if __name__ == "__main__":
    main()
