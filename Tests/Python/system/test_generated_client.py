"""Has openapi-python-client make a client of the API, which adds a job with an HTTP task, starts it and reads its run."""

import importlib
import json
import subprocess
import sys
from pathlib import Path
from types import ModuleType

from harness.cluster import Cluster, eventually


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


def test_a_generated_client_runs_a_job() -> None:
    with Cluster() as cluster:
        said = generate(cluster)
        print(said)
        assert "WARNING" not in said and "ERROR" not in said, "the generator takes every operation and schema"
        models = part("models")
        client = part("client").AuthenticatedClient(cluster.url, token=cluster.token)
        task = models.JobSpecHttpType0(url=f"{cluster.url}/healthz", method=models.JobSpecHttpType0MethodType1.GET)
        job = part("api.jobs.post_jobs").sync(client=client, body=models.PostJobsBody(name="probe", spec=models.JobSpec(http=task)))
        assert isinstance(job, models.Job) and job.version == 1, "it adds a job with an HTTP task"
        page = part("api.jobs.get_jobs").sync(client=client, fields=["name"])
        assert len(page.items) == 1, "it reads a list that has only some fields of each job"
        start = part("api.jobs.post_jobs_name_runs").sync("probe", client=client, body=models.PostJobsNameRunsBody(), wait="30s")
        assert isinstance(start, models.Start) and start.run is not None, "it starts that job"
        show = part("api.runs.get_runs_id")
        eventually(lambda: show.sync(start.run, client=client).finished)
        run = show.sync(start.run, client=client)
        assert run.state == models.RunState.SUCCEEDED and run.exit_.value == 200, "it reads the run, which has got 200"
        assert not run.additional_properties, "and knows each of its fields"
