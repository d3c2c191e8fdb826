"""The Python application of deployment.py; DeployedWorker.java does the same. It must also run with the released libraries."""

import contextlib
import itertools
import os
import threading
import time
from collections.abc import Iterator

import rota_worker
from rota_worker import Run, Worker

APP, BUILD, RATE = os.environ["APP"], int(os.environ["BUILD"]), float(os.environ["TIMERS_PER_SECOND"])
worker = Worker(APP, build=BUILD, slots=16)


def record(event: str, key: str) -> None:
    os.write(1, f"{event} {key} {os.getpid()} {time.time()}\n".encode())


@contextlib.contextmanager
def recorded(run: Run) -> Iterator[None]:
    job = f"{run.job}#{run.shard[0]}" if run.shard[1] > 1 else run.job
    key = f"{job}@{getattr(run, 'timer', None) or run.instant}"
    record("begin", key)
    try:
        yield
    except BaseException:
        record("abort", key)
        raise
    record("success", key)


def read_payload(run: Run) -> None:
    with recorded(run):
        if run.payload["format"] > BUILD:
            raise getattr(rota_worker, "UnreadablePayload", ValueError)("this payload is from a later build")


@worker.on("nap")
def nap(run: Run) -> None:
    with recorded(run):
        run.sleep(run.payload)


def set_timers() -> None:
    timers, start = rota_worker.Timers(f"{APP}/order"), time.monotonic()
    for number in itertools.count():
        time.sleep(max(0, start + number / RATE - time.monotonic()))
        if os.path.exists("send-timers"):
            timers.set(key := f"{os.getpid()}-{number}", 0, {"format": BUILD})
            record("set", f"{APP}/order@{key}")


worker.on(f"{APP}/tick", due="* * * * * *", payload={"format": BUILD}, overlap="allow", misfire="all(1000)")(read_payload)
if RATE:
    worker.on(f"{APP}/order", timers={})(read_payload)
    threading.Thread(target=set_timers, daemon=True).start()
worker.run(grace=0.5)
