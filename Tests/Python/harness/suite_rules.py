"""The pytest plugin with the rules of all suites: which tests run, in what order and process, and what a skip means."""

import os
import signal
import tempfile
from collections.abc import Generator, Iterator

import pytest

for module in "browser", "bystanders", "cluster", "far_store", "old_data_site", "scope_pairs", "scope_probes", "troubles", "watched":
    pytest.register_assert_rewrite(f"harness.{module}")

from harness.cluster import Cluster  # noqa: E402
from harness.nightly import NIGHTLY, REPEATED_NIGHTLY  # noqa: E402


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--full", action="store_true", help="run the long forms of tests, and those that are marked full")
    parser.addoption("--commit", action="store_true", help="run only the tests that CI runs for every commit")
    parser.addoption("--nightly", action="store_true", help="run the tests that --commit leaves out, and all of the console's")


def pytest_configure(config: pytest.Config) -> None:
    # Fixtures then clean up after any of these. Children get the default action back, even if our caller has ignored the signal.
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Function]) -> None:
    def is_wanted(item: pytest.Function) -> bool:
        if item.get_closest_marker("full") and not config.getoption("--full"):
            return False
        name = item.nodeid.removeprefix("Tests/Python/e2e/")
        if config.getoption("--nightly"):
            return name.startswith(NIGHTLY + REPEATED_NIGHTLY)
        return not (config.getoption("--commit") and name.startswith(NIGHTLY))

    config.hook.pytest_deselected(items=[item for item in items if not is_wanted(item)])
    items[:] = filter(is_wanted, items)
    items.sort(key=lambda item: not item.get_closest_marker("slow"))
    for item in items:
        if config.getoption("--full"):
            item.add_marker(pytest.mark.timeout(0))


def may_skip_in_ci(reason: str, user_id: int) -> bool:
    """Only a user without root may skip a test, and only for lack of privileges."""
    return user_id != 0 and any(words in reason for words in ("it needs root", "it needs the right to create cgroups"))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed:
        report.sections += [(f"Warnings of the cluster in {cluster.folder}", cluster.warnings()) for cluster in Cluster.running]
    if report.skipped and os.environ.get("CI"):
        _, _, reason = report.longrepr
        if not may_skip_in_ci(reason, os.geteuid()):
            report.outcome = "failed"
            report.longrepr = f"In CI a test may be skipped only for lack of root. {reason}"
    return report


@pytest.fixture(scope="session")
def is_full(pytestconfig: pytest.Config) -> bool:
    """Whether the long form of a test is asked for."""
    return bool(pytestconfig.getoption("--full"))


@pytest.fixture(scope="module", autouse=True)
def own_state() -> Iterator[None]:
    """The command line remembers revisions by a cluster's address, which a later cluster may have too."""
    with tempfile.TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_STATE_HOME", folder)
        yield


@pytest.fixture(scope="session")
def root() -> None:
    if os.geteuid() != 0:
        pytest.skip("it needs root")
