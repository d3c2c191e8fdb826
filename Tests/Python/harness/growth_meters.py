"""Counts what the master (m1), the node (n1) and the log store's clients (logs) have read from each kind of store."""

import contextlib
import re
import socket
import socketserver
import sqlite3
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

from harness.cluster import Cluster

# Returns a running count for the named readers together.
Meter = Callable[[list[str]], int]
MEMBERS = ["m1", "n1"]


def store_url(cluster: Cluster) -> str:
    return (cluster.folder / "store.url").read_text().strip()


def psql(cluster: Cluster, script: str) -> str:
    command = ["psql", "-qAtX", "-vON_ERROR_STOP=1", store_url(cluster)]
    return subprocess.check_output(command, input=f"SET search_path = rota, rota_logs, public; {script}", text=True).strip()


def url_file(cluster: Cluster, reader: str, url: str) -> str:
    path = cluster.folder / f"{reader}.url"
    path.touch(0o600)
    path.write_text(url)
    return str(path)


def redirect(cluster: Cluster, member: str, url: str) -> None:
    command = cluster.folder / member / "command"
    command.write_text(command.read_text().replace(str(cluster.folder / "store.url"), url_file(cluster, member, url)))


@contextlib.contextmanager
def sqlite_pages(cluster: Cluster) -> Iterator[Meter]:
    """All that a process reads from files, in pages of 4 KiB."""

    def read(readers: list[str]) -> int:
        # A commit by another process empties the members' page caches, which would hide a scan of a small store.
        with contextlib.closing(sqlite3.connect(cluster.folder / "store.db", timeout=60)) as store:
            store.execute(f"PRAGMA user_version = {store.execute('PRAGMA user_version').fetchone()[0]}")
        pids = [cluster.pid_of("n1/runner" if reader == "logs" else reader) for reader in readers]
        return sum(int(Path(f"/proc/{pid}/io").read_text().split()[1]) for pid in pids) // 4096

    yield read


@contextlib.contextmanager
def postgres_blocks(cluster: Cluster) -> Iterator[Meter]:
    """Shared blocks by pg_stat_statements; each reader has a role of its own."""
    url = store_url(cluster)
    (password,) = re.findall(r":(\w+)@", url)
    roles = "".join(f"CREATE USER {reader} SUPERUSER PASSWORD '{password}';" for reader in [*MEMBERS, "logs"])
    psql(cluster, roles + "ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements; CHECKPOINT")
    cluster.testnet("kill", "store")
    cluster.testnet("start", "store")
    psql(cluster, "CREATE EXTENSION pg_stat_statements SCHEMA public")
    for member in MEMBERS:
        redirect(cluster, member, url.replace("//rota:", f"//{member}:"))
    cluster.add_flags("n1", "--log-store-file", url_file(cluster, "logs", url.replace("//rota:", "//logs:")))
    blocks = "SELECT coalesce(sum(shared_blks_hit + shared_blks_read), 0) FROM pg_stat_statements(false)"
    with subprocess.Popen(["psql", "-qAtX", "-vON_ERROR_STOP=1", url], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as session:

        def read(readers: list[str]) -> int:
            assert session.stdout
            print(f"{blocks} WHERE userid::regrole::text = ANY(ARRAY{readers});", file=session.stdin, flush=True)
            return int(session.stdout.readline())

        yield read


class KeyCounter(socketserver.ThreadingTCPServer):
    """A relay to etcd that counts the keys in its answers, and one more for each answer, so that an empty read counts too."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, target: int) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.target, self.count, self.lock = target, 0, threading.Lock()

    def finish_request(self, request, client_address) -> None:
        with socket.create_connection(("127.0.0.1", self.target)) as server:
            threading.Thread(target=self.carry, args=(request, server, []), daemon=True).start()
            self.carry(server, request, [b'"key":', b'"header":'])

    def carry(self, source: socket.socket, sink: socket.socket, marks: list[bytes]) -> None:
        tail = b""
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while piece := source.recv(1 << 16):
                with self.lock:
                    self.count += sum((tail + piece).count(mark) - tail.count(mark) for mark in marks)
                tail = (tail + piece)[-16:]
                sink.sendall(piece)
            sink.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def etcd_keys(cluster: Cluster) -> Iterator[Meter]:
    """Logs are not in etcd, and so are not counted."""
    url = store_url(cluster)
    (port,) = re.findall(r"127\.0\.0\.1:(\d+)", url)
    with contextlib.ExitStack() as stack:
        relays = {member: stack.enter_context(KeyCounter(int(port))) for member in MEMBERS}
        for member, relay in relays.items():
            threading.Thread(target=relay.serve_forever, args=(0.05,), daemon=True).start()
            stack.callback(relay.shutdown)
            redirect(cluster, member, url.replace(f"127.0.0.1:{port}", f"127.0.0.1:{relay.server_address[1]}"))
        yield lambda readers: sum(relays[reader].count for reader in readers if reader in relays)
