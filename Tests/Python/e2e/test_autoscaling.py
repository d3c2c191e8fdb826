"""Every host is replaced while jobs run: nothing is missed, no log is lost, and nobody is paged."""

import json
import shutil
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

import pytest

from harness.cluster import eventually
from harness.fleet import Host, empty_fleet
from harness.watched import Webhook

JOBS = """
- name: tick
  spec:
    schedule: "* * * * * *"
    shell: echo $ROTA_SCHEDULED_AT; sleep 0.5
    overlap: allow
    misfire: all(1000)
    node_loss: retry(5)
    keep: {runs: 10000}
"""


def watch_alerts(master: Host) -> Webhook:
    webhook = Webhook()
    master.rota("channel", "add", "ops", "--type", "webhook", "--url", webhook.url, "--yes")
    return webhook


def names(master: Host) -> set[str]:
    return {node["name"] for node in master.items("node", "list")}


@pytest.mark.parametrize("store", ["postgres", "etcd"])
def test_all_hosts_are_replaced(store: str, is_full: bool) -> None:
    with empty_fleet(store) as fleet, ThreadPoolExecutor(4) as threads:
        master, successor = fleet.first_host("master"), fleet.host("successor")
        addresses = [f"--address={host.address}:{host.port}" for host in (master, successor)]
        token = master.rota("cluster", "join-token", "create", "web", "--tag", "pool=web", "--ephemeral", *addresses)
        nodes: deque[Host] = deque()

        def add_node() -> None:
            nodes.append(fleet.host(f"web{len(fleet.hosts)}"))
            nodes[-1].join(token, "--wait", "2m")
            nodes[-1].start("node")

        def replace_master() -> Host:
            successor.join(master.rota("cluster", "join-token", "create", "masters", "--role", "master"), role="master")
            successor.start("master")
            master.stop()
            eventually(lambda: "forgotten" in successor.rota("node", "forget", "first-master", "--yes", code=None) + successor.notes)
            return successor

        for _ in range(3 if is_full else 2):
            add_node()
        webhook = watch_alerts(master)
        master.rota("apply", "-f", "-", text=JOBS)
        eventually(lambda: master.items("run", "list", "--state", "succeeded"))
        start, rounds = time.monotonic(), 60 if is_full else 3
        for number in range(rounds):
            if is_full:
                time.sleep(max(0, start + 10 * number - time.monotonic()))
            add_node()
            old = nodes.popleft()
            old.kill() if store == "postgres" and number % 2 == 0 else old.stop()
            shutil.rmtree(old.home / "data", ignore_errors=True)
            if number == rounds // 2:
                master = replace_master()
        end = time.time()
        eventually(lambda: names(master) == {"successor-master", *(node.name for node in nodes)}, what="only living members are listed")

        def runs_once_complete() -> list[dict]:
            runs = master.items("run", "list", "--job", "tick", "--limit", "10000")
            times = sorted(int(datetime.fromisoformat(run["instant"]).timestamp()) for run in runs if run["state"] == "succeeded")
            return runs if [second for second in times if second < int(end)] == list(range(times[0], int(end))) else []

        # If all nodes that a killed one knew have gone too, new ones take its runs over only after six minutes: they cannot tell
        # whether it is cut off and still running them.
        runs = eventually(runs_once_complete, seconds=480, what="each scheduled time has succeeded once")
        finished = [run for run in runs if run["state"] == "succeeded"]
        logs = list(threads.map(lambda run: master.rota("run", "logs", run["id"]), finished))
        assert logs == [run["instant"] for run in finished]
        for run in runs:
            if run["state"] == "lost":
                # The host may have died before the task's first line was saved.
                log = master.rota("run", "logs", run["id"])
                assert log.startswith(run["instant"]) or run["node"] in log + master.notes, log + master.notes
        eventually(lambda: "all is well" in master.rota("status", code=None))
        assert not [alert for alert in webhook.alerts if is_full or alert["kind"] in ("node-down", "check-failed")]
        print(f"{store}: {rounds} replacements, {len(finished)} logs read, {sum(run['state'] == 'lost' for run in runs)} runs lost")


def test_a_job_without_a_node_alerts_and_the_vanished_node_does_not() -> None:
    with empty_fleet("sqlite") as fleet:
        master, web = fleet.first_host("master", "node"), fleet.host("web")
        web.join(master.rota("cluster", "invite"), "--ephemeral", "--tag", "pool=web")
        web.start("node")
        webhook = watch_alerts(master)
        master.rota("job", "add", "report", "--shell", "true", "--on-tag", "pool=web")
        master.rota("job", "run", "report", "--wait")
        for step in ["add"], ["use", "2"]:
            eventually(lambda: "✓" in master.rota("cluster", "key", *step, code=None) + master.notes)
        assert "cluster.key" not in master.rota("doctor", code=None), "an ephemeral node does not need a current key file"
        master.rota("node", "drain", "web", "--yes")
        web.kill()
        master.rota("job", "run", "report")
        eventually(lambda: "member.forgotten" in (master.home / "master.log").read_text())
        assert names(master) == {"first", "first-master"}
        eventually(lambda: "no-node" in {alert["kind"] for alert in webhook.alerts})
        assert "node-down" not in {incident["kind"] for incident in master.items("incident", "list", "--since", "1h")}
        web.start("node")
        eventually(lambda: len(master.items("run", "list", "--state", "succeeded")) == 2, what="the node is back, without its drain")


def test_logs_that_leave_with_an_ephemeral_node_are_reported() -> None:
    with empty_fleet("sqlite") as fleet:
        master, web = fleet.first_host(), fleet.host("web")
        del master.environment["ROTA_TEST_TIMINGS"]
        master.start("master")
        web.join(master.rota("cluster", "invite"), "--ephemeral")
        web.start("node")
        webhook = watch_alerts(master)
        master.rota("job", "add", "report", "--shell", "echo done")
        master.rota("job", "run", "report", "--wait")
        web.stop()
        master.start("node")
        eventually(lambda: "without handing over all its logs" in " ".join(master.rota("status", code=None).split()))
        eventually(lambda: "check-failed" in {alert["kind"] for alert in webhook.alerts})


def test_two_hosts_with_one_name_do_not_flood_the_store() -> None:
    with empty_fleet("sqlite") as fleet:
        master, old, new = fleet.first_host("master"), fleet.host("web"), fleet.host("twin")
        new.options[1] = old.name
        for host in old, new:
            host.join(master.rota("cluster", "invite"), "--ephemeral")
        old.start("node")
        new.launch("node")
        eventually(lambda: "node.started" in (new.home / "node.log").read_text())
        master.rota("job", "add", "tick", "--schedule", "* * * * * *", "--shell", "true")
        eventually(lambda: len(master.items("run", "list")) >= 6)
        status = json.loads(master.rota("cluster", "status", "-o", "json", code=None))
        assert int(status["revision"].split(".")[1]) < 30
