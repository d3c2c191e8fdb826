"""The README's commands and samples, typed as printed in a copy of the checkout. Only the build and the port differ."""

import os
import re
import shutil
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from harness.cluster import CLUSTER_PORTS, PROGRAMS, ROOT, eventually, free_port
from harness.manual import FENCE

BLOCKS = FENCE.findall((ROOT / "README.md").read_text())
LINES = [line for language, block in BLOCKS if language == "sh" for line in block.splitlines()]


def line_with(word: str) -> str:
    (line,) = (line for line in LINES if word in line)
    return line


class Reader:
    """Has saved the README's files in a checkout."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.greeting = ""
        for name in "testnet", "scripts", "examples", "clients":
            shutil.copytree(ROOT / name, folder / name)
        for language, block in BLOCKS:
            if language != "sh":
                # The first line is a comment with the file's name.
                (folder / block.split()[1]).write_text(block)

    def start(self, *lines: str) -> subprocess.Popen[str]:
        command = ["bash", "-e", "-c", "\n".join(lines)]
        environment = os.environ | {"ROTA_PROGRAMS": str(PROGRAMS)}
        return subprocess.Popen(command, cwd=self.folder, env=environment, stdout=subprocess.PIPE, text=True, start_new_session=True)

    def type(self, *lines: str) -> str:
        process = self.start(*lines)
        printed, _ = process.communicate()
        assert process.returncode == 0, printed
        return printed

    def rota(self, *lines: str) -> str:
        return self.type(line_with("source "), *lines)


@pytest.fixture
def reader(tmp_path: Path) -> Iterator[Reader]:
    reader = Reader(tmp_path / "my projects")
    try:
        reader.greeting = reader.type(line_with("testnet/up").replace("/up ", f"/up --port {free_port(CLUSTER_PORTS)} "))
        yield reader
    finally:
        reader.type("./testnet/down --clean")


def test_the_first_command_gives_example_jobs_and_a_console(reader: Reader) -> None:
    assert LINES[0] == line_with("testnet/up") and LINES[1].startswith("make test ")
    (link,) = (line.split()[1] for line in reader.greeting.splitlines() if line.startswith("  Console "))
    assert requests.get(link).ok
    assert len(reader.rota("rota job list -o name").splitlines()) >= len(list(ROOT.glob("examples/jobs/*")))


def test_the_job_runs(reader: Reader) -> None:
    assert "job/daily-report" not in reader.rota("rota job list -o name"), "it replaces no example"
    assert "the report of 20" in reader.rota(line_with("rota apply"), line_with("job run daily-report"))


def test_make_help_fits_on_a_screen_and_leads_to_every_target() -> None:
    def listed(*words: str) -> list[str]:
        return re.findall(r"^  (\S+)", subprocess.check_output(["make", "help", *words], cwd=ROOT, text=True), re.M)

    more = [target for name in "checks releases long searches soaks benchmarks".split() for target in listed(f"NAME={name}")]
    assert len(listed()) < 24
    assert listed() + more == listed("NAME=all") == re.findall(r"^(\w\S*):", (ROOT / "Makefile").read_text(), re.M)


def test_a_worker_declares_its_job_and_runs_it(reader: Reader) -> None:
    worker = reader.start(line_with("source "), line_with("token create"), line_with("billing.py"))
    try:
        eventually(lambda: worker.poll() is not None or "job/close-month" in reader.rota("rota job list -o name"))
        assert worker.poll() is None
        assert "closing under fence" in reader.rota("rota job run close-month --follow")
    finally:
        os.killpg(worker.pid, signal.SIGTERM)
        worker.communicate()
