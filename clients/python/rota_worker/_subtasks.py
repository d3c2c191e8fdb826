"""The tasks and executor calls that a handler starts, which may go on after a cancellation has ended the handler itself."""

from __future__ import annotations

import asyncio
import sys
import time
from collections.abc import Callable
from concurrent.futures import Executor, Future
from typing import Any

from ._run import Run, RunExecutor, active_run
from ._values import clock

# A stop cancels a handler's remaining tasks this long before its end. Until then, shielded work can finish.
TASK_CLEANUP_SECONDS = 3


def _tracked(run: Run, function: Callable[..., Any]) -> tuple[Callable[..., Any], Future[None]]:
    """Wraps a function for a thread pool that hides its futures. Cancel the returned future once nothing awaits the call."""
    progress: Future[None] = Future()

    def call(*args: Any) -> Any:
        if progress.set_running_or_notify_cancel():
            try:
                return function(*args)
            finally:
                progress.set_result(None)

    run._track(progress)
    return call, progress


def _track_anyio() -> None:
    """Covers `run_in_threadpool` of Starlette and FastAPI, which uses AnyIO's threads instead of the loop's executor."""
    module = sys.modules.get("anyio.to_thread")
    if module is None or "_rota_is_tracked" in vars(module):
        return
    run_sync = module.run_sync

    async def run_tracked(func: Callable[..., Any], *args: Any, **options: Any) -> Any:
        if not (run := active_run()):
            return await run_sync(func, *args, **options)
        call, progress = _tracked(run, func)
        try:
            return await run_sync(call, *args, **options)
        finally:
            progress.cancel()

    vars(module).update(run_sync=run_tracked, _rota_is_tracked=True)


def track_subtasks(loop: asyncio.AbstractEventLoop) -> None:
    """Has the loop note each task and executor call for the run that makes it; other callers are not affected.

    It wraps two methods, since the default executor and the task factory are the application's, and would miss explicit executors.
    """
    _track_anyio()
    if "_rota_is_tracked" in vars(loop):
        return
    create_task, run_in_executor = loop.create_task, loop.run_in_executor

    def create_tracked_task(*args: Any, **kwargs: Any) -> asyncio.Task[Any]:
        task: asyncio.Task[Any] = create_task(*args, **kwargs)
        if run := active_run():
            run._track(task)
        return task

    def run_tracked(executor: Executor | None, func: Callable[..., Any], *args: Any) -> asyncio.Future[Any]:
        if not (run := active_run()):
            return run_in_executor(executor, func, *args)
        if executor is not None:
            return run_in_executor(RunExecutor(executor, run), func, *args)
        call, progress = _tracked(run, func)
        try:
            awaited = run_in_executor(None, call, *args)
        except BaseException:
            progress.cancel()
            raise
        awaited.add_done_callback(lambda _: progress.cancel())
        return awaited

    vars(loop).update(create_task=create_tracked_task, run_in_executor=run_tracked, _rota_is_tracked=True)


def cancel_tasks(run: Run) -> None:
    """Cancels the tasks that the run's handler has left behind."""

    def cancel() -> None:
        for subtask in run._subtasks.copy():
            if asyncio.isfuture(subtask):
                subtask.cancel()

    run._call_on_loop(cancel)


def has_executor_calls(run: Run) -> bool:
    return any(isinstance(subtask, Future) for subtask in run._subtasks.copy())


def wait_for_cleanup(run: Run) -> None:
    """Waits for executor calls, and for tasks that were cancelled with the run. Other tasks may be a shared client's, and never end."""

    def is_awaited(subtask: object) -> bool:
        if isinstance(subtask, Future):
            return True
        # Before Python 3.11 a task does not tell, so all get the grace, less a margin for `cancel_tasks` or `deaf: exit`.
        margin = TASK_CLEANUP_SECONDS if run._is_stopped else 0.5
        cancelling = getattr(subtask, "cancelling", lambda: clock() + margin < run._grace_end)
        return run.cancelled.is_set() and bool(cancelling())

    while any(map(is_awaited, run._subtasks.copy())):
        time.sleep(0.01)
