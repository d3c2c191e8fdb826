"""While Kubernetes misbehaves, every Pod's run ends or is listed as a problem, and no work starts twice.

The cases run at the same time in one cluster, each with its own job and namespace.
"""

import multiprocessing
import os
import threading
import time
import traceback
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from multiprocessing.connection import Connection
from typing import Any

import pytest

from harness.cluster import Cluster, eventually
from harness.faulty_kubernetes import RETRY_AFTER, Json, Kubernetes, Namespace, stamp

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("pod-faults")]
NODES = ["n1", "n2", "n3"]
# Rota's longest deadline is the two minutes for a log.
PATIENCE_SECONDS = 240
# Forty cases poll one master.
POLL_SECONDS = 3


class Case:
    # The cluster's client is not made for threads.
    lock = threading.Lock()
    drains: threading.Barrier
    is_drained = threading.Event()

    def __init__(self, name: str, cluster: Cluster, kubernetes: Kubernetes) -> None:
        self.name, self.cluster, self.kubernetes = name, cluster, kubernetes
        self.space = kubernetes.namespaces[name]
        self.is_settled = threading.Event()

    def start(self, act: str, pod: Json | None = None, **job: Any) -> None:
        self.space.act = act
        task = {"cluster": "prod", "namespace": self.name, "spec": {"containers": [{"name": "main"}]}} | (pod or {})
        with self.lock:
            self.cluster.add({self.name: {"pod": task, "kill_grace": "1s"} | job})
            self.cluster.ask("POST", f"jobs/{self.name}/runs", {})
        if act == "work":
            self.until(lambda: self.space.times("log"), "Rota sees the Pod work")

    def until(self, condition: Callable[[], Any], what: str) -> Any:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not (answer := condition()):
            assert time.monotonic() < deadline, f"not in time: {what}; {self.runs()[-2:]}; {self.space.requests[-10:]}"
            time.sleep(POLL_SECONDS)
        return answer

    def get(self, path: str, **query: Any) -> Json:
        with self.lock:
            return self.cluster.ask("GET", path, **query)

    def rota(self, *words: str) -> str:
        with self.lock:
            return " ".join((self.cluster.rota(*words, codes=range(11)) + self.cluster.notes).split())

    def runs(self) -> list[Json]:
        return sorted(self.get("runs", job=self.name)["items"], key=lambda run: run["id"])

    def kill(self) -> None:
        run = self.runs()[-1]["id"]
        with self.lock:
            self.cluster.ask("POST", f"runs/{run}:kill", {})

    def drain(self) -> None:
        """Waits until all cases of DRAINED are ready, and drains their node."""
        if self.drains.wait(PATIENCE_SECONDS) == 0:
            self.rota("node", "undrain", NODES[1])
            self.rota("node", "undrain", NODES[2])
            self.rota("node", "drain", NODES[0], "--yes")
            self.is_drained.set()
        self.until(lambda: self.runs()[0]["finished"], "the run leaves its node")

    def change(self, **parts: Json) -> None:
        with self.kubernetes.lock:
            (pod,) = self.space.pods.values()
            for part, values in parts.items():
                pod[part] |= values
            self.space.publish(pod)

    def ends(self, *states: str, reason: str = "") -> Json:
        """Waits for attempts with these states, apart from takeovers, and returns the last."""

        def ended() -> list[Json]:
            return [run for run in self.runs() if run["finished"] and "successor" not in run]

        self.until(lambda: len(ended()) >= len(states), f"it ends as {states}")
        runs = ended()
        assert tuple(run["state"] for run in runs) == states and reason in (runs[0]["reason"] or ""), runs
        return runs[-1]

    def succeeds_once(self) -> None:
        run = self.ends("succeeded")
        self.until(lambda: (self.get(f"runs/{run['id']}").get("results") or {}).get("rows") == "7", "it has its result")
        assert self.space.starts == 1

    def is_listed(self, words: str) -> None:
        def incidents() -> list[Json]:
            return [item for item in self.get("incidents")["items"] if (item["subject"], item["kind"]) == (self.name, "overdue")]

        self.until(lambda: words in str(incidents()), f"an incident says: {words}")
        assert "for Kubernetes" in self.rota("why", self.name)

    def logs(self, words: str) -> None:
        self.until(lambda: words in self.rota("run", "logs", self.runs()[0]["id"]), f"its log says: {words}")

    def is_quiet(self) -> None:
        self.is_settled.set()
        # Lists slow down for half a minute after the last change.
        begin = time.monotonic() + 30
        self.until(lambda: time.monotonic() > begin + 60, "a minute is measured")
        requests = [kind for at, kind in self.space.requests if begin <= at < begin + 60]
        print(f"{self.name}: {len(requests)} requests in a minute")
        assert len(requests) < 60, requests

    def is_kept(self) -> None:
        self.until(lambda: "rota/kept-until" in str(self.space.changes), "its Pod is kept")
        self.logs("the Pod is kept for up to")

    def is_removed(self) -> None:
        self.until(lambda: not self.space.pods, "its Pod is removed")


SOON = {"start_within": "15s"}
RETRY = {"limit": 3, "backoff": "1s"}
# For each kind of request: what a Pod must do to need it, and how its run ends while it fails; None if it is listed instead.
REQUESTS = {
    "create": ("succeed", "failed"),
    "gate": ("succeed", "failed"),
    "read": ("unscheduled", None),
    "delete": ("unscheduled", None),
    "list": ("succeed", "succeeded"),
    "watch": ("succeed", "succeeded"),
    "finalizer": ("succeed", "succeeded"),
    "events": ("unmounted", "failed"),
    "expire": ("work", "killed"),
}


def failing_request(kind: str, fault: str, case: Case) -> None:
    act, state = REQUESTS[kind]
    case.space.faults[kind] = fault
    begun = time.monotonic()
    case.start(act, SOON if state in ("failed", None) else {})
    if act == "work":
        case.kill()
    if state:
        case.ends(state)
    else:
        case.is_listed("keep failing")
    case.until(lambda: any(at > begun for at in case.space.times(kind)), "the fault is met")
    case.space.faults.clear()
    case.ends(state or "failed")
    case.is_removed()
    assert case.space.starts == int(state in ("succeeded", "killed"))


def unread_log(fault: str, case: Case) -> None:
    case.space.faults["log"] = fault
    case.start("succeed", retries=RETRY)
    case.is_listed("log cannot be read")
    case.ends("failed", reason="its log and results could not be read")
    case.is_kept()
    assert case.space.pods and len(case.runs()) == case.space.starts == 1


def late_log(case: Case) -> None:
    case.space.faults["log"] = "fail"
    case.start("succeed")
    case.is_listed("no log today")
    case.space.faults.clear()
    case.succeeds_once()


def dropped_gate(case: Case) -> None:
    case.space.drops = ("schedulingGates",)
    case.start("work")
    case.drain()
    case.space.act = "succeed"
    case.succeeds_once()
    case.logs("without Rota's scheduling gate")


def drained_creation(fault: str, case: Case) -> None:
    case.space.drops, case.space.faults = ("schedulingGates",), {"create": fault}
    case.start("succeed")
    case.until(lambda: case.space.times("create"), "the creation fails")
    case.drain()
    case.space.faults.clear()
    case.until(lambda: case.runs()[-1]["state"] in ("succeeded", "lost", "failed"), "it ends")
    case.is_removed()
    assert case.runs()[-1]["state"] == "succeeded" and case.space.starts == 1, case.runs()
    assert fault != "late" or len(case.space.times("create")) == 1


def killed_creation(case: Case) -> None:
    case.space.drops, case.space.faults = ("schedulingGates",), {"create": "late"}
    case.start("unmounted")
    case.until(lambda: case.space.times("create"), "the creation fails")
    case.kill()
    case.ends("killed")
    assert case.space.changes, "the kill was confirmed while the Pod could still be created"


def replaced_unread(case: Case) -> None:
    case.space.faults["log"] = "fail"
    case.start("succeed", overlap="replace")
    case.is_listed("no log today")
    case.space.act = "work"
    case.rota("job", "run", case.name)
    case.ends("failed", reason="exit 0, but its log")
    case.is_kept()
    case.until(lambda: case.space.starts == 2, "the next run starts")


def dropped_labels(case: Case) -> None:
    case.space.drops = ("labels",)
    case.start("fail", {"keep_failed": "1h"})
    case.ends("failed")
    case.is_kept()


def broken_watch(fault: str, case: Case) -> None:
    case.space.faults["watch"] = fault
    case.start("unscheduled", {"start_within": "1h"})
    # The node that cleans up has a watch too, which may predate the fault.
    case.until(lambda: case.space.times("gate") and len(case.space.times("watch")) > 1, "the Pod is watched")
    case.space.act = "succeed"
    case.succeeds_once()


def throttled_log(case: Case) -> None:
    case.space.faults["log"], case.space.retry_after = "throttle", 300
    case.start("work")
    case.kill()
    case.ends("killed", reason="could not be read")
    case.is_kept()


def full_quota(case: Case) -> None:
    case.space.faults["create"] = "quota"
    case.start("succeed", {"start_within": "1h"}, shards=100)
    case.until(lambda: case.space.times("create"), "the quota refuses")
    case.is_quiet()
    case.name += "-small"
    case.start("succeed", {"namespace": "full-quota", "spec": {"containers": [{"name": "main", "resources": {"limits": {"cpu": "1m"}}}]}})
    case.succeeds_once()


def dropped_marks(case: Case) -> None:
    case.space.drops, case.space.faults = ("schedulingGates", "labels", "annotations"), {"create": "lose"}
    case.start("succeed")
    case.succeeds_once()
    case.is_removed()


def dead_machine(case: Case) -> None:
    case.start("work", timeout="20s", node_loss="retry(1)")
    case.space.is_silent = True
    case.is_listed("stuck on the machine rack-7")
    assert len(case.runs()) == 1
    case.change(metadata={"deletionGracePeriodSeconds": 0})
    case.ends("lost", reason="on the machine rack-7")
    case.space.act, case.space.is_silent = "succeed", False
    case.ends("lost", "succeeded")


def second_kill(case: Case) -> None:
    case.space.is_silent = True
    case.start("succeed", SOON)
    case.is_listed("stuck on the machine rack-7")

    def is_given_up() -> bool:
        case.kill()
        return bool(case.runs()[0]["finished"])

    case.until(is_given_up, "a second kill gives it up")
    case.ends("lost", reason="on the machine rack-7")


def refused_kill(case: Case) -> None:
    case.space.faults = {"expire": "refuse", "delete": "refuse"}
    case.start("work")
    case.kill()
    case.is_listed("keep failing")
    del case.space.faults["expire"]
    case.ends("killed")


def crashed_sidecar(case: Case) -> None:
    case.start("crashside", SOON | {"keep_failed": "80s"})
    case.ends("failed", reason="exit 7")
    case.logs("proxy | bad credentials")
    case.is_removed()
    assert "rota/kept-until" in str(case.space.changes[-1])


def kept_twice(case: Case) -> None:
    """A change that seems to fail, as when another node was first, does not cost a Pod whose sidecar still runs."""
    case.space.faults["finalizer"] = "lose"
    case.start("work", {"keep_failed": "1h"})
    case.space.is_silent = True
    ended = {"name": "main", "state": {"terminated": {"exitCode": 1, "finishedAt": stamp()}}}
    case.change(status={"phase": "Unknown", "containerStatuses": [ended]})
    case.is_kept()
    kept = case.space.times("finalizer")[0]
    case.until(lambda: any(at > kept for at in case.space.times("read") + case.space.times("delete")), "the cleanup reacts")
    assert not case.space.times("delete")


def termination_message(case: Case) -> None:
    case.start("fail", node_loss="retry(1)")
    case.ends("failed")
    case.logs("the container main ended with exit 1 (bye)")


def missing_volume(case: Case) -> None:
    case.start("unmounted", {"start_within": "45s"})
    case.ends("failed", reason="FailedMount")


def rejected(case: Case) -> None:
    case.start("rejected", node_loss="retry(1)")
    case.ends("lost", "lost", reason="OutOfmemory")


def preempted(case: Case) -> None:
    case.start("work", {"keep_failed": "1h"}, retries=RETRY)
    condition = {"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler", "lastTransitionTime": stamp()}
    case.change(status={"conditions": [condition]}, metadata={"deletionTimestamp": stamp(1), "deletionGracePeriodSeconds": 1})
    assert "set node_loss: retry(N)" in case.ends("lost", reason="PreemptionByScheduler")["reason"]
    case.logs("the Pod cannot be kept")
    case.logs("Kubernetes has ended the Pod: PreemptionByScheduler")
    case.is_removed()
    assert case.space.starts == 1


def throttled(case: Case) -> None:
    case.space.faults["create"] = "throttle"
    case.start("succeed")
    case.until(lambda: len(case.space.times("create")) > 1, "Rota tries again")
    case.space.faults.clear()
    case.succeeds_once()
    first, second = case.space.times("create")[:2]
    assert second - first >= RETRY_AFTER


def hundred(act: str, faults: dict[str, str], case: Case) -> None:
    case.space.faults = faults
    case.start(act, {"start_within": "1h"}, shards=100)
    case.until(lambda: len(case.space.times("gate")) >= 100, "all Pods wait")
    case.is_quiet()
    assert len(case.space.pods) == 100


STORIES = [dropped_labels, dropped_marks, late_log, dead_machine, second_kill, refused_kill, crashed_sidecar, termination_message]
STORIES += [missing_volume, rejected, preempted, throttled, throttled_log, killed_creation, replaced_unread, kept_twice]
DRAINED: dict[str, Callable[[Case], None]] = {
    "dropped-gate": dropped_gate,
    **{f"drained-{fault}": partial(drained_creation, fault) for fault in ("late", "fail", "webhook")},
}
Case.drains = threading.Barrier(len(DRAINED))
# These create a hundred Pods each, one case after another. On a busy machine, such a burst would make other cases miss their deadlines.
BURSTS: dict[str, Callable[[Case], None]] = {
    "full-quota": full_quota,
    "hundred-watched": partial(hundred, "unmounted", {}),
    "hundred-listed": partial(hundred, "unscheduled", {"watch": "refuse"}),
}
CASES: dict[str, Callable[[Case], None]] = {
    **DRAINED,
    **BURSTS,
    **{f"{fault}-watch": partial(broken_watch, fault) for fault in ("mute", "gone")},
    **{story.__name__.replace("_", "-"): story for story in STORIES},
    **{f"{fault}-log": partial(unread_log, fault) for fault in ("refuse", "hang")},
    **{f"{fault}-{kind}": partial(failing_request, kind, fault) for kind in REQUESTS for fault in ("refuse", "hang")},
}


def play_cases(cluster: Cluster, kubernetes: Kubernetes) -> dict[str, Future[None]]:
    # The cases of DRAINED begin on the first node, and all others begin after its drain.
    for node in NODES[1:]:
        cluster.rota("node", "drain", node, "--yes")
    futures: dict[str, Future[None]] = {}
    with ThreadPoolExecutor(len(CASES)) as threads:
        for name, play in CASES.items():
            assert name in DRAINED or Case.is_drained.wait(PATIENCE_SECONDS), futures
            case = Case(name, cluster, kubernetes)
            futures[name] = threads.submit(play, case)
            assert name not in BURSTS or case.is_settled.wait(PATIENCE_SECONDS), futures
    return futures


def report_failures(parent: Connection) -> None:
    """Plays all cases, and sends for each its traceback, or None if it has passed."""
    # Linux divides the processors among sessions. In that of the other tests, the stand-in would get too little to answer in time.
    os.setsid()
    os.environ["ROTA_TEST_TIMINGS"] = "overdue-work=4s"
    with Cluster(nodes=len(NODES)) as cluster, Kubernetes(cluster.folder, {name: Namespace() for name in CASES}) as kubernetes:
        (rule := cluster.folder / "host.rule").write_text(kubernetes.rule)
        for node in NODES:
            cluster.restart(node, "--host-rule", rule, "--slots", 300)
        eventually(lambda: "its runner is responding (n1, n2, n3)" in cluster.rota("doctor", codes=(0, 1)))
        errors = {name: future.exception() for name, future in play_cases(cluster, kubernetes).items()}
        warnings = cluster.warnings()
    parent.send({name: error and "".join(traceback.format_exception(error)) + warnings for name, error in errors.items()})


@pytest.fixture(scope="module")
def failures() -> dict[str, str | None]:
    receiver, sender = multiprocessing.Pipe(duplex=False)
    child = multiprocessing.get_context("fork").Process(target=report_failures, args=[sender], daemon=True)
    child.start()
    sender.close()
    found = receiver.recv()
    child.join()
    return found


@pytest.mark.parametrize("name", CASES)
def test_run_ends_or_is_listed(name: str, failures: dict[str, str | None]) -> None:
    assert failures[name] is None, failures[name]
