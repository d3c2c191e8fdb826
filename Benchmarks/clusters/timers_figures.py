"""Timers beside clustered Quartz and a bare table, and millions that wait. Benchmarks/timers/race builds what this needs."""

import subprocess
import sys
import time
import zipfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import datetime, timezone
from pathlib import Path
from statistics import median
from urllib.parse import urlsplit

import requests
from harness.cluster import ROOT, Cluster, choose, eventually, free_port, is_listening

TOOLS = ROOT / ".build/timers-race"
JARS = [f"/usr/share/java/{name}.jar" for name in ("quartz2", "HikariCP", "c3p0", "postgresql", "slf4j-api", "slf4j-nop")]
PORT = free_port()
RECEIVER = f"http://127.0.0.1:{PORT}/"
JOB = {"timers": {}, "http": {"method": "POST", "url": RECEIVER}}
COUNT = 20_000
# Quartz would take four minutes for as many, at the same rates.
QUARTZ_COUNT = 3_000


@contextmanager
def running(*words: object) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen([str(word) for word in words], stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def read_line(process: subprocess.Popen[str]) -> str:
    line = process.stdout.readline() if process.stdout else ""
    assert line, "a rival has ended before it was ready; its error is above"
    return line


def seconds(work: Callable[[], object]) -> float:
    start = time.monotonic()
    work()
    return time.monotonic() - start


def load(*words: object) -> float:
    return seconds(lambda: subprocess.run([TOOLS / "load", *map(str, words)], check=True))


def database(cluster: Cluster) -> str:
    return (cluster.folder / "store.url").read_text().strip().partition("?")[0]


def sql(cluster: Cluster, text: str) -> str:
    words = ["psql", "-qAt", "-v", "ON_ERROR_STOP=1", database(cluster)]
    return subprocess.run(words, input=text, text=True, stdout=subprocess.PIPE, check=True).stdout


def stamp(moment: float) -> str:
    return datetime.fromtimestamp(moment, timezone.utc).isoformat(timespec="milliseconds")


def await_seldom(condition: Callable[[], bool], pause: float, what: str) -> None:
    """Pauses before each look, because looking takes processor time from the contenders."""

    def look_later() -> bool:
        time.sleep(pause)
        return condition()

    eventually(look_later, 300, what)


def await_arrival(count: int) -> None:
    await_seldom(lambda: int(requests.get(RECEIVER + "seen").text.split()[0]) >= count, 0.2, f"{count} calls have come")


def take_calls(count: int) -> float:
    """Checks that each of so many calls came once, resets the receiver, and returns the time of the last call."""
    seen, distinct, last = requests.get(RECEIVER + "seen").text.split()
    requests.get(RECEIVER + "forget")
    lost, doubled = count - int(distinct), int(seen) - int(distinct)
    assert lost == doubled == 0, f"of {count} calls, {lost} were lost and {doubled} doubled"
    return float(last)


def await_calls(count: int, due: float) -> float:
    """How many seconds after `due` the last of so many calls has come."""
    time.sleep(max(0, due - time.time()) + 0.1)
    await_arrival(count)
    return take_calls(count) - due


def fill(cluster: Cluster, job: str, numbers: range) -> float:
    """Sets timers for next month, with 100 bytes of payload, in batches from four clients; answers the seconds."""
    url = f"{cluster.url_of('n1')}/v1/jobs/{job}/timers:batch"
    headers = {"Authorization": f"Bearer {cluster.token}", "Content-Type": "application/json"}

    def send(first: int) -> None:
        items = ",".join(f'{{"key":"order-{number}","in":"30d","payload":"{number:098}"}}' for number in range(first, first + 1000))
        requests.post(url, f'{{"items":[{items}]}}', headers=headers).raise_for_status()

    with ThreadPoolExecutor(4) as clients:
        return seconds(lambda: list(clients.map(send, numbers[::1000])))


def rota(cluster: Cluster) -> tuple[float, float]:
    """Sets and starts a second, as the rivals answer them."""
    due = time.time() + 20
    made = load("put", urlsplit(cluster.url_of("n1")).port, cluster.token, "call", COUNT, stamp(due))
    assert time.time() < due, "the timers came too late"
    return COUNT / made, COUNT / await_calls(COUNT, due)


def create_bare_table(cluster: Cluster) -> None:
    sql(cluster, "SET client_min_messages=error; DROP TABLE IF EXISTS bare")
    sql(cluster, "CREATE TABLE bare(key text PRIMARY KEY, due timestamptz, payload text); CREATE INDEX ON bare(due)")


def bare(cluster: Cluster) -> tuple[float, float]:
    create_bare_table(cluster)
    made = load("insert", database(cluster), COUNT, stamp(time.time()))
    sql(cluster, "ANALYZE bare")
    due = time.time()
    load("empty", database(cluster), PORT)
    return COUNT / made, COUNT / await_calls(COUNT, due)


@contextmanager
def quartz_burst(cluster: Cluster, count: int, receiver: str, making: str) -> Iterator[tuple[list[int], float, int]]:
    """Runs two instances. Yields their pids, the seconds that making the triggers took, and the time at which all are due."""
    tables = zipfile.ZipFile(JARS[0]).read("org/quartz/impl/jdbcjobstore/tables_postgres.sql").decode()
    sql(cluster, "SET client_min_messages=error;" + tables)
    url = urlsplit(database(cluster))
    java = ["java", "-Dhttp.maxConnections=64", "-cp", ":".join([str(TOOLS), *JARS]), "Clustered"]
    java += [f"jdbc:postgresql://{url.hostname}:{url.port}{url.path}?user={url.username}&password={url.password}", receiver]
    with running(*java, 0, 0, making) as other:
        read_line(other)
        with running(*java, count, int(time.time() + 86_400) * 1000, making) as maker:
            made = float(read_line(maker))
            # Moving the triggers saves guessing how long it takes to make them. Quartz looks for triggers every second.
            due = int(time.time()) + 3
            sql(cluster, f"UPDATE qrtz_triggers SET start_time={due}000, next_fire_time={due}000; VACUUM ANALYZE qrtz_triggers")
            yield [other.pid, maker.pid], made, due


def quartz(cluster: Cluster) -> tuple[float, float]:
    with quartz_burst(cluster, QUARTZ_COUNT, RECEIVER, "singly") as (_, made, due):
        return QUARTZ_COUNT / made, QUARTZ_COUNT / await_calls(QUARTZ_COUNT, due)


@contextmanager
def fleet(store: str) -> Iterator[Cluster]:
    with Cluster(store=store, nodes=2) as cluster:
        for node in "n1", "n2":
            cluster.restart(node, "--slots", 512)
        cluster.add({"call": JOB, "later": JOB, "plain": {"http": JOB["http"]}})
        yield cluster


def race() -> None:
    with fleet("postgres") as cluster:
        ours = rota(cluster)
        for rival in bare, quartz:
            for name, own, theirs in zip(("sets", "starts"), ours, rival(cluster), strict=True):
                print(f"BENCH timer-{name}-{rival.__name__} {own:.0f} {theirs:.0f} /s {own / theirs:.2f}")
        rate = 100_000 / fill(cluster, "later", range(100_000))
        print(f"BENCH timer-batches {rate:.0f} 20000 /s {rate / 20_000:.2f}")
        lags = []
        for number in range(50):
            due = round(time.time() + 0.15, 3)
            cluster.ask("PUT", f"jobs/call/timers/lone-{number}", {"at": stamp(due)})
            lags.append(await_calls(1, due) * 1000)
        print(f"BENCH timer-lag {median(lags):.1f} 10 ms {10 / median(lags):.2f}")
        print(f"the latest of {len(lags)} lone timers came after {max(lags):.1f} ms")


def look(cluster: Cluster, count: int) -> None:
    """Prints the store's bytes for each timer, the members' own memory, and the median times of what people do."""
    if (cluster.folder / "store.kind").read_text().strip() == "postgres":
        size = int(sql(cluster, "SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relname='timer'"))
    else:
        size = Path((cluster.folder / "store.url").read_text().strip().removeprefix("sqlite:")).stat().st_size
    statuses = [Path(f"/proc/{cluster.pid_of(member)}/status").read_text() for member in ("m1", "n1", "n2")]
    memory = [int(status.partition("RssAnon:")[2].split()[0]) / 1024 for status in statuses]
    works = {
        "set": lambda number: cluster.ask("PUT", f"jobs/later/timers/{count}-{number}", {"in": "1d"}),
        "cancel": lambda number: cluster.ask("DELETE", f"jobs/later/timers/{count}-{number}"),
        "status": lambda _: cluster.rota("status"),
        "run": lambda _: cluster.rota("job", "run", "plain", "--wait"),
    }
    times = {name: median(seconds(lambda w=work, n=number: w(n)) for number in range(15)) for name, work in works.items()}
    words = [f"{size / count:.0f} B each" if count else "none", "MB " + " ".join(f"{part:.1f}" for part in memory)]
    print(f"{count:>10} wait:", ", ".join(words + [f"{name} {took * 1000:.1f} ms" for name, took in times.items()]))


def wait(store: str) -> None:
    with fleet(store) as cluster:
        print(f"on {store}; memory of the master, of the node that took the batches, and of the other")
        look(cluster, 0)
        for numbers in range(100_000), range(100_000, 1_000_000):
            fill(cluster, "later", numbers)
            look(cluster, numbers.stop)
        if store == "postgres":
            # Copies of one row under new keys, which is quicker than the API.
            table = sql(cluster, "SELECT relnamespace::regnamespace FROM pg_class WHERE relname='timer'").strip() + ".timer"
            sql(
                cluster,
                f"""INSERT INTO {table}(job, mark, key, state, at, body) SELECT job, n * 125000000::int8, 'copy-' || n, state, at, body
                FROM (SELECT * FROM {table} WHERE key='order-7' LIMIT 1) AS one, generate_series(1, 9000000) AS n;
                UPDATE {table}_count SET count=count+9000000 WHERE ctid=(SELECT ctid FROM {table}_count ORDER BY count DESC LIMIT 1);
                CHECKPOINT""",
            )
            look(cluster, 10_000_000)


def waiting_sqlite() -> None:
    wait("sqlite")


def waiting_postgres() -> None:
    wait("postgres")


if __name__ == "__main__":
    with running(TOOLS / "load", "receive", PORT):
        eventually(lambda: is_listening(PORT))
        for part in choose([race, waiting_sqlite, waiting_postgres], sys.argv[1:], long=[]):
            part()
