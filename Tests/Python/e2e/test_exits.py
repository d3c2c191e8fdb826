"""The programs exit without running libraries' exit handlers, which free memory that other threads may still use."""

import os
import subprocess

import pytest

from harness.cluster import PROGRAMS


@pytest.mark.parametrize("program", ["rota", "rota-node", "rota-master"])
def test_a_program_flushes_its_output_and_runs_no_exit_handlers(program: str) -> None:
    # With LD_DEBUG, the dynamic loader reports each constructor and destructor that it calls.
    result = subprocess.run([PROGRAMS / program, "--version"], env=os.environ | {"LD_DEBUG": "files"}, capture_output=True, text=True)
    assert result.returncode == 0 and "rota" in result.stdout
    assert "calling init" in result.stderr
    assert result.stderr.count("calling fini") == 0
