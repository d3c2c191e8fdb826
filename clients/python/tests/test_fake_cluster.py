"""Applications can be tested without a cluster, and what clients do before they reach one."""

from __future__ import annotations

import asyncio
import dataclasses
import sys
import unittest
import uuid
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from unittest import mock

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parents[1] / "conformance")]
from fake_node import FakeNode  # noqa: E402
from rota_worker import FakeCluster, Jobs, Later, Refused, Run, TimerResult, Timers, Worker  # noqa: E402


class StandIn(unittest.TestCase):
    def setUp(self) -> None:
        self.worker, self.timers = Worker("shop"), Timers("mail")
        self.runs: list[Run] = []
        self.errors: list[Exception] = []

        @self.worker.on("mail", timers={"keep": timedelta(hours=2)}, retries=1)
        def mail(run: Run) -> None:
            self.runs.append(run)
            if self.errors:
                raise self.errors.pop(0)
            run.set("to", run.payload)

        self.rota = FakeCluster(self.worker).__enter__()
        self.addCleanup(self.rota.__exit__)

    def test_runs_what_is_due_in_order(self) -> None:
        self.timers.add("b", when=datetime.now(timezone.utc) + timedelta(minutes=30))
        self.timers.add("old", key="a", when=60)
        self.timers.add("a", key="a", when=120, replace=True)
        Timers("of-another-app").add()
        self.rota.advance(timedelta(minutes=29))
        self.assertEqual([(timer.payload, timer.state) for timer in self.rota.timers("mail")], [("a", "done"), ("b", "waiting")])
        self.rota.advance(60)
        self.assertEqual([run.payload for run in self.runs], ["a", "b"])

    def test_answers_as_a_node_does(self) -> None:
        results = [self.timers.add(key=key, when=when).result for key, when in [("ran", 0), ("ran", 0), ("waits", 60)]]
        self.rota.advance()
        results += [self.timers.try_cancel(key).result for key in ("waits", "ran", "never")]
        results += [self.timers.add(key="never").result]
        self.rota.advance(timedelta(hours=3))
        results += [self.timers.try_cancel("ran").result]
        self.assertEqual([result.value for result in results], "set existed set in-time too-late unknown existed unknown".split())
        self.assertRaisesRegex(TypeError, "neither true nor false", bool, self.timers.try_cancel("ran"))

    def test_refuses_what_a_node_refuses(self) -> None:
        self.assertRaisesRegex(ValueError, "no key", self.timers.add, key="two\nlines")
        self.assertRaisesRegex(ValueError, "64 KiB", self.timers.add, "x" * 70_000)
        self.worker.on("load", manual=True)(print)
        self.rota.__exit__()
        with FakeCluster(self.worker):
            self.assertRaisesRegex(Refused, "does not accept timers", Timers("load").add)

    def test_raises_a_failure_and_counts_only_that_as_a_retry(self) -> None:
        self.errors = [Later(600), KeyError("first"), KeyError("second")]
        key = self.timers.add().key
        self.assertRaisesRegex(KeyError, "first", self.rota.advance, 600)
        self.assertEqual((self.timers.wait(key, 60).state, [run.is_last_attempt for run in self.runs]), ("failed", [False, False, True]))

    def test_runs_async_handlers_on_the_loop_of_their_worker(self) -> None:
        worker, loops = Worker("shop"), []

        @worker.on("load", timers={})
        async def load(run: Run) -> None:
            loops.append(asyncio.get_running_loop())

        async def serve() -> None:
            async with worker:
                await Timers("load").wait_async(Timers("load").add().key, 1)
            self.assertEqual(loops, [asyncio.get_running_loop()])

        self.rota.__exit__()
        with FakeCluster(worker):
            asyncio.run(serve())


class Clients(unittest.TestCase):
    def test_check_nothing_until_they_are_used(self) -> None:
        with mock.patch.dict("os.environ", ROTA_TOKEN="", ROTA_URL="nonsense"):
            timers, jobs = Timers("mail"), Jobs()
            self.assertRaisesRegex(Refused, "ROTA_TOKEN", timers.add)
            self.assertRaisesRegex(Refused, "ROTA_TOKEN", jobs.start, "load")

    def test_avoid_the_node_at_which_another_has_failed(self) -> None:
        good, bad = FakeNode(), FakeNode()
        for node in good, bad:
            self.addCleanup(node.close)
        bad.refuses = lambda request: (503, {"detail": "it has no store"})
        for _ in range(30):
            self.assertIs(Timers("mail", f"{good.url},{bad.url}", "right").add().result, TimerResult.SET)
        self.assertLessEqual(len(bad.requests), 1)

    def test_write_usual_types_into_payloads(self) -> None:
        @dataclasses.dataclass
        class Order:
            id: uuid.UUID
            days: dict[date, Decimal]

        class Model:
            def model_dump(self, mode: str, by_alias: bool) -> object:
                return {"mode": mode}

        worker = Worker("shop")
        worker.on("load")(lambda run: None)
        payload = [Order(uuid.UUID(int=1), {date(2027, 1, 2): Decimal("1.50")}), datetime(2027, 1, 2, tzinfo=timezone.utc), Model()]
        run = worker.test("load", payload, timer=7)
        order = '{"id":"00000000-0000-0000-0000-000000000001","days":{"2027-01-02":1.50}}'
        self.assertEqual((run.payload_text, run.timer), (f'[{order},"2027-01-02T00:00:00+00:00",{{"mode":"json"}}]', "7"))
