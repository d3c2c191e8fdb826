"""Waiting for a result in a thread, in a handler or on an event loop."""

from __future__ import annotations

import asyncio
import datetime
import time
from collections.abc import Iterator
from typing import TypeVar

from ._run import active_run, running_loop

_Answer = TypeVar("_Answer")


def seconds_of(timeout: float | datetime.timedelta) -> float:
    return timeout.total_seconds() if isinstance(timeout, datetime.timedelta) else timeout


def wait(steps: Iterator[_Answer | float]) -> _Answer:
    """Sleeps for each number of `steps`, and returns the first other value."""
    run = active_run()
    if run and run._loop and run._loop is running_loop():
        raise RuntimeError("wait would hold up every async handler; await wait_async instead")
    while isinstance(step := next(steps), (int, float)):
        if run:
            run.sleep(step)
        else:
            time.sleep(step)
    return step


async def wait_async(steps: Iterator[_Answer | float]) -> _Answer:
    while isinstance(step := await asyncio.to_thread(steps.__next__), (int, float)):
        await asyncio.sleep(step)
    return step
