"""A shop whose processes may be killed at any moment: `worker`, or `web FIRST STEP LAST ORDERS_PER_SECOND`. SHOP_DATABASE is its URL."""

import contextlib
import heapq
import os
import queue
import sys
import time
from collections.abc import Iterator
from typing import Any

from rota_worker import Run, Timers, Worker
from harness.shop_database import DATABASE_ERRORS, connect, execute

TABLES = ["orders (number INTEGER PRIMARY KEY, state VARCHAR(9))", "mails (number INTEGER)", "endings (number INTEGER, state VARCHAR(9))"]
SECONDS_TO_PAY = 3
worker = Worker("shop", build=int(os.environ.get("BUILD", 0)), slots=8)
idle_connections: queue.SimpleQueue[Any] = queue.SimpleQueue()


class OutOfStock(Exception):
    pass


def rolls_back(number: int) -> bool:
    return number % 10 == 0


@contextlib.contextmanager
def transaction() -> Iterator[Any]:
    try:
        connection = idle_connections.get_nowait()
    except queue.Empty:
        connection = connect(os.environ["SHOP_DATABASE"])
    try:
        yield connection
        connection.commit()
    except BaseException:
        # The database rolls back.
        connection.close()
        raise
    idle_connections.put(connection)


def end_order(connection: Any, number: int, state: str) -> bool:
    """The order's own row decides between a payment and the timer."""
    if is_open := execute(connection, f"UPDATE orders SET state = '{state}' WHERE number = {number} AND state = 'open'") > 0:
        execute(connection, f"INSERT INTO endings VALUES ({number}, '{state}')")
    return is_open


@worker.on("send-mail", timers={}, retries=20, node_loss="retry(10)")
def send_mail(run: Run) -> None:
    with transaction() as connection:
        run.once(connection)
        execute(connection, f"INSERT INTO mails VALUES ({run.payload})")
    if run.attempt == 1 and run.payload % 50 == 1:
        raise ConnectionError("the reply to the commit was lost")


@worker.on("cancel-order", timers={}, retries=20, node_loss="retry(10)")
def cancel_order(run: Run) -> None:
    with transaction() as connection:
        end_order(connection, int(run.timer or ""), "cancelled")


def place(number: int) -> None:
    with contextlib.suppress(OutOfStock), transaction() as connection:
        execute(connection, f"INSERT INTO orders VALUES ({number}, 'open')")
        Timers("send-mail").within(connection).add(number)
        Timers("cancel-order").within(connection).add(key=number, when=SECONDS_TO_PAY)
        if rolls_back(number):
            raise OutOfStock


def pay(number: int) -> None:
    with transaction() as connection:
        if end_order(connection, number, "paid"):
            Timers("cancel-order").within(connection).cancel(number)


def serve(first: int, step: int, last: int, rate: int) -> None:
    """Goes on after the last order of this process that the database has."""
    with transaction() as connection:
        cursor = connection.cursor()
        cursor.execute(f"SELECT MAX(number) FROM orders WHERE MOD(number - {first}, {step}) = 0")
        (latest,) = cursor.fetchone()
    numbers = range(first if latest is None else latest + step, last + 1, step)
    events = [(time.monotonic() + index / rate, number, False) for index, number in enumerate(numbers)]
    while events:
        due, number, is_payment = heapq.heappop(events)
        time.sleep(max(0, due - time.monotonic()))
        (pay if is_payment else place)(number)
        if not is_payment and number % 3 == 0:
            delay = SECONDS_TO_PAY + (number % 7 - 4) / 20 if number % 12 == 3 else 0
            heapq.heappush(events, (time.monotonic() + delay if delay else 0, number, True))


if __name__ == "__main__":
    if sys.argv[1] == "worker":
        worker.run()
    while sys.argv[1] == "web":
        try:
            serve(*map(int, sys.argv[2:]))
            break
        except DATABASE_ERRORS:
            time.sleep(0.2)
