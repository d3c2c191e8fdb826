"""A cluster with chains, timers and logs on a PostgreSQL server that it does not own."""

import subprocess
import time
from collections import Counter
from datetime import datetime
from urllib.parse import urlsplit

from harness.cluster import ROOT, Cluster, eventually

EVERY_SECOND = {"schedule": "* * * * * *", "overlap": "allow"}


def psql(url: str, sql: str) -> list[str]:
    return subprocess.check_output(["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", url, "-c", sql], text=True).splitlines()


def seconds(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()


class CompanyCluster(Cluster):
    """Its members sign in as `cron`, which is no superuser, and keep their logs in the store's database."""

    def __init__(self, nodes: int, max_connections: int = 100) -> None:
        super().__init__("postgres", nodes=nodes)
        self.nodes = [f"n{number + 1}" for number in range(nodes)]
        self.max_connections = max_connections
        self.timers = 0

    def prepare(self) -> None:
        self.admin = (self.folder / "store.url").read_text().strip()
        self.place = self.admin.partition("@")[2]
        if (self.folder / "store/pooler").exists():
            self.admin = self.admin.replace("@127.0.0.1", "@127.0.0.2")
        self.testnet("down")
        script, server = ROOT / "testnet/postgres", self.folder / "store"
        data = (server / "place").read_text().strip()
        with open(f"{data}/data/postgresql.conf", "a") as settings:
            settings.write(f"max_connections = {self.max_connections}\n")
        subprocess.run([script, "start", server], check=True, stdout=subprocess.DEVNULL)
        psql(self.admin, "CREATE ROLE cron LOGIN IN ROLE rota")
        self.set_password(urlsplit(self.admin).password or "")
        for node in self.nodes:
            self.add_flags(node, "--log-store-file", self.folder / "store.url")
        for member in "m1", *self.nodes:
            self.testnet("start", member)

    def set_password(self, password: str) -> None:
        psql(self.admin, f"ALTER ROLE cron PASSWORD '{password}'")
        self.store_url = f"postgres://cron:{password}@{self.place}"
        (self.folder / "store.url").write_text(self.store_url)

    def connections(self) -> Counter[str]:
        """How many the master holds, and how many the nodes and their runners hold."""
        names = psql(self.admin, "SELECT application_name FROM pg_stat_activity WHERE usename='cron'")
        return Counter("master" if name.endswith(f"/{self.pid_of('m1')}") else "node" for name in names)

    def add_work(self) -> None:
        self.add(
            {
                "tick": EVERY_SECOND | {"shell": "echo tick", "misfire": "all(1000)", "keep": {"runs": 10_000}},
                "first": EVERY_SECOND | {"shell": "echo first"},
                "second": {"after": "first", "overlap": "allow", "shell": "echo second"},
                "later": {"timers": {}, "shell": "echo later"},
                "everywhere": {"shards": "nodes", "shell": "echo everywhere"},
            }
        )

    def await_work(self) -> None:
        """Waits until every kind of work has been done once more, and has left its log."""
        now = time.time()
        items = [{"key": f"k{self.timers + number}", "in": "1s"} for number in range(20)]
        self.timers += len(items)
        self.ask("POST", "jobs/later/timers:batch", {"items": items})
        self.rota("job", "run", "everywhere", "--wait")
        for job in "tick", "second", "everywhere":
            runs = eventually(lambda: [run for run in self.all("runs", job=job, state="succeeded") if seconds(run["claimed"]) > now])
            eventually(lambda: job in self.rota("run", "logs", runs[0]["id"]), what=f"the log of {job}")
        self.await_timers()

    def await_timers(self) -> None:
        eventually(lambda: len(list(self.all("jobs/later/timers", state="done"))) == self.timers, what="all timers are done")

    def check_no_time_was_missed(self) -> None:
        def is_complete() -> bool:
            times = sorted(int(seconds(run["instant"])) for run in self.all("runs", job="tick", state="succeeded"))
            return times == list(range(times[0], times[-1] + 1))

        eventually(is_complete, what="each scheduled time has succeeded once")
