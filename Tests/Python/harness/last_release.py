"""Keeps the last release's source and programs in .build-released, and runs its tests against today's programs or libraries.

`scripts/test released` calls this with: build|e2e|system|libraries [WORD FOR PYTEST...]
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from harness.cluster import PROGRAMS, ROOT
from released.released_rules import LIST

VERSION: str = LIST["release"]
# Not below .build, because the release's tests of the manual ignore every page with that folder in its path.
HOME = ROOT / ".build-released" / VERSION
SOURCE = HOME / "source"
RELEASED_PROGRAMS = HOME / "programs"
NAMES = "rota", "rota-node", "rota-master"
# Where the release's tests look for what was built.
BUILT = ".build/debug"
SWIFT_LIBRARY = "Sources/Clients/RotaWorker", "Sources/System/HTTPClient", "Sources/System/C/CCurl"
LIBRARIES = "clients/python/rota_worker", "clients/java/src/main", *SWIFT_LIBRARY
# Paths in the release's own checkout, which need not be today's.
SCRIPTS = "testnet"
PYTEST_SETTINGS = "testnet/pytest.ini"
LIBRARY_TESTS = "testnet/trials/e2e/test_worker_libraries.py", "clients/python/tests"


def check_out(folder: Path) -> None:
    archive = subprocess.run(["git", "archive", LIST["commit"]], cwd=ROOT, capture_output=True)
    if archive.returncode != 0:
        sys.exit(f"Cannot read release {VERSION}: {archive.stderr.decode().strip()}\nIn a shallow clone, run: git fetch --unshallow")
    folder.mkdir(parents=True)
    subprocess.run(["tar", "-x"], cwd=folder, input=archive.stdout, check=True)


def build() -> None:
    """Builds the release's programs and its Swift tests, unless they are there. A build that was interrupted begins again."""
    stamp = HOME / "built"
    # The Swift tests have the path of their source compiled in, and load the toolchain's libraries.
    toolchain = subprocess.run(["swift", "--version"], capture_output=True, text=True, check=True).stdout
    wanted = f"{LIST['commit']}\n{SOURCE}\n{toolchain}"
    if stamp.exists() and stamp.read_text() == wanted:
        return
    print(f"  building release {VERSION} into {HOME.relative_to(ROOT)}, which takes several minutes and is needed only once")
    if HOME.exists():
        shutil.rmtree(HOME)
    check_out(SOURCE)
    for product in "rotaPackageTests", "protocol-worker":
        subprocess.run([f"{SCRIPTS}/build-debug", "--product", product], cwd=SOURCE, check=True)
    whole = (SOURCE / ".build").rename(HOME / "whole-build")
    for folder, names in (RELEASED_PROGRAMS, NAMES), (SOURCE / BUILT, ("rotaPackageTests.xctest", "protocol-worker")):
        folder.mkdir(parents=True)
        for name in names:
            (whole / "debug" / name).rename(folder / name)
    shutil.rmtree(whole)
    stamp.write_text(wanted)


def run_in(folder: Path, command: list[str], *options: str) -> int:
    """Runs a command that calls pytest, with our exceptions and without a change to the release's tests."""
    variables = {
        "ROTA_PROGRAMS": str(PROGRAMS),
        "PYTHONPATH": str(ROOT / "Tests/Python/released"),
        "PYTEST_ADDOPTS": " ".join(["-p released_rules", *options]),
    }
    status = subprocess.run(command, cwd=folder, env=os.environ | variables).returncode
    # The results belong with those of the other suites.
    for result in folder.glob(".build/test-results/*.xml"):
        (ROOT / ".build/test-results").mkdir(exist_ok=True)
        result.rename(ROOT / f".build/test-results/released-{result.name}")
    return status


def test_programs(suite: str, words: list[str]) -> int:
    """Runs one of the release's suites. Its libraries and scripts then work with today's programs."""
    for name in NAMES:
        (SOURCE / BUILT / name).unlink(missing_ok=True)
        (SOURCE / BUILT / name).symlink_to(PROGRAMS / name)
    # The tests type these pages' commands with a tar file of today's programs, whose name has today's version.
    today = subprocess.check_output([PROGRAMS / "rota", "version"], text=True).split()[1]
    for page in SOURCE / "README.md", SOURCE / "docs/start/tutorial.md":
        page.write_text(re.sub(r"\brota-\d+\.\d+\.\d+", f"rota-{today}", page.read_text()))
    return run_in(SOURCE, [f"{SCRIPTS}/test", suite, *words], f"--ignore={LIBRARY_TESTS[0]}")


def test_libraries(words: list[str]) -> int:
    """Runs the release's tests and applications with today's worker libraries in place of its own."""
    mixed = HOME / "with-new-libraries"
    if mixed.exists():
        shutil.rmtree(mixed)
    check_out(mixed)
    for library in LIBRARIES:
        shutil.rmtree(mixed / library)
        shutil.copytree(ROOT / library, mixed / library)
    (mixed / BUILT).mkdir(parents=True)
    (mixed / BUILT / "protocol-worker").symlink_to(ROOT / BUILT / "protocol-worker")
    command = [str(SOURCE / SCRIPTS / "python"), "trials", "-m", "pytest", f"--config-file={PYTEST_SETTINGS}", "--rootdir=."]
    command += ["--numprocesses=4", "--junit-xml=.build/test-results/libraries.xml"]
    return run_in(mixed, [*command, *LIBRARY_TESTS, *words])


def main(action: str, *words: str) -> int:
    build()
    if action == "build":
        return 0
    return test_libraries(list(words)) if action == "libraries" else test_programs(action, list(words))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
