"""The library without a cluster, on an unlisted site, and after the browser closes its database."""

import base64
import hmac
import json
import time

from playwright.sync_api import expect

from browser.check import Check
from browser.cluster import Cluster
from browser.proxy import Proxy
from browser.users import PASSWORD
from browser.waiting import wait_for

LOAD = "async (url) => { window.library = await import(`${url}/client.js`) }"
CONNECT = """async (options) => {
    await window.client?.close();
    try {
        return (window.client = await library.connect(options)).user;
    } catch ({ code, field, message }) {
        return field ? message : code;
    }
}"""
REMEMBER_DATABASE = """{
    const { transaction } = IDBDatabase.prototype;
    IDBDatabase.prototype.transaction = function (...parameters) {
        if (this.onclose) window.database = this;
        return transaction.apply(this, parameters);
    };
}"""
LOSE_DATABASE = "database.close(), database.dispatchEvent(new Event('close'))"


def assertion(cluster, subject):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    parts = [{"alg": "HS256"}, {"sub": subject, "exp": int(time.time()) + 600}]
    text = b".".join(encode(json.dumps(part).encode()) for part in parts)
    secret = (cluster.servers.secrets / "app-app").read_bytes().strip()
    return (text + b"." + encode(hmac.digest(secret, text, "sha256"))).decode()


class Connecting(Check):
    def load_library(self, site, device=None):
        site.pages["/"] = "<title>App</title>"
        tab = self.new_tab(device, site.origin)
        tab.page.evaluate(LOAD, self.cluster.url)
        return tab

    def watched_device(self):
        device = self.new_device()
        device.add_init_script(REMEMBER_DATABASE)
        return device

    def test_an_assertion_continues_only_its_own_log_in_without_a_cluster(self):
        self.cluster = Cluster("assertions", size=1, appKeys=["app"])
        self.addCleanup(self.cluster.kill)
        page = self.load_library(self.cluster.site).page
        anna, ben = ({"assertion": assertion(self.cluster, name)} for name in ("anna", "ben"))
        user = page.evaluate(CONNECT, anna)
        forged = {"assertion": anna["assertion"][:-43] + ben["assertion"][-43:]}
        self.assertEqual(page.evaluate(CONNECT, forged), "wrong_credentials")
        self.cluster.set_network(is_down=True)
        self.assertEqual([page.evaluate(CONNECT, one) for one in (ben, anna)], ["offline", user])
        self.cluster.set_network(is_down=False)
        wait_for(lambda: page.evaluate("client.session?.user"), user)

    def test_an_unlisted_origin_learns_the_setting(self):
        site = Proxy(None)
        page = self.load_library(site).page
        failure = page.evaluate(CONNECT, {"name": self.anna.name, "password": PASSWORD})
        self.assertRegex(failure, f"{site.origin}.*gateway.originsAllowed")
        page.close()
        self.errors[:] = [error for error in self.errors if "CORS policy" not in error]

    def test_the_page_outlives_a_closed_database_but_not_an_erased_one(self):
        tab = self.log_in(self.anna, self.chat, self.watched_device())
        tab.page.evaluate(f"window.isSamePage = true, {LOSE_DATABASE}")
        tab.write("Still here")
        self.expect_history(tab, ["Still here"])
        self.assertTrue(tab.page.evaluate("window.isSamePage"))
        wait_for(lambda: tab.stored("JSON.stringify(store).includes('Still here')"))
        tab.page.context.clear_cookies()
        erased = {"origin": self.cluster.proxies[0].origin, "storageTypes": "indexeddb"}
        tab.page.context.new_cdp_session(tab.page).send("Storage.clearDataForOrigin", erased)
        expect(tab.input("Password")).to_be_visible()

    def test_a_log_out_clears_a_database_that_has_just_closed(self):
        tab = self.load_library(self.cluster.site, self.watched_device())
        tab.page.evaluate(CONNECT, {"name": self.anna.name, "password": PASSWORD})
        tab.page.evaluate(f"{LOSE_DATABASE}, client.logOut({{ locally: true }})")
        self.assertEqual(tab.stored("Object.keys(store)"), [])
