"""What a node and its runner tell systemd and a container's log."""

import os
import socket
import subprocess
import tempfile

import pytest

from harness.cluster import PROGRAMS, Cluster, eventually


def test_a_stopping_runner_asks_systemd_for_its_whole_grace() -> None:
    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(f"{folder}/notify")
        systemd.settimeout(120)
        command = [f"{PROGRAMS}/rota-node", "runner", "--name", "n1", "--data", folder, "--runner", "service", "--grace", "10m"]
        with subprocess.Popen(command, env=os.environ | {"NOTIFY_SOCKET": f"{folder}/notify"}) as runner:
            try:
                assert systemd.recv(4096) == b"READY=1"
            finally:
                runner.terminate()
        systemd.sendto(b"end", f"{folder}/notify")
        assert b"STOPPING=1\nEXTEND_TIMEOUT_USEC=660000000" in list(iter(lambda: systemd.recv(4096), b"end"))


def test_a_node_in_the_image_warns_that_tasks_can_read_the_key(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_IMAGE", "yes")
    with Cluster() as cluster:
        log, rule = cluster.folder / "n1/log", cluster.folder / "strict.rule"
        rule.write_text("program /usr/bin/false\n")
        rule.chmod(0o644)
        cluster.restart("n1", "--host-rule", rule)
        eventually(lambda: log.read_text().count("node.started") == 2)
        assert ["can read the cluster key" in part for part in log.read_text().split("node.started")] == [True, False, False]
