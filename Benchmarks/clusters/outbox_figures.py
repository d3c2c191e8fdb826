"""Measures an outbox on each kind of database: the delay until a handler starts, the rows drained in a second, and the idle queries."""

import contextlib
import json
import queue
import random
import statistics
import sys
import time

from harness.cluster import ROOT, Cluster, eventually
from harness.shop_database import KINDS, ShopDatabase, connect, shop_database

sys.path.insert(0, str(ROOT / "clients/python"))
from rota_worker import NewTimer, Timers, Worker  # noqa: E402

ROWS = 100_000
IDLE_SECONDS = 20


def delays(cluster: Cluster, database: ShopDatabase) -> list[float]:
    """Milliseconds from a commit to its handler, for 100 commits at random moments."""
    worker, starts = Worker("shop", url=cluster.url_of("n1"), token=cluster.worker_token("shop")), queue.SimpleQueue[float]()
    worker.on("note", timers={})(lambda _: starts.put(time.monotonic()))
    found = []
    with worker, contextlib.closing(connect(database.url)) as connection:
        for _ in range(101):
            time.sleep(random.uniform(0, 0.25))
            Timers("note").within(connection).add()
            connection.commit()
            committed = time.monotonic()
            found.append(1000 * (starts.get() - committed))
    # The first has waited for the job's declaration and its first run.
    return sorted(found[1:])


def rates(cluster: Cluster, database: ShopDatabase) -> tuple[float, float]:
    """Timers set in a second through the outbox, and by one caller of timers:batch, which is the limit for one outbox."""
    cluster.add({job: {"shell": "cat", "timers": {}} for job in ("shop/drained", "shop/direct")})
    with contextlib.closing(connect(database.url)) as connection:
        Timers("shop/drained").within(connection).add_all(NewTimer({"order": number}, when=86_400) for number in range(ROWS))
        connection.commit()
    began = time.monotonic()
    eventually(lambda: not database.query("SELECT 1 FROM rota_outbox ORDER BY id DESC LIMIT 1") or time.sleep(0.2), seconds=600)
    drained = ROWS / (time.monotonic() - began)
    timers = [NewTimer({"order": number}, when=86_400) for number in range(ROWS)]
    began = time.monotonic()
    Timers("shop/direct", cluster.url_of("n1"), cluster.token).add_all(timers)
    return drained, ROWS / (time.monotonic() - began)


def idle_queries(database: ShopDatabase) -> float | None:
    """The statements in a second that the server itself counts, including those with which a driver connects."""
    if database.kind == "sqlite":
        return None
    counter = "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'QUESTIONS'"
    if database.kind == "postgresql":
        counter = "SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = current_database()"
    before = int(database.query(counter)[0][0])
    time.sleep(IDLE_SECONDS)
    return (int(database.query(counter)[0][0]) - before) / IDLE_SECONDS


for kind in sys.argv[1:] or KINDS:
    with Cluster("postgres", nodes=2) as cluster, shop_database(kind) as database:
        database.drain(cluster)
        milliseconds = delays(cluster, database)
        figures = {"median_ms": statistics.median(milliseconds), "p95_ms": milliseconds[94], "idle_queries": idle_queries(database)}
        figures["outbox_rows"], figures["direct_rows"] = rates(cluster, database)
        print(kind, json.dumps({name: value and round(value, 1) for name, value in figures.items()}))
