"""The code of the shop tutorial and of the manual's examples for React, as the pages have it."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.cluster import Cluster
from browser.photos import with_palette
from browser.settings import ROOT, RUNS_AXE

sys.path.append(str(ROOT / "Tests/Manual"))

from harness.nodes import free_ports
from manual import PAGES, follow, section

REACT_FILES = [
    pathlib.Path(f"/usr/share/nodejs/{name}/umd/{name}.development.js")
    for name in ("react", "react-dom")
]
REACT_APP = """
    import { OrderChat } from "/order-chat.js";
    import { useChats, useTimeline } from "/hooks.js";

    const { createElement: h, StrictMode } = React;
    const assertion = async () => (await fetch("/assertion")).text();
    const { connect } = await import(new URL("client.js", document.scripts[0].src));
    const client = await connect({ assertion, storage: null });

    function Order({ chat }) {
      const { entries, unsent } = useTimeline(client, chat);
      const texts = [...entries.map(({ text }) => text), ...unsent.map(({ error }) => error?.code)];
      const own = h("p", { className: "own-view" }, texts.filter(Boolean).join());
      return h("div", null, own, h(OrderChat, { chat, assertion }));
    }
    function Orders() {
      const rows = useChats(client).toSorted((a, b) => a.title.localeCompare(b.title));
      return rows.map(({ chat }) => h(Order, { key: chat, chat }));
    }
    document.body.replaceChildren(document.createElement("div"));
    ReactDOM.createRoot(document.body.firstChild).render(h(StrictMode, null, h(Orders)));
    window.client = client;
"""
FORGE_CARD = """({ client, chat }) =>
    client.sendConfirmed(chat, "Forged", { type: "shop/shipped", data: { item: "Gold" } })"""


def open_order(order, *tabs):
    for tab in tabs:
        tab.button(f"Chat {order}").click()


def first_example(text):
    return re.search(r"```\w+\n(.*?)```", text, re.DOTALL)[1]


def with_global_react(module):
    return re.sub(r'import (.*) from "react";', r"const \1 = React;", module)


def write(chat, text):
    chat.get_by_role("textbox").fill(text)
    chat.get_by_role("textbox").press("Enter")


def texts(chat):
    return chat.locator("[role=log] article .text")


@unittest.skipUnless(shutil.which("node") and shutil.which("curl"), "needs node and curl")
class Shop(Check):
    def setUp(self):
        self.tabs, self.errors = [], []
        port = next(free_ports())
        self.origin = f"http://127.0.0.1:{port}"
        self.tutorial = (PAGES / "shop.md").read_text().replace("8090", str(port))
        members = re.sub(r"(\w+): ", r'"\1": ', first_example(self.tutorial)).rstrip(",\n")
        settings = json.loads(f"{{{members}}}")
        accounts = {"openRegistration": False} | settings.pop("accounts")
        self.cluster = Cluster("shop", size=3, **accounts, **settings)
        self.addCleanup(self.cluster.kill)
        servers, proxies = self.cluster.servers, self.cluster.proxies
        address = re.compile(r"http://127\.0\.0\.1:808([123])\b")
        follow(address.sub(lambda node: proxies[int(node[1]) - 1].url, self.tutorial), servers)
        shop = self.enterContext(subprocess.Popen(
            ["node", "shop/server.mjs"], cwd=servers.folder, stdout=subprocess.PIPE,
            env=os.environ | {"SECRETS": str(servers.secrets)},
        ))
        self.addCleanup(shop.kill)
        self.assertEqual(shop.stdout.readline(), b"ready\n")

    def visit(self, person, device=None):
        tab = self.new_tab(device, f"{self.origin}/login/{person}")
        return tab, tab.page.locator("rookery-chat")

    def test_the_shop_works_from_the_key_to_the_log_out(self):
        anna, annas = self.visit("anna")
        sam, sams = self.visit("sam")
        open_order("A-2", anna)
        write(annas, "Call 0170 1234567")
        expect(annas.get_by_role("alert")).to_contain_text("do not share phone numbers")
        open_order("A-1", anna, sam)
        history = ["Is <b>it</b> here by 2027-01-04?", "Order A-1 has shipped", "It has arrived"]
        write(annas, history[0])
        expect(texts(sams)).to_have_text(history[:1])
        sam.page.goto(f"{self.origin}/ship/A-1")
        open_order("A-1", sam)
        anna.button("It has arrived").click()
        for chat in (annas, sams):
            expect(texts(chat)).to_have_text(history)
        annas.evaluate(FORGE_CARD)
        history.append("Forged")
        expect(texts(sams).nth(3)).to_be_visible()
        expect(sams.locator(".card")).to_have_count(1)
        self.expect_accessible(anna, "shop")

        # No button leaves the group, but another client could.
        expect(anna.button("About this chat")).to_have_count(0)
        annas.evaluate("({ client, chat }) => client.chats.removeMember(chat, client.user)")
        anna.expect_text("You are not in this chat")
        anna.page.reload()
        open_order("A-1", anna)
        expect(texts(annas)).to_have_text(history)

        anna.field.fill("Thanks")
        anna.page.locator("select").select_option("fr")
        expect(anna.button("Bien reçu")).to_be_visible()
        self.cluster.nodes[0].kill()
        anna.button("Envoyer").click()
        expect(texts(sams)).to_have_text([*history, "Thanks"])
        open_order("A-2", anna, sam)
        write(sams, "Tomorrow")
        expect(texts(annas)).to_have_text(["Tomorrow", "Call 0170 1234567"])
        expect(texts(sams)).to_have_text(["Tomorrow"])
        sam.press("Escape")
        expect(sams).to_be_hidden()

        self.cluster.repair()
        open_order("A-1", anna)
        expect(annas.locator(".card")).to_be_visible()
        log_out = "(button) => (button.click(), document.querySelectorAll('.card').length)"
        self.assertEqual(anna.button("Log out").evaluate(log_out), 0)
        anna.expect_text("Log in at")
        self.assertEqual(anna.stored("Object.keys(store)"), [])
        anna.page.goto(f"{self.origin}/login/ben")
        expect(anna.page.locator("[data-chat]")).to_have_count(1)
        open_order("A-3", anna)
        expect(anna.field).to_have_attribute("aria-label", "Message Order A-3")

        anna.page.route("**/embed.js", lambda route: route.abort())
        anna.page.reload()
        anna.button("Log out").click()
        anna.expect_text("Log in at")

    @unittest.skipUnless(RUNS_AXE, "runs with --axe")
    def test_the_shop_in_pictures(self):
        """`REWRITE=1 scripts/test web --axe shop_in_pictures` renews the tutorial's picture."""
        anna, annas = self.visit("anna", self.new_device(viewport={"width": 980, "height": 680}))
        sam, sams = self.visit("sam", self.new_device(**PHONE))
        sam.picture("screens/shop-phone-orders")
        open_order("A-1", anna, sam)
        write(annas, "Will it be here by Friday?")
        expect(texts(sams)).to_have_count(1)
        sam.field.fill("Yes, I am packing it now.")
        sam.button("Send").click()
        expect(texts(annas)).to_have_count(2)
        sam.page.evaluate("fetch('/ship/A-1').then(Boolean)")
        anna.button("It has arrived").click()
        expect(texts(sams)).to_have_count(4)
        anna.page.locator("h1").click()
        if "REWRITE" in os.environ:
            picture = with_palette(anna.page.screenshot(animations="disabled"))
            (PAGES / "shop.png").write_bytes(picture)
        for name, tab in {"desktop": anna, "phone": sam}.items():
            for scheme in ("dark", "light"):
                tab.page.emulate_media(color_scheme=scheme)
                tab.picture(f"screens/shop-{name}-{scheme}")
                self.expect_accessible(tab, f"{name}, {scheme}")
        sam.messages.first.press("m")
        sam.picture("screens/shop-phone-menu")
        anna.page.locator("select").select_option("fr")
        expect(anna.button("Envoyer")).to_be_visible()
        anna.picture("screens/shop-french")
        anna.button("Emoji").click()
        anna.expect_text("Smileys")
        anna.picture("screens/shop-emoji")

    @unittest.skipUnless(all(map(os.path.exists, REACT_FILES)), "needs Debian's node-react-dom")
    def test_the_examples_for_react_work_in_strict_mode(self):
        hooks = section((PAGES / "javascript.md").read_text(), "React")
        scripts = {
            "browser.js": 'import "/react.js";' + REACT_APP,
            "react.js": "\n".join(file.read_text() for file in REACT_FILES),
            "hooks.js": with_global_react(first_example(hooks)),
            "order-chat.js": with_global_react(first_example(section(self.tutorial, "With React"))),
        }
        device = self.new_device()
        device.route(f"{self.origin}/*.js", lambda route: route.fulfill(
            body=scripts[route.request.url.rsplit("/", 1)[1]], content_type="text/javascript"
        ))
        tab, chats = self.visit("anna", device)
        views = tab.page.locator(".own-view")
        expect(views).to_have_count(2)
        write(chats.nth(0), "One")
        expect(views).to_have_text(["One", ""])
        next(node for node in self.cluster.nodes if node.proxy.sockets).kill()
        write(chats.nth(1), "Two")
        first = chats.first.get_attribute("chat")
        tab.page.evaluate("(chat) => client.send(chat, '0170 1234567')", first)
        expect(views).to_have_text(["One,not_allowed", "Two"])
        expect(texts(chats)).to_have_text(["One", "Two"])
