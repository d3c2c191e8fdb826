"""What the receiver of HTTP tasks sees of Rota, and how its timers are recovered after an outage."""

import base64
import re
import shlex
import threading
import time
from collections import Counter
from dataclasses import dataclass
from datetime import datetime
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import standardwebhooks
import svix.webhooks
from harness.cluster import STORES, Cluster, eventually


@dataclass
class Call:
    timer: str
    headers: dict[str, str]
    body: bytes
    status: int


class Receiver(ThreadingHTTPServer):
    """Refuses connections until `start`, and then gives the answer that `answers` has for the first word of the timer's key."""

    request_queue_size = 512

    def __init__(self, answers: dict[str, tuple[int, str]]) -> None:
        self.answers = answers
        self.calls: list[Call] = []
        receiver = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                timer, body = self.headers["Rota-Timer"], self.rfile.read(int(self.headers["Content-Length"] or 0))
                status, retry_after = receiver.answers.get(timer.split("-")[0], (204, "0"))
                receiver.calls.append(Call(timer, dict(self.headers), body, status))
                self.send_response(status)
                self.send_header("Retry-After", retry_after)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Handler, bind_and_activate=False)
        self.server_bind()
        self.task = {"method": "POST", "url": f"http://127.0.0.1:{self.server_port}/{{{{timer}}}}"}

    def start(self) -> None:
        self.server_activate()
        threading.Thread(target=self.serve_forever, daemon=True).start()


def counts(cluster: Cluster) -> Counter[str]:
    return +Counter(cluster.ask("GET", "jobs/call/timers", limit=1)["counts"])


def test_calls_are_signed_and_obey_the_answer() -> None:
    date = int(time.time()) + 2000
    receiver = Receiver({"seconds": (429, "900"), "date": (503, formatdate(date, usegmt=True)), "year": (429, "31536000")})
    receiver.answers |= {"gone": (410, "0"), "broken": (500, "soon")}
    receiver.start()
    secrets = ["whsec_" + base64.b64encode(letter * 24).decode() for letter in (b"a", b"b", b"c")]
    with Cluster() as cluster:
        cluster.rota("secret", "set", "signing", text=" ".join(secrets[:2]))
        task = receiver.task | {"sign": "{{secret.KEY}}", "no_retry": ["400-410"]}
        cluster.add({"call": {"timers": {}, "retries": {"limit": 2, "backoff": "1ms"}, "secrets": {"KEY": "secret:signing"}, "http": task}})
        start = time.time()
        for key in receiver.answers:
            cluster.ask("PUT", f"jobs/call/timers/{key}", {"in": "PT0S", "payload": {"name": "Zoë"}})
        expected = "2 being retried: HTTP 429", "1 being retried: HTTP 503", "1 failed: HTTP 410", "1 failed: HTTP 500"
        eventually(lambda: all(line in cluster.rota("why", "call") for line in expected))
        assert Counter(call.timer for call in receiver.calls) == {"seconds": 1, "date": 1, "year": 1, "gone": 1, "broken": 3}
        for key, wait in ("seconds", 900), ("date", date - start), ("year", 3600):
            due = datetime.fromisoformat(cluster.ask("GET", f"jobs/call/timers/{key}")["at"]).timestamp()
            assert start + wait <= due <= time.time() + 1.2 * (wait + 1), key
        receiver.answers = {}
        cluster.rota("timer", "start", "call", "--reason", "429", "--yes")
        eventually(lambda: counts(cluster) == {"done": 2, "waiting": 1, "failed": 2})
    for call in receiver.calls:
        assert standardwebhooks.Webhook(secrets[0]).verify(call.body, call.headers) == {"name": "Zoë"}
        svix.webhooks.Webhook(secrets[1]).verify(call.body, call.headers)
        with pytest.raises(standardwebhooks.WebhookVerificationError):
            standardwebhooks.Webhook(secrets[2]).verify(call.body, call.headers)
    ids = {(call.timer, call.headers["webhook-id"]) for call in receiver.calls}
    assert len(ids) == len({message for _, message in ids}) == 5, "attempts share an id, and timers do not"


@pytest.mark.parametrize("store", STORES)
def test_three_commands_retry_the_timers_of_one_cause(store: str, is_full: bool) -> None:
    during, after, seconds = (18_000, 2_000, 600) if is_full else (30, 10, 0)
    receiver = Receiver({"late": (429, "1")})
    with Cluster(store) as cluster:
        cluster.add({"call": {"timers": {}, "retries": {"limit": 1, "backoff": "10ms"}, "http": receiver.task}})

        def set_timers(word: str, count: int, spread: int) -> None:
            items = [{"key": f"{word}-{number}", "in": f"{spread * number // count}s"} for number in range(count)]
            for first in range(0, count, 1000):
                cluster.ask("POST", "jobs/call/timers:batch", {"items": items[first : first + 1000]})

        set_timers("early", during, seconds)
        eventually(lambda: counts(cluster) == {"failed": during}, 60 + 2 * seconds)
        receiver.start()
        set_timers("late", after, seconds // 10)
        eventually(lambda: counts(cluster) == {"failed": during + after}, 60 + seconds)
        receiver.answers = {}
        why = cluster.rota("why", "call")
        print(why)
        assert f"{after} failed: HTTP 429" in why and re.search(f"{during} failed: .*connect", why)
        assert "early" not in cluster.rota("timer", "list", "call", "--reason", "HTTP 429")
        assert "early" not in cluster.rota("timer", "list", "call", "--reason", "7"), "a number is not looked for in the URL"
        cluster.rota("timer", "retry", "call", "--reason", "HTTP 429")
        eventually(lambda: counts(cluster) == {"failed": during, "done": after}, 60 + seconds)
        assert sorted(call.timer for call in receiver.calls if call.status == 204) == sorted(f"late-{number}" for number in range(after))
        (fix,) = (fix["command"] for fix in cluster.ask("GET", "jobs/call/why")["mend_coded"] if "retry" in fix["command"])
        assert f"{during} timers will be tried again" in cluster.rota(*shlex.split(fix)[1:])
