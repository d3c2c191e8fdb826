"""Today's programs open what each earlier release has left in Tests/OldData.

The store and the data folders are opened in place, two hours after a crash; the backup is restored into a new cluster.
Both must answer as the old programs did, and the work that was caught in the middle must end, with nothing started twice.
old_data_make.py shows what the jobs are.
"""

import random
import re
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from harness.cluster import PROGRAMS, STORES
from harness.old_data_site import DATA, EMULATOR_SESSION_TERM, LARGE_BODY, NEW_HOST_PORT, OPENED_AT, Site, numbers_of, until
from harness.store_move import TARGETS, Move, server

RELEASES = sorted(folder.name for folder in DATA.iterdir() if folder.is_dir())
Record = dict[str, Any]

# What may differ in an answer, by the beginning of its path: wording, and what follows from the time or from who is there.
FREE_FIELDS = {
    "": {"next"},
    "jobs?": {"words"},
    "jobs/crowded/why": {"text", "mend", "places"},
    "jobs/first/graph": {"note"},
    "jobs/remind/timers/due": {"verdict", "verdict_coded"},
    "runs/": {"note"},
    "tokens": {"last_used"},
    "triggers": {"waits", "waits_coded"},
}
# Sentences that are composed for each response and were reworded after 0.3.0: a pattern of the old text, and the present text.
REWORDED = {
    r"it ((?:was cancelled at|waits until) .*)": r"the timer \1",
    r"only by hand": "manual only",
    r"waits for (\S+)": r"waiting for \1",
    r"(\d+ of \d+) parts have ended": r"\1 shards have ended",
    r"(\S+ ended as \w+), and this wants (\w+)": r"its upstream job \1, but this job requires \2",
    r"(attempt \d+) has (ended as .*)": r"\1 \2",
    r"ping: this job raises no alert until its first ping has arrived(.*)": (
        r"ping: this job has never been pinged, and is reported as overdue once its first ping is late\1"
    ),
    r"(ping: .*); write ping\.uuid, as uuidgen prints it": r"\1; set ping.uuid to the output of uuidgen",
}
# The beginnings of the paths whose answers a restore brings back whole.
IN_BACKUP = ("jobs?", "jobs/hourly/versions", "calendars", "tenants", "users", "pools", "channels", "templates", "policies")
IN_BACKUP += ("secrets", "windows", "jobs/remind/timers/later", "jobs/renamed/versions")


def after_two_hours(old: Record, new: Record) -> Record:
    """Some pauses have ended, and a master may have seen already that the node of an open run is gone."""
    if old.get("state") == "running" and new.get("state") == "lost":
        return {name: new[name] if name in ("state", "lost") else value for name, value in old.items() if name != "approval"}
    if old.get("kind") == "no-node":
        # The reason says what keeps each node from the job, and so depends on who is there.
        return old | {"facts": old["facts"] | {"reason": new["facts"]["reason"]}}
    if old.get("planned_pauses"):
        ahead = [pause for pause in old["planned_pauses"] if pause["until"] > OPENED_AT]
        old = {name: value for name, value in (old | {"planned_pauses": ahead}).items() if name != "planned_pauses" or ahead}
    pause = old.get("paused")
    if isinstance(pause, dict) and pause.get("until") and pause["until"] < OPENED_AT:
        return old | {"paused": None}
    return old


def in_present_wording(old: Any) -> Any:
    for pattern, present in REWORDED.items():
        if isinstance(old, str) and (match := re.fullmatch(pattern, old)):
            return match.expand(present)
    return old


def with_added_warning(old: dict[str, Any]) -> dict[str, Any]:
    """The only ping job was never pinged, which its status says since 0.4.0."""
    if [warning["code"] for warning in old.get("warnings_coded", [])] != ["ping-without-uuid"]:
        return old
    text = "ping: this job raises no alert until its first ping has arrived; send one from the host that does the work"
    return old | {"warnings": [*old["warnings"], text], "warnings_coded": [*old["warnings_coded"], {"code": "ping-not-watched"}]}


def differences(old: Any, new: Any, free: set[str], place: str) -> Iterator[str]:
    """Where `new` does not say what `old` said; it may have further fields."""
    if isinstance(old, dict) and isinstance(new, dict):
        old = with_added_warning(after_two_hours(old, new))
        # A spec is what people wrote, so nothing may be added to it or left out.
        for name in old.keys() - free:
            if name not in new:
                yield f"{place}.{name} is missing"
            elif name == "spec" and old[name] != new[name] and old.get("kind") != "tenant":
                yield f"{place}.spec was {old[name]} and is {new[name]}"
            else:
                yield from differences(old[name], new[name], free, f"{place}.{name}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, (was, now) in enumerate(zip(old, new)):
            yield from differences(was, now, free, f"{place}[{index}]")
    elif in_present_wording(old) != new:
        yield f"{place} was {old!r:.300} and is {new!r:.300}"


def compare(path: str, old: Any, new: Any, also_free: set[str] | None = None) -> None:
    free = set().union(also_free or (), *(names for start, names in FREE_FIELDS.items() if path.startswith(start)))
    if isinstance(old, dict) and "items" in old:
        # Each start of a member adds a revision to the list, and leaves those of its items alone.
        old = {name: value for name, value in old.items() if name != "rev"}
    if path == "incidents":
        # After the crash more is wrong, but nothing that a policy has told of.
        known = {item["id"] for item in old["items"]}
        new = new | {"items": [item for item in new["items"] if item["policies"] or item["id"] in known]}
    if path == "windows":
        old, new = ({"items": [item for item in answer["items"] if item["until"] > OPENED_AT]} for answer in (old, new))
    found = list(differences(old, new, free, path))
    assert not found, "\n".join(found[:20])


def old_runs(record: Record) -> list[Record]:
    return [run for path, answer in record["answers"].items() if path.startswith("runs?") for run in answer["items"]]


def check_history(site: Site, record: Record) -> None:
    """Ended runs and their logs are as they were, and those that were under way are lost."""
    runs = {run["id"]: run for run in site.ask("GET", "runs?tenant=*&limit=500")["items"]}
    for run in old_runs(record):
        if run["state"] == "running":
            assert runs[run["id"]]["state"] == "lost", runs[run["id"]]
        else:
            # `parts` sums up all shards of the scheduled time, and those of one job were under way.
            is_open = run.get("parts", {}).get("state") == "running"
            compare(f"run of {run['job']}", run, runs.get(run["id"]), {"parts"} if is_open else None)
    for path, text in record["logs"].items():
        compare(path, text, site.observe(path))


def check_access(site: Site, record: Record) -> None:
    """Each token and user may do what they might, and no more."""
    wanted = [
        ("reader", "GET", "jobs/orders", 200),
        ("reader", "GET", "jobs/hourly?tenant=default", 404),
        ("reader", "POST", "jobs/orders/runs", 403),
        ("revoked", "GET", "jobs", 401),
        ("expired", "GET", "jobs", 401),
        ("worker", "GET", "jobs/hourly", 403),
    ]
    for name, method, path, status in wanted:
        if name in record["tokens"]:
            answer = site.request(method, path, token=record["tokens"][name])
            assert answer.status_code == status, f"{name}: {method} {path}: {answer.status_code} {answer.text}"
    if user := record["user"]:
        for cookies in user["cookies"], site.sign_in({"name": user["name"], "password": user["password"]}):
            assert site.session.get(f"{site.url('m1')}/v1/whoami", cookies=cookies).json()["name"] == user["name"]


def check_first_jobs_go_on(site: Site) -> None:
    site.await_states("retried", "failed", "succeeded")
    site.await_states("crashed", "lost")
    site.await_states("repeated", "lost", "succeeded", "succeeded")
    # What came due meanwhile is made up for, but not what fell into a pause; the instant at nine was a backfill.
    for job, hours in ("hourly", ["11", "12"]), ("rested", ["09", "12"]):
        runs = site.await_states(job, "succeeded", "succeeded")
        assert sorted(run["instant"] for run in runs) == [f"2024-03-04T{hour}:00:00Z" for hour in hours], runs
    site.await_states("paused")


def check_chains_go_on(site: Site) -> None:
    site.await_states("flaky", "failed", "succeeded")
    site.await_states("parts", "succeeded", "lost", "succeeded", "succeeded")
    total = site.await_states("total", "succeeded")[0]
    assert total["instant"] == site.runs("first")[0]["instant"], total
    # The old release has kept this result for it.
    until("the log has the result", lambda: "rows 7" in site.observe(f"runs/{total['id']}/log?tenant=default"))
    site.await_states("tidy", "succeeded", tenant="lab")
    waiting = site.await_states("sign-off", "lost", "running")[-1]
    site.ask("POST", f"runs/{waiting['id']}:approve", {})
    site.await_states("release", "succeeded")
    # The lost run has given its place in the quota back.
    site.await_states("orders", "succeeded", "succeeded", tenant="shop")
    assert site.ask("GET", "pools")["items"][0]["status"] == {"running": 0, "waiting": 0}


def check_worker_gets_its_run(site: Site, record: Record) -> None:
    worker = {"app": "billing", "worker": "web/1/a"}

    def call(verb: str, body: Record) -> Any:
        answer = site.request("POST", f"work:{verb}", worker | body, token=record["tokens"]["worker"], member="n1")
        assert answer.ok, answer.text
        return answer.json()["runs"]

    def report(offer: Record, state: str) -> Any:
        item = {"run": offer["run"], "fence": offer["fence"], "state": state}
        return until("the node has decided", lambda: call("report", {"runs": [item]}).get(offer["run"]))

    # An emulated node can be so busy that an offer expires before it reads the report. It then gives the run back, and offers it again.
    for _ in range(3 if EMULATOR_SESSION_TERM else 1):
        offer = until("a run is offered", lambda: call("poll", {"handlers": ["close"], "wait_ms": 5000}))[0]
        assert offer["payload"] == {"month": 2}, offer
        if report(offer, "started")["go"]:
            report(offer, "succeeded")
            site.await_states("billing/close", "succeeded")
            return
    pytest.fail("the worker was not allowed to begin")


def check_incident_closes(site: Site) -> None:
    """Who was told of the failure hears of the recovery, at an address that the old release has sealed."""
    site.ask("POST", "jobs/watched/runs", {})
    until("the recovery is sent", lambda: [item["state"] for item in site.ask("GET", "messages")["items"]] == ["sent"] * 3)
    assert site.ask("GET", "messages")["items"][0]["alert"]["recovered"]
    assert all(item["subject"] != "watched" for item in site.ask("GET", "incidents")["items"])
    assert site.service.calls.count("message") == 1, site.service.calls


def await_timers(site: Site, job: str, **states: str) -> None:
    def seen() -> dict[str, str]:
        return {timer["key"]: timer["state"] for timer in site.ask("GET", f"jobs/{job}/timers")["items"]}

    until(f"the timers of {job} are {states}", lambda: seen() == states)


def check_timers_go_on(site: Site) -> None:
    await_timers(site, "remind", done="done", due="done", later="waiting", cancelled="cancelled")
    await_timers(site, "remind-broken", failed="failed")
    await_timers(site, "remind-stuck", running="done")
    run = site.ask("GET", "jobs/remind/timers/due")["run"]
    until("the log has the payload", lambda: 'due {"order":"due"}' in site.observe(f"runs/{run}/log?tenant=default").replace(": ", ":"))


def check_payload_form(site: Site, release: str) -> None:
    """A job of 0.3.0 gets its payload on one line until it is edited, and the edit says so. The task prints what it has read."""
    def printed(key: str) -> str:
        body = '{"in": "0s", "payload": {\n  "total": 1.50,\n  "order": 7\n}}'
        headers = {"Authorization": f"Bearer {site.token}", "Content-Type": "application/json"}
        assert site.session.put(f"{site.url('m1')}/v1/jobs/remind/timers/{key}", body, headers=headers).ok
        run = until(f"{key} has run", lambda: (timer := site.ask("GET", f"jobs/remind/timers/{key}"))["state"] == "done" and timer["run"])
        return until("its log is there", lambda: re.search(f"{key} (.*)", site.observe(f"runs/{run}/log?tenant=default")))[1]

    is_compact, exact = release == "0.3.0", '{ "total": 1.50, "order": 7 }'
    assert printed("before") == ('{"order":7,"total":1.5}' if is_compact else exact)
    warnings = site.ask("PATCH", "jobs/remind", {"spec": {"timeout": "1h"}})["status"].get("warnings_coded", [])
    assert ("payload-now-exact" in [warning["code"] for warning in warnings]) == is_compact, warnings
    assert printed("after") == exact


def check_pauses_end(site: Site) -> None:
    """Eleven o'clock has fallen into a pause or a window of each job, and only one of those catches up."""
    for job, hours in ("rested-twice", ["12"]), ("passed-over", ["12"]), ("caught-up", ["11", "12"]):
        runs = site.await_states(job, *["succeeded"] * len(hours))
        assert sorted(run["instant"] for run in runs) == [f"2024-03-04T{hour}:00:00Z" for hour in hours], runs


def check_pauses_are_apart(site: Site) -> None:
    site.ask("POST", "jobs/held:resume", {"reason": "legal hold"})
    status = site.ask("GET", "jobs/held")["status"]
    assert (status["paused"]["reason"], status["paused"]["until"]) == ("audit", "2024-03-08T00:00:00Z")
    assert len(status["planned_pauses"]) == 2
    site.await_states("held")


def check_secret_opens(site: Site) -> None:
    """The task fails unless it gets the value that the old release has encrypted."""
    site.ask("POST", "jobs/secretive/runs", {})
    site.await_states("secretive", "succeeded", "succeeded")


def check_rename_holds(site: Site) -> None:
    """The job has kept its run and its follower."""
    site.ask("POST", "jobs/renamed/runs", {})
    for job in "renamed", "after-renamed":
        site.await_states(job, "succeeded", "succeeded")


def large_delivery(site: Site) -> Record:
    (timer,) = site.ask("GET", "jobs/large/timers")["items"]
    whole: Record = site.ask("GET", f"jobs/large/timers/{timer['key']}")
    return whole


def check_large_delivery_runs(site: Site) -> None:
    path = f"jobs/large/timers/{large_delivery(site)['key']}"
    site.ask("POST", "jobs/large:resume", {})
    until("the task has read the whole body", lambda: site.ask("GET", path)["state"] == "done")


def check_hosts_are_admitted(site: Site, record: Record) -> None:
    """The join token admits a node, and the recovery file sets up a master. Both get the cluster's key."""
    site.crash()
    site.uses_authority = True
    site.start("m1")
    commands = {
        "joined": ["rota-node", "join", record["tokens"]["join"]],
        "recovered": ["rota-master", "recover", f"{site.folder}/recovery.key", "--store-file", f"{site.folder}/store.url"],
    }
    for name, (program, *words) in commands.items():
        home = site.folder / name
        place = f"--name={name}", f"--address={site.host}", f"--port={NEW_HOST_PORT}", f"--data={home}/data", f"--config-folder={home}"
        site.run(PROGRAMS / program, *words, *place)
        assert (site.folder / "cluster.key").read_text().split()[-1] in (home / "cluster.key").read_text()
    assert "pool=web" in (site.folder / "joined/node.conf").read_text()


def check_edit_is_obeyed(site: Site) -> None:
    """The node's old copy of the list takes an edit, and the job's fence goes on from where it was."""
    site.ask("PATCH", "jobs/fails", {"spec": {"shell": "true"}})
    site.ask("POST", "jobs/fails/runs", {})
    runs = {run["state"]: run for run in site.await_states("fails", "failed", "succeeded")}
    assert runs["succeeded"]["fence"] > runs["failed"]["fence"], runs


def check_starts(site: Site, record: Record, wanted: dict[str, int]) -> None:
    """By the tasks' own calls: no attempt has started twice, and today's programs have started just these."""
    old, new = ([call.rsplit("/", 1)[0] for call in calls if call.startswith("start/")] for calls in (record["calls"], site.service.calls))
    assert len(set(old + new)) == len(old + new), old + new
    assert Counter(start.split("/")[1] for start in new) == wanted, new


def check_everything_goes_on(site: Site, record: Record, release: str) -> None:
    # Without a node nothing moves.
    site.start("m1")
    for path, old in record["answers"].items():
        compare(path, old, site.observe(path))
    check_access(site, record)
    site.start("n1")
    if numbers_of(release) >= [0, 2, 0]:
        # This comes first, because a node must accept workers as soon as it says that it is ready.
        check_worker_gets_its_run(site, record)
    check_first_jobs_go_on(site)
    starts = {"retried": 1, "repeated": 2, "hourly": 2, "rested": 1}
    if numbers_of(release) >= [0, 2, 0]:
        check_chains_go_on(site)
        check_incident_closes(site)
        starts |= {"flaky": 1, "parts": 2, "total": 1, "tidy": 1, "release": 1, "orders": 1, "watched": 1}
    if numbers_of(release) >= [0, 3, 0]:
        check_timers_go_on(site)
        check_payload_form(site, release)
        check_pauses_end(site)
        check_pauses_are_apart(site)
        check_secret_opens(site)
        starts |= {"remind": 3, "remind-stuck": 1, "rested-twice": 1, "passed-over": 1, "caught-up": 2, "secretive": 1}
    if numbers_of(release) >= [0, 4, 0]:
        assert "renamed" in site.request("GET", "jobs/former/why").json()["detail"]
        check_rename_holds(site)
        check_large_delivery_runs(site)
        starts |= {"renamed": 1, "after-renamed": 1, "large": 1}
    check_edit_is_obeyed(site)
    check_history(site, record)
    assert site.ask("GET", "triggers?tenant=*")["items"] == []
    check_starts(site, record, starts)
    if numbers_of(release) >= [0, 4, 0]:
        check_hosts_are_admitted(site, record)


@pytest.mark.parametrize("store", STORES)
@pytest.mark.parametrize("release", RELEASES)
def test_it_opens_in_place(release: str, store: str) -> None:
    with Site(release, store, PROGRAMS, OPENED_AT) as site:
        record = site.unpack(DATA / release / f"{store}.tar.xz")
        site.token = record["tokens"]["admin"]
        site.open_store()
        check_everything_goes_on(site, record, release)


@pytest.mark.parametrize("store", TARGETS)
@pytest.mark.parametrize("point", [pytest.param(point, marks=() if point == 7 else pytest.mark.full) for point in range(10)])
def test_it_survives_a_killed_move(point: int, store: str) -> None:
    """The data of release 0.3.0 has every kind of record, and work that a crash has caught in the middle."""
    dice = random.Random(f"{store} {point}")
    with Site("0.3.0", "sqlite", PROGRAMS, OPENED_AT) as site, server(store, site.environment) as url:
        record = site.unpack(DATA / "0.3.0/sqlite.tar.xz")
        site.token = record["tokens"]["admin"]
        site.open_store()
        move = Move(site.folder, url, site.environment)
        move.kill(after_bytes=point * 22 + dice.randrange(22), delay=dice.uniform(0, 0.005))
        move.finish()
        for answer in record["answers"].values():
            if "items" in answer and "rev" in answer:
                # The head is in the next epoch; each object keeps its revision.
                answer["rev"] = answer["rev"].replace("1.", "2.")
        check_everything_goes_on(site, record, "0.3.0")
        before, after = (site.ask("GET", f"jobs/remind/timers/{key}")["runs"][0]["fence"] for key in ("done", "due"))
        assert after > before
        # The old cluster had not yet added this job's events to the daily sums.
        assert sum(day["runs"] for day in site.ask("GET", "jobs/done/stats")["days"]) == len(site.runs("done"))


# Release 0.1.0 had no backups.
@pytest.mark.parametrize("store", STORES)
@pytest.mark.parametrize("release", RELEASES[1:])
def test_its_backup_is_restored(release: str, store: str) -> None:
    with Site(release, store, PROGRAMS, OPENED_AT) as site:
        record = site.unpack(DATA / release / f"{store}.tar.xz", "backup", "recovery.key")
        site.found_cluster()
        site.start("m1")
        site.start("n1")
        recovery = ["--recovery-file", f"{site.folder}/recovery.key"] if numbers_of(release) >= [0, 4, 0] else []
        site.rota("cluster", "restore", site.folder / "backup", *recovery)
        site.token = record["tokens"]["admin"]
        paths = [path for path in record["answers"] if path.startswith(IN_BACKUP)]
        for path in paths:
            compare(path, record["answers"][path], site.observe(path), {"rev", "status"})
        audit = {entry["id"]: entry for entry in site.ask("GET", "audit?tenant=*&limit=500")["items"]}
        for entry in record["answers"]["audit?tenant=*&limit=500"]["items"]:
            compare("audit", entry, audit.get(entry["id"]))
        check_access(site, record)
        check_history(site, record)
        check_edit_is_obeyed(site)
        site.ask("POST", "jobs/done/runs", {})
        site.await_states("done-next", *["succeeded"] * 4)
        # The old cluster may have run what came due since its backup.
        until("eleven o'clock is decided", lambda: site.ask("GET", "jobs/hourly/why?at=2024-03-04T11:00:00Z")["skip"])
        starts = {"done": 1, "done-next": 2}
        if numbers_of(release) >= [0, 3, 0]:
            await_timers(site, "remind", done="done", due="failed", later="waiting", cancelled="cancelled")
            check_pauses_are_apart(site)
            check_payload_form(site, release)
            starts |= {"remind": 2}
        if numbers_of(release) >= [0, 4, 0]:
            check_secret_opens(site)
            check_rename_holds(site)
            is_whole = large_delivery(site)["payload"].encode() == LARGE_BODY
            assert is_whole
            starts |= {"secretive": 1, "renamed": 1, "after-renamed": 1}
        check_starts(site, record, starts)
