"""Compares what commands read at two sizes, one ten times the other."""

import contextlib
import os
import time
from collections.abc import Iterator
from datetime import datetime, timedelta
from itertools import pairwise
from pathlib import Path
from statistics import median, median_low
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch

from harness.cluster import Cluster, eventually
from harness.growth_data import BUSY_FAILURE, FAILING_JOBS, Size, add_jobs, fill_postgres, fill_sqlite
from harness.growth_meters import MEMBERS, Meter, etcd_keys, postgres_blocks, psql, sqlite_pages
from harness.store_move import Move, server

FULL = {"sqlite": Size(100_000), "postgres": Size(100_000), "etcd": Size(5_000, runs=10)}
SHORT = {"sqlite": Size(2_000, timers=2), "postgres": Size(2_000, timers=2), "etcd": Size(600, runs=4, timers=2, logs=5, busy_runs=4)}
UNITS = {"sqlite": "pages", "postgres": "blocks", "etcd": "keys"}
# Smaller counts are taken as this one, since one poll or one more level of an index would double them.
FLOOR = 25
COMMANDS = {
    "status": "status",
    "job-list": "job list --limit 10",
    "runs": "run list",
    "failed-runs": "run list --failed --since 1d",
    "node-runs": "run list --node n9",
    "tenant-runs": "run list --tenant small",
    "search": "run search done --failed --since 1d",
    "why": "why job7",
    "edit": "job set job7 description=lap{lap}",
    "timers": "timer list later --limit 50",
    "one-timer": "timer list later --limit 1",
    "incidents": "incident list",
    "log": "run logs {run}",
    "start": "job run job8",
    # This job has ten times the runs within the day that these ask about.
    "busy-job-runs": "run list --job second",
    "busy-job-failed-runs": "run list --job second --failed --since 1d",
    "busy-job-why": "why second",
    "busy-job-history": "run list --job second --times",
    "busy-job-old-history": "run list --job second --times --to {early}",
    "busy-job-start": "job run second",
}
# For the others only the master is counted, which keeps the node's background work out of their figures.
USING_THE_NODE = {"search", "log", "start", "busy-job-start"}


class Cost(NamedTuple):
    reads: int
    milliseconds: float = 0

    @property
    def allowance(self) -> int:
        """The most that may be read at ten times the size."""
        return 2 * max(FLOOR, self.reads)


def start(cluster: Cluster) -> None:
    for member in MEMBERS:
        cluster.testnet("start", member, may_fail=True)
        eventually(lambda: cluster.session.get(f"{cluster.url_of(member)}/readyz").ok, 600)


def stop(cluster: Cluster) -> None:
    for member in MEMBERS:
        cluster.testnet("kill", member)


@contextlib.contextmanager
def filled(store: str, size: Size) -> Iterator[tuple[Cluster, Meter]]:
    with contextlib.ExitStack() as stack:
        etcd = stack.enter_context(server(store)) if store == "etcd" else ""
        cluster = stack.enter_context(Cluster("sqlite" if etcd else store))
        if store == "postgres":
            # This also ends the runner, which has to change its log store.
            cluster.testnet("down")
            cluster.testnet("start", "store")
            meter = stack.enter_context(postgres_blocks(cluster))
            start(cluster)
        add_jobs(cluster, size)
        cluster.rota("job", "run", "last", "--wait")
        eventually(lambda: "done" in cluster.rota("run", "logs", cluster.ask("GET", "runs")["items"][0]["id"], codes=range(7)))
        stop(cluster)
        if store == "postgres":
            fill_postgres(cluster, size)
        else:
            fill_sqlite(cluster, size)
            if etcd:
                Move(cluster.folder, etcd, None).finish()
            meter = stack.enter_context(etcd_keys(cluster) if etcd else sqlite_pages(cluster))
        start(cluster)
        assert len(cluster.ask("GET", "runs", state="failed")["items"]) == FAILING_JOBS + 1
        (failure,) = cluster.ask("GET", "runs", job="second", state="failed")["items"]
        assert [run["id"] for run in cluster.all("runs", job="second", instant=failure["instant"])] == [failure["id"]]
        eventually(lambda: "bad0" in cluster.rota("status", codes=range(7)), 600, "rota status names a failed job")
        yield cluster, meter


def early_time(cluster: Cluster, size: Size) -> str:
    """A scheduled time of the busy job that has only a hundred runs before it."""
    (failure,) = cluster.ask("GET", "runs", job="second", state="failed")["items"]
    return (datetime.fromisoformat(failure["instant"]) - timedelta(seconds=size.runs_of_busy_job - BUSY_FAILURE - 100)).isoformat()


def command_cost(cluster: Cluster, meter: Meter, size: Size, name: str, laps: int, smaller: Cost | None) -> Cost:
    """The least count of `laps` calls, or of up to twenty while it is too high, since background work can only add to a count."""
    run = cluster.ask("GET", "runs", job="bad0", limit=1)["items"][0]["id"]
    line, started = COMMANDS[name], cluster.folder / "started"
    early = early_time(cluster, size) if "{early}" in line else None
    readers = ["m1", "n1", "logs"] if name in USING_THE_NODE else ["m1"]
    reads, times = [], []
    for lap in range(1, 21):
        eventually(lambda: not cluster.ask("GET", "runs", state="running")["items"])
        started.unlink(missing_ok=True)
        before, began = meter(readers), time.monotonic()
        output = cluster.rota(*line.format(lap=lap, run=run, early=early).split(), codes=range(7) if name == "status" else [0])
        if line.startswith("job run"):
            # With --wait, a slow machine would poll more often.
            eventually(started.exists)
        times.append((time.monotonic() - began) * 1000)
        reads.append(meter(readers) - before)
        assert name != "status" or "bad0" in output, cluster.notes
        if lap >= laps and (not smaller or min(reads) <= smaller.allowance):
            break
    return Cost(min(reads), median(times))


def background_costs(cluster: Cluster, meter: Meter, store: str) -> dict[str, Cost]:
    """What a node reads in a minute. Upkeep happens once in it, so the median of its sixths is the notifier's checks and the polling."""
    if store == "postgres" and psql(cluster, "SELECT to_regclass('log_upkeep')"):
        while psql(cluster, "SELECT (SELECT max(id) FROM log_entry) = (SELECT max(id) FROM log)") != "t":
            assert "prune.failed" not in cluster.warnings()
            time.sleep(5)
    # The first round of upkeep looks further back than the others.
    time.sleep(75)
    logs, counts = meter(["logs"]), [meter(["n1"])]
    for _ in range(6):
        for _ in range(200):
            time.sleep(0.05)
            if store == "sqlite":
                # Reading the meter empties the page cache, which holds a small store but not a large one.
                meter([])
        counts.append(meter(["n1"]))
    checks = 6 * median_low(after - before for before, after in pairwise(counts))
    return {"checks": Cost(checks), "upkeep": Cost(max(0, counts[-1] - counts[0] - checks)), "log-upkeep": Cost(meter(["logs"]) - logs)}


def measure(store: str, size: Size, smaller: dict[str, Cost], is_full: bool) -> dict[str, Cost]:
    with TemporaryDirectory() as faults, patch.dict(os.environ, ROTA_TEST_FAULTS=faults), filled(store, size) as (cluster, meter):
        background = background_costs(cluster, meter, store) if is_full else {}
        if store == "etcd":
            # The notifier's scan reads hundreds of keys every few seconds, and on a busy machine no command fits between two scans.
            Path(faults, "patrol.fail").touch()
        laps = 5 if is_full else 2
        return {name: command_cost(cluster, meter, size, name, laps, smaller.get(name)) for name in COMMANDS} | background


def compare(store: str, size: Size, is_full: bool) -> list[str]:
    """Prints all figures, and returns a sentence for each command that reads too much."""
    tenth = measure(store, size._replace(jobs=size.jobs // 10), {}, is_full)
    whole = measure(store, size, tenth, is_full)
    assert tenth["runs"].reads > 0, "the meter counts nothing"
    # Only etcd's meter counts single records.
    assert store != "etcd" or whole["one-timer"].reads < whole["timers"].reads / 2, "a short page reads as many timers as a long one"
    for name in whole:
        for suffix, unit, large, small in zip(["-reads", ""], [UNITS[store], "ms"], whole[name], tenth[name]):
            if large:
                print(f"BENCH growth-{store}-{name}{suffix} {large:.0f} {small:.0f} {unit} {small / large:.2f}", flush=True)
    return [
        f"On {store}, rota {line} reads {whole[name].reads} {UNITS[store]}, and {tenth[name].reads} at a tenth of the size."
        for name, line in COMMANDS.items()
        if whole[name].reads > tenth[name].allowance
    ]
