"""Cases about deploys: declarations, leaving, balancers, stalls, builds and tokens, and about starting jobs."""

from __future__ import annotations

import signal
import time

from fake_node import STARTED_INSTANT, Balancer, FakeNode, Request, eventually
from scene import STOPPED, Scene, case, ends, equal


@case
def a_declaration_names_its_worker_and_a_refused_job_stops_nothing(scene: Scene) -> None:
    results = [{"name": "load", "action": "create", "kept": []}, {"name": "sync", "action": "refused", "kept": [], "detail": "timers wait"}]
    scene.node.refuses = lambda request: (200, {"results": results, "repeat_ms": 100}) if "apply" in request.path else None
    scene.start(OWN="sync", FOLLOWER="1")
    eventually(lambda: len(scene.sent("apply")) >= 3, "declarations as often as repeat_ms says")
    run = ends(scene.node.offer("sync"), "succeeded")
    equal({request.headers.get("rota-worker") for request in scene.sent("apply")}, {run.worker})
    equal(scene.errors.count("job sync is refused: timers wait"), 1)


@case
def a_declaration_has_former_names_and_their_runs_are_taken(scene: Scene) -> None:
    scene.start(FORMERLY="old-name", OWN="sync")
    jobs = {job["name"]: job for job in eventually(lambda: scene.sent("apply"), "a declaration")[0].body["items"]}
    equal(sorted(jobs), ["renamed", "sync"])
    equal((jobs["renamed"].get("formerly"), jobs["renamed"]["spec"]["worker"]["handler"]), (["old-name"], "renamed"))
    assert "formerly" not in jobs["sync"], "nodes before 0.4.0 do not know this field"
    for handler in "old-name", "renamed":
        equal(scene.notes(ends(scene.node.offer(handler), "succeeded")), ["began"])


@case
def a_leaving_worker_closes_its_poll(scene: Scene) -> None:
    # Reports are answered, since a report's timeout would close the poll too.
    scene.node.ends_polls_of_leavers = False
    process = scene.start(GRACE_MS="600000")
    running = scene.begin()
    eventually(lambda: scene.node.open_polls, "the next poll")
    process.terminate()
    eventually(lambda: not scene.node.open_polls, "the poll's end, before its own timeout", 20)
    scene.complete(running)


@case
def a_leaving_worker_begins_no_handler(scene: Scene) -> None:
    scene.node.ends_polls_of_leavers = False
    process = scene.start(GRACE_MS="600000")
    running = scene.begin()
    offered = scene.node.offer("end", "return", is_held=True)
    eventually(lambda: offered.reports and scene.node.open_polls, "a report and the next poll")
    # The go is the answer to a report from before the stop.
    scene.node.is_answering.clear()
    eventually(lambda: scene.node.held_reports, "a report that waits")
    process.terminate()
    eventually(lambda: not scene.node.open_polls, "the poll's end, before its own timeout", 20)
    offered.word = {"go": True}
    late = scene.node.offer("end", "return")
    scene.node.is_answering.set()
    equal(scene.notes(ends(offered, "cancelled", "stop")), [])
    running.wait_for_reports()
    scene.complete(running)
    assert process.wait(60) in STOPPED
    equal(late.worker, "")


@case
def a_handler_that_returns_after_leaving_has_cancelled_it_has_succeeded(scene: Scene) -> None:
    process = scene.start(GRACE_MS="100")
    deaf, obedient = scene.begin("deaf"), scene.begin()
    process.terminate()
    scene.wait_for("cancelled", obedient)
    scene.complete(deaf)


@case
def workers_begin_at_a_random_address(scene: Scene) -> None:
    nodes = [FakeNode(scene.node.book) for _ in range(8)]
    for node in nodes:
        scene.callback(node.close)
    chosen = set()
    # Two starts are usually enough. Sixteen agree by chance once in 8 ** 15 times.
    for build in range(1, 17):
        process = scene.start(ROTA_URL=",".join(node.url for node in nodes), BUILD=str(build))
        chosen.add(eventually(lambda: [poll for poll in scene.sent("poll") if poll.body["build"] == build], "a poll")[0].node)
        process.kill()
        if len(chosen) > 1:
            return
    raise AssertionError("every process has begun at the same address")


def start_behind_a_balancer(scene: Scene, verb: str, status: int) -> None:
    """Connections lead to a node that refuses `verb` and keeps them open. After two refusals, new ones lead to the other node."""
    scene.node.refuses = lambda request: (status, {"detail": "not here"}) if verb in request.path else None
    balancer = Balancer(lambda: scene.other if len(scene.node.sent(verb)) >= 2 else scene.node)
    scene.callback(balancer.close)
    scene.start(ROTA_URL=balancer.url)


@case
def a_poll_reaches_another_node_behind_a_balancer(scene: Scene) -> None:
    start_behind_a_balancer(scene, "poll", 429)
    eventually(lambda: scene.other.open_polls, "a poll on a new connection")
    equal(len(scene.node.sent("poll")), 2)


@case
def a_timer_reaches_another_node_behind_a_balancer(scene: Scene) -> None:
    start_behind_a_balancer(scene, "timers", 503)
    ends(scene.node.offer("timers", "7"), "succeeded")
    attempts = [request for request in scene.sent("timers") if request.body["items"][0].get("op") != "cancel"]
    equal(len({(request.headers["idempotency-key"], request.data) for request in attempts}), 1)


@case
def polls_slow_down_after_eight_refusals(scene: Scene) -> None:
    scene.node.refuses = lambda request: (503, {"detail": "it is drained"}) if "poll" in request.path else None
    scene.start()
    eventually(lambda: len(scene.sent("poll")) >= 10, "ten polls")
    times = [request.arrived_at for request in scene.sent("poll")]
    # A busy machine makes any pause longer, so only the shortest has an upper bound.
    assert min(later - earlier for earlier, later in zip(times, times[1:9])) < 0.25, times
    assert times[8] - times[0] > 0.3 and times[9] - times[8] > 0.25, times


@case
def a_stalled_process_asks_before_it_cancels(scene: Scene) -> None:
    process = scene.start()
    kept, taken = scene.begin(), scene.begin()
    scene.node.lease_ms = 3000
    kept.wait_for_reports(3)
    process.send_signal(signal.SIGSTOP)
    time.sleep(3.3)  # Longer than the lease.
    scene.node.lease_ms = 600_000
    taken.word = {"go": False}
    process.send_signal(signal.SIGCONT)
    scene.wait_for("cancelled", taken)
    kept.wait_for_reports()
    scene.complete(kept)


@case
def a_timer_carries_the_build(scene: Scene) -> None:
    scene.start(BUILD="417")
    ends(scene.node.offer("timers", "7"), "succeeded")
    equal(scene.sent("timers")[0].headers.get("rota-build"), "shop=417")


@case
def a_token_file_is_read_again(scene: Scene) -> None:
    path = scene.folder / "token"
    path.write_text("right\n")
    scene.start(ROTA_TOKEN_FILE=str(path), OWN="sync")
    run = scene.begin()
    eventually(lambda: scene.sent("apply"), "a declaration")
    run.wait_for_reports()
    scene.node.book.token = "second"
    eventually(lambda: "this token is another app's" in scene.errors, "a refusal in the log")
    path.write_text("second\n")
    scene.complete(run)
    for _ in range(2):  # The first may go to a poll that is older than the token.
        ends(scene.node.offer("timers", "7"), "succeeded")


@case
def a_job_is_started_once_and_its_result_is_awaited(scene: Scene) -> None:
    old_node = 404, {"code": "workers-ask-nodes", "detail": "no such route"}
    unfinished = [(200, {"state": state, "finished": False, "results": {}}) for state in ("failed", "of-a-later-release")]
    answers: dict[str, list[tuple[int, object]]] = {"/v1/work:start": [old_node]}
    answers["/v1/work:result"] = [(503, {"detail": "it stops"}), old_node, *unfinished]

    def refuses(request: Request) -> tuple[int, object] | None:
        return answers[request.path].pop(0) if answers.get(request.path) else None

    for node in scene.node, scene.other:
        node.refuses = refuses
        node.loses = lambda request: "work:start" in request.path and len(scene.sent("work:start")) == 2
    scene.start(has_both=True)
    equal(ends(scene.node.offer("start", "close-month"), "succeeded").log, "::set state=succeeded\n::set rows=12\n")
    first, second, _ = starts = scene.sent("work:start")
    assert first.node is not second.node, "the next address is not tried"
    equal(first.body, {"job": "close-month", "parameters": {"month": "12"}})
    equal(len({(request.headers["idempotency-key"], request.data) for request in starts}), 1)
    equal([request.body for request in scene.sent("work:result")], [{"job": "close-month", "instant": STARTED_INSTANT}] * 5)
    answers["/v1/work:result"] = [(200, {"state": "timed-out", "finished": True, "run": "01K", "reason": "slow", "results": {"rows": "3"}})]
    equal(ends(scene.node.offer("start", "close-month"), "succeeded").log, "::set state=timed-out\n::set rows=3\n")
    assert scene.sent("work:start")[-1].headers["idempotency-key"] != first.headers["idempotency-key"], "two starts have one key"
    for path, status, detail in ("/v1/work:start", 409, "it is paused"), ("/v1/work:result", 404, "it was cancelled"):
        answers[path] = [(status, {"detail": detail})]
        ends(scene.node.offer("start", "close-month"), "failed", detail)
