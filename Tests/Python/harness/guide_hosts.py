"""Hosts and stores for the pages that install a cluster. `guide_sudo` runs their `sudo` and `ssh` commands in folders, on loopback."""

import os
import subprocess

from harness.cluster import FIXTURES, ROOT
from harness.guide_reader import GuideReader


def provide_hosts(reader: GuideReader) -> None:
    """Puts the reader on web1, where the programs are installed and no cluster exists yet."""
    reader.nodes = 0
    commands = reader.home / ".commands"
    commands.mkdir()
    for name in "sudo", "ssh":
        (commands / name).symlink_to(FIXTURES / "guide_sudo")
    reader.environment |= {"PATH": f"{commands}:{reader.environment['PATH']}", "FIRST_PORT": str(reader.port)}
    reader.replacements |= {
        "/etc/rota": f"{reader.home}/web1/etc",
        "/var/lib/rota": f"{reader.home}/web1/data",
        "localhost:8470": f"localhost:{reader.port}",
    }
    reader.stack.callback(stop_members, reader)


def stop_members(reader: GuideReader) -> None:
    for file in list(reader.home.glob("web*/*.pid")):
        reader.type(f"ssh {file.parent.name} sudo systemctl stop {file.stem}")


def provide_store(reader: GuideReader, kind: str = "postgres", written: str = "postgres://rota:PASSWORD@db1/rota") -> str:
    """Starts a private server whose URL replaces `written`. Call it before `provide_hosts`, so that the server outlives the members."""
    script, folder = ROOT / "testnet" / kind, reader.home / kind
    url = subprocess.check_output([script, "start", folder, "--while", str(os.getpid())], text=True).strip()
    reader.stack.callback(subprocess.run, [script, "remove", folder], check=True)
    reader.replacements[written] = url
    return url
