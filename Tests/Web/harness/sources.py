"""The page from its sources, in the form in which a node would serve it after a build."""

import gzip
import re

from .settings import PAGE

IMPORT = re.compile(r'^@?import [^"\n]*"(.+)";\n', re.MULTILINE)
BODY_HEADERS = re.compile(rb"(?im)^(Content-Length|ETag):.*\n")


def source_of(path):
    """The file that a node serves at this path, or None."""
    files = {f"/{file.name}": file for file in PAGE.glob("*.*")}
    return files.get("/index.html" if path == "/" else path)


def joined(file, included):
    """Follows the rules of `PageJoiner`."""

    def expand(match):
        part = (file.parent / match[1]).resolve()
        if part.parent == PAGE:
            return match[0]
        if part in included:
            return ""
        included.add(part)
        return re.sub(r"(?m)^export ", "", joined(part, included)) + "\n"

    return IMPORT.sub(expand, file.read_text())


def with_source(head, file):
    """An answer with the head of the node's answer, and the file as its body."""
    body = joined(file, set()).encode()
    if b"content-encoding: gzip" in head.lower():
        body = gzip.compress(body)
    headers = BODY_HEADERS.sub(b"", head).removesuffix(b"\r\n")
    return headers + f"Content-Length: {len(body)}\r\n\r\n".encode() + body
