"""An installed cluster with the page's settings, and tinyproxy on loopback."""

import contextlib
import threading
from collections.abc import Iterator

from harness.cluster import ROOT, eventually, free_port, is_listening
from harness.guide_hosts import provide_hosts
from harness.guide_reader import ExampleServer, GuideReader
from harness.manual import FENCE, Page


def is_proxied(reader: GuideReader, job: str, target: ExampleServer) -> bool:
    target.requests.clear()
    reader.expect(f"rota job run {job} --wait")
    return "tinyproxy" in target.requests[0].headers.get("Via", "")


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    provide_hosts(reader)
    # Without the page's settings, both targets are reached directly.
    reader.environment["no_proxy"] += ",127.0.0.2,127.0.0.3"
    port = free_port()
    (reader.home / "tinyproxy.conf").write_text(f"Port {port}\nListen 127.0.0.1\n")
    reader.start("exec tinyproxy -d -c tinyproxy.conf")
    eventually(lambda: is_listening(port), what="tinyproxy listens")
    reader.expect("sudo rota-master init")
    settings = dict(FENCE.findall(Page(ROOT / "docs/operate/outbound-proxy.md").text))["ini"]
    assert "proxy.example.com:3128" in settings
    for role in "master", "node":
        with (reader.home / f"web1/etc/{role}.conf").open("a") as file:
            file.write(settings.replace("proxy.example.com:3128", f"127.0.0.1:{port}").replace("10.0.0.0/8", "127.0.0.3/32"))
    yield
    reader.expect("sudo rota doctor --local", f"OK proxy …127.0.0.1:{port}")
    with ExampleServer("127.0.0.2") as outside, ExampleServer("127.0.0.3") as inside, contextlib.ExitStack() as stack:
        for job, target in ("outside", outside), ("inside", inside):
            threading.Thread(target=target.serve_forever, args=(0.05,), daemon=True).start()
            stack.callback(target.shutdown)
            reader.expect(f"rota job add {job} --http {target.url}")
        eventually(lambda: is_proxied(reader, "outside", outside), what="the runner uses the proxy")
        assert not is_proxied(reader, "inside", inside)
