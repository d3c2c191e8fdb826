"""Tasks outlast a failover of the store, and never run beside their successors."""

import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

from harness.cluster import FIXTURES, ROOT, Cluster, eventually


def lines(path: Path) -> list[str]:
    return path.read_text().splitlines() if path.exists() else []


def start_hourly_jobs(cluster: Cluster, names: list[str], task: str) -> None:
    """On a slow machine, the jobs may be stored after their time. It then tries again with a later one."""
    cluster.rota("pool", "add", "shared", "limit=100")
    spec = {"shell": task, "pool": "shared", "node_loss": "retry(1)"}
    for lead in 3, 12, 48:
        due = int(time.time()) + lead
        cluster.add({name: {"schedule": f"{due % 60} {due // 60 % 60} * * * *", **spec} for name in names})
        if time.time() < due:
            return


def survive_a_failover(cluster: Cluster, folder: Path, seconds: int) -> None:
    starts, gate = folder / "starts", folder / "gate"
    names = [f"hourly-{index}" for index in range(50)]
    with ExitStack() as stack:
        keeper = stack.enter_context(subprocess.Popen(["flock", gate, "cat"], stdin=subprocess.PIPE))
        eventually(gate.exists)
        task = f"echo $ROTA_JOB >>{starts}; flock --shared {gate} true"
        start_hourly_jobs(cluster, names, task)
        cluster.add({"patient": {"shell": task, "node_loss": "retry(1)", "outage_grace": "10m"}})
        cluster.add({"handler": {"worker": {"app": "app", "handler": "slow"}, "pool": "shared"}})
        settings = {"ROTA_TOKEN": cluster.worker_token("app"), "ROTA_URL": cluster.url_of("n1"), "PYTHONPATH": str(ROOT / "clients/python")}
        program = [sys.executable, "-B", str(FIXTURES / "locking_worker.py"), str(cluster.folder)]
        stack.callback(stack.enter_context(subprocess.Popen(program, env=settings)).kill)
        cluster.rota("job", "run", "patient", "handler")
        eventually(lambda: len(lines(starts)) == 51 and lines(cluster.folder / "starts"), what="all tasks run")
        cluster.testnet("kill", "store")
        time.sleep(seconds)
        cluster.testnet("start", "store")
        keeper.communicate()
        eventually(lambda: cluster.session.get(f"{cluster.url}/v1/runs").ok)
        eventually(lambda: len(list(cluster.all("runs", state="running"))) <= 1)
        ends = sorted((run["job"], run["state"]) for run in cluster.all("runs"))
        assert ends == sorted([(name, "succeeded") for name in [*names, "patient"]] + [("handler", "running")])
        assert len(lines(starts)) == 51


def never_overlap_when_cut_off(cluster: Cluster, folder: Path) -> None:
    starts = folder / "exclusive"
    # The tasks ignore TERM, and hold their lock until they are killed.
    task = f"trap '' TERM; exec 9>{folder}/$ROTA_JOB; flock -n 9 && how=alone; echo $ROTA_JOB $ROTA_NODE $how >>{starts}; sleep 600"
    policies: dict[str, dict[str, str]] = {
        "frequent": {"schedule": "@every 1s"},
        "occasional": {"schedule": "@every 20s"},
        "repeated": {"node_loss": "retry(1)"},
        "graceful": {"node_loss": "retry(1)", "outage_grace": "5s"},
        "manual": {},
    }
    cluster.add({name: {"shell": task, "kill_grace": "4s", "route": "node=n2", **policy} for name, policy in policies.items()})
    cluster.rota("job", "run", "repeated", "graceful", "manual")
    cluster.rota("job", "run", "occasional", codes=range(10))
    eventually(lambda: len(lines(starts)) == 5)
    cluster.add({"timed": {"shell": f"touch {folder}/timed; sleep 600", "route": "node=n2", "timers": {}}})
    cluster.rota("timer", "set", "timed", "k", "--in", "1s")
    eventually((folder / "timed").exists)
    cluster.cut("n2")
    for name in policies:
        cluster.rota("job", "set", name, "route=node=n1")
    eventually(lambda: len(lines(starts)) == 9, what="the successors begin")
    assert sorted(lines(starts)[5:]) == sorted(f"{name} n1 alone" for name in policies if name != "manual")
    cluster.rota("job", "run", "manual")
    assert "may still be running on n2" in cluster.notes
    eventually(lambda: cluster.ask("GET", "jobs/timed/timers/k")["state"] == "failed")
    cluster.rota("timer", "set", "timed", "k", "--in", "1h", "--replace")
    assert "may still be running on n2" in cluster.notes
    cluster.mend("n2")
    for name in policies:
        cluster.rota("job", "pause", name)
    for run in cluster.all("runs", state="running"):
        cluster.ask("POST", f"runs/{run['id']}:kill", {"grace": "0s"})


def test_tasks_survive_a_failover_and_never_overlap(tmp_path: Path, is_full: bool) -> None:
    with Cluster("postgres", nodes=2) as cluster:
        cluster.link("n2")
        # Fifteen seconds are longer than it takes to declare a node dead.
        survive_a_failover(cluster, tmp_path, 120 if is_full else 15)
        never_overlap_when_cut_off(cluster, tmp_path)
