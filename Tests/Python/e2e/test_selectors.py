"""The same terms select the same jobs in every place that takes them."""

import json
from collections.abc import Iterator

import pytest

from harness.cluster import Cluster, eventually
from harness.providers import Providers

JOBS = {
    "db-backup": {"labels": ["nightly"], "owner": "ada"},
    "shop-backup": {"labels": ["nightly", "team=shop"], "owner": "li"},
    "shop/orders": {"labels": ["team=shop"], "owner": "li"},
    "web1/rotate": {"owner": "ada"},
    "web2/rotate": {},
}
TABLE = {
    "*-backup": "db-backup shop-backup",
    "shop*": "shop-backup shop/orders",
    "web?/rotate": "web1/rotate web2/rotate",
    "label:team=shop": "shop-backup shop/orders",
    "owner:ada": "db-backup web1/rotate",
    "*-backup !shop*": "db-backup",
    "label:nightly !owner:li": "db-backup",
    "!*-backup": "shop/orders web1/rotate web2/rotate",
    "web2/rotate owner:li !shop/orders": "shop-backup web2/rotate",
}


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster() as cluster:
        command = f"[ -e {cluster.folder}/fail ] && exit 1 || exec sleep 600"
        cluster.add({name: spec | {"shell": command, "kill_grace": "1s"} for name, spec in JOBS.items()})
        cluster.rota("channel", "add", "nobody", "--type", "webhook", "--url", f"{Providers().url}/nobody")
        yield cluster


def running(cluster: Cluster) -> set[str]:
    return {run["job"] for run in cluster.all("runs", state="running")}


@pytest.mark.xdist_group("selectors")
@pytest.mark.parametrize("text", TABLE)
def test_every_place_selects_the_same(cluster: Cluster, text: str) -> None:
    terms, expected = text.split(), TABLE[text].split()

    def names(*words: str) -> list[str]:
        return sorted(title.removeprefix("job/") for title in cluster.rota(*words, "-o", "name").split())

    policy = {"kind": "policy", "name": "p", "spec": {"channel": "nobody", "when": "failed", "jobs": terms}}
    silence = json.loads(cluster.rota("silence", "add", *terms, "-o", "json"))
    cluster.ask("DELETE", f"silences/{silence['id']}")
    found = {
        "list": names("job", "list", *terms),
        "pause": names("job", "pause", *terms),
        "paused": names("job", "list", "--filter", "state:paused"),
        "resume": names("job", "resume", *terms),
        "set": names("job", "set", *terms, "timeout=1h"),
        "window": names("window", "add", *terms, "--for", "1h", "--plan"),
        "policy": cluster.ask("POST", "apply", {"items": [policy]}, dry_run=1)["results"][0]["jobs"]["names"],
        "silence": silence["jobs"]["names"],
    }
    # The terms of a filter, as in the console's search box, must all match.
    if sum(not term.startswith("!") for term in terms) < 2:
        found["filter"] = names("job", "list", "--filter", text)
    for name in set(JOBS) - running(cluster):
        cluster.rota("job", "run", name)
    eventually(lambda: running(cluster) == set(JOBS))
    runs = cluster.rota("run", "list", "--state", "running", *(f"--job={term}" for term in terms), "-o", "jsonl")
    found["runs"] = sorted(json.loads(line)["job"] for line in runs.splitlines())
    cluster.rota("kill", *terms, "--yes", "--wait")
    found["kill"] = sorted(set(JOBS) - running(cluster))
    assert found == dict.fromkeys(found, expected)


@pytest.mark.xdist_group("selectors")
def test_a_kill_takes_several_runs(cluster: Cluster) -> None:
    for name in set(JOBS) - running(cluster):
        cluster.rota("job", "run", name)
    eventually(lambda: running(cluster) == set(JOBS))
    (run,) = cluster.all("runs", state="running", job="db-backup")
    cluster.rota("kill", run["id"], "shop/orders", "--yes", "--wait")
    assert running(cluster) == set(JOBS) - {"db-backup", "shop/orders"}


@pytest.mark.xdist_group("selectors")
@pytest.mark.parametrize("term", ["!", "!db-bakcup", "owner:", "!label:"])
def test_a_mistake_selects_nothing(cluster: Cluster, term: str) -> None:
    cluster.rota("job", "pause", term, codes=(1, 2, 3))
    cluster.rota("window", "add", term, "--for", "1h", codes=(3,))
    cluster.rota("silence", "add", term, codes=(3,))
    cluster.rota("job", "pause", "--filter", term, codes=(2, 3))
    assert not list(cluster.all("jobs", filter="state:paused"))


def test_policies_and_silences_act_on_what_they_select() -> None:
    with Cluster() as cluster:
        providers = Providers()
        cluster.add({name: spec | {"shell": "exit 1"} for name, spec in JOBS.items()})
        for number, text in enumerate(TABLE):
            cluster.rota("channel", "add", f"c{number}", "--type", "webhook", "--url", f"{providers.url}/c{number}")
            cluster.rota("policy", "add", f"p{number}", f"channel=c{number}", "when=failed", f"jobs={json.dumps(text.split())}")
            assert TABLE[text].replace(" ", ", ") in cluster.notes
        cluster.rota("policy", "add", "typo", "channel=c0", "when=lost", "jobs=*-bakcup")
        assert "no job matches *-bakcup" in cluster.notes
        cluster.rota("silence", "add", "owner:ada", "!db-*")
        for name in "web1/rotate", *sorted(set(JOBS) - {"web1/rotate"}):
            cluster.rota("job", "run", name, "--wait", codes=(6,))

        def alerted(number: int) -> list[str]:
            return [name for name in JOBS if any(name in call.text for call in providers.calls[f"c{number}"])]

        expected = [[name for name in names.split() if name != "web1/rotate"] for names in TABLE.values()]
        eventually(lambda: [alerted(number) for number in range(len(TABLE))] == expected)
