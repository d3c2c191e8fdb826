"""An application's own database, of each kind that an outbox supports."""

import contextlib
import os
import sqlite3
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import psycopg
import pymysql

from harness.cluster import PROGRAMS, ROOT, Cluster, eventually, free_port, is_listening

KINDS = ["postgresql", "mariadb", "sqlite"]
DATABASE_ERRORS = (psycopg.Error, pymysql.Error)


def connect(url: str) -> Any:
    """A DB-API connection, with autocommit off."""
    parts = urlsplit(url)
    if parts.scheme == "sqlite":
        return sqlite3.connect(parts.path, timeout=60)
    if parts.scheme == "mysql":
        return pymysql.connect(host="127.0.0.1", port=parts.port or 0, user="root", database="shop")
    return psycopg.connect(url)


def execute(connection: Any, statement: str) -> int:
    """Returns the number of rows that the statement has changed."""
    with contextlib.closing(connection.cursor()) as cursor:
        cursor.execute(statement)
        return int(cursor.rowcount)


class ShopDatabase:
    """A database called `shop`, with the tables that `rota outbox schema` prints."""

    def __init__(self, kind: str, folder: Path) -> None:
        self.kind, self.folder = kind, folder
        self.port = free_port() if kind == "mariadb" else 0
        self.server: subprocess.Popen[bytes] | None = None
        self.url = f"mysql://root@127.0.0.1:{self.port}/shop" if kind == "mariadb" else f"sqlite:///{folder}/shop.db"

    def start(self) -> None:
        if self.kind == "postgresql":
            self.url = self.postgres("start", "--while", str(os.getpid())).replace("postgres://", "postgresql://")
        elif self.kind == "mariadb":
            (self.folder / "data/shop").mkdir(parents=True, exist_ok=True)
            settings = [f"--datadir={self.folder}/data", f"--socket={self.folder}/socket", f"--port={self.port}", "--table-open-cache=64"]
            settings += ["--bind-address=127.0.0.1", f"--pid-file={self.folder}/pid"]
            settings += ["--skip-grant-tables", "--user=root", "--innodb-log-file-size=8M", "--default-time-zone=+08:00"]
            self.server = subprocess.Popen(["/usr/sbin/mariadbd", "--no-defaults", *settings, f"--log-error={self.folder}/error.log"])
            eventually(lambda: is_listening(self.port), what="MariaDB listens")

    def kill(self) -> None:
        if self.kind == "postgresql":
            self.postgres("kill")
        elif self.server:
            self.server.kill()
            self.server.wait()

    def postgres(self, verb: str, *words: str) -> str:
        return subprocess.check_output([ROOT / "testnet/postgres", verb, self.folder / "server", *words], text=True).strip()

    def query(self, statement: str) -> list[tuple[Any, ...]]:
        """Commits one statement, and returns its rows."""
        with contextlib.closing(connect(self.url)) as connection:
            cursor = connection.cursor()
            cursor.execute(statement)
            rows = list(cursor.fetchall()) if cursor.description else []
            connection.commit()
            return rows

    def drain(self, cluster: Cluster, job: str = "shop/outbox") -> None:
        """Adds the job that drains the outbox, with default settings."""
        parts = urlsplit(self.url)
        server = f"Server=127.0.0.1;Port={parts.port};Database={parts.path[1:]};Uid={parts.username}"
        drivers = {"postgresql": f"PostgreSQL Unicode;{server}", "mariadb": f"MariaDB Unicode;{server}"}
        task = {"connection": "Driver=" + drivers.get(self.kind, f"SQLite3;Database={parts.path}"), "outbox": "rota_outbox"}
        if not parts.password:
            return cluster.add({job: {"sql": task}})
        cluster.rota("secret", "set", "db", text=parts.password)
        cluster.add({job: {"sql": task | {"password": "{{secret.DB}}"}, "secrets": {"DB": "secret:db"}}})


@contextlib.contextmanager
def shop_database(kind: str) -> Iterator[ShopDatabase]:
    with tempfile.TemporaryDirectory(prefix="rota-shop-") as folder:
        Path(folder).chmod(0o755)
        database = ShopDatabase(kind, Path(folder))
        try:
            database.start()
            if database.server:
                # MariaDB cannot recover from a kill before it has once written its new files.
                # It may miss a signal that comes before it has answered a query.
                database.query("SELECT 1")
                database.server.terminate()
                database.server.wait(120)
                database.start()
            schema = subprocess.check_output([PROGRAMS / "rota", "outbox", "schema", kind], env={}, text=True)
            for statement in schema.split(";")[:-1]:
                database.query(statement)
            yield database
        finally:
            database.kill()
            if kind == "postgresql":
                database.postgres("remove")
