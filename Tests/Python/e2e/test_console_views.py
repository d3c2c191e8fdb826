"""Every view of the console in a real browser.

With --full each is seen in all its looks, and pictures are left in .build/console. Otherwise each is seen in one look for each language.
"""

import itertools
import re
from datetime import datetime, timedelta, timezone

import pytest
from playwright.sync_api import Browser

from harness import showcase
from harness.browser import Tab
from harness.cluster import ROOT, Cluster, eventually
from harness.providers import Providers

LISTS = ["", "jobs", "runs", "calendars", "nodes", "tenants", "access", "audit", "account", "import"]
LISTS += ["schedule", "alerts", "policies", "channels", "templates", "workers", "pools", "checks", "secrets"]
HOSTILE = "<img src=x onerror=alert(1)>"
# The widths and themes for each language.
Looks = dict[str, list[tuple[int, str]]]
EVERY_LOOK: Looks = dict.fromkeys(["en", "zh"], list(itertools.product((1440, 820, 390), ("light", "dark"))))
TWO_LOOKS: Looks = {"en": [(1440, "light")], "zh": [(390, "dark")]}
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("console")]


@pytest.fixture
def cluster(shop: Cluster) -> Cluster:
    return shop


def name_of(address):
    return re.sub(r"\W+", "-", address)[:30] or "overview"


def test_empty_views(browser: Browser, is_full: bool) -> None:
    with Cluster() as cluster, Tab(browser, cluster) as tab:
        tab.open("tenants")
        tab.press("Delete")
        tab.sees("The default tenant cannot be removed", "dialog")
        tab.press("Cancel")
        tab.open("jobs")
        tab.open("nowhere")
        tab.examine("nowhere")
        looks = EVERY_LOOK if is_full else {"zh": TWO_LOOKS["zh"]}
        examine_views(tab, cluster, LISTS + ["edit", "window", "policy", "channel", "template", "pool"], looks, "empty-")
        cluster.testnet("pause", "m1")
        tab.page.goto(f"{tab.url}/#/jobs")
        tab.page.get_by_text("Loading").wait_for()
        tab.examine("jobs-loading")
        cluster.testnet("resume", "m1")


def test_every_view(tab: Tab, cluster: Cluster, is_full: bool) -> None:
    looks = EVERY_LOOK if is_full else TWO_LOOKS
    job = "billing/close-day"
    (trouble,) = (item for item in cluster.ask("GET", "attention")["items"] if item["job"] == "dw/index")
    message = cluster.ask("GET", "messages")["items"][0]["id"]
    addresses = LISTS + [f"job/{job}", f"why/{job}", f"edit/{job}", f"run/{trouble['run']}", "calendar/workdays", "runs?q=error"]
    addresses += [f"incident/{trouble['incident']}", f"message/{message}", "timers/shop/cancel-order", "window?jobs=shop/*"]
    addresses += ["deliveries/shop/cancel-order"]
    addresses += ["chain/dw/index", "chain/dw/index?as=grid", "chain/dw/index?as=bars"]
    addresses += ["policy/warehouse", "channel/ops", "template/brief", "pool/warehouse"]
    views = re.findall(r"^  '?(\w*)'?: \{", (ROOT / "console/views/menu.js").read_text(), re.M)
    assert {re.split("[/?]", address)[0] for address in addresses} == set(views), "every view is looked at"
    tab.page.close()
    with showcase.worker({"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("shop")}):
        eventually(lambda: cluster.ask("GET", "workers")["items"])
        examine_views(tab, cluster, addresses, looks)


def examine_views(tab: Tab, cluster: Cluster, addresses: list[str], looks: Looks, prefix: str = "") -> None:
    for locale in looks:
        with Tab(tab.context.browser, cluster, locale=locale) as other:
            for address in addresses:
                other.open(address)
                for width, theme in looks[locale]:
                    other.page.set_viewport_size({"width": width, "height": 860})
                    other.page.emulate_media(color_scheme=theme)
                    other.examine(f"{prefix}{name_of(address)}-{locale}-{theme}-{width}")


def test_hostile_and_long_texts(tab: Tab, cluster: Cluster) -> None:
    name, text = "w" * 127, HOSTILE + "W" * 300
    notes = {"description": text, "owner": HOSTILE, "labels": [HOSTILE]}
    cluster.add({name: {"shell": f"echo '{text}'; exit 1", "schedule": "@yearly"} | notes})
    run = showcase.finish(cluster, name)
    cluster.ask("POST", f"jobs/{name}:pause", {"reason": text})
    cluster.ask("POST", "tokens", {"name": HOSTILE, "role": "reader"})
    for path in "tenants/default", "calendars/workdays":
        cluster.ask("PATCH", path, {"spec": {"description": text}})
    specs = {"channel": {"type": "slack", "url": Providers().url + "/odd"}, "pool": {"limit": 1}, "secret": {"value": "a long one"}}
    specs = {kind: spec | {"description": text} for kind, spec in specs.items()}
    specs |= {"template": {"title": text}, "policy": {"when": "failed", "channel": name, "owner": text}}
    cluster.ask("POST", "apply", {"items": [{"kind": kind, "name": name, "spec": spec} for kind, spec in specs.items()]})
    message = cluster.ask("POST", "messages", {"channel": name, "title": text, "text": text}, wait="30s")["id"]
    until = (datetime.now(timezone.utc) + timedelta(hours=1)).isoformat(timespec="seconds")
    window = cluster.ask("POST", "windows", {"jobs": [name], "until": until, "reason": text[:150]})["id"]
    cluster.ask("POST", "silences", {"subject": name, "reason": text[:100]})
    cluster.ask("POST", "jobs/shop%2Fcancel-order/timers:batch", {"items": [{"key": text[:200], "in": "1d"}]})
    incident = eventually(lambda: [item["id"] for item in cluster.all("incidents") if item["subject"] == name])[0]
    addresses = ["", "jobs?filter=www", f"job/{name}", f"why/{name}", f"run/{run}", "calendars", "tenants", "access", "audit", "account"]
    addresses += [f"runs?job={name}", "runs?q=onerror", f"chain/{name}?at={cluster.ask('GET', f'runs/{run}')['instant']}"]
    addresses += [f"incident/{incident}", "alerts", f"message/{message}", "policies", f"policy/{name}", "channels", "templates"]
    addresses += [f"template/{name}", "schedule", "pools", "secrets", "timers/shop/cancel-order"]
    with Tab(tab.context.browser, cluster, user_agent=HOSTILE, viewport={"width": 390, "height": 860}) as phone:
        for address in addresses:
            phone.open(address)
            for more in phone.page.get_by_role("button", name="Show all").all():
                more.click()
            phone.sees(HOSTILE)
            phone.examine(f"{name_of(address)}-hostile")
    cluster.ask("DELETE", f"windows/{window}")
    cluster.ask("DELETE", f"jobs/{name}")
