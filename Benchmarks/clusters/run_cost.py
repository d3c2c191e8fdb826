"""Bursts of short runs in Rota, and the meters of what they cost in time and in instructions; throughput.py uses them."""

import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

import requests
from harness.cluster import Cluster, eventually
from timers_figures import RECEIVER, TOOLS, await_arrival, await_seldom, running, sql, stamp, take_calls

NODES = ["n1", "n2"]
TARGET = RECEIVER + "ok"
CALL = {"method": "POST", "url": TARGET}
# The results of one turn, by their names.
Figures = dict[str, float]


def processes(cluster: Cluster) -> dict[str, list[int]]:
    files = {"node": "pid", "runner": "runner/pid"}
    return {role: [int((cluster.folder / node / file).read_text()) for node in NODES] for role, file in files.items()}


def metric(cluster: Cluster, name: str) -> int:
    """The sum over the nodes."""
    pages = [cluster.session.get(cluster.url_of(node) + "/metrics").text for node in NODES]
    return sum(int(re.findall(rf"^{re.escape(name)} (\d+)", page, re.MULTILINE)[0]) for page in pages)


def succeeded(cluster: Cluster) -> int:
    return metric(cluster, 'rota_runs_total{outcome="succeeded"}')


def sleep_before(due: float, margin: float = 0.3) -> None:
    left = due - margin - time.time()
    assert left > 0, f"preparing the burst took {-left:.1f} s too long. Use an idle machine, or raise --lead"
    time.sleep(left)


def set_timers(cluster: Cluster, count: int, due: int, jobs: Sequence[str] = ("call",), groups: int = 0, has_payload: bool = True) -> None:
    """Divides the timers evenly among `jobs`, and among so many groups."""
    items: list[dict[str, object]] = [
        {"key": f"{due}-{number}", "at": stamp(due), "payload": {"order": number} if has_payload else None} for number in range(count)
    ]
    for number, item in enumerate(items if groups else []):
        item["group"] = f"customer-{number % groups}"
    for index, job in enumerate(jobs):
        share = items[index :: len(jobs)]
        for first in range(0, len(share), 1000):
            cluster.ask("POST", f"jobs/{job}/timers:batch", {"items": share[first : first + 1000]})


class Meter:
    """The processor time of groups of processes and of the cluster's PostgreSQL, from now on."""

    def __init__(self, cluster: Cluster, groups: dict[str, list[int]]) -> None:
        self.server = int(sql(cluster, "SELECT pg_read_file('postmaster.pid')").split()[0])
        self.groups = groups
        self.reset()

    def ticks(self) -> dict[str, int]:
        own: dict[int, int] = {}
        server = 0
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with suppress(FileNotFoundError, ProcessLookupError):
                fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
                user, system, children_user, children_system = map(int, fields[11:15])
                own[pid] = user + system
                if self.server in (pid, int(fields[1])):
                    server += user + system + children_user + children_system
        return {name: sum(own[pid] for pid in pids) for name, pids in self.groups.items()} | {"PostgreSQL": server}

    def reset(self) -> None:
        self.before = self.ticks()

    def per_run(self, count: int) -> Figures:
        tick = 1e6 / os.sysconf("SC_CLK_TCK")
        return {f"µs in {name}": (ticks - self.before[name]) * tick / count for name, ticks in self.ticks().items()}


class Stamps:
    """A file in which shell commands note when they started."""

    def __init__(self, cluster: Cluster) -> None:
        self.file = cluster.folder / "stamps"
        self.file.write_text("")
        self.command = f"exec {TOOLS}/stamp {self.file}"

    def await_arrival(self, count: int) -> None:
        await_seldom(lambda: self.file.read_bytes().count(b"\n") >= count, 0.2, f"{count} commands have started")

    def take(self, count: int, jobs: int) -> list[float]:
        """Checks the numbers of starts and of different jobs, empties the file, and returns the times in order."""
        lines = [line.split() for line in self.file.read_text().splitlines()]
        self.file.write_text("")
        found = len({line[1] for line in lines})
        assert (len(lines), found) == (count, jobs), f"{found} of {jobs} jobs made {len(lines)} starts instead of {count}"
        return sorted(int(line[0]) / 1e9 for line in lines)


class Bursts:
    """Makes runs of one kind (timer, http, shell or worker) that are all due in the same second."""

    def __init__(
        self, cluster: Cluster, kind: str, count: int, lead: float, timer_jobs: int = 1, groups: int = 0, workers: Sequence[int] = ()
    ) -> None:
        """With the process ids of `workers`, the timers run there."""
        self.groups, self.workers = groups, list(workers)
        self.cluster, self.kind, self.lead = cluster, kind, lead
        self.stamps = Stamps(cluster)
        self.seconds_to_add_one = 0.004 if timer_jobs == 1 else 0.012
        self.timer_jobs = [f"call-{timer_jobs}-{groups}-{len(workers)}-{number}" for number in range(timer_jobs)]
        task = {"worker": {"app": "race", "handler": "call"}} if workers else {"http": CALL}
        cluster.add({job: {"timers": {"group_limit": 1} if groups else {}} | task for job in self.timer_jobs})
        # A small burst pays for what is set up once, and shows how long adding takes.
        self.count = min(count, 500)
        self.timed()
        if timer_jobs > 1:
            # It takes one request for each job, however many timers there are.
            self.seconds_to_add_one *= 2 * self.count / count
        self.count = count

    def job(self, number: int, due: int) -> dict[str, Any]:
        """No two are the same, as no two jobs of a fleet are."""
        tasks = {
            "http": CALL | {"url": f"{TARGET}/{number}", "body": f'{{"order":{number}}}'},
            "shell": f"{self.stamps.command} {number}",
            "worker": {"app": "cost", "handler": "none"},
        }
        return {self.kind: tasks[self.kind], "description": f"number {number}", "schedule": f"@at {due}"}

    def schedule(self) -> int:
        self.goal = succeeded(self.cluster) + self.count
        start = time.time()
        due = int(start + self.lead + 1.5 * self.seconds_to_add_one * self.count) + 1
        if self.kind == "timer":
            set_timers(self.cluster, self.count, due, self.timer_jobs, self.groups)
        else:
            self.cluster.add({f"{self.kind}-{due}-{number}": self.job(number, due) for number in range(self.count)})
        self.seconds_to_add_one = (time.time() - start) / self.count
        return due

    def finish(self) -> float:
        """Waits until every end is recorded, checks that each run happened once, and returns the time of the last start."""
        if self.kind != "worker":
            (self.stamps.await_arrival if self.kind == "shell" else await_arrival)(self.count)

        def is_recorded() -> bool:
            return succeeded(self.cluster) >= self.goal and metric(self.cluster, "rota_completions_waiting") == 0

        await_seldom(is_recorded, 0.5, f"all {self.kind} runs have succeeded")
        # Logs are copied once a second, and that counts too.
        time.sleep(1)
        if self.kind == "worker":
            return time.time()
        return self.stamps.take(self.count, self.count)[-1] if self.kind == "shell" else take_calls(self.count)

    def timed(self) -> Figures:
        meter = Meter(self.cluster, processes(self.cluster) | ({"Python": self.workers} if self.workers else {}))
        due = self.schedule()
        sleep_before(due)
        meter.reset()
        return {"/s": self.count / (self.finish() - due)} | meter.per_run(self.count)

    def counted(self, build: str) -> Figures:
        """Needs a `counting_cluster`. In ROTA_PROFILES, the files of each round replace those of the round before."""
        due = self.schedule()
        sleep_before(due, 1.5)
        tell_counters(self.cluster, "zero")
        sleep_before(due, 0)
        self.finish()
        tell_counters(self.cluster, "dump")
        figures: Figures = {}
        for role, pids in processes(self.cluster).items():
            files = [max(self.cluster.folder.glob(f"count.{pid}.*"), key=lambda file: int(file.suffix[1:])) for pid in pids]
            figures[f"in {role}"] = sum(map(instructions_in, files)) / self.count
            if folder := os.environ.get("ROTA_PROFILES"):
                os.makedirs(folder, exist_ok=True)
                for node, file in zip(NODES, files):
                    shutil.copy(file, Path(folder) / f"{build}-{self.kind}-{role}-{node}")
        return {"instructions": sum(figures.values())} | figures


def instructions_in(file: Path) -> int:
    return int(re.findall(rb"^totals: (\d+)", file.read_bytes(), re.MULTILINE)[0])


def has_restarted(cluster: Cluster, node: str) -> bool:
    for log in cluster.folder.glob("valgrind.*"):
        assert "INTERNAL ERROR" not in (text := log.read_text()), f"valgrind has crashed; try a newer one, or other rows:\n{text[:1500]}"
    return (cluster.folder / node / "log").read_text().count("event=session.opened") > 1


@contextmanager
def counting_cluster(programs: Path) -> Iterator[Cluster]:
    """Its nodes and runners run under callgrind."""
    with Cluster("postgres", nodes=len(NODES), programs=programs) as cluster, ExitStack() as runners:
        counter = ["valgrind", "-q", "--tool=callgrind", "--fair-sched=yes", f"--callgrind-out-file={cluster.folder}/count.%p"]
        counter.append(f"--log-file={cluster.folder}/valgrind.%p")
        former: list[int] = sum(processes(cluster).values(), [])
        for node in NODES:
            os.kill(cluster.pid_of(node), 15)
        eventually(lambda: not any(Path(f"/proc/{pid}/exe").exists() for pid in former))
        for node in NODES:
            folder = cluster.folder / node
            own = ["--name", node, "--data", folder, "--log-level", "warning", "--runner", "service"]
            runners.enter_context(running(*counter, cluster.programs / "rota-node", "runner", *own))
            (folder / "command").write_text("\0".join([*counter, (folder / "command").read_text()]))
            cluster.add_flags(node, "--runner", "service", "--session-term", "60s")
            # valgrind becomes another program twice, which the script may take for its end.
            cluster.testnet("start", node, may_fail=True)
            eventually(lambda: has_restarted(cluster, node), what=f"{node} runs under callgrind")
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
    def tell(pid: int) -> None:
        subprocess.run(["vgdb", f"--pid={pid}", word], check=True, capture_output=True)

    with ThreadPoolExecutor() as threads:
        list(threads.map(tell, sum(processes(cluster).values(), [])))
