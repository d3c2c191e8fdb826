"""An application in ordinary Python, for the tests and for the trial on a real cluster.

It lacks `if __name__ == "__main__"` on purpose. GRACE is the worker's grace, and PREFORK=1 forks two workers off one Worker.
"""

from __future__ import annotations

import asyncio
import ctypes
import multiprocessing
import os
import signal
import sys
import threading
import time
from collections.abc import AsyncIterator, Awaitable, Generator, Iterator
from pathlib import Path
from typing import Any, NoReturn

from rota_worker import Failed, Run, Skip, Worker

worker = Worker("shop")
meeting: list[asyncio.Future[str]] = []


def act(run: Run) -> None:
    """Ends as the payload says."""
    run.log(f"acting {run.payload}")
    errors: dict[str, BaseException] = {
        "raise": RuntimeError("out of stock"),
        "skip": Skip("nothing to do"),
        "fail": Failed("busy", retry=1.5),
        "exit": SystemExit(3),
        "cancel": asyncio.CancelledError(),
    }
    if run.payload in errors:
        raise errors[run.payload]
    run.set("rows", 12)


worker.on("plain", due="0 0 29 2 *", zone="Asia/Tokyo", retries=2)(act)


@worker.on("async")
async def act_later(run: Run) -> None:
    await asyncio.sleep(0)
    act(run)


worker.on("wrapped")(lambda run: act_later(run))


@worker.on("await-forgotten")
async def forget_to_await(run: Run) -> Awaitable[None]:
    return act_later(run)


@worker.on("awaitable")
class Awaited:
    def __init__(self, run: Run) -> None:
        self.run = run

    def __await__(self) -> Generator[Any, None, None]:
        return act_later(self.run).__await__()


@worker.on("subtask")
async def act_in_a_task(run: Run) -> None:
    await asyncio.create_task(act_later(run))


@worker.on("generator")
def generate(run: Run) -> Iterator[None]:
    yield


@worker.on("async-generator")
async def generate_later(run: Run) -> AsyncIterator[None]:
    yield


@worker.on("async-to-generator")
async def hand_back_a_generator(run: Run) -> Iterator[None]:
    return generate(run)


@worker.on("sleep")
def sleep(run: Run) -> None:
    run.log("waiting")
    run.sleep(600)


@worker.on("async-sleep")
async def sleep_later(run: Run) -> None:
    """Cleans up when it is cancelled; if the payload names a file, until that is there."""
    run.log("waiting")
    try:
        await asyncio.sleep(600)
    finally:
        run.log("cleaning")
        print("cleaning", file=sys.stderr, flush=True)
        while run.payload and not Path(run.payload).exists():
            await asyncio.sleep(0.01)
        run.log("cleaned")


@worker.on("to-thread")
async def wait_in_a_thread(run: Run) -> None:
    """Its thread goes on until the file is there that the payload names."""

    def work() -> None:
        run.log("waiting")
        while not Path(run.payload).exists():
            time.sleep(0.01)

    try:
        await asyncio.to_thread(work)
    finally:
        run.log("no longer awaited")


@worker.on("cancelled-before-await")
def await_after_cancellation(run: Run) -> Awaitable[None]:
    run.log("waiting")
    run.cancelled.wait()
    return asyncio.sleep(600)


@worker.on("deaf")
def ignore_cancellation(run: Run) -> None:
    run.log("waiting")
    time.sleep(600)


@worker.on("blocking-sleep")
async def block_the_loop(run: Run) -> None:
    run.sleep(600)


@worker.on("own-loop")
def sleep_in_own_loop(run: Run) -> None:
    async def nap() -> None:
        run.sleep(0.01)

    asyncio.run(nap())


@worker.on("meet")
async def meet(run: Run) -> None:
    """The first run waits for a future that the second one fulfils, which works only on one loop that neither blocks."""
    if meeting:
        assert meeting[0].get_loop() is asyncio.get_running_loop()
        meeting[0].set_result("met")
    else:
        meeting.append(asyncio.get_running_loop().create_future())
        run.log(await meeting[0])


@worker.on("pools")
def use_pools(run: Run) -> None:
    for _ in range(run.payload["count"]):
        with multiprocessing.get_context(run.payload["method"]).Pool(2) as pool:
            run.set("sum", sum(pool.map(abs, [-1, -2])))


@worker.on("terminate")
def terminate_children(run: Run) -> None:
    """Signals each child at once, which is often before it has run a line."""
    statuses = set()
    for _ in range(20):
        child = multiprocessing.get_context("fork").Process(target=time.sleep, args=[600])
        child.start()
        child.terminate()
        child.join()
        statuses.add(child.exitcode)
    run.log(statuses)


@worker.on("fork")
def fork(run: Run) -> None:
    """The child does what the payload says, and the parent logs its status."""
    with run._lock:  # As if the reporting thread held it just then.
        child = os.fork()
    if child:
        run.log(f"status {os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])}")
    elif run.payload == "interrupt":
        signal.raise_signal(signal.SIGINT)
    else:
        act(run)


@worker.on("async-fork")
async def fork_later(run: Run) -> None:
    fork(run)


@worker.on("leave-child")
def leave_a_child(run: Run) -> None:
    """Forks once the payload's file is there; the child outlives the worker."""
    while not Path(run.payload).exists():
        run.sleep(0.01)
    if not os.fork():
        time.sleep(600)


def hold_interpreter(seconds: int) -> None:
    """Stands for a long call into C: unlike CDLL, PyDLL keeps the interpreter's lock."""
    ctypes.PyDLL(None).sleep(seconds)


@worker.on("hold")
def hold(run: Run) -> None:
    hold_interpreter(run.payload)
    run.check()
    print("effect", file=sys.stderr, flush=True)
    run.sleep(0.3)


@worker.on("async-hold")
async def hold_later(run: Run) -> None:
    hold_interpreter(run.payload)
    await asyncio.sleep(1)
    print("effect", file=sys.stderr, flush=True)


def stutter() -> NoReturn:
    while True:
        ctypes.PyDLL(None).usleep(400_000)
        time.sleep(0.1)


@worker.on("stutter")
def sleep_while_stuttering(run: Run) -> None:
    threading.Thread(target=stutter, daemon=True).start()
    sleep(run)


if os.environ.get("PREFORK"):
    os.fork()
worker.run(grace=float(os.environ.get("GRACE", 20)))
