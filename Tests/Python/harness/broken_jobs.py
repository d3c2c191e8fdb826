"""Six jobs that are broken in six ways, for tests and pictures of the job's page."""

from harness import showcase
from harness.cluster import Cluster, eventually

EVERY_TEN_SECONDS = {"schedule": "*/10 * * * * *"}
EXPORT = """#!/bin/sh
# Exports yesterday's orders.
format=csv
if [ "$format" != csv ]; then echo "error: unknown format $format" >&2; exit 2; fi
echo 'exported 1200 orders'
"""
RESIZE = "[ $ROTA_NODE != n2 ] || { echo 'convert: not found' >&2; exit 1; }"
JOBS = {
    "ops/reindex": EVERY_TEN_SECONDS | {"shell": "sleep 15"},
    "ops/train": EVERY_TEN_SECONDS | {"shell": "true", "where": {"tags": {"gpu": "yes"}}},
    "ops/export": {"shell": {"script": EXPORT}},
    "ops/thumbnails": EVERY_TEN_SECONDS | {"shell": RESIZE, "route": "round-robin"},
    "ops/fetch": EVERY_TEN_SECONDS | {"shell": "true"},
    "ops/load": {"shell": "sleep 3600", "after": "ops/fetch"},
    "ops/publish": {"shell": "true", "after": "ops/load"},
    "ops/remind": {"timers": {}, "shell": "echo 'the mail server is down' >&2; exit 75"},
}


def add(cluster: Cluster) -> None:
    """Adds the jobs to a cluster of at least two nodes, and returns once those without a schedule have failed."""
    cluster.add(JOBS)
    showcase.finish(cluster, "ops/export")
    cluster.add({"ops/export": {"shell": {"script": EXPORT.replace("format=csv", "format=xlsx")}}})
    showcase.finish(cluster, "ops/export")
    timers = showcase.job_path("ops/remind") + "/timers"
    cluster.ask("POST", f"{timers}:batch", {"items": [{"key": f"cart-{number}", "in": "0s"} for number in range(3)]})
    eventually(lambda: cluster.ask("GET", timers)["counts"]["failed"] == 3)
