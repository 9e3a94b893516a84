"""SystemIO's declarations of OpenSSL, libcurl and zlib agree with the headers of these libraries.

The programs load the libraries at run time, so no compiler checks a declaration. This test reads
the declarations from the Swift files, and lets clang describe the same functions. It compares the
number of arguments, which of them are pointers, and the width and sign of each integer.
"""

import re
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ROOT / "Sources/Core/SystemIO"
# "install_headers" of Tests/Checks/steps.sh unpacks the headers there.
UNPACKED = ROOT / ".build/headers/usr/include"
HEADERS = [
    *(f"openssl/{name}.h" for name in "ssl err pem x509v3 ec rsa hmac".split()),
    "curl/curl.h",
    "zlib.h",
]

FUNCTION_TYPE = r"@convention\(c\)\s*\([^()]*\)\s*->\s*[\w.<>?]+"
TYPE = rf"{FUNCTION_TYPE}|[\w.<>?]+"
LOOKUP = rf'(\w+)(?::\s*({TYPE}))?\s*=\s*(?:try )?(?:\w+\.)?find\("([^"]+)"\)'
INTEGERS = dict(Int32="i32", UInt32="u32", Int="i64", Int64="i64", UInt="u64", UInt64="u64")

# The C types of the functions that the libraries call, by file and Swift name.
CALLBACKS = {
    ("CurlTransfer", "Callback"): "curl_write_callback",
    ("CurlTransfer", "seek"): "curl_seek_callback",
    ("CurlTransfer", "prepare"): "curl_sockopt_callback",
    ("MailTransfer", "Callback"): "curl_read_callback",
    ("MailTransfer", "prepare"): "curl_sockopt_callback",
}
# Swift keeps only the address of a variadic function, and csystem_call_variadic calls it like this.
VARIADIC = ["i32", "*", "i32", "..."]
# What Swift may have in place of a type of the header.
DEVIATIONS = {
    # The lengths are far below 2^31.
    "RSA_sign": {("i32", "u32"), ("*i32", "*u32")},
    # The context is a number of milliseconds.
    "curl_sockopt_callback": {("i64", "*")},
}

# Prints a function's result and arguments, as in "i32 * *i32 enum32".
DESCRIBER = """
template <class T> struct Kind {
    static void print() {
        if constexpr (__is_enum(T)) printf("enum%zu", 8 * sizeof(T));
        else if constexpr (__is_integral(T)) printf("%c%zu", T(-1) < 0 ? 'i' : 'u', 8 * sizeof(T));
        else printf(__is_void(T) ? "void" : "other");
    }
};
template <class T> struct Kind<T *> {
    static void print() {
        printf("*");
        if constexpr (__is_integral(T)) Kind<T>::print();
    }
};
template <class... T> void print() { ((printf(" "), Kind<T>::print()), ...); }
template <class R, class... A> void describe(R (*)(A...)) { print<R, A...>(); puts(""); }
template <class R, class... A> void describe(R (*)(A..., ...)) { print<R, A...>(); puts(" ..."); }
"""


class SwiftFile:
    def __init__(self, path: Path) -> None:
        self.name = path.stem
        self.text = re.sub(r"(?m)^\s*//.*", "", path.read_text())
        self.aliases = dict(re.findall(rf"typealias (\w+) =\s*({TYPE})", self.text))
        self.constants = dict(re.findall(rf"let (\w+):\s*({TYPE})", self.text))

    def resolve(self, name: str) -> str:
        owner, _, alias = name.rstrip("?").rpartition(".")
        if re.fullmatch(r"\w+", owner):
            return SwiftFile(next(SOURCES.rglob(f"{owner}.swift"))).resolve(alias)
        return self.resolve(self.aliases[alias]) if not owner and alias in self.aliases else name

    def kind(self, name: str) -> str:
        name = self.resolve(name).rstrip("?")
        if name.startswith("@convention"):
            return "*"
        if pointer := re.fullmatch(r"(?:Opaque|Unsafe\w*)Pointer(?:<(.*)>)?", name):
            is_bytes = pointer[1] in ("UInt8", "CChar")
            return "*" + ("i8" if is_bytes else INTEGERS.get(pointer[1], ""))
        return "void" if name == "Void" else INTEGERS.get(name, name)

    def signature(self, name: str) -> list[str]:
        if name == "Int":
            return VARIADIC
        _, arguments, result = re.split(r"\(c\)\s*\(|\)\s*->\s*", self.resolve(name))
        return [self.kind(part) for part in [result, *re.findall(r"[^,\s]+", arguments)]]

    def declarations(self) -> Iterator[tuple[str, list[str]]]:
        """The name in C, and the signature that Swift assumes."""
        lookups = re.findall(LOOKUP, self.text)
        assert len(lookups) == self.text.count('find("'), f"{self.name} has another form of lookup"
        for name, written, symbol in lookups:
            signature = self.signature(written or self.constants[name])
            for digest in ["sha1", "sha256", "sha512"] if "\\(digest)" in symbol else [""]:
                yield symbol.replace("\\(digest)", digest), signature
        for (file, name), typedef in CALLBACKS.items():
            if file == self.name:
                yield typedef, self.signature(self.constants.get(name, name))


def fits(swift: str, c: str) -> bool:
    if swift.startswith("*") and c.startswith("*"):
        # Either side may leave open what it points to, and bytes have no sign.
        return "*" in (swift, c) or fits(swift[1:], c[1:].replace("u8", "i8"))
    # Swift imports size_t as Int.
    return swift == c or (swift, c) in [("i64", "u64"), ("i32", "enum32"), ("u32", "enum32")]


def agrees(name: str, swift: list[str], c: list[str]) -> bool:
    pairs = set(zip(swift, c, strict=False)) - DEVIATIONS.get(name, set())
    return len(swift) == len(c) and all(fits(*pair) for pair in pairs)


def compile_program(source: str, *options: str | Path) -> subprocess.CompletedProcess[str]:
    folders = [f"-idirafter{folder}" for folder in [UNPACKED, *UNPACKED.glob("*-linux-*")]]
    command: list[str | Path] = ["clang", "-xc++", "-std=c++17", "-w", *folders, *options, "-"]
    includes = "".join(f"#include <{header}>\n" for header in ["stdio.h", *HEADERS])
    return subprocess.run(command, input=includes + source, text=True, capture_output=True)


@unittest.skipUnless(shutil.which("clang"), "needs clang")
class Bindings(unittest.TestCase):
    def signatures_in_headers(self, names: list[str]) -> list[list[str]]:
        program = Path(self.enterContext(tempfile.TemporaryDirectory())) / "describe"
        # Only the types are used, so the program needs none of the libraries.
        types = [name if name in CALLBACKS.values() else f"decltype(&{name})" for name in names]
        calls = "".join(f"describe(({pointer})0);\n" for pointer in types)
        compiled = compile_program(f"{DESCRIBER}int main() {{\n{calls}}}", "-o", program)
        if missing := re.search(r"'(\S+)' file not found", compiled.stderr):
            self.skipTest(f"needs {missing[1]}: libssl-dev, libcurl4-openssl-dev and zlib1g-dev")
        self.assertEqual(compiled.returncode, 0, compiled.stderr)
        return [line.split() for line in subprocess.check_output(program, text=True).splitlines()]

    def test_each_declaration_agrees_with_its_header(self) -> None:
        files = [SwiftFile(path) for path in sorted(SOURCES.rglob("*.swift"))]
        declared = [(file.name, *found) for file in files for found in file.declarations()]
        self.assertGreater(len(declared), 140)
        expected = self.signatures_in_headers([name for _, name, _ in declared])
        differences = [
            f"{file}.swift declares {name} as {swift}, and the header as {c} (the result first)"
            for (file, name, swift), c in zip(declared, expected, strict=True)
            if not agrees(name, swift, c)
        ]
        self.assertEqual(len(differences), 0, "\n" + "\n".join(differences))
