"""Provides the channel and the orders, and checks who received which mail."""

import contextlib
import sqlite3
from collections.abc import Iterator

from harness.cluster import eventually
from harness.guide_mail import Mailbox
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    mailbox = Mailbox(reader)
    with contextlib.closing(sqlite3.connect(reader.home / "shop.db")) as shop, shop:
        shop.execute("CREATE TABLE orders (email text, item text, price integer)")
        shop.executemany("INSERT INTO orders VALUES (?, 'tea', 4)", [["grace@example.com"]] * 2 + [["alan@example.com"]] * 3)
    reader.replacements["DSN=shop"] = f"Driver=SQLite3;Database={reader.home}/shop.db"
    reader.start_cluster()
    reader.expect(f"rota channel add mail --type mail --url {mailbox.url} --from rota@example.com")
    yield
    assert mailbox.mails_to("team@example.com") and mailbox.mails_to("ada@example.com")
    for customer, count in ("grace", 2), ("alan", 3):
        [mail] = mailbox.mails_to(f"{customer}@example.com")
        assert mail["Subject"] == f"Your {count} orders"
        assert "orders.xlsx" in [part.get_filename() for part in mail.walk()]
    eventually(lambda: mailbox.mails_to("ops@example.com"), what="the job's output is mailed")
