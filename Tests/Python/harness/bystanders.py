"""Jobs that do nothing wrong, and whose work is judged by the lines that it writes."""

import contextlib
import itertools
import resource
import subprocess
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime

from harness.cluster import Cluster, eventually
from harness.troubles import ANY_EXIT
from harness.watched import Document

PERIOD_SECONDS = 5


class Bystander:
    """A job with a schedule and with timers; each run writes its time or its timer's key to `effects`."""

    def __init__(self, cluster: Cluster, tenant: str, name: str = "tick", task: Document | None = None) -> None:
        self.cluster, self.tenant, self.name = cluster, tenant, name
        self.effects = cluster.folder / f"{tenant}-{name}.effects"
        self.effects.touch()
        self.keys: list[str] = []
        shell = {"shell": f'echo "${{ROTA_TIMER:-$(date -d "$ROTA_SCHEDULED_AT" +%s)}}" >> {self.effects}; echo kept'}
        cluster.add({name: (task or shell) | {"schedule": f"*/{PERIOD_SECONDS} * * * * *", "timers": {}}}, tenant=tenant)

    def times(self) -> list[int]:
        return sorted(int(line) for line in self.effects.read_text().split() if line.isdigit())

    def set_timer(self) -> None:
        self.keys.append(f"key-{len(self.keys)}")
        self.cluster.ask("POST", f"jobs/{self.name}/timers:batch", {"items": [{"key": self.keys[-1], "in": "0s"}]}, tenant=self.tenant)

    def explain_gaps(self) -> str:
        """What `rota why` says of each scheduled time that has left no line."""
        times = self.times()
        missing = [datetime.fromtimestamp(at, UTC) for at in range(times[0], times[-1], PERIOD_SECONDS) if at not in times]
        why = "--tenant", self.tenant, "why", self.name, "--at"
        answers = [self.cluster.rota(*why, f"{at:%FT%TZ}", codes=ANY_EXIT) + self.cluster.notes for at in missing]
        return "\n".join([f"{self.tenant}/{self.name} has run for {times}", *answers])

    def check(self) -> None:
        """Waits for two more scheduled times; then each time and each timer must have run once, and all logs must be there."""
        until = time.time() + PERIOD_SECONDS
        self.set_timer()

        def timers() -> list[str]:
            return sorted(line for line in self.effects.read_text().split() if not line.isdigit())

        who = f"{self.tenant}/{self.name}"
        eventually(lambda: max(self.times(), default=0) > until, 60, f"{who} runs on its schedule")
        eventually(lambda: len(timers()) >= len(self.keys), 60, f"the timers of {who} run")
        assert {later - earlier for earlier, later in itertools.pairwise(self.times())} == {PERIOD_SECONDS}, self.explain_gaps()
        assert timers() == sorted(self.keys), who
        runs = list(self.cluster.all("runs", job=self.name, tenant=self.tenant))
        assert {run["state"] for run in runs} <= {"succeeded", "running", "returned"}, who
        succeeded = [run["id"] for run in runs if run["state"] == "succeeded"]
        for run in succeeded[0], succeeded[-1]:
            assert "kept" in self.cluster.rota("--tenant", self.tenant, "run", "logs", run), who


def runner_of(cluster: Cluster, node: str) -> int:
    return int((cluster.folder / node / "runner/pid").read_text())


@contextlib.contextmanager
def no_descriptors(process: int) -> Iterator[None]:
    """Lets the runner `process` open nothing, from a moment at which it has no task.

    Under a real limit, a task that ends frees the descriptors with which the runner looks for its processes. Under this one it frees
    none, so its run would rightly stay open, and its job's next times would be skipped as overlaps.
    """
    limits = resource.prlimit(process, resource.RLIMIT_NOFILE)

    def limit_if_idle() -> bool:
        resource.prlimit(process, resource.RLIMIT_NOFILE, (3, limits[1]))
        if subprocess.run(["pgrep", "--parent", str(process)], stdout=subprocess.DEVNULL).returncode == 1:
            return True
        resource.prlimit(process, resource.RLIMIT_NOFILE, limits)
        return False

    eventually(limit_if_idle, what="the runner has no task")
    yield
    resource.prlimit(process, resource.RLIMIT_NOFILE, limits)


def check_shortage_of_n2(cluster: Cluster, shortages: dict[str, Callable[[int], contextlib.AbstractContextManager[None]]]) -> None:
    """Puts the runner of n2 under each of `shortages` in turn, by what the status must say of it. No run may fail."""
    bystanders = [Bystander(cluster, "default", f"tick{number}") for number in range(6)]
    cluster.add({"call": {"schedule": "@every 1s", "route": "round-robin", "overlap": "allow", "http": {"url": f"{cluster.url}/healthz"}}})
    cluster.add({"pinned": {"route": "node=n2", "overlap": "allow", "shell": "true"}})
    eventually(lambda: all(bystander.times() for bystander in bystanders))
    for count, (words, shortage) in enumerate(shortages.items(), start=1):
        with shortage(runner_of(cluster, "n2")):
            cluster.ask("POST", "jobs/pinned/runs")
            for bystander in bystanders:
                bystander.set_timer()
            eventually(lambda: words in " ".join(cluster.rota("status", codes=ANY_EXIT).split()) or time.sleep(1), what=words)
            items = cluster.ask("GET", "cluster")["attention"]
            assert [item["what"][:2] for item in items if item["job"] != "pinned"] == ["n2"], items
        eventually(lambda: len(list(cluster.all("runs", job="pinned", state="succeeded"))) == count, what="n2 is back")
    for bystander in bystanders:
        bystander.check()
    assert not list(cluster.all("runs", state="failed,lost,timed-out"))
