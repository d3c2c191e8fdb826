"""A worker whose handler holds a lock for as long as it runs, so the kernel tells whether two run at once: locking_worker FOLDER."""

import fcntl
import sys
from pathlib import Path

from rota_worker import Run, Worker

folder = Path(sys.argv[1])
worker = Worker("app", slots=1)


@worker.on("slow")
def slow(run: Run) -> None:
    with open(folder / "lock", "w") as lock, open(folder / "starts", "a", buffering=1) as starts:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            print(run.id, "alone", file=starts)
        except BlockingIOError:
            print(run.id, "beside", file=starts)
        run.sleep(600)


worker.run(grace=0)
