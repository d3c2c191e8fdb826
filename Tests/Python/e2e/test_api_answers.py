"""Calls every operation of the API with real things, and holds each answer against the description. verify_api.py makes requests up."""

import json
import re
import time
from typing import Any
from urllib.parse import quote

import requests
from jsonschema import Draft202012Validator
from openapi_spec_validator import validate

from harness.cluster import Cluster, eventually
from harness.providers import Providers

# Only their refusals are seen here. A new operation goes into one of the visits below, or into this list with its reason.
NEVER_GRANTED = {
    "GET /v1/cluster/authority": "a testnet has no certificates",
    "POST /v1/cluster/invitations": "a testnet has no certificates",
    "GET /v1/cluster/join-tokens": "a testnet has no certificates, so its list stays empty",
    "POST /v1/cluster/join-tokens": "a testnet has no certificates",
    "DELETE /v1/cluster/join-tokens/{name}": "a testnet has no certificates",
    "POST /v1/cluster/members:join": "a testnet has no certificates",
}
NEVER_GRANTED_BY_NODES = {"POST /v1/runs/{id}/callback/{token}": "it answers no document"}
CALENDAR = "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20301003\nSUMMARY:Unity\nEND:VEVENT\nEND:VCALENDAR\n"


def closed(schema: Any) -> Any:
    """The same schema, in which no mapping has other fields than it names. The description leaves room for those of later releases."""
    if isinstance(schema, list):
        return [closed(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    parts = {keyword: closed(part) for keyword, part in schema.items()}
    return {"additionalProperties": False} | parts if "properties" in schema and "type" in schema else parts


class API:
    """Requests by an operation's name, such as "GET /v1/jobs/{name}". Notes every answer that differs from the description."""

    def __init__(self, cluster: Cluster, node: str | None = None) -> None:
        self.cluster = cluster
        self.url = cluster.url_of(node) if node else cluster.url
        self.description = requests.get(self.url + "/v1/openapi.json", timeout=60).json()
        self.operations = {
            f"{method.upper()} {path}": operation
            for path, methods in self.description["paths"].items()
            for method, operation in methods.items()
        }
        self.components = closed(self.description["components"])
        self.granted: set[str] = set()
        self.faults: list[str] = []

    def __call__(self, operation: str, body: object = None, session: requests.Session | None = None, **parameters: object) -> Any:
        """The document that answers a request which must succeed. Parameters go into the path if it names them, or else the query."""
        answer = self.send(operation, body, session or self.cluster.session, parameters)
        assert answer.ok, f"{operation} {parameters}: {answer.status_code} {answer.text[:500]}"
        return answer.json() if answer.headers.get("Content-Type", "").startswith("application/json") else None

    def send(self, operation: str, body: object, session: requests.Session, parameters: dict[str, object]) -> requests.Response:
        method, template = operation.split()
        query = dict(parameters)
        path = re.sub(r"{(\w+)}", lambda match: quote(str(query.pop(match[1])), safe=""), template)
        headers = {"If-None-Match": "*"} if method == "PUT" else {"If-Match": "*"}
        # As a stream, since a feed never ends.
        answer = session.request(method, self.url + path, json=body, params=query, headers=headers, stream=True, timeout=90)
        self.faults += [f"{operation}: {answer.status_code}: {fault}" for fault in self.differences(operation, answer)]
        if answer.ok:
            self.granted.add(operation)
        if answer.ok and body and "requestBody" in self.operations[operation]:
            schema = self.operations[operation]["requestBody"]["content"]["application/json"]["schema"]
            self.faults += [f"{operation}: its request: {fault}" for fault in self.misfits(body, schema)]
        return answer

    def differences(self, operation: str, answer: requests.Response) -> list[str]:
        responses = self.operations[operation]["responses"]
        described = responses.get(str(answer.status_code)) or responses.get(f"{answer.status_code // 100}XX")
        if described is None:
            return ["this status is not described"]
        if "$ref" in described:
            described = self.description["components"]["responses"][described["$ref"].split("/")[-1]]
        if "content" not in described:
            return ["it has a body, and none is described"] if answer.content else []
        kind = answer.headers.get("Content-Type", "").split(";")[0]
        if kind not in described["content"]:
            return [f"the type {kind} is not described"]
        schema = described["content"][kind].get("schema")
        if not schema or not re.search("[/+]json$", kind):
            return []
        return self.misfits(answer.json(), schema)

    def misfits(self, document: object, schema: dict[str, Any]) -> list[str]:
        rooted = closed(schema) | {"components": self.components}
        validator = Draft202012Validator(rooted, format_checker=Draft202012Validator.FORMAT_CHECKER)
        return [f"{error.json_path}: {error.message[:200]}" for error in validator.iter_errors(document)]

    def wrong_examples(self) -> list[str]:
        """Bodies without an example, and examples that do not fit their schemas."""
        faults = []
        for name, operation in self.operations.items():
            for body in [operation.get("requestBody", {}), *operation["responses"].values()]:
                if described := body.get("content", {}).get("application/json"):
                    faults += [f"{name}: {fault}" for fault in self.misfits(described.get("example"), described["schema"])]
        return faults

    def start(self, job: str) -> str:
        return str(self("POST /v1/jobs/{name}/runs", name=job, wait="30s")["run"])

    def ended(self, run: str) -> str:
        eventually(lambda: self("GET /v1/runs/{id}", id=run)["finished"])
        return run

    def running(self, job: str) -> str:
        return str(eventually(lambda: self("GET /v1/runs", job=job, state="running")["items"])[0]["id"])


def jobs(api: API) -> None:
    days = {"weekdays": ["mon", "tue"], "exclude": ["05-01"]}
    api("PUT /v1/calendars/{name}", {"spec": days}, name="days")
    api("PATCH /v1/calendars/{name}", {"spec": {"description": "Two days"}}, name="days")
    api("GET /v1/calendars/{name}", name="days")
    api("POST /v1/calendars:preview", {"spec": days})
    api("POST /v1/calendars:read", {"text": CALENDAR})
    api("POST /v1/schedules:preview", {"schedule": "30 2 * * *", "time_zone": "Europe/Berlin"})
    spec = {"shell": "echo report; echo ::set rows=3; exit 3", "schedule": "0 0 1 2 *", "labels": ["a"], "calendar": {"only": "days"}}
    api("POST /v1/jobs", {"name": "report", "spec": spec})
    api("POST /v1/manifests:convert", {"name": "report", "spec": spec})
    api("PUT /v1/jobs/{name}", {"spec": {"shell": "true", "schedule": "0 0 1 1 *"}}, name="a/yearly")
    api("PATCH /v1/jobs/{name}", {"spec": {"owner": "ada", "labels": None, "keep": {"runs": 50}}}, name="report")
    api("GET /v1/jobs/{name}/versions/{version}", name="report", version=1)
    api("POST /v1/jobs/{name}/versions/{version}:restore", name="report", version=1)
    api("POST /v1/jobs", {"name": "often", "spec": {"shell": "true", "schedule": "@hourly"}})
    api("POST /v1/jobs/{name}:rename", {"name": "hourly"}, name="often")
    api("POST /v1/import:crontab", {"text": "0 0 1 1 * true\n@reboot true\n", "prefix": "cron/"})
    api("POST /v1/jobs/{name}:reopen", name="hourly")
    backfill = api("POST /v1/jobs/{name}:backfill", {"from": "2020-06-01T00:00:00Z", "to": "2021-06-01T00:00:00Z"}, name="a/yearly")["id"]
    api("GET /v1/backfills/{id}", id=backfill)
    api("POST /v1/backfills/{id}:cancel", id=backfill)
    api("POST /v1/jobs/{name}:pause", {"reason": "wrong sums", "until": "2099-01-01T00:00:00Z"}, name="report")
    api("GET /v1/jobs/{name}", name="report")
    assert api("GET /v1/agenda")["pauses"]
    until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 7200))
    window = api("POST /v1/windows", {"jobs": ["hour*"], "until": until, "silence": True})["id"]
    api("DELETE /v1/windows/{id}", id=window)
    api("POST /v1/windows", {"jobs": ["a/yearly"], "until": until, "reason": "for the lists"})
    api("POST /v1/jobs/{name}:resume", name="report")
    api("POST /v1/jobs/{name}:pause", {"reason": "for the lists"}, name="a/yearly")


def messages(api: API, world: Providers) -> None:
    phone = world.channel("twilio-sms", "phone", user="u", receipts=api.cluster.url, url=f"{world.url}/twilio", **{"from": "+1"})
    template = {"kind": "template", "name": "short", "spec": {"text": "{{job}}", "languages": {"en": {"title": "in English"}}}}
    policy = {"kind": "policy", "name": "all", "spec": {"when": "failed", "channel": "webhook", "template": "short"}}
    api("POST /v1/apply", {"items": [world.channel("webhook"), phone, template, policy]})
    api("GET /v1/channels/{name}", name="webhook")
    api("GET /v1/templates/{name}", name="short")
    api("GET /v1/policies/{name}", name="all")
    api("POST /v1/channels/{name}:test", name="webhook")
    api("POST /v1/messages", {"channel": "phone", "to": "+2", "text": "hello"}, wait="30s")
    *_, message, _, token = world.wait("twilio")[0].form["StatusCallback"].split("?")[0].split("/")
    api("POST /v1/messages/{id}/receipts/{token}", {"status": "delivered"}, id=message, token=token)
    api("GET /v1/messages/{id}", id=message)
    eventually(lambda: api("GET /v1/messages/{id}", id=message)["state"] == "sent")
    assert api("POST /v1/messages/{id}:resend", id=message, wait="30s")["state"] == "sent"
    assert api("GET /v1/channels/{name}/use", name="webhook")["last"]
    assert api("GET /v1/jobs/{name}/audience", name="report")["items"]
    api("POST /v1/templates:preview", {"spec": template["spec"], "language": "zh"})
    preview = api("GET /v1/templates/{name}/preview", name="short", run=api.ended(api.start("report")))
    assert "in English" in json.dumps(preview), preview
    incident = eventually(lambda: api("GET /v1/incidents")["items"])[0]
    eventually(lambda: any(item.get("notices") for item in api("GET /v1/attention")["items"]))
    assert api("POST /v1/policies:simulate", {"name": "all", "spec": policy["spec"]})["items"]
    api("POST /v1/incidents/{id}:acknowledge", {"reason": "seen"}, id=incident["id"])
    api("POST /v1/silences", {"subject": "quiet*", "for": "1h"})


def runs(api: API) -> None:
    run = api.ended(api.start("report"))
    api("GET /v1/runs/{id}/log:search", id=run, q="report")
    api("GET /v1/runs/{id}/log", id=run)
    api("GET /v1/runs/{id}/retry-plan", id=run)
    assert api("GET /v1/runs:search", q="report", filter="label:a", said=1)["items"]
    other = api("GET /v1/runs", job="report")["items"][-1]["id"]
    assert api("GET /v1/runs/{id}/diff", id=run, **{"with": other})["other"]
    api("POST /v1/runs/{id}:mark", {"state": "skipped", "reason": "not needed", "results": {"rows": "0"}}, id=run)
    api("POST /v1/runs/{id}:retry", id=run, again="true")
    api("POST /v1/runs", {"spec": {"shell": "true"}})
    for part in "", "/history", "/next", "/runs", "/stats", "/versions", "/why":
        api("GET /v1/jobs/{name}" + part, name="report")
    api("GET /v1/jobs/{name}", name="report", runs=5)
    nowhere = {"shell": "true", "where": {"tags": {"gpu": "yes"}}}
    api.cluster.add({"long": {"shell": "sleep 600"}, "nowhere": nowhere})
    api("POST /v1/runs/{id}:kill", id=api.start("long"))
    api("POST /v1/jobs/{name}/runs", name="nowhere")
    api("DELETE /v1/triggers/{id}", id=api("GET /v1/triggers", job="nowhere")["items"][0]["id"])
    api("POST /v1/jobs/{name}/runs", name="nowhere")


def chains(api: API) -> None:
    api("POST /v1/apply", {"items": [{"kind": "pool", "name": "db", "spec": {"limit": 1}}]})
    api("POST /v1/edits", {"items": [{"kind": "pool", "name": "db", "spec": {"limit": 2}}]})
    api.cluster.add({
        "build": {"shell": "true"},
        "sign-off": {"after": "build", "approval": {}},
        "ship": {"after": "sign-off", "shards": 2, "pool": "db", "shell": "sleep 600"},
    })
    first = api.start("build")
    api("GET /v1/jobs/{name}/graph", name="build")
    refused = api.running("sign-off")
    api("POST /v1/runs/{id}:refuse", {"reason": "not yet"}, id=refused)
    api.ended(refused)
    eventually(lambda: "not-run" in json.dumps(api("GET /v1/runs/{id}/tree", id=first)))
    api("POST /v1/runs/{id}/tree:retry", id=first)
    api("POST /v1/jobs/{name}/graph:retry", name="ship", at=api("GET /v1/runs/{id}", id=first)["instant"])
    api("POST /v1/runs/{id}:approve", id=api.running("sign-off"))
    api.running("ship")
    assert api("GET /v1/jobs/{name}/grid", name="ship")["instants"]
    assert api("GET /v1/pools/{name}/use", name="db")["running"]
    secret = {"kind": "secret", "name": "db", "spec": {"value": "correct horse"}}
    api("POST /v1/apply", {"items": [secret, {"kind": "secret", "name": "empty", "set": "shop", "spec": {}}]})
    assert [item["spec"] for item in api("GET /v1/secrets")["items"]] == [{}, {}]
    assert api("GET /v1/secrets/{name}", name="empty")["status"] == {"missing_secrets": ["value"]}
    assert api("GET /v1/pools")["items"][0]["spec"]["limit"] == 2
    assert api("GET /v1/pools/{name}", name="db")["spec"]["limit"] == 2
    api("POST /v1/runs/{id}/tree:kill", id=first)
    eventually(lambda: not api("GET /v1/runs", job="ship", state="running")["items"])


def workers(api: API) -> None:
    api.cluster.add({"close": {"worker": {"app": "billing", "handler": "close"}}})
    headers = {"Authorization": f"Bearer {api.cluster.worker_token('billing')}"}
    poll = {"app": "billing", "worker": "web1/1/a", "handlers": ["close"], "free": 1, "wait_ms": 0}

    def is_listed() -> bool:
        requests.post(api.cluster.url_of("n1") + "/v1/work:poll", json=poll, headers=headers, timeout=60)
        return bool(api("GET /v1/workers")["items"])

    eventually(is_listed)
    jobs = {"items": [{"name": "close", "spec": {}}]}
    requests.post(api.cluster.url_of("n1") + "/v1/apply?from=billing", json=jobs, headers=headers, timeout=60)
    assert api("GET /v1/declarations")["items"]
    for verb in "drain", "undrain":
        api("POST /v1/workers/{id}:" + verb, id="web1")
    for verb in "pause", "resume":
        api("POST /v1/apps/{app}:" + verb, app="billing")


def timers(api: API) -> None:
    """At a master or a node, with a job for each."""
    name = f"timed-{api.url[-4:]}"
    api.cluster.ask("POST", "apply", {"items": [{"kind": "secret", "name": name, "spec": {"value": api.cluster.token}}]})
    api.cluster.add({name: {"shell": "exit 1", "hook": {"verify": "token", "secret": name}}})
    api("PUT /v1/jobs/{name}/timers/{key}", {"in": "0s", "payload": [1]}, name=name, key="a")
    eventually(lambda: api("GET /v1/jobs/{name}/timers/{key}", name=name, key="a")["state"] == "failed")
    api("POST /v1/jobs/{name}/timers/{key}:retry", name=name, key="a")
    api("POST /v1/jobs/{name}/timers:batch", {"items": [{"key": "b", "in": "1h"}, {"key": "a", "op": "cancel"}]}, name=name)
    api("POST /v1/jobs/{name}/timers/{key}:move", {"in": "2h"}, name=name, key="b")
    api("DELETE /v1/jobs/{name}/timers/{key}", name=name, key="b")
    api("POST /v1/jobs/{name}/timers/{key}:rerun", name=name, key="b")
    api("POST /hooks/{owner}/{job}", owner="default", job=name)
    api("GET /v1/jobs/{name}/timers", name=name)
    api("GET /v1/jobs/{name}/deliveries", name=name)


def node(api: API) -> None:
    """A node has a description of its own."""
    there = API(api.cluster, "n1")
    validate(there.description)
    worker = requests.Session()
    worker.headers["Authorization"] = f"Bearer {api.cluster.worker_token('mail')}"
    me = {"app": "mail", "worker": "web2/1/a", "build": 2}
    eventually(lambda: there.send("POST /v1/work:report", me, worker, {}).ok)
    jobs = {"items": [{"name": "send", "spec": {"worker": {"handler": "send", "payload": {"to": "ada"}}}}]}
    for build in 2, 1:
        there("POST /v1/apply", jobs, worker, **{"from": "mail", "build": build})
    started = there("POST /v1/work:start", {"job": "send"}, worker)
    offer = eventually(lambda: there("POST /v1/work:poll", me | {"handlers": ["send"], "wait_ms": 5000}, worker)["runs"])[0]
    for state in "started", "succeeded":
        told = {"run": offer["run"], "fence": offer["fence"], "state": state, "text": "sent\n"}
        there("POST /v1/work:report", me | {"runs": [told]}, worker)
    there("GET /v1/runs/{id}/log", id=api.ended(offer["run"]))
    there("POST /v1/work:result", started, worker)
    there("GET /v1/runs/{id}/log:search", id=offer["run"], q="sent")
    for operation in there.operations:
        if operation.startswith("GET") and "{" not in operation:
            there(operation)
    timers(there)
    refusals(there)
    api.faults += [f"at a node: {fault}" for fault in there.faults]
    api.faults += [f"at a node: {name} was not tried" for name in there.operations.keys() - there.granted - NEVER_GRANTED_BY_NODES.keys()]


def people(api: API) -> None:
    api("PUT /v1/tenants/{tenant}", {"spec": {"description": "A shop"}}, tenant="shop")
    api("PATCH /v1/tenants/{tenant}", {"spec": {"description": "The shop"}}, tenant="shop")
    api("GET /v1/tenants/{tenant}", tenant="shop")
    api("DELETE /v1/tokens/{id}", id=api("POST /v1/tokens", {"name": "spare", "ttl": "1h"})["id"])
    api("POST /v1/users", {"name": "ada", "role": "reader"})
    api("PATCH /v1/users/{user}", {"mail": "ada@x.example"}, user="ada")
    api("GET /v1/users/{user}", user="ada")
    api("POST /v1/sessions:link")
    code = re.split("[=/#]", api("POST /v1/users/{user}:link", user="ada")["link"])[-1]
    ada = sign_in(api, {"code": code, "password": "correct horse battery"})
    api("PUT /v1/whoami/password", {"old_password": "correct horse battery", "password": "another horse battery"}, ada)
    api("PATCH /v1/whoami", {"zone": "Asia/Tokyo"}, ada)
    own = api("GET /v1/sessions/me", session=ada)["session"]
    api("POST /v1/whoami/tokens", {"name": "reports", "role": "reader"}, ada)
    login = api("POST /v1/logins", {"name": "laptop"})
    api("POST /v1/logins:check", {"code": login["code"], "secret": login["secret"]})
    sign_in(api, {"name": "ada", "password": "another horse battery"})
    other = next(item for item in api("GET /v1/sessions", session=ada)["items"] if item["id"] != own)
    api("DELETE /v1/sessions/{id}", session=ada, id=other["id"])
    api("DELETE /v1/sessions", session=ada)
    api("DELETE /v1/users/{user}/sessions", user="ada")


def sign_in(api: API, proof: dict[str, str]) -> requests.Session:
    session = requests.Session()
    session.headers["Origin"] = api.cluster.url
    api("POST /v1/sessions", proof, session)
    # Unlike a browser, requests keeps a secure cookie from loopback.
    for cookie in session.cookies:
        cookie.secure = False
    return session


def lists(api: API) -> None:
    """Every read that needs no name. An empty list would agree with any description, so the visits before leave one of each kind."""
    for operation in sorted(api.operations.keys() - NEVER_GRANTED.keys()):
        # A token has no sessions; `people` lists a user's. A search needs a text.
        if operation.startswith("GET") and "{" not in operation and operation not in ("GET /v1/sessions", "GET /v1/runs:search"):
            eventually(lambda: (api(operation) or {}).get("items") != [], what=f"an item in {operation}")


def members(api: API) -> None:
    api("POST /v1/nodes/{name}:drain", {"deadline": "1h"}, name="n2")
    api("GET /v1/nodes")
    api("POST /v1/nodes/{name}:undrain", name="n2")
    api("POST /v1/cluster:hold", {"reason": "maintenance"})
    api("GET /v1/cluster")
    api("POST /v1/cluster:release")
    api("POST /v1/cluster/keys")
    eventually(lambda: api.send("POST /v1/cluster/keys/{id}:use", None, api.cluster.session, {"id": 1}).ok)
    api("DELETE /v1/cluster/keys/{id}", id=2)
    api.cluster.testnet("kill", "n2")
    eventually(lambda: api.send("POST /v1/nodes/{name}:forget", None, api.cluster.session, {"name": "n2"}).ok)
    eventually(lambda: api.send("DELETE /v1/nodes/{name}", None, api.cluster.session, {"name": "n2"}).ok)


def restore(api: API) -> None:
    pages = [api("GET /v1/cluster/backup")]
    while pages[-1]["next"]:
        pages.append(api("GET /v1/cluster/backup", cursor=pages[-1]["next"]))
    bodies = [page["page"] for page in pages]
    with Cluster() as fresh:
        there = API(fresh)
        there("POST /v1/cluster/restores:check", bodies[1])
        backup = there("POST /v1/cluster/restores", bodies[0])["id"]
        for body in bodies[1:]:
            there("POST /v1/cluster/restores/{id}/pages", body, id=backup)
        there("POST /v1/cluster/restores/{id}:finish", id=backup)
        there("POST /v1/cluster/restores:decrypt", {"keys": (api.cluster.folder / "cluster.key").read_text()})
    api.granted |= there.granted
    api.faults += there.faults


def deletions(api: API) -> None:
    api("DELETE /v1/jobs/{name}/triggers", name="nowhere")
    api("DELETE /v1/silences/{id}", id=api("GET /v1/silences")["items"][0]["id"])
    for name in "report", "ship":
        api("DELETE /v1/jobs/{name}", name=name)
    objects = {"calendars": "days", "pools": "db", "secrets": "db", "policies": "all", "templates": "short", "channels": "webhook"}
    for kind, name in objects.items():
        api(f"DELETE /v1/{kind}/{{name}}", name=name)
    api("DELETE /v1/users/{user}", user="ada")
    api("DELETE /v1/tenants/{tenant}", tenant="shop")


def refusals(api: API) -> None:
    """Asks each operation without a token, and for a thing that is not there or with a body that is no mapping."""
    for name, operation in api.operations.items():
        missing: dict[str, object] = dict.fromkeys(re.findall(r"{(\w+)}", name), "missing")
        if operation["x-access"] != "anybody" and (status := api.send(name, None, requests.Session(), missing).status_code) != 401:
            api.faults.append(f"{name}: {status} without a token, though it is for: {operation['x-access']}")
        if "requestBody" in operation:
            api.send(name, 7, api.cluster.session, missing)
        elif missing:
            api.send(name, None, api.cluster.session, missing)


def test_every_operation_answers_as_described() -> None:
    with Cluster(nodes=2) as cluster:
        api = API(cluster)
        validate(api.description)
        assert api.operations, f"the description is valid OpenAPI, with {len(api.operations)} operations"
        fields = api.description["components"]["schemas"]["JobSpec"]["properties"]
        assert "memory" in fields["shell"]["properties"]["limits"]["properties"], "it has the fields of tasks"
        try:
            jobs(api)
            messages(api, Providers())
            for visit in runs, chains, people, workers, timers, node, lists, restore, deletions, members, refusals:
                visit(api)
        finally:
            print(*dict.fromkeys(api.faults), sep="\n")
    assert not api.faults, "every answer is as described, and has no other field"
    wrong = api.wrong_examples()
    assert not wrong, f"every body has an example that fits {wrong or ''}"
    unvisited = sorted(api.operations.keys() - api.granted - NEVER_GRANTED.keys())
    assert not unvisited, f"every operation has succeeded {unvisited or ''}"
