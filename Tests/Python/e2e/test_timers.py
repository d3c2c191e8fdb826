"""Timers on real clusters. ROTA_TIMER_SECONDS says how long the faults last on each store."""

import os
import random
import subprocess
import sys
import threading
import time
from collections import Counter
from datetime import datetime, timedelta, timezone
from functools import partial
from pathlib import Path

from harness import java_library
import pytest
import requests
from harness.cluster import ROOT, STORES, Cluster, eventually
from harness.shop import Shop, counts

sys.path.insert(0, str(ROOT / "clients/python"))
import rota_worker  # noqa: E402

SECONDS = float(os.environ.get("ROTA_TIMER_SECONDS", "6"))


def check_payloads(cluster: Cluster, shop: Shop, token: str, folder: Path) -> None:
    """However a timer is set, each kind of task gets its payload byte for byte."""
    text = r'{"z": 12345678901234567.89, "a":[100.00, -0, 1E400, 12345678901234567890123], "half": "\ud83d \u00e9 é"}'
    tasks = {
        "exact-shell": {"shell": 'cat; echo; test "$ROTA_TIME_ZONE" = Asia/Tokyo'},
        "exact-http": shop.job,
        "exact-python": {"worker": {"app": "shop", "handler": "quote"}},
        "exact-java": {"worker": {"app": "shop", "handler": "echo"}},
    }
    cluster.add({job: {"timers": {}, "time_zone": "Asia/Tokyo"} | task for job, task in tasks.items()})
    command = java_library.application(ROOT / "clients/conformance/ProtocolWorker.java", folder)
    java = subprocess.Popen(command, env=os.environ | {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": token})
    keys = "single", "batch", "command"
    try:
        for job in tasks:
            fields = f'"in": "0s", "payload": {text}'
            bodies = ("PUT", "/single", f"{{{fields}}}"), ("POST", ":batch", f'{{"items": [{{"key": "batch", {fields}}}]}}')
            for method, end, body in bodies:
                url = f"{cluster.url}/v1/jobs/{job}/timers{end}"
                cluster.session.request(method, url, data=body.encode(), headers={"Content-Type": "application/json"}).raise_for_status()
            cluster.rota("timer", "set", job, "command", "--in", "0s", "--payload", text)
        eventually(lambda: all(counts(cluster, job)["done"] == len(keys) for job in tasks))
    finally:
        java.kill()
        java.wait()
    assert [body for _, key, body in shop.calls if key in keys] == [text.encode()] * len(keys), "an HTTP task has it as its body"
    for job in tasks.keys() - {"exact-http"}:
        for key in keys:
            timer = cluster.ask("GET", f"jobs/{job}/timers/{key}")
            assert timer["payload_text"] == text and text in cluster.rota("run", "logs", timer["run"], "-f"), f"{job} has that of {key}"


def test_tasks(tmp_path: Path) -> None:
    shop = Shop()
    with Cluster() as cluster:
        script = 'echo "$ROTA_TIMER $KEY $(cat)"'
        cluster.add({"call": shop.job, "say": {"timers": {}, "shell": {"command": script, "environment": {"KEY": "<{{timer}}>"}}}})
        cluster.add({"hang": {"timers": {}, "retries": 3, "shell": "sleep 600"}})
        wrapping = {"app": "shop", "handler": "cancel", "payload": {"shop": "eu", "order": "{{payload}}"}}
        cluster.add({"wrap": {"timers": {}, "worker": wrapping}})
        token = cluster.worker_token("shop")
        node = cluster.url_of("n1")
        worker = rota_worker.Worker("shop")
        heard = []
        worker.on("quote")(lambda run: run.log(run.payload_text))
        worker.on("cancel", timers={})(lambda run: heard.append((run.timer, run.payload)))
        threading.Thread(target=worker.run, args=[node, token], daemon=True).start()
        eventually(lambda: "cancel" in cluster.rota("job", "list"))

        cluster.testnet("kill", "m1")
        cluster.url = node
        for job in "call", "say", "hang":
            cluster.ask("PUT", f"jobs/{job}/timers/order:1", {"in": "50ms", "payload": {"name": 7}})
        cluster.ask("PUT", "jobs/wrap/timers/w", {"in": "0s", "payload": 7})
        assert eventually(lambda: heard).pop() == ("w", {"shop": "eu", "order": "7"}), "a worker's own payload takes the timer's in"
        timers = rota_worker.Timers("cancel", node, token)
        assert timers.set(1, 0, {"order": 1}) and timers.set(2, timedelta(hours=1)) and not timers.set(2, datetime.now(timezone.utc))
        eventually(lambda: heard and shop.calls)
        assert shop.calls[0][1:] == ("order%3A1", b'{"name": 7}'), "with the master dead, a call has the payload as its body"
        assert heard == [("1", {"order": 1})] and timers.cancel(2) and not timers.cancel(1), "and a worker its key and payload"
        foreign = requests.put(f"{node}/v1/jobs/call/timers/x", json={"in": "0s"}, headers={"Authorization": f"Bearer {token}"})
        assert foreign.status_code == 403, "an app's token sets no timer of another's job"

        cluster.testnet("start", "m1")
        cluster.url = cluster.url_of("m1")
        runs = {job: eventually(lambda job=job: cluster.ask("GET", f"jobs/{job}/timers/order:1")["run"]) for job in ("call", "say", "hang")}
        assert 'order:1 <order:1> {"name": 7}' in cluster.rota("run", "logs", runs["say"], "-f"), "a shell task has both too"
        silent = cluster.session.get(f"{cluster.url}/v1/runs/{runs['call']}/log")
        assert not silent.text or silent.json()["code"] == "log-of-silent-timer", "a run without a word has no log"
        cluster.rota("run", "kill", runs["hang"], "--yes")
        assert eventually(lambda: counts(cluster, "hang")["cancelled"]), "a kill ends a timer for good"
        check_payloads(cluster, shop, token, tmp_path)
        worker.stop()
        check_renames(cluster)


def check_renames(cluster: Cluster) -> None:
    """Renames a job with timers, and the first job of a chain that runs every second."""
    cluster.rota("timer", "set", "say", "later", "--in", "1h")
    cluster.rota("job", "rename", "say", "speak")
    assert counts(cluster, "speak")["waiting"] == 1
    cluster.ask("PUT", "jobs/speak/timers/now", {"in": "0s"})
    eventually(lambda: counts(cluster, "speak")["done"] == 2)

    first = {"schedule": "* * * * * *", "overlap": "allow", "shell": "echo ::set rows=3; echo I am $ROTA_JOB"}
    task = {"command": 'test "$ROWS" = 3', "environment": {"ROWS": "{{after.tick.rows}}"}}
    cluster.add({"tick": first, "load": {"after": "tick", "shell": task}})

    def successes(job: str) -> dict[str, str]:
        return {run["instant"]: run["id"] for run in cluster.all("runs", job=job) if run["state"] == "succeeded"}

    early = min(eventually(lambda: successes("load")))
    cluster.rota("job", "rename", "tick", "tock")
    claimed = max(run["instant"] for run in cluster.all("runs", job="tock"))
    late = eventually(lambda: [instant for instant in successes("load") if instant > claimed])[0]
    for instant, name in (early, "tick"), (late, "tock"):
        assert f"I am {name}" in cluster.rota("run", "logs", successes("tock")[instant], "-f")
    runs = list(cluster.all("runs", job="tock"))
    assert len({run["instant"] for run in runs}) == len(runs), "no scheduled time has started twice"
    assert "failed" not in {run["state"] for run in cluster.all("runs", job="load")}


def test_drain() -> None:
    with Cluster() as cluster:
        cluster.rota("tenant", "set", "shop", "jobs=5")
        cluster.add({"hang": {"timers": {}, "shell": "sleep 600"}}, tenant="shop")
        cluster.rota("timer", "set", "hang", "a", "--in", "0s", "--tenant", "shop")
        run = eventually(lambda: cluster.ask("GET", "jobs/hang/timers/a", tenant="shop")["run"])
        assert cluster.ask("GET", "cluster", tenant="shop")["running"] == 1, "a timer's run counts for the cluster"
        assert " 1/64" in cluster.rota("node", "list"), "for its node"
        removal = cluster.session.delete(f"{cluster.url}/v1/tenants/shop", headers={"If-Match": "*"})
        assert "runs in progress" in removal.text, "and for its tenant, which cannot be removed"
        cluster.rota("node", "drain", "n1", "--deadline", "1s", "--yes")
        assert eventually(lambda: cluster.ask("GET", f"runs/{run}", tenant="shop")["state"] == "killed"), "a drain's deadline kills it"
        troubles = cluster.rota("status", "--tenant", "shop", codes=(0, 1))
        assert "timers that have failed" in troubles, "which is a failure that people hear of"


def test_scene() -> None:
    shop = Shop()
    text = (ROOT / "examples/scenes/unpaid-order.yaml").read_text().replace("https://shop.example.com/", shop.job["http"]["url"])
    with Cluster() as cluster:
        cluster.rota("secret", "set", "stripe-hook", text="whsec_example")
        cluster.rota("apply", "--yes", "-f", "-", text=text)
        cluster.rota("timer", "cancel", "cancel-order", "4711")
        for order in "4711", "4712":
            cluster.rota("timer", "set", "cancel-order", order, "--in", "0s")
        eventually(lambda: counts(cluster, "cancel-order") == {"done": 1, "cancelled": 1})
        cluster.rota("timer", "cancel", "cancel-order", "4712", codes=(5,))
        assert [call[1] for call in shop.calls] == ["4712"], "of two orders, only the unpaid one is cancelled"


def test_backup() -> None:
    shop = Shop()
    with Cluster() as old, Cluster() as new:
        old.add({"call": shop.job})
        items = [{"key": f"k{number}", "in": "1h", "payload": "x" * 3000} for number in range(500)]
        old.ask("POST", "jobs/call/timers:batch", {"items": [*items, {"key": "paid", "op": "cancel"}]})
        old.rota("job", "pause", "call")
        old.ask("PUT", "jobs/call/timers/due", {"in": "0s"})
        old.rota("cluster", "backup", old.folder / "backup")
        new.rota("cluster", "restore", old.folder / "backup")
        assert "are marked as failed" in new.notes, "a restore says what becomes of timers that came due"
        assert counts(new, "call") == {"waiting": 500, "cancelled": 1, "failed": 1}, "a restore keeps what waits, and fails what came due"


def test_rate() -> None:
    shop = Shop()
    with Cluster(nodes=3) as cluster:
        cluster.ask("POST", "apply", {"items": [{"kind": "pool", "name": "shop", "spec": {"limit": 500, "rate": "200/s"}}]})
        cluster.add({"call": shop.job | {"pool": "shop", "node_loss": "retry(3)"}})
        cluster.ask("POST", "jobs/call/timers:batch", {"items": [{"key": str(number), "in": "1s"} for number in range(1000)]})
        eventually(lambda: len(shop.calls) > 300)
        cluster.testnet("kill", "n2")
        eventually(lambda: counts(cluster, "call") == {"done": 1000}, 120)
        runs = [run for number in range(1000) for run in cluster.ask("GET", f"jobs/call/timers/{number}")["runs"]]
        starts = [datetime.fromisoformat(run["claimed"]).timestamp() for run in runs]
        most = busiest(starts)
        assert most <= 200, f"no second has more than 200 starts while a node is killed: {most}"
        print(f"the busiest second at the receiver had {busiest([call[0] for call in shop.calls])} calls")


def busiest(times: list[float]) -> int:
    times = sorted(times)
    first = most = 0
    for last, moment in enumerate(times):
        while moment - times[first] >= 0.9995:
            first += 1
        most = max(most, last - first + 1)
    return most


class Client(threading.Thread):
    """Sets timers, and replaces or cancels them right at their time, through any member."""

    def __init__(self, cluster: Cluster, seed: int, end: float) -> None:
        super().__init__()
        self.urls = [cluster.url_of(member) for member in ("m1", "n1", "n2", "n3")]
        self.token = cluster.token
        self.chance = random.Random(seed)
        self.seed = seed
        self.end = end
        self.acknowledged: set[str] = set()
        self.cancelled: set[str] = set()
        self.session = requests.Session()

    def send(self, method: str, key: str, body: object = None) -> int:
        url = f"{self.chance.choice(self.urls)}/v1/jobs/call/timers/{key}"
        try:
            return self.session.request(method, url, json=body, headers={"Authorization": f"Bearer {self.token}"}, timeout=1).status_code
        except requests.RequestException:
            return 0

    def run(self) -> None:
        number = 0
        while time.monotonic() < self.end:
            number += 1
            key = f"{self.seed}-{number}"
            if self.send("PUT", key, {"in": f"{self.chance.randrange(40)}ms", "payload": 1}) in (200, 201):
                self.acknowledged.add(key)
            if self.chance.random() < 0.3:
                self.send("PUT", key, {"in": f"{self.chance.randrange(40)}ms", "payload": 2, "if_exists": "replace"})
            elif self.chance.random() < 0.7 and self.send("DELETE", key) == 200:
                self.cancelled.add(key)


@pytest.mark.parametrize("store", STORES)
def test_no_timer_is_lost_or_repeated_under_faults(store: str) -> None:
    shop = Shop()
    chance = random.Random(1)
    with Cluster(store=store, nodes=3, store_delay=None if store == "sqlite" else "5ms") as cluster:
        cluster.add({"call": shop.job})
        nodes = ["n1", "n2", "n3"]
        kill, start, pause, resume = (partial(cluster.testnet, script) for script in ("kill", "start", "pause", "resume"))
        faults = [(kill, start, node) for node in nodes] + [(pause, resume, node) for node in nodes]
        if store != "sqlite":
            for member in "m1", *nodes:
                cluster.link(member)
            faults += [(cluster.cut, cluster.mend, member) for member in cluster.links]
            faults += [(kill, start, "store")] if SECONDS >= 60 else []
        end = time.monotonic() + SECONDS
        clients = [Client(cluster, seed, end) for seed in range(4)]
        for client in clients:
            client.start()
        harms: Counter[str] = Counter()
        while time.monotonic() < end:
            time.sleep(chance.uniform(0, SECONDS**0.5 / 3))
            harm, cure, member = chance.choice(faults)
            harm(member)
            harms[{kill: "kills", pause: "pauses"}.get(harm, "partitions")] += 1
            time.sleep(chance.uniform(0, SECONDS**0.5 / 1.5))
            cure(member)
        print(f"on {store}: {dict(harms)}")
        for client in clients:
            client.join()
        eventually(lambda: cluster.session.get(f"{cluster.url}/v1/jobs/call/timers?limit=1").ok, what="the store is back")
        # A request that its client gave up on may still be committed, so the list is read again if the counts change meanwhile.
        while True:
            eventually(lambda: not {"waiting", "running"} & counts(cluster, "call").keys(), 120, "every timer has its verdict")
            counted = counts(cluster, "call")
            timers = {timer["key"]: timer for timer in cluster.all("jobs/call/timers")}
            if counted == counts(cluster, "call") and not {"waiting", "running"} & counted.keys():
                break
            print("a late request has changed the timers")
        states = Counter(timer["state"] for timer in timers.values())
        acknowledged = set().union(*(client.acknowledged for client in clients))
        cancelled = set().union(*(client.cancelled for client in clients))
        calls = Counter((key, body) for _, key, body in shop.calls)
        called = {key for key, _ in calls}
        assert acknowledged <= timers.keys(), f"on {store}, each of {len(acknowledged)} acknowledged timers has its verdict: {dict(states)}"
        assert cancelled and not cancelled & called, f"none of the {len(cancelled)} that answered 200 to a cancel has started"
        assert max(calls.values()) == 1, f"none of {len(calls)} settings has started twice"
        done = [timer for timer in timers.values() if timer["state"] == "done"]
        assert all((timer["key"], str(timer["payload"]).encode()) in calls for timer in done), "each that is done has made its call"
        assert states == counted, "the store's counts are right"
