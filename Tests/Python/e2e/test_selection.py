"""The lists in nightly.py name tests that exist, and every guarantee in the README is tested for each commit."""

import re
import subprocess
import sys

from harness.cluster import ROOT
from harness.nightly import GUARANTEES, NIGHTLY


def unmatched(beginnings: tuple[str, ...], option: str) -> list[str]:
    """Those with which no test begins that `option` selects."""
    command = [sys.executable, "-B", "-m", "pytest", "--config-file=Tests/Python/pytest.ini", "--rootdir=.", "Tests/Python/e2e", option]
    printed = subprocess.check_output([*command, "--collect-only", "--override-ini=verbosity_test_cases=-1"], cwd=ROOT, text=True)
    return [beginning for beginning in beginnings if f"\nTests/Python/e2e/{beginning}" not in printed]


def test_each_guarantee_is_tested_for_every_commit() -> None:
    section = (ROOT / "README.md").read_text().partition("## What is guaranteed")[2].partition("\n## ")[0]
    assert re.findall(r"^- \*\*(.*?)\.\*\*", section, re.M) == list(GUARANTEES) and all(GUARANTEES.values())
    assert not unmatched(sum(GUARANTEES.values(), ()), "--commit")


def test_each_nightly_test_exists() -> None:
    assert not unmatched(NIGHTLY, "--nightly")
