"""Faults for the real Kubernetes of kubernetes.py."""

import base64
import json
import os
import signal
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from harness.cluster import eventually
from harness.kubernetes import ADDRESS, IMAGE, Kubernetes, kubectl


@contextmanager
def stopped_kubelet(control: Kubernetes) -> Iterator[None]:
    """Suspends the kubelet that works in the folder of `control`."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if f"--root-dir\0{control.folder.resolve()}/kubelet\0".encode() in (process / "cmdline").read_bytes():
                found.append(int(process.name))
    (kubelet,) = found
    os.kill(kubelet, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(kubelet, signal.SIGCONT)
        eventually(lambda: " Ready" in kubectl("get", "nodes"))


def admitted(**spec: object) -> str:
    """A Pod with these fields as Kubernetes would store it, or nothing if it is refused."""
    whole = {"containers": [{"name": "main", "image": IMAGE}]} | spec
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "sample"}, "spec": whole}
    return kubectl("-n", "shop", "create", "--dry-run=server", "-ojson", "-f", "-", given=pod, may_fail=True)


class GateDropper(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        patch = base64.b64encode(json.dumps([{"op": "add", "path": "/spec/schedulingGates", "value": []}]).encode()).decode()
        review["response"] = {"uid": review.pop("request")["uid"], "allowed": True, "patchType": "JSONPatch", "patch": patch}
        body = json.dumps(review).encode()
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@contextmanager
def outdated_webhook(control: Kubernetes) -> Iterator[None]:
    """Drops the scheduling gates of new Pods, as a webhook does that was built before Kubernetes had them."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(control.authority, control.authority.with_suffix(".key"))
    with ThreadingHTTPServer((ADDRESS, 0), GateDropper) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        authority = base64.b64encode(control.authority.read_bytes()).decode()
        hook = {
            "name": "old.example.com",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "clientConfig": {"url": f"https://{ADDRESS}:{server.server_port}/", "caBundle": authority},
            "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
        }
        kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
        kubectl("create", "-f", "-", given=kind | {"metadata": {"name": "old"}, "webhooks": [hook]})
        try:
            eventually(lambda: (pod := admitted(schedulingGates=[{"name": "a"}])) and "schedulingGates" not in json.loads(pod)["spec"])
            yield
        finally:
            kubectl("delete", "mutatingwebhookconfiguration", "old")
            server.shutdown()
