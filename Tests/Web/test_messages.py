"""What happens to a message after it is sent: edits, deletion, reactions, pins and reports."""

import json

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.frames import FrameFilter
from browser.users import PASSWORD, Bot
from browser.waiting import wait_for

MARKUP = "<img src=x onerror='ran=1'>"


class Messages(Check):
    def test_edit_react_pin_and_delete_by_keyboard(self):
        question = self.anna.send(self.chat, "Ferry at nine?")
        self.mara.send(self.chat, "Yes", reply_to=question)
        tab = self.log_in(self.anna, self.chat)
        message, pinned = tab.messages.first, tab.page.locator("a.pinned")
        tab.press("ArrowUp")
        expect(tab.field).to_have_value("Ferry at nine?")
        tab.write("Ferry at ten?")
        wait_for(tab.texts, ["Ferry at ten?", "Yes"])
        expect(message.locator("time")).to_contain_text("edited")
        expect(tab.messages.last.locator(".quote")).to_contain_text("Ferry at ten?")
        expect(tab.row(self.chat)).to_contain_text("Yes")
        tab.type("A draft")
        for key in ("Shift+Tab", "ArrowUp", "e"):
            tab.press(key)
        expect(tab.field).to_have_value("Ferry at ten?")
        tab.press("Escape")
        expect(tab.field).to_have_value("A draft")
        for key in ("Shift+Tab", "ArrowUp", "+", "ArrowRight", "Enter", "p"):
            tab.press(key)
        self.mara.change(self.chat, "react", question, emoji="❤️", on=True)
        expect(tab.button("❤️ 2: you and Mara")).to_have_attribute("aria-pressed", "true")
        expect(pinned).to_contain_text("Ferry at ten?")
        tab.press("Tab")
        tab.press("Enter")
        expect(tab.button("❤️ 1: Mara")).to_be_focused()
        tab.press("Delete")
        tab.button("Delete").press("Enter")
        wait_for(tab.texts, ["Deleted message", "Yes"])
        expect(message).to_be_focused()
        expect(pinned).to_be_hidden()
        expect(tab.page.locator(".reaction")).to_have_count(0)
        expect(tab.page.get_by_text("Ferry").locator("visible=true")).to_have_count(0)
        wait_for(lambda: tab.stored("JSON.stringify(store).includes('Ferry')"), False)
        self.assertTrue(self.mara.messages(self.chat)[0]["deleted"])

    def test_a_reaction_counts_once_if_the_page_overtakes_its_push(self):
        def hold_reactions(frame):
            return held.append(frame) if frame.get("kind") == "react" else frame

        held, device = [], self.new_device()
        frames = FrameFilter(device)
        frames.incoming = hold_reactions
        seq = self.mara.send(self.chat, "Hello")
        tab = self.log_in(self.anna, device=device)
        expect(tab.row(self.chat)).to_be_visible()
        self.mara.change(self.chat, "react", seq, emoji=MARKUP, on=True)
        wait_for(lambda: (tab.texts(), len(held)), ([], 1))
        tab.open(self.chat)
        frames.incoming = lambda frame: frame
        frames.push(**held[0])
        self.anna.change(self.chat, "react", seq, emoji="👍", on=True)
        expect(tab.page.locator(".reaction")).to_have_text([f"{MARKUP[:16]}…1", "👍1"])
        self.set_offline(tab, True)
        tab.go("")
        tab.open(self.chat)
        expect(tab.page.locator(".reaction")).to_have_text([f"{MARKUP[:16]}…1", "👍1"])

    def test_messages_far_from_the_newest_stay_current(self):
        first, second = self.mara.send(self.chat, "First"), self.mara.send(self.chat, "Second")
        self.mara.change(self.chat, "pin", first, on=True)
        self.mara.send_numbered(self.chat, 120)
        self.mara.send(self.chat, "Answer", reply_to=second)
        tab = self.log_in(self.anna, self.chat)
        pinned = tab.page.locator("a.pinned")
        expect(pinned).to_contain_text("First")
        expect(tab.page.locator(".quote")).to_contain_text("Second")
        self.mara.change(self.chat, "edit", first, text="Edited")
        self.mara.change(self.chat, "delete", second)
        expect(pinned).to_contain_text("Edited")
        expect(tab.page.locator(".quote")).to_contain_text("Deleted message")
        pinned.click()
        expect(tab.page.locator(".highlighted .text")).to_have_text("Edited")
        self.mara.change(self.chat, "react", first, emoji="👍", on=True)
        expect(tab.button("👍 1: Mara")).to_be_visible()
        self.set_offline(tab, True)
        self.mara.change(self.chat, "edit", first, text="Missed")
        self.set_offline(tab, False)
        expect(tab.page.locator(".highlighted .text")).to_have_text("Missed")
        self.assertNotIn("Answer", tab.texts())

    def test_many_reactions_do_not_displace_their_message(self):
        seq = self.mara.send(self.chat, "Popular")
        tab = self.log_in(self.anna, self.chat)
        bubble = tab.messages.last.element_handle()
        for number in range(161):
            self.mara.change(self.chat, "react", seq, emoji="👍", on=number % 2 == 0)
        self.mara.send(self.chat, "Done")
        wait_for(tab.texts, ["Popular", "Done"])
        expect(tab.page.locator(".reaction")).to_have_text(["👍1"])
        self.assertTrue(bubble.evaluate("(node) => node.isConnected"), "it was drawn again")

    def test_a_refused_edit_is_kept(self):
        seq = self.anna.send(self.chat, "Hello")
        tab = self.log_in(self.anna, self.chat)
        tab.press("Shift+Tab")
        tab.press("e")
        expect(tab.field).to_have_value("Hello")
        self.anna.change(self.chat, "delete", seq)
        tab.write("Too late")
        tab.expect_text("Not edited. This message has been deleted.")
        tab.button("Edit again").click()
        expect(tab.field).to_have_value("Too late")

    def test_application_types_are_shown_and_a_bot_is_reported_on_a_phone(self):
        script = """async ([name, password, chat]) => {
            const { connect } = await import("./client.js");
            const mara = await connect({ name, password, storage: null });
            await mara.send(chat, "", { type: "shop/map", data: [54.18, 7.89] });
        }"""
        shop = Bot("shop" + "w" * 40)
        chat = shop.group("Orders", self.anna, self.mara)
        order = shop.send(chat, "Shipped", type="shop/order", data={"order": "A-1042"})
        tab = self.log_in(self.anna, chat, self.new_device(**PHONE))
        tab.page.evaluate(script, [self.mara.name, PASSWORD, chat])
        wait_for(tab.texts, ["Shipped", "A message that this app cannot show"])
        place = self.anna.messages(chat)[1]
        self.assertEqual((place["type"], place["data"]), ("shop/map", [54.18, 7.89]))
        expect(tab.page.locator(".bot")).to_be_in_viewport(ratio=0.99)
        tab.messages.first.locator(".text").tap()
        tab.button("More actions").tap()
        labels = ["React", "Reply", "Reply in thread", "Forward", "Select text", "Copy text"]
        labels += ["Copy link", "Show profile", "Report"]
        expect(tab.dialog.locator(".lines")).to_have_text(labels)
        self.examine(tab, "phone-actions")
        tab.button("Report").tap()
        tab.input("Details").fill("Third time today")
        tab.button("Send report").tap()
        expect(tab.dialog).to_have_count(0)
        tab.button("About this chat").tap()
        tab.page.locator(".details").get_by_role("button", name="shop").tap()
        tab.button("Report").tap()
        tab.input("Reason").select_option("Harassment")
        tab.button("Send report").tap()
        expect(tab.page.get_by_role("dialog")).to_have_count(1)
        listed = json.loads(self.cluster.control("reports", "--json").stdout)["reports"]
        reports = {report["reason"]: report for report in listed}
        self.assertEqual(reports["harassment"]["user"], shop.id)
        self.assertEqual(reports["spam"]["text"], "Third time today")
        self.assertEqual(reports["spam"]["entry"]["seq"], order)
