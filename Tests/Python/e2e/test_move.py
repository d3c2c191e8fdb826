"""A working cluster moves from SQLite to another store. test_old_data.py kills the move at random points."""

import contextlib
import sqlite3
import time
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest

from harness.cluster import Cluster, eventually
from harness.store_move import TARGETS, Move, server


def check_refusals_afterwards(move: Move, copy: Path) -> None:
    assert move.finish() is None
    assert "already holds a cluster" in move.refusal("store", "move", "--store", f"sqlite://{copy}", "--to", move.new)
    other = move.new + ("-other" if move.new.startswith("etcd") else "?schema=other")
    assert "moved to another store" in move.refusal("store", "move", "--store", move.old, "--to", other)
    assert move.master("store", "move", "--store", move.old, "--to", other, "--start-over").returncode == 0
    # Earlier releases run the first of these as they open the file, and one of the others in every commit.
    opening = "INSERT INTO event(number, at, body) SELECT 0, 0, x'' WHERE NOT EXISTS(SELECT 1 FROM event)"
    with contextlib.closing(sqlite3.connect(move.old.removeprefix("sqlite://"))) as file:
        for statement in opening, "UPDATE meta SET writes=writes+1", "UPDATE session SET beat=beat+1":
            with pytest.raises(sqlite3.IntegrityError, match="has moved"):
                file.execute(statement)


@pytest.mark.parametrize("store", TARGETS)
def test_the_old_cluster_runs_on_between_two_attempts(store: str) -> None:
    with server(store) as url, Cluster() as cluster:

        def members(verb: str) -> None:
            for member in "m1", "n1":
                cluster.testnet(verb, member)

        def runs(job: str) -> list[dict[str, Any]]:
            return sorted(cluster.all("runs", job=job), key=lambda run: run["instant"])

        def await_tick() -> None:
            now = time.time()
            eventually(lambda: any(datetime.fromisoformat(run["instant"]).timestamp() > now for run in runs("tick")))

        def send_with_keys() -> list[int]:
            """Starts and backfills a job that no node may run, and edits another."""
            period = {"from": "2020-06-01T00:00:00Z", "to": "2021-06-01T00:00:00Z"}
            edit = {"items": [{"name": "edited", "spec": {"shell": "echo first"}}]}
            answers = [
                cluster.session.post(f"{cluster.url}/v1/{path}", json=body, headers={"Idempotency-Key": "once"})
                for path, body in [("jobs/keyed/runs", {}), ("jobs/keyed:backfill", period), ("apply", edit)]
            ]
            return [answer.status_code for answer in answers]

        gate, copy = cluster.folder / "gate", cluster.folder / "copy.db"
        script = f"echo begun; until [ -e {gate} ]; do sleep 0.1; done; echo ended"
        cluster.add(
            {
                "tick": {"schedule": "* * * * * *", "overlap": "allow", "misfire": "all(1000)", "shell": "true"},
                "long": {"overlap": "queue", "outage_grace": "10m", "shell": script},
                "keyed": {"schedule": "0 0 1 7 *", "overlap": "allow", "where": {"nodes": ["none"]}, "shell": "true"},
                "later": {"timers": {}, "shell": "true"},
            }
        )
        cluster.ask("POST", "jobs/later/timers:batch", {"items": [{"key": f"k{number}", "in": "1h"} for number in range(600)]})
        cluster.ask("POST", "jobs/long/runs", {})
        (long,) = eventually(lambda: runs("long"))
        cluster.ask("POST", "jobs/long/runs", {})
        await_tick()
        move = Move(cluster.folder, url, None)
        assert "systemctl stop" in move.refusal(*move.words)
        assert move.master("store", "backup", "--store", move.old, "--to", str(copy)).returncode == 0

        members("kill")
        move.kill(after_bytes=95)
        assert "has not finished" in move.refusal("store", "accept", "--yes", "--store", url)
        members("start")
        # The partial copy has this start.
        (waiting,) = cluster.ask("GET", "triggers", job="long")["items"]
        cluster.ask("DELETE", f"triggers/{waiting['id']}")
        await_tick()
        statuses = send_with_keys()
        cluster.add({"edited": {"shell": "echo second"}})
        members("kill")
        assert move.finish()["timers"] == 600
        members("start")

        assert send_with_keys() == [*statuses[:2], 409]
        assert len(cluster.ask("GET", "triggers", job="keyed")["items"]) == 2
        assert "echo second" in str(cluster.ask("GET", "jobs/edited")["spec"])

        await_tick()
        assert cluster.ask("GET", "triggers", job="long")["items"] == []
        assert cluster.ask("GET", "jobs/later/timers", limit=1)["counts"]["waiting"] == 600
        # The runner has kept this task going through both attempts.
        gate.touch()
        eventually(lambda: [run["state"] for run in runs("long")] == ["succeeded"])
        assert cluster.rota("run", "logs", long["id"]).split() == ["begun", "ended"]

        def has_each_second_once() -> bool:
            seconds = [int(datetime.fromisoformat(run["instant"]).timestamp()) for run in runs("tick") if run["attempt"] == 1]
            return seconds == list(range(seconds[0], seconds[-1] + 1))

        eventually(has_each_second_once)
        fences = [run["fence"] for run in runs("tick")]
        assert len(set(fences)) == len(fences)
        check_refusals_afterwards(move, copy)
