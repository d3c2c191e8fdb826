"""How long members take for 1,000,000 jobs that are new to them. A word gives another number of jobs."""

import sys
import time

from harness.cluster import Cluster, eventually


def report(name: str, began: float, goal: float) -> None:
    took = time.monotonic() - began
    print(f"BENCH {name} {took:.1f} {goal} s {goal / took:.2f}")


def catch_up(cluster: Cluster, name: str, count: int) -> None:
    """From a node's start until its scheduler has all jobs."""
    began = time.monotonic()
    cluster.testnet("start", "n1", may_fail=True)
    eventually(lambda: cluster.session.get(f"{cluster.url_of('n1')}/v1/node").json().get("jobs") == count, 300)
    report(name, began, 8)
    cluster.testnet("kill", "n1")


def main(count: int) -> None:
    with Cluster() as cluster:
        cluster.testnet("kill", "n1")
        cluster.add({f"job{number}": {"schedule": "0 0 29 2 *", "shell": "true"} for number in range(count)}, portion=5000)
        catch_up(cluster, "node-far-behind", count)
        for file in (cluster.folder / "n1").glob("list.db*"):
            file.unlink()
        catch_up(cluster, "node-fresh", count)
        cluster.restart("m1")
        began = time.monotonic()
        cluster.rota("status", codes=range(7))
        report("first-status", began, 2)


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 1_000_000)
