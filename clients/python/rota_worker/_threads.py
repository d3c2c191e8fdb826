"""The threads that a handler starts, for which a cancelled or failed run waits."""

from __future__ import annotations

import functools
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, cast

from ._run import Run, active_run

# How long a failed run waits for the threads that its handler has started. A cancelled run waits without a limit.
THREAD_WAIT_SECONDS = 30

# The `daemon` of the threads that call handlers. New threads inherit it, and so differ from those that ask for `daemon=True`.
IMPLICIT_DAEMON = cast(bool, 1)


def owning_run() -> Run | None:
    """The run that the caller works for. A new thread does not inherit context variables."""
    return active_run() or getattr(threading.current_thread(), "_rota_run", None)


def _is_background(thread: threading.Thread) -> bool:
    """Whether a thread is meant to outlive the run that happens to start it, like that of a shared client or pool."""
    code = getattr(thread, "_target", None) or thread
    return thread.daemon is True or str(getattr(code, "__module__", "")).startswith("concurrent.futures.")


@functools.cache
def track_threads() -> None:
    """Has each new thread and each call in a thread pool noted for the run that starts it; other callers are not affected."""
    start, submit = threading.Thread.start, ThreadPoolExecutor.submit

    def start_tracked(thread: threading.Thread) -> None:
        if not (run := owning_run()) or _is_background(thread):
            return start(thread)
        vars(thread)["_rota_run"] = run
        start(thread)
        with run._lock:
            run._threads.add(thread)

    def submit_tracked(*args: Any, **kwargs: Any) -> Future[Any]:
        call: Future[Any] = submit(*args, **kwargs)
        if run := owning_run():
            with run._lock:
                run._threads.add(call)
        return call

    setattr(threading.Thread, "start", start_tracked)
    setattr(ThreadPoolExecutor, "submit", submit_tracked)


def running_threads(run: Run) -> list[str]:
    """The names of the run's threads that have not ended."""
    with run._lock:
        running = [work for work in run._threads if (not work.done() if isinstance(work, Future) else work.is_alive())]
    return sorted({getattr(work, "name", "a call in a thread pool") for work in running})
