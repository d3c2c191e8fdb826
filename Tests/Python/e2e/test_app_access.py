"""A caller who is limited to an app sees that app's part of the tenant, and can finish whatever it may begin."""

import json
import re
import subprocess
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from urllib.parse import quote

import pytest
import requests

from harness.cluster import PROGRAMS, Cluster, eventually
from harness.troubles import ANY_EXIT

# Every name and every text of the other app has this word. The name of its job `ledger/first` may be seen.
FOREIGN = "zebra"
DAILY = {"schedule": "0 3 * * *"}
pytestmark = pytest.mark.xdist_group("app-access")


def days_ago(days: int) -> str:
    return (datetime.now(timezone.utc) - timedelta(days=days)).strftime("%Y-%m-%dT00:00:00Z")


@pytest.fixture(scope="module")
def two_apps() -> Iterator[Cluster]:
    """The app billing, beside jobs, runs, incidents and other objects that are not its own."""
    with Cluster() as cluster:
        cluster.rota("pool", "add", "billing/pool", "limit=1")
        foreign = DAILY | {"shell": f"echo {FOREIGN}; exit 1", "timers": {}, "labels": [FOREIGN]}
        cluster.add(dict.fromkeys([FOREIGN, f"{FOREIGN}/job", f"billing-{FOREIGN}", f"billing2/{FOREIGN}"], foreign))
        marker = cluster.folder / "flaked"
        cluster.add({
            "ledger/first": {"shell": f"echo {FOREIGN}"},
            "billing": DAILY | {"shell": "echo fine", "timers": {}},
            "billing/second": {"after": "ledger/first", "shell": "true"},
            "billing/fails": DAILY | {"shell": "exit 3"},
            f"{FOREIGN}/follower": {"after": {"billing/fails": "failed"}, "shell": "exit 1"},
            "billing/flaky": DAILY | {"shell": f"rm {marker} || ! touch {marker}", "retries": {"limit": 1, "backoff": "1s"}},
            "billing/slow": DAILY | {"shell": "sleep 60", "timeout": "1s"},
            "billing/endless": {"shell": "sleep 600"},
            "billing/waits": {"shell": "true", "pool": "billing/pool"},
            f"{FOREIGN}/holds": {"shell": "sleep 900", "pool": "billing/pool"},
            f"{FOREIGN}/waits": {"shell": "true", "pool": "billing/pool"},
        })
        others = [
            {"kind": "calendar", "name": FOREIGN, "spec": {}}, {"kind": "pool", "name": FOREIGN, "spec": {"limit": 1}},
            {"kind": "channel", "name": FOREIGN, "spec": {"type": "sendmail", "to": FOREIGN}},
            {"kind": "template", "name": FOREIGN, "spec": {"text": FOREIGN}},
            {"kind": "policy", "name": FOREIGN, "spec": {"channel": FOREIGN, "when": "failed"}},
        ]
        cluster.ask("POST", "apply", {"items": others})
        cluster.rota("secret", "set", FOREIGN, text=FOREIGN)
        cluster.ask("POST", "silences", {"subject": f"billing/fails,{FOREIGN}"})
        cluster.ask("POST", "windows", {"jobs": [FOREIGN, "billing"], "from": days_ago(-3), "until": days_ago(-4)})
        cluster.ask("PUT", f"jobs/{FOREIGN}/timers/{FOREIGN}", {"in": "1h"})
        cluster.rota("job", "run", f"{FOREIGN}/holds")
        eventually(lambda: list(cluster.all("runs", job=f"{FOREIGN}/holds")))
        for job in FOREIGN, "ledger/first", "billing", "billing/fails", "billing/waits", f"{FOREIGN}/waits":
            cluster.ask("POST", f"jobs/{quote(job, safe='')}/runs")
        for job in f"{FOREIGN}%2Fjob", "billing%2Ffails":
            cluster.ask("POST", f"jobs/{job}:backfill", {"from": days_ago(2), "to": days_ago(1)})
        failing = {FOREIGN, f"{FOREIGN}/follower", "billing/fails"}
        eventually(lambda: failing <= {item["subject"] for item in cluster.all("incidents")})
        yield cluster


def app_token(cluster: Cluster, role: str) -> str:
    token: str = cluster.ask("POST", "tokens", {"name": "app", "role": role, "app": "billing"})["token"]
    eventually(lambda: requests.get(f"{cluster.url_of('n1')}/v1/status", headers={"Authorization": f"Bearer {token}"}).status_code != 401)
    return token


def rota(cluster: Cluster, token: str, line: str, text: str = "") -> subprocess.CompletedProcess[str]:
    environment = {"ROTA_URL": cluster.url, "ROTA_TOKEN": token, "HOME": str(cluster.folder)}
    return subprocess.run([PROGRAMS / "rota", *line.split()], env=environment, input=text, text=True, capture_output=True, timeout=120)


def test_no_answer_has_another_apps_names_or_data(two_apps: Cluster) -> None:
    cluster, headers = two_apps, {"Authorization": f"Bearer {app_token(two_apps, 'admin')}"}
    own_runs = [run["id"] for run in cluster.all("runs") if run["job"].partition("/")[0] == "billing"]
    ids = {
        "name": ["billing", "billing/fails", "billing/second", "billing/waits", "billing/pool", f"billing/{FOREIGN[:-1]}"],
        "id": own_runs[:8] + [item["id"] for kind in ("backfills", "messages") for item in cluster.ask("GET", kind)["items"][:4]],
        "version": ["1"], "key": ["k"], "tenant": ["default"], "user": ["admin"],
    }
    today = days_ago(0)[:10]
    queries = {
        "/v1/stats": ["", f"day={today}"], "/v1/runs:search": [f"q={FOREIGN[:-1]}"], "/v1/runs": ["", "state=running", "filter=name:*"],
        "/v1/jobs": ["", "sort=next", "limit=1", "tenant=*"], "/v1/load": ["minutes=60&n=48"], "/v1/events": [],
    }
    answered: set[str] = set()
    for url in cluster.url, cluster.url_of("n1"):
        for pattern, methods in requests.get(f"{url}/v1/openapi.json").json()["paths"].items():
            if "get" not in methods or url != cluster.url and pattern == "/v1/jobs":
                continue
            paths = [pattern]
            for name in re.findall(r"\{(\w+)\}", pattern):
                paths = [path.replace(f"{{{name}}}", quote(value, safe="")) for path in paths for value in ids[name]]
            for address in (f"{url}{path}?{query}" for path in paths for query in queries.get(pattern, [""])):
                answer = requests.get(address, headers=headers, timeout=60)
                assert FOREIGN not in answer.text and answer.status_code < 500, f"{address}: {answer.text}"
                answered |= {pattern} if answer.ok and "billing" in answer.text else set()
    lists = "jobs runs triggers backfills attention incidents cluster next agenda stats load pools windows silences".split()
    assert answered >= {f"/v1/{name}" for name in lists} | {"/metrics", "/v1/jobs/{name}/graph", "/v1/pools/{name}/use"}

    window = requests.get(f"{cluster.url}/v1/windows", headers=headers).json()["items"][0]
    assert (window["jobs"], window["starts"]) == (["billing"], 1)
    assert FOREIGN in requests.get(f"{cluster.url}/v1/backfills/{FOREIGN}", headers=headers).text, "masking would reveal the job"

    listed = [job["name"] for job in requests.get(f"{cluster.url}/v1/jobs", headers=headers).json()["items"]]
    assert listed == [job["name"] for job in cluster.all("jobs") if job["name"].partition("/")[0] == "billing"]
    for method, path in ("DELETE", "jobs/billing%2Ffails"), ("POST", "jobs/billing%2Ffails:pause"), ("POST", "jobs/billing%2Ffails:resume"):
        answer = requests.request(method, f"{cluster.url}/v1/{path}", headers=headers | {"If-Match": "*"})
        assert FOREIGN not in answer.text and answer.ok == (method == "POST"), answer.text


@pytest.mark.parametrize("member", ["m1", "n1"])
def test_a_feed_has_only_the_apps_events(two_apps: Cluster, member: str) -> None:
    cluster, headers = two_apps, {"Authorization": f"Bearer {app_token(two_apps, 'reader')}"}
    for path in "events?topics=jobs,runs,skips,nodes,channels,calendars", "events", "jobs?watch=1":
        with requests.get(f"{cluster.url_of(member)}/v1/{path}", headers=headers, stream=True, timeout=60) as feed:
            lines = feed.iter_lines(chunk_size=1)
            seen = [next(lines)]
            for job in FOREIGN, "billing":
                cluster.rota("job", "run", job, "--wait", codes=ANY_EXIT)
                cluster.rota("job", "set", job, f"description={member}/{path}")
            while f"{member}/{path}".encode() not in seen[-1]:
                seen.append(next(lines))
        assert FOREIGN.encode() not in b"".join(seen)
        assert ("topics" in path) == any(b'"kind":"run"' in line for line in seen)


@pytest.mark.parametrize("job", ["billing", "billing/fails", "billing/flaky", "billing/slow"])
def test_a_command_ends_as_it_does_for_an_admin(two_apps: Cluster, job: str) -> None:
    cluster, token = two_apps, app_token(two_apps, "operator")
    first = 10
    for command in [
        "job run {job} --wait", "job run {job} --follow", "run retry {job} --wait --yes", "run list --job {job}", "run show {job}",
        "run logs {job}", "job show {job}", "job history {job}", "job graph {job}", "run tree {job}", "why {job}", "kill {job} --yes",
        "job backfill {job} --from {start} --to {end} --wait --yes",
    ]:
        outcomes = []
        for caller in cluster.token, token:
            first += 2
            done = rota(cluster, caller, command.format(job=job, start=days_ago(first + 1), end=days_ago(first)))
            outcomes.append(done.returncode)
            assert done.returncode != 2, done.stderr
        assert outcomes[0] == outcomes[1] and FOREIGN not in done.stdout + done.stderr, f"{command}: {outcomes} {done.stdout}{done.stderr}"


def test_an_editor_of_an_app_works_with_its_jobs_alone(two_apps: Cluster) -> None:
    cluster, token = two_apps, app_token(two_apps, "editor")
    manifest = json.dumps({"name": "billing/applied", "spec": {"shell": "true"}})
    for line in [
        "job list", "run list", "next", "incident list", "backfill list", "worker list", "worker declarations billing", "export",
        "job add billing/new --shell true", "job set billing/new timeout=1m", "job pause billing/n*", "job resume billing/n*",
        "apply -f - --yes", "job rm billing/new billing/applied --yes", "job run billing/endless", "kill billing/endless --wait --yes",
        "job cancel billing/waits", "job run billing/waits", "timer set billing k --in 1h", "timer list billing",
    ]:
        if line.startswith("kill"):
            eventually(lambda: list(cluster.all("runs", job="billing/endless")))
        done = rota(cluster, token, line, manifest)
        assert done.returncode == 0 and FOREIGN not in done.stdout + done.stderr, f"{line}: {done.stdout}{done.stderr}"
    status = rota(cluster, token, "status")
    assert "billing/fails" in status.stdout and FOREIGN not in status.stdout, status

    incident = next(item["id"] for item in cluster.all("incidents") if item["subject"] == "billing/fails")
    before = list(cluster.all("audit"))
    for line, text in [
        (f"job add {FOREIGN} --shell true", ""), ("job add other --shell true", ""), (f"job run {FOREIGN}", ""),
        ("apply -f - --yes", json.dumps({"name": "ledger/first", "spec": {"shell": f"echo {FOREIGN}"}})),
        ("apply -f - --yes", json.dumps({"kind": "pool", "name": "billing/more", "spec": {"limit": 9}})),
        ("apply -f - --yes", json.dumps({"name": "billing/taken", "renamed_from": FOREIGN, "version": 9, "spec": {"shell": "true"}})),
        ("apply -f - --yes --set platform", manifest), (f"incident ack {incident}", ""),
        ("silence add billing --for 1h", ""), ("window add billing --for 1h", ""), ("worker pause billing", ""),
    ]:
        done = rota(cluster, token, line, text)
        assert done.returncode == 4, f"{line}: {done.stdout}{done.stderr}"
    assert list(cluster.all("audit")) == before


def test_an_app_neither_repeats_nor_learns_of_another_apps_follower(two_apps: Cluster) -> None:
    cluster, follower = two_apps, f"{FOREIGN}/calls"
    cluster.add({"billing/called": {"shell": "true"}, follower: {"after": "billing/called", "http": {"url": f"{cluster.url}/healthz"}}})
    cluster.rota("job", "run", "billing/called", "--wait")
    eventually(lambda: [run for run in cluster.all("runs", job=follower) if run["state"] == "succeeded"])
    for token, expected in (app_token(cluster, "operator"), (4, False)), (cluster.token, (0, True)):
        done = rota(cluster, token, "run retry billing/called --again --wait --yes")
        assert (done.returncode, follower in done.stdout + done.stderr) == expected, done
