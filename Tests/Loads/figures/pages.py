"""Writes the tables of the README and of Measurements.md, between the comments that mark them."""

import pathlib
import re

from .lines import (
    ARRIVAL,
    DIRECT_CPU,
    KILL,
    LISTS,
    PAGES,
    RECEIPT,
    SENDS,
    SILENCE,
    TABLES,
    Line,
    Other,
)
from .results import ROOT, Failure, Result, Results

BLOCK = re.compile(r"(?s)<!-- figures: (\w+) -->.*?<!-- end -->")
README_LINES = {
    "100-byte messages a second to offline receivers, with 256 in flight": SENDS,
    "median time until a direct message reaches its recipient, at 300 a second": ARRIVAL,
    'median time until its sender sees "delivered"': RECEIPT,
    "CPU for that message, with a typing indicator and delivery and read receipts": DIRECT_CPU,
    "pages of 50 old messages a second, from the cache": PAGES,
    "chat lists a second, repeated and therefore cached": LISTS,
}
README_PEERS = {
    "JetStream": "NATS JetStream, without syncing to disk",
    "NATS": "NATS, which stores nothing",
    "PostgreSQL": "one PostgreSQL server",
}
# This set-up shares no syncs between messages, so it would mislead without its method.
README_OMITTED_PEER: str = "JetStream that syncs"


def rounded(value: float, digits: int) -> str:
    """Rounds to significant digits. It writes 6.0, but not 0.70: that zero may be unmeasured."""
    number = float(f"{value:.{digits}g}")
    text = f"{number:,f}".rstrip("0").rstrip(".")
    return f"{number:#.2g}" if len(text) == 1 and number else text


def median_text(line: Line, figure: str, results: Results, digits: int) -> str:
    median = results[line.row].figures[figure][0]
    return f"{rounded(median / line.unit.divisor, digits)} {line.unit.name}".strip()


def cell(line: Line, figure: str, results: Results) -> str:
    ends = [rounded(end / line.unit.divisor, 3) for end in results[line.row].figures[figure][1:]]
    return median_text(line, figure, results, 3) + (f" ({' to '.join(ends)})" if ends else "")


def ratio_cells(line: Line, other: Other, result: Result) -> list[str]:
    """Returns the ratio, and its target with the verdict."""
    ours, theirs = result.figures[line.figure][0], result.figures[other.figure][0]
    ratio = rounded(ours / theirs, 3) if theirs else ""
    if other.at_least:
        target, is_met = f"≥ {other.at_least}", ours >= other.at_least * theirs
    elif other.at_most:
        target, is_met = f"≤ {other.at_most}", ours <= other.at_most * theirs
    else:
        return [ratio, ""]
    return [ratio, f"{target}, {'met' if is_met else '**missed**'}"]


def markdown(head: list[str], rows: list[list[str]]) -> str:
    """A heading that ends with a colon aligns its column to the right."""
    rule = ["---:" if title.endswith(":") else "---" for title in head]
    rows = [[title.rstrip(":") for title in head], rule, *rows]
    return "\n".join("|" + "".join(f" {one} |" if one else " |" for one in row) for row in rows)


def measured_others(line: Line, results: Results) -> list[Other]:
    return [one for one in line.others if one.figure in results[line.row].figures]


def table(lines: list[Line], results: Results) -> str:
    """A new row, or a new compared system, appears when it has been measured."""
    lines = [line for line in lines if line.row in results]
    compared = ["compared with", "ratio:", "target"] if any(one.others for one in lines) else []
    rows = []
    for line in lines:
        result = results[line.row]
        ours = [line.title.format(conditions=result.conditions), cell(line, line.figure, results)]
        first, *further = [
            [f"{one.title}: {cell(line, one.figure, results)}", *ratio_cells(line, one, result)]
            for one in measured_others(line, results)
        ] or [[""] * len(compared)]
        rows.append([*ours, *first, f"`{line.row}`, {result.version}"])
        rows += [["", "", *cells, ""] for cells in further]
    return markdown(["figure", "Rookery:", *compared, "row, version"], rows)


def origins(results: Results) -> str:
    rows = [
        [f"`{name}`", f"`{one.command}`", one.commit, one.machine, one.conditions]
        for name, one in results.items()
    ]
    return markdown(["row", "command", "commit", "machine", "conditions"], rows)


def readme_table(results: Results) -> str:
    def text(line: Line, figure: str = "") -> str:
        return median_text(line, figure or line.figure, results, 2)

    rows = []
    for title, line in README_LINES.items():
        others = (
            f"{README_PEERS.get(one.title, one.title)}: {text(line, one.figure)}"
            for one in measured_others(line, results)
            if one.title != README_OMITTED_PEER
        )
        rows.append([title, text(line), ". ".join(others), results[line.row].version])
    kill, silence = results[KILL.row], results[SILENCE.row]
    silent = f"Rookery, if the leader is lost silently: {text(SILENCE)} ({silence.conditions})"
    versions = "; ".join(dict.fromkeys([kill.version, silence.version]))
    title = "median pause of a chat after `kill -9` of its leader"
    rows.append([title, text(KILL), silent, versions])
    machines = {results[line.row].machine for line in (*README_LINES.values(), KILL, SILENCE)}
    where = f"one machine: {min(machines)}" if len(machines) == 1 else "different machines"
    head = ["", "Rookery:", "For comparison", "Version"]
    return f"{markdown(head, rows)}\n\nThe rows are from {where}."


def filled(page: pathlib.Path, blocks: dict[str, str]) -> str:
    text = page.read_text()
    if sorted(BLOCK.findall(text)) != sorted(blocks):
        raise Failure(f"{page} must mark each of these tables once: {', '.join(blocks)}")
    return BLOCK.sub(
        lambda at: f"<!-- figures: {at[1]} -->\n\n{blocks[at[1]]}\n\n<!-- end -->", text
    )


def render(results: Results) -> dict[pathlib.Path, str]:
    try:
        tables = {name: table(lines, results) for name, lines in TABLES.items()}
    except KeyError as error:
        raise Failure(f"the data file lacks {error}: measure its row with --figures") from error
    blocks = {
        ROOT / "README.md": {"readme": readme_table(results)},
        ROOT / "Sources/Measurements.md": tables | {"origins": origins(results)},
    }
    return {page: filled(page, its_blocks) for page, its_blocks in blocks.items()}


def write(results: Results) -> None:
    for page, text in render(results).items():
        page.write_text(text)
