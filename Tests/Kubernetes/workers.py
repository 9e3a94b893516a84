"""Workers with a real kubelet, containerd and kube-proxy, and the images that they run."""

import json
import shutil
import subprocess
from pathlib import Path

from control_plane import (
    GATEWAY,
    SERVICES,
    ZONE_LABEL,
    ControlPlane,
    http_status,
    only_in,
    run,
    wait_for,
)

PAUSE_IMAGE = "localhost/pause:1"
EARLIER_IMAGE = "localhost/earlier:1"
PODS = "10.245.0.0/16"
# The base image's sources.list names this port.
MIRROR_PORT = 28080
# runc and the kubelet read the control groups, but must not make any.
MOUNT_SYSTEM = """
mount --types sysfs none /sys
mount --types tmpfs none /sys/fs/cgroup
for name in cpu cpuacct cpuset memory devices freezer blkio pids; do
    options=$(grep -E "[:,]$name[:,]" /proc/self/cgroup | cut --delimiter : --fields 2)
    mount --mkdir --types cgroup --options $options none /sys/fs/cgroup/$name
    mount --options remount,bind,ro /sys/fs/cgroup/$name
done
mount --types tmpfs none /run
mkdir lib log
mount --bind lib /var/lib
mount --bind log /var/log
echo 1 >/proc/sys/net/ipv4/ip_forward
"""
BUILD_IMAGES = """
echo '{"default": [{"type": "insecureAcceptAnything"}]}' >policy.json
touch registries.conf
export CONTAINERS_REGISTRIES_CONF=$PWD/registries.conf TMPDIR=$PWD
buildah() { command buildah --root $PWD/store --runroot /run/store --storage-driver vfs "$@"; }
policy="--signature-policy policy.json"
base=$(buildah from $policy scratch) pause=$(buildah from $policy scratch)
buildah add $base tools/base.tar /
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin $base
buildah commit $policy $base localhost/base:1
buildah add $pause tools/debian/usr/bin/catatonit /pause
buildah config --entrypoint '["/pause", "-P"]' $pause
buildah commit $policy $pause docker-archive:pause.tar:$2
buildah build $policy --pull-never --isolation oci --runtime runc --cgroup-manager cgroupfs \
    --network host --ulimit nofile=1024:1024 --ulimit nproc=4096:4096 \
    --build-arg BASE=localhost/base:1 --tag $1 archive
buildah push $policy $1 docker-archive:rookery.tar:$1
if [[ -d earlier ]]; then
    earlier=$(buildah from $policy --pull-never $1)
    buildah add $earlier earlier/root /
    buildah commit $policy $earlier docker-archive:earlier.tar:$3
fi
"""


def build_images(plane: ControlPlane, name: str) -> list[Path]:
    """Builds the archive's Dockerfile as the image `name`, and the first process of each pod.

    If there is an earlier release, a copy of the image gets its programs.
    """
    server = ["-m", "http.server", "--bind=127.0.0.1", "--directory=tools/mirror"]
    plane.start("python3", *server, str(MIRROR_PORT))
    wait_for("the packages", lambda: http_status("127.0.0.1", MIRROR_PORT, "/Packages") == 200)
    script = MOUNT_SYSTEM + BUILD_IMAGES
    names = [name, PAUSE_IMAGE, EARLIER_IMAGE]
    run("unshare", "--mount", "bash", "-ec", script, "bash", *names, cwd=plane.folder)
    shutil.rmtree(plane.folder / "store")
    earlier = plane.folder.glob("earlier.tar")
    return [*earlier, plane.folder / "pause.tar", plane.folder / "rookery.tar"]


class Worker:
    """Has its own network, mounts, host name and processes, and one volume in its own zone."""

    def __init__(self, plane: ControlPlane, number: int, images: list[Path]) -> None:
        self.plane, self.name, self.zone = plane, f"w{number}", f"z{number}"
        self.address, self.pods = f"10.244.0.1{number}", f"10.245.{number}.0/24"
        self.folder = plane.folder / self.name
        self.make_namespaces()
        self.start_runtime(images)
        self.start_kubelet()
        self.add_volume("chat")

    def make_namespaces(self) -> None:
        self.folder.mkdir()
        script = f"{MOUNT_SYSTEM}mount --make-rshared /; hostname {self.name}; echo made"
        isolated = "unshare --net --mount --uts --pid --fork --kill-child --mount-proc".split()
        command = [*isolated, "sh", "-ec", f"{script}; exec catatonit -P"]
        first = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, text=True)
        assert first.stdout and first.stdout.readline() == "made\n", f"{self.name} did not start"
        self.inside = ["nsenter", f"--target={first.pid}", "--net", "--mount", "--uts"]
        self.inside.append(f"--pid=/proc/{first.pid}/ns/pid_for_children")
        run(*f"ip link add {self.name} up type veth peer name eth0 netns {first.pid}".split())
        self.connect()
        lines = ["link set lo up", "link set eth0 up", f"address add {self.address}/16 dev eth0"]
        lines.append(f"route add default via {GATEWAY}")
        run(*self.inside, "ip", "-batch", "-", input="\n".join(lines))
        run("ip", "route", "add", self.pods, "via", self.address)

    def connect(self) -> None:
        run("ip", "link", "set", self.name, "master", "pods")

    def cut_off(self) -> None:
        """The worker's link stays up, but its packets vanish in both directions."""
        run("ip", "link", "set", self.name, "nomaster")

    def route_services(self) -> None:
        """The clients reach the Services through this worker's kube-proxy from now on."""
        run("ip", "route", "replace", SERVICES, "via", self.address)

    def start(self, program: str, *arguments: str) -> None:
        with open(self.folder / f"{program}.log", "w") as log:
            subprocess.Popen([*self.inside, program, *arguments], stdout=log, stderr=log)

    def ctr(self, *words: str | Path) -> None:
        run(*self.inside, "ctr", "--namespace=k8s.io", *words)

    def start_runtime(self, images: list[Path]) -> None:
        network = {"cniVersion": "0.4.0", "name": "pods", "type": "bridge"}
        network |= {"isDefaultGateway": True, "ipam": {"type": "host-local", "subnet": self.pods}}
        (self.folder / "pods.conf").write_text(json.dumps(network))
        (self.folder / "containerd.toml").write_text(f"""version = 2
            [plugins."io.containerd.internal.v1.opt"]
            path = "/var/lib/opt"
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "{PAUSE_IMAGE}"
            disable_cgroup = true
            disable_apparmor = true
            restrict_oom_score_adj = true
            cni.bin_dir = "{self.plane.folder}/tools/debian/usr/lib/cni"
            cni.conf_dir = "{self.folder}"
        """)
        self.start("containerd", f"--config={self.folder}/containerd.toml")
        ask = [*self.inside, "ctr", "version"]
        wait_for("containerd", lambda: subprocess.run(ask, capture_output=True).returncode == 0)
        for image in images:
            self.ctr("images", "import", image)

    def start_kubelet(self) -> None:
        (self.folder / "kubelet.yaml").write_text(f"""
            kind: KubeletConfiguration
            apiVersion: kubelet.config.k8s.io/v1beta1
            featureGates: {{ KubeletInUserNamespace: true }}
            cgroupsPerQOS: false
            enforceNodeAllocatable: []
            failSwapOn: false
            makeIPTablesUtilChains: false
            oomScoreAdj: 0
            authentication: {{ anonymous: {{ enabled: true }}, webhook: {{ enabled: false }} }}
            authorization: {{ mode: AlwaysAllow }}
            clusterDNS: [{GATEWAY}]
            clusterDomain: cluster.local
            resolvConf: ""
            volumePluginDir: /var/lib/plugins
            evictionHard: {{ nodefs.available: 1% }}
            imageGCHighThresholdPercent: 100
        """)
        access = f"--kubeconfig={self.plane.environment['KUBECONFIG']}"
        self.start(
            *("kubelet", access, f"--config={self.folder}/kubelet.yaml"),
            *(f"--node-ip={self.address}", f"--node-labels={ZONE_LABEL}={self.zone}"),
        )
        self.start(
            *("kube-proxy", access, "--proxy-mode=nftables", f"--cluster-cidr={PODS}"),
            *("--feature-gates=KubeletInUserNamespace=true", "--oom-score-adj=0"),
            "--conntrack-max-per-core=0",
            "--conntrack-tcp-timeout-established=0",
            "--conntrack-tcp-timeout-close-wait=0",
        )

    def add_volume(self, name: str) -> None:
        (self.folder / "lib" / name).mkdir()
        specification = only_in(self.zone) | {
            "capacity": {"storage": "20Gi"},
            "accessModes": ["ReadWriteOnce"],
            "storageClassName": "local",
            "local": {"path": f"/var/lib/{name}"},
        }
        volume = {"metadata": {"name": f"{self.name}-{name}"}, "spec": specification}
        self.plane.call("POST", "/api/v1/persistentvolumes", volume)

    def is_ready(self) -> bool:
        """As the control plane sees it."""
        node = self.plane.call("GET", f"/api/v1/nodes/{self.name}")
        conditions = node["status"]["conditions"] if node else []
        return any((each["type"], each["status"]) == ("Ready", "True") for each in conditions)
