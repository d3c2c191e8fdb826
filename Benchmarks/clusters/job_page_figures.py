"""How long the page of a job with a run in every second takes to open, beside that of a new job. A job keeps at most 100,000 runs."""

import time
from statistics import median

from harness.browser import Tab, chromium
from harness.growth import filled
from harness.growth_data import Size

ROUNDS = 9
OPEN = """async job => {
    const start = performance.now();
    location.hash = `#/job/${job}`;
    while (!document.querySelector('.history') || document.querySelector('.loading')) await new Promise(requestAnimationFrame);
    return performance.now() - start;
}"""

for store in "sqlite", "postgres":
    with filled(store, Size(jobs=100, busy_runs=1000)) as (cluster, _), chromium() as browser, Tab(browser, cluster) as tab:
        pages: dict[str, list[float]] = {"second": [], "job1": [], "last": []}
        routes: dict[str, list[float]] = {job: [] for job in pages}
        for job in list(pages) * ROUNDS:
            tab.open("account")
            pages[job].append(tab.page.evaluate(OPEN, job))
            start = time.monotonic()
            cluster.ask("GET", f"jobs/{job}/history")
            routes[job].append(1000 * (time.monotonic() - start))
        for job, runs in zip(pages, ["100,000 runs", "30 runs", "1 run"]):
            print(f"{store}, {runs}: the page in {median(pages[job]):.0f} ms, its history in {median(routes[job]):.0f} ms")
