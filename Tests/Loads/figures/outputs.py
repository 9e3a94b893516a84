"""Reads figures from what the benchmarks print. Each reader returns all runs of each figure."""

import collections
import json
import pathlib
import re
from collections.abc import Callable

from .results import Failure

Runs = dict[str, list[float]]
Reader = Callable[[str], Runs]


def bench_lines(output: str) -> Runs:
    """Names the figures of lines such as `peer=etcd case=put_c1 ops_s=850` by all three parts."""
    runs: Runs = collections.defaultdict(list)
    for peer, case, rest in re.findall(r"(?m)^peer=(\S+) case=(\S+)(.*)", output):
        for figure, value in re.findall(r" (\w+)=([\d.]+)(?!\S)", rest):
            runs[f"{peer} {case} {figure}"].append(float(value))
    return dict(runs)


def json_object(output: str) -> Runs:
    """Reads the first object that begins a line."""
    start = re.search(r"(?m)^\{", output)
    fields = json.JSONDecoder().raw_decode(output, start.start())[0] if start else {}
    return {name: [value] for name, value in fields.items() if isinstance(value, int | float)}


def fault_pauses(output: str) -> Runs:
    """Reads the longest pause of each fault from the report that `chaos` names."""
    runs: Runs = collections.defaultdict(list)
    for folder in re.findall(r"(/.*)/report\.html", output)[-1:]:
        for fault in json.loads(pathlib.Path(folder, "report.json").read_text())["faults"]:
            if not fault["took_effect"] or fault["longest_pause_ns"] is None:
                raise Failure(f"a fault {fault['do']} took no effect, or met no probe")
            runs[f"{fault['do']}_ms"].append(fault["longest_pause_ns"] / 1e6)
    return dict(runs)


def phrases(**patterns: str) -> Reader:
    """Each pattern has `#` in the place of its figure, or of several runs with spaces between."""

    def read(output: str) -> Runs:
        runs: Runs = {}
        for name, pattern in patterns.items():
            if found := re.search(pattern.replace("#", r"(\d[\d,. ]*)"), output, re.MULTILINE):
                runs[name] = [float(word.replace(",", "")) for word in found[1].split()]
        return runs

    return read
