"""The guides that run Rota from its images, with real Podman and a real Kubernetes. Their steps are in image_guides.py."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness import conda_tools
from harness.cluster import PROGRAMS, ROOT, command_of
from harness.image_builds import ISOLATED, build_variables, podman_settings

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("images")]

STEPS = command_of("image_guides")


def build_images(home: Path) -> None:
    # The guide writes dist/ and .env, so it gets a copy of the repository.
    shutil.copytree(ROOT, home / "rota", symlinks=True, ignore=shutil.ignore_patterns(".*", "bin", "dist"))
    (home / "rota/.build").symlink_to(ROOT / ".build")
    subprocess.run([*ISOLATED, *STEPS, "build"], cwd=home / "rota", env=build_variables(home), check=True)


@pytest.fixture(scope="module")
def home(root: None) -> Iterator[Path]:
    """The home folder of a reader who has built the images from the programs under test."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        build_images(Path(folder))
        yield Path(folder)


def follow(part: str, home: Path, *tools: str) -> None:
    """Runs one part of image_guides.py, in a network that has no way out."""
    path = [PROGRAMS, *(Path(tool).parent for tool in tools), "/usr/sbin", "/usr/bin"]
    with tempfile.TemporaryDirectory() as scratch:
        os.chmod(scratch, 0o755)
        variables = podman_settings(home) | {"PATH": ":".join(map(str, path)), "HOME": scratch, "TMPDIR": scratch, "LANG": "C.UTF-8"}
        subprocess.run(["unshare", "--net", *ISOLATED, *STEPS, part], cwd=home / "rota", env=variables, check=True)


def test_compose_starts_a_cluster(home: Path) -> None:
    follow("compose", home)


def test_a_container_joins_and_runs_a_program_from_the_dockerfile(home: Path) -> None:
    follow("join", home)


def test_the_kubernetes_guide_works_from_install_to_uninstall(home: Path) -> None:
    kubelet = conda_tools.find("kubelet", "kubernetes-server=1.34", "kubernetes-client=1.34")
    follow("helm", home, kubelet, conda_tools.find("helm", "kubernetes-helm"))
