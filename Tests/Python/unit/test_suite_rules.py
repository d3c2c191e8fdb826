"""Which skipped tests CI accepts."""

import pytest

from harness.suite_rules import may_skip_in_ci

ROOT_ID, USER_ID = 0, 1000


@pytest.mark.parametrize(
    ("reason", "user_id", "is_accepted"),
    [
        ("it needs root, to run a process as another user", USER_ID, True),
        ("it needs the right to create cgroups of version 2", USER_ID, True),
        ("it needs the right to create cgroups of version 2", ROOT_ID, False),
        ("needs AnyIO", USER_ID, False),
    ],
)
def test_only_a_lack_of_privileges_is_accepted(reason: str, user_id: int, is_accepted: bool) -> None:
    assert may_skip_in_ci(f"Skipped: {reason}", user_id) == is_accepted
