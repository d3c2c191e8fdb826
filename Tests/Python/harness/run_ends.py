"""How a run ends and what follows: a table of faults and settings, for each kind of task, for runs and timers.

Ping jobs are left out, because their work is not started by Rota.
"""

import os
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from harness.cluster import Cluster, eventually
from harness.container_host import Host
from harness.run_ends_work import Json, Work

# The tasks that the runner has to watch until their end.
WATCHED = ("shell", "container", "http", "sql", "worker", "executor")
# The tasks whose work goes on elsewhere; no timer can start them, nor an executor's.
CONTINUED = ("pod", "message", "approval")
RETRIES, REPEATS, NEVER = {"retries": 1}, {"node_loss": "retry(1)"}, {"node_loss": "never"}
OPEN = ("running", "needs-approval")
TIMEOUT = 15


@dataclass(frozen=True)
class Case:
    """A job's settings, how often its work must begin, and the states of its attempts."""

    spec: Json
    begins: int
    states: list[str]
    fails: bool = False
    kinds: tuple[str, ...] = WATCHED


class Trial:
    """Jobs on n2 whose work waits at a gate. The node n1 only takes runs over."""

    def __init__(self, cluster: Cluster, work: Work, cases: list[Case]) -> None:
        self.cluster, self.work = cluster, work
        self.jobs = {
            f"{kind}-{start}-{number}": case
            for number, case in enumerate(cases)
            for kind in case.kinds
            for start in ("run", "timer")
            if (kind == "container") == bool(work.host) and (start == "run" or kind not in (*CONTINUED, "executor"))
        }
        specs = {}
        for job, case in self.jobs.items():
            specs[job] = work.spec(job.split("-")[0], job, case.fails) | {"route": "node=n2"} | case.spec
            specs[job] |= {"timers": {}} if "-timer-" in job else {}
            if "approval" in specs[job]:
                specs[f"after-{job}"] = {"after": job, "http": {"method": "POST", "url": f"{work.receiver.url}/begin/{job}"}}
        work.connect()
        cluster.rota("pool", "add", "pool", "limit=100")
        cluster.add(specs)

    def start(self, awaits_work: bool = True) -> None:
        for job in self.jobs:
            if "-timer-" in job:
                self.cluster.ask("PUT", f"jobs/{job}/timers/k", {"in": "0s"})
            else:
                self.cluster.ask("POST", f"jobs/{job}/runs", {})
        eventually(lambda: all(self.states().values()), what="all are claimed")
        if awaits_work:
            early = {job for job in self.jobs if not job.startswith(("message", "approval"))}
            eventually(lambda: self.work.begins().keys() == early, what="all work has begun")
            eventually(lambda: not self.work.receiver.unasked, what="the executor has said that it is busy")

    def attempts(self, job: str) -> list[Json]:
        """The job's attempts, oldest first."""
        if "-timer-" in job:
            return sorted(self.cluster.ask("GET", f"jobs/{job}/timers/k").get("runs", []), key=lambda run: run["id"])
        return list(self.cluster.all("runs", job=job))[::-1]

    def states(self) -> dict[str, list[str]]:
        return {job: [run["state"] for run in self.attempts(job)] for job in self.jobs}

    def await_takeover(self) -> None:
        runs = [job for job in self.jobs if "-run-" in job and not job.startswith("pod")]
        eventually(lambda: all(self.attempts(job)[0]["finished"] for job in runs), what="n1 has taken the runs over")

    @property
    def runner(self) -> int:
        return int((self.cluster.folder / "n2/runner/pid").read_text())

    def outcomes(self) -> dict[str, tuple[int, list[str]]]:
        """Approves what waits, and returns how often each job's work has begun, with the states of its attempts."""
        states, begins = self.states(), self.work.begins()
        for job in self.jobs:
            if job.startswith("approval") and states[job][-1] in OPEN:
                self.cluster.rota("run", "approve", job, codes=range(10))
        return {job: (begins[job], states[job]) for job in self.jobs}


@contextmanager
def stalled(process: int) -> Iterator[None]:
    os.kill(process, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(process, signal.SIGCONT)


def never_begins(trial: Trial) -> None:
    with stalled(trial.runner):
        trial.start(awaits_work=False)
        trial.cluster.cut("n2")
        trial.await_takeover()
    trial.work.open_gate()
    trial.cluster.mend("n2")


def ends_while_the_runner_stalls(trial: Trial) -> None:
    trial.start()
    with stalled(trial.runner):
        trial.work.open_gate()
        # This is longer than a node's trust lasts, too.
        time.sleep(TIMEOUT)


def ends_while_the_node_stalls(trial: Trial) -> None:
    trial.start()
    with stalled(trial.cluster.pid_of("n2")):
        trial.work.open_gate()
        trial.await_takeover()


def ends_while_the_worker_stalls(trial: Trial) -> None:
    trial.start()
    with stalled(trial.work.worker.pid):
        trial.work.open_gate()
        eventually(lambda: all(states == ["lost"] for states in trial.states().values()))


def is_stopped_without_the_store(trial: Trial) -> None:
    trial.start()
    trial.cluster.cut("n2")
    trial.await_takeover()
    trial.work.open_gate()
    trial.cluster.mend("n2")


def is_killed_or_times_out(trial: Trial) -> None:
    trial.start()
    for job, case in trial.jobs.items():
        if "timeout" not in case.spec:
            trial.cluster.ask("POST", f"runs/{trial.attempts(job)[0]['id']}:kill", {})
    eventually(lambda: all(states[0] not in OPEN for states in trial.states().values()))
    trial.work.open_gate()


def is_interrupted_by_a_deploy(trial: Trial) -> None:
    trial.start()
    trial.work.worker.terminate()
    trial.work.worker.wait()
    trial.work.open_gate()
    trial.work.start_worker()


def loses_its_runner(trial: Trial) -> None:
    trial.start()
    os.kill(trial.runner, signal.SIGKILL)
    eventually(lambda: all(states[0] not in OPEN for job, states in trial.states().items() if not job.startswith("pod")))
    repeated = [job for job, case in trial.jobs.items() if job.startswith("executor") and case.spec == REPEATS]
    eventually(lambda: all(len(trial.attempts(job)) == 2 for job in repeated), what="the repetition comes before the callback")
    trial.work.open_gate()


def but(*kinds: str) -> tuple[str, ...]:
    return tuple(other for other in WATCHED if other not in kinds)


Fault = Callable[[Trial], None]
# A later attempt continues these tasks, so that their work is done once.
TAKEN_OVER = [
    Case({}, 1, ["returned", "succeeded"], kinds=("pod",)),
    Case(REPEATS, 1, ["lost", "succeeded"], kinds=("message",)),
    Case({}, 1, ["lost", "succeeded"], kinds=("approval",)),
]
TABLE: dict[Fault, list[Case]] = {
    never_begins: [
        Case(NEVER, 1, ["returned", "succeeded"], kinds=(*WATCHED, "message")),
        Case({}, 1, ["returned", "succeeded"], kinds=("approval",)),
        # The node that takes it over cannot know that there never was a Pod.
        Case(REPEATS, 1, ["returned", "lost", "succeeded"], kinds=("pod",)),
    ],
    ends_while_the_runner_stalls: [
        Case(REPEATS | RETRIES | {"timeout": f"{TIMEOUT}s"}, 1, ["succeeded"]),
        Case(REPEATS, 1, ["failed"], fails=True),
        Case({}, 1, ["succeeded"], kinds=CONTINUED),
    ],
    ends_while_the_node_stalls: [
        Case(RETRIES, 1, ["succeeded"]),
        Case(RETRIES, 2, ["failed", "failed"], fails=True),
        *TAKEN_OVER,
    ],
    ends_while_the_worker_stalls: [
        Case(RETRIES, 1, ["succeeded"], kinds=("worker",)),
        Case(RETRIES, 2, ["failed", "failed"], fails=True, kinds=("worker",)),
    ],
    is_stopped_without_the_store: [
        Case({"pool": "pool"}, 1, ["lost"]),
        Case({"pool": "pool"} | RETRIES, 2, ["lost", "succeeded"], kinds=but("http")),
        # Nobody has seen the server stop.
        Case({"pool": "pool"} | RETRIES, 1, ["lost"], kinds=("http",)),
        Case(REPEATS, 2, ["lost", "succeeded"]),
        *TAKEN_OVER,
    ],
    is_killed_or_times_out: [
        Case(RETRIES | REPEATS, 1, ["killed"], kinds=(*WATCHED, "pod")),
        Case({}, 0, ["killed"], kinds=("message", "approval")),
        Case(RETRIES | {"timeout": f"{TIMEOUT}s"}, 2, ["timed-out", "succeeded"]),
    ],
    is_interrupted_by_a_deploy: [Case({}, 2, ["returned", "succeeded"], kinds=("worker",)), Case(NEVER, 1, ["failed"], kinds=("worker",))],
    loses_its_runner: [
        Case(RETRIES, 1, ["lost"], kinds=but("executor")),
        # Nobody stops the handler, and its callback comes late.
        Case(RETRIES, 1, ["succeeded"], kinds=("executor",)),
        Case(RETRIES, 2, ["failed", "failed"], fails=True, kinds=("executor",)),
        Case(REPEATS, 2, ["lost", "succeeded"]),
        *TAKEN_OVER,
    ],
}


def play(fault: Fault, with_containers: bool = False) -> None:
    """Asserts the cases of `fault`, either for containers or for all other kinds of task."""
    with Cluster("postgres", nodes=2) as cluster, ExitStack() as stack:
        cluster.link("n2")
        host = Host(cluster, stack) if with_containers else None
        if host:
            host.podman("pull", host.image)
        trial = Trial(cluster, Work(cluster, stack, host), TABLE[fault])
        fault(trial)
        wanted = {job: (case.begins, case.states) for job, case in trial.jobs.items()}
        deadline = time.monotonic() + 60

        def wrong_outcomes() -> dict[str, tuple[int, list[str]]]:
            return {job: outcome for job, outcome in trial.outcomes().items() if outcome != wanted[job]}

        eventually(lambda: not wrong_outcomes() or time.monotonic() > deadline)
        wrong = wrong_outcomes()
        assert not wrong, "\n".join(f"{job}: {wrong[job]}, not {wanted[job]}: {trial.attempts(job)[0]['reason']}" for job in wrong)
        assert not cluster.ask("GET", "triggers")["items"]
        assert all(cluster.ask("GET", f"jobs/{job}/timers/k")["state"] != "waiting" for job in trial.jobs if "-timer-" in job)
