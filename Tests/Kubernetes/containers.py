"""The steps of scripts/test containers, which starts this file in its namespaces and its folder."""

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
from release import InstalledRelease
from workers import Worker, build_images

STORAGE_CLASS = {
    "metadata": {
        "name": "local",
        "annotations": {"storageclass.kubernetes.io/is-default-class": "true"},
    },
    "provisioner": "kubernetes.io/no-provisioner",
    "volumeBindingMode": "WaitForFirstConsumer",
}
# No route leads out of the check's network. This notes the addresses that a worker tries anyway.
NOTE_OUTSIDE_ADDRESSES = """table ip check {
    set outside { type ipv4_addr; flags dynamic; }
    chain arriving {
        type filter hook prerouting priority 0;
        iifname pods ip daddr != { 10.244.0.0/15, 224.0.0.0/24 } add @outside { ip daddr } drop
    }
}"""


class Steps:
    def __init__(self, folder: Path) -> None:
        self.plane = ControlPlane(folder, [ZONE_GATE], has_real_kubelets=True)
        self.chat = InstalledRelease(self.plane, "chat")
        page = (folder / "kubernetes.md").read_text()
        self.commands = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)
        (values,) = re.findall(r"```yaml\n(.*?)```", page, re.DOTALL)
        (folder / "archive/chat.yaml").write_text(values)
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

    def follow(self, commands: str) -> str:
        variables = self.plane.environment | {"chart": self.chart}
        return run("bash", "-ec", commands, cwd=self.plane.folder / "archive", env=variables)

    def install(self) -> str:
        _, create_secrets, install, forward_port = self.commands
        self.follow(create_secrets)
        self.chat.restrict()
        assert "3 of 3 nodes ready" in (output := self.follow(install)), output
        assert self.chat.zones() == [worker.zone for worker in self.workers], self.chat.roster()
        self.plane.start(*forward_port.split())
        wait_for("the web client", lambda: http_status("127.0.0.1", 8081, "/") == 200)
        status = self.chat.execute("cat", "/proc/1/status")
        for line in "Name:\tchatnode", "Uid:\t7081", "CapBnd:\t0000000000000000", "Seccomp:\t2":
            assert line in status, status
        assert re.search(r"^\S+ / \S+ ro,", self.chat.execute("cat", "/proc/1/mounts"), re.M)
        service = self.plane.call("GET", "/api/v1/namespaces/chat/services/chat")
        self.clients = Clients(lambda: [service["spec"]["clusterIP"]])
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
    faults = [steps.roll, steps.kill, steps.cut_off, steps.stop_all]
    for step in [steps.start_workers, steps.install, *faults]:
        start = time.monotonic()
        seen = step()
        print(f"{step.__name__}: passed in {time.monotonic() - start:.0f} s; {seen}")
    count, minutes = steps.finish(), (time.monotonic() - began) / 60
    print(f"passed in {minutes:.1f} minutes; all {count} acknowledged messages are stored once")


main()
