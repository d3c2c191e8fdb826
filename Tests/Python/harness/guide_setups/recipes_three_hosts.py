"""Three empty hosts, a database and the scripts of the crontab. The job must have run on another host than web1."""

import contextlib
from collections.abc import Iterator

from harness.guide_hosts import provide_hosts, provide_store
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide_store(reader)
    provide_hosts(reader)
    scripts = reader.home / "shop"
    scripts.mkdir()
    for name, output in ("send-invoices", "Sent 12 invoices"), ("expire-carts", "Deleted 3 carts"):
        (scripts / name).write_text(f"#!/bin/sh\necho {output}\n")
        (scripts / name).chmod(0o755)
    reader.replacements["/opt/shop"] = str(scripts)
    # Imported jobs start in the home folder, which the user who runs the tests may lack.
    reader.replacements["# crontab.txt"] = f"# crontab.txt\nHOME={reader.home}"
    yield
    reader.expect("rota run list | grep 'web[23]'", "succeeded")
