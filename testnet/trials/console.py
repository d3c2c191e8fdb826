"""The console in a real browser: every view in all its looks, and the journeys. Words choose parts by name.

Pictures of all that was examined are left in .build/console. `short` takes none, sees each view in one look for each language, and stops at
the first failure.
"""

import itertools
import re
import sys
import traceback
from datetime import datetime, timedelta, timezone

import console_operating
import showcase
from browser import Tab, chromium
from cluster import ROOT, Cluster, choose, eventually
from console_journeys import JOURNEYS, behind_a_proxy_under_a_path
from console_routes import every_group_of_routes_has_a_view_or_a_reason
from providers import Providers

LISTS = ["", "jobs", "runs", "calendars", "nodes", "tenants", "access", "audit", "account", "import"]
LISTS += ["schedule", "alerts", "policies", "channels", "templates", "workers", "pools", "checks", "secrets"]
HOSTILE = "<img src=x onerror=alert(1)>"
# The widths and themes for each language.
Looks = dict[str, list[tuple[int, str]]]
EVERY_LOOK: Looks = dict.fromkeys(["en", "zh"], list(itertools.product((1440, 820, 390), ("light", "dark"))))
TWO_LOOKS: Looks = {"en": [(1440, "light")], "zh": [(390, "dark")]}


def name_of(address):
    return re.sub(r"\W+", "-", address)[:30] or "overview"


def empty_views(tab, cluster):
    tab.open("tenants")
    tab.press("Delete")
    tab.sees("This tenant is always there", "dialog")
    tab.press("Cancel")
    tab.open("jobs")
    tab.open("nowhere")
    tab.examine("nowhere")
    looks = EVERY_LOOK if Tab.keeps_pictures else {"zh": TWO_LOOKS["zh"]}
    examine_views(tab, cluster, LISTS + ["edit", "window", "policy", "channel", "template", "pool"], looks, "empty-")
    cluster.testnet("pause", "m1")
    tab.page.goto(f"{tab.url}/#/jobs")
    tab.page.get_by_text("Loading").wait_for()
    tab.examine("jobs-loading")
    cluster.testnet("resume", "m1")


def every_view_in_every_look(tab, cluster):
    every_view(tab, cluster, EVERY_LOOK)


def every_view_in_two_looks(tab, cluster):
    every_view(tab, cluster, TWO_LOOKS)


def every_view(tab: Tab, cluster: Cluster, looks: Looks) -> None:
    job = "billing/close-day"
    (trouble,) = (item for item in cluster.ask("GET", "attention")["items"] if item["job"] == "dw/index")
    message = cluster.ask("GET", "messages")["items"][0]["id"]
    addresses = LISTS + [f"job/{job}", f"why/{job}", f"edit/{job}", f"run/{trouble['run']}", "calendar/workdays", "runs?q=error"]
    addresses += [f"incident/{trouble['incident']}", f"message/{message}", "timers/shop/cancel-order", "window?jobs=shop/*"]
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


def hostile_and_long_texts(tab, cluster):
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
            phone.sees(HOSTILE)
            phone.examine(f"{name_of(address)}-hostile")
    cluster.ask("DELETE", f"windows/{window}")
    cluster.ask("DELETE", f"jobs/{name}")


def passes(part, browser, cluster):
    try:
        with Tab(browser, cluster) as tab:
            part(tab, cluster)
    except Exception:
        print("✕", part.__name__, traceback.format_exc())
        return False
    print("✓", part.__name__.replace("_", " "))
    return True


def main(words: list[str]) -> bool:
    is_short = words == ["short"]
    Tab.keeps_pictures = not is_short
    views = every_view_in_two_looks if is_short else every_view_in_every_look
    # Installing nginx would start a server.
    parts = [empty_views, views, hostile_and_long_texts, *console_operating.JOURNEYS, *JOURNEYS]
    parts = choose(parts, words, long=[behind_a_proxy_under_a_path])
    if is_short or not words:
        parts.append(every_group_of_routes_has_a_view_or_a_reason)
    with Cluster(nodes=3) as cluster, chromium("chromium-headless-shell" if is_short else "chromium") as browser:
        has_passed = empty_views not in parts or passes(empty_views, browser, cluster)
        showcase.fill(cluster)
        showcase.fill_the_rest(cluster, Providers())
        for part in parts:
            if part is not empty_views and (has_passed or not is_short):
                has_passed &= passes(part, browser, cluster)
    return has_passed


if __name__ == "__main__":
    sys.exit(not main(sys.argv[1:]))
