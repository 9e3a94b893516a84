"""An element in the layouts of real pages, with an app's own cards, texts and switches.

Each check uses one page for several cases, because loading it takes most of the time.
"""

from playwright.sync_api import expect

from browser.settings import ROOT
from browser.users import Bot
from browser.waiting import wait_for
from test_elements import MARKUP, Customer, ElementCheck

SET_BODY = "(markup) => { fired.error.length = 0; document.body.innerHTML = markup }"
FAIL_ONCE = """(text) => {
    let calls = 0;
    one.assertion = async () => (calls++ ? text : Promise.reject(new Error("Bad gateway")));
}"""
RENDER = """() => {
    window.rendered = [];
    one.render = ({ text, data }) => {
        rendered.push(text);
        if (text === "Throws") throw new Error("broken");
        if (text === "No node") return "<b>markup</b>";
        const card = Object.assign(document.createElement("input"), { name: data.name });
        return card;
    };
}"""
OFFER_FILE = """(field) => {
    const files = new DataTransfer();
    files.items.add(new File(["Pier 4"], "a.txt"));
    field.dispatchEvent(new ClipboardEvent("paste", { clipboardData: files }));
    field.dispatchEvent(new DragEvent("drop", { dataTransfer: files, bubbles: true }));
}"""
SET_TEXTS = """async ([language, table]) =>
    (await import(document.scripts[0].src)).setTexts(language, table)"""


def warnings_of(tab):
    texts = []
    tab.page.on("console", lambda line: line.type == "warning" and texts.append(line.text))
    return texts


class Embedding(ElementCheck):
    picture_sources = "https:"

    def set_attribute(self, name, value=""):
        self.run_script("([name, value]) => one.setAttribute(name, value)", [name, value])

    def unread(self):
        """The count after the time in which the element would have read what it shows."""
        self.tabs[-1].next_frame()
        self.device.clock.run_for(2500)
        return self.run_script("one.client.chats.get(one.chat).unread ?? 0")

    def test_a_log_out_is_final_and_a_closed_client_is_none(self):
        def give(customer, jti):
            self.run_script("(text) => { one.assertion = text }", customer.assertion(jti=jti))
            self.expect_value("one.client?.user", customer.id)

        def expect_refusal():
            self.expect_value("[fired.error, Boolean(one.client)]", [["erased"], False])

        dan, markup = Customer(self.cluster, "Dan"), self.tag()
        tab = self.visit(markup)
        tab.expect_newest("For Cleo only")
        with self.subTest("closing"):
            self.run_script("one.client.close(), document.body.append(one)")
            self.expect_value("[fired.error, one.client?.isOnline]", [[], True])
        self.run_script("one.logOut()")
        with self.subTest("restored markup"):
            self.run_script(SET_BODY, markup)
            expect_refusal()
        with self.subTest("the same page again"):
            tab.page.reload()
            expect_refusal()
        second = self.cleo.assertion(jti="second")
        with self.subTest("a function that fails once"):
            self.run_script(FAIL_ONCE, second)
            expect(tab.alert).to_contain_text("Bad gateway")
            tab.expect_newest("For Cleo only")
        self.errors[:] = [text for text in self.errors if "Bad gateway" not in text]
        give(self.cleo, "third")
        with self.subTest("recent emoji"):
            self.device.route("**/emoji.json", lambda route: route.fulfill(json={"groups": []}))
            tab.button("Emoji").click()
            tab.button("🎉").click()
            self.run_script("(chat) => { one.chat = chat }", self.mara.group("Order 18", dan))
            give(dan, "first")
            tab.button("Emoji").click()
            expect(tab.page.locator(".symbols button").first).to_have_text("😀")
        with self.subTest("after a change of user"):
            self.run_script(SET_BODY, f'<rookery-chat id="one" assertion="{second}">')
            expect_refusal()
        with self.subTest("a function may return a cached assertion"):
            self.run_script("(text) => { one.assertion = () => text }", second)
            self.expect_value("one.client?.user", self.cleo.id)
        self.assertNotIn(second.split(".")[2], self.run_script("JSON.stringify(localStorage)"))

    def test_it_fits_hidden_narrow_and_floating_boxes(self):
        def lay_out(box, element=""):
            script = "(styles) => { [box.style.cssText, one.style.cssText] = styles }"
            self.run_script(script, [box, element])
            return self.run_script("one.offsetWidth")

        self.mara.send_numbered(self.chat, 30)
        self.device.clock.install()
        tab = self.visit(f'<div id="box" hidden><div>{self.tag()}</div></div>')
        expect(tab.messages).to_have_count(31)
        with self.subTest("loaded hidden"):
            self.assertEqual(self.unread(), 31)
            # Floating chats often open with such an animation.
            self.run_script("box.hidden = false; box.style.scale = 0")
            self.assertEqual(self.unread(), 31)
            lay_out("")
            expect(tab.messages.first).to_be_in_viewport()
            wait_for(lambda: self.unread() in range(15, 31))
        tab.write("Seen")
        tab.expect_all_sent()
        wait_for(self.unread, 0)
        for styles in [("", "width: 0"), ("width: 0; overflow: hidden", "width: 360px")]:
            with self.subTest("no area", styles=styles):
                lay_out(*styles)
                before = self.unread()
                self.mara.send(self.chat, f"Unseen {before}")
                expect(tab.messages.last).to_contain_text(f"Unseen {before}")
                self.assertEqual(self.unread(), before + 1)
        corner = "position: fixed; right: 0; bottom: 0"
        with self.subTest("no given width"):
            boxes = ["display: flex", "display: flex; width: 300px", corner]
            self.assertEqual([lay_out(box) for box in boxes], [360, 300, 360])
        with self.subTest("a CSS reset"):
            lay_out("", "all: unset")
            self.run_script("one.parentNode.append(one)")
            expect(tab.page.locator(".pane")).to_have_css("height", "480px")
        with self.subTest("a redraw does not scroll the page"):
            lay_out("margin-top: 2000px")
            tab.field.focus()
            self.run_script("scrollTo(0, 0)")
            self.set_attribute("hide", "voice")
            self.assertEqual(self.run_script("scrollY"), 0)
        lay_out(f"{corner}; zoom: 1.1", "width: 360px")
        self.run_script("keys = []; void (onkeydown = onkeyup = ({ type }) => keys.push(type))")
        tab.field.press("Escape")
        self.set_attribute("pass-escape")
        with self.subTest("the emoji open at their button"):
            button = tab.button("Emoji").bounding_box()
            tab.button("Emoji").click()
            box = tab.dialog.bounding_box()
            self.assertTrue(box["x"] < button["x"] < box["x"] + box["width"], (box, button))
            self.assertAlmostEqual(box["y"] + box["height"], button["y"], delta=12)
        with self.subTest("only an unused Esc bubbles"):
            tab.press("Escape")
            tab.messages.last.press("Escape")
            tab.messages.last.press("r")
            tab.field.press("Escape")
            self.assertEqual(self.run_script("keys"), [])
            tab.field.press("Escape")
            self.assertEqual(self.run_script("keys"), ["keydown", "keyup"])

    def test_a_card_lasts_as_long_as_its_content(self):
        def send(text, **data):
            return self.cleo.send(self.chat, text, type="shop/form", data=data)

        def expect_cards(*names):
            self.expect_value("[...one.children].map(({ name }) => name)", list(names))

        form, _, _ = send("Form", name="first"), send("Throws"), send("No node")
        self.device.clock.install()
        tab = self.visit(self.tag())
        tab.expect_newest("No node")
        self.run_script(RENDER)
        expect_cards("first")
        shown = tab.messages.locator(".text:visible")
        expect(shown).to_have_text(["For Cleo only", "Throws", "No node"])
        card = tab.page.locator("[name=first]")
        self.run_script("document.body.style.setProperty('--accent', 'red')")
        expect(card).to_have_css("--accent", "red")
        self.run_script("keys = []; void (onkeydown = ({ key }) => keys.push(key))")
        keys = ["e", "m", "Backspace", "Home", "r", "Escape"]
        card.focus()
        for key in keys:
            tab.press(key)
        self.mara.change(self.chat, "react", form, emoji="👍", on=True)
        expect(tab.page.locator(".reaction")).to_be_visible()
        expect(card).to_have_value("re")
        expect(card).to_be_focused()
        self.assertEqual(self.run_script("[keys, rendered]"), [keys, ["Form", "Throws", "No node"]])

        self.cleo.change(self.chat, "edit", form, text="Form", data={"name": "edited"})
        preview = send("Long " * 2000, name="fetched", rest="x" * 8000)
        expect_cards("edited", "fetched")
        expect(tab.page.locator(".scroller")).to_be_focused()
        self.cleo.change(self.chat, "delete", preview)
        expect_cards("edited")
        self.mara.call("PATCH", f"/v1/chats/{self.chat}", expire_s=3600)
        send("Brief", name="expiring")
        expect_cards("edited", "expiring")
        self.run_script("one.chat = ''")
        expect_cards()
        self.set_attribute("chat", self.chat)
        expect_cards("edited", "expiring")
        markup = self.run_script("one.outerHTML")
        self.set_offline(tab, True)
        self.device.clock.fast_forward(3_700_000)
        expect_cards("edited")
        self.assertEqual(self.run_script("one.logOut(), one.children.length"), 0)
        self.run_script(SET_BODY, markup)
        expect_cards()

    def test_cards_that_grow_late_do_not_move_the_view(self):
        for _ in range(4):
            self.mara.send(self.chat, "Card", type="shop/form")
        tab = self.visit(self.tag())
        expect(tab.messages).to_have_count(5)
        self.run_script("""() => {
            one.render = () => document.createElement("div");
            for (const card of one.children) card.style.height = "300px";
        }""")
        tab.next_frame()
        with self.subTest("the first unread message"):
            expect(tab.messages.first).to_be_in_viewport()
        tab.page.locator(".scroller").evaluate("(node) => (node.scrollTop = 700)")
        tab.next_frame()
        before = tab.messages.last.bounding_box()
        self.run_script("one.firstChild.style.height = '500px'")
        tab.next_frame()
        self.assertEqual(tab.messages.last.bounding_box(), before)

    def test_the_page_chooses_features_pictures_colours_and_texts(self):
        tab = self.visit(self.tag())
        tab.field.fill("A draft")
        for case in (self.hide_features, self.load_pictures, self.tint, self.change_texts):
            with self.subTest(case.__name__):
                case(tab)
        expect(tab.field).to_have_value("A draft")

    def hide_features(self, tab):
        warnings = warnings_of(tab)
        self.mara.change(self.chat, "react", self.mara.send(self.chat, "Hi"), emoji="👍", on=True)
        self.set_attribute("hide", "leave files voice emoji reactions threads forward links typo")
        expect(tab.page.locator(".composer button:visible")).to_have_count(1)
        expect(tab.page.locator(".reaction")).to_be_disabled()
        tab.field.evaluate(OFFER_FILE)
        for key in "+tfl":
            tab.messages.last.press(key)
        self.assertEqual(tab.page.locator("dialog, .thread, .toast, .uploads").count(), 0)
        tab.press("m")
        rows = ["Reply", "Copy text", "Show profile", "Report"]
        expect(tab.dialog.locator(".sheet button")).to_contain_text(rows)
        expect(tab.dialog.locator(".sheet button")).to_have_count(len(rows))
        tab.press("Escape")
        tab.button("About this chat").click()
        expect(tab.button("Clear history")).to_be_attached()
        expect(tab.button("Leave group")).to_have_count(0)
        self.set_attribute("hide", "details typo")
        tab.page.locator(".heading").click()
        expect(tab.page.locator(".details:visible, header button:visible")).to_have_count(0)
        tab.field.evaluate(OFFER_FILE)
        expect(tab.page.locator(".uploads .row")).to_have_count(2)
        self.set_attribute("hide", "header")
        expect(tab.page.locator(".heading")).to_be_hidden()
        self.assertEqual(warnings, ['Rookery: the attribute "hide" cannot have "typo"'])

    def load_pictures(self, tab):
        def serve(route):
            requests.add((route.request.url, route.request.headers.get("referer") or None))
            route.fulfill(path=ROOT / "Sources/Manual/web-client.png")

        requests, listed = set(), "https://pictures.example/a.png"
        self.device.route("https://*/*.png", serve)
        app = Bot("app", "--may", "users,members")
        for avatar in ("https://pictures.example.test/a.png", listed):
            user = app.call("POST", "/v1/users", external=f"{self.chat} {avatar}", avatar=avatar)
            self.mara.call("PUT", f"/v1/chats/{self.chat}/members/{user['user']}", role="member")
            app.accept_for(user["user"], self.chat)
        self.set_attribute("hide")
        self.set_attribute("pictures", "https://pictures.example")
        tab.button("About this chat").click()
        expect(tab.page.locator(".details .row .avatar")).to_have_count(4)
        expect(tab.page.locator(".avatar img")).to_have_attribute("src", listed)
        wait_for(lambda: tab.next_frame() or requests, {(listed, None)})

    def tint(self, tab):
        self.cleo.send(self.chat, "Mine")
        bubble = tab.page.locator(".own .bubble")
        self.run_script("one.style.setProperty('--rookery-accent', 'blue')")
        expect(bubble).to_have_css("background-color", "rgb(207, 234, 223)")
        self.run_script("one.style.setProperty('--rookery-tint', 'blue')")
        expect(bubble).to_have_css("background-color", "color(srgb 0.78 0.78 1)")

    def change_texts(self, tab):
        warnings = warnings_of(tab)
        tab.field.focus()
        self.run_script("document.documentElement.lang = 'ar'")
        expect(tab.page.locator(".surface")).to_have_attribute("dir", "rtl")
        self.run_script("document.documentElement.lang = 'de-CH'")
        expect(tab.button("Senden")).to_be_visible()
        expect(tab.page.locator(".delivery")).to_have_attribute("aria-label", "gesendet")
        expect(tab.field).to_be_focused()
        texts = {"The beginning, {date}": MARKUP, "Send": "An {name}", "Emoji": 7, "Sned": ""}
        self.run_script(SET_TEXTS, ["de-CH", {"texts": texts}])
        self.run_script(SET_TEXTS, ["de-AT", {"texts": {"Send": "Abschicken"}}])
        expect(tab.page.locator(".edge")).to_have_text(MARKUP)
        expect(tab.button("Send")).to_be_visible()
        expect(tab.button("Über diesen Chat")).to_be_visible()
        self.assertEqual([text.split('"')[1] for text in warnings], ["Send", "Emoji", "Sned"])
        for arguments in (["", {}], ["fr", None], ["fr", {"texts": []}]):
            with self.assertRaisesRegex(Exception, "TypeError: setTexts"):
                self.run_script(SET_TEXTS, arguments)
