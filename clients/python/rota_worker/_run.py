"""A run as its handler sees it, with its unsent output and its lease."""

from __future__ import annotations

import asyncio
import contextvars
import datetime
import json
import math
import os
import threading
import time
import weakref
from collections.abc import Callable
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from typing import Any, TypeVar

from ._database import Database, is_duplicate
from ._errors import AlreadyDone, Cancelled
from ._values import Object, clock, one_line, payload_of

BACKLOG_BYTES = 4 << 20

_Result = TypeVar("_Result")
current_run: contextvars.ContextVar[Run | None] = contextvars.ContextVar("rota_run", default=None)


def active_run() -> Run | None:
    """The run whose handler is calling. A task that a handler has created may outlive its run."""
    run = current_run.get()
    return run if run and not run._end else None


def running_loop() -> asyncio.AbstractEventLoop | None:
    """The event loop that a blocking call would hold up."""
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


def local_offer(job: str, payload_text: str | None, due: datetime.datetime, identity: str) -> Object:
    """The offer of a run that no node has made, for tests. Attempts at the same work have the same `identity`."""
    instant = due.isoformat().replace("+00:00", "Z")
    offer: Object = {"run": "test", "job": job, "instant": instant, "attempt": 1, "fence": 1, "key": identity, "shard": "1/1"}
    offer |= {"local_time": due.isoformat(), "time_zone": "UTC", "retries_left": 0, "guard": {"job": identity, "instant": instant}}
    return offer if payload_text is None else offer | {"payload_text": payload_text}


class RunExecutor(Executor):
    """Notes the calls of another executor for a run, since cancelling an await does not stop them."""

    def __init__(self, executor: Executor, run: Run) -> None:
        self._executor = executor
        self._run = run

    def submit(self, call: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
        future = self._executor.submit(call, *args, **kwargs)
        self._run._track(future)
        return future


class Run:
    """One attempt at one instant of a job; any thread may use it.

    `fence` grows with each attempt: store it with an effect, and refuse lower ones. `key` is the same for all attempts.
    `timer` is the key of its timer, if it has one. `traceparent` is its W3C trace context.
    `local_time` is when it was due in the job's `time_zone`, without jitter. `payload_text` is the payload before it was parsed.
    Nodes before 0.4.0 send none of these three.
    `is_last_attempt` says that no retry follows a failure; it is False from nodes before 0.5.0.
    `shard` is (index from 1, count). `cancelled` is an Event that a kill, a timeout or a lost lease sets.
    In a forked child it is only a copy: it hears of no cancellation, and what it is told goes to stderr.
    """

    def __init__(self, offer: Object) -> None:
        self.id: str = offer["run"]
        self.job: str = offer["job"]
        self.instant: str = offer["instant"]
        self.attempt: int = offer["attempt"]
        self.is_last_attempt: bool = offer.get("retries_left") == 0
        self.fence: int = offer["fence"]
        self.key: str = offer["key"]
        self.payload: Any = payload_of(offer)
        self.payload_text: str | None = offer.get("payload_text")
        self.local_time = datetime.datetime.fromisoformat(offer["local_time"]) if "local_time" in offer else None
        self.time_zone: str | None = offer.get("time_zone")
        self.timer: str | None = offer.get("timer")
        self.traceparent: str | None = offer.get("traceparent")
        self.shard = tuple(map(int, offer["shard"].split("/")))
        self.cancelled = threading.Event()
        self.results: dict[str, str] = {}
        self._offer = offer
        # Reentrant, because a finalizer may log at any moment.
        self._lock = threading.RLock()
        self._unsent = bytearray()
        self._offset = 0
        self._is_dropping = False
        self._has_begun = False
        # Whether it has begun as far as the nodes know, but still waits for the thread that will call its handler.
        self._is_queued = False
        self._has_recorded = False
        self._is_already_done = False
        self._is_disowned = False
        # Whether the worker's stop has cancelled the handler, rather than a node or the end of the lease.
        self._is_stopped = False
        self._is_copy = False
        # Whether the latest report has failed, or its answer has left this run out.
        self._is_unanswered = False
        self._end: Object | None = None
        self._lease_end = math.inf
        self._grace_end = math.inf
        self._task: asyncio.Task[Any] | None = None
        self._loop: asyncio.AbstractEventLoop | None = None
        # The tasks and executor calls that have not ended.
        self._subtasks: set[object] = set()
        # The threads and calls in thread pools that the handler has started.
        self._threads: weakref.WeakSet[threading.Thread | Future[Any]] = weakref.WeakSet()
        self._processes: list[int] = []

    @property
    def output(self) -> str:
        """What was logged and not sent yet; after `Worker.test` that is everything."""
        return self._unsent.decode()

    def log(self, line: object) -> None:
        """Adds a line to the log; it never waits, and drops lines while 4 MiB are unsent.

        A line that begins with `::` gets a blank before it, so that logged data sets no result.
        """
        self._log("\n".join(f" {part}" if part.startswith("::") else part for part in str(line).split("\n")))

    def _log(self, line: str) -> None:
        data = f"{line}\n".encode(errors="replace")
        with self._lock:
            is_full = len(self._unsent) + len(data) > BACKLOG_BYTES
            if not is_full:
                self._append(data)
            elif not self._is_dropping:
                self._append("… lines were dropped here\n".encode())
            self._is_dropping = is_full

    def progress(self, percent: float, text: object = "") -> None:
        """Tells how far it is, from 0 to 100."""
        self._log(f"::progress {min(100, max(0, int(percent)))} {one_line(text)}")

    def set(self, name: str, value: object) -> None:
        """Sets a result for people and for later jobs; a run has at most 64, of 1 KiB each, and a timer keeps 4 KiB.

        A dict or a list is written as JSON.
        """
        if isinstance(value, (dict, list)):
            value = json.dumps(value, separators=(",", ":"), default=str)
        with self._lock:
            self.results[name] = one_line(value)
            self._append(f"::set {one_line(name)}={one_line(value)}\n".encode(errors="replace"))

    def once(self, connection: object) -> None:
        """Records this work in the table rota_guard, as the first statement of the transaction that does it.

        If an earlier attempt has committed, this raises AlreadyDone, which rolls the transaction back and makes the run succeed.
        Catch it outside the transaction to go on, for example to set the results.
        `connection` is as for `Timers.within`. Raises RuntimeError outside a transaction, where the record would be committed alone.
        """
        if "guard" not in self._offer:
            raise RuntimeError("run.once needs nodes of 0.5.0 or later; update the node that has started this run")
        database = Database(connection)
        if database.commits_each_statement:
            raise RuntimeError("run.once needs a transaction; call it inside transaction.atomic(), or turn autocommit off")
        key = self._offer["guard"]
        try:
            database.insert("rota_guard", {"job": key["job"], "instant": key["instant"], "fence": self.fence, "run": self.id})
        except Exception as error:
            if not is_duplicate(error):
                raise
            if self._has_recorded:
                raise RuntimeError("run.once was called twice in one attempt; do all of the work in one transaction") from None
            self.log("an earlier attempt has committed this work; nothing was done")
            raise AlreadyDone from None
        self._has_recorded = True

    def check(self) -> None:
        """Raises Cancelled if the run is to stop. A thread cannot be killed, so call this now and then.

        If the process has stood still beyond the run's lease, this waits until a node has said whether the run is still ours.
        """
        self._wait_for_lease()
        if self.cancelled.is_set():
            raise Cancelled

    def sleep(self, seconds: float) -> None:
        """Waits, and raises Cancelled as soon as the run is to stop. An async handler awaits `asyncio.sleep` instead."""
        if seconds > 0 and self._loop and self._loop is running_loop() and not self._is_copy:
            raise RuntimeError("run.sleep would hold up every async handler; write: await asyncio.sleep(seconds)")
        self.cancelled.wait(seconds)
        self.check()

    async def to_thread(self, function: Callable[..., _Result], /, *args: Any, **kwargs: Any) -> _Result:
        """Like `asyncio.to_thread`, but in a new thread, so that long work does not occupy the loop's executor."""
        context = contextvars.copy_context()
        executor = ThreadPoolExecutor(1)
        try:
            call: Future[_Result] = RunExecutor(executor, self).submit(context.run, function, *args, **kwargs)
            return await asyncio.wrap_future(call)
        finally:
            executor.shutdown(wait=False)

    def _track(self, subtask: Future[Any] | asyncio.Task[Any]) -> None:
        self._subtasks.add(subtask)
        subtask.add_done_callback(self._subtasks.discard)

    def _call_on_loop(self, callback: Callable[[], object]) -> None:
        if self._loop and not self._loop.is_closed():
            self._loop.call_soon_threadsafe(callback)

    def _append(self, data: bytes) -> None:
        if self._is_copy:
            os.write(2, data)
        else:
            self._unsent += data

    def _wait_for_lease(self) -> None:
        while self._is_in_doubt():
            time.sleep(0.01)

    def _is_in_doubt(self) -> bool:
        # Under the lock, a cancellation is seen only once it is also on its way to the task.
        with self._lock:
            return self._lease_end < clock() and not self._end and not self.cancelled.is_set()

    def _cancel(self, grace: float = 5) -> None:
        if self._grace_end < math.inf:
            return  # A second cancellation would interrupt an async handler's cleanup.
        self._grace_end = clock() + grace
        with self._lock:
            self.cancelled.set()
            if self._task:
                self._call_on_loop(self._task.cancel)

    def _give_up(self, cause: str) -> None:
        """Cancels for a cause that the node cannot know, and so writes it into the log."""
        if not self.cancelled.is_set():
            self.log(f"rota worker: giving this run up: {cause}")
        self._cancel()

    def _become_copy(self) -> None:
        # A thread that held one of these locks at the fork is not here to release it.
        self._lock = threading.RLock()
        self.cancelled = threading.Event()
        self._lease_end = math.inf
        self._is_copy = True
