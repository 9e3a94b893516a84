"""Reads the coverage counters of a Swift program, without the code that no correct run needs."""

import json
import re
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import accumulate
from pathlib import Path

PLANTED_BRANCH = re.compile(rb"\bif (?=isPlanted\()")
UNREACHABLE_CALL = re.compile(rb"(?<![\w.])unreachable\(")
# The compiler makes a closure of the message of an invariant: a text after a comma.
MESSAGE = re.compile(rb',\s*(?=")')
CODE_REGION = 0


@dataclass(frozen=True)
class Region:
    """Code with one counter, such as a branch. `start` and `end` count the bytes of its file."""

    start: int
    end: int
    count: int


@dataclass(frozen=True)
class Function:
    """Closures and the initial values of properties are functions too."""

    name: str
    # The first one is the whole body.
    regions: list[Region]


def run_tool(name: str, *arguments: str | Path, text: str = "") -> str:
    """Takes the tool from Swift's toolchain. The system's may not know the compiler's formats."""
    target = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))
    tool = Path(target["paths"]["runtimeResourcePath"], "../../bin", name)
    return subprocess.check_output([tool, *arguments], input=text, text=True)


def read_functions(program: Path, profiles: list[Path]) -> dict[Path, list[Function]]:
    """The functions of each file below Sources, with the counts of all profiles added up."""
    with tempfile.NamedTemporaryFile() as merged:
        run_tool("llvm-profdata", "merge", "--binary-file", program, "-o", merged.name, *profiles)
        export = run_tool("llvm-cov", "export", program, "--instr-profile", merged.name)
    records = json.loads(export)["data"][0]["functions"]
    # The symbol of a private function may follow the name of its file.
    symbols = "\n".join(record["name"].rpartition(":")[2] for record in records)
    names = run_tool("swift-demangle", "--simplified", text=symbols).splitlines()
    files: dict[Path, list[tuple[str, list[list[int]]]]] = {}
    for name, record in zip(names, records, strict=True):
        # With the compiler's cache, the checkout had another path.
        file = Path("Sources", record["filenames"][0].rpartition("/Sources/")[2])
        # Generated files are left out.
        if not file.is_absolute() and file.is_file():
            files.setdefault(file, []).append((name, record["regions"]))
    return {file: list(counted(file.read_bytes(), found)) for file, found in files.items()}


def counted(source: bytes, records: list[tuple[str, list[list[int]]]]) -> Iterator[Function]:
    """The functions of one file, without what is left out. The regions are those of llvm-cov."""
    line_starts = [0, *accumulate(map(len, source.splitlines(keepends=True)))]

    def offset(line: int, column: int) -> int:
        return line_starts[min(line, len(line_starts)) - 1] + column - 1

    functions = []
    for name, rows in records:
        code = (row for row in rows if row[7] == CODE_REGION)
        regions = [Region(offset(*row[0:2]), offset(*row[2:4]), row[4]) for row in code]
        functions.append(Function(name, regions))
    spans = list(left_out(source, functions))
    for function in functions:
        kept = [
            region
            for region in function.regions
            if not any(start <= region.start and region.end <= end for start, end in spans)
        ]
        if kept:
            yield Function(function.name, kept)


def left_out(source: bytes, functions: list[Function]) -> Iterator[tuple[int, int]]:
    """The start and end of each piece of code that no correct run needs.

    These are planted faults, branches that end in `unreachable`, descriptions, and the messages of
    invariants.
    """
    conditions = {match.end() for match in PLANTED_BRANCH.finditer(source)}
    messages = {match.end() for match in MESSAGE.finditer(source)}
    for function in functions:
        for body in function.regions[:1]:
            if function.name.endswith(".description.getter") or body.start in messages:
                yield body.start, body.end
        blocks = [one for one in function.regions if source.startswith(b"{", one.start)]
        for start in conditions.intersection(one.start for one in function.regions):
            if later := [block for block in blocks if block.start > start]:
                yield start, min(later, key=lambda block: block.start).end
    # The body of a named function always counts, so that no function is missing from the list.
    regions = [
        region
        for function in functions
        for region in function.regions[0 if "closure #" in function.name else 1 :]
    ]
    for call in UNREACHABLE_CALL.finditer(source):
        if around := [one for one in regions if one.start <= call.start() < one.end]:
            innermost = min(around, key=lambda one: one.end - one.start)
            if innermost.count == 0:
                yield innermost.start, innermost.end
