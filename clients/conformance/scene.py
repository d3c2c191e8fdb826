"""What every case of the suite uses: nodes, processes of the application, and assertions."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from fake_node import FakeNode, FakeRun, Request, eventually

KILL = {"go": True, "cancel": "killed by li", "grace_ms": 600_000}
TRACEPARENT = "00-5b8aa5a2d2c872e8321cf37308d69df2-051581bf3cb55c13-01"
# A JVM that has stopped in good order still tells the signal.
STOPPED = (0, 128 + signal.SIGTERM)


class Scene(contextlib.ExitStack):
    """Two nodes of one cluster, and the processes of the application."""

    def __init__(self, command: list[str]) -> None:
        super().__init__()
        self.command = command
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.node = FakeNode()
        self.other = FakeNode(self.node.book)
        self.callback(self.node.close)
        self.callback(self.other.close)
        # Handlers that wait go on once this file is there.
        self.gate = self.folder / "gate"

    def start(self, has_both: bool = False, **variables: str) -> subprocess.Popen[bytes]:
        urls = f"{self.node.url}/, {self.other.url}" if has_both else self.node.url
        with open(self.folder / "out", "a") as out, open(self.folder / "err", "a") as err:
            environment = os.environ | {"ROTA_URL": urls, "ROTA_TOKEN": "right"} | variables
            if "ROTA_TOKEN_FILE" in variables:
                del environment["ROTA_TOKEN"]
            process = self.enter_context(subprocess.Popen(self.command, env=environment, stdout=out, stderr=err))
        self.callback(process.kill)
        return process

    @property
    def errors(self) -> str:
        return (self.folder / "err").read_text(errors="replace")

    def sent(self, verb: str) -> list[Request]:
        """The requests to all nodes, in the order of their arrival."""
        return [request for request in self.node.book.requests if verb in request.path]

    def notes(self, run: FakeRun) -> list[str]:
        """What the application has printed of the run's handler."""
        return [line.split()[0] for line in (self.folder / "out").read_text().splitlines() if line.endswith(" " + run.offer["run"])]

    def wait_for(self, note: str, run: FakeRun) -> FakeRun:
        eventually(lambda: note in self.notes(run), f"the handler has {note}")
        return run

    def begin(self, handler: str = "wait", deaf: str | None = None) -> FakeRun:
        return self.wait_for("began", self.node.offer(handler, str(self.gate), deaf=deaf))

    def by_poll(self) -> list[FakeNode]:
        """The nodes, and first the one that has the poll: a library begins at any address."""
        orders = [self.node, self.other], [self.other, self.node]
        return eventually(lambda: next((order for order in orders if order[0].open_polls and not order[1].open_polls), None), "a poll")

    def complete(self, run: FakeRun) -> None:
        self.gate.touch()
        ends(run, "succeeded")
        equal(self.notes(run), ["began", "ended"])


Case = Callable[[Scene], None]
CASES: list[Case] = []


def case(function: Case) -> Case:
    CASES.append(function)
    return function


def equal(found: object, wanted: object) -> None:
    assert found == wanted, f"found {found!r:.300}, wanted {wanted!r:.300}"


def ends(run: FakeRun, state: str, why: str = "", retry_ms: int | None = None) -> FakeRun:
    end = run.wait_for_end()
    equal((end["state"], end.get("retry_ms")), (state, retry_ms))
    assert why in end.get("why", ""), end
    return run
