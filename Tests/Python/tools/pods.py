"""Pod tasks on a real kubelet. Words: parts of the names of its parts. With RECORD_GOLDEN=1, `ends` renews the recorded Pods."""

import json
import os
import random
import signal
import ssl
import sys
import time
from contextlib import suppress
from http.client import HTTPSConnection
from typing import Any

from harness import kubernetes
from harness.cluster import ROOT, Cluster, check, choose, eventually
from harness.cronjobs import SAMPLES, cron_job, without_own_marks
from harness.kubernetes import IMAGE, kubectl, pods
from harness.kubernetes_faults import admitted, outdated_webhook, stopped_kubelet

NODES = ["n1", "n2", "n3"]
POLITE = "trap 'exit 0' TERM; sleep 600 & wait"
Document = dict[str, Any]


class Site:
    """Three nodes with the least rights in the namespace `shop`, and a record of all that its Pods have gone through."""

    def __init__(self, cluster: Cluster, control: kubernetes.Kubernetes) -> None:
        self.cluster = cluster
        self.control = control
        self.shared = control.folder / "shared"
        self.shared.mkdir()
        kubectl("-n", "shop", "create", "serviceaccount", "rota")
        kubectl("-n", "shop", "create", "role", "rota", "--verb=create,get,list,watch,patch,delete", "--resource=pods,pods/log,events")
        kubectl("-n", "shop", "create", "rolebinding", "rota", "--role=rota", "--serviceaccount=shop:rota")
        token = control.folder / "token"
        token.write_text(kubectl("-n", "shop", "create", "token", "rota", "--duration=24h"))
        self.rule = cluster.folder / "host.rule"
        self.rule.write_text(f"cluster default {kubernetes.SERVER} {control.authority} {token}\ntenant default namespace shop\n")
        for node in NODES:
            cluster.add_flags(node, "--host-rule", self.rule)
            cluster.link(node)
        control.start("kubectl get --raw /api/v1/namespaces/shop/pods?watch=1")
        eventually(lambda: "its runner is responding (n1, n2, n3)" in cluster.rota("doctor", codes=(0, 1)))
        eventually(lambda: "default/shop is reachable (n1, n2, n3)" in cluster.rota("doctor", codes=(0, 1)))

    def history(self, name: str = "") -> list[Document]:
        lines = (self.control.folder / "kubectl.log").read_text().split("\n")[:-1]
        return [pod for line in lines if (pod := json.loads(line)["object"])["metadata"]["name"].startswith(name)]

    def job(self, script: str, spec: Document | None = None, task: Document | None = None, **container: Any) -> Document:
        main = box("main", script) | {"volumeMounts": [{"name": "shared", "mountPath": "/shared"}]} | container
        whole = {"containers": [main], "volumes": [{"name": "shared", "hostPath": {"path": str(self.shared)}}]} | (spec or {})
        return {"pod": {"namespace": "shop", "spec": whole} | (task or {})}

    def start(self, name: str, job: Document) -> str:
        self.cluster.add({name: job})
        return self.cluster.ask("POST", f"jobs/{name}/runs", {}, wait="30s")["run"]

    def begin(self, name: str, script: str, **job: Any) -> str:
        run = self.start(name, self.job("echo ready; " + script) | job)
        eventually(lambda: "ready" in self.cluster.rota("run", "logs", run, codes=range(9)), what=f"{name} is at work")
        return run

    def last(self, run: str) -> Document:
        found = self.cluster.ask("GET", f"runs/{run}")
        return self.last(found["successor"]) if "successor" in found else found

    def end(self, run: str) -> Document:
        eventually(lambda: self.last(run)["finished"], 180, "the run ends")
        log = self.cluster.rota("run", "logs", self.last(run)["id"], "--follow", codes=range(9)) + self.cluster.notes
        ended = self.last(run)
        code = (ended["exit"] or {}).get("value")
        print(" ", ended["job"], ended["state"], code, ended["reason"][:200])
        return ended | {"log": log, "code": code}

    def signal(self, node: str, number: int) -> None:
        """To a node and its runner."""
        for name in ("pid", "runner/pid"):
            with suppress(ProcessLookupError, FileNotFoundError):
                os.kill(int((self.cluster.folder / node / name).read_text()), number)

    def crash(self, node: str) -> None:
        self.cluster.testnet("kill", node)
        self.signal(node, signal.SIGKILL)


def box(name: str, script: str) -> Document:
    return {"name": name, "image": IMAGE, "command": ["sh", "-c", script]}


def evict(pod: str) -> None:
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
    kubectl("create", "--raw", f"/api/v1/namespaces/shop/pods/{pod}/eviction", "-f", "-", given=eviction)


def ends(site: Site) -> None:
    soon = {"start_within": "20s"}
    cases = {
        "good": (site.job('printf "::set a=$A"', task={"environment": {"A": "$(ROTA_JOB)$$"}}), "succeeded", 0, ""),
        "bad": (site.job("exit 3"), "failed", 3, "exit 3"),
        "no-image": (site.job("", task=soon, image="localhost/none:1", imagePullPolicy="Never"), "failed", None, "ErrImageNeverPull"),
        "no-secret": (site.job("", task=soon, envFrom=[{"secretRef": {"name": "none"}}]), "failed", None, 'secret "none" not found'),
        "no-volume": (site.job("", {"volumes": [{"name": "shared", "secret": {"secretName": "x"}}]}, soon), "failed", None, "FailedMount"),
        "no-room": (site.job("", task=soon, resources={"requests": {"cpu": "999"}}), "failed", None, "Insufficient cpu"),
        "no-program": (site.job("", command=["/none"]), "failed", 128, "StartError"),
        "greedy": (site.job("sleep 2; tail /dev/zero", resources={"limits": {"memory": "32Mi"}}), "failed", 137, "OOMKilled"),
        "unprepared": (site.job("", {"initContainers": [box("first", "echo sorry; exit 4")]}), "failed", None, "first ended with exit 4"),
        "sidecar": (site.job("", {"containers": [box("side", POLITE), box("main", "true")]}, {"container": "main"}), "succeeded", 0, ""),
        "slow": (site.job(POLITE) | {"timeout": "15s"}, "timed-out", 0, "15s"),
        "misspelt": (site.job("", imagee="a"), "failed", None, "imagee"),
        "elsewhere": (site.job("", task={"namespace": "default"}), "failed", None, "does not allow Pods in default/default"),
    }
    runs = {name: site.start(name, case[0]) for name, case in cases.items()}
    check("rota why quotes Kubernetes", eventually(lambda: "Insufficient cpu" in site.cluster.rota("why", "no-room", codes=range(9))))
    ended = {name: site.end(run) for name, run in runs.items()}
    for name, (_, state, code, words) in cases.items():
        check(f"{name} ends as it should", (ended[name]["state"], ended[name]["code"]) == (state, code) and words in ended[name]["reason"])
    check("a variable arrives as it is written", ended["good"]["results"]["a"] == "$(ROTA_JOB)$$")
    check("the log is that of the init container that has failed", "sorry" in ended["unprepared"]["log"])
    run = site.begin("deleted", POLITE)
    kubectl("-n", "shop", "delete", "pod", "-l", f"rota/run={run}", "--wait=false")
    check("a Pod that somebody deletes has failed", "it was deleted" in site.end(run)["reason"])
    run = site.begin("evicted", POLITE)
    evict(f"evicted-{run.lower()}")
    check("an eviction is named", "Eviction" in site.end(run)["reason"])
    run = site.begin("killed", "sleep 600", kill_grace="2s")
    site.cluster.rota("kill", run, "--wait", "--yes")
    check("a kill is over when the container is", site.end(run)["code"] == 137)
    if os.environ.get("RECORD_GOLDEN"):
        record(site, [*cases, "deleted", "evicted", "killed"])
        save("refusals", refusals(site))
        save("warning", json.loads(kubectl("-n", "shop", "get", "events", "--field-selector=reason=FailedMount", "-ojson"))["items"][:1])


def record(site: Site, names: list[str]) -> None:
    """Each Pod as it was after each change, without its long parts that say nothing of its state."""
    for name in names:
        states = site.history(name + "-0")
        for pod in states:
            del pod["metadata"]["managedFields"], pod["spec"]["containers"], pod["spec"]["volumes"], pod["spec"]["tolerations"]
        if states:
            save(name, states)


def save(name: str, documents: list[Document]) -> None:
    lines = [json.dumps(document, separators=(",", ":")) + "\n" for document in documents]
    (ROOT / f"Tests/RunnerTests/Recorded/{name}.jsonl").write_text("".join(lines))


def refusals(site: Site) -> list[Document]:
    """What Kubernetes answers to requests of Rota's account that it does not carry out."""

    def ask(case: str, method: str, path: str, body: Any = None, token: str = "") -> Document:
        server = HTTPSConnection(kubernetes.ADDRESS, 6443, context=ssl.create_default_context(cafile=site.control.authority))
        headers = {
            "Authorization": "Bearer " + (token or (site.control.folder / "token").read_text().strip()),
            "Content-Type": "application/json-patch+json" if method == "PATCH" else "application/json",
        }
        server.request(method, f"/api/v1/namespaces/{path}?fieldValidation=Strict", body and json.dumps(body), headers)
        answer = server.getresponse()
        return {"case": case, "status": answer.status, "body": json.load(answer)}

    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "sample"}, "spec": {"containers": [box("main", "true")]}}
    kubectl("-n", "shop", "create", "-f", "-", given=pod)
    answers = [
        ask("no Pod", "GET", "shop/pods/none"),
        ask("same name", "POST", "shop/pods", pod),
        ask("misspelt", "POST", "shop/pods", pod | {"specc": {}}),
        ask("invalid", "POST", "shop/pods", pod | {"spec": {}}),
        ask("no right", "POST", "default/pods", pod),
        ask("wrong token", "GET", "shop/pods/sample", token="outdated"),
        ask("patch of another uid", "PATCH", "shop/pods/sample", [{"op": "test", "path": "/metadata/uid", "value": "other"}]),
        ask("deletion of another uid", "DELETE", "shop/pods/sample", {"preconditions": {"uid": "other"}}),
    ]
    kubectl("-n", "shop", "create", "quota", "none", "--hard=pods=0")
    eventually(lambda: "exceeded" in str(ask("", "POST", "shop/pods", pod)))
    answers.append(ask("quota", "POST", "shop/pods", pod))
    kubectl("-n", "shop", "delete", "quota/none", "pod/sample")
    return answers


def long_log(site: Site) -> None:
    script = "for n in `seq 0 399`; do seq ${n}000 ${n}999; sleep 0.1; done"
    run = site.start("talker", site.job(script) | {"keep": {"log": "10MB"}})
    first = ["-n", "shop", "logs", f"talker-{run.lower()}", "--limit-bytes=1"]
    check("the kubelet rotates a long log", eventually(lambda: kubectl(*first, may_fail=True) not in ("", "0"), 120))
    log = site.end(run)["log"]
    numbers = [int(line) for line in log.splitlines() if line.isdigit()]
    check(f"a log has {len(numbers)} of 400000 lines, in order", numbers == list(range(400_000)))


def handovers(site: Site) -> None:
    cluster = site.cluster
    run = site.begin("moved", "until [ -e /shared/go ]; do sleep 0.2; done; echo ::set a=1")
    cluster.add({"behind": {"after": "moved", "shell": {"command": 'test "$A" = 1', "environment": {"A": "{{after.moved.a}}"}}}})
    os.kill(int((cluster.folder / site.last(run)["node"] / "runner/pid").read_text()), signal.SIGKILL)
    check("a Pod outlives its runner", eventually(lambda: site.last(run)["id"] != run))
    node = site.last(run)["node"]
    cluster.rota("node", "drain", node, "--yes")
    check("a drained node hands its Pod on", eventually(lambda: site.last(run)["node"] != node))
    cluster.rota("node", "undrain", node)
    (site.shared / "go").touch()
    check("which succeeds, with all of its log", "ready" in site.end(run)["log"] and site.last(run)["state"] == "succeeded")
    check("and the next job gets its result", eventually(lambda: list(cluster.all("runs", job="behind", state="succeeded"))))
    run = site.begin("orphan", "sleep 600", kill_grace="1s")
    node = site.last(run)["node"]
    cluster.rota("job", "pause", "orphan")
    site.crash(node)
    check("the Pod of a dead node is killed by another", "killed, exit 137" in cluster.rota("kill", run, "--wait", "--yes"))
    cluster.testnet("start", node)


def bad_kubelet(site: Site) -> None:
    run = site.begin("silent", "sleep 600", timeout="20s", kill_grace="1s")
    with stopped_kubelet(site.control):
        words = "is stuck on the machine machine"
        check("rota status names the machine", eventually(lambda: words in " ".join(site.cluster.rota("status", codes=range(10)).split())))
        kubectl("-n", "shop", "delete", "pod", "-l", f"rota/run={run}", "--force", "--wait=false")
        check("a forced deletion gives the run up", site.end(run)["state"] == "lost")


def bad_quota(site: Site) -> None:
    run = site.begin("quota", POLITE)
    kubectl("-n", "shop", "create", "quota", "timed", "--hard=pods=0", "--scopes=Terminating")
    eventually(lambda: not admitted(activeDeadlineSeconds=1))
    site.cluster.rota("kill", run, "--wait", "--yes")
    check("a Pod is killed although a quota forbids a deadline", site.end(run)["state"] == "killed")
    check("and it never had one", not any("activeDeadlineSeconds" in pod["spec"] for pod in site.history("quota-")))
    kubectl("-n", "shop", "delete", "quota", "timed")


def bad_webhook(site: Site) -> None:
    with outdated_webhook(site.control):
        run = site.begin("hooked", "echo start >>/shared/hooked; until [ -e /shared/unhook ]; do sleep 0.2; done")
    node = site.last(run)["node"]
    site.cluster.rota("node", "drain", node, "--yes")
    check("a Pod without its gate is handed on", eventually(lambda: site.last(run)["node"] != node))
    site.cluster.rota("node", "undrain", node)
    (site.shared / "unhook").touch()
    check("and works once", site.end(run)["state"] == "succeeded" and (site.shared / "hooked").read_text() == "start\n")


def bad_eviction(site: Site) -> None:
    run = site.begin("spot", f"[ $ROTA_ATTEMPT = 1 ] || exit 0; {POLITE}", node_loss="retry(1)")
    evict(f"spot-{run.lower()}")
    check("an evicted Pod's run is lost", site.end(run)["state"] == "lost")
    check("and node_loss repeats it", eventually(lambda: list(site.cluster.all("runs", job="spot", state="succeeded"))))


def bad_drain(site: Site) -> None:
    run = site.begin("drained", POLITE)
    check("kubectl drain spares a working Pod", "evicting" not in kubectl("drain", "machine", "--timeout=60s", may_fail=True))
    kubectl("drain", "machine", "--force", "--timeout=60s")
    kubectl("uncordon", "machine")
    check("a forced drain completes, and the run is lost", site.end(run)["state"] == "lost")


def bad_sidecar(site: Site) -> None:
    proxy = box("proxy", "echo bad credentials; echo denied >/dev/termination-log; exit 7")
    proxy |= {"restartPolicy": "Always", "startupProbe": {"exec": {"command": ["false"]}}}
    ended = site.end(site.start("crashside", site.job("", {"initContainers": [proxy]}, {"start_within": "25s", "keep_failed": "20s"})))
    check("a run names its crashed sidecar", all(words in ended["reason"] for words in ("proxy", "exit 7", "denied")))
    check("and has its last lines", "proxy | bad credentials" in ended["log"])
    check("the Pod is kept", eventually(lambda: "rota/kept-until" in site.history("crashside-")[-1]["metadata"]["annotations"]))


def faults(site: Site) -> None:
    cluster = site.cluster
    chance = random.Random(1)
    script = "echo $ROTA_JOB >>/shared/starts; sleep {}; exit {}"
    jobs = {f"j{n}": site.job(script.format(chance.randrange(25), n)) | {"node_loss": "retry(9)"} for n in range(100)}
    cluster.add(jobs)
    for turn in range(10):
        node = chance.choice(NODES)
        for name in list(jobs)[turn * 10 :][:10]:
            cluster.ask("POST", f"jobs/{name}/runs", {})
        time.sleep(chance.choice([0, 0.05, 0.2, 3]))
        harm, mend = [
            (site.crash, lambda name: cluster.testnet("start", name)),
            (lambda name: site.signal(name, signal.SIGSTOP), lambda name: site.signal(name, signal.SIGCONT)),
            (cluster.cut, cluster.mend),
        ][turn % 3]
        harm(node)
        # Longer than a session.
        time.sleep(16)
        mend(node)

    def runs() -> list[Document]:
        return [run for run in cluster.all("runs") if run["job"] in jobs]

    eventually(lambda: sum(bool(run["exit"]) for run in runs()) >= 100 and all(run["finished"] for run in runs()), 180)
    moved, lost = (sum(run["state"] == state for run in runs()) for state in ("returned", "lost"))
    check(f"{moved} runs were taken over, of which {lost} had no Pod yet", moved > lost)
    check("each of 100 jobs has started once", sorted((site.shared / "starts").read_text().split()) == sorted(jobs))
    codes = sorted((run["exit"]["value"], run["job"]) for run in runs() if run["exit"])
    check("each has run to its own exit code, which is recorded", codes == list(enumerate(jobs)))
    placed = {pod["metadata"]["uid"] for pod in site.history("j") if "nodeName" in pod["spec"]}
    check("the kubelet was given 100 Pods", len(placed) == 100)


def imports(site: Site) -> None:
    kubectl("-n", "shop", "create", "secret", "generic", "keys", "--from-literal=KEY=1")
    kubectl("-n", "shop", "create", "configmap", "settings", "--from-literal=LEVEL=3")
    for name in SAMPLES:
        kubectl("create", "-f", "-", given=cron_job(name))
    site.cluster.rota("job", "import", "kubernetes", "--cluster", "default", text=kubectl("get", "cronjobs", "-A", "-o", "yaml"))
    runs = {name: site.cluster.ask("POST", f"jobs/shop%2F{name}/runs", {}, wait="30s")["run"] for name in SAMPLES}
    for name in SAMPLES:
        kubectl("-n", "shop", "create", "job", f"their-{name}", f"--from=cronjob/{name}")
    kubectl("-n", "shop", "wait", "--for=condition=Complete", "--timeout=2m", "jobs", "--all")
    for name, run in runs.items():
        state = site.end(run)["state"]
        ours, theirs = (without_own_marks(site.history(f"{prefix}-{name}-")[-1]) for prefix in ("shop", "their"))
        assert ours == theirs, f"\n{ours}\n{theirs}"
        check(f"{name} has the Pod that Kubernetes makes of it", state == "succeeded")
    kubectl("-n", "shop", "delete", "cronjobs", "--all")


def main(*words: str) -> None:
    os.environ["ROTA_TEST_TIMINGS"] = "overdue-work=4s"
    bad_days = [bad_sidecar, bad_quota, bad_webhook, bad_eviction, bad_drain, bad_kubelet]
    parts = choose([ends, long_log, handovers, imports, *bad_days, faults], list(words), [faults])
    kubernetes.enter_network()
    with kubernetes.running() as control, Cluster("postgres", nodes=len(NODES)) as cluster:
        site = Site(cluster, control)
        for part in parts:
            part(site)
        check("no Pod is left", eventually(lambda: not pods(), 120))


if __name__ == "__main__":
    main(*sys.argv[1:])
