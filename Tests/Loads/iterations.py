"""Reads what iterations.c has recorded of a node."""

import bisect
import collections
import dataclasses
import pathlib
import shutil
import subprocess

NAMED_CALLS_MAXIMUM = 4


@dataclasses.dataclass
class Iteration:
    began: float
    cpu_seconds: float
    # The addresses of the calls in each sample, the outermost first.
    stacks: list[list[int]]


def read_iterations(file: pathlib.Path) -> list[Iteration]:
    """Those with over 1 ms of CPU time."""
    iterations = []
    # The node may be writing the last line.
    for line in file.read_text().split("\n")[:-1]:
        began, _, cpu, *samples = line.split()
        stacks = [[int(word, 16) for word in reversed(one.split(","))] for one in samples]
        iterations.append(Iteration(float(began), float(cpu), stacks))
    return iterations


class Functions:
    """The functions of a running program, without those of its shared libraries."""

    def __init__(self, process: int) -> None:
        program = pathlib.Path(f"/proc/{process}/exe").resolve()
        mappings = pathlib.Path(f"/proc/{process}/maps").read_text().splitlines()
        first = next(line for line in mappings if line.endswith(str(program)))
        base = int(first.partition("-")[0], 16)
        command = ["nm", "--numeric-sort", "--defined-only", str(program)]
        table = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
        rows = [line.split(maxsplit=2) for line in table.splitlines()]
        self.starts = [base + int(address, 16) for address, _, _ in rows]
        self.names = [name for _, _, name in rows]

    def named(self, stack: list[int]) -> list[str]:
        # A return address can be the first byte of the next function.
        places = (bisect.bisect(self.starts, address - 1) for address in stack)
        return [self.names[place - 1] for place in places if 0 < place < len(self.starts)]

    def describe(self, iteration: Iteration) -> str:
        """The innermost calls that at least a third of the samples share."""
        stacks = [self.named(stack) for stack in iteration.stacks]
        chains = collections.Counter(
            tuple(stack[: depth + 1]) for stack in stacks for depth in range(len(stack))
        )
        shared = [chain for chain, count in chains.items() if 3 * count >= len(stacks)]
        if not shared:
            return "no function is known"
        chain = max(shared, key=len)
        calls = " > ".join(demangled(chain[-NAMED_CALLS_MAXIMUM:]))
        return f"{chains[chain]} of {len(stacks)} samples in {calls}"


def demangled(names: tuple[str, ...]) -> list[str]:
    if not shutil.which("swift"):
        return list(names)
    command = ["swift", "demangle", "--simplified", "--compact", *names]
    lines = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    return [line.replace("specialized ", "") for line in lines.splitlines()]
