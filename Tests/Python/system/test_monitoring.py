"""Debian's Prometheus and Alertmanager on loopback, with the files of examples/prometheus."""

import contextlib
import json
import re
import subprocess
import time
from collections.abc import Callable, Iterator
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import pytest
import requests

from harness.cluster import ROOT, Cluster, eventually, free_port

EXAMPLES = ROOT / "examples/prometheus"


class Server:
    """Prometheus or Alertmanager, on a port that stays its own."""

    def __init__(self, program: str, *flags: str) -> None:
        self.address = f"127.0.0.1:{free_port()}"
        self.name = program
        self.command = [program, f"--web.listen-address={self.address}", "--log.level=error", *flags]

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        with subprocess.Popen(self.command) as process:
            try:
                eventually(self.is_ready, what=f"{self.name} is ready")
                yield
            finally:
                process.terminate()

    def is_ready(self) -> bool:
        try:
            return requests.get(f"http://{self.address}/-/ready").ok
        except requests.ConnectionError:
            return False

    def get(self, path: str, **query: str) -> Any:
        answer = requests.get(f"http://{self.address}/api/{path}", params=query)
        answer.raise_for_status()
        return answer.json()


def slowly(condition: Callable[[], object], what: str) -> None:
    """Waits for minutes without keeping a core busy."""
    eventually(lambda: condition() or time.sleep(1), 300, what)


def test_the_rules_and_the_example() -> None:
    cases = Path(__file__).with_name("monitoring_rules.yaml")
    rules = EXAMPLES / "rules.yaml"
    for words in ["check", "config", "--syntax-only", EXAMPLES / "prometheus.yaml"], ["check", "rules", rules], ["test", "rules", cases]:
        subprocess.run(["promtool", *words], check=True)
    names = set(re.findall(r"- alert: (\w+)", rules.read_text()))
    assert names == set(re.findall(r"alertname: (\w+)", cases.read_text())), f"each of {len(names)} rules has a case"
    [shown] = re.findall(r"```yaml fragment\n(.*?)```", (ROOT / "docs/operate/monitoring.md").read_text(), re.S)
    assert shown in (EXAMPLES / "prometheus.yaml").read_text(), "the manual shows the example"


def test_alertmanager(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ROTA_TEST_TIMINGS", "alert-refresh=5s")
    with Cluster() as cluster:
        settings = cluster.folder / "alertmanager.yaml"
        settings.write_text("{route: {receiver: nobody}, receivers: [{name: nobody}]}")
        flags = f"--config.file={settings}", f"--storage.path={cluster.folder}/alerts", "--cluster.listen-address="
        server = Server("prometheus-alertmanager", *flags)

        def firing() -> list[tuple[str, str]]:
            return [(alert["labels"]["alertname"], alert["labels"].get("job")) for alert in server.get("v2/alerts")]

        failure = [("rota-failed", "load")]
        with server.running():
            cluster.rota("channel", "add", "ops", "--type", "alertmanager", "--url", f"http://{server.address}", "--yes")
            cluster.add({"load": {"shell": "exit 3"}})
            cluster.rota("job", "run", "load")
            slowly(lambda: firing() == failure, "a failure fires in Alertmanager")
        # So that no repetition comes before the first look.
        cluster.testnet("pause", "n1")
        with server.running():
            assert not firing(), "Alertmanager has forgotten it in its restart"
            cluster.testnet("resume", "n1")
            slowly(lambda: firing() == failure, "it fires again")
            for member in "m1", "n1":
                cluster.testnet("kill", member)
            assert firing() == failure, "it still fires when Rota has just gone"
            (alert,) = server.get("v2/alerts")
            left = datetime.fromisoformat(alert["endsAt"]) - datetime.now(timezone.utc)
            assert left <= timedelta(minutes=5), "and Alertmanager will let it lapse"


@pytest.mark.slow
def test_prometheus() -> None:
    with Cluster("postgres") as cluster:
        token = cluster.folder / "rota.token"
        token.write_text(cluster.rota("token", "create", "prometheus", "--cluster", "--role", "reader"))
        targets = [cluster.url_of(member).removeprefix("http://") for member in ("m1", "n1")]
        # A testnet speaks no HTTPS.
        text = re.sub(r" *(scheme|tls_config):.*\n", "", (EXAMPLES / "prometheus.yaml").read_text())
        text = re.sub(r"targets: .*", f"targets: {json.dumps(targets)}", text).replace("/etc/prometheus", str(cluster.folder))
        (cluster.folder / "prometheus.yaml").write_text(text)
        (cluster.folder / "rules.yaml").symlink_to(EXAMPLES / "rules.yaml")
        flags = f"--config.file={cluster.folder}/prometheus.yaml", f"--storage.tsdb.path={cluster.folder}/samples"
        server = Server("prometheus", *flags)

        def values(query: str) -> list[str]:
            return [sample["value"][1] for sample in server.get("v1/query", query=query)["data"]["result"]]

        def alerts() -> list[tuple[str, str]]:
            return [(alert["labels"]["alertname"], alert["state"]) for alert in server.get("v1/alerts")["data"]["alerts"]]

        with server.running():
            slowly(lambda: values("rota_store_up") == ["1", "1"] and not alerts(), "both members are scraped, and no rule is pending")
            assert values("sum(max by (tenant, kind) (rota_troubles))") == ["0"], "the sum of troubles is 0"
            cluster.testnet("kill", "store")
            slowly(lambda: alerts() == [("RotaStoreAway", "firing")] * 2, "the store's rule fires for both, and no other")
            cluster.testnet("start", "store")
            slowly(lambda: not alerts(), "no rule is pending with the store back")
