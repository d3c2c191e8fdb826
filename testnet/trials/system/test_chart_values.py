"""Where each of the Helm chart's values arrives, and which keys its sidecar saves."""

import base64
import functools
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from shutil import copytree
from typing import Any

import pytest
import yaml

import conda_tools
from cluster import ROOT

CHART = ROOT / "packaging/helm"
OLD_CHART = ROOT / "Tests/OldData/0.3.0/chart.tgz"
VERSION = yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"]
PODS = {
    "master": "StatefulSet/r-master.spec.template",
    "node": "StatefulSet/r-node.spec.template",
    "setUp": "Job/r-set-up.spec.template",
    "test": "Pod/r-test",
}
MASTER, NODE, SET_UP, TEST = PODS.values()
MAIN = "spec.containers.0"
SAME = object()
MAP, LIST = {"a": "b"}, [{"name": "own"}]

# A value, its setting, a place in the Pod, and what that place must contain.
POD_VALUES: list[tuple[str, Any, str, Any]] = [
    *((name, MAP, f"spec.{name}", SAME) for name in ("nodeSelector", "affinity")),
    *((name, LIST, f"spec.{name}", SAME) for name in ("tolerations", "topologySpreadConstraints", "initContainers", "volumes")),
    *((name, LIST, f"{MAIN}.{name}", SAME) for name in ("env", "envFrom", "volumeMounts")),
    *((f"image.{name}", value, f"{MAIN}.image", "r.example/a/b:20270101@sha256:0") for name, value in
      {"registry": "r.example", "repository": "a/b", "tag": 20270101, "digest": "sha256:0"}.items()),
    ("image.pullPolicy", "Always", f"{MAIN}.imagePullPolicy", SAME),
    ("image.pullSecrets", LIST, "spec.imagePullSecrets", SAME),
    ("resources", {"limits": {"cpu": 1}}, f"{MAIN}.resources", {"limits": {"cpu": 1}, "requests": {"cpu": "50m"}}),
    ("podSecurityContext", {"runAsUser": 1000680000}, "spec.securityContext", {"runAsUser": 1000680000, "runAsNonRoot": True}),
    ("securityContext", {"readOnlyRootFilesystem": False}, f"{MAIN}.securityContext", SAME),
    ("podLabels", MAP, "metadata.labels", SAME),
    ("podAnnotations", {"inject": False}, "metadata.annotations", {"inject": "false"}),
    ("priorityClassName", "high", "spec.priorityClassName", SAME),
    ("extraContainers", [{"name": "proxy"}], "spec.initContainers", [{"name": "proxy", "restartPolicy": "Always"}]),
]

RULE, ENDPOINT = "ConfigMap/r-node.data", "ServiceMonitor/r-node.spec.endpoints.0"
ENABLED = {f"{name}.enabled": True for name in ("ingress", "serviceMonitor", "networkPolicy")}
ENABLED |= {"ingress.hosts": ["rota.example"], "serviceMonitor.tokenSecret": "reader", "namespaces": {"default": ["shop"]}}
# The same for the other values, each on top of ENABLED. None means that the place does not exist.
OTHER_VALUES: list[tuple[str, Any, str, Any]] = [
    ("enabled", True, "Service/r", {}),
    ("global", MAP, "Service/r", {}),
    ("storeSecret", "db", f"{SET_UP}.spec.volumes.0.secret.secretName", SAME),
    ("storeSecretKey", "uri", f"{SET_UP}.spec.volumes.0.secret.items.0.key", SAME),
    ("storeSecretKey", "uri", f"{NODE}.spec.volumes.2.projected.sources.1.secret.items.0.key", SAME),
    ("namespaces", {"default": ["shop"]}, "Role/rota-r-pods.rules", [{"resources": [of], "verbs": ["watch"]} for of in ("pods", "events")]),
    ("shellTasks", False, RULE, {"host.rule": ["program /usr/bin/false"]}),
    ("hostRule", ["database a", "cluster b kubeconfig /b"], RULE, {"host.rule": ["database a", "cluster b kubeconfig /b"]}),
    ("grace", 5, f"{NODE}.{MAIN}.args", ["--grace=5s"]),
    ("fullnameOverride", "a-b", f"StatefulSet/a-b-master.spec.template.{MAIN}.args", ["--tls-name=$(A_B_SERVICE_HOST)"]),
    ("commonLabels", MAP, f"{NODE}.metadata.labels", SAME),
    ("commonAnnotations", MAP, "Job/r-set-up.metadata.annotations", MAP | {"helm.sh/hook": "pre-install,pre-upgrade"}),
    ("rbac.create", False, "Role/r-master", None),
    ("serviceAccount.create", False, "ServiceAccount/r-node", None),
    ("serviceAccount.annotations", MAP, "ServiceAccount/r-set-up.metadata.annotations", SAME),
    ("node.serviceAccount.name", "own", "RoleBinding/rota-r-pods.subjects.0.name", SAME),
    ("master.serviceAccount.name", "own", f"{TEST}.spec.serviceAccountName", SAME),
    ("serviceType", "NodePort", "Service/r.spec.type", SAME),
    ("node.service.type", "LoadBalancer", "Service/r-node.spec.type", SAME),
    ("node.service.labels", MAP, "Service/r-node.metadata.labels", SAME),
    ("master.service.annotations", MAP, "Service/r.metadata.annotations", SAME),
    ("master.service.loadBalancerClass", "own", "Service/r.spec.loadBalancerClass", SAME),
    ("master.service.loadBalancerSourceRanges", ["10.0.0.0/8"], "Service/r.spec.loadBalancerSourceRanges", SAME),
    ("ingress.enabled", False, "Ingress/r", None),
    ("ingress.className", "own", "Ingress/r.spec.ingressClassName", SAME),
    ("ingress.annotations", MAP, "Ingress/r.metadata.annotations", SAME),
    ("ingress.hosts", ["a", "b"], "Ingress/r.spec.rules.1", {"host": "b", "http": {"paths": [{"backend": {"service": {"name": "r"}}}]}}),
    ("ingress.tls", LIST, "Ingress/r.spec.tls", SAME),
    ("serviceMonitor.enabled", False, ENDPOINT, None),
    ("serviceMonitor.enabled", True, f"{ENDPOINT}.tlsConfig.serverName", "r-node.rota.svc"),
    ("serviceMonitor.tokenSecret", "own", f"{ENDPOINT}.authorization.credentials.name", SAME),
    ("serviceMonitor.tokenSecretKey", "own", f"{ENDPOINT}.authorization.credentials.key", SAME),
    ("serviceMonitor.interval", "5s", f"{ENDPOINT}.interval", SAME),
    ("serviceMonitor.labels", MAP, "ServiceMonitor/r-master.metadata.labels", SAME),
    ("networkPolicy.enabled", False, "NetworkPolicy/r-node", None),
    ("networkPolicy.masterFrom", LIST, "NetworkPolicy/r-master.spec.ingress.1", {"from": LIST, "ports": [{"port": 8470}]}),
    ("networkPolicy.nodeFrom", LIST, "NetworkPolicy/r-node.spec.ingress.1", {"from": LIST, "ports": [{"port": 8471}]}),
    *(("networkPolicy.egress", LIST, f"NetworkPolicy/r-{role}.spec.egress", SAME) for role in ("node", "set-up")),
    ("node.replicas", 0, "StatefulSet/r-node.spec.replicas", SAME),
    ("master.args", ["--own"], f"{MASTER}.{MAIN}.args", SAME),
    ("saveKeys.resources", {"limits": {"cpu": 1}}, f"{MASTER}.spec.initContainers.0.resources", SAME),
    ("image.repository", "r.example/rota", f"{NODE}.{MAIN}.image", f"r.example/rota:{VERSION}"),
    ("podSecurityContext.runAsUser", None, f"{SET_UP}.spec.securityContext.runAsUser", None),
    ("node.resources", None, f"{NODE}.{MAIN}.resources", None),
    ("node.resources.requests.cpu", None, f"{NODE}.{MAIN}.resources.requests.cpu", None),
]


def helm(*words: str | Path, given: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run([conda_tools.find("helm", "kubernetes-helm"), "-n", "rota", *words], input=given, text=True, capture_output=True)


def render(settings: dict[str, Any], chart: Path = CHART) -> dict[str, Any]:
    """The objects by `KIND/NAME`, for values whose names are joined with dots."""
    values: dict[str, Any] = {}
    for name, value in settings.items():
        *parents, last = name.split(".")
        functools.reduce(lambda found, key: found.setdefault(key, {}), parents, values)[last] = value
    done = helm("template", "r", chart, "--values", "-", given=json.dumps(values))
    assert done.returncode == 0, done.stderr
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in yaml.load_all(done.stdout, yaml.CSafeLoader) if each}


def at(found: Any, place: str) -> Any:
    for step in place.split("."):
        found = found[int(step)] if isinstance(found, list) else (found or {}).get(step)
    return found


def contains(found: Any, wanted: Any) -> bool:
    if isinstance(wanted, dict):
        return isinstance(found, dict) and all(contains(found.get(key), value) for key, value in wanted.items())
    if isinstance(wanted, list):
        items = found.splitlines() if isinstance(found, str) else found or []
        return all(any(contains(item, each) for item in items) for each in wanted)
    return type(found) is type(wanted) and found == wanted


@pytest.mark.parametrize("prefix", ["", *(f"{role}." for role in PODS)])
def test_a_value_reaches_the_pods_that_it_is_set_for(prefix: str) -> None:
    chart = render({prefix + name: value for name, value, _, _ in POD_VALUES})
    for role, pod in PODS.items():
        for name, value, place, wanted in POD_VALUES:
            has_arrived = contains(at(chart, f"{pod}.{place}"), value if wanted is SAME else wanted)
            assert has_arrived == (prefix in ("", f"{role}.")), f"{name} of {role}"


@pytest.mark.parametrize("name, value, place, wanted", OTHER_VALUES, ids=[row[0] for row in OTHER_VALUES])
def test_another_value_arrives(name: str, value: Any, place: str, wanted: Any) -> None:
    assert contains(at(render(ENABLED | {name: value}), place), value if wanted is SAME else wanted)


def test_the_tables_have_every_value_of_the_schema() -> None:
    schema = json.loads((CHART / "values.schema.json").read_text())

    def names(part: Any, path: list[str]) -> Iterator[str]:
        part = schema["definitions"][part["$ref"].rpartition("/")[2]] if "$ref" in part else part
        children = part.get("properties", {}) | part.get("patternProperties", {})
        if not children:
            yield ".".join(path)
        for pattern, child in children.items():
            for name in pattern.strip("^$()").split("|"):
                yield from names(child, path if name in PODS else [*path, name])

    assert set(names(schema, [])) <= {row[0].removeprefix("master.").removeprefix("node.") for row in POD_VALUES + OTHER_VALUES}


def test_no_pod_needs_the_folder_that_only_the_user_of_the_image_may_enter() -> None:
    chart = render({})
    assert all(contains(at(chart, f"{pod}.{MAIN}.volumeMounts"), [{"mountPath": "/etc/rota"}]) for pod in PODS.values())


def test_the_list_of_a_role_follows_the_shared_one() -> None:
    assert at(render({"env": LIST, "node.env": [MAP]}), f"{NODE}.{MAIN}.env") == [*LIST, MAP]


@pytest.mark.parametrize("setting, complaint", [
    ("node.afinity.a=b", "afinity"),
    ("ingress.enabled=true", "ingress.hosts"),
    ("serviceMonitor.enabled=true", "serviceMonitor.tokenSecret"),
    ("serviceAccount.name=own", "created twice"),
    (r"podLabels.app\.kubernetes\.io/name=own", "Use another label"),
])
def test_a_mistake_is_refused(setting: str, complaint: str) -> None:
    assert complaint in helm("template", CHART, "--set", setting).stderr


def test_the_values_of_0_3_0_keep_their_effect(tmp_path: Path) -> None:
    values = {"image": {"registry": "r.example", "tag": 7, "pullSecrets": LIST}, "storeSecret": "db", "namespaces": {"a": ["b"]}}
    values |= {"shellTasks": True, "grace": 5, "serviceType": "NodePort", "nodeSelector": MAP, "podAnnotations": MAP}
    values |= dict.fromkeys(["tolerations", "volumes", "volumeMounts"], LIST)
    values |= dict.fromkeys(["master", "node"], {"replicas": 1, "args": ["--own"], "resources": {"limits": {"cpu": 1}}})
    old, new = render(values, OLD_CHART), render(values)
    for name, before in old.items():
        for file, text in before.get("data", {}).items():
            before["data"][file] = [line for line in text.splitlines() if not line.startswith("advice")]
        if not name.endswith(("-set-up", "-test")):
            assert contains(new[name], before), name
            assert at(new[name], "spec.selector") == at(before, "spec.selector"), f"the selector of {name} must never change"
    # With --reuse-values, Helm takes the defaults of the installed chart.
    reused = copytree(CHART, tmp_path / "rota")
    (reused / "values.yaml").write_text(helm("show", "values", OLD_CHART).stdout)
    assert render(values, reused) == new


@pytest.mark.parametrize("stored, is_replaced", [
    ("FIRST-KEY", True),
    ("cluster a\nversion 9", True),
    ("cluster a\nversion 10", False),
    ("cluster a\nversion 11", False),
    ("cluster b\nversion 1", False),
])
def test_the_sidecar_saves_only_newer_keys_even_while_it_is_stopped(stored: str, is_replaced: bool, tmp_path: Path) -> None:
    keys = b"cluster a\nversion 10\n"
    (tmp_path / "keys").write_bytes(keys)

    def secret(content: bytes) -> dict[str, Any]:
        return {"metadata": {"resourceVersion": "7"}, "data": {"cluster.key": base64.b64encode(content).decode()}}

    (tmp_path / "answer").write_text(json.dumps(secret(stored.encode())))
    # The first two patches fail.
    stand_in = """cd "$TMPDIR"; tries=0; sleep() { :; }
        request() { kill $$; [ "$1" = GET ] || { ((++tries > 2)) && echo "$3" >patch; }; }\n"""
    script = (CHART / "api").read_text() + stand_in + (CHART / "save-keys").read_text()
    variables = {"PATH": "/usr/bin", "TMPDIR": str(tmp_path), "KUBERNETES_SERVICE_HOST": "unused"}
    subprocess.run(["bash", "-c", script, "save-keys", "r-keys", "keys"], env=variables, check=True, timeout=60)
    assert [json.loads(path.read_text()) for path in tmp_path.glob("patch")] == [secret(keys)] * is_replaced
