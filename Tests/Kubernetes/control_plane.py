"""A real control plane, CoreDNS and MinIO, in the network namespace of a check."""

import base64
import hashlib
import http.client
import json
import os
import secrets
import ssl
import subprocess
import time
from typing import Any

# The address of the bridge to which all pods or workers are attached.
GATEWAY = "10.244.0.1"
SERVICES = "10.96.0.0/16"
ZONE_LABEL = "topology.kubernetes.io/zone"
ZONE_GATE = "PodTopologyLabelsAdmission"
BUCKET_PORT = 9000
# MinIO takes BUCKET.BUCKET_DOMAIN as the host name of a bucket.
BUCKET_DOMAIN = "s3.test"
ISSUER = "https://kubernetes.default.svc"
ISSUER_PORT = 9001
AUDIENCE = "minio"
# MinIO names the role of an identity provider after the hash of its audience.
ROLE = "arn:minio:iam:::role/" + (
    base64.urlsafe_b64encode(hashlib.sha1(AUDIENCE.encode()).digest()).decode().rstrip("=")
)
COREFILE = f""".:53 {{
    bind {GATEWAY}
    hosts /dev/null {BUCKET_DOMAIN} {{
        {GATEWAY} backups.{BUCKET_DOMAIN}
    }}
    kubernetes cluster.local {{
        kubeconfig kubeconfig test
        ttl 30
    }}
    CACHE
    ready {GATEWAY}:8181
}}
"""


def run(*command, **options):
    """Returns the standard output of a command that must succeed."""
    result = subprocess.run(command, capture_output=True, text=True, **options)
    assert result.returncode == 0, f"{command}:\n{result.stdout}{result.stderr}"
    return result.stdout


def wait_for(what, condition, seconds=240):
    """Returns the first true value of `condition`."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, f"waited {seconds} s for {what}"
        time.sleep(0.25)
    return value


def http_status(host, port, path, seconds=2):
    """None without an answer."""
    connection = http.client.HTTPConnection(host, port, timeout=seconds)
    try:
        connection.request("GET", path)
        return connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def only_in(zone: str) -> dict[str, Any]:
    """The part of a volume's specification that binds it to a zone."""
    term = {"matchExpressions": [{"key": ZONE_LABEL, "operator": "In", "values": [zone]}]}
    return {"nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}


class ControlPlane:
    def __init__(self, folder, gates, *, has_real_kubelets: bool = False):
        self.folder, self.gates, self.has_real_kubelets = folder, gates, has_real_kubelets
        self.token = secrets.token_hex(16)
        self.key, self.certificate = folder / "key.pem", folder / "certificate.pem"
        self.bucket_keys = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": self.token[::-1]}
        # Nothing of the user's own Kubernetes, proxy or cloud reaches the tools.
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(folder),
            "KUBECONFIG": str(folder / "kubeconfig"),
        }
        self.processes = []
        self.idle_connections = []
        self.make_network()
        self.write_credentials()
        self.context = ssl.create_default_context(cafile=self.certificate)
        self.start_parts()

    def make_network(self):
        links = json.loads(run("ip", "-json", "address"))
        assert not any(link["addr_info"] for link in links), "run scripts/test kubernetes"
        # "ip netns" keeps its names below /run.
        run("mount", "--types", "tmpfs", "none", "/run")
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "name", "pods", "address", "02:00:00:00:00:01", "type", "bridge")
        run("ip", "address", "add", f"{GATEWAY}/16", "dev", "pods")
        run("ip", "link", "set", "pods", "up")

    def write_credentials(self):
        run(
            *"openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=test".split(),
            *("-addext", f"subjectAltName=IP:{GATEWAY}"),
            *("-keyout", self.key, "-out", self.certificate),
        )
        (self.folder / "tokens.csv").write_text(f"{self.token},test,1,system:masters\n")
        server = {"server": f"https://{GATEWAY}:6443", "certificate-authority": "certificate.pem"}
        configuration = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        (self.folder / "kubeconfig").touch(0o600)
        (self.folder / "kubeconfig").write_text(json.dumps(configuration))

    def start(self, program, *arguments, **variables):
        with open(self.folder / f"{program}.log", "w") as log:
            process = subprocess.Popen(
                [program, *arguments],
                stdout=log,
                stderr=log,
                cwd=self.folder,
                env=self.environment | variables,
            )
        self.processes.append(process)

    def stop(self):
        for process in self.processes:
            # The API server takes a minute to end after SIGTERM.
            process.kill()
            process.wait()

    def start_parts(self):
        unused_plugins = "" if self.has_real_kubelets else "TaintNodesByCondition"
        self.start("etcd", "--data-dir=etcd")
        self.start(
            "kube-apiserver",
            "--etcd-servers=http://127.0.0.1:2379",
            f"--bind-address={GATEWAY}",
            f"--advertise-address={GATEWAY}",
            f"--service-cluster-ip-range={SERVICES}",
            "--kubelet-preferred-address-types=InternalIP",
            f"--tls-cert-file={self.certificate}",
            f"--tls-private-key-file={self.key}",
            "--token-auth-file=tokens.csv",
            f"--service-account-key-file={self.key}",
            f"--service-account-signing-key-file={self.key}",
            f"--service-account-issuer={ISSUER}",
            f"--disable-admission-plugins={unused_plugins}",
            *(f"--feature-gates={gate}=true" for gate in self.gates),
        )
        wait_for("the API server", self.is_ready)
        common = ["--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false"]
        self.start("kube-scheduler", *common)
        # The stand-in sends no heartbeats, so this controller would evict all pods.
        controllers = "*" if self.has_real_kubelets else "*,-node-lifecycle-controller"
        self.start("kube-controller-manager", *common, f"--controllers={controllers}")
        # With a cache, a new pod may wait 30 s for its name, and the stand-in starts many pods.
        cache = "cache 30" if self.has_real_kubelets else ""
        (self.folder / "Corefile").write_text(COREFILE.replace("CACHE", cache))
        self.start("coredns")
        wait_for("CoreDNS", lambda: http_status(GATEWAY, 8181, "/ready") == 200)

    def has_feature(self, gate):
        lines = self.request("GET", "/metrics")[1].decode().splitlines()
        start = f'kubernetes_feature_enabled{{name="{gate}"'
        return any(line.startswith(start) and line.endswith(" 1") for line in lines)

    def publish_token_keys(self):
        """Serves the public keys of service accounts, and returns the URL of their description."""
        folder, url = self.folder / "issuer", f"http://127.0.0.1:{ISSUER_PORT}"
        folder.mkdir()
        (folder / "keys").write_bytes(self.request("GET", "/openid/v1/jwks")[1])
        (folder / "about").write_text(json.dumps({"issuer": ISSUER, "jwks_uri": f"{url}/keys"}))
        server = ["-m", "http.server", "--bind=127.0.0.1", "--directory=issuer", str(ISSUER_PORT)]
        self.start("python3", *server)
        wait_for("the keys", lambda: http_status("127.0.0.1", ISSUER_PORT, "/keys") == 200)
        return f"{url}/about"

    def start_bucket(self, name):
        (self.folder / "minio" / name).mkdir(parents=True)
        self.start(
            *("minio", "server", "minio", "--address", f"{GATEWAY}:{BUCKET_PORT}"),
            MINIO_ROOT_USER=self.bucket_keys["AWS_ACCESS_KEY_ID"],
            MINIO_ROOT_PASSWORD=self.bucket_keys["AWS_SECRET_ACCESS_KEY"],
            MINIO_DOMAIN=BUCKET_DOMAIN,
            MINIO_IDENTITY_OPENID_CONFIG_URL=self.publish_token_keys(),
            MINIO_IDENTITY_OPENID_CLIENT_ID=AUDIENCE,
            MINIO_IDENTITY_OPENID_ROLE_POLICY="readwrite",
            MINIO_UPDATE="off",
            MINIO_BROWSER="off",
            MINIO_CALLHOME_ENABLE="off",
        )
        wait_for("MinIO", lambda: http_status(GATEWAY, BUCKET_PORT, "/minio/health/cluster") == 200)

    def is_ready(self):
        try:
            return self.request("GET", "/readyz")[0] == 200
        except OSError:
            return False

    def request(self, method, path, body=None):
        """Returns the status and the body. Any thread may call it."""
        try:
            connection = self.idle_connections.pop()
        except IndexError:
            connection = http.client.HTTPSConnection(GATEWAY, 6443, context=self.context)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
        try:
            connection.request(method, path, body and json.dumps(body), headers)
            response = connection.getresponse()
        except (http.client.RemoteDisconnected, ssl.SSLEOFError, BrokenPipeError):
            # The server has closed an idle connection.
            connection.close()
            connection.request(method, path, body and json.dumps(body), headers)
            response = connection.getresponse()
        answer = response.status, response.read()
        self.idle_connections.append(connection)
        return answer

    def call(self, method, path, body=None):
        """None if the object is missing, or has been replaced by another one of its name."""
        status, answer = self.request(method, path, body)
        if status in (404, 409) or status == 422 and b"metadata.uid" in answer:
            return None
        assert status < 300, (method, path, answer)
        return json.loads(answer)

    def items(self, path):
        return self.call("GET", path)["items"]
