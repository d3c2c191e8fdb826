"""PostgreSQL behind a pooler, with few connections, and with a password that changes."""

import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor, wait

import pytest

from harness.cluster import PROGRAMS, eventually
from harness.company_postgres import CompanyCluster, psql

# A process lists the defaults of PL/pgSQL only once it has run a trigger.
SETTINGS = "SELECT name, setting FROM pg_settings WHERE name <> 'application_name' AND NOT (name ~ '^plpgsql' AND source = 'default')"
DROP_ALL = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename='cron'"


def local_doctor(cluster: CompanyCluster, more: str = "") -> str:
    words = (cluster.folder / "n1/command").read_text().split("\0")
    names = "name", "data", "store-file", "listen", "cluster-key-file"
    settings = cluster.folder / "node.conf"
    settings.write_text(more + "".join(f"{name} = {words[words.index('--' + name) + 1]}\n" for name in names))
    return subprocess.check_output([PROGRAMS / "rota-node", "doctor", "--config", settings], text=True)


@pytest.mark.parametrize("table, privilege", [("chunk", "INSERT"), pytest.param("log_upkeep", "UPDATE", marks=pytest.mark.full)])
def test_a_log_store_is_listed_while_it_refuses_writing_or_pruning(table: str, privilege: str) -> None:
    with CompanyCluster(nodes=1) as cluster:

        def is_listed() -> bool:
            return "its log store is failing" in str(cluster.ask("GET", "cluster")["attention"])

        cluster.prepare()
        cluster.add({"tick": {"schedule": "*/3 * * * * *", "shell": "echo tick"}})
        eventually(lambda: psql(cluster.admin, f"SELECT 1 FROM pg_tables WHERE tablename = '{table}'"))
        psql(cluster.admin, f"REVOKE {privilege} ON rota_logs.{table} FROM cron")
        eventually(is_listed, 300)
        psql(cluster.admin, f"GRANT {privilege} ON rota_logs.{table} TO cron")
        eventually(lambda: not is_listed(), 300)


def test_a_node_with_one_connection_keeps_its_logs(is_full: bool) -> None:
    with CompanyCluster(nodes=1) as cluster:
        cluster.prepare()
        cluster.add({"tick": {"schedule": "* * * * * *", "shell": "echo tick", "overlap": "allow", "misfire": "all(1000)"}})
        eventually(lambda: psql(cluster.admin, "SELECT 1 FROM pg_tables WHERE schemaname = 'rota_logs' AND tablename = 'log'"))
        psql(cluster.admin, "ALTER ROLE cron CONNECTION LIMIT 1")
        psql(cluster.admin, f"{DROP_ALL} AND application_name !~ '/({cluster.pid_of('m1')}|{cluster.pid_of('n1')})$'")
        cluster.add({"report": {"shell": "echo first; sleep 1; echo last"}})
        cluster.rota("job", "run", "report")
        (run,) = eventually(lambda: list(cluster.all("runs", job="report", state="succeeded")))
        eventually(lambda: cluster.rota("run", "logs", run["id"], codes=range(9)).split() == ["first", "last"])
        if is_full:
            # Only the pruning of logs fails now, and that happens once a minute.
            pattern = "its log store is failing[^']*too many connections"
            eventually(lambda: re.search(pattern, str(cluster.ask("GET", "cluster")["attention"])), 300)
        psql(cluster.admin, "ALTER ROLE cron CONNECTION LIMIT -1")
        stored = psql(cluster.admin, "SELECT max(id) FROM rota_logs.log")
        eventually(lambda: psql(cluster.admin, "SELECT max(id) FROM rota_logs.log") != stored, what="new logs go to the server again")
        assert cluster.rota("run", "logs", run["id"]).split() == ["first", "last"]
        cluster.check_no_time_was_missed()


def test_a_fleet_shares_a_pooler_with_an_application(is_full: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_POOLER", os.environ.get("ROTA_TEST_POOLER", "pgbouncer"))
    with CompanyCluster(nodes=50 if is_full else 2, max_connections=20) as cluster:
        cluster.prepare()
        untouched = psql(cluster.store_url.replace("@127.0.0.1", "@127.0.0.2"), SETTINGS)
        cluster.add_work()
        for _ in range(3 if is_full else 1):
            cluster.await_work()
            # The pooler hands out its fifteen connections in turn.
            for _ in range(15):
                assert psql(cluster.store_url, SETTINGS) == untouched
        assert {run["node"] for run in cluster.all("runs", job="everywhere")} == set(cluster.nodes)
        cluster.check_no_time_was_missed()
        assert "the store is behind a connection pooler" in cluster.rota("doctor", "-o", "json")
        assert "all is well" in cluster.rota("status")


def test_a_node_needs_few_connections_and_takes_a_new_password() -> None:
    with CompanyCluster(nodes=1) as cluster, ThreadPoolExecutor() as threads:
        cluster.prepare()
        cluster.add_work()
        # Reading a log takes a connection of its own, so no log is read here.
        items = [{"key": f"early{number}", "in": "1s"} for number in range(200)]
        cluster.ask("POST", "jobs/later/timers:batch", {"items": items})
        cluster.timers += len(items)
        busy = threads.submit(cluster.await_timers)
        counts = []
        while wait([busy], timeout=0.05).not_done:
            counts.append(cluster.connections()["node"])
        busy.result()
        assert 2 <= max(counts) <= 4

        psql(cluster.admin, "ALTER ROLE cron PASSWORD 'second'")
        assert "password authentication failed" in local_doctor(cluster)
        old_url = cluster.store_url
        cluster.set_password("second")
        assert "password authentication failed" in local_doctor(cluster, f"log-store = {old_url}\n")
        assert "password authentication failed" not in local_doctor(cluster, f"log-store = {cluster.store_url}\n")
        psql(cluster.admin, DROP_ALL)
        eventually(lambda: cluster.session.get(f"{cluster.url}/readyz").ok)
        cluster.await_work()
        cluster.check_no_time_was_missed()

        for job in "tick", "first":
            cluster.rota("job", "pause", job)
        eventually(lambda: cluster.connections()["node"] <= 2, what="the idle node has closed its further connections")
        psql(cluster.admin, "ALTER ROLE cron CONNECTION LIMIT 6")
        assert "up to 7 connections under load, but the server has only 6" in cluster.rota("doctor", "-o", "json")

        # This is one each for the master, the node, its runner, and whoever reads a log.
        psql(cluster.admin, "ALTER ROLE cron CONNECTION LIMIT 4")
        for job in "tick", "first":
            cluster.rota("job", "resume", job)
        psql(cluster.admin, DROP_ALL)
        eventually(lambda: cluster.session.get(f"{cluster.url}/readyz").ok)
        cluster.await_work()
