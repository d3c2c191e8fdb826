"""When testnet/kill or testnet/down returns, a member's port is free, however long its memory takes to be given back."""

import os
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from harness.cluster import ROOT

MEMBER = """
import mmap, signal, socket
memory = mmap.mmap(-1, 512 << 20, mmap.MAP_SHARED | mmap.MAP_POPULATE)
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
signal.pause()
"""


def is_free_after(*words: str) -> bool:
    with tempfile.TemporaryDirectory() as folder:
        own = Path(folder) / "n1"
        own.mkdir()
        with subprocess.Popen([sys.executable, "-c", MEMBER, "--data", own], stdout=subprocess.PIPE) as member:
            port = int(member.stdout.readline())
            (own / "command").touch()
            (own / "pid").write_text(str(member.pid))
            subprocess.run([ROOT / "testnet" / words[0], *words[1:]], env=os.environ | {"ROTA_TESTNET": folder})
            with socket.socket() as probe:
                is_free = member.poll() is not None and probe.connect_ex(("127.0.0.1", port)) != 0
            member.kill()
            return is_free


@pytest.mark.parametrize("command", ["kill n1", "down"])
def test_a_member_is_gone_after(command: str) -> None:
    assert is_free_after(*command.split())
