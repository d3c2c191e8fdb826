"""Machines set up hosts: with join tokens, repeatably, from cloud-init and from Ansible."""

import json
import re
import shlex
import shutil
import subprocess
import time
from datetime import datetime

import yaml

from harness.cluster import ROOT, eventually
from harness.fleet import empty_fleet

UNCHANGED = "nothing has changed"


def test_a_join_token_admits_only_what_it_allows_until_it_is_revoked() -> None:
    with empty_fleet("sqlite") as fleet:
        first, web, late = fleet.first_host("master"), fleet.host("web"), fleet.host("late")
        brief = first.rota("cluster", "join-token", "create", "brief", "--ttl", "1s")
        token = first.rota("cluster", "join-token", "create", "web", "--tag", "pool=web", "--ephemeral")
        for words, code, error in [
            (["web"], 5, "already exists"), (["Web.1"], 1, "not a valid name"), (["a", "--tag", "a=b\nslots = 1"], 1, "Leave out spaces"),
            (["a", "--address", "rota.example.com:8470"], 5, "tls-name = rota.example.com"), (["a", "--address", "a/b"], 1, "HOST:PORT"),
        ]:
            assert error in first.rota("cluster", "join-token", "create", *words, code=code)
        listed = first.items("cluster", "join-token", "list")
        assert [item["name"] for item in listed] == ["brief", "web"] and token[-32:] not in str(listed)
        for step in ["add"], ["use", "2"], ["rm", "1", "--yes"]:
            first.rota("cluster", "key", *step)

        assert "not for a master" in web.join(token, role="master", code=1)
        assert "not valid" in web.join(token.replace("/node.", "/master."), role="master", code=1)
        assert "not valid" in web.join(token[:-32] + "0" * 32, code=1)
        assert "does not allow these tags: pool=db" in web.join(token, "--tag", "pool=db", code=1)
        eventually(lambda: time.time() > datetime.fromisoformat(listed[0]["expires"]).timestamp() + 1)
        assert "expired" in web.join(brief, code=1)
        assert not web.files()

        assert UNCHANGED not in web.join(token)
        assert not (web.home / "etc/authority.key").exists()
        web.start("node")
        (node,) = eventually(lambda: [node for node in first.items("node", "list") if node["name"] == "web"])
        assert node["tags"].items() >= {"pool": "web", "rota.transient": "ephemeral"}.items()

        before = first.files() | web.files()
        assert UNCHANGED in web.join(token)
        assert "does not allow" in web.join(first.rota("cluster", "join-token", "create", "db", "--tag", "pool=db"), code=1)
        assert "keeps its line ephemeral = yes" in web.join(first.rota("cluster", "invite"))
        first.rota("cluster", "join-token", "rm", "web", "--yes")
        assert "was revoked" in late.join(token, "--wait", "1h", code=1) and not late.files()
        assert UNCHANGED in web.join(token), "a member does not need the token any more"
        assert "was revoked" in web.join(token, "--tag", "more=yes", code=1)
        assert UNCHANGED in first.run("rota-master", "init", "--store", fleet.store, *first.options)
        assert UNCHANGED in first.run("rota-master", "init", "--config-folder", "etc", "--data", "data"), "it keeps its addresses"
        assert "another store" in first.run("rota-master", "init", "--store", fleet.store + "2", *first.options, code=1)
        assert "node.conf: tag = x=y" in first.run("rota-master", "init", "--tag", "x=y", *first.options, code=1)
        assert first.files() | web.files() == before
        assert "node.conf: tag = x=y" in web.join(first.rota("cluster", "invite"), "--tag", "x=y")


def test_a_host_with_a_missing_file_is_not_unchanged_and_waits_for_a_master() -> None:
    with empty_fleet("sqlite") as fleet:
        first, web = fleet.first_host("master"), fleet.host("web")
        token = first.rota("cluster", "join-token", "create", "web")
        web.join(token)
        first.stop()
        assert UNCHANGED in web.join(token, "--wait", "1h")
        for host in first, web:
            (host.home / "etc/node.conf").unlink()
        assert "node.conf is missing" in first.run("rota-master", "init", *first.options, code=1)
        command = ["rota-node", "join", token, "--wait", "2m", *web.options]
        with subprocess.Popen(command, env=web.environment, stderr=subprocess.PIPE, text=True) as joining:
            assert joining.stderr and "Waiting to be admitted" in joining.stderr.readline()
            first.start("master")
            assert joining.wait() == 0 and (web.home / "etc/node.conf").exists()


def test_the_steps_of_the_cloud_init_file_join_a_host() -> None:
    with empty_fleet("sqlite") as fleet:
        first, web = fleet.first_host("master"), fleet.host("web")
        text = (ROOT / "examples/cloud-init/node.yaml").read_text()
        assert text[text.index("write_files") :] in (ROOT / "docs/operate/autoscaling.md").read_text()
        text = text.replace("JOIN_TOKEN", first.rota("cluster", "join-token", "create", "web", "--ephemeral"))
        steps = yaml.safe_load(text.replace("/run/", "./").replace("join -", f"join {shlex.join(web.options)} -"))
        for file in steps["write_files"]:
            (web.home / file["path"]).write_text(file["content"])

        first.stop()
        web.run("sh", "-c", "(" + "\n".join(steps["runcmd"]) + ") >output 2>&1 & touch output")
        eventually(lambda: "Waiting to be admitted" in (web.home / "output").read_text())
        first.start("master")
        eventually(lambda: not (web.home / "rota-join-token").exists(), what="the host has joined, and has deleted the token")
        web.start("node")
        first.rota("job", "add", "hello", "--shell", "true")
        first.rota("job", "run", "hello", "--wait")


def test_the_second_run_of_the_ansible_role_changes_nothing() -> None:
    with empty_fleet("sqlite") as fleet:
        first, web = fleet.host("first"), fleet.host("web")
        shutil.copytree(ROOT / "examples/ansible", first.home / "ansible")
        inventory: dict[str, object] = {
            group: {"hosts": {host.name: {"rota_options": host.place, "rota_config_folder": f"{host.home}/etc"}}}
            for group, host in [("rota_first", first), ("rota_nodes", web)]
        }
        local = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": "/usr/bin/python3"}
        inventory["all"] = {"vars": local | {"rota_store": fleet.store, "rota_uses_systemd": False, "rota_node_settings": {"slots": 7}}}
        (first.home / "hosts.json").write_text(json.dumps(inventory))
        first.environment |= {"LC_ALL": "C.UTF-8", "ANSIBLE_PIPELINING": "1"}

        def changes(*words: str) -> list[str]:
            return re.findall(r"changed=(\d+)", first.run("ansible-playbook", "-i", "hosts.json", "ansible/site.yaml", *words))

        # Without systemd, the test starts the members between the two plays.
        assert changes("--limit", "first") == ["2"]
        first.start("master")
        assert changes("--limit", "web") == ["2"]
        web.start("node")
        before = first.files() | web.files()
        assert changes() == ["0", "0"]
        assert first.files() | web.files() == before
        eventually(lambda: "node/web" in first.rota("node", "list", "-o", "name"))
