"""The Helm chart on an empty Kubernetes, with the images of `make images`."""

import json
import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from harness import kubernetes, platform_rules
from harness.cluster import ROOT, check, eventually
from harness.kubernetes import ADDRESS, IMAGE, kubectl, pods

CHART = str(ROOT / "packaging/helm")
VALUES = ["--set", "image.tag=trial", "--set", "namespaces.default={shop}"]
OLD_CHART = str(ROOT / "Tests/OldData/0.3.0/chart.tgz")
WORKER = """
import time
from rota_worker import Worker

worker = Worker("billing")

@worker.on("tick", due="*/3 * * * * *")
def tick(run):
    print("handled", run.id, flush=True)
    time.sleep(2)

worker.run()
"""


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


def name_store(url: str, key: str = "url") -> None:
    kubectl("-n", "rota", "delete", "secret", "rota-store", "--ignore-not-found")
    kubectl("-n", "rota", "create", "secret", "generic", "rota-store", f"--from-literal={key}={url}")


def fails_to_install(release: str) -> bool:
    return subprocess.run(["helm", "-n", "rota", "install", release, CHART, "--timeout=15s", *VALUES], capture_output=True).returncode != 0


def start_store(control: kubernetes.Kubernetes) -> str:
    """Answers the store's URL."""
    start = [str(ROOT / "testnet/postgres"), "start", tempfile.mkdtemp(prefix="rota-store-"), "--while", str(os.getpid())]
    url = subprocess.check_output(start, text=True).strip()
    (local,) = re.findall(r"127\.0\.0\.1:\d+", url)
    control.start(f"socat TCP-LISTEN:5432,bind={ADDRESS},fork,nodelay TCP:{local},nodelay")
    kubectl("create", "namespace", "rota")
    kubectl("label", "namespace", "rota", "pod-security.kubernetes.io/enforce=restricted")
    return url.replace(local, ADDRESS)


def upgrade_from_old_chart(url: str) -> None:
    name_store(url)
    helm("install", "rota", OLD_CHART, "--wait", *VALUES)
    rota("job", "add", "early", "--shell", "id")
    helm("upgrade", "rota", CHART, "--wait", "--reuse-values")
    check("a release of the chart 0.3.0 is upgraded with its values", "early" in rota("job", "list"))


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


def delete_all_pods() -> None:
    former = {pod["metadata"]["uid"] for pod in pods("rota")}
    # kubectl itself may wait for ever, for a new Pod of the same name.
    kubectl("-n", "rota", "delete", "pods", "--all", "--wait=false")
    eventually(lambda: former.isdisjoint(pod["metadata"]["uid"] for pod in pods("rota")), 120, "all are gone")


def change_key() -> None:
    rota("cluster", "key", "add")
    for step in (["use", "2"], ["rm", "1", "--yes"]):
        eventually(lambda: "✓" in rota("cluster", "key", *step), what=f"key {step}")
    delete_all_pods()
    eventually(lambda: rota("node", "list").count("✓ alive") == 5, 180, "all members are back")
    keys = kubectl("-n", "rota", "exec", "rota-master-0", "--", "cat", "/etc/rota/keys/cluster.key")
    check("all Pods can be deleted right after a key change", "\nuse 2\n" in keys and "\nkey 1 " not in keys)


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
    delete_all_pods()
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


def install_under_rules(control: kubernetes.Kubernetes, url: str) -> None:
    name_store(url.partition("?")[0] + "?schema=platform", key="uri")
    platform_rules.impose(control, "rota", exempt=("mesh", "off"))
    values = "storeSecretKey=uri,podSecurityContext.runAsUser=1000680000,podSecurityContext.fsGroup=1000680000,test.podLabels.mesh=off"
    values += ",networkPolicy.enabled=true,ingress.enabled=true,ingress.hosts={rota.example},shellTasks=true,hostRule={database warehouse}"
    proxy = json.dumps([platform_rules.SIDECAR | {"name": "proxy"}])
    helm("install", "rota", CHART, "--wait", *VALUES, "--set", values, "--set-json", f"extraContainers={proxy}")
    first = {pod["metadata"]["name"]: pod["spec"]["containers"][0]["name"] for pod in pods("rota")}
    check("it installs under a quota, `restricted` and a mesh", first["rota-master-0"] == first["rota-node-0"] == "mesh")
    check("where helm test passes", helm("test", "rota", "--logs"))
    rota("job", "add", "whoami", "--shell", "id -u")
    check("with an arbitrary user id", "1000680000" in rota("job", "run", "whoami", "--follow"))


def start_worker() -> None:
    """In the namespace `shop`, with this machine's Python."""
    public = json.loads(kubectl("-n", "rota", "get", "configmap", "rota-authority", "-o", "json"))
    kubectl("-n", "shop", "apply", "-f", "-", given=public | {"metadata": {"name": "rota-authority"}})
    variables = {
        "ROTA_URL": "https://rota-node.rota.svc:8471",
        "ROTA_TOKEN": rota("token", "create", "--role", "worker", "--app", "billing").strip(),
        "ROTA_AUTHORITY_FILE": "/trust/authority.pem",
        "PYTHONPATH": "/library",
    }
    volumes = [{"name": name, "hostPath": {"path": path}} for name, path in (("usr", "/usr"), ("library", f"{ROOT}/clients/python"))]
    volumes.append({"name": "trust", "configMap": {"name": "rota-authority"}})
    container = {
        "name": "main",
        "image": "localhost/rota-node:trial",
        "command": ["/usr/bin/python3", "-c", WORKER],
        "env": [{"name": name, "value": value} for name, value in variables.items()],
        "volumeMounts": [{"name": each["name"], "mountPath": f"/{each['name']}", "readOnly": True} for each in volumes],
    }
    # This Kubernetes has no DNS.
    address = kubectl("-n", "rota", "get", "service", "rota-node", "-o", "jsonpath={.spec.clusterIP}")
    hosts = [{"ip": address, "hostnames": ["rota-node.rota.svc"]}]
    spec = {"containers": [container], "volumes": volumes, "hostAliases": hosts, "restartPolicy": "Never"}
    kubectl("-n", "shop", "create", "-f", "-", given={"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "worker"}, "spec": spec})


def roll_nodes_under_a_worker() -> None:
    def handled() -> list[str]:
        return re.findall(r"^handled (\S+)", kubectl("-n", "shop", "logs", "worker", may_fail=True), re.MULTILINE)

    start_worker()
    before = len(eventually(handled, what="the worker gets a run"))
    kubectl("-n", "rota", "rollout", "restart", "statefulset/rota-node")
    kubectl("-n", "rota", "rollout", "status", "statefulset/rota-node", "--timeout=5m")
    after = len(handled())
    check("a worker gets runs through the Service while the nodes are rolled", after > before)
    check("and afterwards", eventually(lambda: len(handled()) > after))
    started = handled()
    kubectl("-n", "shop", "delete", "pod", "worker")

    def succeeded() -> set[str]:
        lines = rota("run", "list", "--job", "tick", "--state", "succeeded", "--limit", "500", "-o", "jsonl").splitlines()
        return {json.loads(line)["id"] for line in lines}

    eventually(lambda: succeeded() >= set(started), what="all of its runs have succeeded")
    check(f"each of its {len(started)} runs started once, and succeeded", len(set(started)) == len(started))


def main() -> None:
    kubernetes.enter_network()
    with tempfile.TemporaryDirectory() as folder, kubernetes.running(*(save(role, Path(folder)) for role in ("master", "node"))) as control:
        url = start_store(control)
        upgrade_from_old_chart(url)
        first_steps()
        change_key()
        upheavals()
        mistakes(url)
        helm("uninstall", "rota", "--wait", "--cascade=foreground")
        kubectl("-n", "rota", "delete", "secret/rota-keys", "secret/rota-admin")
        install_under_rules(control, url)
        roll_nodes_under_a_worker()


if __name__ == "__main__":
    main()
