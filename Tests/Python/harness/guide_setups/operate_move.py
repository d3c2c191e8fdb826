"""A cluster on SQLite, whose job still runs after the move."""

import contextlib
from collections.abc import Iterator

from harness.guide_hosts import provide_hosts, provide_store
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide_store(reader)
    provide_hosts(reader)
    reader.expect("sudo rota-master init")
    reader.expect("rota job add report --schedule @yearly --shell 'echo done'")
    yield
    reader.expect("cat web1/etc/store.url", "postgres://")
    reader.expect("rota job run report --follow", "done")
