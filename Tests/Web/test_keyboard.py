"""The client by keyboard alone, and as screen readers get it."""

import os
import re
from pathlib import Path

from playwright.sync_api import expect

from browser.check import Check
from browser.users import PASSWORD
from browser.waiting import wait_for

KEPT_TREE = Path(__file__).with_name("accessibility-tree.txt")
UNLISTED_ROLES = {"generic", "none", "paragraph", "time", "sectionheader"}


def accessibility_tree(tab):
    """The roles and names that the browser reports, without times of day and plain text."""
    nodes = tab.devtools("Accessibility.getFullAXTree")["nodes"]
    by_id = {node["nodeId"]: node for node in nodes}

    def lines(node, depth):
        role = node["role"]["value"]
        is_listed = not node["ignored"] and role.islower() and role not in UNLISTED_ROLES
        if is_listed:
            yield f"{'  ' * depth}{role} {node['name']['value']}".rstrip() + "\n"
        for child in node["childIds"]:
            if child in by_id:
                yield from lines(by_id[child], depth + is_listed)

    return re.sub(r"\d\d:\d\d|Yesterday", "TIME", "".join(lines(nodes[0], 0)))


class Keyboard(Check):
    def activate(self, tab, name, key="Tab"):
        """Presses `key` until the button has the focus, and then Enter."""
        for _ in range(30):
            if tab.button(name).evaluate("(button) => button === document.activeElement"):
                return tab.press("Enter")
            tab.press(key)
        self.fail(f"{key} does not reach {name}")

    def test_log_in_find_write_reply_and_leave_by_keyboard(self):
        chat = self.mara.group("Lighthouse walk", self.anna)
        question = self.mara.send(chat, "Who has the map?")
        tab = self.new_tab()
        expect(tab.input("Name")).to_be_focused()
        tab.type(self.anna.name)
        tab.press("Tab")
        tab.type(f"{PASSWORD}\n")
        expect(tab.rows).to_have_count(2)
        tab.press("Control+k")
        tab.type("lighth")
        expect(tab.page.locator(".results a")).to_have_count(1)
        tab.press("Enter")
        tab.type("One")
        tab.press("Shift+Enter")
        tab.type("moment\n")
        wait_for(tab.texts, ["Who has the map?", "One\nmoment"])
        for key in ("Shift+Tab", "ArrowUp", "r"):
            tab.press(key)
        tab.type("I do\n")
        wait_for(lambda: self.mara.messages(chat)[-1].get("reply_to"), question)
        expect(tab.page.locator("article[tabindex='0']")).to_have_count(1)
        self.activate(tab, "About this chat", "Shift+Tab")
        self.activate(tab, "Leave group")
        self.activate(tab, "Leave group")
        expect(tab.rows).to_have_count(1)
        tab.expect_text("Choose a chat")
        tab.press("?")
        expect(tab.dialog).to_have_accessible_name("Keyboard shortcuts")

    def test_keys_move_between_chats(self):
        self.mara.send(self.chat, "Unread")
        for title in ("Second", "First"):
            self.mara.group(title, self.anna)
        tab = self.log_in(self.anna)
        for keys, title in [
            (["Alt+ArrowDown"], "First"),
            (["Alt+Shift+ArrowDown"], "Mara Oyelaran"),
            (["Alt+ArrowUp"], "Second"),
            (["Escape", "ArrowUp", "Enter"], "First"),
        ]:
            for key in keys:
                tab.press(key)
            expect(tab.input(f"Message {title}")).to_be_focused()

    def test_the_accessibility_tree_is_the_kept_one(self):
        question = self.mara.send(self.chat, "Who has the map?")
        self.anna.send(self.chat, "I do", reply_to=question, seen=question)
        tab = self.log_in(self.anna, device=self.new_device(full_browser=True))
        tab.page.mouse.move(0, 0)
        tab.open(self.chat)
        expect(tab.page.locator(".quote")).to_contain_text("Who has the map?")
        expect(tab.button("Notify me")).to_be_visible()
        if "REWRITE" in os.environ:
            KEPT_TREE.write_text(accessibility_tree(tab))
        self.assertEqual(accessibility_tree(tab), KEPT_TREE.read_text())
