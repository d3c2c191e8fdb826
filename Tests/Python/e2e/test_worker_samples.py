"""The manual's first workers in Java and Python, with libraries that were packaged outside the checkout, on a cluster with HTTPS."""

import contextlib
import re
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Callable
from pathlib import Path

import pytest

from harness import java_library
from harness.cluster import PROGRAMS, ROOT, Cluster, eventually
from harness.manual import FENCE
from harness.secure_cluster import authority, secure_url, start, turn_https_on

RELEASE = subprocess.check_output([PROGRAMS / "rota", "--version"], text=True).split()[1]


def sample(page: str, language: str) -> str:
    return next(text for found, text in FENCE.findall((ROOT / page).read_text()) if found == language)


def java(folder: Path) -> list[str]:
    (folder / "Billing.java").write_text(sample("docs/jobs/java.md", "java"))
    command = java_library.application(folder / "Billing.java", folder)
    assert (folder / f"rota-worker-{RELEASE}.jar").exists(), "the jar has the programs' release"
    return command


def python(folder: Path) -> list[str]:
    # A repository of its own has what is not committed yet, too.
    package = shutil.copytree(ROOT / "clients/python", folder / "rota/clients/python")
    for words in ["init", "-q"], ["add", "."], ["-c", "user.name=trial", "-c", "user.email=trial@example.com", "commit", "-qm", "All"]:
        subprocess.run(["git", *words], cwd=folder / "rota", check=True)
    interpreter = str(folder / "fresh/bin/python")
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder / "fresh"], check=True)
    address = f"git+file://{folder}/rota#subdirectory=clients/python"
    subprocess.run([sys.executable, "-m", "pip", "--python", interpreter, "install", "--quiet", address], check=True)
    assert {path.parent.name for path in (folder / "fresh").rglob("*.py")} == {"rota_worker"}, "pip has installed one package"
    mistake = "from rota_worker import Worker; Worker('shop', build='417')"
    mypy = ["/usr/bin/mypy", "--strict", "--no-error-summary", "--python-executable", interpreter, "-c", mistake]
    findings = subprocess.run(mypy, cwd=folder, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    assert len(findings) == 1 and findings[0].endswith("[arg-type]"), f"mypy sees the installed library's types: {findings}"
    assert tomllib.loads((package / "pyproject.toml").read_text())["project"]["version"] == RELEASE, "it has the programs' release"
    (folder / "billing.py").write_text(sample("README.md", "python"))
    return [interpreter, "billing.py"]


@pytest.mark.parametrize("build", [java, python])
def test_a_sample_runs_over_https(build: Callable[[Path], list[str]]) -> None:
    with Cluster() as cluster, contextlib.ExitStack() as processes:
        trusted = turn_https_on(cluster, processes)
        stranger = authority(cluster.folder / "stranger")
        tenant = build.__name__
        folder = cluster.folder / tenant
        folder.mkdir()
        command = build(folder)
        token = cluster.ask("POST", "tokens", {"name": tenant, "role": "worker", "app": "billing", "tenant": tenant})["token"]
        variables = {"ROTA_URL": secure_url(cluster, "n1"), "ROTA_TOKEN": token}
        with contextlib.ExitStack() as doubter:
            start(doubter, command, folder, **variables, ROTA_AUTHORITY_FILE=stranger)
            eventually(lambda: re.search("SSL.*trying again", (folder / "log").read_text()), what="a complaint of the certificate")
        assert not list(cluster.all("workers", tenant=tenant)), "with another authority it tells the node nothing"
        worker = start(processes, command, folder, **variables, ROTA_AUTHORITY_FILE=trusted)
        (job,) = eventually(lambda: list(cluster.all("jobs", tenant=tenant)))
        assert (job["spec"]["schedule"], job["spec"]["time_zone"]) == ("0 2 1 * *", "Europe/Berlin"), "it declares its job"
        log = cluster.rota("--authority-file", trusted, "--tenant", tenant, "job", "run", "close-month", "--follow")
        assert {java: "closed page 40", python: "closing under fence"}[build] in log
        worker.terminate()
        worker.wait(60)
        assert eventually(lambda: not list(cluster.all("workers", tenant=tenant)), 25), "it leaves on TERM"
