"""Runs a part of the Swift tests in a process of its own, and reports the tests that it has skipped."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from harness.cluster import ROOT

PROGRAM = ROOT / ".build/debug/rotaPackageTests.xctest"
RESULTS = ROOT / ".build/test-results"
# The one file of a unit test module that `make test-e2e` runs.
MUTANTS = ("ClusterSimulatorTests", "MutantTests.swift")
# Swift Testing prints two lines for each test that passes.
PASSING = re.compile(r"^(◇ |✔ |↳ (Testing Library|Target Platform))")


def modules() -> list[str]:
    """The test modules of Package.swift, by their folders."""
    return sorted(["FuzzTests", *(folder.name for folder in ROOT.glob("Tests/*Tests"))])


def files_of(module: str) -> list[str]:
    """The names of the module's files that have tests; a tidy test holds them to this ending."""
    return sorted(path.name for path in (ROOT / "Tests" / module).rglob("*Tests.swift"))


def run(name: str, module: str, files: list[str], subtests: pytest.Subtests, side_by_side: bool = False) -> None:
    """Runs the tests of `files`, or of the whole module if there are none, and leaves their events in RESULTS under `name`.

    They run one at a time unless `side_by_side`: SQLite and libpq hold a thread while they work, and tests of processes count all
    children and descriptors.
    """
    RESULTS.mkdir(exist_ok=True)
    events, output = RESULTS / f"{name}.jsonl", RESULTS / f"{name}.log"
    events.unlink(missing_ok=True)
    pattern = f"^{module}\\." + (f".*/({'|'.join(map(re.escape, files))}):" if files else "")
    words = ["--testing-library", "swift-testing", "--filter", pattern, "--event-stream-version", "0", "--event-stream-output-path", events]
    words += [] if side_by_side else ["--no-parallel"]
    try:
        with open(output, "w") as log:
            status = subprocess.run([PROGRAM, *words], env=os.environ | {"NO_COLOR": "1"}, stdout=log, stderr=log).returncode
    finally:
        # After a crash or a hang, the last line names the test.
        *lines, last = output.read_text(errors="replace").rstrip().split("\n")
        print(*(line for line in lines if not PASSING.match(line)), last, sep="\n")
    if status != 0:
        pytest.fail(
            f"{name} has ended with {status}. The whole output is in {output.relative_to(ROOT)}\n"
            f"To run these tests again: scripts/test --filter '{pattern}'",
            pytrace=False,
        )
    for event in read(events, "testSkipped"):
        with subtests.test(event["testID"]):
            pytest.skip(event["messages"][0]["text"])
    assert any(read(events, "testStarted")), f"{pattern} matches no test"
    assert any(read(events, "runEnded")), "the process has ended in the middle of its tests"


def read(path: Path, kind: str) -> Iterator[dict[str, Any]]:
    records = map(json.loads, path.read_bytes().splitlines())
    return (record["payload"] for record in records if record["kind"] == "event" and record["payload"]["kind"] == kind)
