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

from browser.check import Check
from browser.cluster import Cluster
from browser.settings import ROOT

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
        self.cluster = Cluster("shop", size=3, **settings.pop("accounts"), **settings)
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
        write(annas.nth(0), "Where is <b>it</b>?")
        write(annas.nth(1), "Call 0170 1234567")
        expect(annas.nth(1).get_by_role("alert")).to_contain_text("do not share phone numbers")
        expect(texts(sams.nth(0))).to_have_text(["Where is <b>it</b>?"])
        sam.page.goto(f"{self.origin}/ship/A-1")
        history = ["Where is <b>it</b>?", "Order A-1 has shipped"]
        for chats in (annas, sams):
            expect(texts(chats.nth(0))).to_have_text(history)
        self.expect_accessible(anna, "shop")

        self.cluster.nodes[0].kill()
        write(annas.nth(0), "Thanks")
        write(sams.nth(1), "Tomorrow")
        expect(texts(sams.nth(0))).to_have_text([*history, "Thanks"])
        expect(texts(annas.nth(1))).to_have_text(["Tomorrow", "Call 0170 1234567"])
        expect(texts(sams.nth(1))).to_have_text(["Tomorrow"])

        self.cluster.repair()
        anna.button("Log out").click()
        anna.expect_text("Log in at")
        self.assertEqual(anna.stored("Object.keys(store)"), [])
        anna.page.goto(f"{self.origin}/login/ben")
        expect(annas.get_by_role("heading", name="Order")).to_have_text(["Order A-3"])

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
