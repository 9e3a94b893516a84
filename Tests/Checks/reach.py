"""Writes the page of the code that no seed reaches, for `scripts/test reach`.

usage: reach.py SIMULATOR FOLDER_OF_PROFILES

The page must name an existing test for each function that was never entered. Nothing checks that
the test enters the function.

The build with planted faults writes a profile only if `LLVM_PROFILE_FILE` is set. To measure seeds
of your own choice, set it to `FOLDER/%4m.profraw` for `.build-planted/release/simulate`, and then
run `scripts/test reach --from FOLDER`.
"""

import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from counters import read_functions

PAGE = Path("ChaosTests/simulate/simulate.docc/Reach.md")
# In these modules, each function that no seed enters needs an ordinary test.
LISTED_MODULES = ["Raft", "LogStorage", "Replication", "CrossGroup", "EntryDelivery"]
INTRODUCTION = """\
# Reach

Which code the seeds of `scripts/test seeds` never run. No checker can find a bug there.

`scripts/test reach` writes this page, except for the column "test". There, name an ordinary Swift
test that covers the function, as `ModuleTests.Suite/function` in backticks. The command keeps these
names, and fails if one is missing or no such test exists.

A region is a piece of code with its own counter, such as a branch. Planted faults, the branches
that end in `unreachable`, descriptions and the messages of invariants are left out. Closures count
as regions, but not as functions.

## Pure modules
| module | regions | reached | functions never entered |
| --- | ---: | ---: | ---: |"""
PURE_MODULE = re.compile(r'name: "(\w+)", subject: \.\w+, kind: \.pure')
NO_FUNCTION = re.compile(r"(implicit )?closure #|variable initialization |default argument ")
ROW = re.compile(r"\| `(?P<function>.+?)` \| [^|]* \|(?P<tests>.*)\|")
TYPE = re.compile(r"(?:@\w+(?:\(.*\))? |\w+ )*(?:struct|class|enum|actor|extension) ([\w.]+)")
FUNCTION = re.compile(r"\bfunc (?:`(.+?)`|(\w+))[(<]")


@dataclass
class Module:
    regions_count: int = 0
    reached_count: int = 0
    # The name of the file, and that of the function.
    unentered: list[tuple[str, str]] = field(default_factory=list)


def measure(simulator: Path, profiles: list[Path]) -> dict[str, Module]:
    modules = {name: Module() for name in PURE_MODULE.findall(Path("Package.swift").read_text())}
    for file, functions in read_functions(simulator, profiles).items():
        # The folder of a module is Sources/SUBJECT/MODULE.
        module = modules.get(file.parts[2], Module())
        for function in functions:
            module.regions_count += len(function.regions)
            module.reached_count += sum(region.count > 0 for region in function.regions)
            if function.regions[0].count == 0 and not NO_FUNCTION.match(function.name):
                module.unentered.append((file.name, function.name.replace("|", r"\|")))
    return modules


def named_tests(page: str) -> dict[tuple[str, str], str]:
    """The column "test", by module and function. Overloads share their name, and so their row."""
    cells, module = {}, ""
    for line in page.splitlines():
        if line.startswith("## "):
            module = line.removeprefix("## ").strip()
        elif row := ROW.match(line):
            cells[module, row["function"]] = row["tests"].strip()
    return cells


def page_lines(modules: dict[str, Module], cells: dict[tuple[str, str], str]) -> Iterator[str]:
    yield INTRODUCTION
    for name, module in modules.items():
        if module.regions_count == 0:
            yield f"| {name} | none in the simulator | | |"
            continue
        # Rounded down, so that 100 % means all.
        share = f"{1000 * module.reached_count // module.regions_count / 10} %"
        yield f"| {name} | {module.regions_count:,} | {share} | {len(module.unentered)} |"
    for name in LISTED_MODULES:
        yield f"\n## {name}"
        files = {function: file for file, function in sorted(modules[name].unentered)}
        if not files:
            yield "The seeds enter each function."
            continue
        yield "| function never entered | file | test |\n| --- | --- | --- |"
        for function, file in files.items():
            yield f"| `{function}` | {file} | {cells.get((name, function), '')} |"


def swift_tests() -> Iterator[str]:
    """The names of all tests in the sources, so that the check needs no build of the tests."""
    for file in Path("Tests/Swift").glob("**/*Tests/**/*.swift"):
        module = next(part for part in file.parts[2:] if part.endswith("Tests"))
        # The last type that was declared in each column.
        types: dict[int, str] = {}
        is_test = False
        for line in file.read_text().splitlines():
            code = line.lstrip()
            column = len(line) - len(code)
            if declared := TYPE.match(code):
                types[column] = declared[1]
            is_test |= code.startswith("@Test")
            if is_test and (function := FUNCTION.search(code)):
                yield f"{module}.{types.get(column - 4, '')}/{function[1] or function[2]}"
                is_test = False


def complaints(page: str) -> Iterator[str]:
    existing = set(swift_tests())
    for (module, function), cell in named_tests(page).items():
        names = re.findall(r"`(.+?)`", cell)
        if not names:
            yield f"{module}: {function} has no test; reach it, delete it, or name its test"
        for name in names:
            if name not in existing:
                yield f"{module}: {function} names the test {name}, which does not exist"


def main(simulator: Path, folder: Path) -> list[str]:
    """Returns what is wrong."""
    profiles = sorted(folder.glob("*.profraw"))
    if not profiles:
        return [f"{folder} has no profiles; only the build with planted faults writes them"]
    # A profile has only numbers. With another program, they would count for other functions.
    if min(profile.stat().st_mtime for profile in profiles) < simulator.stat().st_mtime:
        return [f"{folder} has profiles that are older than {simulator}; run the seeds again"]
    modules = measure(simulator, profiles)
    if unreached := [name for name in LISTED_MODULES if modules[name].reached_count == 0]:
        return [f"the profiles have no counts of {', '.join(unreached)}, so {PAGE} is unchanged"]
    cells = named_tests(PAGE.read_text()) if PAGE.exists() else {}
    page = "\n".join([*page_lines(modules, cells), ""])
    PAGE.write_text(page)
    print(f"wrote {PAGE}")
    return list(complaints(page))


if __name__ == "__main__":
    try:
        failures = main(*map(Path, sys.argv[1:]))
    except (OSError, subprocess.CalledProcessError) as error:
        failures = [str(error)]
    sys.exit("\n".join(f"scripts/test reach: {failure}" for failure in failures) or 0)
