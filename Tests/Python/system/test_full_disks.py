"""A full disk shows in `rota status`, in the metrics and in alerts. Mounting a small disk takes root."""

import pytest

from harness.bystanders import Bystander
from harness.cluster import Cluster, eventually
from harness.troubles import first_tenant, hold, row
from harness.watched import fill, scrape, small_disk

pytestmark = pytest.mark.usefixtures("root")


def test_full_node_disk() -> None:
    with small_disk() as disk:
        cluster = Cluster()
        (cluster.folder / "n1").symlink_to(disk)
        with first_tenant(cluster) as tenant:
            fill(disk, leaving=4 << 20)
            hold(row("a node's disk is full", tenant, "disk-full", "n1"))


def test_a_node_without_any_room_starts_the_run_once_it_has_some() -> None:
    with small_disk() as disk:
        cluster = Cluster()
        (cluster.folder / "n1").symlink_to(disk)
        with first_tenant(cluster) as tenant:
            tenant.add(once={"shell": "true"})
            tenant.rota("job", "run", "once", "--wait")
            eventually(lambda: all(journal.stat().st_size == 0 for journal in disk.rglob("runs.journal")))
            before = set(disk.iterdir())
            fill(disk)
            fillers = set(disk.iterdir()) - before
            tenant.start("once")
            eventually(lambda: scrape(cluster, "n1")["rota_disk_full"])
            for filler in fillers:
                filler.unlink(missing_ok=True)
            eventually(lambda: tenant.states("once").count("succeeded") == 2)
            assert set(tenant.states("once")) <= {"succeeded", "returned"}


def test_full_store_disk() -> None:
    with small_disk() as disk:
        cluster = Cluster()
        (cluster.folder / "store.db").symlink_to(disk / "store.db")
        with first_tenant(cluster) as tenant:
            tenant.add(tick={"schedule": "@every 1s", "shell": "true"})
            fill(disk)
            eventually(lambda: scrape(cluster, "n1")["rota_session_lost"], what="the node says that it cannot write")
            assert scrape(cluster, "n1")["rota_store_up"] == 1
            hold(row("SQLite's disk is full", tenant, "store-trouble", "store"))


def test_timers_of_one_job_do_not_fill_the_store() -> None:
    with small_disk() as disk:
        cluster = Cluster()
        (cluster.folder / "store.db").symlink_to(disk / "store.db")
        with cluster:
            bystanders = [Bystander(cluster, tenant) for tenant in ("default", "bank")]
            cluster.add({"hog": {"shell": "true", "timers": {}}})
            body = {"in": "1d", "payload": "x" * 60_000}
            answers = (cluster.session.put(f"{cluster.url}/v1/jobs/hog/timers/{key}", json=body) for key in range(1000))
            refusal = next(answer for answer in answers if not answer.ok)
            assert refusal.status_code == 507 and "kept for other jobs than hog" in refusal.text, refusal.text
            for bystander in bystanders:
                bystander.check()
