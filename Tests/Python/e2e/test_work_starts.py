"""An application starts its jobs at any node, and reads their results, with plain HTTP."""

import uuid
from typing import Any

import requests

from harness.cluster import Cluster, eventually

Object = dict[str, Any]
WORKER = {"app": "billing", "worker": "web1/1/a"}
TASK = {"worker": {"app": "billing", "handler": "close"}}


class App:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.token = cluster.worker_token("billing")
        eventually(lambda: all(self.send("report", WORKER, node).ok for node in ("n1", "n2")))

    def send(self, verb: str, body: Object, node: str = "n1", key: str = "") -> requests.Response:
        headers = {"Authorization": f"Bearer {self.token}", "Idempotency-Key": key or uuid.uuid4().hex}
        return requests.post(f"{self.cluster.url_of(node)}/v1/work:{verb}", json=body, headers=headers, timeout=60)

    def ask(self, verb: str, body: Object, status: int, node: str = "n2", key: str = "") -> Object:
        response = self.send(verb, body, node, key)
        assert response.status_code == status, response.text
        return dict(response.json())

    def report(self, run: Object) -> Object:
        return dict(eventually(lambda: self.send("report", WORKER | {"runs": [run]}).json().get("runs", {}).get(run["run"])))

    def begin(self) -> Object | None:
        for offer in self.send("poll", WORKER | {"handlers": ["close"], "wait_ms": 5000}).json().get("runs", []):
            run = {"run": offer["run"], "fence": offer["fence"]}
            if self.report(run | {"state": "started"})["go"]:
                return run
        return None

    def finish(self, start: Object, *ends: Object) -> Object:
        """Ends one run in each of these ways, and returns the result, which must not come before the last."""
        for end in ends:
            assert not self.ask("result", start, 200)["finished"]
            run = eventually(self.begin)
            assert self.ask("result", start, 200)["state"] == "running"
            self.report(run | end)
        return dict(eventually(lambda: (result := self.ask("result", start, 200))["finished"] and result))


def test_an_app_starts_its_jobs_and_reads_their_results() -> None:
    with Cluster(nodes=2) as cluster:
        parts = TASK | {"shards": 2, "parameters": {"month": {}}}
        cluster.add({"close": TASK | {"retries": 1}, "parts": parts, "other": {"shell": "true"}})
        app = App(cluster)
        first = start = app.ask("start", {"job": "close"}, 202, "n1", key="once")
        assert app.ask("start", {"job": "close"}, 202, "n2", key="once") == start
        assert [entry["action"] for entry in cluster.all("audit")].count("job.start") == 1
        assert app.ask("result", start, 200) == {"state": "waiting", "finished": False, "results": {}}
        success = {"state": "succeeded", "text": "::set rows=12\n"}
        result = app.finish(start, {"state": "failed", "retry_ms": 0}, {"state": "cancelled", "why": "stop"}, success)
        assert (result["state"], result["results"]) == ("succeeded", {"rows": "12"})

        app.ask("start", {"job": "parts"}, 422)
        start = app.ask("start", {"job": "parts", "parameters": {"month": "12"}}, 202)
        result = app.finish(start, {"state": "failed", "why": "out of stock"}, success)
        assert result["state"] == "failed" and "out of stock" in result["reason"], "the worst shard counts, not the last"

        never = {"instant": "2020-01-01T00:00:00.001Z"}
        app.ask("result", {"job": "close"} | never, 404)
        for verb, more in ("start", {}), ("result", never):
            details = {app.ask(verb, {"job": job} | more, 403)["detail"].replace(job, "") for job in ("other", "absent")}
            assert len(details) == 1, "the refusal does not say whether the job exists"
        cluster.ask("POST", "jobs/close:pause", {})
        assert "paused" in app.ask("start", {"job": "close"}, 409)["detail"]
        assert app.ask("start", {"job": "close"}, 202, key="once") == first


def test_a_report_waits_for_offers_only_if_that_delays_few_starts() -> None:
    with Cluster(nodes=2) as cluster:
        cluster.add({"close": TASK | {"timers": {}, "where": {"nodes": ["n1"]}}})
        app = App(cluster)
        cluster.ask("POST", "jobs/close/timers:batch", {"items": [{"key": str(number), "in": "0s"} for number in range(5)]})
        offers: list[Object] = []

        def has_all_offers() -> bool:
            offers.extend(app.ask("poll", WORKER | {"handlers": ["close"], "free": 5, "wait_ms": 5000}, 200, "n1")["runs"])
            return len(offers) == 5

        eventually(has_all_offers)
        starts = [{"run": offer["run"], "fence": offer["fence"], "state": "started"} for offer in offers]
        report = WORKER | {"poll": {"handlers": ["close"], "free": 2}}
        assert "offers" in app.ask("report", report | {"runs": starts[:2]}, 200, "n1")
        assert "offers" not in app.ask("report", report | {"runs": starts[2:]}, 200, "n1")
