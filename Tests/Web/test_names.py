"""A new device names those whose profiles it does not get by their ids."""

from playwright.sync_api import expect

from browser.check import Check
from browser.users import User


class Names(Check):
    def test_former_members_keep_their_names(self):
        jon, yuki = User("Jon Petersen"), User("Yuki Tanaka")
        chat = self.anna.group("Ferry", jon, yuki)
        jon.send(chat, "I have a flat tyre")
        for user in jon, yuki:
            self.anna.call("DELETE", f"/v1/chats/{chat}/members/{user.id}")
        self.anna.send(chat, "Only me now")
        self.assertEqual(self.anna.call("GET", f"/v1/users?ids={jon.id},{yuki.id}")["users"], [])
        tab = self.log_in(self.anna, chat)
        expect(tab.messages.first).to_contain_text("Jon Petersen")
        tab.expect_text("Yuki")

    def test_a_request_from_another_device_is_named_when_it_is_accepted(self):
        jon = User("Jon Petersen")
        tab = self.log_in(self.anna)
        chat = self.anna.request_direct(jon)
        expect(tab.row(chat).locator(".name")).to_have_text("Unknown user")
        addressee = self.log_in(jon)
        addressee.button("Requests 1").click()
        addressee.open(chat)
        addressee.button("Accept").click()
        expect(tab.row(chat).locator(".name")).to_have_text("Jon Petersen")

    def test_somebody_who_was_found_keeps_his_name_after_a_reload(self):
        jon = User("Jon Petersen")
        tab = self.log_in(self.anna, url=f"{self.cluster.url}/#/@{jon.name}")
        tab.dialog.get_by_role("button", name="Jon Petersen").click()
        tab.button("Start chat").click()
        tab.expect_text("Say hello to Jon")
        self.assertEqual(self.anna.call("GET", f"/v1/users?ids={jon.id}")["users"], [])
        tab.reload()
        tab.expect_text("Say hello to Jon")

    def test_members_who_have_not_accepted_share_a_row_until_they_write(self):
        jon, yuki = User("Jon Petersen"), User("Yuki Tanaka")
        chat = self.anna.request_group("Ferry", self.mara, jon, yuki)
        self.mara.accept(chat)
        tab = self.log_in(self.mara, chat)
        expect(tab.page.locator(".heading small")).to_contain_text("Anna and 2 others")
        tab.button("About this chat").click()
        details = tab.page.locator(".details")
        expect(details).to_contain_text("2 unknown users")
        jon.send(chat, "Count me in")
        expect(details).to_contain_text("Jon Petersen")
        expect(details).to_contain_text("1 unknown user")

    def test_a_blocked_user_keeps_his_name(self):
        jon = User("Jon Petersen")
        jon.call("POST", "/v1/friends", user=self.anna.id)
        self.anna.call("PUT", f"/v1/blocks/{jon.id}")
        tab = self.log_in(self.anna)
        tab.button("Friends").click()
        expect(tab.dialog).to_contain_text("Jon Petersen")
