"""Counts what one operation costs all nodes together. ChaosTests/costs/costs.docc says how."""

import argparse
import concurrent.futures
import dataclasses
import os
import pathlib
import platform
import shutil
import subprocess
import sys

import ageing
import large
import phone_day
import ratios
import stored
from cluster import Failure, expect
from counting import Counts, Meter, prepare
from growth import DIMENSIONS, GROWTH_MAXIMUM, factor, may_grow
from loads import LOADS, NODE_LOADS, Load
from overhead import check_overhead
from scene import Sizes

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = ROOT / os.environ.get("ROOKERY_PROGRAMS", ".build/release") / "costs"
TABLE = pathlib.Path(__file__).with_name("table.txt")
COLUMNS = ["instructions", "syncs", "peer_frames", "peer_bytes", "disk_bytes", "read_bytes"]
AGEING_TABLE = TABLE.with_name("ageing.txt")
# The first three depend on the toolchain.
AGEING_COLUMNS = ["idle", "memory", "restarted", "snapshots", "history"]
RISE_MAXIMUM = 1.02
# The reader has few chats, so that these already lie in different groups at the smaller size.
GROWTH_SIZES = Sizes(groups=8, accounts=500, files=200, chats=3, members=20)
Table = dict[str, Counts]


def described(loads: dict[str, Load]) -> str:
    return "\n".join(f"  {name:14}{load.__doc__}" for name, load in loads.items())


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/costs",
        description=__doc__,
        epilog=f"loads:\n{described(LOADS)}\n\nonly for --per-node:\n{described(NODE_LOADS)}",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("loads", nargs="*", metavar="LOAD", help="only these loads")
    modes = parser.add_mutually_exclusive_group()
    for name, meaning in {
        "check": "fail if a count is over 2 %% above the committed table",
        "write": "put the counts into the committed table",
        "growth": "compare with ten times each size, one at a time; fail if a count grows",
        "per-node": "print the counts and the memory of an average node, and of the leader of g0",
        "rows": "count each operation at a usual size and at ten times that; fail if it grows",
        "operations": "list the operations that have a row, or a reason why they need none",
        "overhead": "compare 200 nodes with 20 at the plan's load; fail above the targets",
    }.items():
        modes.add_argument(f"--{name}", action="store_true", help=meaning)
    for name, meaning in {
        "ageing": "count what erased visitors leave, and check old clusters' splits and limits",
        "large": "320 nodes deliver and lose a node; --check counts among 128 and 256 instead",
        "phone": "count a phone's day among 3, 12 and 24 nodes; --check compares with the plan",
        "no-badges": "let the push service of --phone do without badges",
        "stored": "count the memory and disk of quiet chats; --check compares with the plan",
        "profile": "write each load's profile to .build/costs",
        "plant": "waste 3 %% more instructions, which --check must find",
        "sample": "let --rows count only the rows of operations that once grew too fast",
        "together": "let --growth grow all sizes but the nodes in one cluster, which is quicker",
        "no-valgrind": "count all but the instructions, which is much quicker",
        "built": "use the program in $ROOKERY_PROGRAMS or .build/release as it is",
    }.items():
        parser.add_argument(f"--{name}", action="store_true", help=meaning)
    parser.add_argument("--only", action="append", choices=DIMENSIONS, help="what --growth grows")
    parser.add_argument(
        "--dimension", action="append", choices=ratios.DIMENSIONS, help="what --rows grows"
    )
    parser.add_argument("--match", default="", metavar="TEXT", help="only rows with this text")
    parser.add_argument(
        "--jobs", type=int, choices=range(1, 8), default=2, help="clusters of --growth at a time"
    )
    for size in dataclasses.fields(Sizes):
        meaning = f"default {size.default}; with --growth {getattr(GROWTH_SIZES, size.name)}"
        parser.add_argument(f"--{size.name}", type=int, metavar="N", help=meaning)
    options = parser.parse_intermixed_args()
    given = {key: vars(options)[key] for key in vars(Sizes()) if vars(options)[key] is not None}
    sizes = options.sizes = dataclasses.replace(
        GROWTH_SIZES if options.growth else Sizes(), **given
    )
    if unknown := set(options.loads) - set(LOADS | NODE_LOADS if options.per_node else LOADS):
        parser.error(f"there is no load {min(unknown)}")
    if not all(0 <= size <= 10_000_000 for size in given.values()):
        parser.error("sizes go from 0 to 10,000,000")
    if sizes.nodes < 3 or not 2 <= sizes.chats <= 200 or sizes.members < 2:
        parser.error("the loads need at least 3 nodes and 2 members, and 2 to 200 chats")
    if options.phone or options.large:
        check_own_loads(parser, options, set(given))
    elif given and (options.check or options.write):
        parser.error("the committed table has only the default sizes")
    if options.overhead and (given or options.loads):
        parser.error("--overhead has its own sizes and loads")
    others = (options.growth, options.per_node, options.overhead, options.profile, options.plant)
    if options.ageing and (given or options.loads or any(others)):
        parser.error("--ageing has its own sizes and loads, and no mode but --check and --write")
    if options.stored:
        modes_given = options.write, options.ageing, options.phone, options.large, *others
        if given or options.loads or any(modes_given):
            parser.error("--stored has its own sizes and loads, and no mode but --check")
        options.no_valgrind = True
    if (options.sample or options.dimension or options.match) and not options.rows:
        parser.error("--sample, --dimension and --match need --rows")
    own_loads = options.ageing, options.stored, options.phone, options.large
    if options.rows and (given or options.loads or any(own_loads)):
        parser.error("--rows has its own sizes and loads")
    if options.no_badges and (options.check or not options.phone):
        parser.error("--no-badges needs --phone, and takes no --check")
    needs_valgrind = options.write or options.profile or options.plant or options.overhead
    if options.no_valgrind and (needs_valgrind or options.rows):
        parser.error("--write, --profile, --plant, --overhead and --rows need Valgrind")
    if options.plant and not options.check:
        parser.error("--plant needs --check")
    if (options.only or options.together) and not options.growth:
        parser.error("--only and --together need --growth")
    if options.profile and options.growth:
        parser.error("--profile takes one size, such as --groups 80, and not --growth")
    if not (options.no_valgrind or options.operations or shutil.which("valgrind")):
        parser.error("install valgrind, or add --no-valgrind")
    # Up to five nodes are all voters of g0.
    per_node = [name for name in NODE_LOADS if name != "scrape" or sizes.nodes > 5]
    usual = ["idle", "connect", *per_node] if options.per_node else list(LOADS)
    options.loads = options.loads or usual
    return options


def check_own_loads(
    parser: argparse.ArgumentParser, options: argparse.Namespace, sizes: set[str]
) -> None:
    mode, other = ("--phone", "large") if options.phone else ("--large", "phone")
    others = "loads", "write", "growth", "per_node", "overhead", "ageing", "plant", other
    if sizes - {"nodes"} or any(vars(options)[name] for name in others):
        parser.error(f"{mode} has its own loads, no size but --nodes, and no mode but --check")
    if options.check and options.no_valgrind:
        parser.error(f"{mode} --check needs Valgrind")
    if options.phone and options.sizes.nodes > phone_day.NODES[-1]:
        parser.error(f"--phone takes at most {phone_day.NODES[-1]} nodes")
    if options.large:
        options.no_valgrind = not options.check
        options.nodes = options.nodes or (large.CHECK_NODES if options.check else large.RUN_NODES)
        least = large.NODES_MINIMUM * (2 if options.check else 1)
        if options.nodes < least:
            parser.error(f"--large takes at least {least} nodes")


def toolchain() -> str:
    """What decides the instructions besides the code. The C library chooses routines by AVX2."""
    swift, valgrind = (
        subprocess.run([tool, "--version"], capture_output=True, text=True, check=True).stdout
        for tool in ("swift", "valgrind")
    )
    has_avx2 = "avx2" in pathlib.Path("/proc/cpuinfo").read_text()
    processor = platform.machine() + (" with AVX2" if has_avx2 else "")
    library = " ".join(platform.libc_ver())
    return f"{swift.splitlines()[0]}, {library}, {valgrind.strip()}, {processor}"


def number(count: float | None) -> str:
    return "-" if count is None else f"{count:,.{2 if count < 1_000 else 0}f}"


def line(name: str, cells: list[str]) -> str:
    return f"{name:20}" + "".join(f" {cell:>12}" for cell in cells)


def row(name: str, counts: Counts, columns: list[str] = COLUMNS) -> str:
    return line(name, [number(counts.get(column)) for column in columns])


def read_table(path: pathlib.Path) -> tuple[str, Table]:
    made_with, head, *rows = path.read_text().splitlines()
    return made_with, {
        name: dict(zip(head.split()[1:], map(float, cells), strict=True))
        for name, *cells in (each.replace(",", "").split() for each in rows)
    }


def rises(table: Table, committed: Table, columns: list[str]) -> list[str]:
    found = [f"{load} is not in the table" for load in table if load not in committed]
    for load in filter(committed.__contains__, table):
        for column in columns:
            old, new = committed[load][column], table[load][column]
            if round(new, 2) > old * RISE_MAXIMUM:
                share = f" ({new / old - 1:+.1%})" if old else ""
                found.append(f"{load}: {column} rose from {number(old)} to {number(new)}{share}")
    return found


def measure(meter: Meter, load: str, options: argparse.Namespace) -> Counts:
    reports = ROOT / ".build/costs" if options.profile else None
    try:
        counts = meter.measure(load, reports=reports)
        if options.plant:
            # A first try shows what the wasted work costs.
            rise = meter.measure(load, waste=100)["instructions"] / counts["instructions"] - 1
            counts = meter.measure(load, waste=round(100 * 0.03 / rise))
    except Failure as failure:
        raise Failure(f"{load}: {failure}") from None
    return counts


def print_table(options: argparse.Namespace) -> None:
    made_with, committed = read_table(TABLE)
    is_comparable = not options.no_valgrind and made_with == toolchain()
    if options.write and not is_comparable and set(options.loads) != set(LOADS):
        raise Failure("the table comes from another toolchain, so --write needs all loads")
    table: Table = {}
    print(line("load", COLUMNS))
    with prepare(PROGRAM, options.sizes, not options.no_valgrind) as meter:
        for load in options.loads:
            table[load], change = measure(meter, load, options), ""
            old = committed.get(load, {}).get("instructions")
            if is_comparable and old and options.sizes == Sizes():
                change = f"  x {table[load]['instructions'] / old:.3f}"
            print(row(load, table[load]) + change, flush=True)
    if options.write:
        table = committed | table
        rows = [row(load, table[load]) for load in LOADS if load in table]
        TABLE.write_text("\n".join([toolchain(), line("load", COLUMNS), *rows, ""]))
    if options.check:
        if not is_comparable and not options.no_valgrind:
            print(f"skipped: the instructions, because the table has those of {made_with}")
        found = rises(table, committed, COLUMNS if is_comparable else COLUMNS[1:])
        expect(not found, "\n".join(["counts have risen; --write accepts that", *found]))
        print("no count has risen by over 2 %")


def print_ageing(options: argparse.Namespace) -> None:
    with prepare(PROGRAM, ageing.SIZES, not options.no_valgrind) as meter:
        counts = ageing.measure_remains(meter)
        lines = [line("load", AGEING_COLUMNS), row("visitor", counts, AGEING_COLUMNS)]
        print(*lines, sep="\n", flush=True)
        found = list(ageing.broken_rules(meter.scene, ageing.RULES_OF_AGED_CLUSTER))
    with prepare(PROGRAM, dataclasses.replace(ageing.SIZES, nodes=1), False) as meter:
        found += ageing.broken_rules(meter.scene, ageing.RULES_OF_ONE_NODE)
    if options.write:
        AGEING_TABLE.write_text("\n".join([toolchain(), *lines, ""]))
    if options.check:
        made_with, committed = read_table(AGEING_TABLE)
        is_comparable = not options.no_valgrind and made_with == toolchain()
        if not is_comparable and not options.no_valgrind:
            print(f"skipped: instructions and memory, because the table has those of {made_with}")
        found += rises({"visitor": counts}, committed, AGEING_COLUMNS[0 if is_comparable else 3 :])
    expect(not found, "\n".join(["the ageing check has failed", *found]))


def print_phone_day(options: argparse.Namespace) -> None:
    columns, missed = ["instructions", "frames", "peer_bytes", "us"], list[str]()
    sizes = [options.nodes] if options.nodes else list(phone_day.NODES)
    reports = ROOT / ".build/costs" if options.profile else None
    for nodes, table in phone_day.count_phone_day(
        PROGRAM, sizes, not options.no_valgrind, not options.no_badges, reports
    ):
        rows = [row(name, counts, columns) for name, counts in table.items()]
        print(line(f"{nodes} nodes", columns), *rows, sep="\n", flush=True)
        if options.check:
            missed += phone_day.missed_targets(table, nodes, PROGRAM.with_name("clusterctl"))
    expect(not missed, "\n".join(["a phone's day has missed its targets", *missed]))


def print_stored(options: argparse.Namespace) -> None:
    counts = stored.measure(PROGRAM)
    print(*(line(name, [number(count)]) for name, count in counts.items()), sep="\n", flush=True)
    if options.check:
        missed = list(stored.missed_targets(counts, PROGRAM.with_name("clusterctl")))
        expect(not missed, "\n".join(["the plan differs from the counts", *missed]))


def print_large(options: argparse.Namespace) -> None:
    tables = []
    reports = ROOT / ".build/costs" if options.profile else None
    for nodes, table in large.count_large(PROGRAM, options.nodes, reports):
        rows = [row(name, counts, large.COLUMNS) for name, counts in table.items()]
        print(line(f"{nodes} nodes", large.COLUMNS), *rows, sep="\n", flush=True)
        tables.append(table)
    missed = list(large.missed_targets(*tables))
    expect(not missed, "\n".join(["a large cluster has missed its targets", *missed]))


def measure_at(sizes: Sizes, options: argparse.Namespace) -> tuple[Table, str]:
    with prepare(PROGRAM, sizes, not options.no_valgrind) as meter:
        return {load: measure(meter, load, options) for load in options.loads}, memory(meter)


def print_growth(options: argparse.Namespace) -> None:
    columns = [*COLUMNS[1 if options.no_valgrind else 0 :], "snapshots"]
    steps = [[dimension] for dimension in options.only or DIMENSIONS]
    if options.together:
        steps = [options.only or [each for each in DIMENSIONS if each != "nodes"]]
    failed: set[str] = set()
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        first, runs = pool.submit(measure_at, options.sizes, options), []
        for step in steps:
            grown = {dimension: 10 * getattr(options.sizes, dimension) for dimension in step}
            sizes = dataclasses.replace(options.sizes, **grown)
            runs.append((grown, pool.submit(measure_at, sizes, options)))
        base, footer = first.result()
        rows = [row(load, counts, columns) for load, counts in base.items()]
        print(options.sizes, line("load", columns), *rows, footer, sep="\n", flush=True)
        for grown, run in runs:
            table, footer = run.result()
            title = ", ".join(f"{dimension} = {size:,}" for dimension, size in grown.items())
            print("", title, line("load", columns), sep="\n")
            for load, counts in table.items():
                cells = [
                    factor(base[load][column], counts[column], may_grow(load, column, grown))
                    for column in columns
                ]
                print(line(load, cells))
                if any(cell.startswith("!") for cell in cells):
                    failed.add(load)
            print(footer, flush=True)
    expect(not failed, f"over {GROWTH_MAXIMUM} times the cost: {', '.join(sorted(failed))}")


def memory(meter: Meter) -> str:
    counts = meter.memory()
    mean, leader = counts["memory"] / meter.scene.sizes.nodes, counts["leader memory"]
    return f"bytes of memory: {mean:,.0f} on an average node, {leader:,} on the leader of g0"


def print_per_node(options: argparse.Namespace) -> None:
    columns = ["turn_ns" if options.no_valgrind else "first_thread", "turns", *COLUMNS[1:-1]]
    print(options.sizes, line("load", columns), sep="\n")
    with prepare(PROGRAM, options.sizes, not options.no_valgrind) as meter:
        for load in options.loads:
            counts = measure(meter, load, options)
            mean = {column: counts[column] / options.sizes.nodes for column in columns}
            print(row(f"{load}, average", mean, columns))
            print(row(f"{load}, leader", counts, [f"leader {key}" for key in columns]), flush=True)
        print(memory(meter))


def main() -> None:
    options = parse_arguments()
    if options.operations:
        print(*ratios.operations(), sep="\n")
        return
    try:
        if not options.built and "ROOKERY_PROGRAMS" not in os.environ:
            subprocess.run([ROOT / "scripts/build", "costs"], check=True)
            if (options.phone or options.stored) and options.check:
                subprocess.run([ROOT / "scripts/build", "clusterctl"], check=True)
        expect(PROGRAM.exists(), f"there is no {PROGRAM}; scripts/build costs makes it")
        if options.profile:
            (ROOT / ".build/costs").mkdir(parents=True, exist_ok=True)
        if options.growth:
            print_growth(options)
        elif options.rows:
            chosen = ratios.choose(options.dimension, options.match, options.sample)
            reports = ROOT / ".build/costs" if options.profile else None
            ratios.check(PROGRAM, chosen, reports)
        elif options.phone:
            print_phone_day(options)
        elif options.stored:
            print_stored(options)
        elif options.large and options.check:
            print_large(options)
        elif options.large:
            large.run_large(PROGRAM, options.nodes)
        elif options.ageing:
            print_ageing(options)
        elif options.overhead:
            check_overhead(PROGRAM, ROOT / ".build/costs" if options.profile else None)
        elif options.per_node:
            print_per_node(options)
        else:
            print_table(options)
    except (Failure, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"scripts/costs: {failure}")


if __name__ == "__main__":
    main()
