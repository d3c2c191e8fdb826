"""Stand-ins for the services that channels write to. They check signatures, and answer as the real ones do."""

import base64
import collections
import email
import email.policy
import hashlib
import hmac
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace
from urllib.parse import parse_qsl, urlsplit

from aiosmtpd.controller import Controller

from harness.cluster import eventually, free_port

SECRET = "hunter2-secret"


def signature(key, text):
    return base64.b64encode(hmac.digest(key.encode(), text.encode(), "sha256")).decode()


def is_signed_for_aliyun(call):
    words = dict(word.split("=") for word in call.headers["Authorization"].split()[1].split(","))
    headers = "".join(f"{name}:{call.headers[name]}\n" for name in words["SignedHeaders"].split(";"))
    canonical = "\n".join(["POST", call.url.path, call.url.query, headers, words["SignedHeaders"], hashlib.sha256().hexdigest()])
    text = "ACS3-HMAC-SHA256\n" + hashlib.sha256(canonical.encode()).hexdigest()
    return words["Signature"] == hmac.digest(SECRET.encode(), text.encode(), "sha256").hex()


def answer(service, call):
    if service == "dingtalk":
        return 200, {"errcode": 0 if call.query["sign"] == signature(SECRET, f"{call.query['timestamp']}\n{SECRET}") else 310000}
    if service == "feishu":
        return 200, {"code": 0 if call.json["sign"] == signature(f"{call.json['timestamp']}\n{SECRET}", "") else 19021}
    if service == "webhook":
        wanted = signature(SECRET, f"{call.headers['webhook-id']}.{call.headers['webhook-timestamp']}.{call.text}")
        return 200 if call.headers["webhook-signature"] == f"v1,{wanted}" else 401, {}
    if service.startswith("aliyun"):
        return (200, {"Code": "OK", "BizId": "1"}) if is_signed_for_aliyun(call) else (400, {"Code": "SignatureDoesNotMatch"})
    if service.startswith("twilio"):
        return (201, {"sid": "SM1"}) if base64.b64decode(call.headers["Authorization"][6:]).decode().endswith(SECRET) else (401, {})
    if service == "pagerduty":
        return (202, {"dedup_key": call.json["dedup_key"]}) if call.json["routing_key"] == SECRET else (400, {})
    return 200, {"errcode": 0, "ok": True}


class Providers:
    """`url`/SERVICE speaks HTTP and `smtp` mail; `calls[SERVICE]` has what came. `before[SERVICE]` may answer a status of its own."""

    def __init__(self):
        self.calls, self.before = collections.defaultdict(list), {}
        respond = self.respond

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                respond(self)

            do_GET = do_POST

            def log_message(self, *_):
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        mailer = Controller(self, hostname="127.0.0.1", port=free_port(), server_hostname="localhost", ready_timeout=60)
        mailer.start()
        self.url, self.smtp = f"http://127.0.0.1:{server.server_port}", f"smtp://127.0.0.1:{mailer.port}"

    def respond(self, request):
        url, text = urlsplit(request.path), request.rfile.read(int(request.headers["Content-Length"] or 0)).decode()
        call = SimpleNamespace(url=url, query=dict(parse_qsl(url.query)), headers=request.headers, text=text, at=time.time())
        call.form, call.json = dict(parse_qsl(text)), text and "json" in request.headers["Content-Type"] and json.loads(text)
        service = url.path.split("/")[1]
        self.calls[service].append(call)
        status, body = answer(service, call)
        request.send_response(self.before.get(service, lambda: None)() or status)
        request.end_headers()
        request.wfile.write(json.dumps(body).encode())

    async def handle_DATA(self, server, session, envelope):
        if envelope.rcpt_tos[0][:3].isdigit():
            return f"{envelope.rcpt_tos[0][:3]} as the address asks"
        self.calls["mail"].append(email.message_from_bytes(envelope.content, policy=email.policy.default))
        return "250 queued as 1"

    def wait(self, service, count=1, seconds=60):
        eventually(lambda: len(self.calls[service]) >= count, seconds, f"{count} calls at {service}")
        return self.calls[service]

    def channel(self, kind, name=None, **more):
        """The manifest of a channel that leads here."""
        spec = {"type": kind, "url": f"{self.url}/{name or kind}", "secret": SECRET}
        return {"kind": "channel", "name": name or kind, "spec": spec | more}


def courier(cluster):
    """The node that has sent the newest message."""
    tries = eventually(lambda: [attempt for message in cluster.ask("GET", "messages", state="sent", limit=5)["items"]
                                for attempt in message["attempts"]])
    return max(tries, key=lambda attempt: attempt["at"])["node"]
