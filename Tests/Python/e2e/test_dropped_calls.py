"""A request that may have an effect is sent once for each attempt, and a server that closes idle connections fails none."""

import random
import socket
import struct
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

from harness.cluster import Cluster, eventually
from harness.shop import counts


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    answered_at: float | None = None

    def answer(self) -> None:
        self.send_response(204)
        self.end_headers()
        self.answered_at = time.monotonic()

    def hang_up(self, is_reset: bool = False) -> None:
        self.close_connection = True
        if is_reset:
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    def log_message(self, *_: object) -> None:
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 512


@contextmanager
def serving(handler: type[Handler]) -> Iterator[str]:
    with Server(("127.0.0.1", 0), handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


def call(cluster: Cluster, job: str, keys: list[str]) -> None:
    """Sets a timer for each key, and waits until all the job's timers have ended."""
    for start in range(0, len(keys), 500):
        cluster.ask("POST", f"jobs/{job}/timers:batch", {"items": [{"key": key, "in": "0s"} for key in keys[start : start + 500]]})
    eventually(lambda: not any(counts(cluster, job)[state] for state in ("waiting", "running")), seconds=600)


def test_no_post_arrives_twice_at_a_server_that_keeps_dying(is_full: bool) -> None:
    keys = [str(number) for number in range(10_000 if is_full else 1_000)]
    chance = random.Random(1)
    fates = {key: chance.choices(["answers", "dies before", "dies after"], [8, 1, 1])[0] for key in keys}
    arrivals: list[str] = []

    class Dying(Handler):
        def do_POST(self) -> None:
            key = self.headers["Rota-Timer"]
            arrivals.append(key)
            if fates[key] == "answers":
                self.answer()
            else:
                self.hang_up(is_reset=fates[key] == "dies before")

    with serving(Dying) as url, Cluster() as cluster:
        cluster.add({"charge": {"timers": {}, "http": {"method": "POST", "url": url}}})
        call(cluster, "charge", keys)
        assert Counter(arrivals) == Counter(keys)
        failed = list(cluster.all("jobs/charge/timers", state="failed"))
        assert {timer["key"] for timer in failed} == {key for key in keys if fates[key] != "answers"}
        reasons = {cluster.ask("GET", f"jobs/charge/timers/{timer['key']}")["runs"][0]["reason"] for timer in failed}
        assert all("may have done the work" in reason for reason in reasons), reasons
        print(f"{len(keys)} requests, {len(failed)} without an answer, none twice")


def test_a_get_is_not_sent_again_either() -> None:
    arrivals: list[str] = []

    class Dropping(Handler):
        def do_GET(self) -> None:
            arrivals.append(self.headers["Rota-Timer"])
            self.hang_up() if self.answered_at else self.answer()

    keys = [str(number) for number in range(200)]
    with serving(Dropping) as url, Cluster() as cluster:
        cluster.add({"cron": {"timers": {}, "http": {"method": "GET", "url": url}}})
        call(cluster, "cron", keys)
        assert counts(cluster, "cron")["failed"] and Counter(arrivals) == Counter(keys)


def test_a_server_that_closes_idle_connections_fails_no_post(is_full: bool) -> None:
    def try_server(timeout: int) -> None:
        arrivals: list[str] = []

        class Closing(Handler):
            def do_POST(self) -> None:
                # This is the worst case: the request crosses the server's close on the wire.
                if self.answered_at and time.monotonic() - self.answered_at > timeout - 0.1:
                    return self.hang_up()
                arrivals.append(self.headers["Rota-Timer"])
                self.answer()

        job = f"idle-{timeout}"
        gaps = [0, 0.2, timeout - 0.15, timeout] * (5 if is_full else 1)
        with serving(Closing) as url:
            cluster.add({job: {"timers": {}, "http": {"method": "POST", "url": url}}})
            for number, gap in enumerate(gaps):
                time.sleep(gap)
                call(cluster, job, [f"{number}-{index}" for index in range(10)])
        assert counts(cluster, job)["done"] == len(set(arrivals)) == len(arrivals) == 10 * len(gaps)

    with Cluster() as cluster, ThreadPoolExecutor() as pool:
        list(pool.map(try_server, [1, 2, 5]))


def test_a_message_without_a_response_is_not_sent_again_if_its_job_forbids_that() -> None:
    arrivals: list[str] = []

    class Dropping(Handler):
        def do_POST(self) -> None:
            arrivals.append(self.path)
            self.hang_up()

    with serving(Dropping) as url, Cluster() as cluster:
        cluster.ask("POST", "apply", {"items": [{"kind": "channel", "name": "chat", "spec": {"type": "webhook", "url": url}}]})
        cluster.add({"news": {"message": {"channel": "chat", "template": {"text": "News"}}, "node_loss": "never"}})
        cluster.rota("job", "run", "news")
        eventually(lambda: len(arrivals) > 1 or [run for run in cluster.all("runs", job="news") if run["state"] == "failed"])
        assert len(arrivals) == 1
