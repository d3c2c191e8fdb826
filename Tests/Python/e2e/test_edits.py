"""Edits of many objects, imports that are repeated, notes on fields, and the small options of a job."""

import json
import os
import random
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from harness.cluster import PROGRAMS, ROOT, STORES, Cluster, eventually
from harness.providers import Providers
from harness.rehearsal import lines

ANY_EXIT = tuple(range(12))


def said(cluster: Cluster) -> str:
    return " ".join(cluster.notes.split())


def spec_of(cluster: Cluster, name: str) -> dict:
    return json.loads(cluster.rota("job", "show", name, "-o", "json"))["spec"]


@pytest.mark.parametrize("store", STORES)
def test_all_are_changed_or_none(store: str) -> None:
    chance = random.Random(int(os.environ.get("ROTA_SEED", "1")))
    names = [f"patch/{number:02}" for number in range(30)]
    with Cluster(store) as cluster:

        def levels() -> set[str]:
            jobs = cluster.all("jobs", filter="name:patch/ -name:*-http")
            return {job["spec"]["shell"]["environment"]["LEVEL"] for job in jobs}

        cluster.add({name: {"shell": {"command": "true", "environment": {"LEVEL": "first"}}} for name in names})
        refusing = f"{chance.choice(names)}-http"
        cluster.add({refusing: {"http": {"url": "http://127.0.0.1:9/"}}})
        cluster.rota("job", "set", "patch/*", "shell.environment.LEVEL=never", codes=(1,))
        assert f"job/{refusing}" in said(cluster) and levels() == {"first"}

        # A follower is deleted together with the job that it follows, and only so.
        cluster.add({"after": {"shell": "true", "after": refusing}})
        cluster.rota("job", "rm", "patch/*", "--yes", codes=ANY_EXIT[1:])
        assert len(list(cluster.all("jobs"))) == 32
        cluster.rota("job", "rm", refusing, "after", "--yes")

        began = time.monotonic()
        shown = cluster.rota("job", "set", "patch/*", "shell.environment.LEVEL=second")
        took = time.monotonic() - began
        assert shown.count('"first" → "second"') == 30 and len({job["rev"] for job in cluster.all("jobs")}) == 1
        for level in "abcd":
            master = cluster.pid_of("m1")
            with ThreadPoolExecutor() as pool:
                edit = pool.submit(cluster.rota, "job", "set", "patch/*", f"shell.environment.LEVEL={level}", codes=ANY_EXIT)
                # This only spreads the kills over the end of the command; any moment must do.
                time.sleep(took * chance.uniform(0.6, 1.1))
                os.kill(master, signal.SIGKILL)
            cluster.testnet("kill", "m1", may_fail=True)
            cluster.testnet("start", "m1")
            cluster.rota("job", "add", f"mark-{level}", "--shell", "true")
            assert len(levels()) == 1 and ("changed" not in edit.result() or levels() == {level})


def test_what_does_not_fit_one_commit_is_checked_first() -> None:
    with Cluster() as cluster:
        large = {"command": "true", "files": {"data": "x" * 200_000}}
        cluster.add({f"large/{number:02}": {"shell": large} for number in range(45)}, portion=4)
        cluster.add({"large/z": {"http": {"url": "http://127.0.0.1:9/"}}})
        cluster.rota("job", "set", "large/*", "shell.nice=5", codes=(1,))
        assert "job/large/z" in said(cluster) and "Nothing was changed" in said(cluster)
        assert "nice" not in spec_of(cluster, "large/00")["shell"]
        assert cluster.rota("job", "set", "large/*", "!large/z", "shell.nice=5").count("changed") == 45


def test_a_conflict_is_retried_for_every_kind() -> None:
    with Cluster() as cluster, ThreadPoolExecutor(4) as pool:
        cluster.rota("calendar", "add", "days", "description=first")
        for _ in range(3):
            list(pool.map(lambda n: cluster.ask("PATCH", "calendars/days", {"spec": {"description": f"{n}"}}), range(4)))
            list(pool.map(lambda n: cluster.add({"job": {"shell": f"echo {n}"}}), range(4)))


def test_an_import_owns_only_what_it_can_express() -> None:
    with Cluster() as cluster:

        def imported(crontab: str, *more: str) -> str:
            return " ".join(cluster.rota("job", "import", "crontab", "--tz", "UTC", "--yes", *more, text=crontab).split())

        crontab = "0 3 1 1 * echo hello >/dev/null 2>&1\n0 4 1 1 * /bin/date > /tmp/result.txt\n"
        assert imported("MAILTO=ops\n" + crontab, "--user", os.environ.get("USER", "root")).count("--keep-output") == 1
        name = next(job["name"] for job in cluster.all("jobs") if "hello" in json.dumps(job["spec"]))
        cluster.rota("job", "set", name, "timeout=10m", "retries=2", "shell.nice=5", "shell.leftovers=wait", 'labels=["crontab","mine"]')
        shown = imported(crontab.replace("0 3", "0 5"), "--keep-output")
        assert '"0 3 1 1 *" → "0 5 1 1 *"' in shown and "timeout" not in shown
        spec = spec_of(cluster, name)
        assert (spec["timeout"], spec["retries"], spec["labels"], "mailto" in spec) == ("10m", 2, ["crontab", "mine"], False)
        assert (spec["shell"]["nice"], spec["shell"]["leftovers"]) == (5, "wait")
        assert cluster.rota("job", "run", name, "--follow") == "hello\n"
        assert "2 unchanged" in imported(crontab.replace("0 3", "0 5"), "--keep-output")

        dkron = {"name": "dk", "schedule": "@daily", "executor": "shell", "retries": 1}
        dkron["executor_config"] = {"command": "true", "shell": "true"}
        cluster.rota("job", "import", "dkron", "--accept", "all", text=json.dumps(dkron))
        cluster.rota("job", "set", "dk", "alerts.after=3", "retries.backoff=1m", "shell.nice=5")
        cluster.rota("job", "import", "dkron", "--accept", "all", text=json.dumps(dkron | {"retries": 4}))
        spec = spec_of(cluster, "dk")
        assert (spec["alerts"], spec["retries"], spec["shell"]["nice"]) == ({"after": 3}, {"limit": 4, "backoff": "1m"}, 5)


def test_a_note_is_given_once_and_the_examples_draw_none() -> None:
    with Cluster() as cluster:
        manifest = {"name": "a", "spec": {"shell": {"command": "false; true", "environment": {"PATH": "$HOME/bin"}}}}
        cluster.rota("apply", "-f", "-", text=json.dumps(manifest))
        assert "PATH contains $HOME" in said(cluster) and "&&" in said(cluster)
        cluster.rota("job", "set", "a", "timeout=1m")
        assert not cluster.notes
        cluster.rota("job", "set", "a", 'shell.environment.TITLE=x"', "shell.environment.DATA=~/data")
        assert "DATA contains ~" in said(cluster) and "PATH" not in said(cluster) and "&&" not in said(cluster)
        items = ("calendars", "jobs")
        plan = cluster.rota("apply", "--plan", "-o", "json", *(f"--file={ROOT}/examples/{name}" for name in items), codes=(1,))
        assert [result for result in json.loads(plan)["results"] if result.get("warnings")] == []


def test_one_command_calms_one_job() -> None:
    with Cluster() as cluster:
        providers = Providers()

        def fail(*names: str) -> None:
            for name in names:
                cluster.rota("job", "run", name, "--wait", codes=(6,))

        def alerted(name: str) -> bool:
            return any(name in call.text for call in providers.calls["ops"])

        cluster.rota("channel", "add", "ops", "--type", "webhook", "--url", f"{providers.url}/ops", "--yes")
        cluster.add({name: {"shell": "exit 1", "time_zone": "Asia/Tokyo"} for name in ("flaky", "asleep", "first", "second")})
        cluster.rota("policy", "add", "calm", "channel=ops", "when=failed", "jobs=flaky", "after=3")
        assert "rota job set flaky alerts.after=3" in said(cluster)
        cluster.rota("job", "set", "flaky", "alerts.after=3")
        now = datetime.now(ZoneInfo("Asia/Tokyo"))
        cluster.rota("job", "set", "asleep", f"alerts.quiet={now - timedelta(hours=1):%H:%M}-{now + timedelta(hours=1):%H:%M}")
        fail("asleep", "flaky", "flaky", "first")
        eventually(lambda: alerted("first"))
        fail("second")
        eventually(lambda: alerted("second"))
        assert not alerted("flaky") and not alerted("asleep")
        fail("flaky")
        eventually(lambda: alerted("flaky"))
        # An edit also reaches the incident that is open.
        cluster.rota("job", "set", "asleep", "alerts=")
        eventually(lambda: alerted("asleep"))


def test_the_small_options_of_a_job() -> None:
    with Cluster() as cluster:
        out = cluster.folder

        def writing(file: str, value: str) -> dict:
            return {"command": f"echo $VALUE >>{out}/{file}", "environment": {"VALUE": value}}

        day = {"parameters": {"day": {"type": "date", "default": "{{scheduled_day}}"}}, "time_zone": "Asia/Tokyo"}
        cluster.add({
            "fixed": {"shell": f"date +%s.%N >>{out}/fixed; exit 1", "retries": {"limit": 4, "backoff": "1s", "backoff_limit": "1s"}},
            "next": {"after": {"fixed": "ended"}, "shell": writing("next", "{{after.fixed.state}}")},
            "daily": day | {"schedule": "0 1 1 1 *", "shell": writing("days", "{{parameters.day}}")},
            "home": {"shell": {"command": "pwd", "directory": "~/."}},
        })
        cluster.rota("job", "run", "fixed")
        eventually(lambda: lines(out / "next") == ["failed"])
        times = list(map(float, lines(out / "fixed")))
        assert len(times) == 5 and all(later - earlier >= 1 for earlier, later in zip(times, times[1:]))

        # In UTC it is still the day before.
        year = datetime.now(timezone.utc).year - 1
        cluster.rota("job", "backfill", "daily", "--from", f"{year - 1}-12-31T00:00:00Z", "--to", f"{year}-01-02T00:00:00Z", "--yes")
        eventually(lambda: lines(out / "days") == [f"{year}-01-01"])
        assert cluster.rota("job", "run", "home", "--follow").strip() == str(Path("~").expanduser().resolve())

        outputs = {"seq 200000; printf 'ERROR: no end'": 6, "echo 'ERROR: x' >&2; seq 200000": 6, "echo 'no ERROR here'": 0}
        for command, code in outputs.items():
            cluster.add({"scan": {"shell": {"command": command, "success": {"unless_output": "^ERROR"}}}})
            shown = cluster.rota("job", "run", "scan", "--wait", codes=(code,)) + cluster.notes
            assert ("unless_output" in shown) == (code == 6)


@pytest.mark.parametrize("words", [[], ["job", "add"]])
def test_common_things_come_first_in_help(words: list[str]) -> None:
    text = subprocess.run([PROGRAMS / "rota", *words, "--help"], capture_output=True, text=True).stdout
    assert text[: text.index("\n\n", text.index("\nCommon "))].count("\n") < 30
