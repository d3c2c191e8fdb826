"""Timers in groups run in order and within their limit, and a webhook starts a chain. Judged by what the tasks write."""

import itertools
import random
import sys
import time
from collections import defaultdict
from pathlib import Path

import pytest
import requests

from harness.cluster import ROOT, STORES, Cluster, eventually
from harness.shop import counts
from harness.shop_database import connect, shop_database

sys.path.insert(0, str(ROOT / "clients/python"))
from rota_worker import FakeCluster, NewTimer, Refused, Run, Timers, Worker  # noqa: E402

SECRET = {"kind": "secret", "name": "hook", "spec": {"value": "0123456789abcdef0123"}}
HOOK = {"verify": "token", "secret": "hook"}


def deliver(cluster: Cluster, job: str, body: str) -> requests.Response:
    return requests.post(f"{cluster.url}/hooks/default/{job}", body, headers={"Authorization": "Bearer 0123456789abcdef0123"}, timeout=60)


def lines(file: Path) -> list[str]:
    return file.read_text().splitlines() if file.exists() else []


@pytest.mark.parametrize("store", STORES)
def test_groups_keep_their_order_while_nodes_are_killed(store: str) -> None:
    chance, groups, each = random.Random(1), "abcd", 25
    with Cluster(store=store, nodes=2) as cluster:
        journal = cluster.folder / "journal"
        command = f'echo "began $ROTA_TIMER" >>{journal}; sleep 0.1; echo "ended $ROTA_TIMER" >>{journal}'
        cluster.add({"sync": {"timers": {"group_limit": 1}, "shell": command}})
        items = [{"key": f"{group}{number}", "group": group, "in": "0s"} for number in range(each) for group in groups]
        cluster.ask("POST", "jobs/sync/timers:batch", {"items": items})
        for node in "n1", "n2":
            time.sleep(chance.uniform(0.2, 0.8))
            cluster.testnet("kill", node)
            cluster.testnet("start", node)
        eventually(lambda: not counts(cluster, "sync").keys() & {"waiting", "running"}, what="all timers have ended")
        # A run that was lost with its node is not repeated, and is listed.
        lost = {timer["key"] for timer in cluster.all("jobs/sync/timers", state="failed")}
        seen = defaultdict(list)
        for line in lines(journal):
            seen[line.split()[1][0]].append(line)
        for group in groups:
            expected = [f"{step} {group}{number}" for number, step in itertools.product(range(each), ("began", "ended"))]
            assert seen[group] == [line for line in expected if line.split()[1] not in lost or line in seen[group]]


def test_every_way_to_set_a_timer_names_its_group() -> None:
    with Cluster() as cluster, shop_database("sqlite") as database:
        gate, journal = cluster.folder / "gate", cluster.folder / "journal"
        command = f"cat >>{journal}; echo >>{journal}; until [ -e {gate} ]; do sleep 0.05; done"
        cluster.ask("POST", "apply", {"items": [SECRET]})
        cluster.add({"sync": {"timers": {"group_limit": 1}, "hook": HOOK | {"group": "/user"}, "shell": command}})
        cluster.add({"plain": {"timers": {}, "shell": "true"}})
        database.drain(cluster, "outbox")
        cluster.rota("timer", "set", "sync", "first", "--in", "0s", "--group", "7", "--payload", "1")
        timers = Timers("sync", cluster.url, cluster.token)
        timers.add(2, key="second", group=7)
        assert deliver(cluster, "sync", '{"user":7}').status_code == 202 and deliver(cluster, "sync", "{}").status_code == 422
        with connect(database.url) as connection:
            timers.within(connection).add(4, key="fourth", group=7)
        eventually(lambda: len(list(cluster.all("jobs/sync/timers", group="7"))) == 4 and lines(journal) == ["1"])
        assert "behind the timer first in the group 7 (attempt 1 is running" in cluster.rota("why", "sync", "--timer", "second")
        eventually(lambda: "for its turn in its group" in cluster.rota("why", "sync"))
        gate.touch()
        eventually(lambda: lines(journal) == ["1", "2", '{"user":7}', "4"], what="they have run in order")
        with pytest.raises(Refused, match="group_limit"):
            Timers("plain", cluster.url, cluster.token).add(group=7)

        # Those that wait when the limit is removed still run.
        timers.add(5, group=7, when=2)
        cluster.add({"sync": {"timers": {}, "shell": command}})
        eventually(lambda: lines(journal)[-1] == "5")


def test_a_backup_keeps_the_order_of_a_group(tmp_path: Path) -> None:
    journal, backup = tmp_path / "journal", str(tmp_path / "backup")
    keys = [f"k{number}" for number in random.Random(1).sample(range(100), 12)]

    def add(cluster: Cluster, part: list[str]) -> None:
        cluster.ask("POST", "jobs/sync/timers:batch", {"items": [{"key": key, "group": "a", "at": due} for key in part]})

    # A restore fails the timers that are due, so these become due only afterwards.
    now, due = (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + delay)) for delay in (0, 3600))
    with Cluster() as cluster:
        cluster.add({"sync": {"timers": {"group_limit": 1}, "shell": f"echo $ROTA_TIMER >>{journal}"}})
        cluster.rota("job", "pause", "sync")
        for key in keys[:8]:
            add(cluster, [key])
        cluster.rota("cluster", "backup", backup)
    with Cluster("postgres") as cluster:
        cluster.rota("cluster", "restore", backup)
        add(cluster, keys[8:])
        for key in sorted(keys):
            cluster.rota("timer", "move", "sync", key, "--at", now)
        cluster.rota("job", "resume", "sync")
        eventually(lambda: len(lines(journal)) == len(keys), 30)
    assert lines(journal) == keys


def test_the_stand_in_keeps_the_turn_of_a_retry() -> None:
    worker, started = Worker("shop"), []

    @worker.on("sync", timers={"group_limit": 1}, retries=1)
    def sync(run: Run) -> None:
        started.append(run.timer)
        assert run.timer != "a1"

    with FakeCluster(worker) as rota:
        Timers("sync").add_all(NewTimer(key=key, group=key[0]) for key in ("a1", "a2", "b1"))
        rota.advance(60, raises=False)
    assert started == ["a1", "b1", "a1", "a2"]


@pytest.mark.parametrize("store", STORES)
def test_a_webhook_starts_a_chain(store: str) -> None:
    with Cluster(store=store, nodes=2) as cluster:
        gate, journal = cluster.folder / "gate", cluster.folder / "journal"
        cluster.ask("POST", "apply", {"items": [SECRET]})
        build = f'until [ -e {gate} ]; do sleep 0.05; done; echo "build $(cat)" >>{journal}; echo "::set commit=$commit"'
        hook = HOOK | {"parameters": {"commit": "/after"}, "duplicates": "drop"}
        deploy = {"command": f'echo "deploy $built" >>{journal}', "environment": {"built": "{{after.build.commit}}"}}
        cluster.add(
            {
                "build": {"hook": hook, "parameters": {"commit": {"type": "text"}}, "shell": build},
                "deploy": {"after": ["build"], "shell": deploy},
            }
        )
        results = [deliver(cluster, "build", f'{{"after":"c{number}"}}').json()["result"] for number in (1, 2, 1, 3)]
        assert results == ["accepted", "accepted", "repeated", "accepted"]
        eventually(lambda: counts(cluster, "build") == {"done": 2, "waiting": 1}, what="one runs, one is next, and one waits")
        assert deliver(cluster, "build", '{"after":"c2"}').json()["result"] == "repeated"
        gate.touch()
        eventually(lambda: len(lines(journal)) == 6, what="no delivery was dropped for overlap")
        assert [line for line in lines(journal) if "build" in line] == [f'build {{"after":"c{number}"}}' for number in (1, 2, 3)]
        assert [line for line in lines(journal) if "deploy" in line] == [f"deploy c{number}" for number in (1, 2, 3)]
        assert sorted(run["cause"] for run in cluster.all("runs")) == ["after"] * 3 + ["webhook"] * 3
