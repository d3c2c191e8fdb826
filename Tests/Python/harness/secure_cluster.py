"""Has a test cluster speak HTTPS, as an installed one does."""

import contextlib
import os
import subprocess
from pathlib import Path

import requests

from harness.cluster import PROGRAMS, Cluster, eventually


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


def turn_https_on(cluster: Cluster, processes: contextlib.ExitStack, members: tuple[str, ...] = ("m1", "n1")) -> str:
    """The testnet's scripts speak only HTTP, so this starts the members itself. Returns the authority's file."""
    trusted = cluster.session.verify = authority(cluster.folder / "authority")
    cluster.session.trust_env = False
    cluster.url = secure_url(cluster, "m1")
    cluster.add_flags("m1", "--tls-authority-key", Path(trusted).with_suffix(".key"))

    def is_ready(member: str) -> bool:
        with contextlib.suppress(requests.ConnectionError):
            return cluster.session.get(secure_url(cluster, member) + "/readyz").ok
        return False

    for member in members:
        cluster.testnet("kill", member)
        cluster.add_flags(member, "--tls-authority", trusted)
        start(processes, (cluster.folder / member / "command").read_text().split("\0")[:-1], cluster.folder / member)
        eventually(lambda: is_ready(member), what=f"{member} speaks HTTPS")
    return trusted
