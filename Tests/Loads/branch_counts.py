"""Runs the loads of scripts/bench on nodes that count their branches, in a temporary checkout."""

import pathlib
import re
import shutil
import sys

from common import PROGRAMS, run, say, started

ROOT = PROGRAMS.parents[1]
LIST = ROOT / "Sources/Node/CodeLayout/hot-functions.txt"
DIRECT = {"direct": "--seconds 5 --connections 1000"}


def link_with_relocations(build: pathlib.Path, work: pathlib.Path) -> None:
    """Links chatnode as scripts/package does, but with the symbols and relocations for BOLT."""
    objects = (build / "chatnode.product/Objects.LinkFileList").read_text()
    # With ROOKERY_CACHE, the folder in these paths is gone.
    paths = re.findall(r"^.*/release/(.*\.o)'?$", objects, re.MULTILINE)
    (work / "objects").write_text("".join(f'"{build / path}"\n' for path in paths))
    flags = "--gc-sections --no-export-dynamic --defsym=main=chatnode_main --emit-relocs -S".split()
    flags += [f"--symbol-ordering-file={LIST}", "--no-warn-symbol-ordering"]
    link = "swiftc -emit-executable -static-stdlib -no-toolchain-stdlib-rpath -use-ld=lld".split()
    link += [word for flag in flags for word in ("-Xlinker", flag)]
    run(*link, "@objects", "-lcrypt", "-o", "chatnode", cwd=work)


def make_checkout(build: pathlib.Path, work: pathlib.Path) -> pathlib.Path:
    """A checkout for scripts/bench that lacks only chatnode."""
    checkout = work / "checkout"
    programs = checkout / ".build/release"
    programs.mkdir(parents=True)
    shutil.copytree(ROOT / "scripts", checkout / "scripts")
    for folder in "Sources", "Tests", "cluster-configs":
        (checkout / folder).symlink_to(ROOT / folder)
    for program in "clusterctl", "chatbench":
        (programs / program).symlink_to(build / program)
    # Adds 10,000 to each port, because a cluster may be running on the usual ones.
    config = (ROOT / "cluster-configs/bench.json5").read_text()
    (work / "bench.json5").write_text(config.replace("Port: ", "Port: 1"))
    return checkout


def run_loads(checkout: pathlib.Path, loads: dict[str, str]) -> None:
    for cases, options in loads.items():
        say(f"running {cases}")
        load = f"--built --only rookery --config bench.json5 --rounds 1 --warm-up 1 {options}"
        words = [str(checkout / "scripts/bench"), *load.split(), "--cases", cases]
        with started(words, cwd=checkout.parent) as bench:
            output, _ = bench.communicate()
        if bench.returncode:
            sys.exit(f"the load {cases} failed: {output[-400:]}")


def make_counting_checkout(
    bolt: pathlib.Path, build: pathlib.Path, work: pathlib.Path
) -> pathlib.Path:
    """A checkout whose nodes write their counts into `work` when they stop."""
    say("instrumenting chatnode")
    link_with_relocations(build, work)
    checkout = make_checkout(build, work)
    counting = f"--instrumentation-file={work / 'node'}", "--instrumentation-file-append-pid"
    node = checkout / ".build/release/chatnode"
    run(bolt / "llvm-bolt", "chatnode", "--instrument", *counting, "-o", node, cwd=work)
    return checkout


def bolt_profile(bolt: pathlib.Path, checkout: pathlib.Path, loads: dict[str, str]) -> str:
    """Returns BOLT's profile of all nodes under these loads."""
    work = checkout.parent
    run_loads(checkout, loads)
    counts = list(work.glob("node.*.fdata"))
    profile = run(bolt / "merge-fdata", *counts, cwd=work)
    for file in counts:
        file.unlink()
    return profile
