"""The last results of each unit, in a table outside the repository that all checkouts share.

CI and `--long` write each unit's commit, outcome and duration to `rookery/checks.tsv` in
`$XDG_STATE_HOME` or `~/.local/state`.
"""

import fcntl
import hashlib
import json
import os
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass, fields
from pathlib import Path

from reports import Tests
from units import Outcome


@dataclass(frozen=True)
class Result:
    unit: str
    # See `current_revision`.
    revision: str
    outcome: Outcome
    # ISO 8601 in UTC, so that it sorts as text.
    ended_at: str
    seconds: int
    cpu_seconds: int
    skipped_tests_count: int


HEADER = "\t".join(column.name for column in fields(Result))
# Several results stay, so that one run on another branch does not replace a release's pass.
RESULTS_PER_UNIT_MAXIMUM = 20


def table_path() -> Path:
    state = os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state"
    return Path(state, "rookery/checks.tsv")


def tests_path(result: Result) -> Path:
    """Thousands of names would not fit into the table, so each result has a file for them."""
    return table_path().with_name("tests") / result.unit / f"{result.ended_at}.json"


def read_tests(result: Result) -> Tests:
    try:
        passed, skipped = json.loads(tests_path(result).read_bytes())
        return Tests(set(passed), dict(skipped))
    except (OSError, TypeError, ValueError) as error:
        print(f"cannot read the tests of {result.unit}: {error}", file=sys.stderr)
        lost = {"some tests": "their names are lost"}
        return Tests(skipped=lost if result.skipped_tests_count else {})


def read_results() -> list[Result]:
    """The oldest comes first. A lost or damaged line only makes its unit run again."""
    try:
        lines = table_path().read_text("utf-8-sig", "replace").splitlines()
    except FileNotFoundError:
        return []
    except OSError as error:
        print(f"cannot read earlier results: {error}", file=sys.stderr)
        return []
    results = []
    for number, line in enumerate(lines, 1):
        if line in ["", HEADER]:
            continue
        try:
            unit, revision, outcome, end, *numbers = line.split("\t")
            seconds, cpu, skipped = map(int, numbers)
            results.append(Result(unit, revision, Outcome(outcome), end, seconds, cpu, skipped))
        except ValueError as error:
            print(f"{table_path()}:{number}: ignoring this line: {error}", file=sys.stderr)
    return results


def last_of_each_unit(results: Iterable[Result]) -> dict[str, Result]:
    return {result.unit: result for result in results}


def save_result(result: Result, tests: Tests) -> None:
    table = table_path()
    try:
        tests_path(result).parent.mkdir(parents=True, exist_ok=True)
        tests_path(result).write_text(json.dumps([sorted(tests.passed), tests.skipped]))
        with table.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            results = [*read_results(), result]
            own = [one for one in results if one.unit == result.unit]
            for outdated in own[:-RESULTS_PER_UNIT_MAXIMUM]:
                results.remove(outdated)
                tests_path(outdated).unlink(missing_ok=True)
            rows = ["\t".join(map(str, vars(one).values())) for one in results]
            table.with_suffix(".new").write_text("\n".join([HEADER, *rows, ""]), "utf-8")
            table.with_suffix(".new").replace(table)
    except OSError as error:
        print(f"cannot keep the result of {result.unit}: {error}", file=sys.stderr)


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], text=True, errors="surrogateescape")


def current_revision() -> str:
    """The commit, with "+" and a hash of the uncommitted changes if there are any.

    It is empty in a copy without git's history, where no result counts for a later run.
    """
    if not Path(".git").exists():
        return ""
    commit = git("rev-parse", "HEAD").strip()
    # The unit "reach" rewrites this page, which must not outdate other results.
    paths = [":!ChaosTests/simulate/simulate.docc/Reach.md"]
    changes = os.fsencode(git("diff", "--binary", "--no-ext-diff", "HEAD", "--", *paths))
    for name in git("ls-files", "-z", "--others", "--exclude-standard", "--", *paths).split("\0"):
        if Path(name).is_file():
            changes += os.fsencode(name) + hashlib.sha256(Path(name).read_bytes()).digest()
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:12]}" if changes else commit


def commits_since(candidate: str) -> set[str]:
    """The commits from `candidate` to HEAD. Raises ValueError if HEAD does not descend from it."""
    command = ["git", "merge-base", "--is-ancestor", "--end-of-options", candidate, "HEAD"]
    if subprocess.run(command, capture_output=True, check=False).returncode != 0:
        raise ValueError(f'"{candidate}" is neither the current commit nor an ancestor of it')
    first = git("rev-parse", f"{candidate}^{{commit}}").strip()
    return {first, *git("rev-list", "--ancestry-path", f"{first}..HEAD").split()}
