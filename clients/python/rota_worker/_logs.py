"""The application's `logging` in a run's log, and the library's messages in the application's log."""

from __future__ import annotations

import logging
import sys
import traceback

from ._run import active_run


class RunLogHandler(logging.Handler):
    """Copies each record into the log of the run whose handler has logged it, and ignores all other records."""

    def emit(self, record: logging.LogRecord) -> None:
        if run := active_run():
            try:
                run.log(self.format(record))
            except Exception:
                self.handleError(record)


def log(level: int, text: str, error: BaseException | None = None) -> None:
    """Writes to the logger `rota_worker`, or to stderr if the application has given that logger no destination."""
    logger = logging.getLogger("rota_worker")
    handlers = logger.handlers + (logging.root.handlers if logger.propagate else [])
    if logger.disabled or all(isinstance(handler, RunLogHandler) for handler in handlers):
        print(f"rota worker: {text}", file=sys.stderr, flush=True)
        if error is not None:
            traceback.print_exception(type(error), error, error.__traceback__)
    else:
        logger.log(level, "%s", text, exc_info=error)
