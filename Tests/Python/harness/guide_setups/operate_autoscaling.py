"""A cluster of one host on PostgreSQL, and an empty host."""

import contextlib
from collections.abc import Iterator

from harness.guide_hosts import provide_hosts, provide_store
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    url = provide_store(reader)
    provide_hosts(reader)
    reader.expect(f"sudo rota-master init --store {url}")
    yield
    reader.expect("rota node list", "web2")
