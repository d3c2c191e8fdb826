"""The tar file's installer, with folders of the test in place of /opt and /usr."""

import re
import shutil
import subprocess
from pathlib import Path

from harness.cluster import PROGRAMS, ROOT, eventually
from harness.fleet import empty_fleet

PARTS = """docs examples clients licences lib/systemd/system lib/sysusers.d lib/tmpfiles.d share/man/man1 share/man/man8
    share/bash-completion/completions"""


def unpack(folder: Path, root: Path) -> None:
    """Lays out a folder as packaging/dist does, with links to the programs, and an installer for a host at `root`."""
    for part in "bin", "libexec", *PARTS.split():
        (folder / part).mkdir(parents=True)
        (folder / part / "file").touch()
    for name in "Containerfile", "README.md", "CHANGELOG.md", "SECURITY.md", "lib/libpatched.so":
        (folder / name).write_text("old")
    [loader] = re.findall(r"^\s(/\S+)", subprocess.check_output(["ldd", PROGRAMS / "rota"], text=True), re.M)
    for program in "rota", "rota-node", "rota-master":
        shutil.copy(ROOT / "packaging/folder/start", folder / "bin" / program)
        shutil.copy(loader, folder / "lib" / program)
        (folder / "libexec" / program).symlink_to(PROGRAMS / program)
    script = (ROOT / "packaging/folder/install").read_text()
    (folder / "install").write_text(re.sub(r"/opt/rota|/usr/", rf"{root}\g<0>", script))
    (folder / "install").chmod(0o755)


def install(folder: Path, root: Path) -> Path:
    """Runs the installer of `folder` without root's rights or systemd, and returns the current build's folder."""
    stubs = 'id() { echo 0; }; systemctl() { :; }; alias systemd-sysusers=: systemd-tmpfiles=:; . "$0"'
    subprocess.run(["sh", "-c", stubs, folder / "install"], check=True)
    return (root / "opt/rota/current").resolve()


def test_a_rebuilt_tar_file_is_installed_and_the_doctor_names_who_lacks_it() -> None:
    with empty_fleet("sqlite") as fleet:
        folder, root = fleet.folder / "unpacked", fleet.folder / "root"
        unpack(folder, root)
        version = subprocess.check_output([PROGRAMS / "rota", "version"], text=True).split()[1]
        # As the installers of earlier releases leave a host.
        shutil.copytree(folder, root / "opt/rota" / version, symlinks=True)
        (root / "opt/rota/current").symlink_to(version)
        old = install(folder, root)
        (folder / "dev").mkdir()
        assert install(folder, root) == install(old, root) == old, "the same contents are the same build, wherever they are"

        host = fleet.host("first")
        host.environment["PATH"] = f"{root}/opt/rota/current/bin:/usr/bin:/bin"
        host.run("rota-master", "init", "--store", fleet.store, *host.options)
        host.start("master", "node")

        def warnings() -> list[str]:
            found = [line for line in host.rota("doctor", "-o", "jsonl", code=None).splitlines() if '"versions"' in line]
            return re.findall(r'"detail":"([^"]*build[^"]*)"', "".join(found))

        def restart(role: str) -> None:
            member = host.members.pop(role)
            member.terminate()
            member.wait()
            host.start(role)

        assert not warnings()
        (folder / "lib/libpatched.so").write_text("new")
        new = install(folder, root)
        assert [(build / "lib/libpatched.so").read_text() for build in (old, new)] == ["old", "new"]
        was, now = (build.name.removeprefix(f"{version}+") for build in (old, new))
        eventually(lambda: sum(f"still runs the build {was}" in line for line in warnings()) == 2)
        restart("master")
        eventually(lambda: any(f"{was} on first" in line and f"{now} on first-master" in line for line in warnings()))
        restart("node")
        eventually(lambda: not warnings())
