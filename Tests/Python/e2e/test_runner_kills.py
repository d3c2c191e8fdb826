"""Kills the runner under a worker's job that forbids overlap. Two times in ten its node dies with it."""

import os
import signal
import subprocess
import sys
from contextlib import ExitStack

from harness.cluster import FIXTURES, ROOT, Cluster, eventually

NODES = ["n1", "n2"]
WORKER = FIXTURES / "locking_worker.py"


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


def test_no_handler_runs_beside_another(is_full: bool) -> None:
    kills = 100 if is_full else 3
    with Cluster(nodes=len(NODES)) as cluster, ExitStack() as workers:
        token = cluster.worker_token("app")
        for node in NODES:
            settings = {"ROTA_TOKEN": token, "ROTA_URL": cluster.url_of(node), "PYTHONPATH": str(ROOT / "clients/python")}
            worker = workers.enter_context(subprocess.Popen([sys.executable, "-B", WORKER, cluster.folder], env=settings))
            workers.callback(worker.kill)
        cluster.add({"slow": {"schedule": "@every 1s", "overlap": "forbid", "worker": {"app": "app", "handler": "slow"}}})
        eventually(lambda: starts(cluster), what="the first run begins")
        for number in range(kills):
            kill_runner(cluster, number)
        found = starts(cluster)
        beside = sum(word == "beside" for _, word in found)
        assert beside == 0, f"{kills} kills, {len(found)} handlers, {beside} beside another"
        assert all(cluster.ask("GET", f"runs/{run}")["state"] == "lost" for run, _ in found[:-1]), "each run whose runner died is lost"
