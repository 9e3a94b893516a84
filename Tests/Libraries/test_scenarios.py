"""The tests at the end of clients.md and some more, for all libraries, on real nodes.

In each scenario a user has one device of every library, so the libraries share its faults and
read each other's messages.
"""

import shutil
import signal
import unittest

from drivers import JAVASCRIPT, LIBRARIES, PASSWORD, SWIFT, Driver, texts_of, urls_of
from harness.folders import flip_byte
from harness.nodes import Cluster, attempts
from harness.people import Person
from newer_node import newer_node

NO_STORE = {JAVASCRIPT: "it stores nothing in Node.js"}


def history(person, chat):
    """The messages of a chat as the cluster has them."""
    entries, after, path = [], 0, f"/v1/chats/{chat}/messages?limit=200&after="
    while page := person.call("GET", f"{path}{after}").get("entries"):
        entries, after = entries + page, page[-1]["seq"]
    shown = [entry for entry in entries if entry["kind"] == "message" and "deleted" not in entry]
    return [{"seq": entry["seq"], "text": entry["text"]} for entry in shown]


class Scenario(unittest.TestCase):
    """Anna and Ben have a group chat."""

    def begin(self, cluster):
        self.cluster, self.written = cluster, []
        self.anna, self.ben = Person(cluster, "anna"), Person(cluster, "ben")
        self.anna.befriend(self.ben)
        self.chat = self.ben.group(self.anna)

    def begin_alone(self, **sections):
        cluster = self.enterContext(Cluster(**sections))
        cluster.start()
        self.begin(cluster)

    def drivers(self, person, without=None, **options):
        """`without` has the libraries that are left out, each with its reason."""
        for library, reason in (without or {}).items():
            print(f"\n  without {library}: {reason}", flush=True)
        options = {"urls": urls_of(self.cluster)} | options
        libraries = [library for library in LIBRARIES if library not in (without or {})]
        return [Driver(self, library, person.name, **options) for library in libraries]

    def devices(self, person, without=None, **options):
        """They are online, and show the chat."""
        devices = self.drivers(person, without, **options)
        for device in devices:
            device.log_in()
        for device in devices:
            device.until_status("online")
            device.until_row(self.chat)
            device.do("view", chat=self.chat)
        return devices

    def write(self, devices, count):
        for device in devices:
            texts = [f"{len(self.written)}.{number}" for number in range(count)]
            self.written.append((device, texts))
            device.do("send", chat=self.chat, texts=texts)

    def expect_agreement(self, devices):
        """The cluster has what each device wrote, once and in order, and all devices show that."""
        for device in devices:
            device.until("an empty outbox", lambda view: not view["unsent"])
        messages = history(self.ben, self.chat)
        for device in devices:
            wanted = [text for writer, texts in self.written if writer is device for text in texts]
            found = [text for text in texts_of(messages) if text in wanted]
            self.assertEqual(found, wanted, device.library)
            self.expect_history(device, messages)

    def expect_history(self, device, messages):
        """A view has at least the newest 20 messages, and paging back finds the others."""

        def is_current(view):
            return view["messages"] == messages[-max(len(view["messages"]), 20) :]

        view = device.until("the cluster's history", is_current, self.chat)
        self.assertEqual(device.do("history", chat=self.chat)["messages"], messages, device.library)
        self.assertEqual(view["problems"], [], device.library)


class Failures(Scenario):
    @classmethod
    def setUpClass(cls):
        cls.shared = cls.enterClassContext(Cluster(3))

    def setUp(self):
        self.shared.start()
        self.begin(self.shared)
        self.home = self.anna.call("GET", "/v1/gateway")["node"] - 1
        self.anna.node = self.ben.node = (self.home + 1) % 3

    def test_the_node_is_killed_while_both_sides_send(self):
        devices = self.devices(self.anna) + self.devices(self.ben)
        self.write(devices, 10)
        self.cluster.kill(self.home)
        self.write(devices, 10)
        self.expect_agreement(devices)

    def test_the_node_is_stopped(self):
        devices = self.devices(self.anna)
        process = self.cluster.running[self.home]
        process.send_signal(signal.SIGSTOP)
        self.addCleanup(process.send_signal, signal.SIGCONT)
        self.write(devices, 3)
        self.expect_agreement(devices)

    def test_the_node_says_goaway_and_ends(self):
        devices = self.devices(self.anna)
        self.write(devices, 10)
        self.cluster.stop(self.home)
        self.write(devices, 10)
        self.expect_agreement(devices)


class Chatting(Scenario):
    @classmethod
    def setUpClass(cls):
        cls.shared = cls.enterClassContext(Cluster())

    def setUp(self):
        self.shared.start()
        self.begin(self.shared)

    def test_messages_written_offline_arrive_after_a_restart(self):
        devices = self.devices(self.anna, NO_STORE)
        self.cluster.kill_all()
        self.write(devices, 3)
        for device in devices:
            device.kill()
            device.resume()
        self.write(devices, 3)
        self.cluster.start()
        self.expect_agreement(devices)

    def test_500_messages_reach_a_device_that_was_offline(self):
        devices = self.devices(self.anna)
        for device in devices:
            device.do("pause")
            device.until_status("offline")
        seqs = [self.ben.post(self.chat, str(number)) for number in range(500)]
        for device in devices:
            device.do("unpause")
        for device in devices:
            device.until_row(self.chat, unread=500)
            self.expect_history(device, history(self.ben, self.chat))
        for device, count in zip(devices, [100, 10, 0], strict=False):
            device.do("mark", chat=self.chat, seq=seqs[-1 - count])
            for other in devices:
                other.until_row(self.chat, unread=count)

    def test_200_messages_at_once_arrive_despite_the_rate_limit(self):
        devices = self.devices(self.anna)
        self.write(devices, 200)
        self.expect_agreement(devices)

    def test_the_clock_is_an_hour_ahead(self):
        without = {SWIFT: "an app cannot give it another clock"}
        devices = self.devices(self.anna, without, ahead=3600)
        self.write(devices, 2)
        self.expect_agreement(devices)

    def test_edits_and_deletions_reach_all_devices(self):
        devices = self.devices(self.anna)
        for device in devices:
            edited, deleted = (self.anna.post(self.chat, "obsolete") for _ in range(2))
            self.expect_agreement(devices)
            device.do("edit", chat=self.chat, seq=edited, text="edited")
            device.do("delete", chat=self.chat, seq=deleted)
        for device in devices:
            device.until_texts(self.chat, ["edited"] * len(devices))
            device.until_stored("obsolete", False)

    def test_a_removed_device_asks_for_a_log_in_and_deletes_its_data(self):
        self.ben.post(self.chat, "private")
        devices = self.devices(self.anna)
        for device in devices:
            device.until_stored("private", device.library not in NO_STORE)
        for listed in self.anna.call("GET", "/v1/devices")["devices"]:
            if listed["device"] != self.anna.device:
                self.anna.call("DELETE", f"/v1/devices/{listed['device']}", {"password": PASSWORD})
        for device in devices:
            device.until_status("logged_out")
            device.until_stored("private", False)

    def test_a_request_appears_and_leaves_when_it_is_declined_elsewhere(self):
        devices = self.devices(self.anna)
        stranger = Person(self.cluster, "gus")
        group, direct = stranger.group(self.anna), stranger.direct(self.anna)
        for chat in [group, direct]:
            for device in devices:
                device.until_row(chat, request=True)
            self.anna.call("POST", f"/v1/chats/{chat}/decline")
        for device in devices:
            device.until("no group", lambda view: group not in view["rows"])
            device.until_row(direct, declined=True)

    def test_the_edit_of_a_message_from_before_the_join_shows_nothing(self):
        self.chat = self.ben.group(history="joined")
        earlier = self.ben.post(self.chat, "earlier")
        self.ben.call("PUT", f"/v1/chats/{self.chat}/members/{self.anna.id}", {"role": "member"})
        devices = self.devices(self.anna)
        self.ben.post(self.chat, "edited", op="edit", seq=earlier)
        self.ben.post(self.chat, "later")
        for device in devices:
            self.expect_history(device, history(self.anna, self.chat))
            device.until_texts(self.chat, ["later"])

    def test_a_message_expires_while_the_app_is_closed(self):
        self.ben.post(self.chat, "lasting")
        devices = self.devices(self.anna, NO_STORE)
        self.ben.call("PATCH", f"/v1/chats/{self.chat}", {"expire_s": 15})
        self.ben.post(self.chat, "fleeting")
        for device in devices:
            device.until_texts(self.chat, ["lasting", "fleeting"])
            device.quit()
            self.assertIn(b"fleeting", device.stored())
        for _ in attempts("the expiry"):
            if len(history(self.ben, self.chat)) == 1:
                break
        self.cluster.kill_all()
        for device in devices:
            device.resume()
            self.assertNotIn("fleeting", texts_of(device.do("view", chat=self.chat)["messages"]))
            device.until_texts(self.chat, ["lasting"])
            device.until_stored("fleeting", False)

    def test_a_group_is_deleted_while_it_is_shown(self):
        self.ben.post(self.chat, "private")
        devices = self.devices(self.anna)
        for device in devices:
            device.until_stored("private", device.library not in NO_STORE)
        self.ben.call("DELETE", f"/v1/chats/{self.chat}")
        for device in devices:
            device.until("no row", lambda view: not view["rows"])
            self.assertEqual(device.until_stored("private", False)["problems"], [])

    def test_markup_and_100000_characters_arrive_as_text(self):
        devices = self.devices(self.anna)
        texts = ["<script>alert(1)</script>", "é" * 100_000]
        for text in texts:
            self.ben.post(self.chat, text)
        for device in devices:
            device.until_texts(self.chat, texts)

    def test_a_damaged_store_is_reported_and_costs_no_unsent_message(self):
        self.ben.post(self.chat, "stored")
        devices = self.devices(self.anna, NO_STORE)
        for device in devices:
            device.until_stored("stored")
        self.cluster.kill_all()
        for device in devices:
            device.do("send", chat=self.chat, texts=["written"])
            device.kill()
            for file in [file for file in device.folder.rglob("*") if file.is_file()]:
                if b"written" not in file.read_bytes():
                    flip_byte(file)
            device.resume()
        self.cluster.start()
        for device in devices:
            view = device.until_texts(self.chat, ["stored"] + ["written"] * len(devices))
            self.assertNotEqual(view["problems"], [], device.library)


class OtherClusters(Scenario):
    def test_the_user_stays_logged_in_with_tokens_of_five_seconds(self):
        self.begin_alone(accounts={"passwordHashCost": 1, "tokenLifetimeSeconds": 5})
        devices = self.devices(self.anna)
        for _ in range(2):
            self.ben.log_in()
            for _ in attempts("a token expire"):
                if self.ben.error("GET", "/v1/users/me") == "token_expired":
                    break
            self.cluster.kill_all()
            self.cluster.start()
            self.write(devices, 1)
            for device in devices:
                device.until("an empty outbox", lambda view: not view["unsent"])
        self.ben.log_in()
        self.expect_agreement(devices)

    def test_a_restore_ends_the_log_in_and_keeps_the_outbox(self):
        self.begin_alone()
        self.ben.post(self.chat, "saved")
        devices = self.devices(self.anna, NO_STORE)
        self.cluster.order("backup", self.cluster.folder / "backup")
        self.ben.post(self.chat, "lost message")
        self.ben.group(self.anna, title="lost group")
        for device in devices:
            device.until_texts(self.chat, ["saved", "lost message"])
            device.until_stored("lost message")
            device.until_stored("lost group")
        self.cluster.kill_all()
        for device in devices:
            device.do("send", chat=self.chat, texts=["written"])
            device.quit()
        shutil.rmtree(self.cluster.folder / "state")
        self.cluster.order("restore", self.cluster.folder / "backup")
        self.cluster.start()
        held = [{"text": "written", "refusal": "version_conflict"}]
        for device in devices:
            device.resume()
            device.until_status("logged_out")
            device.until_stored("lost ", False)
            device.log_in()
            device.until("a held message", lambda view: view["unsent"] == held)
            device.do("retry")
        for device in devices:
            device.until_texts(self.chat, ["saved"] + ["written"] * len(devices))
            device.until("an empty outbox", lambda view: not view["unsent"])

    def test_tls_needs_the_right_authority(self):
        self.begin_alone(has_certificate=True)
        self.cluster.make_certificate("wrong")
        for device in self.drivers(self.anna, authority=str(self.cluster.folder / "wrong.pem")):
            self.assertRegex(device.attempt_log_in().get("error", ""), "(?i)certificate")
        devices = self.devices(self.anna, authority=str(self.cluster.folder / "ca.pem"))
        self.write(devices, 2)
        self.expect_agreement(devices)

    def test_an_unknown_kind_frame_field_and_error_code_are_passed_over(self):
        cluster = self.enterContext(Cluster())
        url = self.enterContext(newer_node(cluster.address("client")))
        cluster.nodes[0]["clientURL"] = url
        cluster.save()
        cluster.start()
        self.begin(cluster)
        devices = self.devices(self.anna, urls=[url])
        self.ben.post(self.chat, op="pin", seq=self.ben.post(self.chat, "first"), on=True)
        for device in devices:
            device.do("send", chat=self.chat, texts=["later"])
        for device in devices:
            device.until_texts(self.chat, ["first"] + ["later"] * len(devices))
        self.ben.call("PATCH", f"/v1/chats/{self.chat}", {"post": "admins"})
        for device in devices:
            device.do("send", chat=self.chat, texts=["refused"])
            refused = [{"text": "refused", "refusal": "not_today"}]
            view = device.until("the refusal", lambda view, held=refused: view["unsent"] == held)
            self.assertEqual((view["status"], view["problems"]), ("online", []))
