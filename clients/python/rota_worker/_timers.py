"""Setting and cancelling timers from an application."""

from __future__ import annotations

import datetime
import importlib
import logging
import urllib.parse
import warnings
from collections.abc import Callable

from ._errors import Refused
from ._logs import log
from ._nodes import Nodes
from ._run import current_run
from ._values import Object, is_near_date, json_text, milliseconds, time_text

# By app, the builds of the workers that this process has created.
worker_builds: dict[str, int] = {}


def _setting(key: object, when: float | datetime.timedelta | datetime.datetime, payload: object, replace: bool) -> Object:
    item: Object = {"key": str(key), "payload": payload, "if_exists": "replace" if replace else "keep"}
    if isinstance(when, datetime.datetime):
        if when.utcoffset() is None:
            advice = "write datetime.now(timezone.utc), or add .astimezone() for this host's zone"
            warnings.warn(f"a timer's datetime has no time zone, and is read in this host's; {advice}", stacklevel=3)
        item["at"] = time_text(when.astimezone(datetime.timezone.utc))
    elif isinstance(when, (bool, datetime.date)):
        raise TypeError(f"a {type(when).__name__} is no time for a timer; give seconds, a timedelta, or a datetime with a zone")
    elif is_near_date(when):
        raise ValueError(f"a delay of {when} seconds looks like a date; give a datetime with a zone, or a timedelta")
    else:
        item["in"] = f"{max(0, milliseconds(when))}ms"
    return item


class Timers:
    """The timers of one job, by the name that `rota job list` shows; any thread may use it.

    A call goes to each node in turn until one answers, and repeating it does no harm. It raises Refused for a wrong request, and
    ConnectionError if no node answers. `url` and `token` are as for `Worker.run`.
    The timers' spans link to `traceparent`, which in a handler is that of its run by default.
    A timer goes only to the build of this process's Worker or a later one. A process without a Worker can give `app` and `build`.
    """

    def __init__(
        self, job: str, url: str | None = None, token: str | None = None, traceparent: str | None = None, *, app: str = "", build: int = 0
    ) -> None:
        if build and not app:
            raise ValueError(f"the timers of {job} have a build but no app; add app=NAME")
        self._job = job
        self._traceparent = traceparent
        self._builds = {app: build} if build > 0 else {}
        self._nodes = Nodes(url, token)

    def set(self, key: object, when: float | datetime.timedelta | datetime.datetime, payload: object = None, replace: bool = False) -> bool:
        """Has the job start in so many seconds, or at a time. False: the key was there already or was cancelled, and stays so.

        A datetime without a zone is read in this host's zone, with a warning.
        Raises ValueError for a delay that looks like a Unix time or like YYYYMMDD.
        Raises TypeError for a bool or a date. A Decimal is sent with all its digits.
        """
        return self._prepare(_setting(key, when, payload, replace))() != "kept"

    def set_on_commit(
        self,
        key: object,
        when: float | datetime.timedelta | datetime.datetime,
        payload: object = None,
        replace: bool = False,
        *,
        using: str | None = None,
        on_failure: Callable[[Exception], object] | None = None,
    ) -> None:
        """Sets the timer once Django's transaction on the database `using` has committed, or now if there is no transaction.

        Wrong arguments raise now. A failure after the commit is logged as an error and passed to `on_failure`. It is not raised,
        because Django would drop the transaction's other callbacks. A process that dies just after the commit sets no timer.
        """
        send = self._prepare(_setting(key, when, payload, replace))

        def after_commit() -> None:
            try:
                send()
            except Exception as error:
                log(logging.ERROR, f"the transaction has committed, but setting timer {key} of {self._job} has failed: {error}")
                if on_failure:
                    on_failure(error)

        importlib.import_module("django.db.transaction").on_commit(after_commit, using=using)

    def cancel(self, key: object) -> bool:
        """True if the timer will never start, False if it has started already."""
        return self._prepare({"key": str(key), "op": "cancel"})() == "cancelled"

    def _prepare(self, item: Object) -> Callable[[], str]:
        """Encodes the request now, and returns the function that sends it."""
        path = f"jobs/{urllib.parse.quote(self._job, safe='')}/timers:batch"
        body = json_text({"items": [item]})
        headers = {}
        run = current_run.get()
        if link := self._traceparent or (run.traceparent if run else None):
            headers["traceparent"] = link
        if builds := worker_builds | self._builds:
            headers["Rota-Build"] = ",".join(f"{app}={build}" for app, build in sorted(builds.items()))

        def send() -> str:
            result: str = self._nodes.change(path, body, headers, "the timer may or may not be changed; call again")["items"][0]["result"]
            if result == "over-quota":
                raise Refused("the tenant has reached its quota of timers", 403)
            return result

        return send
