"""The page on the Swift library names all that the library offers."""

import re
import unittest

from manual import PAGES, ROOT


def source(*modules):
    files = (file for name in modules for file in ROOT.glob(f"Sources/*/{name}/**/*.swift"))
    return "\n".join(file.read_text() for file in files)


class SwiftPage(unittest.TestCase):
    def test_it_names_each_function_and_each_type_of_a_signature(self):
        page, own = (PAGES / "swift.md").read_text(), source("ChatClient")
        of_protocols = {"encode", "next", "makeAsyncIterator"}
        functions = set(re.findall(r"public [\w ]*func (\w+)", own)) - of_protocols
        self.assertGreater(len(functions), 70)
        self.assertEqual({name for name in functions if f"{name}(" not in page}, set())

        visible = own + source("Base", "ChatTypes", "ChatWire")
        types = set(re.findall(r"^public (?:struct|enum|actor) (\w+)", visible, re.M))
        signatures = " ".join(re.findall(r"public [\w ]*(?:func|init)\b[^{]*|public .*", own))
        used = types & set(re.findall(r"(?<!= )\b\w+", signatures))
        listed = page.partition("## What belongs to the library")[2]
        self.assertEqual({name for name in used if f"`{name}" not in listed}, set())
