"""Provides the webhook's address, and checks that the failure, its log and the recovery were posted there."""

import contextlib
import json
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    (reader.home / "slack-url.txt").write_text(f"{reader.server.url}/services/T1/B2\n")
    yield
    posts = [json.loads(request.body)["text"] for request in reader.server.requests if request.path == "/services/T1/B2"]
    assert any("FAILED fire-drill: exit 28" in post and "No space left on device" in post for post in posts), posts
    assert any("RECOVERED fire-drill" in post for post in posts), posts
