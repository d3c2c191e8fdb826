"""An installed cluster."""

import contextlib
from collections.abc import Iterator

from harness.guide_hosts import provide_hosts
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide_hosts(reader)
    reader.expect("sudo rota-master init")
    yield
