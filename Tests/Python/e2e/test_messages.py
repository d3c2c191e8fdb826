"""The scenes of examples/scenes, and what else people do with messages."""

import csv
import html
import io
import json
import re
from collections.abc import Iterator
from email.message import EmailMessage
from urllib.parse import urlsplit
from xml.etree import ElementTree

import openpyxl
import pytest
import requests

from harness.cluster import ROOT, Cluster, eventually
from harness.providers import SECRET, Providers, courier

HOSTILE = [
    "=1+1", "@SUM(A1)", "<b>x</b>&amp;<!here><@all>", "[a](http://b) **c** `d`", "\",\"x\":\"\\", "a&b=c#d%41",
    "x\nBcc: eve@example.com\n.\n--=_mixed--", "</Say><Dial>1</Dial>", "{{secret}} =?UTF-8?B?QQ==?= 失败",
]
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("messages")]


class Shop:
    """A cluster on PostgreSQL with the channels of examples/scenes, which lead to stand-ins, and with some tables."""

    def __init__(self, cluster: Cluster, patch: pytest.MonkeyPatch) -> None:
        self.cluster = cluster
        self.world = Providers()
        self.secrets = cluster.folder / "secrets"
        server = urlsplit((cluster.folder / "store.url").read_text())
        self.database = f"Driver=PostgreSQL Unicode;Server=127.0.0.1;Port={server.port};Database=postgres;Uid={server.username}"
        mailer = cluster.folder / "sendmail"
        mailer.write_text(f"#!/bin/sh\ncat >>{cluster.folder}/spool\n")
        mailer.chmod(0o755)
        patch.setenv("PATH", str(cluster.folder), prepend=":")
        patch.setenv("PGPASSWORD", server.password)
        self.add_secrets()
        self.add_channels_and_tables()

    def add_secrets(self) -> None:
        self.secrets.mkdir()
        self.cluster.testnet("down")
        for node in "n1", "n2", "n3":
            self.cluster.add_flags(node, "--secrets", self.secrets)
        self.cluster.testnet("up", "--no-examples", *self.cluster.shape)
        texts = dict.fromkeys(["twilio", "aliyun", "robot", "pagerduty"], SECRET) | {"robot-url": f"{self.world.url}/dingtalk"}
        for name, text in texts.items():
            (self.secrets / name).touch(0o600)
            (self.secrets / name).write_text(text + "\n")

    def add_channels_and_tables(self) -> None:
        url = self.world.url
        self.scene("channels", {
            "https://api.twilio.com": f"{url}/twilio-call", "https://rota.example.com": self.cluster.url,
            "https://dyvmsapi.aliyuncs.com": f"{url}/aliyun-call", "https://dysmsapi.aliyuncs.com": f"{url}/aliyun-sms",
            "smtp://mail.example.com:25": self.world.smtp, "https://events.pagerduty.com": f"{url}/pagerduty",
        })
        self.cluster.add({"tables": {"sql": {"connection": self.database, "statement": """
            CREATE TABLE holdings (mail, name, fund, value) AS
                VALUES ('ada@x.example', 'Ada', 'A', 1), ('ada@x.example', 'Ada', 'B', 2), ('li@x.example', '李', 'A', 4);
            CREATE VIEW people (phone, name, birthday) AS SELECT '138' || n, 'P' || n, to_char(now(), 'MM-DD') FROM generate_series(1, 40) n
            """}}})
        self.run("tables")

    def rota(self, *words: str, code: int = 0, text: str = "") -> str:
        """Standard output and standard error together."""
        return self.cluster.rota(*words, text=text, codes=(code,)) + self.cluster.notes

    def scene(self, name: str, changes: dict[str, str] | None = None) -> None:
        """Applies an example, with this machine's addresses and with seconds for hours."""
        text = re.sub(r'schedule: "\d[^"]*"', 'schedule: "0 0 29 2 *"', (ROOT / f"examples/scenes/{name}.yaml").read_text())
        for old, new in ({"DSN=shop": self.database, "/etc/rota/secrets": str(self.secrets)} | (changes or {})).items():
            text = text.replace(old, new)
        self.rota("apply", "--yes", "-f", "-", text=text)

    def run(self, job: str, code: int = 0) -> str:
        return self.rota("job", "run", job, "--wait", code=code)

    def apply(self, *items: object) -> None:
        self.cluster.ask("POST", "apply", {"items": items})


def open_shop() -> Iterator[Shop]:
    with Cluster("postgres", nodes=3) as cluster, pytest.MonkeyPatch.context() as patch:
        yield Shop(cluster, patch)


shop = pytest.fixture(open_shop, scope="module", name="shop")
# For a test that leaves the cluster broken.
own_shop = pytest.fixture(open_shop, name="own_shop")


@pytest.fixture
def cluster(shop: Shop) -> Cluster:
    return shop.cluster


@pytest.fixture
def world(shop: Shop) -> Providers:
    shop.world.calls.clear()
    shop.world.before.clear()
    return shop.world


def sheet(mail: EmailMessage) -> list[list[str]]:
    cells = list(openpyxl.load_workbook(io.BytesIO(next(mail.iter_attachments()).get_content())).active.rows)
    assert all(cell.data_type == "s" for row in cells for cell in row)
    return [[cell.value for cell in row] for row in cells]


def test_first_steps(shop: Shop, cluster: Cluster, world: Providers) -> None:
    shop.rota("channel", "add", "ops", "--type", "slack", "--url", f"{world.url}/slack/{SECRET}", "--yes")
    # The policy that came with the channel would wait 20 s for further failures.
    shop.apply({"kind": "policy", "name": "ops", "spec": cluster.ask("GET", "policies/ops")["spec"] | {"group": "1s"}})
    cluster.add({"backup": {"shell": "echo disk is full; exit 3"}})
    shop.run("backup", 6)
    assert re.search("FAILED backup: exit 3.*disk is full", world.wait("slack")[0].text), "a first channel hears of a failure"
    assert cluster.ask("GET", "policies:simulate")["items"][0]["messages"] == 1, "a simulation counts the same"
    shop.rota("cluster", "key", "add")
    # Each step is refused, with 5, until all members have followed the one before.
    for words in ["use", "2"], ["rm", "1", "--yes"]:
        eventually(lambda: "✓" in cluster.rota("cluster", "key", *words, codes=(0, 5)), what=f"key {words[0]}")
    shown = "".join(shop.rota(*line.split()) for line in ["channel test ops", "message list", "incident list", "policy simulate"])
    exported = shop.rota("export", "channel")
    assert SECRET not in shown + exported + shop.rota("audit", "list"), "its address outlives the cluster's key, and shows nowhere"
    assert "nothing to change" in shop.rota("apply", "-f", "-", text=exported), "its export applies unchanged"
    shop.rota("policy", "rm", "ops", "--yes")


def test_nightly_batch(shop: Shop, cluster: Cluster, world: Providers) -> None:
    shop.scene("nightly-batch", {"/opt/batch/run": "sleep 13", "4h": "1s", "10m": "1s", "20m": "10s"})
    shop.rota("job", "run", "batch")
    first = world.wait("twilio-call", 2)[0].form
    shop.rota("incident", "ack", next(item["id"] for item in cluster.all("incidents") if item["subject"] == "batch"))
    eventually(lambda: all(item["subject"] != "batch" for item in cluster.all("incidents")), what="the batch has ended")
    calls = sorted(item["to"][-1] for item in cluster.all("messages", job="batch"))
    assert calls == ["1", "2"], f"two are called, after the acknowledgement no third, and nobody with good news: {calls}"
    answers = [requests.post(first["StatusCallback"] + more, {"CallStatus": "completed"}).status_code for more in ("x", "")]
    assert answers == [404, 200] and len(eventually(lambda: list(cluster.all("messages", q="completed")))) == 1, "a receipt is logged"


def test_workday_figures(shop: Shop, world: Providers) -> None:
    for command, code in ("exit 1", 6), ("exit 0", 0):
        shop.scene("workday-figures", {"/opt/sync/run": command})
        shop.rota("job", "run", "sync", "--wait", "--graph", code=code)
    texts = [call.json["markdown"]["text"] for call in world.calls["dingtalk"]]
    assert texts == ["**2 只基金的持仓**\n\nfund | value\n\nA | 5\n\nB | 2"], "the figures come only after a good sync"


def test_valuation(shop: Shop, cluster: Cluster, world: Providers) -> None:
    shop.scene("valuation")
    shop.run("valuation")
    values = {mail["To"]: [row[3] for row in sheet(mail)[1:]] for mail in world.calls["mail"]}
    assert values == {"ada@x.example": ["1", "2"], "li@x.example": ["4"]}, "each customer gets their own rows"
    assert "Dear" not in str(list(cluster.all("messages"))), "the log has no text of them"


def test_approval(shop: Shop, world: Providers) -> None:
    shop.scene("approval", {"4h": "1s", "1d": "2s"})
    shop.rota("job", "run", "sign-off")
    mails = world.wait("mail", 3)[:3]
    command = mails[0].get_body("plain").get_content().split()[:4]
    shop.rota(*command[1:])
    eventually(lambda: "RECOVERED" in world.calls["mail"][-1]["Subject"])
    assert len({(mail["To"], mail["References"]) for mail in mails}) == 1, "the approver is reminded in one thread until she answers"
    assert "sign-off 等待" in shop.rota("template", "preview", "reminder", command[-1], "--language", "zh"), "a template has a preview"


def test_warehouse(shop: Shop, cluster: Cluster, world: Providers) -> None:
    shop.scene("warehouse")
    shop.run("warehouse/refresh", 6)
    eventually(lambda: list(cluster.all("messages", channel="phone-cn", state="sent")))
    assert "失败 warehouse/refresh" in world.calls["aliyun-call"][0].query["TtsParam"], "an error of the warehouse rings"


def test_service(shop: Shop, world: Providers) -> None:
    world.before["shop"] = lambda: len(world.calls["pagerduty"]) < 2 and 503
    world.before["pagerduty"] = lambda: len(world.calls["pagerduty"]) == 1 and 503
    shop.scene("service", {"https://shop.example.com": f"{world.url}/shop", "30s": "1s"})
    calls = [call.json for call in world.wait("pagerduty", 3)]
    assert [call["event_action"] for call in calls] == ["trigger", "trigger", "resolve"], "an alert, tried again, and then its end"
    assert len({call["dedup_key"] for call in calls}) == 1, "all under one key"
    shop.rota("job", "rm", "shop-answers", "--yes")


def test_birthdays(shop: Shop, cluster: Cluster, world: Providers) -> None:
    shop.rota("channel", "test", "sales")
    victim, calls = courier(cluster), world.calls["aliyun-sms"]
    world.before["aliyun-sms"] = lambda: len(calls) == 15 and cluster.testnet("kill", victim)
    shop.scene("birthdays")
    shop.rota("job", "run", "birthdays")
    world.wait("aliyun-sms", 40, 90)
    cluster.testnet("start", victim)
    eventually(lambda: not list(cluster.all("runs", state="running")) + cluster.ask("GET", "triggers")["items"])
    assert "39 of 40" in shop.run("birthdays", 6), "the run names the one that was under way"
    assert len(calls) == len({call.query["PhoneNumbers"] for call in calls}) == 40, "40 greetings, through a death and a second run"


def test_hostile_text(shop: Shop, cluster: Cluster, world: Providers) -> None:
    phone, aliyun = {"user": "u", "from": "+1"}, {"template_code": "T", "variables": {"v": "{{text}}"}}
    narrow = {ord(sign) + 0xFEE0: sign for sign in "<>[]*`#_~"}

    def from_html(text):
        return "<" not in text and html.unescape(text)

    def from_chat(text):
        return not re.search(r"[<>\[*`]", text) and text.translate(narrow).replace("\n\n", "\n")

    ways = [
        (world.channel("webhook"), lambda call: call.json["data"]["text"]),
        (world.channel("dingtalk"), lambda call: from_chat(call.json["markdown"]["text"])),
        (world.channel("wecom"), lambda call: from_chat(call.json["markdown"]["content"])),
        (world.channel("feishu"), lambda call: from_chat(call.json["content"]["text"])),
        (world.channel("slack"), lambda call: from_html(call.json["text"])),
        (world.channel("telegram"), lambda call: from_html(call.json["text"])),
        (world.channel("teams"), lambda call: call.json["attachments"][0]["content"]["body"][0]["inlines"][0]["text"]),
        (world.channel("pagerduty"), lambda call: call.json["payload"]["custom_details"]["text"]),
        (world.channel("alertmanager"), lambda call: call.json[0]["annotations"]["description"]),
        (world.channel("twilio-sms", **phone), lambda call: call.form["Body"]),
        (world.channel("twilio-call", **phone), lambda call: ElementTree.fromstring(call.form["Twiml"])[0].text),
        (world.channel("aliyun-sms", **phone | aliyun), lambda call: json.loads(call.query["TemplateParam"])["v"]),
        (world.channel("aliyun-call", **phone | aliyun), lambda call: json.loads(call.query["TtsParam"])["v"]),
        (world.channel("http", "json", body='["{{text}}"]'), lambda call: call.json[0]),
        (world.channel("http", "xml", encoding="xml", body='<a>{{text}}</a>'), lambda call: ElementTree.fromstring(call.text).text),
        (world.channel("http", "url", method="GET", url=world.url + "/url?t={{text}}"), lambda call: call.query["t"]),
    ]
    text = " ".join(HOSTILE)
    for channel, read in ways:
        shop.apply(channel)
        shop.rota("message", "send", channel["name"], text, "--to", "+2", "--wait")
        assert read(world.calls[channel["name"]][-1]) == text, f"text stays text: {channel['name']}"
    shop.rota("message", "send", "mail", text, "--title", text, "--to", "ada@x.example", "--wait")
    rows = {"connection": shop.database, "statement": " UNION ALL ".join(['SELECT ?::text AS "=A1"'] * 8), "parameters": HOSTILE[:8]}
    for name in "报告.xlsx", "rows.csv":
        cluster.add({"rows": {"sql": rows, "message": {"channel": "mail", "to": "a@b", "template": {"text": "x"}, "attach": name}}})
        shop.run("rows")
    mail, xlsx, plain = world.calls["mail"]
    assert mail["Subject"] == text.replace("\n", " ") and not mail["Bcc"], "in a header"
    assert text in mail.get_body("plain").get_content().replace("\r", "") and "<Dial>" not in mail.get_body().get_content(), "in a mail"
    assert sum(sheet(xlsx), []) == ["=A1"] + HOSTILE[:8] and next(xlsx.iter_attachments()).get_filename() == "报告.xlsx", "in XLSX"
    cells = sum(csv.reader(io.StringIO(next(plain.iter_attachments()).get_content()[1:])), [])
    assert cells == ["'=A1", "'=1+1", "'@SUM(A1)"] + HOSTILE[2:8], "in CSV"


def test_callers(shop: Shop, cluster: Cluster, world: Providers) -> None:
    for _ in range(2):
        shop.rota("message", "send", "mail", "hello", "--to", "ada@x.example", "--key", "order-1", "--wait")
    assert len(world.calls["mail"]) == 1, "one key, one mail"
    assert "550 as the address" in shop.rota("message", "send", "mail", "x", "--to", "550@x.example", "--wait", code=1)
    cluster.add({"grey": {"message": {"channel": "mail", "to": "451@x.example", "template": {"text": "x"}}}})
    grey = cluster.ask("POST", "jobs/grey/runs", wait="60s")["run"]
    eventually(lambda: any(message["attempts"] for message in cluster.all("messages", job="grey")))
    shop.rota("kill", grey, "--wait", "--yes")
    [message] = eventually(lambda: list(cluster.all("messages", job="grey", state="withdrawn")))
    assert message["attempts"][0]["outcome"] == "later", "what waits is withdrawn with its run"
    shop.rota("watchdog", f"{world.url}/watcher", "--every", "1s")
    assert world.wait("watcher"), "a watcher is pinged"
    shop.rota("job", "rm", "rota/watchdog", "--yes")


def test_mailto(shop: Shop, cluster: Cluster, world: Providers) -> None:
    shop.rota("job", "import", "crontab", "-", "--yes", text="MAILTO=ada@x.example,root\n0 0 29 2 * true\n0 0 29 2 * echo done\n")
    for job in sorted((job["name"] for job in cluster.all("jobs") if "mailto" in job["spec"]), reverse=True):
        shop.run(job)
    eventually(lambda: list(cluster.all("messages", channel="(sendmail)", state="sent")))
    [mail] = world.wait("mail")
    assert mail["Subject"].endswith("> echo done") and "done" in mail.get_body().get_content(), "cron's mail by the channel"
    assert (cluster.folder / "spool").read_text().count("To: root") == 1, "and by sendmail"


def test_quiet_troubles(own_shop: Shop) -> None:
    shop, cluster, world = own_shop, own_shop.cluster, own_shop.world
    kinds = ["late", "no-node", "not-started", "node-down", "store-trouble"]
    shop.apply(world.channel("webhook"), {"kind": "policy", "name": "all", "spec": {"when": kinds, "late_by": "1s", "channel": "webhook"}})
    shop.rota("silence", "add", "hush*")
    nowhere = {"schedule": "@every 1s", "start_deadline": "2s", "shell": "true", "where": {"tags": {"gpu": "yes"}}}
    cluster.add({"nowhere": nowhere, "hushed": nowhere})
    world.wait("webhook", 1)
    eventually(lambda: {item["kind"] for item in cluster.all("incidents") if item["subject"] == "nowhere"} == set(kinds[:3]))
    cluster.testnet("kill", next(node for node in ("n1", "n2") if node != courier(cluster)))
    world.wait("webhook", 2)
    cluster.testnet("kill", "store")
    told = [call.json["data"]["alert"]["kind"] for call in world.wait("webhook", 3)]
    assert told == ["no-node", "node-down", "store-trouble"], f"each cause is told once, the last without the store: {told}"


def test_examples(shop: Shop, cluster: Cluster) -> None:
    metrics = "".join(cluster.session.get(cluster.url_of(member) + "/metrics").text for member in ("n1", "m1"))
    texts = "".join((ROOT / "examples" / name).read_text() for name in ("prometheus/rules.yaml", "grafana/dashboard.json"))
    assert all(name in metrics for name in re.findall(r"rota_\w+", texts)), "rules and dashboard name real metrics"
    pages = "".join((ROOT / "docs/reference/details" / name).read_text() for name in ("messages.md", "alerts.md"))
    manual = "".join(re.findall(r"```yaml(.*?)```", pages, re.S))
    for text in manual, (ROOT / "examples/channels.yaml").read_text():
        shop.rota("apply", "--plan", "-f", "-", text=text, code=1)
