"""Runs an application's functions as jobs of Rota. It needs only the standard library of Python 3.9 or later.

    worker = Worker("billing", build=417)

    @worker.on("close-month", due="0 2 1 * *", payload={"month": "last"})
    def close_month(run):
        run.log(f"closing {run.payload['month']}")

    worker.run()

A handler may also be `async def`. docs/jobs/workers.md is the manual, and docs/reference/worker-protocol.md says what is spoken here.
"""

from ._errors import AlreadyDone, Cancelled, Failed, Later, Refused, Skip, UnreadablePayload
from ._fake_cluster import FakeCluster
from ._jobs import Jobs, Outcome, StartedJob
from ._logs import RunLogHandler
from ._outbox import Outbox
from ._run import BACKLOG_BYTES, Run
from ._timer_values import NewTimer, Timer, TimerChange, TimerResult
from ._timers import Timers
from ._values import DATE_LIKE_SECONDS
from ._work_loop import REPORT_BYTES, REPORT_SECONDS, STALL_SECONDS
from ._worker import Worker

__all__ = ["Cancelled", "Failed", "Jobs", "Outcome", "Refused", "Run", "RunLogHandler", "Skip", "StartedJob", "Timers", "Worker"]
__all__ += ["AlreadyDone", "FakeCluster", "Later", "NewTimer", "Outbox", "Timer", "TimerChange", "TimerResult"]
__all__ += ["UnreadablePayload", "BACKLOG_BYTES", "DATE_LIKE_SECONDS", "REPORT_BYTES", "REPORT_SECONDS", "STALL_SECONDS"]
