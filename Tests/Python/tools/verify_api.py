"""Checks the API's description, and has schemathesis compare every operation with it: verify_api [STORE [EXAMPLES]]."""

import subprocess
import sys

from harness.cluster import Cluster, eventually
from openapi_spec_validator import validate

CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"
# A feed never ends, so those that are asked for here are refused for their position.
SETTINGS = """
[[operations]]
include-path = "/v1/events"
parameters = {{ "query.since" = "none" }}
[[operations]]
include-name = ["GET /v1/jobs", "GET /v1/calendars"]
parameters = {{ "query.watch" = "0" }}
[[operations]]
include-path-regex = "^/v1/runs/"
parameters = {{ "path.id" = "{run}" }}
[[operations]]
include-path = "/v1/tokens/{{id}}"
parameters = {{ "path.id" = "{token}" }}
[[operations]]
include-path-regex = "drain$"
parameters = {{ "path.name" = "n1" }}
"""


def main(store="sqlite", examples="30"):
    with Cluster(store) as cluster:
        description = cluster.ask("GET", "openapi.json")
        validate(description)
        print(f"✓ valid OpenAPI {description['openapi']}, {sum(map(len, description['paths'].values()))} operations")
        cluster.add({"report": {"shell": "echo report; exit 3", "schedule": "@daily"}})
        run = cluster.ask("POST", "jobs/report/runs", wait="10s")["run"]
        eventually(lambda: cluster.ask("GET", f"runs/{run}")["finished"])
        # Made-up jobs must start no command and call no address.
        rule = cluster.folder / "host.rule"
        rule.write_text("program /bin/true\ndatabase none\n")
        # The runner has to end as well, since it keeps the flags that it was started with.
        cluster.testnet("down")
        cluster.add_flags("n1", "--host-rule", rule, "--task-addresses", "deny 0.0.0.0/0, deny ::/0")
        cluster.testnet("up", "--no-examples", *cluster.shape)
        cluster.ask("POST", "users", {"name": "ada"})
        token = cluster.ask("POST", "tokens", {"name": "spare"})["id"]
        (cluster.folder / "schemathesis.toml").write_text(SETTINGS.format(run=run, token=token))
        command = ["schemathesis", "run", f"{cluster.url}/v1/openapi.json", "-H", f"Authorization: Bearer {cluster.token}"]
        command += ["--checks", CHECKS, "--phases", "examples,coverage,fuzzing", "--max-examples", examples, "--seed", "1"]
        return subprocess.run(command, cwd=cluster.folder).returncode


sys.exit(main(*sys.argv[1:]))
