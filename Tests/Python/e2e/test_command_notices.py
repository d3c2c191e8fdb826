"""Commands say so when they do less, or something else, than their user may expect."""

from collections.abc import Iterator

import pytest

from harness.guide_reader import GuideReader, guide_reader


@pytest.fixture(scope="module")
def reader() -> Iterator[GuideReader]:
    with guide_reader() as reader:
        reader.start_cluster()
        yield reader


def test_resuming_with_an_unknown_reason_reports_no_success(reader: GuideReader) -> None:
    reader.expect("rota job add held --shell true && rota job pause held --reason db && rota job pause held --reason disk")
    reader.expect("rota job pause held --reason later --from 2h --for 1h")
    for option, kind in ("", "current"), ("--planned", "planned"):
        shown = f'= job/held has no {kind} pause with the reason "typo"; it is still paused: …db'
        assert "✓" not in reader.expect(f"rota job resume held --reason typo {option}", shown)
    assert reader.expect("rota job resume held --reason typo -o name") == "job/held\n"
    reader.expect("rota job resume held --reason later --planned", "✓ job/held has 0 planned pauses")
    reader.expect("rota job resume held --reason db", "✓ job/held is paused: disk")
    reader.expect("rota job resume held --reason disk", "✓ job/held resumed")


def test_a_limited_backfill_says_where_to_continue(reader: GuideReader) -> None:
    reader.expect("rota job add daily --schedule @daily --tz UTC --shell true")
    line = "rota job backfill daily --to 2020-01-04 --limit 2 --yes"
    reader.expect(f"{line} --from 2020-01-01", "--limit reached…--from 2020-01-03T00:00:00Z", "✓")
    assert "--limit" not in reader.expect(f"{line} --from 2020-01-03T00:00:00Z", "✓")


def test_a_single_start_names_its_zone_if_the_tenant_has_another(reader: GuideReader) -> None:
    reader.expect("rota tenant set default time_zone=Asia/Tokyo")
    for number, time in enumerate(["2h", "2100-01-02T06:00", "'tomorrow 06:00' --tz UTC", "'tomorrow 06:00' --zone Asia/Tokyo"]):
        assert "was read in" not in reader.expect(f"rota job add once{number} --shell true --at {time}")
    note = reader.expect("rota job add once --shell true --at 'tomorrow 06:00'", "read in UTC, but the job's zone is Asia/Tokyo")
    reader.expect(note.partition("If you meant that zone: ")[2].splitlines()[0])
    reader.expect("rota job show once -o yaml", "@at …T21:00:00Z")


def test_an_audit_subject_may_have_its_kind(reader: GuideReader) -> None:
    reader.expect("rota job add audited --shell true && rota job add job/literal --shell true")
    reader.expect("rota audit list --subject job/literal", "job.… job/literal")
    assert " audited" in reader.expect("rota audit list --subject job/audited")
    reader.expect("rota audit list --subject etl/audited", "No entry matches")


def test_only_rota_doctor_exits_with_1_for_a_failed_check(reader: GuideReader) -> None:
    for role in "master", "node":
        (reader.home / f"{role}.conf").write_text("unknown = 1\n")
        reader.expect(f"rota-{role} doctor --config {role}.conf", '"status":"FAIL"')
    assert "FAIL" in reader.type("rota doctor --local --config-folder .") and reader.exit_code == 1
