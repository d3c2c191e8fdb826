"""The Helm chart on an empty Kubernetes, with the images of `make images`."""

import json
import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import kubernetes
from cluster import ROOT, check, eventually
from kubernetes import ADDRESS, IMAGE, kubectl, pods

CHART = str(ROOT / "packaging/helm")
VALUES = ["--set", "image.tag=trial", "--set", "namespaces.default={shop}"]


def helm(*words: str) -> str:
    done = subprocess.run(["helm", "-n", "rota", *words], text=True, capture_output=True)
    if done.returncode:
        for pod in pods("rota"):
            print(pod["metadata"]["name"], kubectl("-n", "rota", "logs", "--tail=20", pod["metadata"]["name"], may_fail=True))
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def rota(*words: str, given: Any = None) -> str:
    return kubectl("-n", "rota", "exec", "-i", "rota-master-0", "--", "rota", *words, given=given, may_fail=True)


def runs(job: str) -> list[dict[str, Any]]:
    return [json.loads(line) for line in rota("run", "list", "--job", job, "-o", "jsonl").splitlines()]


def save(role: str, folder: Path) -> Path:
    name = f"localhost/rota-{role}"
    subprocess.run(["podman", "tag", name, f"{name}:trial"], check=True)
    subprocess.run(["podman", "save", "--quiet", "--output", folder / f"{role}.tar", f"{name}:trial"], check=True)
    subprocess.run(["podman", "untag", name, f"{name}:trial"], check=True)
    return folder / f"{role}.tar"


def name_store(url: str) -> None:
    kubectl("-n", "rota", "delete", "secret", "rota-store", "--ignore-not-found")
    kubectl("-n", "rota", "create", "secret", "generic", "rota-store", "--from-literal=url=" + url)


def fails_to_install(release: str) -> bool:
    return subprocess.run(["helm", "-n", "rota", "install", release, CHART, "--timeout=15s", *VALUES], capture_output=True).returncode != 0


def install(control: kubernetes.Kubernetes) -> str:
    """Answers the store's URL."""
    start = [str(ROOT / "testnet/postgres"), "start", tempfile.mkdtemp(prefix="rota-store-"), "--while", str(os.getpid())]
    url = subprocess.check_output(start, text=True).strip()
    (local,) = re.findall(r"127\.0\.0\.1:\d+", url)
    control.start(f"socat TCP-LISTEN:5432,bind={ADDRESS},fork,nodelay TCP:{local},nodelay")
    kubectl("create", "namespace", "rota")
    kubectl("label", "namespace", "rota", "pod-security.kubernetes.io/enforce=restricted")
    name_store(url.replace(local, ADDRESS))
    check("helm lint is clean", "0 chart(s) failed" in helm("lint", "--strict", CHART, *VALUES))
    check("helm install ends well", helm("install", "rota", CHART, "--wait", "--timeout=3m", *VALUES))
    return url.replace(local, ADDRESS)


def first_steps() -> None:
    said = helm("test", "rota", "--logs")
    check("helm test passes, with advice that fits a container", not re.search("apt |systemctl|units|host.rule", said))
    rota("job", "add", "shell", "--shell", "id")
    rota("job", "run", "shell", "--wait")
    check("shell tasks are refused", "shellTasks" in runs("shell")[0]["reason"])
    files = kubectl("-n", "rota", "exec", "rota-node-0", "--", "ls", "/etc/rota/keys/")
    check("nodes lack the authority's key", "authority.key" not in files)
    link = ["rota-master", "user", "link", "admin", "--public-url", "https://localhost:8470"]
    check("the admin gets a link", "/welcome" in kubectl("-n", "rota", "exec", "rota-master-0", "--", *link))


def change_key() -> None:
    """As docs/operate/kubernetes.md says it."""
    rota("cluster", "key", "add")
    for step in (["use", "2"], ["rm", "1", "--yes"]):
        eventually(lambda: "✓" in rota("cluster", "key", *step), what=f"key {step}")
    keys = kubectl("-n", "rota", "exec", "rota-master-0", "--", "base64", "-w0", "/var/lib/rota/master/keys")
    kubectl("-n", "rota", "patch", "secret", "rota-keys", "--patch-file", "/dev/stdin", given={"data": {"cluster.key": keys}})


def upheavals() -> None:
    keys = ["-n", "rota", "get", "secret", "rota-keys", "-o", "json"]
    before = kubectl(*keys)
    main = {"name": "main", "image": IMAGE, "command": ["sh", "-c", "echo begun; until [ -e /go ]; do sleep 1; done; echo over"]}
    rota("apply", "-f", "-", given={"name": "long", "spec": {"pod": {"namespace": "shop", "spec": {"containers": [main]}}}})
    rota("job", "run", "long")
    check("a job runs as a Pod", eventually(lambda: "begun" in rota("run", "logs", "long")))
    (name,) = [pod["metadata"]["name"] for pod in pods()]
    helm("upgrade", "rota", CHART, "--wait", *VALUES, "--set", "grace=21,node.replicas=2,master.args={--token-rate=999}")
    check("an upgrade keeps the keys, and has the Pod handed on", kubectl(*keys) == before and eventually(lambda: len(runs("long")) > 1))
    check("a node that was scaled away is forgotten", eventually(lambda: len(rota("node", "list", "-o", "name").split()) == 4))
    former = {pod["metadata"]["uid"] for pod in pods("rota")}
    # kubectl itself may wait for ever, for a new Pod of the same name.
    kubectl("-n", "rota", "delete", "pods", "--all", "--wait=false")
    eventually(lambda: former.isdisjoint(pod["metadata"]["uid"] for pod in pods("rota")), 120, "all are gone")
    kubectl("-n", "shop", "exec", name, "--", "touch", "/go")
    eventually(lambda: [run["state"] for run in runs("long") if run["state"] != "returned"] == ["succeeded"], 180, "the run succeeds")
    check("after all of Rota's Pods were deleted, it succeeds once", {run["pod"] for run in runs("long")} == {f"default/shop/{name}"})
    check("with its log", eventually(lambda: "begun\nover\n" in rota("run", "logs", "long")))
    check("as its first run has too", "begun" in rota("run", "logs", runs("long")[-1]["id"]))
    check("and no Pod is left", eventually(lambda: not pods()))


def mistakes(url: str) -> None:
    helm("uninstall", "rota", "--wait")
    refused = fails_to_install("other") and "Secret other-keys" in kubectl("-n", "rota", "logs", "--tail=1", "-l", "job-name=other-set-up")
    check("another release makes no new keys for the old database", refused)
    kubectl("-n", "rota", "delete", "job/other-set-up", "secret/rota-store", "secret/rota-admin")
    check("an install without a database fails", fails_to_install("rota"))
    name_store(url)
    helm("upgrade", "--install", "rota", CHART, "--wait", *VALUES)
    check("and is mended by an upgrade", "long" in rota("job", "list"))
    helm("uninstall", "rota", "--wait")
    name_store(url.partition("?")[0] + "?schema=empty")
    helm("install", "rota", CHART, "--wait", *VALUES)
    check("an empty database gets a new admin", eventually(lambda: "0 jobs" in rota("status")))


def main() -> None:
    kubernetes.enter_network()
    with tempfile.TemporaryDirectory() as folder, kubernetes.running(*(save(role, Path(folder)) for role in ("master", "node"))) as control:
        url = install(control)
        first_steps()
        change_key()
        upheavals()
        mistakes(url)


if __name__ == "__main__":
    main()
