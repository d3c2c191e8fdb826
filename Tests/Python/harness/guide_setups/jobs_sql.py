"""Provides the database, and checks that only the expired session was deleted and that `once` left its record."""

import contextlib
from collections.abc import Iterator

from harness.guide_database import query, start_shop_database
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    url = start_shop_database(reader)
    yield
    assert query(url, "SELECT username FROM sessions") == "grace"
    assert query(url, "SELECT run FROM rota_guard")
