"""What a short run costs, in time and in instructions. Benchmarks/timers/prepare builds what this needs.

With ROTA_PROFILES=FOLDER, callgrind's files are kept there, for callgrind_annotate.
"""

import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from statistics import median
from threading import Thread
from typing import Any

import requests
import timers_figures as rivals
from cluster import Cluster, choose, eventually, is_listening
from timers_figures import PORT, RECEIVER, TOOLS, await_calls, running

NODES = ["n1", "n2"]
BURST = 5_000
LAPS = 3
DEFAULT_SLOTS = 64
COUNTED = 500


def task(kind: str, number: int) -> dict[str, Any]:
    """No two are the same, as no two jobs of a fleet are."""
    tasks = {
        "http": {"method": "POST", "url": f"{RECEIVER}ok/{number}"},
        "shell": {"argv": ["/bin/echo", str(number)]},
        "worker": {"app": "cost", "handler": "none"},
    }
    return {kind: tasks[kind], "description": f"number {number}"}


def schedule(cluster: Cluster, kind: str, count: int, lead: int) -> int:
    """Adds jobs that are all due in one second, and answers that."""
    due = int(time.time()) + lead
    cluster.add({f"{kind}-{due}-{number}": task(kind, number) | {"schedule": f"@at {due}"} for number in range(count)})
    assert time.time() < due - 1, "the jobs came too late"
    return due


def ended(cluster: Cluster) -> int:
    return sum(len(re.findall("event=run.ended .* state=succeeded", (cluster.folder / node / "log").read_text())) for node in NODES)


def processes(cluster: Cluster) -> dict[str, list[int]]:
    files = {"node": "pid", "runner": "runner/pid"}
    return {role: [int((cluster.folder / node / file).read_text()) for node in NODES] for role, file in files.items()}


def processor_seconds(cluster: Cluster) -> float:
    fields = [Path(f"/proc/{pid}/stat").read_text().split() for group in processes(cluster).values() for pid in group]
    return sum(int(each[13]) + int(each[14]) for each in fields) / os.sysconf("SC_CLK_TCK")


def lap(cluster: Cluster) -> tuple[float, float]:
    """Starts a second, and the milliseconds of processor time that each takes in nodes and runners."""
    goal = ended(cluster) + BURST
    due = schedule(cluster, "http", BURST, 20)
    time.sleep(due - 0.5 - time.time())
    before = processor_seconds(cluster)
    rate = BURST / await_calls(BURST, due)
    eventually(lambda: ended(cluster) == goal)
    # Logs are copied once a second, and that counts too.
    time.sleep(2)
    return rate, (processor_seconds(cluster) - before) / BURST * 1000


def calls() -> None:
    with Cluster("postgres", nodes=len(NODES)) as cluster:
        others = {rival.__name__: rival(cluster)[1] for rival in (rivals.quartz, rivals.bare)}
        for slots in DEFAULT_SLOTS, 512:
            for node in NODES if slots != DEFAULT_SLOTS else ():
                cluster.restart(node, "--slots", slots)
            rate, cost = map(median, zip(*(lap(cluster) for _ in range(LAPS)), strict=True))
            print(f"# with {slots} slots a run takes {cost:.2f} ms of processor time in nodes and runners")
            for name, theirs in others.items():
                print(f"BENCH http-starts-{slots}-slots-{name} {rate:.0f} {theirs:.0f} /s {rate / theirs:.2f}")


@contextmanager
def counting_cluster() -> Iterator[Cluster]:
    """Its nodes and runners run under callgrind."""
    with Cluster("postgres", nodes=len(NODES)) as cluster, ExitStack() as runners:
        counter = ["valgrind", "-q", "--tool=callgrind", "--fair-sched=yes", f"--callgrind-out-file={cluster.folder}/count.%p"]
        counter.append(f"--log-file={cluster.folder}/valgrind.log")
        former = sum(processes(cluster).values(), [])
        for node in NODES:
            os.kill(cluster.pid_of(node), 15)
        eventually(lambda: not any(Path(f"/proc/{pid}/exe").exists() for pid in former))
        for node in NODES:
            folder = cluster.folder / node
            own = ["--name", node, "--data", folder, "--log-level", "warning", "--runner", "service"]
            runners.enter_context(running(*counter, cluster.programs / "rota-node", "runner", *own))
            (folder / "command").write_text("\0".join([*counter, (folder / "command").read_text()]))
            cluster.add_flags(node, "--runner", "service", "--session-term", "60s", "--slots", COUNTED)
            # valgrind becomes another program twice, which the script may take for its end.
            cluster.testnet("start", node, may_fail=True)
            eventually(lambda folder=folder: (folder / "log").read_text().count("event=session.opened") > 1)
        yield cluster


def work(url: str, token: str) -> None:
    """A worker without handlers ends all that one node offers, until that is gone."""

    def post(verb: str, **body: Any) -> Any:
        body |= {"app": "cost", "worker": url.rpartition(":")[2]}
        return requests.post(f"{url}/v1/work:{verb}", json=body, headers={"Authorization": f"Bearer {token}"}).json()

    with suppress(requests.RequestException):
        while True:
            runs = post("poll", handlers=["none"], free=50, wait_ms=20_000).get("runs")
            for state in ("started", "succeeded") if runs else ():
                post("report", runs=[{"run": run["run"], "fence": run["fence"], "state": state} for run in runs])


def tell_counters(cluster: Cluster, word: str) -> None:
    for pid in sum(processes(cluster).values(), []):
        subprocess.run(["vgdb", f"--pid={pid}", word], check=True, capture_output=True)


def instructions() -> None:
    with counting_cluster() as cluster:
        token = cluster.worker_token("cost")
        for node in NODES:
            Thread(target=work, args=[cluster.url_of(node), token], daemon=True).start()
        # The first few pay for what is set up once.
        for turn, (kind, count) in enumerate([("http", 20), ("http", COUNTED), ("worker", COUNTED), ("shell", COUNTED)], 1):
            goal = ended(cluster) + count
            due = schedule(cluster, kind, count, 6 + count // 50)
            time.sleep(due - 1 - time.time())
            tell_counters(cluster, "zero")
            eventually(lambda goal=goal: ended(cluster) >= goal, 90, f"all {kind} runs have succeeded")
            time.sleep(4)
            tell_counters(cluster, "dump")
            for role, pids in processes(cluster).items() if count == COUNTED else ():
                files = [cluster.folder / f"count.{pid}.{turn}" for pid in pids]
                total = sum(int(re.findall(r"^totals: (\d+)", file.read_text(), re.MULTILINE)[0]) for file in files)
                print(f"COUNT {kind}-{role} {total / count:.0f} instructions/run")
                if folder := os.environ.get("ROTA_PROFILES"):
                    shutil.copy(files[0], Path(folder) / f"{kind}-{role}")


if __name__ == "__main__":
    with running(TOOLS / "load", "receive", PORT):
        eventually(lambda: is_listening(PORT))
        for part in choose([calls, instructions], sys.argv[1:], long=[]):
            part()
