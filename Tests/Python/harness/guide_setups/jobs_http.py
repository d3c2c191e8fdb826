"""Checks the request that the billing service received."""

import contextlib
import json
from collections.abc import Iterator
from datetime import date

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    yield
    request = next(request for request in reader.server.requests if request.method == "POST")
    assert request.headers["Authorization"] == "Bearer example-token"
    assert request.headers["Idempotency-Key"]
    assert date.fromisoformat(json.loads(request.body)["day"])
