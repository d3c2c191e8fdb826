"""What people come to the console for, by keyboard alone. Each journey gets a tab at the overview."""

import json
import re
import subprocess
from datetime import date, timedelta

import pytest
from playwright.sync_api import Browser, expect

from harness.browser import Tab
from harness.cluster import ROOT, Cluster, eventually, free_port, is_listening
from harness.providers import Providers
from harness.showcase import finish, job_path

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("console")]


@pytest.fixture
def cluster(shop: Cluster) -> Cluster:
    return shop


def spec_of(cluster, name):
    return cluster.ask("GET", job_path(name))["spec"]


def test_why_did_it_fail_and_start_it_again(tab: Tab, cluster: Cluster) -> None:
    tab.press("Log", "link", tab.page.locator(".troubles li", has_text="close-day"))
    tab.sees("Failed with exit code 3", "h1")
    tab.sees("error:", ".log .ansi1")
    tab.press(re.compile("Reading the ledgers"))
    expect(tab.page.locator(".log")).not_to_contain_text("lisbon")
    failed = tab.page.url
    tab.press("Start again")
    expect(tab.page).not_to_have_url(failed)
    tab.sees("admin (manual)")


def test_from_a_sentence_to_the_first_run(tab: Tab, cluster: Cluster) -> None:
    tab.press("Jobs", "link")
    tab.press("New job", "link")
    tab.type("Name", "greet")
    tab.type("Command", "echo hello $((6 * 7))")
    tab.type("Schedule", "every day at 2:30am")
    tab.press("Use my time zone, Europe/Berlin")
    expect(tab.page.locator("[name=time_zone]:focus")).to_have_value("Europe/Berlin")
    tab.sees("clocks in Europe/Berlin go forward")
    tab.sees("Starts in the same minute as")
    tab.press("Try it once")
    tab.sees("hello 42", ".log")
    tab.examine("editor-tried")
    assert not cluster.ask("GET", "jobs", q="unsaved")["items"]
    tab.page.reload()
    tab.type("Schedule", "every 2 seconds", "Enter")
    tab.sees("Succeeded in")
    assert spec_of(cluster, "greet")["schedule"] == "*/2 * * * * *"
    run = cluster.ask("GET", "runs", job="greet")["items"][0]["id"]
    # The page may ask for the old name once more.
    tab.expect_refusal(404)
    tab.choose("Rename")
    tab.type("New name", "salute", "Enter")
    tab.sees("greet → salute", "dialog")
    tab.examine("job-rename")
    tab.press("Rename")
    tab.sees("salute", "h1")
    tab.sees("name: greet → salute")
    assert cluster.ask("GET", f"runs/{run}")["job"] == "salute"
    cluster.ask("DELETE", "jobs/salute")


def test_a_nightly_job_with_an_alert_from_the_first_screen(tab: Tab, cluster: Cluster) -> None:
    tab.open("edit")
    tab.type("Name", "nightly-export")
    tab.type("Command", "exit 1")
    tab.type("Schedule", "every day at 3am")
    tab.expect_refusal(422)
    tab.type("Timeout", "soon")
    expect(tab.page.locator("label:has([name=timeout]) .fault")).to_be_visible()
    expect(tab.page.locator("form .refusal")).to_have_count(0)
    tab.type("Timeout", "20m")
    tab.type("Retries", "2")
    tab.type("Failed runs before an alert", "2")
    tab.page.get_by_label("If the previous run is still active").select_option(label="Wait for it to end")
    tab.page.locator("[name=task]").select_option("script")
    expect(tab.page.locator("[name='shell.command']")).to_have_count(0)
    tab.page.locator("[name=task]").select_option("command")
    expect(tab.page.locator("details[open], .fault")).to_have_count(0)
    tab.examine("editor-nightly")
    tab.press("Save")
    tab.sees("Not run yet")
    expected = {"shell": "exit 1", "timeout": "20m", "retries": 2, "alerts": {"after": 2}, "overlap": "queue"}
    assert spec_of(cluster, "nightly-export") == expected | {"schedule": "0 3 * * *"}
    tab.page.close()
    cluster.ask("DELETE", "jobs/nightly-export")


def test_choose_who_is_alerted_where_no_policy_does(browser: Browser) -> None:
    with Cluster() as cluster, Tab(browser, cluster) as tab:
        providers = Providers()
        cluster.rota("channel", "add", "ops", "--type", "webhook", "--url", f"{providers.url}/ops")
        tab.open("edit")
        tab.type("Name", "export")
        tab.type("Command", "exit 1")
        tab.type("Failed runs before an alert", "2")
        tab.page.get_by_label("Who is alerted").select_option("ops")
        tab.press("Save")
        tab.sees("on 2 or more failures in a row")
        for _ in range(2):
            cluster.rota("job", "run", "export", "--wait", codes=(6,))
        eventually(lambda: providers.calls["ops"])


def test_edit_yaml_while_somebody_else_is_faster(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"shared": {"shell": "true", "owner": "ada"}})
    tab.open("edit/shared")
    tab.press("YAML")
    tab.expect_refusal(422)
    tab.type("YAML", "spec: {shell: 'true', timeuot: 1m}")
    tab.sees("timeout", ".refusal")
    tab.examine("editor-wrong")
    tab.type("YAML", "spec: {shell: echo mine, owner: li, timeout: 1m}")
    tab.press("Form")
    expect(tab.page.locator("[name='shell.command']")).to_have_value("echo mine")
    # The page learns of the other edit from the feed, or from this refusal if that is faster.
    tab.expect_refusal(412)
    cluster.add({"shared": {"shell": "true", "owner": "bo", "retries": 2}})
    tab.press("Save")
    tab.press("Mine: li", "radio")
    tab.page.keyboard.press("ArrowDown")
    tab.examine("editor-merge")
    tab.press("Merge")
    tab.sees("echo mine", "dialog")
    tab.press("Save")
    tab.sees("History")
    assert spec_of(cluster, "shared") == {"shell": "echo mine", "owner": "bo", "timeout": "1m", "retries": 2}


def test_change_one_field_and_leave_the_others(tab: Tab, cluster: Cluster) -> None:
    shell = {"command": "cat\r\n\n\techo 'a' \n", "input": " \n", "environment": {"TEXT": "one\ntwo ", "V": "2.0"}}
    shell["files"] = {"conf/a.ini": "\n\ta = 1 \n\n", "dos.txt": "a\r\nb", "empty": ""}
    cluster.add({"odd": {"shell": shell, "labels": ["a,b"], "retries": 2, "parameters": {"day": {"default": "1"}}}})
    before = spec_of(cluster, "odd")
    tab.open("edit/odd")
    tab.page.locator("summary", has_text="Dependencies").click()
    tab.press("Add", within=tab.page.get_by_role("group", name="Parameters", exact=True))
    tab.type("Name", "region", "Enter")
    tab.page.locator("[name='parameters.region.default']").fill("eu")
    tab.examine("editor-entries")
    tab.press("Save")
    tab.sees("parameters.region.default", "dialog")
    tab.press("Save")
    tab.sees("History")
    before["parameters"]["region"] = before["parameters"]["day"] | {"default": "eu"}
    assert spec_of(cluster, "odd") == before


def test_give_a_ping_its_uuid_and_mind_a_warning(tab: Tab, cluster: Cluster) -> None:
    tab.press("Jobs", "link")
    tab.press("New job", "link")
    tab.type("Name", "beat")
    tab.page.locator("[name=task]").select_option("ping")
    tab.press("Save")
    tab.sees("Not run yet")
    tab.sees(spec_of(cluster, "beat")["ping"]["uuid"])
    http = {"url": "http://127.0.0.1:9/", "body": '{"note": "{{parameters.note}}"}'}
    cluster.add({"pay": {"http": http, "parameters": {"note": {}}}})
    for page in "job/pay", "edit/pay":
        tab.open(page)
        tab.sees("write {{json.parameters.note}}", ".banner")
    tab.press("YAML")
    tab.type("YAML", json.dumps({"spec": {"http": http, "parameters": {"note": {}}}}).replace("note", "memo"))
    tab.sees("write {{json.parameters.memo}}", ".banner")
    tab.press("Cancel")
    tab.sees("Not run yet")
    tab.page.close()
    for name in "beat", "pay":
        cluster.ask("DELETE", f"jobs/{name}")


def test_move_in_a_crontab(tab: Tab, cluster: Cluster) -> None:
    tab.open("jobs")
    tab.press("Import a crontab", "link")
    tab.type("Paste", "MAILTO=ops\n30 2 1 1 * /opt/rotate.sh\n@reboot /opt/warm\n0 6 1 1 * echo '<img src=x>'\n")
    tab.type("Name prefix", "web1/")
    tab.sees("web1/opt-rotate")
    tab.sees("Lines skipped: 1")
    tab.sees("02:30", ".starts")
    tab.examine("import-plan")
    tab.press("Import 2 jobs")
    tab.sees("Imported 2 jobs")
    assert spec_of(cluster, "web1/opt-rotate")["time_zone"] == "Europe/Berlin"


def test_change_many_and_undo(tab: Tab, cluster: Cluster) -> None:
    def count(terms):
        return cluster.ask("GET", "jobs", filter=f"many/ {terms}")["total"]

    cluster.add({f"many/{n:02}": {"shell": "true"} for n in range(55)})
    tab.open("jobs")
    tab.type("Filter", "many/5")
    tab.sees(re.compile("^5 jobs"), "main [role=status]")
    expect(tab.page.locator("tbody tr:not(.group)")).to_have_count(5)
    tab.press("Select this page", "checkbox")
    tab.examine("jobs-selected")
    changes = ("Pause", "Reason", "disk", "state:paused"), ("Label", "Add", "x", "label:x"), ("Move", "Nodes", "n2", "node:n2")
    for verb, label, text, term in changes:
        tab.press(verb)
        tab.type(label, text, "Enter")
        tab.sees(re.compile("(Paused|Changed) 5 jobs"), ".notices")
        assert count(term) == 5
        tab.press("Undo")
        tab.sees("Undone for 5 jobs")
        assert count(term) == 0
    tab.press("Pause")
    for name, days in ("from", 3), ("until", 5):
        tab.page.locator(f"dialog [name={name}]").fill(f"{date.today() + timedelta(days)}T09:00")
    tab.type("Reason", "weekend", "Enter")
    tab.sees("Planned a pause of 5 jobs", ".notices")
    assert count("state:paused") == 0
    tab.press("Undo")
    tab.sees("Undone for 5 jobs")
    tab.type("Filter", "many/")
    tab.page.get_by_text("Next page").press("Enter")
    expect(tab.page.locator("tbody tr:not(.group)")).to_have_count(5)
    tab.press("Select all 55")
    tab.sees("55 selected")
    tab.press("Delete")
    tab.press("Delete")
    tab.sees("Deleted 55 jobs")
    assert count("") == 0
    tab.page.keyboard.press("Control+z")
    tab.sees("Undone for 55 jobs")
    assert count("") == 55


def test_resume_many_and_leave_a_legal_hold(tab: Tab, cluster: Cluster) -> None:
    def reasons() -> list[str | None]:
        return [(job["status"]["paused"] or {}).get("reason") for job in cluster.all("jobs", filter="name:held/")]

    cluster.add({f"held/{name}": {"shell": "true"} for name in "abc"})
    cluster.ask("POST", "jobs/held%2Fa:pause", {"reason": "legal hold"})
    for name in "ab":
        cluster.ask("POST", f"jobs/held%2F{name}:pause", {"reason": "disk"})
    cluster.ask("POST", "jobs/held%2Fc:pause", {})
    before = reasons()
    tab.open("jobs")
    tab.type("Filter", "name:held/")
    tab.sees(re.compile("^3 jobs"), "main [role=status]")
    tab.press("Select this page", "checkbox")
    tab.press("Resume")
    tab.press(re.compile("^disk"), "checkbox")
    tab.press(re.compile("^No reason"), "checkbox")
    tab.examine("jobs-resume")
    tab.press("Resume")
    tab.sees("Ended pauses of 3 jobs", ".notices")
    assert reasons() == ["legal hold", None, None]
    tab.press("Undo")
    tab.sees("Undone for 3 jobs")
    assert reasons() == before


def test_see_what_is_selected_behind_another_filter(tab: Tab, cluster: Cluster) -> None:
    cluster.add({f"{group}/{n}": {"shell": "true"} for group in ("hidden", "shown") for n in range(2)})
    cluster.ask("POST", "jobs/shown%2F1:pause", {})
    tab.open("jobs")
    tab.type("Filter", "name:hidden/")
    tab.sees(re.compile("^2 jobs"), "main [role=status]")
    tab.press("Select this page", "checkbox")
    tab.type("Filter", "name:shown/")
    tab.sees("2 of them are not on this page", ".selection")
    tab.press("Paused")
    expect(tab.page.get_by_role("searchbox", name="Filter")).to_have_value("name:shown/ state:paused")
    tab.sees(re.compile("^1 job"), "main [role=status]")
    tab.press("Delete")
    tab.sees("hidden/0, hidden/1", "dialog")


def test_start_with_parameters_of_each_type(tab: Tab, cluster: Cluster) -> None:
    parameters = {
        "region": {"choices": ["eu", "cn"], "description": "Where to load"},
        "days": {"type": "integer", "min": 1, "max": 40, "default": 7},
        "full": {"type": "boolean", "default": False},
        "day": {"type": "date"},
    }
    cluster.add({"typed": {"shell": "echo got $region $days $full $day", "parameters": parameters}})
    tab.open("job/typed")
    tab.press("Start now")
    dialog = tab.front()
    expect(dialog.locator("[name=days]")).to_have_attribute("max", "40")
    expect(dialog.locator("[name=day]")).to_have_attribute("type", "date")
    dialog.locator("[name=day]").fill("2026-12-01")
    dialog.locator("select[name=region]").select_option("cn")
    tab.examine("job-start")
    tab.press("Start")
    tab.sees("got cn 7 false 2026-12-01", ".log")


def test_edit_the_query_of_a_message(tab: Tab, cluster: Cluster) -> None:
    channel = {"kind": "channel", "name": "rows", "spec": {"type": "slack", "url": f"http://127.0.0.1:{free_port()}/"}}
    cluster.ask("POST", "apply", {"items": [channel]})
    message = {"channel": "rows", "template": {"title": "Hello {{row.name}}"}}
    cluster.add({"greet": {"sql": {"connection": "DSN=shop", "statement": "SELECT name FROM people"}, "message": message}})
    before = spec_of(cluster, "greet")
    tab.open("edit/greet")
    for kind in "Command", "SQL", "Message":
        tab.page.locator("[name=task]").select_option(label=kind)
    tab.page.locator("summary", has_text="Rows from SQL").click()
    tab.type("Statement", "SELECT name FROM guests")
    tab.examine("editor-rows")
    tab.press("Save")
    tab.sees("sql.statement", "dialog")
    tab.press("Save")
    tab.sees("History")
    tab.sees("SELECT name FROM guests")
    before["sql"]["statement"] = "SELECT name FROM guests"
    assert spec_of(cluster, "greet") == before


def test_follow_and_kill(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"endless": {"shell": "seq 20000; for n in $(seq 999); do echo tick $n; sleep 0.2; done"}})
    tab.page.keyboard.press("Control+k")
    tab.type("Find", "endless", "Enter")
    tab.sees("endless", "h1")
    tab.press("Start now")
    expect(tab.page.get_by_text(re.compile(r"^tick \d{2,}$")).last).to_be_in_viewport()
    tab.type("Find in the log", "12345", "Enter")
    tab.sees("1 of 1")
    tab.reach(tab.page.locator(".log [aria-current] a"))
    tab.page.keyboard.press("Enter")
    tab.page.reload()
    expect(tab.page.locator(".log [aria-current]", has_text="12345")).to_be_in_viewport()
    tab.examine("run-running")
    tab.press("Kill")
    tab.press("Kill")
    tab.sees("Killed by admin", "h1")


def test_scroll_back_over_what_a_log_has_dropped(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"cut": {"shell": "seq -f 'line %g' 90000", "keep": {"log": "256KB"}}})
    tab.open(f"run/{finish(cluster, 'cut')}")
    tab.sees("bytes in the middle were dropped")
    tab.press("End")
    tab.sees("line 90000", ".log")
    tab.until("document.querySelector('.log').scrollTo(0, 0), document.querySelector('.lines span').textContent === 'line 1'")


def test_ask_why_not_and_run_it_after_all(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"yearly": {"shell": "true", "schedule": "0 6 1 7 *"}})
    tab.open("why/yearly")
    tab.page.get_by_label("Due").fill("2020-07-01T08:00")
    tab.sees("The job did not exist yet")
    tab.examine("why-advice")
    tab.press("Backfill this run")
    tab.press("Start")
    expect(tab.page.get_by_role("cell", name="Backfill", exact=True)).to_be_visible()


def test_refuse_retry_and_approve_in_a_chain(tab: Tab, cluster: Cluster) -> None:
    cluster.add({
        "build": {"shell": "echo building $branch", "parameters": {"branch": {"default": "main"}}},
        "check": {"after": "build", "shards": 4, "shell": "true"},
        "sign-off": {"after": "build", "approval": {}, "description": "Ship it?"},
        "ship": {"after": ["check", "sign-off"], "shell": "true"},
    })
    tab.open("job/build")
    tab.press("Start now")
    tab.type("branch", "next", "Enter")
    tab.sees("building next", ".log")
    tab.press(re.compile("^sign-off Awaiting approval"), "link")
    tab.sees("Ship it?")
    tab.sees("Any operator")
    tab.examine("run-approval")
    tab.press("Refuse")
    tab.sees("Ship it?", "dialog")
    tab.press("Refuse")
    tab.sees("Not run", ".chain")
    tab.examine("run-chain")
    tab.press("Retry failed jobs")
    tab.sees("Will run again: sign-off", "dialog")
    tab.sees("Followed by: ship", "dialog")
    tab.press("Retry failed jobs")
    tab.sees("sign-offAwaiting approval", ".chain")
    tab.press(re.compile("^sign-off Awaiting approval"), "link")
    tab.press("Approve")
    tab.sees("Ship it?", "dialog")
    tab.press("Approve")
    tab.sees("shipSucceeded", ".chain")
    tab.press(re.compile("^build Succeeded"), "link")
    tab.sees("branch=next")
    tab.press("Start again")
    tab.sees("Followed by: check, sign-off, ship", "dialog")
    tab.examine("run-again")
    tab.page.keyboard.press("Escape")


def test_add_holidays_from_a_file(tab: Tab, cluster: Cluster) -> None:
    tab.open("calendar/workdays?year=2030")
    tab.sees("(highlighted): 253")
    tab.press("Add holidays")
    text = b"BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20301003\nSUMMARY:Unity\nEND:VEVENT\nEND:VCALENDAR\n"
    tab.page.get_by_label("iCalendar file").set_input_files({"name": "de.ics", "mimeType": "text/calendar", "buffer": text})
    tab.press("Import")
    tab.sees("(highlighted): 252")
    tab.press("Save")
    eventually(lambda: "2030-10-03" in cluster.ask("GET", "calendars/workdays")["spec"]["exclude"])


def test_invite_a_reader_who_is_offered_nothing_else(tab: Tab, cluster: Cluster) -> None:
    tab.open("tenants")
    tab.press("Edit")
    tab.type("Jobs", "5000", "Enter")
    tab.sees("of 5,000")
    tab.open("access")
    tab.press("New token")
    tab.type("Name", "deploy", "Enter")
    tab.sees("rota_", "dialog pre")
    tab.press("Close")
    tab.press("Invite a user")
    tab.type("Name", "grace", "Enter")
    tab.page.goto(tab.page.locator("dialog pre").inner_text())
    tab.examine("welcome")
    tab.type("Choose a password", "correct horse battery", "Enter")
    tab.settle()
    pages = ["", "jobs", "job/shop/stock", "nodes", "calendar/workdays", "tenants", "schedule", "chain/dw/index", "channels"]
    offers = re.compile("^(Start|Edit|Delete|New|Drain|Access|Pause$|Retry|Approve|Acknowledge|"
                        "Plan|Test|Save|Replace|Backfill|Rename|Silence$|Cancel$)")
    for address in pages + ["policy/warehouse", "secrets", "timers/shop/cancel-order", "audit"]:
        tab.open(address)
        assert not tab.page.locator("a, button", has_text=offers).count(), address
    tab.sees("Your role does not allow this")
    tab.examine("not-allowed")
    tab.open("account")
    tab.expect_refusal(401)
    tab.press("Sign out")
    tab.sees("Sign in", "h1")
    tab.examine("sign-in")


def test_hear_what_a_deletion_takes_and_leaves(tab: Tab, cluster: Cluster) -> None:
    cluster.ask("POST", "users", {"name": "dee", "role": "admin"})
    cluster.ask("PATCH", "users/dee", {"role": "editor"}, tenant="bank")
    link = cluster.ask("POST", "users/dee:link")["link"]
    with Tab(tab.page.context.browser, cluster) as hers:
        hers.page.goto(link)
        hers.type("Choose a password", "correct horse battery", "Enter")
        hers.settle()
        hers.open("access")
        hers.press("New token")
        hers.type("Name", "of-dee", "Enter")
        hers.sees("rota_", "dialog pre")
    tab.open("access")
    tab.press("Edit", within=tab.page.locator("tr", has=tab.page.get_by_text("dee", exact=True)))
    tab.press("Delete")
    tab.sees("Editor in bank", "dialog")
    tab.press("Delete")
    tab.sees("created by dee are still valid", "dialog")
    tab.sees("of-dee", "dialog")
    tab.examine("deleted-user")
    tab.press("Close")
    cluster.ask("DELETE", "tenants/bank")


def test_read_of_a_ping_in_chinese(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"pulse": {"ping": {"period": "1d", "uuid": "5f0c1c1e-7a52-4c58-9d0b-3b1f6f1d2a10"}}})
    reader = cluster.ask("POST", "tokens", {"name": "looks", "role": "reader"})["token"]
    with Tab(tab.page.context.browser, cluster, token=reader, locale="zh-CN") as hers:
        hers.open("job/pulse")
        hers.sees("等待心跳：每 1 天一次")
        hers.sees("已隐藏")
    tab.open("job/pulse")
    tab.sees("Pause")
    expect(tab.page.get_by_role("button", name="Start now")).to_have_count(0)
    tab.page.close()
    cluster.ask("DELETE", "jobs/pulse")


def test_see_who_has_a_trouble_and_that_other_tenants_have_some(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"fine": {"shell": "true"}}, tenant="calm")
    cluster.add({"gate": {"approval": {}}, "load": {"shell": "exit 3"}}, tenant="busy")
    for job in "gate", "load":
        cluster.ask("POST", f"jobs/{job}/runs", tenant="busy")
    eventually(lambda: cluster.ask("GET", "attention", tenant="calm")["elsewhere"].get("busy") == 2)
    cluster.rota("--tenant", "busy", "incident", "ack", "load")
    tab.open("?tenant=calm")
    tab.sees("Other tenants need attention", "h1")
    tab.press("2 in tenant busy", "link")
    tab.sees("2 jobs need attention", "h1")
    expect(tab.page.locator(".troubles li", has_text="load")).to_contain_text("Acknowledged by admin")
    tab.examine("overview-of-troubles")
    tab.press("Approve")
    tab.sees("Approve: gate", "dialog")
    tab.press("Approve")
    eventually(lambda: cluster.ask("GET", "attention", tenant="busy")["total"] == 1)
    tab.page.close()
    for tenant in "calm", "busy":
        cluster.rota("--tenant", tenant, "job", "rm", "*", "--yes")
        cluster.ask("DELETE", f"tenants/{tenant}")


def test_eight_tabs_share_one_feed(tab: Tab, cluster: Cluster) -> None:
    readers = set()
    # A page would ask by itself after 30 s. Without that timer, only the feed can bring it news.
    tab.context.add_init_script("{ const real = setTimeout; window.setTimeout = (work, ms) => ms >= 30_000 ? 0 : real(work, ms); }")
    others = [tab.context.new_page() for _ in range(7)]
    for page in others:
        page.on("request", lambda request: "/v1/events" in request.url and readers.add(request.frame))
        page.goto(f"{tab.url}/#/jobs?filter=news")
        expect(page.locator("main")).to_contain_text("No job matches")
    for number in 0, 1:
        cluster.add({f"news{number}": {"shell": "true"}})
        for page in others:
            expect(page.locator("main")).to_contain_text(f"news{number}")
        # Playwright delivers events only during a call.
        eventually(lambda: others[0].title() and len(readers) >= number)
        assert len(readers) == number, "another tab takes over only when the first has gone"
        tab.page.close()


@pytest.mark.full
def test_behind_a_proxy_under_a_path(tab: Tab, cluster: Cluster) -> None:
    documented = re.search(r"(location = .*)}\n```", (ROOT / "docs/operate/reverse-proxy.md").read_text(), re.S)[1]
    port, settings = free_port(), cluster.folder / "nginx.conf"
    server = f"listen 127.0.0.1:{port}; " + re.sub("proxy_ssl.*", "", documented).replace("https://rota", cluster.url)
    settings.write_text(f"daemon off; pid {settings}.pid; events {{}} http {{ access_log off; server {{ {server} }} }}")
    with subprocess.Popen(["/usr/sbin/nginx", "-e", "stderr", "-c", settings]) as proxy:
        try:
            eventually(lambda: is_listening(port))
            with Tab(tab.context.browser, cluster, url=f"http://127.0.0.1:{port}/ops/rota") as far:
                far.open("job/shop/feeds")
                far.press("Start now")
                far.sees("done", ".log")
        finally:
            proxy.terminate()
