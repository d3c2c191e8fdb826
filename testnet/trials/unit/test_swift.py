"""The Swift tests, a process or a few for each module; of the cluster tests, only the one that kills nodes on each store."""

import pytest

import swift_tests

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
