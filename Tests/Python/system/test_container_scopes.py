"""The pairs of e2e/test_field_scopes.py that need real podman."""

from contextlib import ExitStack

import pytest

from harness.cluster import Cluster
from harness.container_host import Host
from harness.scope_drivers import NODES, Site
from harness.scope_pairs import PAIRS, observe, verdict

pytestmark = [pytest.mark.full, pytest.mark.slow]


def test_what_a_container_job_accepts_has_its_effect(root: None) -> None:
    with Cluster("postgres", nodes=len(NODES)) as cluster, ExitStack() as stack:
        cluster.link("n2")
        host = Host(cluster, stack)
        host.podman("pull", host.image)
        site = Site(cluster, stack, host)
        pairs = [pair for pair in PAIRS if pair.needs_podman and verdict(pair.job(site), pair.field) == "accepted"]
        for phase in "quick", "long", "outage":
            observe(site, [pair for pair in pairs if pair.phase == phase])
