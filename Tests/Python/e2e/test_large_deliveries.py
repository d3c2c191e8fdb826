"""Webhook bodies of the largest size reach each kind of task, and survive a backup."""

import hashlib
import sys
import threading

import requests
from harness.cluster import ROOT, Cluster, eventually
from harness.shop import Shop, counts

sys.path.insert(0, str(ROOT / "clients/python"))
import rota_worker  # noqa: E402

SIZE = 1 << 20
# JSON escapes a control character as six bytes, and a quote as two.
CONTROLS = '"é\\\n\0'.encode().ljust(SIZE, b"\x01")
QUOTES = b'"' * SIZE


def test_largest_bodies() -> None:
    shop = Shop()
    tasks = {
        "shell": ({"shell": f"sha256sum | grep {hashlib.sha256(CONTROLS).hexdigest()}"}, CONTROLS),
        "http": (shop.job, CONTROLS),
        "worker": ({"worker": {"app": "shop", "handler": "take"}}, CONTROLS),
        "wrapped": ({"worker": {"app": "shop", "handler": "take", "payload": {"body": "{{payload}}"}}}, QUOTES),
        "variable": ({"shell": {"command": "true", "environment": {"BODY": "{{payload}}"}}}, QUOTES),
        "header": ({"http": shop.job["http"] | {"headers": {"X-Body": "{{payload}}"}}}, QUOTES),
    }
    failures = {"variable": "more than the kernel allows", "header": "too many to send"}
    with Cluster() as old, Cluster() as new:
        old.rota("secret", "set", "hook", text="a-shared-secret")
        old.add({job: task | {"hook": {"verify": "token", "secret": "hook"}} for job, (task, _) in tasks.items()})
        received: list[object] = []
        worker = rota_worker.Worker("shop")
        worker.on("take")(lambda run: received.append(run.payload))
        threading.Thread(target=worker.run, args=[old.url_of("n1"), old.worker_token("shop")], daemon=True).start()
        for job, (_, body) in tasks.items():
            response = requests.post(f"{old.url}/hooks/default/{job}", body, headers={"Authorization": "Bearer a-shared-secret"})
            assert response.status_code == 202, response.text
            eventually(lambda: counts(old, job).keys() & {"done", "failed"}, 120)
            [timer] = old.ask("GET", f"jobs/{job}/timers")["items"]
            assert timer["state"] == ("failed" if job in failures else "done"), timer["verdict"]
            assert failures.get(job, "") in timer["verdict"]
            assert timer["omitted_payload_bytes"] == SIZE and "payload" not in timer
        worker.stop()
        assert [call[2] == CONTROLS for call in shop.calls] == [True]
        assert [got == sent for got, sent in zip(received, [CONTROLS.decode(), {"body": QUOTES.decode()}], strict=True)] == [True, True]

        old.rota("cluster", "backup", old.folder / "backup")
        new.rota("cluster", "restore", old.folder / "backup")
        assert [counts(new, job) for job in tasks] == [counts(old, job) for job in tasks]
        [timer] = new.ask("GET", "jobs/wrapped/timers")["items"]
        is_intact = new.ask("GET", f"jobs/wrapped/timers/{timer['key']}")["payload_text"] == QUOTES.decode()
        assert is_intact
        assert len(new.rota("timer", "show", "wrapped", timer["key"])) < 5000
