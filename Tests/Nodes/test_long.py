"""scripts/test --long reports each outcome, and resumes."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import PROGRAMS, ROOT

# Each of these parts has one unit, which calls scripts/parts/test-PART.
PARTS = ["openapi", "portable", "arm64"]


class Checkout(unittest.TestCase):
    """A git repository with the real runner, whose other scripts are stand-ins of one line."""

    def setUp(self):
        self.outside = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root, self.table = self.outside / "checkout", self.outside / "rookery/checks.tsv"
        shutil.copytree(ROOT / "Tests/Checks", self.root / "Tests/Checks")
        (self.root / "scripts/parts").mkdir(parents=True)
        for name in ["scripts/test", "scripts/parts/parts.sh", ".gitignore"]:
            shutil.copy(ROOT / name, self.root / name)
        for name in ["build", "parts/test-packages"]:
            self.stand_in(name, "true")
        for part in PARTS:
            self.stand_in(f"parts/test-{part}", f"echo {part} >>../calls; . ../{part}")
            self.behave(part, "true")
        self.git("init")
        self.commit()

    def stand_in(self, name, line):
        (self.root / "scripts" / name).write_text(f"#!/bin/sh\n{line}\n")
        (self.root / "scripts" / name).chmod(0o755)

    def behave(self, part, line):
        """Changes what a part does, and leaves the repository as it is."""
        (self.outside / part).write_text(line)

    def git(self, *words):
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *words]
        subprocess.run(command, cwd=self.root, check=True, capture_output=True)

    def commit(self):
        self.git("add", ".")
        self.git("commit", "--allow-empty", "--no-gpg-sign", "--message", "Next")

    def run_script(self, *arguments, **variables):
        return subprocess.run(
            [self.root / "scripts/test", *arguments],
            env=os.environ | {"XDG_STATE_HOME": str(self.outside)} | variables,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    def long(self, *arguments):
        return self.run_script("--long", *arguments)

    def calls(self, *arguments):
        (self.outside / "calls").write_text("")
        self.assertRegex(self.long(*arguments).stdout, r"\d+ skipped\n$")
        return (self.outside / "calls").read_text().split()


class Outcomes(Checkout):
    def test_goes_on_after_a_failure_and_gives_the_reason_of_each_skip(self):
        self.behave("openapi", "echo \"kotlin ... skipped 'needs kotlinc'\"; echo OK")
        self.behave("portable", "echo too cold; exit 3")
        self.behave("arm64", "echo 'skipped: no emulator'")
        result = self.long(*PARTS)
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stdout, "openapi: passed .*\n    kotlin ... skipped 'needs kotl")
        self.assertRegex(result.stdout, "arm64: skipped .*\n    skipped: no emulator")
        self.assertIn("too cold\n== portable: FAILED", result.stdout)
        self.assertEqual(
            result.stdout.splitlines()[-3:],
            ["skipped: arm64", "failed: portable", "1 passed, 1 failed, 1 skipped"],
        )

    def test_a_file_whose_tests_were_all_skipped_has_not_passed(self):
        self.behave("arm64", "echo '12 tests, 12 skipped, in 0 s'")
        self.behave("openapi", "echo '12 tests, 2 skipped, in 0 s'")
        self.behave("portable", r"printf 'Ran 1 test in 0s\n\nOK (skipped=1)\n'")
        self.assertIn("skipped: portable arm64\n1 passed", self.long(*PARTS).stdout)

    def test_a_unit_fails_with_its_first_command(self):
        self.stand_in("parts/test-nodes", "true")
        with (self.root / "Tests/Checks/steps.sh").open("a") as steps:
            steps.write("need() { false; }")
        self.assertIn("failed: alerts\n", self.long("alerts").stdout)

    def test_variables_that_name_other_programs_do_not_reach_a_unit(self):
        self.behave("arm64", 'test -z "$ROOKERY_PROGRAMS"')
        result = self.run_script("--long", "arm64", ROOKERY_PROGRAMS="other")
        self.assertIn("1 passed", result.stdout)

    def test_the_programs_list_the_plans_and_the_planted_faults(self):
        (self.root / ".build").mkdir()
        (self.root / ".build/release").symlink_to(PROGRAMS)
        listed = self.long("chaos", "planted-faults", "--list").stdout.split()
        self.assertLessEqual({"chaos/failover", "planted-faults/2"}, set(listed))
        # Only simulate can run this plan.
        self.assertNotIn("chaos/phones", listed)

    def test_a_failed_build_holds_back_only_the_units_that_need_it(self):
        self.stand_in("build", "exit 1")
        result = self.long("openapi", "arm64")
        self.assertEqual(result.returncode, 1)
        self.assertIn("not reached: openapi\nfailed: build/release\n1 passed", result.stdout)

    def test_a_build_is_stopped_at_the_deadline(self):
        self.stand_in("build", "exec tail --follow /dev/null")
        result = self.long("openapi", "--minutes", "0.05")
        self.assertEqual(result.returncode, 0)
        self.assertIn("not reached: openapi\n", result.stdout)
        self.assertIn("the next run continues", self.long("--minutes", "0.01").stdout)

    def test_ci_ends_at_its_first_failure(self):
        # This checkout has no .ci/lint.
        self.stand_in("build", "exec tail --follow /dev/null")
        (self.root / "Tests/Checks/steps.sh").write_text("check_format() { true; }")
        result = self.run_script("--ci")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stdout, "(?s)== lint: FAILED.*build/release: stopped")

    def test_ci_passes_without_the_headers_of_c_libraries(self):
        (self.root / ".ci").mkdir()
        for name in ["chaos", "costs", "../.ci/lint"]:
            self.stand_in(name, "true")
        (self.root / "Tests/Checks/steps.sh").write_text("command_not_found_handle() { true; }")
        (self.root / "Tests/Nodes").mkdir()
        (self.root / "Tests/Nodes/test_bindings.py").touch()
        self.stand_in(
            "test",
            """case "$*" in
            --ci) cd "${0%/*}/.." && exec python3 -B Tests/Checks/main.py ci ;;
            "nodes bindings") echo "skipped: needs zlib.h" ;;
            esac""",
        )
        result = self.run_script("--ci")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertIn("\nskipped: bindings\n", result.stdout)

    def test_wrong_arguments_are_refused_before_any_unit_runs(self):
        for arguments, words in [
            (["safari"], 'no part or unit "safari"; parts are: .* webkit '),
            (["fuzz/ship"], 'no part or unit "fuzz/ship"'),
            (["--minutes", "nan"], "--minutes"),
            (["--since", "v9"], '"v9" is neither'),
        ]:
            result = self.long("arm64", *arguments)
            self.assertEqual((result.returncode, result.stdout), (2, ""))
            self.assertRegex(result.stderr, words)

    def test_the_runner_prints_its_usage_unless_it_gets_a_mode(self):
        for arguments, status in [(["--help"], 0), (["-h"], 0), (["gaet"], 2), ([], 2)]:
            command = ["python3", "-B", "Tests/Checks/main.py", *arguments]
            result = subprocess.run(
                command, cwd=self.root, capture_output=True, text=True, timeout=120, check=False
            )
            self.assertEqual(result.returncode, status)
            self.assertRegex(result.stderr if status else result.stdout, r"^usage: main\.py ")


class Resuming(Checkout):
    def test_a_second_run_has_the_failed_units_and_then_the_skipped_ones(self):
        self.behave("openapi", "echo 'skipped: no validator'")
        self.behave("arm64", "exit 1")
        self.assertEqual(self.calls(*PARTS), PARTS)
        self.assertEqual(self.calls(*PARTS), ["arm64", "openapi"])
        self.assertEqual(self.calls("portable", "--again"), ["portable"])

    def test_a_new_commit_begins_with_what_never_ran_or_passed_longest_ago(self):
        self.long("arm64")
        self.long("openapi")
        self.commit()
        self.assertEqual(self.calls(*PARTS), ["portable", "arm64", "openapi"])

    def test_each_uncommitted_change_needs_a_new_pass(self):
        self.long("arm64")
        for name, text in [("new", "a"), ("new", "b"), ("scripts/build", "")]:
            (self.root / name).write_text(text)
            self.assertEqual(self.calls("arm64"), ["arm64"])
        self.assertEqual(self.calls("arm64"), [])
        self.git("stash", "--include-untracked")
        self.assertEqual(self.calls("arm64"), [])

    def test_a_pass_does_not_count_after_an_edit_during_the_run(self):
        self.behave("arm64", "touch new")
        self.long("arm64")
        (self.root / "new").unlink()
        self.assertEqual(self.calls("arm64"), ["arm64"])

    def test_a_release_needs_passes_since_its_candidate(self):
        self.long("arm64")
        self.commit()
        self.long("openapi")
        self.commit()
        since = ["arm64", "openapi", "--since", "HEAD~"]
        self.assertEqual(self.long(*since, "--list").returncode, 1)
        self.assertEqual(self.calls(*since), ["arm64"])
        self.assertEqual(self.long(*since, "--list").returncode, 0)

    def test_a_unit_that_took_longer_than_the_time_limit_does_not_start(self):
        self.table.parent.mkdir()
        self.table.write_text("arm64\tearlier\tpassed\t2027-01-01\t601\t1\t0\n")
        self.assertEqual(self.calls("arm64", "--minutes", "10"), [])
        self.assertEqual(self.calls("arm64", "--minutes", "20"), ["arm64"])

    def test_a_damaged_line_costs_only_its_unit(self):
        self.long("arm64", "openapi")
        self.table.write_bytes(self.table.read_bytes().replace(b"arm64\t", b"\xff"))
        self.assertIn("checks.tsv:5: ignoring", self.long("arm64", "--list").stderr)
        self.assertEqual(self.calls("arm64", "openapi"), ["arm64"])


class SkippedTests(Checkout):
    SAMPLE = """
import os, unittest
if os.environ["LACKS"] == "package":
    raise unittest.SkipTest("needs a package")

class Sample(unittest.TestCase):
    def test_plain(self):
        print("some output")

    def test_rare(self):
        "A docstring moves the outcome to the next line."
        with self.subTest("fish"):
            if os.environ["LACKS"] == "tool":
                self.skipTest("needs a tool")
"""
    # As Swift Testing writes it: without escapes in names.
    SWIFT_PASS = '<testcase classname="RaftTests.Votes" name="`a "tie"`()" time="0.1" />'
    SWIFT_SKIP = """<testcase classname="RaftTests.Votes" name="`a "tie"`()" >
      <skipped>too slow</skipped>
    </testcase>"""

    def setUp(self):
        super().setUp()
        shutil.copy(ROOT / "scripts/parts/test-nodes", self.root / "scripts/parts")
        (self.root / "Tests/Nodes").mkdir()
        (self.root / "Tests/Nodes/test_sample.py").write_text(self.SAMPLE)
        self.commit()

    def run_sample(self, part, lacks):
        self.behave(part, f"LACKS={lacks} scripts/test nodes sample")
        return self.long(part, "--again")

    def run_swift(self, part, *cases):
        (self.outside / "report").write_text("\n".join(cases))
        self.behave(part, 'cp ../report "$ROOKERY_REPORTS/swift.xml"')
        return self.long(part, "--again")

    def assert_listed(self, part, *lines):
        result = self.long(part, "--list")
        listed = result.stdout.partition("tests that no unit has passed:\n")[2].splitlines()
        self.assertEqual([line.strip() for line in listed], list(lines))
        self.assertEqual(result.returncode, 1 if lines else 0)

    def test_a_skipped_test_is_named_until_another_unit_passes_it(self):
        self.assertIn("1 passed", self.run_sample("arm64", "tool").stdout)
        self.run_sample("portable", "tool")
        self.assert_listed("arm64", "test_sample.Sample.test_rare, in arm64: needs a tool")
        self.run_sample("openapi", "nothing")
        self.assert_listed("arm64")

    def test_a_pass_on_an_earlier_commit_does_not_count(self):
        self.run_sample("openapi", "nothing")
        self.commit()
        self.run_sample("arm64", "tool")
        self.assert_listed("arm64", "test_sample.Sample.test_rare, in arm64: needs a tool")
        self.assertEqual(self.long("arm64", "--list", "--since", "HEAD~").returncode, 0)

    def test_a_skipped_file_is_named_until_a_test_of_it_passes(self):
        other = "echo 'test_a (other.A.test_a) ... ok'"
        self.behave("arm64", f"LACKS=package scripts/test nodes sample; {other}")
        self.long("arm64")
        self.assert_listed("arm64", "test_sample, in arm64: needs a package")
        self.run_sample("openapi", "nothing")
        self.assert_listed("arm64")

    def test_swift_tests_count_too(self):
        self.assertIn("skipped: arm64\n", self.run_swift("arm64", self.SWIFT_SKIP).stdout)
        self.run_swift("arm64", self.SWIFT_PASS.replace("Votes", "Reads"), self.SWIFT_SKIP)
        self.assert_listed("arm64", 'RaftTests.Votes/`a "tie"`(), in arm64: too slow')
        self.run_swift("openapi", self.SWIFT_PASS)
        self.assert_listed("arm64")

    def test_a_step_that_a_script_skips_is_named_until_the_script_does_it(self):
        self.behave("arm64", "echo 'caddy    skipped: it is not installed'; echo the rest passed")
        self.assertIn("1 passed", self.long("arm64").stdout)
        self.assert_listed("arm64", "caddy, in arm64: it is not installed")
        self.behave("arm64", "true")
        self.long("arm64", "--again")
        self.assert_listed("arm64")

    def test_lost_names_do_not_hide_a_skipped_test(self):
        self.run_sample("arm64", "tool")
        shutil.rmtree(self.table.with_name("tests"))
        self.assert_listed("arm64", "some tests, in arm64: their names are lost")

    def test_ci_fails_only_if_a_required_unit_or_its_preparation_is_skipped(self):
        catalog = self.root / "Tests/Checks/catalog.py"
        catalog.write_text(catalog.read_text() + """
def ci_parts(rotation):
    needs = (Preparation("portable", "scripts/test portable"),)
    further = Unit("openapi", "scripts/test openapi", tier=FURTHER)
    return [required("arm64", "", "scripts/test arm64", needs, SHARED), Part("", "", [further])]
""")
        for part, status in ("openapi", 0), ("arm64", 1), ("portable", 1):
            self.behave(part, "echo 'skipped: no tool'")
            result = self.run_script("--ci")
            self.assertEqual(result.returncode, status, result.stdout)
            self.assertEqual(f"{part}: FAILED, because CI requires it" in result.stdout, status)


class Parts(Checkout):
    def test_a_part_gets_the_arguments_and_the_folder_of_its_caller_and_sets_the_status(self):
        self.stand_in("parts/test-install", 'echo "$(pwd -P)|$1|$2"; exit 3')
        result = self.run_script("install", "a b", "--quick")
        self.assertEqual((result.returncode, result.stdout), (3, f"{Path.cwd()}|a b|--quick\n"))
