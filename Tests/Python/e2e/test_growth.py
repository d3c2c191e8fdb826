"""The short form of the growth benchmark, in which only counts decide."""

import pytest

from harness.cluster import STORES
from harness.growth import SHORT, compare


@pytest.mark.parametrize("store", STORES)
def test_no_command_reads_more_than_twice_as_much_at_ten_times_the_size(store: str) -> None:
    faults = compare(store, SHORT[store], is_full=False)
    assert not faults, "\n".join(faults)
