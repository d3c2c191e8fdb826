"""A node authenticates to Kubernetes in each way that a kubeconfig can name, and explains the ways that fail."""

import base64
import json
import re
import ssl
import subprocess
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from harness.cluster import Cluster, eventually
from harness.recorded_kubernetes import REVIEWS


class EmptyNamespace(BaseHTTPRequestHandler):
    """Accepts a client certificate, or a token that ends in `good`. A token lacks the permissions that it names."""

    def do_GET(self) -> None:
        is_known = self.connection.getpeercert() or self.headers.get("Authorization", "").endswith("good")
        self.answer(*((200, {"kind": "PodList", "items": []}) if is_known else (401, {"kind": "Status", "message": "Unauthorized"})))

    def do_POST(self) -> None:
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        wanted = review["spec"]["resourceAttributes"]
        is_denied = f"no-{wanted['subresource'] or wanted['verb']}." in self.headers.get("Authorization", "")
        self.answer(201 if self.path == REVIEWS else 404, review | {"status": {"allowed": wanted["namespace"] == "shop" and not is_denied}})

    def answer(self, status: int, document: dict[str, Any]) -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *arguments: Any) -> None:
        pass


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "self-check=1s")
    with Cluster(nodes=1) as cluster:
        yield cluster


@pytest.fixture
def server(cluster: Cluster) -> Iterator[str]:
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=k -addext subjectAltName=IP:127.0.0.1 -keyout k.key -out k.pem"
    subprocess.run(request.split(), cwd=cluster.folder, check=True, capture_output=True)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=cluster.folder / "k.pem")
    context.load_cert_chain(cluster.folder / "k.pem", cluster.folder / "k.key")
    context.verify_mode = ssl.CERT_OPTIONAL
    with ThreadingHTTPServer(("127.0.0.1", 0), EmptyNamespace) as http:
        http.socket = context.wrap_socket(http.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=http.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{http.server_port}"
        http.shutdown()


def token(days_left: int) -> str:
    expiry = int(time.time()) + days_left * 86400
    claims = json.dumps({"iat": expiry - 100 * 86400, "exp": expiry})
    return f"e30.{base64.urlsafe_b64encode(claims.encode()).decode().rstrip('=')}.good"


def test_each_kind_of_user(cluster: Cluster, server: str) -> None:
    folder = cluster.folder
    certificate, key = (folder / "k.pem").read_text(), (folder / "k.key").read_text()
    (folder / "k.token").write_text(token(days_left=15) + "\n")

    def plugin(script: str, **status: str) -> dict[str, Any]:
        variables = [{"name": "OUTPUT", "value": json.dumps({"status": status})}]
        return {"exec": {"command": "sh", "args": ["-c", f'cd {folder}; {script}; printf %s "$OUTPUT"'], "env": variables}}

    working = {
        "expiring": {"token": token(days_left=5)},
        "file": {"tokenFile": "k.token"},
        "certificate": {"client-certificate": "k.pem", "client-key-data": base64.b64encode(key.encode()).decode()},
        "plugin": plugin('echo "$KUBERNETES_EXEC_INFO" >>calls', token="good"),
        "short": plugin("echo >>renewals", token="good", expirationTimestamp="2020-01-01T00:00:00Z"),
        "revoked": plugin("mkdir first && OUTPUT=$(echo $OUTPUT | sed s/good/bad/)", token="good"),
        "issuer": plugin("true", clientCertificateData=certificate, clientKeyData=key),
    }
    failing = {"broken": plugin("echo please sign in >&2; exit 1"), "empty": plugin("true"), "other": {"token": "good", "as": "admin"}}
    failing["keyless"] = {"client-certificate": "k.pem"}
    failing["absent"] = {"exec": {"command": "./absent", "installHint": "Install it\nfirst."}}
    failing["slow"] = plugin("until [ -e released ]; do sleep 0.2; done")
    limited = {"reader": {"token": "no-create.no-log.good"}, "poller": {"token": "no-watch.good"}}
    users = working | failing | limited
    config = {
        "clusters": [{"name": "k", "cluster": {"server": server, "certificate-authority": "k.pem"}}],
        "users": [{"name": name, "user": user} for name, user in users.items()],
        "contexts": [{"name": name, "context": {"cluster": "k", "user": name}} for name in users],
    }
    path, rule = folder / "kubeconfig", folder / "k.rule"
    path.write_text(json.dumps(config))
    rule.write_text("".join(f"cluster {name} kubeconfig {path} {name}\nnamespace {name}/shop\n" for name in [*users, "typo"]))
    for file in path, rule:
        file.chmod(0o600)
    cluster.restart("n1", "--host-rule", rule)

    def findings() -> list[dict[str, Any]]:
        return json.loads(cluster.rota("doctor", "-o", "json", codes=range(9)))["items"]

    errors = ["has failed: please sign in", "printed no ExecCredential", "sets as for the user other", 'has no context "typo"']
    errors += ["needs both a client-certificate and a client-key", "Install it first."]

    def offered() -> set[str]:
        names = {name for node in cluster.all("nodes") for name in node["tags"].get("rota.kubernetes", "").split(",")}
        assert not names & set(failing), "a cluster is offered only once it has responded"
        return names

    eventually(lambda: offered() >= set(working))
    (folder / "released").touch()
    for status, text in ("FAIL", "reader/shop: create pods, get pods/log"), ("WARN", "poller/shop: watch pods"):
        eventually(lambda: any(item["status"] == status and item["detail"].endswith(text) for item in findings()), what=text)
    for text in [f"{name}/shop is reachable" for name in working] + errors:
        eventually(lambda: any(text in finding["detail"] for finding in findings()), what=text)
    expiries = [finding for finding in findings() if "for the Kubernetes cluster" in finding["detail"]]
    states = {finding["detail"].partition("cluster ")[2].split()[0]: finding["status"] for finding in expiries}
    assert states == {"certificate": "OK", "expiring": "FAIL", "file": "OK"}
    eventually(lambda: len((folder / "renewals").read_text()) > 1, what="an expired token is renewed")
    assert [json.loads(line)["kind"] for line in (folder / "calls").read_text().splitlines()] == ["ExecCredential"]
    eventually(lambda: set(re.findall(r"\w+", cluster.rota("status", codes=range(11)))) >= set(failing), what="all broken ones are named")
    eventually(lambda: re.search(r"pod-cleanup.failed.*\w/shop: ", (folder / "n1/log").read_text()), what="the cleanup names a cluster")
    path.chmod(0o666)
    eventually(lambda: "other users can change the file" in str(findings()))
