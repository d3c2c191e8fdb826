"""What commands cost with 1,000,000 jobs and 10,000,000 kept runs, beside a tenth of that. A word gives another number of jobs."""

import sqlite3
import sys
import time
from datetime import datetime
from functools import lru_cache
from pathlib import Path
from statistics import median

from cluster import Cluster, eventually

DAY = 86_400_000
FIELDS = """id, uid, instant, shard, shards, attempt, tenant, name, cause, detail, by_hand, retries, losses, fence, epoch, sequence, node,
    session, state, claimed_at, finished_at, exit_kind, exit"""


@lru_cache(maxsize=4096)
def base32(number, width):
    return "".join("0123456789ABCDEFGHJKMNPQRSTVWXYZ"[number >> 5 * place & 31] for place in reversed(range(width)))


def write_runs(cluster, jobs):
    """Ten daily runs of each job, of which one in 100,000 has failed; and for the job `second`, 2.592 runs for each job there is."""
    store, now = sqlite3.connect(cluster.folder / "store.db", isolation_level=None), int(time.time()) * 1000
    store.create_function("ulid", 2, lambda at, number: base32(at >> 10, 8) + base32(at & 1023, 2) + f"{number:016}")
    indexes = store.execute("SELECT name, sql FROM sqlite_master WHERE tbl_name = 'run' AND type = 'index' AND sql NOT NULL").fetchall()
    store.executescript("PRAGMA journal_mode = OFF; PRAGMA cache_size = -2000000;" + "".join(f"DROP INDEX {name};" for name, _ in indexes))
    store.execute("CREATE TEMP TABLE job AS SELECT uid, name FROM object WHERE kind = 'job' AND name LIKE 'job%'")

    def insert(source):
        store.execute(f"""INSERT INTO run({FIELDS}) SELECT ulid(at, n), uid, at, 1, 1, 1, 'default', name, 'schedule', '', 0, 0, 0, n, 1, 1,
            'n1', 1, iif(n % 100000 = 7, 'failed', 'succeeded'), at, at + 40, 'code', n % 100000 = 7 FROM ({source})""")

    for day in range(10):
        due = f"{now - (10 - day) * DAY} + rowid * {DAY} / {jobs} / 1000 * 1000"
        insert(f"SELECT uid, name, rowid + {day * jobs} AS n, {due} AS at FROM job")
    seconds = jobs * 2592 // 1000
    insert(f"""WITH RECURSIVE s(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < {seconds - 1})
        SELECT uid, name, {20 * jobs} + i AS n, {now} - ({seconds} - i) * 1000 AS at FROM s, object WHERE name = 'second'""")
    store.executescript("".join(f"{sql};" for _, sql in indexes) + "PRAGMA journal_mode = WAL")
    store.close()


def lasted(cluster, line):
    began = time.monotonic()
    cluster.rota(*line.split(), codes=range(7) if line == "status" else [0])
    return (time.monotonic() - began) * 1000


def claim(cluster, job):
    """From a start by hand to its claim."""
    cluster.rota("job", "run", job, "--wait")
    run = cluster.ask("GET", "runs", job=job, limit=1)["items"][0]
    claimed, asked = (datetime.fromisoformat(run[field]).timestamp() for field in ("claimed", "instant"))
    return max(1, (claimed - asked) * 1000)


def measure(jobs):
    with Cluster() as cluster:
        cluster.testnet("kill", "n1")
        spec = {"schedule": "0 0 29 2 *", "shell": "true"}
        cluster.add({f"job{n}": spec for n in range(jobs)} | {"second": spec | {"keep": {"runs": 100_000}}, "last": spec}, portion=5000)
        cluster.testnet("kill", "m1")
        # Threads of a killed process may hold the file for a moment longer.
        eventually(lambda: f":{(cluster.folder / 'store.db').stat().st_ino} " not in Path("/proc/locks").read_text())
        write_runs(cluster, jobs)
        cluster.testnet("start", "m1", may_fail=True)
        cluster.testnet("start", "n1", may_fail=True)
        for member in "m1", "n1":
            eventually(lambda: cluster.session.get(f"{cluster.url_of(member)}/readyz").ok, 300)
        # The node was away while the jobs were made, and this one comes last.
        print(f"# {jobs} jobs: the node has caught up after {claim(cluster, 'last') / 1000:.0f} s")
        lines = {
            "status": "status",
            "job-list": "job list --limit 50",
            "failed-runs": "run list --failed --since 1d",
            "why": "why job7",
            "edit": "job set job7 description=lap{lap}",
            "month-runs": "run list --job second",
            "month-failed-runs": "run list --job second --failed --since 1d",
            "month-why": "why second",
        }
        found = {name: [lasted(cluster, line.format(lap=lap)) for lap in range(4)] for name, line in lines.items()}
        found |= {name: [claim(cluster, job) for _ in range(4)] for name, job in [("claim", "job8"), ("month-claim", "second")]}
        print(f"# {jobs} jobs, the first time, in ms:", ", ".join(f"{name} {times[0]:.0f}" for name, times in found.items()))
        return {name: median(times[1:]) for name, times in found.items()}


count = int(sys.argv[1]) if sys.argv[1:] else 1_000_000
tenth, whole = measure(count // 10), measure(count)
for name in whole:
    print(f"BENCH growth-{name} {whole[name]:.0f} {tenth[name]:.0f} ms {tenth[name] / whole[name]:.2f}")
