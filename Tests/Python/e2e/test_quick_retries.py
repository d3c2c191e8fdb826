"""Retries with back-offs of 1 to 20 ms, one after the other, so that no other trigger wakes a node."""

import os
import subprocess
import sys
from contextlib import ExitStack
from datetime import datetime
from statistics import median

from harness.cluster import Cluster, eventually

RETRIES_A_JOB = 20


def delays(cluster: Cluster, name: str, backoff: int) -> list[float]:
    """Milliseconds from each failure in the store to the first command of the next attempt, less the shortest back-off."""
    times = cluster.folder / name
    retries = {"limit": RETRIES_A_JOB, "backoff": f"{backoff}ms", "backoff_limit": f"{backoff}ms"}
    cluster.add({name: {"shell": {"argv": ["/bin/bash", "-c", f"echo $EPOCHREALTIME >>{times}; exit 1"]}, "retries": retries}})
    cluster.ask("POST", f"jobs/{name}/runs")
    eventually(lambda: times.exists() and times.read_text().count("\n") > RETRIES_A_JOB, what=f"all attempts of {name} have begun")
    runs = sorted(cluster.all("runs", job=name), key=lambda run: run["attempt"])
    ends = [datetime.fromisoformat(run["finished"]).timestamp() for run in runs[:RETRIES_A_JOB]]
    return [(float(start) - end) * 1000 - backoff / 2 for end, start in zip(ends, times.read_text().split()[1:])]


def test_every_retry_begins(is_full: bool) -> None:
    count = 2000 if is_full else 100
    found: list[float] = []
    with Cluster() as cluster, ExitStack() as load:
        # Only a long trial makes the machine busy: a short one runs beside others.
        for _ in range(os.cpu_count() or 1) if is_full else []:
            spinner = load.enter_context(subprocess.Popen([sys.executable, "-c", "while True: pass"]))
            load.callback(spinner.kill)
        for number in range(-(-count // RETRIES_A_JOB)):
            # A retry waits from half its back-off to all of it.
            found += delays(cluster, f"again{number}", backoff=2 + number * 7 % 19)
    assert len(found) >= count, f"all {len(found)} retries have begun"
    late = sum(delay > 1000 for delay in found)
    print(f"  late by {median(found):.0f} ms (median), at most {max(found):.0f} ms; {late} by over a second")
