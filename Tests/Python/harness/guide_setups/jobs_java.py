"""Builds the library's jar into the reader's folder."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader
from harness.java_library import SHORT_LIVED


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.environment["JDK_JAVA_OPTIONS"] = " ".join(SHORT_LIVED)
    reader.expect("SPRING_CLASSPATH= clients/java/build jar .")
    yield
