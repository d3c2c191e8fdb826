"""A busy cluster that is judged by the effects of its work, and hosts that come back from its backups."""

import contextlib
import json
import re
import shutil
from datetime import datetime
from pathlib import Path

from harness.cluster import eventually
from harness.fleet import Fleet, Host
from harness.providers import Providers
from harness.store_copies import copy_store


def apply(host: Host, *items: object) -> None:
    host.rota("apply", "-f", "-", text="\n---\n".join(map(json.dumps, items)))


def lines(file: Path) -> list[str]:
    return file.read_text().splitlines() if file.exists() else []


class Original:
    """Runs a job every second, and would send an alert about any problem."""

    def __init__(self, fleet: Fleet, host: Host) -> None:
        self.fleet, self.host, self.providers = fleet, host, Providers()
        self.recovery = next(host.home.glob("etc/recovery-*.key"))
        host.rota("channel", "add", "ops", "--type", "webhook", "--url", f"{self.providers.url}/ops", "--yes")
        tick = {"schedule": "* * * * * *", "overlap": "allow", "misfire": "all(1000)"}
        apply(
            host,
            {"name": "tick", "spec": tick | {"shell": f"echo $ROTA_SCHEDULED_AT $ROTA_NODE >>{fleet.folder}/ticks"}},
            {"name": "manual", "spec": {"shell": f"echo $ROTA_NODE >>{fleet.folder}/manual"}},
            {"name": "timed", "spec": {"timers": {}, "shell": f"echo $ROTA_NODE >>{fleet.folder}/timed"}},
        )
        self.await_ticks(1)

    def ticks(self) -> list[int]:
        found = [line.split() for line in lines(self.fleet.folder / "ticks")]
        return sorted(int(datetime.fromisoformat(time).timestamp()) for time, node in found if node == self.host.name)

    def await_ticks(self, count: int) -> None:
        wanted = len(self.ticks()) + count
        eventually(lambda: len(self.ticks()) >= wanted, what="the original goes on running its job")

    def check_is_undisturbed(self) -> None:
        """Each second has run once, edits take effect, and it knows no other members."""
        name = f"new-{len(self.ticks())}"
        self.host.rota("job", "add", name, "--shell", "echo ran")
        assert self.host.rota("job", "run", name, "--follow") == "ran"
        eventually(lambda: (ticks := self.ticks()) == list(range(ticks[0], ticks[-1] + 1)), 20, "each second has run once")
        assert "job/only-in-copy" not in self.host.rota("job", "list", "-o", "name")
        ports = [int(member["gossip"].rpartition(":")[2]) for member in self.host.items("node", "list")]
        assert sorted(ports) == [self.host.port + 2, self.host.port + 3], ports
        assert "all is well" in self.host.rota("status")
        assert not self.host.items("message", "list")

    def restore_backup(self, *more: str) -> Host:
        backup, host = self.fleet.folder / "rota.backup", self.fleet.host("restored")
        self.host.rota("cluster", "backup", backup)
        host.run("rota-master", "init", *host.options)
        host.start("master", "node")
        host.rota("cluster", "restore", backup, "--recovery-file", self.recovery, *more)
        return host

    def recover_on_copy(self, stack: contextlib.ExitStack, *more: str) -> Host:
        host = self.fleet.host("recovered")
        url = copy_store(self.fleet, "dump", stack)
        host.run("rota-master", "recover", self.recovery, "--store", url, *more, *host.options)
        host.start("master", "node")
        return host

    def clone_host(self, stack: contextlib.ExitStack) -> Host:
        """A host with the same names, keys and data, at other ports and on a snapshot of the store."""
        host, url = self.fleet.host("clone"), copy_store(self.fleet, "snapshot", stack, is_snapshot=True)
        # The members have seen more than the snapshot holds, and their lists are at a later revision than the hold will be.
        edit_more_than_the_original(self.host, "after-the-snapshot")
        self.await_ticks(4)
        ignored = shutil.ignore_patterns("runner", "*.log", "*.new", "*-shm")
        shutil.copytree(self.host.home, host.home, ignore=ignored, dirs_exist_ok=True)
        ports = {str(self.host.port + offset): str(host.port + offset) for offset in range(4)}
        for file in [*host.home.glob("etc/*.conf"), *host.home.glob(".config/rota/*")]:
            text = file.read_text().replace(str(self.host.home), str(host.home))
            file.write_text(re.sub(r"(?<=:)\d{4}\b", lambda port: ports.get(port[0], port[0]), text))
        (host.home / "etc/store.url").write_text(url)
        host.run("rota-master", "store", "accept", "--hold", "--yes", "--config", "etc/master.conf")
        host.start("master", "node")
        return host


def edit_more_than_the_original(copy: Host, name: str = "only-in-copy") -> None:
    for number in range(20):
        apply(copy, {"name": name, "spec": {"shell": f"echo {number}"}})
