"""A job's page tells by itself what is wrong with the job, and the overview stays calm with many such jobs."""

import os
import re
import signal
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from harness import broken_jobs, showcase
from harness.browser import Tab
from harness.cluster import Cluster, eventually
from harness.providers import Providers

pytestmark = [pytest.mark.xdist_group("job-page")]
# What each page has to show without a click, and where.
CAUSES = {
    "ops/reindex": {".history": "Skipped.*overlap", ".troubles": "did not start.*still running.*overlap=forbid"},
    "ops/train": {".troubles": "gpu=yes", ".history": "Waiting.*gpu=yes"},
    "ops/export": {".troubles": "unknown format xlsx.*Retry", ".history": "exit code 2.*Edited.*admin.*xlsx.*Succeeded", ".keyword": "if"},
    "ops/thumbnails": {".history": "on n2.*convert: not found", "main": "Changes since.*n1 → n2"},
    "ops/load": {".banner": "ops/load, which is running", ".history li": "Waiting.*ops/load, which is running"},
    "ops/publish": {
        ".banner": "ops/load, which is running",
        ".history li": "Waiting.*ops/load, which is running",
        ".chain": "load.*Running.*publish",
    },
    "ops/remind": {".troubles": "the mail server is down", "main": "Failed timers.*cart-1.*Retry"},
}


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster(nodes=2) as cluster:
        broken_jobs.add(cluster)
        yield cluster


def test_each_page_tells_the_cause(tab: Tab) -> None:
    for job, places in CAUSES.items():
        tab.open(f"job/{job}")
        for place, words in places.items():
            expect(tab.page.locator(place).first).to_contain_text(re.compile(words, re.S), use_inner_text=True)
        tab.examine(job.replace("/", "-"))


def test_a_link_leads_to_its_scheduled_time(tab: Tab, cluster: Cluster) -> None:
    (success,) = cluster.all("runs", job="ops/export", state="succeeded")
    tab.open(f"job/ops/export?at={success['instant']}")
    tab.sees("Succeeded", ".history [aria-current]")
    tab.press("Show the newest", "link")
    tab.sees("Failed", ".history li")
    skip = eventually(lambda: [entry for entry in cluster.all("jobs/ops%2Freindex/history") if entry.get("outcome") == "skipped"])[0]
    tab.open(f"incident/closed?job=ops/reindex&at={skip['at']}")
    tab.sees(re.compile("Skipped.*overlap"), ".history [aria-current]")


def test_the_verdict_shows_how_the_run_ended(tab: Tab, cluster: Cluster) -> None:
    for state, count in ("failed", 1), ("succeeded", 0):
        run, *_ = cluster.all("runs", job="ops/export", state=state)
        tab.open(f"why/ops/export?at={run['instant']}")
        tab.sees("Started", ".verdict")
        expect(tab.page.locator(".verdict", has_text="Failed")).to_have_count(count)
        expect(tab.page.locator(".verdict .icon.bad")).to_have_count(count)


def test_a_follower_shows_the_problem_of_the_job_that_it_waits_for(tab: Tab, cluster: Cluster) -> None:
    price = {"shell": "true", "after": "fin/ledger", "where": {"tags": {"licence": "yes"}}}
    first = {"schedule": "@every 1s", "shell": "true"}
    cluster.add({"fin/ledger": first, "fin/price": price, "fin/report": {"shell": "true", "after": "fin/price"}})
    tab.open("job/fin/report")
    tab.sees("chain is waiting for fin/price", ".banner")
    tab.sees(re.compile("fin/price.*no node can run it", re.S), ".troubles")
    eventually(lambda: cluster.ask("GET", "triggers", job="fin/price")["items"][1:])
    cluster.rota("job", "pause", "fin/ledger")
    eventually(lambda: cluster.ask("GET", "jobs/fin%2Freport/history")["items"][0].get("outcome") == "skipped")
    tab.page.reload()
    tab.sees("chain is waiting for fin/price", ".banner")
    tab.open("job/fin/price")
    tab.press("Cancel all")
    tab.press("Cancel starts")
    tab.sees("its start was cancelled", ".history")
    expect(tab.page.locator("main")).to_be_focused()
    cluster.ask("POST", "jobs/fin%2Freport:rename", {"name": "fin/summary"})
    tab.expect_refusal(404)
    tab.open("job/fin/report")
    tab.sees("fin/summary", "h1")


def test_the_first_job_draws_its_chain_at_the_time_that_is_stuck(tab: Tab) -> None:
    tab.open("job/ops/fetch")
    tab.sees("ops/load, which is running", ".banner")
    tab.sees(re.compile("load.*Running", re.S), ".chain")


def test_failed_timers_are_retried_together(tab: Tab, cluster: Cluster) -> None:
    def runs() -> set[str]:
        return {timer.get("run") for timer in cluster.all("jobs/ops%2Fremind/timers", state="failed")}

    before = runs()
    tab.open("job/ops/remind")
    tab.press("Retry these 3")
    tab.press("Retry")
    eventually(lambda: len(runs() - before) == 3)


def test_the_overview_keeps_its_timeline_on_the_screen(tab: Tab, cluster: Cluster) -> None:
    failing = {f"many/{word}": {"shell": f"echo no {word}; exit 1"} for word in "disk route table host user key file port".split()}
    unplaced = {f"unplaced/{number}": broken_jobs.JOBS["ops/train"] | {"where": {"tags": {"tpu": "yes"}}} for number in range(11)}
    cluster.add(failing | unplaced | {"ops/tune": broken_jobs.JOBS["ops/train"]})
    for job in failing:
        showcase.finish(cluster, job)
    tab.page.reload()
    for job in *failing, *unplaced, "ops/export", "ops/train", "ops/tune", "ops/remind":
        tab.sees(job, ".timeline")
    expect(tab.page.locator(".lane").first).to_be_in_viewport()
    row = tab.page.locator(".troubles > li", has_text="many/disk")
    expect(row.locator(".button:visible, button:visible")).to_have_text(["Log", "⋯"])
    tab.page.get_by_role("button", name="Show all").click()
    tab.sees(re.compile("2 problems have the same cause.*ops/train, ops/tune"), ".troubles")
    tab.choose("Acknowledge", within=row)
    tab.press("Acknowledge")
    expect(row).to_contain_text("Acknowledged by admin")


def test_the_list_groups_jobs_and_a_failed_step_comes_first(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"chain/first": {"shell": "true"}, "chain/second": {"after": "chain/first", "shell": "echo broken; exit 5"}})
    showcase.finish_chain(cluster, "chain/first")
    tab.open("jobs")
    tab.press("Select group chain", "checkbox")
    tab.sees("2 selected")
    tab.page.locator("tr", has_text="chain/first").locator("a time").first.click()
    tab.sees("This chain failed at chain/second", ".banner")
    tab.sees("Trace ID", "main > :last-child")
    tab.open("chain/chain/first")
    tab.sees("second", ".box[data-failed][aria-current]")
    tab.sees("broken", ".excerpt")


def test_a_channel_shows_its_error_where_it_is_named(tab: Tab, cluster: Cluster) -> None:
    providers = Providers()
    providers.before["chat"] = lambda: 404
    policy = {"kind": "policy", "name": "all", "spec": {"when": "failed", "jobs": "unheard", "channel": "chat", "group": "0s"}}
    cluster.ask("POST", "apply", {"items": [providers.channel("slack", "chat"), policy, {"name": "unheard", "spec": {"shell": "false"}}]})
    showcase.finish(cluster, "unheard")
    eventually(lambda: any(item.get("channel") for item in cluster.ask("GET", "attention")["items"]))
    for address in "job/unheard", "policies", "policy/all", "channels", "alerts":
        tab.open(address)
        tab.sees("404", "small.bad")


def test_alerts_about_jobs_without_a_node(tab: Tab, cluster: Cluster) -> None:
    """This test comes last, because it kills a node."""
    providers = Providers()
    policy = {"kind": "policy", "name": "nodes", "spec": {"when": ["no-node", "node-down"], "channel": "oncall", "group": "0s"}}
    cluster.ask("POST", "apply", {"items": [providers.channel("slack", "oncall"), policy]})
    step = {"after": "begin", "shell": "true", "where": {"tags": {"gpu": "yes"}}}
    cluster.add({"begin": {"shell": "true"}, "step": step, "pinned": {"schedule": "@every 1s", "shell": "true", "route": "node=n2"}})
    showcase.finish(cluster, "begin")
    (run,) = cluster.all("runs", job="begin")
    os.kill(cluster.pid_of("n2"), signal.SIGKILL)

    def alerts(job: str) -> list[str]:
        notices = [notice for item in cluster.ask("GET", "attention", job=job)["items"] for notice in item.get("notices", [])]
        return [str(cluster.ask("GET", f"messages/{notice['message']}")) for notice in notices if "message" in notice]

    assert f"&at={run['instant']}" in eventually(lambda: alerts("step"))[0]
    eventually(lambda: any("or wait if no other may run them" in alert for alert in alerts("pinned")))
    tab.open("job/pinned")
    tab.sees("oncall", ".told")
