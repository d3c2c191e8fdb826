"""The console's pure functions, under Node's own test runner."""

import subprocess
from pathlib import Path

import pytest

from harness.cluster import ROOT


@pytest.mark.parametrize("path", sorted(ROOT.glob("console/test/*.test.js")), ids=lambda path: path.name)
def test_file(path: Path) -> None:
    assert subprocess.run(["node", "--test", path], cwd=ROOT).returncode == 0
