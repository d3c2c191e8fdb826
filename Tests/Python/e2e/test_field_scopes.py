"""What a job accepts, it does: with each kind of start and task, every field has its effect, or is refused or warned of.

A new field needs a probe in scope_probes.py, and a new kind of task a driver in scope_drivers.py.
The effects on containers are watched by system/test_container_scopes.py.
"""

import json
import re
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import pytest

from harness.cluster import Cluster
from harness.scope_drivers import NODES, Inconclusive, Job, Site
from harness.scope_pairs import PAIRS, Pair, observe, verdict
from harness.scope_probes import PROBES, goes_first

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("field-scopes")]
NEXT_STARTS = re.compile(r"next: \w+ [\d-]+ 02:\d\d \+09:00, .*\(Asia/Tokyo\)")
SLIP = {"shell": "true", "schedule": "* 2 * * *", "time_zone": "Asia/Tokyo"}


@pytest.fixture(scope="module")
def site(is_full: bool) -> Iterator[Site]:
    with Cluster("postgres" if is_full else "sqlite", nodes=len(NODES)) as cluster, ExitStack() as stack:
        if is_full:
            cluster.link("n2")
        yield Site(cluster, stack)


@pytest.fixture(scope="module")
def verdicts(site: Site) -> dict[Pair, str]:
    with ThreadPoolExecutor(4) as threads:
        return dict(zip(PAIRS, threads.map(lambda pair: verdict(pair.job(site), pair.field), PAIRS)))


def test_every_field_has_a_probe(site: Site) -> None:
    kinds = json.loads(site.cluster.rota("schema"))["definitions"]["manifest"]["allOf"]
    (job,) = (kind["then"] for kind in kinds if "job" in json.dumps(kind["if"]))
    assert set(job["properties"]["spec"]["properties"]) == set(PROBES)


def test_every_pair_has_a_verdict(verdicts: dict[Pair, str]) -> None:
    print(f"\n{len(PROBES)} fields, {len(PAIRS)} pairs: {dict(Counter(verdicts.values()))}")
    assert {pair.field for pair in PAIRS if verdicts[pair] == "accepted"} == set(PROBES), "a value that nothing accepts proves nothing"


@pytest.mark.parametrize("phase", ["quick", *(pytest.param(phase, marks=pytest.mark.full) for phase in ("long", "outage"))])
def test_what_is_accepted_has_its_effect(site: Site, verdicts: dict[Pair, str], phase: str) -> None:
    observe(site, [pair for pair in PAIRS if verdicts[pair] == "accepted" and pair.phase == phase and not pair.needs_podman])


@pytest.mark.full
@pytest.mark.parametrize("is_raised", [True, False])
def test_priority_is_no_race_between_nodes(site: Site, is_raised: bool) -> None:
    """The place comes from a raised limit, or from the end of a run on the rival's node."""
    def compete(_: int) -> None:
        job = Job(site, "manual", "shell", {"priority": 10, "route": "node=n2"})
        site.put("pool", job.name, limit=0 if is_raised else 1)
        holder = job.other(pool=job.name, route="node=n1")
        run = None if is_raised else holder.hang()
        rival = job.other(pool=job.name, priority=5, route="node=n1").start()
        job.start(pool=job.name).be_overtaken(job.soon())
        opened = time.time()
        if run:
            holder.kill(run)
        else:
            site.put("pool", job.name, limit=1)
        with suppress(Inconclusive):
            goes_first(job, rival, opened)

    with ThreadPoolExecutor(8) as threads:
        list(threads.map(compete, range(8)))


def test_a_value_with_a_narrower_scope_than_its_field_is_not_taken_in_silence(site: Site) -> None:
    values: list[tuple[str, Any]] = [("overlap", "forbid"), ("route", "sticky"), ("route", "round-robin"), ("keep", {"runs": 5})]
    cases = [(start, *value) for start in ("timer", "webhook") for value in values] + [("follower", "overlap", "replace")]
    for start, field, value in cases:
        assert verdict(Job(site, start, "shell", {field: value}), field) != "accepted", (start, field, value)


def test_a_pasted_script_is_run_by_its_first_line(site: Site) -> None:
    job = Job(site, "manual", "shell", {"shell": '#!/bin/bash -eu -o pipefail\nwords=(run by)\necho "${words[@]} $BASH"\n'})
    job.says("run by /bin/bash", job.start().wait()[0])


def test_what_python_prints_is_in_the_log_while_it_hangs(site: Site) -> None:
    job = Job(site, "manual", "shell", {"shell": "#!/usr/bin/python3\nimport time\nprint('hello')\ntime.sleep(3600)\n"})
    assert job.log(job.hang()).text == "hello\n"
    job.stop()


def test_every_save_shows_the_next_starts_and_the_notes(site: Site) -> None:
    site.put("job", "changed", shell="true")
    saves = [
        (["job", "add", "added", "--schedule", "* 2 * * *", "--tz", "Asia/Tokyo", "--shell", "true"], None),
        (["job", "set", "changed", "schedule=* 2 * * *", "time_zone=Asia/Tokyo"], None),
        (["apply", "-f", "-", "--yes"], json.dumps({"name": "applied", "spec": SLIP})),
        (["apply", "-f", "-", "--yes"], json.dumps([{"name": f"applied-{index}", "spec": SLIP} for index in range(30)])),
        (["job", "import", "crontab", "-", "--yes"], "CRON_TZ=Asia/Tokyo\n* 2 * * * true\n"),
    ]
    for words, text in saves:
        said = site.cluster.rota(*words, text=text) + site.cluster.notes
        assert 1 <= len(NEXT_STARTS.findall(said)) < 30 and said.count('the minute field is "*"') == 1, said
    assert "cron still runs these lines" in said


def test_an_option_beside_a_file_is_said_to_have_no_effect(site: Site, tmp_path: Path) -> None:
    (tmp_path / "job.yaml").write_text("{name: filed, spec: {schedule: 0 2 * * *, shell: date}}")
    said = site.cluster.rota("job", "add", "-f", tmp_path / "job.yaml", "--tz", "Asia/Tokyo") + site.cluster.notes
    assert re.search("--tz was ignored", said), said
