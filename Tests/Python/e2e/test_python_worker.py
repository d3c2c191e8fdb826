"""Ordinary Python in handlers, on a real cluster: the application of the library's own tests, as a user would meet it."""

import os
import subprocess
import sys
from typing import Any

from harness.cluster import ROOT, Cluster, eventually
from harness.watched import scrape

# Beyond a lease, which is at most the 6 s of a node's trust, and well within the 30 s after which a node gives a run away.
HOLD_SECONDS = 8


def start(cluster: Cluster, handler: str, payload: object = None, **more: object) -> str:
    cluster.add({handler: {"worker": {"app": "shop", "handler": handler, "payload": payload}} | more})
    return str(cluster.ask("POST", f"jobs/{handler}/runs", wait="60s")["run"])


def end_of(cluster: Cluster, run: str) -> Any:
    record = eventually(lambda: (found := cluster.ask("GET", f"runs/{run}"))["finished"] and found)
    print(f"  {record['job']}: {record['state']}, {record['reason']}")
    return record


def wait_for_log(cluster: Cluster, run: str, text: str) -> bool:
    return bool(eventually(lambda: text in cluster.rota("run", "logs", run), what=f"{text!r} in the run's log"))


def handlers(cluster: Cluster) -> None:
    assert eventually(lambda: list(cluster.all("jobs")))[0]["spec"]["time_zone"] == "Asia/Tokyo", "its job is declared"
    failed = end_of(cluster, start(cluster, "async", "raise"))
    assert (failed["state"], failed["reason"]) == ("failed", "RuntimeError: out of stock"), "an async handler that raises fails its run"
    assert end_of(cluster, start(cluster, "async"))["results"] == {"rows": "12"}, "one that returns has set its results"
    assert "remove its yield" in end_of(cluster, start(cluster, "generator"))["reason"], "a generator fails"
    pools = start(cluster, "pools", {"method": "fork", "count": 40})
    assert end_of(cluster, pools)["state"] == "succeeded", "forty pools of processes end"
    held = start(cluster, "hold", HOLD_SECONDS)
    assert end_of(cluster, held)["state"] == "succeeded", f"a run outlives {HOLD_SECONDS} s under the interpreter's lock"


def drains(cluster: Cluster) -> None:
    run = start(cluster, "sleep")
    wait_for_log(cluster, run, "waiting")
    first = cluster.ask("GET", f"runs/{run}")["node"]
    cluster.ask("POST", f"nodes/{first}:drain")
    eventually(lambda: scrape(cluster, first)["rota_draining"])
    assert end_of(cluster, start(cluster, "async"))["node"] != first, "it takes its runs from another node while its own is drained"
    cluster.rota("kill", run, "--yes", "--wait")
    assert end_of(cluster, run)["state"] == "killed", "its run at the drained node has gone on"


def cancellations(cluster: Cluster, worker: subprocess.Popen[bytes]) -> None:
    run = start(cluster, "async-sleep")
    wait_for_log(cluster, run, "waiting")
    # Not --wait: that would outlast the handler's own sleep, and the run would count as killed all the same.
    cluster.rota("kill", run, "--yes")
    assert wait_for_log(cluster, run, "cleaned") and end_of(cluster, run)["state"] == "killed", "a kill cancels an async handler"
    run = start(cluster, "sleep")
    wait_for_log(cluster, run, "waiting")
    worker.terminate()
    assert end_of(cluster, run)["state"] == "returned" and wait_for_log(cluster, run, "to stop"), "a stop gives its run back, and says so"
    assert worker.wait(60) == 0 and eventually(lambda: not list(cluster.all("workers"))), "the worker has left"


def test_handlers_drains_and_cancellations() -> None:
    library = ROOT / "clients/python"
    with Cluster(nodes=2) as cluster:
        urls = ",".join(map(cluster.url_of, ["n1", "n2"]))
        settings = {"ROTA_URL": urls, "ROTA_TOKEN": cluster.worker_token("shop"), "PYTHONPATH": str(library), "GRACE": "0"}
        with subprocess.Popen([sys.executable, "-B", library / "tests/application.py"], env=os.environ | settings) as worker:
            try:
                handlers(cluster)
                drains(cluster)
                cancellations(cluster, worker)
            finally:
                worker.kill()
