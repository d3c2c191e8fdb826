"""The manual builds as a site, a master serves it, and the console links to it."""

import os
import re
import subprocess
from collections.abc import Iterator
from unittest.mock import patch

import pytest
import requests
from playwright.sync_api import expect

from harness.browser import Tab
from harness.cluster import ROOT, Cluster

pytestmark = pytest.mark.xdist_group("manual-site")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    folder = tmp_path_factory.mktemp("manual")
    (folder / "private.json").write_text("{}")
    subprocess.run([ROOT / "packaging/manual", folder / "site"], check=True)
    with patch.dict(os.environ, ROTA_MANUAL_FOLDER=str(folder / "site")), Cluster() as cluster:
        yield cluster


def test_every_page_that_the_console_names_is_served_and_nothing_outside_the_site(cluster: Cluster) -> None:
    pages = re.findall(r"'(\w+/[\w-]+)'", (ROOT / "console/views/menu.js").read_text())
    assert len(pages) > 20
    wanted = {f"{page}.html": 200 for page in pages} | {"": 200, "pictures/overview.png": 200}
    wanted |= dict.fromkeys(["jobs", "jobs/none.html", "..%2Fprivate.json", "jobs%2F..%2F..%2Fprivate.json"], 404)
    assert {path: requests.get(f"{cluster.url}/manual/{path}").status_code for path in wanted} == wanted
    command = ["curl", "--silent", "--noproxy", "*", "--path-as-is", f"{cluster.url}/manual/../private.json"]
    assert "no such page" in subprocess.check_output(command, text=True)


def test_help_leads_to_a_page_with_a_search_and_no_outside_request(cluster: Cluster, tab: Tab) -> None:
    requested: list[str] = []
    tab.context.on("request", lambda request: requested.append(request.url))
    tab.open("calendars")
    tab.page.goto(tab.page.get_by_role("link", name="Help", exact=True).evaluate("link => link.href"))
    tab.sees(re.compile("calendars", re.I), "h1")
    tab.sees("Type to start searching", ".md-search-result")
    tab.page.get_by_role("textbox", name="Search").press_sequentially("backfill")
    expect(tab.page.locator(".md-search-result__link").first).to_have_attribute("href", re.compile("jobs/backfills.html"))
    assert requested and all(url.startswith(cluster.url) for url in requested)
