"""Writes the list of the node's hot functions, which the linker puts side by side.

It samples the built release with perf under several loads, for about three minutes.
"""

import argparse
import collections
import shutil
import sys
import tempfile

from common import PROGRAMS, run, say

ROOT = PROGRAMS.parents[1]
LIST = ROOT / "Sources/Node/CodeLayout/hot-functions.txt"
# A function lies with the first case in which it is hot. Direct messages go first, because their
# nodes sleep between turns and so wake with cold caches.
CASES = {
    "direct": "--seconds 20 --connections 1000",
    "16x16_any": "--seconds 5",
    "phone": "--seconds 5",
    "direct_tls": "--seconds 5 --connections 1000",
    "group100_read": "--seconds 5",
    "page50 list50 sync100": "--seconds 2 --messages 100000",
}
SAMPLES_PER_SECOND = 15_000
# The hot functions of a case are the fewest that have this share of its samples.
HOT_SHARE = 0.99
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


def sample(cases: str, options: str) -> collections.Counter[str]:
    say(f"sampling {cases}")
    record = f"perf record --no-buildid --event cpu-clock:u --freq {SAMPLES_PER_SECOND}".split()
    report = "perf report --quiet --no-demangle --dsos chatnode --fields sample,symbol".split()
    load = f"--built --only rookery --rounds 1 --warm-up 1 {options} --cases".split()
    with tempfile.TemporaryDirectory() as folder:
        run(*record, "--output", "data", ROOT / "scripts/bench", *load, cases, cwd=folder)
        lines = run(*report, "--input", "data", cwd=folder).splitlines()
    counts: collections.Counter[str] = collections.Counter()
    for row in filter(None, map(str.split, lines)):
        counts[row[2]] += int(row[0])
    if not counts:
        sys.exit(f"perf took no sample of chatnode in {cases}")
    return counts


def hot_functions(samples: collections.Counter[str], sizes: dict[str, int]) -> list[str]:
    """Those with the most samples for each byte go first, so that they share the fewest pages."""
    names = []
    missing = HOT_SHARE * samples.total()
    for name, count in samples.most_common():
        if missing > 0 and sizes.get(name):
            names.append(name)
        missing -= count
    return sorted(names, key=lambda name: sizes[name] / samples[name])


def write_list() -> None:
    for tool in "nm", "perf", "wrk", "openssl":
        if not shutil.which(tool):
            sys.exit(f"the list of hot functions needs {tool}, which is not installed")
    sizes = {name: len(addresses) for name, addresses in function_addresses().items()}
    hot = (hot_functions(sample(cases, options), sizes) for cases, options in CASES.items())
    names = dict.fromkeys(name for group in hot for name in group)
    LIST.write_text("".join(f"{name}\n" for name in names))
    kibibytes = sum(sizes[name] for name in names) // 1024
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
    parser = argparse.ArgumentParser("scripts/bench layout", description=__doc__)
    parser.add_argument("--check", action="store_true", help="fail if the list is stale or unused")
    if parser.parse_args().check:
        check_list()
    else:
        write_list()


if __name__ == "__main__":
    main()
