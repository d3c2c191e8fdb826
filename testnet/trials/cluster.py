"""A testnet of its own for one trial, and the words that trials are told in."""

import os
import socket
import subprocess
import tempfile
import time
from pathlib import Path

import requests

ROOT = Path(__file__).resolve().parents[2]


class Cluster:
    """Starts on entering `with`, and leaves nothing behind."""

    def __init__(self, store="sqlite", nodes=1, masters=1):
        self.folder = Path(tempfile.mkdtemp(prefix="rota-trial-"))
        self.folder.chmod(0o755)
        self.shape = ["--store", store, "--nodes", nodes, "--masters", masters]
        self.session = requests.Session()

    def __enter__(self):
        self.testnet("up", "--no-examples", "--port", 20000 + os.getpid() % 400 * 20, *self.shape)
        self.url = self.url_of("m1")
        self.token = (self.folder / "token").read_text().strip()
        self.session.headers["Authorization"] = f"Bearer {self.token}"
        return self

    def __exit__(self, *_):
        self.testnet("down", "--clean")

    def url_of(self, member):
        return "http://127.0.0.1:" + (self.folder / member / "port").read_text().strip()

    def testnet(self, script, *words, may_fail=False):
        environment = os.environ | {"ROTA_TESTNET": str(self.folder), "ROTA_PROGRAMS": str(ROOT / "bin")}
        subprocess.run([ROOT / "testnet" / script, *map(str, words)], env=environment, check=not may_fail, stdout=subprocess.DEVNULL)

    def add_flags(self, member, *flags):
        with open(self.folder / member / "command", "a") as command:
            command.write("".join(f"{flag}\0" for flag in flags))

    def restart(self, member, *flags):
        """Starts a member anew with further flags."""
        self.testnet("kill", member)
        self.add_flags(member, *flags)
        self.testnet("start", member)

    def pid_of(self, member):
        return int((self.folder / member / "pid").read_text())

    def worker_token(self, app):
        return self.ask("POST", "tokens", {"name": app, "role": "worker", "app": app})["token"]

    def rota(self, *words, text=None, codes=(0,)):
        """What the command line prints."""
        environment = os.environ | {"ROTA_URL": self.url, "ROTA_TOKEN": self.token}
        done = subprocess.run([ROOT / "bin/rota", *words], env=environment, input=text, text=True, capture_output=True)
        assert done.returncode in codes, f"rota {words}: {done.stdout}{done.stderr}"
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


def eventually(condition, seconds=30):
    """What `condition` answers once that is true."""
    deadline = time.monotonic() + seconds
    while not (answer := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s"
        time.sleep(0.05)
    return answer


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def check(words, holds):
    assert holds, words
    print("✓", words)
