"""For each field of a job, a value and a probe that watches what this value does on a real cluster.

A probe gets a job that has the value and is not saved yet. One that yields shares an outage with all others that do: n2 is cut off
from the store at the first `yield`, and has it back after the second.
"""

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

from harness.scope_drivers import DORMANT, HOOK, NODES, SECRET, TASKS, Inconclusive, Job, seconds, until
from harness.scope_stand_ins import Json, stamp

Watch = Callable[[Job], Iterator[None] | None]


@dataclass
class Probe:
    watch: Watch
    value: Any
    # The kind of start with which it is tried on each task, and the other fields without which it means nothing.
    start: str
    beside: Json


PROBES: dict[str, Probe] = {}


def probe(value: Any, start: str = "manual", **beside: Any) -> Callable[[Watch], Watch]:
    """Makes a function the probe of the field that it is named after."""
    def register(watch: Watch) -> Watch:
        PROBES[watch.__name__] = Probe(watch, value, start, beside)
        return watch

    return register


def is_shown(job: Job) -> None:
    assert job.fields.items() <= job.cluster.ask("GET", f"jobs/{job.save().name}")["spec"].items()


def does_its_task(job: Job) -> None:
    if {"sql", "message"} <= job.spec().keys():
        job.fields = {"sql": TASKS["sql"](job)}
        job.task, job.text = "message", "{{row.said}}"
    run = job.start().wait()[0]
    if job.task == "approval":
        assert run["duration_ms"] >= 1000
    else:
        job.says("hello", run)


NOTES = {"description": "Sends the bills.", "owner": "ada", "labels": ["billing"]}
PROBES |= {field: Probe(is_shown, value, "manual", {}) for field, value in NOTES.items()}
# Its effect belongs to incidents, and not to a kind of start or task; test_edits.py watches it.
PROBES["alerts"] = Probe(is_shown, {"quiet": "22:00-07:00"}, "manual", {})
PROBES |= {task: Probe(does_its_task, None, "manual", {}) for task in TASKS}


def instants(runs: list[Json]) -> list[float]:
    return sorted({seconds(run["instant"]) for run in runs})


@probe(DORMANT, "schedule")
def schedule(job: Job) -> None:
    due = job.soon() + 1
    if job.kind == "follower":
        job.head = job.other("schedule")
        job.head.plan(due - 1)
    job.plan(due)
    assert instants(job.wait()) == [due]


@probe("Asia/Tokyo", "schedule")
def time_zone(job: Job) -> None:
    if job.task == "ping":
        due = job.soon() + job.lead
        job.start(ping={"uuid": job.uuid, "schedule": job.cron(due), "grace": "1s"}).wait()
        if time.time() >= due:
            raise Inconclusive("the first ping came after the second was due")
        job.wait("failed")
        return
    # A schedule is written in Tokyo's time, so in any other zone it would be hours away.
    job.shell_text = "$ROTA_SCHEDULED_TIME"
    run = job.start().wait()[0]
    if job.task in ("shell", "container"):
        job.says(datetime.fromtimestamp(seconds(run["instant"]), ZoneInfo("Asia/Tokyo")).strftime("%T"), run)


@probe("3s", "schedule")
def jitter(job: Job) -> None:
    due = job.plan(job.soon())
    run = job.wait()[0]
    if seconds(run["instant"]) == due:
        raise Inconclusive("it has drawn no delay")
    assert due < seconds(run["instant"]) <= min(due + 3, seconds(run["claimed"]))


@probe({"overlap": "last"}, "schedule")
def dst(job: Job) -> None:
    # No clocks change during the test, so it runs a night in which they did.
    job.save(schedule="30 2 27 10 *", time_zone="Europe/Berlin")
    job.cluster.rota("job", "backfill", job.name, "--from", "2024-10-26", "--to", "2024-10-28", "--yes")
    assert job.wait()[0]["instant"] == "2024-10-27T01:30:00Z"


@probe({"except": ["holidays"]}, "schedule")
def calendar(job: Job) -> None:
    job.site.put("calendar", job.name, include=[stamp(time.time() + ahead)[:10] for ahead in (0, 86400)])
    due = job.plan(job.soon(), calendar={"except": [job.name]})
    job.be_overtaken()
    assert not job.runs() and job.cluster.ask("GET", f"jobs/{job.name}/why", at=stamp(due))["verdict"] == "calendar"
    job.start(calendar={"except": ["holidays"]}).wait()


@probe("2020-01-01", "schedule")
def first_day(job: Job) -> None:
    due = job.soon()
    job.plan(due, due + 1, first_day=stamp(due + 1))
    assert instants(job.wait()) == [due + 1]


@probe("2095-01-01", "schedule")
def last_day(job: Job) -> None:
    due = job.soon()
    job.plan(due, due + 1, last_day=stamp(due), overlap="allow")
    job.be_overtaken(due + 1)
    job.wait()
    assert instants(job.runs()) == [due]


@probe("first-day", "schedule")
def anchor(job: Job) -> None:
    twin, odd = job.other(job.kind, job.task, anchor="epoch"), job.soon() | 1
    for each in job, twin:
        each.plan(odd, schedule="@every 2s", first_day=stamp(odd), last_day=stamp(odd + 1))
    assert (instants(job.wait()), instants(twin.wait())) == ([odd], [odd + 1])


@probe({"WORD": "secret:word"})
def secrets(job: Job) -> None:
    # Tasks say it in capitals, which the log does not mask.
    job.text, job.shell_text = "{{secret.WORD}}", "$WORD"
    job.says(SECRET, job.start().wait()[0])


@probe(True)
def fill_names(job: Job) -> None:
    job.text, job.shell_text = "try-{{attempt}}", "$TEXT"
    if job.task in ("shell", "container"):
        job.fields[job.task] = TASKS[job.task](job) | {"environment": {"TEXT": job.text}}
    job.says("try-1", job.start().wait()[0])


@probe("1s")
def timeout(job: Job) -> None:
    job.act = "hang"
    job.start(kill_grace="1s").wait("timed-out")


@probe("13s")
def kill_grace(job: Job) -> None:
    # More than the default, since a slow machine can only keep a lower bound.
    workers = []
    if job.task == "worker":
        job.act, workers = "deaf", job.site.start_workers(job.name, ["n1"])
        job.fields["worker"] = TASKS["worker"](job) | {"app": job.name, "deaf": "exit"}
    run = job.hang("deaf")
    job.be_overtaken()
    asked = time.time()
    job.kill(run)
    until(lambda: workers[0].poll() is not None if workers else job.wait("killed"), "it has ended")
    assert time.time() - asked >= 13


@probe({"limit": 1, "backoff": "1ms"})
def retries(job: Job) -> None:
    job.act = "fail"
    assert len(instants(job.start().wait("failed", 2))) == 1


@probe("allow(2)")
def overlap(job: Job) -> None:
    job.hang()
    job.start().wait("running", 2)


def due_in_outage(jobs: list[Job], count: int = 1) -> Iterator[None]:
    """Has jobs come due so many times while the only node that may run them is cut off."""
    sentinel = jobs[0].other(route="node=n2")
    sentinel.hang()
    yield
    sentinel.wait("lost")
    for job in jobs:
        due = job.soon()
        job.plan(*range(due, due + count), route="node=n2", overlap="allow")
    until(lambda: time.time() > due + count + 6, "they are late enough to count as missed")
    yield


@probe("all(3)", "schedule")
def misfire(job: Job) -> Iterator[None]:
    twin = job.other(job.kind, job.task)
    yield from due_in_outage([job, twin], 3)
    assert len(instants(job.wait(count=3))) == 3 and twin.left_out(twin.due) == "misfire"


@probe("1s", "schedule")
def start_deadline(job: Job) -> Iterator[None]:
    job.fields["misfire"] = "skip"
    twin = job.other(job.kind, job.task, misfire="skip", start_deadline="1h")
    yield from due_in_outage([job, twin])
    assert job.left_out(job.due) == "misfire" and twin.wait()


@probe("2s", "schedule")
def catch_up_window(job: Job) -> Iterator[None]:
    job.fields["start_deadline"] = "1s"
    yield from due_in_outage([job])
    assert job.left_out(job.due) == "window"


@probe("skip", "schedule")
def store_loss(job: Job) -> Iterator[None]:
    yield from due_in_outage([job])
    assert job.left_out(job.due) == "store"


@probe("retry(1)")
def node_loss(job: Job) -> Iterator[None]:
    # A Pod outlives its node, and is lost only when it vanishes.
    first = job.hang(route="node=n1" if job.task == "pod" else "node=n2")
    job.save(route="node=n1")
    yield
    if job.task == "pod":
        del job.site.kubernetes.pods[f"{job.name}-{first['id'].lower()}"]
    job.wait("lost")
    second = job.wait("running")[0]
    assert (second["instant"], second["node"]) == (first["instant"], "n1")


@probe("30s")
def outage_grace(job: Job) -> Iterator[None]:
    run = job.hang(route="node=n2")
    yield
    cut = time.time()
    # It is shown as lost before it is taken over.
    end = until(lambda: next(each["finished"] for each in job.runs() if each["id"] == run["id"]), "it is taken over")
    assert seconds(end) - cut >= 30, "without a grace it takes 12 s"


def goes_to_each_node(job: Job, fields: Callable[[str], Json]) -> None:
    """Left alone, a job stays with one node."""
    for count, node in enumerate(NODES, 1):
        assert job.start(**fields(node)).wait(count=count)[-1]["node"] == node


@probe({"nodes": ["n1"]})
def where(job: Job) -> None:
    goes_to_each_node(job, lambda node: {"where": {"nodes": [node]}})


@probe("node=n1")
def route(job: Job) -> None:
    goes_to_each_node(job, lambda node: {"route": f"node={node}"})


@probe({"log": "1KB"})
def keep(job: Job) -> None:
    if job.task in ("message", "approval"):
        # These print too little to fill a log.
        first = job.start(keep={"runs": 1}).wait()[0]
        job.start()
        until(lambda: first["id"] not in [run["id"] for run in job.runs()], "the older run is removed")
        return
    job.text = "word " * 600
    run = job.start().wait()[0]
    until(lambda: "Rota-Log-Missing" in job.log(run).headers, "its log is cut")
    assert len(job.log(run).text) < 2000


@probe("ada@shop.example")
def mailto(job: Job) -> None:
    job.start(mailto=f"{job.name}@shop.example")
    until(lambda: "hello" in job.mail().lower(), "its output is mailed")


@probe("earlier", "follower")
def after(job: Job) -> None:
    head = job.head = job.other("schedule" if job.kind == "schedule" else "manual")
    head.save()
    job.save(after={head.name: "ended"})
    run = head.hang()
    if job.kind == "schedule":
        job.start().be_overtaken()
    assert not job.runs()
    head.kill(run)
    job.wait()


@probe("1s", "schedule", after="earlier")
def within(job: Job) -> None:
    head = job.other("schedule")
    head.hang()
    assert job.left_out(job.plan(job.soon(), after=head.name)) == "after"


@probe(True)
def serial(job: Job) -> None:
    job.save(**({} if job.task == "ping" else {"overlap": "queue"}))
    tail = job.other(after=job.name)
    tail.act = "hang"
    tail.save()
    job.start()
    run = tail.wait("running")[0]
    job.start().be_overtaken()
    assert len(job.runs()) == 1, "it has started while its follower was at work"
    tail.kill(run)
    job.wait(count=2)


@probe("3s", "schedule")
def cooldown(job: Job) -> None:
    first, second = job.save(schedule="@every 1s").wait(count=2)[:2]
    assert seconds(second["claimed"]) - seconds(first["finished"]) > 2.999


@probe(2)
def shards(job: Job) -> None:
    assert sorted(run["shard"] for run in job.start().wait(count=2)) == ["1/2", "2/2"]


@probe("roomy")
def pool(job: Job) -> None:
    job.site.put("pool", job.name, limit=0)
    job.start(pool=job.name).be_overtaken()
    assert not job.runs()
    job.site.put("pool", job.name, limit=1)
    job.wait()


@probe(10, pool="roomy")
def priority(job: Job) -> None:
    job.site.put("pool", job.name, limit=1)
    holder = job.other(pool=job.name)
    run = holder.hang()
    rival = job.other(pool=job.name, priority=5).start()
    job.start(pool=job.name).be_overtaken()
    holder.kill(run)
    goes_first(job, rival, seconds(holder.wait("killed")[0]["finished"]))


def goes_first(job: Job, rival: Job, opened: float) -> None:
    """Expects that `job` has taken the place that was free from `opened` on."""
    own, other = (seconds(each.wait()[0]["claimed"]) for each in (job, rival))
    if opened + 2 < other < own:
        raise Inconclusive("a start that no node takes for two seconds may be overtaken")
    assert own < other, f"the start with the lower priority went first, {other - opened:.2f} s after a place was free"


@probe({"city": {"default": "Kyoto"}})
def parameters(job: Job) -> None:
    job.text, job.shell_text = "{{parameters.city}}", "$city"
    if job.task != "approval":
        return job.says("Kyoto", job.start().wait()[0])
    # An approval only passes them on.
    tail = job.other(after=job.save().name, **job.fields)
    tail.shell_text = "$city"
    tail.save()
    job.cluster.ask("POST", f"jobs/{job.name}/runs", {"parameters": {"city": "Osaka"}})
    tail.says("Osaka", tail.wait()[0])


@probe({"keep": "1h"}, "timer")
def timers(job: Job) -> None:
    if job.kind != "webhook":
        assert job.start("timer").wait()[0]["cause"] == "timer"
        return
    # A hook brings timers with it, so only their settings can show.
    job.site.put("pool", job.name, limit=0)
    job.start(pool=job.name, timers={"deadline": "1s"}).be_overtaken()
    job.site.put("pool", job.name, limit=1)
    until(lambda: job.cluster.ask("GET", f"jobs/{job.name}/timers")["counts"]["expired"], "the delivery expires")


@probe(HOOK, "webhook")
def hook(job: Job) -> None:
    job.start("webhook").wait()
