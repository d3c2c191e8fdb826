"""How soon a job starts in a worker, beside a shell task; and how many offers one node makes in a second."""

import atexit
import http.client
import json
import os
import subprocess
import sys
import threading
import time
from pathlib import Path
from statistics import median

from harness import java_library
from harness.cluster import FIXTURES, ROOT, Cluster, eventually

sys.path.insert(0, str(ROOT / "clients/python"))
from rota_worker import Worker  # noqa: E402

COUNT = 20_000


def stamps_in(journal: Path) -> list[float]:
    return [float(line.split()[1]) for line in journal.read_text().splitlines() if line.startswith("stamp")]


def warm_lag(cluster: Cluster, task: dict[str, object], journal: Path) -> float:
    """In milliseconds, after 500 runs: in the first ones a JVM still interprets its HTTP client."""
    count = len(stamps_in(journal)) + 500
    cluster.add({"warming": task | {"overlap": "allow"}})
    for _ in range(500):
        cluster.ask("POST", "jobs/warming/runs")
        time.sleep(0.02)
    eventually(lambda: len(stamps_in(journal)) == count)
    first = int(time.time()) + 3
    cluster.add({f"warm{n}": task | {"schedule": f"@at {first + n}"} for n in range(30)})
    eventually(lambda: len(stamps_in(journal)) == count + 30)
    return median((moment - first - n) * 1000 for n, moment in enumerate(stamps_in(journal)[count:]))


def lag(cluster):
    """They are due by turns, a second apart, and note the time as the first thing they do."""
    worker, moments, stamps = Worker("lag"), [], cluster.folder / "stamps"
    worker.on("stamp")(lambda run: moments.append(time.time()))
    threading.Thread(target=worker.run, args=[cluster.url_of("n1"), cluster.worker_token("lag")], daemon=True).start()
    journal = cluster.folder / "journal"
    command = java_library.application(FIXTURES / "TrialWorker.java", cluster.folder, flags=())
    variables = {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("jvm")}
    jvm = subprocess.Popen([*command, "jvm", journal], env=os.environ | variables)
    atexit.register(jvm.kill)
    eventually(lambda: len(list(cluster.all("workers"))) == 2)
    first = int(time.time()) + 3
    shell = {"argv": ["/bin/bash", "-c", f"echo $EPOCHREALTIME >>{stamps}"]}
    tasks = [{"worker": {"app": app, "handler": "stamp"}} for app in ("lag", "jvm")] + [{"shell": shell}]
    cluster.add({f"lag{n}": tasks[n % 3] | {"schedule": f"@at {first + n}"} for n in range(90)})
    eventually(lambda: stamps.exists() and len(stamps.read_text().split()) == 30, 120)
    worker.stop()
    python, java, theirs = (
        median((float(moment) - first - turn - 3 * n) * 1000 for n, moment in enumerate(found))
        for turn, found in enumerate([moments, stamps_in(journal), stamps.read_text().split()])
    )
    for name, ours in ("worker", python), ("java-worker", java):
        print(f"BENCH {name}-start-lag {ours:.1f} {theirs:.1f} ms {theirs / ours:.2f}")
    ours = warm_lag(cluster, tasks[1], journal)
    print(f"BENCH warm-java-worker-start-lag {ours:.1f} {theirs:.1f} ms {theirs / ours:.2f}")
    jvm.terminate()


def offers(cluster):
    """Four workers without handlers take whole polls, start them in one report, and end them in the next."""
    token, offered, ended = cluster.worker_token("many"), [], []

    def work(name):
        connection = http.client.HTTPConnection(cluster.url_of("n1").removeprefix("http://"))

        def post(verb, **body):
            text = json.dumps({"app": "many", "worker": name} | body).encode()
            connection.request("POST", f"/v1/work:{verb}", text, {"Authorization": f"Bearer {token}"})
            return json.load(connection.getresponse())["runs"]

        while len(ended) < COUNT:
            runs = post("poll", handlers=["none"], free=1000, wait_ms=1000)
            offered.extend([time.time()] * len(runs))
            for state in "started", "succeeded":
                words = post("report", runs=[{"run": run["run"], "fence": run["fence"], "state": state} for run in runs])
            ended.extend([time.time()] * sum("taken" in word for word in words.values()))

    due = int(time.time()) + 25
    cluster.add({f"many{n}": {"schedule": f"@at {due}", "worker": {"app": "many", "handler": "none"}} for n in range(COUNT)})
    assert time.time() < due, "the jobs came too late"
    threads = [threading.Thread(target=work, args=[f"w{n}"], daemon=True) for n in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(120)
    rate = len(offered) / (max(offered) - due)
    print(f"{len(ended)} of {len(offered)} offers were claimed, started and ended in {max(ended) - due:.1f} s")
    print(f"BENCH worker-offers {rate:.0f} 10000 offers/s {rate / 10_000:.2f}")


with Cluster(*sys.argv[1:2]) as cluster:
    cluster.restart("n1", "--slots", 10_000)
    lag(cluster)
    offers(cluster)
