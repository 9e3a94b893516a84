"""scripts/build with a stand-in for SwiftPM: its flags, what it tries again, and its cache."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.nodes import ROOT

# Each call of this stand-in for SwiftPM runs the next line of the file "endings".
SWIFT = """#!/bin/sh
own="$(dirname "$0")"
ulimit -c 0
echo "in=$(pwd -P) modules=$ROOKERY_MODULE $*" >>"$own/calls"
eval "$(sed -n "$(wc -l <"$own/calls")p" "$own/endings")"
"""
SWIFTC = """#!/bin/sh
echo '"triple": "a-linux-gnu",'
echo "\\"runtimeResourcePath\\": \\"$(dirname "$0")/lib/swift\\""
"""
CRASH = "kill -SEGV $$"
STORE = 'echo code >"$ROOKERY_CACHE/compiler/object"'


class Checkout(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        # The script works in the folder above its own, so a copy sees no other build's progress.
        self.root, self.cache = self.folder / "my checkout", ""
        (self.root / "scripts/parts").mkdir(parents=True)
        (self.root / "Package.swift").write_text('Module(name: "Raft", subject: .consensus)')
        for name in ["build", "parts/build-cache.sh"]:
            shutil.copy(ROOT / "scripts" / name, self.root / "scripts" / name)
        self.stand_in("swift", SWIFT)
        self.stand_in("swiftc", SWIFTC)

    def stand_in(self, name, text):
        (self.folder / name).write_text(text)
        (self.folder / name).chmod(0o755)

    def build(self, endings, *arguments):
        """Returns the exit status, and a line for each call of SwiftPM. Sets `said`."""
        (self.folder / "endings").write_text("\n".join(endings) + "\n")
        (self.folder / "calls").write_text("")
        path = f"{self.folder}:{os.environ['PATH']}"
        run = subprocess.run(
            [self.root / "scripts/build", *arguments],
            env=os.environ | {"PATH": path, "ROOKERY_CACHE": str(self.cache)},
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        self.said = run.stderr
        return run.returncode, (self.folder / "calls").read_text().splitlines()

    def call(self, *arguments, ending="true"):
        status, calls = self.build([ending], *arguments)
        self.assertEqual((status, len(calls)), (0, 1), self.said)
        return calls[0]


class Build(Checkout):
    def test_starts_again_after_a_crash(self):
        status, calls = self.build([CRASH, "exit 0"])
        self.assertEqual((status, len(calls)), (0, 2))
        self.assertEqual(calls[0], calls[1])

    def test_gives_up_after_three_crashes(self):
        status, calls = self.build([CRASH, CRASH, CRASH, "exit 0"])
        self.assertEqual((status, len(calls)), (1, 3))

    def test_does_not_repeat_an_error_of_the_compiler(self):
        status, calls = self.build(["exit 1", "exit 0"])
        self.assertEqual((status, len(calls)), (1, 1))

    def test_does_not_start_again_after_a_kill(self):
        status, calls = self.build(["kill -KILL $$", "exit 0"])
        self.assertEqual((status, len(calls)), (1, 1))

    def test_builds_the_tests_of_one_module_without_the_optimizer(self):
        _, calls = self.build(["exit 0"], "--tests", "Raft")
        self.assertIn("--configuration debug --scratch-path .build-edit ", calls[0])

    def test_builds_the_tests_of_one_module_beside_the_release(self):
        _, calls = self.build(["exit 0"], "--tests", "--release", "Raft")
        self.assertIn("--configuration release --scratch-path .build ", calls[0])
        self.assertIn("--build-tests", calls[0])
        self.assertIn("modules=Raft ", calls[0])

    def test_refuses_a_quick_release(self):
        self.assertEqual(self.build([], "--quick", "--release"), (2, []))

    def test_mounts_and_caches_nothing_by_default(self):
        self.assertRegex(self.call(), "^in=[^ ]*/my checkout (?!.*-cas-path)")


class Cache(Checkout):
    def setUp(self):
        super().setUp()
        self.cache = self.folder / "my cache"
        self.object = self.cache / "compiler/object"
        self.first_call = self.call(ending=STORE)
        self.can_mount = "cannot mount" not in self.said

    def enter_new_worktree(self):
        if not self.can_mount:
            self.skipTest("needs a mount namespace")
        git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com"]
        commit = "commit --no-gpg-sign -m A"
        for words in ["init", "add scripts", commit, "worktree add ../other"]:
            subprocess.run(git + words.split(), cwd=self.root, check=True, capture_output=True)
        self.root = self.folder / "other"

    def test_two_checkouts_are_built_at_one_path_and_errors_name_the_real_one(self):
        self.enter_new_worktree()
        self.assertEqual(self.call(ending='echo "$PWD/A.swift:1:1: note"'), self.first_call)
        self.assertIn(f"{self.root}/A.swift:1:1: note", self.said)
        self.assertTrue(self.object.exists())
        self.assertEqual(list((self.cache / "checkout").iterdir()), [])

    def test_a_new_worktree_begins_with_the_edit_build_of_the_main_checkout(self):
        self.call("--edit", ending="mkdir .build-edit/a-linux-gnu")
        self.enter_new_worktree()
        self.call("--edit", ending="test -d .build-edit/a-linux-gnu")

    def test_the_quick_and_the_uncached_build_ignore_it(self):
        for flag in ["--quick", "--uncached"]:
            self.assertRegex(self.call(flag), "^in=[^ ]*/my checkout (?!.*-cas-path)")

    def test_builds_in_place_if_it_may_not_mount(self):
        self.stand_in("unshare", "#!/bin/sh\nexit 1")
        self.assertRegex(self.call(), "^in=[^ ]*/my checkout .*-cas-path")

    def test_builds_without_a_cache_that_cannot_be_created(self):
        self.cache = self.object
        self.assertNotIn("-cas-path", self.call())
        self.assertIn("cannot write to ROOKERY_CACHE", self.said)

    def test_a_changed_byte_empties_it_also_after_a_failed_build(self):
        self.build(["exit 1"])
        self.object.write_text("coda\n")
        self.call()
        self.assertFalse(self.object.exists())

    def test_its_size_empties_it_but_not_in_a_build_of_tests(self):
        self.stand_in("du", "#!/bin/sh\necho 8193")
        self.call("--tests")
        self.assertTrue(self.object.exists())
        self.call()
        self.assertFalse(self.object.exists())

    def test_a_killed_build_keeps_it(self):
        self.build(["kill -KILL $PPID"])
        self.assertIn("in use", (self.cache / "checksum").read_text())
        self.call()
        self.assertTrue(self.object.exists())

    def test_the_index_of_the_tests_stays_in_it(self):
        self.call(ending="touch .build/a-linux-gnu/release/index/unit")
        self.assertTrue((self.cache / "compiler/index/unit").exists())

    def test_only_the_start_of_a_sparse_file_is_read(self):
        # Reading all of it would outlast the timeout.
        self.call(ending='truncate --size 1T "$ROOKERY_CACHE/compiler/object"')
        self.call()
        with self.object.open("r+") as file:
            file.write("n")
        self.call()
        self.assertFalse(self.object.exists())

    def test_an_error_of_the_cache_empties_it_and_the_build_starts_again(self):
        status, calls = self.build(["echo 'error: CAS error: bad magic'; exit 1", "true"])
        self.assertEqual((status, len(calls), self.object.exists()), (0, 2, False))

    def test_an_error_in_a_source_keeps_it(self):
        error = "echo \"A.swift:1:1: error: cannot find 'CAS'\"; exit 1"
        self.assertEqual(self.build([error])[0], 1)
        self.call()
        self.assertTrue(self.object.exists())

    def test_outputs_go_with_their_cache_but_clusters_stay(self):
        output, cluster = self.root / ".build/a-linux-gnu/output", self.root / ".build/rookery"
        output.touch()
        cluster.mkdir()
        self.call()
        self.assertTrue(output.exists())
        shutil.rmtree(self.cache)
        self.call()
        self.assertEqual((output.exists(), cluster.exists()), (False, True))
