"""A node that is stopped loses no start, end, log or mail."""

import os
import signal
import time
from pathlib import Path

import pytest

from harness.cluster import Cluster, eventually

JOBS = 3
# Longer than a stop waits for the store once its grace is over.
OUTAGE_SECONDS = 7


def await_end(process: int) -> None:
    eventually(lambda: not Path(f"/proc/{process}/exe").exists())


def stop_while_claiming(cluster: Cluster) -> None:
    """Leaves the node n1 stopped, with claims that the store answers only after the signal."""
    command = cluster.folder / "n1/command"
    command.write_text(command.read_text().replace("--grace\x002s", "--grace\x0040s"))
    cluster.add_flags("n1", "--session-term", "60s")
    cluster.link("n1")
    spec = {"schedule": "* * * * * *", "overlap": "allow", "mailto": "root"}
    cluster.rota("node", "drain", "n2", "--yes")
    eventually(lambda: "draining=true" in (cluster.folder / "n2/log").read_text())
    cluster.add({f"job{number}": spec | {"shell": f"echo job{number}"} for number in range(JOBS)})
    cluster.add({"next": {"after": "job0", "overlap": "allow", "mailto": "root", "shell": "echo next"}})
    eventually(lambda: list(cluster.all("runs", job="next", state="succeeded")))
    cluster.cut("n1")
    due = int(time.time()) + 1
    eventually(lambda: time.time() > due + 0.2)
    process = cluster.pid_of("n1")
    os.kill(process, signal.SIGTERM)
    eventually(lambda: "node.stopping" in (cluster.folder / "n1/log").read_text())
    cluster.mend("n1")
    await_end(process)


def stop_without_store(cluster: Cluster) -> None:
    cluster.rota("job", "rm", "next", *(f"job{number}" for number in range(JOBS)), "--yes")
    cluster.testnet("start", "n1")
    gate = cluster.folder / "gate"
    cluster.add({"late": {"shell": f"touch {gate}; while [ -e {gate} ]; do sleep 0.1; done"}})
    cluster.rota("job", "run", "late")
    eventually(gate.exists)
    cluster.testnet("kill", "store")
    gate.unlink()
    process = cluster.pid_of("n1")
    os.kill(process, signal.SIGTERM)
    time.sleep(OUTAGE_SECONDS)
    assert Path(f"/proc/{process}/exe").exists(), "it waits for a store that is away"
    cluster.testnet("start", "store")
    await_end(process)
    # While the store is starting, rota exits with 8.
    eventually(lambda: "succeeded" in cluster.rota("run", "list", "--job", "late", codes=(0, 8)), what="the end is recorded")


def stop_while_sending(cluster: Cluster) -> None:
    """The node n2 is the last one, and so the courier."""
    process = cluster.pid_of("n2")
    (cluster.folder / "sendmail").write_text(f"#!/bin/sh\ncat >/dev/null\nkill {process}\nsleep 1\n")
    channel = "{kind: channel, name: mail, spec: {type: sendmail, from: rota@shop.example, to: ops@shop.example}}"
    policy = "{kind: policy, name: ops, spec: {when: failed, channel: mail, group: 0s}}"
    cluster.rota("apply", "--yes", "-f", "-", text=f"[{channel}, {policy}]")
    cluster.add({"last": {"shell": "false"}})
    cluster.rota("node", "undrain", "n2")
    cluster.rota("job", "run", "last")
    await_end(process)
    states = [message["state"] for message in cluster.all("messages", job="last")]
    assert states == ["sent"], f"a message under way is recorded, so that nobody sends it again: {states}"


def test_a_stopped_node_loses_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = Cluster("postgres", nodes=2)
    monkeypatch.setenv("PATH", str(cluster.folder), prepend=":")
    with cluster:
        mailer = cluster.folder / "sendmail"
        mailer.write_text(f"#!/bin/sh\nsleep 0.3\ncat >{cluster.folder}/mail.$$\n")
        mailer.chmod(0o755)
        stop_while_claiming(cluster)
        runs = list(cluster.all("runs"))
        assert runs and all(run["state"] == "succeeded" for run in runs), f"all {len(runs)} runs that it has claimed have succeeded"
        assert len(list(cluster.folder.glob("mail.*"))) == len(runs), "their output is mailed"
        assert all(cluster.rota("run", "logs", run["id"]) == run["job"] + "\n" for run in runs), "its neighbour has their logs"
        stop_without_store(cluster)
        stop_while_sending(cluster)
