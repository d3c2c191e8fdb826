"""What the library does with settings and values before it sends them."""

from __future__ import annotations

import sys
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any
from unittest import mock

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parents[1] / "conformance")]
from fake_node import FakeNode  # noqa: E402
from rota_worker import Timers, Worker  # noqa: E402
from rota_worker._nodes import Token  # noqa: E402
from rota_worker._work_loop import WorkLoop  # noqa: E402


class TokenFile(unittest.TestCase):
    def test_is_read_again_and_may_be_away_for_a_moment(self) -> None:
        with tempfile.TemporaryDirectory() as folder, mock.patch.dict("os.environ", ROTA_TOKEN="", ROTA_TOKEN_FILE=f"{folder}/token"):
            token = Token(None)
            self.assertRaises(OSError, token.current)
            for saved, expected in [("one\n", "one"), ("two", "two"), ("", "two")]:
                Path(folder, "token").write_text(saved, encoding="utf-8")
                self.assertEqual(token.current(), expected)
        self.assertEqual(token.current(), "two")


class Settings(unittest.TestCase):
    def setUp(self) -> None:
        self.node = FakeNode()
        self.addCleanup(self.node.close)

    def test_each_is_declared(self) -> None:
        task = {"handler": "load", "payload": None}
        rows: list[tuple[dict[str, Any], dict[str, Any]]] = [
            ({"after": "extract"}, {"after": "extract"}),
            ({"schedule": "@daily", "first_day": date(2027, 1, 2)}, {"schedule": "@daily", "first_day": "2027-01-02"}),
            ({"timers": {"keep": timedelta(minutes=5)}}, {"timers": {"keep": "300000ms"}}),
            ({"manual": True, "worker": {"deaf": "exit"}}, {"worker": task | {"deaf": "exit"}}),
        ]
        for given, spec in rows:
            worker = Worker("shop")
            worker.on("load", **given)(print)
            self.assertEqual(worker._jobs, [{"name": "load", "spec": {"worker": task} | spec}])

    def test_or_refused_at_the_decorator(self) -> None:
        rows: list[tuple[dict[str, Any], str]] = [
            ({"due": "@daily", "schedule": "@hourly"}, "two values for schedule"),
            ({"due": "@daily", "anchor": datetime(2027, 1, 2)}, "no time zone"),
            ({"after": {"extract"}}, "a set cannot"),
            ({"due": "@daily", "payload": object()}, "not JSON"),
        ]
        for given, words in rows:
            self.assertRaisesRegex((TypeError, ValueError), words, Worker("shop").on, "load", **given)

    def test_or_warned_of_without_a_job(self) -> None:
        for name in "retries", "payload":
            given: dict[str, Any] = {name: 0}
            self.assertWarnsRegex(UserWarning, "declares none", Worker("shop").on, "load", **given)

    def test_a_datetime_without_a_zone_is_local_time_with_a_warning(self) -> None:
        self.addCleanup(time.tzset)
        with mock.patch.dict("os.environ", TZ="Asia/Tokyo"), self.assertWarnsRegex(UserWarning, "no time zone") as caught:
            time.tzset()
            Timers("later", self.node.url, "right").set("key", datetime(2027, 1, 2, 9))
        self.assertEqual(self.node.requests[-1].body["items"][0]["at"], "2027-01-02T00:00:00.000+00:00")
        self.assertEqual(caught.filename, __file__)

    def test_a_unix_time_is_no_delay(self) -> None:
        self.assertRaisesRegex(ValueError, "looks like a date", Timers("later", self.node.url, "right").set, "key", 1.8e9)

    def test_a_flag_or_a_day_is_no_delay(self) -> None:
        for when, words in (True, "a bool"), (date.today(), "a date"), (int(f"{date.today():%Y%m%d}"), "looks like a date"):
            self.assertRaisesRegex((TypeError, ValueError), words, Timers("later", self.node.url, "right").set, "key", when)

    def test_a_payload_keeps_its_digits_and_its_order(self) -> None:
        worker = Worker("shop")
        worker.on("load")(lambda run: None)
        run = worker.test("load", {"z": Decimal("100.00"), 1: ["é\ud83d", 10**22]})
        self.assertEqual(run.payload_text, r'{"z":100.00,"1":["é\ud83d",10000000000000000000000]}')

    def test_an_unexpected_error_ends_the_worker(self) -> None:
        with mock.patch.object(WorkLoop, "_declare", side_effect=TypeError("odd")), ThreadPoolExecutor() as pool:
            self.assertRaisesRegex(TypeError, "odd", pool.submit(Worker("shop").run, self.node.url, "right").result)
