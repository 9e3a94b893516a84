"""What the first person of `scripts/cluster up --demo` sees."""

import os
import subprocess
import unittest

from browser.check import DESKTOP, shared_browser
from browser.settings import TIMEOUT_SECONDS
from browser.tab import Tab
from harness.nodes import PASSWORD, PROGRAMS, Cluster
from playwright.sync_api import expect


@unittest.skipUnless((PROGRAMS / "chatdemo").exists(), "needs: scripts/build chatdemo")
class Demo(unittest.TestCase):
    def test_the_demo_has_a_picture_a_thread_and_an_expiring_chat(self):
        cluster = self.enterContext(Cluster(shards=1))
        cluster.start()
        url = "http://{}:{}".format(*cluster.address("client"))
        key = cluster.order("key", "create", "rook", "--may", "users,members,import")["token"]
        options = {"env": os.environ | {"KEY": key, "PASSWORD": PASSWORD}, "text": True}
        demo = subprocess.Popen([PROGRAMS / "chatdemo", url], stderr=subprocess.PIPE, **options)
        self.addCleanup(self.enterContext(demo).terminate)
        self.assertRegex(demo.stderr.readline(), "^ready: mara.lind")

        tab = Tab(self.enterContext(shared_browser().new_page(**DESKTOP)))
        tab.page.set_default_timeout(TIMEOUT_SECONDS * 1000)
        tab.page.goto(url)
        tab.submit_login("mara.lind")
        tab.rows.filter(has_text="Lighthouse walk").click()
        picture = tab.messages.filter(has_text="I drew it").locator("img")
        expect(picture).to_have_js_property("naturalWidth", 720)
        expect(tab.messages.filter(has_text="sandwiches")).to_contain_text("2 replies")
        tab.picture("demo")
        tab.rows.filter(has_text="Surprise for Idris").click()
        expect(tab.page.get_by_role("log")).to_contain_text("brass bell")
        expect(tab.page.get_by_role("log")).to_contain_text("7 days")
