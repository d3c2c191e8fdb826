"""Puts a node through its work while no datagram reaches or leaves it, in a network namespace of its own. It takes root."""

import ctypes
import subprocess

from harness.cluster import Cluster, eventually

CLONE_NEWNET = 0x40000000


def ip(*commands: str) -> None:
    for command in commands:
        subprocess.run(["ip", *command.split()], check=True)


def exercise(cluster: Cluster) -> None:
    def runs(job: str, state: str) -> list[dict[str, str]]:
        return [run for run in cluster.all("runs", job=job) if run["state"] == state]

    def is_listed(state: str) -> bool:
        return any(line.startswith("n2") and state in line for line in cluster.rota("node", "list").splitlines())

    eventually(lambda: is_listed("alive"), what="n2 is alive")
    eventually(lambda: "n2 answers gossip by TCP but not by UDP" in str(cluster.ask("GET", "cluster/checks")), what="the doctor warns")
    cluster.add({"each": {"shell": "true", "shards": "nodes"}, "long": {"shell": "false", "route": "node=n2"}})
    cluster.add({"long": {"shell": "echo edited; sleep 900", "route": "node=n2"}})
    cluster.rota("job", "run", "each", "long")
    eventually(lambda: sorted(run["node"] for run in runs("each", "succeeded")) == ["n1", "n2"], what="each node has run a shard")
    (run,) = eventually(lambda: runs("long", "running"))
    eventually(lambda: "edited" in cluster.rota("run", "logs", run["id"], codes=range(10)), what="its log can be read")
    cluster.rota("run", "kill", run["id"], "--yes", codes=range(10))
    eventually(lambda: runs("long", "killed"), what="the kill has arrived")
    cluster.ask("POST", "nodes/n2:drain", {})
    eventually(lambda: is_listed("drain"), what="n2 is drained")


if __name__ == "__main__":
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0, "cannot create a network namespace"
    # By default, local routes come before all rules.
    ip("link set lo up", "rule add priority 100 table local", "rule del priority 0")
    with Cluster() as first:
        port = first.first_port + 1002
        ip(*(f"rule add priority 10 ipproto udp {end} {port} blackhole" for end in ("sport", "dport")))
        first.testnet("up", "--no-examples", "--port", first.first_port, "--nodes", 2)
        exercise(first)
