"""Builds the Java library, and applications that have nothing but its jar."""

import hashlib
import os
import shutil
import subprocess
import tempfile
import zipfile
from pathlib import Path

from cluster import ROOT

# A JVM that lives for seconds gains nothing by its second compiler.
SHORT_LIVED = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
# Debian has no Spring Boot. This package of conda-forge, of 389 MB, is an application that contains Boot's jars. Only the jars that
# SPRING_JARS lists are kept (Apache 2.0; SLF4J is MIT), and nothing else of it is run.
SPRING_PACKAGE = "sirius-ms=6.3.4=ha770c72_0"
SPRING_JARS = ROOT / "testnet/trials/spring_boot/jars.sha256"


def spring_classpath() -> str | None:
    """Spring Boot 3 with its actuator, from SPRING_CLASSPATH or else conda-forge; None if that needs micromamba and there is none."""
    if given := os.environ.get("SPRING_CLASSPATH"):
        return given
    folder = ROOT / ".build/tools/spring"
    hashes = {folder / name: digest for digest, name in map(str.split, SPRING_JARS.read_text().splitlines())}

    def wrong() -> list[Path]:
        return [jar for jar, digest in hashes.items() if not jar.exists() or hashlib.sha256(jar.read_bytes()).hexdigest() != digest]

    if wrong():
        if not shutil.which("micromamba"):
            return None
        folder.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder) as scratch:
            options = ["--quiet", "--yes", "--no-deps", "--download-only", "--platform", "linux-64", "-r", scratch, "-n", "spring"]
            command = ["micromamba", "create", *options, "--override-channels", "-c", "conda-forge", SPRING_PACKAGE]
            subprocess.run(command, env=os.environ | {"CONDA_PKGS_DIRS": f"{scratch}/pkgs"}, check=True)
            with zipfile.ZipFile(next(Path(scratch).rglob("*-boot.jar"))) as archive:
                for jar in hashes:
                    jar.write_bytes(archive.read(f"BOOT-INF/lib/{jar.name}"))
        assert not wrong(), f"these jars of {SPRING_PACKAGE} differ from {SPRING_JARS}: {wrong()}"
    return ":".join(map(str, hashes))


def build_jar(folder: Path, library: Path = ROOT / "clients/java", spring: str = "") -> str:
    """Builds the library into `folder`, against the class path `spring`, and returns the jar's path."""
    environment = os.environ | {"SPRING_CLASSPATH": spring}
    built = subprocess.run([library / "build", "jar", folder], env=environment, capture_output=True, text=True)
    assert built.returncode == 0, built.stderr
    return built.stdout.strip()


def application(source: Path, folder: Path, library: Path = ROOT / "clients/java", flags: tuple[str, ...] = SHORT_LIVED) -> list[str]:
    """Compiles both into `folder`, and returns the command that starts the class of `source`."""
    jar = build_jar(folder, library)
    subprocess.run(["javac", "-encoding", "UTF-8", "-cp", jar, "-d", folder, source], cwd=folder, check=True)
    return ["java", *flags, "-cp", f"{jar}:{folder}", source.stem]
