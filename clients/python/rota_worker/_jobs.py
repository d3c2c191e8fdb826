"""Starting a job from an application, and waiting for its result."""

from __future__ import annotations

import asyncio
import datetime
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ._fake_cluster import FakeCluster
from ._nodes import Nodes
from ._values import json_text
from ._waiting import seconds_of, wait, wait_async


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
        return wait(self._steps(timeout))

    async def wait_async(self, timeout: float | datetime.timedelta) -> Outcome:
        """Like `wait`, without blocking the event loop."""
        return await wait_async(self._steps(timeout))

    def _steps(self, timeout: float | datetime.timedelta) -> Iterator[Outcome | float]:
        return self._nodes.poll(self._look, seconds_of(timeout), f"{self.job} at {self.instant}")

    def _look(self, node: int, timeout: float) -> Outcome | str:
        answer = self._nodes.ask(node, "work:result", json_text({"job": self.job, "instant": self.instant}), {}, timeout)
        if not answer.get("finished"):
            return f"it is {answer.get('state')}"
        is_incomplete = answer.get("results_incomplete", False)
        return Outcome(answer["state"], answer.get("results", {}), answer.get("run"), answer.get("reason"), is_incomplete)


class Jobs:
    """Starts the jobs of the token's app, at nodes of 0.4.0 or later; any thread may use it. `url` and `token` are as for `Worker`."""

    def __init__(self, url: str | None = None, token: str | None = None) -> None:
        self._nodes = Nodes(url, token)

    def start(self, job: str, parameters: Mapping[str, str] | None = None) -> StartedJob:
        """Starts `job` now, without waiting for it. Raises Refused, as in a pause, or ConnectionError if no node answers."""
        if FakeCluster.active:
            raise RuntimeError(f"a FakeCluster runs only timers; call the handler of {job} with worker.test")
        body = json_text({"job": job, "parameters": dict(parameters or {})})
        answer = self._nodes.change("work:start", body, {}, f"{job} may or may not have been started")
        return StartedJob(answer["job"], answer["instant"], self._nodes)

    async def start_async(self, job: str, parameters: Mapping[str, str] | None = None) -> StartedJob:
        """Like `start`, without blocking the event loop."""
        return await asyncio.to_thread(self.start, job, parameters)
