"""Statements on the application's own connection, whichever library has opened it."""

from __future__ import annotations

import contextlib
import inspect
import sys
from collections.abc import Sequence
from typing import Any


class Database:
    """Wraps a connection of Django or of a DB-API driver, or a Session or Connection of SQLAlchemy. It never commits."""

    def __init__(self, connection: Any) -> None:
        if hasattr(connection, "run_sync"):
            raise TypeError("this connection is async; write: await session.run_sync(lambda sync: ...), and pass that one")
        if hasattr(connection, "get_bind"):
            connection = connection.connection()
        self._connection = connection
        self._is_sqlalchemy = hasattr(connection, "exec_driver_sql")
        self._is_django = hasattr(connection, "in_atomic_block")
        is_async = inspect.iscoroutinefunction(getattr(connection, "commit", None)) or hasattr(connection, "fetchrow")
        if is_async or not (self._is_sqlalchemy or hasattr(connection, "cursor")):
            expected = "django.db.connection, a Session or Connection of SQLAlchemy, or a blocking DB-API connection"
            raise TypeError(f"a {type(connection).__name__} cannot be used here; pass {expected}")

    def insert(self, table: str, values: dict[str, object]) -> None:
        """Inserts one row; the columns whose value is None get their defaults."""
        given = {name: value for name, value in values.items() if value is not None}
        style = "named" if self._is_sqlalchemy else "format" if self._is_django else self._driver().paramstyle
        marks = {"qmark": "?", "format": "%s", "pyformat": "%s", "named": ":{name}", "numeric": ":{number}"}
        placeholders = ", ".join(marks[style].format(name=name, number=number) for number, name in enumerate(given, 1))
        statement = f"INSERT INTO {table} ({', '.join(given)}) VALUES ({placeholders})"
        if self._is_sqlalchemy:
            self._connection.execute(sys.modules["sqlalchemy"].text(statement), given)
            return
        with contextlib.closing(self._connection.cursor()) as cursor:
            cursor.execute(statement, given if style == "named" else list(given.values()))

    def select(self, table: str, columns: Sequence[str]) -> list[dict[str, Any]]:
        """All rows, in the order of the first column."""
        statement = f"SELECT {', '.join(columns)} FROM {table} ORDER BY 1"
        if self._is_sqlalchemy:
            rows = self._connection.exec_driver_sql(statement).fetchall()
        else:
            is_idle = not self._is_django and _is_in_transaction(self._connection) is False
            with contextlib.closing(self._connection.cursor()) as cursor:
                cursor.execute(statement)
                rows = cursor.fetchall()
            if is_idle:
                # In MariaDB, the transaction that this read has opened would see no later commit.
                self._connection.rollback()
        return [row if isinstance(row, dict) else dict(zip(columns, row)) for row in rows]

    @property
    def commits_each_statement(self) -> bool:
        """Whether a statement would be committed at once, and not with those that follow."""
        if self._is_django:
            return bool(self._connection.get_autocommit())
        driver = self._connection.connection.dbapi_connection if self._is_sqlalchemy else self._connection
        if hasattr(driver, "get_autocommit"):
            is_automatic = driver.get_autocommit()
        else:
            # In SQLite's driver before Python 3.12, only the isolation level says so.
            mode = getattr(driver, "autocommit", None)
            is_automatic = mode if isinstance(mode, bool) else getattr(driver, "isolation_level", "") is None
        return bool(is_automatic) and not _is_in_transaction(driver)

    def _driver(self) -> Any:
        """The module of a DB-API connection, which may be of a subclass or behind a pool's proxy."""
        inner = getattr(self._connection, "dbapi_connection", self._connection)
        for kind in type(inner).__mro__:
            parts = kind.__module__.split(".")
            for length in range(len(parts), 0, -1):
                if hasattr(module := sys.modules.get(".".join(parts[:length])), "paramstyle"):
                    return module
        raise TypeError(f"the driver of a {type(inner).__name__} is unknown; pass the DB-API connection itself")


def _is_in_transaction(driver: Any) -> bool | None:
    """Asks the drivers of PostgreSQL, MySQL and SQLite; None for one that cannot tell."""
    if hasattr(getattr(driver, "info", None), "transaction_status"):
        return bool(driver.info.transaction_status)
    return bool(driver.server_status & 1) if hasattr(driver, "server_status") else getattr(driver, "in_transaction", None)


def is_duplicate(error: Exception) -> bool:
    """Whether a constraint has refused a row; PEP 249 gives that class the same name in every driver."""
    return any(kind.__name__ == "IntegrityError" for kind in type(error).__mro__)
