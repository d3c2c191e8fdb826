"""One tenant takes all that it can get, on etcd, and another goes on working."""

import itertools
import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

import pytest
import requests

from harness.cluster import ROOT, Cluster, eventually
from harness.providers import Providers

Object = dict[str, Any]
pytestmark = pytest.mark.xdist_group("shares")


def two_tenants() -> Iterator[Cluster]:
    with Cluster("etcd") as cluster:
        for name in "shop", "bank":
            cluster.rota("tenant", "set", name)
        yield cluster


cluster = pytest.fixture(two_tenants, scope="module", name="cluster")
# For a test that harms the store.
own_cluster = pytest.fixture(two_tenants, name="own_cluster")


@pytest.fixture(scope="module")
def world() -> Providers:
    return Providers()


def token(cluster: Cluster, tenant: str, role: str, **more: str) -> str:
    made: str = cluster.ask("POST", "tokens", {"name": f"{role}-{time.time_ns()}", "role": role} | more, tenant=tenant)["token"]
    node = cluster.url_of("n1")
    eventually(lambda: requests.get(f"{node}/v1/node", headers=signed(made)).status_code != 401, what="the node knows the token")
    return made


def signed(secret: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {secret}"}


def apply(cluster: Cluster, tenant: str, *items: Object) -> None:
    cluster.ask("POST", "apply", {"items": items}, tenant=tenant)


def policy(name: str, channel: str, job: str, **more: object) -> Object:
    return {"kind": "policy", "name": name, "spec": {"when": "failed", "channel": channel, "jobs": job} | more}


def fail(cluster: Cluster, tenant: str, job: str) -> None:
    cluster.add({job: {"shell": "false"}}, tenant)
    cluster.rota("job", "run", job, "--wait", "--tenant", tenant, codes=(6,))


def attention(cluster: Cluster, tenant: str) -> list[str]:
    return [item["what"] for item in cluster.ask("GET", "cluster", tenant=tenant)["attention"] if item["kind"] == "messages"]


def doctor(cluster: Cluster) -> list[str]:
    return [item["status"] for item in cluster.ask("GET", "cluster/checks")["items"] if item["check"] == "courier"]


def store(cluster: Cluster) -> str:
    return "http://" + urlsplit((cluster.folder / "store.url").read_text().strip()).netloc


def test_alerts(cluster: Cluster, world: Providers) -> None:
    template = {"kind": "template", "name": "long", "spec": {"text": "x" * 4000}}
    policies = [policy(f"p{one}", "crowd", "backup", template="long", to=[f"r{one}-{each}" for each in range(50)]) for one in range(8)]
    apply(cluster, "shop", world.channel("webhook", "crowd", rate=6000), template, *policies)
    apply(cluster, "bank", world.channel("webhook", "bank"), policy("ops", "bank", "payroll"))
    fail(cluster, "shop", "backup")
    fail(cluster, "bank", "payroll")
    assert world.wait("bank", seconds=40), "beside 400 alerts of 4 kB another tenant's failure is told"
    sent = cluster.ask("POST", "messages", {"channel": "bank", "text": "hello"}, tenant="bank", wait="40s")
    assert sent["state"] == "sent", "and its message is sent"
    stored = eventually(lambda: len(ids := [each["to"] for each in cluster.all("messages", tenant="shop")]) >= 400 and ids)
    assert len(stored) == len(set(stored)) == 400, "each of the 400 is in the log once"
    assert "courier.not-recorded" not in (cluster.folder / "n1/log").read_text(), "no commit was refused"


def test_connections(cluster: Cluster) -> None:
    node = cluster.url_of("n1")
    greedy, other = token(cluster, "shop", "reader"), token(cluster, "bank", "reader")
    for url in cluster.url, node:
        sockets = []
        for _ in range(1024):
            sockets.append(socket.create_connection(("127.0.0.1", urlsplit(url).port), timeout=30))
            sockets[-1].sendall(f"GET /v1/events HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {greedy}\r\n\r\n".encode())
        statuses = [int(each.recv(12)[9:]) for each in sockets]
        assert set(statuses) == {200, 429}, f"of 1,024 feeds of one token {statuses.count(200)} are open, and the others refused"
        with requests.get(f"{url}/v1/events", headers=signed(other), stream=True, timeout=30) as feed:
            assert feed.ok and requests.get(f"{url}/healthz", timeout=30).ok, "another tenant's feed and /healthz are answered"
        for each in sockets:
            each.close()

        def opens() -> bool:
            with requests.get(f"{url}/v1/events", headers=signed(greedy), stream=True, timeout=30) as again:
                return again.ok

        eventually(opens, what="closed feeds give their places back")


def test_workers(cluster: Cluster) -> None:
    node = cluster.url_of("n1")
    greedy, other = token(cluster, "shop", "worker", app="billing"), token(cluster, "bank", "worker", app="payroll")
    session = requests.Session()

    def report(number: int) -> int:
        body = {"app": "billing", "worker": f"h/{number}/x"}
        return session.post(f"{node}/v1/work:report", json=body, headers=signed(greedy)).status_code

    # A node forgets a worker after 30 s, so a slow machine needs more than the limit.
    count = next(number for number in range(5000) if report(number) == 429)
    assert count >= 1000, f"an app is refused after {count} workers"
    environment = os.environ | {"ROTA_URL": node, "ROTA_TOKEN": greedy, "PYTHONPATH": str(ROOT / "clients/python")}
    said = cluster.folder / "worker.err"
    numbers = itertools.count(count)

    def is_worker_refused() -> bool:
        """A worker can get the place of one that was just forgotten; the next call then tries another."""
        with open(said, "w") as stderr:
            worker = subprocess.Popen([sys.executable, "-B", ROOT / "examples/billing.py"], env=environment, stderr=stderr)
        try:
            for number in itertools.islice(numbers, 2000):
                report(number)
                if "worker entries on this node" in said.read_text():
                    return worker.poll() is None
            return False
        finally:
            worker.kill()
            worker.wait()

    eventually(is_worker_refused, 300, "its next worker says why, and keeps trying")
    cluster.add({"pay": {"worker": {"app": "payroll", "handler": "pay"}}}, "bank")
    cluster.ask("POST", "jobs/pay/runs", {}, tenant="bank")
    poll = {"app": "payroll", "worker": "h/1/y", "handlers": ["pay"], "wait_ms": 2000}
    offers = eventually(lambda: requests.post(f"{node}/v1/work:poll", json=poll, headers=signed(other)).json()["runs"])
    assert offers[0]["job"] == "pay", "another tenant's worker gets its run"


def test_quotas(cluster: Cluster, world: Providers) -> None:
    names = list(quota_schemas(cluster.ask("GET", "openapi.json"))[0]["properties"])
    cluster.rota("tenant", "set", "mill", *(f"{name}=1" for name in names))
    table = cluster.rota("tenant", "show", "mill")
    assert all(name.upper() in table.split() for name in names), f"rota tenant sets and shows all {len(names)} quotas"
    view = (ROOT / "console/views/tenants.js").read_text()
    manual = (ROOT / "docs/reference/details/access.md").read_text()
    assert all(f" {name}: " in view and f"`{name}`" in manual for name in names), "and the console and the manual name them"
    cluster.rota("tenant", "set", "mill", "log_bytes=", "starts=")
    task = {"channel": "mill", "to": ["a", "b"], "template": {"text": "hi"}}
    apply(cluster, "mill", world.channel("webhook", "mill"), {"name": "greet", "spec": {"message": task}})
    cluster.rota("job", "run", "greet", "--wait", "--tenant", "mill", codes=(6,))
    assert "messages=1" in json.dumps(cluster.ask("GET", "runs", tenant="mill")), "a task beyond the quota of messages fails, and says so"


def quota_schemas(value: object) -> list[Object]:
    """The schemas in the API's description that list the quotas."""
    if isinstance(value, list):
        return [found for each in value for found in quota_schemas(each)]
    if not isinstance(value, dict):
        return []
    return [value] if "log_bytes" in value.get("properties", {}) else quota_schemas(list(value.values()))


@pytest.mark.full
def test_full_store(own_cluster: Cluster, world: Providers) -> None:
    cluster = own_cluster
    apply(cluster, "bank", world.channel("webhook", "patient"))
    cluster.ask("POST", "messages", {"channel": "patient", "text": "before"}, tenant="bank", wait="30s")
    member = requests.post(f"{store(cluster)}/v3/maintenance/status", json={}).json()["header"]["member_id"]
    alarm = {"memberID": member, "alarm": "NOSPACE"}
    requests.post(f"{store(cluster)}/v3/maintenance/alarm", json=alarm | {"action": "ACTIVATE"}).raise_for_status()
    eventually(lambda: attention(cluster, "default"), what="a trouble")
    assert "no alerts or messages are being sent" in cluster.rota("status"), "a courier that cannot commit is in rota status"
    assert "FAIL" in doctor(cluster), "and fails rota doctor"
    requests.post(f"{store(cluster)}/v3/maintenance/alarm", json=alarm | {"action": "DEACTIVATE"}).raise_for_status()
    eventually(lambda: not attention(cluster, "default"), what="the trouble ends by itself")


def test_narrow_store(own_cluster: Cluster, world: Providers) -> None:
    cluster, node = own_cluster, own_cluster.url_of("n1")
    job = "j" * 100
    wide = policy("wide", "narrow", job, to=["a", "b"], template={"title": "wide", "text": "{{job}}" * 500})
    apply(cluster, "shop", world.channel("webhook", "narrow", rate=6000), wide)
    cluster.testnet("kill", "store")
    cluster.testnet("etcd", "start", cluster.folder / "store", "--", "--max-request-bytes", "40000")
    eventually(lambda: requests.get(f"{node}/readyz").ok and requests.get(f"{cluster.url}/readyz").ok)
    fail(cluster, "shop", job)
    assert all(len(call.text) > 15_000 for call in world.wait("narrow", 2)), "an alert that the store refuses is sent whole"
    assert [each["title"] for each in cluster.all("messages", tenant="shop", channel="narrow")] == ["wide"] * 2, "its log has the title"
    assert attention(cluster, "shop") and not attention(cluster, "bank") and doctor(cluster) == ["WARN"], "its tenant is told, and no other"
