"""Work of every kind of task that waits at a gate, and counts by itself how often it began."""

import json
import subprocess
import sys
from collections import Counter
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Event, Thread
from typing import Any
from urllib.parse import urlsplit

import requests

from harness.cluster import FIXTURES, ROOT, Cluster, eventually
from harness.container_host import USER, Host
from harness.faulty_kubernetes import Kubernetes, Namespace

Json = dict[str, Any]


class Receiver(ThreadingHTTPServer):
    """A web service, a chat and an executor of XXL-JOB. The jobs in `failing` fail once the gate is open."""

    request_queue_size = 256

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.url, self.admin = f"http://127.0.0.1:{self.server_port}", ""
        self.gate = Event()
        self.arrivals: list[str] = []
        self.failing: set[str] = set()
        self.killed: set[int] = set()
        self.busy: set[int] = set()
        # The executor's jobs that are busy, and about which `idleBeat` has not asked yet.
        self.unasked: set[int] = set()
        Thread(target=self.serve_forever, daemon=True).start()

    def execute(self, run: Json) -> None:
        job = run["executorParams"]
        self.busy.add(run["jobId"])
        self.unasked.add(run["jobId"])
        self.arrivals.append(job)
        self.killed.discard(run["jobId"])
        eventually(lambda: self.gate.is_set() or run["jobId"] in self.killed, seconds=300)
        code = 500 if job in self.failing or run["jobId"] in self.killed else 200
        self.busy.discard(run["jobId"])
        report = [{"logId": run["logId"], "logDateTim": run["logDateTime"], "handleCode": code}]
        # Like a real executor, it repeats its callback until that is taken.
        with suppress(OSError, AssertionError):
            eventually(lambda: requests.post(f"{self.admin}/api/callback", json=report).json()["code"] == 200, seconds=60)

    def server_close(self) -> None:
        self.gate.set()
        self.shutdown()
        super().server_close()


class Request(BaseHTTPRequestHandler):
    server: Receiver

    def do_POST(self) -> None:
        server, (action, _, job) = self.server, self.path[1:].partition("/")
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        if action == "message" and not server.gate.is_set():
            return self.answer(503, "")
        if job:
            server.arrivals.append(job)
        if action == "perform":
            server.gate.wait()
        elif action == "run":
            Thread(target=server.execute, args=[json.loads(body)], daemon=True).start()
        elif action == "kill":
            server.killed.add(json.loads(body)["jobId"])
        elif action == "idleBeat" and (number := json.loads(body)["jobId"]) in server.busy:
            self.answer(200, json.dumps({"code": 500}))
            return server.unasked.discard(number)
        self.answer(503 if action == "perform" and job in server.failing else 200, json.dumps({"code": 200}))

    def do_GET(self) -> None:
        self.answer(200, "open" if self.server.gate.is_set() else "closed")

    def answer(self, status: int, text: str) -> None:
        with suppress(OSError):
            self.send_response_only(status)
            self.send_header("Retry-After", "1")
            self.end_headers()
            self.wfile.write(text.encode())


class Work:
    """Prepares the node n2 for every kind of task; containers need a `host`. `stack` ends it all."""

    def __init__(self, cluster: Cluster, stack: ExitStack, host: Host | None) -> None:
        self.cluster, self.stack, self.host = cluster, stack, host
        self.receiver = stack.enter_context(Receiver())
        self.kubernetes = stack.enter_context(Kubernetes(cluster.folder, {}))
        self.database = (cluster.folder / "store.url").read_text().strip()
        self.lock = stack.enter_context(subprocess.Popen(["psql", "-qAt", self.database], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert self.lock.stdin and self.lock.stdout
        self.lock.stdin.write(b"SELECT pg_advisory_lock(7);\n")
        self.lock.stdin.flush()
        self.lock.stdout.readline()
        self.token = cluster.worker_token("app")
        cluster.rota("secret", "set", "db", text=urlsplit(self.database).password or "none")

    def spec(self, kind: str, job: str, fails: bool) -> Json:
        """The fields that make `job` do such work. For an approval, the work is that of the job after it."""
        url = self.receiver.url
        self.receiver.failing |= {job} if fails else set()
        match kind:
            case "shell":
                return {"shell": f"curl -sf --noproxy '*' -X POST {url}/perform/{job}"}
            case "http":
                return {"http": {"method": "POST", "url": f"{url}/perform/{job}"}}
            case "sql":
                return {"sql": self.statement(job, fails), "secrets": {"PASSWORD": "secret:db"}}
            case "worker":
                payload = {"begin": f"{url}/begin/{job}", "gate": f"{url}/gate", "fails": fails}
                return {"worker": {"app": "app", "handler": "work", "payload": payload}}
            case "executor":
                return {"executor": {"app": "executor", "handler": "work", "param": job}}
            case "container" if self.host:
                script = f"echo {job} >>/out/begins; until test -e /out/gate; do sleep 0.2; done; exit {int(fails)}"
                options = {"network": "none", "init": True, "mounts": [f"{self.host.shared}:/out"]}
                return {"container": {"image": self.host.image, "argv": ["sh", "-c", script], **options}}
            case "pod":
                self.kubernetes.namespaces[job] = Namespace("work")
                return {"pod": {"cluster": "prod", "namespace": job, "spec": {"containers": [{"name": "main"}]}}}
            case "message":
                channel = {"type": "http", "url": f"{url}/message/{job}", "body": "{{text}}"}
                self.cluster.ask("POST", "apply", {"items": [{"kind": "channel", "name": job, "spec": channel}]})
                return {"message": {"channel": job, "template": {"text": "News"}}}
        assert kind == "approval"
        return {"approval": {}}

    def statement(self, job: str, fails: bool) -> Json:
        # A sequence counts even what is rolled back.
        self.sql(f'CREATE SEQUENCE public."{job}"')
        url = urlsplit(self.database)
        connection = f"Driver=PostgreSQL Unicode;Server={url.hostname};Port={url.port};Database={url.path[1:]};Uid={url.username}"
        work = f"""nextval('public."{job}"'), pg_advisory_xact_lock_shared(7), 1 / (random() * 0 + {int(not fails)})"""
        return {"connection": connection, "password": "{{secret.PASSWORD}}", "statement": f"SELECT {work}"}

    def sql(self, statement: str) -> str:
        return subprocess.check_output(["psql", "-qAt", self.database, "-c", statement], text=True)

    def connect(self) -> None:
        """Gives the nodes what the specs so far need, and starts the worker and the executor."""
        cluster, rule = self.cluster, self.cluster.folder / "host.rule"
        namespaces = "".join(f"namespace prod/{name}\n" for name in self.kubernetes.namespaces)
        rule.write_text((self.host.rule.read_text() if self.host else "") + self.kubernetes.rule + namespaces)
        for node in "n1", "n2":
            cluster.restart(node, "--host-rule", rule, "--compat", "xxl-job", *(["--task-user", USER] if self.host else []))
        eventually(lambda: "its runner is responding (n1, n2)" in cluster.rota("doctor", codes=(0, 1)))
        self.receiver.admin = f"{cluster.url_of('n1')}/compat/xxl-job/{cluster.worker_token('executor')}"
        entry = {"registryGroup": "EXECUTOR", "registryKey": "executor", "registryValue": self.receiver.url}
        registry = f"{self.receiver.admin}/api/registry"
        eventually(lambda: requests.post(registry, json=entry).json()["code"] == 200, what="the node has heard of the new token")
        self.start_worker()

    def start_worker(self) -> None:
        settings = {"ROTA_TOKEN": self.token, "ROTA_URL": self.cluster.url_of("n2"), "PYTHONPATH": str(ROOT / "clients/python")}
        program = [sys.executable, "-B", str(FIXTURES / "calling_worker.py")]
        self.worker = self.stack.enter_context(subprocess.Popen(program, env=settings))
        self.stack.callback(self.worker.kill)

    def open_gate(self) -> None:
        self.receiver.gate.set()
        for job, namespace in self.kubernetes.namespaces.items():
            namespace.act = "fail" if job in self.receiver.failing else "succeed"
        if self.host:
            (self.host.shared / "gate").touch()
        if self.lock.returncode is None:
            self.lock.communicate()

    def begins(self) -> Counter[str]:
        counts = Counter(self.receiver.arrivals) + Counter({job: space.starts for job, space in self.kubernetes.namespaces.items()})
        for row in self.sql("SELECT sequencename, last_value FROM pg_sequences WHERE schemaname = 'public' AND last_value > 0").split():
            job, count = row.split("|")
            counts[job] = int(count)
        if self.host and (self.host.shared / "begins").exists():
            counts.update((self.host.shared / "begins").read_text().split())
        return counts
