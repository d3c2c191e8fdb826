"""Applications lose no work to deploys, unfit nodes or pauses, and the released libraries keep working."""

import signal
import subprocess
import sys
import tarfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from harness.cluster import FIXTURES, eventually
from harness.deployment import Deployment, Event, deployment
from harness.watched import Webhook

APPS = ["java", "python"]


def await_each_time(site: Deployment, job: str, period: int, end: float, *others: str) -> None:
    """Waits until each scheduled time of `job` has succeeded, in `others` too, from the first that began until `end`."""
    def times(name: str, kind: str) -> set[int]:
        return {int(event.scheduled_time) for event in site.events(kind) if event.job == name}

    for name in job, *others:
        eventually(
            lambda: times(name, "success") >= set(range(min(times(job, "begin")), int(end), period)), what=f"no time of {name} is left"
        )


def add_long_jobs(site: Deployment, app: str) -> list[str]:
    """Adds a chain of two jobs and a sharded job, whose runs outlast the workers' grace, and returns their names."""
    schedule = {"schedule": "*/2 * * * * *", "misfire": "all(1000)"}
    common = {"overlap": "allow", "keep": {"runs": 10_000}, "worker": {"app": app, "handler": "nap", "payload": 4}}
    jobs = {
        f"{app}/long": {**common, **schedule},
        f"{app}/next": {**common, "after": f"{app}/long"},
        f"{app}/sharded": {**common, **schedule, "shards": 2},
    }
    site.cluster.add(jobs)
    return list(jobs)


def await_each_timer(site: Deployment) -> None:
    def subjects(kind: str) -> set[tuple[str, str]]:
        return {(event.job, event.subject) for event in site.events(kind)}

    eventually(lambda: subjects("set") <= subjects("success"), what="every timer has succeeded")


@pytest.mark.timeout(3600)
@pytest.mark.parametrize("store", ["postgres", *(pytest.param(store, marks=pytest.mark.full) for store in ("sqlite", "etcd"))])
def test_rolling_deploys_lose_nothing(store: str, is_full: bool) -> None:
    deploys, replicas, rate = (20, 4, 6.25) if is_full else (2, 2, 2)
    with deployment(store) as site, ThreadPoolExecutor() as threads:
        cluster, url, webhook = site.cluster, site.balancer(), Webhook()
        cluster.rota("channel", "add", "ops", "--type", "webhook", "--url", webhook.url, "--yes")
        for app in APPS:
            site.add_app(app, url, rate)
        workers = {app: [site.start(app) for _ in range(replicas)] for app in APPS}
        long_jobs = {job for app in APPS for job in add_long_jobs(site, app)}

        def deploy(app: str, build: int) -> None:
            for _ in range(replicas):
                workers[app].append(site.start(app, build))
                # Both builds work side by side until the new one has set a timer.
                eventually(lambda: workers[app][-1].pid in {event.process for event in site.events("set")})
                workers[app][0].terminate()
                workers[app].pop(0).wait()

        with site.sending_timers():
            start, build = time.time(), 1
            while build <= deploys or not long_jobs <= {event.job.partition("#")[0] for event in site.events("abort")}:
                build += 1
                assert build < deploys + 20, "no deploy has interrupted a long run"
                list(threads.map(deploy, APPS, [build] * 2))
        end = time.time()
        await_each_timer(site)
        for app in APPS:
            await_each_time(site, f"{app}/tick", 1, end)
            await_each_time(site, f"{app}/long", 2, end, f"{app}/next")
            await_each_time(site, f"{app}/sharded#1", 2, end, f"{app}/sharded#2")
            eventually(lambda: {timer["state"] for timer in cluster.all(f"jobs/{app}%2Forder/timers")} == {"done"})
        for subject, history in site.histories().items():
            assert set(history[::2]) == {"begin"} and "begin" not in history[1::2], f"handlers of {subject} overlap: {history}"
            assert "success" not in history[:-1], f"{subject} ran again after its success: {history}"
        states = Counter(run["state"] for run in cluster.all("runs"))
        assert set(states) <= {"succeeded", "returned", "running"}, states
        assert not [alert for alert in webhook.alerts if is_full or alert["kind"] in ("failed", "declaration-refused")]
        counts = Counter(event.kind for event in site.events())
        print(f"{store}: {build - 1} deploys in {end - start:.0f} s, {counts['set'] / (end - start):.0f} timers a second, {counts}")


def test_a_run_that_falls_due_during_a_rollback_goes_to_the_older_build() -> None:
    with deployment(nodes=1) as site:
        site.add_app("python", site.nodes[0])
        site.start("python", 1)
        # This keeps the newer build listed at the node, as a worker does that has left through another node.
        poll = {"app": "python", "build": 2, "worker": "gone/1/a", "handlers": ["nap"], "free": 0, "wait_ms": 1}

        def is_build_listed() -> bool:
            return site.cluster.session.post(f"{site.nodes[0]}/v1/work:poll", json=poll).ok

        task = {"app": "python", "handler": "nap", "payload": 0}
        eventually(is_build_listed)
        site.cluster.add({"report": {"schedule": "* * * * * *", "worker": task | {"build": 2}}})
        due = time.time() + 2
        eventually(lambda: is_build_listed() and time.time() > due)
        site.cluster.add({"report": {"schedule": "* * * * * *", "worker": task | {"build": 1}}})
        eventually(lambda: is_build_listed() and "report" in {event.job for event in site.events("success")}, 40)


def make_unfit(site: Deployment, fault: str, monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = site.cluster
    if fault == "drained":
        cluster.rota("node", "drain", "n1", "--yes")
    elif fault == "full":
        cluster.add({"blocker": {"shell": "sleep 600", "where": {"nodes": ["n1"]}}})
        cluster.ask("POST", "jobs/blocker/runs")
        eventually(lambda: list(cluster.all("runs", job="blocker", state="running")))
    else:
        subprocess.run(["gcc", "-shared", "-fPIC", FIXTURES / "old-clock.c", "-o", site.folder / "clock.so"], check=True)
        with monkeypatch.context() as patch:
            patch.setenv("LD_PRELOAD", str(site.folder / "clock.so"))
            patch.setenv("OLD_CLOCK_OFFSET", "-600")
            cluster.restart("n1")
        eventually(lambda: "level=error event=clock." in (site.folder / "n1/log").read_text())


@pytest.mark.parametrize("fault", ["full", "drained", "clock"])
def test_an_unfit_node_delays_no_job_of_a_worker(fault: str, is_full: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    with deployment("postgres") as site:
        site.cluster.restart("n1", "--slots", 1)
        # These workers almost always begin at n1.
        site.add_app("listed", ",".join(site.nodes[:1] * (1 if fault == "full" else 6) + site.nodes[1:2] * (fault != "full")))
        site.add_app("java" if is_full else "balanced", site.balancer())
        if fault == "clock":
            make_unfit(site, fault, monkeypatch)
        for app in site.apps:
            site.start(app)
        with site.sending_timers():
            start = time.time()
            if fault != "clock":
                make_unfit(site, fault, monkeypatch)
            end = time.time() + (70 if is_full else 4)
            for app in site.apps:
                await_each_time(site, f"{app}/tick", 1, end)
        await_each_timer(site)
        due = {(event.job, event.subject): event.time for event in site.events("set")}

        def delay(event: Event) -> float:
            return event.time - (event.scheduled_time if event.job.endswith("tick") else due.get((event.job, event.subject), event.time))

        starts = [event for event in site.events("begin") if event.time > start]
        latest = max(starts, key=delay)
        print(f"{fault}: the latest of {len(starts)} runs, of {latest.job}, began after {delay(latest):.2f} s")


def test_a_timer_that_an_older_build_cannot_read_waits_for_its_own() -> None:
    with deployment(nodes=1) as site:
        site.add_app("python", site.nodes[0])
        site.start("python", 1)
        # The older build gets the timer after half of the deadline.
        site.cluster.add({"order": {"timers": {"deadline": "20s"}, "retries": 3, "worker": {"app": "python", "handler": "python/order"}}})
        script = "import rota_worker; rota_worker.Timers('order', app='python', build=2).set('k', 0, {'format': 2})"
        eventually(lambda: subprocess.run([sys.executable, "-c", script], env=site.apps["python"][1]).returncode == 0)
        eventually(lambda: "waits for build 2" in str(site.cluster.ask("GET", "jobs/order/timers/k")))
        assert site.histories()["order", "k"] == ["begin", "abort"]
        assert 'rota timer start order --reason "waits for build"' in site.cluster.rota("why", "order")
        site.cluster.rota("timer", "start", "order", "--reason", "waits for build", "--yes")
        eventually(lambda: site.histories()["order", "k"] == ["begin", "abort"] * 2)


def test_one_worker_runs_jobs_that_no_single_node_allows() -> None:
    with deployment() as site:
        site.add_app("python", ",".join(site.nodes))
        site.start("python")
        task = {"app": "python", "handler": "nap", "payload": 0}
        jobs = {f"at-{node}": {"schedule": "*/5 * * * * *", "where": {"nodes": [node]}, "worker": task} for node in ("n1", "n2")}
        site.cluster.add(jobs)
        eventually(lambda: set(jobs) <= {event.job for event in site.events("success")}, what="both jobs have run")


def test_a_jvm_that_is_stopped_for_ten_seconds_finishes_its_runs() -> None:
    with deployment(nodes=1) as site:
        site.add_app("java", site.nodes[0])
        worker = site.start("java")
        site.cluster.add({"long": {"worker": {"app": "java", "handler": "nap", "payload": 13}}})
        site.cluster.ask("POST", "jobs/long/runs")
        eventually(lambda: "long" in {event.job for event in site.events("begin")})
        worker.send_signal(signal.SIGSTOP)
        time.sleep(10)
        worker.send_signal(signal.SIGCONT)
        assert eventually(lambda: [run["state"] for run in site.cluster.all("runs", job="long") if run["state"] != "running"]) == [
            "succeeded"
        ]


@pytest.mark.parametrize("with_timers", ["0.3.0", "0.4.0"])
def test_the_released_libraries_work_unchanged(with_timers: str, tmp_path: Path) -> None:
    """The archives are `git archive` of each release's `clients` folder, without tests."""
    with deployment(nodes=2) as site:
        url = site.balancer()
        for app, release, rate in ("python2", "0.2.0", 0), ("python3", with_timers, 2), ("java", with_timers, 2):
            with tarfile.open(FIXTURES / f"released_clients/{release}.tar.xz") as archive:
                archive.extractall(tmp_path / app)
            site.add_app(app, url, rate, tmp_path / app)
        workers = [site.start(app) for app in site.apps]
        with site.sending_timers():
            eventually(lambda: {"python3/order", "java/order"} <= {event.job for event in site.events("success")})
        await_each_timer(site)
        site.cluster.add({"long": {"worker": {"app": "python3", "handler": "nap", "payload": 600}}})
        site.cluster.ask("POST", "jobs/long/runs")
        eventually(lambda: "long" in {event.job for event in site.events("begin")})
        site.start("python3")
        workers[1].terminate()
        eventually(lambda: sorted(run["state"] for run in site.cluster.all("runs", job="long")) == ["returned", "running"])
        for app in site.apps:
            await_each_time(site, f"{app}/tick", 1, time.time())
