"""Kills the runner under a worker's job that forbids overlap. Words: kills (100), store. Two times in ten its node dies with it."""

import fcntl
import os
import signal
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from cluster import ROOT, Cluster, check, eventually

NODES = ["n1", "n2"]


def work(folder: Path) -> None:
    """The worker. Its handler holds a lock for as long as it runs, so the kernel tells whether two run at once."""
    sys.path.insert(0, str(ROOT / "clients/python"))
    from rota_worker import Worker

    worker = Worker("app", slots=1)

    @worker.on("slow")
    def slow(run: Any) -> None:
        with open(folder / "lock", "w") as lock, open(folder / "starts", "a", buffering=1) as starts:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                print(run.id, "alone", file=starts)
            except BlockingIOError:
                print(run.id, "beside", file=starts)
            run.sleep(600)

    worker.run(grace=0)


def starts(cluster: Cluster) -> list[list[str]]:
    path = cluster.folder / "starts"
    return [line.split() for line in path.read_text().splitlines()] if path.exists() else []


def kill_runner(cluster: Cluster, number: int) -> None:
    """Returns once the successor of the present run has begun."""
    before = starts(cluster)
    node = cluster.ask("GET", f"runs/{before[-1][0]}")["node"]
    runner = int((cluster.folder / node / "runner/pid").read_text())
    stays_dead = number % 10 == 1
    comes_back = number % 10 == 2
    if stays_dead or comes_back:
        cluster.testnet("kill", node)
    os.kill(runner, signal.SIGKILL)
    if comes_back:
        cluster.testnet("start", node)
    eventually(lambda: len(starts(cluster)) > len(before), what="the next run begins")
    if stays_dead:
        cluster.testnet("start", node)


def main(kills: str = "100", store: str = "sqlite") -> None:
    with Cluster(store, nodes=len(NODES)) as cluster, ExitStack() as workers:
        token = cluster.worker_token("app")
        for node in NODES:
            settings = {"ROTA_TOKEN": token, "ROTA_URL": cluster.url_of(node)}
            worker = workers.enter_context(subprocess.Popen([sys.executable, "-B", __file__, "work", cluster.folder], env=settings))
            workers.callback(worker.kill)
        cluster.add({"slow": {"schedule": "@every 1s", "overlap": "forbid", "worker": {"app": "app", "handler": "slow"}}})
        eventually(lambda: starts(cluster), what="the first run begins")
        for number in range(int(kills)):
            kill_runner(cluster, number)
        found = starts(cluster)
        beside = sum(word == "beside" for _, word in found)
        check(f"{kills} kills, {len(found)} handlers, {beside} beside another", beside == 0)
        check("each run whose runner died is lost", all(cluster.ask("GET", f"runs/{run}")["state"] == "lost" for run, _ in found[:-1]))


if sys.argv[1:2] == ["work"]:
    work(Path(sys.argv[2]))
else:
    main(*sys.argv[1:])
