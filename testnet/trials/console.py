"""The console in a real browser: every view in all its looks, and the journeys. Words choose parts by name.

Pictures of all that was examined are left in .build/console. `short` takes none, sees each view in one look for each language, and stops at
the first failure.
"""

import itertools
import sys
import traceback

import showcase
from browser import Tab, chromium
from cluster import Cluster, choose
from console_journeys import JOURNEYS, behind_a_proxy_under_a_path

LISTS = ["", "jobs", "runs", "calendars", "nodes", "tenants", "access", "audit", "account", "import"]
HOSTILE = "<img src=x onerror=alert(1)>"


def name_of(address):
    return address.split("/")[0] or "overview"


def empty_views(tab, cluster):
    tab.open("tenants")
    tab.press("Delete")
    tab.sees("This tenant is always there", "dialog")
    tab.press("Cancel")
    for address in LISTS[:4] + ["edit", "nowhere"]:
        tab.open(address)
        tab.examine(f"{name_of(address)}-empty")
    cluster.testnet("pause", "m1")
    tab.page.goto(f"{tab.url}/#/jobs")
    tab.page.get_by_text("Loading").wait_for()
    tab.examine("jobs-loading")
    cluster.testnet("resume", "m1")


def every_view_in_every_look(tab, cluster):
    every_view(tab, cluster, dict.fromkeys(["en", "zh"], list(itertools.product((1440, 820, 390), ("light", "dark")))))


def every_view_in_two_looks(tab, cluster):
    every_view(tab, cluster, {"en": [(1440, "light")], "zh": [(390, "dark")]})


def every_view(tab: Tab, cluster: Cluster, looks: dict[str, list[tuple[int, str]]]) -> None:
    """`looks` has the widths and themes for each language."""
    job = "billing/close-day"
    details = [f"job/{job}", f"why/{job}", f"edit/{job}", f"run/{showcase.finish(cluster, job)}", "calendar/workdays"]
    tab.page.close()
    for locale in looks:
        with Tab(tab.context.browser, cluster, locale=locale) as other:
            for address in LISTS + details:
                other.open(address)
                for width, theme in looks[locale]:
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
    parts = choose([empty_views, views, hostile_and_long_texts, *JOURNEYS], words, long=[behind_a_proxy_under_a_path])
    with Cluster(nodes=3) as cluster, chromium("chromium-headless-shell" if is_short else "chromium") as browser:
        has_passed = empty_views not in parts or passes(empty_views, browser, cluster)
        showcase.fill(cluster)
        for part in parts:
            if part is not empty_views and (has_passed or not is_short):
                has_passed &= passes(part, browser, cluster)
    return has_passed


if __name__ == "__main__":
    sys.exit(not main(sys.argv[1:]))
