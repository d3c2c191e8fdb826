"""Journeys in the console that stop, restart or drain a member, and so have a cluster each."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from harness.browser import Tab
from harness.cluster import Cluster, eventually
from harness.showcase import start

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("console")]


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    with Cluster(nodes=3) as cluster:
        cluster.add({"backup/database": {"schedule": "@daily", "shell": "true"}})
        yield cluster


def test_drain_a_node_with_a_deadline(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"bound": {"shell": "sleep 600", "where": {"nodes": ["n2"]}}})
    run = start(cluster, "bound")
    tab.press("Fleet", "link")
    tab.sees("All members can see each other")
    tab.press("Drain n2")
    tab.type("Kill remaining runs", "2s", "Enter")
    tab.sees("Drained")
    assert cluster.ask("GET", f"runs/{run}")["state"] == "killed"
    tab.press("Undrain n2")
    expect(tab.page.locator("main")).not_to_contain_text("Drained")


def test_ping_at_the_given_address_and_hear_why_no_host_can_be_invited(tab: Tab, cluster: Cluster) -> None:
    cluster.add({"nas": {"ping": {"period": "1d", "uuid": "7a0c1c1e-7a52-4c58-9d0b-3b1f6f1d2a10"}}})
    tab.open("job/nas")
    tab.sees("this job is not monitored")
    tab.page.goto("about:blank")
    cluster.restart("n1", "--compat", "ping")
    eventually(lambda: any("rota.pings" in node["tags"] for node in cluster.all("nodes")))
    tab.open("job/nas")
    address = tab.page.locator("pre").inner_text().split()[-1].replace("$?", "0")
    assert address.startswith(cluster.url_of("n1"))
    eventually(lambda: cluster.session.get(address, headers={"Authorization": None}).ok)
    tab.sees("Succeeded")
    tab.open("checks")
    tab.press("Add a host")
    tab.expect_refusal(409)
    tab.press("Invite")
    tab.sees("rota-master authority generate", "dialog .refusal")


def test_a_master_dies_under_an_open_page(tab: Tab, cluster: Cluster) -> None:
    tab.expect_refusal("net::ERR")
    cluster.testnet("kill", "m1")
    tab.sees("Disconnected from the master")
    tab.sees("Cluster status unknown", "h1")
    tab.examine("overview-broken")
    tab.press("Jobs", "link")
    tab.sees("The master is not responding")
    tab.examine("jobs-broken")
    # Of a master that is not ready yet, and later of a dead node.
    tab.expect_refusal(503)
    cluster.testnet("start", "m1")
    tab.sees("backup/database")
    expect(tab.page.locator(".banner")).to_have_count(0)
    tab.open("")
    cluster.testnet("kill", "n3")
    tab.sees("The cluster needs attention", "h1")
    tab.press("Fleet", "link")
    tab.sees("Each row shows")
    tab.examine("nodes-down")
    cluster.testnet("start", "n3")
