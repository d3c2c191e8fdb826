"""A table with a row for each way in which work can fail to be done.

In each, `rota status` names the trouble, `rota_troubles` counts it, and the first channel's policy tells it; or the row says why not.
The troubles of jobs share a cluster, with a tenant each. Those of members and stores have a cluster of their own.
"""

import contextlib
import json
import os
import signal
import sqlite3
import subprocess
import time
import uuid
from collections.abc import Callable

import pytest
import requests

from harness.cluster import PROGRAMS, Cluster, eventually
from harness.troubles import ANY_EXIT, Look, Row, Trouble, first_tenant, hold, row
from harness.watched import Document, Tenant, scrape

NOWHERE = {"tags": {"gpu": "yes"}}
FOR_EVER = "sleep 900"


@pytest.fixture(autouse=True)
def short_graces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "missing-worker=10s,missing-node=5s,unrecorded-ends=2s,overdue-work=20s,self-check=2s")


def running(tenant: Tenant, job: str, spec: Document) -> None:
    tenant.add(**{job: spec})
    tenant.start(job)
    eventually(lambda: tenant.states(job) == ["running"], what=f"{job} runs")


def change_store(cluster: Cluster, statement: str) -> None:
    with contextlib.closing(sqlite3.connect(cluster.folder / "store.db", timeout=30, isolation_level=None)) as store:
        store.execute(statement)


# The cases of jobs. Each gets a tenant of its name, so that its count and its alerts are its own.


def no_workers(tenant: Tenant) -> Row:
    tenant.add(bill={"worker": {"app": "billing", "handler": "bill"}})
    worker = {"app": "billing", "worker": "web1/1/a"}
    url = tenant.cluster.url_of("n1")
    token = tenant.cluster.ask("POST", "tokens", {"name": "billing", "role": "worker", "app": "billing"}, tenant=tenant.name)["token"]

    def call(verb: str, body: Document) -> bool:
        return requests.post(f"{url}/v1/work:{verb}", json=worker | body, headers={"Authorization": f"Bearer {token}"}).ok

    eventually(lambda: call("poll", {"handlers": ["bill"], "free": 1, "wait_ms": 100}), what="the worker is known")
    assert call("report", {"leaving": True, "runs": []})
    return row("an app's last worker has gone", tenant, "no-worker", "billing")


def start_without_worker(tenant: Tenant) -> Row:
    tenant.add(bill={"worker": {"app": "billing", "handler": "bill"}})
    tenant.start("bill")
    return Row("a start that no worker may take", tenant, Trouble("no-node", "bill"), Trouble("no-worker", "billing"))


def fails(tenant: Tenant) -> Row:
    tenant.add(load={"shell": "exit 3"})
    tenant.start("load")
    return row("a run fails", tenant, "failed", "load")


def times_out(tenant: Tenant) -> Row:
    tenant.add(load={"shell": FOR_EVER, "timeout": "1s"})
    tenant.start("load")
    return row("a run times out", tenant, "failed", "load")


def part_fails(tenant: Tenant) -> Row:
    tenant.add(thumbs={"shards": 4, "shell": "case $ROTA_SHARD in 2/*) exit 7;; esac; sleep 1"})
    tenant.start("thumbs")
    return row("one of four parts fails, and not the last", tenant, "failed", "thumbs")


def bad_count(name: str, command: str) -> Callable[[Tenant], Row]:
    def case(tenant: Tenant) -> Row:
        tenant.add(list={"shell": command}, thumbs={"after": "list", "shards": "{{after.list.count}}", "shell": "true"})
        tenant.start("list")
        return row(f"the number of parts comes from `{command}`", tenant, "failed", "thumbs")

    case.__name__ = name
    return case


def full_pool(tenant: Tenant) -> Row:
    tenant.apply("pool", "warehouse", limit=1)
    running(tenant, "hog", {"pool": "warehouse", "shell": FOR_EVER})
    due = time.gmtime(time.time() + 5)
    tenant.add(daily={"pool": "warehouse", "schedule": f"{due.tm_sec} {due.tm_min} {due.tm_hour} * * *", "shell": "true"})
    return row("a daily job waits for a full pool", tenant, "late", "daily")


def start_without_node(tenant: Tenant) -> Row:
    tenant.add(train={"where": NOWHERE, "shell": "true"})
    tenant.start("train")
    return row("a start by the API that no node may take", tenant, "no-node", "train")


def due_without_node(tenant: Tenant) -> Row:
    tenant.add(train={"where": NOWHERE, "schedule": "@every 2s", "shell": "true"})
    return row("a schedule that no node may take", tenant, "no-node", "train")


def follower_without_node(tenant: Tenant) -> Row:
    tenant.add(load={"shell": "true"}, train={"after": "load", "where": NOWHERE, "start_deadline": "2s", "shell": "true"})
    tenant.start("load")
    return row("a follower that no node may take", tenant, "no-node", "train")


def always_replaced(tenant: Tenant) -> Row:
    tenant.add(sync={"schedule": "@every 4s", "overlap": "replace", "shell": FOR_EVER})
    return row("every run is replaced by the next", tenant, "failed", "sync")


def held_up(tenant: Tenant) -> Row:
    tenant.add(sync={"schedule": "@every 4s", "shell": FOR_EVER})
    return row("a run that hangs keeps the next from starting", tenant, "not-started", "sync")


def before_never_ran(tenant: Tenant) -> Row:
    tenant.add(sync={"shell": "true"}, pay={"schedule": "@every 5s", "after": "sync", "within": "1s", "shell": "true"})
    return row("the job in `after` has never run", tenant, "not-started", "pay")


def before_never_ends(tenant: Tenant) -> Row:
    running(tenant, "slow", {"shell": FOR_EVER})
    tenant.add(starved={"schedule": "@every 5s", "after": "slow", "within": "1s", "shell": "true"})
    return row("the job in `after` does not end `within` time", tenant, "not-started", "starved")


def cut_by_pause(tenant: Tenant) -> Row:
    gate = tenant.cluster.folder / "gate"
    tenant.add(extract={"shell": f"until [ -e {gate} ]; do sleep 0.2; done"}, load={"after": "extract", "shell": "true"})
    tenant.start("extract")
    eventually(lambda: tenant.states("extract") == ["running"])
    tenant.rota("job", "pause", "*", "--reason", "maintenance")
    gate.touch()
    eventually(lambda: tenant.states("extract") == ["succeeded"])
    tenant.rota("job", "resume", "*")
    return row("a pause has cut a chain, and is over", tenant, "not-started", "load")


def approval_waits(tenant: Tenant) -> Row:
    running(tenant, "gate", {"approval": {}})
    return row("an approval waits", tenant, "approval", "gate")


def too_long(tenant: Tenant) -> Row:
    tenant.apply("channel", "chat", type="webhook", url=tenant.webhook.refusing_url)
    tenant.apply("policy", "slow", when="too-long", longer_than="2s", channel="chat")
    running(tenant, "stuck", {"shell": FOR_EVER})
    return Row("a run is too long for another policy", tenant, Trouble("too-long", "stuck"), "only a person can say what is too long")


def channel_refuses(tenant: Tenant) -> Row:
    tenant.apply("channel", "chat", type="webhook", url=tenant.webhook.refusing_url)
    tenant.apply("policy", "team", when="failed", channel="chat")
    fails(tenant)
    return row("a second channel refuses an alert", tenant, "channel-trouble", "chat")


def first_channel_refuses(tenant: Tenant) -> Row:
    tenant.rota("channel", "set", "ops", f"url={tenant.webhook.refusing_url}")
    fails(tenant)
    return Row("the first channel refuses an alert", tenant, Trouble("channel-trouble", "ops"), "there is no other way to tell")


def ping_missing(tenant: Tenant) -> Row:
    address = str(uuid.uuid4())
    tenant.add(nas={"ping": {"period": "1s", "grace": "1s", "uuid": address}})
    eventually(lambda: requests.get(f"{tenant.cluster.url}/ping/{address}").ok, what="the ping is taken")
    eventually(lambda: "failed" in tenant.states("nas"), what="the ping is missed")
    start = tenant.cluster.session.post(f"{tenant.cluster.url}/v1/jobs/nas/runs", params={"tenant": tenant.name})
    assert 400 <= start.status_code < 500, start.text
    return row("a ping stays out, and somebody starts its job by hand", tenant, "failed", "nas")


def declaration_refused(tenant: Tenant) -> Row:
    cluster, items = tenant.cluster, [{"name": "billing/bill", "spec": {"shell": "true"}}]
    url = f"{cluster.url_of('n1')}/v1/apply?from=billing&tenant={tenant.name}"
    assert not cluster.session.post(url, json={"items": items}).ok
    return row("an app declares what it may not", tenant, "declaration-refused", "billing")


def timer_retried(tenant: Tenant) -> Row:
    tenant.add(remind={"shell": "exit 3", "timers": {}, "retries": {"limit": 20, "backoff": "3m"}})
    tenant.rota("timer", "set", "remind", "k", "--in", "1s")
    eventually(lambda: "being retried" in tenant.rota("why", "remind"))
    return row("a timer waits for its next attempt", tenant, "timers", "remind")


def timer_hangs(tenant: Tenant) -> Row:
    tenant.apply("policy", "slow", channel="ops", when=["too-long"], longer_than="2s")
    tenant.add(remind={"shell": FOR_EVER, "timers": {}})
    tenant.rota("timer", "set", "remind", "k", "--in", "1s")
    return row("a timer's run hangs", tenant, "too-long", "remind")


def catch_up_stuck(tenant: Tenant) -> Row:
    tenant.add(fetch={"shell": "true", "serial": True}, convert={"shell": "true", "after": "fetch"})
    window = json.loads(tenant.rota("window", "add", "convert", "--for", "1h", "--catch-up", "-o", "json"))["id"]
    # Both runs stop at `convert`, and the second overwrites the data of the first.
    for count in 1, 2:
        tenant.start("fetch")
        eventually(lambda: tenant.states("fetch") == ["succeeded"] * count, what="fetch has ended")
    tenant.rota("window", "rm", window, "--yes")
    # The trouble must be listed and told although the chain is busy now and then.
    tenant.rota("job", "set", "fetch", "schedule=@every 4s")
    return row("a window cannot catch up", tenant, "overdue", "convert")


def acknowledged(tenant: Tenant) -> Row:
    fails(tenant)
    eventually(tenant.told, what="the failure is told")
    tenant.rota("incident", "ack", "load")
    assert "admin" in tenant.rota("status").partition("NEEDS ATTENTION")[2]
    return row("a failure is acknowledged, and status says by whom", tenant, "failed", "load")


def two_troubles(tenant: Tenant) -> Row:
    fails(tenant)
    eventually(lambda: tenant.states("load") == ["failed"])
    tenant.add(load={"shell": "exit 3", "where": NOWHERE})
    tenant.start("load")
    eventually(lambda: len(tenant.told()) == 2, what="both are told")
    assert "1 needs attention" in tenant.rota("status")
    return row("a job that has failed has no node either, and counts once", tenant, "no-node", "load")


CASES = [
    declaration_refused, timer_retried, timer_hangs, catch_up_stuck,
    no_workers, start_without_worker, fails, times_out, part_fails, bad_count("count_is_fraction", "echo ::set count=3.0"),
    bad_count("count_is_huge", "echo ::set count=20000"), bad_count("count_is_missing", "true"), full_pool, start_without_node,
    due_without_node, follower_without_node, always_replaced, held_up, before_never_ran, before_never_ends, cut_by_pause, approval_waits,
    too_long, channel_refuses, first_channel_refuses, ping_missing, acknowledged, two_troubles,
]


@pytest.mark.slow
def test_jobs() -> None:
    with first_tenant(Cluster()) as default:
        cluster = default.cluster
        cluster.restart("m1", "--compat", "ping")
        hold(*[case(Tenant(cluster, default.webhook, case.__name__.replace("_", "-"))) for case in CASES])
        status = default.rota("status")
        assert "all is well" not in status and "rota status --tenant fails" in status, "an admin learns of other tenants' troubles"


def test_lost_runs() -> None:
    with first_tenant(Cluster()) as tenant:
        # One attempt hangs until its runner is killed, one of the others fails, and the third goes well.
        mended = {"lost_first": f"1) {FOR_EVER};; 2) exit 3;;", "lost_second": f"1) exit 3;; 2) {FOR_EVER};;"}
        for job, attempts in mended.items():
            tenant.add(**{job: {"shell": f"case $ROTA_ATTEMPT in {attempts} esac", "retries": 1, "node_loss": "retry(1)"}})
            tenant.start(job)
        eventually(lambda: tenant.states("lost_first") + tenant.states("lost_second") == ["running", "failed", "running"])
        running(tenant, "once", {"shell": FOR_EVER})
        os.kill(int((tenant.cluster.folder / "n1/runner/pid").read_text()), signal.SIGKILL)
        for job, states in ("lost_first", ["lost", "failed", "succeeded"]), ("lost_second", ["failed", "lost", "succeeded"]):
            eventually(lambda: tenant.states(job) == states, what=f"{job} is {states}")
        # The courier reads ends in their order, so it has seen all of those when it tells of this one.
        hold(row("a run is lost with its runner", tenant, "lost", "once"), fails(tenant))
        assert sorted(tenant.told()) == [("failed", "load"), ("lost", "once")], tenant.told()
        assert sorted(item["job"] for item in Look(tenant.cluster).items) == ["load", "once"]

        running(tenant, "careful", {"shell": FOR_EVER, "node_loss": "retry(5)"})
        # So that the next loss is the only one.
        tenant.rota("job", "rm", "once", "--yes")
        accept = [PROGRAMS / "rota-master", "store", "accept", "--store-file", tenant.cluster.folder / "store.url", "--yes"]
        subprocess.run(accept, check=True, stdout=subprocess.DEVNULL)
        hold(row("a run is lost with the store's tail, and has no next attempt", tenant, "lost", "careful"))


def test_drained_approval() -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        running(tenant, "gate", {"approval": {}})
        host = tenant.runs("gate")[0]["node"]
        eventually(tenant.told, what="the first question")
        # The other node asks anew, under another run.
        tenant.webhook.alerts.clear()
        tenant.rota("node", "drain", host, "--deadline", "2s", "--yes")
        eventually(lambda: sorted(tenant.states("gate")) == ["returned", "running"], what="another node asks")
        hold(row("a node is drained while an approval waits there", tenant, "approval", "gate"))


def test_idle() -> None:
    with first_tenant(Cluster()) as tenant:
        began = time.monotonic()
        first = scrape(tenant.cluster, "n1")["rota_courier_wakes_total"]
        eventually(lambda: time.sleep(1) or scrape(tenant.cluster, "n1")["rota_courier_wakes_total"] >= first + 20, 120, "twenty wakes")
        wakes = scrape(tenant.cluster, "n1")["rota_courier_wakes_total"] - first
        # A slow machine only makes them rarer.
        assert wakes < time.monotonic() - began, wakes


def test_failure_without_event() -> None:
    """As after an upgrade or a restore; the job is on the patrol's second page, and its newest run is a part that has gone well."""
    with first_tenant(Cluster()) as tenant:
        tenant.add(**{f"idle{number}": {"shell": "true"} for number in range(450)})
        tenant.apply("pool", "one", limit=1)
        tenant.add(thumbs={"shards": 2, "pool": "one", "shell": f"! mkdir {tenant.cluster.folder}/first"})
        tenant.start("thumbs")
        eventually(lambda: tenant.states("thumbs") == ["failed", "succeeded"] and tenant.told(), what="the failure is told")
        tenant.cluster.testnet("kill", "n1")
        change_store(tenant.cluster, "DELETE FROM ledger WHERE key LIKE 'local/incident/%' OR key LIKE 'local/outbox/%'")
        tenant.webhook.alerts.clear()
        tenant.cluster.testnet("start", "n1")
        hold(row("a part has failed, and no event says so", tenant, "failed", "thumbs"))
        assert "failed, exit 1 at" in tenant.rota("status")


def test_dead_node() -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        tenant.cluster.testnet("kill", "n1")
        hold(row("a node dies", tenant, "node-down", "n1"))


def test_no_node_alive() -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.cluster.testnet("kill", "n1")
        # The node itself is counted too.
        listed = Trouble("node-down", "no node is alive")
        hold(Row("all nodes are dead", tenant, listed, Trouble("node-down", "all nodes"), count=2))


def test_node_with_a_broken_host_rule() -> None:
    with first_tenant(Cluster()) as tenant:
        other = Tenant(tenant.cluster, tenant.webhook, "other")
        rule = tenant.cluster.folder / "host.rule"
        rule.write_text("tenant lab user no-such-user\n")
        tenant.cluster.restart("n1", "--host-rule", str(rule))
        hold(row("a check of the doctor fails", tenant, "check-failed", "n1"))
        assert "useradd no-such-user" in tenant.rota("status")
        assert "a check fails" in other.rota("status") and "no-such-user" not in other.rota("status")
        rule.write_text("")
        eventually(lambda: "all is well" in tenant.rota("status"))


def test_refused_webhook() -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.apply("secret", "key", value="the right secret")
        tenant.add(deploy={"shell": "true", "hook": {"verify": "token", "secret": "key", "only": {"/ref": "the main"}}})

        def deliver(member: str, secret: str, body: str) -> int:
            url = f"{tenant.cluster.url_of(member)}/hooks/default/deploy"
            return requests.post(url, data=body, headers={"Authorization": f"Bearer {secret}"}).status_code

        assert deliver("n1", "the right secret", "payload=%7B%22ref%22%3A%22the+main%22%7D") == 202
        assert [deliver(member, "a guess", "{}") for member in ["m1", "n1"] * 2] == [401] * 4
        eventually(lambda: "could not be verified (4)" in tenant.rota("why", "deploy"))
        assert deliver("n1", "the right secret", "no JSON") == 415
        hold(row("a genuine delivery is kept as a failed timer", tenant, "timers", "deploy"))
        assert len(Look(tenant.cluster).items) == 1
        tenant.rota("timer", "cancel", "deploy", "--state", "failed", "--yes")
        eventually(lambda: "all is well" in tenant.rota("status"))
        assert deliver("n1", "the right secret", "x" * (2**20 + 1)) == 413
        hold(row("a genuine delivery is refused", tenant, "refused", "deploy"))
        tenant.rota("incident", "ack", "deploy")
        eventually(lambda: "all is well" in tenant.rota("status"))
        assert "could not be verified (4)" in tenant.rota("why", "deploy")


def test_silent_runner() -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        runner = int((tenant.cluster.folder / "n1/runner/pid").read_text())
        os.kill(runner, signal.SIGSTOP)
        try:
            hold(row("a node's runner hangs", tenant, "runner-silent", "n1"))
            assert "its runner does not respond" in tenant.rota("doctor", codes=ANY_EXIT)
            jobs = [f"job{number}" for number in range(8)]
            tenant.add(**{job: {"shell": "true"} for job in jobs})
            for job in jobs:
                tenant.start(job)
            eventually(lambda: all(tenant.states(job) == ["succeeded"] for job in jobs), what="the other node takes every run")
        finally:
            os.kill(runner, signal.SIGCONT)
        eventually(lambda: "all is well" in tenant.rota("status"), what="all is well with the runner back")


def test_late_ends() -> None:
    with first_tenant(Cluster()) as tenant:
        change_store(tenant.cluster, "CREATE TRIGGER no_ends BEFORE UPDATE OF state ON run BEGIN SELECT RAISE(ABORT, 'no ends'); END")
        running(tenant, "load", {"shell": "true"})
        hold(row("a node cannot record its ends", tenant, "ends-late", "n1"))
        assert scrape(tenant.cluster, "n1")["rota_ends_late"] == 1
        change_store(tenant.cluster, "DROP TRIGGER no_ends")
        eventually(lambda: scrape(tenant.cluster, "n1")["rota_ends_late"] == 0, what="the end is recorded")


def test_cut_off_node() -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        refuse = "ON session WHEN NEW.node = 'n2' BEGIN SELECT RAISE(ABORT, 'no session'); END"
        for verb in "INSERT", "UPDATE":
            change_store(tenant.cluster, f"CREATE TRIGGER no_{verb} BEFORE {verb} {refuse}")
        hold(row("the store renews the sessions of all nodes but one", tenant, "session-lost", "n2"))


def without_store(case: str, tenant: Tenant) -> None:
    hold(Row(case, tenant, "the list is in the store: `rota status` fails, and `rota_store_up` is 0", Trouble("store-trouble", "store")))
    for member in "m1", "n1":
        samples = scrape(tenant.cluster, member)
        assert samples["rota_store_up"] == 0 and not any(name.startswith("rota_troubles") for name in samples), samples
    assert "all is well" not in tenant.rota("status", codes=tuple(range(1, 10)))


def test_dead_store() -> None:
    with first_tenant(Cluster("postgres")) as tenant:
        tenant.cluster.testnet("kill", "store")
        without_store("PostgreSQL is down", tenant)


def test_hanging_store() -> None:
    with first_tenant(Cluster("postgres", store_delay="0ms")) as tenant:
        relay = int((tenant.cluster.folder / "relay/pid").read_text())
        os.kill(relay, signal.SIGSTOP)
        try:
            without_store("PostgreSQL hangs", tenant)
        finally:
            os.kill(relay, signal.SIGCONT)
