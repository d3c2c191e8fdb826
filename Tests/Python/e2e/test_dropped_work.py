"""Work that a restore, an edit or a node without gossip could drop is either done or listed."""

import re
from pathlib import Path

import pytest

from harness.cluster import Cluster, eventually, free_port
from harness.troubles import ANY_EXIT, first_tenant
from harness.watched import Tenant


@pytest.fixture(autouse=True)
def short_timings(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "overdue-work=4s,self-check=1s")


def await_status(tenant: Tenant, words: str) -> None:
    eventually(lambda: words in " ".join(tenant.rota("status", codes=tuple(ANY_EXIT)).split()), 60, words)


def test_a_restore_lists_what_it_has_dropped(tmp_path: Path) -> None:
    backup = str(tmp_path / "backup")
    with first_tenant(Cluster()) as tenant:
        tenant.add(first={"shell": "true"}, second={"shell": "true", "after": "first", "where": {"nodes": ["none"]}})
        tenant.add(ticking={"shell": "true", "schedule": "@every 1s", "overlap": "allow"}, failing={"shell": "false"})
        tenant.add(rare={"shell": "true", "schedule": "0 0 29 2 *"})
        tenant.rota("job", "run", "first", "failing")
        eventually(lambda: tenant.states("first") == ["succeeded"] and ("failed", "failing") in tenant.told())
        time = tenant.runs("first")[0]["instant"]
        tenant.rota("cluster", "backup", backup)
        ticks = len(tenant.states("ticking"))
        eventually(lambda: len(tenant.states("ticking")) > ticks, what="a run that the backup lacks")
    with Cluster() as tenant.cluster:
        tenant.rota("cluster", "restore", backup)
        assert "a restore dropped" in tenant.rota("status", codes=tuple(ANY_EXIT))
        for words in "the queued runs of second", "the missed scheduled runs of ticking (", "the open incidents of failing":
            await_status(tenant, words)
        assert "nothing was due" not in tenant.rota("why", "second", "--at", time, codes=tuple(ANY_EXIT))
        eventually(lambda: "dropped-work" in tenant.rota("message", "list"), 60, "an alert")
        tenant.rota("incident", "ack", "dropped-work")
        eventually(lambda: "dropped" not in tenant.rota("status", codes=tuple(ANY_EXIT)))


def test_a_catch_up_stays_listed_when_its_job_loses_its_schedule() -> None:
    with first_tenant(Cluster()) as tenant:
        tenant.add(first={"shell": "true"}, report={"shell": "true", "schedule": "@every 1s", "overlap": "allow"})
        tenant.rota("window", "add", "report", "--for", "8s", "--catch-up")
        tenant.add(clock={"shell": "sleep 2"})
        tenant.rota("job", "run", "clock", "--wait")
        tenant.add(report={"shell": "true", "after": "first"})
        await_status(tenant, "report was edited to run after another job")


def test_a_node_without_gossip_is_listed_gets_its_shard_and_is_drained() -> None:
    with first_tenant(Cluster()) as tenant:
        cluster = tenant.cluster
        # A second node whose packets of IPv6 reach no other member, and whose advertised port is closed to streams too.
        (folder := cluster.folder / "n2").mkdir()
        (folder / "port").write_text(str(port := free_port()))
        command = re.sub(r"\bn1\b", "n2", (cluster.folder / "n1/command").read_text())
        (folder / "command").write_text(re.sub("--(join|gossip|listen)\0[^\0]*\0", "", command))
        cluster.add_flags("n2", "--listen", f"127.0.0.1:{port}", "--gossip", "[::1]:0", "--tag", "rack=b")
        cluster.add_flags("n2", "--advertise", f"[::1]:{free_port()}")
        cluster.testnet("start", "n2")
        eventually(lambda: ("check-failed", "n2") in tenant.told(), 60)
        await_status(tenant, "1 of 2 nodes")
        assert "n2" in tenant.rota("node", "list")
        everywhere = {"shell": "true", "shards": "nodes"}
        tenant.add(everywhere=everywhere, in_rack=everywhere | {"where": {"tags": {"rack": "b"}}})
        tenant.add(long={"shell": "sleep 900", "route": "node=n2"})
        tenant.rota("job", "run", "everywhere", "in_rack", "long")
        for job, nodes in ("everywhere", ["n1", "n2"]), ("in_rack", ["n2"]), ("long", ["n2"]):
            eventually(lambda: sorted(run["node"] for run in tenant.runs(job)) == nodes, 60, job)
        cluster.ask("POST", "nodes/n2:drain", {"deadline": "1s"})
        eventually(lambda: tenant.states("long") == ["killed"], 60)
