"""What tasks call in the test of the fields' scopes: a web service, an executor, Kubernetes and, as a program, a worker.

Each is told a text to say, and an act: `succeed`, `fail`, `hang` until it is killed, or stay `deaf` to a kill.
"""

import json
import sys
import threading
import time
from datetime import datetime, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import requests

from harness import recorded_kubernetes as recorded

Json = dict[str, Any]


def stamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


class Service(ThreadingHTTPServer):
    """Answers `/ACT` with the body in capitals. It is also an executor of XXL-JOB, which reports to `admin`."""

    request_queue_size = 256

    def __init__(self, admin: str) -> None:
        super().__init__(("127.0.0.1", 0), ServiceRequest)
        self.admin, self.url = admin, f"http://127.0.0.1:{self.server_port}"
        self.runs: dict[int, Json] = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def register(self) -> None:
        entry = {"registryGroup": "EXECUTOR", "registryKey": "executor", "registryValue": self.url}
        assert requests.post(f"{self.admin}/api/registry", json=entry).json()["code"] == 200

    def report(self, run: Json) -> None:
        code = 200 if run["executorHandler"] == "succeed" else 500
        requests.post(f"{self.admin}/api/callback", json=[{"logId": run["logId"], "logDateTim": run["logDateTime"], "handleCode": code}])


class ServiceRequest(BaseHTTPRequestHandler):
    server: Service

    def do_POST(self) -> None:
        word, body = self.path[1:], self.rfile.read(int(self.headers["Content-Length"] or 0))
        if word in ("hang", "deaf"):
            self.rfile.read()
        elif word in ("succeed", "fail"):
            self.answer(body.upper(), 200 if word == "succeed" else 500)
        else:
            self.execute(word, json.loads(body or "{}"))

    def execute(self, verb: str, call: Json) -> None:
        runs, content, ended = self.server.runs, None, []
        if verb == "run":
            runs[call["logId"]] = call
            ended = [call] if call["executorHandler"] in ("succeed", "fail") else []
        elif verb == "kill":
            ended = [run for run in list(runs.values()) if run["jobId"] == call["jobId"] and run["executorHandler"] == "hang"]
        elif verb == "log":
            text = runs[call["logId"]]["executorParams"] + "\n" if call["fromLineNum"] <= 1 else ""
            content = {"fromLineNum": call["fromLineNum"], "toLineNum": 1, "logContent": text}
        self.answer(json.dumps({"code": 200, "content": content}).encode())
        for run in ended:
            self.server.report(run)

    def answer(self, body: bytes, status: int = 200) -> None:
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Kubernetes(recorded.Kubernetes):
    """Has room for many Pods, which obey their variables `ACT` and `TEXT`, their deadline and their grace."""

    request_queue_size = 256

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.RequestHandlerClass = PodRequest
        self.pods: dict[str, Pod] = {}


class Pod:
    def __init__(self, document: Json) -> None:
        self.document = document
        self.variables = {entry["name"]: entry.get("value") for entry in document["spec"]["containers"][0]["env"]}
        self.started = self.changed = time.time()

    def state(self) -> Json:
        spec, act = self.document["spec"], self.variables["ACT"]
        if spec["schedulingGates"]:
            return self.document | {"status": recorded.STATES[0]}
        term = max(self.changed, self.started + spec.get("activeDeadlineSeconds", float("inf")))
        end = {"hang": term, "deaf": term + spec.get("terminationGracePeriodSeconds", 30)}.get(act, self.started)
        status = recorded.RUNNING
        if end <= time.time():
            code = {"succeed": 0, "fail": 1}.get(act, 137)
            container = status["containerStatuses"][0] | {"state": {"terminated": {"exitCode": code, "finishedAt": stamp(end)}}}
            status = (recorded.KILLED if code == 137 else {"phase": "Failed" if code else "Succeeded"}) | {"containerStatuses": [container]}
        return self.document | {"spec": spec | {"nodeName": "rack-7"}, "status": status | {"startTime": stamp(self.started)}}


class PodRequest(recorded.Request):
    server: Kubernetes

    def create(self) -> None:
        sent = self.body()
        self.answer(json.dumps(self.server.pods.setdefault(sent["metadata"]["name"], Pod(sent)).state()), 201)

    def do_GET(self) -> None:
        sent = None if self.command == "GET" else self.body()
        name, _, part = urlsplit(self.path).path.partition("/pods/")[2].partition("/")
        pods = self.server.pods
        if not name:
            return self.answer(json.dumps({"kind": "PodList", "items": [pod.state() for pod in list(pods.values())]}))
        if not (pod := pods.get(name)):
            return self.answer(json.dumps({"kind": "Status", "reason": "NotFound", "details": {"name": name, "kind": "pods"}}), 404)
        if part == "log":
            return self.answer(f"2027-01-01T00:00:00.000000001Z {pod.variables['TEXT']}\n")
        metadata = pod.document["metadata"]
        if self.command == "DELETE":
            metadata["deletionTimestamp"] = "2099-01-01T00:00:00Z"
        elif sent:
            section, field = sent[-1]["path"].split("/")[1:3]
            pod.changed = time.time()
            pod.document[section][field] = sent[-1].get("value", [])
        if "deletionTimestamp" in metadata and not metadata["finalizers"]:
            pods.pop(name, None)
        self.answer(json.dumps(pod.state()))

    do_PATCH = do_DELETE = do_GET


def work(app: str) -> None:
    from rota_worker import Failed, Run, Worker

    def perform(run: Run) -> None:
        act, text = run.payload
        run.log(text)
        if act == "fail":
            raise Failed("as it was told")
        if act != "succeed":
            (run.sleep if act == "hang" else time.sleep)(3600)

    worker = Worker(app, slots=64)
    worker.on("perform")(perform)
    worker.run(grace=0)


if __name__ == "__main__":
    work(sys.argv[1])
