"""A backup is restored beside the cluster that it came from, and the cluster's hold keeps the copy from working."""

import contextlib
import os
import shutil
import subprocess
import time

import pytest

from harness.cluster import STORES, Cluster, eventually
from harness.fleet import empty_fleet
from harness.providers import Providers
from harness.rehearsal import Original, edit_more_than_the_original, lines

ANY_EXIT = tuple(range(12))


@pytest.mark.parametrize("store", STORES)
def test_each_kind_of_restore_leaves_the_original_alone(store: str) -> None:
    with contextlib.ExitStack() as servers, empty_fleet(store) as fleet:
        original = Original(fleet, fleet.first_host("master", "node"))
        copies = [original.restore_backup("--hold"), original.recover_on_copy(servers, "--hold"), original.clone_host(servers)]
        for copy in copies:
            eventually(lambda: "on hold" in copy.rota("status", code=None), what=f"the status on {copy.name}")
            edit_more_than_the_original(copy)
            copy.rota("job", "run", "manual")
            copy.rota("timer", "set", "timed", "key", "--in", "0s")
            copy.rota("message", "send", "ops", f"from {copy.name}")
        original.await_ticks(12)
        original.check_is_undisturbed()
        assert len(lines(fleet.folder / "ticks")) <= len(original.ticks()) and not original.providers.calls["ops"]
        assert lines(fleet.folder / "manual") == lines(fleet.folder / "timed") == []

        # All that has waited would have happened. The two clusters now run the same jobs, but each by itself.
        recovered = copies[1]
        recovered.rota("cluster", "release")
        eventually(lambda: lines(fleet.folder / "manual") == lines(fleet.folder / "timed") == ["recovered"])
        eventually(lambda: any("from recovered" in call.text for call in original.providers.calls["ops"]))
        original.await_ticks(3)
        original.check_is_undisturbed()
        assert "gossip.other-store" in (recovered.home / "node.log").read_text()
        assert "list.stale" not in (original.host.home / "node.log").read_text()


def test_a_hold_stops_all_tenants_and_misfire_decides_afterwards(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = Cluster(nodes=2)
    monkeypatch.setenv("PATH", str(cluster.folder), prepend=":")
    with cluster:
        providers, folder = Providers(), cluster.folder
        (folder / "sendmail").write_text(f"#!/bin/sh\ncat >>{folder}/spool\n")
        (folder / "sendmail").chmod(0o755)
        cluster.rota("channel", "add", "ops", "--type", "webhook", "--url", f"{providers.url}/ops", "--yes")
        every_second = {"schedule": "* * * * * *", "overlap": "allow"}
        cluster.add({"all": every_second | {"misfire": "all(1000)", "shell": f"date +%s -d $ROTA_SCHEDULED_AT >>{folder}/all"}})
        cluster.add({"other": every_second | {"shell": f"date +%s >>{folder}/other"}}, tenant="shop")
        fails = f"echo began | tee {folder}/began; until [ -e {folder}/go ]; do sleep 0.1; done; exit 1"
        cluster.add({"fails": {"shell": fails, "mailto": "root", "route": "node=n1"}})
        cluster.add({"once": {"shell": f"echo ran >>{folder}/once"}})
        cluster.rota("job", "run", "fails")
        eventually(lambda: lines(folder / "began") and lines(folder / "all") and lines(folder / "other"))
        # This node misses the hold, and comes back with a job list that lacks it.
        cluster.testnet("kill", "n2")

        cluster.rota("cluster", "hold", codes=(2,))
        cluster.rota("cluster", "hold", "--reason", "new <disks>", "--yes")
        eventually(lambda: "cluster.held" in (folder / "n1/log").read_text())
        cluster.rota("job", "run", "once")
        assert "until: rota cluster release" in cluster.notes
        (folder / "go").touch()
        eventually(lambda: list(cluster.all("runs", job="fails", state="failed")), what="a run in progress goes on")
        eventually(lambda: not list(cluster.all("runs", state="running", tenant="shop")) + list(cluster.all("runs", state="running")))
        before = lines(folder / "all"), lines(folder / "other")
        cluster.testnet("start", "n2")
        for tenant in "default", "shop":
            assert "new <disks>" in " ".join(cluster.rota("status", "--tenant", tenant, codes=ANY_EXIT).split())
        assert "hold to be released: new <disks>" in " ".join(cluster.rota("why", "once", codes=ANY_EXIT).split())
        eventually(lambda: time.time() > int(before[0][-1]) + 12, what="twelve scheduled times have passed")
        assert (lines(folder / "all"), lines(folder / "other"), lines(folder / "once")) == (*before, [])
        assert not providers.calls["ops"] and not lines(folder / "spool")

        cluster.rota("cluster", "release")
        cluster.rota("cluster", "release")
        eventually(lambda: lines(folder / "once") == ["ran"] and len(lines(folder / "other")) > len(before[1]))
        eventually(lambda: len(lines(folder / "all")) > len(before[0]) + 12 and "began" in lines(folder / "spool"))
        eventually(lambda: (times := sorted(map(int, lines(folder / "all")))) == list(range(times[0], times[-1] + 1)))
        eventually(lambda: any("fails" in call.text for call in providers.calls["ops"]), what="the failure is reported after all")
        actions = [entry["action"] for entry in cluster.all("audit", tenant="*") if "cluster." in entry["action"]]
        assert actions == ["cluster.release", "cluster.hold"]


def test_a_list_from_elsewhere_is_dropped_and_read_again() -> None:
    """As release 0.4.0 leaves a member that has met the members of a copy."""
    with contextlib.ExitStack() as servers, empty_fleet("sqlite") as fleet:
        original = Original(fleet, fleet.first_host("master", "node"))
        copy = original.recover_on_copy(servers, "--hold")
        edit_more_than_the_original(copy)
        copy.stop()
        original.host.stop()
        for role in "master", "node":
            for file in original.host.home.glob(f"data/{role}/list.db*"):
                file.unlink()
            for file in copy.home.glob("data/master/list.db*"):
                shutil.copy(file, original.host.home / "data" / role)
        original.host.start("master", "node")
        original.await_ticks(3)
        original.check_is_undisturbed()
        assert "list.dropped" in (original.host.home / "node.log").read_text()


@pytest.mark.parametrize("name", ["store.db", "store.db-wal"])
def test_nothing_is_acknowledged_into_a_replaced_file(name: str) -> None:
    with Cluster() as cluster:
        cluster.add({"before": {"shell": "true"}})
        (file,) = cluster.folder.rglob(name)
        subprocess.run(["cp", "-p", file, f"{file}.copy"], check=True)
        os.replace(f"{file}.copy", file)
        cluster.rota("job", "add", "after", "--shell", "true", codes=ANY_EXIT[1:])
        assert "was replaced" in " ".join(cluster.notes.split())
        assert "was replaced" in " ".join((cluster.rota("status", codes=ANY_EXIT[1:]) + cluster.notes).split())
        for member in "m1", "n1":
            cluster.testnet("kill", member)
        for member in "m1", "n1":
            cluster.testnet("start", member)
        assert cluster.rota("job", "list", "-o", "name").split() == ["job/before"]


def test_a_sqlite_backup_can_be_restored_twice() -> None:
    with empty_fleet("sqlite") as fleet:
        host, backup = fleet.first_host("master", "node"), fleet.folder / "backup.db"
        (store,) = fleet.folder.rglob("store.db")
        accept = ("rota-master", "store", "accept", "--yes", "--config", "etc/master.conf")
        host.rota("job", "add", "kept", "--shell", "echo ran")
        host.run("rota-master", "store", "backup", "--config", "etc/master.conf", "--to", backup)
        for _ in range(2):
            edit_more_than_the_original(host)
            host.stop()
            store.write_bytes(backup.read_bytes())
            assert "belongs to the former file" in host.run(*accept, code=1)
            for suffix in "-wal", "-shm":
                os.remove(f"{store}{suffix}")
            host.run(*accept)
            host.start("master", "node")
            assert host.rota("job", "run", "kept", "--follow") == "ran"
            assert host.rota("job", "list", "-o", "name") == "job/kept"
