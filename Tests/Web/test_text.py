"""What a user has typed is what others read and copy."""

import os
import random
import re

from browser.check import PHONE, Check
from browser.settings import ROOT
from browser.users import User
from browser.waiting import wait_for
from playwright.sync_api import expect

LITERAL_TEXTS = (ROOT / "Tests/JavaScript/literal-texts.txt").read_text().splitlines()
MARKED_TEXTS = {"*bold*": "bold", "_a b_": "a b", "~~no~~": "no", "`*c*`": "*c*", r"\*d\*": "*d*"}
ARABIC = "مرحبا بكم جميعا في رحلة المنارة التي تبدأ غدا صباحا من الرصيف الرابع عند الميناء القديم"
SELECT = """(texts, [first, last]) => {
    const end = texts.at(last);
    texts.at(first).closest("article").focus();
    getSelection().setBaseAndExtent(texts.at(first), 0, end, end.childNodes.length);
}"""
SHOWS_WORD = """(line, word) => {
    const texts = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
    while (!texts.nextNode().data.includes(word));
    const [range, start] = [new Range(), texts.currentNode.data.indexOf(word)];
    range.setStart(texts.currentNode, start);
    range.setEnd(texts.currentNode, start + word.length);
    const [inner, outer] = [range.getBoundingClientRect(), line.getBoundingClientRect()];
    return inner.left >= outer.left - 1 && inner.right <= outer.right + 1;
}"""


def clipboard(tab):
    text = tab.page.evaluate("navigator.clipboard.readText()")
    return re.sub(r"\d+ \w+ \d{4}, \d\d:\d\d", "TIME", text)


def copy(tab, first, last):
    tab.messages.locator(".text").evaluate_all(SELECT, [first, last])
    tab.press("Control+c")
    return clipboard(tab)


class DrawnText(Check):
    def enter(self, chat):
        device = self.new_device(permissions=["clipboard-read", "clipboard-write"])
        return self.log_in(self.anna, chat, device)

    def test_random_texts_lose_only_marks_that_act(self):
        chance = random.Random(int(os.environ.get("ROOKERY_WEB_SEED", "1")))
        pieces = [*LITERAL_TEXTS, *MARKED_TEXTS, *MARKED_TEXTS]
        chance.shuffle(pieces)
        tab = self.enter(self.chat)
        for words in (pieces[start::8] for start in range(8)):
            typed, shown = " ".join(words), " ".join(MARKED_TEXTS.get(w, w) for w in words)
            tab.write(f"{typed} end")
            tab.expect_newest(f"{shown} end")
            expect(tab.row(self.chat).locator(".preview")).to_contain_text(f"{shown} end")
            self.assertEqual(copy(tab, -1, -1), f"{typed} end")

    def test_a_cut_changes_no_link_and_no_code(self):
        address = f"https://a.example/{'b' * 60}"
        tab = self.enter(self.chat)
        self.mara.send(self.chat, f"`*a* {'word ' * 50}` {'word ' * 343}{address}")
        expect(tab.messages.locator(".text a")).to_have_attribute("href", address)
        expect(tab.row(self.chat)).to_contain_text("*a* word")

    def test_only_real_mentions_are_marked_and_they_show_display_names(self):
        names = ("Jörg Brandt", "Ida Berg", "Ida O'Neill", "İpek")
        joerg, berg, neill, ipek = (User(name, name="member") for name in names)
        group = joerg.group("Choir", self.anna, berg, neill, ipek)
        tab = self.enter(group)
        expect(tab.page.locator(".heading small")).to_contain_text("İpek")
        idle = f"@all @nobody @Ida @{self.mara.name} hello"
        tab.write(idle)
        tab.write("@jörg, @İpek and @Ida O'Neill sing")
        tab.expect_newest("@Jörg Brandt, @İpek and @Ida O'Neill sing")
        tab.expect_all_sent()
        quiet, loud = joerg.messages(group)
        self.assertEqual(quiet.keys() & {"mentions", "mention_all"}, set())
        self.assertCountEqual(loud["mentions"], [joerg.id, neill.id, ipek.id])
        self.assertEqual(tab.texts()[0], idle)
        text = f"@{self.anna.name} and @all, not @{berg.name}"
        joerg.send(group, text, mentions=[self.anna.id], mention_all=True)
        expect(tab.page.locator(".mention.mine")).to_have_text(["@Anna Lindholm", "@all"])
        users = [one.get_attribute("data-user") for one in tab.page.locator(".mention").all()]
        self.assertEqual(users, [joerg.id, ipek.id, neill.id, self.anna.id, None])
        expect(tab.row(group)).to_contain_text("Jörg: @Anna Lindholm and @all")
        self.examine(tab, "mentions")

    def test_a_link_to_a_message_of_this_cluster_jumps(self):
        group = self.mara.group("Choir", self.anna)
        place = f"#/{group}/{self.mara.send(group, 'At nine')}"
        own = f"{self.cluster.url}/{place}"
        self.mara.send(self.chat, f"{own} {own}/thread {self.cluster.url}/other/{place}")
        tab = self.enter(self.chat)
        links = tab.messages.locator(".text a")
        expect(links.last).to_have_attribute("target", "_blank")
        links.first.click()
        expect(tab.page.locator(".highlighted")).to_contain_text("At nine")
        tab.page.go_back()
        links.nth(1).click()
        expect(tab.page.locator(".thread")).to_contain_text("At nine")
        self.assertEqual(len(tab.page.context.pages), 1)

    def test_copied_messages_have_names_times_and_source_texts(self):
        group = self.mara.group("Choir", self.anna)
        texts = ["See https://a.example/b", "*Two*\n1. lines", "`make all`"]
        for sender, text in zip((self.mara, self.mara, self.anna), texts, strict=True):
            self.anna.change(group, "react", sender.send(group, text), emoji="👍", on=True)
        tab = self.enter(group)
        expect(tab.messages).to_have_count(3)
        whole = "Mara Oyelaran, TIME\n{}\n\nMara Oyelaran, TIME\n{}\n\nAnna Lindholm, TIME\n{}"
        self.assertEqual(copy(tab, 0, 2), whole.format(*texts))
        self.assertEqual(copy(tab, 2, 2), "make all")
        for clicks, copied in ((2, "See"), (3, texts[0])):
            tab.messages.first.locator(".text").click(position={"x": 8, "y": 8}, click_count=clicks)
            tab.press("Control+c")
            self.assertEqual(clipboard(tab), copied)
        long = "word " * 4000 + "end"
        self.mara.send(group, long)
        expect(tab.messages).to_have_count(4)
        copy(tab, 2, 3)
        wait_for(lambda: clipboard(tab).endswith(long))

    def test_a_preview_in_another_direction_keeps_its_beginning(self):
        chats = [self.chat, *(self.mara.group(title, self.anna) for title in ("Choir", "Walk"))]
        for chat, text in zip(chats, (ARABIC, ARABIC, f"@jon {ARABIC}"), strict=True):
            self.mara.send(chat, text)
        tab = self.log_in(self.anna)
        for chat in chats:
            preview = tab.row(chat).locator(".preview")
            expect(preview).to_contain_text(ARABIC)
            self.assertTrue(preview.evaluate(SHOWS_WORD, ARABIC.split()[0]))

    def test_up_to_three_emoji_alone_are_large(self):
        large, small = ["👍🏽", "👩‍👩‍👧 🇸🇪 ❤️", "1️⃣"], ["🎉🎉🎉🎉", "Yes 👍", "123", "©"]
        for text in large + small:
            self.mara.send(self.chat, text)
        tab = self.log_in(self.anna, self.chat, self.new_device(**PHONE))
        wait_for(tab.texts, large + small)
        heights = [text.bounding_box()["height"] for text in tab.messages.locator(".text").all()]
        self.assertEqual([height > 40 for height in heights], [True] * 3 + [False] * 4)
