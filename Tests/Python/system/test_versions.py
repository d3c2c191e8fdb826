"""The ends of docs/reference/supported.md that Debian does not have. The other suites test Debian's own versions."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from harness import conda_tools, java_library, library_builds, swift_tests
from harness.cluster import ROOT, Cluster

SUITE = ROOT / "clients/conformance"


@pytest.mark.slow
@pytest.mark.parametrize("version", ["13", "18"])
def test_the_stores_suite_passes_on_postgresql(version: str, subtests: pytest.Subtests, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_POSTGRES", str(conda_tools.programs_of("postgresql", version)))
    with Cluster("postgres") as cluster:
        assert f"starting PostgreSQL {version}." in "".join(log.read_text() for log in cluster.folder.glob("*/log"))
    for module in "LockLeaseTests", "LogSinkTests":
        files = [file for file in swift_tests.files_of(module) if not file.startswith(("Etcd", "Gateway", "SQLite"))]
        swift_tests.run(f"{module}-postgresql-{version}", module, files, subtests)


@pytest.mark.slow
@pytest.mark.parametrize(
    "package, version", [("python", "3.9"), ("python", "3.14"), ("nodejs", "18"), ("nodejs", "26"), ("go-nocgo", "1.26"), ("openjdk", "25")]
)
def test_a_library_conforms_on(package: str, version: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    programs = conda_tools.programs_of(package, version)
    monkeypatch.setenv("PATH", f"{programs}:{os.environ['PATH']}")
    monkeypatch.setenv("PYTHONPATH", str(ROOT / "clients/python"))
    command = {
        "python": lambda: [str(programs / "python"), "-B", str(SUITE / "protocol_worker.py")],
        "nodejs": lambda: library_builds.typescript(tmp_path, "protocol-worker"),
        "go-nocgo": lambda: library_builds.go(tmp_path, "protocolworker"),
        "openjdk": lambda: java_library.application(SUITE / "ProtocolWorker.java", tmp_path),
    }[package]()
    subprocess.run([sys.executable, "-B", SUITE / "suite.py", *command], check=True)
