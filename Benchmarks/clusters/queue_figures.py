"""Groups with a million timers, and each worker library's runs a second: queue_figures.py [groups] [libraries]."""

import itertools
import os
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from harness import java_library, library_builds
from harness.cluster import ROOT, Cluster, eventually
from harness.shop import Shop, counts
from run_cost import Meter, set_timers, sleep_before
from timers_figures import await_seldom, sql

SUITE = ROOT / "clients/conformance"
RUNS = 6_000


def fill(cluster: Cluster, job: str, numbers: range, group: str) -> None:
    """Sets timers that are due; `group` is a template for the number."""

    def send(first: int) -> None:
        items = [{"key": str(number), "group": group.format(number), "in": "0s"} for number in range(first, first + 1000)]
        cluster.ask("POST", f"jobs/{job}/timers:batch", {"items": items})

    with ThreadPoolExecutor(2) as clients:
        list(clients.map(send, numbers[::1000]))


def behind_one_group(store: str) -> None:
    """The long group is being worked on meanwhile."""
    shop = Shop()
    with Cluster(store, nodes=2) as cluster:
        cluster.add({"call": shop.job | {"timers": {"group_limit": 1}}})
        cluster.rota("job", "pause", "call")
        fill(cluster, "call", range(1_000_000), "long")
        cluster.rota("job", "resume", "call")
        eventually(lambda: shop.calls)
        delays = []
        for key in (f"other-{number}" for number in range(20)):
            start = time.monotonic()
            cluster.ask("PUT", f"jobs/call/timers/{key}", {"in": "0s", "group": key})
            delays.append(eventually(lambda: next((at for at, called, _ in shop.calls[::-1] if called == key), None)) - start)
        waiting = counts(cluster, "call")["waiting"]
        print(f"{store}: behind {waiting} timers, another group starts in {median(delays) * 1000:.0f} ms, at most {max(delays) * 1000:.0f}")


def reads_of_claims() -> None:
    """PostgreSQL's own counts for the tables of timers and groups, which include those of the runs' ends."""
    shop = Shop()
    tables = "WHERE relname IN ('timer', 'group_entry', 'group_turn')"
    query = f"""SELECT (SELECT sum(idx_tup_fetch + seq_tup_read) FROM pg_stat_user_tables {tables}),
        (SELECT sum(heap_blks_hit + heap_blks_read + idx_blks_hit + idx_blks_read) FROM pg_statio_user_tables {tables})"""

    def totals() -> list[int]:
        cluster.rota("job", "pause", "call")
        # An idle connection reports its counts within ten seconds.
        time.sleep(11)
        return [len(shop.calls), *map(int, sql(cluster, query).split("|"))]

    with Cluster("postgres", nodes=2) as cluster:
        sql(cluster, "ALTER SYSTEM SET autovacuum=off; SELECT pg_reload_conf()")
        cluster.add({"call": shop.job | {"timers": {"group_limit": 1}}})
        cluster.rota("job", "pause", "call")
        for numbers in range(100_000), range(100_000, 1_000_000):
            fill(cluster, "call", numbers, "customer-{}")
            before = totals()
            cluster.rota("job", "resume", "call")
            await_seldom(lambda: len(shop.calls) > before[0] + 5_000, 0.1, "timers have run")
            started, rows, pages = (after - earlier for after, earlier in zip(totals(), before))
            print(f"with {numbers.stop} groups, a timer's claim and end read {rows / started:.1f} rows and {pages / started:.1f} pages")


def libraries() -> None:
    """One worker with 64 slots, whose handler prints one line. The libraries take turns, each with a cluster of its own."""
    subprocess.run(["swift", "build", "-c", "release", "--product", "protocol-worker"], cwd=ROOT, check=True, capture_output=True)
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        commands = {
            "Python": [sys.executable, "-B", str(SUITE / "protocol_worker.py")],
            "Java": java_library.application(SUITE / "ProtocolWorker.java", folder, flags=()),
            "Swift": [str(ROOT / ".build/release/protocol-worker")],
            "TypeScript": library_builds.typescript(folder / "typescript", "protocol-worker"),
            "Go": library_builds.go(folder, "protocolworker"),
        }
        clusters, pids = {}, {}
        for name, command in commands.items():
            cluster = clusters[name] = stack.enter_context(Cluster("postgres"))
            cluster.add({"task": {"timers": {}, "worker": {"app": "shop", "handler": "end", "payload": "nothing"}}})
            access = {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("shop")}
            variables = os.environ | access | {"SLOTS": "64", "PYTHONPATH": str(ROOT / "clients/python")}
            worker = subprocess.Popen(command, env=variables, stdout=subprocess.DEVNULL)
            stack.callback(stack.enter_context(worker).terminate)
            pids[name] = worker.pid
        rates, costs = defaultdict(list), defaultdict(list)
        for burst, (name, cluster) in itertools.product(range(1, 8), clusters.items()):
            set_timers(cluster, RUNS, due := int(time.time()) + 3, ["task"], has_payload=False)
            sleep_before(due, 0)
            meter = Meter(cluster, {name: [pids[name]]})
            await_seldom(lambda: counts(cluster, "task")["done"] == burst * RUNS, 0.05, f"{name} has run all timers")
            rates[name].append(RUNS / (time.time() - due))
            costs[name].append((meter.ticks()[name] - meter.before[name]) / os.sysconf("SC_CLK_TCK") / RUNS * 1e6)
        for name, own in rates.items():
            print(f"{name}: {median(own):.0f} runs a second ({min(own):.0f} to {max(own):.0f}), {median(costs[name]):.0f} µs in the worker")


if __name__ == "__main__":
    parts = sys.argv[1:] or ["groups", "libraries"]
    if "groups" in parts:
        for kind in "sqlite", "postgres":
            behind_one_group(kind)
        reads_of_claims()
    if "libraries" in parts:
        libraries()
