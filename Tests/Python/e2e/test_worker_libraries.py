"""Holds each worker library against clients/conformance, and then a copy of it with a planted mistake."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from harness import java_library
from harness.cluster import ROOT

SUITE = ROOT / "clients/conformance"


def conforms(name: str, command: list[str]) -> None:
    assert subprocess.run([sys.executable, "-B", SUITE / "suite.py", *command]).returncode == 0, f"the {name} library passes"


def is_caught(mistake: str, case: str, finding: str, command: list[str]) -> None:
    done = subprocess.run([sys.executable, "-B", SUITE / "suite.py", "--only", case, *command], capture_output=True, text=True)
    assert done.returncode == 1 and finding in done.stdout, f"the suite catches a copy that {mistake}"


def plant(path: Path, right: str, wrong: str) -> None:
    text = path.read_text()
    assert text.count(right) == 1, f"{path.name} has changed: plant another mistake"
    path.write_text(text.replace(right, wrong))


@pytest.mark.slow
def test_swift(tmp_path: Path) -> None:
    conforms("Swift", [str(ROOT / ".build/debug/protocol-worker")])
    copy = shutil.copytree(ROOT / "Sources/Clients/RotaWorker", tmp_path / "RotaWorker")
    plant(copy / "WorkLoop.swift", ", .now < lease.end {", " {")
    swiftc = ["swiftc", "-swift-version", "6", "-wmo", "-suppress-warnings", "-package-name", "rota"]
    swiftc += ["-I", ".", "-I", str(ROOT / "Sources/System/C/CCurl")]
    for module in ROOT / "Sources/System/HTTPClient", copy:
        as_library = ["-c", "-parse-as-library", "-emit-module", "-module-name", module.name, "-o", f"{module.name}.o"]
        subprocess.run([*swiftc, *as_library, *sorted(module.glob("*.swift"))], cwd=tmp_path, check=True)
    as_program = ["-o", "planted", "RotaWorker.o", "HTTPClient.o", "-lcurl"]
    subprocess.run([*swiftc, *as_program, *sorted(SUITE.glob("protocol-worker/*.swift"))], cwd=tmp_path, check=True)
    is_caught("starts a handler after its lease", "nothing starts", "found [[], [], ['began']]", [str(tmp_path / "planted")])


@pytest.mark.slow
def test_python(tmp_path: Path) -> None:
    shutil.copytree(ROOT / "clients/python/rota_worker", tmp_path / "rota_worker")
    shutil.copy(SUITE / "protocol_worker.py", tmp_path)
    command = [sys.executable, "-B", str(tmp_path / "protocol_worker.py")]
    conforms("Python", command)
    plant(tmp_path / "rota_worker/_work_loop.py", "if run._end and is_all else", "if run._end else")
    is_caught("reports an end before the last output", "large and odd", "found '😀", command)


@pytest.mark.slow
def test_java(tmp_path: Path) -> None:
    conforms("Java", java_library.application(SUITE / "ProtocolWorker.java", tmp_path))
    copy = shutil.copytree(ROOT / "clients/java", tmp_path / "copy")
    plant(copy / "src/main/java/rota/OpenRun.java", "!isOurs && !isBusy", "!isOurs")
    command = java_library.application(SUITE / "ProtocolWorker.java", tmp_path, copy)
    is_caught("gives away the slot of a handler that still runs", "kill that is ignored", "wanted (None, '')", command)


def test_junit(tmp_path: Path) -> None:
    assert subprocess.run([ROOT / "clients/java/build", "test"], cwd=tmp_path).returncode == 0, "the Java library's own tests pass"
