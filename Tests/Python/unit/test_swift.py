"""The Swift tests, a process or a few for each module; of the cluster tests, only the one that kills nodes on each store."""

import os

import pytest

from harness import swift_tests

# These take longest, and so start first. Each is divided among so many processes.
PROCESSES = {
    "ClusterSimulatorTests": 2, "LockLeaseTests": 3, "MasterTests": 3, "SchedulerTests": 2, "RunnerTests": 2, "CronEvalTests": 1,
    "GossipTests": 1, "ManifestsTests": 1, "PeerNodeTests": 1,
}


def parts() -> list[object]:
    found = []
    for module in [*PROCESSES, *sorted(set(swift_tests.modules()) - {*PROCESSES, "ClusterTests"})]:
        count = PROCESSES.get(module, 1)
        files = [file for file in swift_tests.files_of(module) if (module, file) != swift_tests.MUTANTS]
        for number in range(count):
            name = f"{module}-{number + 1}" if count > 1 else module
            found.append(pytest.param(name, module, files[number::count] if module in PROCESSES else [], id=name))
    return found


@pytest.mark.parametrize("name, module, files", parts())
def test_module(name: str, module: str, files: list[str], subtests: pytest.Subtests) -> None:
    swift_tests.run(name, module, files, subtests)


@pytest.mark.slow
def test_a_cluster_on_each_store(subtests: pytest.Subtests) -> None:
    swift_tests.run("EverySecondTests", "ClusterTests", ["EverySecondTests.swift"], subtests, side_by_side=True)


@pytest.mark.parametrize("module", ["LockLeaseTests", "LogSinkTests"])
def test_through_a_pooler(module: str, subtests: pytest.Subtests, monkeypatch: pytest.MonkeyPatch, pytestconfig: pytest.Config) -> None:
    """Without --full, the comparison with the model is left to the run on a direct connection."""
    monkeypatch.setenv("ROTA_TEST_POOLER", os.environ.get("ROTA_TEST_POOLER", "pgbouncer"))
    omitted = ("Etcd", "Gateway", "SQLite") + (() if pytestconfig.getoption("--full") else ("Equivalence",))
    files = [file for file in swift_tests.files_of(module) if not file.startswith(omitted)]
    swift_tests.run(f"{module}-pooled", module, files, subtests)
