"""Finds out which single tests a unit has passed, and which it has skipped.

The names come from:

- Python tests, also those of the browser and of the JavaScript package: the verbose output of
  `unittest`, in the unit's log or in a file in the folder `$ROOKERY_REPORTS`. A test with a skipped
  subtest counts as skipped.
- Swift tests: the file of `--xunit-output`, in that folder.
- A script: lines of the log such as `caddy skipped: it is not installed`. If the last line begins
  with `skipped: `, the whole unit was skipped.
"""

import html
import re
from dataclasses import dataclass, field
from pathlib import Path

# In the verbose output of unittest, "skipped" belongs to the last name before it.
PYTHON_EVENT = re.compile(
    r"\b(?P<method>\w+) \((?P<test>[\w.]+\.(?P=method))\)"
    r"|\bsetUp(?:Class|Module) \((?P<group>[\w.]+)\)"
    r"|(?:^|\.\.\. )skipped ['\"](?P<reason>.*)['\"]$",
    re.MULTILINE,
)
SKIPPED_FILE = "unittest.loader.ModuleSkipped."
# Swift Testing does not escape the names in its XML, so no parser of XML reads it.
SWIFT_TEST = re.compile(
    r'<testcase classname="(?P<suite>.*?)" name="(?P<test>.*\))" .*'
    r"(?P<skip>\n\s*<skipped(?:>(?P<reason>.*)</skipped>)?)?"
)
# A script leaves out one of its steps: "skipped: REASON" or "STEP skipped: REASON".
SKIPPED_STEP = re.compile(r"^(?:(?P<step>\w\S*) +)?skipped: (?P<reason>.*)", re.MULTILINE)


@dataclass
class Tests:
    passed: set[str] = field(default_factory=set)
    # The reason for each name. A name may also be that of a file or class of Python tests.
    skipped: dict[str, str] = field(default_factory=dict)

    def has_passed(self, name: str) -> bool:
        return name in self.passed or any(test.startswith(f"{name}.") for test in self.passed)


def reported_tests(log: str, folder: Path) -> Tests:
    """The tests in the log and the reports of a unit in which no test has failed.

    The unit knows `folder` as $ROOKERY_REPORTS. It puts there what its log does not show: the
    verbose output of unittest, and what Swift Testing writes with --xunit-output.
    """
    tests = Tests()
    for text in [log, *(file.read_text(errors="replace") for file in sorted(folder.iterdir()))]:
        name = ""
        for event in PYTHON_EVENT.finditer(text):
            if event["reason"] is None:
                name = (event["test"] or event["group"]).removeprefix(SKIPPED_FILE)
                tests.passed.add(name)
            elif name:
                tests.skipped.setdefault(name, event["reason"])
        for case in SWIFT_TEST.finditer(text):
            name = f"{case['suite']}/{case['test']}"
            tests.passed.add(name)
            if case["skip"]:
                tests.skipped[name] = html.unescape(case["reason"] or "its condition is false")
    tests.passed -= tests.skipped.keys()
    return tests


def skipped_steps(log: str) -> dict[str, str]:
    """The reason for each step that a script has left out. No other unit can pass such a step."""
    return {line["step"] or "a step": line["reason"] for line in SKIPPED_STEP.finditer(log)}
