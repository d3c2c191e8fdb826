"""A master, a node and their store at a fixed date: what old_data_make.py fills and packs, and e2e/test_old_data.py opens again.

Two things make the data the same on every day and machine. All processes read the wall clock through old-clock.c, so nothing
ages: retention, misfires and expiries see two hours pass. And each release and store has a loopback address of its own, so the
addresses in the old data lead to the members and the service that are started here, and to nobody else.
"""

import contextlib
import errno
import http.server
import json
import os
import shutil
import signal
import subprocess
import tarfile
import tempfile
import threading
import time
import warnings
from collections.abc import Callable, Iterator
from datetime import datetime
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import unquote

import requests

from harness.cluster import FIXTURES, ROOT, STORES

DATA = ROOT / "Tests/OldData"
# In the past, because etcd keeps the true time, and refuses claims only from clocks that are ahead of it.
MADE_AT = "2024-03-04T10:10:00Z"
OPENED_AT = "2024-03-04T12:10:00Z"
SERVICE_PORT = 7740
PORTS = {"m1": 7741, "n1": 7742}
GOSSIP_PORTS = {"m1": 7743, "n1": 7744}
# The first of the four ports in the settings of a host that joins or recovers.
NEW_HOST_PORT = 7750
# The largest body that a webhook takes.
LARGE_BODY = "".join(f"line {number % 100}: größe\n" for number in range(60_000)).encode().ljust(1 << 20, b".")
# Only an emulated machine sets this.
EMULATOR_SESSION_TERM = os.environ.get("ROTA_OLD_DATA_SESSION_TERM")

Answer = TypeVar("Answer")


def until(what: str, condition: Callable[[], Answer | None], seconds: float = 120) -> Answer:
    """What `condition` answers once that is true."""
    deadline = time.monotonic() + seconds
    while not (answer := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
        time.sleep(0.1)
    return answer


def numbers_of(release: str) -> list[int]:
    return [int(number) for number in release.split(".")]


class Service(http.server.ThreadingHTTPServer):
    """What tasks and channels call. It notes the path of each request, and `status` decides the answer."""

    def __init__(self, host: str) -> None:
        self.calls: list[str] = []
        self.status: Callable[[str], int] = lambda path: 200
        super().__init__((host, SERVICE_PORT), ServiceCall)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Callers are killed in the middle of their requests."""


class ServiceCall(http.server.BaseHTTPRequestHandler):
    server: Service

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path = unquote(self.path).lstrip("/")
        self.server.calls.append(path)
        self.send_response(self.server.status(path))
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_POST = do_GET

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Site:
    """Has a folder and a service from entering `with` on, and leaves nothing behind."""

    def __init__(self, release: str, store: str, programs: Path, now: str) -> None:
        self.store = store
        self.programs = programs
        _, minor, patch = numbers_of(release)
        self.keeps_logs_in_store = store == "postgres" and numbers_of(release) >= [0, 4, 0]
        self.host = f"127.{100 + minor}.{patch}.{1 + STORES.index(store)}"
        self.members: dict[str, subprocess.Popen[bytes]] = {}
        self.token = ""
        # While this is set, a master that starts serves HTTPS, which join tokens need.
        self.uses_authority = False
        self.now = now
        self.session = requests.Session()
        # A proxy's exceptions name 127.0.0.1 at best.
        self.session.trust_env = False

    def __enter__(self) -> "Site":
        # Whoever has the service's port has the address: a second trial on this machine waits here.
        self.service = until(f"{self.host} is free", self._bind, 600)
        threading.Thread(target=self.service.serve_forever, daemon=True).start()
        self.folder = Path(tempfile.mkdtemp(prefix="rota-old-data-"))
        self.folder.chmod(0o755)
        (self.folder / "host.rule").touch()
        offset = datetime.fromisoformat(self.now).timestamp() - time.time()
        clock = self.folder / "old-clock.so"
        subprocess.run(["gcc", "-shared", "-fPIC", FIXTURES / "old-clock.c", "-o", clock], check=True)
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.folder),
            "LD_PRELOAD": str(clock),
            "OLD_CLOCK_OFFSET": f"{offset:.0f}",
        }
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self.crash()
        if kind:
            for log in sorted(self.folder.glob("*.log")):
                print(f"The end of {log.name} at {self.host}:", *log.read_text().splitlines()[-8:], sep="\n  ")
        if self.store != "sqlite":
            self._store_server("remove")
        shutil.rmtree(self.folder)
        self.service.shutdown()
        self.service.server_close()

    def _bind(self) -> Service | None:
        try:
            return Service(self.host)
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
            return None

    def _store_server(self, verb: str) -> str:
        return self.run(ROOT / "testnet" / self.store, verb, self.folder / "store")

    def run(self, *words: str | Path, text: str | None = None, **variables: str) -> str:
        """What a program prints that reads this site's clock."""
        done = subprocess.run(words, env=self.environment | variables, input=text, text=True, capture_output=True)
        assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
        return done.stdout.strip()

    def rota(self, *words: str | Path) -> str:
        trust = {"ROTA_AUTHORITY_FILE": f"{self.folder}/authority.pem"} if self.uses_authority else {}
        return self.run(self.programs / "rota", *words, ROTA_URL=self.url("m1"), ROTA_TOKEN=self.token, **trust)

    def authority_flags(self) -> list[str]:
        return ["--tls-authority", f"{self.folder}/authority.pem", "--tls-authority-key", f"{self.folder}/authority.key"]

    def start_store(self) -> None:
        self.store_url = f"sqlite://{self.folder}/store.db" if self.store == "sqlite" else self._store_server("start")
        self._write_secret("store.url", self.store_url)

    def _write_secret(self, name: str, text: str) -> None:
        (self.folder / name).touch(0o600)
        (self.folder / name).write_text(text + "\n")

    def found_cluster(self) -> None:
        """Makes an empty store, a key, and the token of an admin."""
        self.start_store()
        self._write_secret("cluster.key", self.run(self.programs / "rota-master", "key", "generate"))
        self.token = self.make_token("admin", "admin", "*")

    def token_command(self, *words: str) -> str:
        return self.run(self.programs / "rota-master", "token", *words, "--store-file", self.folder / "store.url")

    def make_token(self, name: str, role: str, tenant: str) -> str:
        return self.token_command("create", "--name", name, "--role", role, "--tenant", tenant)

    def start(self, member: str) -> None:
        """Starts `m1` or `n1`, and waits until it is ready."""
        words = {
            "m1": ["rota-master", "serve"],
            "n1": ["rota-node", "--join", f"{self.host}:{GOSSIP_PORTS['m1']}", "--host-rule", f"{self.folder}/host.rule"],
        }[member]
        words += ["--name", member, "--data", f"{self.folder}/{member}", "--store-file", f"{self.folder}/store.url"]
        words += ["--listen", f"{self.host}:{PORTS[member]}", "--gossip", f"{self.host}:{GOSSIP_PORTS[member]}"]
        words += ["--cluster-key-file", f"{self.folder}/cluster.key"]
        words += ["--log-store-file", f"{self.folder}/store.url"] if self.keeps_logs_in_store else []
        words += self.authority_flags() if self.uses_authority else []
        if member == "n1" and EMULATOR_SESSION_TERM:
            words += ["--session-term", EMULATOR_SESSION_TERM]
        with open(self.folder / f"{member}.log", "ab") as log:
            process = subprocess.Popen([self.programs / words[0], *words[1:]], env=self.environment, stdout=log, stderr=log)
        self.members[member] = process

        def is_ready() -> bool:
            assert process.poll() is None, f"{member} has ended"
            # By this process's clock, the master's certificate has expired.
            with contextlib.suppress(requests.ConnectionError), warnings.catch_warnings(action="ignore"):
                return self.session.get(f"{self.url(member)}/readyz", timeout=30, verify=False).ok
            return False

        until(f"{member} is ready", is_ready)

    def crash(self) -> None:
        """Ends the members and all that they have started at one moment, as a power cut does."""
        pids = [pid for process in self.members.values() if process.poll() is None for pid in stop_with_descendants(process.pid)]
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        for process in self.members.values():
            process.wait()
        self.members.clear()
        # As after a power cut, the runner's cgroups are gone. The note of them would name a path of this machine.
        note = self.folder / "n1/runner/cgroup"
        if note.exists():
            group = note.read_text().strip()
            until(f"{group} is empty", lambda: remove_cgroups(group))
            note.unlink()

    def url(self, member: str) -> str:
        return f"{'https' if self.uses_authority else 'http'}://{self.host}:{PORTS[member]}"

    def request(self, method: str, path: str, body: object = None, token: str | None = None, member: str = "m1") -> requests.Response:
        headers = {"Authorization": f"Bearer {token or self.token}"}
        if method in ("PATCH", "DELETE"):
            headers["If-Match"] = "*"
        return self.session.request(method, f"{self.url(member)}/v1/{path}", json=body, headers=headers, timeout=120)

    def sign_in(self, credentials: dict[str, str]) -> dict[str, str]:
        """The cookies of a new session."""
        answer = self.session.post(f"{self.url('m1')}/v1/sessions", json=credentials, timeout=120)
        assert answer.ok, answer.text
        self.session.cookies.clear()
        return answer.cookies.get_dict()

    def ask(self, method: str, path: str, body: object = None) -> Any:
        answer = self.request(method, path, body)
        assert answer.ok, f"{method} {path}: {answer.text[:800]}"
        return answer.json() if answer.content else None

    def runs(self, job: str, tenant: str = "default") -> list[dict[str, Any]]:
        """The oldest first."""
        return list(reversed(self.ask("GET", f"runs?job={job}&tenant={tenant}&limit=100")["items"]))

    def await_states(self, job: str, *states: str, tenant: str = "default") -> list[dict[str, Any]]:
        """The runs of a job, once they are in these states, in any order."""
        seen: list[dict[str, Any]] = []
        # An emulated node may be too slow to begin a run in time. It then gives the run back, and another attempt follows.
        ignored_state = "returned" if EMULATOR_SESSION_TERM and states else None

        def are_there() -> bool:
            seen[:] = [run for run in self.runs(job, tenant) if run["state"] != ignored_state]
            return sorted(run["state"] for run in seen) == sorted(states)

        try:
            until(f"{job} has runs that are {states}", are_there)
        except AssertionError as error:
            raise AssertionError(f"{error}; it has {self.runs(job, tenant)}") from None
        return seen

    def observe(self, path: str) -> Any:
        """The answer of the API to a GET; of a log, its text."""
        answer = self.request("GET", path)
        assert answer.ok, f"GET {path}: {answer.text[:800]}"
        return answer.text if "/log?" in path else answer.json()

    def pack(self, record: dict[str, Any], archive: Path) -> None:
        """Writes the store, the data folders, the key, a backup if there is one, and `record`, after a crash."""
        (self.folder / "record.json").write_text(json.dumps(record, indent=1, sort_keys=True))
        if self.store == "postgres":
            dump = self.run("pg_dump", "--schema=rota*", "--no-owner", self.store_url)
            # Only the newest releases of psql know these two commands.
            lines = [line for line in dump.split("\n") if not line.startswith(("\\restrict ", "\\unrestrict "))]
            (self.folder / "store.sql").write_text("\n".join(lines) + "\n")
        if self.store == "etcd":
            self._store_server("stop")
            for file in self.folder.glob("store/data/member/wal/*"):
                # etcd fills its log with zeros up to 64 MB.
                used = len(file.read_bytes().rstrip(b"\0"))
                os.truncate(file, (used // 4096 + 2) * 4096)
        names = ["record.json", "cluster.key", "backup", "m1", "n1", "store.db", "store.db-wal", "store.sql", "store/data"]
        names += ["authority.pem", "authority.key", "recovery.key"]
        archive.parent.mkdir(parents=True, exist_ok=True)
        with tarfile.open(archive, "w:xz", preset=9) as tar:
            for name in names:
                if (self.folder / name).exists():
                    tar.add(self.folder / name, name, filter=without_origin)

    def unpack(self, archive: Path, *only: str) -> dict[str, Any]:
        """Lays out what `pack` wrote, or only some files of it, and answers the record."""
        with tarfile.open(archive) as tar:
            tar.extractall(self.folder, [entry for entry in tar if not only or entry.name in (*only, "record.json")])
        record: dict[str, Any] = json.loads((self.folder / "record.json").read_text())
        return record

    def open_store(self) -> None:
        """Starts the store on what was unpacked."""
        self.start_store()
        if self.store == "postgres":
            self.run("psql", "-qX", "-1", "-v", "ON_ERROR_STOP=1", "-f", self.folder / "store.sql", self.store_url)


def remove_cgroups(top: str) -> bool:
    for group, _, _ in os.walk(top, topdown=False):
        with contextlib.suppress(OSError):
            os.rmdir(group)
    return not os.path.exists(top)


def without_origin(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.mtime = 0
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


def stop_with_descendants(pid: int) -> Iterator[int]:
    """Stops each process before it lists its children, so that none is missed."""
    try:
        os.kill(pid, signal.SIGSTOP)
    except ProcessLookupError:
        return
    yield pid
    for child in subprocess.run(["ps", "-o", "pid=", "--ppid", str(pid)], capture_output=True, text=True).stdout.split():
        yield from stop_with_descendants(int(child))
