"""The Swift tests, a process for each module; of the cluster tests, only the one that kills a node on each store."""

import pytest

import swift_tests

# These take longest, so each is divided among so many processes.
PROCESSES = {"LockLeaseTests": 3, "MasterTests": 3, "RunnerTests": 2}
SLOW = {*PROCESSES, "ClusterSimulatorTests", "GossipTests", "ManifestsTests", "OperationsTests", "PeerNodeTests"}


def parts() -> list[object]:
    found = []
    for module in swift_tests.modules():
        count = PROCESSES.get(module, 1)
        for number in range(count * (module != "ClusterTests")):
            name = f"{module}-{number + 1}" if count > 1 else module
            files = swift_tests.files_of(module)[number::count] if count > 1 else []
            found.append(pytest.param(name, module, files, id=name, marks=[pytest.mark.slow] * (module in SLOW)))
    return found


@pytest.mark.parametrize("name, module, files", parts())
def test_module(name: str, module: str, files: list[str], subtests: pytest.Subtests) -> None:
    swift_tests.run(name, module, files, subtests)


def test_a_cluster_on_each_store(subtests: pytest.Subtests) -> None:
    swift_tests.run("EverySecondTests", "ClusterTests", ["EverySecondTests.swift"], subtests, side_by_side=True)
