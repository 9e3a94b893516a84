"""Measures rows of the published figures, and writes the tables of README and Measurements.md."""

import argparse
import dataclasses
import sys
import time

from common import exit_on_signals, say
from figures import measuring, pages, results
from figures.rows import ROWS


def read_arguments() -> argparse.Namespace:
    commands = "".join(f"\n  {name:12} {row.command}" for name, row in ROWS.items())
    parser = argparse.ArgumentParser(
        "scripts/bench",
        description=__doc__,
        epilog=f"rows:{commands}",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    modes = parser.add_mutually_exclusive_group(required=True)
    modes.add_argument("--figures", action="store_true", help="measure and replace rows")
    modes.add_argument("--tables", action="store_true", help="only write the tables")
    # scripts/bench needs the names to tell a row from the file of `--figures FILE`.
    modes.add_argument("--names", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--built", action="store_true", help="take the programs as they are")
    parser.add_argument("--trial", action="store_true", help="run briefly, and record nothing")
    parser.add_argument("rows", nargs="*", metavar="ROW", help="default: all")
    options = parser.parse_intermixed_args()
    if unknown := [name for name in options.rows if name not in ROWS]:
        parser.error(f"no row is called {unknown[0]}; the rows are {' '.join(ROWS)}")
    return options


def try_row(name: str) -> None:
    row = dataclasses.replace(ROWS[name], command=f"{ROWS[name].command} {ROWS[name].trial}")
    print(name, dataclasses.asdict(measuring.measure(name, row)), flush=True)


def replace_row(name: str) -> None:
    result = measuring.measure(name, ROWS[name])
    updated = results.load() | {name: result}
    results.save(updated)
    pages.write(updated)


def measure_rows(options: argparse.Namespace) -> None:
    """A row that fails keeps its result, and does not stop the others."""
    names, failed = list(dict.fromkeys(options.rows or ROWS)), []
    if not options.built:
        programs = sorted({ROWS[name].program for name in names})
        measuring.output_of(f"scripts/build chatnode clusterctl {' '.join(programs)}")
    for name in names:
        began = time.monotonic()
        try:
            (try_row if options.trial else replace_row)(name)
            say(f"row {name} took {time.monotonic() - began:.0f} s")
        except results.Failure as failure:
            say(f"row {name} failed: {failure}")
            failed.append(name)
    if failed:
        raise results.Failure(f"these rows failed: {' '.join(failed)}")


def main() -> None:
    options = read_arguments()
    exit_on_signals()
    try:
        if options.names:
            print(*ROWS)
        elif options.tables:
            pages.write(results.load())
        else:
            measure_rows(options)
    except results.Failure as failure:
        sys.exit(f"scripts/bench: {failure}")


if __name__ == "__main__":
    main()
