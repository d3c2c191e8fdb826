"""Follows a page of the manual as a reader would, in an empty folder and against `rota dev`.

- A block whose first line is a comment with only a file's name is saved under that name. A `#!` line may come first.
- In a `console` block, what follows `$ ` is typed, and the other lines must be in its output; `…` stands for anything.
  A command must succeed, unless the output shown has a `✕` or `echo $?` follows it. One that ends in `&` runs until the page ends.
- A `sh` block is not typed. It is for commands that need root, other hosts or other people's services.
- Every web address under example.com leads to a local server, which records the requests.

`guide_setups/FOLDER_PAGE.py` may define a context manager `set_up(reader)`. It provides what the page takes for granted,
and afterwards checks what the page cannot show.
"""

import contextlib
import os
import re
import signal
import subprocess
import tempfile
import textwrap
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import NamedTuple

from harness.cluster import CLUSTER_PORTS, PROGRAMS, ROOT, eventually, free_port, reservations
from harness.manual import FENCE, Page, shows

FILE_NAME = re.compile(r"(?:#!.*\n)?(?:#|//|--) ((?!/)[\w./-]+\.\w+)\n")
COMMAND = re.compile(r"^\$ ((?:.*\\\n)*.*)\n", re.M)
# These change nothing, so they are typed again until the cluster has caught up with the reader.
READ_ONLY = re.compile(r"(rota (status|why|doctor|\w+ (list|show|logs|search|verdicts))|cat|ls|grep)\b")


class Request(NamedTuple):
    method: str
    path: str
    headers: dict[str, str]
    body: str


class ExampleServer(ThreadingHTTPServer):
    """Answers with 200, and with the text that `answers` has for the path."""

    def __init__(self, host: str = "127.0.0.1") -> None:
        super().__init__((host, 0), ExampleHandler)
        self.url = f"http://{host}:{self.server_port}"
        self.requests: list[Request] = []
        self.answers: dict[str, str] = {}


class ExampleHandler(BaseHTTPRequestHandler):
    server: ExampleServer

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        self.server.requests.append(Request(self.command, self.path, dict(self.headers), body))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(self.server.answers.get(self.path, "ok").encode())

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    def log_message(self, *_: object) -> None:
        pass


class GuideReader:
    """One terminal, which keeps its variables and its folder from one command to the next."""

    def __init__(self, home: Path, server: ExampleServer, stack: contextlib.ExitStack) -> None:
        self.home, self.server, self.stack = home, server, stack
        self.port = free_port(CLUSTER_PORTS)
        stack.callback(lambda: reservations.pop(self.port).close())
        # Texts of the page, and what stands for them here.
        self.replacements = {f"127.0.0.1:{8480 + member}": f"127.0.0.1:{self.port + member}" for member in range(4)}
        self.environment = {"HOME": str(home), "PATH": f"{PROGRAMS}:/usr/bin:/bin", "LANG": "C.UTF-8", "TZ": "UTC"}
        # No example reaches another host by mistake.
        self.environment |= {"http_proxy": server.url, "https_proxy": server.url, "no_proxy": "127.0.0.1,localhost"}
        # A set-up may change this; with 0 it starts a cluster itself.
        self.nodes = 1
        self.exit_code = 0
        self.dev: subprocess.Popen[bytes] | None = None
        (home / ".terminal").touch()
        for name in "examples", "clients":
            (home / name).symlink_to(ROOT / name)

    def start_cluster(self) -> None:
        """Starts `rota dev` with its data in the folder `cluster`, unless it runs already."""
        if self.nodes and not self.dev:
            dev = self.dev = self.start(f"exec rota dev --data cluster --nodes {self.nodes} --port {self.port} >.dev.log 2>&1")
            eventually(lambda: dev.poll() is not None or "Data" in self.type("cat .dev.log"), what="rota dev has started")
            assert dev.poll() is None, self.type("cat .dev.log")

    def start(self, line: str) -> subprocess.Popen[bytes]:
        """Runs a command until the page ends."""
        command = ["bash", "-c", (self.home / ".terminal").read_text() + line]
        process = subprocess.Popen(command, cwd=self.home, env=self.environment, stdin=subprocess.DEVNULL, start_new_session=True)
        self.stack.callback(process.wait, 120)
        self.stack.callback(lambda: process.poll() is None and os.killpg(process.pid, signal.SIGTERM))
        return process

    def type(self, line: str) -> str:
        """Returns all that the command prints, and sets `exit_code`."""
        remember = """trap '{ export -p; echo cd "${PWD@Q}"; } >~/.terminal' EXIT"""
        command = ["bash", "-c", f"exec 2>&1; set -a; . ~/.terminal; {remember}; (exit {self.exit_code}); {line}"]
        done = subprocess.run(command, cwd=self.home, env=self.environment, input="", stdout=subprocess.PIPE, text=True, timeout=300)
        self.exit_code = done.returncode
        return done.stdout

    def expect(self, line: str, *shown: str, may_fail: bool = False) -> str:
        """Types a command, and returns its output once that has the lines `shown`."""
        deadline = time.monotonic() + (90 if READ_ONLY.match(line) else 0)
        while not (shows(list(shown), printed := self.type(line)) and (self.exit_code == 0 or may_fail)):
            assert time.monotonic() < deadline, f"{line} should print {shown}, but exits with {self.exit_code} and prints:\n{printed}"
            time.sleep(0.5)
        print(f"$ {line}\n{printed}")
        note = re.search("decides whether (a run|it) fails|is passed on as it is", " ".join(printed.split()))
        assert not note or note[0] in " ".join(shown), f"{line} draws a note that its page does not show:\n{printed}"
        return printed

    def follow(self, page: Page, only: str = "") -> None:
        """`only` is a pattern for the blocks of commands that are typed."""
        self.start_cluster()
        text = page.text
        for written, local in self.replacements.items():
            text = text.replace(written, local)
        blocks = FENCE.findall(re.sub(r"https?://[\w.-]*example\.com(:\d+)?", self.server.url, text))
        for (language, block), as_written in zip(blocks, page.blocks, strict=True):
            if language == "console":
                if re.search(only, as_written):
                    self.follow_commands(block)
            elif name := FILE_NAME.match(block):
                path = self.home / name[1]
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(block)

    def follow_commands(self, block: str) -> None:
        _, *parts = COMMAND.split(textwrap.dedent(block))
        assert parts, f"there is no command in {block}"
        for line, shown, following in zip(parts[::2], parts[1::2], [*parts[2::2], ""]):
            if line.endswith(" &"):
                self.start(line.removesuffix("&"))
            else:
                self.expect(line, *shown.splitlines(), may_fail="✕" in shown or following == "echo $?")


@contextlib.contextmanager
def guide_reader() -> Iterator[GuideReader]:
    # The suite's own folder may be under /dev, from where a manifest may not include files.
    with tempfile.TemporaryDirectory(prefix="rota-guide-", dir="/tmp") as home, ExampleServer() as server, contextlib.ExitStack() as stack:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        stack.callback(server.shutdown)
        yield GuideReader(Path(home), server, stack)
