"""A worker with `SLOTS` slots or the default, one handler that never returns, and one that does a bystander's work."""

import os
import threading
from datetime import datetime

from rota_worker import Run, Worker

worker = Worker("app", slots=int(os.environ["SLOTS"])) if "SLOTS" in os.environ else Worker("app")


@worker.on("hang")
def hang(run: Run) -> None:
    threading.Event().wait()


@worker.on("note")
def note(run: Run) -> None:
    with open(os.environ["EFFECTS"], "a") as effects:
        print(run.timer or int(datetime.fromisoformat(run.instant).timestamp()), file=effects)
    run.log("kept")


worker.run(grace=0)
