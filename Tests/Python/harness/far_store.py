"""Measures chains beside plain jobs, all due every second, with the store 5 ms away."""

import time
from dataclasses import dataclass
from datetime import datetime
from statistics import median
from typing import Any

from harness.cluster import Cluster, check, eventually

PLAIN_JOBS = 10
JOB = {"overlap": "allow", "shell": "true", "keep": {"runs": 1000}}


@dataclass(frozen=True)
class Figures:
    """In milliseconds, each of all runs: until a plain job is claimed, from then until its end is recorded, and from end to follow-up."""

    starts: list[float]
    ends: list[float]
    follow_ups: list[float]


def between(earlier: str, later: str) -> float:
    return (datetime.fromisoformat(later) - datetime.fromisoformat(earlier)).total_seconds() * 1000


def is_at_rest(cluster: Cluster) -> bool:
    """An end makes a trigger, and a trigger a run, so a second look finds what has slipped through the first."""
    lists = [("runs", {"state": "running"}), ("triggers", {})] * 2
    return not any(cluster.ask("GET", path, **query)["items"] for path, query in lists)


def run_for(cluster: Cluster, pairs: int, seconds: int) -> dict[tuple[str, str], Any]:
    """Has the jobs be due for so long, and answers all their runs, by job and instant, once nothing is left to do."""
    first = int(time.time()) + 4
    due = JOB | {"schedule": "@every 1s"}
    jobs = {f"plain{number}": due for number in range(PLAIN_JOBS)}
    for number in range(pairs):
        jobs[f"a{number}"] = due
        jobs[f"b{number}"] = JOB | {"after": f"a{number}"}
    cluster.add(jobs)
    last = datetime.fromtimestamp(first + seconds - 1).astimezone()
    # The master closes a connection that is idle for a minute, which may be just when it is used again.
    cluster.session.close()
    # The load itself: asking meanwhile would add to it.
    time.sleep(max(0, first + seconds - time.time()))

    def is_done(job: str) -> bool:
        return any(datetime.fromisoformat(run["instant"]) >= last for run in cluster.ask("GET", "runs", job=job, limit=5)["items"])

    for job in jobs:
        eventually(lambda: is_done(job), 180, f"{job} has run for its last instant")
    cluster.rota("job", "pause", *[job for job in jobs if not job.startswith("b")])
    eventually(lambda: is_at_rest(cluster), 180, "nothing runs or waits")
    runs = [run for run in cluster.all("runs") if first <= datetime.fromisoformat(run["instant"]).timestamp() < first + seconds]
    by_instant = {(run["job"], run["instant"]): run for run in runs}
    check(f"all {len(runs)} runs have succeeded", all(run["state"] == "succeeded" for run in runs))
    check("no instant has run twice", len(by_instant) == len(runs))
    return by_instant


def measure(store: str, pairs: int, seconds: int) -> Figures:
    with Cluster(store, nodes=3, store_delay="5ms") as cluster:
        runs = run_for(cluster, pairs, seconds)
    plain = [run for run in runs.values() if run["job"].startswith("plain")]
    firsts = [run for run in runs.values() if run["job"].startswith("a")]
    followed = [(run, runs.get(("b" + run["job"][1:], run["instant"]))) for run in firsts]
    count = sum(follower is not None for _, follower in followed)
    check(f"{store}, {pairs} pairs: {count} of {len(firsts)} follow-ups have run", count == len(firsts) >= pairs)
    figures = Figures(
        starts=[between(run["instant"], run["claimed"]) for run in plain],
        ends=[between(run["claimed"], run["finished"]) for run in plain],
        follow_ups=[between(run["finished"], follower["claimed"]) for run, follower in followed if follower],
    )
    print(f"  {len(plain)} of {PLAIN_JOBS * seconds} plain instants have run, and {len(firsts)} of {pairs * seconds} of the chains")
    for name, times in vars(figures).items():
        if times:
            print(f"  {name}: median {median(times):.0f} ms, at most {max(times):.0f} ms")
    return figures
