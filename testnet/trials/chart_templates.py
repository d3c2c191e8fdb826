"""What the Helm chart would install, without a cluster."""

import shutil
import subprocess
import sys
from typing import Any

import yaml
from cluster import ROOT, check

CHART = ROOT / "packaging/helm"


def find_helm() -> str:
    """Debian has none, so it is the one on the PATH, or conda-forge's."""
    folder = ROOT / ".build/helm"
    if found := shutil.which("helm") or shutil.which("helm", path=folder / "bin"):
        return found
    if not shutil.which("micromamba"):
        sys.exit("Put helm on the PATH, or micromamba, which installs it.")
    subprocess.run(["micromamba", "create", "--quiet", "--yes", "-p", folder, "-c", "conda-forge", "kubernetes-helm"], check=True)
    return str(folder / "bin/helm")


def helm(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([find_helm(), "-n", "rota", *words, CHART], text=True, capture_output=True)


def render(values: str) -> dict[str, Any]:
    """Its objects by `NAMESPACE/KIND/NAME`; Rota's own namespace is empty."""
    done = helm("template", "--set", values, "cron")
    assert done.returncode == 0, done.stderr
    objects = filter(None, yaml.safe_load_all(done.stdout))
    return {f"{each['metadata'].get('namespace', '')}/{each['kind']}/{each['metadata']['name']}": each for each in objects}


def main() -> None:
    check("helm lint is clean", helm("lint", "--strict").returncode == 0)
    chart = render("namespaces.default={jobs,shop},namespaces.sales={shop}")
    rule = chart["/ConfigMap/cron-node"]["data"]["host.rule"].splitlines()[1:]
    check("each tenant has its namespaces", rule[1:] == ["tenant default namespace jobs shop", "tenant sales namespace shop"])
    check("shell tasks are off", rule[0] == "program /usr/bin/false")
    check("unless they are asked for", "program" not in render("shellTasks=true")["/ConfigMap/cron-node"]["data"]["host.rule"])
    roles = {name: each["rules"] for name, each in chart.items() if each["kind"].endswith("Role") and not name.endswith("set-up")}
    check("nodes have rights in those namespaces", sorted(roles) == ["jobs/Role/rota-cron-pods", "shop/Role/rota-cron-pods"])
    resources = {name for rules in roles.values() for each in rules for name in each["resources"]}
    check("and to Pods only", resources == {"pods", "pods/log", "events"})
    check("Rota's own namespace is refused", "could read its keys" in helm("template", "--set", "namespaces.a={rota}").stderr)
    check("no upgrade writes a key", not any(each["kind"] == "Secret" for each in chart.values()))
    placed = render("nodeSelector.disk=fast,volumes[0].name=trust,volumeMounts[0].name=trust")
    for name in "Job/cron-set-up", "StatefulSet/cron-master", "StatefulSet/cron-node":
        spec = placed["/" + name]["spec"]["template"]["spec"]
        has_volume = all({"name": "trust"} in found for found in (spec["volumes"], spec["containers"][0]["volumeMounts"]))
        check(f"{name} has the owner's place and volume", has_volume and spec["nodeSelector"] == {"disk": "fast"})
    for role in ("master", "node"):
        pod = chart[f"/StatefulSet/cron-{role}"]["spec"]["template"]
        budget = chart[f"/PodDisruptionBudget/cron-{role}"]["spec"]
        check(f"{role}s have their budget", budget["selector"]["matchLabels"] == pod["metadata"]["labels"])
        check(f"{role}s have the authority's key only if they need it", ("authority.key" in str(pod)) == (role == "master"))


if __name__ == "__main__":
    main()
