"""Builds the Java library, and applications that have nothing but its jar."""

import os
import subprocess
from pathlib import Path

from harness.cluster import ROOT

# A JVM that lives for seconds gains nothing by its second compiler.
SHORT_LIVED = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")


def spring_classpath() -> str | None:
    """Spring Boot 3 with its actuator; None if this machine cannot get it."""
    return subprocess.check_output([ROOT / "clients/java/spring-classpath"], text=True).strip() or None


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
