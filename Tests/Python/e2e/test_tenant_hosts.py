"""Tenants share a host only knowingly, and a host that is set up for them keeps them apart."""

import json
import os
import subprocess
from collections.abc import Iterator

import pytest

from harness.cluster import eventually
from harness.fleet import Host, empty_fleet

SHARING = {"check-shared-user", "check-tenants-share-secrets", "check-tasks-read-key"}
TENANTS = ("trial-shop", "trial-bank")


def sharing_on(host: Host) -> set[str]:
    findings = json.loads(host.rota("doctor", "-o", "json", code=None))["items"]
    return {item["detail_coded"]["code"] for item in findings if item["status"] == "WARN"} & SHARING


def add_job(host: Host, tenant: str, name: str, **spec: object) -> None:
    host.rota("apply", "--tenant", tenant, "-f", "-", "--yes", text=json.dumps({"name": name, "spec": spec}))


def test_the_doctor_warns_of_sharing_until_it_is_meant() -> None:
    with empty_fleet("sqlite") as fleet:
        host = fleet.first_host("master")
        rule = host.home / "etc/host.rule"
        rule.touch(0o644)
        with open(host.home / "etc/node.conf", "a") as settings:
            print(f"host-rule = {rule}", file=settings)
        host.start("node")
        assert sharing_on(host) == set()
        add_job(host, "shop", "a", shell="true")
        eventually(lambda: sharing_on(host) == {"check-tasks-read-key"})
        add_job(host, "bank", "a", shell="true")
        eventually(lambda: sharing_on(host) == SHARING)
        rule.write_text("isolation none\n")
        assert sharing_on(host) == set()

        files = host.files()
        assert "only for new clusters" in host.run("rota-master", "init", "--isolate-tenants", *host.options)
        assert host.files() == files
        other = fleet.host("other")
        other.join(host.rota("cluster", "invite"))
        assert not (other.home / "etc/host.rule").exists()


@pytest.fixture
def removed_users() -> Iterator[None]:
    if os.geteuid() != 0:
        pytest.skip("it needs root")
    yield
    for tenant in TENANTS:
        subprocess.run(["userdel", "--force", "--remove", f"team-{tenant}"], capture_output=True)


@pytest.mark.usefixtures("removed_users")
def test_tenants_that_were_added_to_a_host_cannot_reach_each_other() -> None:
    shop, bank = TENANTS
    with empty_fleet("sqlite") as fleet:
        first, web = fleet.host("first"), fleet.host("web")
        first.run("rota-master", "init", "--isolate-tenants", "--store", fleet.store, *first.options)
        first.start("master")
        web.join(first.rota("cluster", "invite"))
        secrets = web.home / "etc/secrets"
        with open(web.home / "etc/node.conf", "a") as settings:
            print(f"secrets = {secrets}", file=settings)
        web.start("node")
        add_job(first, shop, "early", shell="true")
        first.rota("--tenant", shop, "job", "run", "early")
        eventually(lambda: "does not serve the tenant" in " ".join(first.rota("--tenant", shop, "why", "early", code=None).split()))

        add = ["rota-node", "tenant", "add", "--config", f"{web.home}/etc/node.conf"]
        for tenant in TENANTS:
            assert f"run as team-{tenant}" in web.run(*add, tenant)
            (secrets / tenant / "word").write_text(f"word-of-{tenant}")
            (secrets / tenant / "word").chmod(0o640)
        files = web.files()
        assert "nothing has changed" in web.run(*add, shop)
        for user in f"team-{bank}", "root":
            assert "alone" in web.run(*add, "third", "--user", user, code=1)
        assert web.files() == files

        word = {"WORD": f"file:{secrets}/{bank}/word"}
        add_job(first, bank, "holding", shell="echo $$; exec sleep 600", secrets=word)
        first.rota("--tenant", bank, "job", "run", "holding")
        process = eventually(lambda: first.rota("--tenant", bank, "run", "logs", "holding", code=None).partition("\n")[0])
        with open(f"/proc/{int(process)}/environ") as environment:
            assert f"WORD=word-of-{bank}" in environment.read()
        reads = [f"{secrets}/{bank}/word", f"/proc/{process}/environ", f"{web.home}/etc/cluster.key"]
        assert all(map(os.path.exists, reads))
        attempts = [f"cat {path}" for path in reads] + [f"kill -0 {process}", f"ls {web.home}/data/node"]
        probe = "id -un; " + "; ".join(f"{attempt} >/dev/null 2>&1 && echo 'REACHED {attempt}'" for attempt in attempts) + "; true"
        add_job(first, shop, "probe", shell=probe)
        first.rota("--tenant", shop, "job", "run", "probe", "--wait")
        assert first.rota("--tenant", shop, "run", "logs", "probe").split() == [f"team-{shop}"]
        add_job(first, shop, "naming", shell="true", secrets=word)
        assert "word-of" not in first.rota("--tenant", shop, "job", "run", "naming", "--wait", code=None)
        assert [run["state"] for run in first.items("--tenant", shop, "run", "list", "--job", "naming")] == ["failed"]
        assert sharing_on(first) == set()
        first.rota("--tenant", bank, "kill", "holding", "--wait", "--yes")
