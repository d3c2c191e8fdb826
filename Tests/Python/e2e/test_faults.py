"""Whatever fails or hangs, work gets done or `rota status` and an alert say that it does not."""

import time
from contextlib import ExitStack
from pathlib import Path

import pytest

from harness.cluster import ROOT, Cluster, eventually
from harness.judge import Judge, in_seconds, patiently
from harness.rare_actions import ACTIONS
from harness.secure_cluster import turn_https_on
from harness.troubles import ANY_EXIT, PATIENCE_SECONDS, first_tenant
from harness.watched import Document

CLAIM = "claim(_:id:items:)"
# A member makes this call as it starts.
SNAPSHOT = "snapshot(after:limit:)"
# The others run only with --full, which also leaves the product's timings as they are, except for the hang of a slow activity.
USUAL = {(CLAIM, "hang"), (SNAPSHOT, "hang"), ("ledger(keys:)", "fail"), ("runs(_:)", "fail")}
# No action brings these about sooner than their own intervals do.
PERIODIC = {"identify()", "prune(_:)", "certificates"}
# A slow activity may take 60 times this long. All others may take twice this long, which must cover their waits for work.
FAILING_ACTIVITY_SECONDS = 2
# Each slow call to the store, and the loop that makes it, under whose name its hang is listed.
SLOW_CALLS = {"examine()": "store-health", "prune(_:)": "prune"}
# Each line is the kind of an activity, its name, and whether it is slow. A Swift test keeps them complete.
ACTIVITIES = [line.split() for line in (ROOT / "Tests/LockLeaseTests/Golden/activities.txt").read_text().splitlines()]
STORE_CALLS = [name for kind, name, _ in ACTIVITIES if kind == "call"]
# All background loops and the notifier's health scan, and whether each may take many minutes.
LOOPS = {name: speed == "slow" for kind, name, speed in ACTIVITIES if kind == "loop"}


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "activity" in metafunc.fixturenames:
        cases = [(name, fault) for name in STORE_CALLS + list(LOOPS) for fault in ("fail", "hang")]
        assert USUAL <= set(cases) and {*ACTIONS, *SLOW_CALLS} <= set(STORE_CALLS)
        metafunc.parametrize(("activity", "fault"), cases if metafunc.config.getoption("--full") else sorted(USUAL))


@pytest.fixture
def faults(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pytestconfig: pytest.Config) -> Path:
    monkeypatch.setenv("ROTA_TEST_FAULTS", str(tmp_path))
    if not pytestconfig.getoption("--full"):
        monkeypatch.setenv("ROTA_TEST_TIMINGS", "overdue-work=16s,failing-activity=6s,self-check=2s")
    return tmp_path


def test_work_is_done_or_reported(activity: str, fault: str, faults: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    loop = SLOW_CALLS.get(activity, activity)
    is_slow_hang = fault == "hang" and LOOPS.get(loop, False)
    if is_slow_hang:
        monkeypatch.setenv("ROTA_TEST_TIMINGS", f"failing-activity={FAILING_ACTIVITY_SECONDS}s")
    with first_tenant(Cluster(nodes=2)) as tenant, ExitStack() as cleanup:
        if activity == "certificates":
            monkeypatch.setenv("ROTA_AUTHORITY_FILE", turn_https_on(tenant.cluster, cleanup, ("m1", "n1", "n2")))
        tenant.rota("policy", "set", "ops", "late_by=15m")
        judge = Judge(tenant, faults, cleanup)
        (faults / f"{activity}.{fault}").touch()
        (unreached := faults / f"{activity}.unreached").touch()
        ordered = time.monotonic()
        judge.order()
        judge.await_verdict(f"{activity} {fault}", ordered)
        ordered = time.monotonic()
        if activity == "connectionBudget()":
            tenant.rota("doctor", codes=tuple(ANY_EXIT))
        elif activity in ACTIONS:
            ACTIONS[activity](judge)
            judge.await_verdict(f"{activity} {fault}, with its action,", ordered)
        elif activity == SNAPSHOT or unreached.exists() and activity not in PERIODIC:
            judge.order_recovery()
            judge.await_verdict(f"{activity} {fault}, in a recovery,", ordered)
        eventually(lambda: not unreached.exists(), what=f"{activity} meets its fault")
        if is_slow_hang:
            judge.await_failed_check(f'"{loop}" does not finish', 60 * FAILING_ACTIVITY_SECONDS + PATIENCE_SECONDS)
        elif activity in LOOPS or activity in PERIODIC:
            patiently(lambda: judge.alerts() and not judge.is_called_well(), lambda: "the broken loop is not reported")
        assert fault == "hang" or "Problem(" not in tenant.rota("doctor", codes=tuple(ANY_EXIT))
        if activity == SNAPSHOT:
            patiently(lambda: not judge.undone(), judge.undone)
        if activity == CLAIM:
            patiently(lambda: {("overdue", "first"), ("overdue", "scheduled")} <= set(tenant.told()), tenant.told)
        (faults / f"{activity}.{fault}").unlink()
        patiently(lambda: not judge.undone(), judge.undone)
        for follow_up in judge.follow_ups:
            follow_up()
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
