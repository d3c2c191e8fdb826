"""What a newcomer does, with the tar file of `make dist`: the README, the tutorial, and a host with nothing but BusyBox. It takes root."""

import contextlib
import json
import os
import re
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

from cluster import ROOT, check, choose, eventually, free_port
from manual import Page

FENCE = re.compile(r"^```(\w*)\n(.*?)^```", re.M | re.S)
# These only look, so they may be typed again until the cluster has caught up with the reader.
LOOKS = re.compile(r"rota (status|why|diff|\w+ list|run logs) ?")
NOBODY = 54321
# Each with room for a few members.
PORTS = range(9500, 9700, 10)


def processes_of(folder: Path) -> dict[int, str]:
    """Those whose command lines name it."""
    found = {}
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            found[int(path.parent.name)] = path.read_text().replace("\0", " ")
    return {number: line for number, line in found.items() if str(folder) in line}


class Dev:
    """The first terminal."""

    def __init__(self, command: list[str], **how: object) -> None:
        self.text = ""
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **how)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        for line in self.process.stdout:
            self.text += line

    def __enter__(self) -> "Dev":
        eventually(lambda: "Data" in self.text or self.process.poll() is not None, what="rota dev greets")
        assert self.process.poll() is None, self.text
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        if failure:
            print(self.text)
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGINT)
            assert self.process.wait(60) == 0, self.text


class Reader:
    """Somebody with an empty home, in which the tar file lies."""

    def __init__(self, home: Path, tar: Path) -> None:
        self.home = home
        (home / tar.name).symlink_to(tar)
        self.how = {"cwd": home, "env": {"HOME": str(home), "PATH": "/usr/bin:/bin", "LANG": "C.UTF-8"}}
        # As in a company; nothing listens there.
        self.how["env"]["http_proxy"] = "http://127.0.0.1:9"
        # What the former commands of this terminal have left.
        self.memory = ""

    def type(self, line: str) -> tuple[int, str]:
        result = subprocess.run(["bash", "-c", self.memory + line], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **self.how)
        return result.returncode, result.stdout

    def unpack(self) -> None:
        [line] = re.findall(r"`(export PATH=.*?)`", (ROOT / "docs/start/tutorial.md").read_text())
        self.memory = line + "\n"
        assert self.type("tar -xf rota-*.tar.gz")[0] == 0

    def start(self, line: str) -> Dev:
        return Dev(["bash", "-c", f"{self.memory}exec {line}"], **self.how)

    def save(self, text: str) -> None:
        """A block of YAML has the name of its file in its first line."""
        (self.home / text.split()[1]).write_text(text)


@contextlib.contextmanager
def newcomer(tar: Path) -> Iterator[Reader]:
    with tempfile.TemporaryDirectory(prefix="rota-home-") as home:
        yield Reader(Path(home), tar)
        check("nothing is left running", eventually(lambda: not processes_of(Path(home)), 20, "all processes have ended"))


def shows(shown: list[str], printed: str) -> bool:
    """Whether the lines stand in the output in this order; `…` is anything, and so are a port and the width of a gap."""
    patterns = [re.sub(r"(\\ )+", r" +", re.escape(line.strip())).replace("…", ".*").replace("8480", r"\d+") for line in shown]
    return bool(re.search(r"(?s:.*?)".join(patterns), printed))


def readme(tar: Path) -> None:
    text = (ROOT / "README.md").read_text()
    with newcomer(tar) as reader, contextlib.ExitStack() as terminals:
        for language, block in FENCE.findall(text):
            if language == "yaml":
                reader.save(block)
            for line in block.splitlines() * (language == "sh"):
                if " dev" in line:
                    dev = terminals.enter_context(reader.start(line))
                else:
                    code, printed = reader.type(line)
                    assert code == 0, printed
                print("✓", line)
        manual = [Page(path) for path in next(reader.home.glob("rota-*/")).glob("**/*.md") if "licences" not in path.parts]
        lost = [target for page in manual if "docs" in page.path.parts for target in page.broken_links()]
        check(f"the manual in the tar file is whole {lost or ''}", manual and not lost)
        check("the job has printed", "the report of 20" in printed)
        check("the examples' failure is told", eventually(lambda: "FAILED backup" in dev.text))
        check("their chain runs", eventually(lambda: "loading 1200 rows" in reader.type("rota-*/bin/rota run logs orders/load")[1]))
    # These are what has made the tar file and started this trial, or what starts the clusters of all other trials.
    for command in re.findall(r"^\| `(.*?)` \|", text, re.M):
        harmless = command.replace("make", "make --dry-run") if command.startswith("make") else command + " --help"
        subprocess.run(harmless, shell=True, cwd=ROOT, check=True, stdout=subprocess.DEVNULL)
    check("CI runs the README's command for the tests", "`make test`" in text and "\nmake test\n" in (ROOT / ".ci/run").read_text())


def tutorial(tar: Path) -> None:
    with newcomer(tar) as reader, contextlib.ExitStack() as terminals:
        reader.unpack()
        code = 0
        for language, block in FENCE.findall((ROOT / "docs/start/tutorial.md").read_text()):
            if language == "yaml":
                reader.save(block)
            elif language == "text":
                eventually(lambda: shows(block.splitlines(), dev.text), what=block)
            for line, *shown in [step.splitlines() for step in re.split(r"^\$ ", block, flags=re.M)[1:]]:
                if line.startswith("rota dev"):
                    dev = terminals.enter_context(reader.start(line))
                    assert shows(shown, dev.text), dev.text
                else:
                    code = follow(reader, line, shown, code, may_fail="$ echo $?" in block.partition(line)[2])
                print("✓", line)


def follow(reader: Reader, line: str, shown: list[str], former: int, may_fail: bool) -> int:
    """Types a line of the tutorial; answers its exit code."""
    if name := re.match(r"(\w+)=", line):
        reader.memory += f"{name[1]}={reader.type(f'{line}; echo ${name[1]}')[1]}"
        return 0
    deadline = time.monotonic() + 60
    while True:
        code, printed = reader.type(f"(exit {former}); {line}")
        if shows(shown, printed) and (code == 0 or may_fail or line.startswith("rota diff")):
            return code
        assert LOOKS.match(line) and time.monotonic() < deadline, f"{line} ends with {code}, and prints:\n{printed}"
        time.sleep(0.5)


def listening(numbers: list[int]) -> set[str]:
    """The local addresses of the processes' sockets."""
    sockets = set()
    for link in [link for number in numbers for link in Path(f"/proc/{number}/fd").iterdir()]:
        with contextlib.suppress(FileNotFoundError):
            sockets.add(os.readlink(link).removeprefix("socket:[").removesuffix("]"))
    rows = [line.split() for table in ("tcp", "udp", "tcp6", "udp6") for line in Path("/proc/net", table).read_text().splitlines()[1:]]
    return {row[1].partition(":")[0] for row in rows if row[9] in sockets}


def habits(tar: Path) -> None:
    with newcomer(tar) as reader:
        reader.unpack()
        check("without a cluster, rota says how to get one", "rota dev" in reader.type("unshare --net rota status")[1])
        (reader.home / "taken").mkdir()
        (reader.home / "taken/store.db").touch()
        check("it takes no folder with other files", reader.type("rota dev --data taken")[0] == 5)
        port = free_port(PORTS)
        with socket.create_server(("127.0.0.1", port)), reader.start(f"rota dev --nodes 2 --port {port}") as dev:
            check("it passes over a port that is taken", f":{port}/" not in dev.text)
            check("it listens on loopback only", listening([dev.process.pid, *processes_of(reader.home)]) == {"0100007F"})
            code, printed = reader.type("rota dev")
            check("a second one names the first", code == 5 and str(dev.process.pid) in printed)
            assert reader.type("rota job add slow --shell 'sleep 7654' && rota job set slow where.nodes=n2 && rota job run slow")[0] == 0
            eventually(lambda: "running" in reader.type("rota run list")[1])
            assert reader.type("kill -9 $(cat ~/.local/state/rota/dev/n2/pid)")[0] == 0
            eventually(lambda: "n2  was killed" in dev.text)
        check("Ctrl-C ends a dead node's runner and its task too", not processes_of(reader.home) and not processes_of(Path("sleep 7654")))

        with reader.start("rota dev") as dev:
            check("jobs and nodes are kept", "2 nodes" in dev.text and "job/slow" in reader.type("rota job list -o name")[1])
            assert reader.type("rota cluster backup all.rota && rota job add pay --shell true --tenant shop")[0] == 0
            dev.process.kill()
            dev.process.wait()
        check("if it is killed, its context goes", "dev" not in reader.type("rota context list -o name")[1])
        eventually(lambda: all(" runner " in line for line in processes_of(reader.home).values()), what="its members go too")
        with reader.start("rota dev") as dev:
            check("and the next one runs jobs", reader.type("rota job add quick --shell true && rota job run quick --wait")[0] == 0)
            assert reader.type("rota job add cut --shell 'echo ready; sleep 7654' && rota job run cut")[0] == 0
            eventually(lambda: "ready" in reader.type("rota run logs cut")[1])
            dev.process.send_signal(signal.SIGHUP)
            check("closing its terminal stops it", dev.process.wait(60) == 0)

        with reader.start("rota dev") as dev:
            shown = reader.type("rota run show cut")[1]
            assert "its node was stopped" in shown, f"a run that a stop has cut is lost, and has not failed:\n{shown}"
            assert reader.type("""rota job add deaf --shell "trap '' TERM; echo ready; sleep 7654" && rota job run deaf""")[0] == 0
            eventually(lambda: "ready" in reader.type("rota run logs deaf")[1])
            dev.process.send_signal(signal.SIGINT)
            eventually(lambda: "Stopping" in dev.text)
            dev.process.send_signal(signal.SIGINT)
            check("a second Ctrl-C does not wait for a task that ignores the first", dev.process.wait(60) == 1)
        with reader.start("nohup rota dev") as dev:
            dev.process.send_signal(signal.SIGHUP)
            check("and all goes on the next time", reader.type("rota job run quick --wait")[0] == 0)
            check("under nohup it outlives its terminal", "Stopping" not in dev.text and dev.process.poll() is None)
            assert reader.type("rota job add last --shell true --tenant shop")[0] == 0

        reader.memory += "export ROTA_CONTEXT=rota-dev\n"
        with reader.start("rota dev --data 'a new one'"):
            check("a new one is not taken for the former", reader.type("rota job list --tenant shop")[0] == 0)
            code, printed = reader.type("rota cluster restore all.rota && rota job list -o name")
            check("it takes a backup", "job/slow" in printed or print(printed))


@contextlib.contextmanager
def secure_server(folder: Path) -> Iterator[str]:
    """HTTPS on loopback, with the certificate `folder`/own.pem."""
    files = ["-keyout", folder / "own.key", "-out", folder / "own.pem"]
    names = ["-subj", "/CN=127.0.0.1", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", *files, *names], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "own.pem", folder / "own.key")

    class Handler(SimpleHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}/"
        server.shutdown()


def bare_root(folder: Path, tar: Path) -> Path:
    """BusyBox, and a folder that a user without a name may write to."""
    fetch = "apt-get download -qq busybox-static && dpkg -x busybox-static*.deb box"
    subprocess.run(fetch, shell=True, cwd=folder, check=True, capture_output=True)
    root = folder / "root"
    for name in "bin", "proc", "dev", "work":
        (root / name).mkdir(parents=True)
    (folder / "box/bin/busybox").rename(root / "bin/busybox")
    subprocess.run(["chroot", root, "/bin/busybox", "--install", "-s", "/bin"], check=True)
    os.chown(root / "work", NOBODY, NOBODY)
    (root / "work" / tar.name).write_bytes(tar.read_bytes())
    return root


def busybox(tar: Path) -> None:
    with tempfile.TemporaryDirectory(prefix="rota-bare-") as name, secure_server(Path(name)) as url:
        root = bare_root(Path(name), tar)

        def inside(line: str) -> list[str]:
            enter = f'mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && exec chroot --userspec={NOBODY}:{NOBODY} "$0" "$@"'
            return ["unshare", "--mount", "sh", "-c", enter, str(root), "/bin/env", "-i", "/bin/sh", "-c", f"cd /work; {line}"]

        def rota(words: str) -> str:
            return subprocess.run(inside(f"rota-*/bin/rota {words}"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout

        def output_of(job: str, spec: object) -> str:
            (root / "work/job.json").write_text(json.dumps({"name": job, "spec": spec}))
            return rota(f"apply --yes -f job.json && rota-*/bin/rota job run {job} --follow")

        subprocess.run(inside("tar -xzf rota-*.tar.gz"), check=True)
        [folder] = (root / "work").glob("rota-*/")
        certificate = (Path(name) / "own.pem").read_bytes()
        authorities = (folder / "lib/ca-certificates.crt").read_bytes()
        (folder / "lib/ca-certificates.crt").write_bytes(authorities + certificate)
        began = time.monotonic()
        with Dev(inside("exec rota-*/bin/rota dev --examples")):
            eventually(lambda: "succeeded" in rota("run list"), what="a job succeeds")
            print(f"✓ a job has succeeded {time.monotonic() - began:.1f} s after the start")
            printed = output_of("look", {"shell": {"script": "#!/bin/sh\nenv; cat /proc/self/maps"}})
            check("a task has none of its libraries", "ROTA_JOB=look" in printed and not re.search(r"LD_|/lib\b|libexec", printed))
            check("time zones are the folder's", re.search(r"T09:00:00\+0[12]", rota("job next report --iso --zone Europe/Berlin")))
            check("so are the authorities", "succeeded" in output_of("call", {"http": {"url": url}}))
            printed = output_of("ask", {"sql": {"connection": "DSN=none", "statement": "SELECT 1"}})
            check("an SQL task gets as far as its driver", "IM002" in printed)

        (root / "etc/pki/tls/certs").mkdir(parents=True)
        (root / "etc/pki/tls/certs/ca-bundle.crt").write_bytes(certificate)
        (folder / "lib/ca-certificates.crt").write_bytes(authorities)
        (root / "usr/share/zoneinfo/Europe").mkdir(parents=True)
        (root / "usr/share/zoneinfo/Europe/Berlin").write_bytes(Path("/usr/share/zoneinfo/Asia/Tokyo").read_bytes())
        with Dev(inside("exec rota-*/bin/rota dev")):
            check("a host's own authorities go first", "succeeded" in rota("job run call --wait"))
            check("and its own time zones", "T09:00:00+09:00" in rota("job next report --iso --zone Europe/Berlin"))

        listed = (folder / "licences/README.md").read_text()
        libraries = [path.name.partition(".so")[0] for path in (folder / "lib").glob("*.so*")]
        unlisted = [name for name in libraries if name not in listed and not re.search("swift|Foundation|dispatch|Blocks", name)]
        check(f"all {len(libraries)} libraries have their licences {unlisted or ''}", not unlisted)


def set_up(tar: Path) -> None:
    with newcomer(tar) as reader:
        reader.unpack()
        port = free_port(PORTS)
        code, printed = reader.type(f"rota-master init --config-folder etc --data var --address 127.0.0.1 --port {port}")
        assert code == 0, printed
        members = [reader.start(line).process for line in re.findall(r"^Start: (.*)", printed, re.M)]
        try:
            eventually(lambda: "1 of 1 nodes alive" in reader.type("rota status")[1], what="the members run")
            check("a cluster of init runs a job", reader.type("rota job add one --shell true && rota job run one --wait")[0] == 0)
        finally:
            for member in members:
                member.terminate()
                member.wait(60)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="rota-dist-") as place:
        subprocess.run(["make", "--silent", "dist"], cwd=ROOT, env=os.environ | {"DESTDIR": place}, check=True)
        for part in choose([readme, tutorial, habits, busybox, set_up], sys.argv[1:], long=[]):
            part(next(Path(place).glob("*.tar.gz")))
