"""People's access in a real browser: signing in for the command line, and the console of one app."""

import json
import re
import subprocess

import pytest
from playwright.sync_api import Browser, expect

from harness.browser import Tab
from harness.cluster import PROGRAMS, ROOT, Cluster

PASSWORD = "correct horse battery"
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("console")]


def test_log_in_from_a_host_without_a_browser(browser: Browser) -> None:
    with Cluster() as cluster, browser.new_context() as context:
        code = cluster.ask("POST", "users", {"name": "ada", "role": "editor"})["link"].partition("=")[2]
        cluster.session.post(f"{cluster.url}/welcome", data=f"code={code}&password={PASSWORD}")
        environment = {"HOME": str(cluster.folder)}

        def rota(*words: str, text: str = "", code: int = 0) -> str:
            done = subprocess.run([PROGRAMS / "rota", *words], env=environment, input=text, text=True, capture_output=True)
            assert done.returncode == code, done.stderr
            return done.stdout + done.stderr

        rota("context", "add", "service", "--url", cluster.url, "--token-file", "-", text=cluster.token)
        page = context.new_page()
        for is_first in True, False:
            with subprocess.Popen([PROGRAMS / "rota", "login"], env=environment, text=True, stderr=subprocess.PIPE) as login:
                assert login.stderr
                link = next(line.strip() for line in login.stderr if "/device" in line)
                page.goto(link)
                if is_first:
                    page.get_by_label("Name").fill("ada")
                    page.get_by_label("Password").fill(PASSWORD)
                    page.get_by_role("button", name="Sign in").click()
                expect(page.locator("main")).to_contain_text(link.partition("=")[2])
                page.screenshot(path=ROOT / ".build/console/login.png")
                page.get_by_role("button", name="Approve").click()
                expect(page.locator("main")).to_contain_text("is signed in")
                assert login.wait(60) == 0
        assert rota("whoami").startswith("ada: editor in default")
        assert rota("context", "list", "-o", "name").split() == ["context/ada", "context/service"]
        assert len(json.loads(rota("token", "list", "--personal", "-o", "json"))["items"]) == 1, "the first token was revoked"
        rota("job", "add", "mine", "--shell", "true")
        assert cluster.ask("GET", "audit", subject="mine")["items"][0]["by"] == "ada"

        made = json.loads(rota("token", "create", "reports", "--personal", "--role", "reader", "-o", "json"))
        rota("job", "run", "mine", "--token-file", "-", text=made["token"], code=4)
        rota("token", "rm", made["id"][:12], "--personal", "--yes")
        assert "rota login" in rota("job", "list", "--token-file", "-", text=made["token"], code=4)
        rota("logout")
        rota("job", "list", code=4)
        assert not [item for item in cluster.ask("GET", "users/ada")["sessions"] if item.get("personal_token")]
        rota("--context", "service", "user", "list")


def test_the_console_of_an_app(browser: Browser, shop: Cluster) -> None:
    token = shop.ask("POST", "tokens", {"name": "billing", "role": "editor", "app": "billing"})["token"]
    names = [job["name"] for job in shop.all("jobs")]
    foreign = re.compile("|".join(re.escape(name) for name in names if "/" in name and not name.startswith("billing/")))
    job = "billing/close-day"
    addresses = ["", "jobs", "runs", "schedule", "nodes", "workers", "pools", "tenants", f"job/{job}", f"why/{job}", f"edit/{job}"]
    with Tab(browser, shop, token=token) as tab:
        for address in addresses:
            tab.open(address)
            assert not foreign.search(tab.page.locator("main").inner_text()), address
            expect(tab.page.locator("[role=alert]")).to_have_count(0)
            tab.examine("app-" + (address.partition("/")[0] or "overview"))
        tab.open("jobs")
        tab.sees("close-day")
        expect(tab.page.locator("header nav")).not_to_contain_text("Alerts")


def test_a_node_shows_what_its_tenants_share(browser: Browser) -> None:
    with Cluster() as cluster:
        for tenant in "shop", "bank":
            cluster.add({"job": {"shell": "true"}}, tenant=tenant)
        with Tab(browser, cluster) as tab:
            tab.open("nodes")
            tab.sees("tenant bank shares the Unix user", "main")
            tab.examine("nodes-shared")
