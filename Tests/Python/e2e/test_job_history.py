"""A job's history has every scheduled time once, and agrees with `rota why`."""

import json
import re
from collections.abc import Iterator
from typing import Any

import pytest

from harness.cluster import STORES, Cluster, eventually

Entry = dict[str, Any]
VERDICTS = {"skipped": {"skipped", "paused"}, "missed": {"missed"}, "waiting": {"waiting", "pending"}}


@pytest.fixture(scope="module", params=[pytest.param(store, marks=pytest.mark.xdist_group(f"history-{store}")) for store in STORES])
def cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    with Cluster(request.param) as cluster:
        yield cluster


def times(cluster: Cluster, job: str, outcome: str) -> list[Entry]:
    return [entry for entry in cluster.all(f"jobs/{job}/history") if entry.get("outcome") == outcome]


def checked(cluster: Cluster, job: str, **query: str) -> list[Entry]:
    """The history, once it has been compared with pages of one entry and with `rota why`."""
    entries = list(cluster.all(f"jobs/{job}/history", **query))
    paged, cursor = [], ""
    while cursor is not None:
        page = cluster.ask("GET", f"jobs/{job}/history", limit=1, cursor=cursor, **query)
        paged += page["items"]
        cursor = page["next"]
    for field in "kind", "at", "count", "outcome":
        assert [entry.get(field) for entry in paged] == [entry.get(field) for entry in entries]
    for entry in entries:
        if entry["kind"] == "time":
            why = cluster.ask("GET", f"jobs/{job}/why", at=entry["at"])
            assert why["verdict"] in VERDICTS.get(entry["outcome"], {"ran", "late"}), (entry, why)
            assert ("late_ms" in entry) == (why["verdict"] == "late")
    return entries


def test_a_skip_names_the_run_that_caused_it(cluster: Cluster) -> None:
    cluster.add({"slow": {"schedule": "@every 1s", "shell": "sleep 600"}})
    skip = eventually(lambda: times(cluster, "slow", "skipped")[2:])[0]
    assert times(cluster, "slow", "running")[0]["run"] in skip["reason"]
    checked(cluster, "slow", to=times(cluster, "slow", "skipped")[0]["at"])
    (problem,) = eventually(lambda: cluster.ask("GET", "attention", job="slow")["items"])
    assert problem["job"] == "slow"
    assert re.search(r"NEEDS ATTENTION\n +! slow .*overlap", cluster.rota("job", "show", "slow"))
    cluster.rota("job", "pause", "slow", "--reason", "disk")
    shown = cluster.rota("job", "show", "slow")
    assert "OUTCOME" in shown and "skipped" in shown
    assert [entry["reason"] for entry in cluster.all("jobs/slow/history") if entry["kind"] == "pause"] == ["disk"]
    listed = cluster.rota("run", "list", "--job", "slow", "--times", "--filter", "outcome:skipped", "-o", "json")
    assert json.dumps(skip["at"]) in listed and '"running"' not in listed
    cluster.rota("run", "list", "--job", "slow", "--state", "skipped")
    assert "rota run list --job slow --times" in cluster.notes


def test_unclaimed_times_name_the_obstacle(cluster: Cluster) -> None:
    spec = {"schedule": "@every 1s", "shell": "true", "where": {"tags": {"gpu": "yes"}}}
    cluster.add({"train": spec, "render": spec})
    keys = set()
    for job in "train", "render":
        (problem,) = eventually(lambda: cluster.ask("GET", "attention", job=job)["items"])
        assert problem["hint"] == f"rota why {job} --at {problem['instant']}"
        assert "gpu=yes" in checked(cluster, job, to=problem["instant"])[0]["reason"]
        keys.add(problem["cause_key"])
    assert len(keys) == 1


def test_a_chain_names_the_job_that_failed(cluster: Cluster) -> None:
    cluster.add({"extract": {"shell": "echo no disk; exit 3"}, "load": {"after": "extract", "shell": "true"}})
    cluster.ask("POST", "jobs/extract/runs")
    eventually(lambda: times(cluster, "load", "skipped"))
    assert "extract ended as failed" in checked(cluster, "load")[0]["reason"]
    eventually(lambda: checked(cluster, "extract")[0]["runs"][0].get("said") == "no disk")


def test_more_shards_than_one_read_returns_are_one_entry(cluster: Cluster) -> None:
    cluster.add({"wide": {"shards": 60, "shell": "true"}})
    cluster.ask("POST", "jobs/wide/runs")
    eventually(lambda: times(cluster, "wide", "succeeded"))
    assert [entry["run_count"] for entry in checked(cluster, "wide")] == [60, 0]
    (entry,) = times(cluster, "wide", "succeeded")
    assert [run["parts"]["state"] for run in entry["runs"] if run["id"] == entry["run"]] == ["succeeded"]


def test_backfills_are_in_the_order_of_their_times_after_a_rename(cluster: Cluster) -> None:
    cluster.add({"yearly": {"schedule": "0 0 1 1 *", "shell": "true"}})
    for count, year in enumerate([2021, 2019, 2020], 1):
        cluster.ask("POST", "jobs/yearly:backfill", {"from": f"{year - 1}-06-01T00:00:00Z", "to": f"{year}-06-01T00:00:00Z"})
        eventually(lambda: len(times(cluster, "yearly", "succeeded")) == count)
    cluster.ask("POST", "jobs/yearly:rename", {"name": "annual"})
    assert [entry.get("version", entry["at"][:4]) for entry in checked(cluster, "annual")] == [2, 1, "2021", "2020", "2019"]


@pytest.mark.parametrize(
    "first, spec, outcome",
    [
        ("unclaimed", {"shell": "true", "where": {"tags": {"gpu": "yes"}}}, "waiting"),
        ("busy", {"shell": "sleep 600"}, "running"),
        ("gate", {"approval": {}}, "running"),
    ],
)
def test_a_follower_waits_for_its_upstream_job(cluster: Cluster, first: str, spec: Entry, outcome: str) -> None:
    cluster.add({first: spec, f"{first}-next": {"after": first, "shell": "true"}})
    cluster.ask("POST", f"jobs/{first}/runs")
    eventually(lambda: times(cluster, first, outcome))
    (entry,) = [entry for entry in checked(cluster, f"{first}-next") if entry["kind"] == "time"]
    assert entry["outcome"] == "waiting" and f"waiting for {first}" in entry["reason"]


def test_a_waiting_start_names_the_full_pool_or_the_absent_worker(cluster: Cluster) -> None:
    cluster.ask("POST", "apply", {"items": [{"kind": "pool", "name": "db", "spec": {"limit": 1}}]})
    pooled = {"pool": "db", "shell": "sleep 600"}
    cluster.add({"holder": pooled, "queued": pooled, "bill": {"worker": {"app": "billing", "handler": "bill"}}})
    cluster.ask("POST", "jobs/holder/runs")
    eventually(lambda: times(cluster, "holder", "running"))
    for job, cause in ("queued", "the pool db"), ("bill", "a worker of billing"):
        cluster.ask("POST", f"jobs/{job}/runs")
        eventually(lambda: any(cause in entry["reason"] for entry in times(cluster, job, "waiting")))


# For each obstacle, the middle job of a chain, and what the chain's jobs say about it.
OBSTACLES: dict[str, tuple[Entry, str]] = {
    "running": ({"shell": "sleep 600"}, "running"),
    "node": ({"shell": "true", "where": {"tags": {"gpu": "yes"}}}, "gpu=yes"),
    "worker": ({"worker": {"app": "absent", "handler": "load"}}, "a worker of absent"),
    "pool": ({"shell": "true", "pool": "full"}, "the pool full"),
    "pause": ({"shell": "true"}, "paused"),
    "approval": ({"approval": {}}, "to approve it"),
    "retry": ({"shell": "false", "retries": {"limit": 1, "backoff": "1h"}}, "for attempt 2"),
}


def explanation(cluster: Cluster, job: str, pattern: str, outcome: str | None = None) -> str:
    """Waits until the history and `rota why` match `pattern` for the newest time, and returns what the latter says."""

    def matching() -> str | None:
        entry: Entry = next((entry for entry in cluster.all(f"jobs/{job}/history") if entry["kind"] == "time"), {})
        if not re.search(pattern, entry.get("reason", "")) or outcome not in (None, entry["outcome"]):
            return None
        why = "\n".join(cluster.ask("GET", f"jobs/{job}/why", at=entry["at"])["text"])
        return why if re.search(pattern, why) else None

    return eventually(matching, what=f"{pattern} for {job}")


@pytest.mark.parametrize("serial", [True, False])
def test_every_job_of_a_chain_names_the_step_that_holds_it_up(cluster: Cluster, serial: bool) -> None:
    cluster.ask("POST", "apply", {"items": [{"kind": "pool", "name": "full", "spec": {"limit": 1}}]})
    cluster.add({"filler": {"pool": "full", "shell": "sleep 600"}})
    if not times(cluster, "filler", "running"):
        cluster.ask("POST", "jobs/filler/runs")
    eventually(lambda: times(cluster, "filler", "running"))
    chains = {name: [f"{name}-{serial:d}-{step}" for step in "abc"] for name in OBSTACLES}
    for name, (first, middle, last) in chains.items():
        cluster.add({first: {"shell": "true"}, middle: OBSTACLES[name][0] | {"after": first}, last: {"after": middle, "shell": "true"}})
    # The pause comes before the schedules: a start that is already waiting is not skipped, and would keep a serial chain busy.
    cluster.rota("job", "pause", chains["pause"][1])
    cluster.add({first: {"schedule": "@every 2s", "serial": serial, "shell": "true"} for first, _, _ in chains.values()})
    for name, (first, middle, last) in chains.items():
        words = OBSTACLES[name][1]
        named = f"{middle}, which is .*{words}"
        outcome = "skipped" if serial and name != "pause" else "succeeded"
        assert not re.search("overlap=queue|job backfill", explanation(cluster, first, named, outcome))
        explanation(cluster, middle, words)
        assert f"rota why {middle} --at" in explanation(cluster, last, named)
        cluster.rota("job", "pause", first)
    for first, _, last in chains.values():
        explanation(cluster, last, f"{first}, was paused")


def test_a_job_is_not_held_up_by_another_branch_of_its_chain(cluster: Cluster) -> None:
    branches = {"stuck": OBSTACLES["node"][0] | {"after": "fork"}, "free": {"after": "fork", "shell": "true"}}
    cluster.add({"fork": {"schedule": "@every 2s", "serial": True, "shell": "true"}} | branches)
    explanation(cluster, "fork", "stuck, which is")
    (done,) = eventually(lambda: times(cluster, "free", "succeeded"))
    assert "stuck" not in json.dumps([done, cluster.ask("GET", "jobs/free/why", at=done["at"])])
    cluster.rota("job", "pause", "fork")


def test_a_backfill_is_not_blamed_for_earlier_skips(cluster: Cluster) -> None:
    cluster.add({"crawl": {"schedule": "* * * * * *", "shell": "sleep 600"}, "index": {"after": "crawl", "shell": "true"}})
    skip = eventually(lambda: times(cluster, "crawl", "skipped"))[0]
    cluster.add({"crawl": {"schedule": "0 0 29 2 *", "shell": "sleep 600"}})
    cluster.rota("run", "kill", times(cluster, "crawl", "running")[0]["run"], "--yes")
    cluster.rota("job", "backfill", "crawl", "--from", "2020-02-01", "--to", "2020-03-02", "--yes")
    eventually(lambda: any(run["instant"].startswith("2020") for run in cluster.all("runs", job="crawl")))
    for answer in cluster.ask("GET", "jobs/index/why", at=skip["at"]), cluster.ask("GET", "jobs/index/history", to=skip["at"], limit=1):
        assert "crawl, which is" not in json.dumps(answer)
        assert "crawl, skipped this time because earlier work or a cooldown had not ended" in json.dumps(answer)


def test_a_step_says_how_long_it_waited_for_its_turn(cluster: Cluster) -> None:
    cluster.add({"leap": {"schedule": "0 0 29 2 *", "shell": "true"}, "after-leap": {"after": "leap", "shell": "true"}})
    cluster.rota("job", "backfill", "leap", "--from", "2020-02-01", "--to", "2020-03-02", "--yes")
    (entry,) = eventually(lambda: times(cluster, "after-leap", "succeeded"))
    assert entry["reason_coded"]["code"] == "step-started-after"


def test_a_folded_line_attributes_its_output_to_the_last_run(cluster: Cluster) -> None:
    cluster.add({"noisy": {"shell": "true"}})
    cluster.rota("job", "run", "noisy", "--wait")
    cluster.add({"noisy": {"schedule": "@every 1s", "shell": r"printf '\033[31mfull\033[0m\n'; exit 1"}})
    eventually(lambda: "the last run printed: full" in cluster.rota("job", "show", "noisy"))
    cluster.rota("job", "pause", "noisy")
    assert "·[" not in cluster.rota("job", "show", "noisy") + cluster.rota("why", "noisy") + cluster.rota("status", codes=(0, 1))


@pytest.mark.parametrize("name, fields, started", [("plain", {}, "mix"), ("sharded", {"shards": 3}, "mix"), ("manual", {}, "bake")])
def test_a_cancelled_step_is_not_called_pruned(cluster: Cluster, name: str, fields: Entry, started: str) -> None:
    job = f"bake-{name}"
    cluster.add({f"mix-{name}": {"shell": "true"}, job: OBSTACLES["node"][0] | fields | {"after": f"mix-{name}"}})
    cluster.ask("POST", f"jobs/{started}-{name}/runs")
    start, *_ = eventually(lambda: cluster.ask("DELETE", f"jobs/{job}/triggers")["items"])
    why = cluster.ask("GET", f"jobs/{job}/why", at=start["instant"])
    assert why["verdict"] == "skipped" and "cancelled" in "".join(why["text"]), why
    if started == "mix":
        (entry,) = [entry for entry in checked(cluster, job) if entry["kind"] == "time"]
        assert entry["outcome"] == "skipped" and "cancelled" in entry["reason"]


def test_an_app_learns_nothing_of_the_other_jobs_in_its_chain(cluster: Cluster) -> None:
    start = {"schedule": "@every 2s", "serial": True, "shell": "true"}
    cluster.add({"store/orders": start, "payroll": OBSTACLES["node"][0] | {"after": "store/orders"}})
    explanation(cluster, "store%2Forders", "payroll, which is", "skipped")
    token = cluster.ask("POST", "tokens", {"name": "store", "role": "reader", "app": "store"})["token"]
    for route in "history", "why":
        answer = cluster.session.get(f"{cluster.url}/v1/jobs/store%2Forders/{route}", headers={"Authorization": f"Bearer {token}"})
        assert answer.status_code == 200 and "payroll" not in answer.text, answer.text
    cluster.rota("job", "pause", "store/orders")


def test_an_app_does_not_learn_why_the_first_job_was_skipped(cluster: Cluster) -> None:
    cluster.add({"audit": {"schedule": "@every 1s", "shell": "sleep 600"}, "mall/report": {"after": "audit", "shell": "true"}})
    skip = eventually(lambda: times(cluster, "mall%2Freport", "skipped"))[0]
    token = cluster.ask("POST", "tokens", {"name": "mall", "role": "reader", "app": "mall"})["token"]
    for route, query in ("history", {"to": skip["at"]}), ("why", {"at": skip["at"]}):
        assert "earlier work" in json.dumps(cluster.ask("GET", f"jobs/mall%2Freport/{route}", **query))
        headers = {"Authorization": f"Bearer {token}"}
        answer = cluster.session.get(f"{cluster.url}/v1/jobs/mall%2Freport/{route}", params=query, headers=headers)
        assert answer.status_code == 200 and "earlier work" not in answer.text, answer.text
    cluster.rota("job", "pause", "audit")


def test_why_points_to_an_earlier_failure(cluster: Cluster) -> None:
    for command, outcome in ("false", "failed"), ("true", "succeeded"):
        cluster.add({"flaky": {"shell": command}})
        cluster.ask("POST", "jobs/flaky/runs")
        eventually(lambda: times(cluster, "flaky", outcome))
        assert ("earlier" in cluster.rota("why", "flaky")) == (outcome == "succeeded")
    (failure,) = times(cluster, "flaky", "failed")
    assert f"1 failed among the last 2 scheduled times; see rota why flaky --at {failure['at']}" in cluster.rota("why", "flaky")


def test_other_tenants_and_apps_cannot_read_it(cluster: Cluster) -> None:
    cluster.add({"private": {"shell": "true"}})
    cluster.rota("tenant", "set", "other")
    reader = cluster.ask("POST", "tokens", {"name": "reader", "role": "reader"}, tenant="other")["token"]
    worker = cluster.ask("POST", "tokens", {"name": "shop", "role": "worker", "app": "shop"})["token"]
    for path in "jobs/private/history", "attention?job=private":
        cluster.ask("GET", path)
        for token, tenant in (reader, "other"), (reader, "default"), (worker, "default"):
            headers = {"Authorization": f"Bearer {token}"}
            answer = cluster.session.get(f"{cluster.url}/v1/{path}", params={"tenant": tenant}, headers=headers)
            assert answer.status_code in (403, 404), (path, tenant, answer.text)


def test_failed_timers_show_a_run_and_its_last_line(cluster: Cluster) -> None:
    cluster.add({"remind": {"timers": {}, "shell": "echo no address; exit 3"}})
    cluster.ask("POST", "jobs/remind/timers:batch", {"items": [{"key": "a", "in": "0s"}]})
    (problem,) = eventually(lambda: [item for item in cluster.ask("GET", "attention", job="remind")["items"] if item.get("said")])
    assert (problem["kind"], problem["said"]) == ("timers", "no address")
    assert cluster.ask("GET", f"runs/{problem['run']}")["state"] == "failed"
    eventually(lambda: re.findall("1 failed.*", cluster.rota("why", "remind")) == ["1 failed: exit 3"])
