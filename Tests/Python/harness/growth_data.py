"""Fills a cluster with jobs and timers through its API, and with runs and logs by SQL."""

import contextlib
import sqlite3
import time
from pathlib import Path
from typing import NamedTuple

from harness.cluster import Cluster, eventually
from harness.growth_meters import psql

DAY = 86_400_000
FAILING_JOBS = 5
# How many runs of the job `second` are newer than its only failure.
BUSY_FAILURE = 170
BULK_LOAD = "PRAGMA synchronous = OFF; PRAGMA cache_size = -2000000;"
FIELDS = """id, uid, instant, shard, shards, attempt, tenant, name, cause, detail, by_hand, retries, losses, fence, epoch, sequence, node,
    session, state, claimed_at, finished_at, exit_kind, exit"""


class Size(NamedTuple):
    """A number of jobs, and how many runs, timers and logs there are for each."""

    jobs: int
    runs: int = 30
    timers: int = 10
    logs: int = 10
    busy_runs: int = 1

    @property
    def runs_of_busy_job(self) -> int:
        return max(200, self.jobs * self.busy_runs)


def add_jobs(cluster: Cluster, size: Size) -> None:
    spec = {"schedule": "0 0 29 2 *", "shell": f"echo done; touch {cluster.folder}/started", "keep": {"age": "40d"}}
    cluster.add({"few": spec}, tenant="small")
    cluster.add({f"job{n}": spec for n in range(size.jobs)} | {f"bad{n}": spec for n in range(FAILING_JOBS)}, portion=5000)
    cluster.add({"second": spec | {"keep": {"runs": 100_000}}, "later": {"timers": {}, "shell": "true"}, "last": spec})
    timers = range(size.jobs * size.timers)
    for start in timers[::1000]:
        cluster.ask("POST", "jobs/later/timers:batch", {"items": [{"key": f"k{n}", "in": "30d"} for n in timers[start : start + 1000]]})


def run_id(at: str, number: str) -> str:
    """SQL for the id of a run that was claimed `at`."""
    digits = [f"substr('0123456789ABCDEFGHJKMNPQRSTVWXYZ', CAST(({at}) >> {5 * place} & 31 AS int) + 1, 1)" for place in range(9, -1, -1)]
    return " || ".join([*digits, f"(1000000000000000 + {number})"])


def series(count: int) -> str:
    return f"(WITH RECURSIVE s(i) AS (SELECT CAST(0 AS bigint) UNION ALL SELECT i + 1 FROM s WHERE i < {count - 1}) SELECT i FROM s) AS s"


def insert_runs(table: str, size: Size) -> str:
    """SQL for the daily runs of each job, and for as many runs of `second` as there are jobs, times `busy_runs`.

    At every size the same jobs have failed last, `second` has failed once long ago,
    and only the small tenant's job has run on the node n9. CROSS JOIN keeps SQLite from reading all jobs for each run of `second`.
    """
    end = int(time.time() - 7200) * 1000
    return f"""INSERT INTO {table}({FIELDS})
        SELECT {run_id("at", "n")}, uid, at, 1, 1, 1, tenant, name, 'schedule', '', false, 0, 0, 0, 1, 1,
            CASE tenant WHEN 'small' THEN 'n9' ELSE 'n1' END, 1, CASE WHEN failed THEN 'failed' ELSE 'succeeded' END,
            at, at + 40, 'code', CAST(failed AS int)
        FROM (
            SELECT uid, tenant, name, n, {end} - i * {DAY} - n * 72000 / {size.jobs} * 1000 AS at, i = 0 AND name LIKE 'bad%' AS failed
            FROM (SELECT *, row_number() OVER (ORDER BY name) AS n FROM cursor WHERE name NOT IN ('second', 'later', 'last')) AS job,
                {series(size.runs)}
            UNION ALL SELECT uid, tenant, name, 0, {end} - i * 1000, i = {BUSY_FAILURE}
            FROM cursor CROSS JOIN {series(size.runs_of_busy_job)} WHERE name = 'second'
        ) AS runs ORDER BY at;"""


def insert_logs(runs: str, size: Size) -> str:
    """SQL for the logs of the newest runs; each is a copy of the one log that is there."""
    copied = "byte_limit, keep_runs, keep_age, end_offset, head_end, tail_start, is_head_full, kept"
    return f"""INSERT INTO log(run, job, opened_at, closed_at, {copied})
        SELECT newest.id, uid, claimed_at, finished_at, {copied.replace("keep_runs", "100000")}
        FROM (SELECT * FROM {runs} WHERE name <> 'last' ORDER BY id DESC LIMIT {size.jobs * size.logs}) AS newest, log ORDER BY 1;"""


def fill_sqlite(cluster: Cluster, size: Size) -> None:
    path = cluster.folder / "store.db"
    # Threads of a killed process may hold the file for a moment longer.
    eventually(lambda: f":{path.stat().st_ino} " not in Path("/proc/locks").read_text())
    with contextlib.closing(sqlite3.connect(path)) as store:
        store.executescript(BULK_LOAD + insert_runs("run", size))
    (path_of_logs,) = (cluster.folder / "n1").rglob("logs.db")
    with contextlib.closing(sqlite3.connect(path_of_logs, timeout=60)) as logs:
        logs.executescript(f"""{BULK_LOAD} ATTACH '{path}' AS store; {insert_logs("store.run", size)}
            INSERT INTO chunk(log, start, size, lines)
            SELECT log.id, start, size, lines FROM chunk CROSS JOIN log WHERE log.id <> chunk.log""")


def fill_postgres(cluster: Cluster, size: Size) -> None:
    if psql(cluster, "SELECT relkind FROM pg_class WHERE oid = 'closed_run'::regclass") == "p":
        add_partitions(cluster, size.runs)
    chunks = "INSERT INTO chunk SELECT id, start, lines FROM log, chunk WHERE id <> chunk.log;"
    psql(cluster, insert_runs("closed_run", size) + insert_logs("closed_run", size) + chunks + "VACUUM ANALYZE")


def add_partitions(cluster: Cluster, days: int) -> None:
    """Adds the daily partitions that releases up to 0.3.0 would have made, so that those can be measured too."""
    today = int(time.time()) * 1000 // DAY
    blocks = [
        f"""BEGIN CREATE TABLE closed_run_past{day} PARTITION OF closed_run
            FOR VALUES FROM ({run_id(str(day * DAY), "0")}) TO ({run_id(str(day * DAY + DAY - 1), "0")});
        EXCEPTION WHEN invalid_object_definition THEN END;"""
        for day in range(today - days, today)
    ]
    psql(cluster, f"DO $$ BEGIN {''.join(blocks)} END $$")
