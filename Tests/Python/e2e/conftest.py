"""Fixtures for the tests of the console. A file that uses `tab` says by a fixture `cluster` where the tab is signed in."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser

from harness import showcase
from harness.browser import Tab, chromium
from harness.cluster import Cluster
from harness.providers import Providers


@pytest.fixture(scope="module")
def browser(is_full: bool) -> Iterator[Browser]:
    Tab.keeps_pictures = is_full
    with chromium("chromium" if is_full else "chromium-headless-shell") as browser:
        yield browser


@pytest.fixture(scope="module")
def shop() -> Iterator[Cluster]:
    """A cluster with 150 jobs, and something to see in every view."""
    with Cluster(nodes=3) as cluster:
        showcase.fill(cluster)
        showcase.fill_the_rest(cluster, Providers())
        yield cluster


@pytest.fixture
def tab(browser: Browser, cluster: Cluster, request: pytest.FixtureRequest) -> Iterator[Tab]:
    failures = request.session.testsfailed
    with Tab(browser, cluster) as tab:
        yield tab
        if request.session.testsfailed > failures and not tab.page.is_closed():
            tab.picture(f"failure-{request.function.__name__}")
