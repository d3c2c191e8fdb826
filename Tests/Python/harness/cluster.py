"""A testnet of its own for one trial, and the words that trials are told in."""

import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import requests

ROOT = Path(__file__).resolve().parents[3]
# Programs and data that tests run, compile or unpack, and never import.
FIXTURES = ROOT / "Tests/Python/harness/fixtures"
PROGRAMS = (ROOT / (os.environ.get("ROTA_PROGRAMS") or "bin")).resolve()
STORES = ["sqlite", "postgres", "etcd"]
# Above the ports of the Swift tests, and below those of the kernel and the stores' scripts.
# A cluster also gossips a thousand above its own.
CLUSTER_PORTS = range(6700, 7400, 20)
SINGLE_PORTS = range(9100, 9400)
# What the members of every testnet log.
ROUTINE = re.compile(r" level=info | event=(http\.unencrypted|user\.first) ")
reservations: dict[int, socket.socket] = {}
Part = Callable[..., None]


class Cluster:
    """Starts on entering `with`, and leaves nothing behind."""

    # Those that this process has started and not ended yet.
    running: list["Cluster"] = []

    def __init__(self, store="sqlite", nodes=1, masters=1, store_delay=None, programs=PROGRAMS):
        self.programs = programs
        self.folder = Path(tempfile.mkdtemp(prefix="rota-trial-"))
        self.folder.chmod(0o755)
        # Marks the folder as a testnet, so that a test may put files there before it starts.
        (self.folder / "store.kind").write_text(store)
        self.shape = ["--store", store, "--nodes", nodes, "--masters", masters]
        if store_delay:
            self.shape += ["--store-delay", store_delay]
        self.session = requests.Session()
        self.links: dict[str, subprocess.Popen[bytes]] = {}

    def __enter__(self):
        self.first_port = free_port(CLUSTER_PORTS)
        Cluster.running.append(self)
        try:
            self.testnet("up", "--no-examples", "--port", self.first_port, *self.shape)
        except BaseException:
            self.__exit__(None)
            raise
        self.url = self.url_of("m1")
        self.token = (self.folder / "token").read_text().strip()
        self.session.headers["Authorization"] = f"Bearer {self.token}"
        return self

    def __exit__(self, failure, *_):
        if failure and failure is not SystemExit:
            print(self.warnings())
        for link in self.links.values():
            link.kill()
            link.wait()
        self.testnet("down", "--clean")
        Cluster.running.remove(self)
        reservations.pop(self.first_port).close()

    def warnings(self) -> str:
        """The last lines that each member has logged above the level info."""
        found = []
        for log in sorted(self.folder.glob("[mn]*/log")):
            lines = [line for line in log.read_text(errors="replace").splitlines() if not ROUTINE.search(line)]
            found += [f"{log.parent.name} has logged: {line}" for line in lines[-5:]]
        return "\n".join(found)

    def url_of(self, member):
        return "http://127.0.0.1:" + (self.folder / member / "port").read_text().strip()

    def testnet(self, script, *words, may_fail=False):
        environment = os.environ | {"ROTA_TESTNET": str(self.folder), "ROTA_PROGRAMS": str(self.programs)}
        subprocess.run([ROOT / "testnet" / script, *map(str, words)], env=environment, check=not may_fail, stdout=subprocess.DEVNULL)

    def add_flags(self, member, *flags):
        with open(self.folder / member / "command", "a") as command:
            command.write("".join(f"{flag}\0" for flag in flags))

    def restart(self, member, *flags):
        """Starts a member anew with further flags."""
        self.testnet("kill", member)
        self.add_flags(member, *flags)
        self.testnet("start", member)

    def link(self, member: str) -> None:
        """Starts a member anew with a way of its own to the store's server, which `cut` and `mend` act on."""
        url = (self.folder / "store.url").read_text()
        (target,) = re.findall(r"127\.0\.0\.1:(\d+)", url)
        port = free_port()
        self.links[member] = subprocess.Popen([ROOT / "testnet/relay", str(port), target, "0"])
        eventually(lambda: is_listening(port))
        own = self.folder / member / "store.url"
        own.touch(0o600)
        own.write_text(url.replace(f"127.0.0.1:{target}", f"127.0.0.1:{port}"))
        command = self.folder / member / "command"
        command.write_text(command.read_text().replace(str(self.folder / "store.url"), str(own)))
        self.restart(member)

    def cut(self, member: str) -> None:
        """Parts a member from the store: it runs on, and what is under way in either direction arrives after `mend`."""
        self.links[member].send_signal(signal.SIGSTOP)

    def mend(self, member: str) -> None:
        self.links[member].send_signal(signal.SIGCONT)

    def pid_of(self, member):
        return int((self.folder / member / "pid").read_text())

    def worker_token(self, app):
        return self.ask("POST", "tokens", {"name": app, "role": "worker", "app": app})["token"]

    def rota(self, *words, text=None, codes=(0,), timeout=None):
        """What the command line prints; what it says on standard error is in `notes`."""
        environment = os.environ | {"ROTA_URL": self.url, "ROTA_TOKEN": self.token, "XDG_STATE_HOME": str(self.folder)}
        command = [self.programs / "rota", *words]
        done = subprocess.run(command, env=environment, input=text, text=True, capture_output=True, timeout=timeout)
        assert done.returncode in codes, f"rota {words}: {done.stdout}{done.stderr}"
        self.notes = done.stderr
        return done.stdout

    def ask(self, method, path, body=None, **query):
        answer = self.session.request(method, f"{self.url}/v1/{path}", json=body, params=query, headers={"If-Match": "*"})
        assert answer.ok, f"{method} {path}: {answer.text[:500]}"
        return answer.json() if answer.content else None

    def all(self, path, **query):
        """The items of every page of a list."""
        cursor = ""
        while cursor is not None:
            page = self.ask("GET", path, limit=1000, cursor=cursor, **query)
            yield from page["items"]
            cursor = page["next"]

    def add(self, jobs, tenant="default", portion=500):
        """Applies specs by their names, by default in portions that every store takes."""
        items = [{"name": name, "spec": spec} for name, spec in jobs.items()]
        for start in range(0, len(items), portion):
            self.ask("POST", "apply", {"items": items[start : start + portion]}, tenant=tenant)


def eventually(condition, seconds=120, what="the condition"):
    """What `condition` answers once that is true."""
    deadline = time.monotonic() + seconds
    while not (answer := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
        time.sleep(0.05)
    return answer


def command_of(module: str) -> list[str]:
    """The command that runs a module of this package as a program, which can also import the Python library."""
    path = f"PYTHONPATH={ROOT / 'Tests/Python'}:{ROOT / 'clients/python'}"
    return ["/usr/bin/env", path, sys.executable, "-B", "-u", "-m", f"harness.{module}"]


def free_port(ports: range = SINGLE_PORTS) -> int:
    """A port that is free, and that no other trial gets while this process lives, even while its server is down."""
    for port in ports:
        # The kernel gives an abstract socket's name to one process at a time, and takes it back at that process's end.
        reservation = socket.socket(socket.AF_UNIX)
        try:
            reservation.bind(f"\0rota-test-port-{port}")
            socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            reservation.close()
            continue
        reservations[port] = reservation
        return port
    raise AssertionError(f"no port from {ports.start} to {ports.stop} is free")


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def choose(parts: list[Part], words: list[str], long: list[Part]) -> list[Part]:
    """The parts whose names have one of the words; all without a word, and all but the long ones for `short`."""
    if words == ["short"]:
        return [part for part in parts if part not in long]
    for word in words:
        if not any(word in part.__name__ for part in parts):
            sys.exit(f"No part is called {word}. Write short, or some of: {' '.join(part.__name__ for part in parts)}")
    return [part for part in parts if not words or any(word in part.__name__ for word in words)]


def check(words, holds):
    assert holds, words
    print("✓", words)
