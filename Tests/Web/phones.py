"""Whether phones ring beside the real page, in real time. Run it with scripts/test web --phones.

The node's clock cannot be set ahead, so these checks wait for a quarter of an hour.
"""

import time
import urllib.parse

from browser.check import Check
from browser.waiting import wait_for

SUBSCRIPTION = "JSON.parse(localStorage['test subscription']).endpoint"
# The page stays in front for this long after the last input.
IDLE_SECONDS = 120
# A node checks a postponed member again after this time.
CHECK_SECONDS = 62
# After this time, a check notifies a member who is still present.
POSTPONED_SECONDS_MAXIMUM = 600
# A node believes the answer to a ping for less than this.
PROBE_SECONDS = 5


class Phones(Check):
    def new_phone(self, user):
        """Subscribes a device and closes its page. Returns a function that counts its pushes."""
        tab = self.log_in(user, device=self.new_device(permissions=["notifications"]))
        tab.turn_on_notifications()
        path = urllib.parse.urlsplit(tab.page.evaluate(SUBSCRIPTION)).path
        tab.page.close()
        return lambda: self.cluster.push.paths.count(path)

    def test_the_phone_rings_after_its_user_has_walked_away_from_the_page(self):
        other_chat = self.anna.group("Team", self.mara)
        rings = self.new_phone(self.anna)
        tab = self.log_in(self.anna, self.chat)
        tab.stop_activity()
        tab.write("I am off")
        tab.expect_all_sent()
        self.mara.send(other_chat, "Wait, bring the keys!")
        tab.page.wait_for_timeout((IDLE_SECONDS - 20) * 1000)
        self.assertEqual(rings(), 0)
        tab.page.wait_for_timeout(CHECK_SECONDS * 1000)
        wait_for(rings, 1)

    def test_two_users_who_chat_for_ten_minutes_get_no_notification(self):
        users = [self.anna, self.mara]
        phones = [self.new_phone(user) for user in users]
        tabs = [self.log_in(user, self.chat) for user in users]
        for tab in tabs:
            tab.stop_activity()
        end = time.monotonic() + POSTPONED_SECONDS_MAXIMUM + CHECK_SECONDS
        turn = 0
        while time.monotonic() < end:
            writer, reader = tabs[turn % 2], tabs[1 - turn % 2]
            writer.write(f"Message {turn}")
            reader.expect_newest(f"Message {turn}")
            reader.page.wait_for_timeout([3, 15, 40][turn % 3] * 1000)
            self.assertEqual([rings() for rings in phones], [0, 0])
            turn += 1

        # Both phones could have rung all along.
        tabs[0].page.wait_for_timeout(PROBE_SECONDS * 1000)
        for tab in tabs:
            tab.page.close()
        wait_for(self.cluster.socket_count, 0)
        for user in users:
            user.send(self.chat, "Are you still there?")
        wait_for(lambda: [rings() for rings in phones], [1, 1])
