"""Calling a handler inside its hooks, in a thread or on an event loop."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import inspect
import os
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable, Iterator
from typing import NoReturn

from ._errors import AlreadyDone, Cancelled
from ._run import Run, current_run
from ._subtasks import track_subtasks, wait_for_cleanup
from ._threads import IMPLICIT_DAEMON


@contextlib.contextmanager
def ending_forked_child(run: Run) -> Iterator[None]:
    """Ends a child of `os.fork` that comes out of the handler, as the end of a script would, before it can act as the worker."""
    try:
        yield
    except BaseException as error:
        if not run._is_copy:
            raise
        if isinstance(error, SystemExit) and (error.code is None or isinstance(error.code, int)):
            _exit(error.code or 0)
        traceback.print_exc()
        _exit(1)
    if run._is_copy:
        _exit(0)


def _exit(status: int) -> NoReturn:
    try:
        sys.stdout.flush()
        sys.stderr.flush()
    finally:
        os._exit(status)


def _check(name: str, outcome: object) -> None:
    if inspect.isgenerator(outcome) or inspect.isasyncgen(outcome):
        raise TypeError(f"the handler {name} hands back a generator, which nobody runs; remove its yield, or loop over it")


def _result(run: Run, outcome: object, error: BaseException | None) -> object:
    """Returns or raises what an async handler has, once its threads have ended."""
    wait_for_cleanup(run)
    if isinstance(error, asyncio.CancelledError) and run.cancelled.is_set():
        raise Cancelled
    if error is not None:
        raise error
    return outcome


class LoopThread(threading.Thread):
    """The one event loop of a worker's async handlers, so that they can share clients, pools and locks."""

    def __init__(self) -> None:
        super().__init__(name="rota-async", daemon=IMPLICIT_DAEMON)
        self.loop = asyncio.new_event_loop()
        try:
            contextvars.Context().run(self.start)  # It does not belong to the run that first needs it.
        except RuntimeError:
            self.loop.close()
            raise

    def run(self) -> None:
        asyncio.set_event_loop(self.loop)
        while not self.loop.is_closed():
            # A task that raises one of these stops the loop, and whoever awaits that task gets the exception too.
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                self.loop.run_forever()


class Handlers:
    """A worker's handlers by name, and the hooks around them."""

    def __init__(self) -> None:
        self.by_name: dict[str, Callable[[Run], object]] = {}
        self.hooks: list[Callable[[Run], contextlib.AbstractContextManager[object]]] = []
        self.async_hooks: list[Callable[[Run], contextlib.AbstractAsyncContextManager[object]]] = []
        self.forget_threads()

    def forget_threads(self) -> None:
        """Resets what a forked child cannot inherit."""
        self._lock = threading.Lock()
        self._loop_thread: LoopThread | None = None

    def call(self, name: str, run: Run, loop: asyncio.AbstractEventLoop | None = None) -> None:
        """Returns only when the handler's work is done. An awaitable runs on `loop`, or else on the library's own."""
        try:
            self._call(name, run, loop)
        except AlreadyDone:
            run._is_already_done = True

    def loop_for(self, name: str, loop: asyncio.AbstractEventLoop | None) -> asyncio.AbstractEventLoop | None:
        """The loop on which `call_async` can run the handler, or None if it or a hook needs a thread."""
        is_async = not self.hooks and inspect.iscoroutinefunction(self.by_name.get(name)) and not (loop and loop.is_closed())
        return (loop or self._own_loop()) if is_async else None

    async def call_async(self, name: str, run: Run) -> tuple[object, BaseException | None]:
        """Runs an async handler in the current task, and returns what to pass to `finish`."""
        current_run.set(run)
        run._loop = asyncio.get_running_loop()
        try:
            outcome = self.by_name[name](run)
        except BaseException as error:
            return None, error
        return await self._await(outcome, run)

    def finish(self, name: str, run: Run, outcome: object, error: BaseException | None) -> None:
        """Returns or raises as `call` would have. It blocks only if the run has subtasks."""
        try:
            _check(name, _result(run, outcome, error))
        except AlreadyDone:
            run._is_already_done = True

    def _call(self, name: str, run: Run, loop: asyncio.AbstractEventLoop | None) -> None:
        with contextlib.ExitStack() as stack:
            stack.callback(current_run.reset, current_run.set(run))
            for hook in self.hooks:
                stack.enter_context(hook(run))
            # Inside the hooks, so that a forked child does not commit or close what belongs to its parent.
            with ending_forked_child(run):
                outcome = self.by_name[name](run)
            if inspect.isawaitable(outcome):
                outcome = self._wait_for(outcome, run, loop or self._own_loop())
            _check(name, outcome)

    def _own_loop(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            self._loop_thread = self._loop_thread or LoopThread()
            return self._loop_thread.loop

    def _wait_for(self, awaitable: Awaitable[object], run: Run, loop: asyncio.AbstractEventLoop) -> object:
        """Awaits in a task that the run's cancellation cancels; returns or raises once that task and its threads have ended."""
        run._loop = loop
        return _result(run, *asyncio.run_coroutine_threadsafe(self._await(awaitable, run), loop).result())

    async def _await(self, outcome: object, run: Run) -> tuple[object, BaseException | None]:
        track_subtasks(asyncio.get_running_loop())
        with run._lock:
            run._task = asyncio.current_task()
            if run._task and run.cancelled.is_set():
                run._task.get_loop().call_soon(run._task.cancel)
        try:
            async with contextlib.AsyncExitStack() as stack:
                if inspect.iscoroutine(outcome):
                    stack.callback(outcome.close)  # If a hook raises, it is never awaited.
                for hook in self.async_hooks:
                    await stack.enter_async_context(hook(run))
                with ending_forked_child(run):
                    while inspect.isawaitable(outcome):
                        outcome = await outcome
            return outcome, None
        except BaseException as error:
            return None, error
