"""A Pod passes from node to node, at a stand-in for Kubernetes that answers with the states of a recorded Pod."""

import os
import signal
import subprocess
from typing import Any

from harness.cluster import Cluster, eventually
from harness.recorded_kubernetes import Kubernetes

NODES = ["n1", "n2", "n3"]


def test_a_pod_passes_from_node_to_node() -> None:
    with Cluster("etcd", nodes=len(NODES)) as cluster:
        kubernetes = Kubernetes(cluster.folder)
        changes, rule = kubernetes.changes, cluster.folder / "host.rule"
        rule.write_text(kubernetes.rule)
        for node in NODES:
            cluster.restart(node, "--host-rule", rule, "--after-stop", "forgotten")
        ready = ["its runner is responding (n1, n2, n3)", "namespace prod/default is reachable (n1, n2, n3)"]
        eventually(lambda: all(words in cluster.rota("doctor", codes=(0, 1)) for words in ready))
        cluster.add({"a": {"pod": {"cluster": "prod", "spec": {"containers": [{"name": "main"}]}}}})
        cluster.rota("job", "run", "a")

        def watched(after: int) -> dict[str, Any]:
            """The open run with a later attempt, once it has the log."""
            run = eventually(lambda: next((run for run in cluster.all("runs", state="open") if run["attempt"] > after), None))
            eventually(lambda: "ready" in cluster.rota("run", "logs", run["id"], codes=range(9)))
            return run

        first = watched(0)
        variables = {"ROTA_URL": cluster.url, "ROTA_TOKEN": cluster.token}
        follower = subprocess.Popen([cluster.programs / "rota", "run", "logs", "-f", first["id"]], env=variables, stdout=subprocess.PIPE)
        cluster.rota("node", "drain", first["node"], "--yes")
        second = watched(first["attempt"])
        cluster.rota("node", "undrain", first["node"])
        os.kill(cluster.pid_of(second["node"]), signal.SIGTERM)
        third = watched(second["attempt"])
        assert third["pod"] == first["pod"] and changes == ["create", "schedulingGates"], "a drain and a stop hand the Pod on, untouched"
        assert eventually(lambda: second["node"] not in cluster.rota("node", "list", "-o", "name")), "the stopped node is forgotten"
        neighbour = subprocess.Popen(["/bin/cat"], stdin=subprocess.PIPE, env={"ROTA_RUN_ID": third["id"]}, start_new_session=True)
        os.kill(int((cluster.folder / third["node"] / "runner/pid").read_text()), signal.SIGKILL)
        assert "killed, exit 137" in cluster.rota("kill", first["id"], "--wait", "--yes", "--timeout=90s"), "a kill outlives the runner"
        assert neighbour.poll() is None, "whose successor spares the processes of a Pod on its own machine"
        neighbour.communicate()
        assert eventually(lambda: {"delete", "finalizers"} <= set(changes)), "and then the Pod is removed"
        assert follower.communicate(timeout=60)[0].count(b"ready") > 1, "its log is followed from run to run"
        cluster.rota("cluster", "key", "add")
        eventually(lambda: "✓" in cluster.rota("cluster", "key", "use", "2", codes=range(9)))
        assert eventually(lambda: "the current key" in cluster.rota("doctor", codes=(0, 1))), "the doctor misses a new key in the file"
        (cluster.folder / "cluster.key").write_text((cluster.folder / "m1/keys").read_text())
        assert eventually(lambda: "the current key" not in cluster.rota("doctor", codes=(0, 1))), "until it is saved"
        (cluster.folder / "k.token").write_text("outdated")
        assert "prod/default is reachable" not in cluster.rota("doctor", codes=(0, 1)), "the doctor asks Kubernetes anew"
        assert eventually(lambda: "prod" not in cluster.rota("node", "list", "-o", "wide")), "nodes with a wrong token take no Pods"
