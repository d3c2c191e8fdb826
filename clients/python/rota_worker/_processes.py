"""The processes that a handler starts with `subprocess`, for which a planned stop waits before it hands the run to another worker."""

from __future__ import annotations

import functools
import os
import subprocess
from typing import Any

from ._run import Run
from ._threads import owning_run


@functools.cache
def track_processes() -> None:
    """Has each new process noted for the run that starts it, unless it gets a session of its own."""
    create = subprocess.Popen.__init__

    @functools.wraps(create)
    def create_tracked(process: subprocess.Popen[Any], *args: Any, **kwargs: Any) -> None:
        create(process, *args, **kwargs)
        if (run := owning_run()) and not kwargs.get("start_new_session"):
            with run._lock:
                run._processes = [*filter(_is_running, run._processes), process.pid]

    if hasattr(os, "waitid"):
        setattr(subprocess.Popen, "__init__", create_tracked)


def _is_running(pid: int) -> bool:
    try:
        # WNOWAIT leaves the exit status to the code that has started the process.
        return os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is None
    except ChildProcessError:
        return False


def has_running_processes(run: Run) -> bool:
    return any(map(_is_running, run._processes))
