"""The minifier does not parse, so a parser checks that it has changed none of our scripts."""

import os
import shutil
import subprocess
import unittest
import urllib.request

from browser.cluster import shared_cluster
from browser.settings import PAGE, ROOT, SERVES_SOURCES
from browser.sources import served

SCRIPTS = ["app.js", "client.js", "embed.js", "screens.js", "worker.js"]


def syntax_tree(script):
    command = ["node", "--expose-internals", ROOT / "Tests/Web/syntax-tree.cjs"]
    return subprocess.check_output(command, input=script).decode()


@unittest.skipIf(SERVES_SOURCES, "only a node minifies the files")
@unittest.skipUnless(shutil.which("node"), "needs node")
class Minifying(unittest.TestCase):
    def test_the_served_scripts_have_the_syntax_trees_of_their_sources(self):
        url = shared_cluster().nodes[0].url
        for name in SCRIPTS:
            with self.subTest(name), urllib.request.urlopen(f"{url}/{name}") as answer:
                trees = [syntax_tree(answer.read()), syntax_tree(served(PAGE / name).encode())]
                # A report on the whole trees would have megabytes.
                start = max(0, len(os.path.commonprefix(trees)) - 200)
                self.assertEqual(*(tree[start : start + 400] for tree in trees))
