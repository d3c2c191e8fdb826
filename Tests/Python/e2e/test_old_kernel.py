"""Tasks start and end on the oldest supported kernel. The system tests also follow the tutorial there."""

import subprocess
from pathlib import Path

import pytest

from harness.cluster import PROGRAMS, Cluster, eventually
from harness.old_kernel import CLONE3, FILTER, PIDFD_SEND_SIGNAL, Filter, forbidding, hide_cgroups, on_old_kernel, restrict_this_thread


def is_running(process: str) -> bool:
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


@pytest.mark.parametrize(
    "rules, has_cgroups",
    [(FILTER, True), (FILTER, False), (forbidding(PIDFD_SEND_SIGNAL), False)],
    ids=["4.18", "4.18-no-cgroups", "no-pidfd-signals"],
)
def test_a_task_gets_no_descriptors_and_a_kill_ends_its_whole_tree(rules: Filter, has_cgroups: bool) -> None:
    def check() -> None:
        if not has_cgroups:
            hide_cgroups()
        with Cluster() as cluster:
            folder = cluster.folder / "effects"
            folder.mkdir()
            folder.chmod(0o777)
            sleep = f"sh -c 'echo $$ >>{folder}/processes; exec sleep 600'"
            cluster.add({
                "plain": {"shell": f"ls /proc/self/fd >{folder}/descriptors; exit 7"},
                # A child, one in a session of its own, and an orphan that ignores TERM.
                "tree": {"shell": f"{sleep} & setsid {sleep} & (trap '' TERM; setsid {sleep} &); wait", "kill_grace": "1s"},
            })
            cluster.ask("POST", "jobs/plain/runs")
            (run,) = eventually(lambda: [run for run in cluster.all("runs", job="plain") if run["state"] == "failed"], 20)
            assert run["exit"] == {"kind": "code", "value": 7}
            # The fourth is the folder that ls is reading.
            assert (folder / "descriptors").read_text().split() == ["0", "1", "2", "3"]

            (folder / "processes").touch()
            (folder / "processes").chmod(0o666)
            cluster.ask("POST", "jobs/tree/runs")
            eventually(lambda: len((folder / "processes").read_text().split()) == 3)
            processes = (folder / "processes").read_text().split()
            assert all(map(is_running, processes))
            cluster.rota("kill", next(cluster.all("runs", job="tree"))["id"], "--wait", "--yes")
            assert not any(map(is_running, processes))

    on_old_kernel(check, rules)


@pytest.mark.parametrize("program", ["rota", "rota-node", "rota-master"])
def test_a_profile_that_forbids_threads_is_named(program: str) -> None:
    done = subprocess.run([PROGRAMS / program, "--help"], preexec_fn=lambda: restrict_this_thread(forbidding(CLONE3)), capture_output=True)
    assert done.returncode == 1 and b"seccomp" in done.stderr, done
