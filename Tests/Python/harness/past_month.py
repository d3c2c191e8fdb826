"""A cluster with a month of real history. Its members are started once for each day, with their clocks set to that day."""

import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from unittest.mock import patch

from harness import showcase
from harness.cluster import FIXTURES, Cluster, eventually

DAY = 86_400
JOB = "billing/statements"
SCRIPT = """#!/bin/sh
# Sends each customer the statement for the previous day.
set -eu
bank=sftp.bank.example
echo "connecting to $bank"
sleep 1.$(shuf -n1 -i0-9)
if [ "$bank" != sftp.bank.example ]; then echo "error: the host key of $bank is unknown" >&2; exit 4; fi
echo 'sent 1200 statements'
"""
NIGHTLY = {"schedule": "0 3 * * *", "misfire": "skip"}
STORES = {f"stores/{number:02}/close": NIGHTLY | {"shell": "echo closed"} for number in range(38)}


def spec(script: str) -> dict[str, object]:
    return NIGHTLY | {"shell": {"script": script}, "owner": "ada", "timeout": "30m"}


def live_through(cluster: Cluster, days_ago: int) -> None:
    """Waits for the night's runs, and then makes the day's changes."""
    due = time.strftime("%Y-%m-%dT03:00:00Z", time.gmtime(time.time() + int(os.environ["OLD_CLOCK_OFFSET"])))
    expected = len(STORES) + (days_ago not in (15, 16))
    eventually(lambda: sum(bool(run["finished"]) for run in cluster.all("runs", instant=due)) >= expected)
    if days_ago == 17:
        cluster.ask("POST", showcase.job_path(JOB) + ":pause", {"reason": "audit"})
    elif days_ago == 15:
        cluster.ask("POST", showcase.job_path(JOB) + ":resume")
    elif days_ago == 2:
        cluster.add({JOB: spec(SCRIPT.replace("bank=sftp.", "bank=sftp2."))})


@contextmanager
def cluster_with_a_past() -> Iterator[Cluster]:
    """The job `JOB` was paused for two nights, has missed one, and has failed since an edit."""
    last_night = (time.time() - 4 * 3600) // DAY * DAY + 3 * 3600

    def set_clock(days_ago: float) -> None:
        os.environ["OLD_CLOCK_OFFSET"] = str(int(last_night - days_ago * DAY - 10 - time.time()))

    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        subprocess.run(["gcc", "-shared", "-fPIC", FIXTURES / "old-clock.c", "-o", f"{folder}/clock.so"], check=True)
        with patch.dict(os.environ, LD_PRELOAD=f"{folder}/clock.so"):
            set_clock(29.5)
            cluster = stack.enter_context(Cluster(nodes=3))
            cluster.add(STORES | {JOB: spec(SCRIPT)})
            for days_ago in (day for day in reversed(range(30)) if day != 8):
                print(f"  {days_ago} days ago")
                cluster.testnet("down")
                set_clock(days_ago)
                cluster.testnet("up", "--no-examples")
                live_through(cluster, days_ago)
            cluster.testnet("down")
        cluster.testnet("up", "--no-examples")
        yield cluster
