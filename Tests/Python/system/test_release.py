"""The files of a release, and the workflows that make and test them."""

import json
import os
import platform
import re
import shutil
import subprocess
import tempfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from harness import conda_tools
from harness.cluster import PROGRAMS, ROOT, eventually, free_port, is_listening
from harness.image_builds import CACHE, ISOLATED, build_variables

WORKFLOWS = sorted(ROOT.glob(".github/workflows/*.yml"))


def test_actionlint_accepts_the_workflows() -> None:
    assert WORKFLOWS and subprocess.run([conda_tools.find("actionlint", "actionlint"), *WORKFLOWS], cwd=ROOT).returncode == 0


def workflow(name: str) -> Any:
    return yaml.load((ROOT / f".github/workflows/{name}.yml").read_text(), yaml.BaseLoader)


def test_each_commit_gets_the_parts_of_the_local_script_and_one_build() -> None:
    jobs = workflow("ci")["jobs"]
    hosted = [part for job in jobs.values() for step in job["steps"] for part in re.findall(r"^\.ci/run ([\w-]+)", step.get("run", ""))]
    local = re.findall(r"^commit=\((.*)\)", (ROOT / ".ci/run").read_text(), re.M)[0].split()
    assert sorted(hosted + jobs["test"]["strategy"]["matrix"]["part"]) == sorted(local)
    assert jobs["test"]["needs"] == "build" and jobs["test"]["env"] == {"ROTA_PROGRAMS": ".build/debug"}


def test_the_full_check_runs_every_night_and_before_a_release() -> None:
    check, release = workflow("check"), workflow("release")["jobs"]
    assert "schedule" in check["on"] and {"run": "make check"} in check["jobs"]["check"]["steps"]
    assert release["check"]["uses"].endswith("/check.yml") and "check" in release["draft"]["needs"]


def test_a_release_is_built_and_tested_on_both_processors() -> None:
    jobs = workflow("release")["jobs"]
    runners = {entry["processor"]: entry["runner"] for entry in jobs["build"]["strategy"]["matrix"]["include"]}
    assert set(runners) == {"amd64", "arm64"} and jobs["check-arm64"]["runs-on"] == runners["arm64"]
    assert set(jobs["draft"]["needs"]) == set(jobs) - {"draft"}


def test_only_a_published_release_is_pushed() -> None:
    (pushing,) = [yaml.load(path.read_text(), yaml.BaseLoader) for path in WORKFLOWS if "packaging/push" in path.read_text()]
    assert pushing["on"] == {"release": {"types": ["published"]}}


class Release:
    """What `make artifacts` makes of the programs under test, for a registry on this machine."""

    def __init__(self, home: Path) -> None:
        self.home, self.files, self.port = home, home / "dist", free_port()
        self.registry = f"127.0.0.1:{self.port}/team"
        self.version = subprocess.check_output([PROGRAMS / "rota", "version"], text=True).split()[1]
        variables = build_variables(home) | {"DESTDIR": str(self.files), "ROTA_REGISTRY": self.registry}
        subprocess.run([*ISOLATED, "make", "artifacts"], cwd=ROOT, env=variables, check=True)

    def shell(self, script: str, **variables: str) -> str:
        command = [*ISOLATED, "bash", "-ec", script]
        return subprocess.check_output(command, cwd=self.home, env=build_variables(self.home) | variables, text=True)


@pytest.fixture(scope="module")
def release(root: None) -> Iterator[Release]:
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        yield Release(Path(folder))


@pytest.fixture
def clean_up(release: Release) -> Iterator[None]:
    """Deletes the images and the folder `scratch` after a test, because the temporary folder may be in memory."""
    (release.home / "scratch").mkdir()
    yield
    shutil.rmtree(release.home / "scratch")
    release.shell("podman rmi --all --force")


@pytest.mark.slow
@pytest.mark.xdist_group("release")
def test_one_target_makes_every_file_with_its_checksum(release: Release) -> None:
    version = release.version
    machine = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    wanted = {f"{package}_{version}_{machine}.deb" for package in ("rota", "rota-node", "rota-master")}
    wanted |= {f"rota-{version}-linux-{machine}.tar.gz", f"rota_worker-{version}-py3-none-any.whl"}
    wanted |= {f"rota-worker-{version}.jar", f"rota-worker-{version}-sources.jar", f"rota-worker-{version}.tgz"}
    wanted |= {f"rota-{role}-{version}-linux-{machine}.oci.tar" for role in ("master", "node")} | {f"rota-{version}.tgz"}
    checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=release.files, text=True)
    assert set(checked.splitlines()) == {f"{name}: OK" for name in wanted}
    with zipfile.ZipFile(release.files / f"rota-worker-{version}.jar") as jar:
        assert {"module-info.class", "rota/boot/RotaAutoConfiguration.class"} <= set(jar.namelist())
    listing = subprocess.check_output(["dpkg", "--contents", release.files / f"rota-master_{version}_{machine}.deb"], text=True)
    assert "usr/share/rota/manual/index.html" in listing
    assert f"\n## {version}" in (ROOT / "CHANGELOG.md").read_text()


@pytest.mark.slow
@pytest.mark.xdist_group("release")
def test_the_pushed_chart_names_the_pushed_images(release: Release, clean_up: None) -> None:
    # An image without programs stands for those that the other processor's runner builds.
    other = "amd64" if platform.machine() == "aarch64" else "arm64"
    release.shell(f"""mkdir scratch/dist
        ln dist/* scratch/dist
        printf 'FROM scratch\\nCOPY SHA256SUMS /' | podman build --arch {other} --tag other --file - dist
        for role in master node; do podman push other oci-archive:scratch/dist/rota-$role-{release.version}-linux-{other}.oci.tar; done""")
    release.shell("openssl req -x509 -newkey rsa -nodes -subj /CN=registry -addext subjectAltName=IP:127.0.0.1 -keyout key -out pem")
    http = {"addr": f"127.0.0.1:{release.port}", "tls": {"certificate": "pem", "key": "key"}}
    storage = {"filesystem": {"rootdirectory": str(release.home / "scratch")}}
    (release.home / "registry.yaml").write_text(json.dumps({"version": "0.1", "storage": storage, "http": http}))
    helm = Path(conda_tools.find("helm", "kubernetes-helm"))
    variables = {"SSL_CERT_FILE": str(release.home / "pem"), "PATH": f"{helm.parent}:/usr/sbin:/usr/bin", "HOME": str(release.home)}
    with subprocess.Popen(["docker-registry", "serve", "registry.yaml"], cwd=release.home, stdout=subprocess.DEVNULL) as server:
        try:
            eventually(lambda: is_listening(release.port))
            release.shell(f"{ROOT}/packaging/push {release.version} scratch/dist", **variables)
            chart = release.shell(f"helm template oci://{release.registry}/charts/rota --version {release.version}", **variables)
            master, node = (f"{release.registry}/rota-{role}:{release.version}" for role in ("master", "node"))
            assert set(re.findall(r"image: (\S+)", chart)) == {master, node}
            for image in master, node:
                listed = json.loads(release.shell(f"skopeo inspect --raw docker://{image}", **variables))["manifests"]
                assert sorted(entry["platform"]["architecture"] for entry in listed) == ["amd64", "arm64"]
            assert release.version in release.shell(f"podman run --rm --network none {node} rota-node --version", **variables)
            assert json.loads(release.shell(f"skopeo inspect --config docker://{master}", **variables))["config"]["Cmd"][0] == "rota-master"
        finally:
            server.kill()


@pytest.mark.slow
@pytest.mark.xdist_group("release")
def test_the_tar_file_builds_an_image_for_any_user(release: Release, clean_up: None) -> None:
    release.shell(f"""cd scratch
        tar -xf ../dist/*.tar.gz
        mkdir base
        flock {CACHE}/rota-images/base.lock cp {CACHE}/rota-images/base.tar base
        printf 'FROM scratch\\nADD base.tar /' | podman build --tag debian --file - base
        rm -r base
        podman build --layers=false --network none --build-arg BASE=localhost/debian --tag rota rota-{release.version}""")
    script = "rota version; rota-node --version; rota-master --version; curl --version >/dev/null"
    said = release.shell(f"podman run --rm --network none --read-only --passwd=false --user 54321 rota bash -ec '{script}'")
    assert said.count(release.version) == 3
