"""Ten jobs of one tenant, alone and beside 20,000 of another that has a quota of 50 runs: tenants [STORE...]."""

import json
import sys
import time
from datetime import datetime, timezone
from statistics import median
from threading import Thread

import requests
from harness.cluster import Cluster, check, eventually

CROWD, QUOTA = 20_000, 50


def moment(text):
    return datetime.fromisoformat(text).timestamp()


def follow(cluster, runs):
    """Collects the events of runs, which come in the order of their commits."""
    feed = requests.get(f"{cluster.url}/v1/events?topics=runs", headers=cluster.session.headers, stream=True)
    for event in map(json.loads, filter(None, feed.iter_lines(chunk_size=None))):
        if event.get("kind") == "run":
            runs.append(event["object"])


def lags(log, start, end):
    """Milliseconds from each instant until its task looked at the clock."""
    lines = [line.split() for line in log.read_text().splitlines()]
    return sorted((float(seen) - moment(due)) * 1000 for due, seen in lines if start <= moment(due) < end)


def trial(store):
    with Cluster(store, nodes=3) as cluster:
        log, runs = cluster.folder / "starts", []
        cluster.ask("PATCH", "tenants/crowd", {"spec": {"quotas": {"running": QUOTA}}})
        due = int(time.time()) + 45
        # A third of a thousand in each second of one minute, once.
        schedules = [f"{datetime.fromtimestamp(due + second, timezone.utc):%S %M %H %d %m} *" for second in range(60)]
        spec = {"shell": {"argv": ["/bin/sleep", "0.5"]}, "start_deadline": "20s"}
        cluster.add({f"j{n}": spec | {"schedule": schedules[n % 60]} for n in range(CROWD)}, "crowd")
        small = {"schedule": "* * * * * *", "overlap": "allow", "shell": f"echo $ROTA_SCHEDULED_AT $(date +%s.%N) >>{log}"}
        cluster.add({f"j{n}": small for n in range(10)}, "small")
        assert time.time() < due - 11, "the jobs were added too slowly"
        Thread(target=follow, args=(cluster, runs), daemon=True).start()
        for second, script, node in (30, "kill", "n1"), (33, "start", "n1"), (40, "kill", "n2"):
            time.sleep(max(0, due + second - time.time()))
            cluster.testnet(script, node)

        def decided():
            time.sleep(2)
            return sum(day["runs"] + day["skipped"] for day in cluster.ask("GET", "stats", tenant="crowd")["items"])

        eventually(lambda: decided() == CROWD, seconds=150)
        running, most, started = set(), 0, []
        for run in (run for run in runs if run["tenant"] == "crowd"):
            if run["finished"]:
                running.remove(run["id"])
            else:
                running.add(run["id"])
                started.append(run["job"])
            most = max(most, len(running))
        check(f"{store}: at most {most} runs at once, with two nodes killed", most == QUOTA)
        check(f"{len(started)} ran, none twice; the others were skipped", len(set(started)) == len(started))
        skipped = min({f"j{n}" for n in range(CROWD)} - set(started))
        check("rota why names the quota", f"running={QUOTA}" in str(cluster.ask("GET", f"jobs/{skipped}/why", tenant="crowd")["text"]))
        alone, beside = lags(log, due - 10, due), lags(log, due, due + 29)
        check("the ten missed no second beside the crowd", len(beside) == 290)
        for name, pick in ("median", median), ("worst", max):
            print(f"BENCH tenants-{store}-{name} {pick(beside):.1f} {pick(alone):.1f} ms {pick(alone) / pick(beside):.2f}")


for name in sys.argv[1:] or ["sqlite", "postgres", "etcd"]:
    trial(name)
