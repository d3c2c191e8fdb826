"""A graph of twelve jobs every five seconds, while nodes, masters and the store are killed. Words name the stores."""

import collections
import os
import random
import sys
import time

from harness.cluster import Cluster, check, eventually

SECONDS, SEED = int(os.environ.get("ROTA_SOAK_SECONDS", 600)), int(os.environ.get("ROTA_SOAK_SEED", 1))
AFTER = {
    "first": {},
    **{name: {"first": "succeeded"} for name in ("left", "right", "flaky", "idle", "parts")},
    "join": {"left": "succeeded", "right": "succeeded", "flaky": "succeeded"},
    "never": {"idle": "succeeded"},
    "anyway": {"never": "ended"},
    "alarm": {"join": "failed"},
    "sum": {"parts": "succeeded"},
    "last": {"join": "succeeded", "anyway": "succeeded", "sum": "succeeded"},
}
ENDS = {"flaky": "[ $ROTA_ATTEMPT -gt 1 ]", "idle": "exit 75"}
MORE = {"first": {"schedule": "*/5 * * * * *"}, "flaky": {"retries": 1}, "parts": {"shards": 3, "pool": "two"}, "left": {"pool": "two"}}


def torment(cluster, store):
    chance, end, kills = random.Random(SEED), time.monotonic() + SECONDS, 0
    while time.monotonic() < end:
        time.sleep(chance.uniform(3, 12))
        victim = chance.choice(["n1", "n2", "n3", "m1"] + ["store"] * (store != "sqlite"))
        cluster.testnet("kill", victim)
        time.sleep(chance.choice([0, 1, 3, 15]))
        cluster.testnet("start", victim)
        kills += 1
    return kills


def account(cluster, instant, runs):
    """Checks each job against the ends of those before it; answers whether the chain came to its end."""
    ends = {}
    for name, needs in AFTER.items():
        own = sorted((run for run in runs if run["job"] == name), key=lambda run: run["attempt"])
        parts = {run["shard"]: run["state"] for run in own}
        is_due = all(wanted in ("ended", ends[other]) for other, wanted in needs.items())
        assert len(parts) == is_due * MORE.get(name, {}).get("shards", 1), (instant, name, ends, own)
        assert all(run["state"] in ("failed", "lost") for run in own if [r for r in own if r["shard"] == run["shard"]][-1] != run), own
        if not own:
            assert cluster.ask("GET", f"jobs/{name}/why", at=instant)["skip"], (instant, name)
        ends[name] = "failed" if {"failed", "lost"} & set(parts.values()) else max(parts.values(), default="skipped")
    return ends["last"] == "succeeded"


def soak(store):
    with Cluster(store, nodes=3) as cluster:
        evidence = cluster.folder / "evidence"
        note = f"echo $ROTA_JOB $ROTA_SCHEDULED_AT $ROTA_SHARD $ROTA_ATTEMPT >>{evidence}; sleep 0.3"
        cluster.ask("POST", "apply", {"items": [{"kind": "pool", "name": "two", "spec": {"limit": 2}}]})
        cluster.add({
            name: {"after": needs, "shell": {"command": f"{note}; {ENDS.get(name, 'true')}", "skip": [75]}, "keep": {"runs": 5000}}
            | MORE.get(name, {})
            for name, needs in AFTER.items()
        })
        kills = torment(cluster, store)
        eventually(lambda: cluster.session.post(f"{cluster.url}/v1/jobs/first:pause").ok)
        eventually(lambda: not any(cluster.ask("GET", path)["items"] for path in ["triggers", "runs?state=running"] * 3), 180)
        instants = collections.defaultdict(list)
        for run in cluster.all("runs"):
            instants[run["instant"]].append(run)
        whole = sum(account(cluster, instant, runs) for instant, runs in instants.items())
        starts = evidence.read_text().splitlines()
        words = f"{store}, seed {SEED}, {kills} kills: {whole} of {len(instants)} instants whole, the rest explained"
        check(f"{words}; {len(starts)} starts, none twice", whole > 0 and len(set(starts)) == len(starts))


for store in sys.argv[1:] or ["sqlite", "postgres", "etcd"]:
    soak(store)
