"""Reads the files of Callgrind."""

import collections
import pathlib
import subprocess


class Profile:
    def __init__(self, path: pathlib.Path) -> None:
        self.own: collections.Counter[str] = collections.Counter()
        # The instructions within the calls from one function to another, and their number.
        self.edges: collections.Counter[tuple[str, str]] = collections.Counter()
        self.calls: collections.Counter[tuple[str, str]] = collections.Counter()
        names: dict[str, str] = {}
        function, callee, is_call = "", "", False
        for line in path.read_text().splitlines():
            key, _, value = line.partition("=")
            if key in ("fn", "cfn"):
                number, _, name = value.partition(" ")
                callee = names.setdefault(number, name)
                function = callee if key == "fn" else function
            elif key == "calls":
                self.calls[function, callee] += int(value.split()[0])
                is_call = True
            elif line and line[0] in "0123456789+-*":
                cost = int(line.partition(" ")[2] or 0)
                if is_call:
                    self.edges[function, callee] += cost
                else:
                    self.own[function] += cost
                is_call = False
        self.inclusive = self.own.copy()
        for (caller, _), cost in self.edges.items():
            self.inclusive[caller] += cost

    def within(self, function: str) -> int:
        return max((cost for name, cost in self.inclusive.items() if function in name), default=0)

    def calls_to(self, function: str) -> tuple[int, int]:
        """The instructions within the calls to a function, and the number of these calls."""
        edges = [edge for edge in self.edges if function in edge[1] and function not in edge[0]]
        return sum(self.edges[edge] for edge in edges), sum(self.calls[edge] for edge in edges)


def write_reports(raw: pathlib.Path, stem: pathlib.Path, operations: int) -> None:
    """Writes the profile with readable names, and three lists of instructions per operation."""
    readable = stem.with_suffix(".callgrind")
    with raw.open() as source, readable.open("w") as target:
        subprocess.run(
            ["swift", "demangle", "--simplified"], stdin=source, stdout=target, check=True
        )
    profile = Profile(readable)
    total = profile.own.total()
    callers, callees = collections.defaultdict(list), collections.defaultdict(list)
    calls: collections.Counter[str] = collections.Counter()

    def row(cost: int, count: int, name: str) -> str:
        return f"{cost / operations:12,.0f} {cost / total:7.2%} {count / operations:9.2f}  {name}\n"

    for (caller, callee), cost in profile.edges.most_common():
        count = profile.calls[caller, callee]
        calls[callee] += count
        if cost > total / 10_000:
            callers[callee].append(row(cost, count, f"  < {caller}"))
            callees[caller].append(row(cost, count, f"  > {callee}"))
    head = "instructions   share     calls  for one operation\n" + row(total, 0, "all")
    for kind in "self", "inclusive", "callers":
        text = head
        for name, cost in (profile.own if kind == "self" else profile.inclusive).most_common():
            if cost > total / 10_000:
                line = row(cost, calls[name], name)
                block = ["\n", line, *callers[name], *callees[name]]
                text += "".join(block) if kind == "callers" else line
        stem.with_suffix(f".{kind}.txt").write_text(text)
