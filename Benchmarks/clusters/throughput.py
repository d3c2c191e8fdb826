"""Bursts on PostgreSQL beside PGQueuer, Quartz and bare loops. Benchmarks/timers/README.md has the method.

ROTA_OTHER_BUILD=FOLDER adds those programs as a contender. ROTA_PROFILES=FOLDER keeps callgrind's files.
"""

import argparse
import os
import resource
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import median
from threading import Thread
from typing import NamedTuple
from urllib.parse import urlsplit

import requests
import run_cost
from harness.cluster import PROGRAMS, ROOT, Cluster, eventually, is_listening
from harness.shop import counts
from run_cost import CALL, NODES, TARGET, Bursts, Figures, Meter, Stamps, processes, sleep_before
from timers_figures import (
    PORT, RECEIVER, TOOLS, await_arrival, await_seldom, create_bare_table, database, load, quartz_burst, read_line, running, sql, stamp,
    take_calls,
)

SIZES = {
    "timers": 20_000, "http": 5_000, "sets": 4_000, "shell": 5_000, "floor": 20_000, "instructions": 1_000, "delay": 10, "crash": 4_000,
    "spread": 3_000, "queue": 10_000,
}
ONLY_IF_NAMED = ["delay", "crash", "spread", "queue"]
PIECES = ["commits", "call", "socket", "journal"]
RIVAL_PYTHON = [str(ROOT / "scripts/python"), "rival-pgqueuer"]
PGQUEUER = [*RIVAL_PYTHON, str(ROOT / "Benchmarks/timers/queue_rival.py")]
BEGAN = time.monotonic()
Turns = dict[str, Callable[[], Figures]]
Results = dict[str, Figures]


class QueueSettings(NamedTuple):
    """The settings of one PGQueuer worker. If `claimed` is 0, it may claim any number of jobs ahead of its calls."""

    calls: int
    batch: int
    claimed: int
    connections: int


def progress(text: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - BEGAN), 60)
    print(f"# {minutes}:{seconds:02} {text}")


def describe(figures: Figures) -> str:
    return "; ".join(f"{value:,.{0 if value >= 100 else 2}f} {name}" for name, value in figures.items())


def processor_time(figures: Figures) -> float:
    return sum(value for name, value in figures.items() if name.startswith("µs in "))


def run_tool(*words: object) -> tuple[str, float, float]:
    """Returns a program's output, and its microseconds of elapsed time and of processor time."""
    before, start = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
    output = subprocess.check_output([str(word) for word in words], text=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return output, (time.monotonic() - start) * 1e6, (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime) * 1e6


def rival_burst(cluster: Cluster, groups: dict[str, list[int]], count: int, due: float, table: str) -> Figures:
    meter = Meter(cluster, groups)
    sleep_before(due, 0.1)
    meter.reset()
    await_arrival(count)
    await_seldom(lambda: int(sql(cluster, f"SELECT count(*) FROM {table}")) == 0, 0.5, f"the table {table} is empty")
    return {"/s": count / (take_calls(count) - due)} | meter.per_run(count)


def pgqueuer(cluster: Cluster, count: int, settings: QueueSettings, lead: float) -> Figures:
    run_tool(*PGQUEUER, "fill", database(cluster), count)
    with ExitStack() as stack:
        workers = [stack.enter_context(running(*PGQUEUER, "work", database(cluster), TARGET, *settings)) for _ in NODES]
        for worker in workers:
            read_line(worker)
        due = round(time.time() + lead, 3)
        sql(cluster, f"UPDATE pgqueuer SET execute_after='{stamp(due)}'; VACUUM FULL pgqueuer; VACUUM ANALYZE pgqueuer")
        figures = rival_burst(cluster, {"Python": [worker.pid for worker in workers]}, count, due, "pgqueuer")
    return figures


def best_settings(cluster: Cluster, count: int, calls: int, lead: float) -> QueueSettings:
    subprocess.run([*RIVAL_PYTHON, "-c", "import pgqueuer"], check=True)
    rates = {}
    for choice in (64, max(256, calls), 1), (256, max(1024, calls), 1), (64, 0, 1), (256, 0, 1), (256, 0, 4):
        settings = QueueSettings(calls, *choice)
        rates[settings] = pgqueuer(cluster, min(count, 5_000), settings, lead)["/s"]
        progress(f"PGQueuer makes {rates[settings]:.0f} calls a second with {settings}")
    return max(rates, key=lambda settings: rates[settings])


def quartz(cluster: Cluster, count: int) -> Figures:
    with quartz_burst(cluster, count, TARGET, "together") as (pids, _, due):
        return rival_burst(cluster, {"Java": pids}, count, due, "qrtz_triggers")


def rota_sets(cluster: Cluster, count: int) -> Figures:
    job = f"later-{time.time_ns()}"
    cluster.add({job: {"timers": {}, "http": CALL}})
    jobs = len(list(cluster.all("jobs")))
    eventually(lambda: run_cost.metric(cluster, "rota_jobs") == jobs * len(NODES), what="the nodes have the job")
    meter = Meter(cluster, processes(cluster))
    took = load("put", urlsplit(cluster.url_of("n1")).port, cluster.token, job, count, stamp(time.time() + 86_400))
    figures = {"/s": count / took} | meter.per_run(count)
    keys = sorted(int(timer["key"]) for timer in cluster.all(f"jobs/{job}/timers"))
    assert keys == list(range(count)), f"{len(keys)} timers are stored, but {count} were set"
    return figures


def bare_sets(cluster: Cluster, count: int) -> Figures:
    create_bare_table(cluster)
    meter = Meter(cluster, {})
    took = load("insert", database(cluster), count, stamp(time.time()))
    return {"/s": count / took} | meter.per_run(count)


def bare_spawns(cluster: Cluster, count: int) -> Figures:
    stamps = Stamps(cluster)
    start, _, cost = run_tool(TOOLS / "bare-spawn", count, stamps.command)
    return {"/s": count / (stamps.take(count, jobs=1)[-1] - int(start) / 1e9), "µs in the loop and its commands": cost / count}


def lone_starts(cluster: Cluster, count: int, lead: float) -> Figures:
    stamps = Stamps(cluster)
    times = range(first := int(time.time() + lead), first + count)
    cluster.add({f"lone-{due}": {"schedule": f"@at {due}", "shell": stamps.command} for due in times})
    sleep_before(first)
    time.sleep(count)
    stamps.await_arrival(count)
    delays = [(start - due) * 1000 for start, due in zip(stamps.take(count, count), times)]
    return {"ms": median(delays), "ms at most": max(delays)}


def crash(programs: Path, count: int, lead: float) -> Figures:
    """Kills all nodes and runners in a burst, and counts for each node the claimed runs that have no end in the store."""
    with Cluster("postgres", len(NODES), programs=programs) as cluster:
        cluster.add({"call": {"timers": {}, "http": CALL}})
        pids: list[int] = sum(processes(cluster).values(), [])
        run_cost.set_timers(cluster, count, int(time.time() + lead))
        await_arrival(count // 4)
        for pid in pids:
            os.kill(pid, signal.SIGKILL)
        eventually(lambda: not any(Path(f"/proc/{pid}/exe").exists() for pid in pids))
        left = counts(cluster, "call")
    calls = int(requests.get(RECEIVER + "seen").text.split()[0])
    take_calls(calls)
    assert left["waiting"] > 0, "the burst ended before the crash. Raise --runs"
    recorded = count - left["waiting"] - left["running"]
    return {"runs": left["running"] / len(NODES), "of them had made their call": (calls - recorded) / len(NODES)}


def run_piece(cluster: Cluster, piece: str, batches: int, size: int, *wrapper: str) -> Figures:
    """Returns the cost of the whole program."""
    if piece == "commits":
        sql(
            cluster,
            f"""SET client_min_messages=error; DROP TABLE IF EXISTS floor;
            CREATE TABLE floor(key int8 PRIMARY KEY, state int2, at timestamptz, payload text); CREATE INDEX ON floor(at) WHERE state=0;
            INSERT INTO floor SELECT n, 0, now(), '{{"order":' || n || '}}' FROM generate_series(0, {batches * size}) n; ANALYZE floor""",
        )
    target = {"commits": database(cluster), "call": TARGET}.get(piece, cluster.folder / "floor.journal")
    meter = Meter(cluster, {}) if piece == "commits" else None
    _, elapsed, cost = run_tool(*wrapper, TOOLS / "floor", piece, batches, size, target)
    take_calls(batches * size if piece == "call" else 0)
    return {"µs elapsed": elapsed, "µs in C": cost} | (meter.per_run(1) if meter else {})


def floor_turn(cluster: Cluster, piece: str, count: int, size: int) -> Callable[[], Figures]:
    """Subtracts a program that does one batch, which pays for starting and connecting. Instructions are counted only once."""
    file = cluster.folder / "floor.count"
    totals = []
    for batches in 1, 5:
        run_piece(cluster, piece, batches, size, "valgrind", "-q", "--tool=callgrind", f"--callgrind-out-file={file}")
        totals.append(run_cost.instructions_in(file))
    instructions = (totals[1] - totals[0]) / (4 * size)
    batches = max(1, count // size)

    def turn() -> Figures:
        first, whole = run_piece(cluster, piece, 1, size), run_piece(cluster, piece, 1 + batches, size)
        return {name: max(0, whole[name] - first[name]) / (batches * size) for name in whole} | {"instructions": instructions}

    return turn


def rota_turn(row: str, build: str, cluster: Cluster, count: int, options: argparse.Namespace) -> Callable[[], Figures]:
    if row == "sets":
        rota_sets(cluster, min(count, 200))
        return partial(rota_sets, cluster, count)
    if row == "delay":
        return partial(lone_starts, cluster, count, options.lead)
    if row == "crash":
        return partial(crash, cluster.programs, count, options.lead)
    if row == "spread":
        return Bursts(cluster, "timer", count, options.lead, timer_jobs=max(1, count // 3)).timed
    if row != "instructions":
        return Bursts(cluster, row if row in ("http", "shell") else "timer", count, options.lead).timed
    if options.counted == "worker":
        token = cluster.worker_token("cost")
        for node in NODES:
            Thread(target=run_cost.work, args=[cluster.url_of(node), token], daemon=True).start()
    # Under callgrind the nodes need longer to load new jobs, which must not be counted.
    lead = options.lead + 1 + (0 if options.counted == "timer" else count / 50)
    return partial(Bursts(cluster, options.counted, count, lead).counted, build)


def queue_turns(cluster: Cluster, count: int, lead: float, stack: ExitStack) -> Turns:
    """The ways in which applications use a queue. Each of the two workers has 64 slots, and PGQueuer's handler."""
    token = cluster.worker_token("race")
    workers = [stack.enter_context(running(*PGQUEUER, "rota", cluster.url_of(node), TARGET, token, 64)).pid for node in NODES]
    return {
        "workers": Bursts(cluster, "timer", count, lead, workers=workers).timed,
        "500-jobs": Bursts(cluster, "timer", count, lead, timer_jobs=500).timed,
        "one-job": Bursts(cluster, "timer", count, lead).timed,
        "1000-groups": Bursts(cluster, "timer", count, lead, groups=1_000).timed,
    }


def rival_turns(row: str, cluster: Cluster, count: int, options: argparse.Namespace) -> Turns:
    calls = options.under_way or run_cost.metric(cluster, "rota_slots") // len(NODES)
    match row:
        case "timers" | "spread" | "queue":
            return {"pgqueuer": partial(pgqueuer, cluster, count, best_settings(cluster, count, calls, options.lead), options.lead)}
        case "http":
            return {"quartz": partial(quartz, cluster, min(count, options.quartz_runs))}
        case "sets":
            # The bare table gets more rows, so that connecting is a small part of its time.
            return {"bare": partial(bare_sets, cluster, 4 * count)}
        case "shell":
            return {"posix_spawn": partial(bare_spawns, cluster, count)}
        case "floor":
            return {piece: floor_turn(cluster, piece, count, calls) for piece in PIECES}
    return {}


def measure(row: str, builds: dict[str, Path], options: argparse.Namespace, earlier: dict[str, Results]) -> Results:
    """Returns each contender's medians."""
    count = SIZES[row] if row == "delay" else options.runs or SIZES[row]
    known = {build: earlier["timers"][build] for build in builds} if row == "floor" and "timers" in earlier else {}
    progress(f"{row}: preparing {count} runs for each turn")
    with ExitStack() as stack:
        clusters: dict[str, Cluster] = {}
        for build, programs in builds.items():
            if row == "instructions":
                clusters[build] = stack.enter_context(run_cost.counting_cluster(programs))
            else:
                clusters[build] = stack.enter_context(Cluster("postgres", len(NODES), programs=programs))
        if row == "queue":
            turns = queue_turns(clusters["rota"], count, options.lead, stack)
        else:
            turns = {build: rota_turn(row, build, cluster, count, options) for build, cluster in clusters.items() if build not in known}
        if not options.no_rivals or row == "floor":
            turns |= rival_turns(row, clusters["rota"], count, options)
        rounds: dict[str, list[Figures]] = {name: [] for name in turns}
        for number in range(1, options.rounds + 1):
            for name in turns if number % 2 else reversed(turns):
                rounds[name].append(turns[name]())
                progress(f"{row}, round {number} of {options.rounds}, {name}: {describe(rounds[name][-1])}")
    return known | {name: {key: median(each[key] for each in figures) for key in figures[0]} for name, figures in rounds.items()}


def compare(name: str, ours: float, theirs: float, unit: str) -> None:
    """A ratio above 1 means that Rota is better."""
    print(f"BENCH {name} {ours:.1f} {theirs:.1f} {unit} {ours / theirs if unit == '/s' else theirs / ours:.2f}")


def report(rows: dict[str, Results]) -> None:
    for row, results in rows.items():
        print(f"\n{row}: medians, with the costs of one run")
        for name, figures in results.items():
            print(f"  {name:<12} {describe(figures)}")
        if row == "floor":
            total = {key: sum(results[piece].get(key, 0) for piece in PIECES) for key in results["commits"]}
            print(f"  {'sum':<12} {describe(total)}")
            compare("floor-processor-time", processor_time(results["rota"]), processor_time(total), "µs")
            if "instructions" in rows:
                compare("floor-instructions", rows["instructions"]["rota"]["instructions"], total["instructions"], "instructions")
        elif row == "queue":
            for name in list(results)[:-1] if "pgqueuer" in results else []:
                compare(f"{row}-{name}", results[name]["/s"], results["pgqueuer"]["/s"], "/s")
        else:
            unit, ours = next(iter(results["rota"].items()))
            for name in list(results)[1:]:
                compare(f"{row}-{name}", ours, results[name][unit], unit)


def positive(word: str) -> int:
    if int(word) < 1:
        raise argparse.ArgumentTypeError("write a number above 0")
    return int(word)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"some of {', '.join(SIZES)} (all but the last four)")
    parser.add_argument("--rounds", type=positive, default=5, help="turns of each contender (5)")
    parser.add_argument("--runs", type=positive, help="runs in a turn, instead of each row's own number; delay always has ten")
    parser.add_argument("--quartz-runs", type=positive, default=2_000, help="the most runs in a turn of Quartz (2000)")
    parser.add_argument("--under-way", type=positive, help="calls at once in a PGQueuer worker and in the floor (a node's slots)")
    parser.add_argument("--counted", choices=["timer", "http", "shell", "worker"], default="timer", help="what callgrind counts (timer)")
    parser.add_argument("--lead", type=positive, default=3, help="spare seconds between preparing a burst and its due time (3)")
    parser.add_argument("--no-rivals", action="store_true", help="measure only the builds of Rota")
    options = parser.parse_intermixed_args()
    for row in set(options.rows) - set(SIZES):
        parser.error(f"there is no row {row}. Write some of: {' '.join(SIZES)}")
    builds = {"rota": PROGRAMS}
    if other := os.environ.get("ROTA_OTHER_BUILD"):
        builds["other"] = Path(other).resolve()
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(65_536, most_files), most_files))
    rows: dict[str, Results] = {}
    with running(TOOLS / "load", "receive", PORT):
        eventually(lambda: is_listening(PORT))
        try:
            for row in options.rows or [row for row in SIZES if row not in ONLY_IF_NAMED]:
                rows[row] = measure(row, builds, options, rows)
            progress("no call was lost or doubled")
        finally:
            report(rows)


if __name__ == "__main__":
    main()
