"""A cluster on web2 that stops after its backup. The cluster that is restored on web1 must decrypt its secret."""

import contextlib
from collections.abc import Iterator

from harness.guide_hosts import provide_hosts
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide_hosts(reader)
    reader.expect("ssh web2 sudo rota-master init")
    reader.expect("printf swordfish | rota secret set password")
    reader.expect("rota job add report --shell 'test $P = swordfish' --secret P=secret:password")
    reader.expect("rota cluster key add && rota cluster key use 2 && cp web2/etc/recovery-*.key recovery-5f0c9a7e.key")
    reader.replacements["$ sudo rota-master init"] = "$ ssh web2 sudo systemctl stop rota-node rota-master\n$ sudo rota-master init"
    yield
    reader.expect("rota job run report --follow")
