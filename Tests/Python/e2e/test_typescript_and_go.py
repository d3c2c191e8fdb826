"""Holds the TypeScript and Go libraries against the conformance suite, and runs their own tests."""

import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from harness import library_builds
from harness.cluster import ROOT, Cluster, eventually
from harness.library_builds import GO, go_environment
from harness.shop_database import shop_database

SUITE = [sys.executable, "-B", str(ROOT / "clients/conformance/suite.py")]


@pytest.mark.slow
def test_typescript(tmp_path: Path) -> None:
    subprocess.run([*SUITE, *library_builds.typescript(tmp_path, "protocol-worker")], check=True)
    with shop_database("postgresql") as database:
        subprocess.run(["node", tmp_path / "library.test.js"], env=os.environ | {"SHOP_DATABASE": database.url}, check=True)


@pytest.mark.slow
def test_go(tmp_path: Path) -> None:
    races = {"GORACE": f"log_path={tmp_path}/race atexit_sleep_ms=0"}
    subprocess.run([*SUITE, *library_builds.go(tmp_path, "protocolworker", "-race")], env=os.environ | races, check=True)
    assert not [report.read_text() for report in tmp_path.glob("race.*")]
    with shop_database("postgresql") as database:
        for module in GO, GO / "internal/shop":
            environment = go_environment() | {"SHOP_DATABASE": database.url}
            subprocess.run(["go", "test", "-race", "-count=1"], cwd=module, env=environment, check=True)


def test_go_refuses_a_wrong_payload_at_compile_time(tmp_path: Path) -> None:
    calls = 'job.Add(nil, nil, "7", nil)', "job.Handle(nil, func(context.Context, *rota.Run, string) error { return nil })"
    head = 'package main; import ("context"; "rota.example/rota"); func main() { job := rota.Job[int]{}'
    (tmp_path / "wrong.go").write_text("\n".join([head, *calls, "}"]))
    done = subprocess.run(["go", "build", "-race", tmp_path / "wrong.go"], cwd=GO, env=go_environment(), capture_output=True, text=True)
    assert [line.split(":")[1] for line in done.stderr.splitlines() if "cannot use" in line] == ["2", "3"], done.stderr


def test_a_handler_that_blocks_the_event_loop_keeps_its_run_and_takes_no_other(tmp_path: Path) -> None:
    command, notes = library_builds.typescript(tmp_path, "protocol-worker"), tmp_path / "notes"
    with Cluster() as cluster, notes.open("w") as output:
        lengths = {"ten": 10, "long": 600, "next": 0}
        cluster.add({name: {"worker": {"app": "shop", "handler": "busy", "payload": seconds}} for name, seconds in lengths.items()})
        variables = {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("shop")}
        with subprocess.Popen(command, env=os.environ | variables, stdout=output) as worker:
            try:
                cluster.rota("job", "run", "ten", "--wait")
                cluster.rota("job", "run", "long")
                eventually(lambda: len(notes.read_text().splitlines()) == 2, what="the second handler has begun")
                # The library takes its event loop for blocked after one second.
                time.sleep(3)
                cluster.rota("job", "run", "next")
                with subprocess.Popen(command, env=os.environ | variables, stdout=subprocess.DEVNULL) as other:
                    try:
                        eventually(lambda: [run["state"] for run in cluster.all("runs", job="next")] == ["succeeded"], 30)
                    finally:
                        other.kill()
                cluster.rota("kill", "long", "--wait", "--yes")
                assert sorted(run["state"] for run in cluster.all("runs")) == ["killed", "succeeded", "succeeded"]
            finally:
                worker.kill()


def test_a_preloaded_module_is_not_loaded_again_for_the_library(tmp_path: Path) -> None:
    loads = tmp_path / "loads"
    (tmp_path / "exporter.js").write_text(f"require('fs').appendFileSync('{loads}', 'loaded')")
    command = library_builds.typescript(tmp_path, "protocol-worker")
    with Cluster() as cluster:
        cluster.add({"quick": {"worker": {"app": "shop", "handler": "busy", "payload": 0}}})
        variables = {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("shop")}
        with subprocess.Popen(command, env=os.environ | variables | {"NODE_OPTIONS": f"--require {tmp_path}/exporter.js"}) as worker:
            try:
                cluster.rota("job", "run", "quick", "--wait")
            finally:
                worker.kill()
    assert loads.read_text() == "loaded"
