"""Writes the profile with which the compiler optimises a release: how often each branch is taken.

It runs the node of `scripts/build --instrumented` under several loads, for about five minutes.
"""

import json
import os
import pathlib
import re
import tempfile

from branch_counts import ROOT, make_checkout, run_loads
from common import PROGRAMS, exit_on_signals, run
from layout import TIERS

PROFILE = ROOT / "Sources/Node/CodeLayout/profile.txt"
NODE = ROOT / ".build-instrumented/release/chatnode"
# In a shorter run, most counts would be those of the nodes' start.
DIRECT_LOAD = {"direct": "--seconds 30 --connections 1000"}
# In a function that the loads run, the compiler takes the branches that they miss for rare. So
# the profile has more loads than the list of hot functions.
FURTHER_LOADS = {
    "256x1_http fanout100x8 members64 accounts50000 uploads4": "--seconds 1",
    "group1000_read": "--seconds 2",
    "search_rare": "--seconds 1 --messages 100000",
}
# A function with lower counts is left out, so the compiler optimises it as usual instead of for
# size. It may be hot under another load, or in another program.
COUNT_MINIMUM = 500


def find_converter() -> pathlib.Path:
    """Only the toolchain's own llvm-profdata is sure to read what its programs write."""
    paths = json.loads(run("swiftc", "-print-target-info"))["paths"]
    return pathlib.Path(paths["runtimeResourcePath"]).parents[1] / "bin/llvm-profdata"


def count_branches(checkout: pathlib.Path, loads: dict[str, str], output: pathlib.Path) -> int:
    """Writes the counts of all nodes under these loads to `output`, and returns their sum."""
    converter = find_converter()
    os.environ["LLVM_PROFILE_FILE"] = f"{output}.%p.raw"
    run_loads(checkout, loads)
    # A node that was killed leaves an empty file.
    files = [file for file in output.parent.glob(f"{output.name}.*.raw") if file.stat().st_size]
    run(converter, "merge", "--output", output, *files)
    summary = run(converter, "show", "--detailed-summary", output)
    return int(re.findall(r"^Total count: (\d+)$", summary, re.MULTILINE)[0])


def frequent_functions(text: str) -> list[str]:
    """Takes LLVM's text format, and returns a line for each function, with tabs for its line ends.

    A function has its name, the hash of its control flow, the number of its counts, those counts,
    and the targets of its indirect calls. LLVM would take a "$" after the counts for the size of a
    bitmap, and Swift's names begin with one. So an empty bitmap, "$0", follows the counts.
    """
    lines: list[str] = []
    for record in text.strip().split("\n\n"):
        fields = [line for line in record.splitlines() if not line.startswith(("#", ":"))]
        end = 3 + int(fields[2])
        if max(map(int, fields[3:end])) >= COUNT_MINIMUM:
            lines.append("\t".join([*fields[:end], "$0", *fields[end:]]))
    return lines


def main() -> None:
    exit_on_signals()
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        checkout = make_checkout(PROGRAMS, work)
        (checkout / ".build/release/chatnode").symlink_to(NODE)
        direct, others = work / "direct", work / "others"
        direct_sum = count_branches(checkout, DIRECT_LOAD, direct)
        others_sum = count_branches(checkout, TIERS[1] | FURTHER_LOADS, others)
        # Direct messages come at a low rate, so only a weight makes the compiler find them hot.
        weighted = f"--weighted-input={max(1, others_sum // direct_sum)},{direct}"
        functions = frequent_functions(run(find_converter(), "merge", "--text", weighted, others))
    PROFILE.write_text("".join(f"{line}\n" for line in [":ir", *functions]))
    print(f"wrote the profile of {len(functions):,} functions; scripts/build compiles with it")


if __name__ == "__main__":
    main()
