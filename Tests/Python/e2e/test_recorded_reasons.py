"""What a person or Rota itself has decided about a run is what its record, the status and `rota why` say."""

import os
import pty
import subprocess
from pathlib import Path

from harness.cluster import Cluster, eventually


def test_a_cancelled_start_says_who_cancelled_it() -> None:
    with Cluster() as cluster:
        cluster.rota("pool", "add", "db", "limit=1")
        cluster.add({"long": {"pool": "db", "shell": "sleep 600"}})
        cluster.rota("job", "run", "long")
        eventually(lambda: list(cluster.all("runs", state="running")))
        cluster.add({"report": {"pool": "db", "schedule": "@every 1s", "shell": "true"}})
        (start,) = eventually(lambda: cluster.ask("GET", "triggers")["items"])
        cluster.rota("job", "cancel", "report")
        why = cluster.rota("why", "report", "--at", start["instant"])
        assert f"when {cluster.ask('GET', 'whoami')['name']} cancelled it" in why and "overlap" not in why


def test_ended_leftovers_are_listed_until_the_job_says_what_it_wants() -> None:
    with Cluster() as cluster:
        def listed() -> set[str]:
            return {incident["subject"] for incident in cluster.ask("GET", "incidents")["items"] if incident["kind"] == "leftovers"}

        backup = {"command": "sleep 600 &"}
        cluster.add({"asked": {"shell": backup | {"leftovers": "end"}}, "unasked": {"shell": backup}, "mended": {"shell": backup}})
        cluster.add({"hook": {"shell": backup, "timers": {}}})
        cluster.ask("PUT", "jobs/hook/timers/k", {"in": "0s"})
        cluster.rota("job", "run", "asked", "--wait")
        cluster.rota("job", "run", "unasked", "mended", "--wait")
        eventually(lambda: listed() >= {"unasked", "mended", "hook"})
        assert listed() == {"unasked", "mended", "hook"}
        assert "shell.leftovers" in cluster.rota("status", codes=range(10))
        cluster.rota("job", "set", "unasked", "shell.leftovers=end")
        cluster.rota("job", "set", "hook", "shell.leftovers=leave")
        cluster.rota("job", "set", "mended", "shell.command=true")
        cluster.rota("job", "run", "mended", "--wait")
        eventually(lambda: not listed())


def test_a_queue_keeps_the_times_that_misfire_asks_for(tmp_path: Path) -> None:
    gate, times = tmp_path / "gate", tmp_path / "times"
    with Cluster() as cluster:
        task = f"until test -e {gate}; do sleep 0.05; done; echo $ROTA_SCHEDULED_AT >>{times}"
        cluster.add({"hourly": {"schedule": "@every 1s", "overlap": "queue", "misfire": "all(100)", "shell": task}})
        eventually(lambda: len(cluster.ask("GET", "triggers")["items"]) >= 4, seconds=30)
        gate.touch()
        eventually(lambda: times.exists() and len(times.read_text().split()) >= 6)
        seconds = [int(time[17:19]) for time in times.read_text().split()[:6]]
        assert seconds == [(seconds[0] + step) % 60 for step in range(6)]


def answering(cluster: Cluster, answer: str, *words: str) -> int:
    """Runs a command on a terminal, and returns its exit code."""
    keyboard, terminal = pty.openpty()
    os.write(keyboard, f"{answer}\n".encode())
    settings = os.environ | {"ROTA_URL": cluster.url, "ROTA_TOKEN": cluster.token, "XDG_STATE_HOME": str(cluster.folder)}
    code = subprocess.run([cluster.programs / "rota", *words], env=settings, stdin=terminal, stderr=terminal).returncode
    os.close(terminal)
    os.close(keyboard)
    return code


def test_a_retry_that_cannot_be_checked_says_so_and_asks_on_a_terminal() -> None:
    with Cluster() as cluster:
        cluster.add({"fetch": {"serial": True, "shell": "true"}, "load": {"after": "fetch", "shell": "true"}})
        for _ in range(2):
            cluster.rota("job", "run", "fetch", "--graph")
        newer, older = (run["id"] for run in cluster.all("runs", job="load"))
        assert answering(cluster, "n", "run", "retry", newer, "--again", "--wait") == 0
        assert answering(cluster, "n", "run", "retry", older, "--again") != 0
        assert len(list(cluster.all("runs", job="load"))) == 3
        assert answering(cluster, "y", "run", "retry", older, "--again", "--wait") == 0
        cluster.rota("run", "retry", older, "--again")
        assert "may read the data of that time" in cluster.notes


def test_a_backfill_says_that_it_may_repeat_one_under_another_schedule() -> None:
    with Cluster() as cluster:
        week = "job", "backfill", "daily", "--from", "2024-03-01", "--to", "2024-03-04"
        cluster.add({"daily": {"schedule": "0 3 * * *", "shell": "true"}})
        cluster.rota(*week, "--yes", "--wait")
        cluster.rota(*week, "--plan")
        assert "backfilled before" not in cluster.notes
        cluster.rota("job", "set", "daily", "schedule=0 4 * * *")
        cluster.rota(*week, "--plan")
        assert "backfilled before" in cluster.notes
