"""A Kubernetes 1.34 of one machine, with a real kubelet, in a network without a way out. It needs root."""

import json
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from harness import images
from harness.cluster import FIXTURES, ROOT, eventually

ADDRESS = "10.77.0.1"
SERVER = f"https://{ADDRESS}:6443"
IMAGE = "localhost/box:1"
CGROUP = f"rota-kubernetes-{secrets.token_hex(4)}"
PROGRAMS = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl", "helm"]
PACKAGES = ["containerd", "runc", "containernetworking-plugins", "iptables", "iproute2", "busybox-static", "etcd-server", "socat"]


def enter_network() -> None:
    """Starts this program again in a network of its own."""
    if "ROTA_OWN_NETWORK" not in os.environ:
        if missing := [name for name in PROGRAMS if not shutil.which(name)]:
            sys.exit(f"Put these programs of Kubernetes 1.34 on the PATH: {' '.join(missing)}")
        subprocess.run([ROOT / "scripts/packages", "postgresql", *PACKAGES], check=True)
        variables = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        os.execvpe("unshare", ["unshare", "--net", sys.executable, "-B", "-u", *sys.argv], variables | {"ROTA_OWN_NETWORK": "yes"})
    set_up_network()


def set_up_network() -> None:
    """Gives a new network namespace its loopback, and a bridge with ADDRESS."""
    # A bridge without an address of its own takes that of a Pod, and changes it when that goes.
    steps = ["link set lo up", "link add pods address 02:00:00:00:00:01 type bridge", f"address add {ADDRESS}/24 dev pods"]
    for step in [*steps, "link set pods up", "route add default dev pods"]:
        subprocess.run(["ip", *step.split()], check=True)
    # For Services; it holds in this network only.
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")


def kubectl(*words: str, given: Any = None, may_fail: bool = False) -> str:
    done = subprocess.run(["kubectl", *words], input=json.dumps(given), text=True, capture_output=True)
    assert may_fail or done.returncode == 0, f"kubectl {words}: {done.stderr}"
    return done.stdout


def pods(namespace: str = "shop") -> list[dict[str, Any]]:
    return json.loads(kubectl("get", "--raw", f"/api/v1/namespaces/{namespace}/pods"))["items"]


class Kubernetes:
    def __init__(self, stack: ExitStack) -> None:
        self.stack = stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="rota-kubernetes-")))
        self.authority = self.folder / "certificates/apiserver.crt"

    def start(self, line: str) -> None:
        words = line.split()
        with open(self.folder / f"{words[0]}.log", "w") as log:
            process = subprocess.Popen(words, cwd=self.folder, stdout=log, stderr=log, env=os.environ | {"NODE_ADDRESS": ADDRESS})
        self.stack.enter_context(process)
        self.stack.callback(process.kill)

    def write(self, name: str, document: Any) -> None:
        (self.folder / name).write_text(json.dumps(document))

    def start_control_plane(self) -> None:
        token = secrets.token_hex(16)
        (self.folder / "users.csv").write_text(f"{token},admin,admin,system:masters\n")
        subprocess.run(["openssl", "genrsa", "-out", self.folder / "accounts.key"], check=True, capture_output=True)
        config = {
            "clusters": [{"name": "own", "cluster": {"server": SERVER, "certificate-authority": str(self.authority)}}],
            "users": [{"name": "admin", "user": {"token": token}}],
            "contexts": [{"name": "own", "context": {"cluster": "own", "user": "admin"}}],
            "current-context": "own",
        }
        self.write("config", config)
        os.environ["KUBECONFIG"] = str(self.folder / "config")
        self.start("etcd --data-dir etcd")
        self.start(
            f"kube-apiserver --etcd-servers http://localhost:2379 --advertise-address {ADDRESS} --cert-dir certificates"
            " --authorization-mode RBAC --token-auth-file users.csv --service-cluster-ip-range 10.78.0.0/24"
            f" --service-account-issuer {SERVER} --service-account-key-file accounts.key --service-account-signing-key-file accounts.key"
            " --kubelet-preferred-address-types InternalIP"
        )
        eventually(lambda: kubectl("get", "--raw", "/readyz", may_fail=True) == "ok", 180, "the API server is ready")
        alone = "--kubeconfig config --leader-elect=false --secure-port 0"
        self.start(f"kube-scheduler {alone}")
        self.start(
            f"kube-controller-manager {alone} --root-ca-file {self.authority} --service-account-private-key-file accounts.key"
            " --flex-volume-plugin-dir plugins"
        )

    def start_machine(self, archives: list[Path]) -> None:
        self.make_cgroups()
        addresses = {"type": "host-local", "subnet": "10.77.0.0/24", "routes": [{"dst": "0.0.0.0/0"}]}
        (self.folder / "network").mkdir()
        self.write("network/pods.conf", {"cniVersion": "1.0.0", "name": "pods", "type": "bridge", "bridge": "pods", "ipam": addresses})
        (self.folder / "containerd.toml").write_text(
            f'version = 2\nroot = "{self.folder}/images"\ndisabled_plugins = ["io.containerd.internal.v1.opt"]\n'
            f'[plugins."io.containerd.grpc.v1.cri"]\nsandbox_image = "{IMAGE}"\nrestrict_oom_score_adj = true\n'
            f'cni.bin_dir = "/usr/lib/cni"\ncni.conf_dir = "{self.folder}/network"\n'
        )
        settings = {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            "cgroupRoot": f"/{CGROUP}",
            "clusterDNS": [ADDRESS],
            "evictionHard": {"memory.available": "100Mi"},
            "failSwapOn": False,
            "imageGCHighThresholdPercent": 100,
            "makeIPTablesUtilChains": False,
            "oomScoreAdj": 0,
            "resolvConf": "",
            "volumePluginDir": "/run/plugins",
        }
        self.write("kubelet.json", settings)
        box = images.write(self.folder / "box.tar", IMAGE, ["sleep", "1000000"])
        self.start(f"unshare --mount --pid --mount-proc --kill-child {FIXTURES}/kubelet {box} {' '.join(map(str, archives))}")
        eventually(lambda: " Ready" in kubectl("get", "nodes"), 120, "the kubelet is ready")
        self.start(
            "kube-proxy --kubeconfig config --hostname-override machine --masquerade-all --oom-score-adj 0 --conntrack-max-per-core 0"
            " --conntrack-tcp-timeout-close-wait 0 --conntrack-tcp-timeout-established 0"
        )

    def make_cgroups(self) -> None:
        root = Path("/sys/fs/cgroup")
        is_version_1 = (root / "cpuset").is_dir()
        folders = {(hierarchy / CGROUP).resolve() for hierarchy in (root.iterdir() if is_version_1 else [root])}
        for folder in folders:
            folder.mkdir()
        if is_version_1:
            for name in ("cpuset.cpus", "cpuset.mems"):
                (root / "cpuset" / CGROUP / name).write_text((root / "cpuset" / name).read_text())

        def are_removed() -> bool:
            subprocess.run(["find", *folders, "-type", "d", "-delete"], capture_output=True)
            return not any(folder.exists() for folder in folders)

        self.stack.callback(eventually, are_removed)


@contextmanager
def running(*archives: Path) -> Iterator[Kubernetes]:
    """With the namespace `shop`, and the images of `archives` beside IMAGE."""
    with ExitStack() as stack:
        kubernetes = Kubernetes(stack)
        try:
            kubernetes.start_control_plane()
            kubernetes.start_machine(list(archives))
        except AssertionError:
            subprocess.run(["tail", "-n", "5", *kubernetes.folder.glob("*.log")])
            raise
        kubectl("create", "namespace", "shop")
        eventually(lambda: "default" in kubectl("get", "serviceaccounts", "-n", "shop"))
        yield kubernetes
