"""Checks the delivery's signature by the steps of the page."""

import base64
import contextlib
import hmac
import json
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    yield
    (request,) = reader.server.requests
    headers = {name.lower(): value for name, value in request.headers.items()}
    key = base64.b64decode((reader.home / "signing.txt").read_text().removeprefix("whsec_"))
    signature = hmac.digest(key, f"{headers['webhook-id']}.{headers['webhook-timestamp']}.{request.body}".encode(), "sha256")
    assert f"v1,{base64.b64encode(signature).decode()}" in headers["webhook-signature"].split()
    assert json.loads(request.body) == {"order": 4711}
