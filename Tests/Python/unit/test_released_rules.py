"""The list of exceptions of `make test-released` excuses exactly the failures that it names."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from harness.cluster import PROGRAMS, ROOT
from released.released_rules import LIST

EXCEPTIONS = "".join(
    f'[[exception]]\ntest = "test_sample.py::test_{name}"\nfailure = "old text"\nkind = "wording"\nreason = "Reworded."\n'
    for name in ("listed", "other_failure", "no_failure", "listed_difference", "second_difference", "second_swift_issue")
)
SAMPLE = """
from released_rules import Differences
def test_passes(): pass
def test_unlisted(): assert False, "old text"
def test_omitted(): assert False
def test_listed(): assert False, "old text"
def test_other_failure(): assert False, "exit code"
def test_no_failure(): pass
def test_listed_difference(): raise Differences(["the old text"])
def test_second_difference(): raise Differences(["the old text", "exit code"])
def test_second_swift_issue():
    print("✘ Test a recorded an issue: old text", "✘ Test b recorded an issue: exit code", sep="\\n")
    assert False
"""


def test_each_outcome(tmp_path: Path) -> None:
    shutil.copy(ROOT / "Tests/Python/released/released_rules.py", tmp_path)
    (tmp_path / "exceptions.toml").write_text(EXCEPTIONS + '[[omission]]\ntest = "test_sample.py::test_omitted"\n')
    (tmp_path / "test_sample.py").write_text(SAMPLE)
    command = [sys.executable, "-B", "-m", "pytest", "-p", "released_rules", "-rA", "--tb=no"]
    printed = subprocess.run(command, cwd=tmp_path, env=os.environ | {"PYTHONPATH": "."}, capture_output=True, text=True).stdout
    rows = (line.split() for line in printed.splitlines() if "test_sample.py::test_" in line)
    assert {row[1].rpartition("::test_")[2]: row[0] for row in rows} == {
        "passes": "PASSED", "unlisted": "FAILED", "listed": "XFAIL", "other_failure": "FAILED", "no_failure": "FAILED",
        "listed_difference": "XFAIL", "second_difference": "FAILED", "second_swift_issue": "FAILED",
    }


def test_the_list_is_for_the_release_before_this_version() -> None:
    """While a release is being made, its data is there already. Comparing it with itself would prove nothing."""
    version = subprocess.check_output([PROGRAMS / "rota", "version"], text=True).split()[1]
    releases = re.findall(r"^\| ([\d.]+) \| (\w+) \|", (ROOT / "Tests/OldData/README.md").read_text(), re.M)
    assert [row for row in releases if row[0] != version][-1] == (LIST["release"], LIST["commit"])
