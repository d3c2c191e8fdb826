"""What a platform team imposes on a namespace: Pod Security `restricted`, a ResourceQuota, and a mesh that injects a sidecar."""

import base64
import json
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.cluster import eventually
from harness.kubernetes import ADDRESS, IMAGE, Kubernetes, kubectl

SIDECAR = {
    "name": "mesh",
    "image": IMAGE,
    "command": ["sh", "-c", "trap exit TERM; sleep 1000000 & wait"],
    "resources": {"limits": {"cpu": "50m", "memory": "32Mi"}},
    "securityContext": {
        "runAsUser": 1337,
        "runAsNonRoot": True,
        "allowPrivilegeEscalation": False,
        "capabilities": {"drop": ["ALL"]},
        "seccompProfile": {"type": "RuntimeDefault"},
    },
}


class Injector(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        patch = base64.b64encode(json.dumps([{"op": "add", "path": "/spec/containers/0", "value": SIDECAR}]).encode()).decode()
        review["response"] = {"uid": review.pop("request")["uid"], "allowed": True, "patchType": "JSONPatch", "patch": patch}
        body = json.dumps(review).encode()
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def impose(control: Kubernetes, namespace: str, exempt: tuple[str, str]) -> None:
    """Every Pod gets the sidecar, unless it has the label and value in `exempt`."""
    kubectl("label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted")
    kubectl("-n", namespace, "create", "quota", "team", "--hard=requests.cpu=2,requests.memory=4Gi")
    # The API server's certificate is valid for ADDRESS.
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(control.authority, control.authority.with_suffix(".key"))
    server = control.stack.enter_context(ThreadingHTTPServer((ADDRESS, 0), Injector))
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    control.stack.callback(server.shutdown)
    authority = base64.b64encode(control.authority.read_bytes()).decode()
    webhook = {
        "name": "inject.mesh.example",
        "clientConfig": {"url": f"https://{ADDRESS}:{server.server_port}", "caBundle": authority},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
        "objectSelector": {"matchExpressions": [{"key": exempt[0], "operator": "NotIn", "values": [exempt[1]]}]},
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
    }
    kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
    kubectl("create", "-f", "-", given=kind | {"metadata": {"name": "mesh"}, "webhooks": [webhook]})
    probe = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe"}, "spec": {"containers": [SIDECAR | {"name": "main"}]}}
    dry_run = ["-n", namespace, "create", "--dry-run=server", "-o", "json", "-f", "-"]
    eventually(lambda: '"mesh"' in kubectl(*dry_run, given=probe, may_fail=True), what="sidecars are injected")
