"""Checks that the cluster follows the files, that another team's job survives, and that a faulty manifest fails the plan."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.start_cluster()
    reader.expect("rota job add other --shell true")
    yield
    assert reader.expect("rota export job -o name").split() == ["job/invoices", "job/other"]
    reader.expect("rota export job", "0 7 * * *")
    (reader.home / "jobs/faulty.yaml").write_text("{name: faulty, spec: {after: missing, shell: echo}}")
    reader.expect("! sh ci/plan.sh", "✕")
