"""Nodes serve the manual, its links lead somewhere, and its programs and recipes work."""

import functools
import json
import re
import shutil
import unittest
from urllib.parse import urldefrag, urljoin
from urllib.request import urlopen

from manual import PAGES, ROOT, Caller, Cluster, User, follow, log_in, needs, page, section, url


@functools.cache
def get(address):
    with urlopen(address, timeout=60) as answer:
        return answer.headers.get_content_type(), answer.read().decode(errors="replace")


class Pages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())
        cls.cluster.start()
        cls.docs = url(cls.cluster) + "/docs"

    def test_each_page_is_served_as_text_and_as_html(self):
        for file in PAGES.glob("*.md"):
            with self.subTest(file.name):
                self.assertEqual(get(f"{self.docs}/{file.name}"), ("text/plain", file.read_text()))
                kind, html = get(f"{self.docs}/{file.stem}")
                self.assertEqual((kind, html.count("<h1")), ("text/html", 1))
                prose = re.sub(r"<code>.*?</code>", "", html, flags=re.DOTALL)
                self.assertEqual(re.findall(r".{0,20}(?:`|\*\*|\]\(|\| --|&lt;!--)", prose), [])

    def test_links_lead_to_pages_and_their_headings(self):
        paths = ["", "/"] + [f"/{file.stem}" for file in PAGES.glob("*.md")]
        targets = {
            urljoin(self.docs + path, link): path
            for path in paths
            for link in re.findall(r'(?:href|src)="(?!https?:)(.*?)"', get(self.docs + path)[1])
        }
        self.assertGreater(len(targets), 100)
        for target, path in targets.items():
            with self.subTest(target, on=path):
                address, fragment = urldefrag(target)
                self.assertIn(fragment, ["", *re.findall(r'id="(.*?)"', get(address)[1])])

    def test_the_index_links_every_page_and_the_readme_links_the_index(self):
        pages = set(PAGES.glob("*.md")) - {PAGES / "index.md"}
        for file, wanted in [(PAGES / "index.md", pages), (ROOT / "README.md", {PAGES / "index.md"})]:
            links = re.findall(r"\]\((?!https?:)([^)#]+)", file.read_text())
            linked = {file.parent / link for link in links}
            self.assertEqual(wanted - linked, set(), file)
            self.assertEqual([path for path in linked if not path.exists()], [], file)

    def quick_start(self, language):
        text = section(page("quick-start", self.cluster), language)
        self.assertEqual(follow(text, self.cluster), "Hello\n")

    @needs("curl", "jq")
    def test_two_users_chat_with_curl(self):
        self.quick_start("curl")

    @needs("curl", "node")
    def test_two_users_chat_with_javascript(self):
        self.quick_start("JavaScript")

    def test_two_users_chat_with_python(self):
        self.quick_start("Python")


class Recipes(unittest.TestCase):
    @needs("curl", "node")
    def test_a_visitor_reads_a_channel_and_keeps_the_account(self):
        accounts = {"appKeys": ["site"], "openRegistration": False}
        cluster = self.enterContext(Cluster(accounts=accounts))
        cluster.start()
        export = f"```sh\nexport SECRETS='{cluster.secrets}'\n```\n"
        recipes = page("recipes", cluster)
        shown = re.search("```text\n(.*?)```", recipes, re.DOTALL)[1]
        self.assertEqual(follow(export + recipes, cluster), shown)
        (cluster.folder / "visits.mjs").write_text("""
            import { visitorAssertion } from "./visitors.mjs";
            const session = {};
            console.log(...[session, session, {}].map(visitorAssertion));""")
        anna = Caller(cluster)
        first, again, other = (
            anna.call("POST", "/v1/sessions", {"assertion": assertion})["user"]
            for assertion in follow(export + "```sh\nnode visits.mjs\n```", cluster).split()
        )
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

        (cluster.folder / "visits.mjs").write_text("""
            import { visitorAssertion } from "./visitors.mjs";
            console.log(...[{}, {}, { visitor: "customer/7" }].map(visitorAssertion));""")
        *visitors, real = follow(export + "```sh\nnode visits.mjs\n```", cluster).split()
        sessions = [anna.call("POST", "/v1/sessions", {"assertion": one}) for one in visitors]
        link = "POST", "/v1/users/me/identities", {"assertion": real}
        anna.token = sessions[0]["token"]
        anna.call(*link)
        anna.token = sessions[1]["token"]
        self.assertRaisesRegex(AssertionError, "name_taken", anna.call, *link)
        customer = anna.call("POST", "/v1/sessions", {"assertion": real})
        self.assertEqual(customer["user"], sessions[0]["user"])

    @needs("curl", "jq")
    def test_the_guides_for_a_back_end_and_a_page_print_what_they_show(self):
        def blocks(language):
            return "".join(re.findall(f"```{language}\n(.*?)```", guides, re.DOTALL))

        def stable(output):
            # A node leaves `offline` out while it does not know who is connected.
            return re.sub(r'(?<="time":)\d+|,"offline":\[.*?\]', "", output)

        guides = (PAGES / "back-end.md").read_text() + (PAGES / "embedding.md").read_text()
        settings = re.sub(r"(\w+): ", r'"\1": ', blocks("json5")).rstrip(",\n")
        sections = json.loads(f"{{{settings}}}")
        sections["accounts"].setdefault("openRegistration", False)
        cluster = self.enterContext(Cluster(**sections))
        cluster.start()
        export = f"```sh\nexport SECRETS='{cluster.secrets}'\n```\n"
        output = follow(export + page("back-end", cluster) + page("embedding", cluster), cluster)
        self.assertEqual(stable(output), stable(blocks("text")))
        self.assertIn('assertion="eyJ', (cluster.folder / "site/index.html").read_text())

    @needs("curl", "openssl")
    def test_the_commands_for_accounts_work(self):
        cluster = self.enterContext(Cluster())
        cluster.start()
        anna = User(cluster, "anna")
        self.assertIn(f'"chat":"{anna.chat}"', follow(page("server-keys", cluster), cluster))
        log_in(anna, "anna")
        follow(page("import", cluster), cluster)
        log_in(anna, "ida")
        follow(page("security", cluster), cluster)
        self.assertRaisesRegex(AssertionError, "wrong_credentials", log_in, anna, "anna")

    def test_a_backup_of_a_stopped_cluster_is_restored_with_new_secrets(self):
        cluster = self.enterContext(Cluster(3, secretDirectory="state/secrets"))
        state, backup = cluster.folder / "state", cluster.folder / "backup"
        cluster.start()
        anna = User(cluster, "anna")
        anna.post("kept")
        cluster.stop(0, 1, 2)
        shutil.copytree(state, backup)
        cluster.start()
        lost = User(cluster, "ben")
        cluster.stop(0, 1, 2)
        shutil.rmtree(state)
        backup.rename(state)
        for secret in ["tokens", "cluster", "admin"]:
            (state / "secrets" / secret).unlink()
        cluster.run("clusterctl", "secrets", "create").check_returncode()
        cluster.start()
        user = User(cluster, "ben")
        user.token = lost.token
        self.assertRaisesRegex(AssertionError, "unauthenticated", user.call, "GET", "/v1/chats")
        user.token = log_in(user, "anna")["token"]
        self.assertEqual(user.call("GET", anna.messages)["entries"][-1]["text"], "kept")
