"""A new package depends on this one by a git address, and chats. It takes about two minutes.

Example: python3 -B Tests/Manual/package.py
"""

import shutil
import unittest

from manual import ROOT, Cluster, follow, needs, page, section, shell, url


class Package(unittest.TestCase):
    @needs("git", "swift")
    def test_the_quick_start_and_all_calls_work(self):
        cluster = self.enterContext(Cluster(accounts={"passwordHashCost": 1, "directory": True}))
        cluster.start()
        repository, app = cluster.folder / "rookery", cluster.folder / "hello"
        for folder in ["Sources", "Tests", "ChaosTests"]:
            shutil.copytree(ROOT / folder, repository / folder)
        shutil.copy(ROOT / "Package.swift", repository)
        commit = "git -c user.name=test -c user.email=test@example.org commit --message all"
        shell(f"git init --initial-branch main; git add .; {commit}", cluster, repository)
        text = section(page("quick-start", cluster), "Swift")
        output = follow(text.replace("/path/to/rookery", str(repository)), cluster, app)
        self.assertEqual(output, "Hello\n")

        shutil.copy(ROOT / "Tests/Manual/AllCalls.swift", app / "Sources/hello/main.swift")
        self.assertEqual(shell(f"swift run hello {url(cluster)}", cluster, app), "done\n")


if __name__ == "__main__":
    unittest.main()
