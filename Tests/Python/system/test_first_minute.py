"""What a newcomer does, with the tar file of `make dist`: the README, the tutorial, and a host with nothing but BusyBox."""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

import pytest
import requests

from harness.cluster import PROGRAMS, ROOT, eventually, free_port
from harness.manual import Page, shows
from harness.old_kernel import on_old_kernel

FENCE = re.compile(r"^```(\w*)\n(.*?)^```", re.M | re.S)
# These only look, so they may be typed again until the cluster has caught up with the reader.
LOOKS = re.compile(r"rota (status|why|diff|\w+ list|run logs) ?")
NOBODY = 54321
# Each with room for a few members.
PORTS = range(9500, 9700, 10)
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("tar-file")]


@pytest.fixture(scope="module")
def tar(tmp_path_factory: pytest.TempPathFactory) -> Path:
    place = tmp_path_factory.mktemp("dist")
    variables = {"DESTDIR": str(place), "ROTA_PROGRAMS": str(PROGRAMS), "GZIP": "-1"}
    subprocess.run([ROOT / "packaging/dist"], env=os.environ | variables, check=True)
    return next(place.glob("*.tar.gz"))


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
        assert self.type("tar -xzf rota-*.tar.gz")[0] == 0

    def start(self, line: str) -> Dev:
        return Dev(["bash", "-c", f"{self.memory}exec {line}"], **self.how)

    def save(self, text: str) -> None:
        """A block of YAML has the name of its file in its first line."""
        (self.home / text.split()[1]).write_text(text)


@contextlib.contextmanager
def newcomer(tar: Path) -> Iterator[Reader]:
    with tempfile.TemporaryDirectory(prefix="rota-home-") as home:
        yield Reader(Path(home), tar)
        assert eventually(lambda: not processes_of(Path(home)), 20, "all processes have ended"), "nothing is left running"


def test_readme(tar: Path) -> None:
    [block] = [text for _, text in FENCE.findall((ROOT / "README.md").read_text()) if ".tar.gz" in text]
    make, unpack, start = (line.partition("#")[0] for line in block.splitlines())
    assert make.split() == ["make", "dist"], "that is how this test has got the file"
    with newcomer(tar) as reader, contextlib.ExitStack() as terminals:
        (reader.home / "dist").symlink_to(tar.parent)
        assert reader.type(unpack)[0] == 0
        dev = terminals.enter_context(reader.start(start))
        manual = [Page(path) for path in next(reader.home.glob("rota-*/")).glob("**/*.md") if "licences" not in path.parts]
        lost = [target for page in manual if "docs" in page.path.parts for target in page.broken_links()]
        assert manual and not lost, f"the manual in the tar file is whole {lost or ''}"
        [folder] = reader.home.glob("rota-*/")
        [installed] = re.findall(r"^set -- (.*)$", (folder / "install").read_text(), re.M)
        assert set(installed.split()) == {path.name for path in folder.iterdir()}
        [console] = re.findall(r"(http://\S+)/welcome", dev.text)
        assert requests.get(f"{console}/manual/jobs/schedules.html").ok, "the master finds the site in the tar file"
        assert eventually(lambda: "FAILED backup" in dev.text), "the examples' failure is told"
        assert eventually(lambda: "loading 1200 rows" in reader.type("rota-*/bin/rota run logs orders/load")[1]), "their chain runs"


def test_tutorial(tar: Path) -> None:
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


def test_tutorial_on_the_oldest_kernel(tar: Path) -> None:
    on_old_kernel(lambda: test_tutorial(tar))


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


@pytest.mark.usefixtures("root")
def test_habits(tar: Path) -> None:
    with newcomer(tar) as reader:
        reader.unpack()
        assert "rota dev" in reader.type("unshare --net rota status")[1], "without a cluster, rota says how to get one"
        (reader.home / "taken").mkdir()
        (reader.home / "taken/store.db").touch()
        assert reader.type("rota dev --data taken")[0] == 5, "it takes no folder with other files"
        port = free_port(PORTS)
        with socket.create_server(("127.0.0.1", port)), reader.start(f"rota dev --nodes 2 --port {port}") as dev:
            assert f":{port}/" not in dev.text, "it passes over a port that is taken"
            assert listening([dev.process.pid, *processes_of(reader.home)]) == {"0100007F"}, "it listens on loopback only"
            code, printed = reader.type("rota dev")
            assert code == 5 and str(dev.process.pid) in printed, "a second one names the first"
            assert reader.type("rota job add slow --shell 'sleep 7654' && rota job set slow where.nodes=n2 && rota job run slow")[0] == 0
            eventually(lambda: "running" in reader.type("rota run list")[1])
            assert reader.type("kill -9 $(cat ~/.local/state/rota/dev/n2/pid)")[0] == 0
            eventually(lambda: "n2  was killed" in dev.text)
        assert not processes_of(reader.home) and not processes_of(Path("sleep 7654")), "Ctrl-C ends a dead node's runner and its task too"

        with reader.start("rota dev") as dev:
            assert "2 nodes" in dev.text and "job/slow" in reader.type("rota job list -o name")[1], "jobs and nodes are kept"
            assert reader.type("rota cluster backup all.rota && rota job add pay --shell true --tenant shop")[0] == 0
            dev.process.kill()
            dev.process.wait()
        assert "dev" not in reader.type("rota context list -o name")[1], "if it is killed, its context goes"
        eventually(lambda: all(" runner " in line for line in processes_of(reader.home).values()), what="its members go too")
        with reader.start("rota dev") as dev:
            assert reader.type("rota job add quick --shell true && rota job run quick --wait")[0] == 0, "and the next one runs jobs"
            assert reader.type("rota job add cut --shell 'echo ready; sleep 7654' && rota job run cut")[0] == 0
            eventually(lambda: "ready" in reader.type("rota run logs cut")[1])
            dev.process.send_signal(signal.SIGHUP)
            assert dev.process.wait(60) == 0, "closing its terminal stops it"

        with reader.start("rota dev") as dev:
            shown = reader.type("rota run show cut")[1]
            assert "its node was stopped" in shown, f"a run that a stop has cut is lost, and has not failed:\n{shown}"
            assert reader.type("""rota job add deaf --shell "trap '' TERM; echo ready; sleep 7654" && rota job run deaf""")[0] == 0
            eventually(lambda: "ready" in reader.type("rota run logs deaf")[1])
            dev.process.send_signal(signal.SIGINT)
            eventually(lambda: "Stopping" in dev.text)
            dev.process.send_signal(signal.SIGINT)
            assert dev.process.wait(60) == 1, "a second Ctrl-C does not wait for a task that ignores the first"
        with reader.start("nohup rota dev") as dev:
            dev.process.send_signal(signal.SIGHUP)
            assert reader.type("rota job run quick --wait")[0] == 0, "and all goes on the next time"
            assert "Stopping" not in dev.text and dev.process.poll() is None, "under nohup it outlives its terminal"
            assert reader.type("rota job add last --shell true --tenant shop")[0] == 0

        reader.memory += "export ROTA_CONTEXT=rota-dev\n"
        with reader.start("rota dev --data 'a new one'"):
            assert reader.type("rota job list --tenant shop")[0] == 0, "a new one is not taken for the former"
            code, printed = reader.type("rota cluster restore all.rota && rota job list -o name")
            assert "job/slow" in printed or print(printed), "it takes a backup"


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
    root = folder / "root"
    for name in "bin", "proc", "dev", "work":
        (root / name).mkdir(parents=True)
    shutil.copy("/bin/busybox", root / "bin")
    subprocess.run(["chroot", root, "/bin/busybox", "--install", "-s", "/bin"], check=True)
    os.chown(root / "work", NOBODY, NOBODY)
    (root / "work" / tar.name).write_bytes(tar.read_bytes())
    return root


@pytest.mark.usefixtures("root")
def test_busybox(tar: Path) -> None:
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
        with Dev(inside("exec rota-*/bin/rota dev --examples")):
            eventually(lambda: "succeeded" in rota("run list"), what="a job succeeds")
            printed = output_of("look", {"shell": {"script": "#!/bin/sh\nenv; cat /proc/self/maps"}})
            assert "ROTA_JOB=look" in printed and not re.search(r"LD_|/lib\b|libexec", printed), "a task has none of its libraries"
            assert re.search(r"T09:00:00\+0[12]", rota("job next report --iso --zone Europe/Berlin")), "time zones are the folder's"
            assert "succeeded" in output_of("call", {"http": {"url": url}}), "so are the authorities"
            printed = output_of("ask", {"sql": {"connection": "DSN=none", "statement": "SELECT 1"}})
            assert "IM002" in printed, "an SQL task gets as far as its driver"

        (root / "etc/pki/tls/certs").mkdir(parents=True)
        (root / "etc/pki/tls/certs/ca-bundle.crt").write_bytes(certificate)
        (folder / "lib/ca-certificates.crt").write_bytes(authorities)
        (root / "usr/share/zoneinfo/Europe").mkdir(parents=True)
        (root / "usr/share/zoneinfo/Europe/Berlin").write_bytes(Path("/usr/share/zoneinfo/Asia/Tokyo").read_bytes())
        with Dev(inside("exec rota-*/bin/rota dev")):
            assert "succeeded" in rota("job run call --wait"), "a host's own authorities go first"
            assert "T09:00:00+09:00" in rota("job next report --iso --zone Europe/Berlin"), "and its own time zones"

        listed = (folder / "licences/README.md").read_text()
        libraries = [path.name.partition(".so")[0] for path in (folder / "lib").glob("*.so*")]
        unlisted = [name for name in libraries if name not in listed and not re.search("swift|Foundation|dispatch|Blocks", name)]
        assert not unlisted, f"all {len(libraries)} libraries have their licences {unlisted or ''}"


def test_set_up(tar: Path) -> None:
    with newcomer(tar) as reader:
        reader.unpack()
        port = free_port(PORTS)
        code, printed = reader.type(f"rota-master init --config-folder etc --data var --address 127.0.0.1 --port {port}")
        assert code == 0, printed
        members = [reader.start(line).process for line in re.findall(r"^Start: (.*)", printed, re.M)]
        try:
            eventually(lambda: "1 of 1 nodes alive" in reader.type("rota status")[1], what="the members run")
            assert reader.type("rota job add one --shell true && rota job run one --wait")[0] == 0, "a cluster of init runs a job"
        finally:
            for member in members:
                member.terminate()
                member.wait(60)
