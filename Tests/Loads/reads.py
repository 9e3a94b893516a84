"""The reading cases of scripts/bench. Each system is filled once, then they take turns."""

import argparse
import contextlib
import os
import pathlib
import time

from common import exit_on_signals, record, report, say
from history import CHAT_MESSAGES, READER_CHATS
from postgres import QUERIES, Postgres, find_programs
from rookery import Rookery


def remark(text: str) -> None:
    """A line that stands above the tables."""
    record(f"# {text}")


def fill(system: Rookery | Postgres, readers: int) -> None:
    say(f"filling {system.name}")
    start = time.monotonic()
    system.fill()
    # Writing back the files must not run beside a measurement.
    os.sync()
    count = readers * READER_CHATS * CHAT_MESSAGES
    remark(f"reading: {system.name} took {count:,} messages in {time.monotonic() - start:.0f} s")


def measure(systems: list[Rookery | Postgres], case: str, options: argparse.Namespace) -> None:
    say(f"preparing {case}")
    systems = [system for system in systems if system.prepare(case)]
    for system in systems:
        system.measure(case, options.warm_up)
    for _ in range(options.rounds):
        for system in systems:
            report(system.name, case, system.measure(case, options.seconds))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in "config", "state":
        parser.add_argument(f"--{name}", type=pathlib.Path, required=True)
    for name in "messages", "rounds", "seconds", "warm-up":
        parser.add_argument(f"--{name}", type=int, required=True)
    parser.add_argument("--only", default="")
    parser.add_argument("cases", nargs="+")
    options = parser.parse_args()
    exit_on_signals()
    has_history = any(case in QUERIES for case in options.cases)
    readers = options.messages // CHAT_MESSAGES // READER_CHATS
    systems: list[Rookery | Postgres] = []
    with contextlib.ExitStack() as stack:
        if options.only != Postgres.name:
            systems.append(Rookery(options.config, options.state, readers))
        if options.only != Rookery.name and has_history:
            if programs := find_programs():
                systems.append(stack.enter_context(contextlib.closing(Postgres(programs, readers))))
            else:
                remark("left out: postgres: PostgreSQL with pgbench is not installed")
        for system in systems if has_history else []:
            fill(system, readers)
        for case in dict.fromkeys(options.cases):
            measure(systems, case, options)


if __name__ == "__main__":
    main()
