"""The files of a release, and the workflows that make and test them."""

import os
import re
import subprocess
import zipfile
from pathlib import Path

import pytest
import yaml

import conda_tools
from cluster import PROGRAMS, ROOT

WORKFLOWS = sorted(ROOT.glob(".github/workflows/*.yml"))


def test_actionlint_accepts_the_workflows() -> None:
    assert WORKFLOWS and subprocess.run([conda_tools.find("actionlint", "actionlint"), *WORKFLOWS], cwd=ROOT).returncode == 0


def test_the_workflow_has_the_targets_of_the_local_script() -> None:
    jobs = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())["jobs"]
    hosted = " ".join(jobs["check"]["strategy"]["matrix"]["targets"]).split()
    local = re.findall(r"\bcheck ([\w-]+)", (ROOT / ".ci/run").read_text())
    assert sorted(hosted) == sorted(local) and {"lint", "test", "test-e2e", "test-system"} <= set(hosted)


@pytest.mark.slow
def test_one_target_makes_every_file_with_its_checksum(tmp_path: Path) -> None:
    version = subprocess.check_output([PROGRAMS / "rota", "version"], text=True).split()[1]
    machine = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    # The programs of a debug build are large, and compressing them well would take minutes.
    variables = {"DESTDIR": str(tmp_path), "ROTA_PROGRAMS": str(PROGRAMS), "DPKG_DEB_COMPRESSOR_LEVEL": "0", "GZIP": "-1"}
    subprocess.run(["make", "artifacts"], cwd=ROOT, env=os.environ | variables, check=True)
    wanted = {f"{package}_{version}_{machine}.deb" for package in ("rota", "rota-node", "rota-master")}
    wanted |= {f"rota-{version}-linux-{machine}.tar.gz", f"rota_worker-{version}-py3-none-any.whl"}
    wanted |= {f"rota-worker-{version}.jar", f"rota-worker-{version}-sources.jar"}
    checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=tmp_path, text=True)
    assert set(checked.splitlines()) == {f"{name}: OK" for name in wanted}
    with zipfile.ZipFile(tmp_path / f"rota-worker-{version}.jar") as jar:
        assert {"module-info.class", "rota/boot/RotaAutoConfiguration.class"} <= set(jar.namelist())
    listing = subprocess.check_output(["dpkg", "--contents", tmp_path / f"rota-master_{version}_{machine}.deb"], text=True)
    assert "usr/share/rota/manual/index.html" in listing
    assert f"\n## {version}" in (ROOT / "CHANGELOG.md").read_text()
