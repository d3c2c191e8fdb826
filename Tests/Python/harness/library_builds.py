"""Builds the programs that test the TypeScript and Go libraries."""

import os
import subprocess
from pathlib import Path

from harness.cluster import ROOT

GO = ROOT / "clients/go"


def typescript(folder: Path, program: str) -> list[str]:
    """Returns the command of a program in clients/typescript/test."""
    subprocess.run([ROOT / "clients/typescript/build", "tests", folder], check=True)
    return ["node", str(folder / f"{program}.js")]


def go_environment() -> dict[str, str]:
    """Go gets nothing from the network, and has the C compiler that its race detector needs."""
    tools = subprocess.check_output([GO / "toolchain"], text=True).strip()
    settings = {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GOCACHE": str(ROOT / ".build/go-cache"), "CGO_ENABLED": "1", "CC": "gcc"}
    return os.environ | settings | {"PATH": f"{tools}:{os.environ['PATH']}"}


def go(folder: Path, program: str, *flags: str) -> list[str]:
    """Returns the command of a program in clients/go/internal."""
    subprocess.run(["go", "build", *flags, "-o", folder / program], cwd=GO / "internal" / program, env=go_environment(), check=True)
    return [str(folder / program)]
