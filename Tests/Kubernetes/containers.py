"""The steps of scripts/test containers, which starts this file in its namespaces and its folder."""

import http.client
import json
import os
import re
import sys
import threading
import time
import traceback
from pathlib import Path
from typing import Any, NoReturn

sys.path.append(str(Path(__file__).resolve().parents[1] / "Nodes"))

from clients import Clients
from control_plane import ZONE_GATE, ControlPlane, http_status, run, wait_for
from harness.nodes import PASSWORD
from release import InstalledRelease
from workers import EARLIER_IMAGE, Worker, build_images

STORAGE_CLASS = {
    "metadata": {
        "name": "local",
        "annotations": {"storageclass.kubernetes.io/is-default-class": "true"},
    },
    "provisioner": "kubernetes.io/no-provisioner",
    "volumeBindingMode": "WaitForFirstConsumer",
}
# What the clients need in `settings`. kube-proxy gives them the address of a worker.
OPEN_REGISTRATION = "  accounts: { openRegistration: true }\n"
TRUSTED_WORKERS = "  trustedNetworks: [10.244.0.0/15]\n"
# No route leads out of the check's network. This notes the addresses that a worker tries anyway.
NOTE_OUTSIDE_ADDRESSES = """table ip check {
    set outside { type ipv4_addr; flags dynamic; }
    chain arriving {
        type filter hook prerouting priority 0;
        iifname pods ip daddr != { 10.244.0.0/15, 224.0.0.0/24 } add @outside { ip daddr } drop
    }
}"""


def call(host: str, method: str, path: str, body: dict[str, str]) -> tuple[int, str]:
    connection = http.client.HTTPConnection(host, 8081, timeout=60)
    try:
        connection.request(method, path, json.dumps(body))
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


class Steps:
    def __init__(self, folder: Path) -> None:
        self.plane = ControlPlane(folder, [ZONE_GATE], has_real_kubelets=True)
        self.chat = InstalledRelease(self.plane, "chat")
        guide, _ = (folder / "kubernetes.md").read_text().split("\n## Add an Ingress\n")
        self.commands = re.findall(r"```sh\n(.*?)```", guide, re.DOTALL)
        (self.values,) = re.findall(r"```yaml\n(.*?)```", guide, re.DOTALL)
        self.file = folder / "archive/chat.yaml"
        self.file.write_text(self.values)
        upgrade = (folder / "kubernetes-changes.md").read_text().split("\n## Upgrade\n")[1]
        self.upgrade_commands = re.findall(r"```sh\n(.*?)```", upgrade, re.DOTALL)[0]
        (self.image,) = re.findall(r"docker build --tag (\S+) \.", self.commands[0])
        (self.chart,) = re.findall(r"chart=(\S+)", self.commands[0])

    def remove_volumes(self) -> None:
        file = self.plane.folder / "archive" / self.chart / "templates/nodes.yaml"
        claims, volume = (
            r"  volumeClaimTemplates:.*?(?=---)",
            "        - { name: data, emptyDir: {} }\n",
        )
        text, count = re.subn(claims, volume, file.read_text(), flags=re.DOTALL)
        assert count == 1, f"{file} has no volumes"
        file.write_text(text)

    def start_workers(self) -> str:
        """The workers import the image, because there is no registry."""
        images = build_images(self.plane, self.image)
        run("nft", "--file", "-", input=NOTE_OUTSIDE_ADDRESSES)
        self.plane.call("POST", "/apis/storage.k8s.io/v1/storageclasses", STORAGE_CLASS)
        self.workers = [Worker(self.plane, number, images) for number in (1, 2, 3)]
        self.workers[0].route_services()
        wait_for("three ready workers", lambda: all(each.is_ready() for each in self.workers))
        return f"the image has {images[-1].stat().st_size // 10**6} MB"

    def follow(self, commands: str, chart: str = "") -> str:
        variables = self.plane.environment | {"chart": chart or self.chart}
        return run("bash", "-ec", commands, cwd=self.plane.folder / "archive", env=variables)

    def install(self) -> str:
        _, create_secrets, install, chat = self.commands
        self.follow(create_secrets)
        self.chat.restrict()
        assert "3 of 3 nodes ready" in (output := self.follow(install)), output
        assert self.chat.zones() == [worker.zone for worker in self.workers], self.chat.roster()
        create_account, forward_port = chat.splitlines()
        link = self.follow(create_account)
        self.plane.start(*forward_port.split())
        wait_for("the web client", lambda: http_status("127.0.0.1", 8081, "/") == 200)
        status = self.chat.execute("cat", "/proc/1/status")
        for line in "Name:\tchatnode", "Uid:\t7081", "CapBnd:\t0000000000000000", "Seccomp:\t2":
            assert line in status, status
        assert re.search(r"^\S+ / \S+ ro,", self.chat.execute("cat", "/proc/1/mounts"), re.M)
        (code,) = re.findall(r"http://127\.0\.0\.1:8081/#reset=([^&]+)", link)
        anna = {"name": "anna", "password": PASSWORD}
        assert call("127.0.0.1", "PUT", "/v1/passwords", anna | {"code": code})[0] < 300
        assert call("127.0.0.1", "POST", "/v1/sessions", anna)[0] < 300
        status, answer = call("127.0.0.1", "POST", "/v1/users", anna | {"name": "ben"})
        assert status == 403 and "openRegistration" in answer, answer
        service = self.service()
        wait_for("the Service", lambda: http_status(service, 8081, "/readyz") == 200)
        status, answer = call(service, "POST", "/v1/sessions", anna)
        assert status == 403 and "trustedNetworks" in answer, answer
        return "anna has logged in, nobody can register, and the Service refuses plain text"

    def service(self) -> str:
        path = f"/api/v1/namespaces/{self.chat.namespace}/services/chat"
        return self.plane.call("GET", path)["spec"]["clusterIP"]

    def start_clients(self) -> None:
        service = self.service()
        self.clients = Clients(lambda: [service], ["cleo", "dan"])

    def upgrade_to(self, values: str) -> str:
        """Follows "Upgrade" in kubernetes-changes.md, which must replace every pod."""
        old = self.chat.uids()
        self.file.write_text(values)
        output = self.follow(self.upgrade_commands)
        assert not set(old.values()) & set(self.chat.uids().values()), "a pod was not replaced"
        return output

    def admit_clients(self) -> str:
        self.upgrade_to(self.values + OPEN_REGISTRATION + TRUSTED_WORKERS)
        self.start_clients()
        return self.check()

    def upgrade(self) -> str:
        self.upgrade_to(self.file.read_text() + "  gateway: { connectionsMaximum: 50000 }\n")
        return self.check()

    def upgrade_earlier(self) -> str:
        """Installs the previous release in place of this one, and upgrades it under load."""
        self.clients.stop()
        self.clients.expect_stored(self.clients.acknowledged)
        self.follow("helm uninstall chat --wait")
        wait_for("the end of all pods", lambda: not self.chat.pods())
        self.chat.kubectl("delete", "pvc", "--all")
        for worker in self.workers:
            worker.add_volume("earlier")
        self.file.write_text(self.values.replace(self.image, EARLIER_IMAGE))
        self.follow(self.commands[2], str(self.plane.folder / "earlier/chart"))
        self.start_clients()
        self.clients.expect_progress()
        output = self.upgrade_to(self.values + OPEN_REGISTRATION + TRUSTED_WORKERS)
        assert "The cluster writes format" in output and "nothing to do" not in output, output
        return self.check()

    def roll(self) -> str:
        old = self.chat.uids()
        self.chat.kubectl("rollout", "restart", "statefulset", "chat")
        self.chat.wait_until_ready(without=old.values())
        return self.check()

    def busiest_leader(self) -> tuple[dict[str, Any], Worker]:
        """The pod whose node leads the most groups, and its worker."""
        row = max(self.chat.roster().values(), key=lambda row: len(row["leads"]))
        (worker,) = [each for each in self.workers if each.zone == row["zone"]]
        (pod,) = [each for each in self.chat.pods() if each["spec"]["nodeName"] == worker.name]
        return pod, worker

    def kill(self) -> str:
        pod, worker = self.busiest_leader()
        name = pod["metadata"]["name"]
        container = pod["status"]["containerStatuses"][0]["containerID"]
        worker.ctr("tasks", "kill", "--signal=SIGKILL", container.removeprefix("containerd://"))
        killed = "jsonpath={.status.containerStatuses[0].lastState.terminated.exitCode}=137"
        self.chat.kubectl("wait", "pod", name, f"--for={killed}", "--timeout=240s")
        self.chat.wait_until_ready()
        return f"{name} has started again; {self.check(restarts_count=1)}"

    def cut_off(self) -> str:
        """The other nodes serve both before and after Kubernetes has noticed the loss."""
        pod, worker = self.busiest_leader()
        next(each for each in self.workers if each is not worker).route_services()
        worker.cut_off()
        before = len(self.clients.acknowledged)
        wait_for("the Service to drop the pod", lambda: len(self.chat.addresses()) == 2)
        unnoticed = len(self.clients.acknowledged) - before
        # Each client may have had one acknowledgement on its way.
        assert unnoticed > len(self.clients.threads), "nobody could send until then"
        assert not worker.is_ready() and pod["status"]["podIP"] not in self.chat.addresses()
        self.clients.expect_progress()
        self.clients.expect_stored(list(self.clients.acknowledged))
        worker.connect()
        wait_for("the Service to take the pod back", lambda: len(self.chat.addresses()) == 3)
        seen = f"{unnoticed} messages until the Service dropped {pod['metadata']['name']}"
        return f"{seen}; {self.check(restarts_count=1)}"

    def stop_all(self) -> str:
        """Only this step needs the volumes: one empty node at a time copies from the others."""
        self.chat.kubectl("scale", "statefulset", "chat", "--replicas=0")
        wait_for("the end of all pods", lambda: not self.chat.pods())
        self.chat.kubectl("scale", "statefulset", "chat", "--replicas=3")
        self.chat.wait_until_ready()
        return self.check()

    def check(self, restarts_count: int = 0) -> str:
        """`restarts_count` is how often the steps have killed a node of the present pods."""
        self.chat.expect_green()
        self.clients.expect_progress()
        messages = list(self.clients.acknowledged)
        self.clients.expect_stored(messages)
        states = [pod["status"]["containerStatuses"][0] for pod in self.chat.pods()]
        assert sum(each["restartCount"] for each in states) == restarts_count, states
        seconds, self.clients.longest_send_seconds = self.clients.longest_send_seconds, 0.0
        return f"{len(messages)} messages are stored; the longest send took {seconds:.1f} s"

    def finish(self) -> int:
        """Returns the number of acknowledged messages."""
        self.clients.stop()
        self.clients.expect_stored(self.clients.acknowledged)
        listing = json.loads(run("nft", "--json", "list", "set", "ip", "check", "outside"))
        outside = listing["nftables"][-1]["set"].get("elem")
        assert not outside, f"a worker has tried to reach {outside}"
        return len(self.clients.acknowledged)


def fail(error: BaseException | None) -> NoReturn:
    traceback.print_exception(error)
    # This is the first process of its PID namespace, so the kernel ends all others.
    os._exit(1)


def main() -> None:
    assert os.getpid() == 1, "run scripts/test containers"
    threading.excepthook = lambda failure: fail(failure.exc_value)
    began = time.monotonic()
    steps = Steps(Path.cwd())
    if "--without-volumes" in sys.argv:
        steps.remove_volumes()
    faults = [steps.roll, steps.upgrade, steps.kill, steps.cut_off, steps.stop_all]
    if Path("earlier").exists():
        faults.append(steps.upgrade_earlier)
    for step in [steps.start_workers, steps.install, steps.admit_clients, *faults]:
        start = time.monotonic()
        seen = step()
        print(f"{step.__name__}: passed in {time.monotonic() - start:.0f} s; {seen}")
    count, minutes = steps.finish(), (time.monotonic() - began) / 60
    print(f"passed in {minutes:.1f} minutes; all {count} acknowledged messages are stored once")


main()
