"""Runs the code blocks of the guides to containers and Kubernetes as they are written.

system/test_image_guides.py starts each part in namespaces of its own, which end all of its background processes.
"""

import base64
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from harness import kubernetes, platform_rules
from harness.cluster import ROOT, eventually, is_listening
from harness.kubernetes import ADDRESS, IMAGE
from harness.manual import Page

CONTAINERS = Page(ROOT / "docs/operate/containers.md")
KUBERNETES = Page(ROOT / "docs/operate/kubernetes.md")
# A block that is added to either page fails here, until a part runs it.
BUILD_AND_COMPOSE, JOIN, DOCKERFILE = CONTAINERS.blocks
INSTALL, CONNECT = KUBERNETES.blocks
# Only the build can reach Debian's mirror.
BUILD, COMPOSE = BUILD_AND_COMPOSE.split("\n", 1)


def shell(script: str, may_fail: bool = False) -> str:
    """Runs a script up to its first failure, and returns its output."""
    print(time.strftime("%X $"), script)
    command = ["bash", "-eo", "pipefail", "-c", script]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, timeout=1200)
    print(done.stdout)
    assert may_fail or done.returncode == 0, f"status {done.returncode}: {script}"
    return done.stdout


def wait_for_members(count: int, rota: str = "rota") -> None:
    eventually(lambda: shell(f"{rota} node list", may_fail=True).count("✓ alive") == count, what=f"{count} members are alive")


def start_database() -> str:
    """Starts PostgreSQL at ADDRESS with the database and password of the Kubernetes guide, and returns its URL."""
    url = shell("testnet/postgres start ~/postgres").strip()
    shell(f"""psql {url} -c 'CREATE DATABASE rota' -c "ALTER USER rota PASSWORD 'PASSWORD'" """)
    (local,) = re.findall(r"127\.0\.0\.1:\d+", url)
    subprocess.Popen(["socat", "TCP-LISTEN:5432,fork,nodelay", f"TCP:{local},nodelay"])
    eventually(lambda: is_listening(5432))
    return f"postgres://rota:PASSWORD@{ADDRESS}/rota"


def compose() -> None:
    rota = "podman exec rota_m1_1 rota"
    refusal = shell("cd packaging/containers; ! podman-compose -p rota up -d 2>&1")
    assert "write STORE_PASSWORD" in refusal
    assert "0 jobs" in shell(COMPOSE)
    containers = set(shell("podman ps --all --format '{{.Names}}'").split())
    assert containers == {f"rota_{name}_1" for name in ("store", "set-up", "m1", "m2", "n1", "n2", "n3")}
    wait_for_members(5, rota)
    shell(f"{rota} job add hello --shell date; {rota} job run hello --wait")
    shell("podman exec rota_m1_1 cat /etc/rota/authority.pem >~/authority.pem")
    ports = re.findall(r"\b84\d\d\b", CONTAINERS.prose)
    assert len(ports) == 5
    for port in ports:
        shell(f"curl -fsS --retry 6 --retry-all-errors --cacert ~/authority.pem https://127.0.0.1:{port}/readyz")
    shell("cd packaging/containers; podman-compose -p rota down --volumes")
    assert not shell("podman ps --all --quiet; podman volume ls --quiet")


def join() -> None:
    shell(f"rota-master init --no-start --store {start_database()} --name web1 --address {ADDRESS} --config-folder ~/etc --data ~/data")
    subprocess.Popen(["rota-master", "serve", "--config", Path.home() / "etc/master.conf"])
    wait_for_members(1)
    shell(JOIN)
    wait_for_members(2)
    assert "node/web3" in shell("rota node list -o name").split()

    context = Path.home() / "image"
    context.mkdir()
    (context / "Dockerfile").write_text(DOCKERFILE)
    (context / "report.sh").write_text('#!/bin/sh\necho "reported by $(id -un)"\n')
    (context / "report.sh").chmod(0o755)
    (build,) = [span for span in CONTAINERS.spans if span.startswith("podman build")]
    shell(f"{build} --tag with-report {context}; podman stop --all; podman rm --all")
    options, *_, start = JOIN.splitlines()
    shell(f"{options}\n{start.replace('rota-node', 'with-report')}")
    wait_for_members(2)
    shell("rota job add report --shell /opt/report.sh; rota job run report --wait")
    assert "reported by rota" in shell("rota run logs report --follow")
    eventually(lambda: subprocess.run("podman healthcheck run $(podman ps --quiet)", shell=True).returncode == 0, what="it is healthy")


def save_image(role: str) -> Path:
    """Writes an image for the kubelet, under the name that it has in the reader's registry."""
    (tag,) = re.findall(r"with the tag `(.*?)`", KUBERNETES.text)
    name, archive = f"registry.example/rota-{role}:{tag}", Path.home() / f"{role}.tar"
    shell(f"podman tag localhost/rota-{role} {name}; podman save --quiet --output {archive} {name}")
    return archive


def connect_and_run_a_pod() -> None:
    # A reader sees that the port is forwarded before typing the next line.
    forward, rest = CONNECT.split("\n", 1)
    subprocess.run(["bash", "-c", forward], check=True)
    eventually(lambda: shell("ss --no-header --listening --tcp sport 8470"), what="the port is forwarded")
    shell(rest)
    wait_for_members(5)
    pod = {"namespace": "shop", "spec": {"containers": [{"name": "main", "image": IMAGE, "command": ["echo", "from a Pod"]}]}}
    shell(f"rota apply -f - <<<'{json.dumps({'name': 'hello', 'spec': {'pod': pod}})}'; rota job run hello --wait")
    assert "from a Pod" in shell("rota run logs hello --follow")


def rotate_keys() -> None:
    def saved() -> str:
        return base64.b64decode(shell(r"kubectl -n rota get secret rota-keys -o 'jsonpath={.data.cluster\.key}'")).decode()

    master = "kubectl -n rota exec rota-master-0 --"
    before = saved()
    shell(f"{master} rota cluster key add")
    for step in ("use 2", "rm 1 --yes"):
        eventually(lambda: "✓" in shell(f"{master} rota cluster key {step}", may_fail=True), what=f"key {step}")
    eventually(lambda: before != saved() == shell(f"{master} cat /var/lib/rota/master/keys"), what="the Secret has the new keys")


def helm() -> None:
    start_database()
    with kubernetes.running(save_image("master"), save_image("node")) as control:
        control.start(f"dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --host-record=db,{ADDRESS}")
        try:
            create_namespace, install = INSTALL.split("\n", 1)
            shell(f"helm package packaging/helm; {create_namespace}")
            platform_rules.impose(control, "rota", exempt=("app.kubernetes.io/component", "test"))
            assert "0 jobs" in shell(install)
            connect_and_run_a_pod()
            rotate_keys()
        except AssertionError:
            shell("kubectl -n rota get pods,events; kubectl -n rota logs --prefix -l app.kubernetes.io/name=rota", may_fail=True)
            raise
        (uninstall,) = [span for span in KUBERNETES.spans if " uninstall " in span]
        shell(uninstall)
        left = shell("kubectl -n rota get statefulsets,services,secrets -o name").split()
        assert left == ["secret/rota-admin", "secret/rota-keys", "secret/rota-store"]


def main(part: str) -> None:
    if os.getpid() != 2:
        sys.exit("This would change the machine's own mounts and containers. Run: scripts/test system -k image_guides")
    if part == "build":
        shell(BUILD)
        return
    shell("mount -t tmpfs tmpfs /run")
    kubernetes.set_up_network()
    try:
        {"compose": compose, "join": join, "helm": helm}[part]()
    finally:
        shell("podman ps --all --quiet | xargs -rn1 podman logs --names --tail 10", may_fail=True)
        # Their cgroups and volumes would outlive the namespaces.
        shell("podman rm --all --force --time 0; podman volume rm --all")


if __name__ == "__main__":
    main(sys.argv[1])
