"""`rota status` with 100,000 healthy jobs and a million timers, beside a master of the build in ROTA_OTHER_BUILD on the same store."""

import os
import sqlite3
import statistics
import subprocess
import time
from pathlib import Path

from harness.cluster import PROGRAMS, Cluster, eventually

COPY_TIMER = """
    WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 999999)
    INSERT INTO timer SELECT n, job, key || n, state, at, body FROM numbers, (SELECT * FROM timer LIMIT 1);
    UPDATE timer_count SET count = 1000000 WHERE count = 1;
"""
ROUNDS = 200


def fill(cluster: Cluster) -> None:
    """The jobs go through the API, and the timers straight into the store."""
    cluster.add({"later": {"shell": "true", "timers": {}}})
    cluster.rota("timer", "set", "later", "order", "--in", "30d")
    with sqlite3.connect((cluster.folder / "store.url").read_text().strip().removeprefix("sqlite://"), timeout=30) as store:
        store.executescript(COPY_TIMER)
    cluster.add({f"job{n}": {"schedule": "30 2 29 2 *", "shell": "true"} for n in range(100_000)})


def status(cluster: Cluster, master: str, programs: Path) -> float | None:
    """The milliseconds that it takes to say that all is well, if it does."""
    environment = os.environ | {"ROTA_URL": cluster.url_of(master), "ROTA_TOKEN": cluster.token}
    start = time.monotonic()
    done = subprocess.run([programs / "rota", "status"], env=environment, text=True, capture_output=True)
    return (time.monotonic() - start) * 1000 if "all is well" in done.stdout else None


def main() -> None:
    builds = {"m1": PROGRAMS, "m2": Path(os.environ["ROTA_OTHER_BUILD"]).resolve()}
    with Cluster(masters=2) as cluster:
        command = cluster.folder / "m2/command"
        command.write_text(command.read_text().replace(str(builds["m1"]), str(builds["m2"])))
        for master in builds:
            cluster.restart(master, "--token-rate", 0, "--tenant-rate", 0)
        assert Path(f"/proc/{cluster.pid_of('m2')}/exe").resolve().parent == builds["m2"]
        fill(cluster)
        eventually(lambda: all([status(cluster, *build) for build in builds.items()]), 900, "all is well")
        times: dict[str, list[float]] = {master: [] for master in builds}
        for _ in range(ROUNDS):
            for master, programs in builds.items():
                taken = status(cluster, master, programs)
                assert taken, cluster.rota("status")
                times[master].append(taken)
        ours, theirs = map(statistics.median, times.values())
        print(f"BENCH status {ours:.1f} {theirs:.1f} ms {theirs / ours:.3f}")


if __name__ == "__main__":
    main()
