"""Holds each worker library against clients/conformance, and then a copy of it with a planted mistake. Words name the libraries."""

import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import java_library
from cluster import ROOT, check, choose

SUITE = ROOT / "clients/conformance"


def conforms(name: str, command: list[str]) -> None:
    check(f"the {name} library passes", subprocess.run([sys.executable, "-B", SUITE / "suite.py", *command]).returncode == 0)


def is_caught(mistake: str, case: str, finding: str, command: list[str]) -> None:
    done = subprocess.run([sys.executable, "-B", SUITE / "suite.py", "--only", case, *command], capture_output=True, text=True)
    check(f"the suite catches a copy that {mistake}", done.returncode == 1 and finding in done.stdout)


def plant(path: Path, right: str, wrong: str) -> None:
    text = path.read_text()
    assert text.count(right) == 1, f"{path.name} has changed: plant another mistake"
    path.write_text(text.replace(right, wrong))


def swift(folder: Path) -> None:
    conforms("Swift", [str(ROOT / ".build/debug/protocol-worker")])
    # As one module, which needs no package around it.
    for module in ROOT / "Sources/Clients/RotaWorker", ROOT / "Sources/System/HTTPClient", SUITE / "protocol-worker":
        for source in module.glob("*.swift"):
            text = re.sub(r".*import (RotaWorker|HTTPClient)\n|^\w+ (?=import )", "", source.read_text(), flags=re.M)
            (folder / source.name).write_text(text)
    plant(folder / "WorkLoop.swift", ", .now < leaseEnd {", " {")
    flags = ["-swift-version", "6", "-wmo", "-suppress-warnings", "-package-name", "rota", "-I", ROOT / "Sources/System/C/CCurl", "-lcurl"]
    subprocess.run(["swiftc", *flags, *folder.glob("*.swift"), "-o", folder / "planted"], check=True)
    is_caught("starts a handler after its lease", "nothing starts", "found [[], [], ['began']]", [str(folder / "planted")])


def python(folder: Path) -> None:
    for source in ROOT / "clients/python/rota_worker.py", SUITE / "protocol_worker.py":
        shutil.copy(source, folder)
    command = [sys.executable, "-B", str(folder / "protocol_worker.py")]
    conforms("Python", command)
    plant(folder / "rota_worker.py", "if run._end and is_all else", "if run._end else")
    is_caught("reports an end before the last output", "large and odd", "found '😀", command)


def java(folder: Path) -> None:
    conforms("Java", java_library.application(SUITE / "ProtocolWorker.java", folder))
    copy = shutil.copytree(ROOT / "clients/java", folder / "copy")
    plant(copy / "src/main/java/rota/OpenRun.java", "!isOurs && !isBusy", "!isOurs")
    command = java_library.application(SUITE / "ProtocolWorker.java", folder, copy)
    is_caught("gives away the slot of a handler that still runs", "kill that is ignored", "wanted (None, '')", command)


def junit(folder: Path) -> None:
    check("the Java library's own tests pass", subprocess.run([ROOT / "clients/java/build", "test"], cwd=folder).returncode == 0)


PARTS: list[Callable[..., None]] = [swift, python, java, junit]
for part in choose(PARTS, sys.argv[1:], long=[]):
    with tempfile.TemporaryDirectory() as name:
        part(Path(name))
