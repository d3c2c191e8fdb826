"""The rows of e2e/test_run_ends.py that need real podman."""

import pytest

from harness.run_ends import TABLE, Fault, play

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("containers")]


@pytest.mark.parametrize("fault", [fault for fault, cases in TABLE.items() if any("container" in case.kinds for case in cases)])
def test_a_container_that(fault: Fault, root: None) -> None:
    play(fault, with_containers=True)
