"""An HTTP call that waits for a slow server gives its slot back, unless the user has set the node's slots."""

import socket

from harness.cluster import Cluster, eventually
from harness.watched import scrape


def test_slow_calls_of_jobs_and_timers_need_no_slots() -> None:
    # The server never accepts a connection, so every call waits.
    with socket.create_server(("127.0.0.1", 0), backlog=256) as server, Cluster() as cluster:
        call = {"http": {"url": f"http://127.0.0.1:{server.getsockname()[1]}/"}, "timeout": "10m"}
        cluster.add({"remind": call | {"timers": {}}} | {f"call-{number}": call for number in range(70)})
        cluster.ask("POST", "jobs/remind/timers:batch", {"items": [{"key": str(number), "in": "0s"} for number in range(60)]})
        for number in range(70):
            cluster.ask("POST", f"jobs/call-{number}/runs")

        def has_all_runs_in(slots: int) -> bool:
            samples = scrape(cluster, "n1")
            return (samples["rota_runs_active"], samples["rota_slots_used"]) == (130, slots)

        eventually(lambda: has_all_runs_in(slots=0), what="the calls have given their slots back")
        cluster.restart("n1")
        eventually(lambda: has_all_runs_in(slots=0), what="the runner has told the restarted node")
        cluster.restart("n1", "--slots", "200")
        eventually(lambda: has_all_runs_in(slots=130), what="the calls count against slots that are set")
