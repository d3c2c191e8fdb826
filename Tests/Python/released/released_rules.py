"""The pytest plugin that applies exceptions.toml. It is also loaded into the release's own suites, and so imports nothing of ours."""

import enum
import re
import tomllib
from collections.abc import Generator
from dataclasses import dataclass
from pathlib import Path

import pytest

LIST = tomllib.loads(Path(__file__).with_name("exceptions.toml").read_text())
# What Swift Testing prints for each failed expectation. One pytest test runs a whole file of Swift tests.
SWIFT_ISSUE = re.compile(r"^✘ .* recorded an issue.*(?:\n(?!✘ ).*)*", re.M)


class Kind(enum.Enum):
    CORRECTED = "corrected"
    WORDING = "wording"
    ADDITION = "addition"


@dataclass(frozen=True)
class AllowedFailure:
    test: str
    failure: str
    kind: Kind
    reason: str

    def covers(self, finding: str) -> bool:
        if self.failure.startswith("/") and self.failure.endswith("/"):
            return re.search(self.failure[1:-1], finding) is not None
        return self.failure in finding


class Differences(AssertionError):
    """A failure with several findings, each of which needs its own exception."""

    def __init__(self, findings: list[str]) -> None:
        super().__init__("\n".join(findings))
        self.findings = findings


EXCEPTIONS = [AllowedFailure(**entry | {"kind": Kind(entry["kind"])}) for entry in LIST.get("exception", [])]
OMISSIONS = tuple(entry["test"] for entry in LIST.get("omission", []))


def objections(findings: list[str], allowed: list[AllowedFailure]) -> list[str]:
    """Why a test with these failures does not count as passed; empty if it has exactly the allowed ones."""
    breaks = [finding for finding in findings if not any(entry.covers(finding) for entry in allowed)]
    unused = [entry for entry in allowed if not any(entry.covers(finding) for finding in findings)]
    return breaks or [f"It no longer fails with {entry.failure!r}. Delete that exception from exceptions.toml." for entry in unused]


def findings_of(report: pytest.TestReport, call: pytest.CallInfo[None]) -> list[str]:
    if not report.failed:
        return []
    if call.excinfo and isinstance(call.excinfo.value, Differences):
        return call.excinfo.value.findings
    return SWIFT_ISSUE.findall(report.capstdout) or [f"{report.longreprtext}\n{report.capstdout}"]


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    config.hook.pytest_deselected(items=[item for item in items if item.nodeid.startswith(OMISSIONS)])
    items[:] = [item for item in items if not item.nodeid.startswith(OMISSIONS)]


# This must see the report last, because in CI the suites turn every skip into a failure, and pytest counts an expected failure as a skip.
@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    allowed = [entry for entry in EXCEPTIONS if item.nodeid.startswith(entry.test)]
    if not allowed or not (report.failed or report.passed and report.when == "call"):
        return report
    if problems := objections(findings_of(report, call), allowed):
        report.outcome, report.longrepr = "failed", "\n".join(problems)
    else:
        report.outcome, report.wasxfail = "skipped", " ".join(f"({entry.kind.value}) {entry.reason}" for entry in allowed)
    return report
