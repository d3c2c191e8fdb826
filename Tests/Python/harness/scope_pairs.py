"""Pairs each field of a job with each kind of start and task, and runs the probes of such pairs."""

import inspect
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from harness.scope_drivers import STARTS, TASKS, Inconclusive, Job, Site
from harness.scope_probes import NOTES, PROBES
from harness.scope_stand_ins import Json

# The codes of the refusals that are about a kind of start or task, and not about a value.
REFUSALS = set("""
    calendar-of-follower cooldown-not-here deadline-of-timers needs-schedule overlap-of-timers route-of-timers schedule-of-ping
    secrets-of-app secrets-of-pod serial-of-follower timers-in-chain timers-of-other-task two-choices within-not-here
""".split())
SLOW_FIELDS = {"kill_grace", "priority", "serial", "calendar"}


class Pair(NamedTuple):
    field: str
    start: str
    task: str

    def job(self, site: Site, lead: int = 2) -> Job:
        probe = PROBES[self.field]
        job = Job(site, self.start, self.task, probe.beside, lead)
        if self.field != self.task:
            job.fields[self.field] = TASKS[self.field](job) if self.field in TASKS else probe.value
        return job

    @property
    def needs_podman(self) -> bool:
        return self.task == "container" and self.field not in NOTES

    @property
    def phase(self) -> str:
        """Which test watches its effect."""
        if inspect.isgeneratorfunction(PROBES[self.field].watch):
            return "outage"
        return "quick" if self.task in ("shell", self.field) and self.field not in SLOW_FIELDS else "long"


# The field of a task takes the shell's place. A ping job is started by its pings alone.
PAIRS = [Pair(field, start, field if field in TASKS else "shell") for field in PROBES for start in STARTS]
PAIRS += [Pair(field, "manual" if task == "ping" else probe.start, task) for field, probe in PROBES.items() for task in TASKS]
PAIRS = list(dict.fromkeys(PAIRS))


def verdict(job: Job, field: str) -> str:
    """Saves a job, and says whether its field is `refused`, `warned` of or `accepted`."""
    def warns(view: Json) -> bool:
        warnings = view["status"].get("warnings_coded", [])
        return any(each["code"] in ("ignored-by-start", "ignored-by-task") and each["values"]["field"] == field for each in warnings)

    if "after" in job.spec():
        job.fields["after"] = job.other("schedule").save().name
    with job.site.editing:
        answer = job.cluster.session.post(f"{job.cluster.url}/v1/jobs", json={"name": job.name, "spec": job.spec()})
    if answer.ok:
        assert warns(answer.json()) == warns(job.cluster.ask("GET", f"jobs/{job.name}")), f"{field} of {job.name}"
        return "warned" if warns(answer.json()) else "accepted"
    assert answer.status_code == 422, answer.text
    errors = answer.json()["errors"]
    assert {error["code"] for error in errors} <= REFUSALS, f"{field} of {job.name} is refused for another reason: {answer.text}"
    # Of two fields that exclude each other, either may be blamed.
    assert field in (*TASKS, "timers", "hook") or f"#/spec/{field}" in [error["pointer"] for error in errors], answer.text
    return "refused"


def watch(site: Site, pairs: list[Pair], lead: int) -> dict[Pair, Exception]:
    """Runs the probes of one phase side by side, and answers what they have raised."""
    faults: dict[Pair, Exception] = {}

    def steps(pair: Pair) -> Iterator[None]:
        job = pair.job(site, lead)
        try:
            yield from PROBES[pair.field].watch(job) or ()
        except (AssertionError, Inconclusive) as fault:
            faults[pair] = fault
            print(*pair, repr(fault), [(run["node"], run["state"], run["reason"]) for run in job.runs()] if job.saved else "")
        job.stop()

    probes, has_outage = [steps(pair) for pair in pairs], pairs[0].phase == "outage"

    def advance(width: int = 48) -> None:
        with ThreadPoolExecutor(width) as threads:
            list(threads.map(lambda probe: next(probe, None), probes))

    advance()
    if has_outage:
        site.cluster.cut("n2")
        try:
            advance(len(probes))
        finally:
            site.service.register()
            site.cluster.mend("n2")
        advance()
    return faults


def observe(site: Site, pairs: list[Pair]) -> None:
    """Expects the effect of each pair of one phase. An inconclusive probe is repeated with a longer lead."""
    left = pairs
    faults: dict[Pair, Exception] = {}
    for lead in 3, 9, 27:
        faults = {pair: fault for pair, fault in faults.items() if pair not in left} | watch(site, left, lead)
        if not (left := [pair for pair, fault in faults.items() if isinstance(fault, Inconclusive)]):
            break
    print(f"\n{len(pairs) - len(faults)} of {len(pairs)} effects observed")
    assert not faults, "\n".join(f"{pair}: {fault}" for pair, fault in faults.items())
