"""Applications' workers behind a load balancer, and a journal of what their handlers do."""

import contextlib
import os
import subprocess
import sys
import threading
from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from harness import java_library
from harness.cluster import FIXTURES, PROGRAMS, ROOT, Cluster, eventually, free_port, is_listening

Process = subprocess.Popen[bytes]


class Event(NamedTuple):
    kind: str
    # The name of the job, followed by `#2` for its second shard.
    job: str
    # A timer's key, or a scheduled time.
    subject: str
    process: int
    time: float

    @property
    def scheduled_time(self) -> float:
        return datetime.fromisoformat(self.subject).timestamp()


class Deployment:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.folder = cluster, cluster.folder
        self.nodes = [cluster.url_of(path.name) for path in sorted(cluster.folder.glob("n[0-9]"))]
        self.processes: list[Process] = []
        self.known_events: list[Event] = []
        self.journal_offset, self.journal_lock = 0, threading.Lock()
        self.apps: dict[str, tuple[list[str], dict[str, str]]] = {}

    def balancer(self) -> str:
        """Starts HAProxy, which gives each connection to the next node, and returns its URL."""
        port, settings = free_port(), self.folder / "haproxy.cfg"
        lines = ["global", "maxconn 400", "listen nodes", "mode tcp", f"bind 127.0.0.1:{port}", "balance roundrobin"]
        lines += [f"timeout {kind} 2m" for kind in ("client", "connect", "server")]
        lines += [f"server n{number} {url.removeprefix('http://')}" for number, url in enumerate(self.nodes)]
        settings.write_text("\n".join(lines) + "\n")
        self.processes.append(subprocess.Popen(["/usr/sbin/haproxy", "-f", settings]))
        eventually(lambda: is_listening(port))
        return f"http://127.0.0.1:{port}"

    def add_app(self, app: str, url: str, timers_per_second: float = 1, source: Path = ROOT) -> None:
        """Prepares an app with the library in `source`. The app `java` is written in Java, and any other in Python."""
        command = [sys.executable, "-B", str(FIXTURES / "deployed_worker.py")]
        if app == "java":
            command = java_library.application(FIXTURES / "DeployedWorker.java", self.folder, source / "clients/java")
        variables = {"APP": app, "ROTA_URL": url, "ROTA_TOKEN": self.cluster.worker_token(app), "TIMERS_PER_SECOND": str(timers_per_second)}
        self.apps[app] = command, os.environ | variables | {"PYTHONPATH": str(source / "clients/python")}

    def start(self, app: str, build: int = 1) -> Process:
        """Starts a worker, and returns once a node lists it."""
        command, variables = self.apps[app]
        with open(self.folder / "journal", "a") as journal:
            process = subprocess.Popen(command, env=variables | {"BUILD": str(build)}, cwd=self.folder, stdout=journal)
        self.processes.append(process)
        eventually(lambda: process.poll() is not None or f"/{process.pid}/" in str(self.cluster.ask("GET", "workers", app=app)))
        assert process.poll() is None
        return process

    @contextlib.contextmanager
    def sending_timers(self) -> Iterator[None]:
        eventually(lambda: {f"{app}/tick" for app in self.apps} <= {event.job for event in self.events()}, what="all jobs are declared")
        (self.folder / "send-timers").touch()
        yield
        (self.folder / "send-timers").unlink()

    def events(self, *kinds: str) -> list[Event]:
        with self.journal_lock, open(self.folder / "journal", "rb") as journal:
            journal.seek(self.journal_offset)
            for line in journal.read().split(b"\n")[:-1]:
                self.journal_offset += len(line) + 1
                kind, job, subject, pid, time = line.decode().replace("@", " ").split()
                self.known_events.append(Event(kind, job, subject, int(pid), float(time)))
            return [event for event in self.known_events if event.kind in kinds or not kinds]

    def histories(self) -> dict[tuple[str, str], list[str]]:
        """What the handlers of each timer and scheduled time have done, in order."""
        found = defaultdict(list)
        for event in self.events("begin", "abort", "success"):
            found[event.job, event.subject].append(event.kind)
        return found


@contextlib.contextmanager
def deployment(store: str = "sqlite", nodes: int = 3, masters: int = 1, programs: Path = PROGRAMS) -> Iterator[Deployment]:
    with Cluster(store, nodes, masters, programs=programs) as cluster:
        site = Deployment(cluster)
        try:
            yield site
        finally:
            for process in site.processes:
                process.kill()
                process.wait()
