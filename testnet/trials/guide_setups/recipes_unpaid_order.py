"""Checks that the shop was asked to cancel only the unpaid order."""

import contextlib
from collections.abc import Iterator

from guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    yield
    calls = {(request.path, request.headers["Authorization"]) for request in reader.server.requests}
    assert calls == {("/orders/4712/cancel", "Bearer example-token")}
