"""Adds a node that accepts pings, which those of `rota dev` do not."""

import contextlib
from collections.abc import Iterator

from harness.cluster import free_port
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.start_cluster()
    address = f"127.0.0.1:{free_port()}"
    reader.start(
        f"exec rota-node --name node1 --data node1 --listen {address} --compat ping --store sqlite://$PWD/cluster/store.db"
        f" --cluster-key-file cluster/cluster.key --host-rule cluster/host.rule --join 127.0.0.1:{reader.port + 1} >node1.log 2>&1"
    )
    reader.expect("rota status", "2 of 2 nodes alive")
    reader.replacements["https://node1:8471"] = f"http://{address}"
    yield
