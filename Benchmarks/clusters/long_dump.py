"""How late runs are claimed while a dump holds its snapshot and its locks. Words: runs a second (20), minutes of the dump (10).

With ROTA_OTHER_BUILD, that folder's programs run the same jobs at the same time.
"""

import os
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

from harness.cluster import PROGRAMS, Cluster
from harness.company_postgres import EVERY_SECOND, psql

DUMP = "BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK rota.closed_run, rota.skip, rota.cursor IN ACCESS SHARE MODE; SELECT 1;"
LAST_MINUTE = """SELECT count(*), percentile_disc(0.5) WITHIN GROUP (ORDER BY finished_at - instant),
    percentile_disc(0.99) WITHIN GROUP (ORDER BY finished_at - instant), max(claimed_at - instant)
    FROM rota.closed_run WHERE instant / 1000 - floor(extract(epoch FROM now())) BETWEEN -61 AND -2"""


def measure(rate: int = 20, minutes: int = 10) -> None:
    other = os.environ.get("ROTA_OTHER_BUILD")
    with ExitStack() as stack:
        urls = {}
        for programs in [PROGRAMS, *([Path(other)] if other else [])]:
            cluster = stack.enter_context(Cluster("postgres", programs=programs))
            cluster.add({f"job{number}": EVERY_SECOND | {"shell": "true"} for number in range(rate)})
            urls[programs] = (cluster.folder / "store.url").read_text().strip()
        print("minute of the dump | runs | ms to the recorded end: median | 99th percentile | ms to the latest claim")
        for minute in range(minutes + 1):
            time.sleep(60 if minute else 65)
            for programs, url in urls.items():
                print(minute, *psql(url, LAST_MINUTE)[0].split("|"), programs, sep=" | ", flush=True)
                if minute == 0:
                    dump = subprocess.Popen(["psql", "-Xq", url], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True)
                    print(DUMP, file=stack.enter_context(dump).stdin, flush=True)


measure(*map(int, sys.argv[1:]))
