"""A stand-in for Kubernetes that has room for one Pod, and answers with the states of a recorded one."""

import json
import ssl
import subprocess
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from harness.cluster import ROOT, free_port

REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
STATES = [json.loads(line)["status"] for line in (ROOT / "Tests/RunnerTests/Recorded/killed.jsonl").read_text().splitlines()]
RUNNING, KILLED = (next(state for state in STATES if state["phase"] == phase) for phase in ("Running", "Failed"))


class Kubernetes(ThreadingHTTPServer):
    """Keeps its certificate and token in `folder`. `rule` is the text of a host rule that names it as the cluster `prod`."""

    def __init__(self, folder: Path, environment: dict[str, str] | None = None) -> None:
        super().__init__(("127.0.0.1", free_port()), Request)
        self.pod: dict[str, Any] = {}
        self.changes: list[str] = []
        # Whether the kubelet reports no end, and whether a quota forbids a change of the Pod's deadline.
        self.is_silent = False
        self.is_quota_full = False
        words = "req -x509 -newkey ed25519 -nodes -subj /CN=k -addext subjectAltName=IP:127.0.0.1 -keyout k.key -out k.pem"
        subprocess.run(["openssl", *words.split()], cwd=folder, env=environment, check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "k.pem", folder / "k.key")
        # Each connection shakes hands in its own thread, so that a slow client does not hold up the others.
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        (folder / "k.token").write_text("sesame\n")
        self.rule = f"cluster prod https://127.0.0.1:{self.server_port} {folder}/k.pem {folder}/k.token\nnamespace prod/default\n"
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Request(BaseHTTPRequestHandler):
    server: Kubernetes

    def handle(self) -> None:
        # Rota cancels watches and requests that hang.
        with suppress(OSError):
            super().handle()

    def do_POST(self) -> None:
        if self.path == REVIEWS:
            return self.answer(json.dumps(self.body() | {"status": {"allowed": True}}), 201)
        self.create()

    def create(self) -> None:
        sent = self.body()
        if self.server.pod:
            return self.answer(json.dumps({"reason": "AlreadyExists"}), 409)
        # The answer to this one is lost.
        self.server.pod.update(sent, status=STATES[0])
        self.server.changes.append("create")

    def do_GET(self) -> None:
        pod = self.server.pod
        last = urlsplit(self.path).path.split("/")[-1]
        others = {"log": "2027-01-01T00:00:00.000000001Z ready\n", "pods": json.dumps({"kind": "PodList", "items": [pod] if pod else []})}
        self.answer(others.get(last, json.dumps(pod)))

    def do_PATCH(self) -> None:
        pod, step = self.server.pod, self.body()[-1]
        part, name = step["path"].split("/")[1:3]
        if name == "activeDeadlineSeconds" and self.server.is_quota_full:
            return self.answer(json.dumps({"message": "exceeded quota: timed"}), 403)
        pod[part][name] = step.get("value", [])
        pod["spec"]["nodeName"] = "rack-7"
        pod["status"] = RUNNING if name == "schedulingGates" or self.server.is_silent else KILLED
        self.server.changes.append(name)
        self.answer(json.dumps(pod))

    def do_DELETE(self) -> None:
        self.body()
        self.server.pod["metadata"]["deletionTimestamp"] = "2099-01-01T00:00:00Z"
        self.server.changes.append("delete")
        self.answer(json.dumps(self.server.pod))

    def body(self) -> Any:
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def answer(self, text: str, status: int = 200) -> None:
        self.send_response_only(status if self.headers["Authorization"] == "Bearer sesame" else 401)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())
