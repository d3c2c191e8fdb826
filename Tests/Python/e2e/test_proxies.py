"""Rota behind real proxies: tinyproxy and Squid for what it sends, and nginx for what it receives. All servers are on loopback."""

import contextlib
import os
import re
import shutil
import ssl
import subprocess
import textwrap
import threading
from collections.abc import Iterator
from http.server import ThreadingHTTPServer
from pathlib import Path

import pytest
import requests

from harness.cluster import PROGRAMS, ROOT, Cluster, eventually, free_port, is_listening
from harness.guide_reader import ExampleHandler, Request

# The address from which tinyproxy connects, by which a target recognises it.
PROXY_SOURCE = "127.0.0.9"


class Target(ThreadingHTTPServer):
    """Records requests and their senders, and redirects `/to?URL`."""

    def __init__(self, host: str, tls: ssl.SSLContext | None = None) -> None:
        self.requests: list[Request] = []
        self.answers: dict[str, str] = {}
        self.peers: dict[str, str] = {}
        peers = self.peers

        class Handler(ExampleHandler):
            def send_response(self, code: int, message: str | None = None) -> None:
                peers[self.path] = self.client_address[0]
                path, _, location = self.path.partition("?")
                super().send_response({"/to": 302, "/async": 202, "/v1/jobs": 413}.get(path, code))
                self.send_header("Cache-Control", "public, max-age=3600")
                if location:
                    self.send_header("Location", location)

        super().__init__((host, 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"http://{host}:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()


@contextlib.contextmanager
def serving(port: int, *command: str | Path) -> Iterator[None]:
    with subprocess.Popen(command) as process:
        try:
            eventually(lambda: process.poll() is not None or is_listening(port))
            assert process.poll() is None
            yield
        finally:
            process.terminate()


def tinyproxy(folder: Path, port: int) -> contextlib.AbstractContextManager[None]:
    settings = folder / "tinyproxy.conf"
    settings.write_text(f'Port {port}\nListen 127.0.0.1\nBind {PROXY_SOURCE}\nBasicAuth rota sesame\nLogFile "{folder}/proxy.log"\n')
    return serving(port, "tinyproxy", "-d", "-c", settings)


def squid(folder: Path, port: int, tls_port: int) -> contextlib.AbstractContextManager[None]:
    """Debian's Squid with its packaged rules, in which `tls_port` stands for 443, and targets on loopback are allowed."""
    packaged = Path("/etc/squid/squid.conf").read_text().splitlines()
    rules = [line for line in packaged if line.startswith(("acl ", "http_access ", "refresh_pattern ")) and "to_localhost" not in line]
    assert "http_access deny CONNECT !SSL_ports" in rules
    own = f"""
        http_port 127.0.0.1:{port}
        acl SSL_ports port {tls_port}
        tcp_outgoing_address {PROXY_SOURCE}
        visible_hostname squid.test
        dns_nameservers 127.0.0.1
        pid_filename none
        access_log none
        cache_log /dev/null
        netdb_filename none
        pinger_enable off
        shutdown_lifetime 0 seconds
    """
    (folder / "squid.conf").write_text(textwrap.dedent(own) + "\n".join(rules) + "\n")
    return serving(port, "/usr/sbin/squid", "-N", "-n", f"rota{port}", "-f", folder / "squid.conf")


def restart_with_runner(cluster: Cluster, *flags: str | Path) -> None:
    cluster.testnet("down")
    cluster.add_flags("n1", *flags)
    cluster.testnet("up", "--no-examples", *cluster.shape)


def outcome(cluster: Cluster, job: str) -> str:
    return str(eventually(lambda: [run for run in cluster.all("runs", job=job) if run["state"] in ("succeeded", "failed")]))


def fetch(cluster: Cluster, job: str, url: str, **more: object) -> str:
    cluster.add({job: {"http": {"url": url, **more}}})
    cluster.ask("POST", f"jobs/{job}/runs")
    return outcome(cluster, job)


def test_the_configured_proxy_reaches_only_allowed_targets(tmp_path: Path) -> None:
    allowed, denied, excepted = (Target(f"127.0.0.{last}") for last in (2, 3, 4))
    port, file = free_port(), tmp_path / "proxy.url"
    named = f"the proxy http://127.0.0.1:{port}"
    file.write_text(f"http://rota:oldsesame@127.0.0.1:{port}\n")
    with Cluster() as cluster:
        with tinyproxy(tmp_path, port):
            # The rule also denies the proxy's own address.
            rule = ["--task-addresses", "deny all, allow 127.0.0.2 127.0.0.4"]
            restart_with_runner(cluster, *rule, "--proxy-file", file, "--no-proxy", "127.0.0.4/32", "--otlp-endpoint", allowed.url)
            assert "'failed'" in fetch(cluster, "password", allowed.url)
            eventually(lambda: named in cluster.rota("run", "logs", "password") + cluster.notes)
            file.write_text(f"http://rota:sesame@127.0.0.1:{port}\n")
            assert "succeeded" in fetch(cluster, "allowed", f"{allowed.url}/to?{excepted.url}/direct")
            assert excepted.peers["/direct"] != PROXY_SOURCE
            assert "may not reach 127.0.0.3" in fetch(cluster, "denied", denied.url)
            assert "may not reach 127.0.0.3" in fetch(cluster, "redirected", f"{allowed.url}/to?{denied.url}")
            cluster.rota("channel", "add", "ops", "--type", "webhook", "--url", f"{allowed.url}/alert", "--yes")
            cluster.rota("channel", "test", "ops")
            eventually(lambda: {"/alert", "/v1/traces"} <= set(allowed.peers))
            assert set(allowed.peers.values()) == {PROXY_SOURCE} and not denied.requests
            assert f"it reaches {named}" in str(cluster.ask("GET", "cluster/checks"))
        failure, checks = fetch(cluster, "down", allowed.url), str(cluster.ask("GET", "cluster/checks"))
        assert f"cannot connect through {named}" in failure and f"{named} does not respond" in checks
        assert "sesame" not in failure + checks + (cluster.folder / "n1/log").read_text()


def test_a_proxy_from_the_environment_gets_the_checked_address(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    allowed, denied, port = Target("127.0.0.1"), Target("127.0.0.3"), free_port()
    with tinyproxy(tmp_path, port), Cluster() as cluster:
        cluster.session.trust_env = False
        monkeypatch.setenv("http_proxy", f"http://rota:sesame@127.0.0.1:{port}")
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        restart_with_runner(cluster, "--task-addresses", "deny 127.0.0.3")
        assert "may not reach 127.0.0.3" in fetch(cluster, "denied", denied.url)
        assert "succeeded" in fetch(cluster, "named", f"http://localhost:{allowed.server_port}/")
        assert allowed.requests[0].headers["Host"] == f"localhost:{allowed.server_port}"
        cluster.rota("job", "list", "--url", cluster.url.replace("127.0.0.1", "localhost"))
        log = (tmp_path / "proxy.log").read_text()
        assert f"CONNECT 127.0.0.1:{allowed.server_port}" in log and "/v1/jobs" not in log


def test_squid_with_its_packaged_rules_passes_tasks_and_alerts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    request = "req -x509 -newkey ed25519 -nodes -subj /CN=shop -addext subjectAltName=DNS:shop.localhost -keyout shop.key -out shop.pem"
    subprocess.run(["openssl", *request.split()], cwd=tmp_path, check=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "shop.pem", tmp_path / "shop.key")
    plain, secure, port = Target("127.0.0.1"), Target("127.0.0.1", tls), free_port()
    # curl resolves this name to loopback by itself, and Squid cannot resolve it at all.
    url = f"http://shop.localhost:{plain.server_port}"
    with squid(tmp_path, port, secure.server_port), Cluster() as cluster:
        cluster.session.trust_env = False
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{port}")
        monkeypatch.setenv("https_proxy", f"http://127.0.0.1:{port}")
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        cluster.add_flags("m1", "--alert-addresses", "deny proxy-dns")
        restart_with_runner(cluster, "--task-addresses", "deny proxy-dns")
        for job in "first", "second":
            assert "succeeded" in fetch(cluster, job, f"{url}/page")
        assert len(plain.requests) == 2, "no answer comes from Squid's cache"
        eventually(lambda: "in the Host header" in cluster.rota("run", "logs", "first") + cluster.notes)
        trust = {"authorities": str(shutil.copy(tmp_path / "shop.pem", cluster.folder))}
        assert "succeeded" in fetch(cluster, "secure", f"https://shop.localhost:{secure.server_port}/secret", tls=trust)
        cluster.rota("channel", "add", "ops", "--type", "webhook", "--url", f"{url}/alert", "--yes")
        cluster.rota("channel", "test", "ops")
        assert plain.peers | secure.peers == dict.fromkeys(["/page", "/alert", "/secret"], PROXY_SOURCE)

        assert "allow proxy-dns" in fetch(cluster, "named", f"{url}/named", headers={"Host": "shop.example"})
        assert "/named" not in plain.peers, "Squid would have replaced the job's Host header"

        cluster.add({f"inside-{number}": {"http": {"url": f"http://host{number}.localhost/"}} for number in range(20)})
        assert "allow proxy-dns" not in str(cluster.ask("GET", "cluster/checks"))
        # A label of this length is refused without asking any server.
        unknown = "x" * 64 + ".invalid"
        cluster.add({"outside": {"http": {"url": f"http://{unknown}/"}}})
        assert "allow proxy-dns" in eventually(lambda: unknown in (checks := str(cluster.ask("GET", "cluster/checks"))) and checks)


def test_a_node_behind_a_mapped_port_is_called_there() -> None:
    target, port = Target("127.0.0.2"), free_port()
    with Cluster() as cluster, serving(port, ROOT / "testnet/relay", str(port), cluster.url_of("n1").rpartition(":")[2], "0"):
        cluster.restart("n1", "--advertise-http", port, "--callback-url", f"http://localhost:{port}/")
        eventually(lambda: f"127.0.0.1:{port}" in cluster.rota("node", "list", "-o", "json"))
        cluster.add({"slow": {"http": {"url": f"{target.url}/async", "async": True}, "timeout": "10m"}})
        cluster.ask("POST", "jobs/slow/runs")
        callback = eventually(lambda: target.requests)[0].headers["Rota-Callback"]
        assert callback.startswith(f"http://localhost:{port}/v1/runs/")
        assert requests.post(callback, json={"state": "succeeded"}).ok
        assert "succeeded" in outcome(cluster, "slow")


def nginx(folder: Path, port: int, master: str) -> contextlib.AbstractContextManager[None]:
    """The manual's configuration, with its files in `folder`."""
    (block,) = re.findall(r"```nginx\n(.*?)```", (ROOT / "docs/operate/reverse-proxy.md").read_text(), re.S)
    block = block.replace("443", f"127.0.0.1:{port}").replace("master:8470", master).replace("/etc/nginx", str(folder))
    request = "req -x509 -newkey ed25519 -nodes -subj /CN=tools -addext subjectAltName=IP:127.0.0.1 -keyout tools.key -out tools.pem"
    subprocess.run(["openssl", *request.split()], cwd=folder, check=True)
    paths = "".join(f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    settings = folder / "nginx.conf"
    settings.write_text(f"daemon off; master_process off; pid {settings}.pid; events {{}} http {{ access_log off; {paths} {block} }}")
    return serving(port, "/usr/sbin/nginx", "-e", "stderr", "-c", settings)


def test_the_manuals_nginx_serves_a_master_under_a_path(tmp_path: Path) -> None:
    subprocess.run([PROGRAMS / "rota-master", "authority", "generate", tmp_path], check=True)
    port, inner = free_port(), free_port()
    url, trusted = f"https://127.0.0.1:{port}/ops/rota", str(tmp_path / "tools.pem")
    (tmp_path / "cluster.key").write_bytes(subprocess.check_output([PROGRAMS / "rota-master", "key", "generate"]))
    store = f"--store=sqlite://{tmp_path}/store.db"
    create = [str(PROGRAMS / "rota-master"), *"token create --name admin --role admin --tenant *".split(), store]
    token = subprocess.check_output(create, text=True).strip()
    files = {"data": "data", "cluster-key-file": "cluster.key", "tls-authority": "authority.pem", "tls-authority-key": "authority.key"}
    flags = [f"--{name}={tmp_path / file}" for name, file in files.items()] + [store, f"--listen=127.0.0.1:{inner}", "--name=m1"]
    with serving(inner, PROGRAMS / "rota-master", "serve", *flags, "--trusted-proxy=127.0.0.0/24"):
        with nginx(tmp_path, port, f"127.0.0.1:{inner}"), requests.Session() as browser:
            browser.trust_env, browser.verify = False, trusted
            browser.headers.update({"X-Forwarded-For": "192.0.2.7", "Sec-Fetch-Site": "same-origin"})
            admin = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
            eventually(lambda: browser.get(f"{url}/v1/whoami", headers=admin).ok)
            large = '{"items": [{"name": "a/b", "spec": {"shell": "true"}}]}' + " " * (2 << 20)
            assert browser.post(f"{url}/v1/apply", data=large, headers=admin).ok
            assert browser.post(f"{url}/v1/sessions", json={"token": token}).status_code == 201
            assert browser.get(f"{url}/v1/jobs/a%2Fb").ok
            assert "192.0.2.7" in browser.get(f"{url}/v1/audit").text
            assert [(cookie.name, cookie.path) for cookie in browser.cookies] == [("__Secure-rota", "/ops/rota")]
            assert browser.delete(f"{url}/v1/sessions").ok and not browser.cookies


def test_a_proxys_size_limit_is_not_blamed_on_the_master() -> None:
    command = [str(PROGRAMS / "rota"), "job", "list", "--url", Target("127.0.0.1").url]
    done = subprocess.run(command, env=os.environ | {"ROTA_TOKEN": "any"}, text=True, capture_output=True)
    assert "A proxy in front of the master returned HTTP 413" in done.stderr and "client_max_body_size" in done.stderr
