"""The page's rule becomes the host rule of `rota dev`."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.replacements |= {"sudo cp": "cp", "/etc/rota/host.rule": f"{reader.home}/cluster/host.rule"}
    yield
    reader.expect("rota run logs disk", "Filesystem")
