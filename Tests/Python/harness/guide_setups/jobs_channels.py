"""Provides the mail server, and checks that both test messages arrived."""

import contextlib
import json
from collections.abc import Iterator

from harness.guide_mail import Mailbox
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    mailbox = Mailbox(reader)
    yield
    assert mailbox.mails_to("ops@example.com")
    assert json.loads(reader.server.requests[0].body)["content"]
