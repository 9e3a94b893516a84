"""Every message arrives once and in order, whatever nodes and networks do."""

import json
import time

from playwright.sync_api import expect

from browser.check import Check
from browser.frames import FrameFilter
from browser.waiting import wait_for

# The next client id is eight days old, as if its message had waited since its first attempt.
AGE_NEXT_ID = """() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, key) {
        if (value.client_id) {
            IDBObjectStore.prototype.put = put;
            const clock = (Date.now() - 8 * 86_400_000).toString(16).padStart(12, "0");
            value.client_id = clock.slice(0, 8) + value.client_id.slice(8);
        }
        return put.call(this, value, key);
    };
}"""

FAIL_TO_STORE_NEXT_ID = """() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, key) {
        if (!value.client_id) return put.call(this, value, key);
        IDBObjectStore.prototype.put = put;
        // The key exists, so this aborts the transaction.
        return this.add(value, key);
    };
}"""


def numbered(count):
    return [f"Message {number}" for number in range(1, count + 1)]


class Delivery(Check):
    def test_the_node_of_the_page_is_killed_while_somebody_writes(self):
        home = self.anna.call("GET", "/v1/gateway")["url"]
        tab = self.log_in(self.anna, self.chat, url=f"{home}/")
        tab.wait_until_installed()
        for text in numbered(20):
            tab.write(text)
            if text == "Message 10":
                self.cluster.connected_node().kill()
        self.expect_history(tab, numbered(20))
        tab.reload()
        tab.write("Message 21")
        self.expect_history(tab, numbered(21))

    def test_all_nodes_restart_one_after_the_other(self):
        tab = self.log_in(self.anna, self.chat)
        reader = self.log_in(self.mara, self.chat)
        texts = iter(numbered(30))
        for node in self.cluster.nodes:
            for step in (node.stop, self.cluster.repair):
                for _ in range(5):
                    tab.write(next(texts))
                step()
        self.expect_history(tab, numbered(30))
        wait_for(reader.texts, numbered(30))

    def test_goaway_opens_the_new_connection_first(self):
        device = self.new_device()
        frames = FrameFilter(device)
        tab = self.log_in(self.anna, self.chat, device)
        old = self.cluster.connected_node()
        new = next(node for node in self.cluster.nodes if node is not old)
        new.proxy.is_down = True
        frames.push(op="goaway", reason="ring", after_ms=0, url=new.proxy.url)
        tab.write("Message 1")
        self.expect_history(tab, numbered(1))
        self.assertEqual(old.proxy.paths.count("/v1/socket"), 1)
        new.proxy.is_down = False

        def ask_to_move():
            frames.push(op="goaway", reason="ring", after_ms=0, url=new.proxy.url)
            tab.next_frame()
            return len(old.proxy.sockets)

        wait_for(ask_to_move, 0)
        tab.write("Message 2")
        self.expect_history(tab, numbered(2))
        self.assertIs(self.cluster.connected_node(), new)

    def test_a_lost_frame_that_marks_a_delivery_is_repeated_in_the_next_session(self):
        group = self.mara.group("Crew", self.anna)
        device, lost = self.new_device(), []
        frames = FrameFilter(device)
        frames.outgoing = lambda frame: lost.append(frame) if frame["op"] == "mark" else frame
        tab = self.log_in(self.anna, device=device)
        expect(tab.row(group)).to_be_visible()

        def delivered(chat):
            tab.next_frame()
            return self.mara.call("GET", f"/v1/chats/{chat}/receipts")["receipts"][0]["delivered"]

        seqs = {chat: self.mara.send(chat, "Hello") for chat in (group, self.chat)}
        marks = [{"op": "mark", "chat": chat, "delivered": seq} for chat, seq in seqs.items()]

        def are_lost():
            tab.next_frame()
            return all(mark in lost for mark in marks)

        wait_for(are_lost, True)
        for chat, seq in seqs.items():
            self.assertLess(delivered(chat), seq)
        frames.outgoing = lambda frame: frame
        self.cluster.cut()
        wait_for(lambda: {chat: delivered(chat) for chat in seqs}, seqs)

    def test_100_messages_typed_offline_outlast_a_night_and_a_reload(self):
        device = self.new_device()
        device.clock.install()
        self.mara.send(self.chat, "Good night")
        tab = self.log_in(self.anna, self.chat, device)
        tab.wait_until_installed()
        self.set_offline(tab, True)
        for text in numbered(100):
            tab.write(text)
        expect(tab.connection_line).to_contain_text("No connection. 100 messages")
        # From here on the browser's clock is also eight hours wrong.
        device.clock.fast_forward("08:00:00")
        tab.reload()
        wait_for(tab.texts, ["Good night", *numbered(100)])
        expect(tab.connection_line).to_contain_text("No connection. 100 messages")
        self.mara.send(self.chat, "Good morning")
        self.set_offline(tab, False)
        self.expect_history(tab, ["Good night", "Good morning", *numbered(100)])
        expect(tab.connection_line).to_have_count(0)

    def send_100_at_once(self, device):
        tab = self.log_in(self.anna, self.chat, device)
        script = """(field, texts) => texts.forEach((text) => {
            field.value = text;
            field.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter" }));
        })"""
        tab.field.evaluate(script, numbered(100))
        self.expect_history(tab, numbered(100))

    def test_100_messages_at_once_keep_their_order(self):
        self.send_100_at_once(self.new_device())

    def test_100_messages_keep_their_order_when_the_first_is_rate_limited(self):
        device = self.new_device()
        FrameFilter(device).refuse_next_message(code="rate_limited", retry="same", after_ms=100)
        self.send_100_at_once(device)

    def send_and_lose_the_answer(self, tab):
        self.cluster.set_network(drops_answers=True)
        tab.write("Once")
        wait_for(lambda: (tab.texts(), self.mara.texts(self.chat)), (["Once"], ["Once"]))

    def test_a_lost_answer_does_not_double_a_message(self):
        tab = self.log_in(self.anna, self.chat)
        self.send_and_lose_the_answer(tab)
        bubble = tab.messages.last.element_handle()
        self.cluster.cut()
        self.cluster.repair()
        self.expect_history(tab, ["Once"])
        self.assertTrue(bubble.evaluate("(node) => node.isConnected"), "it was drawn again")

    def test_an_expired_id_is_replaced_only_if_its_message_is_missing(self):
        device = self.new_device()
        frames = FrameFilter(device)
        tab = self.log_in(self.anna, self.chat, device)
        expired = {"code": "client_id_expired", "retry": "no", "time": int(time.time() * 1000)}
        self.send_and_lose_the_answer(tab)
        frames.refuse_next_message(**expired)
        self.cluster.cut()
        self.cluster.repair()
        self.expect_history(tab, ["Once"])
        frames.refuse_next_message(**expired)
        tab.write("Again")
        self.expect_history(tab, ["Once", "Again"])

    def test_a_message_does_not_overtake_one_with_an_expired_id(self):
        tab = self.log_in(self.anna, self.chat)
        self.set_offline(tab, True)
        expect(tab.connection_line).to_be_visible()
        tab.page.evaluate(AGE_NEXT_ID)
        for text in numbered(3):
            tab.write(text)
        self.set_offline(tab, False)
        self.expect_history(tab, numbered(3))

    def test_a_failure_of_the_store_only_delays_a_message(self):
        tab = self.log_in(self.anna, self.chat)
        tab.page.evaluate(FAIL_TO_STORE_NEXT_ID)
        tab.write("Late")
        self.expect_history(tab, ["Late"])
        self.assertIn("ConstraintError", self.errors.pop())

    def test_a_refused_search_for_an_expired_id_is_shown(self):
        def refuse_search(frame):
            if frame["op"] != "get" or frame["limit"] != 200:
                return frame
            return frames.push(op="error", id=frame["id"], code="not_found", retry="no")

        device = self.new_device()
        frames = FrameFilter(device)
        frames.outgoing = refuse_search
        tab = self.log_in(self.anna, self.chat, device)
        tab.page.evaluate(AGE_NEXT_ID)
        tab.write("Old")
        expect(tab.alert).to_contain_text("Not sent.")

    def test_tabs_without_web_locks_renew_an_expired_id_once(self):
        searches = []

        def hold_search(frame):
            if frame["op"] != "get" or frame["limit"] != 200:
                return frame
            return searches.append((frames.socket, frame["id"]))

        device = self.new_device()
        device.add_init_script("delete Navigator.prototype.locks")
        frames = FrameFilter(device)
        frames.outgoing = hold_search
        first = self.log_in(self.anna, self.chat, device)
        first.page.evaluate(AGE_NEXT_ID)
        first.write("Once")
        wait_for(lambda: (first.texts(), len(searches)), (["Once"], 1))
        second = self.new_tab(device)
        wait_for(lambda: (second.texts(), len(searches)), (["Once"], 2))
        ids = []
        frames.outgoing = lambda frame: (
            ids.append(frame["client_id"]) if frame["op"] == "send" else frame
        )
        for socket, request in searches:
            socket.send(json.dumps({"op": "ok", "id": request, "entries": []}))
        wait_for(lambda: (second.texts(), len(ids)), (["Once"], 2))
        self.assertEqual(ids[0], ids[1])

    def test_a_message_to_a_lost_chat_does_not_vanish(self):
        group = self.mara.group("Choir", self.anna)
        tab = self.log_in(self.anna, group)
        self.set_offline(tab, True)
        tab.write("A long thought")
        self.mara.call("DELETE", f"/v1/chats/{group}/members/{self.anna.id}")
        self.set_offline(tab, False)
        tab.expect_text("1 message could not be sent.")
        tab.button("Show").click()
        expect(tab.dialog).to_contain_text("A long thought")
        tab.picture("not-sent")
        tab.button("Delete").click()
        expect(tab.button("Show")).to_have_count(0)

    def test_a_device_catches_up_with_what_it_missed(self):
        group = self.mara.group("Choir", self.anna)
        self.mara.send_numbered(self.chat, 100)
        tab = self.log_in(self.anna, self.chat)
        wait_for(lambda: self.anna.row(self.chat)["unread"], 0)
        self.set_offline(tab, True)
        tab.messages.first.scroll_into_view_if_needed()
        tab.expect_text("Earlier messages need a connection")
        tab.button("To the newest message").click()
        self.mara.send_numbered(self.chat, 300)
        self.mara.call("DELETE", f"/v1/chats/{group}/members/{self.anna.id}")
        self.mara.send(group, "In between")
        self.set_offline(tab, False)
        expect(tab.page.locator(".note.new")).to_be_in_viewport()
        tab.button("To the newest message").click()
        tab.expect_newest("Message 300")
        expect(tab.row(group)).to_have_count(0)
        self.mara.call("PUT", f"/v1/chats/{group}/members/{self.anna.id}", role="member")
        self.anna.accept(group)
        tab.open(group)
        wait_for(tab.texts, ["In between"])

    def test_a_gap_is_filled(self):
        device = self.new_device()
        frames = FrameFilter(device)
        tab = self.log_in(self.anna, self.chat, device)
        frames.incoming = lambda frame: None if frame["op"] == "entry" else frame
        self.mara.send_numbered(self.chat, 5)
        frames.push(op="gap", chat=self.chat, head=6)
        self.expect_history(tab, numbered(5))

    def test_a_restored_backup_replaces_stored_entries_and_chats(self):
        device = self.new_device()
        frames = FrameFilter(device)
        tab = self.log_in(self.anna, self.chat, device)
        lost = {"kind": "message", "from": self.mara.id, "time": 1, "digest": "0", "text": "Lost"}
        frames.push(op="entry", chat=self.chat, seq=2, ord=1, **lost)
        frames.push(op="entry", chat=self.chat, seq=3, ord=2, **lost)
        wait_for(tab.texts, ["Lost", "Lost"])
        self.set_offline(tab, True)
        self.mara.send(self.chat, "Restored")
        tab.write("Unsent")
        frames.outgoing = lambda frame: {**frame, "cursor": None}
        frames.incoming = lambda frame: {**frame, "reset": True}
        self.set_offline(tab, False)
        self.expect_history(tab, ["Restored", "Unsent"])

    def test_long_polling_serves_a_network_without_websockets(self):
        self.cluster.set_network(blocks_sockets=True)
        tab = self.log_in(self.anna, self.chat)
        self.mara.send(self.chat, "Message 1")
        tab.write("Message 2")
        self.expect_history(tab, numbered(2))
        self.assertEqual(self.cluster.socket_count(), 0)
