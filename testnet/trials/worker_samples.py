"""The README's workers in Java and Python, built outside the checkout, on a cluster that speaks HTTPS."""

import contextlib
import os
import re
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import requests

import java_library
from cluster import PROGRAMS, ROOT, Cluster, check, eventually

SAMPLES = dict(re.findall(r"```(\w+)\n(.*?)```", (ROOT / "README.md").read_text(), re.S))
RELEASE = subprocess.check_output([PROGRAMS / "rota", "--version"], text=True).split()[1]


def java(folder: Path) -> list[str]:
    (folder / "Billing.java").write_text(SAMPLES["java"])
    command = java_library.application(folder / "Billing.java", folder)
    check("the jar has the programs' release", (folder / f"rota-worker-{RELEASE}.jar").exists())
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
    check("pip has installed one file", [path.name for path in (folder / "fresh").rglob("*.py")] == ["rota_worker.py"])
    check("it has the programs' release", tomllib.loads((package / "pyproject.toml").read_text())["project"]["version"] == RELEASE)
    (folder / "billing.py").write_text(SAMPLES["python"])
    return [interpreter, "billing.py"]


def secure_url(cluster: Cluster, member: str) -> str:
    return cluster.url_of(member).replace("http:", "https:")


def authority(folder: Path) -> str:
    subprocess.run([PROGRAMS / "rota-master", "authority", "generate", folder], check=True, capture_output=True)
    return str(folder / "authority.pem")


def start(processes: contextlib.ExitStack, command: list[str], folder: Path, **variables: str) -> subprocess.Popen[bytes]:
    with open(folder / "log", "a") as log:
        process = processes.enter_context(subprocess.Popen(command, cwd=folder, env=os.environ | variables, stdout=log, stderr=log))
    processes.callback(process.kill)
    return process


def turn_https_on(cluster: Cluster, processes: contextlib.ExitStack) -> str:
    """The testnet's scripts speak only HTTP, so this starts the members itself. Returns the authority's file."""
    trusted = cluster.session.verify = authority(cluster.folder / "authority")
    cluster.session.trust_env = False
    cluster.url = secure_url(cluster, "m1")
    cluster.add_flags("m1", "--tls-authority-key", Path(trusted).with_suffix(".key"))

    def is_ready(member: str) -> bool:
        with contextlib.suppress(requests.ConnectionError):
            return cluster.session.get(secure_url(cluster, member) + "/readyz").ok
        return False

    for member in "m1", "n1":
        cluster.testnet("kill", member)
        cluster.add_flags(member, "--tls-authority", trusted)
        start(processes, (cluster.folder / member / "command").read_text().split("\0")[:-1], cluster.folder / member)
        eventually(lambda: is_ready(member), what=f"{member} speaks HTTPS")
    return trusted


def main() -> None:
    with Cluster() as cluster, contextlib.ExitStack() as processes:
        os.environ["ROTA_AUTHORITY_FILE"] = turn_https_on(cluster, processes)
        stranger = authority(cluster.folder / "stranger")
        for build in java, python:
            tenant = build.__name__
            folder = cluster.folder / tenant
            folder.mkdir()
            command = build(folder)
            token = cluster.ask("POST", "tokens", {"name": tenant, "role": "worker", "app": "billing", "tenant": tenant})["token"]
            variables = {"ROTA_URL": secure_url(cluster, "n1"), "ROTA_TOKEN": token}
            with contextlib.ExitStack() as doubter:
                start(doubter, command, folder, **variables, ROTA_AUTHORITY_FILE=stranger)
                eventually(lambda: re.search("SSL.*trying again", (folder / "log").read_text()), what="a complaint of the certificate")
            check("with another authority it tells the node nothing", not list(cluster.all("workers", tenant=tenant)))
            worker = start(processes, command, folder, **variables)
            (job,) = eventually(lambda: list(cluster.all("jobs", tenant=tenant)))
            check("it declares its job", (job["spec"]["schedule"], job["spec"]["time_zone"]) == ("0 2 1 * *", "Europe/Berlin"))
            check("it runs it", "closing under fence" in cluster.rota("--tenant", tenant, "job", "run", "close-month", "--follow"))
            worker.terminate()
            worker.wait(60)
            check("it leaves on TERM", eventually(lambda: not list(cluster.all("workers", tenant=tenant)), 20))


main()
