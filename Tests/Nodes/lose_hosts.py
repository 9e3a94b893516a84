"""Twelve nodes on three hosts lose each host in turn, for longer than the grace time.

Each host stays away until the other two have rebuilt all its replicas. After its return, the voters
of every group must spread over all three hosts again. Clients chat all the time, and no
acknowledged message or file may be lost.
"""

import json
import time

from harness import places
from harness.chatting import JSON
from harness.nodes import attempts
from harness.steady_load import Hook, Load
from lose_domains import await_rest

HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
NODES_PER_HOST = 4
CONTROLLER = {"replicaGraceMilliseconds": 3_000, "stepMilliseconds": 100}
SHARDS_COUNT = 12
CHATS_COUNT = 48
CLIENTS_COUNT = 4


def await_voters_on(cluster: places.Cluster, hosts: set[str]) -> None:
    """Waits until each group has all its voters, on each of these hosts and on no other."""

    def is_placed(group: JSON) -> bool:
        found = [cluster.nodes[voter - 1]["host"] for voter in group["voters"]]
        is_whole = len(found) == (5 if group["group"] == 0 else 3)
        return is_whole and group["voters"] == group["assigned"] and set(found) == hosts

    for _ in attempts(f"the voters of all groups on {sorted(hosts)}", 180):
        roster = cluster.ask("/admin/v1/roster", node=next(iter(cluster.running)))[1]
        groups = json.loads(roster)["groups"]
        if len(groups) == SHARDS_COUNT + 2 and all(map(is_placed, groups)):
            return
        time.sleep(0.5)


class QuietChats:
    """The load has only a few chats. These lie in many groups, and change only between moves."""

    def __init__(self, cluster: places.Cluster) -> None:
        self.cluster, self.session = cluster, cluster.register("anna")
        self.chats = [cluster.create(self.session) for _ in range(CHATS_COUNT)]
        self.texts: list[str] = []

    def write_and_check(self, text: str) -> None:
        self.texts.append(text)
        for chat in self.chats:
            self.cluster.say(self.session, chat, text)
            assert self.cluster.texts(self.session, chat) == self.texts, (chat, text)


def lose(host: str, cluster: places.Cluster, load: Load, chats: QuietChats) -> None:
    with load.phase(f"{host} is lost, and its replicas are rebuilt"):
        cluster.kill(*(node for node, keys in enumerate(cluster.nodes) if keys["host"] == host))
        await_voters_on(cluster, set(HOSTS) - {host})
    chats.write_and_check(f"without {host}")
    with load.phase(f"{host} is back, and the voters spread"):
        cluster.launch()
        await_voters_on(cluster, set(HOSTS))
        await_rest(cluster)
    chats.write_and_check(f"with {host} again")


def main() -> None:
    nodes = [{"host": host} for host in HOSTS * NODES_PER_HOST]
    with (
        Hook() as hook,
        places.Cluster(
            nodes, hooks=hook.settings, shards=SHARDS_COUNT, controller=CONTROLLER
        ) as cluster,
        cluster.showing_its_log(),
    ):
        cluster.start()
        await_voters_on(cluster, set(HOSTS))
        chats = QuietChats(cluster)
        chats.write_and_check("before any loss")
        with Load(cluster, hook, CLIENTS_COUNT) as load:
            for host in HOSTS:
                lose(host, cluster, load, chats)
        hook.shutdown()
    print(f"passed: {len(nodes)} nodes lost each of {len(HOSTS)} hosts, and no message")


if __name__ == "__main__":
    main()
