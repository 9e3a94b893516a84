"""What an operator looks up on the page, and where the page leads when its node is lost."""

import http.server
import json
import re
import shlex
import threading

import operations
from browser.check import PHONE
from harness.nodes import User
from operations import MARKUP
from playwright.sync_api import expect


class FailingHook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(self.server.status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *arguments):
        """The checks read the page."""


class OperatorPanels(operations.OperatorCheck):
    @classmethod
    def setUpClass(cls):
        cls.hook = cls.enterClassContext(http.server.HTTPServer(("127.0.0.1", 0), FailingHook))
        cls.hook.status = 204
        threading.Thread(target=cls.hook.serve_forever, daemon=True).start()
        cls.addClassCleanup(cls.hook.shutdown)
        url = f"http://127.0.0.1:{cls.hook.server_port}/a-secret-path"
        hooks = [
            {"name": "app", "url": url, "events": ["message"]},
            {"name": "mailer", "url": url, "events": ["password_reset", "report"]},
        ]
        # So many groups log more events of Raft than the list has rows.
        cls.cluster = cls.enterClassContext(operations.Cluster(shards=32, hooks=hooks))
        cls.cluster.start()
        cls.key = cls.cluster.order("key", "create", "shop", "--may", "users,members")["token"]

    def setUp(self):
        self.page = self.open()

    def as_key(self, path, body):
        status, answer = self.cluster.ask(path, self.key, body, "client")
        self.assertLess(status, 300, answer)
        return json.loads(answer)

    def test_a_report_has_names_and_its_commands_end_it(self):
        ida, mallory = User(self.cluster, "ida"), User(self.cluster, "mallory")
        mallory.exchange(mallory.http, "PATCH", "/v1/users/me", {"display_name": MARKUP}).read()
        mallory.call("PUT", f"/v1/chats/{mallory.chat}/members/{ida.id}", {"role": "member"})
        subject = {"chat": mallory.chat, "seq": mallory.post("Cheap watches")["seq"]}
        older = ida.call("POST", "/v1/reports", {"user": mallory.id, "reason": "abuse"})["report"]
        ida.call("POST", "/v1/reports", subject | {"reason": "spam", "text": "Every day"})
        self.page.goto(self.cluster.control("page", "--reports")["url"])
        rows = self.page.locator("#reports tbody tr", has_text="mallory")
        expect(rows.first).to_contain_text(f"idamallory{MARKUP}")
        for command in rows.first.locator("code").all_inner_texts():
            self.cluster.run(*shlex.split(command)).check_returncode()
        self.page.reload()
        expect(rows.first).to_contain_text(re.compile("mallory disabled.*closed"))
        expect(rows.locator("code")).to_have_text([f"clusterctl reports close {older}"])
        rows.get_by_role("link", name=f"chat {mallory.chat}").click()
        expect(self.page.locator("#chats tbody")).to_contain_text("mallory")
        expect(self.page.locator("#chats")).not_to_contain_text("watches")
        self.picture("reports")

    def test_an_account_is_found_by_its_start_and_its_external_id(self):
        User(self.cluster, "bert")
        for number in range(16):
            user = {"external": f"crm/{number} +&", "display_name": f"Åsa Bertram {number}"}
            self.as_key("/v1/users", user)
        card, field = self.page.locator("#accounts"), self.page.get_by_label("Find an account")
        field.fill("crm/3 +&")
        expect(card.locator("td:nth-child(3)")).to_have_text(["Åsa Bertram 3"])
        field.fill("asa 0")
        expect(card.locator("td:nth-child(3)")).to_have_text(["Åsa Bertram 0"])
        field.fill("bert")
        expect(card.locator("td:nth-child(2)").first).to_have_text("bert")
        card.get_by_role("button", name="Next").click()
        expect(card.locator("td:nth-child(3)")).to_have_text(["Åsa Bertram 1", "Åsa Bertram 0"])

    def test_a_chat_is_found_by_either_id(self):
        group = {"kind": "group", "members": []}
        chat = self.as_key("/v1/chats", group | {"title": MARKUP, "external": "order/7 é"})["chat"]
        self.as_key("/v1/chats", group | {"title": "Digits", "external": chat})
        titles = self.page.locator("#chats td:nth-child(3)")
        searches = [("order/7 é", [MARKUP]), (chat, [MARKUP, "Digits"]), (f"#{chat}", [MARKUP])]
        for text, found in searches:
            self.page.get_by_label("Find a chat").fill(text)
            expect(titles).to_have_text(found)
        expect(self.page.locator("#chats")).to_contain_text("order/7 é")
        self.page.get_by_label("Find a chat").fill("9" * 19)
        expect(self.page.locator("#chats")).to_contain_text("no such chat")

    def test_a_hook_shows_its_backlog_and_its_last_error(self):
        app, mailer = (self.page.locator("#hooks tbody tr").nth(index) for index in range(2))
        nils = User(self.cluster, "nils")
        expect(app).to_contain_text("appfine0messagenone")
        self.hook.status = 503
        for _ in range(3):
            nils.post("Hello")
        self.cluster.ask("/v1/passwords", "", {"name": "nils"}, "client")
        # The entry that has created the chat may still count.
        expect(app).to_contain_text(re.compile("failing[34]message.*503.* on n1"))
        expect(mailer).to_contain_text(re.compile("failing0.*503"))
        User(self.cluster, "olga").call("POST", "/v1/reports", {"user": nils.id, "reason": "noise"})
        expect(mailer).to_contain_text("failing1")
        self.hook.status = 204
        self.picture("hooks")
        expect(app).to_contain_text(re.compile("fine0message.*503"))
        self.assertNotIn("a-secret-path", json.dumps(self.cluster.control("top")))

    def test_the_nodes_own_files_are_shown(self):
        expect(self.page.locator("#nodes thead th").nth(8)).to_have_text("own files")
        for _ in self.refreshes("the size of the data directory"):
            stored = sum(file.stat().st_size for file in self.cluster.data(0).rglob("*"))
            shown = self.page.locator("#nodes td").nth(7).inner_text().removesuffix(" MiB")
            if abs(float(shown) * 2**20 - stored) < 0.1 * stored:
                break

    def test_events_of_raft_are_folded_and_displace_no_other(self):
        card = self.page.locator("#events")
        expect(card.locator("summary")).to_contain_text("Raft: the last 100 events")
        logged = self.cluster.control("events", "--limit", "1000")["events"]
        first = next(one for one in logged if not one["event"].startswith(("raft", "replication")))
        expect(card.get_by_text(first["text"]).last).to_be_visible()
        expect(card.get_by_text("became leader").last).to_be_hidden()
        card.locator("summary").click()
        expect(card.get_by_text("became leader").last).to_be_visible()
        self.page.select_option("#level", "error")
        expect(card.locator("summary")).to_be_hidden()

    def test_latency_is_a_line_at_low_load(self):
        history = json.loads(self.cluster.ask("/admin/v1/history?span=120")[1])
        idle = self.cluster.control("top")["survey"]["figures"]
        idle |= {"messages": 0, "send_buckets": [0] * 16}
        idle |= {"send_p50_seconds": None, "send_p99_seconds": None}
        # One message, which was answered within 5 to 10 ms.
        busy = idle | {"messages": 1, "send_buckets": [0] * 7 + [1] * 9}
        busy |= {"send_p50_seconds": 0.0075, "send_p99_seconds": 0.00995}
        times = [0, 4, 11, 15, 21, 100, 105, 112, 119]
        history["points"] = [busy if second in times else idle for second in range(120)]
        self.page.route("**/history?*", lambda route: route.fulfill(json=history))
        self.page.select_option("#span", "120")
        chart = self.page.get_by_role("img", name=re.compile("From send.* at most (9.9|10) ms"))
        # The long pause stays a gap.
        expect(chart.locator(".solid")).to_have_attribute("d", re.compile("^(M[^M]+){2}$"))


class OperatorFailover(operations.OperatorCheck):
    def test_the_page_of_a_lost_node_leads_to_the_others(self):
        cluster = self.create(3, shards=1)
        cluster.start()
        page = self.page = self.open(PHONE | {"color_scheme": "dark"})
        own = int(page.locator("#source").text_content().removeprefix("live from n")) - 1
        cluster.kill(own)
        others = [node for node in range(3) if node != own]
        links = page.locator("#failure a")
        expect(links).to_have_text(
            [f"n{node + 1} at 127.0.0.1:{cluster.address('admin', node)[1]}" for node in others]
        )
        self.assertNotIn(page.evaluate("sessionStorage.token"), page.content())
        self.picture("lost-node")
        links.first.click()
        expect(page.locator("#source")).to_have_text(f"live from n{others[0] + 1}")
