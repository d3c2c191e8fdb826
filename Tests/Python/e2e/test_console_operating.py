"""Journeys of those who are on call: alerts, repairs, windows, the fleet and logs. Each has a tenant of its own."""

import itertools
import json
import re
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from typing import Any
from urllib.parse import parse_qs

import pytest
from playwright.sync_api import Route, expect

from harness import showcase
from harness.browser import Tab
from harness.cluster import Cluster, eventually
from harness.providers import Providers

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("console")]
TENANTS = (f"team{number}" for number in itertools.count())
TELEPHONE = {"viewport": {"width": 390, "height": 780}, "has_touch": True, "is_mobile": True}


class Tenant:
    """What a journey does and checks behind the console's back."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster = cluster
        self.name = name
        self.ask("PATCH", f"tenants/{name}", {"spec": {}})

    def ask(self, method: str, path: str, body: object = None, **query: object) -> Any:
        return self.cluster.ask(method, path, body, tenant=self.name, **query)

    def add(self, specs: dict[str, Any], kind: str = "job") -> None:
        self.ask("POST", "apply", {"items": [{"kind": kind, "name": name, "spec": spec} for name, spec in specs.items()]})

    def add_chat(self, **policy: object) -> Providers:
        """Adds the channel `chat`, and the policy `all` for it."""
        providers = Providers()
        self.add({"chat": {"type": "slack", "url": f"{providers.url}/chat", "rate": 600}}, "channel")
        self.add({"all": {"when": "failed", "channel": "chat", "group": "0s"} | policy}, "policy")
        return providers

    def start(self, job: str, **parameters: str) -> str:
        return str(self.ask("POST", showcase.job_path(job) + "/runs", {"parameters": parameters}, wait="30s")["run"])

    def finish(self, job: str, **parameters: str) -> str:
        run = self.start(job, **parameters)
        eventually(lambda: self.ask("GET", f"runs/{run}/tree")["over"])
        return run

    def states(self, job: str) -> list[str]:
        return [run["state"] for run in self.ask("GET", "runs", job=job)["items"]]

    def page(self, address: str) -> str:
        return f"{address}{'&' if '?' in address else '?'}tenant={self.name}"


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster(nodes=3) as cluster:
        yield cluster


@pytest.fixture
def team(cluster: Cluster) -> Tenant:
    return Tenant(cluster, next(TENANTS))


def link_in(text: str) -> str:
    (link,) = set(re.findall(r"#/(incident/[\w?=&;%/-]+)", text.replace("\\/", "/")))
    return str(link.replace("&amp;", "&"))


def lose_answer(route: Route) -> None:
    assert route.fetch().ok
    route.fulfill(status=502)


def confirm(tab: Tab, words: str, verb: str) -> None:
    tab.sees(words, "dialog")
    tab.press(verb)
    expect(tab.page.locator("dialog")).to_have_count(0)


def test_paste_the_address_of_a_chat_and_see_the_test_arrive(tab: Tab, team: Tenant) -> None:
    providers = Providers()
    team.add({"report": {"shell": "true"}})
    tab.open(team.page("job/report"))
    tab.press("No one is notified", "link")
    tab.type("Paste a chat webhook URL", f"{providers.url}/chat", "Enter")
    tab.sees("slack accepted the test message", "dialog")
    assert len(providers.calls["chat"]) == 1
    tab.examine("channel-tested")
    tab.press("Close")
    tab.press("slack", "link")
    tab.page.locator("summary", has_text="More").click()
    tab.type("Description", "The night shift", "Enter")
    confirm(tab, "The night shift", "Save")
    tab.sees("slack · The night shift")
    providers.before["chat"] = lambda: 404
    tab.press("Test")
    tab.press("Send")
    tab.sees("slack did not accept the test message", "dialog")
    assert len(providers.calls["chat"]) == 2, "an edit keeps the sealed address"
    tab.open(team.page("job/report"))
    tab.sees("If it fails: slack immediately")


def test_follow_an_alert_on_a_telephone_acknowledge_and_retry(tab: Tab, team: Tenant) -> None:
    providers = team.add_chat(escalate=[{"after": "2h", "to": "boss"}])
    team.add({"load": {"shell": "[ $ROTA_ATTEMPT = 2 ] || { echo the disk is full; exit 3; }"}, "mail": {"after": "load", "shell": "true"}})
    team.finish("load")
    link = link_in(providers.wait("chat")[0].text)
    with Tab(tab.context.browser, team.cluster, **TELEPHONE) as phone:
        phone.open(link)
        phone.sees("the disk is full", ".excerpt")
        phone.sees("1 job downstream did not run")
        phone.sees("chat (boss) in 1 h", ".told")
        phone.examine("incident-telephone")
        phone.tap("Acknowledge")
        phone.sees("escalation stop", "dialog")
        phone.tap("Acknowledge")
        expect(phone.page.locator("dialog")).to_have_count(0)
        phone.sees("Acknowledged by admin")
        expect(phone.page.locator(".told")).not_to_contain_text("boss")
        phone.tap("Log", "link")
        phone.sees("the disk is full", ".lines.wrapped")
        phone.page.go_back()
        phone.tap("Retry")
        phone.sees("Followed by: mail", "dialog")
        phone.tap("Start")
        eventually(lambda: team.states("mail") == ["succeeded"])
        expect(phone.page.locator("dialog")).to_have_count(0)
        phone.open(link)
        phone.sees("This incident is not open", "h1")


def test_approve_on_a_telephone(tab: Tab, team: Tenant) -> None:
    providers = team.add_chat(when="approval")
    team.add({"gate": {"approval": {}, "description": "Ship 4.2.1?"}})
    team.start("gate")
    with Tab(tab.context.browser, team.cluster, **TELEPHONE) as phone:
        phone.open(link_in(providers.wait("chat")[0].text))
        phone.sees("Ship 4.2.1?")
        phone.tap("Approve")
        phone.sees("Ship 4.2.1?", "dialog")
        phone.tap("Approve")
        eventually(lambda: team.states("gate") == ["succeeded"])


def test_find_an_approval_behind_a_refusal_and_see_what_it_is_for(tab: Tab, team: Tenant) -> None:
    team.add({"pay": {"approval": {}, "parameters": {"amount": {}}}})
    team.ask("POST", f"runs/{team.start('pay', amount='9000')}:refuse", {})
    eventually(lambda: team.states("pay") == ["failed"])
    team.start("pay", amount="90")
    eventually(lambda: [len(item["troubles"]) for item in team.ask("GET", "attention")["items"]] == [2])
    tab.open(team.page(""))
    tab.press("Awaiting approval", "link")
    tab.press("Approve")
    confirm(tab, "amount90Reason", "Approve")
    eventually(lambda: team.states("pay") == ["succeeded", "failed"])


def test_edit_a_template_beside_its_preview_and_find_the_message(tab: Tab, team: Tenant) -> None:
    team.add({"brief": {"title": "Old"}}, "template")
    team.add({"first": {"shell": "true"}, "second": {"shell": "exit 1"}})
    team.finish("first")
    providers = team.add_chat(template="brief")
    tab.open(team.page("template/brief"))
    tab.type("Title", "Look at {{job}}")
    tab.sees("Look at first", ".letter")
    team.add({"brief": {"title": "Old", "text": "By a colleague"}}, "template")
    tab.press("Save")
    confirm(tab, "saved a newer version", "Save")
    team.finish("second")
    tab.press("Messages", "link")
    tab.type("Find in messages", "look at")
    tab.press("Look at second", "link")
    tab.sees("By a colleague", ".letter")
    tab.press("Send again")
    tab.expect_refusal(502)
    tab.page.route(re.compile(":resend"), lose_answer, times=1)
    tab.press("Send")
    tab.sees("is not responding", "dialog")
    confirm(tab, "sends a new copy to chat", "Send")
    assert len(team.ask("GET", "messages")["items"]) == 2
    assert ["Look at second" in call.text for call in providers.wait("chat", 2)] == [True, True]


def test_write_a_policy_beside_what_it_would_have_sent(tab: Tab, team: Tenant) -> None:
    team.add({"billing/close": {"shell": "exit 1"}, "stock": {"shell": "true"}})
    team.finish("billing/close")
    team.add_chat(jobs="nothing/*")
    tab.expect_refusal(422)
    tab.open(team.page("policy"))
    tab.type("Name", "billing")
    tab.type("Channel", "chat")
    expect(tab.page.locator("#words-channel option")).to_have_text(["chat"])
    tab.type("Jobs", "billing/*")
    tab.press("Add")
    tab.page.locator("[name='escalate.0.to']").fill("boss")
    tab.press("Channels", "link")
    tab.sees("Channels", "h1")
    tab.page.go_back()
    tab.sees("notify chat; 15 min later, chat (boss)")
    tab.sees("chat would have received 1 message")
    tab.sees("No failure alerts for stock")
    tab.press("Save")
    tab.sees("Only billing/*", "table")
    assert "boss" in json.dumps(team.ask("GET", "policies/billing")["spec"]["escalate"])


def test_acknowledge_failures_with_one_cause_together(tab: Tab, team: Tenant) -> None:
    providers = team.add_chat()
    team.add({name: {"shell": "echo no route to db; exit 1"} for name in "ab"} | {"c": {"shell": "exit 1"}})
    for count, name in enumerate("abc", 1):
        team.finish(name)
        providers.wait("chat", count)
    tab.open(team.page(""))
    tab.sees("2 jobs failed with the same last log line", ".troubles li")
    tab.press("Acknowledge all")
    confirm(tab, "a, b", "Acknowledge")
    expect(tab.page.locator(".troubles > li").nth(1)).to_have_attribute("data-taken", "true")
    assert {item["subject"] for item in team.ask("GET", "incidents")["items"] if item["silence"]} == {"a", "b"}


def test_repair_a_chain_from_its_middle(tab: Tab, team: Tenant) -> None:
    team.add({
        "etl/extract": {"shell": "true"},
        "etl/load": {"after": "etl/extract", "shards": 3, "shell": "case $ROTA_ATTEMPT$ROTA_SHARD in 12/*) echo bad row; exit 1;; esac"},
        "etl/audit": {"after": "etl/extract", "shell": "true"},
        "etl/report": {"after": "etl/load", "shell": "true"},
    })
    team.finish("etl/extract")
    tab.open(team.page("jobs?filter=load"))
    expect(tab.page.locator(".bars .mark")).to_have_class(["mark bad"])
    tab.open(team.page("runs?job=etl/load"))
    expect(tab.page.locator("tbody tr")).to_have_count(1)
    tab.press("1 of 3 shards failed", "link")
    expect(tab.page.locator(".squares a")).to_have_count(3)
    tab.open(team.page("job/etl/extract"))
    tab.press("Open the chain", "link")
    tab.press(re.compile("^load 1 of 3 shards failed"))
    tab.sees("bad row", ".excerpt")
    tab.press("Retry from here")
    expect(tab.page.locator("[data-planned] b")).to_have_text(["load", "report"])
    tab.examine("chain-repair")
    tab.press("Start")
    tab.sees("reportSucceeded", ".chain")
    assert [len(team.states(f"etl/{job}")) for job in ("extract", "load", "audit", "report")] == [1, 4, 1, 1]


def test_go_on_with_a_chain_once_its_job_is_resumed(tab: Tab, team: Tenant) -> None:
    team.add({"a": {"shell": "true"}, "b": {"after": "a", "shell": "true"}, "c": {"after": "b", "shell": "true"}})
    team.ask("POST", "jobs/b:pause", {})
    team.finish("a")
    tab.open(team.page("chain/b"))
    tab.press("Continue from here")
    confirm(tab, "b is still paused", "Close")
    team.ask("POST", "jobs/b:resume", {})
    tab.press("Continue from here")
    confirm(tab, "Followed by: c", "Start")
    eventually(lambda: team.states("c") == ["succeeded"])


def test_plan_a_window_and_see_the_starts_that_it_takes_out(tab: Tab, team: Tenant) -> None:
    def planned() -> list[str]:
        return [job["name"] for job in team.ask("GET", "jobs")["items"] if job["status"].get("planned_pauses")]

    day = (datetime.now(timezone.utc) + timedelta(days=3)).date()
    due = {"shell": "true", "schedule": f"0 5,7,12 {day.day} * *"}
    team.add({"db/dump": due, "db/copy": {"after": "db/dump", "shell": "true"}, "web": due, "web2": due})
    agenda = team.page(f"schedule?from={day}T00:00:00Z&to={day + timedelta(days=1)}T00:00:00Z")
    tab.open(agenda)
    expect(tab.page.locator(".start")).to_have_count(9)
    quarters = tab.page.locator(".load i")
    quarters.nth(5 * 4).drag_to(quarters.nth(12 * 4 - 1))
    tab.expect_refusal(404)
    tab.type("Jobs", "db/cop")
    tab.sees("No job matches db/cop")
    tab.type("Jobs", "db/copy")
    tab.sees("db/dump keeps running, but its chain will stop at db/copy")
    tab.type("Jobs", "db/*, web")
    assert parse_qs(tab.page.url.split("?")[1])["until"] == [f"{day}T12:00:00.000Z"]
    tab.sees("Affected runs: 4")
    tab.sees("then db/copy")
    tab.type("Reason", "upgrade")
    tab.press(re.compile("^Also silence"), "checkbox")
    tab.press("Catch up afterwards")
    tab.sees("caught up with its original scheduled time")
    assert not planned()
    tab.press("Save")
    tab.sees("Paused and silenced: db/*, web · Catch up afterwards")
    tab.open(team.page("edit/web"))
    expect(tab.page.locator(".starts .chip")).to_have_text(["Paused"] * 2)
    tab.open(team.page("jobs"))
    tab.press("Select web", "checkbox")
    tab.press("Delete")
    confirm(tab, "Delete web", "Delete")
    tab.press("Undo")
    tab.sees("Undone for 1 job")
    assert planned() == ["db/copy", "db/dump", "web"]
    tab.open(agenda)
    expect(tab.page.locator(".start")).to_have_count(5)
    tab.examine("schedule-window")
    tab.type("Filter", "dump")
    expect(tab.page.locator(".start")).to_have_count(1)
    tab.press("Remove")
    confirm(tab, "will also end", "Remove")
    assert not planned() and not team.ask("GET", "silences")["items"]


def test_start_a_worker_by_the_given_lines_and_drain_it(tab: Tab, team: Tenant) -> None:
    tab.open(team.page("workers"))
    tab.press("New worker")
    tab.type("Application", "shop", "Enter")
    settings = dict(re.findall(r"export (\w+)=(.*)", tab.page.locator("dialog pre").inner_text()))
    tab.press("Close")
    team.add({"mail": {"worker": {"app": "shop", "handler": "send-mail"}}})
    with showcase.worker(settings):
        tab.sees("send-mail")
        tab.sees("0 of 4")
        tab.press("Drain")
        confirm(tab, "will stop accepting runs", "Drain")
        tab.sees("Draining")
        team.ask("POST", "jobs/mail/runs")
        eventually(lambda: any("worker" in start["waits"] for start in team.ask("GET", "triggers")["items"]))
        tab.press("Undrain")
        eventually(lambda: "succeeded" in team.states("mail"))
        tab.press("Pause the app")
        confirm(tab, "All jobs of this app", "Pause")
        assert team.ask("GET", "jobs/mail")["status"]["paused"]
        tab.press("Resume")
        confirm(tab, "The app will be resumed", "Resume")
        tab.sees("Pause the app")


def test_see_who_waits_for_a_pool_and_raise_its_limit(tab: Tab, team: Tenant) -> None:
    team.add({"db": {"limit": 0}}, "pool")
    team.add({name: {"pool": "db", "priority": priority, "shell": "sleep 600"} for priority, name in enumerate(["low", "high"])})
    for name in "low", "high":
        team.ask("POST", f"jobs/{name}/runs")
    tab.open(team.page("pool/db"))
    expect(tab.page.locator("tbody .name")).to_have_text(["high", "low"])
    tab.type("Concurrent runs", "2", "Enter")
    confirm(tab, "limit", "Save")
    tab.sees("2 of 2")
    tab.open(team.page("runs"))
    tab.press("Select this page", "checkbox")
    tab.press("Kill 2 runs")
    confirm(tab, "high", "Kill 2 runs")
    eventually(lambda: team.states("low") + team.states("high") == ["killed"] * 2)


def test_backfill_a_week_and_find_a_word_in_its_logs(tab: Tab, team: Tenant) -> None:
    today = datetime.now(timezone.utc).date()
    recent, old = (today - timedelta(days=days) for days in (5, 9))
    shell = f"case $ROTA_SCHEDULED_AT in {recent}*|{old}*) echo Deadlock on $ROTA_SCHEDULED_AT;; *) echo fine;; esac"
    team.add({"sync": {"schedule": f"0 12 {','.join(str((today - timedelta(days)).day) for days in (3, 5, 9))} * *", "shell": shell}})
    tab.open(team.page("job/sync"))
    tab.choose("Backfill")
    tab.page.get_by_label("Start time").fill(f"{old}T00:00")
    tab.press("Show what will run")
    confirm(tab, "3 of 3 scheduled times will run", "Start")
    tab.sees("3 of 3 succeeded")
    tab.press("Runs", "link")
    tab.type("Find in the logs", "deadlock")
    tab.sees("Found in 2 of 3 runs. Searched all runs")
    tab.page.get_by_label("Due").select_option("7")
    tab.sees("Found in 1 of 2 runs")
    tab.press(re.compile(f"^Deadlock on {recent}"), "link")
    tab.sees(f"Deadlock on {recent}", ".log [aria-current]")


def test_leave_a_tenant_while_a_plan_is_on_its_way(tab: Tab, team: Tenant) -> None:
    team.add({"sync": {"schedule": "@yearly", "shell": "true"}})
    team.cluster.add({f"dw/{number}": {"shell": "true"} for number in range(5)})
    held: list[Route] = []
    tab.page.route(re.compile(":backfill"), lambda route: held.append(route))
    tab.open(team.page("job/sync"))
    tab.choose("Backfill")
    tab.press("Show what will run")
    tab.open("jobs")
    eventually(lambda: tab.page.title() and held)
    with tab.page.expect_request_finished(lambda request: ":backfill" in request.url):
        held[0].continue_()
    tab.type("Filter", "name:dw/")
    tab.sees(re.compile("^5 jobs"), "main [role=status]")
    expect(tab.page.locator("dialog")).to_have_count(0)


def test_find_a_run_by_its_id_and_see_what_differs(tab: Tab, team: Tenant) -> None:
    shell = "echo began as $$; [ $region = eu ] || { echo '<b>no such region</b>'; exit 1; }"
    team.add({"load": {"shell": shell, "parameters": {"region": {}}}, "mail": {"after": "load", "shell": "true"}})
    team.finish("load", region="eu")
    run = team.finish("load", region="mars")
    tab.open(team.page("jobs"))
    tab.page.keyboard.press("Control+k")
    tab.type("Find", run, "Enter")
    tab.sees("Parameter regioneu → mars")
    expect(tab.page.locator(".excerpt a")).to_have_text(["<b>no such region</b>"])
    for address in (team.page("why/load"), team.page("incident/closed") + f"&run={run}"):
        tab.open(address)
        tab.sees("Parameter regioneu → mars")
    tab.open(team.page("runs"))
    tab.press("Select this page", "checkbox")
    tab.press("Retry 1 run")
    confirm(tab, "Followed by: mail", "Retry 1 run")
    eventually(lambda: team.states("load") == ["failed", "failed", "succeeded"])


def test_find_the_longest_run(tab: Tab, team: Tenant) -> None:
    team.add({"slow": {"approval": {}}, "quick": {"shell": "true"}})
    slow = team.start("slow")
    team.finish("quick")
    refusal = team.ask("POST", f"runs/{slow}:refuse", {"reason": "too late"})
    assert refusal["reason_coded"]["code"] == "refused-for"
    tab.open(team.page("runs"))
    expect(tab.page.locator("tbody .name")).to_have_text(["quick", "slow"])
    tab.page.get_by_label("Order").select_option("longest")
    expect(tab.page.locator("tbody .name")).to_have_text(["slow", "quick"])


def test_replace_a_secret_retry_a_timer_and_cancel_another(tab: Tab, team: Tenant) -> None:
    tab.open(team.page("secrets"))
    tab.press("New secret")
    tab.type("Name", "key")
    tab.type("Value", "the old one")
    confirm(tab, "The value cannot be viewed", "Save")
    team.add({"call": {"timers": {}, "secrets": {"KEY": "secret:key"}, "shell": "[ \"$KEY\" = 'two\nlines' ]"}})
    team.ask("POST", "jobs/call/timers:batch", {"items": [{"key": "now", "in": "0s"}, {"key": "a/b?", "in": "1d"}]})
    eventually(lambda: team.ask("GET", "jobs/call/timers/now")["state"] == "failed")
    eventually(lambda: team.ask("GET", "attention", job="call")["items"])
    tab.open(team.page("jobs"))
    expect(tab.page.locator("tr", has_text="call").get_by_role("img", name="Needs attention")).to_be_visible()
    tab.open(team.page("secrets"))
    tab.press("Replace")
    tab.type("Value", "two\nlines")
    confirm(tab, "Replace key", "Save")
    tab.open(team.page(""))
    tab.press("Timers", "link")
    tab.press("Retry")
    confirm(tab, "now", "Retry")
    tab.sees("Done 1")
    tab.press("Cancel")
    confirm(tab, "a/b?", "Cancel timer")
    tab.sees("Timer cancelled. It will not start")
    assert team.ask("GET", "jobs/call/timers")["counts"].items() >= {"done": 1, "cancelled": 1}.items()


def test_retry_a_refused_delivery_and_run_it_again(tab: Tab, team: Tenant) -> None:
    team.ask("POST", "apply", {"items": [{"kind": "secret", "name": "word", "spec": {"value": "the right one"}}]})
    hook = {"verify": "token", "secret": "word", "duplicates": "keep"}
    team.add({"build": {"shell": "true", "hook": hook | {"only": {"/ref": "main"}}}})

    def deliver(key: str) -> int:
        headers = {"Authorization": "Bearer the right one", "Idempotency-Key": key}
        return team.cluster.session.post(f"{team.cluster.url}/hooks/{team.name}/build", "no JSON", headers=headers).status_code

    assert deliver("first") == 415
    team.add({"build": {"shell": "true", "hook": hook}})
    assert deliver("second") == 202
    tab.open(team.page("job/build"))
    tab.press("Deliveries", "link")
    tab.sees("The body is not valid JSON")
    tab.press("Retry")
    confirm(tab, "first", "Start now")
    eventually(lambda: team.ask("GET", "jobs/build/timers")["counts"]["done"] == 2)
    tab.press("Run again")
    confirm(tab, "second", "Start now")
    eventually(lambda: len(team.ask("GET", "jobs/build/timers/second")["runs"]) == 2)


def test_copy_a_job_with_the_names_that_are_offered(tab: Tab, team: Tenant) -> None:
    team.add({"db-key": {"value": "correct horse"}}, "secret")
    team.add({name: {"shell": "true"} for name in ("extract", "rates")})
    tab.expect_refusal(422)
    tab.open(team.page("job/rates"))
    tab.choose("Copy", "link")
    tab.type("Name", "load")
    tab.type("Schedule", "now and then")
    tab.sees("is not understood")
    tab.page.locator("[name=schedule]").fill("")
    for title in "Dependencies", "Nodes and secrets":
        tab.page.locator("summary", has_text=title).click()
    tab.type("After", "rates, ex")
    expect(tab.page.locator("#words-after option")).to_have_text(["rates, extract"])
    tab.type("After", "extract")
    tab.press("+ db-key")
    tab.examine("editor-offers")
    tab.press("Save")
    tab.sees("History")
    assert team.ask("GET", "jobs/load")["spec"] == {"shell": "true", "after": "extract", "secrets": {"DB_KEY": "secret:db-key"}}
