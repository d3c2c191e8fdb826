"""Starting a job from an application, and waiting for its result."""

from __future__ import annotations

import asyncio
import datetime
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ._nodes import REQUEST_ERRORS, Nodes, is_final
from ._run import active_run, running_loop
from ._values import clock, json_text


@dataclass(frozen=True)
class Outcome:
    """How a start has ended. `state` is `succeeded`, `skipped`, `failed`, `timed-out`, `killed` or `lost`; more may be added."""

    state: str
    results: dict[str, str]
    run: str | None = None
    reason: str | None = None
    # Whether results may be missing, because the run's log could not be read.
    results_incomplete: bool = False


class StartedJob:
    """One start of `job`, with all its attempts and shards; the scheduled time `instant` identifies it."""

    def __init__(self, job: str, instant: str, nodes: Nodes) -> None:
        self.job = job
        self.instant = instant
        self._nodes = nodes

    def wait(self, timeout: float | datetime.timedelta) -> Outcome:
        """Waits until no further attempt follows, and returns the outcome even if it is a failure.

        Raises TimeoutError after `timeout` seconds, which does not stop the job, and Refused if the start was cancelled before it ran.
        In a handler, it raises Cancelled when that handler's run is to stop.
        """
        run = active_run()
        if run and run._loop and run._loop is running_loop():
            raise RuntimeError("wait would hold up every async handler; write: await started.wait_async(timeout)")
        steps = self._steps(timeout)
        while not isinstance(step := next(steps), Outcome):
            if run:
                run.sleep(step)
            else:
                time.sleep(step)
        return step

    async def wait_async(self, timeout: float | datetime.timedelta) -> Outcome:
        """Like `wait`, without blocking the event loop."""
        steps = self._steps(timeout)
        while not isinstance(step := await asyncio.to_thread(steps.__next__), Outcome):
            await asyncio.sleep(step)
        return step

    def _steps(self, timeout: float | datetime.timedelta) -> Iterator[Outcome | float]:
        """Asks a node at each step, and yields the outcome or the seconds until the next step."""
        seconds = timeout.total_seconds() if isinstance(timeout, datetime.timedelta) else timeout
        deadline = clock() + seconds
        body = json_text({"job": self.job, "instant": self.instant})
        pause = 0.05
        while True:
            node = self._nodes.preferred
            try:
                answer = self._nodes.ask(node, "work:result", body, {}, timeout=min(10, max(1, deadline - clock())))
                if answer.get("finished"):
                    break
                status = f"it is {answer.get('state')}"
            except REQUEST_ERRORS as error:
                if is_final(error):
                    raise
                status = f"{self._nodes.urls[node].netloc}: {error}"
            if (left := deadline - clock()) <= 0:
                raise TimeoutError(f"{self.job} at {self.instant} has no result after {seconds:g} s; {status}")
            yield min(pause, left)
            pause = min(pause * 2, 1)
        is_incomplete = answer.get("results_incomplete", False)
        yield Outcome(answer["state"], answer.get("results", {}), answer.get("run"), answer.get("reason"), is_incomplete)


class Jobs:
    """Starts the jobs of the token's app, at nodes of 0.4.0 or later; any thread may use it. `url` and `token` are as for `Worker`."""

    def __init__(self, url: str | None = None, token: str | None = None) -> None:
        self._nodes = Nodes(url, token)

    def start(self, job: str, parameters: Mapping[str, str] | None = None) -> StartedJob:
        """Starts `job` now, without waiting for it. Raises Refused, as in a pause, or ConnectionError if no node answers."""
        body = json_text({"job": job, "parameters": dict(parameters or {})})
        answer = self._nodes.change("work:start", body, {}, f"{job} may or may not have been started")
        return StartedJob(answer["job"], answer["instant"], self._nodes)

    async def start_async(self, job: str, parameters: Mapping[str, str] | None = None) -> StartedJob:
        """Like `start`, without blocking the event loop."""
        return await asyncio.to_thread(self.start, job, parameters)
