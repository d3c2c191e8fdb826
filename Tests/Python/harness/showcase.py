"""The jobs of a made-up shop, for trials and pictures of the console."""

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from urllib.parse import quote

from harness.cluster import ROOT, Cluster, eventually
from harness.providers import Providers

CLOSE_DAY = r"""echo '::group::Reading the ledgers'
for shop in berlin lisbon osaka toronto; do printf '\033[32mok\033[0m  %s\n' $shop; sleep 0.3; done
echo '::endgroup::'; echo 'Comparing with the bank statement'
printf '\033[31merror:\033[0m payment 88213 is booked twice\n' >&2; exit 3"""


def busy(schedule, seconds, *labels):
    return {"schedule": schedule, "shell": f"sleep $(shuf -n1 -i{seconds}); echo done", "labels": labels}


JOBS = {
    "billing/close-day": {"schedule": "*/2 * * * *", "shell": CLOSE_DAY, "timeout": "10m", "labels": ["billing"], "owner": "ada"},
    "billing/invoices": busy("*/2 9-17 * * *", "1-2", "billing") | {"time_zone": "Asia/Tokyo", "calendar": {"only": "workdays"}},
    "backup/database": busy("* * * * *", "12-25", "backup"),
    "backup/pictures": busy("30 2 * * *", "900-901", "backup") | {"time_zone": "Europe/Berlin"},
    "shop/feeds": busy("*/10 * 1-4 * * *", "1-2", "shop"),
    "shop/prices": busy("*/30 * * * * *", "3-9", "shop"),
    "shop/stock": busy("*/15 * * * * *", "1-4", "shop", "fast"),
}


def job_path(name):
    return "jobs/" + quote(name, safe="")


def start(cluster, name):
    return cluster.ask("POST", job_path(name) + "/runs", wait="30s")["run"]


def finish(cluster, name):
    """Starts a job, and answers its run's id once that has ended."""
    run = start(cluster, name)
    eventually(lambda: cluster.ask("GET", f"runs/{run}")["finished"], 120)
    return run


def fill(cluster):
    """Answers the id of a run that has failed."""
    days = {"description": "Workdays", "weekdays": ["mon", "tue", "wed", "thu", "fri"], "exclude": ["12-24..01-01", "05-01"]}
    cluster.ask("POST", "apply", {"items": [{"kind": "calendar", "name": "workdays", "spec": days}]})
    cluster.add({name: spec | {"overlap": "queue"} for name, spec in JOBS.items()})
    start(cluster, "backup/pictures")
    return finish(cluster, "billing/close-day")


WAREHOUSE = {
    "dw/extract": {"schedule": "15 1 * * *", "shell": "echo ::set rows=1200", "parameters": {"region": {"default": "eu"}}},
    "dw/load-customer-orders": {"after": "dw/extract", "pool": "warehouse", "shell": "sleep 1"},
    "dw/load-customer-returns": {"after": "dw/extract", "pool": "warehouse", "shell": "sleep 0.5"},
    "dw/index": {
        "after": ["dw/load-customer-orders", "dw/load-customer-returns"],
        "shards": 6,
        "parameters": {"region": {"default": "eu"}},
        "shell": "echo indexing; case $region$ROTA_SHARD in cn2/*) echo 'error: unknown collation' >&2; exit 7;; esac",
    },
    "dw/report": {"after": ["dw/extract", "dw/index"], "shell": "true"},
}


def finish_chain(cluster: Cluster, name: str, **parameters: str) -> None:
    run = cluster.ask("POST", job_path(name) + "/runs", {"parameters": parameters}, wait="30s")["run"]
    eventually(lambda: cluster.ask("GET", f"runs/{run}/tree")["over"], 120)


def fill_the_rest(cluster: Cluster, providers: Providers, count: int = 150) -> None:
    """Brings the shop to `count` jobs, with a chain that has failed, an approval, timers, a pool and alerts."""
    policy = {"when": "failed", "jobs": "dw/*", "channel": "ops", "group": "0s", "escalate": [{"after": "8h", "channel": "pager"}]}
    template = {"title": "{{state}} {{job}}", "text": "{{reason}}", "fields": {"Node": "{{node}}"}}
    objects = [
        providers.channel("slack", "ops"),
        providers.channel("webhook", "pager"),
        {"kind": "policy", "name": "warehouse", "spec": policy},
        {"kind": "template", "name": "brief", "spec": template | {"languages": {"zh": {"fields": {"节点": "{{node}}"}}}}},
        {"kind": "pool", "name": "warehouse", "spec": {"limit": 1}},
        {"kind": "secret", "name": "warehouse", "spec": {"value": "correct horse"}},
    ]
    cluster.ask("POST", "apply", {"items": objects})
    jobs = WAREHOUSE | {
        "shop/release": {"approval": {}, "description": "Ship 4.2.1?"},
        "shop/cancel-order": {"timers": {}, "shell": "true"},
    }
    for number in range(count - len(JOBS) - len(jobs)):
        jobs[f"stores/{number:03}/sync"] = {"schedule": f"{number * 7 % 60} {number % 5 + 1} * * {number % 7}", "shell": "true"}
    cluster.add(jobs)
    timers = [{"key": f"order-{4711 + hours}", "in": f"{hours * 5}h"} for hours in range(4)]
    cluster.ask("POST", job_path("shop/cancel-order") + "/timers:batch", {"items": timers})
    start(cluster, "shop/release")
    for region in "eu", "cn":
        finish_chain(cluster, "dw/extract", region=region)
    providers.wait("ops")


@contextmanager
def worker(settings: dict[str, str]) -> Iterator[None]:
    """A worker of the app `shop`; `settings` are its ROTA_URL and ROTA_TOKEN."""
    code = "from rota_worker import Worker; w = Worker('shop', build=417); w.on('send-mail')(lambda run: None); w.run()"
    environment = os.environ | settings | {"PYTHONPATH": str(ROOT / "clients/python")}
    with subprocess.Popen([sys.executable, "-B", "-c", code], env=environment) as process:
        try:
            yield
        finally:
            process.terminate()
