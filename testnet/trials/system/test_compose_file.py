"""The Compose example of the manual, as podman-compose reads it. `make test-containers` builds the images and starts them."""

import re
import shutil
import subprocess
from pathlib import Path

from cluster import ROOT
from manual import FENCE, Page


def test_the_guide_prepares_the_compose_file_and_names_its_containers(tmp_path: Path) -> None:
    _, block = FENCE.findall(Page(ROOT / "docs/operate/containers.md").text)[0]
    _, enter, write_password, up, status = block.splitlines()
    shutil.copytree(ROOT / "packaging/containers", tmp_path / "packaging/containers", ignore=shutil.ignore_patterns(".env"))
    assert up.endswith(" up -d")
    # Even a dry run of `up` creates volumes and a network.
    dry_run = up.removesuffix("up -d") + "--dry-run start 2>&1"

    def run(*lines: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["bash", "-ec", "\n".join(lines)], cwd=tmp_path, env={"PATH": "/usr/bin"}, text=True, capture_output=True)

    refused = run(enter, dry_run)
    assert refused.returncode != 0 and "STORE_PASSWORD" in refused.stdout
    done = run(enter, write_password, dry_run)
    assert done.returncode == 0, done.stdout + done.stderr
    containers = set(re.findall(r"^podman start (\S+)", done.stdout, re.M))
    assert containers == {f"rota_{name}_1" for name in ("store", "set-up", "m1", "m2", "n1", "n2", "n3")}
    assert status.split()[2] in containers
