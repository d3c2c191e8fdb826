"""Builds the Java library, and applications that have nothing but its jar."""

import os
import subprocess
from pathlib import Path

from cluster import ROOT

# A JVM that lives for seconds gains nothing by its second compiler.
SHORT_LIVED = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")


def application(source: Path, folder: Path, library: Path = ROOT / "clients/java", flags: tuple[str, ...] = SHORT_LIVED) -> list[str]:
    """Compiles both into `folder`, and returns the command that starts the class of `source`."""
    built = subprocess.run([library / "build", "jar", folder], env=os.environ | {"SPRING_CLASSPATH": ""}, capture_output=True, text=True)
    assert built.returncode == 0, built.stderr
    jar = built.stdout.strip()
    subprocess.run(["javac", "-encoding", "UTF-8", "-cp", jar, "-d", folder, source], cwd=folder, check=True)
    return ["java", *flags, "-cp", f"{jar}:{folder}", source.stem]
