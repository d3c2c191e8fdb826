"""The testnet's scripts, when something goes wrong or the cluster is not in its usual folder."""

import os
import re
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.cluster import CLUSTER_PORTS, PROGRAMS, ROOT, eventually, free_port

ENVIRONMENT = os.environ | {"ROTA_PROGRAMS": str(PROGRAMS)}


def shell(line: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["bash", "-c", line], cwd=ROOT, env=ENVIRONMENT, capture_output=True, text=True)


def up(folder: Path) -> str:
    return f"testnet/up --dir '{folder}' --nodes 1 --no-examples --port {free_port(CLUSTER_PORTS)}"


@pytest.fixture
def folder(tmp_path: Path) -> Iterator[Path]:
    yield tmp_path / "my cluster"
    shell(f"testnet/down --clean --dir '{tmp_path}/my cluster'").check_returncode()


@pytest.mark.parametrize("store", ["postgres", "etcd"])
def test_an_interrupted_start_leaves_no_server_running(folder: Path, store: str) -> None:
    # Writing the key to a pipe without a reader blocks, so the script cannot finish before the signal comes.
    folder.mkdir()
    (folder / "store.kind").write_text(store)
    os.mkfifo(folder / "cluster.key.new")
    starting = subprocess.Popen(["env", "--default-signal", "bash", "-c", up(folder)], cwd=ROOT, env=ENVIRONMENT, start_new_session=True)
    eventually((folder / "store").exists)
    os.killpg(starting.pid, signal.SIGINT)
    assert starting.wait() == 130
    assert re.search("does not run|is down", shell(f"testnet/{store} status '{folder}/store'").stdout)


def test_the_advice_works_as_printed(folder: Path) -> None:
    greeting = shell(up(folder)).stdout
    assert "1 node and 1 master" in greeting and " n2" not in greeting
    assert "all is well" in shell(re.findall(r"CLI +(.*)", greeting)[0]).stdout
    restart = shell(f"testnet/kill m1 --dir '{folder}'").stdout.split("back: ")[1]
    with socket.create_server(("127.0.0.1", int((folder / "m1/port").read_text()))):
        refusal = shell(restart).stderr
    assert "Another program uses port" in refusal
    shell(refusal.split("free ports: ")[1]).check_returncode()
    assert not folder.exists()


def test_a_folder_that_is_no_testnet_is_neither_used_nor_removed(tmp_path: Path) -> None:
    (tmp_path / "thesis").touch()
    assert "neither an empty folder" in shell(up(tmp_path)).stderr
    assert "no testnet" in shell(f"testnet/down --clean --dir '{tmp_path}'").stdout
    assert [path.name for path in tmp_path.iterdir()] == ["thesis"]


def test_every_script_has_help() -> None:
    for script in "up", "down", "status", "kill", "start", "pause", "resume":
        assert shell(f"testnet/{script} --help").stdout.startswith(f"testnet/{script}")
        assert shell(f"testnet/{script} --bogus").returncode == 2
