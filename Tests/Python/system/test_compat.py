"""The compatible endpoints with other people's clients: pyxxl, fastapi-xxljob, dkron, django-dkron and curl."""

import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator

import pytest
import requests

from harness.cluster import FIXTURES, PROGRAMS, ROOT, Cluster, eventually, free_port

pytestmark = pytest.mark.xdist_group("compat")


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster(nodes=2, masters=2) as cluster:
        for member in "m1", "m2", "n1":
            cluster.restart(member, "--compat", "xxl-job,xcron,dkron,ping")
        yield cluster


@pytest.fixture
def processes() -> Iterator[list[subprocess.Popen[bytes]]]:
    started: list[subprocess.Popen[bytes]] = []
    yield started
    for process in started:
        process.kill()
        process.wait()


@pytest.fixture
def url(cluster: Cluster) -> str:
    """That of the Dkron endpoint."""
    return f"{cluster.url_of('n1')}/compat/dkron/{cluster.token}"


def runs(cluster, job, state, count=1):
    def enough():
        found = list(cluster.all("runs", job=job, state=state))
        return len(found) >= count and found

    return eventually(enough, what=f"{count} run of {job} in the state {state}")


def log(cluster, run):
    return cluster.rota("run", "logs", run["id"])


def test_xxl_job(cluster: Cluster, processes: list[subprocess.Popen[bytes]]) -> None:
    for kind, app, member in ("pyxxl", "shop", "m2"), ("pyxxl", "shop", "m2"), ("fastapi", "api", "n1"):
        admin = f"{cluster.url_of(member)}/compat/xxl-job/{cluster.worker_token(app)}"
        words = [sys.executable, FIXTURES / "foreign_executors.py", kind, admin, str(free_port())]
        with open(cluster.folder / "executors.log", "a") as output:
            processes.append(subprocess.Popen(words, cwd=cluster.folder, stdout=output, stderr=output))
    assert eventually(lambda: len(list(cluster.all("workers"))) == 3, 60), "three executors have registered"
    row = {"jobGroup": 2, "executorHandler": "nap", "executorParam": "0", "scheduleType": "NONE", "triggerStatus": 1}
    rows = [
        row | {"id": 1, "scheduleType": "CRON", "scheduleConf": "0/2 * * * * ?"},
        row | {"id": 2},
        row | {"id": 3, "executorRouteStrategy": "SHARDING_BROADCAST"},
        row | {"id": 4, "jobGroup": 5, "executorHandler": "greet", "executorParam": "li"},
        row | {"id": 5, "executorHandler": "missing"},
    ]
    cluster.rota("job", "import", "xxl-job", "--app", "2=shop", "--app", "5=api", text=json.dumps({"data": rows}))
    first = runs(cluster, "nap-1", "succeeded")[0]
    assert eventually(lambda: "part 0 of 1" in log(cluster, first)), "pyxxl runs an imported job by its schedule, with its log"

    script, admin = requests.Session(), f"{cluster.url_of('n1')}/compat/xxl-job"

    def send(path, **form):
        answer = script.post(f"{admin}/{path}", data=form).json()
        assert answer.get("code", 200) == 200, answer
        return answer

    send("login", userName="admin", password=cluster.token)
    send("jobinfo/stop", id=1)
    assert [r["id"] for r in send("jobinfo/pageList", jobGroup=2)["data"]] == [5, 3, 2, 1], "a script signs in, and finds its old ids"
    send("jobinfo/trigger", id=2, executorParam="600")
    run = runs(cluster, "nap-2", "running")[0]
    eventually(lambda: "part 0" in log(cluster, run))
    cluster.rota("kill", run["id"], "--yes")
    eventually(lambda: "nap was cancelled" in (cluster.folder / "executors.log").read_text(), what="pyxxl cancels its handler")
    assert runs(cluster, "nap-2", "killed"), "a kill reaches pyxxl"
    send("jobinfo/trigger", id=3, executorParam="0")
    broadcast = runs(cluster, "nap-3", "succeeded", 2)
    parts = sorted(eventually(lambda: re.search(r"part (\d) of 2 at (\d+)", log(cluster, run))).groups() for run in broadcast)
    assert [p[0] for p in parts] == ["0", "1"] and parts[0][1] != parts[1][1], "a broadcast has one part at each executor"
    send("jobinfo/trigger", id=4, executorParam="li")
    assert runs(cluster, "greet-4", "succeeded"), "fastapi-xxljob runs a job"
    send("jobinfo/trigger", id=5)
    assert "missing" in runs(cluster, "missing-5", "failed")[0]["reason"], "an unknown handler fails with the executor's words"

    cluster.testnet("kill", "m2")
    send("jobinfo/trigger", id=2, executorParam="0")
    eventually(lambda: "Connection error" in (cluster.folder / "executors.log").read_text())
    run = runs(cluster, "nap-2", "running")[0]
    eventually(lambda: "part 0" in log(cluster, run))
    cluster.testnet("start", "m2")
    assert runs(cluster, "nap-2", "succeeded")[0]["id"] == run["id"], "a run starts while the admin is gone, and ends when it is back"


def curl(*words):
    return subprocess.check_output(["curl", "-sS", "-m", "60", "--retry", "5", *words], text=True)


def test_xcron(cluster: Cluster) -> None:
    base = f"{cluster.url_of('n1')}/compat/xcron/{cluster.token}/xcron"
    callback = {"url": f"{cluster.url}/healthz", "body": {"params": [1, 2], "data": "10.10.10", "count": 1}}
    task = {"type": 1, "format": str(int(time.time()) + 3600), "callback": callback}
    made = json.loads(curl("-H", "content-type: application/json", "-d", json.dumps(task), f"{base}/createTask"))
    print(" ", made)
    is_like = re.fullmatch(r"[0-9a-f-]{36} 0 \d{18}", f"{made['uuid']} {made['code']} {made['data']['task_id']}")
    assert is_like and len(made) == 3, "createTask answers uuid, code and task_id"
    found = json.loads(curl("-X", "GET", "-d", json.dumps(made["data"]), f"{base}/queryTask"))["data"]
    assert found.pop("create_time").isdigit() and found == task | made["data"] | {"run_count": 0}, "queryTask answers the task"
    gone = json.loads(curl("-d", json.dumps(made["data"]), f"{base}/deleteTask"))
    assert gone.pop("uuid") and gone == {"code": 0}, "deleteTask answers uuid and code"


def test_pings(cluster: Cluster) -> None:
    url = f"{cluster.url}/ping/{cluster.token}/dump"
    assert [curl(f"{url}/start?create=1"), curl("-d", "40 rows", f"{url}/0")] == ["Created", "OK"], "curl makes a check, and pings it"
    assert eventually(lambda: "40 rows" in log(cluster, runs(cluster, "dump", "succeeded")[0])), "the ping is a run with its text"


def test_django_dkron(cluster: Cluster, url: str) -> None:
    import django
    from django.conf import settings
    from django.core.management import call_command

    database = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}}
    apps = ["django.contrib.contenttypes", "django.contrib.auth", "notifications", "dkron"]
    settings.configure(INSTALLED_APPS=apps, DATABASES=database, DKRON_URL=url, DKRON_PATH="/dkron/")
    django.setup()
    call_command("migrate", verbosity=0)
    from dkron import models, utils

    models.Job.objects.create(name="first", schedule="@every 2s", command="echo first")
    second = models.Job.objects.create(name="second", schedule="@parent first", command="echo $ROTA_JOB", use_shell=True)
    assert list(utils.resync_jobs()) == [("first", "u", None), ("second", "u", None)], "django-dkron syncs its jobs"
    assert runs(cluster, "second", "succeeded"), "its child runs after its parent"
    second.delete()
    assert list(utils.resync_jobs()) == [("first", "u", None), ("second", "d", None)], "it deletes what it has dropped"


def test_dkron(cluster: Cluster, url: str) -> None:
    # It has the module name of django-dkron, and pins libraries that no longer run.
    folder = ROOT / ".build/python/dkron-client"
    if not folder.exists():
        subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--target", folder, "dkron==0.0.5"], check=True)
    sys.path.insert(0, str(folder / "dkron"))
    from api import Dkron

    client = Dkron([url])
    job = {"name": "tidy", "schedule": "@manually", "executor": "shell", "executor_config": {"command": "echo tidy"}}
    assert client.apply_job(job).items() >= job.items() and client.get_job("tidy")["id"] == "tidy", "dkron applies a job, and gets it back"
    client.run_job("tidy")
    assert eventually(lambda: [(e["success"], e["output"]) for e in client.get_executions("tidy")] == [(True, "tidy\n")]), "it runs it"
    assert eventually(lambda: len(client.get_members()) == 4) and client.get_leader()["Name"], "it sees members and a leader"
    client.delete_job("tidy")
    assert "tidy" not in [job["name"] for job in client.get_jobs()], "it deletes it"


def test_imports(cluster: Cluster) -> None:
    files = [path for path in sorted((ROOT / "examples/imports").glob("*/*")) if path.suffix != ".service"]
    environment = {"ROTA_URL": cluster.url, "ROTA_TOKEN": cluster.token, "HOME": str(cluster.folder)}
    for path in files * 2:
        words = [PROGRAMS / "rota", "job", "import", path.parent.name, path, "--prefix", "old/"]
        done = subprocess.run(words, env=environment, text=True, capture_output=True)
        assert done.returncode == ("refused:" in done.stdout) and "✓" in done.stdout, done.stdout + done.stderr
    jobs = list(cluster.all("jobs", q="old/"))
    assert {job["version"] for job in jobs} == {1}, f"{len(files)} exports give {len(jobs)} jobs; a second import changes none"
