"""A cluster goes back in time on real nodes: by a restore, or by a start on empty disks."""

import shutil
import unittest

from harness.chatting import ChatCluster
from harness.folders import files
from harness.nodes import attempts


def empty(cluster):
    cluster.kill_all()
    for folder in cluster.folder.glob("state/n*"):
        shutil.rmtree(folder)


class Timelines(unittest.TestCase):
    def test_a_new_cluster_knows_no_token_or_cursor_of_the_last_one(self):
        cluster = self.enterContext(ChatCluster(1))
        cluster.start()
        anna = cluster.register("anna")
        cursor = cluster.sync(anna)[1]
        empty(cluster)
        cluster.found()
        cluster.start()
        ben = cluster.register("ben")
        self.assertEqual(ben["user"], anna["user"])
        self.assertEqual(cluster.call(anna, "GET", "/v1/users/me")[0], 401)
        refresh = {"refresh": anna["refresh"]}
        self.assertEqual(cluster.call(None, "POST", "/v1/sessions/refresh", refresh)[0], 401)
        self.assertTrue(cluster.do(ben, "GET", f"/v1/chats?cursor={cursor}").get("reset"))

    def test_void_ends_access_and_refresh_tokens(self):
        cluster = self.enterContext(ChatCluster(1))
        cluster.start()
        anna = cluster.register("anna")
        cluster.run("clusterctl", "token", "void").check_returncode()
        self.assertEqual(cluster.call(anna, "GET", "/v1/users/me")[0], 401)
        refresh = {"refresh": anna["refresh"]}
        self.assertEqual(cluster.call(None, "POST", "/v1/sessions/refresh", refresh)[0], 401)
        for session in [cluster.log_in("anna"), cluster.control("token", "issue", "anna")]:
            self.assertEqual(cluster.do(session, "GET", "/v1/users/me")["name"], "anna")
        cluster.await_line("void all tokens: done")

    def test_a_restore_ends_tokens_and_suspends_keys(self):
        cluster = self.enterContext(ChatCluster(1))
        cluster.start()
        anna = cluster.register("anna")
        leaked, kept = (cluster.order("key", "create", "shop") for _ in range(2))
        cluster.order("backup", cluster.folder / "backup")
        cluster.do(anna, "DELETE", "/v1/sessions/current")
        cluster.order("key", "revoke", "shop", "--key", leaked["key"])
        empty(cluster)
        said = cluster.run("clusterctl", "restore", cluster.folder / "backup").stdout
        cluster.start()
        for credential in anna, leaked, kept:
            self.assertEqual(cluster.call(credential, "GET", "/v1/users/me")[0], 401)
        self.assertIn("key confirm", said)
        refresh = {"refresh": anna["refresh"]}
        self.assertEqual(cluster.call(None, "POST", "/v1/sessions/refresh", refresh)[0], 401)
        self.assertEqual(cluster.do(cluster.log_in("anna"), "GET", "/v1/users/me")["name"], "anna")

        for _ in attempts("the problem key_suspended"):
            if "key_suspended" in cluster.run("clusterctl", "problems", "--json").stdout:
                break
        self.assertIn("--key", cluster.run("clusterctl", "key", "confirm", "shop").stderr)
        cluster.order("key", "confirm", "shop", "--key", kept["key"])
        cluster.kill_all()
        cluster.start()
        listed = cluster.order("key", "list")["keys"]
        self.assertEqual([key.get("suspended") for key in listed], [True, None])
        statuses = [cluster.call(key, "GET", "/v1/users/me")[0] for key in (leaked, kept)]
        self.assertEqual(statuses, [401, 200])

    def test_a_restored_cluster_continues_only_its_own_backup(self):
        cluster = self.enterContext(ChatCluster(1))
        cluster.start()
        monday, tuesday = cluster.folder / "monday", cluster.folder / "tuesday"
        anna = cluster.register("anna")
        chat = cluster.create(anna)
        cluster.run("clusterctl", "backup", monday).check_returncode()
        cluster.post(anna, chat)
        cluster.run("clusterctl", "backup", tuesday).check_returncode()
        empty(cluster)
        cluster.run("clusterctl", "restore", monday).check_returncode()
        cluster.start()
        anna = cluster.log_in("anna")
        for _ in range(20):
            cluster.post(anna, chat)
        before = files(tuesday)
        refused = cluster.run("clusterctl", "backup", tuesday)
        self.assertEqual(refused.returncode, 1)
        self.assertIn("another or a longer history", refused.stderr)
        self.assertEqual(files(tuesday), before)
        cluster.run("clusterctl", "backup", monday).check_returncode()


if __name__ == "__main__":
    unittest.main()
