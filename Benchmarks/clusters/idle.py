"""What a node costs in a cluster of three with ten jobs that are not due. Run it in a network namespace of its own."""

import os
import re
import time
from pathlib import Path
from statistics import mean

from harness.cluster import Cluster

SECONDS = 40


def sent():
    return int(re.search(r"lo:\s*(\d+)", Path("/proc/net/dev").read_text())[1])


def processor_seconds(process):
    return sum(int(path.read_text().split()[0]) for path in Path(f"/proc/{process}/task").glob("*/schedstat")) / 1e9


def megabytes(process, field):
    return int(re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{process}/status").read_text())[1]) / 1024


with Cluster(nodes=3) as cluster:
    cluster.add({f"job{n}": {"schedule": "@yearly", "shell": "true"} for n in range(10)})
    cluster.session.close()
    os.kill(cluster.pid_of("m1"), 15)
    nodes = [cluster.pid_of(name) for name in ("n1", "n2", "n3")]
    runners = [int(path.read_text()) for path in cluster.folder.glob("*/runner/pid")]
    time.sleep(10)  # The news of the start and of the master's leave goes round.
    before = sent(), sum(map(processor_seconds, nodes + runners))
    time.sleep(SECONDS)
    traffic = (sent() - before[0]) / 3 / SECONDS
    load = (sum(map(processor_seconds, nodes + runners)) - before[1]) / 3 / SECONDS * 100
    (memory, own), (runner, its_own) = ([mean(megabytes(p, f) for p in group) for f in ("VmRSS", "RssAnon")] for group in (nodes, runners))
    print(f"# {own:.1f} MB are the node's own, the rest are shared files; its runner has {runner:.1f} MB, {its_own:.1f} its own")
    for name, ours, goal, unit in ("memory", memory, 12, "MB"), ("traffic", traffic, 300, "B/s"), ("processor", load, 0.1, "%"):
        print(f"BENCH idle-{name} {ours:.3g} {goal} {unit} {goal / ours:.2f}")
