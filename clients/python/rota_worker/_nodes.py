"""HTTP requests to nodes: addresses, tokens, connections and repeated attempts."""

from __future__ import annotations

import contextlib
import http.client
import json
import math
import os
import secrets
import socket
import ssl
import time
import urllib.parse
import uuid
from collections.abc import Callable, Iterator
from functools import cached_property
from typing import TypeVar

from ._errors import Refused
from ._values import Object, clock

REQUEST_ERRORS = (OSError, ValueError, http.client.HTTPException, Refused)
# One address may lead to several nodes, so a change gets this many more attempts than there are addresses.
EXTRA_ATTEMPTS = 4
# For so long, every client of this process tries a node that has failed only after the others.
AVOID_SECONDS = 300

_Answer = TypeVar("_Answer")
_failed_at: dict[urllib.parse.SplitResult, float] = {}


def is_final(error: Exception) -> bool:
    """Whether every node would refuse the request. Masters, and older nodes that lack a route, answer `workers-ask-nodes`."""
    return isinstance(error, Refused) and error.status < 500 and error.status != 429 and error.code != "workers-ask-nodes"


class Token:
    """A token that is given directly, or is read from ROTA_TOKEN_FILE for each request."""

    def __init__(self, given: str | None) -> None:
        self._latest = (given if given else os.environ.get("ROTA_TOKEN", "")).strip()
        self._path = None if self._latest else os.environ.get("ROTA_TOKEN_FILE")

    def current(self) -> str:
        """Keeps the last token while the file is being replaced."""
        if self._path is not None:
            try:
                with open(self._path, encoding="utf-8-sig") as file:
                    words = file.read().split()
                if len(words) == 1:
                    self._latest = words[0]
            except (OSError, UnicodeError):
                if not self._latest:
                    raise
        return self._latest


class Nodes:
    """The nodes' addresses and the token, from the environment where they are not given. Nothing is read or checked before `check`."""

    def __init__(self, url: str | None, token: str | None, app: str = "APP") -> None:
        self._url = url
        self._token = token
        self._app = app
        # Not from `random`, which an application may have seeded.
        self._offset = secrets.randbits(16)

    @cached_property
    def urls(self) -> list[urllib.parse.SplitResult]:
        listed = self._url if self._url else os.environ.get("ROTA_URL", "http://127.0.0.1:8471")
        return [urllib.parse.urlsplit(address.strip()) for address in listed.split(",")]

    @cached_property
    def token(self) -> Token:
        return Token(self._token)

    def check(self) -> None:
        """Raises Refused if the token is missing or an address is wrong."""
        if not self.token.current() or not all(u.scheme in ("http", "https") and u.hostname for u in self.urls):
            raise Refused(f"set ROTA_URL to http://NODE:8471, and ROTA_TOKEN: rota token create --role worker --app {self._app}")

    @property
    def preferred(self) -> int:
        """The node to try first."""
        return self._order()[0]

    def _order(self) -> list[int]:
        """The nodes that have not failed lately, and then the others, beginning with the oldest failure."""
        nodes = [(self._offset + step) % len(self.urls) for step in range(len(self.urls))]
        forgotten = clock() - AVOID_SECONDS
        return sorted(nodes, key=lambda node: max(_failed_at.get(self.urls[node], forgotten), forgotten))

    def record_failure(self, node: int) -> None:
        _failed_at[self.urls[node]] = clock()

    def ask(self, node: int, path: str, body: str | None, headers: dict[str, str], timeout: float = 10) -> Object:
        """Sends one request on a new connection; without a body it is a GET."""
        try:
            with contextlib.closing(Channel(self, timeout)) as channel:
                answer = channel.post(node, path, body, headers)
        except REQUEST_ERRORS as error:
            if not is_final(error):
                self.record_failure(node)
            raise
        _failed_at.pop(self.urls[node], None)
        return answer

    def poll(self, look: Callable[[int, float], _Answer | str], seconds: float, subject: str) -> Iterator[_Answer | float]:
        """Calls `look(node, timeout)` at each step, and yields its answer or the seconds until the next step.

        `look` returns a text to say that there is no answer yet. Raises TimeoutError after `seconds`.
        """
        deadline = clock() + seconds
        pause = 0.05
        while True:
            node = self.preferred
            try:
                if not isinstance(status := look(node, min(10, max(1, deadline - clock()))), str):
                    yield status
                    return
            except REQUEST_ERRORS as error:
                if is_final(error):
                    raise
                status = f"{self.urls[node].netloc}: {error}"
            if (left := deadline - clock()) <= 0:
                raise TimeoutError(f"{subject} has no result after {seconds:g} s; {status}")
            yield min(pause, left)
            pause = min(pause * 2, 1)

    def change(self, path: str, body: str | None, headers: dict[str, str], doubt: str) -> Object:
        """Sends the same bytes under one idempotency key until a node decides. `doubt` says what is unknown if none does."""
        self.check()
        if body is not None:
            headers = headers | {"Idempotency-Key": uuid.uuid4().hex}
        order = self._order()
        refusal: Refused | None = None
        complaint = ""
        may_have_arrived = False
        for attempt in range(len(self.urls) + EXTRA_ATTEMPTS):
            if attempt >= len(self.urls):
                time.sleep(0.1)
            node = order[attempt % len(order)]
            try:
                return self.ask(node, path, body, headers)
            except REQUEST_ERRORS as error:
                if isinstance(error, Refused) and error.status < 500:
                    refusal = error
                    if is_final(error):
                        break
                else:
                    complaint = f"{self.urls[node].netloc}: {error}"
                    may_have_arrived |= not isinstance(error, ConnectionRefusedError)
        if refusal is None or (complaint and not is_final(refusal)):
            raise ConnectionError(f"{doubt}. {complaint}")
        if may_have_arrived and body is not None:
            raise Refused(f"{refusal} (an earlier attempt may have taken effect: {complaint})", refusal.status, refusal.code)
        raise refusal


class Channel:
    """One thread's connection. It is never reused after a failure, since behind a balancer a new one reaches another node."""

    def __init__(self, nodes: Nodes, timeout: float, on_accepted: Callable[[], None] = lambda: None) -> None:
        self._nodes = nodes
        self._timeout = timeout
        self._on_accepted = on_accepted
        self._connection: http.client.HTTPConnection | None = None
        # The connection forgets its socket at the headers of a response with `Connection: close`.
        self._socket: socket.socket | None = None
        self._node = 0
        self._used_at = -math.inf

    def post(self, node: int, path: str, body: str | None, headers: dict[str, str]) -> Object:
        """Returns the node's answer, or raises one of REQUEST_ERRORS. Calls `on_accepted` at the headers of a 200."""
        url = self._nodes.urls[node]
        if not self._connection or self._node != node or self._used_at + 10 < clock():
            self.close()
            self._connection, self._node = _connect(url, self._timeout), node
        headers = headers | {"Authorization": f"Bearer {self._nodes.token.current()}", "Content-Type": "application/json"}
        try:
            target = f"{url.path.rstrip('/')}/v1/{path}"
            self._connection.request("GET" if body is None else "POST", target, None if body is None else body.encode(), headers)
            self._socket = self._connection.sock
            with self._connection.getresponse() as response:
                if response.status == 200:
                    self._on_accepted()
                answer = _read(response)
        except REQUEST_ERRORS:
            self.close()
            raise
        self._used_at = clock()
        return answer

    def close(self) -> None:
        """Closes the connection; the next request opens another."""
        if self._connection:
            self._connection.close()
        self._connection = self._socket = None

    def interrupt(self) -> None:
        """From another thread, makes a request fail that waits for its answer."""
        self._used_at = -math.inf
        if used := self._socket:
            with contextlib.suppress(OSError):  # It is closed already.
                # That of an SSLSocket would take the encryption from under the thread that uses it.
                socket.socket.shutdown(used, socket.SHUT_RDWR)

    def detach(self) -> None:
        """Closes a forked child's copy of the socket. `close` would wait for the reading thread, which the child lacks."""
        for used in self._socket, self._connection.sock if self._connection else None:
            if used and used.fileno() >= 0:
                os.close(used.detach())


def _connect(url: urllib.parse.SplitResult, timeout: float) -> http.client.HTTPConnection:
    if url.scheme == "http":
        return http.client.HTTPConnection(url.netloc, timeout=timeout)
    context = ssl.create_default_context(cafile=os.environ.get("ROTA_AUTHORITY_FILE"))
    return http.client.HTTPSConnection(url.netloc, timeout=timeout, context=context)


def _read(response: http.client.HTTPResponse) -> Object:
    """Raises Refused for a problem, and ValueError for what no node has written, such as the error page of a proxy."""
    with contextlib.suppress(ValueError):
        answer = json.load(response)
        if isinstance(answer, dict) and response.status in (200, 202):
            return answer
        if isinstance(answer, dict) and "detail" in answer:
            raise Refused(f"{answer['detail']} {answer.get('hint', '')}".strip(), response.status, answer.get("code"))
    raise ValueError(f"HTTP {response.status}, but not from a Rota node")
