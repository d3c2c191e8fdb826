"""A server that hangs up without answering receives the request at most once more, however many connections a burst has left open."""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Barrier, Thread

from cluster import Cluster, eventually
from shop import counts

CONNECTIONS = 5


def test_a_dropped_call_is_sent_only_once_more() -> None:
    all_connected = Barrier(CONNECTIONS)
    dropped_on_known_connection: list[bool] = []

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        has_answered = False

        def do_POST(self) -> None:
            if self.headers["Rota-Timer"] == "dropped":
                dropped_on_known_connection.append(self.has_answered)
                self.close_connection = True
                return
            all_connected.wait()
            self.has_answered = True
            self.send_response(204)
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server, Cluster() as cluster:
        Thread(target=server.serve_forever, daemon=True).start()
        cluster.add({"call": {"timers": {}, "http": {"method": "POST", "url": f"http://127.0.0.1:{server.server_port}/"}}})
        cluster.ask("POST", "jobs/call/timers:batch", {"items": [{"key": str(number), "in": "0s"} for number in range(CONNECTIONS)]})
        eventually(lambda: counts(cluster, "call")["done"] == CONNECTIONS, what="the burst has left its connections open")
        cluster.ask("POST", "jobs/call/timers:batch", {"items": [{"key": "dropped", "in": "0s"}]})
        eventually(lambda: counts(cluster, "call")["failed"] == 1, what="the dropped call has failed")
        server.shutdown()
    assert dropped_on_known_connection == [True, False]
