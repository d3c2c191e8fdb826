"""Container tasks with real podman and a registry on loopback; as root, since it makes a user."""

import os
import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from harness import images
from harness.cluster import Cluster, eventually, free_port
from harness.container_host import USER, Host

DEAF = "trap '' TERM; echo ready; setsid sleep 987 & sleep 987"
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("containers")]


@pytest.fixture(scope="module")
def host(root: None) -> Iterator[Host]:
    """Only n1 can run containers."""
    with Cluster(nodes=2) as cluster, ExitStack() as stack:
        host = Host(cluster, stack)
        runner = host.runner()
        cluster.restart("n1", "--host-rule", host.rule, "--task-user", USER)
        eventually(lambda: host.runner() not in (runner, 0), what="a runner with the new settings")
        yield host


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


def test_an_image_with_its_own_user_signal_and_init(host: Host) -> None:
    image = f"{host.registry}/web:1"
    host.podman("load", "--input", str(images.write(host.cluster.folder / "web.tar", image, [], User="1000", StopSignal="SIGQUIT")))
    script = "trap 'exit 3' QUIT; touch /s/mapped; echo $$ $(id -u) $(stat -f -c %b /dev/shm) ready; sleep 987 & wait"
    for has_init in True, False:
        run = host.start(script, image=image, mounts=[f"{host.shared}:/s"], map_user=1000, init=has_init, shared_memory="256MiB")
        eventually(lambda: "ready" in host.log(run))
        process, user, pages = next(line for line in host.log(run).splitlines() if "ready" in line).split()[:3]
        assert (process != "1", user, int(pages) * os.sysconf("SC_PAGESIZE")) == (has_init, "1000", 256 << 20)
        assert (host.shared / "mapped").owner() == USER
        host.cluster.rota("kill", run, "--yes", "--grace", "60s")
        assert host.end(run)["exit"]["value"] == 3


def test_a_registry_gets_its_password_from_a_secret(host: Host) -> None:
    users = host.cluster.folder / "htpasswd"
    users.write_text("robot:$2b$04$W3vWphfAVkE/ng0USMKQAeWfsjKN0o1EU70cLIUpX3IlgLBDD260q\n")
    with ExitStack() as stack:
        image = host.start_registry(stack, auth={"htpasswd": {"realm": "test", "path": str(users)}}) + "/box:1"
        host.rule.write_text(host.rule.read_text() + f"image {image}\n")
        assert "could not be pulled" in host.run(image=image)["reason"]
        host.cluster.rota("secret", "set", "registry", text="open sesame")
        job = {"secrets": {"LOGIN": "secret:registry"}}
        run = host.run('test -z "$LOGIN"', job, image=image, registry_user="robot", registry_password="{{secret.LOGIN}}")
        assert run["state"] == "succeeded"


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
