"""One bad job, tenant or node harms nobody else. Each row of the table misuses one of the resources in design/sharing.md."""

import contextlib
import ctypes
import getpass
import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from harness.bystanders import Bystander, check_shortage_of_n2, no_descriptors, runner_of
from harness.cluster import FIXTURES, ROOT, Cluster, eventually
from harness.troubles import ANY_EXIT
from harness.watched import Document

FOR_EVER = "sleep 900"
SECONDS_TO_NAME = 90


class Scene:
    """A cluster in which the offender belongs to the default tenant, beside a bystander of its own tenant and one of `bank`."""

    def __init__(self, cluster: Cluster, stack: contextlib.ExitStack) -> None:
        self.cluster, self.stack = cluster, stack
        self.bystanders: list[Bystander] = []

    def begin(self) -> None:
        self.bystanders += [Bystander(self.cluster, tenant) for tenant in ("default", "bank")]
        eventually(lambda: all(bystander.times() for bystander in self.bystanders), what="the bystanders run")

    def begin_with_workers(self, count: int = 1, **settings: str) -> None:
        """Begins with a third bystander, which shares every worker with the offender."""
        cluster = self.cluster
        settings |= {"ROTA_TOKEN": cluster.worker_token("app"), "ROTA_URL": cluster.url_of("n1")}
        settings |= {"PYTHONPATH": str(ROOT / "clients/python"), "EFFECTS": str(cluster.folder / "default-note.effects")}
        program = [sys.executable, "-B", str(FIXTURES / "hanging_worker.py")]
        for _ in range(count):
            worker = self.stack.enter_context(subprocess.Popen(program, env=settings))
            self.stack.callback(worker.kill)
        self.bystanders.append(Bystander(cluster, "default", "note", {"worker": {"app": "app", "handler": "note"}}))
        self.begin()

    def start(self, job: str = "hog", **spec: object) -> None:
        self.cluster.add({job: spec})
        self.cluster.ask("POST", f"jobs/{job}/runs")

    def set_timers(self, count: int, **spec: object) -> None:
        self.cluster.add({"hog": spec | {"timers": {}}})
        timers = [{"key": str(number), "in": "0s"} for number in range(count)]
        for first in range(0, count, 1000):
            self.cluster.ask("POST", "jobs/hog/timers:batch", {"items": timers[first : first + 1000]})

    def running(self) -> list[Document]:
        return [run for run in self.cluster.all("runs", state="running") if run["job"].startswith("hog")]

    def await_running(self, count: int) -> None:
        eventually(lambda: len(self.running()) >= count, what=f"the offender has {count} runs")

    def restart_with_new_runner(self, *flags: str) -> None:
        self.cluster.testnet("kill", "n1")
        os.kill(runner_of(self.cluster, "n1"), 9)
        self.cluster.add_flags("n1", *flags)
        self.cluster.testnet("start", "n1")

    def silent_server(self) -> Document:
        server = self.stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=1024))
        return {"url": f"http://127.0.0.1:{server.getsockname()[1]}/"}

    def psql(self, sql: str) -> None:
        """Runs `sql` in a session that stays open."""
        words = ["psql", "-qXAt", "-v", "ON_ERROR_STOP=1", (self.cluster.folder / "store.url").read_text().strip()]
        session = self.stack.enter_context(subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        assert session.stdin and session.stdout
        print(f"{sql}; SELECT 'done';", file=session.stdin, flush=True)
        assert "done\n" in iter(session.stdout.readline, "")


@contextlib.contextmanager
def hanging_mount(path: Path) -> Iterator[Path]:
    """A FUSE file system whose server never answers."""
    if os.geteuid() != 0:
        pytest.skip("it needs root")
    path.mkdir()
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/dev/fuse", "r+b", buffering=0) as device:
        options = f"fd={device.fileno()},rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions"
        assert libc.mount(b"hanging", bytes(path), b"fuse", 0, options.encode()) == 0, os.strerror(ctypes.get_errno())
        try:
            yield path
        finally:
            device.close()
            libc.umount2(bytes(path), 2)


# Each row makes its trouble, and returns what the status has to say.


def slots_taken_by_shards(scene: Scene) -> list[str]:
    scene.begin()
    scene.start(shell=FOR_EVER, shards=100)
    scene.await_running(57)
    eventually(lambda: "kept for other jobs" in scene.cluster.rota("run", "list", "--state", "waiting", "--job", "hog", "--json"))
    return ["of hog"]


def slots_taken_before_a_tenant_appears(scene: Scene) -> list[str]:
    scene.start(shell=FOR_EVER, shards=100)
    scene.await_running(60)
    scene.begin()
    return ["of hog"]


def slots_taken_by_a_tenant(scene: Scene) -> list[str]:
    scene.begin()
    del scene.bystanders[0]
    for number in range(3):
        scene.start(f"hog{number}", shell=FOR_EVER, shards=40)
    scene.await_running(59)
    return ["of hog"]


def timer_slots_that_hang(scene: Scene) -> list[str]:
    scene.begin()
    scene.set_timers(100, shell=FOR_EVER)
    scene.await_running(43)
    return ["of hog"]


def calls_that_hang(scene: Scene) -> list[str]:
    scene.begin()
    scene.set_timers(800, http=scene.silent_server())
    scene.await_running(225 + 43)
    return ["of hog"]


def handlers_that_hang(scene: Scene) -> list[str]:
    scene.begin_with_workers()
    scene.set_timers(20, worker={"app": "app", "handler": "hang"})
    scene.await_running(3)
    return ["hog", "in the job's share (held by hog: 3"]


def a_burst_in_one_worker(scene: Scene) -> list[str]:
    scene.begin_with_workers(SLOTS="1000")
    scene.set_timers(1000, worker={"app": "app", "handler": "hang"})
    eventually(lambda: scene.cluster.ask("GET", "cluster")["running"] >= 930 or time.sleep(1), 300, "the offender has its runs")
    return ["hog", "in the job's share (held by hog: 9"]


def runs_in_workers_taken(scene: Scene) -> list[str]:
    # Most libraries allow at most 1,000 slots, so it takes several workers to reach the node's limit.
    scene.begin_with_workers(5, SLOTS="1000")
    scene.set_timers(4500, worker={"app": "app", "handler": "hang"})
    eventually(lambda: scene.cluster.ask("GET", "cluster")["running"] >= 3500 or time.sleep(1), 300, "the offender has its runs")
    return ["of hog"]


def approvals_taken(scene: Scene) -> list[str]:
    scene.begin()
    scene.cluster.add({"hog": {"approval": {}, "overlap": "allow"}})
    for _ in range(1100):
        scene.cluster.ask("POST", "jobs/hog/runs")
    scene.await_running(880 + 57)
    return ["of hog"]


def log_space_taken(scene: Scene) -> list[str]:
    scene.cluster.restart("n1", "--log-limit", "20MB")
    scene.begin()
    scene.start(shell=f"head -c 30000000 /dev/urandom | base64; {FOR_EVER}", keep={"log": "1GB"})
    return ["exceed log-limit while the job hog"]


def paths_that_hang(scene: Scene) -> list[str]:
    secrets = scene.cluster.folder / "secrets"
    secrets.mkdir()
    scene.restart_with_new_runner("--secrets", str(secrets))
    scene.begin()
    mount = scene.stack.enter_context(hanging_mount(secrets / "mount"))
    scene.cluster.add({"hog": {"schedule": "@every 5s", "shell": {"command": "true", "directory": str(mount)}}})
    limited: dict[str, Document] = {
        "hog-folder": {"shell": {"command": "true", "directory": str(mount)}},
        "hog-program": {"shell": {"argv": [f"{mount}/program"]}},
        "hog-secret": {"shell": "true", "secrets": {"KEY": f"file:{mount}/key"}},
        "hog-authority": {"http": {"url": "https://127.0.0.1:1/", "tls": {"authorities": f"{mount}/ca.pem"}}},
    }
    for job, spec in limited.items():
        scene.start(job, timeout="3s", **spec)
    for job in limited:
        (run,) = eventually(lambda: list(scene.cluster.all("runs", job=job, state="timed-out")), 30, f"{job} times out")
        assert f"held up by {mount}" in json.dumps(run), run
    return ["hog ", *limited]


def lookups_that_hang(scene: Scene) -> list[str]:
    library, rule = scene.cluster.folder / "lookups.so", scene.cluster.folder / "host.rule"
    rule.write_text(f"user {getpass.getuser()}\nuser hangs\n")
    subprocess.run(["gcc", "-shared", "-fPIC", FIXTURES / "hanging-lookups.c", "-o", library], check=True)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LD_PRELOAD", str(library))
        scene.restart_with_new_runner("--host-rule", str(rule))
    scene.begin()
    scene.cluster.add({"call": {"schedule": "@every 5s", "http": {"url": f"{scene.cluster.url}/healthz"}}})
    often = {"schedule": "@every 1s", "overlap": "allow", "timeout": "2s"}
    scene.cluster.add({"hog-user": often | {"shell": {"command": "true", "user": "hangs"}}})
    scene.cluster.add({"hog-host": often | {"http": {"url": "http://hangs.test/"}}})
    eventually(lambda: list(scene.cluster.all("runs", job="hog-host", state="timed-out")), what="a lookup is given up")
    calls = len(list(scene.cluster.all("runs", job="call")))
    eventually(lambda: len(list(scene.cluster.all("runs", job="call", state="succeeded"))) > calls, 30, "other calls go on")
    return ["hog-user", "lookup of its user", "hog-host"]


def a_log_that_nobody_reads(scene: Scene) -> list[str]:
    log = scene.cluster.folder / "n1/log"
    scene.cluster.testnet("kill", "n1")
    log.unlink()
    os.mkfifo(log)
    pipe = os.open(log, os.O_RDWR | os.O_NONBLOCK)
    scene.stack.callback(os.close, pipe)
    scene.cluster.testnet("start", "n1")
    log.unlink()
    scene.begin()
    with contextlib.suppress(BlockingIOError):
        while os.write(pipe, b"\n"):
            pass
    return ["n1", "nothing reads"]


def a_locked_job(scene: Scene) -> list[str]:
    scene.begin()
    scene.cluster.add({"hog": {"schedule": "*/5 * * * * *", "overlap": "allow", "shell": "sleep 7"}})
    scene.await_running(1)
    scene.psql("BEGIN; UPDATE rota.cursor SET turn = turn WHERE name = 'hog'")
    return ["hog", "store locked by psql"]


def a_locked_timer(scene: Scene) -> list[str]:
    scene.begin()
    gate = scene.cluster.folder / "gate"
    scene.set_timers(3, shell=f"until test -e {gate}; do sleep 0.1; done")
    scene.await_running(3)
    scene.psql("BEGIN; SELECT FROM rota.timer WHERE job = (SELECT uid FROM rota.cursor WHERE name = 'hog') FOR UPDATE")
    gate.touch()
    return ["of the job hog", "store locked by psql"]


def a_refused_job(scene: Scene) -> list[str]:
    scene.begin()
    scene.psql("ALTER TABLE rota.open_run ADD CONSTRAINT no_hog CHECK (name <> 'hog') NOT VALID")
    scene.cluster.add({"hog": {"schedule": "*/5 * * * * *", "shell": "true"}})
    return ["! hog ", "no_hog"]


ON_SQLITE = [
    log_space_taken, handlers_that_hang, a_log_that_nobody_reads, approvals_taken, slots_taken_by_shards, slots_taken_by_a_tenant,
    slots_taken_before_a_tenant_appears, timer_slots_that_hang, calls_that_hang, paths_that_hang, lookups_that_hang, runs_in_workers_taken,
    a_burst_in_one_worker,
]
ON_POSTGRES = [a_locked_job, a_refused_job, a_locked_timer]
ROWS = [(row, "postgres") for row in ON_POSTGRES] + [(row, "sqlite") for row in ON_SQLITE]


@pytest.mark.parametrize("row, store", ROWS, ids=[row.__name__ for row, _ in ROWS])
def test_bystanders_of(row: Callable[[Scene], list[str]], store: str) -> None:
    with Cluster(store) as cluster, contextlib.ExitStack() as stack:
        scene = Scene(cluster, stack)
        expected = row(scene)
        began = time.monotonic()
        while True:
            status = " ".join(cluster.rota("status", codes=ANY_EXIT).partition("NEXT")[0].split())
            if all(words in status for words in expected):
                break
            # A slow machine gets longer; the time is printed.
            assert time.monotonic() - began < 2 * SECONDS_TO_NAME, status
            for bystander in scene.bystanders:
                bystander.set_timer()
            time.sleep(1)
        print(f"{row.__name__}: named after {time.monotonic() - began:.0f} s: {status}")
        for bystander in scene.bystanders:
            bystander.check()
        assert "hog" not in cluster.rota("--tenant", "bank", "status", codes=ANY_EXIT)


def test_all_runs_of_a_deleted_job_are_listed_and_killed() -> None:
    with Cluster() as cluster, contextlib.ExitStack() as stack:
        scene = Scene(cluster, stack)
        scene.set_timers(70, http=scene.silent_server())
        cluster.ask("POST", "jobs/hog/runs")
        scene.await_running(71)
        cluster.rota("job", "rm", "hog", "--yes")
        listed = json.loads(cluster.rota("run", "list", "--state", "running", "--limit", "500", "--json"))["items"]
        assert len(listed) == cluster.ask("GET", "cluster")["running"] == 71
        first = cluster.ask("GET", "runs", state="running", job="hog", limit=50)
        rest = cluster.ask("GET", "runs", state="running", job="hog", limit=50, cursor=first["next"])
        assert [run["id"] for run in first["items"] + rest["items"]] == [run["id"] for run in listed]
        cluster.rota("kill", "hog", "--all-runs", "--wait", "--yes")
        assert cluster.ask("GET", "cluster")["running"] == 0


def test_a_locked_job_holds_up_no_other_of_a_dead_node() -> None:
    with Cluster("postgres", nodes=2) as cluster, contextlib.ExitStack() as stack:
        scene = Scene(cluster, stack)
        for job in "hog", "hog-neighbour":
            scene.start(job, shell=FOR_EVER, route="node=n2")
        scene.await_running(2)
        scene.psql("BEGIN; UPDATE rota.cursor SET turn = turn WHERE name = 'hog'")
        runner = runner_of(cluster, "n2")
        cluster.testnet("kill", "n2")
        os.kill(runner, 9)
        eventually(lambda: [run for run in cluster.all("runs", job="hog-neighbour") if run["finished"]], 60, "the other run is closed")
        stack.close()
        eventually(lambda: [run for run in cluster.all("runs", job="hog") if run["finished"]], what="its own is closed after the lock")


def test_a_node_without_descriptors_fails_no_run() -> None:
    with Cluster(nodes=3) as cluster:
        check_shortage_of_n2(cluster, {"file descriptors": no_descriptors})
