"""The Python client of the page "Connect your back end" outlasts the death of nodes."""

import itertools
import re
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from manual import PAGES, Cluster, url

from harness.nodes import attempts


def load_client(printed):
    text = (PAGES / "back-end.md").read_text()
    program = {"__name__": "orders", "print": lambda *words: printed.append(words)}
    exec(re.search(r"as `orders.py`\.\n\n```python\n(.*?)```", text, re.DOTALL)[1], program)
    return program["Rookery"], program["deliver"]


class Orders(unittest.TestCase):
    def test_each_step_succeeds_once_while_each_node_is_killed(self):
        printed = []
        client, deliver = load_client(printed)
        cluster = self.enterContext(Cluster(3))
        cluster.start()
        rights = "chats,read,write,members,users"
        key = cluster.order("key", "create", "shop", "--may", rights)["token"]
        urls, people = [url(cluster, node) for node in range(3)], ["anna", "ben/1", "cleo?"]
        numbers, done, stop = itertools.count(), [], threading.Event()

        def connect(first):
            chats = client(urls[first:] + urls[:first], key)
            self.addCleanup(lambda: chats.node.close())
            return chats

        def work(chats):
            while not stop.is_set():
                order = f"order/{next(numbers)}"
                deliver(chats, order, *people)
                done.append(order)

        def await_orders():
            wanted = len(done) + 12
            for _ in attempts("further orders"):
                if len(done) >= wanted or any(worker.done() for worker in workers):
                    return

        chats = connect(0)
        for person in people:
            chats.call("POST", "/users", {"external": person})
        with ThreadPoolExecutor(6) as pool:
            workers = [pool.submit(work, connect(number % 3)) for number in range(6)]
            try:
                for node in range(3):
                    await_orders()
                    cluster.kill(node)
                    await_orders()
                    cluster.start()
            finally:
                stop.set()
        for worker in workers:
            worker.result()
        # A step that was lost or made twice would move the entry of the freeze.
        expected = [(order, "is frozen at entry", 5) for order in sorted(done)]
        self.assertEqual(sorted(printed), expected)
        for order in done:
            with self.assertRaisesRegex(RuntimeError, "not_found"):
                chats.call("GET", "/chats/ext:" + order.replace("/", "%2F"))
