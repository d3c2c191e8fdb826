"""Provides the rest of the Django project, and checks connections, rollbacks, failed timers, --preload and SIGTERM."""

import contextlib
import os
import re
import signal
import sys
from collections.abc import Iterator

from harness.guide_reader import GuideReader
from harness.guide_web_server import WebServer

PROJECT = {
    "settings": """
SECRET_KEY = "example"
ALLOWED_HOSTS = ["127.0.0.1"]
ROOT_URLCONF = "shop.urls"
INSTALLED_APPS = ["shop"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.db"}}
""",
    "wsgi": """
from django.core.wsgi import get_wsgi_application
application = get_wsgi_application()
from . import jobs
""",
    "migrations/__init__": "",
    "urls": """
from django.urls import path
from .views import place_order
urlpatterns = [path("orders/<int:number>", place_order)]
""",
    "models": """
import os, time
from django.core.exceptions import BadRequest
from django.db import connection, models

# So that the garbage collector does not close them.
used_connections = []

class Order(models.Model):
    number = models.IntegerField(primary_key=True)
    state = models.CharField(max_length=9, default="open")

    def reserve_stock(self):
        if self.number == 4713:
            raise BadRequest("out of stock")

    def cancel(self):
        used_connections.append(connection.connection)
        print(f"cancelling {self.number} in {os.getpid()}.", flush=True)
        while os.path.exists("hold"):
            time.sleep(0.01)
        self.state = "cancelled"
        self.save()
""",
    "too_early": """
from .wsgi import application, jobs
jobs.worker.start()
""",
    "refused_timer": """
from django.db import connection, transaction
from rota_worker import Timers
with transaction.atomic():
    Timers("no-such-job").set_on_commit(1, 600, on_failure=lambda error: print("told of", type(error).__name__))
    Timers("cancel-order").set_on_commit(4714, 600)
    Timers("cancel-order").within(connection).add(key=4715, when=600)
""",
}
SETTINGS = "ROTA_TOKEN=$token ROTA_URL=http://$node"


def check_timers(reader: GuideReader, server: WebServer) -> None:
    reader.expect(f"curl -sS -X POST http://127.0.0.1:{server.port}/orders/4713", "Bad Request (400)")
    reader.expect(f"{SETTINGS} {sys.executable} -m shop.refused_timer", "setting timer 1 of no-such-job has failed", "told of Refused")
    reader.expect("rota timer list cancel-order", "4715")
    keys = reader.expect("rota timer list cancel-order", "4714").split()
    assert "4713" not in keys, "a transaction that was rolled back sets no timer"


def check_stop(reader: GuideReader, server: WebServer, master: int) -> None:
    (reader.home / "hold").touch()
    reader.expect(f"curl -fsS -X POST http://127.0.0.1:{server.port}/orders/4712", "placed")
    reader.expect("rota timer list cancel-order", "4712 …")
    reader.expect("rota timer start cancel-order 4712")
    process = server.wait_for(r"cancelling 4712 in (\d+)\.")[1]
    os.kill(master, signal.SIGTERM)
    server.wait_for(rf"Worker exiting \(pid: {process}\)")
    (reader.home / "hold").unlink()
    reader.expect("rota timer show cancel-order 4712", "state ✓ done")
    server.wait_for("Shutting down: Master")


def provide(reader: GuideReader) -> None:
    (reader.home / "shop/migrations").mkdir(parents=True)
    for name, text in ({"__init__": ""} | PROJECT).items():
        (reader.home / f"shop/{name}.py").write_text(text)
    reader.environment |= {"DJANGO_SETTINGS_MODULE": "shop.settings", "PYTHONPATH": "clients/python", "PYTHONDONTWRITEBYTECODE": "1"}
    reader.replacements |= {"python manage.py": f"{sys.executable} -m django", "/srv/shop": str(reader.home)}
    reader.expect(f"{sys.executable} -m django makemigrations shop --skip-checks")


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    server = WebServer(reader, "gunicorn", "shop.wsgi")
    provide(reader)
    reader.environment["node"] = reader.replacements["127.0.0.1:8482"]
    yield
    master = int(server.wait_for(r"Listening at: \S+ \((\d+)\)")[1])
    process = int(server.wait_for(r"cancelling 4711 in (\d+)\.")[1])
    assert process != master, "jobs do not run in gunicorn's master"
    files = reader.type(f"ls -l /proc/{process}/fd")
    assert "server.log" in files and "shop.db" not in files, "the run's connection is closed"
    run = re.findall(r"^\w{26}\b", reader.expect("rota timer show cancel-order 4711"), re.M)[-1]
    reader.expect(f"rota run logs {run}", "cancelled order 4711")
    check_timers(reader, server)
    check_stop(reader, server, master)
    too_early = f"{SETTINGS} timeout 120 {server.command} shop.too_early --preload --bind 127.0.0.1:{server.port}"
    reader.expect(too_early, "jobs would run in gunicorn's master", may_fail=True)
