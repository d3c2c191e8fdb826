"""Provides the database and an expired dump, and checks that only complete, private dumps remain after the failed run."""

import contextlib
import gzip
import os
from collections.abc import Iterator

from harness.guide_database import start_shop_database
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    start_shop_database(reader)
    folder = reader.home / "dumps"
    folder.mkdir()
    reader.replacements["/var/backups/shop"] = str(folder)
    expired = folder / "shop-1970-01-01.sql.gz"
    expired.touch()
    os.utime(expired, (0, 0))
    yield
    dumps = list(folder.iterdir())
    assert dumps and expired not in dumps
    for dump in dumps:
        assert b"grace" in gzip.decompress(dump.read_bytes())
        assert dump.stat().st_mode & 0o777 == 0o600
