"""One release of the chart in a namespace of its own, handled as the manual says."""

import json
import subprocess
from typing import Any

from control_plane import GATEWAY, ControlPlane, run, wait_for
from harness.nodes import PROGRAMS, ROOT

CHART = ROOT / "cluster-configs/helm/rookery"


class InstalledRelease:
    """What the API of Kubernetes and clusterctl say about the release "chat" in a namespace."""

    def __init__(self, plane: ControlPlane, namespace: str) -> None:
        self.plane, self.namespace = plane, namespace
        self.values: dict[str, Any] = {}

    def restrict(self) -> None:
        """Prepares a new namespace for pods of the security level "restricted"."""
        level = "pod-security.kubernetes.io/enforce=restricted"
        self.kubectl("label", "namespace", self.namespace, level)
        account = f"/api/v1/namespaces/{self.namespace}/serviceaccounts/default"
        wait_for("the controller manager", lambda: self.plane.call("GET", account))

    def addresses(self, service: str = "chat") -> list[str]:
        """Those of the pods to which the Service leads."""
        path = f"/apis/discovery.k8s.io/v1/namespaces/{self.namespace}/endpointslices"
        slices = self.plane.items(f"{path}?labelSelector=kubernetes.io/service-name={service}")
        endpoints = [each for part in slices for each in part.get("endpoints") or []]
        return [each["addresses"][0] for each in endpoints if each["conditions"].get("ready")]

    def execute(self, *words: str) -> str:
        return self.kubectl("exec", "chat-0", "--container=node", "--", *words)

    def clusterctl(self, *words: str) -> str:
        return self.execute("clusterctl", *words)

    def kubectl(self, *words, **options):
        command = ["kubectl", "--namespace", self.namespace, *words]
        return run(*command, env=self.plane.environment, **options)

    def pods(self):
        selector = "labelSelector=app.kubernetes.io/component=node"
        return self.plane.items(f"/api/v1/namespaces/{self.namespace}/pods?{selector}")

    def uids(self):
        return {pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in self.pods()}

    def ready_uids(self):
        return {
            pod["metadata"]["uid"]
            for pod in self.pods()
            if "deletionTimestamp" not in pod["metadata"]
            and any(each["ready"] for each in pod["status"].get("containerStatuses", []))
        }

    def wait_until_ready(self, without=()):
        """Waits for nothing but the probes, until no pod is left whose uid is in `without`."""
        count = self.values.get("nodes", 3)

        def is_done():
            return len(self.ready_uids() - set(without)) == len(self.pods()) == count

        wait_for(f"{count} ready pods", is_done)

    def roster(self):
        """The rows of the nodes that are not gone, by their ids."""
        rows = json.loads(self.clusterctl("node", "list", "--json"))
        return {row["node"]: row for row in rows if row["state"] != "gone"}

    def zones(self):
        return sorted(row["zone"] for row in self.roster().values())

    def status(self):
        return json.loads(self.clusterctl("status", "--wait", "240", "--json"))

    def expect_green(self):
        status = self.status()
        assert status["must_not_fail"] == [] or self.values.get("initialNodes") == 1, status
        assert len(self.roster()) == self.values.get("nodes", 3), self.roster()


class Release(InstalledRelease):
    """A release whose pods the stand-in for the kubelet runs."""

    def __init__(self, kubelet, namespace, secrets_of=None, zones=None):
        """`zones` has a letter for the volume of each pod. Without it the scheduler chooses."""
        super().__init__(kubelet.plane, namespace)
        kubelet.volume_zones[namespace] = zones
        self.kubelet, self.chart = kubelet, CHART
        # A new replica has to copy runs, and that takes some seconds.
        settings = {
            "history": {"sealBytes": 16384},
            "replication": {"snapshotBytesPerSecondMaximum": 300_000, "keptEntries": 4},
            # An unoptimised node needs many seconds to prepare for the chart's 100,000 clients.
            "gateway": {"connectionsMaximum": 1000},
            # The clients come from there, and no pod or job does.
            "trustedNetworks": [GATEWAY],
            "accounts": {"openRegistration": True},
        }
        self.values = {"image": "rookery:1", "secret": "chat-secrets", "settings": settings}
        self.kubectl("create", "namespace", namespace)
        self.restrict()
        self.files = secrets_of.files if secrets_of else self.plane.folder / namespace
        if not secrets_of:
            create = [PROGRAMS / "clusterctl", "cluster", "create", "chat", "127.0.0.1"]
            run(*create, "--directory", self.files)
        self.kubectl(
            "create", "secret", "generic", "chat-secrets", f"--from-file={self.files}/secrets"
        )

    def helm(self, *words):
        command = ["helm", "--namespace", self.namespace, *words]
        return subprocess.run(command, env=self.plane.environment, capture_output=True, text=True)

    def file_with(self, values):
        """A file with these values on top of the release's."""
        file = self.plane.folder / f"{self.namespace}.json"
        file.write_text(json.dumps(self.values | values))
        return file

    def render(self, name, values):
        """The chart's objects as the API server would store them."""
        result = self.helm("template", name, CHART, "--values", self.file_with(values))
        assert result.returncode == 0, result.stderr
        words = ["apply", "--dry-run=server", "--output=json", "--filename=-"]
        return json.loads(self.kubectl(*words, input=result.stdout))["items"]

    def attempt(self, values, *flags, name="chat"):
        file = self.file_with(values)
        return self.helm("upgrade", "--install", name, self.chart, "--values", file, *flags)

    def apply(self, *flags, **values):
        result = self.attempt(values, "--wait", "--wait-for-jobs", "--timeout=10m", *flags)
        assert result.returncode == 0, result.stdout + result.stderr
        self.values |= values

    def expect_refusal(self, reason, values, **options):
        result = self.attempt(values, **options)
        # Helm prints the log of a hook as a quoted string.
        output = (result.stdout + result.stderr).replace('\\"', '"')
        assert result.returncode != 0 and reason in output, (values, output)

    def add_bucket(self, endpoint):
        keys = [f"--from-literal={key}={text}" for key, text in self.plane.bucket_keys.items()]
        self.kubectl("create", "secret", "generic", "chat-bucket", *keys)
        self.values["bucket"] = {"endpoint": endpoint, "secret": "chat-bucket"}

    def pod(self, ordinal):
        return self.kubelet.newest(self.namespace, f"chat-{ordinal}")

    def replace_volume(self, ordinal: int) -> None:
        """Follows kubernetes-changes.md: a new pod that has got no claim is deleted once more."""
        name, claim = f"chat-{ordinal}", f"data-chat-{ordinal}"
        old = self.uids()[name]
        self.kubectl("delete", "pvc", claim, "--wait=false")
        self.kubectl("delete", "pod", name, "--wait=false")

        def has_new_claim() -> bool:
            if self.uids().get(name, old) == old:
                return False
            found = self.kubectl("get", "pvc", claim, "--ignore-not-found", "--output=json")
            if not found:
                self.kubectl("delete", "pod", name, "--wait=false", "--ignore-not-found")
                return False
            return "deletionTimestamp" not in json.loads(found)["metadata"]

        wait_for(f"a new claim of {name}", has_new_claim)
        self.wait_until_ready(without=[old])

    def delete_pod(self, ordinal):
        old = self.uids()[f"chat-{ordinal}"]
        self.kubectl("delete", "pod", f"chat-{ordinal}", "--wait=false")
        self.wait_until_ready(without=[old])

    def execute(self, *words: str) -> str:
        result = self.pod(0).execute(*words)
        assert result.returncode == 0, (words, result.stdout + result.stderr)
        return result.stdout

    def folders(self, ordinal):
        """The data directories on a pod's volume."""
        return [path.name for path in self.pod(ordinal).volumes["data"].glob("n*")]

    def set_aside(self, ordinal):
        """The removed nodes whose data is still on a pod's volume."""
        folders = self.pod(ordinal).volumes["data"].glob("removed-*")
        return [path.name.split("-")[1] for path in folders if any(path.iterdir())]

    def uninstall(self):
        assert self.helm("uninstall", "chat").returncode == 0
        wait_for("the end of all pods", lambda: not self.pods())
