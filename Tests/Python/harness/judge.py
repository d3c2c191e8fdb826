"""A judge of whether work gets done, which knows only what it has ordered and what has come of that."""

import json
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import datetime, timedelta, timezone
from pathlib import Path

import requests

from harness.cluster import Cluster, eventually, free_port
from harness.recorded_kubernetes import Kubernetes
from harness.troubles import ANY_EXIT, PATIENCE_SECONDS
from harness.watched import Document, Tenant

# A drain's deadline leaves this incident even when all works, so it does not count as a report.
EXPECTED = ("lost", "drained")
ANSWER_SECONDS = 10


def in_seconds(seconds: int) -> str:
    return (datetime.now(timezone.utc) + timedelta(seconds=seconds)).isoformat(timespec="seconds")


class Judge:
    """Orders one piece of each kind of work. An order that is refused, or gets no answer, is not owed."""

    def __init__(self, tenant: Tenant, folder: Path, cleanup: ExitStack) -> None:
        self.tenant = tenant
        self.cluster = tenant.cluster
        self.cleanup = cleanup
        self.folder = folder
        self.owed: list[str] = []
        # What the user still has to do once the fault is over.
        self.follow_ups: list[Callable[[], object]] = []
        done = f"touch {folder}/$ROTA_JOB"
        until_killed = f"trap '{done}; exit' TERM; {done}.began; sleep 900 & wait"
        jobs: dict[str, Document] = {
            "scheduled": {"shell": done, "schedule": "@every 3s", "overlap": "allow"},
            "first": {"shell": "true"},
            "follower": {"shell": done, "after": "first"},
            "retried": {"shell": f"test $ROTA_ATTEMPT -gt 1 && {done}", "retries": {"limit": 1, "backoff": "1s"}},
            "sharded": {"shell": f"mkdir {folder}/one-shard || {done}", "shards": 2},
            "timed": {"shell": done, "timers": {}},
            "backfilled": {"shell": done, "schedule": "@yearly"},
            "killed": {"shell": until_killed},
        }
        tenant.add(**{name: spec | {"route": "node=n1"} for name, spec in jobs.items()})
        tenant.add(drained={"shell": until_killed, "route": "node=n2"})
        for name in "killed", "drained":
            tenant.start(name)
            eventually((folder / f"{name}.began").exists)
        self.run_to_kill = tenant.runs("killed")[0]["id"]

    def order(self) -> None:
        orders: dict[str, tuple[str, str, Document]] = {
            "follower": ("POST", "jobs/first/runs", {}),
            "retried": ("POST", "jobs/retried/runs", {}),
            "sharded": ("POST", "jobs/sharded/runs", {}),
            "timed": ("PUT", "jobs/timed/timers/k", {"in": "1s"}),
            "backfilled": ("POST", "jobs/backfilled:backfill", {"from": in_seconds(-366 * 86_400), "to": in_seconds(0)}),
            "killed": ("POST", f"runs/{self.run_to_kill}:kill", {}),
            "drained": ("POST", "nodes/n2:drain", {"deadline": "10s"}),
        }
        with ThreadPoolExecutor(len(orders)) as pool:
            accepted = list(pool.map(lambda order: self.is_accepted(*order), orders.values()))
        (self.folder / "scheduled").unlink(missing_ok=True)
        self.owed = ["scheduled"] + [name for name, is_accepted in zip(orders, accepted) if is_accepted]

    def order_recovery(self) -> None:
        """Adds what is needed more rarely: a takeover, restarts, a catch-up, and the loops of optional features."""
        tenant, cluster = self.tenant, self.cluster
        done = f"touch {self.folder}/$ROTA_JOB"
        until_repeated = f"for _ in $(seq 900); do test -e {self.folder}/repeated || sleep 1; done"
        repeated = f"if test $ROTA_ATTEMPT -gt 1; then {done}; else {done}.began; {until_repeated}; fi"
        tenant.add(repeated={"shell": repeated, "node_loss": "retry(3)"})
        tenant.add(caught_up={"shell": done, "schedule": f"@at {in_seconds(8)}"})
        tenant.rota("window", "add", "caught_up", "--for", "10s", "--catch-up")
        tenant.start("repeated")
        eventually((self.folder / "repeated.began").exists)
        self.owed += ["repeated", "caught_up"]
        (rule := cluster.folder / "host.rule").write_text(Kubernetes(cluster.folder).rule)
        cluster.add_flags("n2", "--compat", "ping", "--host-rule", rule)
        cluster.add_flags("n1", "--otlp-endpoint", f"http://127.0.0.1:{free_port()}")
        # The second node's runner lives on, so that it resumes its session.
        subprocess.run(["pkill", "-KILL", "--full", "--", f"{cluster.folder}/n1"], check=True)
        (cluster.folder / "n1/session").unlink()
        # With its journal, the first node could report the run as lost before anybody takes it over.
        (cluster.folder / "n1/runs.journal").unlink()
        for node in "n1", "n2":
            cluster.testnet("kill", node, may_fail=True)
            # Under the fault, it may not get ready.
            threading.Thread(target=cluster.testnet, args=("start", node), kwargs={"may_fail": True}).start()

    def expect_refusal(self, *words: str, is_done: Callable[[str], object], cluster: Cluster | None = None) -> None:
        """Runs a command that the fault must visibly stop, and again after the fault, when `is_done` must hold for its output."""
        target = cluster or self.cluster
        try:
            target.rota(*words, codes=ANY_EXIT[1:], timeout=ANSWER_SECONDS)
            assert "store" in target.notes, target.notes
            print(f"rota {' '.join(words)} is refused: {target.notes}")
        except subprocess.TimeoutExpired:
            print(f"rota {' '.join(words)} gets no answer")
        # The repetition may be refused because the unanswered command has taken effect by then.
        self.follow_ups.append(lambda: patiently(lambda: is_done(target.rota(*words, codes=ANY_EXIT)), lambda: (words, target.notes)))

    def await_failed_check(self, words: str, seconds: int) -> None:
        """Waits for an alert of a failed check, and for these words in `rota status`."""
        def status() -> str:
            return " ".join(self.cluster.rota("status", codes=ANY_EXIT).split())

        patiently(lambda: "check-failed" in dict(self.alerts()) and words in status(), lambda: (self.alerts(), status()), seconds)

    def await_verdict(self, case: str, since: float) -> None:
        patiently(
            lambda: not self.undone() or self.alerts() and not self.is_called_well(),
            lambda: f"undone {self.undone()}, alerts {self.alerts()}, called well: {self.is_called_well()}",
        )
        print(f"{case} after {time.monotonic() - since:.0f} s: {len(self.owed)} owed, undone {self.undone()}, alerts {self.alerts()}")

    def is_accepted(self, method: str, path: str, body: Document) -> bool:
        try:
            answer = self.cluster.session.request(method, f"{self.cluster.url}/v1/{path}", json=body, timeout=ANSWER_SECONDS)
        except requests.Timeout:
            return False
        assert answer.ok or answer.status_code >= 500, answer.text
        return answer.ok

    def undone(self) -> list[str]:
        return [name for name in self.owed if not (self.folder / name).exists()]

    def alerts(self) -> list[tuple[str, str]]:
        return [alert for alert in self.tenant.told() if alert != EXPECTED]

    def is_called_well(self) -> bool:
        status = json.loads(self.tenant.rota("status", "--json", codes=tuple(ANY_EXIT)) or "{}")
        return "attention" in status and all((*item["troubles"], item["job"]) == EXPECTED for item in status["attention"])


def patiently(condition: Callable[[], object], describe: Callable[[], object], seconds: int = PATIENCE_SECONDS) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, describe()
        time.sleep(1)
