"""Holds what the console has asked for, in all views and journeys, against all that a master serves."""

import re

import pytest

from harness.browser import Tab
from harness.cluster import Cluster

WITHOUT_A_VIEW = {
    "cluster": "it is the summary for `rota status`; the overview asks for its parts",
    "cluster/authority": "it is a download, which New worker offers on a cluster with HTTPS",
    "cluster/backup": "a backup is a file that the command line writes page by page",
    "cluster/join-tokens": "they go into launch templates and playbooks; the console invites single hosts",
    "cluster/keys": "a change of keys is a procedure that the command line carries through",
    "cluster/restores": "a restore is made into an empty cluster, from a file",
    "edits": "the console changes jobs one by one, with a result and an undo for each",
    "logins": "the command line calls it, and the user approves on a page of the master's own",
    "member": "only members call it",
    "openapi.json": "it is for programs",
    "stats": "a job's page has the same sums, by jobs/stats",
    "next": "the agenda has the same starts",
}
pytestmark = pytest.mark.xdist_group("console")


def group_of(path: str) -> str:
    """A noun under /v1, or one under the cluster, a job or a run."""
    noun, *rest = (step.split(":")[0] for step in path.split("/v1/", 1)[1].split("/"))
    inner = {"cluster": rest[:1], "jobs": rest[1:2], "runs": rest[1:2]}.get(noun, [])
    return "triggers" if inner == ["triggers"] else "/".join([noun, *inner])


def test_every_group_of_routes_has_a_view_or_a_reason(pytestconfig: pytest.Config) -> None:
    """It runs in the process of the console's other tests, and after them, since they are marked as slow."""
    if pytestconfig.getoption("keyword") not in ("", "console"):
        pytest.skip("it needs all other tests of the console before it")
    with Cluster() as cluster:
        routes = cluster.session.get(f"{cluster.url}/v1").json()["routes"]
    served, asked = ({group_of(path) for path in paths if re.search("/v1/.", path)} for paths in (routes, Tab.requested))
    assert not (left := served - asked - WITHOUT_A_VIEW.keys()), f"give these a view and a journey, or a reason: {left}"
    assert not (stale := WITHOUT_A_VIEW.keys() - (served - asked)), f"these need no reason any more: {stale}"
