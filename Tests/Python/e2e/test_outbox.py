"""What an application commits takes effect exactly once, and what it rolls back never does. Judged by its own tables and servers."""

import contextlib
import json
import os
import random
import re
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import pytest
import sqlalchemy
from sqlalchemy.orm import Session

from harness import library_builds
from harness.cluster import ROOT, Cluster, command_of, eventually
from harness.shop import Shop, counts
from harness.shop_database import KINDS, ShopDatabase, connect, execute, shop_database

sys.path.insert(0, str(ROOT / "clients/python"))
from rota_worker import AlreadyDone, Failed, FakeCluster, Jobs, Later, NewTimer, Run, TimerResult, Timers, Worker  # noqa: E402
from harness.shop_application import TABLES, rolls_back  # noqa: E402

ODD_TEXT = "订单 😀 '; -- \\ %s ? :name"


def trouble_of(cluster: Cluster, job: str) -> str:
    """What `rota status` says about the job, with the line below it; empty if it is not listed."""
    return "".join(re.findall(rf"! {job} .*\n.*", cluster.rota("status", codes=range(9))))


def check_transactions(database: ShopDatabase, shop: Shop, cluster: Cluster) -> None:
    timers = Timers("shop/call")
    with contextlib.closing(connect(database.url)) as slow, contextlib.closing(connect(database.url)) as quick:
        timers.within(quick).add(key="rolled-back")
        quick.rollback()
        # SQLite has only one writer.
        if database.kind != "sqlite":
            timers.within(slow).add(key="late")
        outbox = timers.within(quick)
        outbox.add({"text": ODD_TEXT}, key="odd")
        outbox.add("x" * 65_000, key="large")
        outbox.add(key="dated", when=datetime(2100, 1, 2, 3, tzinfo=timezone(timedelta(hours=2))))
        outbox.add(key="cancelled", when=3600)
        outbox.cancel("cancelled")
        outbox.cancel("reset")
        outbox.add(key="reset", when=3600)
        outbox.add_all(NewTimer(number, key="debounced", when=0 if number == 49 else 3600, replace=True) for number in range(50))
        quick.commit()
        eventually(lambda: not database.query("SELECT 1 FROM rota_outbox"), what="an open transaction holds up no other row")
        if database.kind == "sqlite":
            timers.within(slow).add(key="late")
        slow.commit()
    database.query("INSERT INTO rota_outbox (job, payload) VALUES ('shop/call', '\"no key\"')")
    eventually(lambda: len(shop.calls) >= 5, what="the committed timers have run")
    bodies = {key: json.loads(body or b"null") for _, key, body in shop.calls}
    named = {"odd": {"text": ODD_TEXT}, "large": "x" * 65_000, "debounced": 49, "late": None}
    assert {key: bodies.pop(key) for key in named} == named and list(bodies.values()) == ["no key"]
    assert cluster.ask("GET", "jobs/shop%2Fcall/timers/dated")["due"] == "2100-01-02T01:00:00Z"
    assert cluster.ask("GET", "jobs/shop%2Fcall/timers/cancelled")["state"] == "cancelled"
    assert cluster.ask("GET", "jobs/shop%2Fcall/timers/reset")["state"] == "waiting"


def check_refusals(database: ShopDatabase, shop: Shop, cluster: Cluster) -> None:
    rows = [("shop/call", "k", "set", "{broken"), ("shop/call", "k", "replace", "2"), ("shop/call", "K", "set", "3")]
    rows += [("shop/undeclared", "early", "set", "4"), ("bank/call", "foreign", "set", "5")]
    # These must be tried again together, or the timer would start between them.
    rows += [("shop/undeclared", "undone", "set", "6"), ("shop/undeclared", "undone", "cancel", "7")]
    database.query("INSERT INTO rota_outbox (job, timer_key, op, payload) VALUES " + ", ".join(map(repr, rows)))
    eventually(lambda: "The column payload must hold JSON" in trouble_of(cluster, "shop/outbox"), what="the refused row is listed")
    left = database.query("SELECT payload, error FROM rota_outbox ORDER BY id")
    assert [(payload, bool(error)) for payload, error in left] == [("{broken", True), ("2", False), *((number, True) for number in "4567")]
    assert [key for _, key, _ in shop.calls[5:]] == ["K"]
    eventually(lambda: not database.query("SELECT 1 FROM rota_outbox WHERE sent IS NOT NULL"), what="a refused row is not in doubt")

    cluster.add({"shop/undeclared": shop.job})
    database.query("DELETE FROM rota_outbox WHERE payload IN ('{broken', '5')")
    eventually(lambda: not trouble_of(cluster, "shop/outbox") and len(shop.calls) >= 8, what="the rows that waited have gone on")
    assert sorted(body for _, _, body in shop.calls[5:]) == [b"2", b"3", b"4"]


@contextlib.contextmanager
def connections(database: ShopDatabase, autocommit: bool) -> Iterator[list[Any]]:
    """One of DB-API, and a Session of SQLAlchemy."""
    url = database.url.replace("postgresql:", "postgresql+psycopg:").replace("mysql:", "mysql+pymysql:")
    engine = sqlalchemy.create_engine(url, poolclass=sqlalchemy.NullPool, **({"isolation_level": "AUTOCOMMIT"} if autocommit else {}))
    with contextlib.closing(engine.raw_connection()) as plain, Session(engine) as session:
        yield [plain.dbapi_connection, session]


def check_once(database: ShopDatabase) -> None:
    def attempt(work: str) -> Run:
        offer = {"run": "r", "job": "j", "instant": "i", "attempt": 1, "fence": 1, "key": "k", "shard": "1/1"}
        return Run(offer | {"guard": {"job": "j", "instant": work}})

    with connections(database, autocommit=True) as both:
        for connection in both:
            with pytest.raises(RuntimeError, match="needs a transaction"):
                attempt("alone").once(connection)
    with connections(database, autocommit=False) as both:
        for work, connection in zip("ab", both):
            for end in connection.rollback, connection.commit:
                attempt(work).once(connection)
                Timers("shop/call").within(connection).add(key=f"next-{work}", when=3600)
                end()
            with pytest.raises(AlreadyDone):
                attempt(work).once(connection)
            connection.rollback()
    assert database.query("SELECT instant FROM rota_guard ORDER BY 1") == [("a",), ("b",)]


def check_stand_in(database: ShopDatabase) -> None:
    with contextlib.closing(connect(database.url)) as own, FakeCluster(outbox=own) as rota:
        Timers("mail").within(own).add(key="rolled-back")
        assert Timers("mail").get("rolled-back") is None
        own.rollback()
        assert not rota.timers()
        database.query("INSERT INTO rota_outbox (job, timer_key) VALUES ('mail', 'committed')")
        assert [timer.key for timer in rota.timers()] == ["committed"]
        database.query("INSERT INTO rota_outbox (job, timer_key, op) VALUES ('mail', 'committed', 'cancel'), ('mail', 'committed', 'set')")
        assert [timer.state for timer in rota.timers()] == ["waiting"]
    database.query("DELETE FROM rota_outbox")


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
def test_rows_become_timers(kind: str) -> None:
    shop = Shop()
    with Cluster() as cluster, shop_database(kind) as database:
        cluster.add({"shop/call": shop.job, "bank/call": shop.job})
        check_stand_in(database)
        database.drain(cluster)
        check_transactions(database, shop, cluster)
        check_refusals(database, shop, cluster)
        check_once(database)
        eventually(lambda: {"next-a", "next-b"} <= {timer["key"] for timer in cluster.all("jobs/shop%2Fcall/timers")})
        assert len(shop.calls) == 8


@pytest.mark.slow
def test_an_outbox_that_is_not_drained_is_listed() -> None:
    with Cluster() as cluster, shop_database("mariadb") as dead, shop_database("sqlite") as paused, shop_database("postgresql") as locked:
        for name, database in ("dead", dead), ("paused", paused), ("locked", locked):
            database.drain(cluster, name)
        dead.kill()
        cluster.rota("job", "pause", "paused")
        with contextlib.closing(connect(locked.url)) as holder:
            execute(holder, "LOCK TABLE rota_outbox")
            for job, words in ("dead", "failed"), ("paused", "outbox"), ("locked", "timed-out"):
                eventually(lambda: words in trouble_of(cluster, job), seconds=180, what=f"{job} is listed")
        dead.start()
        cluster.rota("job", "resume", "paused")
        eventually(lambda: "all is well" in cluster.rota("status"), seconds=180, what="all are drained again")


@pytest.mark.slow
def test_a_row_that_outlives_its_timer_does_not_run_again() -> None:
    shop = Shop()
    with Cluster() as cluster, shop_database("sqlite") as database:
        cluster.add({"shop/call": shop.job | {"timers": {"keep": "1m"}}})
        database.query("CREATE TRIGGER stay BEFORE DELETE ON rota_outbox BEGIN SELECT RAISE(FAIL, 'as if the drain had died'); END")
        database.query("INSERT INTO rota_outbox (job, timer_key) VALUES ('shop/call', 'k')")
        database.drain(cluster)
        eventually(lambda: counts(cluster, "shop%2Fcall") == {"done": 1})
        cluster.rota("job", "pause", "shop/outbox")
        eventually(lambda: not counts(cluster, "shop%2Fcall"), seconds=240, what="the timer is forgotten")
        database.query("DROP TRIGGER stay")
        cluster.rota("job", "resume", "shop/outbox")
        eventually(lambda: "timers.keep" in trouble_of(cluster, "shop/outbox"), what="the row is listed")
        assert len(shop.calls) == 1
        database.query("UPDATE rota_outbox SET sent = NULL")
        eventually(lambda: len(shop.calls) == 2, what="it is sent on request")


def test_a_row_is_marked_before_it_is_sent() -> None:
    shop = Shop()
    with Cluster() as cluster, shop_database("sqlite") as database:
        cluster.add({"shop/call": shop.job})
        database.query("CREATE TRIGGER stay BEFORE DELETE ON rota_outbox BEGIN SELECT RAISE(FAIL, 'as if the drain had died'); END")
        database.query("INSERT INTO rota_outbox (job, timer_key, sent) VALUES ('shop/call', 'old', '2001-01-01T00:00:00Z')")
        database.query("INSERT INTO rota_outbox (job, timer_key) VALUES ('shop/call', 'new')")
        database.drain(cluster)
        eventually(lambda: shop.calls and database.query("SELECT 1 FROM rota_outbox WHERE error LIKE '%timers.keep%'"))
        assert database.query("SELECT timer_key FROM rota_outbox WHERE sent IS NOT NULL ORDER BY id") == [("old",), ("new",)]
        assert [timer["key"] for timer in cluster.all("jobs/shop%2Fcall/timers")] == ["new"]
        cluster.rota("job", "rm", "shop/outbox", "--yes")
        assert "nothing will drain" in cluster.notes


def test_a_timer_hands_work_over_and_its_result_back() -> None:
    with Cluster() as cluster, shop_database("sqlite") as database:
        url, token = cluster.url_of("n1"), cluster.worker_token("shop")
        worker, timers = Worker("shop", url=url, token=token), Timers("export", url, token)
        seen: list[tuple[int, bool]] = []

        @worker.on("export", timers={}, retries=1, keep={"runs": 1})
        def export(run: Run) -> None:
            if run.payload is None:
                return
            seen.append((run.attempt, run.is_last_attempt))
            if run.attempt in (1, 2, 4):
                raise Later(0.01)
            if run.attempt == 3:
                raise RuntimeError("the only failure")
            run.progress(40, "pages")
            eventually(lambda: (timer := timers.get("k")) and timer.progress == (40, "pages"), what="the app's token reads the progress")
            run.set("rows", 12)

        @worker.on("charge", timers={}, retries={"limit": 1, "backoff": "100ms", "backoff_limit": "1h"})
        def charge(run: Run) -> None:
            # If these counted, the backoff would be an hour.
            if run.attempt <= 16:
                raise Later(0)
            with contextlib.closing(connect(database.url)) as connection, connection:
                run.once(connection)
            raise ConnectionError("the reply to the commit was lost")

        @worker.on("report", manual=True, retries=1)
        def report(run: Run) -> None:
            if run.attempt < 3:
                raise Later(0) if run.attempt == 1 else RuntimeError("the only failure")
            run.set("last", run.is_last_attempt)

        @worker.on("ship", manual=True, timers={}, retries=3)
        def ship(run: Run) -> None:
            with contextlib.closing(connect(database.url)) as connection, connection:
                run.once(connection)
            raise Later(0)

        with FakeCluster(worker) as rota, pytest.raises(Failed, match="catch AlreadyDone"):
            Timers("ship").add()
            rota.advance()
        with worker:
            eventually(lambda: list(cluster.all("jobs")))
            ships = Timers("ship", url, token)
            for end in ships.wait(ships.add().key, 120), Jobs(url, token).start("ship").wait(120):
                assert end.state == "failed" and "catch AlreadyDone" in str(end.reason), "postponed work is not called done"
            assert Jobs(url, token).start("report").wait(120).results == {"last": "True"}, "a run is postponed like a timer"
            charges = Timers("charge", url, token)
            charged = charges.wait(charges.add().key, 120)
            assert (charged.state, charged.attempts, charged.results_incomplete) == ("done", 18, True)
            assert [timers.add(1, key="k").result for _ in range(2)] == [TimerResult.SET, TimerResult.EXISTED]
            timer = timers.wait("k", 120)
            assert (timer.state, timer.results) == ("done", {"rows": "12"})
            assert seen == [(1, False), (2, False), (3, False), (4, True), (5, True)]
            many = timers.add_all(NewTimer(when=3600) for _ in range(1500))
            assert Counter(change.result for change in many) == {TimerResult.SET: 1500}
            results = [timers.try_cancel(key).result for key in (many[0].key, "k", "never-set")]
            assert results == [TimerResult.IN_TIME, TimerResult.TOO_LATE, TimerResult.UNKNOWN] and timers.get("other") is None
        cluster.testnet("kill", "n1")
        assert "rows=12" in cluster.rota("timer", "show", "export", "k"), "the result is in the timer, and not in the node's log"


def test_a_timer_needs_no_key() -> None:
    shop = Shop()
    with Cluster() as cluster:
        cluster.add({"call": shop.job})
        url, body = f"{cluster.url_of('n1')}/v1/jobs/call/timers:batch", {"items": [{"in": "0s"}, {"in": "0s"}]}
        first, repeated = (cluster.session.post(url, json=body, headers={"Idempotency-Key": "one"}).json()["items"] for _ in range(2))
        keys = [item["key"] for item in first]
        assert [(item["key"], item["result"], item["repeated"]) for item in repeated] == [(key, "kept", True) for key in keys]
        keys.append(json.loads(cluster.rota("timer", "set", "call", "--in", "0s", "-o", "json"))["key"])
        assert cluster.session.post(url, json={"items": [{"op": "cancel"}]}).status_code == 422
        eventually(lambda: counts(cluster, "call") == {"done": 3})
        assert sorted(key for _, key, _ in shop.calls) == sorted(set(keys))


class Processes:
    """The shop's web processes and workers."""

    def __init__(self, command: list[str], cluster: Cluster, database: ShopDatabase, orders: int, seconds: int) -> None:
        self.command, self.build = command, 1
        self.environment = os.environ | {"ROTA_URL": f"{cluster.url_of('n1')},{cluster.url_of('n2')}", "SHOP_DATABASE": database.url}
        self.environment |= {"ROTA_TOKEN": cluster.worker_token("shop")}
        self.arguments = {f"web{first}": ["web", first, 2, orders, orders // seconds // 2] for first in (1, 2)}
        self.arguments |= {"worker1": ["worker"], "worker2": ["worker"]}
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, name: str) -> None:
        command = [*self.command, *map(str, self.arguments[name])]
        self.running[name] = subprocess.Popen(command, env=self.environment | {"BUILD": str(self.build)}, stderr=subprocess.DEVNULL)

    def deploy(self) -> None:
        """Replaces the workers one after the other by those of the next build."""
        self.build += 1
        for name in "worker1", "worker2":
            old = self.running[name]
            self.start(name)
            old.terminate()
            old.wait(60)

    def kill(self, name: str) -> None:
        self.running[name].kill()
        self.running[name].wait()

    @property
    def are_all_orders_placed(self) -> bool:
        return all(self.running[name].poll() == 0 for name in ("web1", "web2"))


def kill_at_random(cluster: Cluster, database: ShopDatabase, shop: Processes, outage_seconds: int) -> Counter[str]:
    """Kills each part at least once, with five deploys between, and goes on until the orders are placed; returns how often."""
    chance, kills = random.Random(1), Counter[str]()
    while not kills or not shop.are_all_orders_placed:
        for name in chance.sample([*shop.arguments, "n1", "n2", "store", "database"], 8):
            time.sleep(chance.uniform(0.5, 2))
            kills[name] += 1
            if shop.build <= 5:
                shop.deploy()
            if name == "database":
                database.kill()
                database.start()
            elif name in shop.arguments:
                shop.kill(name)
                shop.start(name)
            else:
                cluster.testnet("kill", name)
                cluster.testnet("start", name)
        if kills["store"] == 1:
            for member in "n1", "n2", "m1":
                cluster.testnet("kill", member)
            time.sleep(outage_seconds)
            for member in "m1", "n1", "n2":
                cluster.testnet("start", member)
    # The store may have been killed last, and still be recovering.
    timers = f"{cluster.url}/v1/jobs/send-mail/timers"
    eventually(lambda: cluster.session.get(timers).status_code != 503, seconds=120, what="the store answers")
    return kills


@pytest.mark.slow
@pytest.mark.parametrize("variant", ["postgresql", "mariadb", "typescript", "go"])
def test_a_shop_whose_parts_are_killed(variant: str, is_full: bool, tmp_path: Path) -> None:
    """The shop in Python on two databases, and in two more languages on PostgreSQL."""
    kind, command = variant, command_of("shop_application")
    if build := {"typescript": library_builds.typescript, "go": library_builds.go}.get(variant):
        kind, command = "postgresql", build(tmp_path, "shop")
    orders, seconds, outage_seconds = (10_000, 160, 60) if is_full else (300, 15, 3)
    with Cluster("postgres", nodes=2) as cluster, shop_database(kind) as database, contextlib.ExitStack() as stack:
        for table in TABLES:
            database.query(f"CREATE TABLE {table}")
        database.drain(cluster)
        shop = Processes(command, cluster, database, orders, seconds)
        for name in shop.arguments:
            shop.start(name)
            stack.callback(shop.kill, name)
        kills = kill_at_random(cluster, database, shop, outage_seconds)

        def is_settled() -> bool:
            return not any(counts(cluster, job).keys() & {"waiting", "running"} for job in ("send-mail", "cancel-order"))

        eventually(lambda: not database.query("SELECT 1 FROM rota_outbox LIMIT 1"), seconds=300, what="the outbox is empty")
        eventually(is_settled, seconds=600, what="no attempt follows")
        states = dict(database.query("SELECT number, state FROM orders"))
        print(f"\n{len(states)} orders, {dict(Counter(states.values()))}, after the kills {dict(kills)}")
        assert sorted(states) == [number for number in range(1, orders + 1) if not rolls_back(number)]
        assert database.query("SELECT number FROM mails ORDER BY 1") == [(number,) for number in sorted(states)]
        assert database.query("SELECT number, state FROM endings ORDER BY 1") == sorted(states.items())
        assert set(states.values()) == {"paid", "cancelled"}
