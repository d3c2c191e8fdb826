"""A stand-in for Kubernetes with watches and a simulated kubelet, in which each namespace has faults of its own."""

import copy
import json
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from harness import recorded_kubernetes as recorded

Json = dict[str, Any]
RETRY_AFTER = 9
STATUSES = {"refuse": 403, "fail": 500, "throttle": 429, "webhook": 500, "quota": 403}
MESSAGES = {"webhook": 'Internal error occurred: failed calling webhook "old"', "quota": 'pods "a" is forbidden: exceeded quota: cpu'}
PATCHES = {"schedulingGates": "gate", "activeDeadlineSeconds": "expire", "labels": "mark"}


def stamp(later: float = 0) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + later))


def set_state(pod: Json, phase: str, **state: Json) -> None:
    pod["status"] |= {"phase": phase, "containerStatuses": [{"name": "main", "state": state}]}


@dataclass
class Namespace:
    # What its Pods do: succeed, fail, work (until stopped), unscheduled, unmounted, crashside or rejected.
    act: str = "succeed"
    # For a kind of request: hang, lose (the reply), or a key of STATUSES; a Pod with `resources` fits the quota.
    # A creation can be late (stored after a 504), and a watch can be mute (no events) or gone (410).
    faults: dict[str, str] = field(default_factory=dict)
    # The fields of `spec` and `metadata` that a webhook drops.
    drops: tuple[str, ...] = ()
    is_silent: bool = False
    retry_after: int = RETRY_AFTER
    pods: dict[str, Json] = field(default_factory=dict)
    latest: dict[str, Json] = field(default_factory=dict)
    changes: list[Json] = field(default_factory=list)
    requests: list[tuple[float, str]] = field(default_factory=list)
    starts: int = 0

    def times(self, kind: str) -> list[float]:
        return [at for at, found in self.requests if found == kind]

    def create(self, space: str, sent: Json) -> None:
        name = sent["metadata"]["name"]
        for part in "spec", "metadata":
            sent[part] = {key: value for key, value in sent[part].items() if key not in self.drops}
        sent["metadata"] |= {"uid": name, "namespace": space}
        self.publish(self.pods.setdefault(name, sent | {"status": {"phase": "Pending"}}))

    def publish(self, pod: Json) -> None:
        """Gives a changed Pod its next version, and completes its deletion when nothing holds it."""
        metadata, name = pod["metadata"], pod["metadata"]["name"]
        if pod == self.latest.get(name):
            return
        is_gone = metadata.get("deletionGracePeriodSeconds") == 0 and not metadata.get("finalizers")
        metadata["resourceVersion"] = str(len(self.changes) + 1)
        self.latest[name] = copy.deepcopy(pod)
        self.changes.append({"type": "DELETED" if is_gone else "MODIFIED", "object": self.latest[name]})
        if is_gone:
            del self.pods[name]

    def advance(self, pod: Json) -> None:
        """Takes one step of the scheduler and the kubelet."""
        spec, status, is_deleted = pod["spec"], pod["status"], "deletionTimestamp" in pod["metadata"]
        if spec.get("schedulingGates") or self.act == "unscheduled" or is_deleted and "nodeName" not in spec:
            return
        spec["nodeName"] = "rack-7"
        if self.is_silent:
            return
        is_stopped = is_deleted or spec.get("activeDeadlineSeconds") == 1
        status.setdefault("startTime", stamp())
        if status["phase"] in ("Succeeded", "Failed"):
            if is_deleted:
                pod["metadata"]["deletionGracePeriodSeconds"] = 0
        elif status["phase"] == "Running":
            if is_stopped or self.act != "work":
                code = 143 if is_stopped else int(self.act == "fail")
                set_state(pod, "Failed" if code else "Succeeded", terminated={"exitCode": code, "finishedAt": stamp(), "message": "bye"})
        elif is_stopped or self.act == "rejected":
            status |= {"phase": "Failed", "reason": "" if is_deleted else "DeadlineExceeded" if is_stopped else "OutOfmemory"}
        elif self.act in ("unmounted", "crashside"):
            set_state(pod, "Pending", waiting={"reason": "PodInitializing"})
            if self.act == "crashside":
                crash = {"state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": {"exitCode": 7}}}
                status["initContainerStatuses"] = [{"name": "proxy"} | crash]
        else:
            self.starts += 1
            set_state(pod, "Running", running={})


class Kubernetes(recorded.Kubernetes):
    request_queue_size = 512

    def __init__(self, folder: Path, namespaces: dict[str, Namespace]) -> None:
        super().__init__(folder)
        self.RequestHandlerClass = Request
        self.namespaces = namespaces
        self.rule = self.rule.splitlines(keepends=True)[0] + "".join(f"namespace prod/{name}\n" for name in namespaces)
        self.lock = threading.Lock()
        self.closed = threading.Event()
        # What open requests wait for. One thread checks it all: hundreds that poll would starve each other of the interpreter's lock.
        self.awaited: dict[threading.Event, Callable[[], bool]] = {}
        threading.Thread(target=self.run_kubelet, daemon=True).start()

    def run_kubelet(self) -> None:
        while not self.closed.wait(0.5):
            with self.lock:
                for namespace in self.namespaces.values():
                    for pod in list(namespace.pods.values()):
                        namespace.advance(pod)
                        namespace.publish(pod)
            for event, condition in self.awaited.copy().items():
                if condition():
                    event.set()
        for event in self.awaited.copy():
            event.set()

    def server_close(self) -> None:
        self.closed.set()
        self.shutdown()
        super().server_close()


class Request(recorded.Request):
    server: Kubernetes
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        space, resource, name, part = (url.path.split("/")[4:] + ["", ""])[:4]
        self.namespace, self.query = self.server.namespaces[space], dict(parse_qsl(url.query))
        sent = None if self.command == "GET" else self.body()
        if self.command == "PATCH":
            kind = PATCHES.get(sent[-1]["path"].split("/")[2], "finalizer")
        else:
            reading = "events" if resource == "events" else part or ("read" if name else "watch" if "watch" in self.query else "list")
            kind = {"POST": "create", "DELETE": "delete"}.get(self.command, reading)
        fault = self.namespace.faults.get(kind)
        self.namespace.requests.append((time.monotonic(), kind))
        if fault == "quota" and "resources" in sent["spec"]["containers"][0]:
            fault = None
        if fault == "late":
            self.answer("Gateway Timeout", 504)
            seconds = int(self.query.get("timeout", "34s").removesuffix("s"))
            threading.Thread(target=self.create_late, args=(space, sent, seconds - 1), daemon=True).start()
        elif fault == "hang":
            self.wait(lambda: kind not in self.namespace.faults, 70)
            self.close_connection = True
        elif fault in STATUSES:
            self.begin(STATUSES[fault])
            self.write(json.dumps({"kind": "Status", "message": MESSAGES.get(fault, f"no {kind} today")}), "")
        elif kind == "watch":
            self.watch(fault)
        elif kind == "log" and name in self.namespace.pods:
            self.log(self.namespace.pods[name])
        else:
            with self.server.lock:
                status, document = self.perform(kind, space, name, sent)
                text = json.dumps(document)
            self.answer(*(("Gateway Timeout", 504) if fault == "lose" else (text, status)))

    create = do_PATCH = do_DELETE = do_GET

    def create_late(self, space: str, sent: Json, seconds: int) -> None:
        self.server.closed.wait(seconds)
        with self.server.lock:
            self.server.namespaces[space].create(space, sent)

    def perform(self, kind: str, space: str, name: str, sent: Any) -> tuple[int, Json]:
        namespace, pods = self.namespace, self.namespace.pods
        if kind == "list":
            items = [pod for pod in pods.values() if "labels" in pod["metadata"]][: int(self.query["limit"])]
            return 200, {"kind": "PodList", "metadata": {"resourceVersion": str(len(namespace.changes))}, "items": items}
        if kind == "events":
            reasons = ["FailedMount"] * (namespace.act == "unmounted") + ["MissingClusterDNS"]
            return 200, {"kind": "EventList", "items": [{"involvedObject": {"uid": uid}, "reason": why} for uid in pods for why in reasons]}
        if kind == "create":
            if (name := sent["metadata"]["name"]) in pods:
                return 409, {"reason": "AlreadyExists"}
            namespace.create(space, sent)
        if not (pod := pods.get(name)):
            return 404, {"details": {"kind": "pods"}}
        if kind == "delete":
            grace = int("nodeName" in pod["spec"])
            pod["metadata"] = {"deletionTimestamp": stamp(grace), "deletionGracePeriodSeconds": grace} | pod["metadata"]
        for step in sent if self.command == "PATCH" else []:
            part, key, *member = step["path"].split("/")[1:]
            if step["op"] == "add" and member:
                pod[part][key][member[0].replace("~1", "/")] = step["value"]
            elif step["op"] != "test":
                pod[part][key] = step.get("value", [])
        namespace.publish(pod)
        return 200, pod

    def watch(self, fault: str | None) -> None:
        changes, seen = self.namespace.changes, int(self.query["resourceVersion"])
        end = time.monotonic() + int(self.query["timeoutSeconds"])
        self.begin(200)
        while self.wait(lambda: len(changes) > seen, end - time.monotonic()):
            # These faults spare unscheduled Pods, so that Rota has a copy that becomes outdated.
            is_missed = fault is not None and "nodeName" in changes[seen]["object"]["spec"]
            if is_missed and fault == "gone":
                return self.write(json.dumps({"type": "ERROR", "object": {"kind": "Status", "code": 410}}) + "\n", "")
            if "labels" in changes[seen]["object"]["metadata"] and not is_missed:
                line = json.dumps(changes[seen]) + "\n"
                self.write(line[:50], line[50:])
            seen += 1
        if fault != "mute":
            self.write(json.dumps({"type": "BOOKMARK", "object": {"metadata": {"resourceVersion": str(seen)}}}) + "\n")
        self.write("")

    def log(self, pod: Json) -> None:
        if self.query["container"] == "proxy":
            return self.answer("bad credentials\n")
        self.begin(200)
        self.write("2027-01-01T00:00:00.000000001Z ready\n")
        if self.wait(lambda: pod["status"]["phase"] != "Running", 600):
            self.write("2027-01-01T00:00:00.000000002Z ::set rows=7\n")
        self.write("")

    def wait(self, condition: Callable[[], bool], seconds: float) -> bool:
        if not condition() and not self.server.closed.is_set():
            event = threading.Event()
            self.server.awaited[event] = condition
            event.wait(seconds)
            del self.server.awaited[event]
        return condition()

    def begin(self, status: int) -> None:
        self.send_response_only(status)
        self.send_header("Transfer-Encoding", "chunked")
        if status == 429:
            self.send_header("Retry-After", str(self.namespace.retry_after))
        self.end_headers()

    def write(self, *chunks: str) -> None:
        """An empty chunk ends the response."""
        for chunk in chunks:
            self.wfile.write(f"{len(chunk):x}\r\n{chunk}\r\n".encode())
