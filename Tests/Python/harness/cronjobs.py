"""A dozen CronJobs, and what may differ between Rota's Pod of one and Kubernetes' own."""

import json
import re
from typing import Any

from harness.kubernetes import IMAGE

BOX = {"image": IMAGE, "command": ["true"]}
MOUNTED = {"volumeMounts": [{"name": "files", "mountPath": "/files"}]}
WAITS = ["sh", "-c", "trap exit TERM; sleep 600 & wait"]
# What each adds to the Pod, and to its container.
SAMPLES: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "plain": ({}, {}),
    "init": ({"initContainers": [BOX | {"name": "one"}, BOX | {"name": "two"}]}, {}),
    "sidecar": ({"initContainers": [BOX | {"name": "proxy", "restartPolicy": "Always", "command": WAITS}]}, {}),
    "pair": ({"containers": [BOX | {"name": "one"}, BOX | {"name": "two"}]}, {}),
    "scratch": ({"volumes": [{"name": "files", "emptyDir": {}}]}, MOUNTED | {"workingDir": "/files"}),
    "keyfile": ({"volumes": [{"name": "files", "secret": {"secretName": "keys", "defaultMode": 0o400}}]}, MOUNTED),
    "key": ({}, {"env": [{"name": "KEY", "valueFrom": {"secretKeyRef": {"name": "keys", "key": "KEY"}}}]}),
    "settings": ({}, {"envFrom": [{"configMapRef": {"name": "settings"}}], "args": ["$(LEVEL)", "$$", "{{a}}", "0.50", "no", ""]}),
    "limited": ({"activeDeadlineSeconds": 300}, {"resources": {"limits": {"cpu": "500m", "memory": "64Mi"}, "requests": {"cpu": "1m"}}}),
    "confined": ({"securityContext": {"runAsUser": 1000}, "serviceAccountName": "rota"}, {"securityContext": {"runAsNonRoot": True}}),
    "placed": ({"nodeSelector": {"kubernetes.io/os": "linux"}, "tolerations": [{"key": "batch", "operator": "Exists"}]}, {}),
    "restarting": ({"restartPolicy": "OnFailure", "terminationGracePeriodSeconds": 0}, {}),
}


def cron_job(name: str) -> dict[str, Any]:
    pod, container = SAMPLES[name]
    template = {
        "metadata": {"labels": {"app": name}, "annotations": {"team": "shop"}},
        "spec": {"restartPolicy": "Never", "containers": [BOX | {"name": "main"} | container]} | pod,
    }
    spec = {"schedule": "@yearly", "jobTemplate": {"spec": {"template": template}}}
    return {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": name, "namespace": "shop"}, "spec": spec}


def without_own_marks(pod: dict[str, Any]) -> Any:
    """Leaves out the differences that docs/jobs/kubernetes.md lists, and a name that Kubernetes draws by chance."""
    spec = json.loads(re.sub(r"kube-api-access-\w+", "token", json.dumps(pod["spec"])))
    del spec["restartPolicy"]
    main = spec["containers"][0]
    main["env"] = [entry for entry in main.get("env", []) if not entry["name"].startswith(("ROTA_", "TRACEPARENT"))]
    return spec, pod["metadata"]["labels"]["app"], pod["metadata"]["annotations"]["team"]
