"""Declarations during deploys, sent with plain HTTP to two nodes as a balancer would spread them."""

import hmac
import json
from collections.abc import Iterator
from typing import Any

import pytest
import requests

from harness.cluster import Cluster, eventually


@pytest.fixture(scope="module")
def fleet() -> Iterator[Cluster]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("ROTA_TEST_TIMINGS", "contested-job=0s,overdue-work=1s")
        with Cluster(nodes=2) as cluster:
            yield cluster


class App:
    """The requests of an app's processes."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster, self.name = cluster, name
        self.session = requests.Session()
        self.session.headers["Authorization"] = f"Bearer {cluster.worker_token(name)}"
        eventually(lambda: all(self.leave("probe/0/0", node).ok for node in ("n1", "n2")), what="the nodes know the token")

    def send(self, method: str, path: str, body: Any = None, node: str = "n1", **options: Any) -> requests.Response:
        return self.session.request(method, f"{self.cluster.url_of(node)}/v1/{path}", json=body, timeout=60, **options)

    def leave(self, worker: str, node: str) -> requests.Response:
        return self.send("POST", "work:report", {"app": self.name, "worker": worker, "leaving": True, "runs": []}, node)

    def declare(self, worker: str, build: int, *items: dict[str, Any]) -> Any:
        response = self.send("POST", f"apply?from={self.name}&build={build}", {"items": items}, headers={"Rota-Worker": worker})
        assert response.ok, response.text
        return response.json()


def status(cluster: Cluster) -> str:
    return " ".join(cluster.rota("status", codes=range(10)).split())


def test_job_changes_only_once_its_owner_has_left(fleet: Cluster) -> None:
    app = App(fleet, "billing")
    old, new = ({"name": "nightly", "spec": {"schedule": f"0 {hour} 1 1 *"}} for hour in (2, 3))
    poll = {"app": "billing", "worker": "web/1/a", "handlers": ["nightly"], "free": 1, "wait_ms": 60000}
    with eventually(lambda: app.send("POST", "work:poll", poll, "n2", stream=True), what="n2 accepts a poll"):
        app.declare("web/1/a", 0, old)
        answer = app.declare("laptop/2/b", 0, new)
        (warning,) = answer["results"][0].pop("warnings_coded")
        assert warning["code"] == "fields-contested" and answer["results"][0].pop("warnings") == [warning["text"]]
        assert answer["results"] == [{"name": "nightly", "action": "unchanged", "kept": ["schedule"]}]
        assert answer["repeat_ms"] <= 5000
        listed = json.loads(fleet.rota("worker", "declarations", "billing", "-o", "json"))["items"]
        assert {item["state"]: item["workers"] for item in listed} == {"applied": ["web/1/a"], "contested": ["laptop/2/b"]}
        eventually(lambda: "web/1/a, although laptop/2/b" in status(fleet), what="status names both")
        assert app.leave("web/1/a", "n2").ok
        eventually(lambda: app.declare("laptop/2/b", 0, new)["results"][0]["action"] == "update", what="the new schedule applies")
    assert "laptop/2/b" in fleet.ask("GET", "jobs/nightly")["updated_by"]


def test_timers_survive_a_rename_and_a_refusal(fleet: Cluster) -> None:
    app = App(fleet, "shop")
    old = {"name": "cancel", "spec": {"timers": {}}}
    other = {"name": "sweep", "spec": {}}
    app.declare("web/1/a", 1, old)
    assert app.send("PUT", "jobs/cancel/timers/first", {"in": "1h"}).ok
    app.declare("web/2/b", 2, {**old, "name": "expire", "formerly": ["cancel"]})
    app.declare("web/1/a", 1, old)
    assert app.send("PUT", "jobs/cancel/timers/second", {"in": "1s"}, "n2").ok
    for path in "expire/timers/first", "expire/timers/second", "cancel/timers/first":
        assert app.send("GET", f"jobs/{path}").ok
    assert app.send("DELETE", "jobs/cancel/timers/first").ok

    results = app.declare("web/3/c", 3, {"name": "expire", "spec": {}}, other)["results"]
    assert [result["action"] for result in results] == ["refused", "create"]
    eventually(lambda: "expire, as web/3/c declares it, is refused" in status(fleet), what="status has the refusal")

    assert app.declare("web/4/d", 4, other)["results"][0]["action"] == "pause"
    eventually(lambda: "no longer declares their job" in status(fleet), what="status has the timer of the dropped job")


def test_a_former_webhook_address_takes_a_burst(fleet: Cluster) -> None:
    app = App(fleet, "site")
    app.declare("web/1/a", 1, {"name": "build", "spec": {"timers": {}}})
    secret = {"kind": "secret", "name": "push", "spec": {"value": "a-shared-secret"}}
    spec = fleet.ask("GET", "jobs/build")["spec"] | {"hook": {"verify": "github", "secret": "push"}}
    fleet.ask("POST", "apply", {"items": [secret, {"name": "build", "spec": spec}]})

    def deliver(number: int, key: bytes = b"a-shared-secret") -> int:
        body = json.dumps({"number": number}).encode()
        headers = {"X-Hub-Signature-256": "sha256=" + hmac.new(key, body, "sha256").hexdigest(), "X-GitHub-Delivery": str(number)}
        return requests.post(f"{fleet.url_of('n1')}/hooks/default/build", body, headers=headers, timeout=60).status_code

    eventually(lambda: deliver(0) == 202, what="n1 knows the hook")
    app.declare("web/2/b", 2, {"name": "publish", "formerly": ["build"], "spec": {"timers": {}}})
    assert [deliver(number) for number in range(1, 11)] == [202] * 10
    assert deliver(11, b"wrong") == 401
    assert len(list(fleet.all("jobs/publish/timers"))) == 11


def test_a_node_sends_on_a_worker_whose_jobs_exclude_it(fleet: Cluster) -> None:
    app = App(fleet, "video")
    app.declare("gpu/1/a", 0, {"name": "render", "spec": {"where": {"nodes": ["n2"]}}})
    poll = {"app": "video", "worker": "gpu/1/a", "handlers": ["render"], "free": 1, "wait_ms": 1}
    eventually(lambda: "jobs-exclude-node" in app.send("POST", "work:poll", poll).text, 30, what="n1 refuses the poll")
    eventually(lambda: app.send("POST", "work:poll", poll, "n2").ok, what="n2 accepts it")
