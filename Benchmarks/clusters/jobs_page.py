"""A page of 100 out of 100,000 jobs with a million runs, beside a bare server that sends the same bytes."""

import re
import sqlite3
import subprocess
import time
from pathlib import Path

from harness.cluster import ROOT, Cluster, eventually, free_port, is_listening

RUNS = """
    WITH RECURSIVE ten(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM ten WHERE n < 10)
    INSERT INTO run(id, uid, instant, shard, shards, attempt, tenant, name, cause, detail, by_hand, retries, losses, fence, epoch,
        sequence, node, session, state, claimed_at, finished_at, exit_kind, exit)
    SELECT printf('01%02d', n) || upper(substr(uid, 1, 22)), uid, at + n, 1, 1, 1, tenant, name, 'schedule', '', 0, 0, 0, n, epoch,
        sequence, 'n1', 1, iif(uid < '01', 'failed', 'succeeded'), at + n, at + n + 800, 'code', uid < '01' FROM ten, cursor
"""


def fill(cluster):
    """100,000 jobs by the API, and ten runs of each straight into the store."""
    spec = {"schedule": "30 2 1 1 *", "shell": "/usr/local/bin/report --all"}
    cluster.add({f"team{n % 100}/job{n}": spec | {"labels": [f"group{n % 50}"]} for n in range(100_000)})
    with sqlite3.connect((cluster.folder / "store.url").read_text().strip().removeprefix("sqlite://"), timeout=30) as store:
        store.execute("PRAGMA cache_size=-1000000")
        store.execute(RUNS)
    store.execute("PRAGMA wal_checkpoint(TRUNCATE)")


def load(url, token):
    """Requests a second, and the 99th percentile in milliseconds."""
    said = subprocess.check_output(["wrk", "-t1", "-c4", "-d8s", "--latency", "-H", f"Authorization: Bearer {token}", url], text=True)
    assert "Non-2xx" not in said, said
    number, unit = re.search(r"^\s+99%\s+([\d.]+)(\w+)", said, re.M).groups()
    return float(re.search(r"Requests/sec:\s+([\d.]+)", said)[1]), float(number) * {"us": 0.001, "ms": 1, "s": 1000}[unit]


def main():
    subprocess.run([ROOT / "scripts/packages", "wrk", "gcc"], check=True)
    with Cluster() as cluster:
        cluster.testnet("kill", "n1")
        fill(cluster)
        cluster.restart("m1", "--token-rate", 0, "--tenant-rate", 0)
        url, port, program = f"{cluster.url}/v1/jobs?limit=100", free_port(), cluster.folder / "bare-page"
        page = cluster.session.get(url).content
        subprocess.run(["gcc", "-O2", Path(__file__).with_name("bare-page.c"), "-lmicrohttpd", "-o", program], check=True)
        with subprocess.Popen([program, str(port)], stdin=subprocess.PIPE) as bare:
            try:
                bare.stdin.write(page)
                bare.stdin.close()
                eventually(lambda: is_listening(port))
                print(f"a page has {len(page)} bytes")
                ours, theirs = load(url, cluster.token), load(f"http://127.0.0.1:{port}/", cluster.token)
            finally:
                bare.kill()
        print(f"BENCH api-jobs-page {ours[0]:.0f} {theirs[0]:.0f} requests/s {ours[0] / theirs[0]:.3f}")
        print(f"BENCH api-jobs-page-p99 {ours[1]:.2f} {theirs[1]:.2f} ms {theirs[1] / ours[1]:.3f}")
        # The first of these reads the whole list.
        for terms in "state:new", "state:failed", "label:group7", "job4711", "next>1h", "":
            start = time.monotonic()
            total = cluster.ask("GET", "jobs", filter=terms, runs=20)["total"]
            print(f"filter {terms!r}: {total} jobs in {(time.monotonic() - start) * 1000:.0f} ms")


if __name__ == "__main__":
    main()
