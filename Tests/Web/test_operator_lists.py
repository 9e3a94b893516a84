"""Accounts, reports and keys on the operator's page."""

import operations
from browser.check import PHONE
from harness.nodes import User
from operations import MARKUP
from playwright.sync_api import expect


class OperatorLists(operations.OperatorCheck):
    def test_lists_are_paged_and_reports_need_their_own_token(self):
        cluster = self.create()
        cluster.start()
        anna, *others = (User(cluster, name) for name in ["anna", *map(str, range(100, 116))])
        anna.exchange(anna.http, "PATCH", "/v1/users/me", {"display_name": MARKUP}).read()
        seq = anna.post(f"A private text {MARKUP} " + "that goes on and on " * 6)["seq"]
        for other in others:
            anna.call("PUT", f"/v1/chats/{anna.chat}/members/{other.id}", {"role": "member"})
            subject = {"chat": anna.chat, "seq": seq} if other is others[-1] else {"user": anna.id}
            other.call("POST", "/v1/reports", subject | {"reason": "spam", "text": MARKUP})
        secret = cluster.control("key", "create", "shop", "--may", "read,write")["token"]
        page = self.page = self.open()
        accounts, reports = page.locator("#accounts"), page.locator("#reports")
        expect(page.locator("#keys")).to_contain_text("read, write")
        expect(reports).to_contain_text("clusterctl page --reports")

        address = cluster.control("page", "--reports")["url"]
        phone = self.open(PHONE | {"color_scheme": "dark"})
        for name, one in {"lists": page, "lists-phone": phone}.items():
            one.goto(address)
            expect(one.locator("#reports")).to_contain_text(f"A private text {MARKUP}")
            self.picture(name, one)
        for card, rest in [(accounts, 3), (reports, 1)]:
            card.get_by_role("button", name="Next").click()
            expect(card.locator("tbody tr")).to_have_count(rest)
            expect(card).to_contain_text(MARKUP)
            expect(card.get_by_role("button", name="Next")).to_be_disabled()
            card.get_by_role("button", name="Previous").click()
            expect(card.locator("tbody tr")).to_have_count(15)
        self.assertNotIn(secret, page.content())

        reports.get_by_role("link", name="anna", exact=True).first.click()
        expect(accounts.locator("td:nth-child(2)")).to_have_text(["anna"])
        field = page.get_by_label("Find an account")
        field.fill("103")
        expect(accounts.locator("td:first-child")).to_have_text([f"#{others[3].id}"])
        field.fill("no&body's")
        expect(accounts).to_contain_text("no such account")

        refusal = {"code": "no_quorum", "message": "it has no leader"}
        page.route("**/accounts?*", lambda route: route.fulfill(status=503, json=refusal))
        field.fill("")
        expect(accounts).to_contain_text("it has no leader")
        expect(page.locator("#failure")).to_be_hidden()
