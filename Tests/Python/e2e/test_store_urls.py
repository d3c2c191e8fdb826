"""What a store's URL may say, and what the programs print about it."""

import contextlib
import os
import random
import string
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from harness.cluster import PROGRAMS, ROOT, eventually, free_port
from harness.company_postgres import psql
from harness.fleet import empty_fleet
from harness.rehearsal import Original
from harness.store_copies import base_backup

# Aurora answers so with its default settings.
NO_WAL_POSITION = """
    ALTER FUNCTION pg_catalog.pg_current_wal_lsn() RENAME TO hidden_wal_lsn;
    CREATE FUNCTION pg_catalog.pg_current_wal_lsn() RETURNS pg_lsn LANGUAGE plpgsql
    AS $$ BEGIN RAISE 'wal_level must be set to logical' USING ERRCODE = '55000'; END $$
"""


def output(*words: object, **variables: str) -> str:
    command = [str(PROGRAMS / str(words[0])), *map(str, words[1:])]
    return subprocess.run(command, env=variables, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def test_no_part_of_a_password_is_printed(tmp_path: Path) -> None:
    chance, place = random.Random(5), f"127.0.0.1:{free_port()}"

    def check(number: int, pieces: list[str], password: str) -> None:
        file = tmp_path / f"{number}.url"
        file.write_text(f"etcd://app:{password}@{place}/rota?quota=none")
        postgres = f"postgres://app:{password}@{place}"
        printed = [
            output("rota-master", "store", "show", "--store", f"{postgres}/app"),
            output("rota-master", "store", "show", "--store", f"{postgres}/app?sslmode=sometimes"),
            output("rota-master", "store", "show", "--store", f"mysql://app:{password}@{place}/app"),
            output("rota-master", "store", "show", "--store-file", file),
            output("rota-master", "store", "show", "--store-file", f"{postgres}/app"),
            output("rota-master", "init", f"{postgres}/app"),
            output("rota", "status", HOME=str(tmp_path), ROTA_URL=f"http://app:{password}@{place}", ROTA_TOKEN="none"),
        ]
        assert place in printed[0] and place in printed[-1], "the host is found"
        assert not [(piece, text) for piece in pieces for text in printed if piece in text], password

    cases = []
    for number in range(16):
        pieces = ["".join(chance.choices(chance.choice([string.digits, "QXZJqxzj"]), k=5)) for _ in range(4)]
        cases.append((number, pieces, "".join(piece + chance.choice([*"/@?#:%&=,[] '\\é", "://", "%zz"]) for piece in pieces)))
    with ThreadPoolExecutor(2) as threads:
        list(threads.map(lambda case: check(*case), cases))


def test_a_mistake_is_refused_and_never_called_an_outage() -> None:
    with empty_fleet("postgres") as fleet:
        host = fleet.host("first")
        for url, words in {
            f"{fleet.store}?options=-csearch_path%3Dteam": "?schema=",
            f"{fleet.store}?target_session_attrs=standby": "always uses the primary",
            f"{fleet.store}?sslmode=requir": "sslmode is not one of",
            f"{fleet.store}?sslmode=require": "does not support SSL",
            f"{fleet.store}?sslrootcert=system&sslmode=require": "needs sslmode=verify-full",
            f"{fleet.store}?durability=yes": "can only be provider",
            f"postgres://rota@{fleet.store.partition('@')[2]}": "no password supplied",
            "postgres://rota@127.0.0.1:http/rota": "not a number",
        }.items():
            refusal = host.run("rota-master", "init", "--store", url, *host.options, code=1)
            assert words in refusal and "unavailable" not in refusal and not host.files(), refusal

        host.run("rota-master", "init", "--store", fleet.store, *host.options)
        (host.home / "etc/store.url").write_text(f"{fleet.store}?options=-csearch_path%3Dteam")
        host.start("master")
        assert "store.option-ignored" in (host.home / "master.log").read_text()
        assert "search_path" in host.rota("doctor", "--local", "--config-folder", "etc", code=None)


@pytest.mark.parametrize("service", ["aurora", "neon"])
def test_an_imitated_service_runs_jobs_and_may_not_go_backwards(service: str) -> None:
    with empty_fleet("postgres") as fleet, contextlib.ExitStack() as stack:
        script, server, plain = ROOT / "testnet/postgres", fleet.folder / "store", fleet.store
        if service == "aurora":
            psql(plain, NO_WAL_POSITION)
        else:
            psql(plain, "ALTER SYSTEM SET fsync = off")
            psql(plain, "SELECT pg_reload_conf()")
            eventually(lambda: psql(plain, "SHOW fsync") == ["off"])
            refused = fleet.host("refused")
            assert "durability=provider" in refused.run("rota-master", "init", "--store", plain, *refused.options, code=1)
            fleet.store += "?durability=provider"
        original = Original(fleet, host := fleet.first_host("master", "node"))
        for verb in "stop", "start":
            subprocess.run([script, verb, server], check=True)
        original.await_ticks(3)

        earlier = fleet.folder / "earlier"
        stack.callback(subprocess.run, [script, "remove", earlier], check=True)
        base_backup(plain, server, earlier)
        original.await_ticks(3)
        subprocess.run([script, "stop", server], check=True)
        (earlier / "port").write_text((server / "port").read_text())
        subprocess.run([script, "start", earlier, "--while", str(os.getpid())], check=True)
        eventually(lambda: "store accept" in (host.home / "node.log").read_text(), what="the node refuses the store")
        host.run("rota-master", "store", "accept", "--yes", "--config", "etc/master.conf")
        original.await_ticks(3)
        assert len(ticks := original.ticks()) == len(set(ticks)), "no time has run twice"
