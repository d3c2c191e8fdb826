"""A node that dies and starts again within its session's term loses no end and no copy of a log."""

import os
import signal
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from harness.cluster import Cluster, eventually

# Time for the other node to look for dead sessions more than once.
ABSENCE_SECONDS = 5


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    """Two nodes, of which n1 has a long term and takes all runs."""
    with Cluster(nodes=2) as cluster:
        # Stopped in good order, so that it opens a new session with the longer term.
        process = cluster.pid_of("n1")
        os.kill(process, signal.SIGTERM)
        eventually(lambda: not Path(f"/proc/{process}/exe").exists())
        # It returns once the last thread has gone too.
        cluster.testnet("kill", "n1", may_fail=True)
        cluster.add_flags("n1", "--session-term", "60s")
        cluster.testnet("start", "n1")
        cluster.rota("node", "drain", "n2", "--yes")
        eventually(lambda: "draining=true" in (cluster.folder / "n2/log").read_text())
        yield cluster


def ended_runs(cluster: Cluster, job: str) -> list[dict]:
    return [run for run in cluster.all("runs", job=job) if run["state"] != "running"]


def copied_runs(cluster: Cluster) -> set[str]:
    (path,) = cluster.folder.glob("n2/**/copies.db")
    with closing(sqlite3.connect(path)) as file:
        return {run for (run,) in file.execute("SELECT run FROM log WHERE closed_at IS NOT NULL")}


def test_ends(cluster: Cluster) -> None:
    """The last task of n1 ends while n1 is away. On SQLite, n2 can see at once that n1's process is gone."""
    gate = cluster.folder / "gate"
    cluster.add({"gated": {"shell": f"touch {gate}; while [ -e {gate} ]; do sleep 0.1; done"}})
    cluster.rota("job", "run", "gated")
    eventually(gate.exists)
    cluster.testnet("kill", "n1")
    gate.unlink()
    time.sleep(ABSENCE_SECONDS)
    cluster.testnet("start", "n1")
    states = [run["state"] for run in eventually(lambda: ended_runs(cluster, "gated"))]
    assert states == ["succeeded"], f"a run that has ended meanwhile is recorded: {states}"


def test_copies(cluster: Cluster) -> None:
    """The node n1 dies after it has recorded two runs, and before n2 has their logs."""
    lengths = {"short": 1, "long": 20_000}
    cluster.testnet("kill", "n2")
    cluster.add({job: {"shell": f"seq {lines}"} for job, lines in lengths.items()})
    for job in lengths:
        cluster.rota("job", "run", job, "--wait")
    cluster.testnet("kill", "n1")
    cluster.testnet("start", "n2")
    cluster.testnet("start", "n1")
    eventually(lambda: {ended_runs(cluster, job)[0]["id"] for job in lengths} <= copied_runs(cluster), what="n2 has the copies")
    cluster.testnet("kill", "n1")
    for job, lines in lengths.items():
        log = cluster.rota("run", "logs", ended_runs(cluster, job)[0]["id"])
        assert log.split() == [str(line + 1) for line in range(lines)], f"its neighbour has the {job} log"
