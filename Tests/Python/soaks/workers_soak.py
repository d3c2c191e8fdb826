"""Kills workers, nodes and runners under 200 open runs, and freezes a worker. Words: kills (1000), store, seed (1), python or java."""

import os
import random
import signal
import sqlite3
import subprocess
import sys
import time
from collections import Counter

from harness import java_library
from harness.cluster import FIXTURES, ROOT, Cluster, check, eventually

NODES = ["n1", "n2", "n3"]


def work():
    """The worker: it notes every start and end by itself, and every end that a node has taken."""
    sys.path.insert(0, str(ROOT / "clients/python"))
    from rota_worker import Failed, Worker
    from rota_worker._work_loop import WorkLoop

    folder = os.environ["FOLDER"]
    journal = os.open(f"{folder}/journal", os.O_WRONLY | os.O_APPEND | os.O_CREAT)

    def note(word, run):
        os.write(journal, f"{word} {run.id} {run.fence} {run.key}\n".encode())

    obey = WorkLoop._obey

    def note_and_obey(self, run, word, lease_end):
        if word.get("taken") and run._end["state"] == "succeeded":
            note("taken", run)
        obey(self, run, word, lease_end)

    WorkLoop._obey = note_and_obey
    worker = Worker("soak", slots=40)

    @worker.on("nap")
    def nap(run):
        note("start", run)
        run.sleep(random.uniform(0.2, 4.8))
        note("end", run)

    @worker.on("pay")
    def pay(run):
        """Never looks for its cancellation, so that only the sink's fence stands between it and a second effect."""
        sink = sqlite3.connect(f"{folder}/sink.db", timeout=60, isolation_level=None)
        sink.execute("INSERT INTO fences VALUES (?, ?) ON CONFLICT DO UPDATE SET fence = max(fence, excluded.fence)", (run.key, run.fence))
        note("start", run)
        eventually(lambda: os.path.exists(f"{folder}/go"), 300)
        if not sink.execute("INSERT INTO effects SELECT key FROM fences WHERE key = ? AND fence = ?", (run.key, run.fence)).rowcount:
            note("fenced", run)
            raise Failed("fenced")

    worker.run()


def start_worker(cluster, token, nodes, command=(sys.executable, "-B", __file__, "work")):
    environment = {"FOLDER": str(cluster.folder), "ROTA_TOKEN": token, "ROTA_URL": ",".join(map(cluster.url_of, nodes))}
    environment["PYTHONPATH"] = str(ROOT / "Tests/Python")
    with open(cluster.folder / "workers.log", "a") as log:
        return subprocess.Popen(command, env=environment, stderr=log)


def noted(cluster, word):
    path = cluster.folder / "journal"
    return [line.split()[1:] for line in path.read_text().splitlines() if line.startswith(word)] if path.exists() else []


def is_at_rest(cluster):
    return not any(cluster.ask("GET", path, **query)["items"] for path, query in [("runs", {"state": "running"}), ("triggers", {})])


def kill_all(cluster, workers, start, count, chance, pause):
    """Answers how many of each were killed, and how many runs were open meanwhile."""
    kills, open_runs = Counter(), []
    while kills.total() < count:
        time.sleep(chance.uniform(0, pause))
        kind, node = chance.choices(["worker", "node", "runner"], [70, 20, 10])[0], chance.choice(NODES)
        if kind == "worker":
            victim = workers.pop(chance.randrange(len(workers)))
            victim.kill()
            victim.wait()
            workers.append(start())
        elif kind == "node":
            cluster.restart(node)
        else:
            try:
                os.kill(int((cluster.folder / node / "runner/pid").read_text()), signal.SIGKILL)
            except (OSError, ValueError):
                continue
        kills[kind] += 1
        if kills.total() % 50 == 0 or kills.total() == count:
            open_runs.append(len(list(cluster.all("runs", state="running"))))
            print(f"  {kills.total()} kills, {open_runs[-1]} runs open")
    return kills, open_runs


def soak(cluster, workers, count, chance, language):
    own = {}
    if language == "java":
        command = java_library.application(FIXTURES / "TrialWorker.java", cluster.folder)
        own["command"] = command + ["soak", cluster.folder / "journal"]
    token = cluster.worker_token("soak")

    def start():
        return start_worker(cluster, token, chance.sample(NODES, 3), **own)

    workers += [start() for _ in range(16)]
    spec = {"schedule": "@every 1s", "jitter": "1s", "overlap": "allow", "node_loss": "retry(100)", "keep": {"runs": 100_000}}
    cluster.add({f"nap{n}": spec | {"worker": {"app": "soak", "handler": "nap"}} for n in range(80)})
    eventually(lambda: len(noted(cluster, "start")) > 400)
    # A JVM needs a second of a core to start, and is to be killed at work.
    kills, open_runs = kill_all(cluster, workers, start, count, chance, pause=1.6 if language == "java" else 0.4)
    # A pause would hold back the retries too.
    cluster.add({f"nap{n}": spec | {"schedule": "@yearly", "worker": {"app": "soak", "handler": "nap"}} for n in range(80)})
    eventually(lambda: is_at_rest(cluster) and is_at_rest(cluster), 240)

    runs = {run["id"]: run for run in cluster.all("runs")}
    starts, ends, taken = noted(cluster, "start"), noted(cluster, "end"), noted(cluster, "taken")
    succeeded = {id for id, run in runs.items() if run["state"] == "succeeded"}
    states = Counter(run["state"] for run in runs.values())
    print(f"{dict(kills)}, {min(open_runs)} to {max(open_runs)} open; {len(starts)} starts, {len(ends)} ends, {len(taken)} taken")
    print(f"in the store: {dict(states)}")
    check("every start has one claim, with its fence", all(runs[id]["fence"] == int(fence) for id, fence, _ in starts))
    check("no claim has two starts", len({id for id, *_ in starts}) == len(starts))
    lost = [runs[id] for id, *_ in taken if id not in succeeded]
    check(f"no end that a node has taken is lost {lost[:3] or ''}", taken and not lost)
    check("every success had its end", succeeded <= {id for id, *_ in ends})
    check("no run that went back had started", not any(runs[id]["state"] == "returned" for id, *_ in starts))
    successes = Counter((runs[id]["job"], runs[id]["instant"]) for id in succeeded)
    check("every claimed instant succeeded exactly once", all(successes[run["job"], run["instant"]] == 1 for run in runs.values()))


def freeze(cluster, workers):
    sink = sqlite3.connect(cluster.folder / "sink.db", isolation_level=None)
    sink.executescript("CREATE TABLE fences (key TEXT PRIMARY KEY, fence INTEGER); CREATE TABLE effects (key TEXT)")
    token = cluster.worker_token("soak")
    workers.append(frozen := start_worker(cluster, token, NODES))
    cluster.add({f"pay{n}": {"node_loss": "retry(1)", "worker": {"app": "soak", "handler": "pay"}} for n in range(20)})
    for n in range(20):
        cluster.ask("POST", f"jobs/pay{n}/runs")
    eventually(lambda: len(noted(cluster, "start")) == 20)
    frozen.send_signal(signal.SIGSTOP)
    workers.append(start_worker(cluster, token, NODES[::-1]))
    eventually(lambda: len(noted(cluster, "start")) == 40, 60)
    (cluster.folder / "go").touch()
    frozen.send_signal(signal.SIGCONT)
    eventually(lambda: len(noted(cluster, "fenced")) == 20 and is_at_rest(cluster))
    states = Counter((run["attempt"], run["state"]) for run in cluster.all("runs"))
    check("the frozen worker's 20 runs stay lost, and their retries succeed", states == {(1, "lost"): 20, (2, "succeeded"): 20})
    check("the sink has one effect for each", sink.execute("SELECT count(*), count(DISTINCT key) FROM effects").fetchone() == (20, 20))


def main(kills=1000, store="sqlite", seed=1, language="python"):
    for scene in [freeze] * (language == "python") + [lambda *given: soak(*given, int(kills), random.Random(int(seed)), language)]:
        with Cluster(store, nodes=3) as cluster:
            for node in NODES:
                cluster.restart(node, "--slots", 2000)
            workers = []
            try:
                scene(cluster, workers)
            finally:
                for worker in workers:
                    worker.kill()


work() if sys.argv[1:] == ["work"] else main(*sys.argv[1:])
