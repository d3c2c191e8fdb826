"""`rota why`, the status, the console and the alert give the same cause for work that does not start."""

import contextlib
import itertools
import json
import re
import resource
import subprocess
import threading
import time
import uuid
from collections.abc import Iterator
from datetime import datetime

import pytest
import requests
from playwright.sync_api import Browser

from harness.browser import Tab
from harness.cluster import FIXTURES, STORES, Cluster, eventually
from harness.troubles import ANY_EXIT, first_tenant
from harness.watched import Document, Tenant

FOR_EVER = "sleep 900"
GUESSES = ["for no known reason", "waiting for a node to claim it", "would run on", "firewall"]


@pytest.fixture(autouse=True)
def short_graces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "missing-node=3s,overdue-work=6s,failing-activity=2s,self-check=1s")


def output(tenant: Tenant, *words: str) -> str:
    return " ".join(tenant.rota(*words, codes=ANY_EXIT).split())


def alerts(tenant: Tenant, subject: str) -> list[Document]:
    return [alert for alert in tenant.webhook.alerts if alert["tenant"] == tenant.name and alert["subject"] == subject]


def await_cause(cause: str, **places: object) -> None:
    """Waits until the text of every place, which a function returns, has `cause` and no guess."""
    texts: dict[str, str] = {}

    def agree() -> bool:
        texts.update({name: read() for name, read in places.items() if callable(read)})
        return all(cause in text for text in texts.values()) or bool(time.sleep(0.5))

    try:
        eventually(agree, 120, f"all say {cause!r}")
    finally:
        print(json.dumps(texts, indent=1, ensure_ascii=False))
    assert not [(name, guess) for name, text in texts.items() for guess in GUESSES if guess in text]


def all_say(browser: Browser, tenant: Tenant, job: str, cause: str) -> None:
    await_cause(
        cause,
        why=lambda: output(tenant, "why", job),
        status=lambda: json.dumps([item for item in json.loads(output(tenant, "status", "--json"))["attention"] if item["job"] == job]),
        alert=lambda: json.dumps(alerts(tenant, job)),
    )
    with Tab(browser, tenant.cluster) as tab:
        tab.open(f"job/{job}?tenant={tenant.name}")
        tab.sees(cause, ".troubles.own")


def keep_running(tenant: Tenant, job: str, **spec: object) -> None:
    tenant.add(**{job: {"shell": FOR_EVER} | spec})
    tenant.start(job)
    eventually(lambda: "running" in tenant.states(job), what=f"{job} runs")


@pytest.mark.parametrize("store", [STORES[0], *(pytest.param(store, marks=pytest.mark.full) for store in STORES[1:])])
def test_a_backlog_changes_no_answer_about_other_jobs(browser: Browser, store: str) -> None:
    with first_tenant(Cluster(store)) as tenant:
        tenant.add(history={"schedule": "0 * * * *", "shell": FOR_EVER})
        tenant.rota("job", "backfill", "history", "--from", "2020-01-01", "--to", "2021-02-19", "--limit", "10000", "--yes")
        tenant.apply("pool", "db", limit=1)
        keep_running(tenant, "hog", pool="db")
        tenant.rota("job", "rm", "hog", "--yes")
        tenant.add(report={"pool": "db", "shell": "true"}, train={"where": {"tags": {"gpu": "yes"}}, "shell": "true"})
        tenant.start("report")
        tenant.start("train")
        all_say(browser, tenant, "report", "for a free slot in the pool db")
        all_say(browser, tenant, "train", "gpu")
        assert "of hog has held one" in output(tenant, "why", "report")
        (pool,) = tenant.cluster.all("pools")
        assert (pool["status"]["running"], pool["status"]["waiting"]) == (1, 1)
        (start,) = tenant.cluster.ask("GET", "triggers", job="report")["items"]
        tenant.rota("run", "kill", str(start["id"]), "--yes")
        assert not tenant.cluster.ask("GET", "triggers", job="report")["items"]
        tenant.rota("policy", "set", "ops", "late_by=15m")
        tenant.add(often={"schedule": "@every 15s", "pool": "db", "shell": "true"})
        all_say(browser, tenant, "often", "the pool db")


def test_a_full_node_says_who_holds_its_slots(browser: Browser) -> None:
    with first_tenant(Cluster()) as shop:
        shop.cluster.restart("n1", "--slots", 2)
        bank = Tenant(shop.cluster, shop.webhook, "bank")
        keep_running(shop, "export", shards=2)
        eventually(lambda: shop.states("export") == ["running"] * 2)
        for tenant in shop, bank:
            tenant.add(tick={"shell": "true"})
            tenant.start("tick")
        all_say(browser, shop, "tick", "held by export: 2")
        all_say(browser, bank, "tick", "held by other tenants: 2")
        assert "export" not in output(bank, "why", "tick") + output(bank, "status")


def test_a_busy_worker(browser: Browser) -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.add(bill={"worker": {"app": "billing", "handler": "bill"}})
        headers = {"Authorization": f"Bearer {tenant.cluster.worker_token('billing')}"}
        poll = {"app": "billing", "worker": "web1/1/a", "handlers": ["bill"], "free": 0, "wait_ms": 100}

        def is_known() -> bool:
            return requests.post(f"{tenant.cluster.url_of('n1')}/v1/work:poll", json=poll, headers=headers).ok

        eventually(is_known)
        tenant.start("bill")
        is_done = threading.Event()
        threading.Thread(target=lambda: eventually(lambda: is_done.is_set() or not is_known(), 300), daemon=True).start()
        all_say(browser, tenant, "bill", "that has the handler bill and a free slot")
        is_done.set()


def test_a_hanging_run_is_killed_from_its_banner(browser: Browser) -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.add(sync={"schedule": "@every 1s", "shell": FOR_EVER})
        run = eventually(lambda: tenant.runs("sync"))[0]["id"]
        await_cause(f"run kill {run}", why=lambda: output(tenant, "why", "sync"), status=lambda: output(tenant, "status"))
        assert output(tenant, "why", "sync").startswith("problem")
        eventually(lambda: not re.search("overlap=queue|backfill", output(tenant, "why", "sync")), what="the kill is the only advice")
        with Tab(browser, tenant.cluster) as tab:
            tab.open("job/sync")
            tab.press("Kill", within=tab.page.locator(".troubles.own"))
            tab.press("Kill")
            eventually(lambda: tenant.states("sync")[0] == "killed")


def test_a_silent_failure_is_shown_first_and_closed_by_a_mark() -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.add(check={"schedule": "0 2 29 2 *", "shell": "test -d /no/such/folder"})
        tenant.start("check")
        eventually(lambda: alerts(tenant, "check"))
        (run,) = tenant.runs("check")
        why = output(tenant, "why", "check")
        assert why.startswith("problem") and '"test -d /no/such/folder" printed nothing on n1' in why, why
        tenant.rota("run", "logs", run["id"])
        assert "printed nothing on n1" in tenant.cluster.notes
        tenant.rota("run", "mark", run["id"], "skipped", "--reason", "not needed")
        eventually(lambda: len(alerts(tenant, "check")) == 2)
        texts = tenant.rota("message", "list")
        assert "CLOSED" in texts and "RECOVERED" not in texts, texts


def test_what_was_given_up_or_never_came_is_listed_and_alerted(browser: Browser) -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        tenant.cluster.restart("m1", "--compat", "ping")
        tenant.add(
            disk={"shell": "echo disk check failed", "mailto": "ops@example.com"},
            nas={"ping": {"period": "1s", "grace": "1s", "uuid": str(uuid.uuid4())}},
        )
        tenant.start("disk")
        all_say(browser, tenant, "disk", "could not be mailed to ops@example.com")
        all_say(browser, tenant, "nas", "has never been pinged")
        for node in "n1", "n2":
            tenant.rota("node", "drain", node, "--yes")
        await_cause("drained", status=lambda: output(tenant, "status"), alert=lambda: json.dumps(tenant.webhook.alerts))


def test_a_mail_outlives_its_node(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = Cluster()
    monkeypatch.setenv("PATH", str(cluster.folder), prepend=":")
    monkeypatch.setenv("ROTA_TEST_FAULTS", str(cluster.folder))
    with cluster:
        mailer, spool, fault = (cluster.folder / name for name in ("sendmail", "spool", "run(_:).hang"))
        mailer.write_text(f"#!/bin/sh\ncat >>{spool}\n")
        mailer.chmod(0o755)
        cluster.add({"disk": {"shell": "echo disk check failed", "mailto": "root"}})
        fault.touch()
        cluster.ask("POST", "jobs/disk/runs")
        eventually(lambda: list(cluster.all("runs", state="succeeded")))
        cluster.testnet("kill", "n1")
        assert not spool.exists()
        fault.unlink()
        cluster.testnet("start", "n1")
        eventually(lambda: list(cluster.all("messages", state="sent")), 60)
        assert spool.read_text().count("To: root") == 1


@contextlib.contextmanager
def clock_ahead(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Runs the members with a clock that is a day ahead, and afterwards with the right one."""
    library = cluster.folder / "clock.so"
    subprocess.run(["gcc", "-shared", "-fPIC", FIXTURES / "old-clock.c", "-o", library], check=True)

    def restart() -> None:
        for action in "kill", "start":
            for member in "m1", "n1":
                cluster.testnet(action, member)

    with monkeypatch.context() as patch:
        patch.setenv("LD_PRELOAD", str(library))
        patch.setenv("OLD_CLOCK_OFFSET", "86400")
        restart()
    yield
    restart()


def test_times_that_a_wrong_clock_has_skipped_are_reopened(monkeypatch: pytest.MonkeyPatch) -> None:
    with first_tenant(Cluster()) as tenant:
        effects = tenant.cluster.folder / "effects"

        def times() -> list[int]:
            return [int(line) for line in effects.read_text().split()] if effects.exists() else []

        tenant.add(tick={"schedule": "*/2 * * * * *", "shell": f'date -d "$ROTA_SCHEDULED_AT" +%s >> {effects}'})
        eventually(times)
        with clock_ahead(tenant.cluster, monkeypatch):
            eventually(lambda: max(times()) > time.time() + 80000)
            tenant.apply("calendar", "holidays", include=["2001-01-01"])
        tenant.add(workday={"schedule": "*/2 * * * * *", "calendar": {"except": ["holidays"]}, "shell": "true"})
        timeouts = itertools.count(1)
        await_cause(
            "because a clock was ahead",
            why=lambda: output(tenant, "why", "tick"),
            status=lambda: output(tenant, "status"),
            edit=lambda: output(tenant, "job", "set", "tick", f"timeout={next(timeouts)}m") + tenant.cluster.notes,
            alert=lambda: json.dumps(alerts(tenant, "schedules")),
        )
        assert "job reopen" in output(tenant, "status")
        listed = " ".join(re.findall(r"\S+ tick ", output(tenant, "status").partition("NEXT")[2]))
        upcoming = output(tenant, "job", "next", "tick", "--json") + listed
        promised = [datetime.fromisoformat(text).timestamp() for text in re.findall(r"\d{4}-\S{14}Z", upcoming)]
        assert promised and min(promised) > time.time() + 80000, upcoming
        tenant.start("tick")
        eventually(lambda: times()[-1] < time.time() + 1, what="a manual run amid the skipped times")
        count = len(times())
        tenant.rota("job", "reopen", "*")
        eventually(lambda: len(times()) >= count + 2, what="the job runs again")
        scheduled = times()[: count - 1] + times()[count:]
        assert len(set(scheduled)) == len(scheduled), "no time has run twice"
        eventually(lambda: "succeeded" in tenant.states("workday"), what="the calendar that was made then applies")
        last = tenant.cluster.ask("GET", "jobs/tick")["status"]["last"]
        assert datetime.fromisoformat(last["claimed"]).timestamp() <= time.time(), "the last run is the last by the right clock"
        eventually(lambda: "clock was ahead" not in output(tenant, "status"))


def psql(cluster: Cluster, *words: str, user: str = "rota") -> list[str]:
    return ["psql", "-qXAt", *words, (cluster.folder / "store.url").read_text().strip().replace("//rota:", f"//{user}:")]


@pytest.mark.full
def test_the_holder_of_a_lock_is_named_until_it_lets_go() -> None:
    with first_tenant(Cluster("postgres")) as tenant:
        cluster = tenant.cluster
        password = (cluster.folder / "store/password").read_text().strip()
        subprocess.run(psql(cluster, "-c", f"CREATE ROLE dba LOGIN SUPERUSER PASSWORD '{password}'"), check=True)
        tenant.add(tick={"schedule": "@every 1s", "overlap": "allow", "shell": "true"})
        eventually(lambda: tenant.runs("tick"))
        with subprocess.Popen(psql(cluster, user="dba"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
            assert holder.stdin and holder.stdout
            print("BEGIN; SELECT pg_backend_pid() FROM rota.cursor LIMIT 1 FOR UPDATE;", file=holder.stdin, flush=True)
            await_cause(
                f"process {holder.stdout.readline().strip()}",
                why=lambda: output(tenant, "why", "tick"),
                status=lambda: output(tenant, "status"),
                alert=lambda: json.dumps(tenant.webhook.alerts),
            )
            assert not [alert for alert in tenant.webhook.alerts if alert["recovered"]]
        await_cause("all is well", status=lambda: output(tenant, "status"))


@pytest.mark.full
def test_a_missing_standby_is_named() -> None:
    with first_tenant(Cluster("postgres")) as tenant:
        tenant.add(tick={"schedule": "@every 1s", "shell": "true"})
        eventually(lambda: tenant.runs("tick"))
        for value in "'gone'", "DEFAULT":
            statements = ["-c", f"ALTER SYSTEM SET synchronous_standby_names={value}", "-c", "SELECT pg_reload_conf()"]
            subprocess.run(psql(tenant.cluster, *statements), check=True)
            if value != "DEFAULT":
                await_cause("synchronous standby", alert=lambda: json.dumps(tenant.webhook.alerts))
        assert "pg_terminate_backend" not in json.dumps(tenant.webhook.alerts)


@pytest.mark.full
def test_a_node_without_descriptors_blames_no_other() -> None:
    with first_tenant(Cluster(nodes=2)) as tenant:
        pid = tenant.cluster.pid_of("n2")
        limits = resource.prlimit(pid, resource.RLIMIT_NOFILE)
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        await_cause("cannot open files", status=lambda: output(tenant, "status"), alert=lambda: json.dumps(alerts(tenant, "n2")))
        assert not alerts(tenant, "m1") and "tzdata" not in output(tenant, "status")
        resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)
