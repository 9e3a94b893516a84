"""Rewrites the node of a release build with BOLT, which moves rare branches out of hot functions.

BOLT's profile fits only the program that it was counted on. So each rewrite first runs three
counting nodes on loopback under direct messages. All steps together take about two minutes.
"""

import argparse
import pathlib
import platform
import shutil
import sys
import tempfile

from branch_counts import DIRECT, bolt_profile, make_counting_checkout, run_loads
from common import PROGRAMS, exit_on_signals, run, say

# The tests have run only on programs that this version of BOLT wrote for this processor.
BOLT, PROCESSOR = "llvm-bolt-19", "x86_64"
NEEDS = "BOLT 19 (Debian: bolt-19 and libbolt-19-dev) on an x86-64 machine"
FLAGS = [
    "--reorder-functions=cdsort",
    "--reorder-blocks=ext-tsp",
    "--split-functions",
    "--split-all-cold",
    "--plt=hot",
]


def find_bolt() -> pathlib.Path | None:
    """Returns BOLT's real folder, if it can rewrite the node on this machine."""
    if platform.machine() != PROCESSOR or not (program := shutil.which(BOLT)):
        return None
    folder = pathlib.Path(program).resolve().parent
    return folder if (folder.parent / "lib/libbolt_rt_instr.a").exists() else None


def rewrite(bolt: pathlib.Path, build: pathlib.Path, output: pathlib.Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        checkout = make_counting_checkout(bolt, build, work)
        (work / "profile").write_text(bolt_profile(bolt, checkout, DIRECT))
        say("rewriting chatnode")
        node = checkout / ".build/release/chatnode"
        node.unlink()
        run(bolt / "llvm-bolt", "chatnode", "--data=profile", *FLAGS, "-o", node, cwd=work)
        # A program that cannot deliver messages must not replace one that can.
        run_loads(checkout, DIRECT)
        # Linux refuses to overwrite a running program, but lets another file take its name.
        copy = output.with_suffix(".new")
        shutil.copy(node, copy)
        copy.replace(output)


def main() -> None:
    exit_on_signals()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--missing", action="store_true", help="only print a missing tool")
    parser.add_argument("--build", type=pathlib.Path, default=PROGRAMS, help="a release build")
    parser.add_argument("--output", type=pathlib.Path, help="default: replace the build's chatnode")
    arguments, bolt = parser.parse_args(), find_bolt()
    if arguments.missing:
        print("" if bolt else NEEDS)
    elif not bolt:
        sys.exit(f"rewriting the node needs {NEEDS}")
    else:
        build = arguments.build.resolve()
        rewrite(bolt, build, arguments.output or build / "chatnode")


if __name__ == "__main__":
    main()
