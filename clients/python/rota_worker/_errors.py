"""The exceptions that handlers and the library raise."""

from __future__ import annotations

import datetime
from typing import Literal

from ._values import milliseconds


class Skip(Exception):
    """Raised by a handler that has nothing to do; it is no failure."""


class Failed(Exception):
    """Raised by a handler that chooses its next attempt: `retry` seconds from now, or False for never."""

    def __init__(self, reason: object, retry: float | Literal[False] | None = None) -> None:
        super().__init__(reason)
        self.retry_ms = None if retry is None else -1 if retry is False else milliseconds(retry)


class UnreadablePayload(Failed):
    """Raised before any work by a handler that cannot read its payload. A timer that a newer build has set then waits for that build."""

    def __init__(self, reason: object) -> None:
        super().__init__(reason, retry=False)


class Later(Exception):
    """Raised by a handler that wants to run again after `delay`, of at most a week. It is no failure, and uses no retry."""

    def __init__(self, delay: float | datetime.timedelta) -> None:
        self.retry_ms = max(0, milliseconds(delay))
        super().__init__(f"the handler asked to run again after {self.retry_ms / 1000:g} s")


class AlreadyDone(BaseException):
    """Raised by `Run.once` to roll the transaction back; the run succeeds. `except Exception` lets it pass."""


class Cancelled(BaseException):
    """Raised by `Run.check` and `Run.sleep`; like KeyboardInterrupt, `except Exception` lets it pass."""


class Refused(Exception):
    """A node has refused the token or a request; the message says what to do."""

    def __init__(self, message: str, status: int = 0, code: str | None = None) -> None:
        super().__init__(message)
        self.status = status
        self.code = code
