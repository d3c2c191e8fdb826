"""How soon the statement of an SQL task begins, beside the programs in the folder ROTA_OTHER_BUILD. Word: runs of each (20)."""

import os
import sys
import tempfile
import time
from datetime import datetime
from pathlib import Path
from statistics import median
from urllib.parse import urlsplit

from harness.cluster import PROGRAMS, Cluster, eventually


def task(database: str, cluster: Cluster) -> dict[str, str]:
    """One that prints the milliseconds since 1970. The server of PostgreSQL is that of the cluster's store."""
    if database == "sqlite":
        statement = "SELECT CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER) AS now"
        return {"connection": "Driver=SQLite3;Database=:memory:", "statement": statement}
    url = urlsplit((cluster.folder / "store.url").read_text().strip())
    passwords = Path.home() / ".pgpass"
    passwords.touch(0o600)
    passwords.write_text(f"*:*:*:*:{url.password}\n")
    return {
        "connection": f"Driver=PostgreSQL Unicode;Server={url.hostname};Port={url.port};Database={url.path[1:]};Uid={url.username}",
        "statement": "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now",
    }


def delays(programs: Path, database: str, count: int) -> list[float]:
    """Milliseconds from each instant to its statement, the first run first."""
    with Cluster(database, programs=programs) as cluster:
        cluster.add({"query": {"schedule": "@every 1s", "sql": task(database, cluster)}})
        # The runs themselves: asking meanwhile would take a processor from them.
        time.sleep(count)
        eventually(lambda: len(list(cluster.all("runs", state="succeeded"))) >= count, what=f"{count} runs have succeeded")
        runs = sorted(cluster.all("runs", state="succeeded"), key=lambda run: run["instant"])[:count]
        begins = [int(cluster.rota("run", "logs", run["id"]).split()[1]) for run in runs]
    return [begin - datetime.fromisoformat(run["instant"]).timestamp() * 1000 for begin, run in zip(begins, runs)]


def main(count: str = "20") -> None:
    other = Path(os.environ.get("ROTA_OTHER_BUILD") or sys.exit("Set ROTA_OTHER_BUILD to the folder with the programs to compare with."))
    with tempfile.TemporaryDirectory() as home:
        os.environ["HOME"] = home
        for database in "sqlite", "postgres":
            theirs = delays(other.resolve(), database, int(count))
            ours = delays(PROGRAMS, database, int(count))
            print(f"BENCH sql-first-start-{database} {ours[0]:.0f} {theirs[0]:.0f} ms {theirs[0] / ours[0]:.2f}")
            print(f"BENCH sql-start-{database} {median(ours):.1f} {median(theirs):.1f} ms {median(theirs) / median(ours):.2f}")


main(*sys.argv[1:])
