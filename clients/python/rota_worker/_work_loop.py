"""Polls, reports, declarations and leases of one worker, from its start to its end."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import json
import logging
import math
import os
import socket
import threading
import time
import traceback
import uuid
from collections import Counter
from collections.abc import Callable

from ._errors import Cancelled, Failed, Later, Refused, Skip, UnreadablePayload
from ._handlers import Handlers
from ._logs import log
from ._nodes import REQUEST_ERRORS, Channel, Nodes
from ._processes import has_running_processes, track_processes
from ._run import Run, current_run
from ._subtasks import TASK_CLEANUP_SECONDS, cancel_tasks, has_executor_calls
from ._threads import IMPLICIT_DAEMON, THREAD_WAIT_SECONDS, running_threads, track_threads
from ._values import Object, clock, json_text

# JSON may take six bytes for one, and a report has at most 1 MiB.
REPORT_BYTES = 120_000
REPORT_SECONDS = 3
# The watch looks every 50 ms. If it comes this late, the other threads have not run either.
STALL_SECONDS = 0.25
HEALTHY_SECONDS = 60
# The most threads that the reporting thread starts itself after one answer. Each start waits until the new thread runs.
THREADS_PER_REPORT = 64
# The end of a run that a stop gives back, so that another worker repeats it.
STOPPED: Object = {"state": "cancelled", "why": "stop"}


def retry_seconds(refused_polls: int) -> float:
    """The pause after a failed poll or report, by the number of polls in a row that were refused with 503."""
    return 0.05 if 1 <= refused_polls <= 8 else 0.3


def end_after(error: BaseException | None, is_stopped: bool) -> Object:
    """The report fields of a run whose handler has raised `error`, or has returned."""

    def end(state: str, why: str = "") -> Object:
        return {"state": state, "why": why.encode(errors="replace")[:1000].decode(errors="ignore")}

    if error is None:
        return end("succeeded")
    if is_stopped:
        return STOPPED
    if isinstance(error, Skip):
        return end("skipped", str(error))
    if isinstance(error, Cancelled):
        return end("cancelled")
    if isinstance(error, Later):
        # Nodes before 0.5.0 take this for a failure, and retry after the same delay.
        return end("failed", str(error)) | {"retry_ms": error.retry_ms, "postponed": True}
    if isinstance(error, Failed):
        return end("failed", str(error)) | {"retry_ms": error.retry_ms, "payload_unreadable": isinstance(error, UnreadablePayload)}
    return end("failed", f"{type(error).__name__}: {error}")


def has_remaining_work(run: Run) -> bool:
    """Whether the end of a run may have to wait for something that its async handler has left running."""
    if running_threads(run) or has_executor_calls(run):
        return True
    return run.cancelled.is_set() and (bool(run._subtasks) or has_running_processes(run))


class WorkLoop:
    """Implements docs/reference/worker-protocol.md, with a thread for each kind of request and one for each run that is not async."""

    def __init__(
        self, app: str, build: int, slots: int, handlers: Handlers, jobs: list[Object], nodes: Nodes, loop: asyncio.AbstractEventLoop | None
    ) -> None:
        track_threads()
        track_processes()
        self.loop = loop
        self.over = threading.Event()
        self.failure: Exception | None = None
        self._identity: Object = {"app": app, "build": build, "worker": f"{socket.gethostname()}/{os.getpid()}/{uuid.uuid4().hex[:8]}"}
        self._slots = slots
        self._handlers = handlers
        self._jobs = jobs
        self._nodes = nodes
        self._open: dict[str, Run] = {}
        self._changed = threading.Condition()
        self._news = threading.Event()
        self._is_known = threading.Event()
        self._left_at: float | None = None
        self._complaint = ""
        self._warnings: set[str] = set()
        # Apart, so that refused polls never take reports from a node that renews their leases.
        self._poll_node = self._report_node = nodes.preferred
        self._polls = Channel(nodes, 35, self._on_accepted_poll)
        self._reports = Channel(nodes, REPORT_SECONDS)
        self._declarations = Channel(nodes, 30)
        # The channels on which a request has been accepted at least once.
        self._accepted: set[Channel] = set()
        self._masters: set[int] = set()
        self._refused_polls = 0
        self._has_report_failed = False
        # While there is a backlog, reports ask for the next offers, and no poll is sent.
        self._has_backlog = False
        # The loop keeps no reference to its tasks.
        self._tasks: set[asyncio.Task[None]] = set()
        self._healthy_until = -math.inf
        self._began = self._looked_at = clock()
        self._woke_at = -math.inf

    @property
    def is_healthy(self) -> bool:
        """See `Worker.is_healthy`."""
        return not self._left_at and clock() < self._healthy_until

    def leave(self) -> None:
        """Begins the stop. It takes no lock, since signal handlers call it."""
        self._left_at = self._left_at or clock()

    def run(self, grace: float) -> None:
        """Works until it has left; `failure` then holds the cause, unless that was `leave`."""
        try:
            self._guard(self._start_requests)
            self._guard(self._watch, grace)
        finally:
            self.leave()
            self._polls.interrupt()
            with self._changed:
                for run in self._open.values():
                    run._cancel()
                self.over.set()
                self._changed.notify_all()
            self._is_known.set()
            self._news.set()

    def detach(self) -> None:
        """In a forked child, lets go of the parent's runs and connections."""
        for run in self._open.values():
            run._become_copy()
        # A poll that stayed open here would draw offers after the worker's death.
        for channel in self._polls, self._reports, self._declarations:
            channel.detach()

    def _start_requests(self) -> None:
        # Reports first, so that no run is taken unless it can be reported.
        for step, channel in (self._report, self._reports), (self._poll, self._polls), (self._declare, self._declarations):
            threading.Thread(target=self._guard, args=[self._repeat, step, channel], daemon=True).start()

    def _watch(self, grace: float) -> None:
        """Cancels handlers whose time is up, whatever the requests are waiting for."""
        while not self._left_at or clock() < self._left_at + grace + 5:
            time.sleep(0.05)
            with self._changed:
                now = self._detect_stall()
                for run in list(self._open.values()):
                    if self._left_at and not run._has_begun:
                        run._end = run._end or STOPPED
                    if not run._has_begun or run._end:
                        continue
                    if run._lease_end < now:
                        self._on_lapsed_lease(run, awake_seconds=now - self._woke_at)
                    if self._left_at and self._left_at + grace < now and not run.cancelled.is_set():
                        run._is_stopped = True
                        run._give_up(f"the worker was told to stop, and has waited {grace:g} s for the handler")
                    if run._is_queued and run.cancelled.is_set():
                        self._record_end(run, end_after(Cancelled(), run._is_stopped))
                    elif run._offer.get("deaf") == "exit" and run._grace_end < now:
                        self._say(f"run {run.id} ignores its cancellation; the process ends")
                        os._exit(70)
                if self._left_at:
                    self._news.set()
                    self._polls.interrupt()  # Its node may not be the one that gets the reports.
                    # Half a second lets a node hear of the leave.
                    if not self._open and self._left_at + 0.5 < now:
                        return
        with self._changed:
            running = [run for run in self._open.values() if run._has_begun and not run._end]
        for run in running:
            advice = "make the handler check run.cancelled, or raise the worker's grace"
            log(logging.ERROR, f"run {run.id} will be lost: the worker stops, and its cancelled handler is still running; {advice}")

    def _detect_stall(self) -> float:
        """Notes whether the process has just stood still, and returns the time."""
        with self._changed:
            now = clock()
            if self._looked_at + STALL_SECONDS < now:
                self._woke_at = now
            if self._looked_at + REPORT_SECONDS < now and self._open:
                self._say(f"no report for {now - self._looked_at:.0f} s: the process was stopped, or a call kept the interpreter's lock")
            self._looked_at = now
            return now

    def _on_lapsed_lease(self, run: Run, awake_seconds: float) -> None:
        """Gives the run up, unless this process has stood still and could not ask: then the node may well have kept the run."""
        if run._is_unanswered or awake_seconds > REPORT_SECONDS:
            run._give_up("no node has renewed its lease in time")
        elif not run.cancelled.is_set():
            self._news.set()
            if self.loop is None:  # The application's loop also serves its requests.
                run._call_on_loop(run._wait_for_lease)

    def _guard(self, work: Callable[..., None], *arguments: object) -> None:
        """Ends the worker with a thread that fails: without that thread it would only seem to work."""
        try:
            work(*arguments)
        except Exception as error:
            is_first, self.failure = self.failure is None, self.failure or error
            self.leave()
            if is_first:
                log(logging.ERROR, f"the worker stops: {type(error).__name__}: {error}")

    def _repeat(self, step: Callable[[int], None], channel: Channel) -> None:
        with contextlib.closing(channel):
            while self._wait_for_turn(channel):
                node = self._report_node if channel is self._reports else self._poll_node
                try:
                    step(node)
                except REQUEST_ERRORS as error:
                    self._recover(error, channel, node)
                except KeyError as error:
                    channel.close()
                    self._recover(ValueError(f"an answer lacks {error}, so it is not from a Rota node"), channel, node)

    def _wait_for_turn(self, channel: Channel) -> bool:
        """Returns whether the channel has another request to send. A leaving worker only reports."""
        if channel is self._reports:
            return not self.over.is_set()
        if channel is self._declarations:
            self._is_known.wait()
        else:
            with self._changed:
                self._changed.wait_for(lambda: len(self._open) < self._slots and not self._has_backlog or self._left_at)
        return not self._left_at

    def _recover(self, error: Exception, channel: Channel, node: int) -> None:
        """Prepares the next attempt after a failed request, or raises if the worker was wrong from its start."""
        if self._left_at and channel is self._polls:
            return  # The stop has closed it.
        with self._changed:
            self._has_backlog &= channel is not self._reports
            self._changed.notify_all()
        status = error.status if isinstance(error, Refused) else 0
        # A declaration's 403 is about its jobs, and not about the token.
        if status == 401 or status == 403 and channel is not self._declarations:
            self._healthy_until = -math.inf
        if isinstance(error, Refused) and self._is_final(error, channel, node):
            raise error
        self._say(f"{error}; trying again")
        if channel is self._declarations:
            self.over.wait(5)
            return
        if not isinstance(error, Refused):
            self._nodes.record_failure(node)
        following = (node + 1) % len(self._nodes.urls)
        if channel is self._polls:
            self._refused_polls = self._refused_polls + 1 if status == 503 else 0
        elif self._report_node == node:
            self._report_node = following
        if self._poll_node == node:
            self._poll_node = following
            # A poll at a node that has gone silent would wait for half a minute, also behind a single address.
            if channel is self._reports and (following != node or isinstance(error, socket.timeout)):
                self._polls.interrupt()
        self.over.wait(retry_seconds(self._refused_polls if channel is self._polls else 0))
        self._news.set()

    def _is_final(self, refusal: Refused, channel: Channel, node: int) -> bool:
        """Whether a refusal ends the worker. Only what has never worked is the application's own fault."""
        if refusal.code == "workers-ask-nodes":
            self._masters.add(node)
            return not self._accepted and len(self._masters) == len(self._nodes.urls)
        if refusal.status == 401:
            # A new token takes a moment to reach every node.
            return not self._accepted and self._began + 3 < clock()
        if refusal.status in (403, 404) and channel is not self._declarations:
            return not self._accepted
        return refusal.status in (400, 403, 404, 413, 422) and channel not in self._accepted

    def _declare(self, node: int) -> None:
        path = f"apply?from={self._identity['app']}&build={self._identity['build']}"
        answer = self._declarations.post(node, path, json_text({"items": self._jobs}), {"Rota-Worker": self._identity["worker"]})
        self._accepted.add(self._declarations)
        levels: dict[str, int] = {}
        for result in answer.get("results", []):
            levels |= {f"job {result['name']}: {text}": logging.WARNING for text in result.get("warnings", [])}
            if result.get("action") == "refused":
                levels[f"job {result['name']} is refused: {result.get('detail')}"] = logging.ERROR
        for line, level in levels.items():
            if line not in self._warnings:
                log(level, line)
        self._warnings = set(levels)
        # Again and again: after a rollback this build is the greatest once more.
        self.over.wait(max(100, answer.get("repeat_ms") or 60_000) / 1000)

    def _on_accepted_poll(self) -> None:
        self._accepted.add(self._polls)
        self._refused_polls = 0
        self._healthy_until = clock() + HEALTHY_SECONDS

    def _poll(self, node: int) -> None:
        with self._changed:
            free = self._slots - len(self._open)
        wish = {"handlers": list(self._handlers.by_name), "free": free, "slots": self._slots, "wait_ms": 25_000}
        sent_at = clock()
        offers = self._polls.post(node, "work:poll", json.dumps(self._identity | wish), {})["runs"]
        with self._changed:
            self._take(offers)
            self._has_backlog = len(offers) == free > 1
        if offers:
            self._report_node = node
            self._news.set()
        elif clock() < sent_at + 1:
            time.sleep(0.3)  # A node that stops answers at once.

    def _take(self, offers: list[Object]) -> None:
        for offer in offers:
            self._open.setdefault(offer["run"], Run(offer))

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
            free = self._slots - len(self._open) + sum(item["state"] not in ("started", "running") for item in items)
            has_backlog = self._has_backlog
        report = self._identity | {"leaving": bool(self._left_at), "runs": items}
        if has_backlog and free > 0 and node == self._poll_node:
            report["poll"] = {"handlers": list(self._handlers.by_name), "free": free, "slots": self._slots}
        sent_at = clock()
        body = json.dumps(report)
        try:
            answer = self._reports.post(node, "work:report", body, {})
            words = answer["runs"]
        except Exception:
            self._detect_stall()
            # A report that a stall has interrupted says nothing about the nodes, so one more is sent.
            for run, _, _ in sent:
                run._is_unanswered |= self._has_report_failed or self._woke_at < sent_at
            self._has_report_failed = True
            raise
        self._has_report_failed = False
        self._accepted.add(self._reports)
        self._is_known.set()
        offers = answer.get("offers") or []
        pause = 0 if offers else answer["beat_ms"] / 1000
        with self._changed:
            if offers or len(self._open) >= self._slots:
                self._healthy_until = clock() + HEALTHY_SECONDS
            waiting = {run.id for run, _, _ in sent if not run._has_begun}
            for run, size, is_all in sent:
                run._is_unanswered = run.id not in words
                if word := words.get(run.id):
                    with run._lock:
                        del run._unsent[:size]
                        run._offset += size
                    self._obey(run, word, sent_at + word.get("lease_ms", answer["lease_ms"]) / 1000)
                pause = min(pause, 0.3 if not word else pause if is_all else 0)
            self._take(offers)
            if has_backlog and not offers and len(self._open) < self._slots:
                self._has_backlog = False
            self._begin([run for run, _, _ in sent if run._has_begun and run.id in waiting])
            self._changed.notify_all()
        self._news.wait(pause)

    def _obey(self, run: Run, word: Object, lease_end: float) -> None:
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
        if word["go"] and not run._has_begun and not run._end and not self._left_at and clock() < lease_end:
            run._has_begun = True

    def _begin(self, runs: list[Run]) -> None:
        """Starts each handler in a thread, or all async ones with one call to their event loop."""
        loop, on_loop, in_threads = None, [], []
        for run in runs:
            try:
                found = self._handlers.loop_for(run._offer["handler"], self.loop)
            except (RuntimeError, OSError) as shortage:
                self._fail_to_begin(run, shortage)
                continue
            if found:
                loop = found
                on_loop.append(run)
            else:
                run._is_queued = True
                in_threads.append(run)
        if loop:
            loop.call_soon_threadsafe(self._create_tasks, loop, on_loop)
        if len(in_threads) > THREADS_PER_REPORT:
            try:
                # A burst can take seconds to start, and must not hold up later runs or the renewal of leases.
                threading.Thread(target=self._guard, args=[self._start_threads, in_threads], daemon=True).start()
                return
            except RuntimeError as no_thread:
                self._say(f"the worker cannot start a thread ({no_thread}); trying again")
        self._start_threads(in_threads)

    def _start_threads(self, runs: list[Run]) -> None:
        """Begins with the jobs that have the fewest runs. Skips cancelled runs, which `_watch` ends."""
        counts = Counter(run.job for run in runs)
        for run in sorted(runs, key=lambda run: counts[run.job]):
            with self._changed:
                if run.cancelled.is_set():
                    continue
                run._is_queued = False
            try:
                self._in_thread(run, functools.partial(self._call_handler, run))
            except RuntimeError as no_thread:
                self._fail_to_begin(run, no_thread)

    def _fail_to_begin(self, run: Run, shortage: Exception) -> None:
        """Fails only this run. The worker goes on, since its other runs still need their reports."""
        why = f"the worker cannot start the handler ({shortage}); lower its slots, or raise its limits on threads, memory and open files"
        self._say(why)
        self._record_end(run, end_after(Failed(why), is_stopped=False))

    def _call_handler(self, run: Run) -> None:
        run.check()  # Its lease may have ended while it waited for its thread.
        self._handlers.call(run._offer["handler"], run, self.loop)

    def _create_tasks(self, loop: asyncio.AbstractEventLoop, runs: list[Run]) -> None:
        for run in runs:
            self._tasks.add(task := loop.create_task(self._perform_async(run)))
            task.add_done_callback(functools.partial(self._on_task_done, run))

    def _on_task_done(self, run: Run, task: asyncio.Task[None]) -> None:
        self._tasks.discard(task)
        # An application that shuts its loop down may cancel a task before its first step.
        if task.cancelled():
            self._finish_async(run, task.result)

    async def _perform_async(self, run: Run) -> None:
        name = run._offer["handler"]
        outcome, error = await self._handlers.call_async(name, run)
        current_run.set(None)
        finish = functools.partial(self._handlers.finish, name, run, outcome, error)
        if outcome is None and error is None and not run._subtasks:
            self._guard(self._perform, run, finish)
        else:
            self._finish_async(run, finish)

    def _finish_async(self, run: Run, finish: Callable[[], None]) -> None:
        """Ends the run in a thread, where it can wait for what the handler has left running without blocking the event loop."""
        try:
            self._in_thread(run, finish)
        except RuntimeError as no_thread:
            # Under the lock, so that no cancellation comes in between and makes the loop wait for its own tasks.
            with self._changed:
                if not has_remaining_work(run):
                    return self._guard(self._perform, run, finish)
            if not self.over.is_set():
                self._say(f"the worker cannot start a thread ({no_thread}); trying again")
                asyncio.get_running_loop().call_later(0.05, self._finish_async, run, finish)

    def _in_thread(self, run: Run, call: Callable[[], None]) -> None:
        threading.Thread(target=self._guard, args=[self._perform, run, call], daemon=IMPLICIT_DAEMON).start()

    def _perform(self, run: Run, call: Callable[[], None]) -> None:
        try:
            call()
            end = end_after(None, run._is_stopped)
            if run._is_already_done:
                end["already_done"] = True
        except BaseException as error:
            is_before_cancel = not run.cancelled.is_set()
            if not isinstance(error, (Cancelled, Skip, Failed, Later)):
                run.log(traceback.format_exc().rstrip())
            end = end_after(error, run._is_stopped)
            if end["state"] == "failed":
                end["before_cancel"] = is_before_cancel
            if end["state"] == "failed" and not isinstance(error, Later):
                log(logging.ERROR, f"run {run.id} of job {run.job} has failed", error)
        if end["state"] in ("failed", "cancelled"):
            if not self._wait_for_remaining_work(run, end):
                return
            if end["state"] == "failed" and (threads := ", ".join(running_threads(run))):
                end = end | {"why": f"{end['why'][:600]}; the handler has left threads running ({threads})"}
        self._record_end(run, end)

    def _record_end(self, run: Run, end: Object) -> None:
        with self._changed:
            run._end = end
            if run._is_disowned:
                self._open.pop(run.id, None)
                self._changed.notify_all()
        self._news.set()

    def _wait_for_remaining_work(self, run: Run, end: Object) -> bool:
        """Waits for what would overlap the next attempt, and returns False if the worker has ended meanwhile."""
        is_returned = end is STOPPED
        if threads := running_threads(run):
            advice = "start a thread with daemon=True if it is meant to outlive the run"
            run.log(f"rota worker: this run stays open for the threads of its handler ({', '.join(threads)}); {advice}")
        cancel_at = run._grace_end - TASK_CLEANUP_SECONDS if is_returned else math.inf
        # A client that the handler has opened may have a thread that never ends, and must not hide a failure.
        give_up_at = clock() + THREAD_WAIT_SECONDS
        was_cancelled = is_returned or run.cancelled.is_set()
        while (is_returned and (run._subtasks or has_running_processes(run))) or running_threads(run):
            if not was_cancelled and (run._is_stopped or give_up_at < clock() and not run.cancelled.is_set()):
                break
            if cancel_at < clock():
                cancel_at = math.inf
                cancel_tasks(run)
            if self.over.wait(0.01):
                return False
        if threads:
            # Alerts quote the last line of the log, which should not be the notice above.
            run.log(end["why"] if end["state"] == "failed" else "rota worker: the handler was cancelled, and its threads have ended")
        return True

    def _say(self, text: str) -> None:
        if text != self._complaint:
            self._complaint = text
            log(logging.WARNING, text)
