"""Window sizes, long lists and long chats."""

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.users import PASSWORD, busy_user, in_parallel
from browser.waiting import wait_for

# The last one is 1280 x 800 at a zoom of 400 %.
WINDOWS = [(360, 640), (390, 844), (768, 1024), (1280, 800), (1920, 1080), (320, 200)]
ROWS_MAXIMUM = 200
MEMORY_MEGABYTES_MAXIMUM = 60

SCROLL_TO_PREVIOUS_PAGE = """async () => {
    const oldest = () => document.querySelector("article .text");
    const anchor = oldest();
    document.querySelector(".scroller").scrollTop = 0;
    const { top } = anchor.getBoundingClientRect();
    const deadline = Date.now() + 60_000;
    while (oldest() === anchor && Date.now() < deadline) await new Promise(requestAnimationFrame);
    return anchor.getBoundingClientRect().top - top;
}"""

# A resize observer runs after the frame's other callbacks, and before the browser paints.
COUNT_FIRST_ROWS = """
window.firstRowsCount = new Promise((resolve) => new MutationObserver(() => {
    const list = document.querySelector(".chats ul:has(li)");
    if (list) new ResizeObserver(() => resolve(list.children.length)).observe(list);
}).observe(document, { childList: true, subtree: true }));
"""


class Layout(Check):
    def expect_few_rows(self, tab):
        self.assertLessEqual(tab.page.locator(".entry, .chats li").count(), ROWS_MAXIMUM)

    def expect_visible_in_all_windows(self, tab, chat, count):
        for width, height in WINDOWS:
            tab.go("")
            tab.page.set_viewport_size({"width": width, "height": height})
            tab.open(chat)
            expect(tab.field).to_be_in_viewport(ratio=0.99)
            if count:
                tab.expect_newest(f"Message {count}")
            else:
                tab.expect_text("Say hello to Mara")
            tab.picture(f"windows/{width}x{height}-{count}")

    def test_field_and_newest_message_are_visible(self):
        chats = {0: self.chat}
        for count in (1, 20):
            chats[count] = self.mara.group(f"Chat of {count}", self.anna)
            self.mara.send_numbered(chats[count], count)
        tab = self.log_in(self.anna)
        for count, chat in chats.items():
            self.expect_visible_in_all_windows(tab, chat, count)
        user, chat = busy_user()
        self.expect_visible_in_all_windows(self.log_in(user), chat, 3000)

    def test_a_phone_shows_one_screen_at_a_time(self):
        self.mara.send_numbered(self.chat, 30)
        tab = self.log_in(self.anna, device=self.new_device(**PHONE))
        tab.row(self.chat).tap()
        expect(tab.row(self.chat)).to_be_hidden()
        tab.button("To the newest message").tap()
        tab.expect_newest("Message 30")
        # The keyboard opens, and Enter breaks the line.
        tab.page.set_viewport_size({"width": 390, "height": 480})
        tab.write("one")
        tab.type("two")
        tab.expect_newest("Message 30")
        tab.button("Send").tap()
        wait_for(lambda: self.mara.texts(self.chat)[-1], "one\ntwo")
        tab.page.go_back()
        expect(tab.row(self.chat)).to_be_visible()
        for control in tab.page.locator("button:visible, a:visible, input:visible").all():
            self.assertGreaterEqual(control.bounding_box()["height"], 44)

    def test_500_direct_chats_and_300_groups_are_listed(self):
        tab = self.log_in(busy_user()[0])
        expect(tab.page.locator(".chats li").first).to_have_attribute("aria-setsize", "800")
        names = set()
        for top in range(0, 800 * 65, 1200):
            tab.page.locator(".chats").evaluate("(list, top) => { list.scrollTop = top }", top)
            tab.next_frame()
            names.update(tab.rows.locator(".name").all_text_contents())
        people = {f"Person {number}" for number in range(500)}
        groups = {f"Group {number}" for number in range(299)}
        self.assertEqual(names, people | groups | {"Long story"})
        self.expect_few_rows(tab)
        tab.button("Groups").click()
        expect(tab.page.locator(".chats li").first).to_have_attribute("aria-setsize", "300")

    def test_the_first_frame_has_only_the_rows_that_fill_the_window(self):
        tab = self.log_in(busy_user()[0])
        tab.wait_until_installed()
        # News from the server would draw the list again.
        self.set_offline(tab, True)
        tab.page.add_init_script(COUNT_FIRST_ROWS)
        tab.page.reload()
        expect(tab.rows.first).to_be_visible()
        count = tab.page.evaluate("firstRowsCount")
        row_height = tab.rows.first.bounding_box()["height"]
        self.assertAlmostEqual(count, tab.page.viewport_size["height"] / row_height, delta=1)
        wait_for(lambda: tab.rows.count() > count)

    def test_a_list_that_was_empty_gets_its_rows_beyond_the_window(self):
        for number in range(17):
            self.anna.group(f"Group {number}", self.mara)
        tab = self.log_in(self.anna)
        expect(tab.rows).to_have_count(18)
        self.set_offline(tab, True)
        expect(tab.connection_line).to_be_visible()
        tab.button("Unread").click()
        expect(tab.rows).to_have_count(0)
        tab.button("All").click()
        # The list's timer would also draw them, but only after a minute.
        for _ in range(3):
            tab.next_frame()
        self.assertEqual(tab.rows.count(), 18)

    def test_scrolling_through_3000_messages_keeps_the_place(self):
        tab = self.log_in(*busy_user())
        seen = set(tab.texts())
        while "Message 1" not in seen:
            self.assertAlmostEqual(tab.page.evaluate(SCROLL_TO_PREVIOUS_PAGE), 0, delta=1)
            texts = tab.texts()
            self.assertNotIn(texts[0], seen)
            seen.update(texts)
            self.expect_few_rows(tab)
        self.assertEqual(len(seen), 3000)
        tab.page.locator(".scroller").evaluate("(log) => { log.scrollTop = 0 }")
        tab.expect_text("The beginning")
        tab.button("To the newest message").click()
        tab.expect_newest("Message 3000")

    def test_a_link_opens_a_chat_at_its_message(self):
        user, chat = busy_user()
        tab = self.log_in(user, chat)
        for number in (1500, 20, 2900):
            tab.go(f"{chat}/{number + 1}")
            expect(tab.page.locator(".highlighted .text")).to_have_text(f"Message {number}")
            expect(tab.page.locator(".highlighted")).to_be_in_viewport()
        tab.page.reload()
        expect(tab.page.locator(".highlighted")).to_be_in_viewport()

        def scroll_down():
            tab.page.locator(".scroller").evaluate("(log) => { log.scrollTop += 500 }")
            return tab.texts()[-1]

        wait_for(scroll_down, "Message 3000")

    def test_a_jump_holds_although_the_page_of_an_earlier_one_is_on_its_way(self):
        user, chat = busy_user()
        jump_twice = """async ([name, password, chat]) => {
            const { connect } = await import("./client.js");
            const client = await connect({ name, password, storage: null });
            await client.chats.refresh(chat);
            const timeline = client.open(chat);
            await timeline.jump();
            const send = WebSocket.prototype.send;
            await new Promise((resolve) => {
                WebSocket.prototype.send = function (text) {
                    send.call(this, text);
                    if (JSON.parse(text).at === 1500) resolve(timeline.jump(20));
                };
                timeline.jump(1500);
            });
            return timeline.entries.map(({ seq }) => seq);
        }"""
        tab = self.log_in(self.anna)
        self.assertIn(20, tab.page.evaluate(jump_twice, [user.name, PASSWORD, chat]))

    def test_new_messages_do_not_move_what_the_user_reads(self):
        self.mara.send_numbered(self.chat, 35)
        tab = self.log_in(self.anna, self.chat)
        wait_for(lambda: self.anna.row(self.chat)["unread"], 0)
        tab.messages.first.scroll_into_view_if_needed()
        expect(tab.button("To the newest message")).to_be_visible()
        place = tab.messages.first.bounding_box()
        self.mara.send_numbered(self.chat, 200)
        expect(tab.button("To the newest message")).to_have_text("99+")
        self.assertEqual(tab.messages.first.bounding_box(), place)
        tab.write("Here I am")
        tab.expect_newest("Here I am")

    def test_memory_and_store_stay_small_after_10000_messages(self):
        user, _ = busy_user()
        chat = self.mara.group("Flood", user)
        self.addCleanup(user.call, "DELETE", f"/v1/chats/{chat}/members/{user.id}")
        tab = self.log_in(user, chat)
        # The page catches up after each batch. A node disconnects a client that is far behind, and
        # the page would then stay at the first unread message.
        for end in range(500, 10_001, 500):
            numbers = range(end - 499, end)
            in_parallel(lambda number: self.mara.send(chat, f"Wave {number}"), numbers)
            self.mara.send(chat, f"Wave {end}")
            tab.expect_newest(f"Wave {end}")
        self.expect_few_rows(tab)
        self.assertLessEqual(tab.stored(f"store['entries/{chat}'].length"), 200)
        tab.devtools("HeapProfiler.collectGarbage")
        heap = tab.devtools("Runtime.getHeapUsage")
        megabytes = (heap["usedSize"] + heap.get("embedderHeapUsedSize", 0)) / 1e6
        print(f"{megabytes:.1f} MB", end=" ", flush=True)
        self.assertLess(megabytes, MEMORY_MEGABYTES_MAXIMUM)
