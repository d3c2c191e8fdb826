"""A server that the jobs of timers and webhooks call, and the counts of a job's timers."""

import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.cluster import Cluster


class Shop(ThreadingHTTPServer):
    """Notes each call: when it came, its timer, and its body."""

    request_queue_size = 512

    def __init__(self) -> None:
        self.calls: list[tuple[float, str, bytes]] = []
        calls = self.calls

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                calls.append((time.monotonic(), self.headers["Rota-Timer"], self.rfile.read(int(self.headers["Content-Length"] or 0))))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        self.job = {"timers": {}, "http": {"method": "POST", "url": f"http://127.0.0.1:{self.server_port}/"}}

    def handle_error(self, *_: object) -> None:
        """A node that is killed leaves in mid-call."""


def counts(cluster: Cluster, job: str) -> Counter[str]:
    return +Counter(cluster.ask("GET", f"jobs/{job}/timers", limit=1)["counts"])
