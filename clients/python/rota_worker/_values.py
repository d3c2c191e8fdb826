"""Times, payloads and job settings in the form that nodes read."""

from __future__ import annotations

import dataclasses
import datetime
import decimal
import enum
import json
import time
import uuid
from typing import Any, cast

# Over 31 years, and less than every Unix time since 2001.
DATE_LIKE_SECONDS = 1_000_000_000

Object = dict[str, Any]


def clock() -> float:
    # Unlike time.monotonic, this clock goes on while the machine is suspended, as a lease does.
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def one_line(text: object) -> str:
    return " ".join(str(text).splitlines())


def milliseconds(delay: float | datetime.timedelta) -> int:
    seconds = delay.total_seconds() if isinstance(delay, datetime.timedelta) else delay
    if seconds >= DATE_LIKE_SECONDS:
        raise ValueError(f"a delay of {seconds} seconds looks like a date; give the seconds from now")
    return round(seconds * 1000)


def is_near_date(number: object) -> bool:
    """Whether it reads as YYYYMMDD, within a year of today."""
    if not isinstance(number, int):
        return False
    try:
        day = datetime.date(number // 10_000, number // 100 % 100, number % 100)
    except (ValueError, OverflowError):
        return False
    return abs(day - datetime.date.today()).days <= 366


def time_text(value: object) -> str:
    """A duration, a time or a day as Rota reads it."""
    if isinstance(value, datetime.timedelta):
        return f"{milliseconds(value)}ms"
    if isinstance(value, datetime.datetime):
        if value.utcoffset() is None:
            raise ValueError(f"{value} has no time zone; write datetime.now(timezone.utc), or add .astimezone() for this host's zone")
        return value.astimezone(datetime.timezone.utc).isoformat(timespec="milliseconds")
    if isinstance(value, datetime.date):
        return value.isoformat()
    raise TypeError(f"a {type(value).__name__} cannot be a setting of a job")


def json_text(value: object) -> str:
    """Compact JSON in which a Decimal keeps its digits. Dates, times and UUIDs are strings, and dataclasses and pydantic models objects."""
    if isinstance(value, (datetime.date, datetime.time)):
        value = value.isoformat()
    elif isinstance(value, uuid.UUID):
        value = str(value)
    elif isinstance(value, enum.Enum):
        return json_text(value.value)
    elif hasattr(type(value), "model_dump"):
        value = cast(Any, value).model_dump(mode="json", by_alias=True)
    elif dataclasses.is_dataclass(value) and not isinstance(value, type):
        value = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, decimal.Decimal) and value.is_finite():
        return str(value)
    if isinstance(value, dict):
        members = (f"{_name_text(name)}:{json_text(item)}" for name, item in value.items())
        return "{" + ",".join(members) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(map(json_text, value)) + "]"
    # Escapes would count against a payload's size, so only half a character gets one.
    return json.dumps(value, allow_nan=False, ensure_ascii=False).encode(errors="backslashreplace").decode()


def _name_text(name: object) -> str:
    text = json_text(name)
    return text if text.startswith('"') else json_text(json.dumps(name))


def payload_of(offer: Object) -> Any:
    try:
        return json.loads(offer["payload_text"], parse_constant=str)
    except (KeyError, ValueError, RecursionError):
        return offer.get("payload")  # Nodes before 0.4.0 send no text, and a webhook's body may be no JSON.


def job_spec(handler: str, due: str | None, zone: str | None, payload: object, fields: Object) -> Object:
    """The spec of a declared job. Raises TypeError or ValueError for a setting that could not be sent, or would be dropped."""
    task = dict(fields.get("worker", {}))
    spec: Object = json.loads(json.dumps(fields | {"worker": None}, default=time_text, allow_nan=False)) | {"worker": task}
    given = (spec, "schedule", due or None), (spec, "time_zone", zone or None), (task, "handler", handler), (task, "payload", payload)
    for owner, field, value in given:
        if value is not None and owner.setdefault(field, value) != value:
            raise ValueError(f"the job of {handler} has two values for {field}; remove one")
    task.setdefault("payload", None)
    json_text(spec)
    return spec
