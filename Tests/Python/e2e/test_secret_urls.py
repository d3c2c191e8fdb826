"""The URL of an HTTP task may be or contain a secret, which only its server gets to see."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

from harness.cluster import Cluster, eventually, free_port

KEY = "k3y/with+signs"


def test_a_secret_in_a_url_is_sent_and_never_shown() -> None:
    paths: list[str] = []

    class Echo(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            paths.append(self.path)
            self.send_response_only(404)
            self.end_headers()
            self.wfile.write(f"no page {self.path.partition('?')[0]} in {self.path}".encode())

    with ThreadingHTTPServer(("127.0.0.1", 0), Echo) as server, Cluster() as cluster:
        Thread(target=server.serve_forever, daemon=True).start()
        origin, closed = f"http://127.0.0.1:{server.server_port}", f"http://127.0.0.1:{free_port()}"
        # For each job: its URL, its secret, and the path that the server must get.
        jobs = {
            "query": (origin + "/ping?key={{secret.S}}", KEY, "/ping?key=k3y%2Fwith%2Bsigns"),
            "path": (origin + "/{{secret.S}}/go", KEY, "/k3y%2Fwith%2Bsigns/go"),
            "whole": ("{{secret.S}}", f"{origin}/hook/k3y?a=b", "/hook/k3y?a=b"),
            "start": ("{{ secret.S }}/{{job}}", f"{origin}/k3y", "/k3y/start"),
            "refused": ("{{secret.S}}", f"{closed}/k3y?a=b", None),
            "refused-path": (closed + "/{{secret.S}}", KEY, None),
            "no-url": ("{{secret.S}}", "ftp://k3y", None),
        }
        for name, (url, secret, _) in jobs.items():
            cluster.rota("secret", "set", name, text=secret)
            cluster.add({name: {"http": {"url": url}, "secrets": {"S": f"secret:{name}"}}})
            cluster.ask("POST", f"jobs/{name}/runs")
        eventually(lambda: len(list(cluster.all("runs", state="failed"))) == len(jobs))
        server.shutdown()
        assert sorted(paths) == sorted(path for *_, path in jobs.values() if path)
        runs = {run["job"]: run for run in cluster.all("runs")}
        shown = json.dumps(runs) + "".join(cluster.rota("run", "logs", name) for name in jobs) + (cluster.folder / "n1/log").read_text()
        assert "k3y" not in shown and "no page" in shown
        assert "{{secret.S}}: cannot connect" in runs["refused"]["reason"] and "is not a URL" in runs["no-url"]["reason"]

        for wrong in {"url": "{{secret.S}}.example.org"}, {"url": "{{job}}"}, {"url": origin, "fallbacks": ["{{secret.S}}"]}:
            manifest = json.dumps({"name": "wrong", "spec": {"http": wrong, "secrets": {"S": "secret:whole"}}})
            cluster.rota("apply", "-f", "-", "--yes", text=manifest, codes=(1,))
        cluster.rota("job", "add", "undeclared", "--http", "{{secret.S}}", codes=(1,))
        assert "secrets" in cluster.notes
