"""A cluster as those see it who watch it: by `rota status`, by its metrics, and at the webhook of its first channel."""

import contextlib
import json
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from harness.cluster import Cluster

Document = dict[str, Any]


class Webhook:
    """Takes alerts at `url`, and refuses them at `refusing_url`."""

    def __init__(self) -> None:
        self.alerts: list[Document] = []
        alerts = self.alerts

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                data = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["data"]
                is_taken = self.path == "/takes"
                if is_taken:
                    alerts.append(data["alert"] | {"tenant": data["tenant"], "message": data})
                self.send_response(200 if is_taken else 404)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{server.server_port}/takes"
        self.refusing_url = f"http://127.0.0.1:{server.server_port}/refuses"


class Tenant:
    """A tenant with its first channel, and the policy that comes with that."""

    def __init__(self, cluster: Cluster, webhook: Webhook, name: str = "default") -> None:
        self.cluster = cluster
        self.webhook = webhook
        self.name = name
        self.rota("channel", "add", "ops", "--type", "webhook", "--url", webhook.url, "--yes")
        self.rota("policy", "set", "ops", "late_by=5s")

    def rota(self, *words: str, codes: tuple[int, ...] = (0,)) -> str:
        return self.cluster.rota("--tenant", self.name, *words, codes=codes)

    def add(self, **jobs: Document) -> None:
        self.cluster.add(jobs, tenant=self.name)

    def apply(self, kind: str, name: str, **spec: object) -> None:
        self.cluster.ask("POST", "apply", {"items": [{"kind": kind, "name": name, "spec": spec}]}, tenant=self.name)

    def start(self, job: str) -> None:
        self.cluster.ask("POST", f"jobs/{job}/runs", tenant=self.name)

    def runs(self, job: str) -> list[Document]:
        """The oldest first."""
        return list(self.cluster.all("runs", job=job, tenant=self.name))[::-1]

    def states(self, job: str) -> list[str]:
        return [run["state"] for run in self.runs(job)]

    def told(self) -> list[tuple[str, str]]:
        """Kind and subject of each trouble that its webhook has heard of."""
        alerts = [alert for alert in self.webhook.alerts if alert["tenant"] == self.name and not alert["recovered"]]
        return [(alert["kind"], alert["subject"]) for alert in alerts]


def scrape(cluster: Cluster, member: str) -> dict[str, float]:
    """A member's samples, by their names with labels."""
    answer = cluster.session.get(cluster.url_of(member) + "/metrics", timeout=30)
    assert answer.ok, answer.text
    samples = (line.rsplit(" ", 1) for line in answer.text.splitlines() if not line.startswith("#"))
    return {name: float(value) for name, value in samples}


@contextlib.contextmanager
def small_disk() -> Iterator[Path]:
    """A file system of 32 MB; it takes root."""
    with tempfile.TemporaryDirectory(prefix="rota-disk-") as folder:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=32m,mode=755", "tmpfs", folder], check=True)
        try:
            yield Path(folder)
        finally:
            subprocess.run(["umount", "--lazy", folder], check=True)


def fill(disk: Path, leaving: int = 0) -> None:
    """Takes all room of a small disk but `leaving` bytes."""
    with open(disk / "ballast", "wb", buffering=0) as ballast:
        with contextlib.suppress(OSError):
            while ballast.write(bytes(4096)):
                pass
        ballast.truncate(ballast.tell() - leaving)
