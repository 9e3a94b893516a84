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

    def test_a_request_from_another_device_is_named_with_its_first_message(self):
        jon = User("Jon Petersen")
        tab = self.log_in(self.anna)
        chat = self.anna.request_direct(jon)
        expect(tab.row(chat).locator(".name")).to_have_text("…")
        self.anna.send(chat, "Is the boat for sale?")
        expect(tab.row(chat).locator(".name")).to_have_text("Jon Petersen")

    def test_a_blocked_user_keeps_his_name(self):
        jon = User("Jon Petersen")
        jon.call("POST", "/v1/friends", user=self.anna.id)
        self.anna.call("PUT", f"/v1/blocks/{jon.id}")
        tab = self.log_in(self.anna)
        tab.button("Friends").click()
        expect(tab.dialog).to_contain_text("Jon Petersen")
