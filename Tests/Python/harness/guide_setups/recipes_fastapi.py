"""Provides the ledger, and checks that handlers use the lifespan's connection and outlast a SIGTERM."""

import contextlib
import os
import signal
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.cluster import eventually
from harness.guide_reader import GuideReader
from harness.guide_web_server import WebServer


class Ledger(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    callers: list[object] = []
    gate = threading.Lock()

    def do_GET(self) -> None:
        self.callers.append(self.client_address)
        body = b'{"rows": 12}'
        with self.gate:
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    do_POST = do_GET


def provide(reader: GuideReader) -> None:
    reader.environment |= {"PYTHONPATH": "clients/python", "PYTHONDONTWRITEBYTECODE": "1"}
    reader.replacements["python -m pytest"] = f"{sys.executable} -m pytest"


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide(reader)
    server = WebServer(reader, "uvicorn", "billing:app")
    ledger = reader.stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Ledger))
    threading.Thread(target=ledger.serve_forever, args=(0.05,), daemon=True).start()
    reader.stack.callback(ledger.shutdown)
    # The connection must not expire, however slow the machine is.
    local = f'"http://127.0.0.1:{ledger.server_port}", limits=httpx.Limits(keepalive_expiry=None)'
    reader.replacements['"https://ledger.example.com"'] = local
    yield
    with Ledger.gate:
        calls = len(Ledger.callers)
        run = reader.start("rota job run close-month --follow")
        eventually(lambda: len(Ledger.callers) > calls, what="the handler waits for the ledger")
        os.kill(int(server.wait_for(r"Started server process \[(\d+)")[1]), signal.SIGTERM)
        server.wait_for("Waiting for application shutdown")
    assert run.wait(120) == 0, "the run succeeds after the SIGTERM"
    server.wait_for("Application shutdown complete")
    assert len(set(Ledger.callers)) == 1, "all handlers have used the connection that the lifespan opened"
