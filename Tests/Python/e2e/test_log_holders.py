"""Logs stay readable after the hosts that wrote or copied them have gone."""

import json
import os
import signal
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from harness.cluster import Cluster, eventually
from harness.company_postgres import psql

LINES = {"empty": 0, "short": 1, "long": 60_000}


def await_nodes(cluster: Cluster, *nodes: str) -> None:
    """Waits until the master and `nodes` hold just each other to be alive."""
    line = f'rota_members{{state="alive"}} {len(nodes) + 1}'
    for member in "m1", *nodes:
        eventually(lambda: line in cluster.session.get(cluster.url_of(member) + "/metrics").text, what=f"{member} knows {nodes}")


def stop(cluster: Cluster, *nodes: str) -> None:
    processes = [cluster.pid_of(node) for node in nodes]
    for process in processes:
        os.kill(process, signal.SIGTERM)
    for node, process in zip(nodes, processes):
        eventually(lambda: not Path(f"/proc/{process}/exe").exists(), what=f"{node} has stopped")
        # It returns once the last thread has gone too.
        cluster.testnet("kill", node, may_fail=True)


def run_jobs(cluster: Cluster) -> set[str]:
    cluster.add({job: {"shell": f"seq {lines}"} for job, lines in LINES.items()})
    for job in LINES:
        cluster.rota("job", "run", job, "--wait")
    return {run["id"] for run in cluster.all("runs")}


def check_logs(cluster: Cluster) -> None:
    for job, lines in LINES.items():
        assert cluster.rota("run", "logs", job).split() == [str(line + 1) for line in range(lines)], job
    assert cluster.rota("run", "logs", "long", "--grep", "54321") == "54321\n"


def copies(cluster: Cluster, node: str) -> set[str]:
    with closing(sqlite3.connect(cluster.folder / node / "copies.db")) as file:
        return {run for (run,) in file.execute("SELECT run FROM log WHERE closed_at IS NOT NULL")}


def test_both_holders_stop_at_once() -> None:
    with Cluster(nodes=3) as cluster:
        stop(cluster, "n2", "n3")
        runs = run_jobs(cluster)
        cluster.testnet("start", "n2")
        await_nodes(cluster, "n1", "n2")
        stop(cluster, "n1")
        check_logs(cluster)

        for node in "n1", "n3":
            cluster.testnet("start", node)
        await_nodes(cluster, "n1", "n2", "n3")
        stop(cluster, "n1", "n2")
        assert copies(cluster, "n3") == runs
        check_logs(cluster)


def test_a_log_that_lost_a_holder_is_copied_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "absent-holder=0s")
    with Cluster(nodes=3) as cluster:
        stop(cluster, "n2", "n3")
        runs = run_jobs(cluster)
        for old, new in ("n1", "n2"), ("n2", "n3"):
            cluster.testnet("start", new)
            eventually(lambda: copies(cluster, new) == runs, what=f"{new} has the logs")
            cluster.testnet("kill", old)
        eventually(lambda: cluster.rota("run", "logs", "short", codes=range(9)) == "1\n")
        check_logs(cluster)


@pytest.mark.parametrize("query", ["", "?schema=rota&connections=2"])
def test_a_master_reads_postgres_without_a_node(query: str) -> None:
    """The log store's user may create tables only in the store's schema."""
    with Cluster("postgres") as cluster:
        admin = (cluster.folder / "store.url").read_text().strip()
        psql(admin, "CREATE ROLE logs LOGIN PASSWORD 'secret'; GRANT ALL ON SCHEMA rota TO logs")
        url = f"postgres://logs:secret@{admin.partition('@')[2]}{query}"
        if (cluster.folder / "store/pooler").exists():
            url = url.replace("@127.0.0.1", "@127.0.0.2")
        stop(cluster, "n1")
        cluster.add_flags("n1", "--log-store", url)
        cluster.testnet("start", "n1")
        cluster.restart("m1", "--log-store", url)
        run_jobs(cluster)
        stop(cluster, "n1")
        await_nodes(cluster)
        check_logs(cluster)
        assert "54321" in cluster.rota("run", "search", "54321")
        backup = json.loads(cluster.rota("cluster", "backup", cluster.folder / "backup", "-o", "json"))
        assert backup["logs_missing"] == 0

        # This is what a host leaves behind when it is lost before it closes a log.
        psql(admin, "UPDATE rota.log SET closed_at = NULL")
        eventually(lambda: "n1 did not finish this log" in cluster.rota("run", "logs", "short"))
        assert cluster.rota("run", "logs", "short", "-f").startswith("1\n")


def test_a_log_on_a_dead_node_blames_no_log_store() -> None:
    with Cluster() as cluster:
        run_jobs(cluster)
        cluster.testnet("kill", "n1")
        cluster.rota("run", "logs", "short", codes=range(1, 10))
        assert "is on n1, which does not respond" in cluster.notes and "log store" not in cluster.notes


@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_successes_do_not_displace_the_logs_of_failures(store: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "retention=1s")
    with Cluster(store, nodes=2) as cluster:
        stop(cluster, "n2")
        if store == "postgres":
            stop(cluster, "n1")
            cluster.add_flags("n1", "--log-store", (cluster.folder / "store.url").read_text().strip())
            cluster.testnet("start", "n1")
        # Even the good timers fail at their first attempt.
        command = 'echo "$ROTA_TIMER"; test "${ROTA_TIMER%-*} $ROTA_ATTEMPT" = "good 2"'
        cluster.add({"remind": {"timers": {}, "keep": {"runs": 3}, "retries": 1, "shell": command}})

        def run(keys: list[str], state: str) -> list[str]:
            cluster.ask("POST", "jobs/remind/timers:batch", {"items": [{"key": key, "in": "0s"} for key in keys]})
            eventually(lambda: all(cluster.ask("GET", f"jobs/remind/timers/{key}")["state"] == state for key in keys))
            return [cluster.ask("GET", f"jobs/remind/timers/{key}")["run"] for key in keys]

        def check_failures() -> None:
            assert [cluster.rota("run", "logs", each).split()[0] for each in failed] == ["bad-1", "bad-2"]

        failed = run(["bad-1", "bad-2"], "failed")
        oldest = run(["good-0"], "done")[0]
        run([f"good-{number}" for number in range(1, 9)], "done")
        eventually(lambda: "good-0" not in cluster.rota("run", "logs", oldest, codes=range(9)), what="retention is applied")
        check_failures()

        if store == "sqlite":
            cluster.testnet("start", "n2")
            await_nodes(cluster, "n1", "n2")
            stop(cluster, "n1")
            check_failures()
            with closing(sqlite3.connect(cluster.folder / "n2/copies.db")) as file:
                assert {each for (each,) in file.execute("SELECT run FROM log WHERE has_failed")} == set(failed)


def test_a_neighbour_learns_which_runs_failed() -> None:
    """A short log is copied in a batch, and a long one by pages."""
    with Cluster(nodes=2) as cluster:
        commands = {f"{size}-{code}": f"seq {LINES[size]}; exit {code}" for size in ("short", "long") for code in (0, 1)}
        cluster.add({job: {"shell": command, "where": {"nodes": ["n1"]}} for job, command in commands.items()})
        for job in commands:
            cluster.rota("job", "run", job, "--wait", codes=range(9))
        runs = {run["id"]: run["state"] == "failed" for run in cluster.all("runs")}
        eventually(lambda: copies(cluster, "n2") == runs.keys())
        with closing(sqlite3.connect(cluster.folder / "n2/copies.db")) as file:
            assert dict(file.execute("SELECT run, has_failed FROM log")) == runs
