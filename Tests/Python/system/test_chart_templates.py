"""What the Helm chart would install, without a cluster."""

import re
import shlex
import subprocess
from typing import Any

import yaml

from harness import conda_tools
from harness.cluster import ROOT
from harness.manual import Page

CHART = ROOT / "packaging/helm"


def helm(*words: str) -> subprocess.CompletedProcess[str]:
    program = conda_tools.find("helm", "kubernetes-helm")
    return subprocess.run([program, "-n", "rota", *words, CHART], text=True, capture_output=True)


def render(values: str, release: str = "cron") -> dict[str, Any]:
    """Its objects by `NAMESPACE/KIND/NAME`; Rota's own namespace is empty."""
    done = helm("template", "--set", values, release)
    assert done.returncode == 0, done.stderr
    objects = filter(None, yaml.safe_load_all(done.stdout))
    return {f"{each['metadata'].get('namespace', '')}/{each['kind']}/{each['metadata']['name']}": each for each in objects}


def test_the_chart_installs_what_it_should() -> None:
    assert helm("lint", "--strict").returncode == 0, "helm lint is clean"
    chart = render("namespaces.default={jobs,shop},namespaces.sales={shop}")
    rule = chart["/ConfigMap/cron-node"]["data"]["host.rule"].splitlines()[1:]
    assert rule[1:] == ["tenant default namespace jobs shop", "tenant sales namespace shop"], "each tenant has its namespaces"
    assert rule[0] == "program /usr/bin/false", "shell tasks are off"
    assert "program" not in render("shellTasks=true")["/ConfigMap/cron-node"]["data"]["host.rule"], "unless they are asked for"
    roles = {name: each["rules"] for name, each in chart.items() if each["kind"].endswith("Role") and not name.startswith("/")}
    assert sorted(roles) == ["jobs/Role/rota-cron-pods", "shop/Role/rota-cron-pods"], "nodes have rights in those namespaces"
    resources = {name for rules in roles.values() for each in rules for name in each["resources"]}
    assert resources == {"pods", "pods/log", "events"}, "and to Pods only"
    assert "could read its keys" in helm("template", "--set", "namespaces.a={rota}").stderr, "Rota's own namespace is refused"
    assert not any(each["kind"] == "Secret" for each in chart.values()), "no upgrade writes a key"
    assert chart["/Role/cron-master"]["rules"] == [
        {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get", "patch"], "resourceNames": ["cron-keys"]}
    ], "masters may only save their keys"
    assert "/Role/cron-node" not in chart, "nodes have no rights in Rota's own namespace"
    for role in ("master", "node"):
        pod = chart[f"/StatefulSet/cron-{role}"]["spec"]["template"]
        budget = chart[f"/PodDisruptionBudget/cron-{role}"]["spec"]
        assert budget["selector"]["matchLabels"] == pod["metadata"]["labels"], f"{role}s have their budget"
        assert ("authority.key" in str(pod)) == (role == "master"), f"{role}s have the authority's key only if they need it"


def test_the_values_of_the_guide_give_what_its_commands_use() -> None:
    page = Page(ROOT / "docs/operate/kubernetes.md")

    def written(pattern: str) -> set[str]:
        assert (found := set(re.findall(pattern, page.text))), f"{page} no longer has {pattern}"
        return found

    (release,) = written(r"helm -n rota install (\S+) rota-[\d.]+tgz ")
    chart = render(",".join(shlex.split(" ".join(written(r"--set ([^\s`]+)")))), release)
    (tag,) = written(r"with the tag `(.*?)`")
    for role, count in ("master", 2), ("node", 3):
        spec = chart[f"/StatefulSet/{release}-{role}"]["spec"]
        (container,) = spec["template"]["spec"]["containers"]
        assert (spec["replicas"], container["image"]) == (count, f"registry.example/rota-{role}:{tag}")
        assert ("--tls-name=rota.example" in str(container)) == (role == "master")
    assert "tenant default namespace shop" in chart[f"/ConfigMap/{release}-node"]["data"]["host.rule"]
    assert chart[f"/Pod/{release}-test"]["metadata"]["annotations"]["helm.sh/hook"] == "test"
    (master,) = written(r"exec (\S+)-0 ")
    for name in written(r"(?:get secret|secret generic) (\S+)"):
        assert repr(name) in str(chart[f"/StatefulSet/{master}"])
    (service,) = written(r"service/(\S+)")
    assert {str(each["port"]) for each in chart[f"/Service/{service}"]["spec"]["ports"]} == written(r"service/\S+ (\d+)")


def test_workers_reach_the_nodes_at_the_address_in_the_guide() -> None:
    ((host, port),) = re.findall(r"ROTA_URL=https://([\w.-]+):(\d+)", Page(ROOT / "docs/operate/kubernetes.md").text)
    chart = render("serviceType=LoadBalancer", "rota")
    service = chart[f"/Service/{host.removesuffix('.rota.svc')}"]["spec"]
    pod = chart["/StatefulSet/rota-node"]["spec"]["template"]
    (container,) = pod["spec"]["containers"]
    assert service["selector"] == pod["metadata"]["labels"]
    assert service["ports"][0]["port"] == container["ports"][0]["containerPort"] == int(port)
    assert f"--tls-name={host}" in container["args"], "their certificates have that name"
    assert service["type"] == "ClusterIP", "publishing the masters does not publish the nodes"
