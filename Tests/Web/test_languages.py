"""The page speaks one language at a time, and each table has exactly the texts of the code."""

import json
import re
import unittest
from datetime import datetime
from zoneinfo import ZoneInfo

from playwright.sync_api import expect

from browser.check import PHONE, Check
from browser.proxy import PREFIX
from browser.settings import PAGE
from browser.users import PASSWORD

LITERAL = r'"(?:[^"\\]|\\.)*"'
CALL = re.compile(rf"(?<![\w.])(?<!function )t\(((?:\s*{LITERAL}\s*\+?)*)")
GAP = re.compile(r"{\w+}")


def english_texts():
    """Has an empty text if a call gives no literal."""
    code = "".join(path.read_text() for path in sorted(PAGE.rglob("*.js")))
    calls = CALL.findall(re.sub(r"(?m)^ *(//|/?\*).*", "", code))
    return {"".join(map(json.loads, re.findall(LITERAL, call))) for call in calls}


class Tables(unittest.TestCase):
    def test_no_text_is_missing_or_unused_and_all_keep_their_gaps(self):
        offered = re.search(r"LANGUAGES = {(.*?)}", (PAGE / "page/texts.js").read_text(), re.S)[1]
        for language in set(re.findall(r"(\w+):", offered)) - {"en"}:
            texts = json.loads((PAGE / f"languages/{language}.json").read_text())["texts"]
            self.assertEqual(set(texts), english_texts(), language)
            for english, text in texts.items():
                forms = text if isinstance(text, dict) else {"other": text}
                gaps = set(GAP.findall(english))
                self.assertEqual(set(GAP.findall(forms["other"])), gaps, f"{language}: {english}")
                for form in forms.values():
                    # A form for one or two may say its number in a word.
                    self.assertIn(set(GAP.findall(form)), (gaps, gaps - {"{count}"}), form)


class Languages(Check):
    def enter(self, **options):
        self.mara.send_numbered(self.chat, 2)
        tab = self.new_tab(self.new_device(**options), f"{self.cluster.url}/#/{self.chat}")
        tab.page.locator("[name=name]").fill(self.anna.name)
        tab.page.locator("[name=password]").fill(PASSWORD)
        tab.press("Enter")
        return tab

    def test_a_german_browser_gets_german_also_offline_until_the_user_chooses(self):
        tab = self.enter(locale="de-DE")
        tab.expect_text(re.compile(r"^Der Anfang, \d+\. \w+$"))
        tab.expect_text("2 neue Nachrichten")
        tab.wait_until_installed()
        tab.devtools("Network.clearBrowserCache")
        self.set_offline(tab, True)
        tab.reload()
        tab.button("Einstellungen").click()
        tab.expect_text("Sprachmodell")
        self.set_offline(tab, False)
        tab.page.get_by_role("combobox", name="Sprache").select_option("Español")
        tab.expect_text(re.compile(r"^El comienzo, \d+ de \w+$"))
        expect(tab.page.locator("html")).to_have_attribute("lang", "es")

    def test_without_its_table_the_dates_are_english_too(self):
        self.cluster.proxies[0].pages[f"{PREFIX}/languages/de.json"] = "<h1>Bad gateway</h1>"
        self.enter(locale="de-DE").expect_text(re.compile(r"^The beginning, \d+ [A-Z][a-z]+$"))

    def test_a_french_browser_gets_english_with_its_own_clock_and_order_of_dates(self):
        tab = self.enter(locale="fr-FR")
        expect(tab.messages.last.locator("time")).to_have_text(re.compile(r"^\d\d:\d\d$"))
        tab.expect_text(re.compile(r"^The beginning, \d+ [A-Z][a-z]+$"))

    def test_new_times_follow_the_device_into_another_time_zone(self):
        tab = self.log_in(self.anna, self.chat)
        session = tab.page.context.new_cdp_session(tab.page)
        # London and Reykjavik have the same offset only in winter.
        for zone in ("Europe/London", "Atlantic/Reykjavik", "America/Los_Angeles"):
            session.send("Emulation.setTimezoneOverride", {"timezoneId": zone})
            self.mara.send(self.chat, zone)
            sent = max(message["time"] for message in self.mara.messages(self.chat))
            clock = datetime.fromtimestamp(sent / 1000, ZoneInfo(zone)).strftime("%H:%M")
            expect(tab.messages.filter(has_text=zone).locator("time")).to_have_text(clock)

    def test_arabic_runs_from_the_right_and_has_its_own_plurals(self):
        tab = self.enter(locale="ar", **PHONE)
        tab.expect_text("رسالتان جديدتان")
        middle = PHONE["viewport"]["width"] / 2
        for selector in (".back", ".bubble"):
            self.assertGreater(tab.page.locator(selector).first.bounding_box()["x"], middle)
