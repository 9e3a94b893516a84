"""Runs the command of a row, and notes on which programs and machine it ran."""

import os
import pathlib
import platform
import re
import shlex
import shutil
import statistics
import sys
import time

from common import PROGRAMS, run, say, started
from peers import ejabberd, etcd, nats
from postgres import find_programs

from .lines import figures_of
from .outputs import Runs
from .results import FILE, ROOT, Failure, Result
from .rows import Row

IDLE_SHARE_MINIMUM = 0.85
IDLE_WAIT_SECONDS = 5


def peer_version(peer: str) -> str:
    """Fails if the peer is missing, because scripts/bench would go on without it."""
    if peer == "etcd" and etcd.is_installed():
        title, text = "etcd", run("etcd", "--version")
    elif peer == "nats" and nats.is_installed():
        title, text = "NATS", run(nats.PROGRAM, "--version")
    elif peer == "ejabberd" and ejabberd.is_installed():
        title, text = "ejabberd", str(ejabberd.APPLICATIONS[-1])
    elif peer == "postgres" and shutil.which("wrk") and (programs := find_programs()):
        title, text = "PostgreSQL", run(programs / "pgbench", "--version")
    else:
        needed = "PostgreSQL and wrk" if peer == "postgres" else peer
        raise Failure(f"it needs {needed}; Sources/Measurements.md lists the packages")
    return " ".join([title, *re.findall(r"\d+(?:\.\d+)+", text)[:1]])


def version_and_commit() -> tuple[str, str]:
    """Asks the program, which may be older than the checkout."""
    text = run(PROGRAMS / "chatnode", "--version").strip()
    if not (found := re.fullmatch(r"chatnode (\S+) \(commit ([0-9a-f]{8,})\)", text)):
        raise Failure(f'"{text}" names no commit: build it with scripts/build in a git checkout')
    return found[1], found[2] + (", with local changes" if has_local_changes() else "")


def has_local_changes() -> bool:
    """Pages and the data file do not count, because each run changes them."""
    words = ["git", "status", "--porcelain", "-uno", ":!*.md", f":!{FILE.relative_to(ROOT)}"]
    return (ROOT / ".git").exists() and bool(run(*words, cwd=ROOT))


def is_idle_for_a_second() -> bool:
    def ticks() -> list[int]:
        return [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]

    before = ticks()
    time.sleep(1)
    spent = [end - start for start, end in zip(before, ticks(), strict=True)]
    return spent[3] >= IDLE_SHARE_MINIMUM * sum(spent)


def machine() -> str:
    models = re.findall(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    model = re.sub(r"\((R|TM)\)| Processor| CPU| @", "", (models or [platform.machine()])[0])
    is_idle = any(is_idle_for_a_second() for _ in range(IDLE_WAIT_SECONDS))
    processors = len(os.sched_getaffinity(0))
    return f"{model}, {processors} processors" + ("" if is_idle else ", beside other work")


def output_of(command: str) -> str:
    """Also shows the output as progress."""
    say(command)
    environment = os.environ | {"ROOKERY_PROGRAMS": str(PROGRAMS), "PYTHONDONTWRITEBYTECODE": "1"}
    lines = []
    with started(shlex.split(command), cwd=ROOT, env=environment) as child:
        for line in child.stdout or []:
            lines.append(line)
            print(line, end="", file=sys.stderr)
    if child.returncode:
        raise Failure(f"{command} ended with status {child.returncode}")
    return "".join(lines)


def summarize(name: str, runs: Runs) -> dict[str, list[float]]:
    if missing := [figure for figure in figures_of(name) if figure not in runs]:
        raise Failure(f"its command did not print {', '.join(missing)}")

    def summary(values: list[float]) -> list[float]:
        ends = [min(values), max(values)] if len(values) > 1 else []
        return [round(value, 2) for value in (statistics.median(values), *ends)]

    return {figure: summary(runs[figure]) for figure in figures_of(name)}


def measure(name: str, row: Row) -> Result:
    for program in "chatnode", "clusterctl", row.program:
        if not (PROGRAMS / program).exists():
            raise Failure(f"{program} is not built: leave out --built")
    conditions = ", ".join(filter(None, [row.conditions, *map(peer_version, row.peers)]))
    (version, commit), where = version_and_commit(), machine()
    figures = summarize(name, row.read(output_of(row.command)))
    return Result(row.command, version, commit, where, conditions, figures)
