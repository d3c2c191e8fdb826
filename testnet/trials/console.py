"""The console in a real browser: every view in all its looks, and the journeys. Words choose parts by name.

Pictures of all that was examined are left in .build/console.
"""

import itertools
import sys
import traceback

import showcase
from browser import Tab, chromium
from cluster import Cluster
from console_journeys import JOURNEYS

LISTS = ["", "jobs", "runs", "calendars", "nodes", "tenants", "access", "audit", "account", "import"]
HOSTILE = "<img src=x onerror=alert(1)>"


def name_of(address):
    return address.split("/")[0] or "overview"


def empty_views(tab, cluster):
    for address in LISTS[:4] + ["edit", "nowhere"]:
        tab.open(address)
        tab.examine(f"{name_of(address)}-empty")
    cluster.testnet("pause", "m1")
    tab.page.goto(f"{tab.url}/#/jobs")
    tab.page.get_by_text("Loading").wait_for()
    tab.examine("jobs-loading")
    cluster.testnet("resume", "m1")


def every_view_in_every_look(tab, cluster):
    job = "billing/close-day"
    details = [f"job/{job}", f"why/{job}", f"edit/{job}", f"run/{showcase.finish(cluster, job)}", "calendar/workdays"]
    tab.page.close()
    for locale in "en", "zh":
        with Tab(tab.context.browser, cluster, locale=locale) as other:
            for address in LISTS + details:
                other.open(address)
                for width, theme in itertools.product((1440, 820, 390), ("light", "dark")):
                    other.page.set_viewport_size({"width": width, "height": 860})
                    other.page.emulate_media(color_scheme=theme)
                    other.examine(f"{name_of(address)}-{locale}-{theme}-{width}")


def hostile_and_long_texts(tab, cluster):
    name, text = "w" * 127, HOSTILE + "W" * 300
    notes = {"description": text, "owner": HOSTILE, "labels": [HOSTILE]}
    cluster.add({name: {"shell": f"echo '{text}'; exit 1", "schedule": "@yearly"} | notes})
    run = showcase.finish(cluster, name)
    cluster.ask("POST", f"jobs/{name}:pause", {"reason": text})
    cluster.ask("POST", "tokens", {"name": HOSTILE, "role": "reader"})
    for path in "tenants/default", "calendars/workdays":
        cluster.ask("PATCH", path, {"spec": {"description": text}})
    with Tab(tab.context.browser, cluster, user_agent=HOSTILE, viewport={"width": 390, "height": 860}) as phone:
        for address in "", "jobs", f"job/{name}", f"why/{name}", f"run/{run}", "calendars", "tenants", "access", "audit", "account":
            phone.open(address)
            phone.sees(HOSTILE)
            phone.examine(f"{name_of(address)}-hostile")
    cluster.ask("DELETE", f"jobs/{name}")


def passes(part, browser, cluster):
    if sys.argv[1:] and not any(word in part.__name__ for word in sys.argv[1:]):
        return True
    try:
        with Tab(browser, cluster) as tab:
            part(tab, cluster)
    except Exception:
        print("✕", part.__name__, traceback.format_exc())
        return False
    print("✓", part.__name__.replace("_", " "))
    return True


if __name__ == "__main__":
    with Cluster(nodes=3) as cluster, chromium() as browser:
        outcomes = [passes(empty_views, browser, cluster)]
        showcase.fill(cluster)
        outcomes += [passes(part, browser, cluster) for part in [every_view_in_every_look, hostile_and_long_texts, *JOURNEYS]]
    sys.exit(not all(outcomes))
