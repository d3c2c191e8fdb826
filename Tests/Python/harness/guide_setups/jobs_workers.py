"""Makes the Python library importable."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.environment |= {"PYTHONPATH": "clients/python", "PYTHONDONTWRITEBYTECODE": "1"}
    yield
