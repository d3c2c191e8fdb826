"""An empty host and an etcd server, which can run a job afterwards."""

import contextlib
from collections.abc import Iterator

from harness.guide_hosts import provide_hosts, provide_store
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide_store(reader, "etcd", "etcd://etcd1:2379,etcd2:2379,etcd3:2379/rota")
    provide_hosts(reader)
    yield
    reader.expect("rota job add report --schedule @yearly --shell 'echo done'")
    reader.expect("rota job run report --follow", "done")
