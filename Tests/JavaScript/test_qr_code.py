"""The web client's QR codes, read by ZXing."""

import json
import pathlib
import shutil
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / ".build/python"))
try:
    import zxingcpp
except ModuleNotFoundError as failure:
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

# Source: ISO/IEC 18004, table 7. The bytes that fit into versions 1 to 20 at level M.
CAPACITIES = [14, 26, 42, 62, 84, 106, 122, 152, 180, 213]
CAPACITIES += [251, 287, 331, 362, 412, 450, 504, 560, 624, 666]
SCALE, QUIET_MODULES = 3, 4
Symbol = list[list[bool]]


def encode(texts: list[str]) -> list[Symbol | None]:
    source = (ROOT / "Sources/Clients/WebClient/Page/screens/qr-code.js").read_text()
    script = f"{source}\nconsole.log(JSON.stringify({json.dumps(texts)}.map(encodeQRCode)));"
    command = ["node", "--input-type=module"]
    return json.loads(subprocess.check_output(command, input=script, text=True))


def read(symbol: Symbol) -> zxingcpp.Barcode:
    margin = [False] * QUIET_MODULES
    blank = [[False] * len(symbol)] * QUIET_MODULES
    rows = [margin + row + margin for row in blank + symbol + blank]
    lines = [bytes(0 if dark else 255 for dark in row for _ in range(SCALE)) for row in rows]
    pixels = memoryview(b"".join(line * SCALE for line in lines))
    side = len(rows) * SCALE
    [found] = zxingcpp.read_barcodes(pixels.cast("B", (side, side)), zxingcpp.BarcodeFormat.QRCode)
    return found


@unittest.skipUnless(shutil.which("node"), "needs node")
class QRCode(unittest.TestCase):
    def test_each_version_holds_its_capacity_and_no_more(self) -> None:
        lengths = [length for capacity in CAPACITIES for length in (capacity, capacity + 1)]
        texts = [("otpauth://totp/Ab3?" * 40)[:length] for length in lengths]
        *symbols, too_long = encode(texts)
        self.assertIsNone(too_long)
        for index, symbol in enumerate(symbols):
            self.assertEqual(len(symbol), 21 + 4 * ((index + 1) // 2))
            self.expect_text(symbol, texts[index])

    def test_all_masks_and_other_scripts_are_read(self) -> None:
        texts = [f"Åsa {number} ✓" * (number % 5 + 1) for number in range(100)]
        masks = set(map(self.expect_text, encode(texts), texts))
        self.assertEqual(masks, set(range(8)))

    def expect_text(self, symbol: Symbol, text: str) -> int:
        """Returns the mask."""
        found = read(symbol)
        self.assertEqual((found.bytes, found.ec_level), (text.encode(), "M"))
        # A reader corrects a few wrong modules, which would hide a fault of the encoder.
        self.assertEqual(found.extra["UEC"], 1)
        return found.extra["DataMask"]
