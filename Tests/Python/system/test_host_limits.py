"""A node that has reached a limit of its cgroup or its process gives its runs to the others. Making a cgroup takes root."""

import contextlib
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.bystanders import check_shortage_of_n2, no_descriptors
from harness.cluster import Cluster

pytestmark = pytest.mark.usefixtures("root")
CGROUPS = Path("/sys/fs/cgroup")


@contextlib.contextmanager
def own_cgroup(process: int, controller: str) -> Iterator[Path]:
    """Moves `process` into a new cgroup, of the first version if the host has `controller` there."""
    tree = CGROUPS / controller if (CGROUPS / controller).is_dir() else CGROUPS
    folder = tree / f"rota-test-{os.getpid()}"
    folder.mkdir()
    try:
        (folder / "cgroup.procs").write_text(str(process))
        yield folder
    finally:
        while members := (folder / "cgroup.procs").read_text().split():
            with contextlib.suppress(ProcessLookupError):
                (tree / "cgroup.procs").write_text(members[0])
        folder.rmdir()


@contextlib.contextmanager
def no_processes(process: int) -> Iterator[None]:
    with own_cgroup(process, "pids") as folder:
        (folder / "pids.max").write_text("1")
        yield


@contextlib.contextmanager
def no_memory(process: int) -> Iterator[None]:
    with own_cgroup(process, "memory") as folder:
        fill = f"import os, sys; open('{folder}/cgroup.procs', 'w').write(str(os.getpid()))"
        fill += "; b = b'x' * (500 << 20); print(); sys.stdin.read()"
        with subprocess.Popen([sys.executable, "-uc", fill], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as ballast:
            assert ballast.stdout and ballast.stdout.readline()
            is_first_version = (folder / "memory.limit_in_bytes").exists()
            (folder / ("memory.limit_in_bytes" if is_first_version else "memory.max")).write_text(str(514 << 20))
            yield


def test_a_node_at_its_limits_fails_no_run() -> None:
    with Cluster(nodes=3) as cluster:
        check_shortage_of_n2(cluster, {"processes": no_processes, "file descriptors": no_descriptors, "of memory": no_memory})
