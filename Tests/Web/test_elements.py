"""<rookery-chat> and <rookery-chats> in a page of another origin, under a strict policy."""

import re

from harness.apps import assertion
from playwright.sync_api import expect

from browser.check import Check
from browser.frames import FrameFilter
from browser.settings import ROOT
from browser.users import PASSWORD, User, unused_name
from browser.waiting import wait_for

MANUAL = (ROOT / "Sources/Manual/embedding.md").read_text()
EXAMPLE = re.search(r"```html\n(.*?)```", MANUAL, re.DOTALL)[1]
POLICY = re.search(r"Content-Security-Policy: (.*?)```", MANUAL, re.DOTALL)[1]
RECORD_EVENTS = """window.fired = { open: [], unread: [], error: [] };
    for (const [name, details] of Object.entries(fired)) {
        addEventListener(`rookery-${name}`, ({ detail }) => {
            details.push(name === "error" ? (detail.code ?? detail.message) : detail);
        });
    }"""
MARKUP = '<img src=x onerror="alert(1)"><b>bold</b>'


class Customer(User):
    """A user of the app, who has no password."""

    def __init__(self, cluster, name):
        self.cluster, self.claims = cluster, {"sub": unused_name("customer"), "name": name}
        self.token = None
        session = self.call("POST", "/v1/sessions", assertion=self.assertion())
        self.id, self.token = session["user"], session["token"]

    def assertion(self, **claims):
        secret = (self.cluster.servers.secrets / "app-app").read_bytes().strip()
        return assertion(secret, **self.claims, **claims)


class ElementCheck(Check):
    picture_sources = ""

    def setUp(self):
        super().setUp()
        self.cleo = Customer(self.cluster, "Cleo")
        self.chat = self.mara.group("Order 17", self.cleo)
        self.mara.send(self.chat, "For Cleo only")
        self.device = self.new_device()
        self.device.add_init_script(RECORD_EVENTS)

    def tag(self, name="chat", identifier="one"):
        attributes = f'id="{identifier}" chat="{self.chat}" assertion="{self.cleo.assertion()}"'
        return f"<rookery-{name} {attributes}></rookery-{name}>"

    def visit(self, body, language="en", script=None):
        nodes = " ".join(proxy.origin for proxy in self.cluster.proxies)
        # Only the page's own scripts may need 'self'. The elements must work without it.
        policy = POLICY.replace(" 'self'", "").replace("https://chat.example", nodes)
        policy = policy.replace("wss://chat.example", nodes.replace("http", "ws"))
        policy = policy.replace("img-src", f"img-src {self.picture_sources}")
        if script is None:
            script = f'<script type="module" src="{self.cluster.url}/embed.js"></script>'
        self.cluster.site.pages["/"] = f"""<!doctype html><html lang="{language}">
            <meta http-equiv="Content-Security-Policy" content="{policy}">
            <title>Shop</title>{script}{body}"""
        tab = self.new_tab(self.device, self.cluster.site.origin)
        self.run_script = tab.page.evaluate
        return tab

    def expect_value(self, expression, value):
        wait_for(lambda: self.run_script(expression), value)


class Elements(ElementCheck):
    def test_the_manuals_lines_give_a_chat_in_which_texts_stay_text(self):
        self.assertLessEqual(len(EXAMPLE.splitlines()), 5)
        self.mara.call("PATCH", f"/v1/chats/{self.chat}", title=MARKUP)
        self.mara.call("PATCH", "/v1/users/me", display_name=MARKUP)
        lines = EXAMPLE.replace('"17"', f'"{self.chat}"').replace("eyJ...", self.cleo.assertion())
        tab = self.visit(lines.replace("https://chat.example", self.cluster.url), script="")
        tab.write(MARKUP)
        self.expect_history(tab, ["For Cleo only", MARKUP])
        expect(tab.page.locator(".heading h2")).to_have_text(MARKUP)
        expect(tab.page.locator("img")).to_have_count(0)
        picture = ROOT / "Sources/Manual/web-client.png"
        tab.page.locator("[type=file]").set_input_files(picture)
        expect(tab.page.locator(".uploads .row")).to_be_visible()
        tab.button("Send").click()
        tab.expect_all_sent()
        expect(tab.messages.locator("img")).to_be_visible()
        tab.button("Emoji").click()
        tab.expect_text("Smileys")
        tab.press("Escape")

    def test_the_list_opens_chats_and_counts_and_both_are_accessible(self):
        other = self.anna.group("Order 18", self.cleo)
        self.anna.send(other, MARKUP)
        tab = self.visit(self.tag() + self.tag("chats", "list"))
        self.expect_value("fired.unread.findLast(({ chat }) => !chat)", {"count": 1})
        expect(tab.rows.first).to_contain_text(MARKUP)
        tab.rows.first.click()
        self.expect_value("fired.open.map(({ chat }) => chat)", [other])
        self.run_script("one.chat = fired.open[0].chat")
        tab.expect_newest(MARKUP)
        self.expect_value("fired.unread.findLast(({ chat }) => chat)", {"chat": other, "count": 0})
        self.expect_accessible(tab, "elements")
        tab.picture("screens/elements")
        tab.button("About this chat").click()
        tab.page.locator(".details").get_by_role("button", name="Anna").click()
        expect(tab.page.locator("#one dialog")).to_be_visible()
        self.expect_accessible(tab, "dialog in an element")
        tab.press("Escape")
        expect(tab.button("All")).to_be_hidden()
        self.run_script("list.client.chats.changeSettings(list.chat, { archived: true })")
        tab.button("Archived").click()
        expect(tab.rows).to_have_text([re.compile("Order 17")])

    def test_the_next_user_sees_nothing_of_the_last_one(self):
        tab = self.visit(self.tag() + self.tag("chats", "list"))
        tab.field.fill("For Cleo's draft")
        wait_for(lambda: tab.stored("JSON.stringify(store).includes('For Cleo')"))
        ask = "void (one.assertion = () => new Promise((resolve) => (window.answer = resolve)))"
        self.run_script(ask)
        self.assertFalse(tab.messages.last.is_visible())
        self.run_script("(text) => answer(text)", self.cleo.assertion(jti="renewed"))
        expect(tab.field).to_be_focused()
        self.run_script(ask)
        self.run_script("(text) => answer(text)", Customer(self.cluster, "Dan").assertion())
        self.assertEqual(tab.page.get_by_text("For Cleo").count(), 0)
        tab.expect_text("You are not in this chat")
        self.expect_value("fired.error", ["erased", "not_found"])
        self.assertFalse(tab.stored("JSON.stringify(store).includes('For Cleo')"))

    def test_an_outdated_assertion_does_not_bring_the_last_user_back(self):
        self.mara.send(self.mara.group("Order 18", self.cleo), "Unread")
        tab = self.visit(self.tag("chats") + self.tag("chat", "two") + self.tag("chat", "slow"))
        expect(tab.messages).to_have_count(2)
        self.run_script("""() => {
            (window.kept = two).remove();
            slow.assertion = () => new Promise((resolve) => (window.answer = resolve));
        }""")
        dan = Customer(self.cluster, "Dan")
        give = """(text) => {
            one.assertion = null;
            one.assertion = text;
            return fired.unread.findLast(({ chat }) => !chat);
        }"""
        with self.subTest("the badge"):
            self.assertEqual(self.run_script(give, dan.assertion()), {"count": 0})
        self.expect_value("one.client?.user", dan.id)
        self.run_script("(text) => answer(text)", self.cleo.assertion())
        self.run_script("document.body.append(kept)")
        with self.subTest("after another user's log-in"):
            self.expect_value("[fired.error, one.client?.user]", [["erased"] * 2, dan.id])
        self.run_script("(window.kept = one).remove(), two.logOut()")
        self.run_script("fired.error.length = 0, document.body.append(kept)")
        self.expect_value("[fired.error, Boolean(one.client)]", [["erased"], False])

    def test_without_a_cluster_only_the_stored_user_sees_the_stored_chat(self):
        first = self.visit(self.tag())
        wait_for(lambda: first.texts() and first.stored("Boolean(store.chats?.cursor)"))
        first.page.close()
        self.device.route("**/v1/**", lambda route: route.abort())
        self.device.route("**/icon.svg", lambda route: route.abort())
        self.cluster.set_network(blocks_sockets=True)
        tab = self.visit(f'<rookery-chat id="one" chat="{self.chat}"></rookery-chat>')
        give = "(text) => { one.assertion = text }"
        self.run_script(give, Customer(self.cluster, "Dan").assertion())
        expect(tab.alert).to_contain_text("No server answers")
        self.run_script(give, self.cleo.assertion())
        tab.expect_text("Order 17")
        self.run_script("one.logOut()")
        self.assertEqual(tab.stored("store"), {})

    def test_a_log_out_clears_all_elements_and_tabs_and_removes_the_device(self):
        other = self.visit(self.tag())
        other.expect_newest("For Cleo only")
        tab = self.visit(self.tag() + self.tag("chats", "list"))
        tab.expect_newest("For Cleo only")
        log_out = "window.done = one.logOut(), [one, list].map((e) => e.shadowRoot.textContent)"
        self.assertEqual(self.run_script(log_out), ["", ""])
        self.run_script("document.body.append(one), done")
        expect(other.messages).to_have_count(0)
        self.assertEqual(tab.stored("store"), {})
        wait_for(lambda: len(self.cleo.call("GET", "/v1/devices")["devices"]), 1)
        expect(tab.page.locator(".surface")).to_have_count(0)

    def test_elements_share_a_client_until_five_seconds_after_the_last_has_gone(self):
        self.device.clock.install()
        tab = self.visit(self.tag() + self.tag(identifier="two"))
        expect(tab.messages).to_have_count(2)
        self.assertTrue(self.run_script("(window.client = one.client) === two.client"))
        self.run_script("window.kept = one; one.remove(); two.remove(); document.body.append(kept)")
        expect(tab.messages).to_have_count(1)
        self.device.clock.fast_forward(6000)
        self.assertTrue(self.run_script("kept.client === client && !client.isClosed"))
        self.run_script("kept.remove()")
        self.assertFalse(self.run_script("client.isClosed"))
        self.device.clock.fast_forward(5000)
        wait_for(self.cluster.socket_count, 0)

    def test_a_given_client_stays_open_and_shows_nothing_after_its_log_out(self):
        self.device.clock.install()
        tab = self.visit('<rookery-chat id="one"></rookery-chat>', script="")
        script = """async ([url, name, password, chat]) => {
            window.client = await (await import(`${url}/client.js`)).connect({ name, password });
            window.kept = Object.assign(one, { client, chat });
            await import(`${url}/embed.js`);
        }"""
        self.run_script(script, [self.cluster.url, self.mara.name, PASSWORD, self.chat])
        tab.expect_newest("For Cleo only")
        self.run_script("kept.remove()")
        self.device.clock.fast_forward(6000)
        self.run_script("(chat) => client.sendConfirmed(chat, 'Still open')", self.chat)
        self.run_script("client.logOut().then(() => document.body.append(kept))")
        self.expect_value("fired.error", ["erased"])
        expect(tab.page.get_by_text("Order 17")).to_have_count(0)

    def test_it_takes_colours_and_language_from_the_page_but_no_sizes(self):
        tab = self.visit(self.tag(), language="de")
        bubble = tab.page.locator(".bubble")
        before = bubble.bounding_box()
        style = "font-size: 62.5%; letter-spacing: 3px; color-scheme: dark; --rookery-accent: red"
        self.run_script("(style) => { document.documentElement.style.cssText = style }", style)
        for side in ("width", "height"):
            self.assertEqual(bubble.bounding_box()[side], before[side])
        expect(tab.button("Senden")).to_have_css("background-color", "rgb(255, 0, 0)")
        expect(bubble).to_have_css("background-color", "rgb(29, 37, 34)")
        tab.page.locator(".heading").click()
        expect(tab.page.locator(".details")).to_be_visible()
        expect(bubble).to_be_visible()
        self.run_script("one.style.width = '360px'")
        expect(bubble).to_be_hidden()

    def test_it_leaves_the_page_its_keys_focus_title_history_and_scrolling(self):
        self.mara.send(self.chat, "See above", reply_to=self.mara.messages(self.chat)[0]["seq"])
        tab = self.visit(f'<input id="own" autofocus>{"<br>" * 12}{self.tag()}{"<br>" * 80}')
        state = "[document.title, location.href, history.length, history.state, scrollY]"
        before = self.run_script(state)
        tab.expect_newest("See above")
        expect(tab.page.locator("#own")).to_be_focused()
        self.run_script("keys = []; void (onkeydown = onkeyup = ({ key }) => keys.push(key))")
        tab.field.press_sequentially("s/?\n")
        tab.page.locator("a.quote").click()
        expect(tab.page.locator(".highlighted")).to_be_visible()
        tab.button("About this chat").click()
        tab.press("Escape")
        expect(tab.page.locator(".details")).to_be_hidden()
        self.assertEqual(self.run_script("keys"), [])
        self.assertEqual(self.run_script(state), ["Shop", *before[1:]])
        self.assertEqual(self.run_script("navigator.serviceWorker.getRegistrations()"), [])

    def test_its_menus_and_scrolling_do_not_trap_the_page(self):
        self.cleo.send(self.chat, "Line\n" * 50)
        other = self.mara.group("Order 18", self.cleo)
        self.mara.send(other, "Packed")
        tab = self.visit(f'{self.tag()}<dialog id="modal"></dialog>{"<br>" * 80}')
        expect(tab.messages).to_have_count(2)
        tab.page.mouse.move(500, 250)
        wait_for(lambda: tab.page.mouse.wheel(0, 200) or self.run_script("scrollY > 0"))
        for change in (f"one.chat = '{other}'", "one.hidden = true"):
            tab.messages.last.press("m")
            expect(tab.dialog).to_be_visible()
            self.run_script(change)
            expect(tab.page.locator("#one dialog")).to_have_count(0)
        self.run_script("one.hidden = false; one.style.width = '400px'")
        self.run_script("modal.append(one); modal.showModal()")
        tab.button("About this chat").click()
        tab.page.locator(".details").press("Escape")
        expect(tab.page.locator(".details")).to_be_hidden()
        self.assertTrue(self.run_script("modal.open"))

    def test_a_chat_reads_and_a_list_is_in_front_only_while_in_view(self):
        def fronts():
            self.run_script("one.client.call('GET', '/v1/users/me')")
            return [frame["front"] for frame in sent if "front" in frame][-1:]

        sent = []
        FrameFilter(self.device).outgoing = lambda frame: sent.append(frame) or frame
        self.device.clock.install()
        tab = self.visit("<br>" * 35 + self.tag() + "<br>" * 50 + self.tag("chats", "list"))
        expect(tab.messages).to_have_count(1)
        self.device.clock.run_for(3000)
        self.assertEqual((fronts(), self.cleo.row(self.chat)["unread"]), ([], 1))
        tab.field.scroll_into_view_if_needed()
        wait_for(lambda: (fronts(), self.cleo.row(self.chat).get("unread", 0)), ([], 0))
        self.run_script("list.scrollIntoView()")
        wait_for(fronts, [True])
        self.run_script("list.style.visibility = 'hidden'")
        wait_for(fronts, [False])

    def test_wrong_values_are_reported_and_the_right_ones_work_afterwards(self):
        tab = self.visit(self.tag())
        tab.expect_newest("For Cleo only")
        late = Customer(self.cluster, "Late").assertion(exp=1)
        for script, words in [
            ("one.chat = '../users/me'", '"chat" must be'),
            ("one.assertion = 'damaged'", '"assertion" must be'),
            ("one.assertion = () => Promise.reject('No session')", "No session"),
            (f"one.assertion = '{late}'", "could not log you in"),
            ("one.client = Promise.resolve()", '"client" must be'),
        ]:
            self.run_script(f"void ({script})")
            expect(tab.alert).to_contain_text(words)
        self.assertIn("wrong_credentials", self.run_script("fired.error"))
        # Mistakes in the page's code also appear in the console.
        self.errors[:] = [text for text in self.errors if not re.search("must be|No sess", text)]
        right = {"client": None, "chat": self.chat, "assertion": self.cleo.assertion()}
        self.run_script("(right) => void Object.assign(one, right)", right)
        tab.expect_newest("For Cleo only")
