"""Provides the shop's exports, and checks that every day was loaded and reported without duplicate orders."""

import contextlib
import json
from collections.abc import Iterator
from datetime import date, timedelta

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.replacements["/srv/sales"] = str(reader.home / "sales")
    for offset in range(-7, 2):
        day = date.today() + timedelta(offset)
        reader.server.answers[f"/orders/{day}.csv"] = f"{day},1,1000\n{day},2,250\n"
    yield
    reports = [request for request in reader.server.requests if request.method == "PUT"]
    days = sorted({report.path.removeprefix("/sales/") for report in reports})
    assert len(reports) > len(days) >= 4
    assert all(json.loads(report.body) == {"cents": "1250"} for report in reports)
    loaded = reader.expect("sqlite3 sales/sales.db 'SELECT day, count(*) FROM orders GROUP BY day ORDER BY day'")
    assert loaded.split() == [f"{day}|2" for day in days]
