"""Runs as spans, read by OpenTelemetry's own types; and a service with several addresses."""

import base64
import json
import os
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest
from google.protobuf.json_format import ParseDict
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span, Status

from harness.cluster import PROGRAMS, ROOT, Cluster, eventually, free_port
from harness.manual import FENCE
from harness.watched import scrape

sys.path.insert(0, str(ROOT / "clients/python"))
from rota_worker import Worker  # noqa: E402

NODES = ["n1", "n2"]
pytestmark = pytest.mark.xdist_group("traces")


def with_binary_ids(members: dict[str, Any]) -> dict[str, Any]:
    """OTLP writes ids in hexadecimal, where Protobuf's JSON has Base64."""
    ids = members.keys() & {"traceId", "spanId", "parentSpanId"}
    return members | {name: base64.b64encode(bytes.fromhex(members[name])).decode() for name in ids}


class Server(ThreadingHTTPServer):
    """A collector, and a service for HTTP tasks."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Connection)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.spans: list[Span] = []
        self.calls: list[tuple[str, str]] = []
        # While this is clear, the collector hangs; what came meanwhile gets no answer.
        self.is_up = threading.Event()
        self.is_up.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def named(self, name: str, count: int = 1) -> list[Span]:
        eventually(lambda: sum(span.name == name for span in self.spans) >= count, what=f"{count} spans of {name}")
        return sorted((span for span in self.spans if span.name == name), key=lambda span: span.start_time_unix_nano)


class Connection(BaseHTTPRequestHandler):
    server: Server

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path != "/v1/traces":
            self.server.calls.append((self.path, self.headers["traceparent"]))
        elif not self.server.is_up.is_set():
            self.server.is_up.wait()
            return
        else:
            self.server.spans += [span for part in self.read(body).resource_spans for scope in part.scope_spans for span in scope.spans]
        if self.path != "/crash":
            self.send_response(200)
            self.end_headers()

    def read(self, body: bytes) -> ExportTraceServiceRequest:
        if self.headers["Content-Type"] == "application/x-protobuf":
            return ExportTraceServiceRequest.FromString(body)
        assert self.headers["X-Api-Key"] == "abc"
        return ParseDict(json.loads(body, object_hook=with_binary_ids), ExportTraceServiceRequest())

    def log_message(self, format: str, *args: Any) -> None:
        pass


@pytest.fixture(scope="module")
def server() -> Server:
    return Server()


@pytest.fixture(scope="module")
def cluster(server: Server) -> Iterator[Cluster]:
    with Cluster(nodes=len(NODES)) as cluster:
        (cluster.folder / "headers").write_text("X-Api-Key: abc\n")
        for node in NODES:
            cluster.restart(node, "--otlp-endpoint", server.url, "--otlp-headers-file", cluster.folder / "headers")
        yield cluster


def facts(span: Span) -> dict[str, Any]:
    return {pair.key: getattr(pair.value, pair.value.WhichOneof("value")) for pair in span.attributes}


def traceparent(span: Span) -> str:
    return f"00-{span.trace_id.hex()}-{span.span_id.hex()}-01"


def counted(cluster: Cluster, sample: str) -> float:
    return sum(scrape(cluster, node)[sample] for node in NODES)


def test_a_chain_with_a_retry_and_a_timer(cluster: Cluster, server: Server) -> None:
    page = "".join((ROOT / "docs" / name).read_text() for name in ("operate/traces.md", "reference/details/monitoring.md"))
    script = dict(FENCE.findall(page))["python"]
    worker = Worker("shop")
    worker.on("publish")(lambda run: run.set("told", run.traceparent))
    threading.Thread(target=worker.run, args=[cluster.url_of("n2"), cluster.worker_token("shop")], daemon=True).start()
    access = f"ROTA_URL={cluster.url} ROTA_TOKEN=$(cat {cluster.folder}/token) XDG_STATE_HOME={cluster.folder}"
    second_time = {"shell": 'test "$ROTA_ATTEMPT" = 2', "retries": {"limit": 1, "backoff": "10ms"}}
    cluster.add({
        "extract": {"shell": {"argv": [sys.executable, "-c", script], "environment": {"OTEL_EXPORTER_OTLP_ENDPOINT": server.url}}},
        "load": second_time | {"after": "extract"},
        "index": {"after": "load", "http": {"url": f"{server.url}/index", "method": "POST"}},
        "publish": {"after": "load", "worker": {"app": "shop", "handler": "publish"}},
        "plan": {"after": "publish", "shell": f"{access} {PROGRAMS}/rota timer set remind 7 --in 1ms"},
        "remind": second_time | {"timers": {}},
    })
    cluster.rota("job", "run", "extract", "--wait")
    extract, query, index, publish, plan = (server.named(name)[0] for name in ("extract", "query", "index", "publish", "plan"))
    failed, load = server.named("load", 2)
    timer, repeated = server.named("remind", 2)
    worker.stop()
    runs = [extract, failed, load, index, publish, plan, timer, repeated]
    parents = [Span(), extract, failed, load, load, publish, Span(), timer]
    assert [run.parent_span_id for run in runs] == [run.span_id for run in parents], "each run hangs below the one that has started it"
    assert [run.trace_id for run in runs] == [extract.trace_id] * 6 + [timer.trace_id] * 2, "the chain is one trace, and the timer another"
    links = [(link.trace_id, link.span_id) for link in timer.links]
    assert links == [(plan.trace_id, plan.span_id)] and timer.trace_id != plan.trace_id, "the timer links to the run that has set it"
    assert (query.trace_id, query.parent_span_id) == (extract.trace_id, extract.span_id), "the SDK's span hangs below its run"
    assert extract.start_time_unix_nano < query.start_time_unix_nano < extract.end_time_unix_nano, "it lies within that"
    assert [run for run in runs if run.status.code == Status.STATUS_CODE_ERROR] == [failed, timer], "only failures are errors"
    shown = [cluster.ask("GET", f"runs/{facts(run)['rota.run']}") for run in runs]
    assert [run["trace_id"] for run in shown] == [run.trace_id.hex() for run in runs], "each run shows its trace"
    assert load.trace_id.hex() in cluster.rota("run", "show", facts(load)["rota.run"]), "so does the command"
    assert ("/index", traceparent(index)) in server.calls, "the service was told its run's span"
    assert shown[4]["results"] == {"told": traceparent(publish)}, "so was the handler"
    assert all(f"`{name}`" in page for name in facts(timer)) and facts(load)["rota.attempt"] == 2, "the manual has every attribute"


def test_an_approval(cluster: Cluster, server: Server) -> None:
    cluster.add({"sign": {"approval": {}}, "ship": {"shell": "true", "after": "sign"}})
    cluster.rota("run", "approve", cluster.ask("POST", "jobs/sign/runs", wait="60s")["run"])
    (sign,), (ship,) = server.named("sign"), server.named("ship")
    assert (facts(sign)["rota.state"], sign.span_id) == ("succeeded", ship.parent_span_id), "an approval has its span"
    eventually(lambda: counted(cluster, "rota_spans_waiting") == 0)


def test_a_collector_that_hangs(cluster: Cluster, server: Server) -> None:
    server.is_up.clear()
    cluster.add({"first": {"shell": "true", "shards": 20}, "second": {"shell": "true", "after": "first"}})
    cluster.rota("job", "run", "first")
    eventually(lambda: list(cluster.all("runs", job="second", state="succeeded")))
    assert eventually(lambda: counted(cluster, "rota_spans_waiting") == 21), "a chain runs while its spans wait"
    assert eventually(lambda: "spans could not be exported" in cluster.rota("doctor", codes=range(9))), "the doctor says so"
    server.is_up.set()
    eventually(lambda: counted(cluster, "rota_spans_waiting") == 0)
    parts = [span.span_id for span in server.named("first")]
    assert len(parts) == len(set(parts)) == 20 and server.named("second")[0].parent_span_id in parts, "then each arrives once"


def test_a_service_with_several_addresses(cluster: Cluster, server: Server) -> None:
    away = f"http://127.0.0.1:{free_port()}"
    spare = Server()
    for name, state in ("close", "succeeded"), ("crash", "failed"):
        cluster.add({name: {"http": {"url": f"{away}/{name}", "method": "POST", "fallbacks": [server.url, spare.url]}}})
        cluster.rota("job", "run", name)
        (span,) = server.named(name)
        calls = [call for call in server.calls + spare.calls if call[0] == f"/{name}"]
        assert calls == [(f"/{name}", traceparent(span))] and facts(span)["rota.state"] == state, f"{name}: one server gets the request"
    log = eventually(lambda: cluster.rota("run", "logs", "close") + cluster.notes)
    assert away in log and f"trying {server.url}" in log, "the log names the address that was passed over"


def test_a_run_whose_node_dies(cluster: Cluster, server: Server) -> None:
    cluster.add({"long": {"shell": 'test "$ROTA_ATTEMPT" = 2 || sleep 20', "node_loss": "retry(1)"}})
    node = cluster.ask("GET", f"runs/{cluster.ask('POST', 'jobs/long/runs', wait='60s')['run']}")["node"]
    runner = int((cluster.folder / node / "runner/pid").read_text())
    cluster.testnet("kill", node)
    os.kill(runner, 9)
    lost, second = server.named("long", 2)
    assert (facts(lost)["rota.state"], second.parent_span_id) == ("lost", lost.span_id), "a lost run has its span, and the next below it"
    cluster.testnet("start", node)
