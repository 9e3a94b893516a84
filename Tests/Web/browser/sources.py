"""The page from its sources, in the form in which a node would serve it after a build."""

import gzip
import re

from .settings import PAGE

IMPORT = re.compile(r'^(?:@?import|export \*) [^"\n]*"(.+)";\n', re.MULTILINE)
SHARED_IMPORT = re.compile(r'^import {(.*)} from "../page/', re.MULTILINE)
COMMENT = re.compile(r"(?m)^ *(//.*|/\*\*((?!\*/)[\s\S])*\*/)$")
BODY_HEADERS = re.compile(rb"(?im)^(Content-Length|ETag):.*\n")


def source_of(path):
    """The file that a node serves at this path, or None."""
    files = {f"/{file.name}": file for file in PAGE.glob("*.*")}
    files.update({f"/languages/{file.name}": file for file in PAGE.glob("languages/*")})
    files.update({f"/docs/{file.name}": file for file in PAGE.glob("manual.*")})
    return files.get("/index.html" if path == "/" else path.split("?")[0])


def shared_names():
    """What the screens and the elements import from the parts of app.js."""
    sources = "".join(part.read_text() for part in [*PAGE.glob("screens/*"), *PAGE.glob("embed/*")])
    return ", ".join(sorted(set(re.findall(r"\w+", " ".join(SHARED_IMPORT.findall(sources))))))


def served(file):
    """Follows the rules of `PageJoiner`."""
    if file.name == "app.js":
        return f"{joined(file, set())}export {{ {shared_names()} }};\n"
    if file.name in ("screens.js", "embed.js"):
        parts = joined(file, set(PAGE.glob("page/*")))
        return f'import {{ {shared_names()} }} from "./app.js";\n{parts}'
    return joined(file, set())


def joined(file, included):
    def expand(match):
        part = (file.parent / match[1]).resolve()
        if part.parent == PAGE:
            return match[0]
        if part in included:
            return ""
        included.add(part)
        if match[0].startswith("export"):
            return joined(part, included) + "\n"
        return re.sub(r"(?m)^export ", "", joined(part, included)) + "\n"

    return IMPORT.sub(expand, file.read_text())


def with_source(head, file):
    """An answer with the head of the node's answer, and the file as its body."""
    body = COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), served(file)).encode()
    if file.suffix == ".js":
        body = re.sub(rb"(?m)^ +", b"", body)
    if b"content-encoding: gzip" in head.lower():
        body = gzip.compress(body)
    headers = BODY_HEADERS.sub(b"", head).removesuffix(b"\r\n")
    return headers + f"Content-Length: {len(body)}\r\n\r\n".encode() + body
