"""Hosts that are set up by `init` and `join`. Each is a folder and four ports at a loopback address."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import requests

from harness.cluster import CLUSTER_PORTS, PROGRAMS, ROOT, ROUTINE, eventually, free_port, reservations


class Host:
    def __init__(self, home: Path, address: str, port: int) -> None:
        home.mkdir()
        self.home, self.name, self.address, self.port = home, home.name, address, port
        self.place = ["--name", self.name, "--address", address, "--port", str(port), "--data", f"{home}/data"]
        self.options = [*self.place, "--config-folder", f"{home}/etc"]
        self.environment = {"PATH": f"{PROGRAMS}:/usr/bin:/bin", "HOME": str(home), "ROTA_TEST_TIMINGS": "absent-ephemeral-node=3s"}
        self.members: dict[str, subprocess.Popen[bytes]] = {}

    def run(self, *words: object, text: str = "", code: int | None = 0) -> str:
        """What a command prints. Its standard error is in `notes`, and is returned instead if a failure is expected."""
        done = subprocess.run(list(map(str, words)), env=self.environment, cwd=self.home, input=text, text=True, capture_output=True)
        assert code in (None, done.returncode), f"{words[:3]} on {self.name}: {done.stdout}{done.stderr}"
        self.notes = " ".join(done.stderr.split())
        return self.notes if code else done.stdout.strip()

    def rota(self, *words: object, text: str = "", code: int | None = 0) -> str:
        return self.run("rota", *words, text=text, code=code)

    def items(self, *words: str) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.rota(*words, "-o", "jsonl").splitlines()]

    def join(self, token: str, *more: str, role: str = "node", code: int = 0) -> str:
        return self.run(f"rota-{role}", "join", "-", *self.options, *more, text=token, code=code)

    def files(self) -> dict[Path, int]:
        """When each file of settings or keys was last written."""
        return {path: path.stat().st_mtime_ns for path in self.home.glob("etc/*")}

    def launch(self, role: str) -> None:
        command = ["rota-master", "serve"] if role == "master" else ["rota-node"]
        command += ["--config", f"{self.home}/etc/{role}.conf"]
        with open(self.home / f"{role}.log", "a") as log:
            self.members[role] = subprocess.Popen(command, env=self.environment, stdout=log, stderr=log)

    def start(self, *roles: str) -> None:
        for role in roles:
            self.launch(role)
            eventually(lambda: self.is_ready(role), what=f"the {role} on {self.name} is ready")

    def is_ready(self, role: str) -> bool:
        assert self.members[role].poll() is None, (self.home / f"{role}.log").read_text()
        try:
            return requests.get(f"https://{self.address}:{self.port + (role == 'node')}/readyz", verify=f"{self.home}/etc/authority.pem").ok
        except requests.ConnectionError:
            return False

    def stop(self) -> None:
        while self.members:
            _, member = self.members.popitem()
            member.terminate()
            member.wait()

    def kill(self) -> None:
        """Ends the members and the runner without warning, as the loss of the host would."""
        while self.members:
            role, member = self.members.popitem()
            member.kill()
            member.wait()
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                os.kill(int((self.home / f"data/{role}/runner/pid").read_text()), signal.SIGKILL)


class Fleet:
    def __init__(self, folder: Path, port: int, store: str) -> None:
        self.folder, self.port, self.store = folder, port, store
        self.hosts: list[Host] = []

    def host(self, name: str) -> Host:
        """An empty host. The first four share 127.0.0.1, as masters may share a DNS name."""
        address, place = divmod(len(self.hosts), 4)
        self.hosts.append(Host(self.folder / name, f"127.0.0.{1 + address}", self.port + 4 * place))
        return self.hosts[-1]

    def first_host(self, *roles: str) -> Host:
        host = self.host("first")
        host.run("rota-master", "init", "--store", self.store, *host.options)
        host.start(*roles)
        return host


@contextlib.contextmanager
def empty_fleet(kind: str) -> Iterator[Fleet]:
    """A store of that kind without a cluster. Nothing of it or its hosts is left afterwards."""
    with contextlib.ExitStack() as stack:
        folder = Path(tempfile.mkdtemp(prefix="rota-fleet-"))
        stack.callback(shutil.rmtree, folder, ignore_errors=True)
        folder.chmod(0o755)
        port = free_port(CLUSTER_PORTS)
        stack.callback(lambda: reservations.pop(port).close())
        store = f"sqlite://{folder}/store.db"
        if kind != "sqlite":
            script = ROOT / "testnet" / kind
            store = subprocess.check_output([script, "start", folder / "store", "--while", str(os.getpid())], text=True).strip()
            stack.callback(subprocess.run, [script, "remove", folder / "store"], check=True)
        fleet = Fleet(folder, port, store)
        try:
            yield fleet
        except Exception:
            for log in sorted(folder.glob("*/*.log")):
                print(*[line for line in log.read_text().splitlines() if not ROUTINE.search(line)][-5:], sep="\n")
            raise
        finally:
            for host in fleet.hosts:
                host.kill()
