"""Tests/ClusterTests, a process for each file; and the tests of the cluster simulator's own checks."""

import pytest

from harness import swift_tests

# `make test` runs the first, and `make test-upgrade` the second, which needs the programs of another release.
ELSEWHERE = {"EverySecondTests.swift", "UpgradeTests.swift"}


@pytest.mark.parametrize("file", [file for file in swift_tests.files_of("ClusterTests") if file not in ELSEWHERE])
def test_file(file: str, subtests: pytest.Subtests) -> None:
    swift_tests.run(f"ClusterTests-{file.removesuffix('.swift')}", "ClusterTests", [file], subtests)


@pytest.mark.slow
def test_the_simulator_notices_planted_mistakes(subtests: pytest.Subtests) -> None:
    module, file = swift_tests.MUTANTS
    swift_tests.run("MutantTests", module, [file], subtests)
