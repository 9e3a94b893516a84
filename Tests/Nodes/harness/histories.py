"""A cluster with history on disk, and chats that know what they must hold."""

import http.client
import json
import random

from . import nodes
from .nodes import attempts

GROUP = 100


class Cluster(nodes.Cluster):
    """Nodes with one message group."""

    def __init__(self, size=3, **sections):
        super().__init__(size, shards=1, gateway={"messagesPerSecond": 0}, **sections)

    def files(self, node, prefix=""):
        """The complete files of a node that hold data."""
        return sorted(
            file
            for file in self.data(node).rglob(prefix + "*")
            if file.suffix != ".unfinished" and file.name != "lock" and not file.is_dir()
            and not file.name.startswith("spare-")
        )

    def ended(self):
        return [node for node, process in self.running.items() if process.poll() is not None]

    def storage(self, node):
        (status,) = self.control("storage", "--node", str(node + 1))
        return status

    def lead(self, node):
        """Makes the node the leader of the message group."""
        for _ in attempts(f"n{node + 1} lead"):
            groups = json.loads(self.ask("/admin/v1/groups", node=node)[1])
            if any(one["group"] == GROUP and one["role"] == "leader" for one in groups):
                return
            self.run("clusterctl", "group", "transfer", f"g{GROUP}", f"n{node + 1}")

    def await_runs(self):
        """Waits until all nodes have written, fetched and merged the runs of the same seals."""
        for _ in attempts("complete runs on all nodes"):
            groups = [
                group
                for status in self.control("storage")
                for group in status["groups"]
                if group["group"] == GROUP
            ]
            pending = ["unwritten_seals", "missing_seals", "merge_debt_bytes"]
            is_done = not any(group[name] for group in groups for name in pending)
            are_all = len(groups) == min(3, len(self.nodes))
            if is_done and are_all and len({group["seals"] for group in groups}) == 1:
                return


class Chat:
    """Remembers what was acknowledged. Each call has a connection of its own."""

    def __init__(self, cluster, name):
        self.cluster, self.user, self.sent = cluster, nodes.User(cluster, name), {}
        # Texts whose outcome is unknown.
        self.uncertain = set()

    def call(self, method, query="", body=None, node=0):
        """Returns the response and its JSON."""
        client = http.client.HTTPConnection(*self.cluster.address("client", node), timeout=20)
        try:
            headers = {"Authorization": f"Bearer {self.user.token}"}
            client.request(method, self.user.messages + query, body and json.dumps(body), headers)
            response = client.getresponse()
            return response, json.load(response)
        finally:
            client.close()

    def offer(self, message, node=0):
        """Sends a message once, and returns the response and its JSON."""
        response, answer = self.call("POST", body=message, node=node)
        if response.status < 300:
            self.sent[answer["seq"]] = message["text"]
        elif response.status == 504:
            self.uncertain.add(message["text"])
        return response, answer

    def post(self, size, node=0):
        """Sends a random text, again and again while the cluster answers "later"."""
        message = random_message(size)
        for _ in attempts("a message accepted"):
            response, answer = self.offer(message, node)
            if response.status < 300:
                return
            assert answer["retry"] == "same", answer

    def check(self, node=0):
        """Reads all pages from the newest to the oldest. No call may fail."""
        found, query = {}, ""
        while 1 not in found:
            response, page = self.call("GET", "?limit=20" + query, node=node)
            assert response.status == 200 and page["entries"], page
            found |= {entry["seq"]: entry.get("text") for entry in page["entries"]}
            query = f"&before={min(found)}"
        wrong = [seq for seq in found.keys() | self.sent if found.get(seq) != self.sent.get(seq)]
        wrong = [seq for seq in wrong if seq in self.sent or found[seq] not in self.uncertain]
        assert not wrong, f"n{node + 1} has other entries than were sent at {sorted(wrong)}"


def random_message(size):
    return nodes.message(random.randbytes(size // 2).hex())
