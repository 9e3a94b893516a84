"""The compiler refuses an added field whose anchor could begin like a marker."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import ROOT

USE = """
func use(_ anchor: inout {anchor}, _ writer: inout ByteWriter, _ reader: inout ByteReader) throws {{
    var added: Bool? = true
    writer.write(added: .example, added, before: anchor)
    (added, anchor) = try reader.read(added: .example)
}}
"""


class Anchors(unittest.TestCase):
    def errors(self, anchor):
        """What the compiler says of a writer and a reader with an anchor of this type."""
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "Use.swift"
        file.write_text(USE.format(anchor=anchor))
        # With PORTABLE, Base imports no other module, so nothing has to be built first.
        command = "swiftc -frontend -typecheck -D PORTABLE -diagnostic-style llvm".split()
        command += ["-module-name", "Base", "-primary-file", file]
        command += ROOT.glob("Sources/Core/Base/**/*.swift")
        result = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300)
        errors = re.findall(r"error: (.*)", result.stderr)
        self.assertEqual(result.returncode != 0, bool(errors), result.stderr)
        return errors

    def test_a_right_anchor_compiles(self):
        for anchor in ["Bool", "UInt32?", "String", "Bytes", "[UserID]"]:
            with self.subTest(anchor):
                self.assertEqual(self.errors(anchor), [])

    def test_a_wrong_anchor_compiles_neither_in_a_writer_nor_in_a_reader(self):
        for anchor in ["UInt8", "UInt32", "UserID", "MachineRules"]:
            with self.subTest(anchor):
                reason = f"requires that '{anchor}' conform to 'FieldAnchor'"
                self.assertEqual([reason in error for error in self.errors(anchor)], [True, True])


if __name__ == "__main__":
    unittest.main()
