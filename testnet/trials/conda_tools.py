"""Programs that tests need and Debian does not have."""

import shutil
import subprocess

import pytest

from cluster import ROOT


def find(program: str, package: str) -> str:
    """The one on the PATH, or that of conda-forge's `package`. The test is skipped if neither can be had."""
    folder = ROOT / ".build/tools" / program
    if found := shutil.which(program) or shutil.which(program, path=folder / "bin"):
        return found
    if not shutil.which("micromamba"):
        pytest.skip(f"it needs {program} on the PATH, or micromamba to install that")
    subprocess.run(["micromamba", "create", "--quiet", "--yes", "-p", folder, "-c", "conda-forge", package], check=True)
    return str(folder / "bin" / program)
