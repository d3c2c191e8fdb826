"""Runs an application's functions as jobs of Rota. One file, and only the standard library of Python 3.9 or later.

    worker = Worker("billing", build=417)

    @worker.on("close-month", due="0 2 1 * *", payload={"month": "last"})
    def close_month(run):
        run.log(f"closing {run.payload['month']}")

    worker.run()

docs/workers.md is the manual, and docs/worker-protocol.md says what is spoken here.
"""

import http.client
import json
import os
import signal
import socket
import ssl
import sys
import threading
import time
import traceback
import urllib.parse
import uuid

BACKLOG_BYTES = 4 << 20
# JSON may take six bytes for one, and a report has at most 1 MiB.
REPORT_BYTES = 120_000


class Skip(Exception):
    """Raised by a handler that has nothing to do; it is no failure."""


class Failed(Exception):
    """Raised by a handler that chooses its next attempt: `retry` seconds from now, or False for never."""

    def __init__(self, reason, retry=None):
        super().__init__(reason)
        self.retry_ms = None if retry is None else -1 if retry is False else int(retry * 1000)


class Cancelled(BaseException):
    """Raised by `Run.check` and `Run.sleep`; like KeyboardInterrupt, `except Exception` lets it pass."""


class Refused(Exception):
    """A node has refused the token or a request; the message says what to do."""

    def __init__(self, message, status=0):
        super().__init__(message)
        self.status = status


def _now():
    # Unlike time.monotonic, this clock goes on while the machine is suspended, as a lease does.
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def _line(text):
    return " ".join(str(text).splitlines())


class Run:
    """One attempt at one instant of a job; any thread may use it.

    `fence` grows with each attempt: store it with an effect, and refuse lower ones. `key` is the same for all attempts.
    `shard` is (index from 1, count). `cancelled` is an Event that a kill, a timeout or a lost lease sets.
    """

    def __init__(self, offer):
        self.id, self.job, self.instant, self.attempt = offer["run"], offer["job"], offer["instant"], offer["attempt"]
        self.fence, self.key, self.payload = offer["fence"], offer["key"], offer.get("payload")
        self.shard = tuple(map(int, offer["shard"].split("/")))
        self.cancelled, self.results = threading.Event(), {}
        self._offer, self._lock = offer, threading.Lock()
        self._unsent, self._offset, self._is_dropping = bytearray(), 0, False
        self._has_begun, self._is_disowned, self._end = False, False, None
        self._lease_end, self._grace_end = 0, None

    @property
    def output(self):
        """What was logged and not sent yet; after `Worker.test` that is everything."""
        return self._unsent.decode()

    def log(self, line):
        """Adds a line to the log; it never waits, and drops lines while 4 MiB are unsent."""
        data = f"{line}\n".encode(errors="replace")
        with self._lock:
            is_full = len(self._unsent) + len(data) > BACKLOG_BYTES
            self._unsent += data if not is_full else b"" if self._is_dropping else "… lines were dropped here\n".encode()
            self._is_dropping = is_full

    def progress(self, percent, text=""):
        """Tells how far it is, from 0 to 100."""
        self.log(f"::progress {min(100, max(0, int(percent)))} {_line(text)}")

    def set(self, name, value):
        """Sets a result for people and for later jobs; a run has at most 64, of 1 KiB each."""
        with self._lock:
            self.results[name] = _line(value)
            self._unsent += f"::set {_line(name)}={_line(value)}\n".encode(errors="replace")

    def check(self):
        """Raises Cancelled if the run is to stop. A thread cannot be killed, so call this now and then."""
        self.sleep(0)

    def sleep(self, seconds):
        """Waits, and raises Cancelled as soon as the run is to stop."""
        if self.cancelled.wait(seconds):
            raise Cancelled

    def _cancel(self, grace=5):
        self._grace_end = self._grace_end or _now() + grace
        self.cancelled.set()


class Worker:
    """The handlers of one app. `build` grows with each release, and `slots` says how many handlers run at once."""

    def __init__(self, app, build=0, slots=4):
        name = f"{socket.gethostname()}/{os.getpid()}/{uuid.uuid4().hex[:8]}"
        self._identity, self._slots = {"app": app, "build": build, "worker": name}, slots
        self._handlers, self._jobs, self._open = {}, [], {}
        self._changed, self._news, self._is_known = threading.Condition(), threading.Event(), threading.Event()
        self._left_at, self._failure, self._complaint, self._node = None, None, None, 0
        self._local, self._is_over = threading.local(), False

    def on(self, name, due=None, zone=None, payload=None, job=None, **spec):
        """Decorates a handler. With `due` it also declares a job; `spec` takes other fields, such as retries=3."""

        def register(handler):
            if self._handlers.setdefault(name, handler) is not handler:
                raise ValueError(f"two handlers are called {name}; rename one")
            if due:
                fields = {"schedule": due, "worker": {"handler": name, "payload": payload}} | ({"time_zone": zone} if zone else {})
                self._jobs.append({"name": job or name, "spec": spec | fields})
            return handler

        return register

    def test(self, name, payload=None):
        """Calls one handler here and now, without a node, and returns its Run."""
        offer = {"run": "test", "job": name, "instant": "1970-01-01T00:00:00Z", "attempt": 1, "fence": 1, "key": "test", "shard": "1/1"}
        run = Run(offer | {"payload": json.loads(json.dumps(payload))})
        self._handlers[name](run)
        return run

    def stop(self, *_):
        """Takes no more runs, and lets `run` return when its handlers have ended."""
        self._left_at = self._left_at or _now()

    def run(self, url=None, token=None, grace=20):
        """Works until SIGTERM, SIGINT or `stop`; handlers then have `grace` seconds, are cancelled, and get 5 more.

        By default it reads ROTA_URL (nodes, with commas between), ROTA_TOKEN or ROTA_TOKEN_FILE, and ROTA_AUTHORITY_FILE.
        It waits for nodes that are away. Raises Refused for a wrong token or a wrong declaration.
        """
        self._urls = [urllib.parse.urlsplit(u.strip()) for u in (url or os.environ.get("ROTA_URL", "http://127.0.0.1:8471")).split(",")]
        self._token = (token or os.environ.get("ROTA_TOKEN", "")).strip()
        if not self._token and "ROTA_TOKEN_FILE" in os.environ:
            with open(os.environ["ROTA_TOKEN_FILE"], encoding="utf-8-sig") as file:
                self._token = file.read().strip()
        if not self._token or not all(u.scheme in ("http", "https") and u.hostname for u in self._urls):
            app = self._identity["app"]
            raise Refused(f"set ROTA_URL to http://NODE:8471, and ROTA_TOKEN: rota token create --role worker --app {app}")
        if threading.current_thread() is threading.main_thread():
            for number in signal.SIGTERM, signal.SIGINT:
                signal.signal(number, self.stop)
                signal.pthread_sigmask(signal.SIG_UNBLOCK, [number])  # A parent's mask is inherited.
        self._began = _now()
        for step in self._poll, self._report, self._declare:
            threading.Thread(target=self._repeat, args=[step], daemon=True).start()
        self._watch(grace)
        self._is_over = True
        if self._failure:
            raise self._failure

    def _watch(self, grace):
        """Cancels handlers whose time is up, whatever the requests are waiting for."""
        while not self._left_at or _now() < self._left_at + grace + 5:
            time.sleep(0.05)
            with self._changed:
                for run in self._open.values():
                    if run._has_begun and not run._end:
                        if run._lease_end < _now() or self._left_at and self._left_at + grace < _now():
                            run._cancel()
                        if run._offer.get("deaf") == "exit" and run._grace_end and run._grace_end < _now():
                            self._say(f"run {run.id} ignores its cancellation; the process ends")
                            os._exit(70)
                if self._left_at:
                    self._news.set()
                    # Half a second lets the node hear of the leave, and answer the open poll.
                    if not self._open and self._left_at + 0.5 < _now():
                        return

    def _repeat(self, step):
        has_worked = False
        while not self._is_over:
            node = self._node
            try:
                step()
                has_worked = True
            except (OSError, ValueError, KeyError, http.client.HTTPException, Refused) as error:
                status = getattr(error, "status", 0)
                # A new token takes a moment to reach every node.
                if not has_worked and (status in (400, 403, 404, 413, 422) or status == 401 and self._began + 3 < _now()):
                    self._failure = self._failure or error
                    return self.stop()
                self._say(f"{error}; trying again")
                self._local.connection = None
                if step != self._declare and self._node == node:
                    self._node += 1
                time.sleep(5 if step == self._declare else 0.3)
                self._news.set()

    def _post(self, path, body, timeout):
        url = self._urls[self._node % len(self._urls)]
        if not getattr(self._local, "connection", None) or self._local.url != url or self._local.used + 10 < _now():
            self._local.url, self._local.connection = url, http.client.HTTPConnection(url.netloc, timeout=timeout)
            if url.scheme == "https":
                context = ssl.create_default_context(cafile=os.environ.get("ROTA_AUTHORITY_FILE"))
                self._local.connection = http.client.HTTPSConnection(url.netloc, timeout=timeout, context=context)
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
        self._local.connection.request("POST", f"{url.path.rstrip('/')}/v1/{path}", json.dumps(body).encode(), headers)
        response = self._local.connection.getresponse()
        answer, self._local.used = json.load(response), _now()
        if response.status != 200:
            raise Refused(f"{answer.get('detail')} {answer.get('hint', '')}".strip(), response.status)
        return answer

    def _declare(self):
        self._is_known.wait()
        if not self._left_at:
            self._post(f"apply?from={self._identity['app']}&build={self._identity['build']}", {"items": self._jobs}, 30)
        # Again and again: after a rollback this build is the greatest once more.
        time.sleep(60)

    def _poll(self):
        with self._changed:
            self._changed.wait_for(lambda: len(self._open) < self._slots and not self._left_at)
            wish = {"handlers": list(self._handlers), "free": self._slots - len(self._open), "wait_ms": 25_000}
        sent_at = _now()
        offers = self._post("work:poll", self._identity | wish, 35)["runs"]
        with self._changed:
            for offer in offers:
                self._open.setdefault(offer["run"], Run(offer))
        if offers:
            self._news.set()
        elif _now() < sent_at + 1:
            time.sleep(0.3)  # A node that stops answers at once.

    def _report(self):
        self._news.clear()
        items, sent, room = [], [], REPORT_BYTES
        with self._changed:
            # Who has least to say comes first, so that no talker holds up the others.
            for run in sorted((run for run in self._open.values() if not run._is_disowned), key=lambda run: len(run._unsent)):
                text = run._unsent[: max(0, room)].decode(errors="ignore")
                size = len(text.encode())
                is_all = size == len(run._unsent) and room > 0
                state = run._end if run._end and is_all else {"state": "running" if run._has_begun else "started"}
                items.append({"run": run.id, "fence": run.fence, "at": run._offset, "text": text} | state)
                sent.append((run, size, is_all))
                room -= size + len(state.get("why", "").encode())
        sent_at = _now()
        answer = self._post("work:report", self._identity | {"leaving": bool(self._left_at), "runs": items}, 3)
        self._is_known.set()
        pause = answer["beat_ms"] / 1000
        with self._changed:
            for run, size, is_all in sent:
                if word := answer["runs"].get(run.id):
                    with run._lock:
                        del run._unsent[:size]
                        run._offset += size
                    self._obey(run, word, sent_at + answer["lease_ms"] / 1000)
                pause = min(pause, 0.3 if not word else pause if is_all else 0)
            self._changed.notify_all()
        self._news.wait(pause)

    def _obey(self, run, word, lease_end):
        run._lease_end = lease_end
        if not word["go"]:
            run._is_disowned = True
            if run._end or not run._has_begun:
                self._open.pop(run.id, None)
            else:
                run._cancel()
        elif "cancel" in word:
            run._cancel(word.get("grace_ms", 5000) / 1000)
            if not run._has_begun:
                run._end = {"state": "cancelled"}
                self._news.set()
        elif not run._has_begun and not run._end and _now() < lease_end:
            run._has_begun = True
            threading.Thread(target=self._perform, args=[run], daemon=True).start()

    def _perform(self, run):
        end, why = {"state": "succeeded"}, ""
        try:
            self._handlers[run._offer["handler"]](run)
        except Cancelled:
            end = {"state": "cancelled"}
        except Skip as skip:
            end, why = {"state": "skipped"}, str(skip)
        except Failed as failed:
            end, why = {"state": "failed", "retry_ms": failed.retry_ms}, str(failed)
        except BaseException as error:
            run.log(traceback.format_exc().rstrip())
            end, why = {"state": "failed"}, f"{type(error).__name__}: {error}"
        with self._changed:
            run._end = end | {"why": why.encode(errors="replace")[:1000].decode(errors="ignore")}
            if run._is_disowned:
                self._open.pop(run.id, None)
                self._changed.notify_all()
        self._news.set()

    def _say(self, text):
        if text != self._complaint:
            self._complaint = text
            print(f"rota worker: {text}", file=sys.stderr, flush=True)
