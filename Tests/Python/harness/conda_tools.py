"""Programs that tests need and Debian does not have."""

import fcntl
import shutil
import subprocess
from pathlib import Path

import pytest

from harness.cluster import ROOT


def find(program: str, *packages: str) -> str:
    """The one on the PATH, or that of conda-forge's `packages`. The test is skipped if neither can be had."""
    return shutil.which(program) or str(install(program, packages) / program)


def programs_of(package: str, version: str) -> Path:
    """The folder with the programs of one version, whatever is on the PATH."""
    return install(f"{package}-{version}", (f"{package}={version}",))


def install(name: str, packages: tuple[str, ...]) -> Path:
    folder = ROOT / ".build/tools" / name
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        # A test in another process may be installing the same program.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "bin").exists():
            if not shutil.which("micromamba"):
                pytest.skip(f"it needs {name}, or micromamba to install that")
            subprocess.run(["micromamba", "create", "--quiet", "--yes", "-p", folder, "-c", "conda-forge", *packages], check=True)
    return folder / "bin"
