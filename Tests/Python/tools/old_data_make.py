"""Has the programs of a release fill each store, and packs it into Tests/OldData: old_data_make FOLDER [STORE...].

FOLDER holds that release's rota, rota-master and rota-node. This needs root, to give the host another name.
The cluster ends by a crash, with runs under way and starts that wait; e2e/test_old_data.py says what must become of them.
"""

import hashlib
import os
import socket
import subprocess
import sys
import tempfile
import threading
import uuid
from pathlib import Path
from typing import Any

from harness.cluster import ROOT, STORES
from harness.old_data_site import DATA, LARGE_BODY, MADE_AT, SERVICE_PORT, Site, numbers_of, until
from harness.recorded_kubernetes import Kubernetes

HOST_NAME = "old-host"
PASSWORD = "correct horse battery"
Spec = dict[str, Any]


class Filler:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.service = f"http://{site.host}:{SERVICE_PORT}"
        self.tokens = {"admin": site.token}
        self.user: Spec | None = None
        self.paths: list[str] = []
        # The runs of timers are in no list of runs.
        self.stuck_timer_jobs: list[str] = []
        site.service.status = self.status

    def status(self, path: str) -> int:
        """`stuck` is never answered, and `broken` fails; the service of test_old_data.py takes both."""
        if path.endswith("/stuck"):
            threading.Event().wait()
        return 500 if path.endswith("/broken") else 200

    def task(self, mood: str = "well", then: str = "true") -> str:
        """A command that tells the service of its start."""
        start = "start/$ROTA_JOB/$ROTA_SCHEDULED_AT/$ROTA_SHARD/$ROTA_ATTEMPT"
        return f"echo begins; curl -fs {self.service}/{start}/{mood} && {then}"

    def apply(self, kind: str, specs: dict[str, Spec], tenant: str = "default") -> None:
        items = [{"kind": kind, "name": name, "spec": spec} for name, spec in specs.items()]
        self.site.ask("POST", f"apply?tenant={tenant}", {"items": items})

    def start(self, job: str, *states: str, tenant: str = "default", body: Spec | None = None) -> list[Spec]:
        self.site.ask("POST", f"jobs/{job}/runs?tenant={tenant}", body or {})
        return self.site.await_states(job, *states, tenant=tenant)

    def add_first_jobs(self) -> None:
        """What release 0.1.0 could hold."""
        days = {"description": "Workdays", "weekdays": ["mon", "tue", "wed", "thu", "fri"], "exclude": ["12-24..01-01"]}
        self.apply("calendar", {"workdays": days})
        self.apply("calendar", {"workdays": days | {"include": ["2024-03-09"]}})
        prints = r"printf 'größe 日本\n\377raw\n'; echo warning >&2; echo '::progress 40 half'; echo '::set rows=12'; printf unended"
        jobs: dict[str, Spec] = {
            "everything": {
                "description": "Has most fields.", "owner": "ada", "labels": ["night", "team=db"], "schedule": "30 2 * * *",
                "time_zone": "Europe/Berlin", "jitter": "5m", "calendar": {"only": "workdays", "shift": "next"},
                "shell": {"command": prints, "directory": "/", "environment": {"LEVEL": "3"}, "umask": "027", "success": [0, 2]},
                "timeout": "10m", "kill_grace": "5s", "overlap": "allow(2)", "misfire": "skip", "start_deadline": "2m",
                "where": {"nodes": ["n1"]}, "keep": {"runs": 50, "age": "7d"},
            },
            "hourly": {"schedule": "0 0 1 1 *", "shell": self.task(), "misfire": "all(10)", "overlap": "queue"},
            "request": {"http": {"url": self.service + "/start/{{job}}/{{instant}}/{{shard}}/{{attempt}}/well", "method": "POST"}},
            "query": {"sql": {"connection": "Driver=SQLite3;Database=:memory:", "statement": "SELECT 6 * 7 AS answer"}},
            "fails": {"shell": {"argv": ["/bin/sh", "-c", "echo no >&2; exit 3"]}},
            "slow": {"shell": "sleep 600", "timeout": "1s"},
            "killed": {"shell": "sleep 600"},
            "deleted": {"shell": self.task()},
            "retried": {"shell": self.task("broken"), "retries": {"limit": 1, "backoff": "1h", "backoff_limit": "1h"}},
            "crashed": {"shell": self.task("stuck")},
            "repeated": {"shell": self.task("stuck"), "node_loss": "retry(1)", "overlap": "queue"},
            "crowded": {"schedule": "* * * * * *", "shell": "sleep 600"},
            "paused": {"schedule": "0 * * * *", "shell": self.task()},
            "rested": {"schedule": "0 * * * *", "shell": self.task(), "misfire": "all(10)", "overlap": "queue"},
        }
        self.apply("job", jobs)
        self.apply("job", {"hourly": jobs["hourly"] | {"schedule": "0 * * * *"}})
        self.apply("job", {"orders": {"shell": self.task()}}, tenant="shop")
        self.tokens["reader"] = self.site.make_token("reader", "reader", "shop")
        self.tokens["revoked"] = self.site.make_token("revoked", "admin", "*")
        listed = next(line for line in self.site.token_command("list").splitlines() if " revoked " in line)
        self.site.token_command("rm", listed.split()[0])
        self.paths += ["calendars", "jobs?tenant=default", "jobs?tenant=shop", "runs?tenant=default&limit=500", "runs?tenant=shop"]

    def run_first_jobs(self) -> None:
        ask = self.site.ask
        ask("POST", "jobs/rested:backfill", {"from": "2024-03-04T09:00:00Z", "to": "2024-03-04T09:00:00Z"})
        self.site.await_states("rested", "succeeded")
        ask("POST", "jobs/paused:pause", {"reason": "for good"})
        ask("POST", "jobs/rested:pause", {"reason": "for a while", "until": "2024-03-04T11:30:00Z"})
        for job in "everything", "request", "query", "deleted":
            self.start(job, "succeeded")
        ask("DELETE", "jobs/deleted")
        self.start("orders", "succeeded", tenant="shop")
        self.start("fails", "failed")
        self.start("slow", "timed-out")
        self.start("retried", "failed")
        ask("POST", f"runs/{self.start('killed', 'running')[0]['id']}:kill", {})
        self.site.await_states("killed", "killed")
        self.start("crashed", "running")
        self.start("repeated", "running")
        # This one waits behind the first.
        self.start("repeated", "running")
        crowded = self.site.await_states("crowded", "running")[0]
        skipped = until("an instant is skipped", lambda: (why := ask("GET", "jobs/crowded/why"))["verdict"] == "skipped" and why)
        ask("POST", "jobs/crowded:pause", {})
        ask("POST", f"runs/{crowded['id']}:kill", {})
        self.site.await_states("crowded", "killed")
        self.paths.append(f"jobs/crowded/why?at={skipped['at']}")

    def add_people(self) -> None:
        """Since 0.2.0: quotas, users, limited tokens, versions and the audit log."""
        ask = self.site.ask
        ask("PATCH", "tenants/shop", {"spec": {"quotas": {"jobs": 2, "running": 1}, "defaults": {"time_zone": "Asia/Tokyo"}}})
        link = ask("POST", "users?tenant=shop", {"name": "ada", "role": "operator"})["link"]
        cookies = self.site.sign_in({"code": link.split("=")[-1], "password": PASSWORD})
        self.user = {"name": "ada", "password": PASSWORD, "cookies": cookies}
        self.tokens["worker"] = ask("POST", "tokens", {"name": "billing", "role": "worker", "app": "billing", "ttl": "90d"})["token"]
        self.tokens["expired"] = ask("POST", "tokens", {"name": "expired", "role": "reader", "ttl": "1h"})["token"]
        # The quota lets one run, so the second start waits.
        self.apply("job", {"stock": {"shell": self.task("stuck")}}, tenant="shop")
        self.start("stock", "running", tenant="shop")
        self.start("orders", "succeeded", tenant="shop")
        self.paths += ["tenants", "users?tenant=shop", "tokens", "audit?tenant=*&limit=500", "jobs/hourly/versions"]

    def add_alerts(self) -> None:
        """Since 0.2.0: an open incident that was told, through a channel whose address is sealed."""
        self.apply("template", {"short": {"title": "{{state}} {{job}}", "languages": {"zh": {"title": "{{job}} 失败"}}}})
        self.apply("channel", {"hook": {"type": "webhook", "url": f"{self.service}/message", "secret": "c2lnbmluZyBrZXk="}})
        self.apply("policy", {"watch": {"when": "failed", "jobs": "watched", "channel": "hook", "template": "short"}})
        letter = {"message": {"channel": "hook", "template": {"text": "Hello from {{job}}"}}}
        self.apply("job", {"watched": {"shell": self.task("broken")}, "letter": letter})
        self.site.ask("POST", "silences", {"subject": "elsewhere/*", "for": "7d", "reason": "moving"})
        self.start("letter", "succeeded")
        self.start("watched", "failed")
        until("the alert is sent", lambda: [item["state"] for item in self.site.ask("GET", "messages")["items"]] == ["sent"] * 2)
        self.paths += ["channels", "templates", "policies", "incidents", "messages", "silences"]

    def add_apps(self) -> None:
        """Since 0.2.0: the other kinds of task, and a start that waits for a worker."""
        parameters = {"city": {"type": "text", "default": "Kyoto"}}
        self.apply("job", {
            "billing/close": {"worker": {"app": "billing", "handler": "close", "payload": {"month": 2}}},
            "sweep": {"executor": {"app": "shop", "handler": "sweep", "param": "all", "pick": "round"}},
            "heartbeat": {"ping": {"period": "30d", "grace": "1h"}},
            "weather": {"parameters": parameters, "shell": self.task(then="echo $city"), "schedule": ["0 7 * * 6", "0 8 * * 0"]},
        })
        self.start("weather", "succeeded", body={"parameters": {"city": "Osaka"}})
        self.site.ask("POST", "jobs/billing%2Fclose/runs", {})

    def add_chains(self) -> None:
        """Since 0.2.0: one chain that has ended, and three that are caught in the middle of an instant."""
        total = {"command": self.task(then="echo rows $ROWS"), "environment": {"ROWS": "{{after.quick.rows}}"}}
        self.apply("pool", {"one": {"limit": 1}})
        self.apply("job", {
            "done": {"shell": self.task()},
            "done-next": {"after": "done", "shell": self.task(), "shards": 2},
            "done-alarm": {"after": {"done": "failed"}, "shell": self.task()},
            "first": {"shell": self.task(then="echo ::set count=3")},
            "quick": {"after": "first", "shell": self.task(then="echo ::set rows=7")},
            "flaky": {"after": "first", "shell": self.task("broken"), "retries": {"limit": 1, "backoff": "1h", "backoff_limit": "1h"}},
            "parts": {"after": "first", "shards": "{{after.first.count}}", "pool": "one", "node_loss": "retry(1)",
                      "shell": f"mood=stuck; [ $ROTA_SHARD != 1/3 ] || mood=well; {self.task('$mood')}"},
            "total": {"after": ["quick", "flaky", "parts"], "shell": total},
            "sign-off": {"approval": {"deadline": "1d"}},
            "release": {"after": "sign-off", "shell": self.task()},
        })
        self.apply("job", {"load": {"shell": self.task("stuck")}, "tidy": {"after": {"load": "ended"}, "shell": self.task()}}, "lab")
        done = self.start("done", "succeeded")[0]
        self.site.await_states("done-next", "succeeded", "succeeded")
        first = self.start("first", "succeeded")[0]
        self.site.await_states("quick", "succeeded")
        self.site.await_states("flaky", "failed")
        self.site.await_states("parts", "succeeded", "running")
        self.start("sign-off", "running")
        self.start("load", "running", tenant="lab")
        self.paths += ["jobs?tenant=lab", "runs?tenant=lab"]
        self.paths += ["pools", "jobs/first/graph", f"runs/{done['id']}/tree", f"runs/{first['id']}/tree"]

    def add_timers(self) -> None:
        """Since 0.3.0: a timer in each state. One comes due while the cluster is down, and one is running at the crash."""
        ask = self.site.ask
        self.apply("job", {
            "remind": {"timers": {"keep": "7d"}, "shell": self.task(then="echo $ROTA_TIMER $(cat)")},
            "remind-broken": {"timers": {"keep": "7d"}, "shell": self.task("broken")},
            "remind-stuck": {"timers": {"keep": "7d"}, "shell": self.task("stuck"), "node_loss": "retry(1)"},
        })
        timers = [
            ("remind", "done", "0s", "done"), ("remind", "due", "1h", "waiting"), ("remind", "later", "30d", "waiting"),
            ("remind-broken", "failed", "0s", "failed"), ("remind-stuck", "running", "0s", "running"),
        ]
        for job, key, delay, state in timers:
            ask("PUT", f"jobs/{job}/timers/{key}", {"in": delay, "payload": {"order": key}})
            until(f"the timer {key} is {state}", lambda: ask("GET", f"jobs/{job}/timers/{key}")["state"] == state)
        ask("PUT", "jobs/remind/timers/cancelled", {"in": "1h"})
        ask("DELETE", "jobs/remind/timers/cancelled")
        self.stuck_timer_jobs.append("remind-stuck")
        self.paths += [f"jobs/remind/timers/{key}" for key in ("done", "due", "later", "cancelled")] + ["jobs/remind-broken/timers/failed"]

    def add_pauses(self) -> None:
        """Since 0.3.0: several pauses of one job, planned pauses, and windows that end while the cluster is down or lie ahead."""
        ask = self.site.ask
        hourly = {"schedule": "0 * * * *", "shell": self.task(), "misfire": "all(10)", "overlap": "queue"}
        self.apply("job", dict.fromkeys(["held", "rested-twice", "caught-up", "passed-over"], hourly))
        ask("POST", "jobs/held:pause", {"reason": "legal hold"})
        ask("POST", "jobs/held:pause", {"reason": "audit", "until": "2024-03-08T00:00:00Z"})
        ask("POST", "jobs/held:pause", {"reason": "move", "from": "2024-03-10T00:00:00Z", "until": "2024-03-11T00:00:00Z"})
        ask("POST", "jobs/rested-twice:pause", {"reason": "short", "until": "2024-03-04T10:40:00Z"})
        ask("POST", "jobs/rested-twice:pause", {"reason": "long", "until": "2024-03-04T11:30:00Z"})
        ask("POST", "windows", {"jobs": ["caught-up"], "until": "2024-03-04T11:30:00Z", "reason": "upgrade", "catch_up": True})
        ask("POST", "windows", {"jobs": ["passed-over"], "from": "2024-03-04T10:30:00Z", "until": "2024-03-04T11:30:00Z"})
        ahead = {"jobs": ["held", "caught-*"], "from": "2024-03-09T22:00:00Z", "until": "2024-03-09T23:00:00Z", "silence": True}
        ask("POST", "windows", ahead)
        self.paths.append("windows")

    def add_secrets(self) -> None:
        """Since 0.3.0: a stored secret, and the further fields and tasks that a job can have."""
        self.apply("secret", {"db": {"description": "Of the warehouse", "value": PASSWORD}})
        command = self.task(then=f'test "$KEY" = "{PASSWORD}"')
        script = {"script": f"#!/bin/sh\ncat note.txt\n{command}\n", "files": {"note.txt": "brought\n"}}
        self.apply("job", {
            "secretive": {"secrets": {"KEY": "secret:db"}, "shell": script},
            "hooked": {"timers": {}, "hook": {"verify": "stripe", "secret": "db"}, "shell": "true"},
            "seasonal": {"schedule": "0 3 * * *", "first_day": "2024-06-01", "last_day": "2024-08-31", "cooldown": "1h", "shell": "true"},
            "boxed": {"container": {"image": "registry.example.org/box:1", "argv": ["true"]}},
        })
        self.site.ask("POST", "apply?set=shop", {"items": [{"name": "in-a-set", "spec": {"shell": "true"}}]})
        self.start("secretive", "succeeded")
        self.paths.append("secrets")

    def add_pod(self, kubernetes: Kubernetes) -> None:
        """Since 0.3.0: a Pod job, with a run that was killed."""
        self.apply("job", {"pod": {"pod": {"cluster": "prod", "spec": {"containers": [{"name": "main", "image": "box:1"}]}}}})
        run = self.start("pod", "running")[0]["id"]
        until("the Pod's log is kept", lambda: "ready" in self.site.request("GET", f"runs/{run}/log").text)
        self.site.ask("POST", f"runs/{run}:kill", {})
        self.site.await_states("pod", "killed")
        until("the Pod is removed", lambda: {"delete", "finalizers"} <= set(kubernetes.changes))

    def add_join_token_and_recovery_file(self) -> None:
        """Since 0.4.0. This comes before the members start, because only these two need a master with a certificate authority."""
        site, master = self.site, self.site.programs / "rota-master"
        site.run(master, "authority", "generate", site.folder)
        site.uses_authority = True
        site.start("m1")
        self.tokens["join"] = site.rota("cluster", "join-token", "create", "web", "--tag", "pool=web")
        site.crash()
        site.uses_authority = False
        secrets = "--store-file", site.folder / "store.url", "--cluster-key-file", site.folder / "cluster.key"
        site.run(master, "recovery", "create", site.folder, *secrets, *site.authority_flags())
        (file,) = site.folder.glob("recovery-*.key")
        file.rename(site.folder / "recovery.key")
        self.paths.append("cluster/join-tokens")

    def add_renamed_job(self) -> None:
        """Since 0.4.0: a job that has run under its former name, and its follower."""
        self.apply("job", {"former": {"shell": self.task()}, "after-renamed": {"after": "former", "shell": self.task()}})
        self.start("former", "succeeded")
        self.site.await_states("after-renamed", "succeeded")
        self.site.ask("POST", "jobs/former:rename", {"name": "renamed"})
        self.paths.append("jobs/renamed/versions")

    def add_large_delivery(self) -> None:
        """Since 0.4.0: a webhook's largest body, which waits behind a pause. The task fails unless it gets every byte."""
        check = f"sha256sum | grep -q {hashlib.sha256(LARGE_BODY).hexdigest()}"
        self.apply("job", {"large": {"hook": {"verify": "token", "secret": "db"}, "shell": self.task(then=check)}})
        self.site.ask("POST", "jobs/large:pause", {})
        headers = {"Authorization": f"Bearer {PASSWORD}", "Idempotency-Key": "large"}
        answer = self.site.session.post(f"{self.site.url('m1')}/hooks/default/large", LARGE_BODY, headers=headers)
        assert answer.status_code == 202, answer.text
        until("the delivery is logged", lambda: self.site.ask("GET", "jobs/large/deliveries")["items"])
        self.paths.append("jobs/large/deliveries")

    def record(self) -> Spec:
        """What the release says of its data, and what was started."""
        runs = [run for path in self.paths if path.startswith("runs?") for run in self.site.observe(path)["items"]]
        under_way = sorted([run["job"] for run in runs if run["state"] == "running" and run["job"] != "sign-off"] + self.stuck_timer_jobs)
        calls = self.site.service.calls
        until(f"{under_way} have called", lambda: sorted(call.split("/")[1] for call in calls if call.endswith("/stuck")) == under_way)
        logs = [f"runs/{run['id']}/log?tenant={run['tenant']}" for run in runs if run["state"] != "running"]
        answers = {path: self.site.observe(path) for path in self.paths}
        assert not [path for path, answer in answers.items() if answer.get("items") == []], "an empty list proves nothing"
        return {
            "tokens": self.tokens,
            "user": self.user,
            "answers": answers,
            "logs": {path: self.site.observe(path) for path in logs},
            "calls": calls,
        }


def make(release: str, store: str, programs: Path) -> None:
    with Site(release, store, programs, MADE_AT) as site:
        site.found_cluster()
        if numbers_of(release) >= [0, 3, 0]:
            kubernetes = Kubernetes(site.folder, site.environment)
            (site.folder / "host.rule").write_text(kubernetes.rule)
        filler = Filler(site)
        if numbers_of(release) >= [0, 4, 0]:
            filler.add_join_token_and_recovery_file()
        site.start("m1")
        site.start("n1")
        filler.add_first_jobs()
        filler.run_first_jobs()
        if numbers_of(release) >= [0, 2, 0]:
            filler.add_people()
            filler.add_alerts()
            filler.add_apps()
            filler.add_chains()
        if numbers_of(release) >= [0, 3, 0]:
            filler.add_timers()
            filler.add_pauses()
            filler.add_secrets()
            filler.add_pod(kubernetes)
        if numbers_of(release) >= [0, 4, 0]:
            filler.add_renamed_job()
            filler.add_large_delivery()
        if numbers_of(release) >= [0, 2, 0]:
            filler.paths.append("triggers?tenant=*")
            site.rota("cluster", "backup", site.folder / "backup")
        record = filler.record()
        site.crash()
        archive = DATA / release / f"{store}.tar.xz"
        site.pack(record, archive)
        print(f"✓ {archive.relative_to(ROOT)}, {archive.stat().st_size // 1000} KB")


def become_another_host() -> None:
    """Members write down the host's name and boot, and neither may be that of whoever opens the data."""
    if os.environ.get("ROTA_OLD_HOST") != HOST_NAME:
        os.execvp("unshare", ["unshare", "--uts", "--mount", "env", f"ROTA_OLD_HOST={HOST_NAME}", sys.executable, "-B", "-u", *sys.argv])
    socket.sethostname(HOST_NAME)
    with tempfile.NamedTemporaryFile("w") as boot:
        print(uuid.uuid4(), file=boot, flush=True)
        subprocess.run(["mount", "--bind", boot.name, "/proc/sys/kernel/random/boot_id"], check=True)


def main() -> None:
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(STORES):
        sys.exit(__doc__)
    stores = sys.argv[2:] or STORES
    subprocess.run([ROOT / "scripts/packages", "@unit"], check=True)
    become_another_host()
    programs = Path(sys.argv[1]).resolve()
    release = subprocess.check_output([programs / "rota-master", "--version"], text=True).split()[1]
    for store in stores:
        make(release, store, programs)


if __name__ == "__main__":
    main()
