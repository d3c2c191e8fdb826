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

from harness import conda_tools
from harness.cluster import ROOT

CHART = ROOT / "packaging/helm"
OLD_CHARTS = sorted(ROOT.glob("Tests/OldData/*/chart.tgz"))
VERSION = yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"]
PODS = {
    "master": "StatefulSet/r-master.spec.template",
    "node": "StatefulSet/r-node.spec.template",
    "setUp": "Job/r-set-up.spec.template",
    "test": "Pod/r-test",
}
MASTER, NODE, SET_UP, TEST = PODS.values()
MAIN = "spec.containers.0"
NOT_SHARED = {"setUp": ["podAnnotations"], "test": ["podAnnotations", "volumes", "volumeMounts"]}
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
    ("imagePullSecrets", [{"name": "other"}], "spec.imagePullSecrets", SAME),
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
    ("nameOverride", "cron", "Service/r-cron", {}),
    ("commonLabels", {"a": 1}, f"{SET_UP}.{MAIN}.env", [{"name": "COMMON_LABELS", "value": '{"a":"1"}'}]),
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


@functools.cache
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
            assert has_arrived == (prefix == f"{role}." if prefix else name not in NOT_SHARED.get(role, [])), f"{name} of {role}"


def test_the_other_values_arrive() -> None:
    # Values that add to a list or a map do not affect one another, so they share one call of Helm.
    together = {name: value for name, value, _, _ in OTHER_VALUES if isinstance(value, (list, dict)) and not name.startswith("common")}
    for name, value, place, wanted in OTHER_VALUES:
        chart = render(ENABLED | (together if name in together else {}) | {name: value})
        assert contains(at(chart, place), value if wanted is SAME else wanted), f"{name} at {place}"


def test_the_global_values_of_a_parent_chart_reach_all_pods() -> None:
    shared = {"imageRegistry": "mirror.example", "imagePullSecrets": ["mirror", "own"]}
    chart = render({"global": shared, "imagePullSecrets": LIST, "node.image.repository": "r.example/a/b"})
    for pod in PODS.values():
        assert at(chart, f"{pod}.{MAIN}.image") == f"mirror.example/{'a/b' if pod == NODE else 'rota-master'}:{VERSION}"
        assert at(chart, f"{pod}.spec.imagePullSecrets") == [{"name": "mirror"}, *LIST]


def test_argo_cd_neither_waits_for_a_day_nor_hides_the_services() -> None:
    chart = render(ENABLED)
    assert at(chart, "Job/r-set-up.spec.activeDeadlineSeconds") == 900
    labels = {name: at(chart, f"Service/{name}.metadata.labels") | {"app.kubernetes.io/instance": "app"} for name in ("r", "r-node")}
    for role, service in ("master", "r"), ("node", "r-node"):
        selector = at(chart, f"ServiceMonitor/r-{role}.spec.selector.matchLabels")
        assert [name for name in labels if contains(labels[name], selector)] == [service]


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


def test_the_entries_of_a_role_replace_or_follow_the_shared_ones() -> None:
    lists = [(MAIN, "env", "name"), ("spec", "volumes", "name"), (MAIN, "volumeMounts", "mountPath")]
    shared = {name: [{key: "a", "old": 1}, {key: "b"}] for _, name, key in lists}
    chart = render(shared | {f"node.{name}": [{key: "c"}, {key: "a"}] for _, name, key in lists})
    for place, name, key in lists:
        assert at(chart, f"{NODE}.{place}.{name}")[-3:] == [{key: each} for each in "abc"]
        assert at(chart, f"{SET_UP}.{place}.{name}")[-2:] == shared[name]


@pytest.mark.parametrize("setting, complaint", [
    ("node.afinity.a=b", "afinity"),
    ("ingress.enabled=true", "ingress.hosts"),
    ("serviceMonitor.enabled=true", "serviceMonitor.tokenSecret"),
    ("serviceAccount.name=own,rbac.create=false", "created twice"),
    ("serviceAccount.name=own,serviceAccount.create=false", "of the master Pods"),
    ("node.serviceAccount.name=own,setUp.serviceAccount.name=own,serviceAccount.create=false", "of the set-up Pods"),
    ("image.digest=sha256:0", "node.image.digest"),
    (r"podLabels.app\.kubernetes\.io/name=own", "Use another label"),
])
def test_a_mistake_is_refused(setting: str, complaint: str) -> None:
    assert complaint in helm("template", CHART, "--set", setting).stderr


@pytest.mark.parametrize("old_chart", OLD_CHARTS, ids=lambda path: path.parent.name)
def test_the_values_of_a_release_keep_their_effect(old_chart: Path, tmp_path: Path) -> None:
    values = {"image": {"registry": "r.example", "tag": 7, "pullSecrets": LIST}, "storeSecret": "db", "namespaces": {"a": ["b"]}}
    values |= {"shellTasks": True, "grace": 5, "serviceType": "NodePort", "nodeSelector": MAP, "podAnnotations": MAP}
    values |= dict.fromkeys(["tolerations", "volumes", "volumeMounts"], LIST)
    values |= dict.fromkeys(["master", "node"], {"replicas": 1, "args": ["--own"], "resources": {"limits": {"cpu": 1}}})
    old, new = render(values, old_chart), render(values)
    for name, before in old.items():
        for file, text in before.get("data", {}).items():
            before["data"][file] = [line for line in text.splitlines() if not line.startswith("advice")]
        if not name.endswith(("-set-up", "-test")):
            assert contains(new[name], before), name
            assert at(new[name], "spec.selector") == at(before, "spec.selector"), f"the selector of {name} must never change"
    for pod in PODS.values():
        for place in "metadata.annotations.a", "spec.imagePullSecrets", "spec.nodeSelector", "spec.tolerations":
            assert at(new, f"{pod}.{place}") == at(old, f"{pod}.{place}"), f"{pod}.{place}"
        for place in f"{pod}.spec.volumes", f"{pod}.{MAIN}.volumeMounts":
            assert contains(at(new, place), LIST) == contains(at(old, place), LIST), place
    # With --reuse-values, Helm takes the defaults of the installed chart.
    reused = copytree(CHART, tmp_path / "rota")
    (reused / "values.yaml").write_text(helm("show", "values", old_chart).stdout)
    assert render(values, reused) == new


def run_script(name: str, stand_ins: str, folder: Path, *words: str) -> str:
    """Runs one of the chart's scripts with some commands replaced, and returns what it logs as errors."""
    script = "\n".join([(CHART / "api").read_text(), 'cd "$TMPDIR"', stand_ins, (CHART / name).read_text()])
    variables = {"PATH": "/usr/bin", "TMPDIR": str(folder), "KUBERNETES_SERVICE_HOST": "unused", "COMMON_LABELS": json.dumps(MAP)}
    done = subprocess.run(["bash", "-c", script, name, *words], env=variables, text=True, capture_output=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return done.stderr


def test_the_set_up_labels_what_it_creates(tmp_path: Path) -> None:
    stand_ins = """rota-master() { mkdir -p keys; }
        request() { : >answer; status=404; [ "$1" = POST ] && echo "$3" >>created; }"""
    run_script("set-up", stand_ins, tmp_path, "r")
    assert [json.loads(line)["metadata"]["labels"] for line in (tmp_path / "created").read_text().splitlines()] == [MAP] * 3


RING, OLDER = "cluster a\nversion 10\nkey 2 SECOND 0", "cluster a\nversion 9\nkey 1 FIRST 0"


def secret(keys: str) -> dict[str, Any]:
    return {"metadata": {"resourceVersion": "7"}, "data": {"cluster.key": base64.b64encode(f"{keys}\n".encode()).decode()}}


@pytest.mark.parametrize("ending", ["kill $$", "((second < 65)) || exit 0"], ids=["when stopped", "within a minute"])
@pytest.mark.parametrize("at_start, file_from, later, is_replaced", [
    ("FIRST", 1, "FIRST", True),
    ("FIRST", 1, "FOREIGN", False),
    ("FOREIGN", 0, "FOREIGN", False),
    ("FIRST", None, OLDER, False),
    (OLDER, 1, "FIRST", True),
    (RING, 0, OLDER, True),
    (RING, None, OLDER, True),
    (RING, None, "SECOND", True),
    (RING, None, "FOREIGN", False),
    (RING, None, "", True),
    (RING, 0, RING, False),
    (RING, 0, "cluster a\nversion 11", False),
    (RING, 0, "cluster b\nversion 1", False),
])
def test_the_sidecar_replaces_only_older_keys_of_its_cluster(
    at_start: str, file_from: int | None, later: str, is_replaced: bool, ending: str, tmp_path: Path
) -> None:
    """The Secret changes after one simulated second. The master's file has RING from the second `file_from` on."""
    (tmp_path / f"keys-{file_from}").write_text(RING)
    for second, keys in enumerate([at_start, later]):
        (tmp_path / f"secret-{second}").write_text(json.dumps(secret(keys)))
    # The first two patches fail.
    stand_ins = """second=0 tries=0
        change() { for name in keys secret; do [ ! -e $name-$second ] || mv $name-$second $name; done; }
        request() {
            case "$1 $2" in
                GET*) cp secret answer ;;
                *dryRun=All) ;;
                *) ((++tries > 2)) && echo "$3" | tee -a patch >secret ;;
            esac
        }
        change
        sleep() { ((++second)); change; """ + ending + "; }"
    run_script("save-keys", stand_ins, tmp_path, "r-keys", "keys")
    assert [json.loads(path.read_text()) for path in tmp_path.glob("patch")] == [secret(RING)] * is_replaced


@pytest.mark.parametrize("allowed, warnings", [("*", 0), ("GET", 1), ("NOTHING", 0)])
def test_the_sidecar_reports_a_refused_trial_and_stops_if_nothing_is_unsaved(allowed: str, warnings: int, tmp_path: Path) -> None:
    (tmp_path / "answer").write_text(json.dumps(secret(RING)))
    stand_ins = f"sleep() {{ kill $$; }}; request() {{ [[ $1 == {allowed} ]]; }}"
    assert run_script("save-keys", stand_ins, tmp_path, "r-keys", "keys").count("Allow the masters to patch it") == warnings
