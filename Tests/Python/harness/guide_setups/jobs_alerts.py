"""Checks that the alert reached the webhook."""

import contextlib
import json
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    yield
    assert "incident.failed" in [json.loads(request.body)["type"] for request in reader.server.requests]
