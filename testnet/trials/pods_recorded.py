"""A Pod passes from node to node, at a stand-in for Kubernetes that answers with the states of a recorded Pod."""

import json
import os
import signal
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from cluster import ROOT, Cluster, check, eventually, free_port

STATES = [json.loads(line)["status"] for line in (ROOT / "Tests/RunnerTests/Recorded/killed.jsonl").read_text().splitlines()]
RUNNING, KILLED = (next(state for state in STATES if state["phase"] == phase) for phase in ("Running", "Failed"))
NODES = ["n1", "n2", "n3"]
pod: dict[str, Any] = {}
changes: list[str] = []


class Kubernetes(BaseHTTPRequestHandler):
    """Has room for one Pod."""

    def do_POST(self) -> None:
        sent = self.body()
        if pod:
            return self.answer(json.dumps({"reason": "AlreadyExists"}), 409)
        # The answer to this one is lost.
        pod.update(sent, status=STATES[0])
        changes.append("create")

    def do_GET(self) -> None:
        last = urlsplit(self.path).path.split("/")[-1]
        others = {"log": "2027-01-01T00:00:00.000000001Z ready\n", "pods": json.dumps({"kind": "PodList", "items": [pod] if pod else []})}
        self.answer(others.get(last, json.dumps(pod)))

    def do_PATCH(self) -> None:
        step = self.body()[-1]
        part, name = step["path"].split("/")[1:3]
        pod[part][name] = step.get("value", [])
        pod["status"] = RUNNING if name == "schedulingGates" else KILLED
        changes.append(name)
        self.answer(json.dumps(pod))

    def do_DELETE(self) -> None:
        self.body()
        pod["metadata"]["deletionTimestamp"] = "2099-01-01T00:00:00Z"
        changes.append("delete")
        self.answer(json.dumps(pod))

    def body(self) -> Any:
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def answer(self, text: str, status: int = 200) -> None:
        self.send_response_only(status if self.headers["Authorization"] == "Bearer sesame" else 401)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


def serve(folder: Path) -> Path:
    """Answers a host rule that names it."""
    words = "req -x509 -newkey ed25519 -nodes -subj /CN=k -addext subjectAltName=IP:127.0.0.1 -keyout k.key -out k.pem"
    subprocess.run(["openssl", *words.split()], cwd=folder, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "k.pem", folder / "k.key")
    server = ThreadingHTTPServer(("127.0.0.1", free_port()), Kubernetes)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    (folder / "k.token").write_text("sesame\n")
    rule = folder / "host.rule"
    rule.write_text(f"cluster prod https://127.0.0.1:{server.server_port} {folder}/k.pem {folder}/k.token\nnamespace prod/default\n")
    return rule


def main() -> None:
    with Cluster("etcd", nodes=len(NODES)) as cluster:
        rule = serve(cluster.folder)
        for node in NODES:
            cluster.restart(node, "--host-rule", rule, "--after-stop", "forgotten")
        ready = ["its runner answers (n1, n2, n3)", "namespace prod/default (n1, n2, n3)"]
        eventually(lambda: all(words in cluster.rota("doctor", codes=(0, 1)) for words in ready))
        cluster.add({"a": {"pod": {"cluster": "prod", "spec": {"containers": [{"name": "main"}]}}}})
        cluster.rota("job", "run", "a")

        def watched(after: int) -> dict[str, Any]:
            """The open run with a later attempt, once it has the log."""
            run = eventually(lambda: next((run for run in cluster.all("runs", state="open") if run["attempt"] > after), None))
            eventually(lambda: "ready" in cluster.rota("run", "logs", run["id"], codes=range(9)))
            return run

        first = watched(0)
        variables = {"ROTA_URL": cluster.url, "ROTA_TOKEN": cluster.token}
        follower = subprocess.Popen([cluster.programs / "rota", "run", "logs", "-f", first["id"]], env=variables, stdout=subprocess.PIPE)
        cluster.rota("node", "drain", first["node"], "--yes")
        second = watched(first["attempt"])
        cluster.rota("node", "undrain", first["node"])
        os.kill(cluster.pid_of(second["node"]), signal.SIGTERM)
        third = watched(second["attempt"])
        check("a drain and a stop hand the Pod on, untouched", third["pod"] == first["pod"] and changes == ["create", "schedulingGates"])
        check("the stopped node is forgotten", eventually(lambda: second["node"] not in cluster.rota("node", "list", "-o", "name")))
        neighbour = subprocess.Popen(["/bin/cat"], stdin=subprocess.PIPE, env={"ROTA_RUN_ID": third["id"]}, start_new_session=True)
        os.kill(int((cluster.folder / third["node"] / "runner/pid").read_text()), signal.SIGKILL)
        check("a kill outlives the runner", "killed, exit 137" in cluster.rota("kill", first["id"], "--wait", "--yes", "--timeout=90s"))
        check("whose successor spares the processes of a Pod on its own machine", neighbour.poll() is None)
        check("and then the Pod is removed", eventually(lambda: {"delete", "finalizers"} <= set(changes)))
        check("its log is followed from run to run", follower.communicate(timeout=60)[0].count(b"ready") > 1)
        cluster.rota("cluster", "key", "add")
        eventually(lambda: "✓" in cluster.rota("cluster", "key", "use", "2", codes=range(9)))
        check("the doctor misses a new key in the file", eventually(lambda: "the key in use" in cluster.rota("doctor", codes=(0, 1))))
        (cluster.folder / "cluster.key").write_text((cluster.folder / "m1/keys").read_text())
        check("until it is saved", eventually(lambda: "the key in use" not in cluster.rota("doctor", codes=(0, 1))))
        (cluster.folder / "k.token").write_text("outdated")
        check("nodes with a wrong token take no Pods", eventually(lambda: "prod" not in cluster.rota("node", "list", "-o", "wide")))


if __name__ == "__main__":
    main()
