"""The jobs of a made-up shop, for trials and pictures of the console."""

from urllib.parse import quote

from cluster import eventually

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
