"""Writes the list of the node's hot functions, which the linker puts side by side.

BOLT counts the calls of the built release under several loads, and orders the functions so that
callers lie beside their callees. That takes about five minutes.
"""

import argparse
import collections
import pathlib
import shutil
import sys
import tempfile

from branch_counts import DIRECT, LIST, bolt_profile, make_counting_checkout
from common import PROGRAMS, exit_on_signals, run

# A function lies with the first tier in which it is hot. Direct messages go first, because their
# nodes sleep between turns and so wake with cold caches.
TIERS = [
    DIRECT,
    {
        "16x16_any phone group100_read": "--seconds 2",
        "direct_tls": "--seconds 2 --connections 600",
        # With fewer messages no group would flush, and no read would need a history file.
        "page50 list50 search_rare sync100": "--seconds 1 --messages 300000",
    },
]
# A function is hot if all nodes together call it this often in the loads of a tier.
CALLS_MINIMUM = 500
STALE_SHARE_MAXIMUM = 0.1
PAGE_BYTES = 4096
SPREAD_MAXIMUM = 1.5


def function_addresses() -> dict[str, range]:
    symbols = run("nm", "--defined-only", "--print-size", "--radix=d", PROGRAMS / "chatnode")
    rows = (row for row in map(str.split, symbols.splitlines()) if len(row) == 4)
    return {
        name: range(int(start), int(start) + int(size))
        for start, size, kind, name in rows
        if kind in "tTW"
    }


def find_tools() -> pathlib.Path:
    """Exits if a tool is missing. Returns BOLT's real folder: only there it finds its library."""
    if not (bolt := shutil.which("llvm-bolt-19") or shutil.which("llvm-bolt")):
        sys.exit("profiling the node needs llvm-bolt (Debian: bolt-19 and libbolt-19-dev)")
    for tool in "nm", "wrk", "openssl":
        if not shutil.which(tool):
            sys.exit(f"profiling the node needs {tool}, which is not installed")
    return pathlib.Path(bolt).resolve().parent


def symbol(name: str) -> str:
    """BOLT appends a slash and a number to the name of a local symbol."""
    return name.partition("/")[0]


def count_calls(profile: str) -> collections.Counter[str]:
    """Each line is a branch: three fields for its source, three for its target, and two counts.

    A call is a branch to offset 0 of another function.
    """
    calls: collections.Counter[str] = collections.Counter()
    for row in map(str.split, profile.splitlines()):
        if len(row) == 8 and row[5] == "0" and row[1] != row[4]:
            calls[symbol(row[4])] += int(row[7])
    return calls


def hot_functions(bolt: pathlib.Path, checkout: pathlib.Path, loads: dict[str, str]) -> list[str]:
    work, profile = checkout.parent, bolt_profile(bolt, checkout, loads)
    (work / "profile").write_text(profile)
    ordering = "--data=profile --reorder-functions=cdsort --generate-function-order=order".split()
    run(bolt / "llvm-bolt", "chatnode", *ordering, "-o", "ordered", cwd=work)
    calls = count_calls(profile)
    ordered = map(symbol, (work / "order").read_text().split())
    if not (hot := [name for name in ordered if calls[name] >= CALLS_MINIMUM]):
        sys.exit(f"BOLT counted no hot function in {', '.join(loads)}")
    return hot


def write_list() -> None:
    bolt, addresses = find_tools(), function_addresses()
    with tempfile.TemporaryDirectory() as folder:
        checkout = make_counting_checkout(bolt, PROGRAMS, pathlib.Path(folder))
        hot = [name for loads in TIERS for name in hot_functions(bolt, checkout, loads)]
    names = [name for name in dict.fromkeys(hot) if name in addresses]
    LIST.write_text("".join(f"{name}\n" for name in names))
    kibibytes = sum(len(addresses[name]) for name in names) // 1024
    print(f"wrote {len(names):,} functions of {kibibytes:,} KiB; scripts/build links them")


def check_list() -> None:
    names = LIST.read_text().split()
    addresses = function_addresses()
    stale = set(names) - addresses.keys()
    print(f"{len(stale):,} of the {len(names):,} hot functions no longer exist")
    if len(stale) >= STALE_SHARE_MAXIMUM * len(names):
        sys.exit("that is a tenth or more; scripts/bench layout writes a new list")
    hot = [addresses[name] for name in names if name in addresses]
    pages = {address // PAGE_BYTES for function in hot for address in function}
    spread = len(pages) * PAGE_BYTES / sum(map(len, hot))
    print(f"the others touch {len(pages):,} pages, which is {spread:.2f} times their size")
    if spread > SPREAD_MAXIMUM:
        sys.exit("they are scattered; build the release with scripts/build")


def main() -> None:
    exit_on_signals()
    parser = argparse.ArgumentParser("scripts/bench layout", description=__doc__)
    parser.add_argument("--check", action="store_true", help="only check the list and the build")
    if parser.parse_args().check:
        check_list()
    else:
        write_list()


if __name__ == "__main__":
    main()
