"""What works on a master's host without a person: a backup through a pipe, and `rota` while that host's master is down."""

import json
import shlex

from harness.cluster import eventually
from harness.fleet import Host, empty_fleet


def shell(host: Host, line: str, code: int = 0) -> str:
    return host.run("bash", "-o", "pipefail", "-c", line, code=code)


def test_a_backup_token_fills_a_pipe_that_another_cluster_restores() -> None:
    with empty_fleet("sqlite") as old_fleet, empty_fleet("sqlite") as new_fleet:
        old, new = old_fleet.first_host("master"), new_fleet.first_host("master", "node")
        # More than a pipe holds.
        for name in "a", "b", "c", "d":
            old.rota("job", "add", name, "--shell", "true " + name * 30_000)
        assert "--cluster" in old.rota("token", "create", "nightly", "--role", "backup", code=1)
        old.environment["ROTA_TOKEN"] = old.rota("token", "create", "nightly", "--cluster", "--role", "backup")
        for refused in "job list", "token create more --cluster --role admin", "whoami":
            assert "only read a backup" in old.rota(*refused.split(), code=4)

        shell(old, "rota cluster backup - -o json 2>summary | gzip >backup.gz")
        assert json.loads((old.home / "summary").read_text())["jobs"] == 4
        assert "No space left" in shell(old, "rota cluster backup - >/dev/full", code=1)
        shell(old, "rota cluster backup - | head -c 1", code=141)

        unpack = f"gunzip <{old.home}/backup.gz"
        assert "truncated" in shell(new, f"{unpack} | head -c -30 | rota cluster restore -", code=1)
        assert not new.items("job", "list")
        eventually(lambda: "1 of 1 nodes alive" in new.rota("status", code=None))
        shell(new, f"{unpack} | rota cluster restore -")
        assert [job["name"] for job in new.items("job", "list")] == ["a", "b", "c", "d"]


def test_each_host_of_a_master_reaches_the_other_master() -> None:
    with empty_fleet("sqlite") as fleet:
        first, second, laptop = fleet.first_host("master", "node"), fleet.host("second"), fleet.host("laptop")
        invitation = first.rota("cluster", "invite", "--role", "master")
        second.join(invitation, role="master")
        assert "nothing has changed" in second.join(invitation, role="master")
        # Its own master has not started yet.
        eventually(lambda: "admin@second" in second.rota("token", "list", code=None))
        assert [token["name"] for token in second.items("token", "list")] == ["admin", "admin@second"]
        second.start("master")
        eventually(lambda: sum(node["state"] == "alive" for node in second.items("node", "list")) == 3)
        client = second.rota("cluster", "invite", "--role", "client")
        token = second.rota("token", "create", "ada")

        # No command has run on the first host since the second joined, so only its node knows.
        master = first.members.pop("master")
        master.terminate()
        master.wait()
        eventually(lambda: "added" in first.rota("job", "add", "one", "--shell", "true", code=None))
        first.stop()
        first.rota("job", "add", "two", "--shell", "true")
        assert f":{second.port}" in first.rota("context", "show")
        assert "No master can be reached" in first.rota("job", "list", "--url", f"https://127.0.0.1:{first.port}", code=8)

        second.stop()
        first.start("master")
        laptop.run(*shlex.split(client), text=token)
        for host in second, laptop:
            eventually(lambda: [job["name"] for job in host.items("job", "list")] == ["one", "two"])
