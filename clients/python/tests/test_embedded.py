"""A worker inside another program: its life cycle, health, hooks and logs, and the calls that the program makes."""

from __future__ import annotations

import asyncio
import contextlib
import importlib.util
import contextvars
import io
import logging
import subprocess
import sys
import threading
import unittest
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parents[1] / "conformance")]
from fake_node import FakeNode, FakeRun, eventually  # noqa: E402
from rota_worker import Cancelled, Failed, Jobs, Outcome, Refused, Run, RunLogHandler, Skip, Timers, Worker  # noqa: E402
from rota_worker._handlers import LoopThread  # noqa: E402
from rota_worker._logs import log  # noqa: E402
from rota_worker._threads import track_threads  # noqa: E402
from rota_worker._values import clock  # noqa: E402
from rota_worker._work_loop import STOPPED, WorkLoop, end_after, retry_seconds  # noqa: E402

KILL = {"go": True, "cancel": "killed by li", "grace_ms": 600_000}
EXITING = """
import asyncio, sys, rota_worker
worker = rota_worker.Worker("shop", url=sys.argv[1], token="right", grace=600)
@worker.on("late")
async def late(run):
    run.log("waiting")
    while not worker._work._left_at:
        await asyncio.sleep(0.01)
    await asyncio.to_thread(int)
worker.start()
sys.stdin.read()
"""


class EmbeddedCase(unittest.TestCase):
    def setUp(self) -> None:
        self.node = FakeNode()
        self.addCleanup(self.node.close)
        self.worker = Worker("shop", slots=1, url=self.node.url, token="right", grace=0)

        @self.worker.on("wrap")
        def wrap_the_cancellation(run: Run) -> None:
            run.log("waiting")
            run.cancelled.wait()
            raise OSError("the query was interrupted")

    def waiting(self, handler: str) -> FakeRun:
        run = self.node.offer(handler)
        run.wait_for_log("waiting")
        return run


class LifeCycle(EmbeddedCase):
    def test_close_gives_runs_back_and_leaves_no_thread_and_it_can_start_again(self) -> None:
        before = set(threading.enumerate())
        self.worker.close()
        for _ in range(2):
            with self.worker:
                self.assertRaisesRegex(RuntimeError, "running already", self.worker.start)
                run = self.waiting("wrap")
            self.assertLessEqual(STOPPED.items(), (run.end or {}).items())
            self.assertIn("the query was interrupted", run.log)
            self.assertFalse(self.worker.is_running or self.worker.is_healthy)
        eventually(lambda: set(threading.enumerate()) <= before, "the threads' end")

    def test_a_refusal_is_logged_at_once_and_raised_by_close(self) -> None:
        self.node.book.token = "another"
        with self.assertLogs("rota_worker", "ERROR"):
            self.worker.start()
            eventually(lambda: not self.worker.is_running, "its end")
        self.assertRaisesRegex(Refused, "another app's", self.worker.close)

    def test_health_follows_polls_and_while_no_slot_is_free_reports(self) -> None:
        self.node.refuses = lambda request: (503, {"detail": "it is drained"}) if "poll" in request.path else None
        with self.worker:
            eventually(lambda: self.node.sent("apply") and len(self.node.sent("report")) > 3, "accepted reports")
            self.assertFalse(self.worker.is_healthy)
            self.node.refuses = lambda request: None
            eventually(lambda: self.worker.is_healthy, "health while the first poll is open")
            self.waiting("wrap")
            self.node.book.token = "another"
            eventually(lambda: not self.worker.is_healthy, "the refusal counts at once", 30)
            self.node.book.token = "right"
            eventually(lambda: self.worker.is_healthy, "health without a poll")

    def test_async_handlers_use_the_callers_loop_and_a_run_waits_for_its_thread(self) -> None:
        gate = threading.Event()
        self.addCleanup(gate.set)
        loops = []

        def block(run: Run) -> None:
            run.log("waiting")
            gate.wait()

        @self.worker.on("thread")
        async def use_a_thread(run: Run) -> None:
            loops.append(asyncio.get_running_loop())
            try:
                await run.to_thread(block, run)
            finally:
                run.log("no longer awaited")

        def kill() -> None:
            run = self.waiting("thread")
            run.word = KILL
            run.wait_for_log("no longer awaited")
            run.wait_for_reports()
            self.assertIsNone(run.end)
            gate.set()
            self.assertEqual(run.wait_for_end()["state"], "cancelled")

        async def serve() -> None:
            async with self.worker:
                self.assertRaisesRegex(RuntimeError, "call stop", self.worker.close)
                await asyncio.to_thread(kill)
            self.assertEqual(loops, [asyncio.get_running_loop()])

        asyncio.run(serve())


class OnTheCallersLoop(EmbeddedCase):
    def setUp(self) -> None:
        super().setUp()
        self.gate = threading.Event()

    def serve(self, check: Callable[[], None]) -> None:
        async def main() -> None:
            asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(4, "application"))
            async with self.worker:
                try:
                    await asyncio.to_thread(check)
                finally:
                    self.gate.set()

        asyncio.run(main())

    def block(self, run: Run) -> None:
        run.log(f"waiting in {threading.current_thread().name}")
        self.gate.wait()

    async def clean_up_slowly(self, run: Run) -> None:
        run.log("waiting")
        while not self.gate.is_set():
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.sleep(0.01)

    def assert_waits_for(self, work: Callable[[Run], Awaitable[object]], is_kill: bool = False) -> str:
        """Cancels a handler that awaits `work`, and returns its log."""

        @self.worker.on("work")
        async def handle(run: Run) -> None:
            try:
                await work(run)
            finally:
                run.log("no longer awaited")

        def check() -> None:
            run = self.waiting("work")
            if is_kill:
                run.word = KILL
            else:
                self.worker.stop()
            run.wait_for_log("no longer awaited")
            run.wait_for_reports(3)
            self.assertIsNone(run.end)
            self.gate.set()
            self.assertEqual(run.wait_for_end()["why"], "" if is_kill else "stop")

        self.serve(check)
        return self.node.book.runs["run0"].log

    def test_a_stop_waits_for_the_applications_default_executor(self) -> None:
        self.assertIn("in application", self.assert_waits_for(lambda run: asyncio.to_thread(self.block, run)))

    @unittest.skipUnless(importlib.util.find_spec("anyio"), "needs AnyIO")
    def test_a_stop_waits_for_a_thread_that_anyio_has_abandoned(self) -> None:
        functions: dict[str, Callable[..., Awaitable[object]]] = vars(importlib.import_module("anyio.to_thread"))
        self.assert_waits_for(lambda run: functions["run_sync"](self.block, run, abandon_on_cancel=True))

    def test_a_stop_waits_for_another_executor(self) -> None:
        with ThreadPoolExecutor() as pool:
            self.assert_waits_for(lambda run: asyncio.get_running_loop().run_in_executor(pool, self.block, run))

    def test_a_stop_waits_for_a_task_that_it_has_not_cancelled(self) -> None:
        self.assert_waits_for(lambda run: asyncio.shield(self.clean_up_slowly(run)))

    def test_a_stop_waits_for_all_gathered_tasks(self) -> None:
        self.assert_waits_for(lambda run: asyncio.gather(asyncio.sleep(600), self.clean_up_slowly(run)))

    def test_a_kill_waits_for_all_gathered_tasks(self) -> None:
        self.assert_waits_for(lambda run: asyncio.gather(asyncio.sleep(600), self.clean_up_slowly(run)), is_kill=True)

    def test_a_stop_cancels_a_background_task_and_returns_the_run(self) -> None:
        @self.worker.on("connect")
        async def connect(run: Run) -> None:
            run.log("waiting")
            await asyncio.wait([asyncio.create_task(asyncio.sleep(600))])

        def check() -> None:
            run = self.waiting("connect")
            self.worker.stop()
            self.assertEqual(run.wait_for_end()["why"], "stop")

        self.serve(check)

    def test_a_stop_waits_for_an_unjoined_thread(self) -> None:
        async def start(run: Run) -> None:
            threading.Thread(target=self.block, args=[run]).start()
            await asyncio.sleep(600)

        self.assert_waits_for(start)

    def test_a_stop_waits_for_a_child_process(self) -> None:
        async def start(run: Run) -> None:
            child = subprocess.Popen(["cat"], stdin=subprocess.PIPE)
            threading.Thread(target=lambda: self.gate.wait() and child.communicate(), daemon=True).start()
            run.log("waiting")
            await asyncio.sleep(600)

        self.assert_waits_for(start)

    def test_a_thread_that_never_ends_does_not_hide_a_failure(self) -> None:
        self.addCleanup(self.gate.set)

        @self.worker.on("client")
        def fail(run: Run) -> None:
            threading.Thread(target=self.gate.wait).start()
            run.log("waiting")
            raise Failed("no", retry=2)

        def check() -> None:
            run = self.waiting("client")
            end = run.wait_for_end()
            self.assertEqual(run.log.splitlines()[-1], "no")
            self.assertEqual((end["state"], end["retry_ms"]), ("failed", 2000))
            self.assertIn("no; the handler has left threads running", end["why"])

        with mock.patch("rota_worker._work_loop.THREAD_WAIT_SECONDS", 0):
            self.serve(check)

    def test_a_kill_waits_for_an_unjoined_thread_without_a_limit(self) -> None:
        async def start(run: Run) -> None:
            threading.Thread(target=self.block, args=[run]).start()
            await asyncio.sleep(600)

        with mock.patch("rota_worker._work_loop.THREAD_WAIT_SECONDS", 0):
            self.assert_waits_for(start, is_kill=True)

    def test_a_failure_waits_for_threads_and_pool_calls_but_not_for_daemons_and_idle_pools(self) -> None:
        pool, test_end = ThreadPoolExecutor(), threading.Event()
        self.addCleanup(pool.shutdown)
        self.addCleanup(test_end.set)

        @self.worker.on("pool")
        @self.worker.on("thread")
        def fail(run: Run) -> None:
            threading.Thread(target=test_end.wait, daemon=True).start()
            if run._offer["handler"] == "pool":
                pool.submit(self.block, run)
            else:
                threading.Thread(target=lambda: threading.Thread(target=self.block, args=[run]).start()).start()
            raise Failed("no")

        def check() -> None:
            for handler in "thread", "pool":
                self.gate.clear()
                run = self.waiting(handler)
                run.wait_for_reports(3)
                self.assertIsNone(run.end)
                self.gate.set()
                self.assertEqual(run.wait_for_end()["state"], "failed")

        self.serve(check)

    def test_a_background_task_holds_up_no_success(self) -> None:
        @self.worker.on("connect")
        async def connect(run: Run) -> None:
            asyncio.create_task(self.clean_up_slowly(run))

        self.serve(lambda: self.assertEqual(self.node.offer("connect").wait_for_end()["state"], "succeeded"))

    def test_a_lease_in_doubt_does_not_block_the_loop(self) -> None:
        def check() -> None:
            run = mock.Mock(_is_unanswered=False, cancelled=threading.Event())
            assert self.worker._work
            self.worker._work._on_lapsed_lease(run, awake_seconds=0)
            self.assertEqual(run.mock_calls, [])

        self.serve(check)


class Burst(EmbeddedCase):
    """The worker gets 150 runs of one job at once, and then one of another. The former get no threads until `gate` is set."""

    def setUp(self) -> None:
        super().setUp()
        self.gate = threading.Event()
        self.begun: list[str] = []
        self.worker = Worker("shop", slots=200, url=self.node.url, token="right", grace=600)
        for handler in "burst", "other":
            self.worker.on(handler)(lambda run: self.begun.append(run.id))
        start_thread = WorkLoop._in_thread

        def start_slowly(loop: WorkLoop, run: Run, call: Callable[[], None]) -> None:
            if run.job == "burst":
                self.gate.wait()
            start_thread(loop, run, call)

        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(mock.patch.object(WorkLoop, "_in_thread", start_slowly))
        self.exit = stack.enter_context(mock.patch("os._exit"))
        self.burst = [self.node.offer("burst", deaf="exit") for _ in range(150)]
        self.other = self.node.offer("other")
        stack.enter_context(self.worker)
        stack.callback(self.gate.set)
        self.burst[-1].wait_for_reports(3)

    def assert_each_runs_once(self, but: list[FakeRun]) -> None:
        self.gate.set()
        runs = [run for run in self.node.book.runs.values() if run not in but]
        self.assertEqual({run.wait_for_end()["state"] for run in runs}, {"succeeded"})
        self.worker.close()
        self.assertCountEqual(self.begun, [run.offer["run"] for run in runs])

    def test_holds_up_neither_another_job_nor_the_reports(self) -> None:
        self.other.wait_for_end()
        self.node.offer("other").wait_for_end()
        # A runner that has restarted would refuse a run that still asks to start.
        self.assertEqual({item["state"] for item in self.node.sent("report")[-1].body["runs"][:150]}, {"running"})
        self.assert_each_runs_once(but=[])

    def test_a_run_that_is_killed_or_taken_away_while_it_waits_does_not_begin(self) -> None:
        killed, taken_away, witness = self.burst[-3:]
        killed.word, taken_away.word = KILL | {"grace_ms": 0}, {"go": False}
        self.assertEqual(killed.wait_for_end()["state"], "cancelled")
        witness.wait_for_reports(3)
        self.assert_each_runs_once(but=[killed, taken_away])
        self.exit.assert_not_called()

    def test_a_run_whose_lease_ends_while_it_waits_does_not_begin(self) -> None:
        last = self.burst[-1]
        last.word = {"go": True, "lease_ms": 0}
        self.assertEqual(last.wait_for_end()["state"], "cancelled")
        self.assert_each_runs_once(but=[last])

    def test_a_stop_leaves_the_waiting_runs_their_grace(self) -> None:
        assert self.worker._work
        self.worker._work.leave()
        eventually(lambda: self.node.leavers, "a report of the stop")
        self.assert_each_runs_once(but=[])

    def test_the_runs_that_still_wait_after_the_grace_are_given_back(self) -> None:
        self.other.wait_for_end()
        assert self.worker._work
        self.worker._work._left_at = clock() - 600
        # The first one's thread is being started.
        for run in self.burst[1:]:
            self.assertLessEqual(STOPPED.items(), run.wait_for_end().items())
        self.gate.set()
        self.worker.close()
        self.assertEqual(self.begun, [self.other.offer["run"]])


class ThreadLimit(EmbeddedCase):
    """While `is_reached` is set, the library can start no thread."""

    def setUp(self) -> None:
        super().setUp()
        self.is_reached = threading.Event()
        self.release = threading.Event()
        self.worker = Worker("shop", slots=200, url=self.node.url, token="right", grace=600)
        self.worker.on("plain")(lambda run: None)

        @self.worker.on("hold")
        def hold(run: Run) -> None:
            run.log("waiting")
            self.release.wait()

        @self.worker.on("async")
        async def fail(run: Run) -> None:
            if run.payload == "leave a task":
                self.task = asyncio.ensure_future(self.released())
            elif run.payload == "leave a call":
                asyncio.get_running_loop().run_in_executor(None, hold, run)
            raise OSError("out of stock")

        track_threads()
        start = threading.Thread.start

        def start_within_limit(thread: threading.Thread) -> None:
            owner = getattr(vars(thread)["_target"], "__self__", thread)
            if self.is_reached.is_set() and isinstance(owner, (WorkLoop, LoopThread)):
                raise RuntimeError("can't start new thread")
            start(thread)

        patch = mock.patch.object(threading.Thread, "start", start_within_limit)
        patch.start()
        self.addCleanup(patch.stop)

    async def released(self) -> None:
        while not self.release.is_set():
            await asyncio.sleep(0.01)

    def assert_fails(self, run: FakeRun, why: str) -> None:
        end = run.wait_for_end()
        self.assertEqual(end["state"], "failed")
        self.assertIn(why, end["why"])

    def test_only_the_runs_that_get_no_thread_fail(self) -> None:
        with self.assertLogs("rota_worker"), self.worker, contextlib.ExitStack() as stack:
            stack.callback(self.release.set)
            held = self.waiting("hold")
            self.is_reached.set()
            for handler, count in ("plain", 1), ("async", 1), ("plain", 150):
                runs = [self.node.offer(handler, is_held=True) for _ in range(count)]
                runs[-1].wait_for_reports(1)
                with self.node.book.lock:
                    for run in runs:
                        run.word = {"go": True}
                for run in runs:
                    self.assert_fails(run, "the worker cannot start the handler (can't start new thread)")
            self.release.set()
            self.assertEqual(held.wait_for_end()["state"], "succeeded")
            self.is_reached.clear()
            self.assertEqual(self.node.offer("plain").wait_for_end()["state"], "succeeded")

    def test_an_async_run_still_reports_its_own_end(self) -> None:
        with self.assertLogs("rota_worker", "ERROR"), self.worker, contextlib.ExitStack() as stack:
            stack.callback(self.release.set)
            self.assert_fails(self.node.offer("async"), "out of stock")
            self.is_reached.set()
            with_a_call = self.node.offer("async", "leave a call")
            with_a_call.wait_for_log("waiting")
            for payload in None, "leave a task":
                self.assert_fails(self.node.offer("async", payload), "out of stock")
            self.assertIsNone(with_a_call.end)
            self.release.set()
            self.assert_fails(with_a_call, "out of stock")

    def test_an_async_run_fails_if_its_event_loop_gets_no_descriptors(self) -> None:
        no_descriptors = mock.patch("asyncio.new_event_loop", side_effect=OSError("Too many open files"))
        with self.assertLogs("rota_worker"), no_descriptors, self.worker:
            self.assert_fails(self.node.offer("async"), "Too many open files")

    def test_close_raises_if_a_later_thread_of_the_worker_could_not_start(self) -> None:
        run = WorkLoop.run

        def run_at_the_limit(loop: WorkLoop, grace: float) -> None:
            self.is_reached.set()
            run(loop, grace)

        with self.assertLogs("rota_worker", "ERROR"), mock.patch.object(WorkLoop, "run", run_at_the_limit):
            self.worker.start()
            self.assertRaisesRegex(RuntimeError, "new thread", self.worker.close)

    def test_a_worker_that_cannot_start_is_not_running(self) -> None:
        self.is_reached.set()
        self.assertRaisesRegex(RuntimeError, "new thread", self.worker.start)
        self.assertFalse(self.worker.is_running)


class Faults(EmbeddedCase):
    def test_executors_still_work_during_the_grace_at_exit(self) -> None:
        with subprocess.Popen([sys.executable, "-Bc", EXITING, self.node.url], cwd=HERE.parent, stdin=subprocess.PIPE):
            run = self.waiting("late")
        self.assertEqual(run.wait_for_end()["state"], "succeeded", run.log)

    def test_no_refused_poll_ends_a_worker_whose_reports_were_accepted(self) -> None:
        status = 503
        self.node.refuses = lambda request: (status, {"detail": "no"}) if "poll" in request.path else None
        with self.worker:
            eventually(lambda: self.node.sent("apply"), "an accepted report")
            assert self.worker._work
            self.worker._work._began -= 3
            for status in 401, 403, 404:
                self.node.requests.clear()
                eventually(lambda: len(self.node.sent("poll")) > 1 or not self.worker.is_running, "another poll")

    def test_masters_end_a_worker_only_if_every_address_is_one(self) -> None:
        master = 404, {"detail": "a master", "code": "workers-ask-nodes"}
        self.node.refuses = lambda request: master if "master" in request.path else None
        worker = Worker("shop", url=f"{self.node.url}/master,{self.node.url}", token="right")
        with mock.patch("secrets.randbelow", return_value=0), worker:
            eventually(lambda: worker.is_healthy or not worker.is_running, "a poll at the node")
        self.node.refuses = lambda request: master
        worker.start()
        eventually(lambda: not worker.is_running, "its end")
        self.assertRaisesRegex(Refused, "a master", worker.close)

    def test_a_forbidden_declaration_leaves_the_worker_healthy(self) -> None:
        answer: tuple[int, object] = 200, {"repeat_ms": 100}
        self.node.refuses = lambda request: answer if "apply" in request.path else None
        with self.assertLogs("rota_worker") as logs, self.worker:
            eventually(lambda: self.worker.is_healthy and len(self.node.sent("apply")) > 1, "a declaration")
            answer = 403, {"detail": "beyond the app"}
            eventually(lambda: "beyond the app" in str(logs.output), "the refusal")
            self.assertTrue(self.worker.is_healthy)

    def test_a_handlers_exception_reaches_the_applications_log(self) -> None:
        self.worker.on("divide")(lambda run: 1 / 0)
        with self.assertLogs("rota_worker", "ERROR") as logs, self.worker:
            self.node.offer("divide").wait_for_end()
        self.assertRegex(logs.output[0], "(?s)run run0 of job divide has failed.*ZeroDivisionError")


class Decisions(unittest.TestCase):
    def test_any_error_after_a_stop_gives_the_run_back(self) -> None:
        rows: list[tuple[BaseException | None, str, bool]] = [
            (None, "succeeded", False),
            (Skip(), "skipped", True),
            (Cancelled(), "cancelled", True),
            (Failed("no", retry=False), "failed", True),
            (OSError(), "failed", True),
        ]
        for error, state, is_given_back in rows:
            usual = end_after(error, is_stopped=False)
            self.assertEqual((usual["state"], end_after(error, is_stopped=True)), (state, STOPPED if is_given_back else usual))

    def test_eight_refused_polls_are_repeated_quickly(self) -> None:
        self.assertEqual([retry_seconds(count) for count in (0, 1, 8, 9)], [0.3, 0.05, 0.05, 0.3])


class HooksAndLogs(EmbeddedCase):
    def test_hooks_see_errors_and_pass_their_context_on(self) -> None:
        path = contextvars.ContextVar("path", default="")

        @self.worker.around
        def outer(run: Run) -> Iterator[None]:
            path.set("outer")
            try:
                yield
            except KeyError as error:
                raise Skip(error.args[0])

        @self.worker.around_async
        async def inner(run: Run) -> AsyncIterator[None]:
            path.set(f"{path.get()} inner")
            yield

        @self.worker.on("plain")
        def fail(run: Run) -> None:
            raise KeyError(path.get())

        @self.worker.on("async")
        async def fail_later(run: Run) -> None:
            fail(run)

        self.assertRaisesRegex(Skip, "^outer$", self.worker.test, "plain")
        self.assertRaisesRegex(Skip, "^outer inner$", self.worker.test, "async")
        self.assertRaisesRegex(TypeError, "with around_async", self.worker.around, inner)
        self.assertRaisesRegex(TypeError, "with around$", self.worker.around_async, outer)

    def test_a_run_gets_only_its_own_records(self) -> None:
        logger = logging.Logger("shop")
        logger.addHandler(RunLogHandler())
        self.worker.on("plain")(lambda run: logger.info("::set a=%d", 1))
        self.worker.on("async")(lambda run: asyncio.to_thread(logger.info, "from a thread"))
        runs = self.worker.test("plain"), self.worker.test("async")
        logger.info("a request")
        self.assertEqual([run.output for run in runs], [" ::set a=1\n", "from a thread\n"])

    def test_the_librarys_messages_reach_stderr_if_logging_would_drop_them(self) -> None:
        with mock.patch.object(logging.root, "handlers", [RunLogHandler()]), contextlib.redirect_stderr(io.StringIO()) as stderr:
            log(logging.ERROR, "no timer")
        self.assertEqual(stderr.getvalue(), "rota worker: no timer\n")


class Calls(EmbeddedCase):
    def test_waiting_ends_at_a_result_a_timeout_or_a_kill(self) -> None:
        started = asyncio.run(Jobs(self.node.url, "right").start_async("load"))
        self.assertEqual(asyncio.run(started.wait_async(60)), Outcome("succeeded", {"rows": "12"}))
        self.node.refuses = lambda request: (200, {"state": "running", "finished": False}) if "result" in request.path else None
        self.assertRaisesRegex(TimeoutError, "load at .* has no result", started.wait, 0)
        self.worker.on("wait")(lambda run: started.wait(600))
        with self.worker:
            run = self.node.offer("wait")
            eventually(lambda: len(self.node.sent("result")) > 2, "the handler waits")
            run.word = KILL
            self.assertEqual(run.wait_for_end()["state"], "cancelled")

    def test_an_outcome_says_that_results_may_be_missing(self) -> None:
        started = Jobs(self.node.url, "right").start("load")
        self.node.refuses = lambda request: (200, {"state": "succeeded", "finished": True, "results_incomplete": True})
        self.assertTrue(started.wait(60).results_incomplete)

    def test_a_refusal_after_a_lost_answer_says_that_the_job_may_have_started(self) -> None:
        self.node.loses = lambda request: len(self.node.requests) == 1
        self.node.refuses = lambda request: (409, {"detail": "it is paused"}) if len(self.node.requests) > 1 else None
        jobs = Jobs(self.node.url, "right")
        self.assertRaisesRegex(Refused, "paused .*may have taken effect", jobs.start, "load")
        self.assertRaisesRegex(Refused, "paused$", jobs.start, "load")

    def test_a_timer_has_the_builds_of_all_workers_and_its_own(self) -> None:
        with mock.patch.dict("rota_worker._timer_values.worker_builds", clear=True):
            timers = Timers("later", self.node.url, "right", app="shop", build=7)
            Worker("billing", build=417)
            timers.set(1, 5)
        self.assertEqual(self.node.requests[0].headers["rota-build"], "billing=417,shop=7")

    def test_former_names_are_few_and_no_other_handlers(self) -> None:
        self.assertRaisesRegex(ValueError, "9 former names", self.worker.on, "new", formerly=list("abcdefghi"))
        self.assertRaisesRegex(ValueError, "two handlers are called wrap", self.worker.on("new", manual=True, formerly="wrap"), print)
        self.assertRaisesRegex(ValueError, "no job to rename", self.worker.on, "new", formerly="old")
