"""For each call to the store that the judge's usual orders do not need, a user's action that does."""

import contextlib
import os
import signal
import subprocess
from collections.abc import Callable

import requests

from harness.cluster import Cluster, eventually
from harness.judge import ANSWER_SECONDS, Judge, in_seconds, patiently


def restore_backup(judge: Judge) -> None:
    backup = str(judge.folder / "backup")
    judge.cluster.rota("cluster", "backup", backup)
    new = judge.cleanup.enter_context(Cluster())

    def is_restored(_: str) -> bool:
        return "follower" in new.rota("job", "list") and bool(list(new.all("runs", job="follower")))

    judge.expect_refusal("cluster", "restore", backup, is_done=is_restored, cluster=new)


def cancel_start(judge: Judge) -> None:
    judge.tenant.add(queued={"shell": "sleep 900", "overlap": "queue"})
    judge.tenant.start("queued")
    eventually(lambda: judge.tenant.runs("queued"))
    judge.tenant.start("queued")
    judge.expect_refusal("job", "cancel", "queued", is_done=lambda _: not judge.cluster.ask("GET", "triggers", job="queued")["items"])


def start_paused_job(judge: Judge) -> None:
    """Before an app's start is refused, the store is asked whether the same request has succeeded earlier."""
    judge.cluster.add({"paused": {"worker": {"app": "billing", "handler": "close"}}})
    judge.cluster.ask("POST", "jobs/paused:pause", {})
    url, headers = f"{judge.cluster.url_of('n1')}/v1/work:start", {"Authorization": f"Bearer {judge.cluster.worker_token('billing')}"}

    def status() -> int:
        return requests.post(url, json={"job": "paused"}, headers=headers, timeout=ANSWER_SECONDS).status_code

    with contextlib.suppress(requests.Timeout):
        eventually(lambda: status() != 401, what="the node knows the token")
        assert status() == 503


def edit_in_store(judge: Judge) -> None:
    """Gossip cannot bring an edit that no member has made, and the next edit builds on it."""
    words = ["token", "create", "--store-file", judge.cluster.folder / "store.url", "--name", "second", "--role", "admin"]
    subprocess.run([judge.cluster.programs / "rota-master", *words], check=True, capture_output=True)
    spec = {"shell": f"touch {judge.folder}/added", "schedule": "@every 3s", "overlap": "allow"}
    if judge.is_accepted("POST", "apply", {"items": [{"name": "added", "spec": spec}]}):
        judge.owed.append("added")


def stop_node(judge: Judge) -> None:
    def has_stopped() -> bool:
        return "event=node.stopped" in (judge.cluster.folder / "n2/log").read_text()

    os.kill(judge.cluster.pid_of("n2"), signal.SIGTERM)
    patiently(lambda: has_stopped() or judge.alerts() and not judge.is_called_well(), lambda: "n2 neither stops nor is reported")
    print(f"n2 has stopped: {has_stopped()}")
    judge.follow_ups.append(lambda: eventually(has_stopped, what="n2 stops"))


def reuse_tenant_name(judge: Judge) -> None:
    """A removal may leave its clean-up for later, but a new tenant of that name has to wait for it."""
    def exists(_: str = "") -> bool:
        return "shop" in judge.cluster.rota("tenant", "list")

    judge.cluster.rota("tenant", "set", "shop", "running=1")
    with contextlib.suppress(subprocess.TimeoutExpired):
        judge.cluster.rota("tenant", "rm", "shop", "--yes", timeout=ANSWER_SECONDS)
    eventually(lambda: not exists(), what="the tenant is gone")
    judge.expect_refusal("tenant", "set", "shop", "running=1", is_done=exists)


def ask_why_skipped(judge: Judge) -> None:
    due = in_seconds(10)
    judge.tenant.add(skipped={"shell": "true", "schedule": f"@at {due}"})
    judge.tenant.rota("window", "add", "skipped", "--for", "1h")
    eventually(lambda: in_seconds(-2) > due)
    judge.expect_refusal("why", "skipped", "--at", due, is_done=lambda output: "window" in output)


def approve_run(judge: Judge) -> None:
    judge.tenant.add(gate={"approval": {}}, approved={"shell": f"touch {judge.folder}/approved", "after": "gate"})
    judge.tenant.start("gate")
    eventually(lambda: judge.tenant.runs("gate"))
    judge.expect_refusal("run", "approve", "gate", is_done=lambda _: (judge.folder / "approved").exists())


def list_timers(judge: Judge) -> None:
    judge.tenant.rota("timer", "set", "timed", "reminder", "--in", "1h")
    judge.expect_refusal("timer", "list", "timed", is_done=lambda output: "reminder" in output)


def show_status(judge: Judge) -> None:
    judge.expect_refusal("status", is_done=lambda output: "drained" in output)


ACTIONS: dict[str, Callable[[Judge], None]] = {
    "acceptHistory(beyond:)": restore_backup,
    "cancel(_:of:by:posting:)": cancel_start,
    "changes(after:limit:)": edit_in_store,
    "closeSession(_:)": stop_node,
    "eventHead()": reuse_tenant_name,
    "lastFailures(in:)": show_status,
    "recordedStart(of:author:)": start_paused_job,
    "restore(past:)": restore_backup,
    "skips(of:from:through:limit:)": ask_why_skipped,
    "applyFlowOrder(_:posting:)": approve_run,
    "timerPage(_:bytes:)": list_timers,
}
