"""Sends pushes, hooks, an issuer's requests and a backup through tinyproxy, with a password.

All runs in a network namespace without a way out, in which only the proxy can resolve the servers'
name. It skips without Debian's packages tinyproxy-bin and iproute2. The backup also needs `minio`
in the PATH: micromamba create --prefix FOLDER --channel conda-forge minio-server

usage: python3 -B ChaosTests/RealNodes/outgoing_proxy.py
"""

import contextlib
import http.client
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Nodes"))

from harness.nodes import attempts
from harness.outgoing import USER, ProxiedCluster
from harness.push_server import FAR_HOST

# The namespace has no other users of ports.
PORT, BUCKET_PORT = 3128, 9000
# tinyproxy 1.11.1 takes no password with a colon or a percent sign.
PASSWORD = "sesame"
UNSHARE = ["unshare", "--user", "--map-root-user", "--net"]


class Tinyproxy(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(ProxiedCluster(PORT))
        self.cluster.set_password(PASSWORD)

    def start_proxy(self, *rules):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "hosts").write_text(f"127.0.0.1 {FAR_HOST}\n")
        lines = [f"Port {PORT}", "Listen 127.0.0.1", "LogLevel Critical", "Timeout 60"]
        lines += [f"BasicAuth {USER} {PASSWORD}", *rules]
        (folder / "config").write_text("\n".join(lines) + "\n")
        script = "mount --bind hosts /etc/hosts && exec tinyproxy -d -c config"
        command = ["unshare", "--mount", "sh", "-c", script]
        process = self.enterContext(subprocess.Popen(command, cwd=folder))
        self.addCleanup(process.kill)
        for _ in attempts("the proxy listen"):
            self.assertIsNone(process.poll())
            with contextlib.suppress(ConnectionRefusedError):
                socket.create_connection(("127.0.0.1", PORT)).close()
                break

    def start_minio(self):
        """Returns the environment for its bucket `backups`."""
        folder = self.cluster.folder
        (folder / "minio/backups").mkdir(parents=True)
        (folder / "certs").mkdir()
        shutil.copy(folder / "push-server.pem", folder / "certs/public.crt")
        shutil.copy(folder / "push-server.key", folder / "certs/private.key")
        keys = {"MINIO_ROOT_USER": "anna", "MINIO_ROOT_PASSWORD": "open-sesame"}
        quiet = {"MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "HOME": str(folder)}
        command = f"minio server minio --quiet --certs-dir certs --address 127.0.0.1:{BUCKET_PORT}"
        process = subprocess.Popen(command.split(), cwd=folder, env=os.environ | keys | quiet)
        self.addCleanup(self.enterContext(process).kill)
        trust = ssl.create_default_context(cafile=self.cluster.authority)
        for _ in attempts("MinIO ready"):
            probe = http.client.HTTPSConnection("127.0.0.1", BUCKET_PORT, context=trust)
            with contextlib.closing(probe), contextlib.suppress(ConnectionError):
                probe.request("GET", "/minio/health/cluster")
                if probe.getresponse().status == 200:
                    break
        return {
            "AWS_ENDPOINT_URL": f"https://{FAR_HOST}:{BUCKET_PORT}",
            "AWS_ACCESS_KEY_ID": "anna",
            "AWS_SECRET_ACCESS_KEY": "open-sesame",
        }

    def expect_failures(self, text):
        self.cluster.start()
        for reason in self.cluster.reasons_of_push_test(*self.cluster.with_all_phones()):
            self.assertIn(text, reason)

    def test_every_kind_of_request_passes(self):
        self.start_proxy()
        self.cluster.start()
        self.cluster.use_every_server()

    @unittest.skipUnless(shutil.which("minio"), "needs minio")
    def test_a_backup_passes_in_both_directions(self):
        self.start_proxy()
        environment = self.start_minio()
        self.cluster.start()
        self.cluster.back_up_and_check(environment)

    def test_a_wrong_password_is_named(self):
        self.start_proxy()
        self.cluster.set_password("wrong")
        self.expect_failures("the proxy refused the log-in")

    def test_a_forbidden_port_is_named(self):
        self.start_proxy("ConnectPort 443")
        self.expect_failures("the proxy refused the connection")

    def test_a_missing_proxy_is_named(self):
        self.expect_failures("the proxy was not reached")

    def test_a_direct_host_is_not_asked_of_the_proxy(self):
        self.start_proxy()
        self.cluster.settings["proxy"]["direct"] = [".test"]
        self.cluster.save()
        self.expect_failures("resolve host")


def main():
    if sys.argv[1:2] == ["--in-namespace"]:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        unittest.main(argv=sys.argv[1:], verbosity=2)
    elif missing := [name for name in ["tinyproxy", "ip", "unshare"] if not shutil.which(name)]:
        print(f"skipped: needs {', '.join(missing)}")
    elif subprocess.run([*UNSHARE, "true"], check=False).returncode != 0:
        print("skipped: this user may not make a network namespace")
    else:
        script = [sys.executable, "-B", __file__, "--in-namespace", *sys.argv[1:]]
        os.execvp("unshare", UNSHARE + script)


if __name__ == "__main__":
    main()
