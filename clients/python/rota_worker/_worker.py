"""A worker's handlers and declarations, and its life cycle in a process."""

from __future__ import annotations

import asyncio
import atexit
import contextlib
import datetime
import importlib
import inspect
import multiprocessing
import os
import signal
import threading
import traceback
import uuid
import warnings
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from typing import Any, TypeVar, Union

from ._fake_cluster import FakeCluster
from ._handlers import Handlers
from ._nodes import Nodes
from ._run import Run, active_run, local_offer, running_loop
from ._timer_values import worker_builds
from ._values import Object, job_spec, json_text
from ._work_loop import WorkLoop

_STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)
_MAX_FORMER_NAMES = 8
_Handler = TypeVar("_Handler", bound=Callable[[Run], object])
_Hook = TypeVar("_Hook", bound=Callable[[Run], Union[Iterator[object], contextlib.AbstractContextManager[object]]])
_AsyncHook = TypeVar("_AsyncHook", bound=Callable[[Run], Union[AsyncIterator[object], contextlib.AbstractAsyncContextManager[object]]])


def _is_preloading() -> bool:
    """Whether the caller is being imported by gunicorn's master, which has no public way to tell."""
    callers = ((frame.f_globals.get("__name__"), frame.f_code.co_name) for frame, _ in traceback.walk_stack(inspect.currentframe()))
    return ("gunicorn.arbiter", "setup") in callers


def _call_at_exit(hook: Callable[[], None]) -> None:
    """Calls `hook` when the main thread ends, while executors still accept work. By the time of `atexit` they refuse it."""
    # The hook that is registered last is called first.
    importlib.import_module("concurrent.futures.process")
    try:
        getattr(threading, "_register_atexit", atexit.register)(hook)
    except RuntimeError:  # The main thread has ended already.
        atexit.register(hook)


class Worker:
    """The handlers of one app. `build` grows with each release, and `slots` says how many handlers run at once.

    Without `url` and `token` it reads ROTA_URL (nodes, with commas between), and ROTA_TOKEN or ROTA_TOKEN_FILE, when it starts.
    HTTPS uses ROTA_AUTHORITY_FILE. After a stop, handlers have `grace` seconds, are cancelled, and get 5 more.
    Creating a worker opens nothing, so a server may fork afterwards. Use `run`, or `start` and `close`, or `async with`.
    """

    def __init__(
        self, app: str, build: int = 0, slots: int = 4, *, url: str | None = None, token: str | None = None, grace: float = 20
    ) -> None:
        self._app = app
        self._build = build
        self._slots = slots
        self._url = url
        self._token = token
        self._grace = grace
        self._handlers = Handlers()
        self._jobs: list[Object] = []
        self._work: WorkLoop | None = None
        self._is_stopped_early = False
        self._is_fork_prepared = False
        if build > 0:
            worker_builds[app] = build

    def on(
        self,
        name: str,
        due: str | None = None,
        zone: str | None = None,
        payload: object = None,
        job: str | None = None,
        manual: bool = False,
        formerly: str | Sequence[str] = (),
        **spec: object,
    ) -> Callable[[_Handler], _Handler]:
        """Decorates a handler. With `due`, `schedule`, `after`, `timers` or `manual=True` it also declares a job.

        `spec` takes other fields, such as retries=3 or timeout=timedelta(minutes=5). Settings without a job get a warning.
        `formerly` gives earlier names: the job of such a name is renamed with its timers and history, and its runs call this handler.
        Each run calls the handler in a thread of its own. What an `async def` handler hands back, or any other awaitable, is awaited.
        """
        is_job = due or manual or "timers" in spec or spec.get("schedule") or spec.get("after")
        advice = "add due, after, timers={} or manual=True"
        if not is_job and (spec or zone or job or payload is not None):
            # No error, since applications that were written for earlier releases have to go on starting.
            warnings.warn(f"the handler {name} has settings of a job, but declares none; {advice}", stacklevel=2)
        former_names = [formerly] if isinstance(formerly, str) else list(formerly)
        if len(former_names) > _MAX_FORMER_NAMES:
            raise ValueError(f"the handler {name} has {len(former_names)} former names; keep the latest {_MAX_FORMER_NAMES}")
        if former_names and not is_job:
            raise ValueError(f"the handler {name} has former names, but declares no job to rename; {advice}")
        names: Object = {"name": job or name}
        if former_names:
            names["formerly"] = former_names
        jobs = [names | {"spec": job_spec(name, due, zone, payload, spec)}] if is_job else []

        def register(handler: _Handler) -> _Handler:
            for known_as in name, *former_names:
                if self._handlers.by_name.setdefault(known_as, handler) is not handler:
                    raise ValueError(f"two handlers are called {known_as}; rename one")
            self._jobs += jobs
            return handler

        return register

    def around(self, hook: _Hook) -> _Hook:
        """Decorates a hook that surrounds every run, in the run's thread. The first hook is the outermost.

        A hook takes the run, and yields once as for `contextlib.contextmanager` or returns a context manager.
        """
        if inspect.isasyncgenfunction(inspect.unwrap(hook)) or inspect.iscoroutinefunction(hook):
            raise TypeError("this hook is async; decorate it with around_async")
        function: Any = hook
        self._handlers.hooks.append(contextlib.contextmanager(function) if inspect.isgeneratorfunction(hook) else function)
        return hook

    def around_async(self, hook: _AsyncHook) -> _AsyncHook:
        """Like `around`, for an async hook. It surrounds only async handlers, in their own task and inside the other hooks."""
        if inspect.isgeneratorfunction(inspect.unwrap(hook)) or inspect.iscoroutinefunction(hook):
            raise TypeError("around_async needs an `async def` with a yield; decorate a plain hook with around")
        function: Any = hook
        self._handlers.async_hooks.append(contextlib.asynccontextmanager(function) if inspect.isasyncgenfunction(hook) else function)
        return hook

    def test(self, name: str, payload: object = None, *, timer: object = None, attempt: int = 1, is_last_attempt: bool = False) -> Run:
        """Calls one handler and the hooks now, without a node, and returns its Run when it has ended. Raises what the handler raises."""
        epoch = datetime.datetime.fromtimestamp(0, datetime.timezone.utc)
        offer = local_offer(name, None if payload is None else json_text(payload), epoch, uuid.uuid4().hex)
        offer |= {"key": "test", "timer": None if timer is None else str(timer), "attempt": attempt}
        run = Run(offer | {"retries_left": 0 if is_last_attempt else 1})
        self._handlers.call(name, run)
        return run

    @property
    def is_running(self) -> bool:
        """Whether it has been started in this process, and has not ended."""
        return self._work is not None and not self._work.over.is_set()

    @property
    def is_healthy(self) -> bool:
        """Whether it takes runs: a node has accepted a poll within 60 s, or a report while no slot was free.

        It is false as soon as the worker is stopping, or a node has refused the token.
        """
        return self._work is not None and self._work.is_healthy

    def run(self, url: str | None = None, token: str | None = None, grace: float | None = None) -> None:
        """Works until SIGTERM, SIGINT or `stop`. The arguments replace those of the Worker.

        It waits for nodes that are away. Raises Refused for a wrong token or a wrong declaration, and any unexpected error of its threads.
        """
        if not (work := self._begin(url, token)):
            return
        if threading.current_thread() is threading.main_thread():
            for number in _STOP_SIGNALS:
                signal.signal(number, self.stop)
            signal.pthread_sigmask(signal.SIG_UNBLOCK, _STOP_SIGNALS)  # A parent's mask is inherited.
        work.run(self._grace if grace is None else grace)
        if work.failure:
            raise work.failure

    def start(self) -> None:
        """Works in the background until `close`. It waits for no node, and leaves signals to the caller.

        What `run` would raise ends the worker: it is logged, makes `is_running` false, and is raised by `close`.
        """
        self._start(None)

    def stop(self, *_: object) -> None:
        """Takes no more runs, and ends the worker when its handlers have ended. It does not wait."""
        if self._work:
            self._work.leave()
        else:
            self._is_stopped_early = True

    def close(self) -> None:
        """Stops, and waits for the handlers and their last reports. It does nothing if the worker was not started in this process."""
        if not (work := self._work):
            return
        if self.is_running and (active_run() or (work.loop and work.loop is running_loop())):
            raise RuntimeError("close would block the handlers that it waits for; call stop instead")
        work.leave()
        work.over.wait()
        if work.failure:
            raise work.failure

    def __enter__(self) -> Worker:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def __aenter__(self) -> Worker:
        """Like `start`, but async handlers run on the caller's event loop."""
        self._start(asyncio.get_running_loop())
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()
        # Not in the loop's executor, whose threads the handlers may need in order to end.
        while self.is_running:
            await asyncio.sleep(0.02)
        self.close()

    def _start(self, loop: asyncio.AbstractEventLoop | None) -> None:
        if _is_preloading():
            raise RuntimeError("with --preload, jobs would run in gunicorn's master; call start() in gunicorn's hook post_worker_init")
        if work := self._begin(None, None, loop):
            try:
                threading.Thread(target=work.run, args=[self._grace], name="rota-worker", daemon=True).start()
            except RuntimeError:
                work.over.set()  # Otherwise `close` would wait for a loop that never ran.
                raise
            _call_at_exit(self._close_at_exit)

    def _close_at_exit(self) -> None:
        # A failure has been logged, and raising it would skip the interpreter's other hooks.
        if work := self._work:
            work.leave()
            work.over.wait()

    def _begin(self, url: str | None, token: str | None, loop: asyncio.AbstractEventLoop | None = None) -> WorkLoop | None:
        # A child that multiprocessing spawns imports the main module again, and must not become a second worker by that.
        if getattr(multiprocessing.current_process(), "_inheriting", False):
            return None
        if self.is_running:
            raise RuntimeError(f"the worker of {self._app} is running already; start it once in each process")
        if FakeCluster.active:
            FakeCluster.active._loops[self] = loop
            return None
        nodes = Nodes(url or self._url, token or self._token, self._app)
        nodes.check()
        if not self._is_fork_prepared:
            self._is_fork_prepared = True
            self._prepare_forks()
        self._work = WorkLoop(self._app, self._build, self._slots, self._handlers, self._jobs, nodes, loop)
        if self._is_stopped_early:
            self._is_stopped_early = False
            self._work.leave()
        return self._work

    def _prepare_forks(self) -> None:
        """Has every forked child start as an ordinary process."""
        saved = threading.local()

        # Python forgets a signal that reaches a child before its hooks have run, so these wait until then.
        def block_signals() -> None:
            saved.mask = signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS)

        def restore_mask() -> None:
            signal.pthread_sigmask(signal.SIG_SETMASK, saved.mask)

        os.register_at_fork(after_in_child=self._detach)
        os.register_at_fork(before=block_signals, after_in_parent=restore_mask, after_in_child=restore_mask)

    def _detach(self) -> None:
        """In a forked child, lets go of the parent's signal handlers, runs and connections."""
        if signal.getsignal(signal.SIGTERM) == self.stop:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if signal.getsignal(signal.SIGINT) == self.stop:
            signal.signal(signal.SIGINT, signal.default_int_handler)
        if self._work:
            self._work.detach()
        self._work = None
        self._handlers.forget_threads()
