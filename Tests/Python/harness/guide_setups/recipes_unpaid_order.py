"""Provides the database, and checks that each order has ended in one way."""

import contextlib
from collections.abc import Iterator

from harness.guide_database import query, start_shop_database
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    url = start_shop_database(reader)
    reader.replacements["psql shop"] = f"psql -X -v ON_ERROR_STOP=1 {url}"
    yield
    assert query(url, "SELECT * FROM orders ORDER BY number").split() == ["4711|paid", "4712|cancelled"]
