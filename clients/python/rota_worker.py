"""Runs an application's functions as jobs of Rota. One file, and only the standard library of Python 3.9 or later.

    worker = Worker("billing", build=417)

    @worker.on("close-month", due="0 2 1 * *", payload={"month": "last"})
    def close_month(run):
        run.log(f"closing {run.payload['month']}")

    worker.run()

A handler may also be `async def`. docs/jobs/workers.md is the manual, and docs/reference/worker-protocol.md says what is spoken here.
"""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import datetime
import decimal
import http.client
import inspect
import json
import math
import multiprocessing
import os
import signal
import socket
import ssl
import sys
import threading
import time
import traceback
import urllib.parse
import uuid
import warnings
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from typing import Any, Literal, NoReturn, TypeVar

BACKLOG_BYTES = 4 << 20
# JSON may take six bytes for one, and a report has at most 1 MiB.
REPORT_BYTES = 120_000
REPORT_SECONDS = 3
# The watch looks every 50 ms. If it comes this late, the other threads have not run either.
STALL_SECONDS = 0.25
# Over 31 years, and less than every Unix time since 2001.
DATE_LIKE_SECONDS = 1_000_000_000

_STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)
_Object = dict[str, Any]
_Handler = TypeVar("_Handler", bound=Callable[["Run"], object])
_traceparent: contextvars.ContextVar[str | None] = contextvars.ContextVar("traceparent", default=None)


class Skip(Exception):
    """Raised by a handler that has nothing to do; it is no failure."""


class Failed(Exception):
    """Raised by a handler that chooses its next attempt: `retry` seconds from now, or False for never."""

    def __init__(self, reason: object, retry: float | Literal[False] | None = None) -> None:
        super().__init__(reason)
        self.retry_ms = None if retry is None else -1 if retry is False else _milliseconds(retry)


class Cancelled(BaseException):
    """Raised by `Run.check` and `Run.sleep`; like KeyboardInterrupt, `except Exception` lets it pass."""


class Refused(Exception):
    """A node has refused the token or a request; the message says what to do."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status = status


def _now() -> float:
    # Unlike time.monotonic, this clock goes on while the machine is suspended, as a lease does.
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def _line(text: object) -> str:
    return " ".join(str(text).splitlines())


def _milliseconds(delay: float | datetime.timedelta) -> int:
    seconds = delay.total_seconds() if isinstance(delay, datetime.timedelta) else delay
    if seconds >= DATE_LIKE_SECONDS:
        raise ValueError(f"a delay of {seconds} seconds looks like a date; give the seconds from now")
    return round(seconds * 1000)


def _is_near_date(number: object) -> bool:
    """Whether it reads as YYYYMMDD, within a year of today."""
    if not isinstance(number, int):
        return False
    try:
        day = datetime.date(number // 10_000, number // 100 % 100, number % 100)
    except (ValueError, OverflowError):
        return False
    return abs(day - datetime.date.today()).days <= 366


def _time_text(value: object) -> str:
    """A duration, a time or a day as Rota reads it."""
    if isinstance(value, datetime.timedelta):
        return f"{_milliseconds(value)}ms"
    if isinstance(value, datetime.datetime):
        if value.utcoffset() is None:
            raise ValueError(f"{value} has no time zone; write datetime.now(timezone.utc), or add .astimezone() for this host's zone")
        return value.astimezone(datetime.timezone.utc).isoformat(timespec="milliseconds")
    if isinstance(value, datetime.date):
        return value.isoformat()
    raise TypeError(f"a {type(value).__name__} cannot be a setting of a job")


def _json(value: object) -> str:
    """Compact JSON in which a Decimal keeps its digits."""
    if isinstance(value, decimal.Decimal) and value.is_finite():
        return str(value)
    if isinstance(value, dict):
        members = (f"{_json(name if isinstance(name, str) else json.dumps(name))}:{_json(member)}" for name, member in value.items())
        return "{" + ",".join(members) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(map(_json, value)) + "]"
    # Escapes would count against a payload's size, so only half a character gets one.
    return json.dumps(value, allow_nan=False, ensure_ascii=False).encode(errors="backslashreplace").decode()


def _payload(offer: _Object) -> Any:
    try:
        return json.loads(offer["payload_text"], parse_constant=str)
    except (KeyError, ValueError, RecursionError):
        return offer.get("payload")  # Nodes before 0.4.0 send no text, and a webhook's body may be no JSON.


def _spec(handler: str, due: str | None, zone: str | None, payload: object, fields: _Object) -> _Object:
    """The spec of a declared job. Raises TypeError or ValueError for a setting that could not be sent, or would be dropped."""
    task = dict(fields.get("worker", {}))
    spec: _Object = json.loads(json.dumps(fields | {"worker": None}, default=_time_text, allow_nan=False)) | {"worker": task}
    given = (spec, "schedule", due or None), (spec, "time_zone", zone or None), (task, "handler", handler), (task, "payload", payload)
    for owner, field, value in given:
        if value is not None and owner.setdefault(field, value) != value:
            raise ValueError(f"the job of {handler} has two values for {field}; remove one")
    task.setdefault("payload", None)
    _json(spec)
    return spec


class _Token:
    """A token that is given directly, or is read from ROTA_TOKEN_FILE for each request."""

    def __init__(self, given: str | None) -> None:
        self._latest = (given if given else os.environ.get("ROTA_TOKEN", "")).strip()
        self._path = None if self._latest else os.environ.get("ROTA_TOKEN_FILE")

    def current(self) -> str:
        """Keeps the last token while the file is being replaced."""
        if self._path is not None:
            try:
                with open(self._path, encoding="utf-8-sig") as file:
                    words = file.read().split()
                if len(words) == 1:
                    self._latest = words[0]
            except (OSError, UnicodeError):
                if not self._latest:
                    raise
        return self._latest


def _find_nodes(url: str | None, token: str | None, app: str) -> tuple[list[urllib.parse.SplitResult], _Token]:
    """The nodes and the token, from the environment where they are not given."""
    urls = [urllib.parse.urlsplit(u.strip()) for u in (url if url else os.environ.get("ROTA_URL", "http://127.0.0.1:8471")).split(",")]
    source = _Token(token)
    if not source.current() or not all(u.scheme in ("http", "https") and u.hostname for u in urls):
        raise Refused(f"set ROTA_URL to http://NODE:8471, and ROTA_TOKEN: rota token create --role worker --app {app}")
    return urls, source


def _connect(url: urllib.parse.SplitResult, timeout: float) -> http.client.HTTPConnection:
    if url.scheme == "http":
        return http.client.HTTPConnection(url.netloc, timeout=timeout)
    context = ssl.create_default_context(cafile=os.environ.get("ROTA_AUTHORITY_FILE"))
    return http.client.HTTPSConnection(url.netloc, timeout=timeout, context=context)


def _read(response: http.client.HTTPResponse) -> _Object:
    """Raises ValueError for what no node has written, such as the error page of a proxy."""
    with contextlib.suppress(ValueError):
        answer = json.load(response)
        if isinstance(answer, dict) and (response.status == 200 or "detail" in answer):
            return answer
    raise ValueError(f"HTTP {response.status}, but not from a Rota node")


class Timers:
    """The timers of one job, by the name that `rota job list` shows; any thread may use it.

    A call goes to each node in turn until one answers, and repeating it does no harm. It raises Refused for a wrong request, and
    ConnectionError if no node answers. `url` and `token` are as for `Worker.run`.
    The timers' spans link to `traceparent`, which in a handler is that of its run by default.
    """

    def __init__(self, job: str, url: str | None = None, token: str | None = None, traceparent: str | None = None) -> None:
        self._traceparent = traceparent
        self._path = f"/v1/jobs/{urllib.parse.quote(job, safe='')}/timers:batch"
        self._urls, self._token = _find_nodes(url, token, "APP")

    def set(self, key: object, when: float | datetime.timedelta | datetime.datetime, payload: object = None, replace: bool = False) -> bool:
        """Has the job start in so many seconds, or at a time. False: the key was there already or was cancelled, and stays so.

        Raises ValueError for a datetime without a zone, and for a delay that looks like a Unix time or like YYYYMMDD.
        Raises TypeError for a bool or a date. A Decimal is sent with all its digits.
        """
        item: _Object = {"key": str(key), "payload": payload, "if_exists": "replace" if replace else "keep"}
        if isinstance(when, datetime.datetime):
            item["at"] = _time_text(when)
        elif isinstance(when, (bool, datetime.date)):
            raise TypeError(f"a {type(when).__name__} is no time for a timer; give seconds, a timedelta, or a datetime with a zone")
        elif _is_near_date(when):
            raise ValueError(f"a delay of {when} seconds looks like a date; give a datetime with a zone, or a timedelta")
        else:
            item["in"] = f"{max(0, _milliseconds(when))}ms"
        return self._send(item) != "kept"

    def cancel(self, key: object) -> bool:
        """True if the timer will never start, False if it has started already."""
        return self._send({"key": str(key), "op": "cancel"}) == "cancelled"

    def _send(self, item: _Object) -> str:
        body = _json({"items": [item]}).encode()
        headers = {"Authorization": f"Bearer {self._token.current()}", "Content-Type": "application/json"}
        headers["Idempotency-Key"] = uuid.uuid4().hex
        if link := self._traceparent or _traceparent.get():
            headers["traceparent"] = link
        complaint = ""
        for url in self._urls:
            try:
                with contextlib.closing(_connect(url, 10)) as connection:
                    connection.request("POST", url.path.rstrip("/") + self._path, body, headers)
                    response = connection.getresponse()
                    answer = _read(response)
            except (OSError, http.client.HTTPException, ValueError) as error:
                complaint = f"{url.netloc}: {error}"
                continue
            complaint = f"{answer.get('detail')} {answer.get('hint', '')}".strip()
            if response.status >= 500:
                continue
            if response.status != 200:
                raise Refused(complaint, response.status)
            result: str = answer["items"][0]["result"]
            if result == "over-quota":
                raise Refused("the tenant has reached its quota of timers", 403)
            return result
        raise ConnectionError(f"the timer may or may not be changed; call again. {complaint}")


class Run:
    """One attempt at one instant of a job; any thread may use it.

    `fence` grows with each attempt: store it with an effect, and refuse lower ones. `key` is the same for all attempts.
    `timer` is the key of its timer, if it has one. `traceparent` is its W3C trace context.
    `local_time` is when it was due in the job's `time_zone`, without jitter. `payload_text` is the payload before it was parsed.
    Nodes before 0.4.0 send none of these three.
    `shard` is (index from 1, count). `cancelled` is an Event that a kill, a timeout or a lost lease sets.
    In a forked child it is only a copy: it hears of no cancellation, and what it is told goes to stderr.
    """

    def __init__(self, offer: _Object) -> None:
        self.id: str = offer["run"]
        self.job: str = offer["job"]
        self.instant: str = offer["instant"]
        self.attempt: int = offer["attempt"]
        self.fence: int = offer["fence"]
        self.key: str = offer["key"]
        self.payload: Any = _payload(offer)
        self.payload_text: str | None = offer.get("payload_text")
        self.local_time = datetime.datetime.fromisoformat(offer["local_time"]) if "local_time" in offer else None
        self.time_zone: str | None = offer.get("time_zone")
        self.timer: str | None = offer.get("timer")
        self.traceparent: str | None = offer.get("traceparent")
        self.shard = tuple(map(int, offer["shard"].split("/")))
        self.cancelled = threading.Event()
        self.results: dict[str, str] = {}
        self._offer = offer
        self._lock = threading.Lock()
        self._unsent = bytearray()
        self._offset = 0
        self._is_dropping = False
        self._has_begun = False
        self._is_disowned = False
        self._is_copy = False
        # Whether the latest report has failed, or its answer has left this run out.
        self._is_unanswered = False
        self._end: _Object | None = None
        self._lease_end = math.inf
        self._grace_end = math.inf
        self._task: asyncio.Task[Any] | None = None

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
        self._log(f"::progress {min(100, max(0, int(percent)))} {_line(text)}")

    def set(self, name: str, value: object) -> None:
        """Sets a result for people and for later jobs; a run has at most 64, of 1 KiB each. A dict or a list is written as JSON."""
        if isinstance(value, (dict, list)):
            value = json.dumps(value, separators=(",", ":"), default=str)
        with self._lock:
            self.results[name] = _line(value)
            self._append(f"::set {_line(name)}={_line(value)}\n".encode(errors="replace"))

    def check(self) -> None:
        """Raises Cancelled if the run is to stop. A thread cannot be killed, so call this now and then.

        If the process has stood still beyond the run's lease, this waits until a node has said whether the run is still ours.
        """
        self._wait_for_lease()
        if self.cancelled.is_set():
            raise Cancelled

    def sleep(self, seconds: float) -> None:
        """Waits, and raises Cancelled as soon as the run is to stop. An async handler awaits `asyncio.sleep` instead."""
        if seconds > 0 and isinstance(threading.current_thread(), _LoopThread) and not self._is_copy:
            raise RuntimeError("run.sleep would hold up every async handler; write: await asyncio.sleep(seconds)")
        self.cancelled.wait(seconds)
        self.check()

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
            return self._lease_end < _now() and not self._end and not self.cancelled.is_set()

    def _cancel(self, grace: float = 5) -> None:
        if self._grace_end < math.inf:
            return  # A second cancellation would interrupt an async handler's cleanup.
        self._grace_end = _now() + grace
        with self._lock:
            self.cancelled.set()
            if self._task:
                self._task.get_loop().call_soon_threadsafe(self._task.cancel)

    def _give_up(self, cause: str) -> None:
        """Cancels for a cause that the node cannot know, and so writes it into the log."""
        if not self.cancelled.is_set():
            self.log(f"rota worker: giving this run up: {cause}")
        self._cancel()

    def _become_copy(self) -> None:
        # A thread that held one of these locks at the fork is not here to release it.
        self._lock = threading.Lock()
        self.cancelled = threading.Event()
        self._lease_end = math.inf
        self._is_copy = True


@contextlib.contextmanager
def _ending_forked_child(run: Run) -> Iterator[None]:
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


class _Executor(ThreadPoolExecutor):
    """Serves `asyncio.to_thread`, and notes each call for the run that made it: cancelling the await does not stop the thread."""

    calls: contextvars.ContextVar[set[Future[Any]]] = contextvars.ContextVar("calls")

    def submit(self, call: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
        future = super().submit(call, *args, **kwargs)
        calls = self.calls.get(set())
        calls.add(future)
        future.add_done_callback(calls.discard)
        return future


class _LoopThread(threading.Thread):
    """The one event loop of a worker's async handlers, so that they can share clients, pools and locks."""

    def __init__(self) -> None:
        super().__init__(name="rota-async", daemon=True)
        self.loop = asyncio.new_event_loop()
        self.loop.set_default_executor(_Executor())
        self.start()

    def run(self) -> None:
        asyncio.set_event_loop(self.loop)
        while not self.loop.is_closed():
            # A task that raises one of these stops the loop, and whoever awaits that task gets the exception too.
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                self.loop.run_forever()

    def wait_for(self, awaitable: Awaitable[object], run: Run) -> object:
        """Awaits in a task that the run's cancellation cancels; returns or raises once that task and its threads have ended."""
        calls: set[Future[Any]] = set()
        outcome, error = asyncio.run_coroutine_threadsafe(self._await(awaitable, run, calls), self.loop).result()
        wait(calls.copy())
        if isinstance(error, asyncio.CancelledError) and run.cancelled.is_set():
            raise Cancelled
        if error is not None:
            raise error
        return outcome

    @staticmethod
    async def _await(awaitable: Awaitable[object], run: Run, calls: set[Future[Any]]) -> tuple[object, BaseException | None]:
        _Executor.calls.set(calls)
        with run._lock:
            run._task = asyncio.current_task()
            if run._task and run.cancelled.is_set():
                run._task.get_loop().call_soon(run._task.cancel)
        try:
            with _ending_forked_child(run):
                return await awaitable, None
        except BaseException as error:
            return None, error


class Worker:
    """The handlers of one app. `build` grows with each release, and `slots` says how many handlers run at once."""

    def __init__(self, app: str, build: int = 0, slots: int = 4) -> None:
        self._app = app
        self._build = build
        self._slots = slots
        self._handlers: dict[str, Callable[[Run], object]] = {}
        self._jobs: list[_Object] = []
        self._reset()

    def _reset(self) -> None:
        """Sets up all that belongs to one process."""
        self._open: dict[str, Run] = {}
        self._changed = threading.Condition()
        self._news = threading.Event()
        self._is_known = threading.Event()
        self._left_at: float | None = None
        self._failure: Exception | None = None
        self._complaint = ""
        self._warnings: set[str] = set()
        # Apart, so that refused polls never take reports from a node that renews their leases.
        self._poll_node = 0
        self._report_node = 0
        self._poller = 0
        # By thread: where the connection leads, and when it was last used.
        self._connections: dict[int, tuple[http.client.HTTPConnection, urllib.parse.SplitResult, float]] = {}
        self._loop_thread: _LoopThread | None = None
        self._is_over = False

    def on(
        self,
        name: str,
        due: str | None = None,
        zone: str | None = None,
        payload: object = None,
        job: str | None = None,
        manual: bool = False,
        **spec: object,
    ) -> Callable[[_Handler], _Handler]:
        """Decorates a handler. With `due`, `schedule`, `after`, `timers` or `manual=True` it also declares a job.

        `spec` takes other fields, such as retries=3 or timeout=timedelta(minutes=5). Settings without a job get a warning.
        Each run calls the handler in a thread of its own. What an `async def` handler hands back, or any other awaitable, is awaited.
        """
        is_job = due or manual or "timers" in spec or spec.get("schedule") or spec.get("after")
        if not is_job and (spec or zone or job or payload is not None):
            # No error, since applications that were written for earlier releases have to go on starting.
            advice = "add due, after, timers={} or manual=True"
            warnings.warn(f"the handler {name} has settings of a job, but declares none; {advice}", stacklevel=2)
        jobs = [{"name": job or name, "spec": _spec(name, due, zone, payload, spec)}] if is_job else []

        def register(handler: _Handler) -> _Handler:
            if self._handlers.setdefault(name, handler) is not handler:
                raise ValueError(f"two handlers are called {name}; rename one")
            self._jobs += jobs
            return handler

        return register

    def test(self, name: str, payload: object = None) -> Run:
        """Calls one handler now, without a node, and returns its Run when it has ended. Raises what the handler raises."""
        offer: _Object = {"run": "test", "job": name, "instant": "1970-01-01T00:00:00Z", "attempt": 1, "fence": 1, "key": "test"}
        offer |= {"shard": "1/1", "local_time": "1970-01-01T00:00:00+00:00", "time_zone": "UTC"}
        run = Run(offer if payload is None else offer | {"payload_text": _json(payload)})
        self._call(name, run)
        return run

    def stop(self, *_: object) -> None:
        """Takes no more runs, and lets `run` return when its handlers have ended."""
        self._left_at = self._left_at or _now()

    def run(self, url: str | None = None, token: str | None = None, grace: float = 20) -> None:
        """Works until SIGTERM, SIGINT or `stop`; handlers then have `grace` seconds, are cancelled, and get 5 more.

        By default it reads ROTA_URL (nodes, with commas between), ROTA_TOKEN or ROTA_TOKEN_FILE, and ROTA_AUTHORITY_FILE.
        It waits for nodes that are away. Raises Refused for a wrong token or a wrong declaration, and any unexpected error of its threads.
        """
        # A child that multiprocessing spawns imports the main module again, and must not become a second worker by that.
        if getattr(multiprocessing.current_process(), "_inheriting", False):
            return
        self._urls, self._token = _find_nodes(url, token, self._app)
        # Named only now, since a server may fork several workers off one Worker.
        name = f"{socket.gethostname()}/{os.getpid()}/{uuid.uuid4().hex[:8]}"
        self._identity: _Object = {"app": self._app, "build": self._build, "worker": name}
        self._prepare_forks()
        if threading.current_thread() is threading.main_thread():
            for number in _STOP_SIGNALS:
                signal.signal(number, self.stop)
            signal.pthread_sigmask(signal.SIG_UNBLOCK, _STOP_SIGNALS)  # A parent's mask is inherited.
        self._began = _now()
        for step in self._poll, self._report, self._declare:
            threading.Thread(target=self._guard, args=[self._repeat, step], daemon=True).start()
        self._watch(grace)
        self._is_over = True
        if self._failure:
            raise self._failure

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
        for run in self._open.values():
            run._become_copy()
        # A poll that stayed open here would draw offers after the worker's death. `close` would wait for its reader, who is gone.
        for connection, _, _ in self._connections.values():
            if connection.sock and connection.sock.fileno() >= 0:
                os.close(connection.sock.detach())
        self._reset()

    def _watch(self, grace: float) -> None:
        """Cancels handlers whose time is up, whatever the requests are waiting for."""
        looked_at = _now()
        woke_at = -math.inf
        while not self._left_at or _now() < self._left_at + grace + 5:
            time.sleep(0.05)
            with self._changed:
                now = _now()
                if looked_at + STALL_SECONDS < now:
                    woke_at = now
                if looked_at + REPORT_SECONDS < now and self._open:
                    self._say(f"no report for {now - looked_at:.0f} s: the process was stopped, or a call kept the interpreter's lock")
                looked_at = now
                for run in self._open.values():
                    if not run._has_begun or run._end:
                        continue
                    if run._lease_end < now:
                        self._on_lapsed_lease(run, awake_seconds=now - woke_at)
                    if self._left_at and self._left_at + grace < now:
                        run._give_up(f"the worker was told to stop, and has waited {grace:g} s for the handler")
                    if run._offer.get("deaf") == "exit" and run._grace_end < now:
                        self._say(f"run {run.id} ignores its cancellation; the process ends")
                        os._exit(70)
                if self._left_at:
                    self._news.set()
                    if self._poll_node != self._report_node:
                        self._close_poll()  # That node does not hear of the leave.
                    # Half a second lets the node hear of the leave, and answer the open poll.
                    if not self._open and self._left_at + 0.5 < now:
                        return

    def _on_lapsed_lease(self, run: Run, awake_seconds: float) -> None:
        """Gives the run up, unless this process has stood still and could not ask: then the node may well have kept the run."""
        if run._is_unanswered or awake_seconds > REPORT_SECONDS:
            run._give_up("no node has renewed its lease in time")
        elif not run.cancelled.is_set():
            self._news.set()
            if run._task:
                run._task.get_loop().call_soon_threadsafe(run._wait_for_lease)

    def _guard(self, work: Callable[..., None], *arguments: object) -> None:
        """Ends the worker with a thread that fails: without that thread it would only seem to work."""
        try:
            work(*arguments)
        except Exception as error:
            self._failure = self._failure or error
            self.stop()

    def _repeat(self, step: Callable[[int], None]) -> None:
        has_worked = False
        while not self._is_over:
            if step == self._poll:
                with self._changed:
                    self._changed.wait_for(lambda: len(self._open) < self._slots and not self._left_at)
            elif step == self._declare:
                self._is_known.wait()
            node = self._report_node if step == self._report else self._poll_node
            try:
                step(node)
                has_worked = True
            except (OSError, ValueError, KeyError, http.client.HTTPException, Refused) as error:
                status = getattr(error, "status", 0)
                # A new token takes a moment to reach every node.
                if not has_worked and (status in (400, 403, 404, 413, 422) or status == 401 and self._began + 3 < _now()):
                    self._failure = self._failure or error
                    return self.stop()
                self._say(f"{error}; trying again")
                self._connections.pop(threading.get_ident(), None)
                if step != self._declare and len(self._urls) > 1:
                    self._leave_node(node, by_report=step == self._report)
                time.sleep(5 if step == self._declare else 0.3)
                self._news.set()

    def _leave_node(self, node: int, by_report: bool) -> None:
        following = (node + 1) % len(self._urls)
        if by_report and self._report_node == node:
            self._report_node = following
        if self._poll_node != node:
            return
        self._poll_node = following
        # A poll at a node that has gone silent would wait for half a minute.
        if by_report:
            self._close_poll()

    def _close_poll(self) -> None:
        if (poll := self._connections.pop(self._poller, None)) and (line := poll[0].sock):
            with contextlib.suppress(OSError):
                # That of an SSLSocket would take the encryption from under the thread that uses it.
                socket.socket.shutdown(line, socket.SHUT_RDWR)

    def _post(self, node: int, path: str, body: _Object, timeout: float, write: Callable[[_Object], str] = json.dumps) -> _Object:
        url = self._urls[node]
        thread = threading.get_ident()
        connection, used_url, used_at = self._connections.get(thread, (None, None, 0.0))
        if not connection or used_url != url or used_at + 10 < _now():
            connection = _connect(url, timeout)
            self._connections[thread] = (connection, url, _now())
        headers = {"Authorization": f"Bearer {self._token.current()}", "Content-Type": "application/json"}
        connection.request("POST", f"{url.path.rstrip('/')}/v1/{path}", write(body).encode(), headers)
        response = connection.getresponse()
        answer = _read(response)
        self._connections[thread] = (connection, url, _now())
        if response.status != 200:
            raise Refused(f"{answer.get('detail')} {answer.get('hint', '')}".strip(), response.status)
        return answer

    def _declare(self, node: int) -> None:
        if not self._left_at:
            path = f"apply?from={self._identity['app']}&build={self._identity['build']}"
            answer = self._post(node, path, {"items": self._jobs}, 30, _json)
            lines = [f"job {result['name']}: {text}" for result in answer.get("results", []) for text in result.get("warnings", [])]
            for line in lines:
                if line not in self._warnings:
                    self._say(line)
            self._warnings = set(lines)
        # Again and again: after a rollback this build is the greatest once more.
        time.sleep(60)

    def _poll(self, node: int) -> None:
        self._poller = threading.get_ident()
        with self._changed:
            wish = {"handlers": list(self._handlers), "free": self._slots - len(self._open), "slots": self._slots, "wait_ms": 25_000}
        sent_at = _now()
        offers = self._post(node, "work:poll", self._identity | wish, 35)["runs"]
        with self._changed:
            for offer in offers:
                self._open.setdefault(offer["run"], Run(offer))
        if offers:
            self._report_node = node
            self._news.set()
        elif _now() < sent_at + 1:
            time.sleep(0.3)  # A node that stops answers at once.

    def _report(self, node: int) -> None:
        self._news.clear()
        items = []
        sent = []
        room = REPORT_BYTES
        with self._changed:
            # Who has least to say comes first, so that no talker holds up the others.
            for run in sorted((run for run in self._open.values() if not run._is_disowned), key=lambda run: len(run._unsent)):
                text = run._unsent[: max(0, room)].decode(errors="ignore")
                size = len(text.encode())
                is_all = size == len(run._unsent) and room > 0
                state = run._end if run._end and is_all else {"state": "running" if run._has_begun else "started"}
                items.append({"run": run.id, "fence": run.fence, "at": run._offset, "text": text} | state)
                sent.append((run, size, is_all))
                room -= size + len(state.get("why", "").encode())
        sent_at = _now()
        words: _Object = {}
        try:
            answer = self._post(node, "work:report", self._identity | {"leaving": bool(self._left_at), "runs": items}, REPORT_SECONDS)
            words = answer["runs"]
        finally:
            for run, _, _ in sent:
                run._is_unanswered = run.id not in words
        self._is_known.set()
        pause = answer["beat_ms"] / 1000
        with self._changed:
            for run, size, is_all in sent:
                if word := words.get(run.id):
                    with run._lock:
                        del run._unsent[:size]
                        run._offset += size
                    self._obey(run, word, sent_at + word.get("lease_ms", answer["lease_ms"]) / 1000)
                pause = min(pause, 0.3 if not word else pause if is_all else 0)
            self._changed.notify_all()
        self._news.wait(pause)

    def _obey(self, run: Run, word: _Object, lease_end: float) -> None:
        if not word["go"]:
            run._is_disowned = True
            if run._end or not run._has_begun:
                self._open.pop(run.id, None)
            else:
                self._say(f"run {run.id} is no longer ours, and is cancelled; `rota run show {run.id}` says why")
                run._cancel()
        elif "cancel" in word:
            run._cancel(word.get("grace_ms", 5000) / 1000)
            if not run._has_begun:
                run._end = {"state": "cancelled"}
                self._news.set()
        # Only after the cancellation: a handler that waits for its lease goes on from here.
        run._lease_end = lease_end
        if word["go"] and not run._has_begun and not run._end and _now() < lease_end:
            run._has_begun = True
            threading.Thread(target=self._guard, args=[self._perform, run], daemon=True).start()

    def _perform(self, run: Run) -> None:
        end: _Object = {"state": "succeeded"}
        why = ""
        _traceparent.set(run.traceparent)
        try:
            with _ending_forked_child(run):
                self._call(run._offer["handler"], run)
        except Cancelled:
            end = {"state": "cancelled"}
            why = "stop" if self._left_at else ""
        except Skip as skip:
            end = {"state": "skipped"}
            why = str(skip)
        except Failed as failed:
            end = {"state": "failed", "retry_ms": failed.retry_ms}
            why = str(failed)
        except BaseException as error:
            run.log(traceback.format_exc().rstrip())
            end = {"state": "failed"}
            why = f"{type(error).__name__}: {error}"
        with self._changed:
            run._end = end | {"why": why.encode(errors="replace")[:1000].decode(errors="ignore")}
            if run._is_disowned:
                self._open.pop(run.id, None)
                self._changed.notify_all()
        self._news.set()

    def _call(self, name: str, run: Run) -> None:
        """Returns only when the handler's work is done: calling a coroutine function or a generator runs none of it."""
        outcome = self._handlers[name](run)
        while inspect.isawaitable(outcome):
            with self._changed:
                self._loop_thread = self._loop_thread or _LoopThread()
            outcome = self._loop_thread.wait_for(outcome, run)
        if inspect.isgenerator(outcome) or inspect.isasyncgen(outcome):
            raise TypeError(f"the handler {name} hands back a generator, which nobody runs; remove its yield, or loop over it")

    def _say(self, text: str) -> None:
        if text != self._complaint:
            self._complaint = text
            print(f"rota worker: {text}", file=sys.stderr, flush=True)
