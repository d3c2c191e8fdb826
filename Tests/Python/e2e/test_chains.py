"""Repairs of a chain run the right steps for the right day, and a backfill keeps its days apart while nodes are killed."""

import json
import re
import shlex
import threading
from datetime import date, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from harness.cluster import STORES, Cluster, eventually

STEPS = ["extract", "clean", "load", "report"]


class Chain:
    """A daily chain whose steps share one staging file, and note which day they have found in it."""

    def __init__(self, cluster: Cluster, pause: float = 0) -> None:
        self.cluster = cluster
        self.folder = cluster.folder / "chain"
        self.folder.mkdir()
        self.folder.chmod(0o777)
        specs = {}
        for before, name in zip([None, *STEPS], STEPS):
            stage = "echo $day >staging" if before is None else "true"
            command = (
                f"cd {self.folder}; day=${{ROTA_SCHEDULED_AT%T*}}; [ ! -e break-{name} ] || exit 1; {stage}; sleep {pause}; "
                f"if rm hold-{name}-$day 2>/dev/null; then sleep 600; exit 1; fi; "
                f'echo "{name} $day $(cat staging) $ROWS" >>journal; echo ::set rows=1'
            )
            environment = {"ROWS": "{{after.load.rows}}"} if name == "report" else {}
            specs[name] = {"shell": {"command": command, "environment": environment}, "node_loss": "retry(5)"}
            specs[name] |= {"after": before} if before else {"schedule": "0 2 * * *"}
        cluster.add(specs)

    def journal(self) -> list[list[str]]:
        """What has run since this was last asked: the step, its day, the day in the file, and what it was given."""
        file = self.folder / "journal"
        lines = file.read_text().splitlines() if file.exists() else []
        file.unlink(missing_ok=True)
        return [line.split() for line in lines]

    def run_day(self, day: date, broken: str | None = None) -> None:
        if broken:
            (self.folder / f"break-{broken}").touch()
        span = ["--from", str(day), "--to", str(day + timedelta(1))]
        self.cluster.rota("--utc", "job", "backfill", "extract", *span, "--yes", "--wait", codes=(6 if broken else 0,))
        if broken:
            (self.folder / f"break-{broken}").unlink()
        self.journal()

    def repair(self, *commands: str) -> list[list[str]]:
        """Types the commands, and returns what has run. RUN is the first run that a list has shown."""
        run = ""
        for line in commands:
            words = [run if word == "RUN" else word for word in shlex.split(line)]
            output = self.cluster.rota("--utc", *words)
            run = run or "".join(re.findall(r"^\w{26}\b", output, re.M)[:1])
        return self.journal()

    def await_report(self, day: date) -> None:
        eventually(lambda: self.cluster.ask("GET", "runs", job="report", state="succeeded", instant=f"{day}T02:00:00Z")["items"])


def test_recipes() -> None:
    with Cluster() as cluster:
        chain = Chain(cluster)
        chain.run_day(date(2020, 3, 1), broken="load")
        ran = chain.repair("run logs load", "run retry load --graph --wait")
        assert [row[:2] for row in ran] == pairs(STEPS[2:], ["2020-03-01"]), "a failed step runs for its own day, and the rest follows"
        chain.run_day(date(2020, 3, 2), broken="load")
        ran = chain.repair("run mark load succeeded --set rows=1200 --reason 'loaded with psql'")
        chain.await_report(date(2020, 3, 2))
        assert ran + chain.journal() == [["report", *["2020-03-02"] * 2, "1200"]], "after a mark only the rest runs, with its result"
        chain.run_day(date(2026, 12, 1))
        chain.run_day(date(2026, 12, 2))
        ran = chain.repair(
            "run list --job load --from 2026-12-01 --to 2026-12-02", "run retry RUN --again --plan", "run retry RUN --again --wait"
        )
        assert [row[:2] for row in ran] == pairs(STEPS[2:], ["2026-12-01"]), "wrong data is made anew from that step on, for that day"
        backfill = "job backfill extract --from 2026-11-02 --to 2026-11-09"
        ran = chain.repair(f"{backfill} --plan", f"{backfill} --yes --wait")
        week = [f"2026-11-0{day}" for day in range(2, 9)]
        assert [row[:2] for row in ran] == pairs(STEPS, week), "a missed week goes through the chain day by day"


def test_retried_call() -> None:
    keys = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            keys.append(self.headers["Idempotency-Key"])
            self.send_response(500 if len(keys) == 1 else 200)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    with HTTPServer(("127.0.0.1", 0), Handler) as service, Cluster() as cluster:
        threading.Thread(target=service.serve_forever, daemon=True).start()
        cluster.add({"pay": {"http": {"method": "POST", "url": f"http://127.0.0.1:{service.server_port}/"}}})
        cluster.rota("job", "run", "pay", "--wait", codes=(6,))
        cluster.rota("run", "retry", "pay", "--wait")
        cluster.rota("job", "run", "pay", "--wait")
        service.shutdown()
    assert keys[0] == keys[1] != keys[2], "a retry by hand sends the same Idempotency-Key, and a new start another"


def test_held_starts() -> None:
    with Cluster() as cluster:
        cluster.add({"bulk": {"schedule": "* * * * *", "overlap": "allow", "shell": "true"}, "urgent": {"shell": "true"}})
        cluster.rota("job", "pause", "bulk", "--for", "2h")
        cluster.rota("job", "backfill", "bulk", "--from", "2020-01-01", "--to", "2020-01-02", "--limit", "2000", "--yes")
        cluster.rota("job", "run", "urgent", "--wait", "--timeout", "1m")
        assert not cluster.ask("GET", "runs", job="bulk")["items"], "1,440 starts that wait for a pause to end hide no other"


def pairs(steps: list[str], days: list[str]) -> list[list[str]]:
    return [[step, day] for day in days for step in steps]


@pytest.mark.slow
@pytest.mark.parametrize("store", STORES)
def test_a_backfill_keeps_its_days_apart(store: str) -> None:
    with Cluster(store=store, nodes=3) as cluster:
        chain = Chain(cluster, pause=0.05)
        hold = chain.folder / "hold-load-2020-04-19"
        hold.touch()
        span = ["--from", "2020-04-01", "--to", "2020-05-01"]
        backfill = json.loads(cluster.rota("--utc", "job", "backfill", "extract", *span, "--yes", "-o", "json"))["id"]
        # One node comes back at once. Another stays dead, with a run that would never end.
        eventually(lambda: cluster.ask("GET", f"backfills/{backfill}")["counts"]["succeeded"] >= 5, 180)
        victim = eventually(lambda: cluster.ask("GET", "runs", state="running")["items"])[0]["node"]
        cluster.testnet("kill", victim)
        cluster.testnet("start", victim)
        eventually(lambda: not hold.exists(), 180)
        held = cluster.ask("GET", "runs", job="load", instant="2020-04-19T02:00:00Z")["items"][0]
        cluster.testnet("kill", held["node"])
        cluster.rota("backfill", "show", backfill, "--wait", "--timeout", "5m")
        ran = chain.journal()
        assert cluster.ask("GET", f"runs/{held['id']}")["state"] == "lost"
        days = [str(date(2020, 4, 1) + timedelta(count)) for count in range(30)]
        assert all(row[1] == row[2] for row in ran), f"on {store}, each of {len(ran)} runs has read its own day"
        # A run that was lost with its node may have done its work, and is repeated.
        order = [list(pair) for pair in dict.fromkeys(tuple(row[:2]) for row in ran)]
        assert order == pairs(STEPS, days), "and all 30 days went through the chain in order"


@pytest.mark.parametrize("store", STORES)
def test_an_approval_keeps_its_deadline_when_it_moves(store: str) -> None:
    with Cluster(store, nodes=2) as cluster:

        def attempt(number: int, state: str = "running") -> dict:
            return eventually(lambda: [run for run in cluster.all("runs", job="gate", state=state) if run["attempt"] == number])[0]

        cluster.add({"gate": {"approval": {"deadline": "1h"}}})
        cluster.rota("job", "run", "gate")
        first = attempt(1)
        cluster.rota("node", "drain", first["node"], "--yes")
        assert attempt(2)["approval"]["deadline"] == first["approval"]["deadline"]
        cluster.rota("node", "undrain", first["node"])
        cluster.testnet("kill", attempt(2)["node"])
        assert attempt(3)["approval"]["deadline"] == first["approval"]["deadline"]
        cluster.rota("run", "refuse", attempt(3)["id"])
        cluster.rota("run", "retry", "gate")
        assert attempt(4)["approval"]["deadline"] > first["approval"]["deadline"], "a new request has a deadline of its own"


def test_a_pause_and_a_repetition_warn_of_their_surprises() -> None:
    with Cluster() as cluster:
        cluster.add({
            "first": {"shell": "true"}, "second": {"shell": "true", "after": "first"},
            "send": {"http": {"url": f"{cluster.url}/healthz"}, "after": "second"},
            "tidy": {"shell": "true", "after": {"send": "ended"}},
        })
        cluster.rota("job", "run", "first", "--graph")
        cluster.rota("run", "retry", "second", "--again")
        assert re.search(r"same\s+idempotency\s+key", cluster.notes) and "send" in cluster.notes
        cluster.rota("job", "pause", "second")
        assert "tidy still runs" in cluster.notes and "send still" not in cluster.notes
        cluster.rota("job", "pause", "first")
        assert "still runs" not in cluster.notes
