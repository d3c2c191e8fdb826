"""A job of any kind of task and start, behind one interface, for the test of the fields' scopes."""

import itertools
import math
import sqlite3
import subprocess
import threading
import time
import uuid
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import ExitStack, closing
from datetime import datetime
from typing import Any, TypeVar
from zoneinfo import ZoneInfo

import requests

from harness.cluster import Cluster, command_of, eventually
from harness.container_host import USER, Host
from harness.providers import Providers
from harness.scope_stand_ins import Json, Kubernetes, Service, stamp

NODES = ["n1", "n2"]
STARTS = ["schedule", "follower", "manual", "timer", "webhook"]
# Half a year away.
DORMANT = f"0 0 1 {(datetime.now().month + 5) % 12 + 1} *"
SECRET = "open-sesame"
HOOK = {"verify": "token", "secret": "word", "payload": False}
Answer = TypeVar("Answer")


class Inconclusive(Exception):
    """The machine was too slow to set the scene, so the probe has to begin again with a longer lead."""


def seconds(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()


def until(condition: Callable[[], Answer], what: str) -> Answer:
    """Like `eventually`, at a pace that leaves the cluster some time while dozens of threads ask."""
    return eventually(lambda: condition() or time.sleep(0.5), what=what)


class Site:
    """Gives a cluster all that the kinds of task need. `stack` ends it. Containers run only with a `host`."""

    def __init__(self, cluster: Cluster, stack: ExitStack, host: Host | None = None) -> None:
        self.cluster, self.stack, self.numbers = cluster, stack, itertools.count()
        self.providers, self.kubernetes = Providers(), Kubernetes(cluster.folder)
        self.editing = threading.Lock()
        self.unsaved: list[tuple[Json, Future[None]]] = []
        cluster.session.trust_env = False
        cluster.session.mount("http://", requests.adapters.HTTPAdapter(pool_maxsize=256))
        self.image = host.image if host else "localhost/box:1"
        (cluster.folder / "host.rule").write_text((host.rule.read_text() if host else "") + self.kubernetes.rule)
        for node in NODES:
            if host:
                cluster.add_flags(node, "--task-user", USER)
            cluster.restart(node, "--host-rule", cluster.folder / "host.rule", "--compat", "xxl-job,ping", "--slots", 256)
        ready = ["its runner is responding (n1, n2)", "namespace prod/default is reachable (n1, n2)"]
        until(lambda: all(words in cluster.rota("doctor", codes=(0, 1)) for words in ready), "the runners have their rule")
        self.service = Service(f"{cluster.url_of('n1')}/compat/xxl-job/{cluster.worker_token('executor')}")
        for server in self.service, self.kubernetes:
            stack.callback(server.shutdown)
        self.start_workers("worker", NODES)
        stack.enter_context(closing(sqlite3.connect(cluster.folder / "locked.db"))).execute("BEGIN EXCLUSIVE")
        self.put("secret", "word", value=SECRET)
        self.put("pool", "roomy", limit=1000)
        self.put("calendar", "holidays", include=["2000-01-01"])
        for name in "mail", "stalled":
            self.put("channel", name, type="mail", url=self.providers.smtp, **{"from": "rota@shop.example"})
        cluster.add({f"witness-{node}": {"schedule": "@every 1s", "route": f"node={node}", "shell": "true"} for node in NODES})

    def put(self, kind: str, name: str, **spec: Any) -> None:
        """Saves an object, in one edit with those that other threads wait to save: edits side by side would overtake each other."""
        done: Future[None] = Future()
        self.unsaved.append(({"kind": kind, "name": name, "spec": spec}, done))
        with self.editing:
            if not done.done():
                batch = [self.unsaved.pop() for _ in range(len(self.unsaved))]
                try:
                    self.cluster.ask("POST", "apply", {"items": [item for item, _ in batch]})
                except (AssertionError, OSError) as fault:
                    for _, each in batch:
                        each.set_exception(fault)
                else:
                    for _, each in batch:
                        each.set_result(None)
        done.result()

    def start_workers(self, app: str, nodes: list[str]) -> list[subprocess.Popen[bytes]]:
        with self.editing:
            settings = {"ROTA_TOKEN": self.cluster.worker_token(app)}
        program = [*command_of("scope_stand_ins"), app]
        workers = [subprocess.Popen(program, env=settings | {"ROTA_URL": self.cluster.url_of(node)}) for node in nodes]
        for worker in workers:
            self.stack.callback(self.stack.enter_context(worker).kill)
        return workers


def shell(job: "Job") -> Json:
    say = f'echo "{job.shell_text or job.text}" | tr a-z A-Z'
    acts = {"succeed": say, "fail": "false", "hang": f"{say}; sleep 3600", "deaf": f"trap '' TERM; {say}; sleep 3600"}
    return {"command": acts[job.act]}


def sql(job: "Job") -> Json:
    # The driver waits for the lock without using the processor.
    database = ":memory:" if job.act in ("succeed", "fail") else f"{job.cluster.folder}/locked.db;Timeout=3600000"
    statement = "SELECT upper(?) AS said" + ("" if job.act == "succeed" else " FROM missing")
    return {"connection": f"Driver=SQLite3;Database={database}", "statement": statement, "parameters": [job.text]}


def message(job: "Job") -> Json:
    # The mail server answers with the status that an address begins with.
    channel, status = {"succeed": ("mail", ""), "fail": ("mail", "550")}.get(job.act, ("stalled", "450"))
    return {"channel": channel, "to": f"{status}{job.name}@shop.example", "template": {"title": "News", "text": job.text}}


TASKS: dict[str, Callable[["Job"], Json]] = {
    "shell": shell,
    "http": lambda job: {"method": "POST", "url": f"{job.site.service.url}/{job.act}", "body": job.text},
    "sql": sql,
    "message": message,
    "approval": lambda job: {"succeed": {"deadline": "1s", "otherwise": "approve"}, "fail": {"deadline": "1s"}}.get(job.act, {}),
    "worker": lambda job: {"app": "worker", "handler": "perform", "payload": [job.act, job.text]},
    "executor": lambda job: {"app": "executor", "handler": job.act, "param": job.text},
    "ping": lambda job: {"uuid": job.uuid},
    "container": lambda job: {"image": job.site.image, "pull": "never", "network": "none", "argv": ["sh", "-c", shell(job)["command"]]},
    "pod": lambda job: {"cluster": "prod", "spec": {"containers": [{"name": "main"}]}, "environment": {"ACT": job.act, "TEXT": job.text}},
}


class Job:
    """Its task says the template `text`, or `shell_text` in a shell, and then does its `act`. It is due `lead` seconds after a save."""

    def __init__(self, site: Site, kind: str, task: str, fields: Json, lead: int = 2) -> None:
        self.site, self.cluster, self.kind, self.task, self.fields, self.lead = site, site.cluster, kind, task, dict(fields), lead
        self.name, self.uuid = f"{kind}-{task}-{next(site.numbers)}", str(uuid.uuid4())
        self.act, self.text, self.shell_text = "succeed", "hello", ""
        self.head: Job | None = None
        self.family = [self]
        self.saved: Json = {}
        self.due = 0

    def other(self, kind: str = "manual", task: str = "shell", **fields: Any) -> "Job":
        """A further job, which is stopped with this one."""
        job = Job(self.site, kind, task, fields, self.lead)
        job.family = self.family
        self.family.append(job)
        return job

    def spec(self) -> Json:
        after = self.head.name if self.head else "earlier"
        starts = {"schedule": {"schedule": DORMANT}, "follower": {"after": after}, "timer": {"timers": {}}, "webhook": {"hook": HOOK}}
        return {self.task: TASKS[self.task](self), **starts.get(self.kind, {}), **self.fields}

    def save(self, **fields: Any) -> "Job":
        self.fields |= fields
        if self.kind == "follower" and not self.head:
            self.head = self.other(overlap="allow").save()
        if self.task == "executor":
            self.site.service.register()
        if self.saved != self.spec():
            self.site.put("job", self.name, **self.spec())
            self.saved = self.spec()
        return self

    def soon(self) -> int:
        return math.ceil(time.time()) + self.lead

    def cron(self, due: int) -> str:
        return datetime.fromtimestamp(due, ZoneInfo(self.fields.get("time_zone", "UTC"))).strftime("%-S %-M %-H %-d %-m *")

    def plan(self, *times: int, **fields: Any) -> int:
        """Saves it as due at these times, and answers the first, which is also kept as `due`."""
        self.save(**{"schedule": [self.cron(due) for due in times]} | fields)
        if time.time() >= times[0]:
            raise Inconclusive("it was saved after its time")
        self.due = times[0]
        return self.due

    def start(self, kind: str = "", **fields: Any) -> "Job":
        """Saves it, and has it start once: in its own way, unless `kind` names another."""
        kind, key = kind or self.kind, str(next(self.site.numbers))
        if kind == "schedule":
            self.plan(self.soon(), **fields)
            return self
        self.save(**fields)
        if self.task == "ping":
            until(lambda: requests.post(f"{self.cluster.url_of('n1')}/ping/{self.uuid}", data=self.text).ok, "the ping is taken")
        elif kind == "timer":
            self.cluster.ask("PUT", f"jobs/{self.name}/timers/{key}", {"in": "0s"})
        elif kind == "webhook":
            address = f"{self.cluster.url}/hooks/default/{self.name}"
            until(lambda: requests.post(address, data=key, headers={"Authorization": f"Bearer {SECRET}"}).ok, "the delivery is taken")
        else:
            self.cluster.ask("POST", f"jobs/{(self.head or self).name}/runs", {})
        return self

    def runs(self) -> list[Json]:
        """Its runs and those of its timers, the oldest first."""
        runs = list(self.cluster.all("runs", job=self.name))
        if self.saved.keys() & {"timers", "hook"}:
            for timer in self.cluster.all(f"jobs/{self.name}/timers"):
                runs += self.cluster.ask("GET", f"jobs/{self.name}/timers/{timer['key']}").get("runs", [])
        return sorted(runs, key=lambda run: (seconds(run["claimed"]), run["attempt"]))

    def wait(self, state: str = "succeeded", count: int = 1) -> list[Json]:
        """Its runs in a state, once there are so many."""
        def enough() -> list[Json]:
            runs = [run for run in self.runs() if run["state"] == state]
            return runs if len(runs) >= count else []

        return until(enough, f"{count} {state}")

    def hang(self, act: str = "hang", **fields: Any) -> Json:
        """Starts a run that does not end, and answers it once its task is at work."""
        self.act = act
        run = self.start(**fields).wait("running")[0]
        if self.task in ("shell", "worker", "executor", "container", "pod"):
            self.says(self.text, run)
        return run

    def kill(self, run: Json, **terms: str) -> None:
        self.cluster.session.post(f"{self.cluster.url}/v1/runs/{run['id']}:kill", json=terms)

    def log(self, run: Json) -> requests.Response:
        return self.cluster.session.get(f"{self.cluster.url}/v1/runs/{run['id']}/log", headers={"Accept": "text/plain"})

    def mail(self) -> str:
        mails = [mail for mail in self.site.providers.calls["mail"] if mail["To"] == f"{self.name}@shop.example"]
        return "".join(mail.get_body(["plain"]).get_content() for mail in mails)

    def says(self, words: str, run: Json) -> None:
        until(lambda: words.lower() in (self.mail() if self.task == "message" else self.log(run).text).lower(), f"it says {words}")

    def left_out(self, due: int) -> str:
        """The reason that the store records for not running a scheduled time."""
        def decided() -> Json:
            why = self.cluster.ask("GET", f"jobs/{self.name}/why", at=stamp(due))
            assert not why["runs"], "it has run"
            return why["skip"]

        return until(decided, "its time is left out")["reason"]

    def be_overtaken(self, after: int = 0) -> None:
        """Waits until every node has run a job that was due later, so this one has had its chance."""
        def has_run(node: str) -> bool:
            runs = self.cluster.ask("GET", "runs", job=f"witness-{node}", state="succeeded", limit=1)["items"]
            return any(seconds(run["instant"]) > later for run in runs)

        later = max(time.time(), self.due, after) + 1
        until(lambda: time.time() > later and all(map(has_run, NODES)), "later jobs have run")

    def stop(self) -> None:
        for job in self.family:
            if "@every" in job.saved.get("schedule", ""):
                with self.site.editing:
                    job.cluster.ask("POST", f"jobs/{job.name}:pause", {})
            for run in job.runs() if job.saved and job.act in ("hang", "deaf") else []:
                job.kill(run, **({"grace": "0s"} if job.task == "sql" else {}))
