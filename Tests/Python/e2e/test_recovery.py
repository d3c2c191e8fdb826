"""The recovery file from the day of `init` restores secrets and a lost master, however often the key has changed since."""

import re
from pathlib import Path

from harness.cluster import eventually
from harness.fleet import Host, empty_fleet


def add_secret(host: Host) -> None:
    host.rota("secret", "set", "password", text="swordfish")
    host.rota("job", "add", "report", "--shell", "test $P = swordfish && echo right", "--secret", "P=secret:password")


def rotate(host: Host, key: int) -> None:
    host.rota("cluster", "key", "add")
    for step in ["use", key], ["rm", key - 1, "--yes"]:
        eventually(lambda: "✓" in host.rota("cluster", "key", *step, code=None) + host.notes)


def move_recovery_file(host: Host) -> Path:
    (file,) = host.home.glob("etc/recovery-*.key")
    assert file.stat().st_mode & 0o077 == 0
    return file.rename(host.home.parent / file.name)


def test_secrets_open_on_new_hosts_after_three_key_changes() -> None:
    with empty_fleet("sqlite") as fleet:
        old, new = fleet.first_host("master"), fleet.host("new")
        recovery, backup = move_recovery_file(old), fleet.folder / "rota.backup"
        # The backup's key is neither the first nor the last.
        rotate(old, 2)
        add_secret(old)
        old.rota("cluster", "backup", backup)
        assert recovery.name in old.notes
        for key in 3, 4, 5:
            rotate(old, key)
        old.kill()

        new.run("rota-master", "init", *new.options)
        new.start("master", "node")
        restore = "cluster", "restore", backup, "--recovery-file"
        assert recovery.name in new.rota(*restore, move_recovery_file(new), code=1)
        assert "not a recovery file" in new.rota(*restore, "etc/cluster.key", code=1)
        new.rota(*restore, recovery)
        new.rota("job", "run", "report", "--wait")
        new.kill()

        hasty = fleet.host("hasty")
        hasty.run("rota-master", "init", *hasty.options)
        hasty.start("master", "node")
        hasty.rota("cluster", "restore", backup)
        hasty.rota("job", "run", "report", "--wait", code=6)
        recovery.write_text(re.sub("(.{76})", "\\1\r\n", recovery.read_text()))
        hasty.rota(*restore, recovery, "--secrets-only")
        eventually(lambda: hasty.rota("job", "run", "report", "--follow", code=None) == "right")


def test_one_command_replaces_the_only_master() -> None:
    with empty_fleet("postgres") as fleet:
        old, web, new = fleet.first_host("master"), fleet.host("web"), fleet.host("new")
        replaced = move_recovery_file(old)
        create = "rota-master", "recovery", "create", "etc", "--config", "etc/master.conf"
        assert "--replace" in old.run(*create, code=1)
        old.run(*create, "--replace")
        recovery = move_recovery_file(old)
        web.join(old.rota("cluster", "join-token", "create", "web"))
        assert "\nlog-store" not in (web.home / "etc/node.conf").read_text(), "a package upgrade would ask about this change"
        web.start("node")
        add_secret(old)
        rotate(old, 2)
        old.kill()

        assert f"needs {recovery.name}" in new.run("rota-master", "recover", replaced, *new.options, code=1) and not new.files()
        new.run("rota-master", "recover", recovery, *new.options)
        assert "nothing has changed" in new.run("rota-master", "recover", recovery, *new.options)
        new.start("master")
        assert new.rota("job", "run", "report", "--follow") == "right"
        eventually(lambda: "forgotten" in new.rota("node", "forget", "first-master", "--yes", code=None) + new.notes)
        eventually(lambda: "all is well" in new.rota("status", code=None))

        assert "join token web names no running master" in new.rota("doctor", "-o", "json", code=None)
        assert "Stop it first" in new.rota("node", "forget", "web", "--yes", code=5)
        new.rota("node", "drain", "web", "--yes")
        web.stop()
        eventually(lambda: "forgotten" in new.rota("node", "forget", "web", "--yes", code=None) + new.notes)
        eventually(lambda: new.rota("node", "list", "-o", "name") == "node/new-master")
        assert new.rota("cluster", "key", "list", "-o", "name") == "key/2"
        assert new.rota("run", "logs", "report") == "right", "the master reads the log in the store"
        web.start("node")
        new.rota("job", "run", "report", "--wait")
        rotate(new, 3)
