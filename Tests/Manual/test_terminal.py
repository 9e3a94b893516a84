"""ChatClient against real nodes, through its example."""

import time
import unittest

from manual import ROOT, Cluster, User, needs, url
from harness.nodes import message
from harness.terminals import Terminal


class TerminalChat(unittest.TestCase):
    def start(self, *size, **settings):
        cluster = self.enterContext(Cluster(*size, **settings))
        cluster.start()
        self.users = [User(cluster, name) for name in ["anna", "ben"]]
        return cluster

    def open(self, cluster, name, partner, node=0):
        terminal = Terminal(cluster, url(cluster, node), name, partner)
        terminal.read_until("* chatting")
        return terminal

    def test_the_example_is_short(self):
        self.assertLess((ROOT / "Sources/Clients/terminalchat/main.swift").read_text().count("\n"), 60)

    def test_a_request_is_shown_to_its_recipient(self):
        cluster = self.start()
        anna, ben = self.open(cluster, "anna", "ben"), self.open(cluster, "ben", "anna")
        self.assertEqual([len(anna.lines), len(ben.lines)], [1, 2])
        self.assertIn("anna asks to chat with you", ben.lines[0])

    def test_threads_and_expiry_are_shown(self):
        cluster = self.start()
        anna, ben = self.open(cluster, "anna", "ben"), self.users[1]
        direct = {"kind": "direct", "user": self.users[0].id}
        chat = "/v1/chats/" + ben.call("POST", "/v1/chats", direct)["chat"]
        ben.call("PATCH", chat, {"expire_s": 3600})
        first = ben.call("POST", f"{chat}/messages", message("When?"))["seq"]
        ben.call("POST", f"{chat}/messages", message("Now") | {"thread": first})
        for terminal in anna, self.open(cluster, "anna", "ben"):
            terminal.read_until("* new messages expire after 3600 s")
            terminal.read_until("ben (in a thread): Now")

    @needs("openssl")
    def test_messages_arrive_once_and_in_order_while_the_only_given_node_dies(self):
        cluster = self.start(3, has_certificate=True)
        home = self.users[0].call("GET", "/v1/gateway")["node"] - 1
        anna, ben = self.open(cluster, "anna", "ben", home), self.open(cluster, "ben", "anna", home)
        texts = [f"{number} ü" for number in range(90)] + ["🐦" * 5_000, "end"]
        for terminal in [anna, ben]:
            terminal.type(*texts[:90])
        anna.read_until("you: 5 ")
        cluster.kill(home)
        anna.type(*texts[90:])
        ben.read_until("anna: end")
        for line in ["ben: 89", "you: end", "* connected"]:
            anna.read_until(line)
        self.assertEqual((ben.texts("anna"), anna.texts("ben")), (texts, texts[:90]))
        anna.stdin.close()
        self.assertEqual(anna.wait(), 0, anna.stdout.read())

    def test_the_login_outlasts_its_token_and_ends_with_the_account(self):
        cluster = self.start(accounts={"passwordHashCost": 1, "tokenLifetimeSeconds": 10})
        anna, ben = self.open(cluster, "anna", "ben"), self.open(cluster, "ben", "anna")
        later, deadline = User(cluster, "cleo"), time.monotonic() + 60
        session = later.call("POST", "/v1/poll", {"op": "hello"})["session"]
        with self.assertRaisesRegex(AssertionError, "token_expired"):
            ack = 0
            while time.monotonic() < deadline:
                ack = later.call("GET", f"/v1/poll/{session}?ack={ack}&wait_ms=250")["ack"]
        # The log-out is an HTTP call.
        self.assertEqual((ben.communicate()[0], ben.returncode), ("", 0))
        cluster.kill(0)
        anna.type("written\x1boffline")
        cluster.start()
        anna.read_until("you: written offline")
        cluster.run("clusterctl", "user", "disable", "anna").check_returncode()
        anna.read_until("terminalchat: the log-in has ended")

    @needs("openssl")
    def test_mistakes_are_explained(self):
        cluster = self.start(has_certificate=True)
        cluster.make_certificate("other")
        address, other = url(cluster), str(cluster.folder / "other.pem")
        for arguments, variables, reason in [
            ([], {}, "usage"),
            (["nonsense", "anna", "ben"], {}, '"nonsense" is no address'),
            ([address, "anna", "cleo"], {}, "there is no user cleo"),
            ([address, "anna", "ben"], {"PASSWORD": "wrong"}, "wrong_credentials"),
            ([address, "anna", "ben"], {"SSL_CERT_FILE": other}, "certificate verify failed"),
        ]:
            with self.subTest(reason):
                terminal = Terminal(cluster, *arguments, **variables)
                self.assertIn(reason, terminal.communicate()[0])
                self.assertEqual(terminal.returncode, 1)
