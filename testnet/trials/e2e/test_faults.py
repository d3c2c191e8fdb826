"""Whatever fails or hangs, work gets done or `rota status` and an alert say that it does not.

The judge knows only what it has ordered, and which files the tasks have written.
"""

import json
import re
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest
import requests

from cluster import ROOT, Cluster, eventually, free_port
from recorded_kubernetes import Kubernetes
from troubles import ANY_EXIT, PATIENCE_SECONDS, first_tenant
from watched import Document, Tenant

CLAIM = "claim(_:id:items:)"
# A drain's deadline leaves this incident even when all works, so it does not count as a report.
EXPECTED = ("lost", "drained")
# The others run only with --full, which also leaves the product's timings as they are.
USUAL = {(CLAIM, "hang"), ("ledger(keys:)", "fail"), ("runs(_:)", "fail")}


def store_calls() -> list[str]:
    """The methods of the store's contract that can fail, as Swift names them."""
    contract = (ROOT / "Sources/LockLease/LeaseStore.swift").read_text().partition("\n}\n")[0]
    methods = re.findall(r"func (\w+)\(([^)]*)\) async throws", contract)
    labels = [re.findall(r"(?:^|,)\s*(\w+)", parameters) for _, parameters in methods]
    return [f"{name}({''.join(label + ':' for label in own)})" for (name, _), own in zip(methods, labels)]


def loops() -> dict[str, bool]:
    """All background loops and the courier's patrol, and whether each may take many minutes."""
    sources = "".join(path.read_text() for path in sorted((ROOT / "Sources").rglob("*.swift")))
    calls = re.findall(r'(?:monitor\.loop|monitor\.attempt|InjectedFault\.check)\(\s*"([\w-]+)"([^{]*)', sources)
    return {name: "isSlow" in rest for name, rest in calls}


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "activity" in metafunc.fixturenames:
        cases = [(name, fault) for name in store_calls() + list(loops()) for fault in ("fail", "hang")]
        assert USUAL <= set(cases)
        metafunc.parametrize(("activity", "fault"), cases if metafunc.config.getoption("--full") else sorted(USUAL))


@pytest.fixture
def faults(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pytestconfig: pytest.Config) -> Path:
    monkeypatch.setenv("ROTA_TEST_FAULTS", str(tmp_path))
    if not pytestconfig.getoption("--full"):
        monkeypatch.setenv("ROTA_TEST_TIMINGS", "overdue-work=16s,failing-activity=6s,self-check=2s")
    return tmp_path


def in_seconds(seconds: int) -> str:
    return (datetime.now(timezone.utc) + timedelta(seconds=seconds)).isoformat(timespec="seconds")


class Judge:
    """Orders one piece of each kind of work. An order that is refused, or gets no answer, is not owed."""

    def __init__(self, tenant: Tenant, folder: Path) -> None:
        self.tenant = tenant
        self.folder = folder
        self.owed: list[str] = []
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
        tenant, cluster = self.tenant, self.tenant.cluster
        done = f"touch {self.folder}/$ROTA_JOB"
        repeated = f"if test $ROTA_ATTEMPT -gt 1; then {done}; else {done}.began; sleep 900; fi"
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
        for node in "n1", "n2":
            cluster.testnet("kill", node, may_fail=True)
            # Under the fault, it may not get ready.
            threading.Thread(target=cluster.testnet, args=("start", node), kwargs={"may_fail": True}).start()

    def await_verdict(self, case: str, since: float) -> None:
        patiently(
            lambda: not self.undone() or self.alerts() and not self.is_called_well(),
            lambda: f"undone {self.undone()}, alerts {self.alerts()}, called well: {self.is_called_well()}",
        )
        print(f"{case} after {time.monotonic() - since:.0f} s: {len(self.owed)} owed, undone {self.undone()}, alerts {self.alerts()}")

    def is_accepted(self, method: str, path: str, body: Document) -> bool:
        cluster = self.tenant.cluster
        try:
            answer = cluster.session.request(method, f"{cluster.url}/v1/{path}", json=body, timeout=10)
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


def test_work_is_done_or_reported(activity: str, fault: str, faults: Path) -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        tenant.rota("policy", "set", "ops", "late_by=15m")
        judge = Judge(tenant, faults)
        (faults / f"{activity}.{fault}").touch()
        (unreached := faults / f"{activity}.unreached").touch()
        ordered = time.monotonic()
        judge.order()
        judge.await_verdict(f"{activity} {fault}", ordered)
        if unreached.exists():
            ordered = time.monotonic()
            judge.order_recovery()
            judge.await_verdict(f"{activity} {fault}, in a recovery,", ordered)
        # Without HTTPS there is no certificate to renew.
        if activity in loops() and activity != "certificates":
            eventually(lambda: not unreached.exists(), what="the loop meets its fault")
        if unreached.exists():
            print(f"{activity} {fault}: the work has not needed it")
        elif activity in loops() and not (fault == "hang" and loops()[activity]):
            patiently(lambda: judge.alerts() and not judge.is_called_well(), lambda: "the broken loop is not reported")
        assert fault == "hang" or "Problem(" not in tenant.rota("doctor", codes=tuple(ANY_EXIT))
        if activity == CLAIM:
            patiently(lambda: {("overdue", "first"), ("overdue", "scheduled")} <= set(tenant.told()), tenant.told)
        (faults / f"{activity}.{fault}").unlink()
        patiently(lambda: not judge.undone(), judge.undone)
        # A problem that has come twice stays listed until its job has been well for five minutes.
        patiently(judge.is_called_well, lambda: tenant.rota("status"), PATIENCE_SECONDS + 300)


def test_waiting_that_was_asked_for_is_no_problem(faults: Path) -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.rota("policy", "set", "ops", "late_by=15m")
        tenant.apply("pool", "one", limit=1)
        tenant.apply("pool", "slow", limit=9, rate="1/h")
        long = {"shell": "sleep 900"}
        started: dict[str, Document] = {
            "queued": long | {"overlap": "queue"},
            "pooled": long | {"overlap": "allow", "pool": "one"},
            "paced": {"shell": "true", "overlap": "allow", "pool": "slow"},
            "backing-off": {"shell": "false", "overlap": "allow", "retries": {"limit": 1, "backoff": "4m"}},
        }
        tenant.add(**started, timed={"shell": "true", "timers": {}, "pool": "slow"})
        tenant.add(first={"shell": "true", "schedule": "@yearly"}, second=long | {"after": "first"})
        for turn in "ab":
            tenant.rota("job", "run", *started)
            tenant.rota("timer", "set", "timed", turn, "--in", "1s")
        tenant.cluster.ask("POST", "jobs/first:backfill", {"from": in_seconds(-999 * 86_400), "to": in_seconds(0)})
        # Once a later timer without a node is reported, all of these have waited for longer than that takes.
        tenant.add(witness=started["paced"] | {"timers": {}, "where": {"nodes": ["none"]}})
        tenant.rota("timer", "set", "witness", "k", "--in", "10s")
        patiently(tenant.told, tenant.told)
        assert [item["job"] for item in tenant.cluster.ask("GET", "attention")["items"]] == ["witness"]
