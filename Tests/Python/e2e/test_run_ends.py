"""A run's record says what happened, and its work is repeated only as its job asks."""

import os
import signal
import time
from pathlib import Path

import pytest

from harness.cluster import Cluster, eventually
from harness.run_ends import TABLE, Fault, play


@pytest.mark.parametrize("fault", TABLE)
def test_work_that(fault: Fault) -> None:
    play(fault)


def test_a_noted_success_survives_the_death_of_node_and_runner(tmp_path: Path) -> None:
    gate, effects = tmp_path / "gate", tmp_path / "effects"
    with Cluster(nodes=2) as cluster:
        pay = {"shell": f"echo begun >>{effects}; until test -e {gate}; do sleep 0.05; done", "route": "node=n2"}
        cluster.add({"pay": pay, "refund": {"after": {"pay": "failed"}, "shell": f"echo refunded >>{effects}"}})
        cluster.rota("job", "run", "pay")
        eventually(effects.exists)
        os.kill(cluster.pid_of("n2"), signal.SIGSTOP)
        gate.touch()
        eventually(lambda: "succeeded" in (cluster.folder / "n2/runs.journal").read_text())
        # The runner has noted the outcome; it tells the store's lock a moment later.
        eventually(lambda: list(cluster.folder.rglob("*.until")), seconds=5)
        os.kill(int((cluster.folder / "n2/runner/pid").read_text()), signal.SIGKILL)
        cluster.testnet("kill", "n2")
        time.sleep(2)
        cluster.testnet("start", "n2")
        eventually(lambda: next(cluster.all("runs", job="pay"))["state"] == "succeeded", seconds=30)
        assert effects.read_text() == "begun\n"
