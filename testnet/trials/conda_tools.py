"""Programs that tests need and Debian does not have."""

import fcntl
import shutil
import subprocess

import pytest

from cluster import ROOT


def find(program: str, *packages: str) -> str:
    """The one on the PATH, or that of conda-forge's `packages`. The test is skipped if neither can be had."""
    folder = ROOT / ".build/tools" / program
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(folder.with_suffix(".lock"), "w") as lock:
        # A test in another process may be installing the same program.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if found := shutil.which(program) or shutil.which(program, path=folder / "bin"):
            return found
        if not shutil.which("micromamba"):
            pytest.skip(f"it needs {program} on the PATH, or micromamba to install that")
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "-p", folder, "-c", "conda-forge", *packages], check=True)
    return str(folder / "bin" / program)
