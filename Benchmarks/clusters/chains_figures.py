"""How soon a chain goes on, and 10,000 parts beside as many jobs. Words name the stores."""

import re
import sys
import time
from pathlib import Path
from statistics import median, quantiles

from harness.cluster import Cluster, eventually

COUNT = 10_000


def lines(path):
    return path.read_text().split() if path.exists() else []


def gaps(cluster, store):
    """From the last command of one task to the first of the next."""
    times = cluster.folder / "times"
    task = {"argv": ["/bin/bash", "-c", f"echo $EPOCHREALTIME >>{times}"]}
    cluster.add({f"link{n}": {"shell": task, "after": [f"link{n - 1}"][: n > 0]} for n in range(100)})
    for rounds in 1, 2, 3:
        cluster.ask("POST", "jobs/link0/runs")
        eventually(lambda: len(lines(times)) == rounds * 100, 120)
    moments = [float(text) * 1000 for text in lines(times)]
    found = [moments[n] - moments[n - 1] for n in range(300) if n % 100]
    print(f"{store}: the next job starts after {median(found):.1f} ms (goal 20), 99 %: {quantiles(found, n=100)[98]:.1f} ms (goal 100)")


def seconds(cluster, name, jobs, **more):
    """How long it takes until 10,000 runs that are due at one instant have all begun."""
    marks, due = cluster.folder / name, int(time.time()) + 2 + jobs // 700
    spec = {"shell": f"echo x >>{marks}", "schedule": f"@at {due}", "start_deadline": "10m"} | more
    cluster.add({f"{name}{n}": spec for n in range(jobs)})
    eventually(lambda: marks.exists() and marks.stat().st_size == 2 * COUNT, 600)
    return time.time() - due


for store in sys.argv[1:] or ["sqlite", "postgres"]:
    with Cluster(store, nodes=3) as cluster:
        gaps(cluster, store)
        ours = seconds(cluster, "parts", 1, shards=COUNT)
        status = Path("/proc", lines(cluster.folder / "n1/pid")[0], "status").read_text()
        print(f"{store}: a node's memory at its peak:", int(re.search(r"VmHWM:\s*(\d+)", status)[1]) // 1024, "MB")
        theirs = seconds(cluster, "plain", COUNT)
        print(f"BENCH parts-{store} {ours:.1f} {theirs:.1f} s {theirs / ours:.2f}")
