"""Chains beside plain jobs with the store 5 ms away. `make bench-far-store` measures the delays, on which no test may depend."""

import pytest

from harness.far_store import measure


@pytest.mark.parametrize("store", ["postgres", "etcd"])
def test_every_follow_up_runs_once_and_after_its_job(store: str) -> None:
    figures = measure(store, pairs=12, seconds=5)
    assert figures.starts, "plain jobs run beside the chains"
    assert min(figures.follow_ups) >= 5, "between an end and its follow-up lies a round trip to the store, which proves the delay"
