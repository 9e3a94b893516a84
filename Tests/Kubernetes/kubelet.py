"""A stand-in for the kubelets of all workers, and for a provisioner of volumes.

Each pod gets a network namespace with a new address, its volumes and its variables. The stand-in
runs init containers, readiness probes and preStop hooks, restarts containers and serves their logs.
As in a cloud, a volume stays in the zone of its first pod. The real kubelets of workers.py have
only three workers with one volume each, and no user ids above 65,535.
"""

import base64
import contextlib
import http.server
import itertools
import os
import re
import signal
import ssl
import subprocess
import threading
import time

from control_plane import GATEWAY, ZONE_LABEL, http_status, only_in, run

ZONES = {f"worker-{number}": zone for number, zone in enumerate("abcabc")}
LOG_PORT = 10250


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def expanded(text, variables):
    """Replaces $(NAME) and $$ as Kubernetes does."""

    def value(match):
        return variables.get(match[1], match[0]) if match[1] else "$"

    return re.sub(r"\$\$|\$\(([^)]*)\)", value, text)


def now():
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


class Kubelet:
    def __init__(self, plane, image):
        self.plane, self.image = plane, image
        # By their names. All other names stand for `image`.
        self.other_images = {}
        # For a namespace, the zones of its volumes by ordinal, if the scheduler is not to choose.
        self.volume_zones = {}
        self.pods = {}
        self.numbers = itertools.count(2)
        for name, zone in ZONES.items():
            self.add_worker(name, zone)
        in_background(self.serve_logs)
        in_background(self.follow)

    def add_worker(self, name, zone):
        labels = {"kubernetes.io/hostname": name, ZONE_LABEL: zone}
        status = {
            "capacity": {"cpu": "8", "memory": "32Gi", "pods": "100"},
            "conditions": [{"type": "Ready", "status": "True"}],
            "addresses": [{"type": "InternalIP", "address": GATEWAY}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": LOG_PORT}},
        }
        worker = {"metadata": {"name": name, "labels": labels}, "status": status}
        self.plane.call("POST", "/api/v1/nodes", worker)

    def follow(self):
        while True:
            for claim in self.plane.items("/api/v1/persistentvolumeclaims"):
                if not claim["spec"].get("volumeName"):
                    self.provide(claim)
            listed = self.plane.items("/api/v1/pods?fieldSelector=spec.nodeName!=")
            for pod in listed:
                if pod["metadata"]["uid"] not in self.pods:
                    self.pods[pod["metadata"]["uid"]] = Pod(self, pod, next(self.numbers))
            metadata = [pod["metadata"] for pod in listed]
            wanted = {about["uid"] for about in metadata if "deletionTimestamp" not in about}
            for uid in self.pods.keys() - wanted:
                self.pods[uid].is_deleted.set()
            time.sleep(0.4)

    def provide(self, claim):
        about = claim["metadata"]
        specification = {
            "capacity": claim["spec"]["resources"]["requests"],
            "accessModes": claim["spec"]["accessModes"],
            "claimRef": {key: about[key] for key in ["namespace", "name", "uid"]},
            "hostPath": {"path": str(self.plane.folder / "volumes" / about["uid"])},
        }
        if zones := self.volume_zones.get(about["namespace"]):
            specification |= only_in(zones[int(about["name"].split("-")[-1])])
        volume = {"metadata": {"name": about["uid"]}, "spec": specification}
        self.plane.call("POST", "/api/v1/persistentvolumes", volume)

    def newest(self, namespace, name):
        pods = list(self.pods.values())
        return [pod for pod in pods if (pod.namespace, pod.name) == (namespace, name)][-1]

    def serve_logs(self):
        kubelet = self

        class Logs(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                namespace, pod, container = self.path.split("?")[0].split("/")[2:]
                text = kubelet.newest(namespace, pod).log(container).read_bytes()
                self.send_response_only(200)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

        server = http.server.HTTPServer((GATEWAY, LOG_PORT), Logs)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.plane.certificate, self.plane.key)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.serve_forever()


class Pod:
    """Runs one pod with one container on a thread of its own, until the pod is deleted."""

    def __init__(self, kubelet, pod, number):
        self.plane = kubelet.plane
        self.about, self.specification = pod["metadata"], pod["spec"]
        self.namespace, self.name = self.about["namespace"], self.about["name"]
        self.path = f"/api/v1/namespaces/{self.namespace}/pods/{self.name}"
        self.network = f"pod{number}"
        self.address = f"10.244.{number // 250}.{number % 250 + 2}"
        self.folder = self.plane.folder / "pods" / f"{number}-{self.namespace}-{self.name}"
        (self.container,) = self.specification["containers"]
        self.image = kubelet.other_images.get(self.container["image"], kubelet.image)
        self.worker = self.specification["nodeName"]
        self.is_deleted = threading.Event()
        self.process = None
        self.restarts_count = 0
        self.reported = None
        in_background(self.live)

    def live(self):
        self.folder.mkdir(parents=True)
        self.connect()
        self.volumes = {each["name"]: self.volume(each) for each in self.specification["volumes"]}
        self.report("Pending", {"waiting": {"reason": "PodInitializing"}})
        status = 1
        for container in [*self.specification.get("initContainers", []), self.container]:
            if not self.is_deleted.is_set():
                status = self.keep_running(container)
        self.report("Failed" if status else "Succeeded", {"terminated": {"exitCode": status}})
        run("ip", "link", "delete", self.network)
        run("ip", "netns", "delete", self.network)
        self.is_deleted.wait()
        options = {"gracePeriodSeconds": 0, "preconditions": {"uid": self.about["uid"]}}
        self.plane.call("DELETE", self.path, options)

    def connect(self):
        name = self.network
        run("ip", "netns", "add", name)
        run("ip", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name)
        run("ip", "link", "set", name, "master", "pods", "up")
        inside = f"link set lo up\naddress add {self.address}/16 dev eth0\nlink set eth0 up\n"
        run("ip", "-netns", name, "-batch", "-", input=inside)

    def read(self, kind, name):
        return self.plane.call("GET", f"/api/v1/namespaces/{self.namespace}/{kind}/{name}")

    def secret(self, name):
        data = (self.read("secrets", name) or {}).get("data", {})
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def token_for(self, audience):
        account = self.specification["serviceAccountName"]
        path = f"/api/v1/namespaces/{self.namespace}/serviceaccounts/{account}/token"
        return self.plane.call("POST", path, {"spec": {"audiences": [audience]}})["status"]["token"]

    def volume(self, volume):
        """Makes the folder with the owner and modes that a kubelet gives it under `fsGroup`."""
        group = self.specification["securityContext"]["fsGroup"]
        folder, mode = self.folder / volume["name"], 0o2777
        if source := volume.get("persistentVolumeClaim"):
            claim = self.read("persistentvolumeclaims", source["claimName"])
            folder, mode = self.plane.folder / "volumes" / claim["metadata"]["uid"], 0o2775
            path = f"/api/v1/persistentvolumes/{claim['spec']['volumeName']}"
            self.plane.call("PATCH", path, {"spec": only_in(ZONES[self.worker])})
        folder.mkdir(parents=True, exist_ok=True)
        for source in volume.get("projected", {}).get("sources", []):
            token = source["serviceAccountToken"]
            (folder / token["path"]).write_text(self.token_for(token["audience"]))
        if source := volume.get("secret"):
            mode = 0o3777
            for key, text in self.secret(source["secretName"]).items():
                file = folder / key
                file.write_text(text)
                file.chmod(source["defaultMode"])
                os.chown(file, 0, group)
        os.chown(folder, 0, group)
        folder.chmod(mode)
        return folder

    def variables(self, container):
        fields = {f"metadata.labels['{key}']": text for key, text in self.about["labels"].items()}
        fields["metadata.name"] = self.name
        fields["spec.nodeName"] = self.worker
        fields["status.podIP"] = self.address
        found = {}
        for source in container.get("envFrom", []):
            found |= self.secret(source["secretRef"]["name"])
        for variable in container.get("env", []):
            name, source = variable["name"], variable.get("valueFrom", {})
            if field := source.get("fieldRef"):
                found[name] = fields.get(field["fieldPath"], "")
            elif key := source.get("secretKeyRef"):
                if text := self.secret(key["name"]).get(key["key"]):
                    found[name] = text
            else:
                found[name] = expanded(variable.get("value", ""), found)
        return found

    def command(self, container, words):
        mounts = [
            (self.volumes[mount["name"]], mount["mountPath"], mount.get("readOnly", False))
            for mount in container["volumeMounts"]
        ]
        user = self.specification["securityContext"]
        return self.image.command(self.network, mounts, user, self.variables(container), words)

    def execute(self, *words):
        """Like "kubectl exec"."""
        return subprocess.run(**self.command(self.container, words), capture_output=True, text=True)

    def log(self, container_name):
        return self.folder / f"{container_name}.log"

    def start(self, container, words, log_name):
        with open(self.log(log_name), "a") as log:
            return subprocess.Popen(**self.command(container, words), stdout=log, stderr=log)

    def keep_running(self, container):
        """Returns the exit status once the container is not to be restarted."""
        is_main = container is self.container
        variables = self.variables(container)
        words = [expanded(word, variables) for word in container["command"]]
        while True:
            self.failures_left = 0
            self.process = self.start(container, words, container["name"])
            self.watch(container)
            status = self.process.wait()
            if self.specification["restartPolicy"] == "Never" or status == 0 and not is_main:
                return status
            self.restarts_count += 1
            self.report("Running" if is_main else "Pending", {"waiting": {"reason": "BackOff"}})
            if self.is_deleted.wait(5):
                return status

    def watch(self, container):
        """Returns when the container's process has ended."""
        while self.process.poll() is None:
            if self.is_deleted.is_set():
                return self.stop(container)
            if container is self.container:
                self.report("Running", {"running": {}}, self.is_ready())
            self.is_deleted.wait(0.5)

    def is_ready(self):
        if not (probe := self.container.get("readinessProbe")):
            return True
        ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        port, path = ports[probe["httpGet"]["port"]], probe["httpGet"]["path"]
        if http_status(self.address, port, path, probe["timeoutSeconds"]) == 200:
            self.failures_left = probe["failureThreshold"]
        else:
            self.failures_left -= 1
        return self.failures_left > 0

    def stop(self, container):
        deadline = time.monotonic() + self.specification["terminationGracePeriodSeconds"]
        try:
            if hook := container.get("lifecycle", {}).get("preStop"):
                process = self.start(container, hook["exec"]["command"], "preStop")
                assert process.wait(deadline - time.monotonic()) == 0, self.log("preStop")
            self.send(signal.SIGTERM)
            self.process.wait(deadline - time.monotonic())
        except subprocess.TimeoutExpired as error:
            raise AssertionError(f"{self.name} has used up its grace period") from error

    def send(self, number):
        """Signals the container's first process, which is the only child of "unshare"."""
        found = subprocess.run(["pgrep", "--parent", str(self.process.pid)], capture_output=True)
        for child in found.stdout.split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(child), number)
        if not found.stdout:
            self.process.kill()

    def report(self, phase, state, is_ready=False):
        if self.reported == (phase, state, is_ready):
            return
        self.reported = (phase, state, is_ready)
        container = {key: self.container[key] for key in ["name", "image"]} | {"imageID": ""}
        container |= {"state": state, "ready": is_ready, "restartCount": self.restarts_count}
        status = {
            "phase": phase,
            "podIP": self.address,
            "podIPs": [{"ip": self.address}],
            "conditions": [{"type": "Ready", "status": str(is_ready), "lastTransitionTime": now()}],
            "containerStatuses": [container],
        }
        change = {"metadata": {"uid": self.about["uid"]}, "status": status}
        self.plane.call("PATCH", f"{self.path}/status", change)
