"""Real podman for a cluster's nodes; as root, since it makes a user."""

import json
import os
import pwd
import shutil
import subprocess
from contextlib import ExitStack
from typing import Any

from harness import images
from harness.cluster import Cluster, eventually, free_port, is_listening

USER = f"rota-trial-{os.getpid()}"


class Host:
    """A user, a rule and a registry for containers. `stack` removes them."""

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

    def start_registry(self, stack: ExitStack, **more: Any) -> str:
        port = free_port()
        address = f"127.0.0.1:{port}"
        settings = self.cluster.folder / f"registry-{port}.yaml"
        storage = {"filesystem": {"rootdirectory": str(self.cluster.folder / "registry")}}
        settings.write_text(json.dumps({"version": "0.1", "storage": storage, "http": {"addr": address}} | more))
        server = subprocess.Popen(["docker-registry", "serve", settings], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        stack.enter_context(server)
        stack.callback(server.kill)
        own = self.home / ".config/containers"
        own.mkdir(parents=True, exist_ok=True)
        with open(own / "registries.conf", "a") as registries:
            registries.write(f'[[registry]]\nlocation = "{address}"\ninsecure = true\n')
        # crun refuses a machine that has cgroups of both versions.
        (own / "containers.conf").write_text('[engine]\nruntime = "runc"\n')
        subprocess.run(["chown", "-R", USER, own.parent], check=True)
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
