"""Each input with a limit: at its usual size, at ten times that, and beyond the limit, with every member capped at 512 MB.
Crontabs, messages, templates and parameters are also tried on either side of the limit that `GET /v1` states.

Only --full tries the large sizes. `make bench-limits` shows the table of processor time and peak memory.
"""

import os
import subprocess
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import requests

from harness.cluster import PROGRAMS, Cluster, eventually

CAP_BYTES = 512_000_000
pytestmark = pytest.mark.xdist_group("limits")


class Receiver(BaseHTTPRequestHandler):
    """Takes whatever tasks and channels send."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


@dataclass
class Row:
    what: str
    size: str
    outcome: str
    seconds: float
    peak_bytes: int
    is_refusal: bool


class Trial:
    """A cluster under the cap, and what was measured in it."""

    def __init__(self, cluster: Cluster, receiver: str, is_full: bool) -> None:
        self.cluster = cluster
        self.is_full = is_full
        self.receiver = receiver
        self.rows: list[Row] = []
        self.has_large_jobs = False
        self.secrets = cluster.folder / "secrets"
        self.secrets.mkdir()
        # Only a runner that starts anew hears of the folder.
        cluster.testnet("down")
        cluster.add_flags("n1", "--secrets", str(self.secrets))
        cluster.testnet("up", "--no-examples", *cluster.shape)
        self.stated: dict[str, int] = cluster.session.get(f"{cluster.url}/v1").json()["limits"]
        # It has surely begun once it has run something.
        cluster.add({"first": {"shell": "true"}})
        self.run("first")
        runner = int((cluster.folder / "n1/runner/pid").read_text())
        self.pids = {"master": cluster.pid_of("m1"), "node": cluster.pid_of("n1"), "runner": runner}
        for pid in self.pids.values():
            subprocess.run(["prlimit", "--pid", str(pid), f"--data={CAP_BYTES}"], check=True)

    def sizes(self, usual: int) -> list[int]:
        return [usual, 10 * usual] if self.is_full else [usual]

    def run(self, name: str) -> str:
        """Starts a job, and answers how it has ended."""
        self.cluster.ask("POST", f"jobs/{name}/runs")
        ended = eventually(lambda: [run for run in self.cluster.all("runs", job=name) if run["finished"]], what=f"{name} has ended")
        return ended[0]["state"]

    def send(self, method: str, path: str, body: Any = None, **query: Any) -> requests.Response:
        return self.cluster.session.request(method, f"{self.cluster.url}/v1/{path}", json=body, params=query)

    def measure(self, what: str, size: str, member: str, act: Callable[[], str], expected: str) -> None:
        """Notes what `act` costs `member`. Its outcome must begin with `expected`."""
        pid = self.pids[member]
        # proc(5): 5 sets the peak back to what the process has now.
        Path(f"/proc/{pid}/clear_refs").write_text("5")
        before = processor_seconds(pid)
        outcome = act()
        assert outcome.startswith(expected), f"{what}, {size}: {outcome}"
        assert all(map(is_alive, self.pids.values())), f"{what}, {size}: a member has ended"
        is_refusal = expected in ("413", "422", "failed")
        self.rows.append(Row(what, size, outcome, processor_seconds(pid) - before, peak_bytes(pid), is_refusal))

    def request(self, what: str, size: str, status: int, method: str, path: str, body: Any = None, **query: Any) -> requests.Response:
        answers: list[requests.Response] = []

        def act() -> str:
            answers.append(self.send(method, path, body, **query))
            outcome = f"{answers[0].status_code}, {len(answers[0].content) / 1000:,.1f} kB"
            return outcome if answers[0].status_code == status else f"{outcome}: {answers[0].text[:300]}"

        self.measure(what, size, "master", act, str(status))
        return answers[0]

    def large_jobs(self) -> list[str]:
        """Seventeen jobs of a million bytes in the tenant `large`."""
        names = [f"large{number}" for number in range(17)]
        if not self.has_large_jobs:
            task = {"url": self.receiver, "method": "POST", "body": "x" * 1_000_000}
            self.cluster.add({name: {"http": task} for name in names}, tenant="large", portion=1)
            self.has_large_jobs = True
        return names


def processor_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def peak_bytes(pid: int) -> int:
    return int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) * 1024


def is_alive(pid: int) -> bool:
    path = Path(f"/proc/{pid}/status")
    return path.exists() and "VmHWM:" in path.read_text()


@pytest.fixture(scope="module")
def trial(is_full: bool) -> Iterator[Trial]:
    receiver = ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    with Cluster() as cluster:
        trial = Trial(cluster, f"http://127.0.0.1:{receiver.server_port}/", is_full)
        yield trial
        print("\n| input | size | outcome | CPU, s | peak RSS, MB |\n|---|---|---|---|---|")
        for row in trial.rows:
            print(f"| {row.what} | {row.size} | {row.outcome} | {row.seconds:.2f} | {row.peak_bytes / 1e6:.0f} |")
    # Times mean nothing without optimisation.
    if is_full and PROGRAMS.name != "debug":
        assert all(row.seconds < 1 for row in trial.rows if row.is_refusal), "each refusal took less than a second"


def test_crontabs(trial: Trial) -> None:
    cases = [(4, 60, lines, 200) for lines in trial.sizes(100)] + [(4, 60_000, 3_000, 413), (1, 20_000, 5_000, 413)]
    # Each line counts with its copy of the variable, and with less than 400 bytes more.
    most = trial.stated["crontab_bytes"]
    cases += [(1, 20_000, most // 20_400, 200), (1, 20_000, most // 20_000 + 1, 413)]
    for variables, length, lines, status in cases:
        text = "".join(f"V{number}={'x' * length}\n" for number in range(variables))
        text += "".join(f"0 1 * * * /opt/p{number}\n" for number in range(lines))
        size = f"{lines:,} lines under {variables} × {length:,} bytes"
        trial.request("crontab", size, status, "POST", "import:crontab", {"text": text}, dry_run=1)


def test_messages(trial: Trial) -> None:
    channel = {"kind": "channel", "name": "hook", "spec": {"type": "webhook", "url": trial.receiver, "rate": 1}}
    trial.cluster.ask("POST", "apply", {"items": [channel]})
    stored = 0
    page_bytes = trial.stated["page_bytes"]
    most = trial.stated["request_messages_bytes"] // (50 * 4096)
    # One less than the most leaves room for what a message has besides its text.
    for repeats, status in [(1, 202), (10, 202), (most - 1, 202), (most + 1, 422), (240, 422)]:
        body = {"channel": "hook", "to": [f"r{number}" for number in range(50)], "parameters": {"a": "x" * 4096}}
        body["template"] = {"text": "{{parameters.a}}" * repeats}
        trial.request("message", f"{4 * repeats} KiB to 50 recipients", status, "POST", "messages", body)
        if status == 202:
            stored += 50 * 4096 * repeats
            page = trial.request("page of messages", f"{stored / 1e6:.1f} MB stored", 200, "GET", "messages", limit=1000)
            assert (page.json()["next"] is None) == (stored < page_bytes)
            assert 0.9 * min(stored, page_bytes) < len(page.content) < page_bytes + 200
    assert len({item["id"] for item in trial.cluster.all("messages")}) == 150, "the pages have each message once"


def test_templates(trial: Trial) -> None:
    cluster = trial.cluster
    secret = trial.secrets / "s"
    secret.touch(mode=0o600)
    secret.write_text("s" * 60_000)
    cluster.add({"long": {"shell": "sleep 600"}}, tenant="bank")
    cluster.ask("POST", "jobs/long/runs", tenant="bank", wait="30s")

    most = trial.stated["filled_bytes"] // 60_000
    for repeats, state in [(count, "succeeded") for count in trial.sizes(5) + [most]] + [(most + 1, "failed"), (20_000, "failed")]:
        name = f"post{repeats}"
        task = {"url": trial.receiver, "method": "POST", "body": "{{secret.S}}" * repeats}
        cluster.add({name: {"http": task, "secrets": {"S": f"file:{secret}"}}})
        trial.measure("HTTP body", f"{repeats:,} × a secret of 60,000 bytes", "runner", lambda: trial.run(name), state)
    assert "would exceed 4MB" in next(cluster.all("runs", job="post20000"))["reason"], "the run says why it has failed"
    other = next(cluster.all("runs", tenant="bank"))
    assert other["state"] == "running", "another tenant's job is still running"
    cluster.ask("POST", f"runs/{other['id']}:kill", tenant="bank")


def test_parameters(trial: Trial) -> None:
    most = trial.stated["parameters"]
    for count in trial.sizes(3) + [most, most + 1] + trial.sizes(3_000):
        spec = {"shell": "true", "parameters": {f"p{number}": {} for number in range(count)}}
        items = [{"name": f"with{count}", "spec": spec}]
        trial.request("manifest", f"{count:,} parameters", 200 if count <= most else 422, "POST", "apply", {"items": items})
    for count in trial.sizes(10_000):
        body = {"parameters": {f"q{number}": "1" for number in range(count)}}
        answer = trial.request("start", f"{count:,} unknown parameters", 422, "POST", "jobs/with3/runs", body)
        assert len(answer.json()["errors"]) == trial.stated["faults"] + 1


def test_graphs(trial: Trial) -> None:
    for count in trial.sizes(300):
        hub = f"hub{count}"
        waiting = {f"{hub}-{number}": {"shell": "true", "schedule": "0 0 1 1 *", "after": hub} for number in range(count)}
        trial.cluster.add({hub: {"shell": "true"}} | waiting, portion=count + 1)
        answer = trial.request("graph", f"{count:,} jobs after one", 200, "GET", f"jobs/{hub}/graph")
        assert {item["row"] for item in answer.json()["items"]} == set(range(count))
    if trial.is_full:
        spec = {"shell": "true", "schedule": "0 0 1 1 *", "after": trial.large_jobs()}
        trial.request("graph", "a job after 17 MB of jobs", 413, "POST", "jobs", {"name": "last", "spec": spec}, tenant="large")


def test_commits(trial: Trial) -> None:
    def manifests(count: int) -> dict[str, Any]:
        return {"items": [{"name": f"j{number}", "spec": {"shell": "true"}} for number in range(count)]}

    for count in trial.sizes(100):
        trial.request("apply", f"{count:,} jobs", 200, "POST", "apply", manifests(count), tenant=f"t{count}")
        trial.request("page of jobs", f"{count:,} jobs", 200, "GET", "jobs", tenant=f"t{count}", limit=1000)
    if not trial.is_full:
        return
    trial.large_jobs()
    assert trial.request("page of jobs", "17 MB stored", 200, "GET", "jobs", tenant="large", limit=1000).json()["next"]
    trial.request("apply", "pruning 17 MB of jobs", 413, "POST", "apply", manifests(1), tenant="large", prune=1)
    nodes = [f"{'n' * 200}{number}" for number in range(1_000)]
    trial.cluster.ask("PUT", "tenants/wide", {"spec": {"defaults": {"where": {"nodes": nodes}}}})
    trial.request("apply", "10,000 jobs with defaults of 200 kB", 413, "POST", "apply", manifests(10_000), tenant="wide")
