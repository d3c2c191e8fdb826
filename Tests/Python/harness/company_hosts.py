"""Hosts with their own names, addresses, processes and system folders, on which commands run as root and change nothing outside."""

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness.cluster import FIXTURES, eventually

ADDRESSES = {"db1": "192.0.2.1", "web1": "192.0.2.11", "web2": "192.0.2.12"}
BOOT = """
set -e
hostname "$1"
mount -t tmpfs none /run
for folder in /etc /opt /usr/local /var/lib; do
    mkdir -p "/run/layers$folder/"{changes,work}
    mount -t overlay none -o "lowerdir=$folder,upperdir=/run/layers$folder/changes,workdir=/run/layers$folder/work" "$folder"
done
mkdir -p /run/systemd/system /usr/local/sbin
cp "$2" /usr/local/sbin/systemctl
mount -t tmpfs -o mode=700 none /root
echo "$3" >/etc/hosts
ip link set lo up
echo ready
# As the first process, this collects those that have ended.
while :; do sleep 1000 & wait; done
"""


class CompanyHost:
    def __init__(self, name: str, stack: contextlib.ExitStack) -> None:
        self.name = name
        names = "\n".join(f"{address} {host}" for host, address in (ADDRESSES | {"localhost": "127.0.0.1"}).items())
        isolated = "unshare --mount --net --uts --ipc --pid --fork --kill-child --mount-proc bash -c".split()
        command = [*isolated, BOOT, "boot", name, str(FIXTURES / "company_systemctl"), names]
        process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        stack.callback(process.kill)
        assert process.stdout and process.stdout.readline() == "ready\n"
        self.pid = eventually(lambda: Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().strip())

    def type(self, line: str, text: str = "", may_fail: bool = False) -> str:
        """What `line` prints when root types it in its home folder, which is closed to other users."""
        environment = {"HOME": "/root", "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
        command = ["nsenter", "--target", self.pid, "--all", "bash", "-c", f'cd; sudo() {{ "$@"; }}; set -eo pipefail; {line}']
        done = subprocess.run(command, env=environment, input=text, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert may_fail or done.returncode == 0, f"{line} on {self.name}: {done.stdout}"
        return done.stdout

    def save(self, path: str, text: str) -> None:
        self.type(f"cat >{path}", text)


@contextlib.contextmanager
def company_hosts() -> Iterator[list[CompanyHost]]:
    """The hosts of `ADDRESSES`, in a network of their own."""
    with contextlib.ExitStack() as stack:
        first, *others = hosts = [CompanyHost(name, stack) for name in ADDRESSES]
        first.type(f"ip link add lan up type bridge; ip address add {ADDRESSES[first.name]}/24 dev lan")
        for host in others:
            cable = ["ip", "link", "add", host.name, "netns", first.pid, "type", "veth", "peer", "eth0", "netns", host.pid]
            subprocess.run(cable, check=True)
            first.type(f"ip link set {host.name} master lan up")
            host.type(f"ip address add {ADDRESSES[host.name]}/24 dev eth0; ip link set eth0 up")
        try:
            yield hosts
        except Exception:
            for host in others:
                print(host.type("grep -hv level=info /run/*.log | tail -n 12", may_fail=True))
            raise
