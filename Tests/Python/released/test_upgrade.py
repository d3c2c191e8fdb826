"""A working cluster of the last release's real programs is upgraded member by member, as the manual says, and no work suffers."""

import contextlib
import os
import re
import signal
import subprocess
import time
from collections import Counter
from datetime import datetime
from pathlib import Path

import pytest

from harness import swift_tests
from harness.cluster import PROGRAMS, Cluster, eventually
from harness.deployment import deployment
from harness.fleet import empty_fleet
from harness.last_release import RELEASED_PROGRAMS, SOURCE, VERSION
from harness.rehearsal import Original, edit_more_than_the_original
from harness.store_copies import copy_store

NODES = ["n1", "n2", "n3"]
ORDERS = {"sqlite": [*NODES, "m1", "m2"], "postgres": ["m1", "m2", *NODES], "etcd": ["n1", "m2", "n2", "m1", "n3"]}
PAYLOAD = '{\n  "total": 1.50\n}'


def lines(file: Path) -> list[str]:
    return file.read_text().splitlines() if file.exists() else []


def releases(cluster: Cluster) -> set[str]:
    pages = [cluster.session.get(f"{cluster.url_of(member)}/metrics").text for member in [*NODES, "m1", "m2"]]
    return {re.findall(r'^rota_build_info.*version="(.*?)"', page, re.M)[0] for page in pages}


def runner_program(cluster: Cluster, node: str) -> Path | None:
    """None between the exit of one runner and the start of the next."""
    try:
        return Path(f"/proc/{(cluster.folder / node / 'runner/pid').read_text().strip()}/exe").readlink()
    except (FileNotFoundError, ProcessLookupError):
        return None


def upgrade(cluster: Cluster, member: str) -> None:
    pid = cluster.pid_of(member)
    os.kill(pid, signal.SIGHUP if member in NODES else signal.SIGTERM)
    eventually(lambda: not Path(f"/proc/{pid}/exe").exists(), what=f"{member} has stopped")
    command = cluster.folder / member / "command"
    command.write_text(command.read_text().replace(str(RELEASED_PROGRAMS), str(PROGRAMS)))
    cluster.testnet("start", member)


def check_edits_reach_all_nodes(cluster: Cluster, name: str) -> None:
    """The old command line asks one master and the new one the other, whichever release each master has by now."""
    for programs, master in (RELEASED_PROGRAMS, "m1"), (PROGRAMS, "m2"):
        cluster.programs, cluster.url = programs, cluster.url_of(master)
        for node in NODES:
            job = f"{name}-{master}-{node}"
            cluster.rota("job", "add", job, "--on-node", node, "--shell", f"echo $ROTA_NODE >>{cluster.folder}/{job}")
            cluster.rota("job", "run", job, "--wait")
            assert lines(cluster.folder / job) == [node]


@pytest.mark.parametrize("store", ORDERS)
def test_a_live_cluster(store: str) -> None:
    with deployment(store, len(NODES), masters=2, programs=RELEASED_PROGRAMS) as site:
        cluster, folder = site.cluster, site.folder
        assert releases(cluster) == {VERSION}
        waits = f"cd {folder}; echo began $ROTA_NODE >>long; until [ -e go ]; do sleep 0.1; done; echo ended $ROTA_NODE >>long"
        every_second = {"schedule": "* * * * * *", "overlap": "allow", "misfire": "all(1000)"}
        cluster.add({
            "tick": every_second | {"shell": f"echo $ROTA_SCHEDULED_AT >>{folder}/ticks"},
            "long": {"shards": "nodes", "shell": waits},
            "after-long": {"after": "long", "shell": f"echo ran >>{folder}/after-long"},
            "reads": {"timers": {}, "shell": f"cat >{folder}/payload"},
        })
        cluster.rota("job", "run", "long")
        eventually(lambda: len(lines(folder / "long")) == len(NODES) and lines(folder / "ticks"))
        site.add_app("python", ",".join(site.nodes), timers_per_second=5, source=SOURCE)
        site.start("python")

        with site.sending_timers():
            for member in ORDERS[store]:
                upgrade(cluster, member)
                check_edits_reach_all_nodes(cluster, f"after-{member}")
        assert releases(cluster) == {subprocess.check_output([PROGRAMS / "rota", "version"], text=True).split()[1]}
        assert {runner_program(cluster, node) for node in NODES} == {RELEASED_PROGRAMS / "rota-node"}

        (folder / "go").touch()
        eventually(lambda: lines(folder / "after-long"), what="the tasks that outlasted the upgrade have succeeded")
        eventually(lambda: {runner_program(cluster, node) for node in NODES} == {PROGRAMS / "rota-node"}, what="the runners are new")
        cluster.rota("timer", "set", "reads", "key", "--in", "0s", "--payload", PAYLOAD)
        eventually(lambda: lines(folder / "payload") == PAYLOAD.splitlines(), what="the payload arrives as it was sent")

        def ticks() -> list[int]:
            return [int(datetime.fromisoformat(line).timestamp()) for line in lines(folder / "ticks")]

        def timers(kind: str) -> Counter[str]:
            return Counter(event.subject for event in site.events(kind) if event.job == "python/order")

        end = int(time.time())
        eventually(lambda: set(ticks()) >= set(range(min(ticks()), end + 1)), what="every second has run")
        eventually(lambda: timers("set") and timers("set") <= timers("success"), what="every timer has run")
        assert max(Counter(ticks()).values()) == 1 and max(timers("begin").values()) == 1
        assert sorted(lines(folder / "long")) == [f"{event} {node}" for event in ("began", "ended") for node in NODES]
        assert lines(folder / "after-long") == ["ran"]


def test_crashes_and_chains_in_a_mixed_cluster(subtests: pytest.Subtests, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_OTHER_BUILD", str(RELEASED_PROGRAMS))
    swift_tests.run("UpgradeTests", "ClusterTests", ["UpgradeTests.swift"], subtests)


@pytest.mark.parametrize("older", ["original", "copy"])
def test_a_copy_of_the_store_leaves_the_original_alone(older: str) -> None:
    """One of the two clusters still has the last release."""
    with contextlib.ExitStack() as servers, empty_fleet("postgres") as fleet:
        first, spare = fleet.host("first"), fleet.host("spare")
        old = first if older == "original" else spare
        old.environment["PATH"] = old.environment["PATH"].replace(str(PROGRAMS), str(RELEASED_PROGRAMS))
        first.run("rota-master", "init", "--store", fleet.store, *first.options)
        first.start("master", "node")
        original = Original(fleet, first)
        spare.run("rota-master", "recover", original.recovery, "--store", copy_store(fleet, "dump", servers), *spare.options)
        spare.start("master", "node")
        edit_more_than_the_original(spare)
        new = spare if old is first else first
        eventually(lambda: "gossip.other-store" in (new.home / "node.log").read_text(), what="the two have met")
        original.await_ticks(12)
        original.check_is_undisturbed()
