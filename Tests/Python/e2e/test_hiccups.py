"""No run is dropped or held up by a store that hangs, by another tenant's backlog, or by an end that is too large."""

import contextlib
import fcntl
import os
import random
import signal
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from pathlib import Path

import pytest

from harness.cluster import Cluster, eventually

STORES = ["sqlite", "postgres", "etcd"]


def instant(seconds: float) -> str:
    return datetime.fromtimestamp(int(seconds), timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


@contextlib.contextmanager
def hanging(cluster: Cluster, store: str) -> Iterator[None]:
    if store == "sqlite":
        with open(cluster.folder / "store.db.wlock") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield
        return
    if store == "etcd":
        server = (cluster.folder / "store/pid").read_text().strip()
    else:
        server = Path((cluster.folder / "store/place").read_text().strip(), "data/postmaster.pid").read_text().split()[0]
    os.kill(int(server), signal.SIGSTOP)
    try:
        subprocess.run(["pkill", "-STOP", "-P", server])
        yield
    finally:
        subprocess.run(["pkill", "-CONT", "-P", server])
        os.kill(int(server), signal.SIGCONT)


def add_jobs_due_soon(cluster: Cluster, delays: list[float], starts: Path) -> list[str]:
    """Returns the names of one-time jobs just before their delays begin. On a slow machine it tries again with more time."""
    for lead in 2, 8, 32, 128:
        begin = time.time() + lead
        times = {f"j{int(begin)}-{index}": instant(begin + 1 + delay) for index, delay in enumerate(delays)}
        try:
            cluster.add({name: {"schedule": f"@at {due}", "shell": f"echo {name} >>{starts}"} for name, due in times.items()})
        except AssertionError:
            if time.time() < begin:
                raise
        if (rest := begin - time.time()) > 0:
            time.sleep(rest)
            return list(times)
    pytest.fail("the jobs were never stored before their times")


@pytest.mark.parametrize("store", STORES)
def test_one_time_jobs_run_once_while_the_store_hangs(store: str, tmp_path: Path, is_full: bool) -> None:
    chance = random.Random(1)
    # Seven seconds are longer than a node trusts its session, and shorter than it waits for the answer to a claim.
    lengths = [chance.uniform(1, 20) for _ in range(50)] if is_full else [7.0]
    starts = tmp_path / "starts"
    starts.touch()
    names: list[str] = []
    with Cluster(store, nodes=2) as cluster:
        for length in lengths:
            names += add_jobs_due_soon(cluster, [chance.uniform(0, min(length, 4)) for _ in range(10)], starts)
            with hanging(cluster, store):
                time.sleep(length)
            eventually(lambda: set(starts.read_text().split()) >= set(names), what=f"all run after a hang of {length:.1f} s")
        eventually(lambda: not list(cluster.all("runs", state="running")))
        states = [run["state"] for run in cluster.all("runs")]
        print({state: states.count(state) for state in set(states)})
        assert [name for name in names if starts.read_text().split().count(name) != 1] == []


@pytest.mark.parametrize("store", STORES)
def test_a_backlog_holds_up_no_other_tenant(store: str, is_full: bool) -> None:
    count = 10_000 if is_full else 1_001
    with Cluster(store) as cluster:
        cluster.rota("tenant", "set", "lab", "running=1")
        cluster.add({"stuck": {"schedule": "* * * * *", "overlap": "allow", "where": {"nodes": ["x"]}, "shell": "true"}}, tenant="lab")
        span = ["--from", instant(time.time() - 60 * (count + 10)), "--to", instant(time.time() - 120)]
        cluster.rota("--tenant", "lab", "job", "backfill", "stuck", *span, "--limit", str(count), "--yes")
        first = {"shell": "test $ROTA_ATTEMPT -gt 1", "retries": {"limit": 1, "backoff": "1ms"}}
        cluster.add({"first": first, "follower": {"after": "first", "shell": "true"}})
        cluster.rota("job", "run", "first")
        eventually(lambda: list(cluster.all("runs", job="follower", state="succeeded")))
        runs = list(cluster.all("runs"))[::-1]
        for run, ready in zip(runs, [runs[0]["instant"]] + [run["finished"] for run in runs]):
            print(f"{run['job']} ({run['cause']}) waited {datetime.fromisoformat(run['claimed']) - datetime.fromisoformat(ready)}")


@pytest.mark.parametrize("store, is_refused", [("etcd", True), ("sqlite", False)])
def test_a_chain_is_refused_if_the_store_could_not_take_its_end(store: str, is_refused: bool) -> None:
    values = {f"p{index}": "x" * 1000 for index in range(15)}
    schedule = [{"cron": "@yearly", "parameters": values}]
    first = {"parameters": {name: {"default": ""} for name in values}, "schedule": schedule, "shell": "true"}
    followers = {f"f{index}": {"after": "first", "shell": "true"} for index in range(110)}
    with Cluster(store) as cluster:
        cluster.add({"first": first})
        with pytest.raises(AssertionError, match="schedule-parameters-too-large") if is_refused else contextlib.nullcontext():
            cluster.add(followers)
        assert len(list(cluster.all("jobs"))) == (1 if is_refused else 111)


def test_a_late_success_is_not_repeated_and_keeps_its_log(tmp_path: Path) -> None:
    gate = tmp_path / "gate"
    with Cluster(nodes=2) as cluster:
        task = f"echo working; until test -e {gate}; do sleep 0.1; done"
        cluster.add({"pay": {"shell": task, "node_loss": "retry(1)", "where": {"nodes": ["n2"]}}})
        cluster.add({"once": {"shell": task, "where": {"nodes": ["n2"]}}})
        cluster.rota("job", "run", "once", "pay")
        eventually(lambda: "working" in cluster.rota("run", "logs", "once", codes=range(10)))
        eventually(lambda: "working" in cluster.rota("run", "logs", "pay", codes=range(10)))
        cluster.rota("job", "pause", "pay")
        os.kill(cluster.pid_of("n2"), signal.SIGSTOP)
        gate.touch()
        eventually(lambda: next(cluster.all("runs"))["finished"])
        os.kill(cluster.pid_of("n2"), signal.SIGCONT)
        for job in "pay", "once":
            eventually(lambda: [run["state"] for run in cluster.all("runs", job=job)] == ["succeeded"])
            eventually(lambda: "working" in cluster.rota("run", "logs", job, codes=range(10)))
        eventually(lambda: not [incident for incident in cluster.ask("GET", "incidents")["items"] if incident["kind"] == "lost"])
        assert not cluster.ask("GET", "triggers")["items"]


def test_a_repeated_request_gets_its_first_answer_and_undoes_nothing_newer() -> None:
    with Cluster(masters=2) as cluster:

        def send(master: str, method: str, path: str, body: object = None) -> tuple[int, str]:
            headers = {"Idempotency-Key": "once"}
            answer = cluster.session.request(method, f"{cluster.url_of(master)}/v1/{path}", json=body, headers=headers)
            assert answer.ok, answer.text
            return answer.status_code, answer.text

        cluster.add({"stuck": {"where": {"nodes": ["x"]}, "shell": "true"}})
        requests = [("DELETE", "jobs/stuck/triggers", None), ("POST", "tokens", {"name": "ci", "role": "reader"})]
        requests += [("POST", "jobs/stuck:resume", None)]
        with ThreadPoolExecutor(6) as pool:
            racing = [[pool.submit(send, master, *request) for master in ["m1", "m2"] * 3] for request in requests]
        first = [answer for copies in racing for answer in {copy.result() for copy in copies}]
        cluster.rota("job", "run", "stuck")
        cluster.rota("job", "pause", "stuck")
        assert [send("m2", *request) for request in requests] == first
        assert len(cluster.ask("GET", "triggers")["items"]) == 1
        assert cluster.ask("GET", "jobs/stuck")["status"]["paused"]
        cluster.add({"large": {"shell": "true #" + "x" * 20_000}})
        send("m1", "POST", "jobs/large:pause")
        cluster.rota("job", "resume", "large")
        cluster.session.post(f"{cluster.url}/v1/jobs/large:pause", headers={"Idempotency-Key": "once"})
        assert not cluster.ask("GET", "jobs/large")["status"].get("paused")


def test_a_saved_answer_is_not_given_to_another_token_of_the_same_name() -> None:
    with Cluster() as cluster:
        answers = []
        for _ in range(2):
            token = cluster.rota("token", "create", "deploy", "--role", "admin").strip()
            headers = {"Authorization": f"Bearer {token}", "Idempotency-Key": "once"}
            answers.append(cluster.session.post(f"{cluster.url}/v1/tokens", json={"name": "ci", "role": "reader"}, headers=headers))
        assert answers[0].json()["token"] not in answers[1].text


def test_edits_say_what_they_cannot_change() -> None:
    with Cluster() as cluster:
        cluster.add({"stuck": {"schedule": "@every 1s", "jitter": "1h", "where": {"nodes": ["x"]}, "shell": "true"}})
        for hours in range(2, 8):
            cluster.rota("job", "set", "stuck", f"jitter={hours}h")
        cluster.rota("job", "set", "stuck", "jitter=0s", codes=range(1, 10))
        assert "edited too often" in cluster.notes
        cluster.rota("job", "run", "stuck")
        cluster.rota("job", "set", "stuck", "last_day=2020-01-01")
        assert "its waiting starts will still run: 1" in cluster.notes
        cluster.rota("job", "next", "stuck")
        assert "Earlier starts are still waiting" in cluster.notes


def test_a_time_that_an_edit_withdraws_during_its_delay_has_a_verdict() -> None:
    with Cluster() as cluster:
        cluster.add({"pay": {"schedule": "* * * * * *", "jitter": "1d", "where": {"nodes": ["x"]}, "shell": "true"}})
        cluster.rota("job", "set", "pay", "schedule=0 0 29 2 *")
        assert "was still waiting out its jitter, and is now skipped" in cluster.notes
        assert cluster.ask("GET", "jobs/pay/why")["verdict"] == "skipped"
