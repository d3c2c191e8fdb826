"""Checks that only the timer that became due called the shop, with its payload."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    yield
    assert {(request.path, request.body) for request in reader.server.requests} == {("/customers/4712/remind", '{"total": 99}')}
    # Commands that change nothing say so.
    reader.expect("rota timer cancel remind 9999", "does not exist")
    reader.expect("rota job resume remind", "was not paused")
