"""The data file, which has the latest result of each row."""

import dataclasses
import json
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[3]
FILE = ROOT / "Tests/Loads/figures/results.json"


class Failure(Exception):
    """A row cannot be measured, or a page cannot be written."""


@dataclasses.dataclass(frozen=True)
class Result:
    command: str
    version: str
    commit: str
    machine: str
    conditions: str
    # Each figure has its median, and after several runs also the lowest and the highest one.
    figures: dict[str, list[float]]


Results = dict[str, Result]


def load() -> Results:
    try:
        return {name: Result(**fields) for name, fields in json.loads(FILE.read_text()).items()}
    except (OSError, ValueError, TypeError) as error:
        raise Failure(f"cannot read {FILE}: {error}") from error


def save(results: Results) -> None:
    text = json.dumps({name: dataclasses.asdict(one) for name, one in results.items()}, indent=2)
    # One line for each figure keeps the file's differences readable.
    text = re.sub(r"\[\n([^]]*)]", lambda found: f"[{' '.join(found[1].split())}]", text)
    FILE.write_text(text + "\n")
