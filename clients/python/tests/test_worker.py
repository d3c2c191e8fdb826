"""The library against a fake node: python3 -m unittest discover -s clients/python/tests

Each test has application.py in a process of its own, since signals, forks and the interpreter's lock belong to a process.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parents[1] / "conformance")]
from fake_node import FakeNode, FakeRun, eventually  # noqa: E402
from rota_worker import Run, Skip, Worker  # noqa: E402

KILL = {"go": True, "cancel": "killed by li", "grace_ms": 600_000}
# The shortest lease that a busy machine keeps up with, and a call that outlasts it.
SHORT_LEASE_MS = 3000
HOLD_SECONDS = 4


class WorkerCase(unittest.TestCase):
    def setUp(self) -> None:
        self.node = FakeNode()
        self.addCleanup(self.node.close)
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def start(self, **settings: str) -> subprocess.Popen[bytes]:
        environment = {"ROTA_URL": self.node.url, "ROTA_TOKEN": "right", "PYTHONPATH": str(HERE.parent), "TMPDIR": str(self.folder)}
        with open(self.folder / "stderr", "a") as stderr:
            words = [sys.executable, "-B", str(HERE / "application.py")]
            process = subprocess.Popen(words, env=environment | settings, stderr=stderr, start_new_session=True)

        def end() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

        self.addCleanup(end)
        return process

    def stderr(self) -> str:
        return (self.folder / "stderr").read_text()

    def wait_for_stderr(self, text: str) -> None:
        eventually(lambda: text in self.stderr(), f"{text} on stderr")

    def assert_ends(self, run: FakeRun, state: str, why: str = "", log: str = "") -> None:
        end = run.wait_for_end()
        self.assertEqual(end["state"], state, run.log)
        self.assertIn(why, end["why"])
        self.assertIn(log, run.log)

    def waiting(self, handler: str, payload: object = None, deaf: str | None = None) -> FakeRun:
        run = self.node.offer(handler, payload, deaf=deaf)
        run.wait_for_log("waiting")
        return run


class Handlers(WorkerCase):
    def test_every_kind_runs_and_ends_as_it_says(self) -> None:
        self.start()
        ends = [
            ("return", "succeeded", ""),
            ("raise", "failed", "RuntimeError: out of stock"),
            ("skip", "skipped", "nothing to do"),
            ("fail", "failed", "busy"),
            ("exit", "failed", "SystemExit: 3"),
            ("cancel", "failed", "CancelledError"),
        ]
        for handler in "plain", "async", "wrapped", "await-forgotten", "awaitable", "subtask":
            for payload, state, why in ends:
                with self.subTest(handler=handler, payload=payload):
                    run = self.node.offer(handler, payload)
                    self.assert_ends(run, state, why, log=f"acting {payload}\n")
                    self.assertEqual(run.wait_for_end().get("retry_ms"), 1500 if payload == "fail" else None)
                    self.assertEqual("::set rows=12\n" in run.log, payload == "return")

    def test_a_generator_fails_and_is_told_what_to_change(self) -> None:
        self.start()
        for handler in "generator", "async-generator", "async-to-generator":
            with self.subTest(handler):
                self.assert_ends(self.node.offer(handler), "failed", f"the handler {handler} hands back a generator")

    def test_async_ones_run_side_by_side_on_one_loop(self) -> None:
        self.start()
        runs = [self.node.offer("meet"), self.node.offer("meet")]
        for run in runs:
            self.assert_ends(run, "succeeded")
        self.assertEqual(sorted(run.log for run in runs), ["", "met\n"])

    def test_run_sleep_is_refused_only_on_the_shared_loop(self) -> None:
        self.start()
        self.assert_ends(self.node.offer("blocking-sleep"), "failed", "await asyncio.sleep")
        self.assert_ends(self.node.offer("own-loop"), "succeeded")

    def test_due_declares_a_job(self) -> None:
        self.start()
        spec = {"schedule": "0 0 29 2 *", "time_zone": "Asia/Tokyo", "retries": 2, "worker": {"handler": "plain", "payload": None}}
        self.assertEqual(eventually(lambda: self.node.sent("apply"), "a declaration")[0].body["items"], [{"name": "plain", "spec": spec}])

    def test_a_wrong_token_ends_the_worker_with_the_reason(self) -> None:
        self.assertEqual(self.start(ROTA_TOKEN="wrong").wait(60), 1)
        self.assertIn("Refused: this token is another app's", self.stderr())


class Cancellation(WorkerCase):
    def test_a_kill_ends_a_handler_that_waits(self) -> None:
        self.start()
        for handler in "sleep", "async-sleep", "cancelled-before-await":
            with self.subTest(handler):
                run = self.waiting(handler)
                run.word = KILL
                self.assert_ends(run, "cancelled")
                self.assertNotIn("giving this run up", run.log)

    def test_a_kill_leaves_other_async_runs_alone(self) -> None:
        self.start()
        victim = self.waiting("async-sleep")
        other = self.waiting("async-sleep")
        victim.word = KILL
        self.assert_ends(victim, "cancelled")
        self.assert_ends(self.node.offer("async"), "succeeded")
        self.assertEqual(other.log, "waiting\n")

    def test_a_run_stays_open_during_its_cleanup_though_the_kill_is_repeated(self) -> None:
        self.start()
        run = self.waiting("async-sleep", str(self.folder / "done"))
        run.word = KILL
        run.wait_for_log("cleaning")
        run.wait_for_reports()
        self.assertIsNone(run.end)
        (self.folder / "done").touch()
        self.assert_ends(run, "cancelled", log="cleaned")

    def test_a_killed_run_stays_open_while_a_thread_that_it_awaited_goes_on(self) -> None:
        self.start()
        run = self.waiting("to-thread", str(self.folder / "done"))
        run.word = KILL
        run.wait_for_log("no longer awaited")
        run.wait_for_reports()
        self.assertIsNone(run.end)
        (self.folder / "done").touch()
        self.assert_ends(run, "cancelled")

    def test_a_run_that_the_node_has_taken_away_is_cancelled(self) -> None:
        self.start()
        self.waiting("async-sleep").word = {"go": False}
        self.wait_for_stderr("cleaning")
        self.assertIn("run0 is no longer ours", self.stderr())

    def test_a_lost_lease_cancels_and_is_named_in_the_log(self) -> None:
        self.node.lease_ms = SHORT_LEASE_MS
        self.start()
        runs = [self.waiting("sleep"), self.waiting("async-sleep")]
        self.node.is_answering.clear()
        self.wait_for_stderr("cleaning")
        self.node.is_answering.set()
        for run in runs:
            self.assert_ends(run, "cancelled", log="no node has renewed its lease")

    def test_a_stop_cancels_after_its_grace_and_is_named_in_the_log(self) -> None:
        process = self.start(GRACE="0.1")
        runs = [self.waiting("sleep"), self.waiting("async-sleep")]
        process.terminate()
        for run in runs:
            self.assert_ends(run, "cancelled", log="the worker was told to stop")
        self.assertEqual(process.wait(60), 0)

    def test_deaf_exit_ends_the_process(self) -> None:
        process = self.start()
        self.waiting("deaf", deaf="exit").word = KILL | {"grace_ms": 10}
        self.assertEqual(process.wait(60), 70)


class HeldInterpreter(WorkerCase):
    def setUp(self) -> None:
        super().setUp()
        self.node.lease_ms = SHORT_LEASE_MS
        self.start()

    def test_a_run_that_the_node_has_kept_goes_on_and_so_do_its_neighbours(self) -> None:
        neighbour = self.waiting("async-sleep")
        self.assert_ends(self.node.offer("hold", HOLD_SECONDS), "succeeded")
        self.assertEqual(neighbour.log, "waiting\n")
        self.assertIn("a call kept the interpreter's lock", self.stderr())

    def test_check_does_not_pass_for_a_run_that_was_taken_away_meanwhile(self) -> None:
        run = self.node.offer("hold", HOLD_SECONDS)
        self.node.on_late_report = lambda: setattr(run, "word", {"go": False})
        self.wait_for_stderr("no longer ours")
        self.assert_ends(self.node.offer("plain"), "succeeded")
        self.assertNotIn("effect", self.stderr())

    def test_an_async_handler_does_not_go_on_while_no_node_answers(self) -> None:
        self.node.on_late_report = self.node.is_answering.clear
        run = self.node.offer("async-hold", HOLD_SECONDS)
        eventually(lambda: "trying again" in self.stderr() or "effect" in self.stderr(), "a report's timeout")
        self.assertNotIn("effect", self.stderr())
        run.word = None
        self.node.on_late_report = self.node.is_answering.set
        self.node.is_answering.set()
        self.assert_ends(run, "cancelled", log="no node has renewed its lease")

    def test_a_report_that_fails_during_the_stall_is_repeated(self) -> None:
        run = self.waiting("sleep")
        pid = int(run.worker.split("/")[1])

        def stall_and_lose(request: object) -> bool:
            os.kill(pid, signal.SIGSTOP)
            time.sleep(SHORT_LEASE_MS / 1000)
            self.node.lease_ms = 600_000
            self.node.loses = lambda request: False
            os.kill(pid, signal.SIGCONT)
            return True

        self.node.loses = lambda request: "report" in request.path and stall_and_lose(request)
        run.wait_for_reports()
        self.assertEqual((run.end, run.log), (None, "waiting\n"))

    def test_standing_still_again_and_again_keeps_no_run_that_no_node_renews(self) -> None:
        run = self.waiting("stutter")
        run.word = None
        self.assert_ends(run, "cancelled", log="no node has renewed its lease")


class Children(WorkerCase):
    def test_terminate_ends_a_child_however_young(self) -> None:
        self.start()
        self.assert_ends(self.node.offer("terminate"), "succeeded", log=f"{{{-signal.SIGTERM}}}")

    def test_pools_end_and_none_of_their_processes_is_a_worker(self) -> None:
        self.start()
        for method, count in ("fork", 20), ("spawn", 1), ("forkserver", 1):
            with self.subTest(method):
                self.assert_ends(self.node.offer("pools", {"method": method, "count": count}), "succeeded", log="::set sum=3")
        self.assertEqual(len(self.node.workers), 1)

    def test_a_child_that_leaves_the_handler_exits_as_a_script_would(self) -> None:
        self.start()
        for handler in "fork", "async-fork":
            for payload, status in ("return", 0), ("exit", 3), ("raise", 1), ("interrupt", 1):
                with self.subTest(handler=handler, payload=payload):
                    run = self.node.offer(handler, payload)
                    self.assert_ends(run, "succeeded")
                    self.assertEqual(run.log, f"status {status}\n")
        for text in "acting return\n::set rows=12\n", "RuntimeError: out of stock", "KeyboardInterrupt":
            self.assertEqual(self.stderr().count(text), 2, text)

    def test_the_worker_still_hears_its_own_signal_after_a_fork(self) -> None:
        process = self.start()
        self.assert_ends(self.node.offer("fork"), "succeeded")
        process.terminate()
        self.assertEqual(process.wait(60), 0)

    def test_a_child_keeps_no_poll_of_a_dead_worker_open(self) -> None:
        process = self.start()
        run = self.node.offer("leave-child", str(self.folder / "fork"))
        eventually(lambda: run.reports and self.node.open_polls, "the next poll")
        (self.folder / "fork").touch()
        self.assert_ends(run, "succeeded")
        process.kill()
        eventually(lambda: not self.node.open_polls, "the poll's end")

    def test_workers_that_were_forked_before_they_ran_have_names_of_their_own(self) -> None:
        self.start(PREFORK="1")
        eventually(lambda: len(self.node.workers) == 2, "two names")


class WithoutANode(unittest.TestCase):
    def setUp(self) -> None:
        self.worker = Worker("shop")

        @self.worker.on("count")
        async def count(run: Run) -> None:
            await asyncio.sleep(0)
            run.check()
            if not run.payload:
                raise Skip("nothing to count")
            run.set("count", len(run.payload))

        @self.worker.on("generator")
        def generate(run: Run) -> Iterator[None]:
            yield

    def test_an_async_handler_is_awaited(self) -> None:
        self.assertEqual(self.worker.test("count", [1, 2]).results, {"count": "2"})
        self.assertRaises(Skip, self.worker.test, "count", [])

    def test_logged_text_sets_no_result_and_a_mapping_is_json(self) -> None:
        @self.worker.on("quote")
        def quote(run: Run) -> None:
            run.log("note\n::set x=1")
            run.set("obj", {"a": True})

        run = self.worker.test("quote")
        self.assertEqual(run.output, 'note\n ::set x=1\n::set obj={"a":true}\n')

    def test_the_caller_may_be_async_itself(self) -> None:
        async def caller() -> str:
            return self.worker.test("count", "abc").output

        self.assertEqual(asyncio.run(caller()), "::set count=3\n")

    def test_a_generator_is_refused(self) -> None:
        self.assertRaisesRegex(TypeError, "remove its yield", self.worker.test, "generator")
