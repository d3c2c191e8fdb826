"""Container tasks with real podman and a registry on loopback; as root, since it makes a user."""

import json
import os
import pwd
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack
from typing import Any

import pytest

import images
from cluster import Cluster, eventually, free_port, is_listening

USER = f"rota-trial-{os.getpid()}"
DEAF = "trap '' TERM; echo ready; setsid sleep 987 & sleep 987"
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("containers")]


class Host:
    """The node n1 with a user, a rule and a registry for containers; n2 has none."""

    def __init__(self, cluster: Cluster, stack: ExitStack) -> None:
        self.cluster = cluster
        self.home = cluster.folder / "home"
        self.shared = cluster.folder / "shared"
        subprocess.run(["useradd", "--create-home", "--home-dir", self.home, USER], check=True)
        stack.callback(self.remove_user)
        self.shared.mkdir()
        shutil.chown(self.shared, USER)
        self.registry = self.start_registry(stack)
        self.image = f"{self.registry}/box:1"
        self.podman("load", "--input", str(images.write(cluster.folder / "box.tar", self.image, ["echo", "its own command"])))
        self.podman("push", "--digestfile", str(self.home / "digest"), self.image)
        self.podman("rmi", self.image)
        # Ends the process that a user's containers share, so that the runner starts it.
        self.podman("system", "migrate")
        self.rule = cluster.folder / "host.rule"
        self.rule.write_text(f"image {self.registry}/\nmount {self.shared}\n")
        runner = self.runner()
        cluster.restart("n1", "--host-rule", self.rule, "--task-user", USER)
        eventually(lambda: self.runner() not in (runner, 0), what="a runner with the new settings")

    def start_registry(self, stack: ExitStack) -> str:
        port = free_port()
        address = f"127.0.0.1:{port}"
        settings = self.cluster.folder / "registry.yaml"
        storage = {"filesystem": {"rootdirectory": str(self.cluster.folder / "registry")}}
        settings.write_text(json.dumps({"version": "0.1", "storage": storage, "http": {"addr": address}}))
        server = subprocess.Popen(["docker-registry", "serve", settings], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        stack.enter_context(server)
        stack.callback(server.kill)
        own = self.home / ".config/containers"
        own.mkdir(parents=True)
        (own / "registries.conf").write_text(f'[[registry]]\nlocation = "{address}"\ninsecure = true\n')
        # crun refuses a machine that has cgroups of both versions.
        (own / "containers.conf").write_text('[engine]\nruntime = "runc"\n')
        subprocess.run(["chown", "-R", USER, self.home], check=True)
        eventually(lambda: is_listening(port))
        return address

    def remove_user(self) -> None:
        number = pwd.getpwnam(USER).pw_uid
        subprocess.run(["pkill", "-KILL", "--uid", USER])
        subprocess.run(["userdel", "--force", USER], capture_output=True, check=True)
        for name in (f"podman-run-{number}", f"containers-user-{number}"):
            shutil.rmtree(f"/tmp/{name}", ignore_errors=True)

    def podman(self, *words: str) -> str:
        variables = {"HOME": str(self.home), "PATH": "/usr/sbin:/usr/bin"}
        command = ["podman", "--cgroup-manager=cgroupfs", "--events-backend=none", *words]
        done = subprocess.run(command, user=USER, group=USER, env=variables, cwd="/", text=True, capture_output=True)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def runner(self) -> int:
        try:
            return int((self.cluster.folder / "n1/runner/pid").read_text() or 0)
        except FileNotFoundError:
            return 0

    def start(self, script: str = "", job: dict[str, Any] | None = None, **task: Any) -> str:
        words = {"argv": ["sh", "-c", script]} if script else {}
        self.cluster.add({"a": {"container": {"image": self.image, "network": "none"} | words | task} | (job or {})})
        return self.cluster.ask("POST", "jobs/a/runs", {}, wait="30s")["run"]

    def log(self, run: str) -> str:
        return self.cluster.rota("run", "logs", run, codes=range(9)) + self.cluster.notes

    def end(self, run: str) -> dict[str, Any]:
        eventually(lambda: self.cluster.ask("GET", f"runs/{run}")["finished"], what="the run ends")
        log = self.cluster.rota("run", "logs", run, "--follow", codes=range(9))
        ended = self.cluster.ask("GET", f"runs/{run}")
        print(" ", ended["state"], ended["exit"], ended["reason"])
        return ended | {"log": log + self.cluster.notes}

    def run(self, script: str = "", job: dict[str, Any] | None = None, **task: Any) -> dict[str, Any]:
        return self.end(self.start(script, job, **task))


@pytest.fixture(scope="module")
def host(root: None) -> Iterator[Host]:
    with Cluster(nodes=2) as cluster, ExitStack() as stack:
        yield Host(cluster, stack)


def sleeps() -> bool:
    return subprocess.run(["pgrep", "--uid", USER, "--full", "sleep 987"], capture_output=True).returncode == 0


def test_pulls(host: Host) -> None:
    assert "is not on this node" in host.run(pull="never")["reason"], "without a pull, a missing image is named"
    run = host.run()
    assert "its own command" in run["log"] and run["node"] == "n1", "an image is pulled, and runs its own command on the node that can"
    assert run["results"]["rota_image"].endswith((host.home / "digest").read_text()), "the run has its digest"
    run = host.run(image=f"{host.registry}/none")
    assert "could not be pulled" in run["reason"] and not run["exit"], "a failed pull says so, and has no exit code"
    assert host.run("exit 125")["exit"]["value"] == 125, "a task's exit 125 is its own"
    with socket.create_server(("127.0.0.1", free_port())) as silent:
        image = f"127.0.0.1:{silent.getsockname()[1]}/a"
        assert "does not allow the image" in host.run(image=image)["reason"], "the rule keeps other images out"
        host.rule.write_text(host.rule.read_text() + f"image {image}\n")
        assert "longer than 1s" in host.run(image=image, pull_timeout="1s")["reason"], "a pull has its own time limit"


def test_surroundings(host: Host) -> None:
    host.cluster.rota("secret", "set", "key", text="first line\nsecond line")
    job = {"secrets": {"KEY": "secret:key"}, "parameters": {"DAY": {"default": "monday"}}}
    script = 'echo "$KEY" | tee key; echo "::set said=$(cat) $DAY $ROTA_JOB $(ulimit -n) <$A>"; echo ::set rota_image=x; seq 100000'
    task = {"environment": {"A": " #$b "}, "input": "in", "limits": {"files": 99}}
    run = host.run(script, job, mounts=[f"{host.shared}:/out"], directory="/out", **task)
    assert run["results"]["said"] == "in monday a 99 < #$b >", "it has its input, variables and limits"
    assert (host.shared / "key").read_text().count("line") == 2 and "second" not in run["log"], "and its secret, which the log hides"
    assert "".join(f"{number}\n" for number in range(1, 100001)) in run["log"], "its log is whole"
    assert "@sha256:" in run["results"]["rota_image"], "it cannot change its recorded image"
    assert "Read-only" in host.run("touch /in/a", mounts=[f"{host.shared}:/in:ro"])["log"], "a mount with :ro is only read"
    assert "--remote --help" in host.run(entrypoint=["echo"], argv=["--remote", "--help"])["log"], "its words are not podman's"


def test_kills(host: Host, is_full: bool) -> None:
    count = 20 if is_full else 4
    for number in range(count):
        run = host.start(DEAF)
        if number % 2:
            # Each meets another step of the start.
            time.sleep(number * 0.04)
        else:
            eventually(lambda: "ready" in host.log(run) and sleeps())
        said = host.cluster.rota("kill", run, "--wait", "--yes", "--grace", "300ms")
        assert "killed" in said and not sleeps() and not host.podman("ps", "--all", "--quiet"), said
    assert host.run()["state"] == "succeeded", f"{count} containers that ignore TERM are gone when their kill returns"
    run = host.start("trap 'exit 7' TERM; echo ready; sleep 987 & wait")
    eventually(lambda: "ready" in host.log(run))
    host.cluster.rota("kill", run, "--yes")
    assert host.end(run)["exit"]["value"] == 7, "one that handles TERM gets it"


def test_node_crash(host: Host) -> None:
    run = host.start("echo ready; until [ -e /s/go ]; do sleep 0.1; done; exit 9", mounts=[f"{host.shared}:/s"])
    eventually(lambda: "ready" in host.log(run))
    host.cluster.testnet("kill", "n1")
    (host.shared / "go").touch()
    host.cluster.testnet("start", "n1")
    assert host.end(run)["exit"]["value"] == 9, "a killed node finds its container's exit code"


@pytest.mark.parametrize("with_podman", [False, True])
def test_runner_crash(host: Host, with_podman: bool) -> None:
    run = host.start(DEAF)
    eventually(lambda: "ready" in host.log(run))
    if with_podman:
        # As systemd ends all that is left in the runner's unit.
        os.kill(host.runner(), signal.SIGSTOP)
        for name in ("-STOP", "-KILL"):
            subprocess.run(["pkill", name, "--uid", USER], check=True)
    os.kill(host.runner(), signal.SIGKILL)
    assert host.end(run)["state"] == "lost" and not sleeps(), "a killed runner's container is ended"
    eventually(lambda: not any((host.cluster.folder / "n1/containers").iterdir()), what="the note is removed")
    assert host.run()["state"] == "succeeded" and not host.podman("ps", "--all", "--quiet"), "and removed, and podman works on"
