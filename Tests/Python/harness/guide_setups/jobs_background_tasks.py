"""Provides the library, and checks that each order has one invoice and that the page's test passes on a database of its own."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.environment |= {"PYTHONPATH": f"{reader.home}/clients/python:{reader.home}", "PYTHONDONTWRITEBYTECODE": "1"}
    reader.replacements["/srv/shop"] = str(reader.home)
    yield
    assert reader.expect("sqlite3 shop.db 'SELECT number FROM invoices'").split() == ["1", "2"]
    reader.expect("mkdir test && cp shop.db test && cd test && python3 ../test_shop.py")
