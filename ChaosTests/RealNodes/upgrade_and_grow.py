"""Upgrades the previous release under load, goes back, upgrades again, grows and splits.

ROOKERY_LAST_RELEASE names a folder with the programs of commit d6506c7f5.
"""

import argparse
import os
import pathlib
import shutil
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness import nodes
from harness.chatting import ChatCluster
from harness.nodes import attempts
from harness.releases import Upgrading
from harness.steady_load import Hook, Load


class UpgradedCluster(Upgrading, ChatCluster):
    pass


class Keepsakes:
    """What a user has from one moment: tokens, a cursor, messages, and a backup with them."""

    def __init__(self, cluster, name, programs):
        self.session = cluster.register(name)
        self.chats = [cluster.create(self.session) for _ in range(16)]
        for chat in self.chats * 8:
            cluster.post(self.session, chat)
        self.entries = [cluster.entries(self.session, chat) for chat in self.chats]
        self.cursor = cluster.sync(self.session)[1]
        self.name, self.backup = name, cluster.folder / f"backup-{name}"
        cluster.order("backup", self.backup, programs=programs)

    def check(self, cluster):
        """The token works, and the cursor brings all chats that have changed since."""
        missing, cursor, page = set(self.chats[::2]), self.cursor, {"done": False}
        for chat in missing:
            cluster.post(self.session, chat)
        while not page["done"]:
            page = cluster.do(self.session, "GET", f"/v1/chats?cursor={cursor}")
            assert "reset" not in page, page
            missing -= {row["chat"] for row in page["chats"]}
            cursor = page["cursor"]
        assert not missing, f"the cursor of {self.name} omits {missing}"
        for chat, entries in zip(self.chats, self.entries, strict=True):
            assert cluster.entries(self.session, chat)[: len(entries)] == entries, chat

    def refresh(self, cluster):
        body = {"refresh": self.session["refresh"]}
        self.session |= cluster.do(None, "POST", "/v1/sessions/refresh", body)

    def restore(self, backup):
        """A new cluster from the backup has the messages, and takes new ones."""
        with ChatCluster(3, shards=2) as new, new.showing_its_log():
            new.order("restore", backup)
            new.start()
            session = new.log_in(self.name)
            for chat, entries in zip(self.chats, self.entries, strict=True):
                assert new.entries(session, chat)[: len(entries)] == entries, chat
                new.post(session, chat)
            groups = [row["group"] for row in new.order("groups") if row["kind"] == "messages"]
        print(f"{backup.name} is restored, with the chats of {self.name}: groups {groups}")


def replace_programs(cluster, programs):
    """Source: upgrade.md, "On each machine in turn"."""
    for node in range(3):
        for _ in attempts(f"that n{node + 1} may stop"):
            if cluster.run("clusterctl", "status", "--may-stop", str(node + 1)).returncode == 0:
                break
        cluster.stop(node, seconds=120)
        cluster.programs[node] = programs
        cluster.start_node(node)
        cluster.order("status", "--wait", 60)


def grow(cluster):
    cluster.join()
    cluster.join()
    for _ in attempts("five nodes with equal shares", 300):
        time.sleep(0.5)
        rows = cluster.order("node", "list")
        counts = [sum(group >= 100 for group in row["replicas"]) for row in rows]
        is_still = all(row["alive"] and not row["waits_for"] for row in rows)
        if len(rows) == 5 and is_still and max(counts) - min(counts) <= 1:
            return


def change(cluster, load, previous):
    """Returns what users have from before the upgrade, and from after the splits."""
    with load.phase("the earlier programs"):
        time.sleep(3)
        old = Keepsakes(cluster, "anna", previous)
    steps = [
        ("upgrade", lambda: replace_programs(cluster, nodes.PROGRAMS)),
        ("downgrade", lambda: replace_programs(cluster, previous)),
        ("upgrade again", lambda: replace_programs(cluster, nodes.PROGRAMS)),
        ("upgrade finish", lambda: cluster.order("upgrade", "finish")),
        ("from three nodes to five", lambda: grow(cluster)),
        ("split of both groups", lambda: [cluster.split(group) for group in (100, 101)]),
    ]
    for name, step in steps:
        with load.phase(name):
            step()
        old.check(cluster)
    old.refresh(cluster)
    old.check(cluster)
    print("the old token and cursor worked after each step")
    with load.phase("backups"):
        new = Keepsakes(cluster, "ben", nodes.PROGRAMS)
        shutil.copytree(old.backup, cluster.folder / "backup-continued")
        cluster.order("backup", cluster.folder / "backup-continued")
    return old, new


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--clients", type=int, default=200, help="five sends a second each")
    options = parser.parse_args()
    previous = pathlib.Path(os.environ.get("ROOKERY_LAST_RELEASE", "/")).resolve()
    if not (previous / "chatnode").exists():
        parser.error(f"there is no {previous}/chatnode: set ROOKERY_LAST_RELEASE")
    if options.clients < 2:
        parser.error("--clients must be at least 2")
    hook = Hook()
    settings = {"shards": 2, "hooks": hook.settings, "history": {"sealBytes": 256 << 10}}
    with UpgradedCluster(3, **settings) as cluster, cluster.showing_its_log():
        cluster.programs = dict.fromkeys(range(3), previous)
        cluster.launch()
        cluster.order("status", "--wait", 60, programs=previous)
        with Load(cluster, hook, options.clients) as load:
            old, new = change(cluster, load, previous)
        cluster.kill_all()
        old.restore(old.backup)
        old.restore(new.backup)
        new.restore(cluster.folder / "backup-continued")
        print("passed")


if __name__ == "__main__":
    main()
