"""For each of these troubles, `rota status` names the cause and says what to do."""

import contextlib
import os
import signal
import subprocess
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from harness.cluster import Cluster, eventually
from harness.recorded_kubernetes import Kubernetes
from harness.secure_cluster import start, turn_https_on

POD = {"cluster": "prod", "start_within": "20s", "spec": {"containers": [{"name": "main"}]}}


@pytest.fixture(autouse=True)
def short_graces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "overdue-work=4s,failing-activity=2s,self-check=1s")


def says(cluster: Cluster, command: str, *phrases: str) -> None:
    """Waits until the output of `command` has all `phrases`."""
    output = ""

    def has_all() -> bool:
        nonlocal output
        output = " ".join(cluster.rota(*command.split(), codes=range(10)).split())
        return all(phrase in output for phrase in phrases)

    try:
        eventually(has_all, what=f"rota {command} says {phrases}")
    finally:
        print(output)


def declare(cluster: Cluster, spec: dict[str, str]) -> bool:
    url = f"{cluster.url_of('n1')}/v1/apply?from=billing"
    return cluster.session.post(url, json={"items": [{"name": "nightly", "spec": spec}]}).ok


def test_expired_certificate(monkeypatch: pytest.MonkeyPatch) -> None:
    with Cluster(nodes=2) as cluster, contextlib.ExitStack() as processes:
        cluster.testnet("kill", "n2")
        trusted = turn_https_on(cluster, processes)
        monkeypatch.setenv("ROTA_AUTHORITY_FILE", trusted)
        folder = cluster.folder / "n2"
        for words in (
            "req -newkey ed25519 -nodes -subj /CN=n2 -addext subjectAltName=IP:127.0.0.1 -keyout own.key -out own.csr",
            f"x509 -req -in own.csr -copy_extensions copy -days 0 -CA {trusted} -CAkey {trusted.removesuffix('pem')}key -out own.pem",
        ):
            subprocess.run(["openssl", *words.split()], cwd=folder, check=True, capture_output=True)
        cluster.add_flags("n2", "--tls-authority", trusted, "--tls-certificate", folder / "own.pem", "--tls-key", folder / "own.key")
        start(processes, (folder / "command").read_text().split("\0")[:-1], folder)
        says(cluster, "status", "its certificate expired at", "install a new certificate at")


def test_unreachable_port(monkeypatch: pytest.MonkeyPatch) -> None:
    """The second node still speaks plain HTTP, so no call by HTTPS reaches it."""
    with Cluster(nodes=2) as cluster, contextlib.ExitStack() as processes:
        monkeypatch.setenv("ROTA_AUTHORITY_FILE", turn_https_on(cluster, processes))
        says(cluster, "status", "n2 does not respond", "on n2: rota doctor --local")


def test_refused_pings() -> None:
    with Cluster() as cluster:
        cluster.restart("m1", "--compat", "ping")
        address = str(uuid.uuid4())
        cluster.add({"nas": {"ping": {"period": "1h", "uuid": address}}})
        assert requests.get(f"{cluster.url}/ping/{address}/failed").status_code == 400
        says(cluster, "status", "pings were refused", "rota incident ack nas")


def test_pings_that_no_member_watches() -> None:
    with Cluster(masters=2) as cluster:
        cluster.restart("m2", "--compat", "ping")
        address = str(uuid.uuid4())
        cluster.add({"nas": {"ping": {"period": "1h", "uuid": address}}})
        eventually(lambda: requests.get(f"{cluster.url_of('m2')}/ping/{address}").ok)
        cluster.testnet("kill", "m2")
        cluster.add({"nas": {"ping": {"period": "1s", "grace": "1s", "uuid": address}}})
        says(cluster, "status", "the job's ping is overdue")


def test_refusal_just_before_a_stop() -> None:
    with Cluster(nodes=2) as cluster:
        assert not declare(cluster, {"shell": "true"})
        os.kill(cluster.pid_of("n1"), signal.SIGTERM)
        says(cluster, "status", "declarations of the app billing were refused (1)")


def test_contested_job(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "contested-job=0s")
    with Cluster() as cluster:
        for schedule in ["0 2 29 2 *", "0 3 29 2 *"] * 2:
            assert declare(cluster, {"schedule": schedule})
        assert cluster.ask("GET", "jobs/nightly")["spec"]["schedule"] == "0 2 29 2 *"
        says(cluster, "status", "declare the job nightly differently", "raise the build")


@pytest.mark.full
@pytest.mark.parametrize("order", ["timer set remind k --in 1s", "job run first"])
def test_connection_limit(order: str) -> None:
    """Timers and chains need further connections, while a plain job goes on over the first."""
    with Cluster("postgres") as cluster:
        url = (cluster.folder / "store.url").read_text().strip()

        def execute(statement: str) -> str:
            return subprocess.check_output(["psql", "-qXAt", "-c", statement, url], text=True)

        # No limit holds for a superuser, so the node gets a role of its own.
        execute(f"CREATE ROLE node LOGIN IN ROLE rota PASSWORD '{(cluster.folder / 'store/password').read_text().strip()}'")
        (cluster.folder / "store.url").write_text(url.replace("//rota:", "//node:"))
        cluster.restart("n1")
        cluster.add({"plain": {"shell": "true", "schedule": "@every 1s"}})
        eventually(lambda: list(cluster.all("runs", state="succeeded")))
        execute("ALTER ROLE node CONNECTION LIMIT 1")
        cluster.add({"remind": {"shell": "true", "timers": {}}, "first": {"shell": "true"}, "next": {"shell": "true", "after": "first"}})
        cluster.rota(*order.split())
        says(cluster, "status", "too many connections", "Raise max_connections")


@contextlib.contextmanager
def pod_on_silent_machine(**fields: str) -> Iterator[tuple[Cluster, Kubernetes]]:
    with Cluster() as cluster:
        kubernetes = Kubernetes(cluster.folder)
        kubernetes.is_silent = True
        (cluster.folder / "host.rule").write_text(kubernetes.rule)
        cluster.restart("n1", "--host-rule", cluster.folder / "host.rule")
        says(cluster, "doctor", "its runner is responding", "namespace prod/default")
        cluster.add({"dump": {"pod": POD, "kill_grace": "1s"} | fields})
        cluster.rota("job", "run", "dump")
        eventually(lambda: "schedulingGates" in kubernetes.changes)
        yield cluster, kubernetes


@pytest.mark.full
def test_pod_past_its_timeout() -> None:
    with pod_on_silent_machine(timeout="1s") as (cluster, kubernetes):
        says(cluster, "status", "is stuck on the machine rack-7", "rota why dump")
        says(cluster, "why dump", "the machine rack-7 has not reported that it stopped", "--force")
        eventually(lambda: "delete" in kubernetes.changes)
        kubernetes.pod["metadata"]["deletionGracePeriodSeconds"] = 0
        eventually(lambda: list(cluster.all("runs", state="lost")))


@pytest.mark.full
def test_pod_that_no_kill_ends() -> None:
    with pod_on_silent_machine() as (cluster, kubernetes):
        kubernetes.is_quota_full = True
        (run,) = cluster.all("runs")
        cluster.rota("kill", run["id"], "--yes")
        says(cluster, "status", "is stuck on the machine rack-7", "rota why dump")
        eventually(lambda: "delete" in kubernetes.changes)

        def is_given_up() -> bool:
            cluster.rota("kill", run["id"], "--yes", codes=range(11))
            return bool(list(cluster.all("runs", state="lost")))

        eventually(is_given_up)


def test_failed_read_after_an_edit(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_FAULTS", str(tmp_path))
    with Cluster() as cluster:
        cluster.add({"dump": {"shell": "true"}})
        (tmp_path / "recentRuns(of:count:).fail").touch()
        status = cluster.session.post(f"{cluster.url}/v1/jobs/dump:pause", json={}).json()["status"]
        assert status["paused"] and "the change is saved" in status["warnings"][-1]
