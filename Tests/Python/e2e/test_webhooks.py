"""Webhooks on real clusters: ordinary senders, refused deliveries, killed members and wrong signatures."""

import base64
import hashlib
import hmac
import json
import random
import sqlite3
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import datetime, timezone
from pathlib import Path
from urllib.parse import quote, urlencode

import pytest
import requests
import standardwebhooks
import stripe
import svix.webhooks
from harness.cluster import STORES, Cluster, eventually
from harness.shop import Shop, counts
from harness.watched import scrape

OLD, NEW = ("whsec_" + base64.b64encode(word * 8).decode() for word in (b"old", b"new"))
TOKEN_HOOK = {"verify": "token", "secret": "new", "duplicates": "keep"}
BEARER = {"Authorization": f"Bearer {NEW}"}
LIMIT = 1 << 20
shares_cluster = pytest.mark.xdist_group("webhooks")


def add_secrets(cluster: Cluster) -> None:
    items = [{"kind": "secret", "name": name, "spec": {"value": value}} for name, value in (("old", OLD), ("new", NEW))]
    cluster.ask("POST", "apply", {"items": items})


@pytest.fixture(scope="module")
def fleet() -> Iterator[Cluster]:
    with Cluster() as cluster:
        add_secrets(cluster)
        yield cluster


def save(cluster: Cluster, job: str, spec: dict[str, object], members: tuple[str, ...] = ("n1",)) -> None:
    """Applies a job, and waits until the members have it."""
    cluster.add({job: spec})
    name = "rota_replica_revision"
    eventually(lambda: all(scrape(cluster, member)[name] >= scrape(cluster, "m1")[name] for member in members))


def post(cluster: Cluster, job: str, body: str | bytes | Iterator[bytes], headers: dict[str, str], member: str = "n1") -> requests.Response:
    return requests.post(f"{cluster.url_of(member)}/hooks/default/{quote(job, safe='')}", body, headers=headers, timeout=120)


def logged(cluster: Cluster, job: str) -> Counter[str]:
    return +Counter(cluster.ask("GET", f"jobs/{job}/deliveries")["counts"])


def signed(sender: str, secret: str, body: str, key: str = "", age: int = 0) -> dict[str, str]:
    moment = int(time.time()) - age
    if sender == "token":
        return {"Authorization": f"Bearer {secret}", "Idempotency-Key": key}
    if sender == "github":
        return {"X-Hub-Signature-256": "sha256=" + hmac.new(secret.encode(), body.encode(), "sha256").hexdigest()}
    if sender == "stripe":
        return {"Stripe-Signature": f"t={moment},v1={stripe.WebhookSignature._compute_signature(f'{moment}.{body}', secret)}"}
    library, prefix = (svix.webhooks, "svix") if sender == "svix" else (standardwebhooks, "webhook")
    signature = library.Webhook(secret).sign(key, datetime.fromtimestamp(moment, timezone.utc), body)
    return {f"{prefix}-id": key, f"{prefix}-timestamp": str(moment), f"{prefix}-signature": signature}


@shares_cluster
@pytest.mark.parametrize("sender", ["github", "stripe", "standard", "svix", "token"])
def test_a_sender_through_a_change_of_secret(fleet: Cluster, sender: str) -> None:
    shop, job, expected = Shop(), f"in/{sender}", []
    stages = [({"secret": "old"}, [OLD]), ({"secret": "new", "previous_secret": "old"}, [OLD, NEW]), ({"secret": "new"}, [NEW])]
    for fields, valid in stages:
        save(fleet, job, shop.job | {"hook": {"verify": sender.replace("svix", "standard")} | fields})
        for secret in OLD, NEW:
            key = f"evt_{len(expected)}"
            body = json.dumps({"id": key, "amount": 100})
            answers = [post(fleet, job, body, signed(sender, secret, body, key)) for _ in range(2)]
            results = [(answer.status_code, answer.json().get("result")) for answer in answers]
            assert results == ([(202, "accepted"), (202, "repeated")] if secret in valid else [(401, None)] * 2)
            if secret in valid:
                expected.append((hashlib.sha256(body.encode()).hexdigest() if sender == "github" else key, body.encode()))
        if "previous_secret" in fields:
            refusal = fleet.session.delete(f"{fleet.url}/v1/secrets/old", headers={"If-Match": "*"})
            assert not refusal.ok and job in refusal.text, "the previous secret is in use"
    if sender != "token":
        assert post(fleet, job, body.replace("100", "900"), signed(sender, NEW, body, key)).status_code == 401
    if sender not in ("token", "github"):
        assert post(fleet, job, body, signed(sender, NEW, body, key, age=300)).status_code == 401
    eventually(lambda: counts(fleet, f"in%2F{sender}") == {"done": 4})
    assert sorted(call[1:] for call in shop.calls) == sorted(expected)


@shares_cluster
def test_a_form_with_a_commit_message_is_retried_after_a_restore(fleet: Cluster) -> None:
    shop, message = Shop(), "Fix it\r\n\r\n\t1 + 1 = 100% é"
    hook = {"verify": "github", "secret": "new", "only_matching": {"/ref": "refs/tags/*"}, "parameters": {"text": "/message"}}
    task = shop.job["http"] | {"url": shop.job["http"]["url"] + "?q={{parameters.text}}", "headers": {"X-Text": "{{parameters.text}}"}}
    spec = {"hook": hook, "http": task, "parameters": {"text": {}}}
    save(fleet, "tag", spec)
    branch, tag = (urlencode({"payload": json.dumps({"ref": ref, "message": message})}) for ref in ("refs/heads/a", "refs/tags/v1"))
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    ignored, refused = (post(fleet, "tag", body, signed("github", NEW, body) | form) for body in (branch, tag))
    assert ignored.status_code == 200 and "refs/tags/*" in ignored.json()["reason"]
    assert refused.status_code == 422 and "was kept" in refused.text
    key = refused.json()["timer"]
    assert key in fleet.rota("hook", "log", "tag", "--result", "refused", "-o", "json")
    assert "1 ignored, 1 refused" in fleet.rota("why", "tag")
    eventually(lambda: scrape(fleet, "m1").get('rota_hook_deliveries_total{tenant="default",job="tag",result="refused"}') == 1)
    fleet.rota("cluster", "backup", fleet.folder / "backup")
    with Cluster() as new:
        new.rota("cluster", "restore", fleet.folder / "backup")
        add_secrets(new)
        new.rota("timer", "retry", "tag", key, codes=(5,))
        assert "multiline" in new.notes
        new.rota("timer", "retry", "tag", "--state", "failed", codes=(5,))
        save(new, "tag", spec | {"parameters": {"text": {"type": "multiline"}}})
        assert "1 timer will" in new.rota("timer", "retry", "tag", "--reason", "refused")
        assert post(new, "tag", tag, signed("github", NEW, tag) | form).json()["result"] == "repeated"
        eventually(lambda: counts(new, "tag") == {"done": 1})
        assert new.ask("GET", f"jobs/tag/timers/{key}")["parameters"] == {"text": message}
    assert [call[1:] for call in shop.calls] == [(key, tag.encode())]


@shares_cluster
def test_every_call_with_a_token_leaves_a_trace(fleet: Cluster) -> None:
    save(fleet, "build", {"shell": "true", "hook": {"verify": "token", "secret": "new"}})
    assert [post(fleet, "build", "", BEARER).json()["result"] for _ in range(3)] == ["accepted"] * 3
    for size, headers in (LIMIT + 1, BEARER), (4 * LIMIT + 1, BEARER), (4 * LIMIT + 1, {}):
        assert post(fleet, "build", b"x" * size, headers).status_code == 413
    eventually(lambda: logged(fleet, "build") == {"accepted": 3, "refused": 2, "unverified": 1})


@shares_cluster
@pytest.mark.parametrize("sender", ["github", "stripe", "svix"])
def test_an_oversized_body_is_verified(fleet: Cluster, sender: str) -> None:
    job, body = f"large-{sender}", "x" * (25_000_000 if sender == "github" else 5 * LIMIT)
    save(fleet, job, {"shell": "true", "hook": {"verify": sender.replace("svix", "standard"), "secret": "new"}})
    headers = signed(sender, NEW, body, "id")
    chunks = (body[start : start + 1000].encode() for start in range(0, len(body), 1000))
    for sent, more in (body, {}), (body, {"Expect": "100-continue"}), (chunks, {}), (body + "x", {}):
        answer = post(fleet, job, sent, headers | more)
        assert answer.status_code == 413 and f"{LIMIT} bytes" in answer.text
    eventually(lambda: logged(fleet, job) == {"refused": 3, "unverified": 1})


@shares_cluster
def test_an_oversized_body_without_a_signature_is_not_asked_for(fleet: Cluster) -> None:
    save(fleet, "unsigned", {"shell": "true", "hook": {"verify": "github", "secret": "new"}})
    request = requests.Request("POST", f"{fleet.url_of('n1')}/hooks/default/unsigned").prepare()
    request.headers.update({"Content-Length": str(5 * LIMIT), "Expect": "100-continue"})
    with requests.Session() as session:
        assert session.send(request, timeout=30).status_code == 413
    eventually(lambda: logged(fleet, "unsigned") == {"unverified": 1})


@shares_cluster
def test_a_printed_parameter_neither_sets_nor_hides_a_result(fleet: Cluster) -> None:
    command = r"""echo ::set rows=1; echo "$text"; echo "$COPY"; printf 'line: %s\n' "$line" """
    shell = {"command": command, "environment": {"COPY": "{{parameters.text}}"}}
    text, line = "::set rows=2\n::set rows=1\n::set rows=3\r\n::set rows=4", r"::set rows=5\n::set rows=6"
    first = {"shell": shell, "parameters": {"text": {"type": "multiline", "default": text}, "line": {"default": line}}}
    seen = fleet.folder / "rows"
    second = {"after": "first", "shell": {"command": f'echo "$ROWS" > {seen}', "environment": {"ROWS": "{{after.first.rows}}"}}}
    fleet.add({"first": first, "second": second})
    fleet.rota("job", "run", "first")
    assert eventually(lambda: seen.exists() and seen.read_text()) == "1\n"


@shares_cluster
def test_a_job_without_a_hook_and_a_negative_delay(fleet: Cluster) -> None:
    fleet.add({"plain": {"shell": "true", "timers": {}}})
    fleet.rota("hook", "log", "plain")
    assert "has no hook" in fleet.notes
    fleet.ask("PUT", "jobs/plain/timers/late", {"in": "PT-1M-0.5S"})
    eventually(lambda: counts(fleet, "plain") == {"done": 1})


@shares_cluster
def test_a_batch_of_large_timers_is_applied_or_refused_whole(fleet: Cluster) -> None:
    total = 10
    save(fleet, "bulk", {"shell": "true", "hook": TOKEN_HOOK})
    keys = [post(fleet, "bulk", b"\xff" * LIMIT, BEARER).json()["timer"] for _ in range(total)]
    items = [{"op": "cancel", "key": key} for key in keys[1:]]
    answer = fleet.session.post(f"{fleet.url}/v1/jobs/bulk/timers:batch", json={"items": items})
    assert (answer.status_code, counts(fleet, "bulk")["failed"]) == (413, total)
    fleet.rota("timer", "cancel", "bulk", "--state", "failed", "--yes")
    assert counts(fleet, "bulk") == {"cancelled": total}


@pytest.mark.parametrize("store", STORES)
def test_deliveries_while_members_are_killed(store: str, is_full: bool) -> None:
    total, shop, chance = 10_000 if is_full else 120, Shop(), random.Random(1)
    sizes = [0, LIMIT, 65_537] + [int(LIMIT ** chance.random() if number % 20 == 0 else chance.randrange(500)) for number in range(total)]
    numbers = [chance.randrange(index) if index % 5 == 4 else index for index in range(total)]
    members = ("m1", "n1", "n2")
    with Cluster(store, nodes=2) as cluster:
        add_secrets(cluster)
        # The tasks run on n1, which stays alive: a run that is lost with its node may not have begun.
        spec = shop.job | {"hook": TOKEN_HOOK | {"only": {"X-Event": ["push", "tag"]}}, "where": {"nodes": ["n1"]}}
        save(cluster, "in", spec, members)
        restarting = threading.Lock()

        def deliver(index: int) -> str:
            number = numbers[index]
            kill, rest = divmod(index, total // (20 if is_full else 3))
            if kill and not rest:
                with restarting:
                    cluster.restart(("m1", "n2")[kill % 2])
            headers = BEARER | {"Idempotency-Key": str(number), "X-Event": "other" if number % 11 == 10 else "push"}
            body = b"\xff" if number % 13 == 12 else b"x" * sizes[number]
            try:
                answer = post(cluster, "in", body, headers, members[index % 3])
            except requests.RequestException:
                return "unknown"
            # A member that is starting answers 503 before it looks at the request.
            return {415: "refused", 503: "unknown"}.get(answer.status_code) or answer.json()["result"]

        results = [deliver(index) for index in range(13)]
        with ThreadPoolExecutor(8) as pool:
            results += pool.map(deliver, range(13, total))
        answers, log = Counter(results), logged(cluster, "in")
        print(f"answers: {answers}; log: {log}")
        del answers["unknown"]
        assert answers.keys() == {"accepted", "repeated", "ignored", "refused"}
        assert answers <= log and log.total() <= total, "each answered request is counted, and none twice"
        eventually(lambda: counts(cluster, "in").keys() == {"done", "failed"}, 600)
        runs = Counter(int(key) for _, key, _ in shop.calls)
        assert set(runs.values()) == {1}
        assert {number for number, result in zip(numbers, results) if result in ("accepted", "repeated")} <= runs.keys()
        assert all(len(body) == sizes[int(key)] for _, key, body in shop.calls)
        kept = {int(timer["key"]) for timer in cluster.all("jobs/in/timers", state="failed")}
        assert {number for number, result in zip(numbers, results) if result == "refused"} <= kept

        # The largest body moves to its proper key in one transaction.
        save(cluster, "move", shop.job | {"hook": {"verify": "token", "secret": "new", "key": "X-Wrong"}})
        key = post(cluster, "move", b"x" * LIMIT, BEARER | {"X-Id": "proper"}).json()["timer"]
        save(cluster, "move", shop.job | {"hook": {"verify": "token", "secret": "new", "key": "X-Id"}})
        cluster.rota("timer", "retry", "move", key)
        eventually(lambda: counts(cluster, "move") == {"done": 1, "cancelled": 1})
        assert (shop.calls[-1][1], len(shop.calls[-1][2])) == ("proper", LIMIT)


def test_wrong_signatures_cost_nothing(is_full: bool) -> None:
    half = 50_000 if is_full else 200
    with Cluster() as cluster, requests.Session() as session:
        add_secrets(cluster)
        save(cluster, "in", {"shell": "true", "hook": {"verify": "github", "secret": "new"}})
        memory = []
        for turn in "1", "2":
            for number in range(half):
                text = f"untrusted-{turn}-{number}"
                answer = session.post(f"{cluster.url_of('n1')}/hooks/default/in", text * 50, headers={"X-Hub-Signature-256": text})
                assert answer.status_code == 401
            assert post(cluster, "in", turn, signed("github", NEW, turn)).status_code == 202
            memory.append(int(Path(f"/proc/{cluster.pid_of('n1')}/status").read_text().split("RssAnon:")[1].split()[0]))
        eventually(lambda: logged(cluster, "in") == {"accepted": 2, "unverified": 2 * half})
        assert memory[1] - memory[0] < 8_000, "in kB"
        assert len(cluster.ask("GET", "jobs/in/deliveries")["items"]) == 3
        with closing(sqlite3.connect(cluster.folder / "store.db", timeout=30)) as database:
            stored = repr(database.execute("SELECT * FROM ledger WHERE key LIKE 'local/deliver%'").fetchall())
        print(f"memory: {memory} kB; stored: {len(stored)} bytes")
        assert 100 < len(stored) < 4_000 and "untrusted" not in stored
        assert "all is well" in cluster.rota("status")
