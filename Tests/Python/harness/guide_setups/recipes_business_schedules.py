"""Saves the page's holidays, whose format has no comment for a file name, and checks that the calendar decides which days run."""

import contextlib
from collections.abc import Iterator

from harness.cluster import ROOT
from harness.guide_reader import GuideReader
from harness.manual import FENCE, Page


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    blocks = dict(FENCE.findall(Page(ROOT / "docs/recipes/business-schedules.md").text))
    (reader.home / "holidays.ics").write_text(blocks["text"])
    yield
    # May 2026 ends on a Sunday.
    reader.expect("rota job backfill payroll --from 2026-05-01 --to 2026-06-01 --yes --wait", "1 of 1 succeeded")
    reader.expect("rota run logs payroll", "payroll for 2026-05-29")
