"""Has openapi-python-client make a client of the API, which adds a job with an HTTP task, starts it and reads its run."""

import importlib
import json
import subprocess
import sys
from pathlib import Path
from types import ModuleType

from cluster import Cluster, check, eventually


def generate(cluster: Cluster) -> str:
    """Makes the package `client` importable, and returns what the generator has said."""
    description = cluster.folder / "openapi.json"
    description.write_text(json.dumps(cluster.ask("GET", "openapi.json")))
    settings = cluster.folder / "generator.yaml"
    settings.write_text("post_hooks: []\n")
    command = [str(Path(sys.executable).with_name("openapi-python-client")), "generate", "--meta", "none"]
    command += ["--path", str(description), "--config", str(settings), "--output-path", str(cluster.folder / "client")]
    done = subprocess.run(command, capture_output=True, text=True, check=True)
    sys.path.insert(0, str(cluster.folder))
    return done.stdout + done.stderr


def part(name: str) -> ModuleType:
    return importlib.import_module(f"client.{name}")


def main() -> None:
    with Cluster() as cluster:
        said = generate(cluster)
        print(said)
        check("the generator takes every operation and schema", "WARNING" not in said and "ERROR" not in said)
        models = part("models")
        client = part("client").AuthenticatedClient(cluster.url, token=cluster.token)
        task = models.JobSpecHttpType0(url=f"{cluster.url}/healthz", method=models.JobSpecHttpType0MethodType1.GET)
        job = part("api.jobs.post_jobs").sync(client=client, body=models.PostJobsBody(name="probe", spec=models.JobSpec(http=task)))
        check("it adds a job with an HTTP task", isinstance(job, models.Job) and job.version == 1)
        page = part("api.jobs.get_jobs").sync(client=client, fields=["name"])
        check("it reads a list that has only some fields of each job", len(page.items) == 1)
        start = part("api.jobs.post_jobs_name_runs").sync("probe", client=client, body=models.PostJobsNameRunsBody(), wait="30s")
        check("it starts that job", isinstance(start, models.Start) and start.run is not None)
        show = part("api.runs.get_runs_id")
        eventually(lambda: show.sync(start.run, client=client).finished)
        run = show.sync(start.run, client=client)
        check("it reads the run, which has got 200", run.state == models.RunState.SUCCEEDED and run.exit_.value == 200)
        check("and knows each of its fields", not run.additional_properties)


main()
